/* `caucus check`: the findings as text or JSON, and the exit code. */
#include "core/cli/wrap.h"
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/check/offline.h"
#include "real-backend/run/role/role.h"

#include <unistd.h>

struct severity {
    const char *text, *json;
    int exit_code;
};

static const struct severity *severity_of(const struct check_finding *finding)
{
    static const struct severity error = {"error", "Error", CAU_EXIT_FAILED},
                                 warning = {"warning", "Warning", CAU_EXIT_PARTIALLY_FAILED},
                                 note = {"note", "Note", 0};
    unsigned traits = finding->rule->traits;
    return (traits & CHECK_ERROR) != 0 ? &error : (traits & CHECK_NOTE) != 0 ? &note : &warning;
}

/* A command of ours, unless it is about the cluster that a node calls "local". */
static bool is_for_here(const struct check_finding *finding)
{
    if (starts_with(finding->remedy, CHECK_RESOLVE)) {
        return true;
    }
    return starts_with(finding->remedy, "caucus ") &&
           (finding->node == NULL || !ends_with(finding->remedy, " local"));
}

static void print_text(const struct check *check)
{
    FILE *remedies = cau_unwrapped(stdout);
    for (uint32_t i = 0; i < check->finding_count; i++) {
        const struct check_finding *finding = &check->findings[i];
        CAU_OWNED char *nodes = check_nodes_of(check, i);
        if (nodes == NULL) {
            continue;
        }
        printf("%s: %s%s%s [%s]\n", severity_of(finding)->text, nodes, *nodes != '\0' ? ": " : "",
               finding->text, finding->rule->name);
        if (is_for_here(finding)) {
            fprintf(remedies, "    here: %s\n", finding->remedy);
        } else if (finding->service != NULL) {
            fprintf(remedies, "    on each node that runs %s: %s\n", finding->service,
                    finding->remedy);
        } else if (*finding->remedy != '\0') {
            fprintf(remedies, "    on %s: %s\n", *nodes != '\0' ? nodes : "any node",
                    finding->remedy);
        }
    }
}

static void print_rules(const char *title, const struct strv *rules)
{
    CAU_OWNED char *names = strv_join(rules, ", ");
    if (rules->count > 0) {
        printf("%s: %s\n", title, names);
    }
}

/* For a terminal only: a job of cron prints nothing as long as all is well. */
static void print_verdict(const struct check *check, int code)
{
    const char *name = capture_name(check->answer);
    if (code == CAU_EXIT_FAILED) {
        printf("Cluster %s is not ready for a run: fix the errors above.\n", name);
    } else if (code == CAU_EXIT_PARTIALLY_FAILED) {
        printf("Cluster %s has no errors, but review the warnings above.\n", name);
    } else if (code == 0 && check->finding_count > 0) {
        printf("Cluster %s has no errors or warnings; read the notes above.\n", name);
    } else if (code == 0 && check->cluster == NULL) {
        printf("Cluster %s passes the %u rules that were applied.\n", name, check->rule_count);
    } else if (code == 0) {
        printf("Cluster %s passes all %u rules that apply.\n", name, check->rule_count);
    }
}

