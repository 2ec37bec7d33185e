/* What rows cannot say about single elements; see read.h. */
#include "core/auto_rollback.h"
#include "core/driver/exit.h"
#include "core/driver/turn.h"
#include "scenarios/format/read.h"

#include <stdlib.h>

#define DAY     (INT64_C(86400) * 1000000000)
#define SLOWEST INT64_C(3600000000000) /* ns that a slow link may add */

static bool is_triggered(const struct scenario_when *when)
{
    return when->node != CAU_NO_NODE || when->by_run_state;
}

void scn_check_node(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario_node *node = element;

    if (node->speed <= 0) {
        scn_fail_key(reader, at, "speed", "must be greater than 0");
    }
    if (node->impaired == IMPAIRED_REPLICATION_QUERY) {
        scn_fail_key(reader, at, "impaired",
                     "cannot be \"replication_query\"; use roles[].unmeasured for a replica that "
                     "can never be measured");
    }
    if (node->kind == CAU_KIND_REMOTE) { /* Pacemaker Remote has no Corosync */
        if (node->votes > 1) {
            scn_fail_key(reader, at, "votes", "must be 0: a remote node has no vote");
        }
        node->votes = 0;
    }
}

void scn_check_update(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario_update *update = element;
    const struct scenario *scenario = reader->scenario;

    for (uint32_t i = 0; i < update->requires_count; i++) {
        if (&scenario->updates[update->requires[i]] == update) {
            scn_fail_key(reader, at, "requires", "\"%s\" cannot require itself", update->id);
        }
    }
    for (uint32_t i = 0; i < update->replace_count; i++) {
        if (&scenario->updates[update->replaces[i]] >= update) {
            scn_fail_key(reader, at, "replaces",
                         "\"%s\" can only replace updates that are listed before it", update->id);
        }
    }
    if (!update->suspect && (update->likely || scn_given(at, "incident") ||
                             update->installed_on_count + update->undone_on_count > 0)) {
        scn_fail_key(reader, at, "suspect",
                     "must be true with incident, likely, installed_on or undone_on");
    }
    if (update->incident > 0 && update->incident >= scenario->incident_count) {
        scn_fail_key(reader, at, "incident", "is %u, but the list incidents has only %u entries",
                     update->incident, scenario->incident_count);
    }
    for (uint32_t i = 0; i < update->installed_on_count + update->undone_on_count; i++) {
        bool is_installed = i < update->installed_on_count;
        const struct scenario_node *node =
            &scenario->nodes[is_installed ? update->installed_on[i]
                                          : update->undone_on[i - update->installed_on_count]];

        if (node->mark == CAU_WHY_NONE) {
            scn_fail_key(reader, at, is_installed ? "installed_on" : "undone_on",
                         "node \"%s\" must have a mark", node->name);
        }
    }
    if (scn_given(at, "failure_interval") && update->destabilize_count == 0) {
        scn_fail_key(reader, at, "failure_interval", "can be used only with destabilizes");
    }
    if (!*update->title) {
        cau_replace(&update->title, xstrdup(update->id));
    }
}

