#include "tests/support/foreign_objects.h"

#include "protocol/base/random.h"

enum verb { VERB_UPDATE, VERB_LOOK, VERB_PUT };

static const char *const names[][3] = {[OBJECT_COUNTER] = {"add", "read"},
                                       [OBJECT_SET] = {"add", "read"},
                                       [OBJECT_QUEUE] = {"enqueue", "dequeue"},
                                       [OBJECT_MUTEX] = {"acquire", "release"},
                                       [OBJECT_TEXT] = {"append", "get", "put"}};

struct request {
    enum verb verb;
    int64_t number;
    char *answer; /* NULL until it takes effect; empty if it was refused */
    bool runs, times_out;
};

struct run {
    const struct foreign_objects *shape;
    struct random random;
    GString *text;
    GArray *items, *late; /* int64_t: what the object holds; struct request: without an answer, and still on its way */
    int64_t sum, next, open;
};

static char *input_of(const struct run *run, const struct request *request)
{
    if (request->verb == VERB_LOOK || run->shape->object == OBJECT_MUTEX) {
        return g_strdup("nil");
    }
    return g_strdup_printf(run->shape->object == OBJECT_TEXT ? "\"%" G_GINT64_FORMAT ".\"" : "%" G_GINT64_FORMAT,
                           request->number);
}

/* Without `value`, the event carries the input. */
static void emit(struct run *run, uint32_t process, const char *type, const struct request *request, const char *value)
{
    char *input = input_of(run, request);
    g_string_append_printf(run->text, "{:process %u, :type :%s, :f :%s, %s:value %s}\n", process, type,
                           names[run->shape->object][request->verb],
                           run->shape->object == OBJECT_TEXT ? ":key \"k\", " : "", value == NULL ? input : value);
    g_free(input);
}

static char *look(struct run *run)
{
    enum foreign_object object = run->shape->object;
    if (object == OBJECT_COUNTER) {
        return g_strdup_printf("%" G_GINT64_FORMAT, run->sum);
    }
    if (object == OBJECT_QUEUE || object == OBJECT_MUTEX) {
        if (run->items->len == 0) {
            return g_strdup(object == OBJECT_QUEUE ? "nil" : "");
        }
        int64_t first = g_array_index(run->items, int64_t, 0);
        g_array_remove_index(run->items, 0);
        return object == OBJECT_QUEUE ? g_strdup_printf("%" G_GINT64_FORMAT, first) : g_strdup("nil");
    }
    GString *shown = g_string_new(object == OBJECT_SET ? "[" : "\"");
    for (guint i = 0; i < run->items->len; i++) {
        g_string_append_printf(shown, "%" G_GINT64_FORMAT "%c", g_array_index(run->items, int64_t, i),
                               object == OBJECT_SET ? ' ' : '.');
    }
    return g_string_free(g_string_append_c(shown, object == OBJECT_SET ? ']' : '"'), FALSE);
}

static char *perform(struct run *run, const struct request *request)
{
    if (request->verb == VERB_LOOK) {
        return look(run);
    }
    if (run->shape->object == OBJECT_MUTEX && run->items->len > 0) {
        return g_strdup("");
    }
    if (request->verb == VERB_PUT) {
        g_array_set_size(run->items, 0);
    }
    bool is_there = false;
    for (guint i = 0; run->shape->object == OBJECT_SET && i < run->items->len; i++) {
        is_there = is_there || g_array_index(run->items, int64_t, i) == request->number;
    }
    if (!is_there) {
        g_array_append_val(run->items, request->number);
    }
    run->sum += request->number;
    return input_of(run, request);
}

static void invoke(struct run *run, uint32_t process, struct request *request)
{
    const struct foreign_objects *shape = run->shape;
    uint64_t kind = random_below(&run->random, 20);
    *request = (struct request){.verb = kind < 11 ? VERB_LOOK : VERB_UPDATE, .runs = true};
    request->verb = kind == 19 && shape->object == OBJECT_TEXT ? VERB_PUT : request->verb;
    request->number = shape->least + (int64_t)random_below(&run->random, (uint64_t)(shape->most - shape->least) + 1);
    request->number = shape->least == 0 && shape->most == 0 ? ++run->next : request->number;
    request->times_out = random_chance(&run->random, shape->open, 100);
    emit(run, process, "invoke", request, NULL);
}

static void go_on(struct run *run, uint32_t process, struct request *request)
{
    if (request->times_out) {
        uint64_t fate = random_below(&run->random, 3);
        if (fate == 0) {
            g_free(perform(run, request));
        } else if (fate == 1) {
            g_array_append_val(run->late, *request);
        }
        emit(run, process, "info", request, NULL);
        run->open++;
        request->runs = false;
    } else if (request->answer == NULL) {
        request->answer = perform(run, request);
    } else {
        bool is_refused = *request->answer == '\0';
        emit(run, process, is_refused ? "fail" : "ok", request, is_refused ? NULL : request->answer);
        g_free(request->answer);
        request->runs = false;
    }
}

static void tell(struct run *run, enum verb verb, const char *answer)
{
    const struct request request = {.verb = verb, .number = run->shape->most};
    emit(run, 0, "invoke", &request, NULL);
    emit(run, 0, "ok", &request, answer);
}

static void end_wrong(struct run *run)
{
    switch (run->shape->object) {
    case OBJECT_COUNTER:
    case OBJECT_QUEUE:
        tell(run, VERB_LOOK, "1000000000000");
        break;
    case OBJECT_SET:
        tell(run, VERB_LOOK, "[]");
        break;
    case OBJECT_MUTEX:
        for (int64_t i = 0; i < run->open + 2; i++) {
            tell(run, VERB_UPDATE, NULL);
        }
        break;
    case OBJECT_TEXT:
        tell(run, VERB_UPDATE, NULL);
        tell(run, VERB_LOOK, "\"\"");
        break;
    }
}

GString *foreign_objects_edn(const struct foreign_objects *shape, uint64_t seed)
{
    struct run run = {.shape = shape,
                      .text = g_string_new(NULL),
                      .items = g_array_new(FALSE, FALSE, sizeof(int64_t)),
                      .late = g_array_new(FALSE, FALSE, sizeof(struct request))};
    random_seed(&run.random, seed);
    struct request *requests = g_new0(struct request, shape->clients);
    for (uint32_t invoked = 0, running = 0; invoked < shape->operations || running > 0;) {
        uint32_t process = (uint32_t)random_below(&run.random, shape->clients);
        if (requests[process].runs) {
            go_on(&run, process, &requests[process]);
            running -= !requests[process].runs;
        } else if (invoked < shape->operations) {
            invoke(&run, process, &requests[process]);
            invoked++;
            running++;
        }
        if (run.late->len > 0 && random_chance(&run.random, 1, 50)) {
            g_free(perform(&run, &g_array_index(run.late, struct request, 0)));
            g_array_remove_index(run.late, 0);
        }
    }
    if (shape->ends_wrong) {
        end_wrong(&run);
    }
    g_free(requests);
    g_array_free(run.items, TRUE);
    g_array_free(run.late, TRUE);
    return run.text;
}
