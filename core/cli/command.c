#include "core/cli/command.h"

#include "core/cli/wrap.h"
#include "core/util/strv.h"

#define TERM_COLUMN 12 /* where the text of a list item starts */

bool cau_is_help(const char *arg)
{
    return streq(arg, "--help") || streq(arg, "-h");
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

void cau_command_help(FILE *file, const struct cau_command *command)
{
    const char *usage = command->usage, *line;
    size_t size;
    while (next_line(&usage, &line, &size)) {
        fprintf(file, "%-6s %-6s %.*s\n", line == command->usage ? "usage:" : "",
                *line != ' ' ? "caucus" : "", (int)size, line);
    }
    print_text(file, command->about);
    if (command->print_flags != NULL) {
        command->print_flags(command);
    } else {
        cau_flags_help(file, command);
    }
    if (command->notes != NULL) {
        print_text(file, command->notes);
    }
    if (command->exit_codes != NULL) {
        CAU_OWNED char *text = xasprintf("Exit code: %s", command->exit_codes);
        print_text(file, text);
    }
}

int cau_command_run(const struct cau_command *command, void *request, char **args)
{
    int code = cau_flags_read(command, request, args);
    if (code == CAU_FLAGS_HELP) {
        cau_wrap_stream(&stdout);
        cau_command_help(stdout, command);
        return 0;
    }
    return code != 0 ? code : command->run(request);
}
