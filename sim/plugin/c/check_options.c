#include "sim/plugin/c/check_options.h"

#include <string.h>

#include "sim/plugin/c/memory/sanitizer.h"
#include "sim/plugin/program.h"

#define SANITIZE "-fsanitize="

/* A compiler that knows malloc() would remove wrong accesses or make up their values.  A call in the place of a return
 * would lose its line, and so would two calls that are merged into one.  The macro would make the user's code call the sanitizer's own library. */
#define ALWAYS                                                                                                         \
    "-fsanitize=kernel-address -U__SANITIZE_ADDRESS__ -fno-optimize-sibling-calls -fno-builtin-malloc "                \
    "-fno-builtin-calloc -fno-builtin-realloc -fno-builtin-free -fno-builtin-aligned_alloc -fno-builtin-strdup "
#define GCC "--param=asan-instrumentation-with-call-threshold=0 -fno-crossjumping -fno-tree-tail-merge "
#define CLANG "-mllvm -asan-instrumentation-with-call-threshold=0 -mllvm -enable-tail-merge=false "
#define GCC_PLAIN "--param=asan-stack=0 --param=asan-globals=0"
#define CLANG_PLAIN "-mllvm -asan-stack=0 -mllvm -asan-globals=0"

/* Any optimisation removes some of the mistakes that are looked for.  The check of C++ types needs a library. */
#define SANITIZED                                                                                                      \
    "-O0 -fno-wrapv -ftrivial-auto-var-init=pattern -fsanitize=undefined -fno-sanitize=vptr,object-size "              \
    "-fno-sanitize-recover=all -fsanitize-recover=kernel-address "
#define GCC_SANITIZED                                                                                                  \
    "--param=asan-stack=1 --param=asan-globals=1 --param=asan-instrument-allocas=1 "                                   \
    "-fsanitize-address-use-after-scope -fasan-shadow-offset="
#define CLANG_SANITIZED                                                                                                \
    "-mllvm -asan-stack=1 -mllvm -asan-globals=1 -Xclang -fsanitize-address-use-after-scope "                          \
    "-mllvm -asan-mapping-offset="

static bool names_sanitizer(const char *flags)
{
    return flags != NULL && strstr(flags, SANITIZE) != NULL;
}

bool check_options_are_in_environment(void)
{
    return names_sanitizer(g_getenv("CFLAGS")) || names_sanitizer(g_getenv("CXXFLAGS"));
}

/* Keeps the single checks of undefined behaviour, since some are not part of `undefined`. */
static bool add_sanitizers(GString *clean, const char *list, GError **error)
{
    static const char *const served[] = {"address", "kernel-address", "leak", "undefined", NULL};
    static const char *const others[] = {"thread",   "memory",          "kernel-memory", "hwaddress",        "vptr",
                                         "dataflow", "pointer-compare", "fuzzer",        "pointer-subtract", NULL};
    char **names = g_strsplit(list, ",", -1);
    bool ok = true;
    for (char **name = names; ok && *name != NULL; name++) {
        ok = !g_strv_contains(others, *name);
        if (!ok) {
            g_set_error(error, PROGRAM_ERROR, PROGRAM_ERROR_FILE,
                        SANITIZE "%s does not work in a node of zksim; use address, undefined or leak", *name);
        } else if (!g_strv_contains(served, *name)) {
            g_string_append_printf(clean, " " SANITIZE "%s", *name);
        }
    }
    g_strfreev(names);
    return ok;
}

char *check_options_clean(const char *flags, GError **error)
{
    GString *clean = g_string_new(NULL);
    char **words = g_strsplit(flags, " ", -1);
    bool ok = true;
    for (char **word = words; ok && *word != NULL; word++) {
        if (g_str_has_prefix(*word, SANITIZE)) {
            ok = add_sanitizers(clean, *word + strlen(SANITIZE), error);
        } else if (!g_regex_match_simple("^-f(no-)?sanitize-recover", *word, G_REGEX_RAW, 0)) {
            g_string_append_printf(clean, " %s", *word);
        }
    }
    g_strfreev(words);
    return g_string_free(clean, !ok);
}

char *check_options_for(bool is_clang, bool is_sanitized)
{
    if (!is_sanitized) {
        return g_strdup(is_clang ? ALWAYS CLANG CLANG_PLAIN : ALWAYS GCC GCC_PLAIN);
    }
    return g_strdup_printf("%s0x%" G_GINT64_MODIFIER "x",
                           is_clang ? ALWAYS CLANG SANITIZED CLANG_SANITIZED : ALWAYS GCC SANITIZED GCC_SANITIZED,
                           sanitizer_shadow_offset());
}
