/* See shared_runs.h. */
#include "sim/study/shared_runs.h"

#include "core/util/owned.h"
#include "scenarios/format/write.h"

#include <inttypes.h>
#include <sys/param.h>

constexpr uint32_t RUNS_MAX = 32768;
constexpr uint32_t SLOTS = 8 * RUNS_MAX;

struct stored_run {
    uint64_t hash, number;
    struct result result;
};

/* A new run replaces the oldest one, and takes over its slot even if that is in use. A run that is
 * lost in either way is only simulated again. */
static struct store {
    uint64_t added;
    uint32_t slots[SLOTS]; /* indexes into `runs` */
    struct stored_run runs[RUNS_MAX];
} * store;

void sim_shared_runs_enable(void)
{
    store = store != nullptr ? store : xcalloc(1, sizeof *store);
}

/* Moves the limits out of a policy, to the end of `text`. Returns the lowest. */
static uint32_t extract_limits(struct cau_policy *policy, struct cau_text *text)
{
    uint32_t *const limits[] = {&policy->max_failed_nodes, &policy->max_lost_nodes,
                                &policy->max_retries_per_node, &policy->suspend_retries_per_node};
    uint32_t lowest = UINT32_MAX;
    for (size_t i = 0; i < ARRAY_SIZE(limits); i++) {
        cau_text_printf(text, "%" PRIu32 " ", *limits[i]);
        lowest = MIN(lowest, *limits[i]);
        *limits[i] = 0;
    }
    return lowest;
}

struct sim_run_key sim_run_key_of(const struct sim_sample *sample, const struct sim_cell *cell,
                                  const struct scenario *rates)
{
    struct scenario view = rates != nullptr ? *rates : *cell->scenario;
    struct scenario_coordinator only = view.coordinators[0];
    struct sim_run_key key = {.lowest_limit = UINT32_MAX};
    CAU_TEXT(limits);
    CAU_TEXT(rest);
    if (store == nullptr || cell->decider != nullptr || sample->courses || sample->explains ||
        sample->detailed > 0) {
        return key;
    }
    if (view.coordinator_count == 1) { /* several may have different limits, which then stay */
        extract_limits(&view.options.policy, &limits);
        key.lowest_limit = extract_limits(&only.options.policy, &limits);
        view.coordinators = &only;
    }
    cau_text_printf(&rest, "%" PRIu64 " %d", sample->seed, sample->engine);
    for (uint32_t i = 0; i < view.node_count; i++) { /* the estimate depends on limits and rates */
        cau_text_printf(&rest, " %" PRId64, cell->scenario->nodes[i].turn_ms);
    }
    for (uint32_t i = 0; i < sample->requirement_count; i++) {
        const struct sim_requirement *requirement = &sample->requirements[i];
        cau_text_say(&rest, requirement->event == SIM_EVENT_DOWN ? requirement->text : "");
    }
    CAU_OWNED char *written = scenario_write(&view);
    key.conditions = scenario_hash(scenario_hash(SCENARIO_HASH, written), rest.data) | 1;
    key.policy = scenario_hash(key.conditions, limits.data) | 1;
    return key;
}

static uint32_t *slot_of(uint64_t hash, uint64_t number)
{
    return &store->slots[((hash + number) * UINT64_C(0x9e3779b97f4a7c15) >> 32) % SLOTS];
}

static const struct result *find(uint64_t hash, uint64_t number)
{
    const struct stored_run *run = &store->runs[*slot_of(hash, number)];
    return run->hash == hash && run->number == number ? &run->result : nullptr;
}

const struct result *sim_shared_runs_find(const struct sim_run_key *key, uint64_t number)
{
    if (key->conditions == 0) {
        return nullptr;
    }
    const struct result *result = find(key->conditions, number);
    return result != nullptr && result->setbacks <= key->lowest_limit ? result
                                                                      : find(key->policy, number);
}

void sim_shared_runs_add(const struct sim_run_key *key, uint64_t number,
                         const struct result *result)
{
    if (key->conditions == 0 || sim_shared_runs_find(key, number) != nullptr) {
        return;
    }
    uint64_t hash = result->setbacks <= key->lowest_limit ? key->conditions : key->policy;
    uint32_t index = (uint32_t)(store->added++ % RUNS_MAX);
    store->runs[index] = (struct stored_run){hash, number, *result};
    *slot_of(hash, number) = index;
}
