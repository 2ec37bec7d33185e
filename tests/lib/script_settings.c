/* What a script can set: the policy, the plan, facts of nodes, and the puppet's behaviour. */
#include "tests/lib/script.h"

#include "core/driver/words.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct setting {
    const char *name;
    size_t offset, size;
    size_t stride; /* from one node to the next; 0: of the whole cluster */
    const struct cau_words *words;
};

#define SIZE_OF(path) sizeof(((struct script_world *)NULL)->path)
#define ROW(name, path, stride, words)                                                             \
    {name, offsetof(struct script_world, path), SIZE_OF(path), stride, words},
#define OWN(name)         ROW(#name, name, 0, NULL)
#define PUPPET(name)      ROW(#name, puppet.name, 0, NULL)
#define PLAN(name, words) ROW(#name, puppet.plan.name, 0, words)
#define PLAN_NODE(name)   ROW(#name, puppet.plan_nodes[0].name, sizeof(struct cau_plan_node), NULL)
#define FACT(name, words) ROW(#name, puppet.facts[0].name, sizeof(struct cau_node_facts), words)
#define UPDATE(name)                                                                               \
    ROW("update." #name, puppet.updates[0][0].name, SIZE_OF(puppet.updates[0]), NULL)              \
    ROW("update2." #name, puppet.updates[0][1].name, SIZE_OF(puppet.updates[0]), NULL)

static const struct cau_words evidence_words = {
    "evidence", (const char *const[]){"Failed", "Pending", "Untried", "Good"}, 4};
static const struct cau_words suspects_words = {
    "state of suspects", (const char *const[]){"Installed", "Replaced", "Undone", "Mixed"}, 4};

/* clang-format off */
static const struct setting settings[] = {
#define WORDS_SWITCH(name)          NULL
#define WORDS_COUNT(name)           NULL
#define WORDS_DURATION(name)        NULL
#define WORDS_CHOICE(name)          &cau_words_##name
#define MEMBER(type, name, journal) ROW(#name, puppet.plan.policy.name, 0, WORDS_##type(name))
#include "core/options.def"
    PLAN(mode, &cau_words_mode) PLAN(takeover, &cau_words_takeover) PLAN(plugin_count, NULL)
    PLAN(policy_digest, NULL) PLAN(nodes_digest, NULL) PLAN(votes_configured, NULL)
    PLAN(max_updates_per_node, NULL) PLAN(max_updates_total, NULL) PLAN(lock_expiry_ms, NULL)
    PLAN(selection_digest, NULL) PLAN(dead_stamp, NULL) PLAN_NODE(name_digest)
    ROW("live", puppet.plan.plugins[0].live, 0, NULL)
    PLAN_NODE(turn_ms) PLAN_NODE(order) PLAN_NODE(site_order) PLAN_NODE(conflict_groups)
    PLAN_NODE(excluded) PLAN_NODE(coordinates)
    FACT(boot_id, NULL) FACT(roles, NULL) FACT(roles_promoted, NULL) FACT(roles_away, NULL)
    FACT(feature_set, NULL) FACT(role_fixed, NULL) FACT(service_down, NULL)
    FACT(service_short, NULL) FACT(replica_short, NULL) FACT(service_failed, NULL)
    FACT(service_waiting, NULL) FACT(service_monitored, NULL) FACT(monitor_ms, NULL)
    FACT(replicas, NULL) FACT(replica_service, NULL) FACT(replica_monitor_s, NULL)
    FACT(replica_rank, NULL) FACT(votes, NULL) FACT(kind, &cau_words_node_kind)
    FACT(standby, &cau_words_standby) FACT(reachable, NULL) FACT(member, NULL) FACT(clean, NULL)
    FACT(startup_done, NULL) FACT(storage_ok, NULL) FACT(maintenance, NULL)
    FACT(restart_needed, NULL) FACT(kernel_failed, NULL) FACT(busy, NULL) FACT(electing, NULL)
    FACT(inhibited, NULL) FACT(follows_shutdown, NULL)
    FACT(lacks, &cau_words_reason) FACT(lacks_service, NULL) FACT(refusal, &cau_words_reason)
    FACT(daemons, &cau_words_reason)
    FACT(refusal_service, NULL) FACT(banned_copy, NULL) FACT(ban_due, NULL)
    FACT(ban_wanted, &cau_words_ban) FACT(ban_wait, NULL) FACT(awaits_primary, NULL)
    FACT(awaits_proof, NULL) FACT(unproven_change, NULL) FACT(unprotected, NULL)
    FACT(sbd_lost, NULL)
    FACT(still_behind, NULL) FACT(mark, &cau_words_reason) FACT(mark_service, NULL)
    FACT(mark_checks, NULL) FACT(suspects, &suspects_words) FACT(evidence, &evidence_words)
    FACT(evidence_service, NULL) FACT(instance_lost, NULL) FACT(old_kernel, NULL)
    FACT(shut_down, NULL) FACT(services, NULL) FACT(monitor_failed, NULL)
    FACT(also_failed, NULL) FACT(second_failed_at, NULL) FACT(third_failed_at, NULL)
    FACT(monitor_failed_at, NULL) FACT(still_down, NULL) FACT(change, &cau_words_reason)
    FACT(changed_service, NULL) FACT(mark_by_monitor, NULL) FACT(mark_deleted, NULL)
    FACT(mark_doubtful, NULL) FACT(monitor_repeated, NULL) FACT(failing_service, NULL)
    FACT(failing_at, NULL)
    FACT(fix_installed, NULL) FACT(migration_failed, NULL) FACT(migration_may_fail, NULL)
    UPDATE(id) UPDATE(plugin) UPDATE(restart) UPDATE(stack) UPDATE(fails) UPDATE(returns)
    UPDATE(after) UPDATE(brings) UPDATE(installed) UPDATE(suspect) UPDATE(fixes)
    UPDATE(retry)
    PUPPET(observers_differ) PUPPET(silent) PUPPET(not_idle) PUPPET(maintenance)
    PUPPET(store_refuses) PUPPET(copies_lag) PUPPET(remembers) PUPPET(leaves_out) PUPPET(restart_ms)
    PUPPET(view_age_ms) PUPPET(partial_views) PUPPET(no_effects) PUPPET(unheard)
    PUPPET(refused_service) PUPPET(progress_size) PUPPET(service_down) PUPPET(electing)
    ROW("why", puppet.why, 0, &cau_words_reason)
    ROW("refusal", puppet.refusal, 0, &cau_words_reason)
    ROW("answer", answer, 0, &cau_words_result)
    OWN(takes) OWN(latency) OWN(runs) OWN(no_spare)
    OWN(show_lock) OWN(show_looks) OWN(show_states) OWN(show_updates) OWN(show_details)
    OWN(show_retries) OWN(show_spare) OWN(show_account)
};
/* clang-format on */

void script_fail(const char *word, const char *expected)
{
    fprintf(stderr, "script: %s: expected %s\n", word, expected);
    exit(64);
}

int64_t script_number(const char *text)
{
    static const struct {
        const char *name;
        int64_t factor;
    } units[] = {{"", 1}, {"ms", 1}, {"s", 1000}, {"m", 60000}, {"h", 3600000}};
    char *unit;
    int64_t number = strtoll(text, &unit, 10);
    for (size_t i = 0; unit != text && i < sizeof units / sizeof units[0]; i++) {
        if (strcmp(unit, units[i].name) == 0) {
            return number * units[i].factor;
        }
    }
    script_fail(text, "a number, or a duration in ms, s, m or h");
}

static void store(char *at, size_t size, int64_t value)
{
    uint8_t byte = (uint8_t)value;
    uint16_t half = (uint16_t)value;
    uint32_t word = (uint32_t)value;
    const void *by_size[] = {[1] = &byte, [2] = &half, [4] = &word, [8] = &value};
    memcpy(at, by_size[size], size);
}

/* A duration's "_ms" may be left out. */
static const struct setting *find(const char *name, size_t size, bool of_node)
{
    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        const char *known = settings[i].name;
        if ((settings[i].stride != 0) == of_node && strncmp(known, name, size) == 0 &&
            (known[size] == '\0' || strcmp(known + size, "_ms") == 0)) {
            return &settings[i];
        }
    }
    return NULL;
}

bool script_set(struct script_world *world, const char *word)
{
    uint32_t first = 0, count = 1;
    const char *name = word;
    if (strncmp(word, "all.", 4) == 0) {
        count = world->puppet.plan.node_count;
        name += 4;
    } else if (word[0] == 'n' && word[1] >= '0' && word[1] <= '9' && word[2] == '.') {
        first = (uint32_t)(word[1] - '0');
        name += 3;
    }
    size_t size = strcspn(name, "=");
    const struct setting *setting = find(name, size, name != word);
    if (setting == NULL) {
        return false;
    }
    const char *text = name[size] == '=' ? name + size + 1 : "1";
    int64_t value = setting->words != NULL      ? cau_word_value(setting->words, text)
                    : strcmp(text, "auto") == 0 ? (int64_t)CAU_CANARY_AUTO
                                                : script_number(text);
    if (setting->words != NULL && value < 0) {
        script_fail(word, setting->words->what);
    }
    for (uint32_t i = first; i < first + count; i++) {
        store((char *)world + setting->offset + i * setting->stride, setting->size, value);
    }
    return true;
}
