/* The sentences of checker/explanations/, for tables of synthetic histories and of short runs. */
#include "checker/explanations/disconnection.h"
#include "checker/explanations/findings/reasons.h"
#include "checker/explanations/life_text.h"
#include "checker/explanations/outage_text.h"
#include "checker/explanations/own_requests.h"
#include "checker/explanations/step_down.h"
#include "protocol/node.h"
#include "tests/support/history_text/history_text.h"
#include "tests/support/recorded_run.h"
#include "tests/support/test.h"

struct row {
    const char *input, *sentence;
};

typedef void explain_fn(GString *out, const struct record *record);

#define START "server 1,2,3 recovered 0.0\nserver 1 established 1\nserver 2,3 following 1 0.0\n"
#define MADE "client 1 create /a data=x zxid=1.1 ok delivered=1,2,3\n"
#define THREE "servers 3\nclients 1\nworkload register rate=20/s read=0%\nrun for 30s\n"

static void check_histories(const struct row *rows, explain_fn *explain)
{
    for (; rows->input != NULL; rows++) {
        g_autofree char *text = g_strconcat(START, rows->input, NULL);
        g_autofree char *error = NULL;
        struct history_text *history = history_text_read(text, &error);
        CHECK_TEXT(error == NULL ? "" : error, "");
        CU_ASSERT_FATAL(history != NULL);
        g_autoptr(GString) out = g_string_new(NULL);
        explain(out, history->record);
        CHECK_TEXT(out->str, rows->sentence);
        history_text_free(history);
    }
}

static void check_runs(const struct row *rows, enum record_level level, explain_fn *explain)
{
    for (; rows->input != NULL; rows++) {
        g_autofree char *text = g_strconcat(THREE, rows->input, NULL);
        struct record *record = recorded_run_at(text, 1, level);
        g_autoptr(GString) out = g_string_new(NULL);
        explain(out, record);
        CHECK_TEXT(out->str, rows->sentence);
        record_free(record);
    }
}

static void explain_last_answer(GString *out, const struct record *record)
{
    reason_of_answer(out, record, last_operation(record, ANY_KIND, ANY_NODE, ANY_TIME));
}

static void an_answer_gets_a_reason_only_if_that_agrees_with_it(void)
{
    static const struct row rows[] = {
        {MADE "client 2 create /a zxid=1.1 failed NODEEXISTS\n", " client-1 created /a at 0.004 s."},
        {MADE "client 1 delete /a zxid=1.2 ok delivered=1,2,3\nclient 2 getData /a zxid=1.2 failed NONODE\n",
         " client-1 deleted /a at 0.005 s."},
        {MADE "client 1 setData /a data=y zxid=1.2 lost delivered=1,2,3\nclient 2 getData /a got=y zxid=1.2 ok\n",
         " client-1 last changed /a with its call at 0.005 s, which took effect although it got no answer."},
        {MADE "client 2 connected server=3\nclient 1 setData /a data=y zxid=1.2 ok delivered=1,2\n"
              "client 2 getData /a got=x zxid=1.1 ok\n",
         " server-3 answered from its own copy, which still lacked client-1's setData of /a. server-1 had applied that "
         "at 0.006 s."},
        {MADE "client 1 create /b/c zxid=1.2 failed NONODE\nclient 2 getData /b/c zxid=1.1 failed NONODE\n",
         " client-1 tried in vain to create it at 0.005 s, and got NONODE."},
        {MADE "client 2 getData /a zxid=1.1 failed NONODE\n", ""},
        {MADE "client 2 getData /a lost\n", ""},
        {NULL, NULL},
    };
    check_histories(rows, explain_last_answer);
}

static void explain_orphan(GString *out, const struct record *record)
{
    reason_of_orphan(out, record, RECORD_NEVER);
}

static void only_a_call_without_an_answer_leaves_an_orphan(void)
{
    static const struct row rows[] = {
        {"client 1 create /e ephemeral zxid=1.1 lost delivered=1,2,3\n",
         " client-1 created /e with its call at 0.004 s, which took effect although it got no answer. It is ephemeral, "
         "but its session had not ended."},
        {"client 1 create /e ephemeral zxid=1.1 ok delivered=1,2,3\nclient 1 delete /e lost\n",
         " client-1 tried to delete its znode /e at 0.005 s, but lost its connection. The znode stayed, because its "
         "session went on."},
        {"client 1 create /e ephemeral zxid=1.1 ok delivered=1,2,3\n", ""},
        {"client 1 create /p zxid=1.1 lost delivered=1,2,3\n", ""},
        {NULL, NULL},
    };
    check_histories(rows, explain_orphan);
}

