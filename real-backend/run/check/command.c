/* `caucus check`: the findings as text or JSON, and the exit code. */
#include "core/driver/exit.h"
#include "core/util/alloc.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/check/check.h"
#include "real-backend/run/role/role.h"

#include <fnmatch.h>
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
    return fnmatch("caucus *", finding->remedy, 0) == 0 &&
           (finding->node == NULL || fnmatch("* local", finding->remedy, 0) != 0);
}

static void print_text(const struct check *check)
{
    for (uint32_t i = 0; i < check->finding_count; i++) {
        const struct check_finding *finding = &check->findings[i];
        CAU_OWNED char *nodes = check_nodes_of(check, i);
        if (nodes == NULL) {
            continue;
        }
        printf("%s: %s%s%s [%s]\n", severity_of(finding)->text, nodes, *nodes != '\0' ? ": " : "",
               finding->text, finding->rule->name);
        if (is_for_here(finding)) {
            printf("    here: %s\n", finding->remedy);
        } else {
            printf("    on %s: %s\n", *nodes != '\0' ? nodes : "any node", finding->remedy);
        }
    }
    if (check->finding_count == 0 && isatty(STDOUT_FILENO)) {
        printf("Cluster %s passes all %u rules that apply.\n", capture_name(check->answer),
               check->rule_count);
    }
}

static void print_json(struct check *check)
{
    CAU_TEXT(text);
    cau_text_say(&text, "{\"ClusterName\":");
    cau_text_quote(&text, capture_name(check->answer));
    cau_text_say(&text, ",\"Findings\":[");
    for (uint32_t i = 0; i < check->finding_count; i++) {
        const struct check_finding *finding = &check->findings[i];
        cau_text_printf(&text, "%s{\"Rule\":\"%s\",\"Severity\":\"%s\"", i > 0 ? "," : "",
                        finding->rule->name, severity_of(finding)->json);
        if (finding->node != NULL) {
            cau_text_say(&text, ",\"Node\":");
            cau_text_quote(&text, finding->node);
        }
        cau_text_say(&text, ",\"Message\":");
        cau_text_quote(&text, finding->text);
        cau_text_say(&text, ",\"Remedy\":");
        cau_text_quote(&text, finding->remedy);
        cau_text_say(&text, "}");
    }
    printf("%s]}\n", text.data);
    check->failed |= text.failed;
}

static bool knows_skipped(const struct run_request *request)
{
    CAU_OWNED char *list = request->skip != NULL ? xstrdup(request->skip) : NULL;
    for (char *rest = list, *name; (name = strsep(&rest, ",")) != NULL;) {
        const struct check_rule *rule = check_rules;
        CAU_TEXT(known);
        for (; rule->name != NULL && strcmp(rule->name, name) != 0; rule++) {
            cau_text_printf(&known, "%s%s", known.size > 0 ? ", " : "", rule->name);
        }
        if (rule->name == NULL) {
            run_say(request, "--skip: there is no rule \"%s\"; the rules are %s", name, known.data);
            return false;
        }
    }
    return true;
}

/* Unless others are given, the options to check are those of the self-updating role. */
static int take_role_options(struct run_request *request, struct check *check)
{
    const struct role_place place = {request, check->cluster, check->answer->contact};
    CAU_AT_END(role_done) struct role role = {0};
    if (request->clusterless || request->profile != NULL ||
        request->setting_count > (request->options.credential != NULL)) {
        return 0;
    }
    int code = role_read(&role, &place);
    check->roles_options = *wire_text(role.profile) != '\0';
    return check->roles_options ? role_options(&role, &place, &request->options) : code;
}

int run_cmd_check(struct run_request *request)
{
    struct real_cluster cluster;
    struct real_answer answer = {0};
    struct check check = {.request = request, .cluster = &cluster, .answer = &answer};
    int code = knows_skipped(request) ? run_reach(request, &cluster, &answer) : CAU_EXIT_USAGE;
    if (code != 0) {
        return code;
    }
    code = take_role_options(request, &check);
    check_run(&check);
    if (request->json) {
        print_json(&check);
    } else {
        print_text(&check);
    }
    for (uint32_t i = 0;
         i < check.finding_count && (code == 0 || code == CAU_EXIT_PARTIALLY_FAILED); i++) {
        int own = severity_of(&check.findings[i])->exit_code;
        code = own != 0 ? own : code;
    }
    if (code != 0 && answer.snapshot.lock.phase != CAU_LOCK_FREE) {
        run_say(request,
                "note: the cluster's lock is held; some findings may come from work in progress");
    }
    code = check.failed ? run_say_why(request, NULL, CAU_EXIT_INTERNAL) : code;
    check_done(&check);
    real_answer_done(&answer);
    real_cluster_done(&cluster);
    return code;
}
