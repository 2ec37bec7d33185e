/* The items of the live cluster, for `caucus status`. */
#include "core/conditions.h"
#include "core/services/evidence.h"
#include "real-backend/coordinator/services/copies.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/continuation/liveness.h"
#include "real-backend/run/downtime/service_tracker.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/live.h"

#include <sys/param.h>

void run_list_replicated(struct strv *ret, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        if (service->kind != SERVICE_PLAIN && service->configured > 1) {
            strv_add(ret, service->name);
        }
    }
}

bool run_has_recovered(const struct snapshot *snapshot, const struct cau_options *options,
                       const struct service *service, const char *node)
{
    const struct service_instance *own = service_instance_on(service, node);
    RUN_GUARD guard;
    run_guard_init(&guard, snapshot, NULL, options);
    const struct cau_failures failures = guard_failures(service, node);
    uint8_t state = own != NULL ? guard_describe_instance(&guard.guard, service, own) : 0;
    return cau_evidence_failure(&guard.guard.rows[service - snapshot->services.list], state,
                                &failures, run_now()) == CAU_FAILURE_NONE;
}

/* A marked node must also run the service again. */
static bool has_recovered(const struct snapshot *snapshot, const struct cau_options *options,
                          const char *name, const char *node)
{
    const struct service *service = services_find(&snapshot->services, name);
    return service != NULL && service_instance_on(service, node) != NULL &&
           run_has_recovered(snapshot, options, service, node);
}

void run_add_fail_counts(struct cau_standing *standing, const struct snapshot *snapshot,
                         const struct marks *marks, const struct cau_options *options)
{
    STRV pairs = {0};
    strv_split(&pairs, snapshot != NULL ? wire_text(snapshot->fail_counts) : "", " ");
    for (uint32_t i = 0; i < pairs.count; i++) {
        char *node = pairs.list[i];
        const char *service = strsep(&node, "@");
        if (node != NULL && marks_find(marks, node) != NULL &&
            !has_recovered(snapshot, options, service, node)) {
            cau_standing_add_fail_count(standing, service, node);
        }
    }
}

static void add_ban(struct cau_standing *standing, const struct guard *guard, uint32_t node,
                    uint32_t index)
{
    const struct snapshot *snapshot = guard->snapshot;
    const char *service = snapshot->services.list[index].name, *host = snapshot->nodes[node].name;
    const struct cau_copy_record *record = guard_copy(guard, node, index);
    const struct ban *ban = bans_find(&snapshot->bans, service, host);
    bool has_primary = guard->rows[index].planned.promoted > 0;
    if (ban == NULL || !cau_ban_is_in_force((uint8_t)ban->kind)) {
        /* It may need a ban that nobody can write without quorum or a coordinator. */
        if (cau_ban_is_in_force(record->ban) && !has_primary &&
            snapshot->nodes[node].facts.standby == CAU_STANDBY_OURS) {
            cau_standing_add_ban(standing, service, host, "", "");
        }
        return;
    }
    bool needs_rebuild = record->wait >= CAU_BAN_WAIT_REBUILD;
    bool must_start = needs_rebuild && ban->kind == CAU_BAN_INSTANCE && !ban->is_legacy;
    struct cau_banned_copy *copy = cau_standing_add_ban(
        standing, service, host, ban->id, must_start ? ban_promoted_role(&snapshot->cib) : "");
    copy->since = ban->outdated_at;
    copy->has_primary = has_primary;
    copy->needs_rebuild = needs_rebuild;
    copy->lacks_log = record->wait == CAU_BAN_WAIT_CLONE;
    copy->is_promoted = (guard_instance(guard, node, index) & CAU_INSTANCE_PROMOTED) != 0;
}

void run_add_bans(struct cau_standing *standing, const struct snapshot *snapshot,
                  const struct guard_rules *reports)
{
    CAU_AT_END(copy_tracker_clear) struct copy_tracker copies = {0};
    const struct guard_rules rules = {
        .copies = &copies, .replication = reports->replication, .ctx = reports->ctx};
    CAU_AT_END(guard_clear) struct guard guard;
    guard_init(&guard, &rules, snapshot);
    copy_tracker_judge(&copies, &guard, run_now());
    for (uint32_t i = 0; i < snapshot->services.count; i++) {
        for (uint32_t node = 0; guard.rows[i].promotable && node < snapshot->node_count; node++) {
            add_ban(standing, &guard, node, i);
        }
    }
}

