/* See plan.h. */
#include "scenarios/format/plan.h"

#include "core/cli/calendar.h"
#include "core/driver/redact.h"
#include "scenarios/format/read.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum purpose { PURPOSE_RUN = 1, PURPOSE_ORCHESTRATOR };

/* SplitMix64's output function: every bit of x reaches every bit of the result. */
static uint64_t mix(uint64_t x)
{
    x = (x ^ x >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
    x = (x ^ x >> 27) * UINT64_C(0x94d049bb133111eb);
    return x ^ x >> 31;
}

/* 128 bits keyed by (seed, coordinator, purpose), in the form of a random UUID (version 4), so
 * never all zero: each half is mix(mix(mix(seed + c) + coordinator) + 4 * purpose + half), c the
 * golden ratio's bits. */
static struct cau_guid draw_guid(uint64_t seed, uint32_t coordinator, enum purpose purpose)
{
    uint64_t key = mix(mix(seed + UINT64_C(0x9e3779b97f4a7c15)) + coordinator);
    uint64_t hi = mix(key + 4 * (uint64_t)purpose), lo = mix(key + 4 * (uint64_t)purpose + 1);

    return (struct cau_guid){
        .hi = (hi & ~UINT64_C(0xf000)) | UINT64_C(0x4000),
        .lo = (lo & ~(UINT64_C(3) << 62)) | UINT64_C(2) << 62,
    };
}

static uint64_t hash_text(uint64_t hash, const char *text)
{
    return scenario_hash(hash, text) * UINT64_C(1099511628211); /* the NUL as well: it separates */
}

static uint64_t hash_table(uint64_t hash, const struct cau_table *table)
{
    for (uint32_t i = 0; i < table->count; i++) {
        hash = hash_text(hash_text(hash, table->pairs[i].name), table->pairs[i].value);
    }
    return hash_text(hash, "");
}

static uint64_t hash_option(uint64_t hash, const struct cau_options *options,
                            const struct cau_option *option)
{
    char buf[CAU_UNIT_MAX];
    struct cau_value value = cau_option_get(options, option, buf);

    hash = hash_text(hash, option->name);
    if (value.kind == CAU_VALUE_BOOL) {
        value.text = value.truth ? "true" : "false";
    } else if (value.kind == CAU_VALUE_NUMBER) {
        snprintf(buf, sizeof buf, "%.17g", value.number);
    }
    for (size_t n = 0; n < value.count && value.kind == CAU_VALUE_NAMES; n++) {
        hash = hash_text(hash, value.names[n]);
    }
    for (size_t n = 0; n < value.count && value.kind == CAU_VALUE_TABLES; n++) {
        hash = hash_table(hash, &value.tables[n]);
    }
    hash = hash_text(hash, value.text ? value.text : value.kind == CAU_VALUE_NUMBER ? buf : "");
    return hash;
}

/* The options of the service guard, and later ones, count only where they are not at their
 * defaults. */
static uint64_t hash_guard(uint64_t hash, const struct cau_options *options)
{
    static const char *const names[] = {"may_stop",        "elects_late",
                                        "recover_limit",   "stop_cluster_stack",
                                        "not_now_windows", "min_spare_votes",
                                        "min_instances",   "may_lose_writes",
                                        "security",        "cve",
                                        "advisory",        "package",
                                        "exclude_package"};
    struct cau_options usual;

    cau_options_init(&usual);
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        const struct cau_option *option = cau_option_find(names[i]);

        hash =
            cau_option_equal(options, &usual, option) ? hash : hash_option(hash, options, option);
    }
    cau_options_done(&usual);
    return hash;
}

/* What a run does is decided by the options of a run; that somebody is asked, or why, is not. The
 * options from `window` on count only in a run that uses them: digests of earlier versions stand in
 * clusters. */
