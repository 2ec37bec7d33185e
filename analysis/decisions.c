/* See decisions.h. The journal is told as the trace tells it (core/driver/trace.c), and the trace
 * is taken apart. */
#include "analysis/decisions.h"

#include "analysis/memory.h"
#include "core/driver/journal.h"
#include "core/driver/trace.h"
#include "core/util/strv.h"

#include <errno.h>

#define CLUSTER "cluster"

/* ---- from the journal to a trace ---- */

static int tell(struct cau_journal_reader *reader, struct cau_log_writer *writer, char **reterr_why)
{
    const struct cau_event *event = NULL;
    const char *line;
    size_t size;
    cau_msec at = 0;
    bool torn = false;
    int entry, rc = 0;
    while (rc == 0 &&
           (entry = cau_journal_next(reader, &event, &line, &size, &torn, reterr_why)) > 0) {
        if (entry == CAU_JOURNAL_EVENT) {
            at = event->at;
            rc = cau_trace_event(writer, event);
        } else {
            rc = cau_trace_action(writer, at, cau_journal_action_of(reader));
        }
    }
    return rc != 0 ? rc : entry;
}

static char *trace_of(struct cau_journal_reader *reader, char **reterr_why)
{
    struct cau_sink_memory sink;
    cau_sink_memory_init(&sink);
    struct cau_log_writer writer = {
        .names = cau_journal_names(reader), .label = "", .trace = &sink.sink};
    int rc = tell(reader, &writer, reterr_why);
    cau_trace_forget(&writer);
    char *text = rc == 0 ? xstrdup(sink.data != NULL ? sink.data : "") : NULL;
    cau_sink_memory_done(&sink);
    return text;
}

/* ---- from the trace to decisions ---- */

/* What two runs that go alike need not share. */
static bool is_incidental(const char *word)
{
    static const char *const begins[] = {
        "#", "operation=#", "request=", "boot=0x", "error=", "updates="};
    for (size_t i = 0; i < ARRAY_SIZE(begins); i++) {
        if (starts_with(word, begins[i])) {
            return true;
        }
    }
    return false;
}

/* The line without its time and what is incidental, in place; `ret_place`: whom it is about. */
static char *strip(char *line, char **ret_place)
{
    char *save = NULL, *to;
    bool id = false; /* next: an update's, by which one package differs from cluster to cluster */
    strtok_r(line, " ", &save);
    *ret_place = strtok_r(NULL, " ", &save);
    char *rest = to = save;
    for (char *word = strtok_r(NULL, " ", &save); word != NULL; word = strtok_r(NULL, " ", &save)) {
        if (!id && !is_incidental(word)) {
            size_t size = strlen(word);
            to += to > rest ? (*to = ' ', 1) : 0;
            memmove(to, word, size);
            to += size;
        }
        id = strcmp(word, "update") == 0;
    }
    *to = '\0';
    return rest;
}

/* Is the line that of `state`, in any attempt, with the reason `why` (NULL: none)? */
static bool is_state(const char *line, const char *state, const char *why)
{
    if (!starts_with(line, state)) {
        return false;
    }
    return why != NULL ? strstr(line, why) != NULL : strstr(line, " why=") == NULL;
}

/* Which waits for services a node shows depends on when the cluster is polled. So does
 * the plain "Resuming" that ends such a wait, which is the one after the node's return. */
static bool is_service_wait(const struct decisions_of_node *node, const char *line)
{
    size_t count = node->count;
    if (count > 0 && starts_with(node->lines[count - 1], "<- Suspend")) {
        count--; /* a canceled drain may answer after the return has begun */
    }
    const char *last = count > 0 ? node->lines[count - 1] : "";
    if (is_state(line, "Resuming", NULL)) {
        return starts_with(last, "-> Resume failback=Later") ||
               is_state(last, "Resuming", "ServiceFailed");
    }
    return is_state(line, "Resuming", "ServiceRecovering") ||
           is_state(line, "Resuming", "ReplicaBehind") ||
           is_state(line, "Suspending", "ServiceRecovering") ||
           is_state(line, "Suspending", "ServiceElecting");
}