char *check_render_json(const struct check *check)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "ClusterName", capture_name(check->answer));
    json_begin_array(&json, "Findings");
    for (uint32_t i = 0; i < check->finding_count; i++) {
        const struct check_finding *finding = &check->findings[i];
        json_begin_object(&json, NULL);
        json_put_string(&json, "Rule", finding->rule->name);
        json_put_string(&json, "Severity", severity_of(finding)->json);
        if (finding->node != NULL) {
            json_put_string(&json, "Node", finding->node);
        }
        json_put_string(&json, "Message", finding->text);
        json_put_string(&json, "Remedy", finding->remedy);
        if (finding->service != NULL) {
            json_put_string(&json, "Service", finding->service);
        }
        if (finding->cause_at > 0) {
            json_put_string(&json, "Cause", finding->text + finding->cause_at);
        }
        if (check_is_mandatory(finding->rule)) {
            json_put_bool(&json, "Mandatory", true);
        }
        if (finding->rule->traits & CHECK_REFUSES) {
            json_put_bool(&json, "Refuses", true);
        }
        if (finding->why != CAU_WHY_NONE) {
            json_put_string(&json, "Reason", cau_word_reason(finding->why));
        }
        json_end(&json);
    }
    json_end(&json);
    if (check->cluster == NULL) {
        json_put_strings(&json, "PartlyApplied", &check->partly_applied);
        json_put_strings(&json, "NotApplied", &check->not_applied);
    }
    JSON_OWNED *hosts = run_list_not_covered(check->answer);
    CAU_OWNED char *printed = json_print(hosts);
    json_put_raw(&json, "NotCovered", "%s", printed);
    json_end(&json);
    return cau_text_take(&text);
}

/* Unless others are given, the options to check are those of the self-updating role. */
static int take_role_options(struct run_request *request, struct check *check)
{
    const struct role_place place = {request, check->cluster, check->answer->contact};
    CAU_AT_END(role_done) struct role role = {0};
    if (real_kinds[check->cluster->kind].no_role != NULL || request->profile != NULL ||
        request->setting_count > (request->options.credential != NULL)) {
        return 0;
    }
    int code = role_read(&role, &place);
    check->roles_options = *wire_text(role.profile) != '\0';
    return check->roles_options ? role_options(&role, &place, &request->options) : code;
}

/* Prints the result and clears the check. Returns `code`, or if that is 0 the findings' own. */
static int finish(struct check *check, int code)
{
    const struct run_request *request = check->request;
    if (request->json) {
        CAU_OWNED char *json = check_render_json(check);
        puts(json);
    } else {
        print_text(check);
        print_rules("Applied only in part, without the nodes", &check->partly_applied);
        print_rules("Not applied, because they need the nodes", &check->not_applied);
    }
    for (uint32_t i = 0;
         i < check->finding_count && (code == 0 || code == CAU_EXIT_PARTIALLY_FAILED); i++) {
        int own = severity_of(&check->findings[i])->exit_code;
        code = own != 0 ? own : code;
    }
    if (!request->json && isatty(STDOUT_FILENO)) {
        print_verdict(check, code);
    }
    if (code != 0 && check->snapshot->lock.phase != CAU_LOCK_FREE) {
        run_say(request,
                "note: the cluster's lock is held; some findings may come from work in progress");
    }
    check_done(check);
    return code;
}

static int check_file(struct run_request *request)
{
    CAPTURE_FILE file = {0};
    struct check check = {.request = request};
    bool has_cib = real_kinds[kind_of_backend(request->backend)].has_cib;
    if (!has_cib || request->send_notice) {
        run_say(request, "%s%s: needs a real cluster, but %s is a saved configuration",
                has_cib ? "--send-notice" : "--backend ", has_cib ? "" : request->backend,
                request->cluster);
        return CAU_EXIT_USAGE;
    }
    int code = check_read_file(&file, request);
    if (code != 0) {
        return code;
    }
    check_run_file(&check, &file);
    return finish(&check, 0);
}

int run_cmd_check(struct run_request *request)
{
    RUN_CLUSTER cluster = {0};
    RUN_ANSWER answer = {0};
    struct check check = {.request = request, .cluster = &cluster, .answer = &answer};
    if (!check_may_skip(request, false)) {
        return CAU_EXIT_USAGE;
    }
    if (check_is_file(request->cluster)) {
        return check_file(request);
    }
    if (request->corosync != NULL) {
        run_say(request, "--corosync-conf: needs a saved configuration, which %s is not",
                request->cluster);
        return CAU_EXIT_USAGE;
    }
    int code = run_reach(request, &cluster, &answer);
    if (code != 0) {
        return code;
    }
    code = take_role_options(request, &check);
    check_run(&check);
    return finish(&check, code);
}
