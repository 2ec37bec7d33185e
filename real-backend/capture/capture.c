/* See capture.h. Two ways to the same things: a live cluster is asked, a file is given to
 * Pacemaker's tools on this machine. What comes of it is read back by the scenarios' own reader
 * before anybody gets it. */
#include "real-backend/capture/capture.h"

#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/driver/password.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/capture/describe.h"
#include "real-backend/capture/history.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/capture/scheduler/scheduler.h"
#include "real-backend/capture/sites.h"
#include "scenarios/format/scenario.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define COMMAND       "capture"
#define ASK_MS        60000
#define SITES_MAX     256
#define BETWEEN       ", "
#define QUESTIONS_MAX 100000
#define PROGRESS_FROM 200 /* nodes times resources: a smaller cluster is captured in seconds */

struct request {
    const char *cluster, *cib, *corosync, *out, *plugin, *credential;
    const char *sites[SITES_MAX]; /* "NODE=SITE", see item_size */
    size_t site_count;
    cau_msec fencing_time;
    uint8_t fence_needs;
    uint32_t questions, nodes_out;
    bool questions_given;
    capture_checker *checker;
    const char *home; /* where this host keeps its runs, or NULL */
};

/* What becomes of it. */
struct capture {
    const struct request *request;
    struct real_cluster cluster; /* of a live one */
    struct capture_file file;    /* of a live one, only the answer, CIB, notes and drains */
};

/* ---- the command line ---- */

/* The length of the first NODE=SITE of a list. A blank ends it only before the next NODE=, so that
 * a site may be called "DC West". */
static size_t item_size(const char *text)
{
    size_t size = strcspn(text, BETWEEN);
    for (;;) {
        const char *word = text + size + strspn(text + size, " ");
        size_t length = strcspn(word, BETWEEN);
        if (length == 0 || memchr(word, '=', length) != NULL) {
            return size;
        }
        size = (size_t)(word - text) + length;
    }
}

static int take_site(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    (void)flag;
    do {
        size_t size = item_size(text);
        if (request->site_count == SITES_MAX) {
            cau_say(COMMAND,
                    "--site: more than the limit of %d nodes; use the node attribute \"site\"",
                    SITES_MAX);
            return CAU_EXIT_USAGE;
        }
        if (memchr(text, '=', size) == NULL) {
            cau_say(COMMAND, "--site: must be NODE=SITE, is \"%s\"", text);
            return CAU_EXIT_USAGE;
        }
        request->sites[request->site_count++] = text;
        text += size + strspn(text + size, BETWEEN);
    } while (*text != '\0');
    return 0;
}

static int parse_fence_needs(void *into, const struct cau_flag *flag, const char *text)
{
    int needs = cau_word_value(&scenario_fence_needs_words, text);
    if (needs <= FENCE_NEEDS_UNSTATED) {
        cau_say(COMMAND, "%s: must be node_power, site_power, nothing or repair, is \"%s\"",
                flag->name, text);
        return CAU_EXIT_USAGE;
    }
    ((struct request *)into)->fence_needs = (uint8_t)needs;
    return 0;
}

static const struct cau_flag flags[] = {
    CAU_OPTIONAL_OPERAND("CLUSTER", "cluster", request, cluster),
    {"--out", "FILE", "write the scenario to FILE [standard output]", CAU_FLAG_TEXT,
     CAU_FLAG_AT(request, out)},
    {"--cib", "FILE", "read a saved configuration instead: " CAU_SAVED_FORMS, CAU_FLAG_TEXT,
     CAU_FLAG_AT(request, cib)},
    {"--corosync-conf", "FILE", "with --cib: the cluster's corosync.conf, for votes and quorum",
     CAU_FLAG_TEXT, CAU_FLAG_AT(request, corosync)},
    {"--site", "NODE=SITE...", "the site of a node that has no node attribute \"site\"",
     CAU_FLAG_CALL, .take = take_site},
    {"--questions", "N",
     "run Pacemaker's scheduler at most N more times, to learn about other orders of nodes than "
     "the "
     "default one [depends on the size of the cluster]",
     .given_offset = offsetof(struct request, questions_given),
     CAU_FLAG_NUMBER(request, questions, 0, QUESTIONS_MAX)},
    {"--nodes-out", "N",
     "ask the scheduler about every set of up to N nodes that are out of service together",
     CAU_FLAG_NUMBER(request, nodes_out, 1, CAPTURE_OUT_MAX)},
    {"--fencing-time", "DURATION",
     "how long a fence device takes, without configured delays; for SBD, its msgwait",
     CAU_FLAG_TIME, CAU_FLAG_AT(request, fencing_time)},
    {"--fence-needs", "WHAT",
     "what the fencing of every node depends on: node_power, site_power, nothing or repair [by the "
     "fence agents]",
     CAU_FLAG_CALL, .take = parse_fence_needs},
    {"--plugin", "NAME", "the plug-in to ask for updates [the nodes' package manager]",
     CAU_FLAG_TEXT, CAU_FLAG_AT(request, plugin)},
    {"--credential", "USER[:KEYFILE]", "the ssh user and key for logging in to the nodes",
     CAU_FLAG_TEXT, CAU_FLAG_AT(request, credential)},
    CAU_PASSWORD_FLAG_ROW,
};

