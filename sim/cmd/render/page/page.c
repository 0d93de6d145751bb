#include "sim/cmd/render/page/page.h"

#include "checker/guarantee.h"
#include "sim/cmd/render/page/page_data.h"
#include "sim/cmd/render/page/page_frame.h"
#include "sim/cmd/render/page/page_words.h"

bool page_is_meant(const char *path)
{
    return path != NULL && (g_str_has_suffix(path, ".html") || g_str_has_suffix(path, ".htm"));
}

void page_add_plain(GString *out, const char *title, const char *text)
{
    page_frame_begin(out, title);
    page_add_element(out, "h1", "", title);
    page_add_element(out, "pre", "", text);
    page_frame_end(out, NULL);
}

void page_add(GString *out, const struct record *record, const char *repeat)
{
    page_add_failed(out, record, repeat, NULL);
}

void page_add_failed(GString *out, const struct record *record, const char *repeat, const char *reason)
{
    struct page_focus focus;
    page_focus_init(&focus, record, main_violation(record, NULL));
    char *json = page_data_json(record, &focus, G_MAXSIZE);
    g_autofree char *title = reason == NULL ? page_title(record) : g_strdup("This run fails its test");
    page_frame_begin(out, title);
    if (reason != NULL) {
        page_add_element(out, "h1", "", title);
        page_add_element(out, "p", "", reason);
    }
    page_add_words(out, record, &focus, repeat, reason != NULL);
    page_frame_end(out, json);
    g_free(json);
    page_focus_clear(&focus);
}