cJSON *run_newest_result(const struct snapshot *snapshot, const struct run_told *told,
                         const char *run_id)
{
    cJSON *newest = NULL;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        for (uint32_t k = 0; k < told[i].notes.count; k++) {
            const struct wire_pair *file = &told[i].notes.list[k];
            cJSON *result = streq(file->name, RUN_RESULT_FILE) ? cJSON_Parse(file->value) : NULL;
            bool newer = strcmp(json_get_string(result, "Timestamp", ""),
                                json_get_string(newest, "Timestamp", "")) > 0 &&
                         (run_id == NULL || streq(json_get_string(result, "RunId", NULL), run_id));
            cJSON_Delete(newer ? newest : result);
            newest = newer ? result : newest;
        }
    }
    return newest;
}

cJSON *run_last_result(const struct snapshot *snapshot, const struct run_told *told)
{
    struct cau_rest rest;
    cJSON *result =
        run_lock_is_run(&snapshot->lock) ? NULL : run_newest_result(snapshot, told, NULL);
    if (run_rests(snapshot, &rest) &&
        streq(json_get_string(result, "RunId", NULL), cau_word_guid(rest.run, (char[37]){0}))) {
        cJSON_Delete(result);
        return NULL;
    }
    return result;
}

void run_list_unfinished(struct strv *ret, const cJSON *last_result, const cJSON *past)
{
    JSON_FOR_EACH (node, json_get_array(last_result, "Unfinished")) {
        if (past_node(past, wire_text(cJSON_GetStringValue(node))) != NULL) { /* still a member */
            strv_add(ret, node->valuestring);
        }
    }
}

/* ---- how it stands ---- */

/* Sets the facts about a change of primary that has no proof [SPEC 9.25]. One that a coordinator
 * still waits for counts too, since nothing more is known. Returns whether there is one. */
static bool add_unproven_changes(struct cau_node_facts *facts, const struct snapshot *snapshot,
                                 const struct run_told *told, const struct cau_options *options)
{
    CAU_AT_END(copy_tracker_clear) struct copy_tracker copies = {0};
    RUN_GUARD guard;
    run_guard_init(&guard, snapshot, told, options);
    guard.rules.copies = &copies;
    copy_tracker_judge(&copies, &guard.guard, run_now());
    bool found = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        facts[i] = snapshot->nodes[i].facts;
        guard_copies_add_facts(&guard.guard, i, &facts[i]);
        facts[i].unproven_change = MAX(facts[i].unproven_change, facts[i].awaits_proof);
        found |= facts[i].unproven_change != 0;
    }
    return found;
}

static void add_nodes(struct cau_standing *standing, const struct snapshot *snapshot,
                      const struct cau_node_facts *all_facts, const struct run_told *told,
                      const struct marks *marks, const cJSON *past)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        struct cau_node_facts facts = all_facts[i];
        facts.reachable = told[i].answered || told[i].is_up_outside;
        bool marked = marks_find(marks, node->name) != NULL;
        bool locked_out = json_get_bool(past_node(past, node->name), "LockedOut");
        cau_standing_add_node(standing, node->name,
                              cau_conditions_of(&facts, snapshot->maintenance, marked) |
                                  (locked_out ? CAU_CONDITION_LOCKED_OUT : 0u));
    }
}

static void add_connection_errors(struct cau_items *items, const struct snapshot *snapshot,
                                  const struct run_told *told)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (told[i].failure != NULL) {
            CAU_ADD(items, CAU_ITEM_CONNECTION_ERROR, .node = snapshot->nodes[i].name,
                    .detail = told[i].failure);
        }
    }
}

/* Maintenance mode also makes services unmanaged, but has an item of its own. */
static void add_unmanaged(struct cau_items *items, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count && !snapshot->maintenance; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        STRV names = {0};
        for (uint32_t k = 0; k < snapshot->services.count && !node->facts.maintenance; k++) {
            const struct service *service = &snapshot->services.list[k];
            const struct service_instance *own = service_instance_on(service, node->name);
            if (service->guarded && own != NULL && !own->managed && !own->blocked) {
                strv_add(&names, service->name);
            }
        }
        if (names.count > 0) {
            CAU_ADD(items, CAU_ITEM_UNMANAGED, .node = node->name, .services = &names);
        }
    }
}

