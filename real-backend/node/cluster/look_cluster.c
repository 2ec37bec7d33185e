/* The cluster as one member's tools see it. All but quorum comes from one copy of the CIB, so that
 * no text contradicts another; quorum is asked after it. Corosync knows of a membership before
 * Pacemaker writes it down, so a quorum that is younger than the CIB is what every member lives
 * with, and one that is older would be told of nodes that had no part in it. Where the CIB turns
 * out to tell of the same nodes as the one before, a quorum that was asked beside it is young
 * enough.
 *
 * The tools wait more than they compute, for answers and for each other's cores: those that do not
 * need one another's answers run side by side.
 *
 * The copy is a file without a name, seen by the tools through their inherited descriptor: nothing
 * is left behind however this process ends. It asks for no validation, which takes the tools longer
 * than all they do besides, and which the cluster has done. While a membership changes tools hang,
 * hence a limit.
 *
 * Most looks follow a write of our own to the lock. Then Pacemaker's view of things is what it was:
 * the slower half of the texts is kept, but not for long, since some rules go by the clock. */
#include "real-backend/node/cluster/look_cluster.h"

#include "core/util/clock.h"
#include "real-backend/node/cluster/fencing.h"
#include "real-backend/node/cluster/patience.h"
#include "real-backend/node/cluster/simulate.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/cluster/trim.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TOOL_MS 3000 /* how long a daemon may take to answer on a quick node */
#define BUSY_MS 1000 /* how long resources being stopped or started are waited out */
#define OURS_MS 300  /* ... and writes of our own: who makes them asks for a look if it matters */
#define SCHEMA  "/usr/share/pacemaker/pacemaker-%lu.0.rng"
#define KEEP_MS 60000 /* what Pacemaker made of a CIB is kept so long at most */

#define UNCLEAN_KEEP_MS 5000 /* a failed attempt to fence a node does not change the CIB */

#define FIRST_READ_MS 40000

/* What a tool that was begun prints, or NULL. `*hung`: it did not end within its time, and then no
 * further one is begun. */
static char *answer_of(struct node_tool *tool, bool *hung)
{
    node_tool_end(tool);
    *hung = *hung || tool->timed_out;
    return node_tool_take(tool);
}

static void begin(struct node_tool *tool, bool hung)
{
    if (!hung) {
        node_tool_begin(tool); /* one that could not begin has no answer */
    }
}

static char *output_of(const char *const *argv, bool *hung)
{
    struct node_tool tool = {.argv = argv, .limit_ms = patience_ms(TOOL_MS)};
    begin(&tool, *hung);
    char *output = answer_of(&tool, hung);
    patience_learn(&tool);
    return output;
}

/* No such keys are an answer as well: an empty line. */
static char *keys_of(const char *const *argv, bool *hung)
{
    char *keys = output_of(argv, hung);
    if (keys == NULL || *keys != '\0') {
        return keys;
    }
    free(keys);
    return xstrdup("\n");
}

static const char *const tag_query[] = {"cibadmin", "--query", "--local", "--no-children", NULL};

/* Before the first read the CIB's size is unknown. A daemon that answers a small query does not
 * hang, so it gets as long as a large CIB may need. */
static cau_msec read_limit(bool *hung)
{
    static bool answered;
    if (answered) {
        return patience_ms(TOOL_MS);
    }
    CAU_OWNED char *tag = output_of(tag_query, hung);
    answered = tag != NULL;
    return patience_ms(answered ? FIRST_READ_MS : TOOL_MS);
}

static char *read_cib(bool *hung, bool *ret_too_large)
{
    static const char *const argv[] = {"cibadmin", "--query", "--local", NULL};
    struct node_tool tool = {.argv = argv, .limit_ms = read_limit(hung)};
    begin(&tool, *hung);
    char *cib = answer_of(&tool, hung);
    patience_learn(&tool);
    *ret_too_large = tool.output_truncated;
    bool large = cib != NULL && strlen(cib) >= TRIM_MIN_SIZE;
    if (cib != NULL) {
        patience_keep(large ? tool.took_ms : 0);
    }
    char *trimmed = large ? cib_trim(cib) : NULL;
    if (trimmed != NULL) {
        cau_replace(&cib, trimmed);
    }
    return cib;
}

char *look_cib(void)
{
    return read_cib(&(bool){false}, &(bool){false});
}

static struct node_tool quorum_tool(void)
{
    static const char *const argv[] = {"corosync-quorumtool", "-s", NULL};
    return (struct node_tool){.argv = argv, .limit_ms = patience_ms(TOOL_MS)};
}

/* The quorum as it was told last, and when: a change has happened after the last time that the one
 * before was told, and before the first time of the new one. */
