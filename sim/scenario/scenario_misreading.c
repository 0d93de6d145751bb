#include "sim/scenario/scenario_misreading.h"

#include <string.h>

#include "sim/scenario/scenario_fault.h"

/* One target, and its words from `first` to before `end`. */
struct target {
    struct selector selector;
    uint32_t first, end;
    bool is_id; /* a number alone */
};

/* Neighbouring words, and what stands in their place in the line for each meaning. */
struct misreading {
    uint32_t first, end;
    GString *runs, *reads; /* `reads` stays empty if no line says that */
};

static const char *word_at(const struct scenario_line *line, uint32_t word)
{
    return line->words[word].text;
}

static void add_words(GString *out, const struct scenario_line *line, uint32_t first, uint32_t end)
{
    for (uint32_t i = first; i < end; i++) {
        g_string_append_printf(out, "%s%s", out->len > 0 ? " " : "", word_at(line, i));
    }
}

/* Reads the line again, so that the parser's place and draws stay as they are.  A 0 may be a fault's value. */
static uint32_t find_targets(const struct scenario_line *parsed, uint32_t first, bool may_draw, struct target *targets)
{
    g_autoptr(GError) error = NULL;
    struct scenario_line line = *parsed;
    line.next = first;
    line.error = &error;
    uint32_t count = 0;
    while (line_peek(&line) != NULL) {
        struct target *target = &targets[count];
        const char *word = line_peek(&line);
        target->first = line.next;
        if (strcmp(word, "|") == 0 || strcmp(word, "->") == 0) {
            line.next++;
            continue;
        }
        bool is_target = strcmp(word, "0") != 0 && (may_draw ? scenario_read_target(&line, &target->selector)
                                                             : scenario_read_selector(&line, &target->selector));
        if (!is_target || line.failed) {
            break;
        }
        target->end = line.next;
        target->is_id = target->end == target->first + 1 && word[strspn(word, "0123456789")] == '\0';
        count++;
    }
    return count;
}

/* `follower`, but not `any follower`. */
static bool is_singular(const struct target *target)
{
    enum selector_kind kind = target->selector.kind;
    return target->end == target->first + 1 &&
           (kind == SELECT_ANY_FOLLOWER || kind == SELECT_ANY_OBSERVER || kind == SELECT_ANY_PLUGIN ||
            kind == SELECT_ANY_PLUGIN_IN_STATE || kind == SELECT_ANY_WORKER);
}

static bool is_plural(const struct target *target)
{
    return target->end == target->first + 1 && scenario_selector_is_plural(&target->selector);
}

/* What a number after this target seems to count: "client" after `clients` and `client 1`.  NULL: nothing else. */
static const char *numbered_word(const struct scenario_line *line, const struct target *target)
{
    enum selector_kind kind = target->selector.kind;
    bool is_numbered = (kind == SELECT_CLIENT || kind == SELECT_PLUGIN) && target->end == target->first + 2;
    if (is_numbered) {
        return word_at(line, target->first);
    }
    if (!is_plural(target) && !is_singular(target)) {
        return NULL;
    }
    if (kind == SELECT_PLUGINS) {
        return line->plugins->program->roles.items[target->selector.number];
    }
    return kind == SELECT_CLIENTS || kind == SELECT_WORKERS || kind == SELECT_ANY_WORKER ? "client" : "server";
}

/* `servers 1 2`, `client 1 2`, `follower 2`.  Returns how many targets that is. */
static uint32_t misread_ids(const struct scenario_line *line, const struct target *targets, uint32_t count,
                            struct misreading *found)
{
    const char *numbered = numbered_word(line, targets);
    uint32_t used = 1;
    while (numbered != NULL && used < count && targets[used].is_id && targets[used].first == targets[used - 1].end) {
        used++;
    }
    if (used == 1) {
        return 0;
    }
    add_words(found->runs, line, targets->first, targets->end);
    if (!is_plural(targets) && !is_singular(targets)) {
        add_words(found->reads, line, targets->first, targets->end);
    }
    for (uint32_t i = 1; i < used; i++) {
        const char *id = word_at(line, targets[i].first);
        g_string_append_printf(found->runs, " server %s", id);
        g_string_append_printf(found->reads, "%s%s %s", found->reads->len > 0 ? " " : "", numbered, id);
    }
    return used;
}

