/* Reads the folder of one lab, and above all its lab.ini. */
#include <stdio.h>
#include <string.h>

#include "checker/drivers/labs/lab.h"
#include "checker/drivers/runs/choice.h"
#include "sim/base/files/text_file.h"
#include "sim/base/text/lookalike.h"
#include "sim/base/text/order.h"
#include "sim/base/text/printable.h"
#include "sim/scenario/protocol_path.h"

#define START "start"
#define EXTRA_KEY "with-"
#define INI_OCTETS_MAX (1U << 20)
#define SEED_MAX (UINT64_MAX / 2) /* so that --seed can move a range */
#define EVENTS_MOST 1000000U
#define EVENTS_MOST_IN_PYTHON 200000U /* a flood of messages has to end within seconds */

static void clear_part(gpointer at)
{
    struct lab_part *part = at;
    g_free(part->scenario);
    g_free(part->frame);
    g_free(part->stricter);
    g_free(part->extra);
}

static void free_test(gpointer at)
{
    struct lab_test *test = at;
    g_free(test->name);
    g_free(test->title);
    g_array_unref(test->parts);
    g_array_unref(test->after);
    g_strfreev(test->faults);
    g_strfreev(test->needs);
    g_free(test);
}

static void free_version(struct lab *lab)
{
    g_free(lab->folder);
    g_free(lab->title);
    g_free(lab->file);
    g_free(lab->original_file);
    g_free(lab->track);
    g_strfreev(lab->files);
    g_ptr_array_free(lab->tests, TRUE);
    g_free(lab);
}

void lab_free(struct lab *lab)
{
    g_clear_pointer(&lab->translation, free_version);
    free_version(lab);
}

char *lab_start_file(const struct lab *lab, const char *name)
{
    g_autofree char *own = g_build_filename(lab->folder, lab_language(lab), START, name, NULL);
    return lab->is_translation && g_file_test(own, G_FILE_TEST_EXISTS)
               ? g_steal_pointer(&own)
               : g_build_filename(lab->folder, START, name, NULL);
}

const char *lab_need_of(const struct lab_part *part, const char *word)
{
    g_autofree char *name = g_path_get_basename(part->scenario);
    return g_str_has_prefix(word, name) && word[strlen(name)] == ':' ? word + strlen(name) + 1 : NULL;
}

/* ---- lines and values ---- */

/* A title is prose, so there a comment needs a blank after its sign too: "Bug #3" stays. */
static void cut_comment(char *line)
{
    bool is_title = g_str_has_prefix(line, "title");
    for (char *at = line; *at != '\0'; at++) {
        bool is_sign = is_title ? at[0] == '#' && (at[1] == '\0' || g_ascii_isspace(at[1])) : *at == '#' || *at == ';';
        if (is_sign && (at == line || g_ascii_isspace(at[-1]))) {
            *at = '\0';
            return;
        }
    }
}

/* GLib's parser knows only comments that fill a line, and takes trailing blanks for a part of the value. */
static bool load(GKeyFile *file, const char *path, GError **error)
{
    gsize length = 0;
    g_autofree char *octets = text_file_read(path, INI_OCTETS_MAX, &length, error);
    g_autofree char *text = octets == NULL ? NULL : text_decode(path, octets, length, INI_OCTETS_MAX, error);
    if (text == NULL) {
        return false;
    }
    text_plain_blanks(text);
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        cut_comment(g_strchug(*line));
        g_strchomp(*line);
    }
    g_autofree char *plain = g_strjoinv("\n", lines);
    bool ok = g_key_file_load_from_data(file, plain, strlen(plain), G_KEY_FILE_NONE, error);
    if (!ok) {
        g_prefix_error(error, "%s: ", path);
    }
    return ok;
}

