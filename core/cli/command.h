/* A command is one row: its usage, description, flags and function. cau_command_run reads the
 * arguments by that row, prints --help, reports usage errors, and calls the function.
 *
 *     static const struct cau_flag flags[] = {
 *         CAU_OPERAND("DIR", "run directory", request, dir),
 *         {"--picture", "FILE", "draw the run", CAU_FLAG_TEXT, CAU_FLAG_AT(request, picture)},
 *     };
 *     static const struct cau_command command = {
 *         .name = "draw",
 *         .usage = "draw DIR [--picture FILE]",
 *         .about = "Draws the timeline of a run.",
 *         CAU_FLAGS(flags),
 *         .exit_codes = "0 success; 64 usage error; 65 DIR cannot be read.",
 *         .run = draw, // int draw(void *request)
 *     };
 *     return cau_command_run(&command, &(struct request){.picture = "run.svg"}, argv + 1);
 *
 * Further checks of the arguments belong in the function: `return cau_usage_error("draw", ...)`.
 *
 * Help texts are wrapped when they are printed, so a newline is only needed to end a paragraph or
 * a list item. A line of the form "TERM\tTEXT" is printed as an item of a list, such as that of
 * the subcommands. A command's examples are in examples.def.
 *
 * --help has at most 60 lines. What exceeds them is left to --help-all, by means of `common`,
 * `background` and `print_more`. */
#ifndef CAU_COMMAND_H
#define CAU_COMMAND_H

#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/util/alloc.h"

struct cau_command {
    const char *name;  /* "policy validate"; messages start with its first word */
    const char *usage; /* what follows "caucus ", one form per line; a blank continues a form */
    const char *about; /* its first paragraph is printed before the flags, the rest after them */
    const char *background;  /* paragraphs that --help-all adds to `about`; may be NULL */
    const char *common;      /* the flags that --help describes, separated by blanks; NULL: all */
    const char *notes;       /* printed after the flags; may be NULL */
    const char *exit_codes;  /* what follows "Exit code: "; may be NULL */
    bool has_run_exit_codes; /* without `exit_codes`: those of a run are listed */
    /* Prints more than the list of flags, for which it calls cau_flags_help; may be NULL. `whole`
     * is true for --help-all. */
    void (*print_flags)(const struct cau_command *command, bool whole);
    void (*print_more)(void); /* what only --help-all prints after the flags; may be NULL */

    const struct cau_flag *list;
    size_t count;
    uint16_t which; /* flags with one of these bits; 0: all */
    /* Receives the operands for which `list` has no row; "-" is one. NULL: they are refused. */
    int (*word)(void *request, const char *word);
    /* An option of a run, a switch with "true"; NULL: the command has none. */
    int (*option)(void *request, const struct cau_option *option, const char *text);
    bool (*allowed)(const void *request, const struct cau_option *option); /* NULL: all */
    /* Where `word` receives CLUSTER: is it needed and still missing? -ClusterName supplies it. */
    bool (*lacks_cluster)(const void *request);

    int (*run)(void *request); /* returns the exit code */
};

#define CAU_FLAGS(array) .list = (array), .count = ARRAY_SIZE(array)

/* `request` holds the defaults and receives the values. `args` are the arguments after the
 * command's name, up to a NULL. Returns the exit code. */
int cau_command_run(const struct cau_command *command, void *request, char **args);

void cau_command_help(FILE *file, const struct cau_command *command);

/* Is it --help, -h or --help-all? `arg` may be NULL. */
bool cau_is_help(const char *arg);

#define CAU_CLUSTER_NAME_HELP                                                                      \
    "the same as CLUSTER; with both, refuse a cluster that has another name"

/* For the help of the commands that read a saved configuration. */
#define CAU_SAVED_FORMS                                                                            \
    "a CIB, a scheduler input (pe-input-N.bz2), an archive from `pcs config backup`, "             \
    "`crm report`, `crm_report`, `sos report` or `supportconfig`, or the text of `crm configure "  \
    "show`"

#endif
