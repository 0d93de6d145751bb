#include "sim/cmd/cli/command.h"

#include <stdio.h>
#include <string.h>

#include "checker/guarantee.h"
#include "checker/judge/models/model.h"
#include "sim/cmd/cli/choice.h"
#include "sim/cmd/cli/scenario_files.h"
#include "sim/cmd/cli/terminal.h"
#include "sim/record/record_names.h"
#include "sim/store/data_directory.h"
#include "sim/time/setting_spelling.h"
#include "sim/words/lookalike.h"
#include "sim/words/output_file.h"
#include "sim/words/printable.h"
#include "sim/words/text_file.h"

G_DEFINE_QUARK(zksim - command - error, command_error)

const struct scenario_vocabulary *command_live_vocabulary(void)
{
    static struct scenario_vocabulary vocabulary;
    vocabulary = *command_vocabulary();
    vocabulary.may_be_endless = true;
    return &vocabulary;
}

const struct scenario_vocabulary *command_vocabulary(void)
{
    static const char *names[GUARANTEE_COUNT + 1];
    static const struct scenario_vocabulary vocabulary = {
        .guarantees = names, .models = model_name_at, .operations = model_operation_at};
    for (size_t i = 0; i < GUARANTEE_COUNT; i++) {
        names[i] = guarantee_info((enum guarantee_id)i)->name;
    }
    return &vocabulary;
}

/* ---- errors ---------------------------------------------------------------------------------------------------- */

char *command_printable(const char *text)
{
    return g_strdelimit(printable_text(text, strlen(text)), "\n\t", ' ');
}

static void print_to(FILE *file, const char *text)
{
    char *shown = printable_text(text, strlen(text));
    fputs(shown, file);
    g_free(shown);
}

void command_print(const char *text)
{
    print_to(stdout, text);
}

int command_status_of(const GError *error)
{
    bool is_machine = store_error_is_machine(error) ||
                      g_error_matches(error, SIMULATION_ERROR, SIMULATION_ERROR_MACHINE) ||
                      g_error_matches(error, DATA_DIRECTORY_ERROR, DATA_DIRECTORY_ERROR_MACHINE) ||
                      g_error_matches(error, OUTPUT_ERROR, OUTPUT_ERROR_MACHINE) ||
                      g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_NOSPC) ||
                      g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_IO) ||
                      g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_NOMEM) ||
                      g_error_matches(error, G_FILE_ERROR, G_FILE_ERROR_AGAIN);
    return is_machine ? STATUS_MACHINE : STATUS_USAGE;
}

int command_fail(GError *error)
{
    int status = command_status_of(error);
    fputs("zksim: ", stderr);
    print_to(stderr, error->message);
    fputc('\n', stderr);
    g_error_free(error);
    return status;
}

int command_usage(const char *command, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    char *message = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    fprintf(stderr, "zksim %s: ", command);
    print_to(stderr, message);
    fprintf(stderr, "\nSee 'zksim %s --help'.\n", command);
    g_free(message);
    return STATUS_USAGE;
}

const char command_strict_help[] = "Treat warnings as failures, such as a fault that never happened or hit no node";
const char command_verbose_help[] = "Also list guarantees that had nothing to check, and explain every unknown verdict";

/* ---- options --------------------------------------------------------------------------------------------------- */

static char *help_text; /* kept for --help, which is an option like any other */

static void print_help(GOptionContext *context)
{
    help_text = g_option_context_get_help(context, TRUE, NULL);
    terminal_print(stdout, help_text);
    g_free(help_text);
}

static const char *option_names(const void *self, size_t index)
{
    const GOptionEntry *entries = self;
    return entries[index].long_name;
}

/* GLib names the option that it does not know at the end of its message. */
static char *nearest_option(const GError *error, const GOptionEntry *entries)
{
    const char *option = strstr(error->message, " --");
    const char *near = NULL;
    if (option != NULL && g_error_matches(error, G_OPTION_ERROR, G_OPTION_ERROR_UNKNOWN_OPTION)) {
        char *name = g_strndup(option + 3, strcspn(option + 3, "="));
        near = nearest_name(name, option_names, entries);
        g_free(name);
    }
    return near == NULL ? g_strdup("") : g_strdup_printf("; did you mean --%s?", near);
}

