/* Commands of a real run, each in a child process, over the cluster of run_still.h: their exit
 * codes, and what they print. */
#ifndef RUN_CHILD_H
#define RUN_CHILD_H

#include "core/util/text.h"
#include "tests/lib/unit.h"
#include "tests/unit/real-backend/run/run_still.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

static char *tmp;            /* directory for the files of a test */
static const char *terminal; /* for a command that asks its user; NULL: there is none */

static inline int command_in_child(const char *const *words)
{
    static const struct run_command commands[] = {
        {"run", RUN_RUN, 0, run_cmd_run, "", "", NULL},
        {"recover", RUN_RECOVER, 0, run_cmd_run, "", "", NULL},
        {"status", RUN_STATUS, 0, run_cmd_status, "", "", NULL},
        {"stop", RUN_ASK, 0, run_cmd_ask, "", "", NULL},
        {"plugin", RUN_PLUGIN, 1, run_cmd_plugin, "", "", NULL},
        {"lock", RUN_LOCK, 1, run_cmd_lock, "", "", NULL},
    };
    char *argv[16] = {NULL}, *copies[16], *out = xasprintf("%s/out", tmp),
         *err = xasprintf("%s/err", tmp);
    int argc = 0, null = open(terminal != NULL ? terminal : "/dev/null", O_RDONLY | O_NOCTTY);
    for (; words[argc] != NULL; argc++) {
        argv[argc] = copies[argc] = strdup(words[argc]); /* reading a request changes argv */
    }
    if (dup2(null, 0) < 0 || freopen(out, "w", stdout) == NULL ||
        freopen(terminal != NULL ? terminal : err, "w", stderr) == NULL) {
        return 98;
    }
    size_t which = 0;
    while (strcmp(commands[which].name, argv[0]) != 0) {
        which++;
    }
    int code = run_command_main(&commands[which], argc, argv);
    for (int i = 0; i < argc; i++) {
        free(copies[i]);
    }
    free(out);
    free(err);
    close(null);
    return code;
}

/* Words of a command line, one text: apart by single blanks. Returns the exit code. */
static inline int command(const char *const *words)
{
    int status = -1;
    fflush(stdout);
    pid_t child = fork();
    if (child == 0) {
        int code = command_in_child(words);
        exit(code); /* not _exit: a sanitizer looks for leaks then */
    }
    CU_ASSERT_EQUAL_FATAL(waitpid(child, &status, 0), child);
    CU_ASSERT_FATAL(WIFEXITED(status));
    return WEXITSTATUS(status);
}

#define COMMAND(...) command((const char *const[]){__VA_ARGS__, NULL})

static inline char *place(const char *name)
{
    return xasprintf("%s/%s", tmp, name);
}

static inline char *text_of(const char *directory, const char *name)
{
    char *path = xasprintf("%s/%s", directory, name), *text = NULL;
    FILE *file = fopen(path, "r");
    size_t capacity = 0;
    if (file != NULL) {
        if (getdelim(&text, &capacity, '\0', file) < 0) {
            free(text);
            text = strdup("");
        }
        fclose(file);
    }
    free(path);
    return text;
}

/* Whether the last command said that, on standard error or (printed) on standard output. */
static inline bool said_in(const char *file, const char *what)
{
    char *text = text_of(tmp, file);
    bool is = text != NULL && strstr(text, what) != NULL;
    if (!is) {
        printf("\n  expected: %s\n  said:     %s\n", what, text != NULL ? text : "");
    }
    free(text);
    return is;
}

static inline bool said(const char *what)
{
    return said_in("err", what);
}

static inline bool printed(const char *what)
{
    return said_in("out", what);
}

static inline void remove_directory(const char *path)
{
    const char *const argv[] = {"rm", "-rf", path, NULL};
    pid_t child = fork();
    if (child == 0) {
        execvp(argv[0], (char *const *)argv);
        _exit(127);
    }
    waitpid(child, NULL, 0);
}

/* A place for files, and the cluster. */
static inline bool still_begin(void)
{
    static char memory[] = "/dev/shm/caucus-run-XXXXXX", disk[] = "/tmp/caucus-run-XXXXXX";
    tmp = mkdtemp(memory); /* thousands of syncs, and a death of a process loses none */
    tmp = tmp != NULL ? tmp : mkdtemp(disk);
    world = mmap(NULL, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (tmp == NULL || world == MAP_FAILED) {
        return false;
    }
    char *runs = place("runs");
    setenv("CAUCUS_RUNS", runs, 1);
    free(runs);
    return true;
}

#endif
