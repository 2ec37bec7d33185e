/* Applying the rules: see check.h. */
#include "real-backend/run/check/check.h"

#include "core/util/plain.h"
#include "real-backend/run/check/offline.h"

#define THOROUGH_MS ((cau_msec)5 * 60000)

bool check_covers(const struct check *check, uint32_t node)
{
    const struct snapshot_node *at = &check->snapshot->nodes[node];
    return at->facts.kind == CAU_KIND_MEMBER && run_takes_part(at, &check->request->options);
}

bool check_heard(const struct check *check, uint32_t node)
{
    return check_covers(check, node) && check->told[node].answered;
}

void check_ask(struct check *check, const char *probe, const char *operand)
{
    run_pairs_add(&check->probes, probe, operand);
}

char *check_command(const char *before, const char *word)
{
    CAU_TEXT(quoted);
    cau_text_word(&quoted, word);
    return xasprintf("%s %s", before, quoted.data);
}

/* Without --node, the command would also lift the resource's bans from other nodes. */
char *check_clear_command(const struct cib_constraint *location)
{
    CAU_OWNED char *clear = check_command("crm_resource --clear --resource", location->resource);
    CAU_OWNED char *node = check_command("--node", location->node);
    return xasprintf("%s %s", clear, node);
}

const char *check_cluster(const struct check *check)
{
    return check->offline.drains != NULL ? "CLUSTER" : check->request->cluster;
}

static char *usual_remedy(const struct check *check)
{
    const char *remedy = wire_text(check->rule->remedy), *at = strstr(remedy, " CLUSTER");
    CAU_OWNED char *cluster = check_command("", check_cluster(check));
    return at == NULL ? xstrdup(remedy)
                      : xasprintf("%.*s%s%s", (int)(at - remedy), remedy, cluster,
                                  at + strlen(" CLUSTER"));
}

void check_find(struct check *check, const char *node, const char *remedy, const char *format, ...)
{
    const struct real_kind *kind = &real_kinds[check->snapshot->kind];
    if (!kind->has_cib &&
        starts_with(*remedy != '\0' ? remedy : wire_text(check->rule->remedy), "crm_")) {
        remedy = kind->show_services;
    }
    va_list args;
    va_start(args, format);
    const struct check_finding finding = {.rule = check->rule,
                                          .node = node,
                                          .text = cau_plain_line(xvasprintf(format, args)),
                                          .remedy = *remedy != '\0' ? xstrdup(remedy)
                                                                    : usual_remedy(check)};
    va_end(args);
    *ARRAY_APPEND(check->findings, check->finding_count) = finding;
}

static bool applies(const struct check *check)
{
    unsigned traits = check->rule->traits;
    CAU_OWNED char *skipped = xasprintf(",%s,", wire_text(check->request->skip));
    CAU_OWNED char *name = xasprintf(",%s,", check->rule->name);
    unsigned foreign = check->snapshot->kind == KIND_PATRONI ? CHECK_WITH_CIB : CHECK_PATRONI;
    return (traits & foreign) == 0 && strstr(skipped, name) == NULL &&
           (!check->quick || (traits & CHECK_QUICK) != 0) &&
           (check->snapshot->node_count > 1 || (traits & CHECK_SEVERAL) == 0) &&
           (check->role != NULL || (traits & CHECK_WITH_ROLE) == 0);
}

static void ask_nodes(struct check *check)
{
    for (check->rule = check_rules; check->rule->name != NULL; check->rule++) {
        if (check->rule->ask != NULL && applies(check)) {
            check->rule->ask(check);
        }
    }
    static const struct cau_options all_nodes; /* the role may be on one that is excluded */
    const struct cau_options *drains = check->role != NULL ? &all_nodes : &check->request->options;
    check->told = run_nodes_ask(check->cluster, &check->answer->snapshot, drains, &check->probes,
                                check->measures, check->quick ? RUN_ASK_MS : THOROUGH_MS);
}

/* Records how much of the current rule an offline check can answer. Returns false for nothing. */
static bool can_answer(struct check *check)
{
    unsigned traits = check->rule->traits;
    if (check->cluster != NULL || (traits & CHECK_OFFLINE) != 0 ||
        ((traits & CHECK_BY_STATUS) != 0 && check->offline.has_status)) {
        return true;
    }
    bool in_part = (traits & (CHECK_BY_STATUS | CHECK_IN_PART)) != 0;
    strv_add(in_part ? &check->partly_applied : &check->not_applied, check->rule->name);
    return in_part;
}

void check_run(struct check *check)
{
    check->snapshot = &check->answer->snapshot;
    check->cib = &check->snapshot->cib;
    check->role = cib_find_resource(check->cib, ROLE_ID);
    if (check->cluster != NULL) {
        ask_nodes(check);
        run_guard_init(&check->guard, check->snapshot, check->told, &check->request->options);
    } else { /* no replica has been asked, so only scores count */
        run_guard_init(&check->guard, check->snapshot, NULL, &check->request->options);
        check->guard.told = check->told = check_offline_replies(check);
    }
    if (check->cluster != NULL || check->offline.has_votes) {
        check->drains = drains_judge(&check->guard);
    }
    for (check->rule = check_rules; check->rule->name != NULL; check->rule++) {
        if (applies(check) && can_answer(check)) {
            check->rule->judge(check);
            check->rule_count++;
        }
    }
}

void check_done(struct check *check)
{
    for (uint32_t i = 0; i < check->finding_count; i++) {
        free(check->findings[i].text);
        free(check->findings[i].remedy);
    }
    free(check->findings);
    free(check->measures);
    free(check->calls);
    strv_clear(&check->not_applied);
    strv_clear(&check->partly_applied);
    drains_clear(&check->drains);
    run_guard_clear(&check->guard);
    run_pairs_done(&check->probes);
    run_nodes_done(check->told, check->snapshot);
}

char *check_nodes_of(const struct check *check, uint32_t index)
{
    const struct check_finding *own = &check->findings[index];
    CAU_TEXT(nodes);
    for (uint32_t i = 0; i < check->finding_count; i++) {
        const struct check_finding *other = &check->findings[i];
        if (strcmp(other->text, own->text) == 0 && strcmp(other->remedy, own->remedy) == 0) {
            if (i < index) {
                return NULL;
            }
            cau_text_item(&nodes, ", ", "%s", wire_text(other->node));
        }
    }
    return cau_text_take(&nodes);
}

bool check_is_mandatory(const struct check_rule *rule)
{
    return (rule->traits & (CHECK_MANDATORY | CHECK_RISK)) != 0;
}

bool check_may_skip(const struct run_request *request, bool in_run)
{
    CAU_OWNED char *list = request->skip != NULL ? xstrdup(request->skip) : NULL;
    for (char *rest = list, *name; (name = strsep(&rest, ",")) != NULL;) {
        const struct check_rule *rule = check_rules;
        CAU_TEXT(known);
        for (; rule->name != NULL && strcmp(rule->name, name) != 0; rule++) {
            cau_text_item(&known, ", ", "%s", rule->name);
        }
        if (rule->name == NULL) {
            run_say(request, "--skip: there is no rule \"%s\"; the rules are %s", name, known.data);
            return false;
        }
        if (in_run && check_is_mandatory(rule)) {
            run_say(request, "--skip: a run cannot skip the rule %s", name);
            return false;
        }
    }
    return true;
}
