#include "checker/drivers/runs/choice.h"

#include <string.h>

#include "checker/guarantee.h"
#include "protocol/flaw.h"
#include "sim/base/host/status.h"
#include "sim/scenario/files_part.h"

const char *choice_guarantees(const void *self, size_t index)
{
    (void)self;
    return index < GUARANTEE_COUNT ? guarantee_info((enum guarantee_id)index)->name : NULL;
}

bool choice_find(const char *what, const char *text, name_list *names, const void *self, size_t *index, GError **error)
{
    const char *name;
    for (size_t i = 0; (name = names(self, i)) != NULL; i++) {
        if (strcmp(name, text) == 0) {
            *index = i;
            return true;
        }
    }
    char *message = unknown_name(what, text, names, self);
    g_set_error_literal(error, USAGE_ERROR, 0, message);
    g_free(message);
    return false;
}

bool choice_is_rule(const char *name)
{
    return strchr(name, ' ') != NULL || strcmp(name, RECORD_INVARIANT) == 0;
}

bool choice_check_subject(const char *text, GError **error)
{
    size_t index;
    return text == NULL || choice_is_rule(text) ||
           choice_find("guarantee", text, choice_guarantees, NULL, &index, error);
}

bool choice_number(const char *text, const char *what, uint64_t least, uint64_t most, uint64_t *number, GError **error)
{
    GError *problem = NULL;
    if (g_ascii_string_to_unsigned(text, 10, least, most, number, &problem)) {
        return true;
    }
    g_set_error(error, USAGE_ERROR, 0, "%s '%s': expected a number from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT,
                what, text, least, most);
    g_error_free(problem);
    return false;
}

/* ---- files ------------------------------------------------------------------------------------------------------------- */

static GPtrArray *names_in(const char *folder, const char *suffix)
{
    GPtrArray *names = g_ptr_array_new_with_free_func(g_free);
    g_autoptr(GPtrArray) all = FILES->folder_names(folder, NULL);
    for (guint i = 0; all != NULL && i < all->len; i++) {
        if (g_str_has_suffix(all->pdata[i], suffix)) {
            g_ptr_array_add(names, g_strdup(all->pdata[i]));
        }
    }
    g_ptr_array_add(names, NULL);
    return names;
}

char *choice_nearest_file(const char *path)
{
    char *folder = g_path_get_dirname(path);
    char *wanted = g_path_get_basename(path);
    const char *suffix = strrchr(wanted, '.');
    GPtrArray *names = names_in(folder, suffix == NULL ? "" : suffix);
    const char *near = nearest_name(wanted, name_in_strings, names->pdata);
    char *nearest = near == NULL ? NULL : g_strndup(path, strlen(path) - strlen(wanted));
    if (nearest != NULL) {
        char *whole = g_strconcat(nearest, near, NULL);
        g_free(nearest);
        nearest = whole;
    }
    g_ptr_array_free(names, TRUE);
    g_free(wanted);
    g_free(folder);
    return nearest;
}