/* `2 servers`, `2 followers`, `2 follower`, `all servers`, and `any replicas`, which only own protocols have. */
static uint32_t misread_amount(const struct scenario_line *line, const struct target *targets, uint32_t count,
                               bool may_draw, struct misreading *found)
{
    const char *word = word_at(line, targets->first);
    if (strcmp(word, "any") == 0 && targets->selector.drawn == 0 && scenario_selector_is_plural(&targets->selector)) {
        g_string_assign(found->runs, word_at(line, targets->first + 1));
        if (may_draw) {
            g_string_printf(found->reads, "any 1 %s", found->runs->str);
        }
        return 1;
    }
    if (targets->selector.drawn > 0 && strcmp(word, "any") != 0) { /* version 1.0.0 read it as `servers` */
        g_string_printf(found->runs, "any %s servers", word);
        g_string_assign(found->reads, "servers");
        return 1;
    }
    if (count < 2 || targets[1].first != targets->end || (!is_plural(&targets[1]) && !is_singular(&targets[1]))) {
        return 0;
    }
    const char *second = word_at(line, targets[1].first);
    const char *ending = is_plural(&targets[1]) ? "" : "s";
    if (targets->selector.kind == SELECT_ALL) {
        g_string_assign(found->runs, word);
        g_string_printf(found->reads, "%s%s", second, ending);
        return 2;
    }
    if (!targets->is_id) {
        return 0;
    }
    g_string_printf(found->runs, "server %s %s", word, second);
    if (may_draw) {
        g_string_printf(found->reads, "any %s %s%s", word, second, ending);
    }
    return 2;
}

static char *line_with(const struct scenario_line *line, const struct misreading *found, const GString *words)
{
    GString *text = g_string_new(NULL);
    add_words(text, line, 0, found->first);
    g_string_append_printf(text, " %s", words->str);
    add_words(text, line, found->end, line->count);
    return g_string_free(text, FALSE);
}

static char *warning_of(const struct scenario_line *line, const struct misreading *found)
{
    g_autoptr(GString) whole = g_string_new(NULL);
    add_words(whole, line, 0, line->count);
    g_autofree char *runs = line_with(line, found, found->runs);
    g_autofree char *reads = line_with(line, found, found->reads);
    if (found->reads->len == 0) {
        return g_strdup_printf("line %u, '%s', runs as '%s'; write that, or name each node", line->number, whole->str,
                               runs);
    }
    return g_strdup_printf("line %u, '%s', runs as '%s'; write that, or '%s'", line->number, whole->str, runs, reads);
}

void scenario_warn_of_misreading(const struct scenario_line *line, uint32_t first, bool may_draw,
                                 struct scenario *scenario)
{
    g_autofree struct target *targets = g_new(struct target, line->count);
    uint32_t count = find_targets(line, first, may_draw, targets);
    for (uint32_t i = 0; i < count; i++) {
        if (i > 0 && targets[i].is_id && targets[i - 1].is_id && targets[i - 1].end == targets[i].first) {
            continue; /* nobody takes the 2 of `1 2 clients` for an amount */
        }
        g_autoptr(GString) runs = g_string_new(NULL);
        g_autoptr(GString) reads = g_string_new(NULL);
        struct misreading found = {targets[i].first, 0, runs, reads};
        uint32_t used = misread_amount(line, targets + i, count - i, may_draw, &found);
        used = used > 0 ? used : misread_ids(line, targets + i, count - i, &found);
        if (used > 0) {
            i += used - 1;
            found.end = targets[i].end;
            scenario_warn(scenario, WARNING_NOTE, line->number, warning_of(line, &found));
        }
    }
}
