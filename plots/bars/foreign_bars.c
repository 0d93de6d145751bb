#include "plots/bars/foreign_bars.h"

#include "plots/bars/foreign_story.h"

/* The history keeps no position for an `info`, but its line shows which invocation comes next. */
static uint64_t position_of_info(const struct foreign_history *history, uint32_t index)
{
    size_t low = index + 1, high = history->count;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (history->places[middle].invoked_line > history->places[index].returned_line) {
            high = middle;
        } else {
            low = middle + 1;
        }
    }
    return foreign_bars_position(low < history->count ? history->operations[low].invoked : history->event_count) - 1;
}

static bool measure(const void *context, struct bar *bar)
{
    const struct foreign_bars *made = context;
    const struct foreign_operation *operation = &made->history->operations[bar->operation];
    bar->client = operation->process;
    bar->is_secondary = made->key != FOREIGN_NO_KEY && operation->key != made->key;
    bar->outcome = operation->outcome == FOREIGN_OUTCOME_OK                   ? BAR_OK
                   : operation->outcome == FOREIGN_OUTCOME_FAILED             ? BAR_FAILED
                   : made->history->places[bar->operation].returned_line != 0 ? BAR_UNKNOWN
                                                                              : BAR_PENDING;
    bar->begins = foreign_bars_position(operation->invoked);
    /* An operation with an unknown outcome may take effect at any later time, so it stays open where that matters. */
    bar->ends = operation->returned != FOREIGN_OPEN ? foreign_bars_position(operation->returned)
                : bar->outcome == BAR_UNKNOWN && bar->mark == BAR_PLAIN
                    ? position_of_info(made->history, bar->operation)
                    : BAR_OPEN;
    bar->from_ns = (int64_t)bar->begins * FOREIGN_NS_PER_POSITION;
    bar->until_ns = bar->ends == BAR_OPEN ? -1 : (int64_t)bar->ends * FOREIGN_NS_PER_POSITION;
    return true;
}

/* The answer to a transaction repeats its steps and fills in what they read. */
static bool repeats_request(const struct values *values, const struct foreign_operation *operation)
{
    size_t asked = 0, answered = 0;
    if (value_kind(values, operation->input) != VALUE_KIND_LIST ||
        value_kind(values, operation->output) != VALUE_KIND_LIST) {
        return false;
    }
    const value_t *steps = value_elements(values, operation->input, &asked);
    value_elements(values, operation->output, &answered);
    return asked == answered && asked > 0 && value_kind(values, steps[0]) == VALUE_KIND_LIST;
}

static char *words_of(const struct foreign_bars *made, const struct bar *bar)
{
    const struct foreign_history *history = made->history;
    static const char *const endings[] = {[BAR_OK] = "",
                                          [BAR_FAILED] = ", failed",
                                          [BAR_UNKNOWN] = ", outcome unknown",
                                          [BAR_PENDING] = ", never answered"};
    struct foreign_operation operation = history->operations[bar->operation];
    bool has_result = bar->outcome == BAR_OK && operation.output != VALUE_NONE;
    if (has_result && repeats_request(&history->values, &operation)) {
        operation.input = operation.output;
    }
    GString *text = g_string_new(NULL);
    foreign_print_call(history, &operation, text);
    /* An update that returns nil or its own argument tells nothing new. */
    if (has_result && (operation.output == VALUE_NIL ? model_role(made->model, &operation) == ROLE_READ
                                                     : operation.output != operation.input)) {
        g_string_append(text, " returned ");
        value_show(&history->values, operation.output, text);
    }
    return g_string_free(g_string_append(text, endings[bar->outcome]), FALSE);
}

static void describe(const void *context, struct bar *bar)
{
    const struct foreign_history *history = ((const struct foreign_bars *)context)->history;
    GString *name = g_string_new("process "), *place = g_string_new(NULL);
    value_show(&history->values, history->processes[bar->client], name);
    foreign_story_place(history, bar->operation, place);
    bar->client_name = g_string_free(name, FALSE);
    bar->words = words_of(context, bar);
    bar->start = g_strdup_printf("%s %u", history->clock == FOREIGN_CLOCK_SECONDS ? "operation" : "line",
                                 history->places[bar->operation].invoked_line);
    bar->place = g_string_free(place, FALSE);
}

void foreign_bars_begin(struct foreign_bars *made, const struct verdict_on_history *verdict, uint32_t key,
                        const struct excerpt *excerpt)
{
    *made = (struct foreign_bars){.history = verdict->history, .model = &verdict->model, .key = key};
    bars_begin(&made->bars, &(struct bar_source){made, (uint32_t)made->history->count, measure, describe});
    for (uint32_t i = 0; i < excerpt->count; i++) {
        bars_add(&made->bars, excerpt->operations[i], excerpt->operations[i] == excerpt->wrong ? BAR_WRONG : BAR_NAMED);
    }
}
