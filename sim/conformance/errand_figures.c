/* What a server counts for cons and mntr, against what the only client counts himself (ServerCnxn, ServerStats). */
#include <inttypes.h>
#include <string.h>

#include "sim/conformance/errands.h"

/* `last`, `least` and `most` have the value of `none` while there is no sample. */
struct samples {
    int64_t count, sum, last, least, most;
};

struct tally {
    int64_t received, sent;
    struct samples latency_ms, answer_octets, written_octets;
};

struct figures {
    struct visit *visit;
    struct caller *caller;
    struct tally of_connection, of_server;
    int64_t started_ms, established_ms, answered_ms;
    const char *operation; /* the last one, as cons names it */
    int64_t xid, zxid;     /* INT64_MIN: not told */
};

struct figure {
    const char *label;
    int64_t value;
};

static struct tally empty_tally(void)
{
    const struct samples none = {.last = -1, .least = -1, .most = -1};
    return (struct tally){.answer_octets = none, .written_octets = none};
}

static void add_sample(struct samples *samples, int64_t value)
{
    samples->least = samples->count == 0 ? value : MIN(samples->least, value);
    samples->most = MAX(samples->most, value);
    samples->last = value;
    samples->sum += value;
    samples->count++;
}

/* The clock that cons shows for an answer is the monotonic one. */
static void count_answer(struct figures *self, instant_ns asked)
{
    self->answered_ms = (int64_t)(self->visit->now / NS_PER_MS);
    struct tally *const tallies[] = {&self->of_connection, &self->of_server};
    for (size_t i = 0; i < ARRAY_LENGTH(tallies); i++) {
        tallies[i]->received++;
        tallies[i]->sent++;
        add_sample(&tallies[i]->latency_ms, self->answered_ms - (int64_t)(asked / NS_PER_MS));
    }
}

static void ask(struct figures *self)
{
    static const struct {
        int32_t opcode;
        const char *name;
    } rows[] = {
        {OP_SET_DATA, "SETD"}, {OP_SET_DATA, "SETD"}, {OP_GET_DATA, "GETD"}, {OP_PING, "PING"}, {OP_DELETE, "NA"}};
    struct visit *visit = self->visit;
    uint32_t row = visit_draw(visit, ARRAY_LENGTH(rows));
    struct request_body request = request_on(rows[row].opcode, bytes_of("/"));
    request.data = (struct bytes){visit_room(visit, 100), (int32_t)visit_draw(visit, 100)};
    visit_wait(visit, visit_draw(visit, 50) * NS_PER_MS);
    visit->disk_time = visit_draw(visit, 20) * NS_PER_MS;
    instant_ns asked = visit->now;
    caller_ask(self->caller, request);
    count_answer(self, asked);
    add_sample(&self->of_server.answer_octets, self->caller->answer_octets);
    if (request.opcode == OP_SET_DATA || request.opcode == OP_DELETE) {
        add_sample(&self->of_server.written_octets, request.opcode == OP_SET_DATA ? request.data.length + 21 : 0);
    }
    self->operation = rows[row].name;
    self->xid = request.opcode == OP_PING ? self->xid : self->caller->xid;
    self->zxid = self->caller->zxid;
}

/* A word is a packet, too, and so is its answer. */
static const char *say(struct figures *self, const char *word)
{
    self->of_server.received++;
    const char *text = visit_say(self->visit, bytes_of(word));
    self->of_server.sent++;
    return text;
}

static void compare(struct visit *visit, enum custom custom, const char *text, const struct figure *figures,
                    size_t count)
{
    for (size_t i = 0; i < count; i++) {
        visit_expect(visit, custom, (int64_t)i, figures[i].value, visit_figure(text, figures[i].label));
    }
}

static void compare_connection(struct figures *self)
{
    const struct tally *tally = &self->of_connection;
    const struct samples *latency = &tally->latency_ms;
    const struct figure figures[] = {
        {"queued=", 0},
        {"recved=", tally->received},
        {"sent=", tally->sent},
        {"sid=", self->caller->hello.session},
        {"est=", self->established_ms},
        {"to=", CALLER_TIMEOUT_MS},
        {"lcxid=", self->xid},
        {"lzxid=", self->zxid},
        {"lresp=", self->answered_ms},
        {"llat=", latency->last},
        {"minlat=", latency->least},
        {"avglat=", latency->sum / MAX(latency->count, 1)},
        {"maxlat=", latency->most},
    };
    const char *cons = say(self, "cons");
    compare(self->visit, CUSTOM_CONNECTION_FIGURES, cons, figures, ARRAY_LENGTH(figures));
    const char *name = (const char *)visit_text(self->visit, ",lop=%s,", self->operation).data;
    visit_expect(self->visit, CUSTOM_CONNECTION_FIGURES, -3, true, strstr(cons, name) != NULL);
}