void scn_check_coordinator(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct scenario *scenario = reader->scenario;
    struct scenario_coordinator *one = element;
    bool triggered = is_triggered(&one->when);
    bool site_given = scn_given(at, "site");
    bool node_given = one->node != CAU_NO_NODE;

    one->when.at = SIM_NEVER;
    if (triggered && one->start != SIM_NEVER) {
        scn_fail_key(reader, at, "start", "cannot be combined with when");
    }
    one->resumes = one->predecessor != CAU_NO_NODE;
    one->automatic = one->undoes != CAU_NO_NODE;
    one->options.policy.auto_rollback &= one->automatic || !one->options.policy.rollback;
    if (one->automatic && (triggered || one->start != SIM_NEVER || one->resumes)) {
        scn_fail_key(reader, at, "undoes", "cannot be combined with start, when or resumes");
    } else if (one->automatic && one->undoes >= (uint32_t)(one - scenario->coordinators)) {
        scn_fail_key(reader, at, "undoes",
                     "must name a coordinator that is listed before this one");
    } else if (one->automatic) {
        cau_auto_rollback_policy(&one->options.policy);
    } else if (!triggered && one->start == SIM_NEVER) {
        one->start = 0;
    }
    if (!one->automatic && (triggered ? one->when.after : one->start) > SCENARIO_DAYS_MAX * DAY) {
        scn_fail_key(reader, at, triggered ? "when.after" : "start",
                     "must be at most %dd, the longest time that a scenario can span",
                     SCENARIO_DAYS_MAX);
    }
    if (one->resumes && one->predecessor >= (uint32_t)(one - scenario->coordinators)) {
        scn_fail_key(reader, at, "resumes",
                     "must name a coordinator that is listed before this one");
        return;
    }
    if (one->resumes) {
        const struct scenario_coordinator *old = &scenario->coordinators[one->predecessor];

        if ((node_given && one->node != old->node) || (site_given && one->site != old->site)) {
            scn_fail_key(reader, at, "resumes", "must run on the same node or site as \"%s\"",
                         old->name);
        }
        one->node = old->node;
        one->site = old->site;
    } else if (node_given) {
        uint32_t site = scenario->nodes[one->node].site;

        if (site_given && one->site != site) {
            scn_fail_key(reader, at, "site", "must be the site of node \"%s\", or be omitted",
                         scenario->nodes[one->node].name);
        }
        one->site = site;
    }
}

/* Which nodes a fault is about when it does not name them: those of its sites, the one that it
 * waits for, or all. */
static void default_nodes(struct scn_reader *reader, const struct scn_at *at,
                          struct scenario_fault *fault)
{
    const struct scenario *s = reader->scenario;
    bool everywhere =
        scenario_fault_traits[fault->kind] & WITH_ANY_SERVICES && fault->service_count > 0;
    bool all = (fault->when.repeats || everywhere) && fault->site_count == 0;

    free(fault->nodes);
    fault->nodes = NULL;
    for (uint32_t i = 0; i < s->node_count; i++) {
        bool hit = all || (fault->site_count == 0 && i == fault->when.node);

        for (uint32_t k = 0; k < fault->site_count; k++) {
            hit |= s->nodes[i].site == fault->sites[k];
        }
        if (hit) {
            *ARRAY_APPEND(fault->nodes, fault->node_count) = i;
        }
    }
    if (fault->node_count == 0 && fault->site_count > 0) {
        scn_fail_key(reader, at, "sites", "these sites have no nodes");
    } else if (fault->node_count == 0) {
        scn_fail_key(reader, at, "nodes", "must be given");
    }
    fault->with_site |=
        fault->kind == FAULT_CRASH && fault->site_count > 0 && !scn_given(at, "with_site");
    fault->site_count = 0;
}

/* Exactly one key says when a fault strikes. A probability needs an operation. */
static void check_fault_trigger(struct scn_reader *reader, const struct scn_at *at,
                                struct scenario_fault *fault)
{
    struct scenario_when *when = &fault->when;
    bool by_chance = scn_given(at, "probability");

    if ((when->at != SIM_NEVER) + is_triggered(when) + scn_given(at, "every") + by_chance != 1) {
        scn_fail(reader, at, "must contain exactly one of at, when, every and probability");
    }
    if (!by_chance && when->per != PER_NOTHING) {
        scn_fail_key(reader, at, "per", "can be used only with probability");
    }
    if (!by_chance || when->per != PER_NOTHING) {
        return;
    }
    if (scenario_fault_spoils_boot(fault->kind)) {
        when->per = PER_RESTART;
    } else if (fault->kind == FAULT_DISK_FULL) {
        when->per = PER_INSTALL;
    } else {
        scn_fail_key(reader, at, "per",
                     "must be given with probability: restart, install or drain");
    }
}