static cau_msec no_clock_offset(void *ctx, const char *node)
{
    (void)ctx;
    (void)node;
    return 0;
}

static bool none_may_stop(void *ctx, const struct service *service)
{
    (void)ctx;
    (void)service;
    return false;
}

/* Judges the services as a run does, by a log of this one snapshot. */
static void add_services(struct cau_standing *standing, const struct real_answer *answer,
                         const struct run_told *told, const struct cau_options *options)
{
    CAU_AT_END(cau_sink_memory_done) struct cau_sink_memory log;
    cau_sink_memory_init(&log);
    CAU_AT_END(service_tracker_clear)
    struct service_tracker tracker = {
        .sink = &log.sink, .clock_ahead = no_clock_offset, .may_stop = none_may_stop};
    RUN_GUARD guard;
    run_guard_init(&guard, &answer->snapshot, told, options);
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        tracker.storage_degraded |= *wire_text(told[i].storage) != '\0';
    }
    cau_msec now = run_now();
    service_tracker_update(&tracker, &guard.guard, now, now);
    STRV replicated = {0};
    run_list_replicated(&replicated, &answer->snapshot);
    cau_standing_read_services(standing, wire_text(log.data), CAU_NEVER, &replicated);
}

/* ---- what to do ---- */

/* Any other run, and so any repair by Caucus, would be refused now. */
static void advise_on_run(struct cau_items *items, const struct snapshot *snapshot)
{
    enum run_liveness liveness = run_find_liveness(snapshot);
    CAU_OWNED char *directory = run_live_find(cau_word_guid(snapshot->lock.owner, (char[37]){0}));
    cau_replace(&items->run, xasprintf("caucus continue %s", items->cluster));
    if (directory != NULL) { /* it has all options */
        cau_replace(&items->same, NULL);
    }
    if (liveness < RUN_DEAD && run_read_progress(snapshot).is_paused) {
        CAU_ADD(items, CAU_ADVICE_CONTINUE, 0);
    } else if (run_holder_is_role(snapshot)) { /* it continues its own runs */
        if (liveness == RUN_SILENT) {
            CAU_ADD(items, CAU_ADVICE_RESUME,
                    .condition = "if the role does not continue the run, ");
        }
    } else if (liveness != RUN_ALIVE) {
        CAU_ADD(items, CAU_ADVICE_RESUME,
                .condition =
                    liveness == RUN_UNKNOWN ? "wait; if the coordinator has died, " : NULL);
    }
}

/* A node that is down would count against max_failed_nodes again. */
static void advise_on_lost_nodes(struct cau_items *items, const struct snapshot *snapshot,
                                 const struct cau_standing *standing)
{
    STRV down = cau_standing_nodes_with(standing, CAU_CONDITION_DOWN);
    bool has_spare_vote = false;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        has_spare_vote |=
            snapshot->nodes[i].facts.member && run_can_be_missed(snapshot, &snapshot->nodes[i]);
    }
    CAU_OWNED char *names = strv_join(&down, ",");
    CAU_TEXT(flag);
    cau_text_flag(&flag, "--exclude", names);
    if (down.count > 0 && has_spare_vote) {
        CAU_ADD(items, CAU_ADVICE_RUN_WITHOUT, .nodes = &down, .extra = flag.data + 1);
    }
}

static void add_owed_work(struct cau_items *items, const struct snapshot *snapshot)
{
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (snapshot->nodes[i].facts.restart_needed) {
            CAU_ADD(items, CAU_ITEM_RESTART_OWED, .node = snapshot->nodes[i].name);
        }
        if (snapshot->nodes[i].facts.standby == CAU_STANDBY_OURS) {
            CAU_ADD(items, CAU_ITEM_RESUME_OWED, .node = snapshot->nodes[i].name);
        }
    }
}