/* Of proposals only the differences are known: an error has 21 octets less than a setData without data. */
static void compare_proposals(struct figures *self, const char *mntr)
{
    const struct samples *written = &self->of_server.written_octets;
    int64_t last = visit_figure(mntr, "zk_last_proposal_size\t");
    const struct figure figures[] = {
        {"zk_min_proposal_size\t", last - written->last + written->least},
        {"zk_max_proposal_size\t", last - written->last + written->most},
    };
    visit_expect(self->visit, CUSTOM_SERVER_FIGURES, -4, written->count > 0, last > 0);
    compare(self->visit, CUSTOM_SERVER_FIGURES, mntr, figures, ARRAY_LENGTH(figures));
}

static void compare_server(struct figures *self)
{
    const struct tally *tally = &self->of_server;
    const struct figure figures[] = {
        {"zk_packets_received\t", tally->received + 1},
        {"zk_packets_sent\t", tally->sent},
        {"zk_min_latency\t", tally->latency_ms.least},
        {"zk_avg_latency\t", tally->latency_ms.sum / MAX(tally->latency_ms.count, 1)},
        {"zk_max_latency\t", tally->latency_ms.most},
        {"zk_last_client_response_size\t", tally->answer_octets.last},
        {"zk_min_client_response_size\t", tally->answer_octets.least},
        {"zk_max_client_response_size\t", tally->answer_octets.most},
        {"zk_uptime\t", visit_wall_ms(self->visit) - self->started_ms},
        {"zk_outstanding_requests\t", 0},
    };
    const char *mntr = say(self, "mntr");
    compare(self->visit, CUSTOM_SERVER_FIGURES, mntr, figures, ARRAY_LENGTH(figures));
    if (!self->visit->config.standalone) {
        compare_proposals(self, mntr);
    }
}

static void reset(struct figures *self)
{
    if (visit_tosses(self->visit)) {
        say(self, "srst");
        self->of_server = empty_tally();
        self->of_server.sent = 1;
        return;
    }
    say(self, "crst");
    self->of_connection = empty_tally();
    self->operation = "NA";
    self->xid = INT64_MIN;
    self->zxid = -1;
    self->answered_ms = 0;
}

/* The answer to a handshake counts, but its size does not. */
static void begin(struct figures *self)
{
    struct visit *visit = self->visit;
    visit_start(visit);
    self->started_ms = visit_wall_ms(visit);
    if (!visit->config.standalone) {
        self->started_ms -= visit_figure(say(self, "mntr"), "zk_uptime\t"); /* it was elected meanwhile */
    }
    visit_wait(visit, visit_draw(visit, 50) * NS_PER_MS);
    self->established_ms = visit_wall_ms(visit);
    self->caller = caller_open(visit);
    self->operation = "SESS";
    self->zxid = visit->config.standalone ? 1 : zxid_make(1, 1);
    count_answer(self, visit->now);
    add_sample(&self->of_server.written_octets, 12); /* a timeout in the place of an error, and a digest */
}

void errand_figures(struct visit *visit)
{
    struct figures self = {.visit = visit, .of_connection = empty_tally(), .of_server = empty_tally()};
    if (visit_tosses(visit)) {
        visit_make_ensemble(visit, 1);
    }
    begin(&self);
    for (int turn = 0; turn < 12; turn++) {
        compare_connection(&self);
        compare_server(&self);
        (visit_draw(visit, 6) == 0 ? reset : ask)(&self);
    }
}

/* ---- words with more to them ---------------------------------------------------------------------------------------- */

void errand_masks(struct visit *visit)
{
    int64_t mask = (int64_t)random_next(visit->random);
    struct bytes told = visit_text(visit, "%" PRId64, mask);
    struct jute_writer writer = visit_writer(visit, 12);
    jute_write_raw(&writer, bytes_of("stmk"));
    jute_write_int64(&writer, mask);
    visit_start(visit);
    visit_expect_text(visit, CUSTOM_WORD, 0, told, bytes_of(visit_say(visit, jute_written(&writer, 0))));
    visit_say(visit, bytes_of("srst"));
    visit_expect_text(visit, CUSTOM_WORD, 1, told, bytes_of(visit_say(visit, bytes_of("gtmk"))));
    visit_expect_text(visit, CUSTOM_WORD, 2,
                      bytes_of("telnet close is not executed because it is not in the whitelist.\n"),
                      bytes_of(visit_say(visit, bytes_of("\xff\xf4\xff\xfd"))));
    g_strlcpy(visit->config.words, "stm, gtmks,x ,ruok", sizeof visit->config.words);
    visit_start(visit);
    visit_expect_text(visit, CUSTOM_WORD, 3, bytes_of("stmk is not executed because it is not in the whitelist.\n"),
                      bytes_of(visit_say(visit, bytes_of("stmk"))));
    visit_expect_text(visit, CUSTOM_WORD, 4, bytes_of("imok"), bytes_of(visit_say(visit, bytes_of("ruok"))));
    visit->config.words[0] = '\0'; /* then a word is the length of a frame, and too much */
    visit_start(visit);
    visit_expect_text(visit, CUSTOM_WORD, 5, bytes_of(""), bytes_of(visit_say(visit, bytes_of("srvr"))));
}
