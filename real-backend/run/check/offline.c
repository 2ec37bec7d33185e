/* See offline.h. */
#include "real-backend/run/check/offline.h"

#include "core/driver/exit.h"
#include "core/quorum/quorum.h"
#include "core/util/json_write.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/capture/scheduler/queue.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/forecast.h"
#include "scenarios/format/file.h"

#include <unistd.h>

/* ---- quorum ---- */

/* Starts all members, and then stops those that are offline. A QDevice votes for the others.
 * Returns one of those, or NULL. */
static const struct cau_quorum_node *form_membership(const struct scenario *scenario,
                                                     struct cau_quorum_node *nodes,
                                                     struct cau_quorum_rules *ret_rules)
{
    CAU_OWNED uint32_t *all = xcalloc(scenario->node_count, sizeof *all);
    CAU_OWNED uint32_t *online = xcalloc(scenario->node_count, sizeof *online);
    CAU_OWNED uint8_t *granted = xcalloc(scenario->node_count, sizeof *granted);
    uint32_t count = 0, online_count = 0;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].kind == CAU_KIND_MEMBER) {
            online[online_count] = all[count] = count;
            online_count += scenario->nodes[i].online;
            granted[count] = 1;
            nodes[count++].votes = scenario->nodes[i].votes;
        }
    }
    if (online_count == 0 || cau_quorum_refused(&scenario->quorum, nodes, count) != NULL) {
        return NULL;
    }
    const uint8_t *votes = scenario->quorum.device != CAU_QUORUM_DEVICE_NONE ? granted : NULL;
    cau_quorum_init(&scenario->quorum, nodes, count, ret_rules);
    for (uint32_t i = 0; i < count; i++) {
        cau_quorum_start(ret_rules, nodes, i, 0);
    }
    cau_quorum_change(ret_rules, nodes, all, count, NULL, 0, votes, 0);
    for (uint32_t i = 0, next = 0; i < count; i++) {
        if (next < online_count && online[next] == i) {
            next++;
        } else {
            cau_quorum_stop(nodes, i);
        }
    }
    cau_quorum_change(ret_rules, nodes, online, online_count, NULL, 0, votes, 0);
    return &nodes[online[0]];
}

/* Fills in what Corosync would report. Returns false if the cluster cannot be described; the rule
 * `options` reports why. */
static bool count_votes(struct capture_file *file)
{
    struct snapshot *snapshot = &file->answer.snapshot;
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = capture_scenario(&file->answer, (char *[]){"apt"}, 1, &why);
    snapshot->observer.quorate = !file->lacks_quorum;
    if (scenario == NULL) {
        return false;
    }
    struct cau_quorum_rules rules;
    CAU_OWNED struct cau_quorum_node *nodes = xcalloc(scenario->node_count, sizeof *nodes);
    const struct cau_quorum_node *member = form_membership(scenario, nodes, &rules);
    scenario_free(scenario);
    snapshot->observer.quorate &= member != NULL && member->quorate;
    if (member != NULL) {
        snapshot->votes = (struct cau_votes){.expected = member->highest,
                                             .total = member->total,
                                             .needed = member->quorum,
                                             .members = member->members,
                                             .witness = rules.device_votes,
                                             .two_node = rules.two_node,
                                             .auto_tie_breaker = rules.auto_tie_breaker,
                                             .last_man_standing = rules.last_man_standing,
                                             .allow_downscale = rules.allow_downscale};
    }
    return true;
}

/* ---- drains ---- */

/* Completes file->drains with the scheduler's answer for each node of the run. The answers of a
 * capture are kept unless it has edited the CIB for them, as it does with the scores of a primary
 * that leaves, and with the failures of marked nodes. */
