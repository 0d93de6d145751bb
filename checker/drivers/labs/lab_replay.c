#include "checker/drivers/labs/lab_replay.h"

#include "checker/drivers/campaign/points/frontier.h"
#include "sim/base/text/json.h"
#include "sim/plugin/exec/exec.h"

struct lab_replay {
    struct point_plan plan;
    struct frontier *frontier;
    struct point_path root;
    const struct point_path *present;
    struct point_list points;
    struct random random;
    unsigned runs;
};

struct lab_replay *lab_replay_new(const struct scenario *scenario, uint64_t seed, GError **error)
{
    g_autofree struct lab_replay *replay = g_new0(struct lab_replay, 1);
    if (!exec_has_programs(scenario->plugins.program)) {
        point_plan_of_own_nodes(&replay->plan, scenario, &scenario->explore);
    } else if (!point_plan_read(&replay->plan, scenario, &scenario->explore, false, error)) {
        return NULL;
    }
    replay->frontier = frontier_new(&replay->plan);
    replay->root = (struct point_path){.seed = seed, .stays_down = replay->plan.has_no_restarts};
    replay->present = &replay->root;
    replay->points = (struct point_list){g_array_new(FALSE, FALSE, sizeof(struct point)), .is_thinned = true};
    random_seed(&replay->random, seed);
    return g_steal_pointer(&replay);
}

void lab_replay_free(struct lab_replay *replay)
{
    g_array_unref(replay->points.points);
    frontier_free(replay->frontier);
    g_free(replay);
}

struct point_list *lab_replay_points(struct lab_replay *replay)
{
    return &replay->points;
}

/* The points get their names on the way from a worker, so they take that way here too. */
static GArray *list_points(const struct record *record, const GArray *points)
{
    g_autoptr(GString) line = g_string_new(NULL);
    json_object(line, NULL);
    listed_points_write(line, record, points);
    json_line_end(line);
    g_autoptr(command_answer) answer = answer_decode(line->str);
    return listed_points_read(answer);
}

char *lab_replay_next(struct lab_replay *replay, const struct record *record)
{
    if (replay->runs++ == LAB_REPLAYS_OF_SEED) {
        return NULL;
    }
    if (point_path_kinds_left(replay->present, &replay->plan) != 0) {
        g_autoptr(GArray) points = list_points(record, replay->points.points);
        frontier_extend(replay->frontier, replay->present, points);
    }
    replay->points = (struct point_list){g_array_set_size(replay->points.points, 0), .is_thinned = true};
    replay->present = frontier_draw(replay->frontier, &replay->random);
    return replay->present == NULL ? NULL : point_path_lines(replay->present, &replay->plan);
}