static void advise_on_next_run(struct cau_items *ret, const struct run_request *request,
                               const struct snapshot *snapshot, const struct run_told *told,
                               const struct marks *marks, const cJSON *last_result,
                               const cJSON *past, const struct cau_standing *standing)
{
    struct cau_rest rest;
    if (run_rests(snapshot, &rest) && !past_is_unfinished_beside(past, rest.run)) {
        JSON_OWNED *continues = continues_find(snapshot, told);
        if (!json_get_bool(continues, "ByRole") && !rest.handed_over) {
            cau_replace(&ret->run, xasprintf("caucus continue %s", ret->cluster));
            CAU_ADD(ret, CAU_ADVICE_RESUME,
                    .condition = json_get_bool(continues, "NoWait")
                                     ? "in that window, "
                                     : "if its coordinator is no longer waiting, ");
        }
        return;
    }
    if (snapshot->lock.phase != CAU_LOCK_FREE) {
        return; /* a new run would be refused */
    }
    marks_advise(ret, marks, request, past);
    failing_advise(ret, past, marks);
    STRV owing =
        cau_standing_nodes_with(standing, CAU_CONDITION_SUSPENDED | CAU_CONDITION_RESTART_NEEDED);
    run_list_unfinished(&owing, last_result, past);
    bool is_unfinished =
        cJSON_IsFalse(json_get(past, "Finished")) && json_count(json_get(past, "Former")) == 0 &&
        cau_items_find(ret, CAU_ITEM_FAILING_SINCE_UPDATE) == NULL; /* those have their own steps */
    if (marks->count == 0 && (owing.count > 0 || standing->ban_count > 0 || is_unfinished)) {
        CAU_ADD(ret, CAU_ADVICE_RUN_AGAIN,
                .condition = cau_items_have_steps(ret) ? "after that, " : NULL);
    }
    if (marks->count == 0 && is_unfinished) {
        advise_on_lost_nodes(ret, snapshot, standing);
    }
    if (run_rests(snapshot, NULL)) {
        CAU_ADD(ret, CAU_ADVICE_CONTINUE_WAITING, 0);
    }
}

void run_items_of_cluster(struct cau_items *ret, const struct run_request *request,
                          const struct real_answer *answer, const struct run_told *told,
                          const struct marks *marks, const cJSON *last_result, const cJSON *past)
{
    const struct snapshot *snapshot = &answer->snapshot;
    bool running = run_lock_is_run(&snapshot->lock);
    *ret = (struct cau_items){.is_patroni = snapshot->kind == KIND_PATRONI};
    CAU_OWNED struct cau_node_facts *facts = xcalloc(snapshot->node_count + 1, sizeof *facts);
    if (add_unproven_changes(facts, snapshot, told, &request->options)) {
        CAU_ADD(ret, CAU_ITEM_LOST_WRITES, .detail = cau_sentence_note(CAU_NOTE_LAGGING_PROMOTED));
    }
    JSON_FOR_EACH (line, json_get_array(last_result, "Cause")) {
        CAU_ADD(ret, CAU_ITEM_LAST_CAUSE, .detail = cJSON_GetStringValue(line));
    }
    failing_add_items(ret, running ? NULL : past);
    bool seems_well = cau_items_find(ret, CAU_ITEM_FAILING_SINCE_UPDATE) == NULL;
    CAU_STANDING standing = {.observed = seems_well, /* else the item Healthy would be added */
                             .no_quorum = !snapshot->observer.quorate,
                             .no_witness = snapshot->has_qdevice && snapshot->votes.witness == 0};
    /* A run marks each node in its turn. */
    add_nodes(&standing, snapshot, facts, told, running ? NULL : marks, past);
    add_services(&standing, answer, told, &request->options);
    run_add_fail_counts(&standing, snapshot, marks, &request->options);
    RUN_GUARD guard;
    run_guard_init(&guard, snapshot, told, &request->options);
    run_add_bans(&standing, snapshot, &guard.rules);
    cau_items_add_state(ret, &standing);
    add_connection_errors(ret, snapshot, told);
    add_unmanaged(ret, snapshot);
    marks_add_items(ret, marks);
    patched_add_items(ret, past);
    add_owed_work(ret, snapshot);

    run_set_advice_commands(ret, request, past_last_options(past), false);
    if (running) {
        cau_items_add_urgent_steps(ret, &standing);
        advise_on_run(ret, snapshot);
        return;
    }
    cau_items_add_repairs(ret, &standing);
    advise_on_next_run(ret, request, snapshot, told, marks, last_result, past, &standing);
}
