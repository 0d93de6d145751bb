#include "sim/scenario/program_line.h"

#include <string.h>

#include "sim/scenario/own_code_part.h"
#include "sim/scenario/program_operations.h"
#include "sim/scenario/scenario_plugin_words.h"

#define ROLE_CHARACTERS G_CSET_a_2_z G_CSET_A_2_Z G_CSET_DIGITS "_-"
#define BLANK "(?:[ \t]|\xc2\xa0)" /* \s would also match the last byte of a letter such as à */
#define SHELL_WORD "(?:'[^']*'|\"(?:[^\"\\\\]|\\\\.)*\"|\\\\.|(?!" BLANK ")[^'\"\\\\])++"
#define BEFORE_COMMAND                                                                                                 \
    "program" BLANK "+(?:(?:choose" BLANK "+)?[0-9.|]+" BLANK "+)?+(?:as" BLANK "+[^ \t]+" BLANK "+)?+"

/* Offsets in a line. */
struct parts {
    int command, file, arguments;
    bool is_java; /* the file is "java" or "java in FOLDER" */
};

static bool find_parts(const char *line, struct parts *parts)
{
    static GRegex *form;
    if (strstr(line, "program") == NULL) {
        return false;
    }
    if (form == NULL) {
        form = g_regex_new("^" BLANK "*" BEFORE_COMMAND "((?:\\w+=(?:" SHELL_WORD ")?" BLANK "+)*)((java(?:" BLANK
                           "+in" BLANK "+" SHELL_WORD ")?(?=" BLANK "|$))|" SHELL_WORD ")",
                           G_REGEX_RAW, 0, NULL);
    }
    g_autoptr(GMatchInfo) match = NULL;
    bool is_found = g_regex_match(form, line, 0, &match) && g_match_info_fetch_pos(match, 1, &parts->command, NULL) &&
                    g_match_info_fetch_pos(match, 2, &parts->file, &parts->arguments);
    parts->is_java = is_found && g_match_info_get_match_count(match) > 3;
    return is_found;
}

/* The folder of a Java program is found and moved as that of a command is. */
char *program_line_file(const char *line)
{
    struct parts parts;
    if (!find_parts(line, &parts)) {
        return NULL;
    }
    g_autofree char *word = g_strndup(line + parts.file, (size_t)(parts.arguments - parts.file));
    return parts.is_java ? g_strconcat("exec", word + strlen("java"), " java", NULL) : g_shell_unquote(word, NULL);
}

bool program_line_set_file(char **line, const char *file)
{
    struct parts parts;
    if (!find_parts(*line, &parts)) {
        return false;
    }
    g_autofree char *before = *line;
    g_autofree char *folder = NULL;
    bool is_java = parts.is_java && exec_name_split(file, &folder) != NULL;
    g_autofree char *word = is_java && folder == NULL ? g_strdup("") : exec_quote(is_java ? folder : file);
    *line = g_strdup_printf("%.*s%s%s%s%s", parts.file, before, is_java ? "java" : "", folder != NULL ? " in " : "",
                            word, before + parts.arguments);
    return true;
}

char *program_line_java_name(const char *options)
{
    g_auto(GStrv) words = NULL;
    g_shell_parse_argv(options, NULL, &words, NULL);
    for (char **word = words; word != NULL && *word != NULL; word++) {
        if (g_str_equal(*word, "--junit")) {
            return g_strdup("tests");
        }
        if (**word != '-' && **word != '@') {
            bool is_jar = g_str_has_suffix(*word, ".jar");
            g_autofree char *name = g_path_get_basename(*word);
            g_autoptr(GRegex) rest = g_regex_new(is_jar ? "(-[0-9]|\\.).*" : ".*[.$]", G_REGEX_RAW, 0, NULL);
            return g_regex_replace_literal(rest, name, -1, 0, "", 0, NULL);
        }
        word += word[1] != NULL && g_regex_match_simple("^(-cp|-classpath|--class-path|" JVM_OPTIONS_WITH_VALUE ")$",
                                                        *word, G_REGEX_RAW, 0);
    }
    return g_strdup("java");
}