/* ---- the scheduler ---- */

static uint64_t count_of(const char *text, const char *tag)
{
    uint64_t count = 0;
    for (const char *at = text; at != NULL && (at = strstr(at, tag)) != NULL; at++) {
        count++;
    }
    return count;
}

bool capture_is_slow(const char *cib)
{
    return count_of(cib, "<node ") * count_of(cib, "<primitive ") >= PROGRESS_FROM;
}

static struct capture_scheduler asking(const struct request *request, const char *cib)
{
    return (struct capture_scheduler){.budget = request->questions,
                                      .has_budget = request->questions_given,
                                      .nodes_out = request->nodes_out,
                                      .shows_progress = capture_is_slow(cib)};
}

/* ---- the input ---- */

static int from_file(struct capture *capture)
{
    char *why = NULL;
    int code =
        capture_file_read(&capture->file, capture->request->cib, capture->request->corosync, &why);
    return code == 0 ? 0 : cau_say_why(COMMAND, why, code);
}

static int from_cluster(struct capture *capture)
{
    char *why = NULL;
    cau_text_init(&capture->file.notes);
    int code = real_cluster_init(&capture->cluster, capture->request->cluster,
                                 capture->request->credential, NULL, &why);
    code = code != 0
               ? code
               : real_discover_cluster(&capture->cluster, ASK_MS, &capture->file.answer, &why);
    if (code != 0) {
        return cau_say_why(COMMAND, why, code);
    }
    capture->file.drains = xcalloc(capture->file.answer.snapshot.node_count, sizeof(char *));
    capture->file.cib = capture_cib_of(&capture->file.answer, &capture->file.notes);
    return 0;
}

/* ---- both ---- */

void capture_find_sites(struct snapshot *snapshot, struct cau_text *notes)
{
    bool any = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        any = any || *wire_text(snapshot->nodes[i].site) != '\0';
    }
    if (!any && !capture_sites(snapshot, notes)) {
        cau_text_say(
            notes,
            "sites: one; to define more, use the node attribute \"site\" or --site NODE=SITE\n");
    }
}

static int set_sites(struct capture *capture)
{
    struct snapshot *snapshot = &capture->file.answer.snapshot;
    for (size_t i = 0; i < capture->request->site_count; i++) {
        const char *text = capture->request->sites[i], *equals = strchr(text, '=');
        CAU_OWNED char *name = xstrndup(text, (size_t)(equals - text));
        struct snapshot_node *node = snapshot_find_node(snapshot, name);
        if (node == NULL) {
            cau_say(COMMAND, "--site %.*s: the cluster has no such node", (int)item_size(text),
                    text);
            return CAU_EXIT_USAGE;
        }
        cau_replace(&node->site,
                    xstrndup(equals + 1, (size_t)(text + item_size(text) - equals - 1)));
    }
    capture_find_sites(snapshot, &capture->file.notes);
    return 0;
}

/* Gives it out, if a scenario's reader takes it. */
static int deliver(const struct request *request, const char *text)
{
    if (request->out == NULL) {
        fputs(text, stdout);
        return 0;
    }
    int rc = cau_output_write_named(request->out, text);
    if (rc < 0) {
        cau_say(COMMAND, "%s: cannot be written: %s", request->out, strerror(-rc));
        return CAU_EXIT_INPUT;
    }
    return 0;
}

/* The text again, which must be good, with durations of earlier runs where there are some. */
static char *calibrate(struct capture *capture, const struct capture_subject *subject,
                       const char *text, char **reterr_why)
{
    struct scenario *scenario = scenario_read(text, strlen(text), NULL, reterr_why);
    if (scenario == NULL) {
        return NULL;
    }
    capture_history(subject, capture->request->home, scenario);
    uint32_t runs = scenario->measured.runs;
    char *whole = runs == 0 ? xstrdup(text) : scenario_write(scenario);
    if (runs > 0) {
        cau_text_printf(&capture->file.notes, "durations: those of %u earlier run%s\n", runs,
                        runs == 1 ? "" : "s");
    }
    scenario_free(scenario);
    return whole;
}