static struct {
    char *text;
    cau_msec told_at; /* last */
    struct look_change change;
} quorum_seen;

static void see_quorum(const char *text)
{
    cau_msec at = clock_wall_ms();
    if (!streq(quorum_seen.text, text)) {
        quorum_seen.change.before = quorum_seen.text == NULL ? 0 : quorum_seen.told_at;
        quorum_seen.change.after = at;
        cau_replace(&quorum_seen.text, xstrdup(text));
    }
    quorum_seen.told_at = at;
}

struct look_change look_quorum_changed(void)
{
    return quorum_seen.change;
}

/* quorumtool's exit status says "not quorate" as well, so it is not looked at. */
static char *quorum_of(struct node_tool *tool, bool *hung)
{
    char *output = NULL;
    if (node_tool_end(tool) != 0) {
        return NULL;
    }
    *hung = *hung || tool->timed_out;
    patience_learn(tool);
    if (strstr(tool->output, "\nQuorate:") != NULL) {
        output = tool->output;
        tool->output = NULL;
        char *date = strstr(output, "\nDate:");
        if (date != NULL) {
            char *next = date + 1 + strcspn(date + 1, "\n");
            memmove(date, next, strlen(next) + 1);
        }
        see_quorum(output);
    }
    node_tool_done(tool);
    return output;
}

char *look_quorum(void)
{
    struct node_tool tool = quorum_tool();
    bool hung = false;
    begin(&tool, hung);
    return quorum_of(&tool, &hung);
}

char *look_tag_of(const char *cib)
{
    const char *tag = cib == NULL ? NULL : strstr(cib, "<cib ");
    size_t size = tag == NULL ? 0 : strcspn(tag, ">");
    if (size > 0 && tag[size - 1] == '/') {
        size--;
    }
    return tag == NULL ? NULL : xstrndup(tag, size);
}

char *look_tag(void)
{
    bool hung = false;
    CAU_OWNED char *cib = output_of(tag_query, &hung);
    return look_tag_of(cib);
}

char *look_lock(void)
{
    static const char xpath[] = "/cib/configuration/crm_config//nvpair[@id='" STORE_LOCK_ID "']";
    static const char *const argv[] = {"cibadmin", "--query", "--local", "--xpath", xpath, NULL};
    bool hung = false;
    CAU_OWNED char *xml = output_of(argv, &hung);
    return cib_value(wire_text(xml), STORE_LOCK_ID);
}

/* ---- the copy ---- */

const char *look_idle_schema(const char *cib, size_t *ret_size)
{
    static const char attribute[] = " validate-with=\"", series[] = "pacemaker-";
    const char *tag = strstr(cib, "<cib ");
    const char *end = tag == NULL ? NULL : strchr(tag, '>');
    const char *name = end == NULL ? NULL : strstr(tag, attribute);
    if (name == NULL || name > end) {
        return NULL;
    }
    name += strlen(attribute);
    unsigned long major = starts_with(name, series) ? strtoul(name + strlen(series), NULL, 10) : 0;
    *ret_size = strcspn(name, "\"");
    return major > 0 && node_has(SCHEMA, major) && !node_has(SCHEMA, major + 1) ? name : NULL;
}

/* A file without a name that holds the CIB; -1: none. Tools inherit it. */
static int copy_of(const char *cib)
{
    size_t size = 0;
    const char *name = look_idle_schema(cib, &size);
    CAU_OWNED char *changed =
        name == NULL ? NULL : xasprintf("%.*snone%s", (int)(name - cib), cib, name + size);
    return node_memory_file("cib", 0, changed != NULL ? changed : cib);
}

/* ---- what has not changed ---- */

/* An nvpair, alone on its line, that is only Caucus' business. */
static bool is_ours(const char *line, size_t size)
{
    static const char start[] = "<nvpair ", name[] = " name=\"caucus-";
    size_t blanks = strspn(line, " ");
    const char *tag = line + blanks;
    return blanks < size && starts_with(tag, start) &&
           memchr(tag + 1, '<', size - blanks - 1) == NULL &&
           memmem(tag, size - blanks, name, strlen(name)) != NULL;
}

/* The next line that is not ours, `*ret_size` long; NULL at the end. */
static const char *next_foreign_line(const char **at, size_t *ret_size)
{
    for (const char *line; next_line(at, &line, ret_size);) {
        if (!is_ours(line, *ret_size)) {
            return line;
        }
    }
    return NULL;
}

static bool same_attribute(const char *a, const char *b, const char *name)
{
    const char *x = strstr(a, name), *y = strstr(b, name);
    if (x == NULL || y == NULL) {
        return x == y;
    }
    size_t size = strlen(name), value = strcspn(x + size, "\"");
    return strncmp(x, y, size + value + 1) == 0;
}

