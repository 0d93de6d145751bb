#include "sim/cmd/render/page/page.h"

#include <string.h>

#include "sim/cmd/render/page/page_data.h"
#include "sim/cmd/render/page/page_words.h"
#include "sim/plugin/embed.h"
#include "sim/words/printable.h"

EMBED(page_data_script, "plots/page_data.js");
EMBED(page_diagram_script, "plots/page_diagram.js");
EMBED(page_beliefs_script, "plots/page_beliefs.js");
EMBED(page_main_script, "plots/page.js");
EMBED(page_style_sheet, "plots/page.css");

bool page_is_meant(const char *path)
{
    return path != NULL && (g_str_has_suffix(path, ".html") || g_str_has_suffix(path, ".htm"));
}

static void add_element(GString *out, const char *tag, const char *text)
{
    g_autofree char *escaped = printable_xml(text, strlen(text));
    g_string_append_printf(out, "<%s>%s</%s>\n", tag, escaped, tag);
}

/* The policy keeps the page from ever asking the network for anything, whatever stands in it. */
static void add_head(GString *out, const char *title)
{
    g_string_append(out, "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
                         "<meta name=\"generator\" content=\"zksim\">\n"
                         "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; "
                         "script-src 'unsafe-inline'; style-src 'unsafe-inline'\">\n"
                         "<meta name=\"viewport\" content=\"width=device-width\">\n");
    add_element(out, "title", title);
    g_string_append(out, "<style>\n");
    g_string_append(out, page_style_sheet);
    g_string_append(out, "</style>\n</head>\n<body>\n<main id=\"words\">\n");
}

void page_add_plain(GString *out, const char *title, const char *text)
{
    add_head(out, title);
    add_element(out, "h1", title);
    add_element(out, "pre", text);
    g_string_append(out, "</main>\n</body>\n</html>\n");
}

void page_add(GString *out, const struct record *record, const char *repeat)
{
    page_add_failed(out, record, repeat, NULL);
}

void page_add_failed(GString *out, const struct record *record, const char *repeat, const char *reason)
{
    int64_t opens_ns;
    GArray *moments = page_moments(record, &opens_ns);
    char *json = page_data_json(record, moments, opens_ns);
    g_autofree char *title = reason == NULL ? page_title(record) : g_strdup("This run fails its test");
    add_head(out, title);
    if (reason != NULL) {
        add_element(out, "h1", title);
        add_element(out, "p", reason);
    }
    page_add_words(out, record, repeat, reason != NULL);
    g_string_append(out, "</main>\n<noscript><p>The diagram below these words needs JavaScript.</p></noscript>\n"
                         "<div id=\"live\"></div>\n<script type=\"application/json\" id=\"data\">");
    g_string_append(out, json);
    g_string_append(out, "</script>\n<script>\n");
    g_string_append_printf(out, "%s%s%s%s", page_data_script, page_diagram_script, page_beliefs_script,
                           page_main_script);
    g_string_append(out, "</script>\n</body>\n</html>\n");
    g_free(json);
    g_array_free(moments, TRUE);
}
