#include "plots/page/page_bars.h"

#include <string.h>

#include "plots/page/page_frame.h"

#define NS_PER_US 1000
#define TICK_COLUMNS 40       /* from one time on the axis to the next, at least */
#define STILL_LETTERS 560     /* for the words of all still bars, so that they fit a phone's screen */
#define STILL_COLUMNS_MAX 220 /* wider lanes would not be legible on a desktop either */

/* ---- for the script ------------------------------------------------------------------------------------------- */

static void add_ticks(struct page_data *data, const struct bars *bars)
{
    page_begin_array(data, "ticks");
    int next = 0;
    for (guint i = 0; i < bars->all->len; i++) {
        const struct bar *bar = bar_at(bars, i);
        if (bar->from >= next) {
            page_add_number(data, bar->from);
            page_add_text(data, page_text(data, bar->start));
            next = bar->from + TICK_COLUMNS;
        }
    }
    page_end_array(data);
}

static void add_all(struct page_data *data, const struct bars *bars)
{
    int64_t before_us = 0;
    page_begin_array(data, "all");
    for (guint i = 0; i < bars->all->len; i++) {
        const struct bar *bar = bar_at(bars, i);
        page_add_time(data, bar->from_ns, &before_us);
        page_add_number(data, bar->until_ns < 0 ? -1 : bar->until_ns / NS_PER_US - before_us);
        page_add_number(data, bar->lane);
        page_add_number(data, bar->from - (i == 0 ? 0 : bar[-1].from));
        page_add_number(data, bar->to - bar->from);
        page_add_number(data, bar->outcome);
        page_add_number(data, bar->mark);
        page_add_number(data, bar->follows_gap);
        page_add_text(data, page_text(data, bar->label));
        page_add_text(data, page_text(data, strcmp(bar->words, bar->label) == 0 ? NULL : bar->words));
        page_add_text(data, page_text(data, bar->place));
    }
    page_end_array(data);
}

void page_add_bars(struct page_data *data, const struct bars *bars, const struct bars_legend *legend)
{
    if (bars->all->len == 0) {
        return;
    }
    g_string_append_printf(data->json, ",\n\"bars\":{\"total\":%u,\"right\":%d,\"timed\":%s,\"harm\":%s", bars->total,
                           bars->right, data->record != NULL ? "true" : "false", legend->is_harm ? "true" : "false");
    g_string_append_printf(data->json, ",\"atOnce\":%u", BAR_LANES_MAX);
    page_begin_array(data, "meanings");
    page_add_text(data, page_text(data, legend->named));
    page_add_text(data, page_text(data, legend->wrong));
    page_end_array(data);
    page_begin_array(data, "lanes");
    for (guint i = 0; i < bars->lanes->len; i++) {
        page_add_text(data, page_text(data, bars->lanes->pdata[i]));
    }
    page_end_array(data);
    add_ticks(data, bars);
    add_all(data, bars);
    g_string_append_c(data->json, '}');
}

/* ---- without a script ----------------------------------------------------------------------------------------- */

/* A style sheet spaces the events, so a still bar only says how many come before each of its ends. */
static int events_before(const struct bars *bars, int column)
{
    int count = 0;
    for (guint i = 0; i < bars->all->len; i++) {
        count += bar_at(bars, i)->from < column;
        count += bar_at(bars, i)->to < column;
    }
    return count;
}

static guint count_marks(const struct bars *bars, enum bar_mark mark)
{
    guint count = 0;
    for (guint i = 0; i < bars->all->len; i++) {
        count += bar_at(bars, i)->mark == mark;
    }
    return count;
}

static void add_still_bar(GString *out, const struct bars *bars, const struct bar *bar)
{
    static const char *const outcomes[] = {
        [BAR_OK] = "ok", [BAR_FAILED] = "failed", [BAR_UNKNOWN] = "unknown", [BAR_PENDING] = "pending"};
    static const char *const marks[] = {
        [BAR_PLAIN] = "", [BAR_NAMED] = " bars-named cause", [BAR_WRONG] = " bars-wrong harm"};
    /* Where no single answer is to blame, the named operations are the violation together. */
    bool is_harm_too = bar->mark == BAR_NAMED && count_marks(bars, BAR_WRONG) == 0;
    g_autofree char *words = bars_shorten(bar->words, STILL_LETTERS / (long)bars->all->len);
    g_string_append_printf(out, "<li class=\"bars-%s%s%s\" style=\"--lane:%d;--from:%d;--to:%d\"><div>",
                           outcomes[bar->outcome], marks[bar->mark], is_harm_too ? " harm" : "", bar->lane + 1,
                           events_before(bars, bar->from), events_before(bars, bar->to));
    page_add_element(out, "b", "", bar->client_name);
    page_add_element(out, "span", "", words);
    page_add_element(out, "small", "", bar->start);
    g_string_append(out, "</div><i></i></li>\n");
}

void page_add_still_bars(GString *out, const struct bars *bars, const struct bars_legend *legend)
{
    int intervals = 1;
    for (guint i = 0; i < bars->all->len; i++) {
        intervals = MAX(intervals, events_before(bars, bar_at(bars, i)->to));
    }
    g_string_append_printf(out, "<ol class=\"bars-still%s\" style=\"--intervals:%d\">\n",
                           bars->right <= STILL_COLUMNS_MAX ? " bars-lanes" : "", intervals);
    for (guint i = 0; i < bars->lanes->len; i++) {
        g_string_append_printf(out, "<li class=\"bars-client\" style=\"--lane:%u\" aria-hidden=\"true\">", i + 1);
        page_add_element(out, "b", "", bars->lanes->pdata[i]);
        g_string_append(out, "</li>\n");
    }
    for (guint i = 0; i < bars->all->len; i++) {
        add_still_bar(out, bars, bar_at(bars, i));
    }
    g_string_append(out, "</ol>\n<p class=\"bars-legend\">");
    page_add_element(out, "span", " class=\"bars-named\"", count_marks(bars, BAR_NAMED) > 0 ? legend->named : NULL);
    page_add_element(out, "span", " class=\"bars-wrong\"", count_marks(bars, BAR_WRONG) > 0 ? legend->wrong : NULL);
    g_string_append(out, "<span>Each bar runs from invocation to return, left to right.</span></p>\n");
}