bool look_same_but_ours(const char *a, const char *b)
{
    CAU_OWNED char *tag_a = look_tag_of(a), *tag_b = look_tag_of(b);
    bool same = tag_a != NULL && tag_b != NULL && same_attribute(tag_a, tag_b, " have-quorum=\"") &&
                same_attribute(tag_a, tag_b, " dc-uuid=\"");
    if (same) {
        const char *at_a = strstr(a, "<cib ") + strlen(tag_a);
        const char *at_b = strstr(b, "<cib ") + strlen(tag_b), *line;
        size_t size, other_size;
        while (same && (line = next_foreign_line(&at_a, &size)) != NULL) {
            const char *other = next_foreign_line(&at_b, &other_size);
            same = other != NULL && size == other_size && memcmp(line, other, size) == 0;
        }
        same = same && next_foreign_line(&at_b, &other_size) == NULL;
    }
    return same;
}

/* ---- the look ---- */

/* What Pacemaker makes of a copy of the CIB, under way: it stays where it is until its end. */
struct reading {
    int fd; /* of the copy; -1: there is none, and nothing is under way */
    char env[64];
    const char *envs[2];
    struct node_tool mon;
    struct simulation simulation;
};

static const char *const show[] = {"crm_mon", "-1", "--output-as=xml", NULL};

static void reading_begin(struct reading *ret, const char *cib)
{
    ret->fd = cib == NULL ? -1 : copy_of(cib);
    if (ret->fd < 0) {
        return;
    }
    snprintf(ret->env, sizeof ret->env, "CIB_file=/proc/self/fd/%d", ret->fd);
    ret->envs[0] = ret->env;
    ret->envs[1] = NULL;
    ret->mon = (struct node_tool){.argv = show, .env = ret->envs, .limit_ms = COMPUTING_MS};
    simulate_begin(&ret->simulation, ret->env + strlen("CIB_file="));
    node_tool_begin(&ret->mon);
}

static void reading_end(struct reading *reading, struct look_cluster *ret, bool *hung)
{
    bool any = reading->fd >= 0;
    cau_replace(&ret->mon, any ? answer_of(&reading->mon, hung) : NULL);
    cau_replace(&ret->simulate, any ? simulate_end(&reading->simulation) : NULL);
    node_close(&reading->fd);
}

static bool same_text(const char *a, const char *b)
{
    return a != NULL && b != NULL && strcmp(a, b) == 0;
}

/* Does Pacemaker answer on the node of this <node_state>? `crmd` says "online" or "offline", and
 * since Pacemaker 2.1.7 the time when it came, or 0. */
static bool is_online(const char *state)
{
    static const char name[] = " crmd=\"";
    const char *crmd = strstr(state, name), *end = strchr(state, '>');
    if (crmd == NULL || end == NULL || crmd > end) {
        return false;
    }
    crmd += strlen(name);
    return strncmp(crmd, "offline\"", 8) != 0 && strncmp(crmd, "0\"", 2) != 0;
}

bool look_shows_online(const char *cib, const char *node)
{
    CAU_OWNED char *name = xasprintf(" uname=\"%s\"", node);
    const char *state = cib == NULL ? NULL : strstr(cib, "<node_state ");
    bool online = false;
    for (; state != NULL && !online; state = strstr(state + 1, "<node_state ")) {
        const char *at = strstr(state, name), *end = strchr(state, '>');
        online = at != NULL && at < end && is_online(state);
    }
    return online;
}

bool look_is_online(const char *node)
{
    CAU_OWNED char *cib = look_cib();
    return look_shows_online(cib, node);
}

/* An operation was sent to a node that is there, and is not answered. */
static bool any_pending(const char *cib)
{
    const char *state = cib == NULL ? NULL : strstr(cib, "<node_state ");
    while (state != NULL) {
        const char *next = strstr(state + 1, "<node_state ");
        const char *pending = strstr(state, " op-status=\"-1\"");
        if (is_online(state) && pending != NULL && (next == NULL || pending < next)) {
            return true;
        }
        state = next;
    }
    return false;
}

bool look_cluster_fencing_is_due(const struct look_cluster *cluster)
{
    return cluster->mon != NULL && clock_monotonic_ms() - cluster->read_at >= UNCLEAN_KEEP_MS &&
           strstr(cluster->mon, " unclean=\"true\"") != NULL;
}

