/* command.h -- What the commands of zksim share: exit statuses, errors, the options of a run.
 *
 * Results go to stdout, progress and diagnostics to stderr.  How to add a command: sim/cmd/NAME.c with `int command_NAME(int argc, char **argv)`
 * (argv[0] is the command's name), and a line in main.c's table.
 */
#ifndef SIM_CMD_CLI_COMMAND_H
#define SIM_CMD_CLI_COMMAND_H

#include <sys/types.h>

#include <glib.h>

#include "sim/run/simulation.h"
#include "sim/scenario/scenario.h"

enum exit_status {
    STATUS_AS_EXPECTED = 0,
    STATUS_BROKEN = 1,  /* a guarantee broke, or an expected break did not happen */
    STATUS_USAGE = 2,   /* bad usage or input */
    STATUS_MACHINE = 3, /* disk full, out of memory; also a broken invariant of zksim itself */
};

enum format {
    FORMAT_TEXT,
    FORMAT_JSON,
    FORMAT_JUNIT,
};

int command_run(int argc, char **argv);
int command_sweep(int argc, char **argv);
int command_check(int argc, char **argv);
int command_list(int argc, char **argv);
int command_plot(int argc, char **argv);
int command_bench(int argc, char **argv);
int command_throughput(int argc, char **argv);
int command_shrink(int argc, char **argv);
int command_explore(int argc, char **argv);
int command_drawn(int argc, char **argv);
int command_compare(int argc, char **argv);
int command_guard(int argc, char **argv);
int command_merge(int argc, char **argv);
int command_why(int argc, char **argv);
int command_show(int argc, char **argv);
int command_replay(int argc, char **argv);
int command_report(int argc, char **argv);
int command_serve(int argc, char **argv);
int command_record(int argc, char **argv);
int command_ctl(int argc, char **argv);
int command_debug(int argc, char **argv);
int command_demo(int argc, char **argv);
int command_new(int argc, char **argv);
int command_lab(int argc, char **argv);

#define COMMAND_ERROR command_error_quark()
GQuark command_error_quark(void);

/* The names of the guarantees, for the scenario parser. */
const struct scenario_vocabulary *command_vocabulary(void);

/* Of scenarios for `zksim serve`, which need no end. */
const struct scenario_vocabulary *command_live_vocabulary(void);

/* Safe to print on a line, whatever users called it; in a new string. */
char *command_printable(const char *text);

/* Prints results.  What is in them of users' text cannot command the terminal: sim/words/printable.h. */
void command_print(const char *text);

/* The status that an error stands for. */
int command_status_of(const GError *error);

/* Prints "zksim: MESSAGE" and returns the status that the error stands for; frees the error. */
int command_fail(GError *error);

/* Prints a mistake in the usage of a command; returns STATUS_USAGE. */
int command_usage(const char *command, const char *format, ...) G_GNUC_PRINTF(2, 3);

/* Parses the options of a command whose remaining arguments are described by `arguments`; on a mistake or --help prints
 * and returns false with *status. */
bool command_parse(int *argc, char ***argv, const char *arguments, const char *summary, const GOptionEntry *entries,
                   int *status);

/* GLib's parser wants -j and its number apart: "-j2" becomes two arguments, in a new array of the same strings. */
char **command_split_short_option(int *argc, char **argv);

bool command_parse_format(const char *text, enum format *format, GError **error);
bool command_parse_level(const char *text, enum record_level *level, GError **error);
bool command_parse_number(const char *text, const char *what, uint64_t least, uint64_t most, uint64_t *number,
                          GError **error);

/* What --record, --flaw, --without-flaws and --set say; --strict where a command has it. */
struct run_options {
    char *level_text, *format_text;
    char **flaw_names, **set_pairs;
    char *load_disks; /* of `run`; NULL: none */
    gboolean without_flaws, strict;
    bool sanitizes; /* --sanitize, or a sanitizer in CFLAGS */
    bool explores;  /* names of scenarios are looked up among the explorer's first */
    bool is_live;   /* its user ends it: scenarios need no `run for` */
    enum record_level level;
    enum format format;
    struct flaws flaws;
    struct settings settings;
};

/* The entries that fill the texts of run_options, ended by an empty one; append none. */
void command_run_entries(struct run_options *options, GOptionEntry entries[6]);

/* --load-disks and --dump-disks of the commands that run an ensemble. */
void command_disk_entries(char **load_disks, char **dump_disks, GOptionEntry entries[2]);
bool command_check_run_options(struct run_options *options, GError **error);
void command_free_run_options(struct run_options *options);

/* The scenario in a file, or of that name (sim/cmd/cli/scenario_files.h), as the seed and the options make it. */
struct scenario *command_load_scenario(const char *path, uint64_t seed, const struct run_options *options,
                                       GError **error);

/* The flaws and settings among the options that are the scenario's own protocol's; false with an error for names that nobody has. */
bool command_add_own(struct scenario *scenario, const struct run_options *options, GError **error);

/* Whether a value that zksim's own setting refuses has to wait for command_add_own(), and the words of that refusal. */
bool command_may_be_own(const char *name, const char *value);
void command_refuse_value(enum setting setting, const char *name, const char *value, GError **error);

/* The same with a seed that was typed; NULL: the scenario's first one, or 1. */
struct scenario *command_load_with_seed(const char *path, const char *seed_text, uint64_t *seed,
                                        const struct run_options *options, GError **error);

/* Only the seed of those; false with an error if there is no such scenario. */
bool command_take_seed(const char *path, const char *seed_text, uint64_t *seed, const struct run_options *options,
                       GError **error);

/* False with an error if the scenario has a protocol of one's own and the command cannot deal with that yet. */
bool command_offers(const char *command, const struct scenario *scenario, GError **error);

/* What the command that repeats a run has behind its seed: "" or " --flaw NAME..."; in a new string. */
char *command_options_of_run(const struct run_options *options);

/* The command that repeats a run, in a new string (repeat.h). */
char *command_line_of_run(const char *scenario, uint64_t seed, const struct run_options *options);

/* Tells ensure_failed() what is running, for its message; NULL: nothing.  The texts stay the caller's. */
void command_now_running(const char *scenario, uint64_t seed, const struct run_options *options);

/* For a new process that works for its parent: it ends with it, and leaves interrupts to it. */
void command_be_worker(pid_t parent);

/* Ends the process at once when memory or something else of the machine has run out: with one line and STATUS_MACHINE; a worker without a word
 * and with STATUS_WORKER_MACHINE, which its parent must not take for an answer. */
_Noreturn void command_machine_failed(const char *what);
#define STATUS_WORKER_MACHINE 4

extern const char *const program_version;

extern const char command_strict_help[];
extern const char command_verbose_help[];

#endif
