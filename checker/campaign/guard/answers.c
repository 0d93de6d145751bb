#include <string.h>

#include "checker/campaign/guard/guard.h"
#include "checker/guarantee.h"
#include "sim/text/json.h"

#define STARVED_SECONDS 1.0

#define MEMBER(name) "json_extract(value, '$." name "')"
#define TOP(name) "SELECT json_extract(?1, '$." name "')"
#define HELD MEMBER("holds") " - " MEMBER("nothing_to_check")

/* The rules come first, because each is more exact than the guarantee `rules`. */
#define VIOLATIONS                                                                                                     \
    "(SELECT " MEMBER("rule") " AS name, value FROM json_each(?1, '$.rules') UNION ALL SELECT " MEMBER(                \
        "guarantee") ", value FROM json_each(?1, '$.verdicts')) WHERE " MEMBER("verdict") " = 'violated'"

/* ---- JSON ---- */

static char *select_with(const char *json, const char *sql, const char *second)
{
    sqlite3_stmt *query = json_query(json, sql);
    if (query != NULL && second != NULL) {
        sqlite3_bind_text(query, 2, second, -1, SQLITE_STATIC);
    }
    char *value = sqlite3_step(query) == SQLITE_ROW ? g_strdup((const char *)sqlite3_column_text(query, 0)) : NULL;
    json_query_end(query);
    return value;
}

char *guard_select(const char *json, const char *sql)
{
    return select_with(json, sql, NULL);
}

static uint64_t select_number(const char *json, const char *sql)
{
    g_autofree char *text = guard_select(json, sql);
    return text == NULL ? 0 : g_ascii_strtoull(text, NULL, 10);
}

/* Counts from 0 for the last line.  Returns a new string, which is empty if there are too few lines. */
static char *line_from_end(const char *text, unsigned index)
{
    g_auto(GStrv) lines = g_strsplit_set(text, "\n", -1);
    guint count = g_strv_length(lines);
    return g_strdup(count >= index + 2 ? lines[count - index - 2] : "");
}

char *guard_explanation_of(const char *result, const char *name)
{
    return select_with(result, "SELECT " MEMBER("explanation") " FROM " VIOLATIONS " AND name = ?2", name);
}

char *guard_cause_of(const char *result, const char *name)
{
    char *cause = select_with(result,
                              "SELECT " MEMBER("finding.check") " || ' ' || ifnull(" MEMBER(
                                  "finding.variant") ", '') FROM " VIOLATIONS " AND name = ?2",
                              name);
    g_autoptr(GRegex) varying = g_regex_new("\\S*/|[0-9]+", G_REGEX_RAW, 0, NULL);
    char *plain = cause == NULL ? NULL : g_regex_replace_literal(varying, cause, -1, 0, "", 0, NULL);
    g_free(cause);
    return plain;
}

static char *summary_of(const char *result, const char *name)
{
    g_autofree char *text = guard_explanation_of(result, name);
    return text == NULL ? NULL : g_strndup(text, strcspn(text, "\n"));
}

/* ---- failures ---- */

static struct guard_failure *fail(struct guard *guard, const struct guard_target *target, uint64_t seed,
                                  enum guard_harm harm, char *summary)
{
    guard->failure = g_new(struct guard_failure, 1);
    *guard->failure = (struct guard_failure){.target = target, .seed = seed, .harm = harm, .summary = summary};
    return guard->failure;
}

static enum guard_harm harm_of_death(const struct job *job)
{
    return job->excess == JOB_TOO_LONG ? HARM_HANG : job->excess == JOB_TOO_LARGE ? HARM_MEMORY : HARM_CRASH;
}

/* `said` is what the job's results say about the death, or NULL. */
static void fail_by_death(struct guard *guard, const struct guard_target *target, uint64_t seed, const struct job *job,
                          const char *said)
{
    char limit[QUANTITY_TEXT_MAX];
    char *summary;
    if (job->excess == JOB_TOO_LONG) {
        quantity_print(QUANTITY_DURATION, guard->limits.cpu_ns, limit);
        summary = g_strdup_printf("It did not end within %s of CPU time, the limit of --timeout.", limit);
    } else if (job->excess == JOB_TOO_LARGE) {
        quantity_print(QUANTITY_OCTETS, guard->limits.memory_octets, limit);
        summary = g_strdup_printf("It took more than %s, the limit of --memory.", limit);
    } else if (job->status > 128) {
        summary = g_strdup_printf("zksim died: signal %d (%s)", job->status - 128, strsignal(job->status - 128));
    } else {
        summary =
            said != NULL && strstr(job->complaints, "internal error: ") == NULL ? g_strdup(said) : job_complaint(job);
    }
    fail(guard, target, seed, harm_of_death(job), summary);
}