char *program_line_of(const struct plugin_program *program, uint32_t role, uint32_t count)
{
    g_auto(GStrv) commands = exec_programs_of(program);
    return g_strdup_printf("program  %u as %s", count, commands[role]);
}

char *program_line_variable(const struct plugin_program *program, uint32_t role, const char *name)
{
    g_auto(GStrv) commands = exec_programs_of(program);
    g_auto(GStrv) words = NULL;
    bool has_words = g_shell_parse_argv(commands[role], NULL, &words, NULL);
    for (size_t i = 1; has_words && words[i] != NULL && *words[i] != '/'; i++) {
        if (g_str_has_prefix(words[i], name) && words[i][strlen(name)] == '=') {
            return g_strdup(words[i] + strlen(name) + 1);
        }
    }
    return NULL;
}

struct node_set program_line_setup(const struct scenario_plugins *plugins)
{
    struct node_set copies = {{0}};
    for (uint32_t seat = 0; exec_has_programs(plugins->program) && seat < plugins->roster.count; seat++) {
        g_autofree char *value =
            program_line_variable(plugins->program, plugins->roster.seats[seat].role, PROGRAM_SETUP);
        if (value != NULL && !g_str_equal(value, "0")) {
            node_set_add(&copies, seat);
        }
    }
    return copies;
}

/* ---- parsing ---- */

/* A role would hide a target of that name, such as `leader`. */
static bool is_usable(const char *role)
{
    g_autofree char *plural = g_strconcat(role, "s", NULL);
    const char *target, *help;
    for (size_t i = 0; scenario_target(i, &target, &help); i++) {
        g_autofree char *first = g_strndup(target, strcspn(target, " "));
        if (g_str_equal(first, role) || g_str_equal(first, plural)) {
            return false;
        }
    }
    size_t length = strspn(role, ROLE_CHARACTERS);
    return g_ascii_isalpha(*role) && role[length] == '\0' && length <= PROGRAM_ROLE_MAX;
}

static char *role_after(const char *line, const char *file)
{
    struct parts parts = {0};
    find_parts(line, &parts);
    g_autofree char *name = parts.is_java                    ? program_line_java_name(line + parts.arguments)
                            : g_str_has_suffix(file, ".jar") ? program_line_java_name(line + parts.file)
                                                             : g_path_get_basename(file);
    name[MIN(strcspn(name, "."), PROGRAM_ROLE_MAX)] = '\0';
    return g_strdup(is_usable(name) ? name : "app");
}

/* Other classes might run if a folder that is gone were replaced by the scenario's. */
static char *find_folder(struct scenario_line *line, const char *name)
{
    g_autofree char *folder = NULL;
    exec_name_split(name, &folder);
    g_autofree char *found = folder == NULL ? NULL : OWN_CODE->protocol_path_find_folder(line->file, folder);
    if (folder != NULL && found == NULL) {
        line_fail(line, line->next, "there is no folder '%.200s' beside the scenario or in the current folder", folder);
        return NULL;
    }
    return OWN_CODE->protocol_path_find(line->file, name);
}

