/* Command lines: each command has a table of its flags, by which its line is read and its --help is
 * written. `--flag VALUE` and `--flag=VALUE` are the same; the options of a run are flags as well
 * where a command takes them.
 *
 * A flag whose `value` ends in "..." is a list, and its `take` collects the values. Any other flag
 * keeps its last value, with a note if that replaces a different one. */
#ifndef CAU_FLAGS_H
#define CAU_FLAGS_H

#include "core/cli/options.h"

enum cau_flag_kind {
    CAU_FLAG_TRUTH,    /* bool; nothing follows */
    CAU_FLAG_TEXT,     /* const char *, not empty */
    CAU_FLAG_WORD,     /* const char *: one of those in `value`, like "heap|simgrid" */
    CAU_FLAG_SECOND,   /* bool: whether it is the second one of two such words */
    CAU_FLAG_WHOLE,    /* uint32_t or uint64_t, min .. max */
    CAU_FLAG_TIME,     /* cau_msec */
    CAU_FLAG_CALL,     /* whatever `take` makes of it */
    CAU_FLAG_PASSWORD, /* a source for password.h; nothing is stored */
    CAU_FLAG_OPERAND,  /* const char *: an argument that is not a flag; see CAU_OPERAND */
};

struct cau_flag {
    const char *name;  /* "--seed"; NULL: `what` is the title of the rows below it */
    const char *value; /* what follows, as --help shows it; NULL: nothing does */
    const char *what;  /* NULL: it is for our own programs, and not in --help */
    uint8_t kind;      /* enum cau_flag_kind */
    uint16_t which;    /* bits of the commands that have it, where several share a table; 0: all */
    uint8_t size;      /* WHOLE: bytes of the number */
    size_t offset;     /* in what the command reads into */
    size_t given_offset; /* of a bool that becomes true with it; 0: none */
    uint64_t min, max;
    /* CALL: `text` is NULL where it is missing. Returns 0, or an exit code after a sentence. */
    int (*take)(void *into, const struct cau_flag *flag, const char *text);
    /* CALL: the value may be missing; is the next word it? */
    bool (*follows)(const void *into, const char *next);
};

/* Rows for a member of `type`. */
#define CAU_FLAG_AT(type, member) .offset = offsetof(struct type, member)
#define CAU_FLAG_NUMBER(type, member, least, most)                                                 \
    .kind = CAU_FLAG_WHOLE, .size = sizeof(((struct type *)0)->member), CAU_FLAG_AT(type, member), \
    .min = (least), .max = (most)

/* Rows for the arguments that are not flags, in their order. The member must start as NULL.
 * Messages use both names: "DIR is missing", "unexpected argument; the run directory is out". */
#define CAU_OPERAND(name, noun, type, member)                                                      \
    {                                                                                              \
        name, noun, NULL, CAU_FLAG_OPERAND, CAU_FLAG_AT(type, member), .min = 1                    \
    }
#define CAU_OPTIONAL_OPERAND(name, noun, type, member)                                             \
    {                                                                                              \
        name, noun, NULL, CAU_FLAG_OPERAND, CAU_FLAG_AT(type, member)                              \
    }

struct cau_command; /* see command.h */

#define CAU_FLAGS_HELP (-1)

/* The note about a flag, its new value and its old one. */
#define CAU_FLAG_REPEATED "note: %s: given more than once; \"%s\" replaces \"%s\""

/* Reads the words from `argv` to the NULL at its end. Returns 0, CAU_FLAGS_HELP when --help is
 * among them, or CAU_EXIT_USAGE (or what a function above returned) after a sentence. */
int cau_flags_read(const struct cau_command *command, void *into, char **argv);

/* Gives an option of a run to `command->option`, unless its list of names is empty or cut in two.
 */
int cau_flags_option(const struct cau_command *command, void *into, const struct cau_option *option,
                     const char *text);

/* The flags, each with what it does. Those that are not in `command->common` are only named. */
void cau_flags_help(FILE *file, const struct cau_command *command);
void cau_flags_row(FILE *file, const char *name, const char *value, const char *what);

/* Writes `text` from `column` on in lines for a terminal, further ones after `indent` blanks. */
void cau_wrap(FILE *file, const char *text, int indent, int column);

/* Writes an indented term, and `text` from `column` on. */
void cau_wrap_item(FILE *file, const char *term, const char *text, int column);

/* Where the name in "--name=value" ends, or NULL. After the name of an option of a run it may be a
 * colon, as in PowerShell: "-MaxFailedNodes:1". */
const char *cau_flags_separator(const char *word);

/* A POSIX shell makes the same word of "-Force:$true" and "-Force:$false". */
#define CAU_FLAG_NO_VALUE                                                                          \
    "expected a value after the colon; in a shell, write true or false without $"

#endif