static void explain_session(GString *out, const struct record *record)
{
    session_add_end(out, record, first_session(record, KINDS(SESSION_CONNECTED), ANY_NODE, ANY_TIME)->session, 0);
}

static void a_session_is_ended_by_a_server_or_by_its_client(void)
{
    static const struct row rows[] = {
        {"set sessionTimeout 4s\nat 2s isolate client-1\n",
         " client-1 gave up its session at 7.568 s, after 4/3 of its sessionTimeout of 4 s without a server. Java "
         "clients do that from 3.9.3 on."},
        {"set sessionTimeout 1s\nat 2s isolate client-1\n",
         " client-1 gave up its session at 7.568 s, after 4/3 of its sessionTimeout of 4 s without a server. Java "
         "clients do that from 3.9.3 on. The client had asked for 1 s, but the server granted its minSessionTimeout."},
        {"", ""},
        {NULL, NULL},
    };
    check_runs(rows, RECORD_OPS, explain_session);
}

static void explain_disconnection(GString *out, const struct record *record)
{
    const struct session_row *lost =
        first_session(record, KINDS(SESSION_DISCONNECTED), ANY_NODE, since_ns(1000 * NS_PER_MS));
    if (lost != NULL) {
        disconnection_add_reason(out, record, lost->client, lost->time_ns);
    }
}

static void a_lost_connection_has_the_reason_that_closed_it(void)
{
    static const struct row rows[] = {
        {"at 2s crash 1\nat 2s crash 2\nat 2s crash 3\n",
         " At 2.000 s client-1 lost its connection to server-2, because that server had crashed."},
        {"at 2s isolate client-1\n", " At 8.656 s client-1 lost its connection to server-2, because it timed out while "
                                     "the network between them was cut."},
        {"at 2s pause 1\nat 2s pause 2\nat 2s pause 3\n",
         " At 8.656 s client-1 lost its connection to server-2, because it timed out while that server was paused."},
        {"", ""},
        {NULL, NULL},
    };
    check_runs(rows, RECORD_OPS, explain_disconnection);
}

static void explain_step_down(GString *out, const struct record *record)
{
    const struct observation_row *said =
        first_observation(record, KINDS(OBSERVE_STEPPED_DOWN), 0, since_ns(1000 * NS_PER_MS));
    CU_ASSERT_FATAL(said != NULL);
    g_autofree char *text = step_down_text(record, said);
    g_string_append(out, text);
}

static void a_learner_that_its_leader_drops_gets_the_leaders_reason(void)
{
    static const struct row with_steps[] = {
        {"at 2s disk-stall 1 20s\n",
         "server-3 had dropped it, because a proposal was not acknowledged within syncLimit"},
        {"at 2s pause 1 for 20s\n", "server-3 had dropped it, because nothing had come from the learner in time"},
        {"at 2s crash 3\n", "leader-lost"},
        {"at 2s isolate 1\n", "leader-silent"},
        {NULL, NULL},
    };
    static const struct row without[] = {{"at 2s disk-stall 1 20s\n", "leader-lost"}, {NULL, NULL}};
    check_runs(with_steps, RECORD_MESSAGES, explain_step_down);
    check_runs(without, RECORD_OPS, explain_step_down);
}

static void explain_outage(GString *out, const struct record *record)
{
    g_autofree char *text = outage_text(record);
    const char *causes = strstr(text + strlen("longest outage: "), ": ");
    g_string_append(out, causes == NULL ? text : causes + strlen(": "));
}