static uint64_t digest(const struct cau_options *options)
{
    bool newer = options->window_count > 0 || options->policy.gates || options->policy.canary > 0;
    const struct cau_option *end = cau_option_find(newer ? "notify" : "window");
    uint64_t hash = SCENARIO_HASH;

    for (const struct cau_option *option = cau_option_table; option < end; option++) {
        if (option->sets == CAU_SET_RUN || option->type == CAU_OPTION_PAUSE) {
            hash = hash_option(hash, options, option);
        }
    }
    return hash_guard(hash, options);
}

/* Returns 32 bits of a hash, of which the lowest three are 001. */
static uint32_t fold(uint64_t hash)
{
    return (uint32_t)mix(hash) << 3 | 1u;
}

uint32_t scenario_selection_digest(const struct cau_options *options)
{
    static const char *const names[] = {"rollback",        "nodes",    "exclude",
                                        "cau_plugin_name", "security", "cve",
                                        "advisory",        "package",  "exclude_package"};
    uint64_t hash = SCENARIO_HASH;

    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        hash = hash_option(hash, options, cau_option_find(names[i]));
    }
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];

        for (const struct cau_pair *pair = table->pairs; pair < table->pairs + table->count;
             pair++) {
            bool selects = strcasecmp(pair->name, "LockWait") != 0 &&
                           strcasecmp(pair->name, "NeedRestart") != 0 &&
                           !cau_is_secret_name(pair->name);

            hash = selects ? hash_text(hash_text(hash, pair->name), pair->value) : hash;
        }
    }
    return fold(hash);
}

/* ---- nodes ------------------------------------------------------------------------------- */

static int by_name(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static void plan_nodes(struct scenario_plan *ret, const struct cau_options *options)
{
    const struct scenario *scenario = ret->scenario;
    uint32_t n = scenario->node_count;
    CAU_OWNED const char **sorted = xcalloc(n, sizeof *sorted);
    struct cau_plan_node *nodes = xcalloc(n, sizeof *nodes);
    CAU_AT_END(scn_index_done) struct scn_index index = scn_index_new(n);

    ret->nodes = nodes;
    ret->node_names = xcalloc(n, sizeof *ret->node_names);
    for (uint32_t i = 0; i < n; i++) {
        const struct scenario_node *node = &scenario->nodes[i];

        ret->node_names[i] = sorted[i] = node->name;
        scn_index_add(&index, node->name, i);
        nodes[i].name_digest = fold(scenario_hash(SCENARIO_HASH, node->name));
        nodes[i].order = CAU_UNORDERED;
        nodes[i].turn_ms = options->turn_ms;
        nodes[i].conflict_groups = node->conflict_groups;
        nodes[i].site_order = scn_place_of(options->site_order, options->site_order_count,
                                           scenario->sites[node->site].name);
        nodes[i].excluded = node->updating_suspended || options->only_node_count > 0;
    }
    qsort(sorted, n, sizeof *sorted, by_name);
    for (uint32_t i = 0; i < n; i++) {
        nodes[scn_index_find(&index, sorted[i])].name_rank = i;
    }
    for (uint32_t i = 0; i < options->node_order_count; i++) {
        nodes[scn_index_find(&index, options->node_order[i])].order = i;
    }
    for (uint32_t i = 0; i < options->only_node_count; i++) {
        uint32_t node = scn_index_find(&index, options->only_nodes[i]);

        nodes[node].excluded = scenario->nodes[node].updating_suspended;
    }
    for (uint32_t i = 0; i < options->exclude_count; i++) {
        nodes[scn_index_find(&index, options->exclude[i])].excluded = true;
    }
}

uint32_t scenario_tie_breaker(const struct scenario *scenario)
{
    uint32_t ret = CAU_NO_NODE;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        uint32_t place = scenario->nodes[i].tie_place;
        bool better = ret == CAU_NO_NODE;

        switch (scenario->tie) {
        case CAU_QUORUM_TIE_LOWEST:
            break;
        case CAU_QUORUM_TIE_HIGHEST:
            better = true;
            break;
        case CAU_QUORUM_TIE_LISTED:
            better = place > 0 && (better || place < scenario->nodes[ret].tie_place);
            break;
        }
        if (better && scenario->nodes[i].kind == CAU_KIND_MEMBER) {
            ret = i;
        }
    }
    return ret;
}