bool guard_shows_failure(const struct job *job, const struct guard_failure *failure)
{
    if (job->excess != JOB_WITHIN_LIMITS || job->status >= STATUS_MACHINE) {
        return failure->harm == harm_of_death(job);
    }
    if (failure->harm == HARM_VIOLATION) {
        g_autofree char *summary = summary_of(job->output, failure->guarantee);
        /* A shrunk scenario may lack a node that the base needs, so the base may crash in it for another reason. */
        g_autofree char *cause = guard_cause_of(job->output, failure->guarantee);
        return summary != NULL && (cause == NULL || failure->cause == NULL || strcmp(cause, failure->cause) == 0);
    }
    return failure->harm == HARM_EXPECTATION && job->status == STATUS_BROKEN;
}

/* ---- rules that had nothing to check ---- */

struct sighting {
    const struct guard_target *target;
    bool is_rule;
    uint64_t runs, seen;
};

static void count_sightings(struct guard *guard, const struct guard_target *target, const char *summary)
{
    static const char sql[] =
        "SELECT " MEMBER("rule") ", 1, 0, " HELD " FROM json_each(?1, '$.rules') "
                                 "UNION ALL SELECT " MEMBER("line") ", 0, " MEMBER("runs") ", " MEMBER(
                                     "seen") " FROM json_each(?1, '$.sometimes')";
    sqlite3_stmt *row = json_query(summary, sql);
    while (sqlite3_step(row) == SQLITE_ROW) {
        char *name = g_strdup_printf("%s: '%s'", target->path, (const char *)sqlite3_column_text(row, 0));
        struct sighting *sighting = g_tree_lookup(guard->unchecked, name);
        if (sighting == NULL) {
            sighting = g_new(struct sighting, 1);
            *sighting = (struct sighting){.target = target, .is_rule = sqlite3_column_int(row, 1) != 0};
            g_tree_insert(guard->unchecked, g_steal_pointer(&name), sighting);
        }
        sighting->runs += (uint64_t)sqlite3_column_int64(row, 2);
        sighting->seen += (uint64_t)sqlite3_column_int64(row, 3);
        g_free(name);
    }
    json_query_end(row);
}

/* A sweep of the same seeds would judge them in the same way. */
static gboolean judge_sighting(gpointer name, gpointer value, gpointer self)
{
    struct guard *guard = self;
    const struct sighting *sighting = value;
    if (sighting->seen > 0) {
        return FALSE;
    }
    if (sighting->runs > 1 && guard->failure == NULL) {
        fail(guard, sighting->target, guard->seed, HARM_NEVER_SEEN,
             g_strdup_printf("%s was never seen in %" G_GUINT64_FORMAT " runs.", (char *)name, sighting->runs));
    } else {
        g_ptr_array_add(guard->notes, g_strdup_printf("%s %s", (char *)name,
                                                      sighting->is_rule ? "had nothing to check" : "was never seen"));
    }
    return FALSE;
}

void guard_judge_unchecked(struct guard *guard)
{
    g_tree_foreach(guard->unchecked, judge_sighting, guard);
}

/* ---- the three kinds of job ---- */

static void read_failed_run(struct guard *guard, struct guard_target *target, const struct job *job,
                            const char *summary)
{
    uint64_t seed = select_number(summary, TOP("different_failures[0].seed"));
    g_autofree char *signature = guard_select(summary, TOP("different_failures[0].signature"));
    if (select_number(summary, TOP("died")) > 0) {
        fail_by_death(guard, target, seed, job, signature);
        return;
    }
    g_autofree char *run = line_from_end(job->output, 1);
    g_autofree char *name = g_strndup(signature, strcspn(signature, ": "));
    if (strcmp(name, guarantee_info(GUARANTEE_RULES)->name) == 0) {
        g_free(name);
        name = guard_select(run, "SELECT name FROM " VIOLATIONS);
    }
    char *sentence = name == NULL ? NULL : summary_of(run, name);
    if (sentence != NULL) {
        fail(guard, target, seed, HARM_VIOLATION, sentence)->cause = guard_cause_of(run, name);
        guard->failure->guarantee = g_steal_pointer(&name);
    } else if (target->removes_flaws) {
        /* Its author chose its length and its faults for the flaw, so a verdict may be unknown without that. */
        g_ptr_array_add(guard->notes, g_strdup_printf("%s without its flaws, seed %" G_GUINT64_FORMAT ": %s",
                                                      target->path, seed, signature));
        target->is_finished = true;
    } else {
        fail(guard, target, seed, HARM_EXPECTATION, g_strdup_printf("The run was not as expected: %s.", signature));
    }
}

static void read_sweep(struct guard *guard, const struct guard_task *task, const struct job *job)
{
    /* If a scenario has rules, only they count.  A protocol that does nothing does not crash either. */
    static const char checks[] =
        "SELECT sum(" HELD " + " MEMBER("violated") ") FROM json_each(?1, "
                                                    "iif(json_type(?1, '$.rules') IS NULL, '$.verdicts', '$.rules'))";
    struct guard_target *target = task->target;
    g_autofree char *summary = line_from_end(job->output, 0);
    uint64_t runs = select_number(summary, TOP("runs"));
    target->runs += runs;
    target->has_checked = target->has_checked || select_number(summary, checks) > 0;
    count_sightings(guard, target, summary);
    if (select_number(summary, TOP("failures")) > 0) {
        read_failed_run(guard, target, job, summary);
    } else if (runs < task->size) {
        g_autofree char *because = guard_select(summary, TOP("incomplete_because"));
        fail_by_death(guard, target, task->first_seed + runs, job, because);
    }
}

