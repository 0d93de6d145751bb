/* Says whether the change is to blame for guard's result, and lists the edits in question. */
#include <string.h>

#include "checker/drivers/campaign/guard/hunks.h"
#include "checker/drivers/campaign/guard/jars.h"
#include "sim/base/text/plural.h"
#include "sim/base/text/printable.h"

#define LINES_SHOWN 6U /* of all edits; the first edit is always shown */
#define SIDE_SHOWN 3U  /* of the lines that one edit removes, and of those that it adds */
#define LINE_OCTETS 160U
#define PLACES_NAMED 2U /* in the remedy */

/* What a change may be blamed for. */
struct edits {
    GPtrArray *places; /* names them; those of `hunks` come first */
    GPtrArray *hunks;
    guint renames;  /* counts further hunks that only rename what the others use */
    guint all;      /* counts the hunks of the whole change */
    bool are_cause; /* Reruns have shown that, or there is only one. */
};

static void edits_clear(struct edits *edits)
{
    g_ptr_array_unref(edits->places);
    g_ptr_array_unref(edits->hunks);
}

static struct edits edits_of(const struct guard *guard, const struct suspect *suspect)
{
    const struct guard_isolation *found = guard->failure == NULL ? NULL : &guard->failure->isolation;
    struct edits edits = {.places = g_ptr_array_new_with_free_func(g_free),
                          .hunks =
                              found != NULL && found->left != NULL ? g_ptr_array_ref(found->left) : hunks_of(guard)};
    edits.all = found != NULL && found->left != NULL ? found->all->len : edits.hunks->len;
    edits.are_cause = found != NULL && found->left != NULL ? found->obstacle == NULL : edits.all == 1;
    for (guint i = 0; i < edits.hunks->len; i++) {
        const struct hunk *hunk = edits.hunks->pdata[i];
        bool is_beside = edits.are_cause && hunk->is_rename && !((struct hunk *)edits.hunks->pdata[0])->is_rename;
        edits.renames += is_beside;
        if (!is_beside) {
            g_ptr_array_add(edits.places, hunk_place(hunk));
        }
    }
    if (edits.all > 0 && edits.hunks->len == 0) {
        g_ptr_array_extend_and_steal(edits.places, hunks_files(guard));
    }
    g_autoptr(GPtrArray) methods = suspect == NULL ? NULL : jars_methods(guard->jars, suspect->reached);
    for (guint i = 0; methods != NULL && i < methods->len; i++) {
        g_ptr_array_add(edits.places, g_strdup(methods->pdata[i]));
    }
    for (char **range = edits.places->len == 0 ? guard->changed_ranges : NULL; range != NULL && *range != NULL;
         range++) {
        g_ptr_array_add(edits.places, g_strdup(*range));
    }
    return edits;
}

/* Returns how many of the lines have code. */
static guint add_lines(const GPtrArray *lines, char sign, GString *out)
{
    guint count = 0;
    for (guint i = 0; i < lines->len; i++) {
        g_autofree char *code = g_strstrip(g_strdup(lines->pdata[i]));
        if (code[strspn(code, "{}")] != '\0' && count++ < SIDE_SHOWN) {
            g_autofree char *shown = printable_text(code, MIN(strlen(code), LINE_OCTETS));
            g_string_append_printf(out, "    %c %s%s\n", sign, shown, strlen(code) > LINE_OCTETS ? "..." : "");
        }
    }
    return count;
}

static void add_edits(const struct edits *edits, bool have_run, GString *out)
{
    for (guint i = 0, lines = 0; i < edits->places->len; i++) {
        const struct hunk *hunk = i < edits->hunks->len - edits->renames ? edits->hunks->pdata[i] : NULL;
        g_autoptr(GString) text = g_string_new(NULL);
        guint removed = hunk == NULL ? 0 : add_lines(hunk->removed, '-', text);
        guint added = hunk == NULL ? 0 : add_lines(hunk->added, '+', text);
        guint shown = MIN(removed, SIDE_SHOWN) + MIN(added, SIDE_SHOWN);
        lines += 1 + MAX(shown, 1);
        bool is_brief = i > 0 && lines > LINES_SHOWN;
        if (is_brief && hunk == NULL) {
            g_string_append_printf(out, "  and %s\n", COUNTED(edits->places->len - i, "other place"));
            break;
        }
        g_string_append_printf(out, "  %s%s", (const char *)edits->places->pdata[i],
                               hunk == NULL && have_run ? ", which the failing run executed" : "");
        if (shown < removed + added && !is_brief) {
            g_string_append_printf(out, " (%s not shown)", COUNTED(removed + added - shown, "more line"));
        }
        g_string_append_printf(out, "\n%s", is_brief ? "" : text->str);
    }
    if (edits->renames > 0) {
        g_string_append_printf(out, "  with a rename in %s\n", COUNTED(edits->renames, "place"));
    }
}