static void plan_votes(struct cau_plan *plan, const struct scenario *scenario)
{
    CAU_OWNED struct cau_quorum_node *nodes = xcalloc(scenario->node_count, sizeof *nodes);
    struct cau_quorum_rules rules;

    plan->tie_breaker = scenario_tie_breaker(scenario);
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        nodes[i].votes = scenario->nodes[i].votes;
        plan->votes_configured += nodes[i].votes;
    }
    plan->quorum = scenario->quorum;
    cau_quorum_init(&plan->quorum, nodes, scenario->node_count, &rules);
    plan->votes_configured += rules.device_votes;
}

/* ---- plug-ins and updates ---------------------------------------------------------------- */

static void plan_plugins(struct scenario_plan *ret, const struct cau_options *options)
{
    const struct scenario *scenario = ret->scenario;
    bool all = options->plugin_name_count == 0;
    uint32_t count = all ? scenario->plugin_count : options->plugin_name_count;

    ret->plugin_names = xcalloc(count, sizeof *ret->plugin_names);
    ret->plan.plugin_count = count;
    for (uint32_t i = 0; i < count; i++) {
        uint32_t times = 1, j = i;
        const char *name;

        if (!all) {
            for (j = 0; strcmp(scenario->plugins[j].name, options->plugin_names[i]) != 0; j++) {
            }
        }
        name = scenario->plugins[j].name;
        for (uint32_t k = 0; k < i; k++) {
            times += ret->plugin_of[k] == j;
        }
        ret->plugin_of[i] = j;
        ret->plan.plugins[i].live = scenario->plugins[j].live;
        ret->plugin_names[i] = times == 1 ? xstrdup(name) : xasprintf("%s (%u)", name, times);
    }
}

static int by_id(const void *a, const void *b)
{
    const struct scenario_plan_update *x = a, *y = b;

    return (x->id > y->id) - (x->id < y->id);
}

static int plan_updates(struct scenario_plan *ret, char **reterr_why)
{
    const struct scenario *scenario = ret->scenario;
    uint64_t rows = CAU_STEP_HEADROOM;

    ret->updates = xcalloc(scenario->update_count, sizeof *ret->updates);
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        const struct scenario_update *update = &scenario->updates[i];
        uint32_t nodes = update->node_count ? update->node_count : scenario->node_count;

        ret->updates[i] = (struct scenario_plan_update){scenario_update_id(update->id), i};
        for (uint32_t k = 0; k < ret->plan.plugin_count; k++) {
            rows += ret->plugin_of[k] == update->plugin ? nodes : 0;
        }
    }
    qsort(ret->updates, scenario->update_count, sizeof *ret->updates, by_id);
    for (uint32_t i = 1; i < scenario->update_count; i++) {
        if (ret->updates[i].id == ret->updates[i - 1].id) {
            *reterr_why = xasprintf("updates: \"%s\" and \"%s\" have the same 64-bit id",
                                    scenario->updates[ret->updates[i - 1].index].id,
                                    scenario->updates[ret->updates[i].index].id);
            return -EINVAL;
        }
    }
    ret->plan.max_updates_per_node = CAU_UPDATES_PER_NODE_DEFAULT;
    ret->plan.max_updates_total = rows < UINT32_MAX ? (uint32_t)rows : UINT32_MAX - 1;
    ret->plan.max_actions_per_step = 2 * CAU_UPDATES_PER_NODE_DEFAULT + 2 * CAU_STEP_HEADROOM;
    return 0;
}

