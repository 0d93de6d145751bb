#include "plots/page/page_frame.h"

#include <string.h>

#include "sim/base/text/embed.h"
#include "sim/base/text/printable.h"

#define PAGE_MAX 1000000U /* bytes */
#define TAGS_MAX 1000U    /* bytes of the tags around the data and the scripts */
#define TEXT_MAX 2000U
#define NO_SOURCES "default-src 'none'; "
#define ENDING "</body>\n</html>\n"

EMBED(page_data_script, "plots/page/page_data.js");
EMBED(page_view_script, "plots/page/page_view.js");
EMBED(page_play_script, "plots/page/page_play.js");
EMBED(page_ring_script, "plots/page/page_ring.js");
EMBED(page_logs_script, "plots/page/page_logs.js");
EMBED(page_bars_script, "plots/page/page_bars.js");
EMBED(page_diagram_script, "plots/page/page_diagram.js");
EMBED(page_beliefs_script, "plots/page/page_beliefs.js");
EMBED(page_main_script, "plots/page/page.js");
EMBED(page_edits_script, "plots/page/page_edits.js");
EMBED(page_host_script, "plots/page/page_host.js");
EMBED(page_labels_script, "plots/page/page_labels.js");
EMBED(page_stage_script, "plots/page/page_stage.js");
EMBED(page_panels_script, "plots/page/page_panels.js");
EMBED(page_lesson_script, "plots/page/page_lesson.js");
EMBED(page_lesson_style, "plots/page/page_lesson.css");
EMBED(page_main_style, "plots/page/page.css");
EMBED(page_ring_style, "plots/page/page_ring.css");
EMBED(page_logs_style, "plots/page/page_logs.css");
EMBED(page_bars_style, "plots/page/page_bars.css");
EMBED(page_gallery_style, "plots/page/page_gallery.css");
EMBED(page_assess_style, "plots/page/page_assess.css");

/* The scripts share one scope.  Their pictures stand on the page in this order. */
static const char *const scripts[] = {page_data_script,    page_view_script,    page_play_script,
                                      page_ring_script,    page_logs_script,    page_bars_script,
                                      page_diagram_script, page_beliefs_script, page_main_script};
static const char *const styles[] = {page_main_style, page_ring_style,    page_logs_style,
                                     page_bars_style, page_gallery_style, page_assess_style};

void page_add_escaped(GString *out, const char *text)
{
    g_autofree char *escaped = printable_xml(text, strlen(text));
    g_string_append(out, escaped);
}

char *page_shorten(const char *text)
{
    GString *shown = g_string_new(text);
    printable_shorten(shown, 0, TEXT_MAX);
    return g_string_free(shown, FALSE);
}

void page_add_short(GString *out, const char *text)
{
    g_autofree char *shown = page_shorten(text);
    page_add_escaped(out, shown);
}

void page_add_element(GString *out, const char *tag, const char *attributes, const char *text)
{
    if (text != NULL) {
        g_string_append_printf(out, "<%s%s>", tag, attributes);
        page_add_short(out, text);
        g_string_append_printf(out, "</%s>\n", tag);
    }
}

/* The policy keeps the page from ever asking the network for anything, whatever stands in it. */
void page_frame_begin(GString *out, const char *title)
{
    g_string_append(out, "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                         "<meta name=\"generator\" content=\"zksim\">\n"
                         "<meta http-equiv=\"Content-Security-Policy\" content=\"" NO_SOURCES
                         "script-src 'unsafe-inline'; style-src 'unsafe-inline'\">\n"
                         "<meta name=\"viewport\" content=\"width=device-width\">\n");
    page_add_element(out, "title", "", title);
    g_string_append(out, "<style>\n");
    for (size_t i = 0; i < G_N_ELEMENTS(styles); i++) {
        g_string_append(out, styles[i]);
    }
    g_string_append(out, "</style>\n</head>\n<body>\n<main id=\"words\">\n");
}

static void add_pictures(GString *out, const struct page_first_screen *first)
{
    g_string_append(out, "<div id=\"pictures\">\n");
    if (first->picture != NULL) {
        g_string_append_printf(out, "<figure class=\"slide%s\">\n%s</figure>\n", first->narrow != NULL ? " wide" : "",
                               first->picture);
    }
    if (first->narrow != NULL) {
        g_string_append_printf(out, "<figure class=\"slide narrow\">\n%s</figure>\n", first->narrow);
    }
    if (first->causes != NULL) {
        g_string_append_printf(out, "<div id=\"causes\">\n%s</div>\n", first->causes);
    }
    g_string_append(out, "</div>\n");
}

void page_frame_add_first_screen(GString *out, const struct page_first_screen *first)
{
    g_string_append(out, "<header id=\"first\">\n");
    g_string_append(out, "<p class=\"subject\">");
    page_add_element(out, "b", "", first->verdict);
    page_add_element(out, "span", "", first->subject);
    page_add_element(out, "em", "", first->is_smaller ? "(shrunk to a smaller run)" : NULL);
    g_string_append(out, "</p>\n");
    page_add_element(out, "h1", "", first->sentence);
    page_add_element(out, "p", " class=\"also\"", first->also);
    g_string_append(out, first->warnings != NULL ? first->warnings : "");
    add_pictures(out, first);
    if (first->command != NULL) { /* a command that is shortened would not work */
        g_string_append_printf(out, "<div class=\"repeat\">To see %s again",
                               first->is_smaller ? "the original run" : "it");
        if (first->folder != NULL) {
            page_add_escaped(g_string_append(out, ", in "), first->folder);
        }
        page_add_escaped(g_string_append(out, ": <pre id=\"repeat\">"), first->command);
        g_string_append(out, "</pre></div>\n");
    }
    g_string_append(out, "</header>\n");
}

gsize page_frame_room(const GString *out)
{
    gsize used = out->len + TAGS_MAX;
    for (size_t i = 0; i < G_N_ELEMENTS(scripts); i++) {
        used += strlen(scripts[i]);
    }
    return PAGE_MAX - MIN(used, PAGE_MAX);
}

void page_frame_end(GString *out, const char *json)
{
    g_string_append(out, "</main>\n");
    if (json != NULL) {
        g_string_append(out, "<noscript><p>The pictures of the whole run need JavaScript.</p></noscript>\n"
                             "<section id=\"live\" aria-label=\"The whole run\"></section>\n"
                             "<script type=\"application/json\" id=\"data\">");
        g_string_append(out, json);
        g_string_append(out, "</script>\n<script>\n");
        for (size_t i = 0; i < G_N_ELEMENTS(scripts); i++) {
            g_string_append(out, scripts[i]);
        }
        g_string_append(out, "</script>\n");
    }
    g_string_append(out, ENDING);
}

bool page_frame_add_lesson(GString *page, const char *json, bool may_ask_its_server)
{
    if (!g_str_has_suffix(page->str, "</script>\n" ENDING)) {
        return false;
    }
    /* The first of each is in the head. */
    g_autofree char *style = g_strconcat(page_lesson_style, "</style>", NULL);
    g_string_replace(page, "</style>", style, 1);
    g_string_replace(page, NO_SOURCES, may_ask_its_server ? NO_SOURCES "connect-src 'self'; " : NO_SOURCES, 1);
    g_string_truncate(page, page->len - strlen(ENDING));
    g_string_append_printf(page, "<script type=\"application/json\" id=\"lesson\">%s</script>\n", json);
    g_string_append_printf(page, "<script>\n%s%s%s%s%s%s</script>\n" ENDING, page_host_script, page_labels_script,
                           page_stage_script, page_edits_script, page_panels_script, page_lesson_script);
    return true;
}