/* Returns the absolute path in a new string, or NULL after a failure. */
static char *find_file(struct scenario_line *line, const struct scenario_plugins *plugins)
{
    g_autofree char *name = program_line_file(line->raw);
    g_auto(GStrv) words = NULL;
    if (name == NULL || !g_shell_parse_argv(line->raw, NULL, &words, NULL)) {
        line_fail(line, line->next, "expected a program and its arguments, with every quote closed");
        return NULL;
    }
    struct parts parts = {0};
    if (find_parts(line->raw, &parts) && parts.is_java) {
        return find_folder(line, name);
    }
    /* A lab's own programs follow the student's into Java. */
    g_autofree char *path =
        OWN_CODE->exec_has_java(plugins->program) ? OWN_CODE->protocol_path_find_translation(line->file, name) : NULL;
    path = path != NULL ? path : OWN_CODE->protocol_path_find(line->file, name);
    if (path != NULL && g_str_has_suffix(path, ".class")) {
        line_fail(line, line->next,
                  "a Java program is a source file, a jar, or a class path with the name of a compiled class; see "
                  "'zksim try --help'");
        return NULL;
    }
    if (path == NULL || exec_is_command(path)) {
        g_autofree char *advice = OWN_CODE->protocol_path_advice(line->file, line->raw, name);
        line_fail(line, line->next, "there is no file '%.200s' beside the scenario or in the current folder%s", name,
                  g_str_has_prefix(name, "python") ? "; name the file without its interpreter" : advice);
        return NULL;
    }
    return g_canonicalize_filename(path, NULL);
}

static void check_volumes(struct scenario_line *line, const struct plugin_program *program)
{
    g_autofree char *problem = NULL;
    g_autoptr(GArray) mounts = OWN_CODE->mounts_read(program, &problem);
    if (mounts == NULL) {
        line_fail(line, 0, "%s", problem);
    }
}

static void load(struct scenario_line *line, struct scenario_plugins *plugins, const char *role, const char *path)
{
    struct parts parts = {0};
    g_autofree char *text = g_strdup(line->raw);
    find_parts(text, &parts);
    program_line_set_file(&text, path);
    g_autofree char *command = g_strconcat(role, " ", text + parts.command, NULL);
    g_autoptr(GError) problem = NULL;
    if (plugins->program != NULL && OWN_CODE->exec_has_java(plugins->program) != OWN_CODE->exec_is_java(command)) {
        line_fail(line, 0, "the programs of a scenario are all in Python or all in Java; write two scenarios");
        return;
    }
    const struct plugin_program *program = OWN_CODE->exec_add_program(plugins->program, path, command, &problem);
    if (program == NULL) {
        line->words[line->next].text = ""; /* the file exists, so its name needs no diagnosis */
        line_fail(line, line->next, "%s", problem->message);
    } else {
        plugins->program = program_operations_keep(program, plugins->program);
        check_volumes(line, program);
    }
}

void scenario_parse_program(struct scenario_line *line, struct scenario *scenario)
{
    struct scenario_plugins *plugins = &scenario->plugins;
    const char *first = line_peek(line);
    bool has_count = first != NULL && first[strspn(first, G_CSET_DIGITS ".")] == '\0';
    uint32_t count = has_count ? (uint32_t)line_take_quantity(line, QUANTITY_COUNT, 1, PLUGIN_NODES_MAX) : 1;
    g_autofree char *role = line_accept(line, "as") ? g_strdup(line_take(line, "a name, such as 'worker'")) : NULL;
    if (role != NULL && !is_usable(role)) {
        line_fail(line, line->next - 1, "expected a name of up to %d letters, digits, '_' and '-' that is no target",
                  PROGRAM_ROLE_MAX);
    } else if (plugins->program != NULL && !exec_has_programs(plugins->program)) {
        line_fail(line, 0, PROGRAM_BESIDE_PROTOCOL);
    } else if (line_peek(line) == NULL) {
        line_take(line, "a program, such as counter.py or app.jar");
    }
    g_autofree char *path = line->failed ? NULL : find_file(line, plugins);
    if (path == NULL) {
        return;
    }
    role = role != NULL ? role : role_after(line->raw, path);
    if (plugins->program != NULL && program_find(&plugins->program->roles, role) >= 0) {
        line_fail(line, line->next, "an earlier program is called '%s'; write 'as NAME' before this file", role);
        return;
    }
    load(line, plugins, role, path);
    line->next = line->count;
    if (!line->failed) {
        scenario_add_nodes(line, plugins, plugins->program->roles.count - 1, count);
    }
}