static void predict_drains(const struct capture_file *file, const struct cau_options *options)
{
    const struct snapshot *snapshot = &file->answer.snapshot;
    char **drains = file->drains;
    CAU_OWNED struct node_settle *tries = xcalloc(snapshot->node_count, sizeof *tries);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        bool is_drained = node->facts.kind == CAU_KIND_MEMBER && node->facts.member &&
                          run_takes_part(node, options);
        if (!is_drained || node->facts.roles_promoted > 0 || *wire_text(snapshot->marks) != '\0') {
            cau_replace(&drains[i], NULL);
        }
        if (is_drained && drains[i] == NULL) {
            tries[i].cib = drains[i] =
                capture_cib_without(file->cib, (const char *[]){node->name}, 1);
        }
    }
    capture_settle(&(struct capture_scheduler){0}, tries, snapshot->node_count);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (tries[i].cib != NULL) {
            cau_replace(&drains[i], tries[i].answer);
            tries[i].answer = NULL;
        }
        node_settle_done(&tries[i]);
    }
}

struct run_told *check_offline_replies(const struct check *check)
{
    const struct snapshot *snapshot = check->snapshot;
    struct run_told *told = xcalloc(snapshot->node_count + 1, sizeof *told);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (check->offline.drains[i] != NULL) {
            run_nodes_parse_drain(&told[i], snapshot, snapshot->nodes[i].name,
                                  check->offline.drains[i]);
        }
    }
    return told;
}

/* ---- commands ---- */

bool check_is_file(const char *cluster)
{
    static const char *const endings[] = {".xml", ".xml.live", ".cib", ".raw",  ".txt", ".crm",
                                          ".tar", ".tgz",      ".gz",  ".bz2",  ".xz",  ".txz",
                                          ".tbz", ".tbz2",     ".zst", ".tzst", ".zip"};
    bool has_ending = false;
    for (size_t i = 0; i < ARRAY_SIZE(endings); i++) {
        has_ending |= ends_with(cluster, endings[i]);
    }
    if (has_ending && access(cluster, F_OK) == 0 && access(cluster, R_OK) != 0) {
        return true; /* reading it gives the right message */
    }
    return (has_ending || real_cluster_is_file(cluster)) && scn_is_saved_configuration(cluster);
}

int check_read_file(struct capture_file *ret, const struct run_request *request)
{
    char *why = NULL;
    int code = capture_file_read(ret, request->cluster, request->corosync, &why);
    if (code != 0) {
        return run_say_why(request, why, code);
    }
    const char *notes = ret->notes.data, *line;
    for (size_t size; next_line(&notes, &line, &size);) {
        run_say(request, "assumed: %.*s", (int)size, line);
    }
    return run_check_name(request, &ret->answer);
}

void check_run_file(struct check *check, struct capture_file *file)
{
    predict_drains(file, &check->request->options);
    check->answer = &file->answer;
    check->offline = (struct check_offline){
        .drains = file->drains, .has_status = file->has_status, .has_votes = count_votes(file)};
    check_run(check);
}

char *check_capture(struct real_answer *answer, struct capture_file *file, char *const *drains)
{
    static const struct run_command command = {.name = "capture"};
    struct run_request request = {.command = &command};
    cau_options_init(&request.options);
    struct check check = {.request = &request,
                          .answer = answer,
                          .offline = {.drains = drains,
                                      .has_status = file == NULL || file->has_status,
                                      .has_votes = file == NULL || count_votes(file),
                                      .for_later = true}};
    check_run(&check);
    char *json = check_render_json(&check);
    check_done(&check);
    cau_options_done(&request.options);
    return json;
}

int check_capture_file(struct run_request *request)
{
    CAPTURE_FILE file = {0};
    RUN_CAPTURED captured = {0};
    int code = check_may_skip(request, true) ? check_read_file(&file, request) : CAU_EXIT_USAGE;
    if (code != 0 || (code = run_capture_file(&captured, request, &file)) != 0) {
        return code;
    }
    struct check check = {.request = request};
    check_run_file(&check, &file);
    CAU_OWNED char *result = check_render_json(&check);
    check_done(&check);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Scenario", captured.scenario);
    json_put_raw(&json, "Check", "%s", result);
    json_end(&json);
    puts(text.data);
    return 0;
}