/* An exploration that reaches a limit has status 1 too, so only its verdicts count. */
static void read_exploration(struct guard *guard, const struct guard_task *task, const struct job *job)
{
    struct guard_target *target = task->target;
    g_autofree char *end = guard_select(job->output, TOP("end_reason"));
    if (end == NULL || job->status >= STATUS_MACHINE) {
        fail_by_death(guard, target, guard->seed, job, NULL);
        return;
    }
    bool has_checked =
        select_number(job->output, "SELECT max(" MEMBER("checked") ") FROM json_each(?1, '$.verdicts')") > 0;
    if (!has_checked && strcmp(end, "time") == 0 && target->charged < STARVED_SECONDS) {
        return; /* A busy machine gave it no time, so it gets another turn. */
    }
    target->runs = 1;
    target->complete = strcmp(end, "complete") == 0;
    target->states = MAX(target->states, select_number(job->output, TOP("distinct")));
    target->is_finished = strcmp(end, "states") != 0 || target->protocol != NULL;
    target->has_checked = target->has_checked || has_checked;
    char *name = guard_select(job->output, "SELECT name FROM " VIOLATIONS);
    if (name != NULL) {
        fail(guard, target, guard->seed, HARM_VIOLATION, summary_of(job->output, name))->guarantee = name;
        /* JSON cannot hold a name that is not UTF-8. */
        g_autofree char *written = guard_select(job->output, TOP("schedule"));
        guard->failure->file = written == NULL ? NULL : guard_file_for(guard, target, guard->seed, OUTPUT_SCHEDULE);
    }
}

static void read_drawn(struct guard *guard, const struct guard_task *task, const struct job *job)
{
    struct guard_target *target = task->target;
    g_autofree char *summary = line_from_end(job->output, 0);
    g_autofree char *found = g_strndup(job->output, strcspn(job->output, "\n"));
    g_autofree char *kind = guard_select(found, TOP("kind"));
    target->runs += select_number(summary, TOP("explorations"));
    target->complete += select_number(summary, TOP("complete"));
    target->states += select_number(summary, TOP("states"));
    target->has_checked = target->complete > 0;
    if (kind == NULL) {
        uint64_t seeds = select_number(summary, TOP("seeds"));
        if (job->status > STATUS_BROKEN || seeds < task->size) {
            fail_by_death(guard, target, task->first_seed + seeds, job, NULL);
        }
        return;
    }
    enum guard_harm harm = strcmp(kind, "violation") == 0 ? HARM_VIOLATION
                           : strcmp(kind, "endless") == 0 ? HARM_HANG
                                                          : harm_of_death(job);
    struct guard_failure *failure =
        fail(guard, target, select_number(found, TOP("seed")), harm, guard_select(found, TOP("explanation")));
    failure->guarantee = harm == HARM_VIOLATION ? guard_select(found, TOP("guarantee")) : NULL;
    failure->scenario = guard_select(found, TOP("scenario"));
    failure->file = guard_select(found, TOP("file"));
}

static void read_refusal(struct guard *guard, struct guard_target *target, const struct job *job)
{
    if (target->part == PART_EXPLORATIONS && !target->checks_only_crashes &&
        strstr(job->complaints, "--check no-crash") != NULL) {
        target->checks_only_crashes = true;
        g_ptr_array_add(
            guard->notes,
            g_strdup_printf("%s was explored only for crashes, because an exploration can follow none of its rules",
                            target->path));
    } else if (!target->is_finished) {
        g_autofree char *complaint = job_complaint(job);
        target->is_finished = true;
        guard->has_gap = guard->has_gap || !target->may_be_refused;
        g_ptr_array_add(guard->notes,
                        g_strdup_printf("%s could not run: %s",
                                        target->path != NULL ? target->path : guard_part_names[target->part],
                                        complaint));
    }
}

void guard_read_answer(struct guard *guard, const struct guard_task *task, const struct job *job)
{
    if (job->status == STATUS_USAGE && job->excess == JOB_WITHIN_LIMITS) {
        read_refusal(guard, task->target, job);
        if (task->target->part == PART_DRAWN && *job->output != '\0') {
            read_drawn(guard, task, job); /* It found something, but could not write the file. */
        }
    } else if (task->target->part == PART_EXPLORATIONS) {
        read_exploration(guard, task, job);
    } else if (task->target->part == PART_DRAWN) {
        read_drawn(guard, task, job);
    } else {
        read_sweep(guard, task, job);
    }
}