/* GLib leaves "--" among the arguments if one behind it begins with a dash. */
static void drop_separator(int *argc, char **argv)
{
    for (int i = 1; i < *argc; i++) {
        if (strcmp(argv[i], "--") == 0) {
            memmove(argv + i, argv + i + 1, (size_t)(*argc - i - 1) * sizeof *argv);
            argv[--*argc] = NULL;
            return;
        }
    }
}

/* The option takes effect before any scenario is read, because reading one compiles its protocol. */
static void add_sanitize_option(GOptionContext *context, const char *command, gboolean *is_given)
{
    static const char *const commands[] = {"run", "sweep", "shrink", "why", "explore", "debug", NULL};
    const GOptionEntry entries[] = {
        {"sanitize", 0, 0, G_OPTION_ARG_NONE, is_given,
         "Compile your own protocol with the sanitizers for addresses, leaks and undefined behaviour", NULL},
        {0},
    };
    if (g_strv_contains(commands, command)) {
        g_option_context_add_main_entries(context, entries, NULL);
    }
}

bool command_parse(int *argc, char ***argv, const char *arguments, const char *summary, const GOptionEntry *entries,
                   int *status)
{
    gboolean help = FALSE, sanitizes = FALSE;
    const GOptionEntry help_entries[] = {
        {"help", 'h', 0, G_OPTION_ARG_NONE, &help, "Show this help", NULL},
        {0},
    };
    char *name = g_strdup((*argv)[0]);
    char *program = g_strdup_printf("zksim %s", name);
    GOptionContext *context = g_option_context_new(arguments);
    g_option_context_set_summary(context, summary);
    g_option_context_set_help_enabled(context, FALSE);
    g_option_context_add_main_entries(context, entries, NULL);
    add_sanitize_option(context, name, &sanitizes);
    g_option_context_add_main_entries(context, help_entries, NULL);
    g_set_prgname(program);
    GError *error = NULL;
    bool ok = g_option_context_parse(context, argc, argv, &error);
    if (sanitizes) {
        program_sanitize_all();
    }
    if (!ok) {
        char *near = nearest_option(error, entries);
        *status = command_usage(name, "%s%s", error->message, near);
        g_free(near);
        g_error_free(error);
    } else if (help) {
        print_help(context);
        *status = STATUS_AS_EXPECTED;
        ok = false;
    } else {
        drop_separator(argc, *argv);
    }
    g_option_context_free(context);
    g_free(program);
    g_free(name);
    return ok;
}

/* GLib's parser wants -j and its number apart. */
char **command_split_short_option(int *argc, char **argv)
{
    char **split = g_new0(char *, 2 * (gsize)*argc + 1);
    int count = 0;
    for (int i = 0; i < *argc; i++) {
        if (strncmp(argv[i], "-j", 2) == 0 && argv[i][2] != '\0') {
            static char option[] = "-j";
            split[count++] = option;
            split[count++] = argv[i] + 2;
        } else {
            split[count++] = argv[i];
        }
    }
    *argc = count;
    return split;
}

bool command_parse_format(const char *text, enum format *format, GError **error)
{
    static const char *const names[] = {"text", "json", "junit", NULL};
    size_t index = FORMAT_TEXT;
    bool ok = text == NULL || choice_find("format", text, name_in_strings, names, &index, error);
    *format = (enum format)index;
    return ok;
}

bool command_parse_number(const char *text, const char *what, uint64_t least, uint64_t most, uint64_t *number,
                          GError **error)
{
    GError *problem = NULL;
    if (g_ascii_string_to_unsigned(text, 10, least, most, number, &problem)) {
        return true;
    }
    g_set_error(error, COMMAND_ERROR, 0, "%s '%s': expected a number from %" G_GUINT64_FORMAT " to %" G_GUINT64_FORMAT,
                what, text, least, most);
    g_error_free(problem);
    return false;
}