/* Lecturers keep notes of their own in the file, such as its author. */
static void warn_of_other_keys(GKeyFile *file, const struct lab *lab, const char *group, const char *keys_known)
{
    g_auto(GStrv) known = g_strsplit(keys_known, ", ", -1);
    g_auto(GStrv) keys = g_key_file_get_keys(file, group, NULL, NULL);
    for (char **key = keys; !lab->is_translation && key != NULL && *key != NULL; key++) {
        const char *kind = g_str_has_prefix(*key, EXTRA_KEY) ? EXTRA_KEY "NAME" : *key;
        if (!g_strv_contains((const char *const *)known, kind) &&
            strchr(*key, '[') == NULL) { /* title[de] is a translation */
            g_autofree char *text = g_strdup_printf("%s/lab.ini: [%s]: unknown key '%s'", lab->folder, group, *key);
            g_autofree char *shown = printable_text(text, strlen(text));
            fprintf(stderr, "zksim: warning: %s is ignored; the keys are %s\n", shown, keys_known);
        }
    }
}

static bool read_text(GKeyFile *file, const char *group, const char *key, char **text, GError **error)
{
    g_autofree char *raw = g_key_file_get_value(file, group, key, NULL);
    if (raw == NULL || *raw == '\0') {
        g_set_error(error, USAGE_ERROR, 0, "a line '%s=...' is needed", key);
        return false;
    }
    GError *problem = NULL;
    *text = g_key_file_get_string(file, group, key, &problem);
    if (problem != NULL) {
        g_propagate_error(error, problem);
    }
    return problem == NULL;
}

static bool read_number(GKeyFile *file, const char *group, const char *key, uint64_t most, uint64_t *number,
                        GError **error)
{
    g_autofree char *text = NULL;
    return read_text(file, group, key, &text, error) && choice_number(text, key, 1, most, number, error);
}

/* The words of a value; NULL without the key. */
static char **words_of(GKeyFile *file, const char *group, const char *key)
{
    g_autofree char *text = g_key_file_get_value(file, group, key, NULL);
    if (text == NULL) {
        return NULL;
    }
    g_auto(GStrv) all = g_strsplit_set(text, " \t", -1);
    g_autoptr(GStrvBuilder) words = g_strv_builder_new();
    for (char **word = all; *word != NULL; word++) {
        if (**word != '\0') {
            g_strv_builder_add(words, *word);
        }
    }
    return g_strv_builder_end(words);
}

/* ---- a test ---- */

/* Reads "1..40" or "explore". */
static bool read_range(const char *text, struct lab_part *part, GError **error)
{
    g_auto(GStrv) ends = g_strsplit(text, "..", 2);
    part->explores = strcmp(text, "explore") == 0;
    if (!part->explores && g_strv_length(ends) != 2) {
        g_set_error(error, USAGE_ERROR, 0, "'%s' is no range of seeds; write A..B, such as 1..100", text);
        return false;
    }
    return part->explores || (choice_number(ends[0], "seeds", 0, SEED_MAX, &part->first_seed, error) &&
                              choice_number(ends[1], "seeds", part->first_seed, SEED_MAX, &part->last_seed, error));
}

static bool add_part(const struct lab *lab, struct lab_test *test, const char *key, const char *name, const char *range,
                     GError **error)
{
    struct lab_part part = {.replays = strcmp(key, "replays") == 0, .is_fallback = strcmp(key, "fallback") == 0};
    part.extra = g_str_has_prefix(key, EXTRA_KEY) ? g_strdup(key + strlen(EXTRA_KEY)) : NULL;
    bool is_own = test->faults != NULL;
    part.frame = is_own ? lab_start_file(lab, name) : NULL;
    part.scenario = is_own ? g_strdup(name) : g_build_filename(lab->folder, name, NULL);
    part.stricter = is_own ? g_build_filename(lab->folder, name, NULL) : NULL;
    if (is_own && !g_file_test(part.stricter, G_FILE_TEST_IS_REGULAR)) {
        g_clear_pointer(&part.stricter, g_free);
    }
    bool ok = read_range(range, &part, error);
    g_array_append_val(test->parts, part);
    if (ok && !g_file_test(is_own ? part.frame : part.scenario, G_FILE_TEST_IS_REGULAR)) {
        g_set_error(error, USAGE_ERROR, 0, "the lab has no scenario '%s%s'", is_own ? START "/" : "", name);
        return false;
    }
    if (ok && part.replays && (is_own || part.explores)) {
        g_set_error_literal(error, USAGE_ERROR, 0, "'replays' needs seeds, and a test without 'faults'");
        return false;
    }
    if (ok && is_own && part.explores) {
        g_set_error_literal(error, USAGE_ERROR, 0, "a test with 'faults' needs seeds, such as 'seeds=1..10'");
        return false;
    }
    return ok;
}