static void update_texts(const struct cau_names *self, uint64_t id, const char **ret_name,
                         const char **ret_title, const char **ret_description)
{
    const struct scenario_plan *plan = self->data;
    struct scenario_plan_update key = {.id = id};
    const struct scenario_plan_update *found =
        bsearch(&key, plan->updates, plan->scenario->update_count, sizeof key, by_id);
    const struct scenario_update *update = found ? &plan->scenario->updates[found->index] : NULL;

    *ret_name = update ? update->id : "";
    *ret_title = update ? update->title : "";
    *ret_description = update ? update->description : "";
}

/* ---- the whole --------------------------------------------------------------------------- */

/* FNV-1a over the names in their order, ends included; never 0. */
uint32_t scenario_nodes_digest(const struct scenario *scenario)
{
    uint32_t hash = 2166136261u;

    for (uint32_t i = 0; i < scenario->node_count; i++) {
        for (const char *c = scenario->nodes[i].name;; c++) {
            hash = (hash ^ (unsigned char)*c) * 16777619u;
            if (*c == '\0') {
                break;
            }
        }
    }
    return hash != 0 ? hash : 1;
}

/* Has Pacemaker found no other place for it when its node alone was out? */
static bool is_placeless(const struct scenario *scenario, uint32_t role)
{
    uint32_t home = scenario->roles[role].node;

    for (uint32_t i = 0; !scenario->roles[role].clone && i < scenario->move_count; i++) {
        const struct scenario_move *move = &scenario->moves[i];
        uint32_t to = scenario->places[move->to].at[role];

        if (move->out_count == 1 && move->out[0] == home &&
            scenario->places[move->from].at[role] == home) {
            return to == CAU_NO_NODE || to == home;
        }
    }
    return false;
}

/* The roles that have no other place, by the node they are on. */
static void plan_stuck(struct scenario_plan *ret)
{
    const struct scenario *scenario = ret->scenario;

    ret->stuck = xcalloc(scenario->node_count + 1, sizeof *ret->stuck);
    for (uint32_t i = 0; i < scenario->role_count; i++) {
        const struct scenario_role *role = &scenario->roles[i];
        char **list = &ret->stuck[role->node];

        if (!role->movable || is_placeless(scenario, i)) {
            cau_replace(list, *list ? xasprintf("%s, %s", *list, role->name) : xstrdup(role->name));
        }
    }
}

int scenario_plan_windows(struct cau_plan *plan, const struct cau_options *options, cau_msec after,
                          char **reterr_why)
{
    char moment[CAU_MOMENT_MAX];

    plan->window_count = cau_calendar_windows(options->windows, options->window_count, after,
                                              plan->windows, CAU_WINDOWS_MAX);
    if (plan->window_count > 0 || options->window_count == 0) {
        return 0;
    }
    *reterr_why =
        xasprintf("window: no window opens after the start of the run, %s",
                  cau_calendar_say(options->windows, options->window_count, after, moment));
    return -EINVAL;
}

cau_msec scenario_longest_move(const struct scenario *scenario)
{
    sim_nsec longest = 0;

    for (uint32_t i = 0; i < scenario->role_count; i++) {
        sim_nsec one = scenario_role_timeout(&scenario->roles[i]);

        longest = one > longest ? one : longest;
    }
    return (longest + 999999) / 1000000;
}

