#include "plots/story/release_text.h"

#include "sim/text/json.h"
#include "sim/words/release_words.h"

const char *release_of_run(const struct record *record)
{
    enum zookeeper_version release;
    return simulation_recorded_release(record, &release) ? version_name(release) : NULL;
}

static void add_json_releases(GString *out, const char *key, const struct first_releases *first)
{
    json_array(out, key);
    for (size_t i = 0; i < RELEASE_BRANCHES_MAX && first->numbers[i] != 0; i++) {
        g_autofree char *name = release_words_of_number(first->numbers[i]);
        json_string(out, NULL, name);
    }
    json_array_end(out);
}

void release_json_of_flaw(GString *out, enum flaw flaw)
{
    const struct flaw_history *history = flaw_history(flaw);
    if (history == NULL) {
        return;
    }
    add_json_releases(out, "since", &history->since);
    add_json_releases(out, "fixed_in", &history->fixed);
    json_array(out, "releases");
    for (enum zookeeper_version release = ZOOKEEPER_3_8_0; release <= ZOOKEEPER_3_9_6; release++) {
        struct flaws flaws = flaws_of_release(release);
        if (flaw_is_on(&flaws, flaw)) {
            json_string(out, NULL, version_name(release));
        }
    }
    json_array_end(out);
    if (history->remark != NULL) {
        json_string(out, "remark", history->remark);
    }
}

void cause_text(GString *out, const struct cause *cause)
{
    if (cause == NULL) {
        return;
    }
    g_autofree char *sentence = cause_sentence(cause);
    g_string_append_printf(out, "\n%s\n", sentence);
    for (uint32_t i = 0; i < cause->set_count; i++) {
        for (enum flaw flaw = 0; flaw < FLAW_COUNT; flaw++) {
            if (flaw_is_on(&cause->sets[i].bugs, flaw)) {
                g_string_append_printf(out, "  %s: %s\n", flaw_info(flaw)->name, flaw_info(flaw)->mechanism);
            }
        }
    }
}

static void add_json_set(GString *out, const struct cause_set *set)
{
    json_object(out, NULL);
    json_array(out, "bugs");
    for (enum flaw flaw = 0; flaw < FLAW_COUNT; flaw++) {
        if (flaw_is_on(&set->bugs, flaw)) {
            json_object(out, NULL);
            json_string(out, "name", flaw_info(flaw)->name);
            add_json_releases(out, "fixed_in", &flaw_history(flaw)->fixed);
            json_object_end(out);
        }
    }
    json_array_end(out);
    json_bool(out, "certain", set->is_certain);
    json_object_end(out);
}

void cause_json(GString *out, const struct cause *cause)
{
    if (cause == NULL) {
        return;
    }
    g_autofree char *sentence = cause_sentence(cause);
    json_object(out, "cause");
    json_string(out, "summary", sentence);
    json_string(out, "guarantee", cause->guarantee);
    json_array(out, "sufficient");
    for (uint32_t i = 0; i < cause->set_count; i++) {
        add_json_set(out, &cause->sets[i]);
    }
    json_array_end(out);
    json_bool(out, "complete", cause->is_complete);
    json_uint(out, "reruns", cause->reruns);
    json_object_end(out);
}