static bool read_scenarios(GKeyFile *file, const char *key, const struct lab *lab, struct lab_test *test,
                           GError **error)
{
    g_autofree char *seeds = g_key_file_get_value(file, test->name, "seeds", NULL);
    g_auto(GStrv) names = words_of(file, test->name, key);
    const char *range = seeds == NULL ? "explore" : seeds;
    if (names == NULL) {
        g_autofree char *name = g_strconcat(test->name, ".scn", NULL);
        return add_part(lab, test, key, name, range, error);
    }
    bool ok = names[0] != NULL;
    if (!ok) {
        g_set_error(error, USAGE_ERROR, 0, "'%s' names no file", key);
    }
    for (char **name = names; ok && *name != NULL; name++) {
        g_auto(GStrv) halves = g_strsplit(*name, ":", 2);
        if (halves[1] == NULL && seeds == NULL) {
            g_set_error(error, USAGE_ERROR, 0, "'%s' has no seeds; write %s:A..B or %s:explore, or add 'seeds=A..B'",
                        *name, *name, *name);
            return false;
        }
        ok = add_part(lab, test, key, halves[0], halves[1] == NULL ? range : halves[1], error);
    }
    return ok;
}

/* The fallback comes last, because all other runs decide whether it is needed. */
static bool read_parts(GKeyFile *file, const struct lab *lab, struct lab_test *test, GError **error)
{
    g_auto(GStrv) keys = g_key_file_get_keys(file, test->name, NULL, NULL);
    bool ok = read_scenarios(file, "scenarios", lab, test, error);
    for (char **key = keys; ok && *key != NULL; key++) {
        ok = !(g_str_has_prefix(*key, EXTRA_KEY) || strcmp(*key, "replays") == 0) ||
             read_scenarios(file, *key, lab, test, error);
    }
    return ok && (!g_key_file_has_key(file, test->name, "fallback", NULL) ||
                  read_scenarios(file, "fallback", lab, test, error));
}

/* Reads "1..5" for all scenarios with seeds, or "calm.scn:1..5" for one. */
static bool change_seeds(struct lab_test *test, const char *word, GError **error)
{
    g_auto(GStrv) halves = g_strsplit(word, ":", 2);
    const char *name = halves[1] == NULL ? NULL : halves[0];
    g_autofree char *ending = g_strconcat("/", name, NULL);
    struct lab_part range = {0};
    bool has_found = false;
    if (!read_range(name == NULL ? word : halves[1], &range, error)) {
        return false;
    }
    for (guint i = 0; i < test->parts->len; i++) {
        struct lab_part *part = &g_array_index(test->parts, struct lab_part, i);
        if (part->explores == range.explores &&
            (name == NULL || g_str_has_suffix(part->frame == NULL ? part->scenario : part->frame, ending))) {
            part->first_seed = range.first_seed;
            part->last_seed = range.last_seed;
            has_found = true;
        }
    }
    if (!has_found) {
        g_set_error(error, USAGE_ERROR, 0, "python=%s: it can only change the seeds of this test's scenarios", word);
    }
    return has_found;
}

/* A range for one scenario counts before one for all, wherever it stands. */
static bool read_python_seeds(GKeyFile *file, struct lab_test *test, GError **error)
{
    g_auto(GStrv) words = words_of(file, test->name, "python");
    bool ok = true;
    for (int are_named = 0; are_named <= 1; are_named++) {
        for (char **word = words; ok && word != NULL && *word != NULL; word++) {
            ok = (strchr(*word, ':') != NULL) != are_named || change_seeds(test, *word, error);
        }
    }
    return ok;
}

static bool add_after(const struct lab *lab, struct lab_test *test, const char *name)
{
    for (guint i = 0; i < lab->tests->len - 1; i++) {
        if (strcmp(((const struct lab_test *)lab->tests->pdata[i])->name, name) == 0) {
            g_array_append_val(test->after, i);
            return true;
        }
    }
    return false;
}

