/* tests/data/known-bugs/NAME.txt is a synthetic history in which that bug of Apache's server shows.  Each part after
 * "# Not excused:" is another continuation of it, which must fail although the bug is accepted. */
#include <stdio.h>
#include <string.h>

#include "checker/explanations/findings/summary.h"
#include "checker/finding.h"
#include "checker/passes/check_all.h"
#include "checker/passes/servers/restores.h"
#include "sim/record/known_bugs.h"
#include "tests/support/history_text/history_text.h"
#include "tests/support/test.h"

#define PAUSE_LINES 3000 /* a line takes a millisecond */

/* Returns no part if the file is missing. */
static char **parts_of(const char *name)
{
    g_autofree char *path = g_strdup_printf("tests/data/known-bugs/%s.txt", name);
    g_autofree char *text = NULL;
    return g_strsplit(g_file_get_contents(path, &text, NULL, NULL) ? text : "", "# Not excused:", -1);
}

struct result {
    guint named, accepted, unnamed; /* findings */
    guint crashes;                  /* findings that name a crash which makes a client suffer */
    bool is_shown;
    bool tells_new; /* a screen or a report begins with a violation without a name */
};

/* The first line of `more` is a comment.  With ZKSIM_SHOW=1 the findings are printed. */
static struct result result_of(enum known_bug bug, int64_t accepted, const char *more)
{
    const char *name = known_bug_name(NULL, bug);
    g_auto(GStrv) start = parts_of("start");
    g_auto(GStrv) parts = parts_of(name);
    g_autofree char *pause = g_strnfill(PAUSE_LINES, '\n');
    g_autofree char *text = g_strdup_printf("%sserver 1 tells accepted-bugs %" G_GINT64_FORMAT "\n%s%s#%s", start[0],
                                            accepted, parts[0] == NULL ? "" : parts[0], pause, more);
    g_autofree char *error = NULL;
    struct history_text *history = history_text_read(text, &error);
    struct result result = {0};
    if (history == NULL) {
        fprintf(stderr, "\n%s: %s\n", name, error);
        return result;
    }
    check_all(history->record);
    for (guint i = 0; i < history->record->findings->len; i++) {
        const struct finding *finding = history->record->findings->pdata[i];
        result.named += g_strcmp0(finding->bug, name) == 0;
        g_autofree char *crash = restores_crash_line(finding);
        result.crashes += crash != NULL;
        result.unnamed += finding->bug == NULL;
        result.accepted += finding->precedence == PRECEDENCE_ACCEPTED;
        if (g_getenv("ZKSIM_SHOW") != NULL) {
            fprintf(stderr, "%s |%.*s| %s: %s\n", name, (int)strcspn(more, "\n"), more, finding->check,
                    finding->bug == NULL ? "new" : finding->bug);
        }
    }
    const struct finding *first = finding_of(history->record, summary_violation(history->record));
    result.tells_new = first != NULL && first->bug == NULL;
    result.is_shown = (history->record->shown_bugs >> bug & 1) != 0;
    history_text_free(history);
    return result;
}

static void check_that(bool holds, enum known_bug bug, const char *what)
{
    if (!holds) {
        fprintf(stderr, "\n%s: wrong result: %.*s\n", known_bug_name(NULL, bug), (int)strcspn(what, "\n"), what);
    }
    CHECK(holds);
}

static void check_fails(enum known_bug bug, const char *more)
{
    struct result result = result_of(bug, INT64_C(1) << bug, more);
    check_that(result.unnamed > 0 && result.accepted == result.named, bug, more);
}

static void each_bug_is_named_and_only_its_own_name_accepts_it(void)
{
    for (enum known_bug bug = 0; bug < KNOWN_BUG_COUNT; bug++) {
        struct result known = result_of(bug, known_bugs_parse("all") ^ INT64_C(1) << bug, "");
        struct result accepted = result_of(bug, INT64_C(1) << bug, "");
        check_that(known.named > 0 && known.accepted == 0 && known.is_shown, bug, "it is named");
        check_that(accepted.accepted == known.named && accepted.unnamed == 0, bug, "it is accepted");
    }
}

static void each_bug_has_something_similar_that_it_does_not_excuse(void)
{
    for (enum known_bug bug = 0; bug < KNOWN_BUG_COUNT; bug++) {
        g_auto(GStrv) parts = parts_of(known_bug_name(NULL, bug));
        check_that(g_strv_length(parts) > 1, bug, "it has a part that is not excused");
        for (guint i = 1; i < g_strv_length(parts); i++) {
            check_fails(bug, parts[i]);
        }
    }
}