void scn_check_fault(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario_fault *fault = element;
    const struct scenario *scenario = reader->scenario;
    uint32_t traits = scenario_fault_traits[fault->kind];

    check_fault_trigger(reader, at, fault);
    fault->part_given = fault->part != CAU_TURN_WHOLE;
    if (traits & WITH_DELAY && fault->delay == 0) {
        scn_fail_key(reader, at, "delay", "must be greater than zero");
    }
    if (traits & WITH_SERVICES && fault->service_count == 0) {
        scn_fail_key(reader, at, "services", "must name at least one service");
    }
    if (traits & HITS_NODE && fault->site_count > 0 && fault->node_count > 0) {
        scn_fail_key(reader, at, "sites", "cannot be combined with nodes");
    } else if (traits & HITS_NODE && fault->node_count == 0 &&
               (fault->when.per == PER_NOTHING || fault->site_count > 0)) {
        default_nodes(reader, at, fault);
    }
    if (fault->together && !scn_given(at, "every")) {
        scn_fail_key(reader, at, "together", "can be used only with every");
    }
    if (traits & HITS_SIDE &&
        (fault->site_count == 0 || fault->site_count == scenario->site_count)) {
        scn_fail_key(reader, at, "sites",
                     "must leave at least one site on each side of the partition");
    }
    if (traits & HITS_PAIR && fault->site_count != 2) {
        scn_fail_key(reader, at, "sites", "must name two sites, the ends of the link");
    }
    if (traits & HITS_PAIR && fault->delay > SLOWEST) {
        scn_fail_key(reader, at, "delay", "must be at most an hour");
    }
    if (traits & HITS_COORDINATOR && fault->coordinator == CAU_NO_NODE) {
        scn_fail_key(reader, at, "coordinator", "must not be null");
    }
    if (!scenario_allows_fault(scenario, fault->kind)) {
        scn_fail_key(reader, at, "kind", "a Patroni cluster cannot have the fault %s",
                     cau_word(&scenario_fault_words, fault->kind));
    }
    if (fault->kind == FAULT_WITNESS_LOST && scenario->quorum.device == CAU_QUORUM_DEVICE_NONE) {
        scn_fail_key(reader, at, "kind", "the cluster has no witness that could fail");
    }
}

void scn_check_request(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    struct scenario_request *request = element;

    request->when.at = SIM_NEVER;
    if ((request->at != SIM_NEVER) == is_triggered(&request->when)) {
        scn_fail(reader, at, "must contain exactly one of at and when");
    }
}

/* ---- what must come out ------------------------------------------------------------------ */

/* Each status but Failed has an exit code, which is no other's. */
static bool fits_exit(const struct scenario_expect *expect)
{
    static const enum cau_status own[] = {CAU_STATUS_SUCCEEDED, CAU_STATUS_PARTIALLY_FAILED,
                                          CAU_STATUS_CANCELED};

    for (size_t i = 0; i < ARRAY_SIZE(own); i++) {
        const struct cau_status_run ended = {.state = CAU_RUN_ENDED, .status = own[i]};

        if ((expect->exit == cau_verdict_of(&ended, (struct cau_ending){0}).exit_code) !=
            (expect->status == own[i])) {
            return false;
        }
    }
    return true;
}

void scn_check_expect(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct scenario_expect *expect = element;

    if (expect->exit >= 0 && expect->status != CAU_STATUS_NONE && !fits_exit(expect)) {
        scn_fail_key(reader, at, "exit", "%d is not a possible exit code of a run that ends as %s",
                     expect->exit, cau_word_status(expect->status));
    }
    for (uint32_t i = 0; i < expect->order_count; i++) {
        if (scn_index_find(&reader->index[SCN_REF_NODE], expect->order[i]) == CAU_NO_NODE) {
            scn_fail_key(reader, at, "order", "there is no node \"%s\"", expect->order[i]);
        }
    }
    if (expect->min_duration > expect->max_duration) {
        scn_fail_key(reader, at, "max_duration", "must not be less than min_duration");
    }
}

void scn_check_engine(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    const struct scenario_expect *expect = element;

    if (!expect->why || !*expect->why) {
        scn_fail_key(reader, at, "why",
                     "must be given, to explain why this engine gives a different result");
    }
    scn_check_expect(reader, at, element);
}