static bool read_after(GKeyFile *file, const struct lab *lab, struct lab_test *test, GError **error)
{
    g_autofree char *whole = g_key_file_get_value(file, test->name, "after", NULL);
    if (whole == NULL || add_after(lab, test, whole)) { /* the name of a single test may have blanks */
        return true;
    }
    g_auto(GStrv) names = words_of(file, test->name, "after");
    for (char **name = names; *name != NULL; name++) {
        if (!add_after(lab, test, *name)) {
            g_set_error(error, USAGE_ERROR, 0, "after=%s: no test of that name stands before it", *name);
            return false;
        }
    }
    return true;
}

static bool read_needs(GKeyFile *file, struct lab_test *test, GError **error)
{
    test->needs = words_of(file, test->name, "needs");
    for (char **word = test->needs; word != NULL && *word != NULL; word++) {
        bool is_known = false;
        for (guint i = 0; i < test->parts->len; i++) {
            is_known |= lab_need_of(&g_array_index(test->parts, struct lab_part, i), *word) != NULL;
        }
        if (!is_known) {
            g_set_error(error, USAGE_ERROR, 0, "needs=%s: write SCENARIO:NAME, with a scenario of this test", *word);
            return false;
        }
    }
    return true;
}

static bool read_events(GKeyFile *file, const char *key, struct lab_test *test, GError **error)
{
    return !g_key_file_has_key(file, test->name, key, NULL) ||
           read_number(file, test->name, key, UINT32_MAX, &test->events_most, error);
}

static bool read_test(GKeyFile *file, const char *group, struct lab *lab, GError **error)
{
    static const char keys[] = "title, points, seeds, scenarios, replays, fallback, with-NAME, after, faults, needs, "
                               "events, python, python-events, "
                               "explain-last";
    struct lab_test *test = g_new0(struct lab_test, 1);
    g_ptr_array_add(lab->tests, test);
    test->name = g_strdup(group);
    test->parts = g_array_new(FALSE, FALSE, sizeof(struct lab_part));
    g_array_set_clear_func(test->parts, clear_part);
    test->after = g_array_new(FALSE, FALSE, sizeof(guint));
    test->faults = words_of(file, group, "faults");
    test->is_explained_last = g_key_file_get_boolean(file, group, "explain-last", NULL);
    test->events_most = lab_language_of(lab) == LAB_C ? EVENTS_MOST : EVENTS_MOST_IN_PYTHON;
    uint64_t points = 0;
    warn_of_other_keys(file, lab, group, keys);
    bool ok = read_text(file, group, "title", &test->title, error) &&
              read_number(file, group, "points", 1000, &points, error) && read_events(file, "events", test, error) &&
              read_parts(file, lab, test, error) && read_after(file, lab, test, error) &&
              read_needs(file, test, error) &&
              (!lab->is_translation || lab_language_of(lab) != LAB_PYTHON ||
               (read_python_seeds(file, test, error) && read_events(file, "python-events", test, error)));
    test->points = (unsigned)points;
    return ok;
}

/* ---- the lab ---- */

static bool read_head(GKeyFile *file, struct lab *lab, GError **error)
{
    static const char keys[] = "title, minutes, file, mistaken, track, order";
    warn_of_other_keys(file, lab, "lab", keys);
    g_autofree char *track = g_key_file_get_value(file, "lab", "track", NULL);
    lab->track = g_strdup(track == NULL ? "" : track);
    lab->order = lab->number;
    bool ok = read_text(file, "lab", "title", &lab->title, error) &&
              read_text(file, "lab", "file", &lab->file, error) &&
              read_number(file, "lab", "minutes", 1000, &lab->minutes, error) &&
              (!g_key_file_has_key(file, "lab", "order", NULL) ||
               read_number(file, "lab", "order", 1000, &lab->order, error));
    g_autofree char *value = g_key_file_get_value(file, "lab", "mistaken", NULL);
    g_autofree char *mistaken = g_ascii_strdown(value == NULL ? "false" : value, -1);
    lab->is_mistaken = strcmp(mistaken, "true") == 0 || strcmp(mistaken, "1") == 0;
    if (ok && !lab->is_mistaken && strcmp(mistaken, "false") != 0 && strcmp(mistaken, "0") != 0) {
        g_set_error_literal(error, USAGE_ERROR, 0, "'mistaken' must be true or false");
        return false;
    }
    return ok;
}