/* After an installation with the stack stopped, a view may or may not show the node rejoining. */
static bool is_rejoining(const struct decisions_of_node *node, const char *line)
{
    bool stopped = false;
    for (size_t i = 0; i < node->count; i++) {
        stopped = stopped || ends_with(node->lines[i], " stack-stopped");
    }
    return stopped && (ends_with(line, " why=NodeNotMember") ||
                       (is_state(line, "Rescanning", NULL) &&
                        starts_with(node->lines[node->count - 1], "-> Scan")));
}

/* Outside a drain, a ban is written when a view calls for it, before or after the node's next step.
 */
static bool is_new_ban(const char *line)
{
    return starts_with(line, "-> Ban ") && ends_with(line, " ban=Promotion");
}

/* Not what a moment's chance decides: whether an operation's end or what it did is seen first, and
 * whether roles are still on the move, or members have yet to agree. Of what concerns the whole
 * cluster only the result: the lock is renewed as time passes. */
static bool counts(const struct decisions_of_node *node, const char *place, const char *line)
{
    bool is_last = node->count > 0 && strcmp(node->lines[node->count - 1], line) == 0;
    bool well = starts_with(line, "<-") && ends_with(line, " OK");
    return strcmp(node->name, place) == 0 && !is_last && !well &&
           !ends_with(line, " why=NotIdle") && !ends_with(line, " why=Unsettled") &&
           !ends_with(line, " why=NodeBusy") && !is_service_wait(node, line) &&
           !is_rejoining(node, line) && !is_new_ban(line) &&
           (strcmp(place, CLUSTER) != 0 || starts_with(line, "result"));
}

/* Of an update, or of what one that failed has come to. */
static bool is_update(const char *line)
{
    return starts_with(line, "update") || ends_with(line, " transient");
}

/* The updates of one operation are told in any order: each kind of result counts once there. */
static void add_line(struct decisions_of_node *node, const char *line)
{
    size_t at = node->count, from = at;
    while (is_update(line) && from > 0 && is_update(node->lines[from - 1])) {
        from--;
    }
    while (at > from && strcmp(node->lines[at - 1], line) > 0) {
        at--;
    }
    if (at > from && strcmp(node->lines[at - 1], line) == 0) {
        return;
    }
    node->lines = array_grow(node->lines, node->count, sizeof *node->lines);
    memmove(&node->lines[at + 1], &node->lines[at], (node->count - at) * sizeof *node->lines);
    node->lines[at] = line;
    node->count++;
}

static void sort_in(struct decisions *ret, char *trace)
{
    char *save = NULL, *place;
    for (char *line = strtok_r(trace, "\n", &save); line != NULL;
         line = strtok_r(NULL, "\n", &save)) {
        const char *what = strip(line, &place);
        for (size_t i = 0; i < ret->node_count; i++) {
            struct decisions_of_node *node = &ret->nodes[i];
            if (!counts(node, place, what)) {
                continue;
            }
            add_line(node, what);
            if (starts_with(what, "-> Install") || starts_with(what, "-> Restart")) {
                *ARRAY_APPEND(ret->order, ret->order_count) =
                    (struct decisions_step){node->name, what};
            }
        }
    }
}

int decisions_read(struct decisions *ret, const char *dir, char **reterr_why)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *text = run_read_file(dir, "journal.ndjson", &size);
    *ret = (struct decisions){0};
    if (text == NULL) {
        *reterr_why = xasprintf("%s/journal.ndjson: cannot be read: %s", dir, strerror(errno));
        return -EINVAL;
    }
    struct cau_journal_reader *reader = cau_journal_open(text, size, &why);
    ret->trace = reader != NULL ? trace_of(reader, &why) : NULL;
    if (ret->trace != NULL) {
        const struct cau_names *names = cau_journal_names(reader);
        for (size_t i = 0; i <= names->node_count; i++) {
            ARRAY_APPEND(ret->nodes, ret->node_count)->name =
                xstrdup(i < names->node_count ? names->nodes[i] : CLUSTER);
        }
        sort_in(ret, ret->trace);
    } else {
        *reterr_why = xasprintf("%s/journal.ndjson: %s", dir, why);
    }
    cau_journal_free(reader);
    return ret->trace != NULL ? 0 : -EINVAL;
}

void decisions_done(struct decisions *decisions)
{
    for (size_t i = 0; i < decisions->node_count; i++) {
        free((char *)(uintptr_t)decisions->nodes[i].name);
        free(decisions->nodes[i].lines);
    }
    free(decisions->nodes);
    free(decisions->order);
    free(decisions->trace);
}
