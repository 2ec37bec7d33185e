/* Questions about the cluster that are asked once: its configuration, and "what if". */
#include "core/util/file.h"
#include "real-backend/node/cluster/look_cluster.h"
#include "real-backend/node/cluster/patience.h"

#include "real-backend/node/base/settle.h"
#include "real-backend/node/cluster/attributes.h"
#include "real-backend/node/cluster/simulate.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/node/cluster/trial_move.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/resource.h>
#include <unistd.h>

#define TOOL_MS 5000

/* The keys below a prefix, added to the text. */
static bool add_keys(struct cau_text *text, const char *prefix)
{
    const char *const argv[] = {"corosync-cmapctl", prefix, NULL};
    CAU_OWNED char *keys =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = patience_ms(TOOL_MS)});
    cau_text_say(text, wire_text(keys));
    return keys != NULL;
}

void node_config(struct node_job *job)
{
    static const struct {
        const char *name, *prefixes[2];
    } notes[] = {
        {"nodelist", {"nodelist.", NULL}},
        {"quorum", {"quorum.", "runtime.votequorum."}},
        {"totem", {"totem.", "runtime.config.totem."}},
    };
    bool fine = true;
    for (size_t i = 0; i < ARRAY_SIZE(notes); i++) {
        CAU_TEXT(text);
        for (size_t k = 0; k < 2 && notes[i].prefixes[k] != NULL; k++) {
            fine = add_keys(&text, notes[i].prefixes[k]) && fine;
        }
        node_say_note(job, notes[i].name, text.data);
    }
    if (fine) {
        node_say_ok(job);
    } else if (geteuid() != 0) {
        char id[16];
        const char *user = getenv("USER");
        snprintf(id, sizeof id, "%u", (unsigned)geteuid());
        node_say_end(job, CAU_RC_UNKNOWN, 0,
                     "corosync-cmapctl did not answer user %s; specify root@HOST, or allow that "
                     "user to run `sudo -n`",
                     user == NULL ? id : user);
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0,
                     "corosync-cmapctl did not answer: is Corosync running here?");
    }
}

/* Sets the node's standby on the copy; the running cluster is not touched. */
static bool stand_by(const char *copy, const char *node, const char *value)
{
    const char *const argv[] = {"crm_attribute", "-N", node,      "-n", "standby", "-v",
                                value,           "-l", "forever", NULL};
    CAU_OWNED char *env = xasprintf("CIB_file=%s", copy);
    const char *const envs[] = {env, NULL};
    NODE_TOOL tool = {.argv = argv, .env = envs, .limit_ms = COMPUTING_MS};
    return node_tool_run(&tool) == 0 && tool.status == 0;
}

void node_what_if(struct node_job *job)
{
    const char *node = wire_text(job->request->node);
    bool out = strcmp(wire_text(job->request->name), WIRE_IN_SERVICE) != 0;
    if (!cib_name_fits(node)) {
        node_say_end(job, CAU_RC_FAILED, 0, "WhatIf: \"%s\" is not a valid node name", node);
        return;
    }
    CAU_OWNED char *cib = look_cib(), *simulated = NULL;
    CAU_OWNED char *copy = cib == NULL ? NULL : node_temp_file("what-if");
    if (copy != NULL) {
        cau_replace(&cib, trial_move_insert(cib, job->request));
        attributes_erase(cib, node, "standby"); /* duplicates and transient ones would interfere */
        if (cau_file_replace(copy, 0600, cib, strlen(cib)) == 0 &&
            stand_by(copy, node, out ? "on" : "off")) {
            simulated = simulate(copy);
        }
        unlink(copy);
    }
    if (simulated != NULL) {
        node_say_note(job, "simulate", simulated);
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "could not simulate the cluster with %s in %s", node,
                     out ? "standby" : "service");
    }
}

void node_schedule(struct node_job *job)
{
    for (uint32_t i = 0; i < job->request->argument_count; i++) {
        const struct wire_pair *input = &job->request->arguments[i];
        CAU_OWNED char *simulated = look_simulate(input->value);
        if (simulated == NULL) {
            node_say_end(job, CAU_RC_UNKNOWN, 0, "crm_simulate failed");
            return;
        }
        node_say_note(job, input->name, simulated);
    }
    node_say_ok(job);
}

/* One at a time for each two processors, however many are asked for: the node has other work. */
static int take_turn(uint64_t n)
{
    long turns = sysconf(_SC_NPROCESSORS_ONLN) / 2;
    CAU_OWNED char *where =
        xasprintf(NODE_RUN "/settle.%u", (unsigned)(n % (uint64_t)(turns > 1 ? turns : 1)));
    int fd = node_create(where, O_RDWR);
    if (fd >= 0) {
        flock(fd, LOCK_EX);
    }
    return fd;
}

void node_rest(struct node_job *job)
{
    struct node_settle one = {.cib = wire_text(job->request->text),
                              .scores = strcmp(wire_text(job->request->name), "scores") == 0};
    int turn = take_turn(job->request->n);
    setpriority(PRIO_PROCESS, 0, 10);
    node_settle(&one);
    if (one.rest != NULL) {
        node_say_note(job, "cib", one.rest);
        node_say_note(job, "simulate", one.answer);
        node_say_note(job, "graph", wire_text(one.graph));
        node_say_ok(job);
    } else {
        node_say_end(job, CAU_RC_FAILED, 0, "%s", wire_text(one.why));
    }
    node_settle_done(&one);
    node_close(&turn);
}