static bool read_groups(GKeyFile *file, const char *path, struct lab *lab, GError **error)
{
    g_auto(GStrv) groups = g_key_file_get_groups(file, NULL);
    const char *group = "lab";
    bool ok = read_head(file, lab, error);
    for (size_t i = 0; ok && groups[i] != NULL; i++) {
        group = groups[i];
        ok = strcmp(group, "lab") == 0 || read_test(file, group, lab, error);
    }
    if (!ok) {
        g_prefix_error(error, "%s: [%s]: ", path, group);
    } else if (lab->tests->len == 0) {
        g_set_error(error, USAGE_ERROR, 0, "%s has no test; add a group such as [calm]", path);
    }
    return ok && lab->tests->len > 0;
}

static bool is_of_original(const struct lab *lab, const char *name)
{
    return lab_language_of(lab) == LAB_JAVA ? g_str_has_suffix(name, ".py")
                                            : g_str_has_suffix(name, ".c") || g_str_has_suffix(name, ".h");
}

static bool add_files(const struct lab *lab, const char *start, GPtrArray *names, GError **error)
{
    g_autofree char *folder = g_build_filename(lab->folder, start, NULL);
    g_autoptr(GDir) dir = g_dir_open(folder, 0, error);
    for (const char *name; dir != NULL && (name = g_dir_read_name(dir)) != NULL;) {
        if (!(lab->is_translation && is_of_original(lab, name)) && strcmp(name, "__pycache__") != 0 &&
            !g_ptr_array_find_with_equal_func(names, name, g_str_equal, NULL)) {
            g_ptr_array_add(names, g_strdup(name));
        }
    }
    if (dir != NULL && names->len == 0) {
        g_set_error(error, USAGE_ERROR, 0, "%s has no file", folder);
    }
    return dir != NULL && names->len > 0;
}

static bool list_files(struct lab *lab, GError **error)
{
    GPtrArray *names = g_ptr_array_new();
    g_autofree char *own_start = g_build_filename(lab_language(lab), START, NULL);
    bool ok = (!lab->is_translation || add_files(lab, own_start, names, error)) && add_files(lab, START, names, error);
    g_ptr_array_sort(names, order_strings);
    g_ptr_array_add(names, NULL);
    lab->files = (char **)g_ptr_array_free(names, FALSE);
    return ok;
}

static struct lab *read_version(GKeyFile *file, const char *path, const char *folder, bool is_translation,
                                GError **error)
{
    g_autofree char *name = g_path_get_basename(folder);
    struct lab *lab = g_new0(struct lab, 1);
    lab->folder = g_strdup(folder);
    lab->number = g_ascii_isdigit(name[0]) ? g_ascii_strtoull(name, NULL, 10) : 0;
    lab->tests = g_ptr_array_new_with_free_func(free_test);
    lab->is_translation = is_translation;
    if (!read_groups(file, path, lab, error) || !list_files(lab, error)) {
        g_clear_pointer(&lab, lab_free);
    }
    return lab;
}

struct lab *lab_read(const char *folder, GError **error)
{
    g_autofree char *path = g_build_filename(folder, "lab.ini", NULL);
    g_autoptr(GKeyFile) file = g_key_file_new();
    struct lab *lab = load(file, path, error) ? read_version(file, path, folder, false, error) : NULL;
    g_autofree char *name = lab == NULL || lab->is_mistaken ? NULL : protocol_path_translate(lab->file);
    g_autofree char *start =
        name == NULL ? NULL : g_build_filename(folder, lab_language(&(struct lab){.file = name}), START, name, NULL);
    if (name != NULL && g_file_test(start, G_FILE_TEST_IS_REGULAR)) {
        g_key_file_set_string(file, "lab", "file", name);
        lab->translation = read_version(file, path, folder, true, error);
        if (lab->translation == NULL) {
            g_clear_pointer(&lab, lab_free);
        } else {
            lab->translation->original_file = g_strdup(lab->file);
        }
    }
    return lab;
}