/* Nothing here could be taken for the cause, so no place comes with its lines. */
static void add_candidates(const struct guard *guard, const struct edits *edits, GString *out)
{
    const char *obstacle = guard->failure == NULL ? NULL : guard->failure->isolation.obstacle;
    g_string_append_printf(out, "  Which edit it is, is not known%s%s. It is among these:",
                           obstacle == NULL ? "" : ", because ", obstacle == NULL ? "" : obstacle);
    for (guint i = 0; i < edits->places->len; i++) {
        g_string_append_printf(out, "%s %s", i == 0 ? "" : ",", (const char *)edits->places->pdata[i]);
    }
    g_string_append_c(out, '\n');
}

/* A lost point or another policy may be older than the change, and a mended bug needs no remedy. */
static bool is_to_blame(const struct guard *guard, const struct suspect *suspect)
{
    const struct comparison *comparison = guard->comparison;
    if (guard->failure != NULL) {
        return guard->failure->base == BASE_PASSES || guard->failure->base == BASE_FAILS_LESS;
    }
    return suspect != NULL || (comparison != NULL && comparison->behaviour == BEHAVIOUR_DIFFERENT &&
                               (comparison->outcome.failed > 0 || guard->jars == NULL));
}

static void add_cause(const struct guard *guard, const struct suspect *suspect, const struct edits *edits, GString *out)
{
    g_string_append(out, "Cause: the change.");
    if (guard->failure != NULL && suspect != NULL) {
        const struct symptom_count *first = suspect->counts.kinds->pdata[0];
        g_string_append_printf(out, " It fails in %u of %s with the new jar, and in %u of %u with the base.%s",
                               first->hits[CHANGED], COUNTED(suspect->counts.runs[CHANGED], "fresh seed"),
                               first->hits[BASE], suspect->counts.runs[BASE],
                               edits->places->len == 0 ? " No changed line ran in all runs that failed." : "");
    } else if (guard->failure != NULL) {
        g_string_append_printf(out, " %s", guard_base_sentence(guard->failure));
    }
    if (edits->are_cause && edits->all > edits->hunks->len) {
        g_string_append_printf(out, " With only %u of the %u edits applied, it does:", edits->hunks->len, edits->all);
    }
    g_string_append_c(out, '\n');
    if (edits->are_cause || edits->all == 0) {
        add_edits(edits, guard->failure != NULL && suspect != NULL, out);
        const struct guard_isolation *found = guard->failure == NULL ? NULL : &guard->failure->isolation;
        if (edits->places->len > 1 && found != NULL && found->depends_on_timing) {
            g_string_append(
                out, "  Few seeds show this failure, so one of these may be harmless and only fit its timing.\n");
        }
    } else {
        add_candidates(guard, edits, out);
    }
}

const char *guard_base_sentence(const struct guard_failure *failure)
{
    static const char *const sentences[] = {[BASE_PASSES] = "The base does not fail in this way.",
                                            [BASE_FAILS_TOO] =
                                                "The base fails in the same way, so the change is not the cause.",
                                            [BASE_FAILS_LESS] = "The base fails in this way clearly less often.",
                                            [BASE_CANNOT_TELL] = "Whether the base fails too is not known."};
    return sentences[failure->base];
}

char *guard_blame(const struct guard *guard, GString *out)
{
    bool is_broken = guard->failure != NULL;
    const struct suspect *suspect = suspects_find(guard->jars, is_broken ? JARS_BROKE : JARS_CHANGED);
    if (!is_to_blame(guard, suspect)) {
        return NULL;
    }
    if (guard->flaws != NULL) {
        return g_strdup("Leave out --flaw, which only the new side has.");
    }
    struct edits edits = edits_of(guard, suspect);
    if (is_broken || (guard->comparison != NULL && guard->comparison->outcome.failed > 0)) {
        add_cause(guard, suspect, &edits, out);
    }
    GString *remedy = g_string_new(is_broken ? "Correct or undo" : "If that is not intended, undo");
    guint count = edits.are_cause || edits.all == 0 ? edits.places->len : 0;
    for (guint i = 0; i < MIN(count, PLACES_NAMED); i++) {
        const char *before = i == 0 ? " the change of " : i + 1 == count ? " and " : ", ";
        g_string_append_printf(remedy, "%s%s", before, (const char *)edits.places->pdata[i]);
    }
    if (count > PLACES_NAMED) {
        g_string_append_printf(remedy, " and %s", COUNTED(count - PLACES_NAMED, "other place"));
    }
    edits_clear(&edits);
    return g_string_free(g_string_append(remedy, count == 0 ? " what has changed since the base." : "."), FALSE);
}

GPtrArray *guard_blamed_hunks(const struct guard *guard)
{
    GPtrArray *blamed = g_ptr_array_new();
    const struct guard_isolation *found = guard->failure == NULL ? NULL : &guard->failure->isolation;
    if (found != NULL && found->left != NULL && found->obstacle == NULL && is_to_blame(guard, NULL)) {
        struct edits edits = edits_of(guard, NULL);
        for (guint i = 0; i < edits.hunks->len - edits.renames; i++) {
            g_ptr_array_add(blamed, edits.hunks->pdata[i]);
        }
        edits_clear(&edits);
    }
    return blamed;
}
