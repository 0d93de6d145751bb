#include "sim/record/known_bugs.h"

#include <glib.h>

#define ALL ((INT64_C(1) << KNOWN_BUG_COUNT) - 1)

#define ROW(bug, name, mechanism) {name, mechanism},
static const struct {
    const char *name, *mechanism;
} bugs[] = {KNOWN_BUGS(ROW)};
#undef ROW

const char *known_bug_name(const void *self, size_t index)
{
    (void)self;
    return index < KNOWN_BUG_COUNT ? bugs[index].name : NULL;
}

const char *known_bug_mechanism(enum known_bug bug)
{
    return bugs[bug].mechanism;
}

int64_t known_bugs_parse(const char *text)
{
    if (g_str_equal(text, "all") || g_str_equal(text, "none")) {
        return g_str_equal(text, "all") ? ALL : 0;
    }
    int64_t set = *text == '\0' ? -1 : 0;
    g_auto(GStrv) names = g_strsplit(text, ",", -1);
    for (char **name = names; *name != NULL; name++) {
        size_t bug = 0;
        while (bug < KNOWN_BUG_COUNT && g_ascii_strcasecmp(bugs[bug].name, g_strstrip(*name)) != 0) {
            bug++;
        }
        set |= bug < KNOWN_BUG_COUNT ? INT64_C(1) << bug : -1;
    }
    return set;
}

char *known_bugs_text(int64_t set)
{
    GString *text = g_string_new(set == ALL ? "all" : set == 0 ? "none" : "");
    for (size_t bug = 0; set != ALL && bug < KNOWN_BUG_COUNT; bug++) {
        if ((set >> bug & 1) != 0) {
            g_string_append_printf(text, "%s%s", text->len > 0 ? "," : "", bugs[bug].name);
        }
    }
    return g_string_free(text, FALSE);
}
