#include "sim/run/plan_plugins.h"

#include <string.h>

/* Of the scenario's lines those that begin with one of these words. */
static char *lines_about(const char *text)
{
    static const char *const words[] = {"ask", "always", NULL};
    GString *kept = g_string_new(NULL);
    char **lines = g_strsplit(text, "\n", -1);
    for (char **line = lines; *line != NULL; line++) {
        char *start = g_strstrip(*line);
        char *word = g_strndup(start, strcspn(start, " \t"));
        if (g_strv_contains(words, word)) {
            g_string_append_printf(kept, "%s\n", start);
        }
        g_free(word);
    }
    g_strfreev(lines);
    return g_string_free(kept, FALSE);
}

void plan_guests_keep(struct plan_guests *guests, const struct scenario *scenario)
{
    *guests = (struct plan_guests){.program = scenario->guests.program, .roster = scenario->guests.roster};
    if (guests->program == NULL) {
        return;
    }
    GString *mistakes = g_string_new(NULL);
    scenario_guests_print_mistakes(&scenario->guests, mistakes);
    char *others = lines_about(scenario->text);
    char **names = g_strsplit(g_strchug(mistakes->str), " ", -1);
    GString *lines = g_string_new(NULL);
    for (char **name = names; *name != NULL; name++) {
        g_string_append_printf(lines, "flaw     %s\n", *name);
    }
    for (uint32_t i = 0; i < guests->program->settings.count; i++) {
        g_string_append_printf(lines, "set      %s %" G_GINT64_FORMAT "\n", guests->program->settings.items[i],
                               scenario->guests.settings[i]);
    }
    g_string_append(lines, others);
    guests->lines = g_string_free(lines, FALSE);
    g_strfreev(names);
    g_free(others);
    g_string_free(mistakes, TRUE);
}

/* How many of the role are left before this seat. */
static uint32_t place_of(const struct plan_guests *guests, const struct node_set *removed, uint32_t role, uint32_t seat)
{
    uint32_t place = 0;
    for (uint32_t i = 0; i < seat; i++) {
        place += guests->roster.seats[i].role == role && !node_set_has(removed, i);
    }
    return place;
}

void plan_guests_name(const struct plan_guests *guests, const struct node_set *removed, uint32_t seat, GString *out)
{
    uint32_t role = guests->roster.seats[seat].role;
    g_string_append_printf(out, "%s-%u", guests->program->roles.items[role], place_of(guests, removed, role, seat) + 1);
}

void plan_guests_print(const struct plan_guests *guests, const struct node_set *removed, GString *out)
{
    if (guests->program == NULL) {
        return;
    }
    g_string_append_printf(out, "protocol %s\n", guests->program->path);
    for (uint32_t i = 0; i < guests->roster.count; i++) {
        uint32_t role = guests->roster.seats[i].role;
        uint32_t left = place_of(guests, removed, role, guests->roster.count);
        if (guests->roster.seats[i].place == 0 && left > 0) {
            g_string_append_printf(out, "nodes    %u %s\n", left, guests->program->roles.items[role]);
        }
    }
    g_string_append(out, guests->lines);
}