/* Reading a large CIB keeps its daemon busy for seconds, so its version is checked first. */
static char *current_cib(struct look_cluster *cluster, bool *hung)
{
    if (cib_is_trimmed(cluster->cib) && clock_monotonic_ms() - cluster->read_at < KEEP_MS) {
        CAU_OWNED char *tag = look_tag(), *known = look_tag_of(cluster->cib);
        if (same_text(tag, known)) {
            return xstrdup(cluster->cib);
        }
    }
    return read_cib(hung, &cluster->too_large);
}

bool look_cluster_renew(struct look_cluster *cluster, cau_msec waited)
{
    static const char *const nodelist[] = {"corosync-cmapctl",    "nodelist.",
                                           "totem.cluster_name",  "quorum.auto_tie_breaker_node",
                                           "quorum.device.model", NULL};
    struct node_tool beside = quorum_tool(), after = quorum_tool();
    bool hung = false, sure = waited == CAU_NEVER;
    if (sure) {
        begin(&beside, hung);
    }
    char *cib = current_cib(cluster, &hung);
    bool keep = cluster->mon != NULL && cluster->simulate != NULL && cluster->fencing != NULL &&
                clock_monotonic_ms() - cluster->read_at < KEEP_MS &&
                !look_cluster_fencing_is_due(cluster) && look_same_but_ours(cib, cluster->cib);
    if ((waited < OURS_MS && keep) || (waited < BUSY_MS && any_pending(cib))) {
        free(cib);
        return false;
    }
    cau_replace(&cluster->cib, cib);
    bool young = sure && keep;
    if (!young) {
        begin(&after, hung);
    }
    struct reading reading = {.fd = -1};
    struct node_tool history = fencing_tool();
    if (!keep) {
        begin(&history, hung);
        cluster->read_at = clock_monotonic_ms();
        reading_begin(&reading, cluster->cib);
    }
    char *early = quorum_of(&beside, &hung), *late = quorum_of(&after, &hung);
    if (!keep) {
        CAU_OWNED char *events = answer_of(&history, &hung);
        patience_learn(&history);
        cau_replace(&cluster->fencing, fencing_last(events));
        reading_end(&reading, cluster, &hung);
    }
    char *quorum = young ? early : late;
    free(young ? late : early);
    if (cluster->nodelist == NULL || !same_text(quorum, cluster->quorum)) {
        cau_replace(&cluster->nodelist, keys_of(nodelist, &hung));
    }
    cau_replace(&cluster->quorum, quorum);
    return true;
}

void look_cluster_done(struct look_cluster *cluster)
{
    free(cluster->quorum);
    free(cluster->nodelist);
    free(cluster->cib);
    free(cluster->mon);
    free(cluster->simulate);
    free(cluster->fencing);
    *cluster = (struct look_cluster){0};
}

/* What is blocked will not be done. */
static bool any_action(const char *simulated)
{
    static const char blocked[] = " blocked=\"true\"";
    const char *at = strstr(simulated, "<actions>"), *end = strstr(simulated, "</actions>");
    while (at != NULL && end != NULL && (at = strchr(at + 1, '<')) < end) {
        if (memmem(at, strcspn(at, ">"), blocked, strlen(blocked)) == NULL) {
            return true;
        }
    }
    return false;
}

char *look_simulate(const char *cib)
{
    NODE_FD fd = cib == NULL ? -1 : copy_of(cib);
    CAU_OWNED char *path = xasprintf("/proc/self/fd/%d", fd);
    return fd < 0 ? NULL : simulate(path);
}

bool look_is_still(const char *cib)
{
    CAU_OWNED char *simulated = any_pending(cib) ? NULL : look_simulate(cib);
    return simulated != NULL && !any_action(simulated);
}

char *look_mon(const char *cib)
{
    NODE_FD fd = cib == NULL ? -1 : copy_of(cib);
    if (fd < 0) {
        return NULL;
    }
    CAU_OWNED char *env = xasprintf("CIB_file=/proc/self/fd/%d", fd);
    const char *const envs[] = {env, NULL};
    return node_tool_output(
        (struct node_tool){.argv = show, .env = envs, .limit_ms = COMPUTING_MS});
}

char *look_own_name(void)
{
    static const char *const argv[] = {"corosync-cmapctl", "nodelist.", NULL};
    static const char own[] = "nodelist.local_node_pos (u32) = ";
    CAU_OWNED char *keys = output_of(argv, &(bool){false});
    const char *place = keys == NULL ? NULL : strstr(keys, own);
    CAU_OWNED char *key = place == NULL ? NULL
                                        : xasprintf("nodelist.node.%ld.name (str) = ",
                                                    strtol(place + strlen(own), NULL, 10));
    const char *line = key == NULL ? NULL : strstr(keys, key);
    return line == NULL ? NULL : xstrndup(line + strlen(key), strcspn(line + strlen(key), "\n"));
}