static void an_outage_has_the_fault_that_stood_in_the_way(void)
{
    static const struct row rows[] = {
        {"at 2s crash 1 for 10s\nat 2s crash 2 for 10s\n",
         "no quorum was up, because server-1 and server-2 were down, and a quorum needs 2 of the 3 voters"},
        {"at 2s pause 3 for 20s\n", "the leader server-3 was paused, and its followers waited for syncLimit x tickTime "
                                    "= 10 s (9.974 s); no waiting client had a connection (5.490 s)"},
        {"at 2s isolate client-1 for 3s\n", "client-1 was cut off from every server of the quorum"},
        {"at 2s disk-stall 1 3s\nat 2s disk-stall 2 3s\n", "server-1 and server-2 had stalled disks"},
        {"at 2s clog leader -> rest for 20s\nat 2100ms crash 3\n",
         "the leader server-3 had crashed while a partition cut it off, and its followers waited for syncLimit x "
         "tickTime = 10 s (9.890 s); no waiting client had a connection (5.490 s)"},
        {"at 2s isolate 3 for 20s\nat 3s pause client-1 for 8s\n",
         "a partition cut the leader server-3 off from its quorum, and its followers waited for syncLimit x tickTime = "
         "10 s (9.974 s); no waiting client had a connection (5.490 s)"},
        {"at 2s isolate client-1 for 4s\nat 2500ms pause client-1 for 3s\n",
         "client-1 was cut off from every server of the quorum (3.985 s)"},
        {"at 2s loss 3 | 1 2 100%\nat 2100ms crash 3\nat 4s isolate 3\n",
         "the leader server-3 had crashed, and its followers waited for syncLimit x tickTime = 10 s (9.890 s); no "
         "waiting client had a connection (5.490 s)"},
        {"at 2s blackhole 3 | 1 2\nat 3s pause client-1 for 8s\n",
         "a firewall had silenced the connections between the leader server-3 and its quorum, and its followers waited "
         "for syncLimit x tickTime = 10 s"},
        {"at 2s pause 2 for 20s\nat 2500ms pause client-1 for 6s\n",
         "clients were connected to server-2, which was paused"},
        {"observers 1\nat 2s pause 4\nat 2s partition 3 | 1 2 for 20s\nat 2100ms crash 3\n",
         "the leader server-3 had crashed while a partition cut it off, and its followers waited for syncLimit x "
         "tickTime = 10 s (9.876 s); no waiting client had a connection (3.579 s)"},
        {"", "longest outage: none"},
        {NULL, NULL},
    };
    check_runs(rows, RECORD_OPS, explain_outage);
}

static void a_value_is_found_only_as_a_whole_word(void)
{
    static const struct {
        const char *text, *value;
        ptrdiff_t at; /* -1: nowhere */
    } rows[] = {{"12 2", "2", 3}, {"a21", "2", -1}, {"[2]", "2", 1}, {"x,y", ",", 1}, {"2", "", -1}};
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        const char *found = own_text_find_value(rows[i].text, rows[i].text, rows[i].value);
        CHECK_INT(found == NULL ? -1 : found - rows[i].text, rows[i].at);
    }
}

static void the_words_of_an_exit_are_quoted_once(void)
{
    static const struct row rows[] = {
        {"s1 exited (full) early", "s1 exited (full) early"},
        {"s2 exited (full) later", "s2 exited later"},
        {"s3 exited (torn) later", "s3 exited (torn) later"},
    };
    g_autoptr(GString) told = g_string_new(NULL);
    for (size_t i = 0; i < ARRAY_LENGTH(rows); i++) {
        g_autofree char *text =
            obstacle_text_once(rows[i].input, (struct exit_quote){strlen("s1 exited"), strlen(" (full)")}, told);
        CHECK_TEXT(text, rows[i].sentence);
    }
}

static const struct test_case cases[] = {
    {"an answer gets a reason only if that agrees with it", an_answer_gets_a_reason_only_if_that_agrees_with_it},
    {"only a call without an answer leaves an orphan", only_a_call_without_an_answer_leaves_an_orphan},
    {"a session is ended by a server or by its client", a_session_is_ended_by_a_server_or_by_its_client},
    {"a lost connection has the reason that closed it", a_lost_connection_has_the_reason_that_closed_it},
    {"a learner that its leader drops gets the leader's reason",
     a_learner_that_its_leader_drops_gets_the_leaders_reason},
    {"an outage has the fault that stood in the way", an_outage_has_the_fault_that_stood_in_the_way},
    {"a value is found only as a whole word", a_value_is_found_only_as_a_whole_word},
    {"the words of an exit are quoted once", the_words_of_an_exit_are_quoted_once},
    {NULL, NULL},
};

const struct test_suite test_suite_explanations = {"explanations", cases};