static void plan_rest(struct scenario_plan *ret, const struct scenario_coordinator *coordinator,
                      const struct cau_options *options, uint64_t seed)
{
    const struct scenario *scenario = ret->scenario;
    uint32_t self = (uint32_t)(coordinator - scenario->coordinators), root = self;
    struct cau_plan *plan = &ret->plan;

    while (scenario->coordinators[root].resumes) {
        root = scenario->coordinators[root].predecessor;
    }
    plan->run = draw_guid(seed, self, PURPOSE_RUN);
    plan->orchestrator = draw_guid(seed, root, PURPOSE_ORCHESTRATOR);
    plan->nodes_digest = scenario_nodes_digest(scenario);
    plan->policy = options->policy;
    plan->policy.restart = (uint8_t)cau_options_restart(options, scenario->enable_soft_reboot);
    plan->nodes = ret->nodes;
    plan->node_count = scenario->node_count;
    plan->mode = options->what_if          ? CAU_MODE_WHAT_IF
                 : options->force_recovery ? CAU_MODE_RECOVER
                                           : CAU_MODE_RUN;
    plan->takeover = coordinator->takeover;
    plan->lock_settle_ms = (scenario->lock_settle + 999999) / 1000000;
    plan->lock_heartbeat_ms = CAU_LOCK_HEARTBEAT_MS;
    plan->lock_expiry_ms = CAU_LOCK_EXPIRY_MS;
    plan->lock_skew_ms = CAU_LOCK_SKEW_MS;
    ret->names = (struct cau_names){
        .cluster = scenario->cluster,
        .nodes = ret->node_names,
        .plugins = (const char *const *)ret->plugin_names,
        .stuck = (const char *const *)ret->stuck,
        .services = ret->service_names,
        .service_count = scenario_service_names(scenario, ret->service_names),
        .pause = options->policy.pause,
        .node_count = scenario->node_count,
        .plugin_count = plan->plugin_count,
        .update = update_texts,
        .data = ret,
    };
}

static int make(struct scenario_plan *ret, const struct scenario *scenario, uint32_t coordinator,
                uint64_t seed, bool with_digest, char **reterr_why)
{
    const struct scenario_coordinator *one = &scenario->coordinators[coordinator];
    struct cau_options options = one->options; /* borrows the texts */

    *reterr_why = NULL;
    memset(ret, 0, sizeof *ret);
    ret->scenario = scenario;
    if (cau_options_fit(&options, scenario->node_count, reterr_why) < 0 ||
        scn_check_options(scenario, &options, reterr_why) < 0) {
        return -EINVAL;
    }
    plan_plugins(ret, &options);
    if (plan_updates(ret, reterr_why) < 0 ||
        scenario_plan_windows(&ret->plan, &options, scenario->start_ms, reterr_why) < 0) {
        scenario_plan_done(ret);
        return -EINVAL;
    }
    plan_nodes(ret, &options);
    plan_votes(&ret->plan, scenario);
    plan_stuck(ret);
    ret->service_names =
        xcalloc(scenario_service_names(scenario, NULL) + 1, sizeof *ret->service_names);
    ret->plan.policy_digest = with_digest ? digest(&options) : 0;
    cau_options_fit_limits(&options, scenario_longest_move(scenario));
    plan_rest(ret, one, &options, seed);
    return 0;
}

int scenario_plan_init(struct scenario_plan *ret, const struct scenario *scenario,
                       uint32_t coordinator, uint64_t seed, char **reterr_why)
{
    return make(ret, scenario, coordinator, seed, true, reterr_why);
}

int scenario_plan_init_quiet(struct scenario_plan *ret, const struct scenario *scenario,
                             uint32_t coordinator, uint64_t seed, char **reterr_why)
{
    bool compared =
        scenario->coordinator_count > 1 || scenario->coordinators[0].options.window_count > 0;

    return make(ret, scenario, coordinator, seed, compared, reterr_why);
}

void scenario_plan_done(struct scenario_plan *plan)
{
    for (uint32_t i = 0; plan->plugin_names && i < plan->plan.plugin_count; i++) {
        free(plan->plugin_names[i]);
    }
    free(plan->plugin_names);
    for (uint32_t i = 0; plan->stuck && i < plan->plan.node_count; i++) {
        free(plan->stuck[i]);
    }
    free(plan->stuck);
    free(plan->nodes);
    free(plan->node_names);
    free(plan->service_names);
    free(plan->updates);
    memset(plan, 0, sizeof *plan);
}