static void no_bug_excuses_what_it_did_not_harm(void)
{
    static const char *const breaks[] = {
        "a znode that nobody wrote\nclient 9 connected server=2\nclient 9 getData /z got=x zxid=1.2 ok\n",
        "an event without a watch\nclient 9 connected server=2\nclient 9 event NodeDeleted /z\n",
        "another server's tree\nserver 3 tells digest-mismatch 1.1\n",
        "another server's end\nserver 3 exited why=disk-failed\n",
        "a promise\nserver 2 accepted 8\nserver 2 accepted 8\n",
        "two leaders\nserver 2,3 established 1\n",
        "a write that no server has\nclient 9 create /z zxid=9.1 ok\n",
        "memory\nserver 2 leftover 64\n",
    };
    for (enum known_bug bug = 0; bug < KNOWN_BUG_COUNT; bug++) {
        for (size_t i = 0; i < ARRAY_LENGTH(breaks); i++) {
            check_fails(bug, breaks[i]);
        }
    }
}

static void many_excused_violations_hide_no_later_one(void)
{
    g_autoptr(GString) more = g_string_new("many\n");
    for (int i = 0; i < 300; i++) {
        g_string_append(more, "server 2 tells digest-mismatch 1.2\n");
    }
    CHECK_INT(result_of(BUG_ZK_1549, known_bugs_parse("all"), more->str).unnamed, 0);
    g_string_append(more, "server 3 tells digest-mismatch 1.2\n");
    struct result result = result_of(BUG_ZK_1549, known_bugs_parse("all"), more->str);
    CHECK(result.unnamed == 1 && result.named == 0 && result.is_shown);
}

static void a_trunc_by_a_harmed_leader_has_the_bug_of_that_leader(void)
{
    const char *more =
        "it leads\nserver 1 tells committed 1.2\nserver 3 tells sync-received 2 14 1.1 1.2\n"
        "server 3 tells snapshot-taken 1.2\nserver 3 truncated 1.2 from=1.2\nserver 3 tells digest-mismatch 1.2\n";
    CHECK_INT(result_of(BUG_REWRITTEN_SNAPSHOT, 0, more).named, result_of(BUG_REWRITTEN_SNAPSHOT, 0, "").named + 1);
}

static void late_apply_reaches_into_the_next_epoch(void)
{
    const char *next = "the next epoch\nserver 1,2,3 accepted 2\nserver 1 tells logged 1.3\nserver 1 established 2\n"
                       "client 1 create /c zxid=2.1 ok delivered=1,2,3,4\n";
    g_autofree char *replayed = g_strconcat(next, "server 4 delivered 1.3 as=w\n", NULL);
    g_autofree char *other = g_strconcat(next, "server 3 delivered 1.3 as=w\n", NULL);
    CHECK_INT(result_of(BUG_LATE_APPLY, 0, replayed).unnamed, 0);
    check_fails(BUG_LATE_APPLY, other);
}

static void late_apply_may_precede_the_first_proposal_of_an_epoch(void)
{
    const char *leads =
        "it leads\nserver 1,2,3 accepted 2\nserver 4 tells logged 1.3\nserver 4 tells established 2 2.0\n"
        "server 4 delivered 1.3 as=w\n";
    struct result result = result_of(BUG_LATE_APPLY, 0, leads);
    CHECK(result.named > 0 && result.unnamed == 0);
}

static guint unnamed_after_a_wrong_tree(const char *step)
{
    g_autofree char *more = g_strdup_printf("a wrong tree\nclient 1 create /c zxid=1.4 ok as=v\n"
                                            "server 1 proposed 1.4 as=v\nserver 1 delivered 1.4 as=v tree=0x8\n%s\n"
                                            "server 3 delivered 1.4 as=v tree=0x7\n",
                                            step);
    return result_of(BUG_LATE_APPLY, 0, more).unnamed;
}

static void late_apply_needs_no_synced_log(void)
{
    CHECK_INT(unnamed_after_a_wrong_tree("server 3 stepped-down 1 leader-lost"), 0);
    CHECK(unnamed_after_a_wrong_tree("") > 0);
}

static guint unnamed_after_skipping(const char *write, const char *appliers)
{
    g_autofree char *more = g_strdup_printf("it skips an answer\nclient 1 create /b zxid=1.3 ok delivered=1,2,3\n"
                                            "client 2 %s data=z lost as=w at=1s..9s\nserver 1 proposed 1.4 as=w\n"
                                            "server %s delivered 1.4 as=w\nserver 2 tells misstep 27\n",
                                            write, appliers);
    return result_of(BUG_REWRITTEN_SNAPSHOT, 0, more).unnamed;
}

