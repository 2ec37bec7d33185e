#include "core/cli/command.h"

#include "core/cli/help.h"
#include "core/cli/wrap.h"
#include "core/driver/password.h"
#include "core/util/strv.h"

#define TERM_COLUMN 12 /* where the text of a list item starts */

bool cau_is_help(const char *arg)
{
    return streq(arg, "--help") || streq(arg, "-h") || streq(arg, "--help-all");
}

static const struct {
    const char *command, *purpose, *arguments;
} examples[] = {
#define EXAMPLE(command, purpose, arguments) {command, purpose, arguments},
#include "core/cli/examples.def"
};

void cau_print_examples(FILE *file, const char *command)
{
    const char *title = "\nExamples:\n";
    for (size_t i = 0; i < ARRAY_SIZE(examples); i++) {
        if (streq(examples[i].command, command)) {
            fprintf(file, "%s  # %s\n", title, examples[i].purpose);
            fprintf(cau_unwrapped(file), "  $ caucus %s\n", examples[i].arguments);
            title = "";
        }
    }
}

/* Returns the length of the first paragraph, together with a list that directly follows it. */
static size_t summary_size(const char *about)
{
    const char *end = strstr(about, "\n\n");
    if (end != NULL && end[2 + strcspn(end + 2, "\t\n")] == '\t') {
        end = strstr(end + 2, "\n\n");
    }
    return end != NULL ? (size_t)(end - about) : strlen(about);
}

static void print_text(FILE *file, const char *text)
{
    const char *start;
    size_t size;
    fputc('\n', file);
    while (next_line(&text, &start, &size)) {
        CAU_OWNED char *line = xstrndup(start, size);
        char *tab = strchr(line, '\t');
        if (tab != NULL) {
            *tab = '\0';
            cau_wrap_item(file, line, tab + 1, TERM_COLUMN);
        } else {
            cau_wrap(file, line, 0, 0);
        }
    }
}

/* The whole help keeps the description together, as a manual page needs it. */
static void print_help(FILE *file, const struct cau_command *command, bool whole)
{
    struct cau_command listed = *command;
    listed.common = whole ? NULL : command->common;
    CAU_OWNED char *summary =
        xstrndup(command->about, whole ? strlen(command->about) : summary_size(command->about));
    const char *details = command->about + strlen(summary);
    const char *usage = command->usage, *line;
    size_t size;
    while (next_line(&usage, &line, &size)) {
        fprintf(file, "%-6s %-6s %.*s\n", line == command->usage ? "usage:" : "",
                *line != ' ' ? "caucus" : "", (int)size, line);
    }
    print_text(file, summary);
    if (whole && command->background != NULL) {
        print_text(file, command->background);
    }
    cau_print_examples(file, command->name);
    if (command->print_flags != NULL) {
        command->print_flags(&listed, whole);
    } else {
        cau_flags_help(file, &listed);
    }
    if (whole && command->print_more != NULL) {
        command->print_more();
    }
    if (*details != '\0') {
        print_text(file, details + strspn(details, "\n"));
    }
    if (command->notes != NULL) {
        print_text(file, command->notes);
    }
    if (command->exit_codes != NULL) {
        CAU_OWNED char *text = xasprintf("Exit code: %s", command->exit_codes);
        print_text(file, text);
    } else if (command->has_run_exit_codes && whole) {
        fputc('\n', file);
        cau_help_exit_codes(file);
    } else if (command->has_run_exit_codes) {
        print_text(file, "Exit code: 0 success; `caucus help exit-codes` lists the others.");
    }
}

void cau_command_help(FILE *file, const struct cau_command *command)
{
    print_help(file, command, false);
}

int cau_command_run(const struct cau_command *command, void *request, char **args)
{
    int code = cau_flags_read(command, request, args);
    if (code == CAU_FLAGS_HELP) {
        while (!cau_is_help(*args)) {
            args++;
        }
        cau_wrap_stream(&stdout);
        print_help(stdout, command, streq(*args, "--help-all"));
        return 0;
    }
    if (code != 0) {
        return code;
    }
    code = command->run(request);
    if (code < CAU_EXIT_USAGE && cau_password_is_unused()) {
        CAU_OWNED char *name = xstrndup(command->name, strcspn(command->name, " "));
        cau_say(name, "note: " CAU_PASSWORD_FLAG ": had no effect, since no node was contacted");
    }
    return code;
}
