/* What an operator should know before a run: CAU's analyser, as far as one look at the cluster
 * tells. Nothing here refuses; what must be refused the core's preflight refuses. */
#include "core/driver/words.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/nodes.h"

/* ---- the cluster ---------------------------------------------------------------------------- */

static void warn_lock(const struct run_request *request, const struct snapshot *snapshot)
{
    if (snapshot->lock.phase != CAU_LOCK_FREE && request->dead_stamp == 0) {
        run_holder_print(request, "note: ", snapshot);
    }
    if (snapshot->request.id != 0 && !request->ends_pause) {
        bool goes_on = request->take_over || request->when_expired ||
                       (request->command->which == RUN_RUN && run_rests(snapshot, NULL));
        run_say(request, "note: a %s request is pending in the cluster; %s",
                cau_word(&cau_words_request, snapshot->request.kind),
                goes_on ? "the continued run will obey it"
                        : "it was for an earlier run and is ignored");
    }
}

static void warn_cluster(const struct run_request *request, const struct snapshot *snapshot)
{
    uint32_t set = 0;
    bool differs = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        uint32_t own = snapshot->nodes[i].facts.feature_set;
        differs |= own != 0 && set != 0 && own != set;
        set = own != 0 ? own : set;
    }
    const struct {
        bool applies;
        const char *said;
    } all[] = {
        {!snapshot->observer.quorate, "the cluster has no quorum"},
        {snapshot->maintenance, "the cluster is in maintenance mode"},
        {snapshot->constraints_left,
         "an earlier run left location constraints behind; `caucus recover` lists them"},
        {differs, "the nodes' CRM feature sets differ: nodes with the older one may be unable to "
                  "rejoin once all others have the newer one"},
        {guard_is_single(snapshot),
         "the cluster has only one node; its roles stop while it restarts, so the service guard "
         "allows any drain and only checks that they come back"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (all[i].applies) {
            run_say(request, "note: %s", all[i].said);
        }
    }
}

/* ---- its nodes ------------------------------------------------------------------------------ */

/* The node's index in the plan; CAU_NO_NODE: the run leaves it alone. */
static uint32_t planned(const struct run *run, const char *node)
{
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        if (strcmp(run->names.nodes[i], node) == 0 && !run->plan.nodes[i].excluded) {
            return i;
        }
    }
    return CAU_NO_NODE;
}

static void warn_node(const struct run *run, const struct snapshot_node *node)
{
    const struct cau_node_facts *facts = &node->facts;
    const struct {
        bool applies;
        const char *said;
    } all[] = {
        {!facts->member, "is offline: it fails if it is still offline when its turn comes"},
        {facts->fencing_failed, "could not be fenced: no service can start; see `caucus status`"},
        {facts->blocked, "is blocked by a failed service; see `caucus status`"},
        {facts->member && !facts->clean && !facts->blocked,
         "is unclean: it is not updated until it has been fenced"},
        {facts->standby == CAU_STANDBY_OURS,
         "was taken out of service by a run; see `caucus status`"},
        /* Pacemaker also lists a node that is still joining as in standby. */
        {facts->member && facts->standby == CAU_STANDBY_OTHER,
         "was put on standby by somebody else and stays there after the run"},
        {facts->maintenance && facts->standby == CAU_STANDBY_NO, "is in maintenance mode"},
        {!facts->storage_ok, "has degraded storage: it is not drained until that is repaired"},
        {facts->busy, "is busy with an installation, a script or a restart"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (all[i].applies) {
            run_say(run->request, "note: node %s %s", node->name, all[i].said);
        }
    }
}

/* A node that restarts stays away from the cluster until somebody starts it there. */
static void warn_boot(const struct run *run, const struct snapshot *snapshot,
                      const struct run_told *told)
{
    CAU_TEXT(nodes);
    const char *services = NULL;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const char *missing = wire_text(told[i].not_at_boot);
        if (*missing != '\0' && planned(run, snapshot->nodes[i].name) != CAU_NO_NODE) {
            cau_text_item(&nodes, ", ", "%s", snapshot->nodes[i].name);
            services = missing;
        }
    }
    if (services != NULL) {
        run_say(run->request,
                "note: %s: the cluster services do not start at boot (%s); after a restart by the "
                "run, Caucus starts them",
                nodes.data, services);
    }
}

/* ---- its services ---- */

/* What the plan would say; a run that was only asked for it prints that itself. */
static void warn_planned(const struct run *run, const struct snapshot *snapshot,
                         const struct snapshot_node *node, uint32_t index)
{
    char sentence[CAU_SENTENCE_MAX];
    const char *drain = cau_sentence_drain(&run->names, index, sentence);
    const struct service *dlm = services_dlm_on(&snapshot->services, node->name);
    uint8_t pause = run->plan.policy.pause;
    if (run->request->command->which != RUN_RUN || run->plan.mode == CAU_MODE_RECOVER) {
        return;
    }
    const struct drain_outlook *outlook = drains_find(&run->preflight.drains, node->name);
    if (outlook != NULL) {
        run_say(run->request, "note: node %s %s: %s", node->name, drain_consequence(outlook),
                outlook->verdict.message);
    }
    if (pause == CAU_PAUSE_NO_DRAIN && dlm != NULL && !guard_is_single(snapshot)) {
        run_say(run->request,
                "note: node %s cannot restart without a drain: dlm (%s) is active there, so it "
                "would be fenced; run without --force-pause-no-drain",
                node->name, dlm->name);
    }
    if (run->plan.mode != CAU_MODE_RUN) {
        return;
    }
    if (pause != CAU_PAUSE_AUTO && *drain != '\0') {
        run_say(run->request, "note: node %s: %s", node->name, drain);
    }
    if (node->facts.restart_needed) {
        run_say(run->request, "note: node %s restarts: an earlier update requires it", node->name);
    }
}

static void warn_failback(const struct run *run, const struct real_answer *answer)
{
    const struct cau_policy *policy = &run->plan.policy;
    STRV nodes = {0}, messages = {0};
    if (policy->failback != CAU_FAILBACK_NONE || policy->pause == CAU_PAUSE_NO_DRAIN ||
        run->request->command->which != RUN_RUN || run->plan.mode == CAU_MODE_RECOVER) {
        return;
    }
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer->snapshot.nodes[i];
        if (planned(run, node->name) != CAU_NO_NODE &&
            node->facts.roles + node->facts.roles_promoted > 0) {
            strv_add(&nodes, node->name);
        }
    }
    if (nodes.count > 0) {
        failback_predict(&messages, answer, &run->cluster, &nodes);
    }
    for (uint32_t i = 0; i < messages.count; i++) {
        run_say(run->request, "note: %s", messages.list[i]);
    }
}

void run_warn(const struct run *run, const struct real_answer *answer, const struct run_told *told)
{
    const struct run_request *request = run->request;
    const struct snapshot *snapshot = &answer->snapshot;
    warn_cluster(request, snapshot);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        uint32_t index = planned(run, snapshot->nodes[i].name);
        if (index != CAU_NO_NODE) {
            warn_node(run, &snapshot->nodes[i]);
            warn_planned(run, snapshot, &snapshot->nodes[i], index);
        }
    }
    if (told != NULL) {
        warn_boot(run, snapshot, told);
    }
    warn_failback(run, answer);
    warn_lock(request, snapshot);
    if (answer->ahead > CAU_LOCK_SKEW_MS || answer->ahead < -CAU_LOCK_SKEW_MS) {
        run_say(request,
                "note: the clocks of this machine and the cluster differ by more than a minute; "
                "the run cannot take the lock until they agree");
    }
}
