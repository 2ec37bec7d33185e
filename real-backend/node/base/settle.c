/* See settle.h. crm_simulate takes a file and writes two. All are files without a name, seen by it
 * through inherited descriptors: a CIB holds passwords, and nothing of it is left behind however
 * this process ends. */
#include "real-backend/node/base/settle.h"

#include "core/util/file.h"
#include "core/util/strv.h"
#include "real-backend/node/base/job.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define WAVES_MAX 10 /* a cluster that finds no rest, restarting something for ever, is left so */
#define LIMIT_MS  300000 /* of one answer: the first placement of a large backup takes a minute */

struct node_wave {
    struct node_settle *one;
    bool plan_only;
    int in, out, graph;
    char paths[3][32];
    const char *argv[11];
    struct node_tool tool;
};

struct node_wave *node_wave_begin(struct node_settle *one, bool plan_only)
{
    /* so that it never falls back on a cluster that is here */
    static const char *const env[] = {"CIB_file=/proc/self/fd/none", SCHEDULER_TUNABLES, NULL};
    const char *cib = one->rest == NULL ? one->cib : one->rest;
    struct node_wave *wave = xmalloc(sizeof *wave);
    *wave = (struct node_wave){.one = one,
                               .plan_only = plan_only,
                               .in = node_memory_file("cib", 0, cib),
                               .out = memfd_create("cib-then", 0),
                               .graph = memfd_create("graph", 0)};
    if (wave->in < 0 || wave->out < 0 || wave->graph < 0) {
        return wave;
    }
    snprintf(wave->paths[0], sizeof wave->paths[0], "/proc/self/fd/%d", wave->in);
    snprintf(wave->paths[1], sizeof wave->paths[1], "/proc/self/fd/%d", wave->out);
    snprintf(wave->paths[2], sizeof wave->paths[2], "/proc/self/fd/%d", wave->graph);
    /* Without --save-output, it copies the CIB to a shadow file, even if it only plans. */
    const char *const argv[] = {"crm_simulate",    plan_only ? "--run" : "--simulate",
                                "--xml-file",      wave->paths[0],
                                "--save-graph",    wave->paths[2],
                                "--output-as=xml", "--save-output",
                                wave->paths[1]};
    size_t count = ARRAY_SIZE(argv);
    memcpy(wave->argv, argv, sizeof argv);
    wave->argv[count] = one->scores ? "--show-scores" : NULL;
    wave->tool = (struct node_tool){.argv = wave->argv, .env = env, .limit_ms = LIMIT_MS};
    node_tool_begin(&wave->tool);
    return wave;
}

/* What an answer would do, up to its end, `*ret_size` long; NULL: nothing. */
static const char *transition_of(const char *answer, size_t *ret_size)
{
    const char *from = answer == NULL ? NULL : strstr(answer, "<transition>");
    const char *end = from == NULL ? NULL : strstr(from, "</transition>");
    *ret_size = end == NULL ? 0 : (size_t)(end - from);
    return end == NULL ? NULL : from;
}

/* Is there no more to come: nothing to do, or the same as before, for ever? */
static bool at_rest(const char *before, const char *now)
{
    size_t size, other_size;
    const char *does = transition_of(now, &size), *did = transition_of(before, &other_size);
    return does == NULL || (did != NULL && size == other_size && memcmp(does, did, size) == 0);
}

/* The tool's own words for what is wrong, or the end of them. */
static char *why_of(const struct node_tool *tool)
{
    if (tool->timed_out) {
        return xasprintf("crm_simulate did not answer within %d minutes", LIMIT_MS / 60000);
    }
    size_t size = strlen(tool->errors);
    while (size > 0 && tool->errors[size - 1] == '\n') {
        size--;
    }
    size_t line = size;
    while (line > 0 && tool->errors[line - 1] != '\n') {
        line--;
    }
    return xasprintf("crm_simulate exited with status %d: %.*s", tool->status, (int)(size - line),
                     tool->errors + line);
}

bool node_wave_end(struct node_wave *wave)
{
    struct node_settle *one = wave->one;
    struct node_tool *tool = &wave->tool;
    bool more = false;
    bool is_here = node_tool_end(tool) == 0 && tool->status != 127;
    bool answered = is_here && tool->status == 0;
    char *rest =
        answered && !wave->plan_only ? cau_read_path(wave->paths[1], NODE_OUTPUT_MAX, NULL) : NULL;
    if (answered && wave->plan_only) {
        one->graph = cau_read_path(wave->paths[2], NODE_OUTPUT_MAX, NULL);
        one->answer = node_tool_take(tool);
    } else if (rest != NULL && *rest != '\0') {
        more = !at_rest(one->answer, tool->output) && !streq(one->rest, rest);
        if (one->graph == NULL) {
            one->graph = cau_read_path(wave->paths[2], NODE_OUTPUT_MAX, NULL);
        }
        cau_replace(&one->answer, node_tool_take(tool));
        cau_replace(&one->rest, rest);
    } else {
        free(rest);
        if (one->rest == NULL) { /* else it stumbles over its own history: the last counts */
            one->why = is_here ? why_of(tool) : xstrdup("crm_simulate cannot be run");
        }
    }
    node_tool_done(tool);
    close(wave->in);
    close(wave->out);
    close(wave->graph);
    free(wave);
    return more && ++one->waves < WAVES_MAX;
}

void node_settle(struct node_settle *one)
{
    while (node_wave_end(node_wave_begin(one, false))) {
    }
}

void node_settle_done(struct node_settle *one)
{
    free(one->rest);
    free(one->why);
    free(one->graph);
    free(one->answer);
    *one = (struct node_settle){0};
}