static void a_write_to_a_lost_znode_gets_no_answer(void)
{
    CHECK_INT(unnamed_after_skipping("setData /a", "1,2,3"), 0);
    CHECK_INT(unnamed_after_skipping("setData /a", "1,3"), 1);
    CHECK_INT(unnamed_after_skipping("setData /b", "1,2,3"), 1);
    CHECK_INT(unnamed_after_skipping("create2 /a/c", "1,2,3"), 0);
    CHECK_INT(unnamed_after_skipping("create /a/c", "1,2,3"), 1);
    CHECK_INT(unnamed_after_skipping("create2 /b/c", "1,2,3"), 1);
}

static guint unnamed_after_old_config(const char *loss)
{
    g_autofree char *more =
        g_strconcat("a leader goes back to the old configuration\n"
                    "client 1 reconfig / data=members=server.1=a:1:2:participant zxid=1.3 ok delivered=1,2,3\n"
                    "server 1 tells logged 1.3\nserver 1 killed\n",
                    loss,
                    "server 1 recovered 1.3 accepted=1\nserver 1,2,3 accepted 4\nserver 1 established 4\n"
                    "client 1 getData /zookeeper/config got=server.2=b:1:2:participant,version=100000000 zxid=1.3 ok\n",
                    NULL);
    return result_of(BUG_UNSYNCED_RENAME, 0, more).unnamed;
}

static void a_lost_rename_explains_a_lost_configuration(void)
{
    CHECK_INT(unnamed_after_old_config("server 1 tells rename-lost 6\n"), 0);
    CHECK(unnamed_after_old_config("server 2 tells rename-lost 6\n") > 0);
    CHECK(unnamed_after_old_config("server 1 tells rename-lost 2\n") > 0);
}

static struct result after_purge(const char *before)
{
    g_autofree char *more = g_strconcat("a purge\nserver 3 tells snapshot-taken 1.1 1\n", before,
                                        "server 3 tells bad-restore 1.1 0 1.3 2 16\n", NULL);
    return result_of(BUG_ZK_4466, INT64_C(1) << BUG_REWRITTEN_SNAPSHOT, more);
}

static void a_purge_is_blamed_only_for_its_own_gap(void)
{
    struct result newest = after_purge(""), older = after_purge("server 3 tells snapshot-taken 1.3 1\n");
    CHECK(newest.unnamed == 1 && newest.crashes == 1);
    CHECK(older.unnamed == 1 && older.crashes == 0);
    const char *trunc = "server 3 truncated 1.2 from=1.3\nserver 3 tells snapshot-taken 1.3 1\n";
    g_autofree char *rewrite = g_strconcat(trunc, "server 3 tells snapshot-emptied 1.3\n", NULL);
    struct result covered = after_purge(trunc), emptied = after_purge(rewrite);
    CHECK(covered.unnamed == 0 && covered.accepted == 0);
    CHECK(emptied.unnamed == 0 && emptied.accepted == 1 && emptied.crashes == 1);
}

static void a_violation_without_a_name_is_told_first(void)
{
    CHECK(!result_of(BUG_ZK_2846, 0, "").tells_new);
    CHECK(result_of(BUG_ZK_2846, 0, "no client sees it\nserver 3 tells digest-mismatch 1.1\n").tells_new);
}

static const struct test_case cases[] = {
    {"each bug is named, and only its own name accepts it", each_bug_is_named_and_only_its_own_name_accepts_it},
    {"each bug has something similar that it does not excuse", each_bug_has_something_similar_that_it_does_not_excuse},
    {"no bug excuses what it did not harm", no_bug_excuses_what_it_did_not_harm},
    {"a TRUNC by a harmed leader has the bug of that leader", a_trunc_by_a_harmed_leader_has_the_bug_of_that_leader},
    {"many excused violations hide no later one", many_excused_violations_hide_no_later_one},
    {"late-apply reaches into the next epoch", late_apply_reaches_into_the_next_epoch},
    {"late-apply may precede the first proposal of an epoch", late_apply_may_precede_the_first_proposal_of_an_epoch},
    {"late-apply needs no synced log", late_apply_needs_no_synced_log},
    {"a write to a lost znode gets no answer", a_write_to_a_lost_znode_gets_no_answer},
    {"a lost rename explains a lost configuration", a_lost_rename_explains_a_lost_configuration},
    {"a purge is blamed only for its own gap", a_purge_is_blamed_only_for_its_own_gap},
    {"a violation without a name is told first", a_violation_without_a_name_is_told_first},
    {NULL, NULL},
};

const struct test_suite test_suite_known_bugs = {"known-bugs", cases};