void command_run_entries(struct run_options *options, GOptionEntry entries[6])
{
    const GOptionEntry all[6] = {
        {"record", 0, 0, G_OPTION_ARG_STRING, &options->level_text, "What to record: ops (default) or messages",
         "LEVEL"},
        {"flaw", 0, 0, G_OPTION_ARG_STRING_ARRAY, &options->flaw_names,
         "Build a known bug into every node; may be repeated", "NAME"},
        {"without-flaws", 0, 0, G_OPTION_ARG_NONE, &options->without_flaws,
         "Remove the scenario's own flaws; all guarantees must then hold", NULL},
        /* As octets: GLib would refuse what is not ASCII without saying where. */
        {"set", 0, 0, G_OPTION_ARG_FILENAME_ARRAY, &options->set_pairs, "Change a setting; may be repeated",
         "KEY=VALUE"},
        {"format", 0, 0, G_OPTION_ARG_STRING, &options->format_text, "text (default), json or junit", "FORMAT"},
        {0},
    };
    memcpy(entries, all, sizeof all);
}

void command_disk_entries(char **load_disks, char **dump_disks, GOptionEntry entries[2])
{
    const GOptionEntry all[2] = {
        {"load-disks", 0, 0, G_OPTION_ARG_FILENAME, load_disks,
         "Start from the ZooKeeper data directories in DIR, or from DIR if it is one itself", "DIR"},
        {"dump-disks", 0, 0, G_OPTION_ARG_FILENAME, dump_disks,
         "Save each server's disk in DIR as a data directory that ZooKeeper can open", "DIR"},
    };
    memcpy(entries, all, sizeof all);
}

static const char *level_names(const void *self, size_t index)
{
    (void)self;
    return record_level_name((int32_t)index);
}

bool command_parse_level(const char *text, enum record_level *level, GError **error)
{
    size_t index = RECORD_OPS;
    bool ok = text == NULL || choice_find("level", text, level_names, NULL, &index, error);
    *level = (enum record_level)index;
    return ok;
}

/* What is unknown here may be the protocol's own: command_add_own(). */
static void take_flaws(struct run_options *options)
{
    for (char **name = options->flaw_names; name != NULL && *name != NULL; name++) {
        enum flaw flaw;
        if (flaw_find(*name, &flaw)) {
            flaw_turn_on(&options->flaws, flaw);
        }
    }
}

static const char *values_of(const void *self, size_t index)
{
    const enum setting *setting = self;
    return setting_choice(*setting, index);
}

void command_refuse_value(enum setting setting, const char *name, const char *value, GError **error)
{
    char *message;
    if (setting_choice(setting, 0) != NULL) {
        message = unknown_name(name, value, values_of, &setting);
    } else {
        g_autofree char *expected = setting_expected_spelled(name);
        message = g_strdup_printf("--set %s=%s: %s", name, value, expected);
    }
    g_set_error_literal(error, COMMAND_ERROR, 0, message);
    g_free(message);
}

/* As it was meant: pairs come from lists with blanks and other systems' line ends, and are printed in commands to repeat. */
static char *clean_pair(const char *text, GError **error)
{
    char *clean = text_decode("--set", text, strlen(text), strlen(text), error);
    if (clean == NULL) {
        return NULL;
    }
    text_plain_blanks(clean);
    char **parts = g_strsplit(clean, "=", 2);
    for (char **part = parts; *part != NULL; part++) {
        g_strstrip(*part);
    }
    char *pair = g_strjoinv("=", parts);
    g_strfreev(parts);
    g_free(clean);
    return pair;
}

/* Users' protocols could have settings with these names before zksim had them.  Their values are whole numbers. */
bool command_may_be_own(const char *name, const char *value)
{
    enum setting setting;
    return (!setting_find(name, &setting) || setting == SETTING_RELEASE) &&
           g_ascii_string_to_signed(value, 10, INT64_MIN, INT64_MAX, NULL, NULL);
}