void capture_print_notes(const char *notes)
{
    const char *line;
    for (size_t size; next_line(&notes, &line, &size);) {
        cau_say(COMMAND, "assumed: %.*s", (int)size, line);
    }
}

/* Adds the key "check" to the text of a scenario. */
static void add_check(struct capture *capture, char **text)
{
    struct capture_file *file = &capture->file;
    CAU_OWNED char *json = capture->request->checker(
        &file->answer, capture->request->cib != NULL ? file : NULL, file->drains);
    int size = (int)(strrchr(*text, '}') - *text);
    cau_replace(text, xasprintf("%.*s,\n\"check\": %s}\n", size, *text, json));
}

static int write_down(struct capture *capture)
{
    const struct request *request = capture->request;
    const struct wire_request scan = {
        .verb = WIRE_SCAN,
        .plugin = request->plugin != NULL ? request->plugin
                                          : wire_usual_plugin(&capture->file.answer.look.node)};
    struct capture_subject subject = {.answer = &capture->file.answer,
                                      .cluster = request->cib == NULL ? &capture->cluster : NULL,
                                      .cib = capture->file.cib,
                                      .scans = &scan,
                                      .scan_count = 1,
                                      .fencing_time = request->fencing_time,
                                      .fence_needs = request->fence_needs,
                                      .asking = asking(request, capture->file.cib)};
    char *why = NULL;
    subject.asking.drains = capture->file.drains;
    CAU_OWNED char *text = capture_describe(&subject, &capture->file.notes, &why);
    if (text != NULL) {
        add_check(capture, &text);
    }
    CAU_OWNED char *whole = text == NULL ? NULL : calibrate(capture, &subject, text, &why);
    int code = whole == NULL ? cau_say_why(COMMAND, why, CAU_EXIT_INPUT) : deliver(request, whole);
    if (code == 0) {
        capture_print_notes(capture->file.notes.data);
    }
    return code;
}

static char *check_output(const struct request *request)
{
    const char *colon = strchr(wire_text(request->credential), ':'); /* USER:KEYFILE */
    const char *const inputs[] = {
        request->cib, request->corosync, colon != NULL ? colon + 1 : NULL,
        real_cluster_is_file(wire_text(request->cluster)) ? request->cluster : NULL};
    return cau_output_check_named(request->out, inputs, ARRAY_SIZE(inputs));
}

static int run(void *context)
{
    struct request *request = context;
    if ((request->cluster == NULL) == (request->cib == NULL)) {
        return cau_usage_error(COMMAND,
                               request->cib == NULL
                                   ? "CLUSTER or --cib is required; see `caucus capture --help`"
                                   : "CLUSTER and --cib cannot be used together");
    }
    if (request->corosync != NULL && request->cib == NULL) {
        return cau_usage_error(
            COMMAND,
            "--corosync-conf requires --cib; a live cluster reports its own configuration");
    }
    char *why = check_output(request);
    if (why != NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    struct capture capture = {.request = request};
    int code = request->cib != NULL ? from_file(&capture) : from_cluster(&capture);
    code = code != 0 ? code : set_sites(&capture);
    code = code != 0 ? code : write_down(&capture);
    capture_file_clear(&capture.file);
    real_cluster_done(&capture.cluster);
    return code;
}

int capture_command(int argc, char **argv, const char *home, capture_checker *checker)
{
    static const struct cau_command command = {
        .name = COMMAND,
        .usage = "capture CLUSTER [--out FILE]\n"
                 "capture --cib FILE [--corosync-conf FILE] [--out FILE]",
        .about =
            "Describes a cluster in a scenario file, so that its next run can be simulated. The "
            "file contains the nodes, sites, votes, quorum, roles and pending updates. It also "
            "records where roles move when nodes are out of service, which Pacemaker's own "
            "scheduler computes on a copy of the configuration, and the findings of those rules of "
            "`caucus check` that the configuration can answer. The cluster is not changed, and "
            "parameters of resources are not copied. Whatever had to be assumed is listed.",
        CAU_FLAGS(flags),
        .exit_codes = "0 success; 64 usage error; 65 invalid file; 69 cluster unreachable; 70 "
                      "internal error.",
        .run = run,
    };
    (void)argc;
    return cau_command_run(&command, &(struct request){.home = home, .checker = checker}, argv + 1);
}