static bool check_setting(struct run_options *options, const char *pair, GError **error)
{
    const char *value = strchr(pair, '=');
    char *name = value == NULL ? g_strdup(pair) : g_strndup(pair, (gsize)(value - pair));
    enum setting setting;
    bool ok = value != NULL;
    if (!ok) {
        g_set_error(error, COMMAND_ERROR, 0, "--set %s: expected KEY=VALUE", pair);
    } else if (setting_find_spelled(name, &setting) &&
               settings_set_spelled(&options->settings, name, value + 1) != SETTING_OK &&
               !command_may_be_own(name, value + 1)) {
        command_refuse_value(setting, name, value + 1, error);
        ok = false;
    }
    g_free(name);
    return ok;
}

bool command_check_run_options(struct run_options *options, GError **error)
{
    settings_default(&options->settings);
    take_flaws(options);
    options->sanitizes = options->sanitizes || program_sanitizes_all();
    if (!command_parse_level(options->level_text, &options->level, error) ||
        !command_parse_format(options->format_text, &options->format, error)) {
        return false;
    }
    for (char **pair = options->set_pairs; pair != NULL && *pair != NULL; pair++) {
        char *clean = clean_pair(*pair, error);
        if (clean == NULL) {
            return false;
        }
        g_free(*pair);
        *pair = clean;
        if (!check_setting(options, clean, error)) {
            return false;
        }
    }
    return true;
}

void command_free_run_options(struct run_options *options)
{
    g_free(options->level_text);
    g_free(options->format_text);
    g_free(options->load_disks);
    g_strfreev(options->flaw_names);
    g_strfreev(options->set_pairs);
}

bool command_offers(const char *command, const struct scenario *scenario, GError **error)
{
    if (scenario->plugins.program == NULL) {
        return true;
    }
    g_set_error(error, COMMAND_ERROR, 0, "%s: '%s' does not support your own protocols yet", scenario->name, command);
    return false;
}

struct scenario *command_load_scenario(const char *path, uint64_t seed, const struct run_options *options,
                                       GError **error)
{
    const struct scenario_vocabulary *vocabulary = options->is_live ? command_live_vocabulary() : command_vocabulary();
    char *file = scenario_find(path, options->explores, error);
    struct scenario *scenario = file == NULL ? NULL : scenario_load(file, seed, vocabulary, error);
    g_free(file);
    if (scenario != NULL && options->without_flaws) {
        scenario_remove_flaws(scenario);
    }
    if (scenario != NULL) {
        scenario_plugins_say_sanitized(scenario);
    }
    const char *command = options->is_live ? "serve" : NULL;
    if (scenario != NULL && ((command != NULL && !command_offers(command, scenario, error)) ||
                             !command_add_own(scenario, options, error))) {
        scenario_free(scenario);
        return NULL;
    }
    return scenario;
}

struct scenario *command_load_with_seed(const char *path, const char *seed_text, uint64_t *seed,
                                        const struct run_options *options, GError **error)
{
    *seed = 1;
    if (seed_text != NULL && !command_parse_number(seed_text, "--seed", 0, UINT64_MAX, seed, error)) {
        return NULL;
    }
    struct scenario *scenario = command_load_scenario(path, *seed, options, error);
    if (scenario != NULL && seed_text == NULL && scenario->has_seeds && scenario->first_seed != *seed) {
        *seed = scenario->first_seed;
        scenario_free(scenario);
        scenario = command_load_scenario(path, *seed, options, error);
    }
    return scenario;
}

bool command_take_seed(const char *path, const char *seed_text, uint64_t *seed, const struct run_options *options,
                       GError **error)
{
    struct scenario *scenario = command_load_with_seed(path, seed_text, seed, options, error);
    if (scenario != NULL) {
        scenario_free(scenario);
    }
    return scenario != NULL;
}
