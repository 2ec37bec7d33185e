/* See agents.h. */
#include "core/services/agents.h"

#include <stddef.h>
#include <string.h>

static const struct agent {
    const char *type;
    enum cau_evidence evidence;
    uint32_t traits;
    struct cau_client_recovery recovery;
} table[] = {
#define MEASURED(type, software, driver, traits, text) {type, CAU_EVIDENCE_MEASURED, traits, {0}},
#define AGENT(type, software, evidence, traits, text)  {type, CAU_EVIDENCE_##evidence, traits, {0}},

#define RECOVERY(type, software, seconds, cause) {type, CAU_EVIDENCE_NONE, 0, {seconds, cause}},
#include "core/services/agents.def"
#undef MEASURED
#undef AGENT
#undef RECOVERY
};

static const char *const stateless[] = {
#define STATELESS(purpose, types) types,
#include "core/services/stateless.def"
#undef STATELESS
};

/* To Pacemaker, the systemd units NAME and NAME.service are the same. */
static size_t length_without_suffix(const char *type, size_t length)
{
    static const char suffix[] = ".service";
    const size_t size = sizeof suffix - 1;
    return length > size && memcmp(type + length - size, suffix, size) == 0 ? length - size
                                                                            : length;
}

static bool lists_type(const char *agents, const char *type)
{
    size_t size = length_without_suffix(type, strlen(type));
    bool has_provider = memchr(type, ':', size) != NULL;
    for (const char *start = agents, *at = agents;; at++) {
        bool ends = *at == ' ' || *at == '\0';
        if (ends && length_without_suffix(start, (size_t)(at - start)) == size &&
            memcmp(start, type, size) == 0) {
            return true;
        }
        if (*at == '\0') {
            return false;
        }
        if (ends || (*at == ':' && !has_provider)) {
            start = at + 1;
        }
    }
}

enum cau_evidence cau_agent_evidence(const char *agents)
{
    enum cau_evidence best = CAU_EVIDENCE_NONE;
    for (size_t i = 0; i < sizeof table / sizeof *table; i++) {
        if (table[i].evidence > best && lists_type(agents, table[i].type)) {
            best = table[i].evidence;
        }
    }
    return best;
}

bool cau_agent_has(const char *agents, enum cau_agent_trait trait)
{
    for (size_t i = 0; i < sizeof table / sizeof *table; i++) {
        if ((table[i].traits & (uint32_t)trait) != 0 && lists_type(agents, table[i].type)) {
            return true;
        }
    }
    return false;
}

bool cau_agent_guarantees_sync(const char *agents, bool is_measured)
{
    enum cau_evidence evidence = cau_agent_evidence(agents);
    return (evidence == CAU_EVIDENCE_SCORE || evidence == CAU_EVIDENCE_STORAGE) &&
           !(is_measured && cau_agent_has(agents, CAU_AGENT_STAND_IN));
}

enum cau_evidence cau_clone_evidence(const char *agents, bool promotable)
{
    enum cau_evidence evidence = cau_agent_evidence(agents);
    bool fits = promotable != cau_agent_has(agents, CAU_AGENT_PEERS);
    return fits || evidence == CAU_EVIDENCE_STORAGE ? evidence : CAU_EVIDENCE_NONE;
}

uint16_t cau_protection_of(const struct cau_replication_setup *setup)
{
    const char *agents = setup->agents;
    bool is_storage = cau_agent_evidence(agents) == CAU_EVIDENCE_STORAGE;
    if (setup->stateless) {
        return 0;
    }
    if (cau_agent_has(agents, CAU_AGENT_JOINS_BY_PROMOTION)) {
        bool waits = !setup->two_node_mode || !cau_agent_has(agents, CAU_AGENT_TWO_NODE_MODE);
        return waits ? 0 : CAU_PROTECT_STOP;
    }
    if (setup->several_primaries && !is_storage) { /* it may well catch up by its promotion too */
        return CAU_PROTECT_STOP;
    }
    if (setup->in_bundle) { /* Pacemaker ignores a ban of promotion there */
        return 0;
    }
    static const struct {
        enum cau_agent_trait trait;
        uint16_t protection;
    } by_trait[] = {
        {CAU_AGENT_OUTRANKS_PRIMARY, CAU_PROTECT_SCORE},
        {CAU_AGENT_SKIPS_WRITES, CAU_PROTECT_STOP | CAU_PROTECT_REBUILD},
        {CAU_AGENT_COMPARES_COPIES, CAU_PROTECT_ELECTION},
        {CAU_AGENT_LIMITS_LAG, CAU_PROTECT_LAG_LIMIT},
        {CAU_AGENT_ELECTS_ITSELF, CAU_PROTECT_STOP_UNFENCED},
        {CAU_AGENT_SENDS_AT_SHUTDOWN, CAU_PROTECT_SHUTDOWN},
        {CAU_AGENT_WITHDRAWS_SCORE, CAU_PROTECT_FRESH_SCORE},
    };
    unsigned protection = CAU_PROTECT_BAN | (is_storage ? CAU_PROTECT_STORAGE : 0) |
                          (setup->outranks_primary ? CAU_PROTECT_SCORE : 0) |
                          (setup->withdraws_score ? CAU_PROTECT_FRESH_SCORE : 0);
    for (size_t i = 0; i < sizeof by_trait / sizeof *by_trait; i++) {
        protection |= cau_agent_has(agents, by_trait[i].trait) ? by_trait[i].protection : 0u;
    }
    return (uint16_t)protection;
}

struct cau_client_recovery cau_agent_client_recovery(const char *agents)
{
    struct cau_client_recovery longest = {0, "its recovery"};
    for (size_t i = 0; i < sizeof table / sizeof *table; i++) {
        if (table[i].recovery.seconds > longest.seconds && lists_type(agents, table[i].type)) {
            longest = table[i].recovery;
        }
    }
    return longest;
}

bool cau_agent_is_stateless(const char *agent)
{
    const char *type = agent;
    for (const char *at = agent; *at != '\0'; at++) {
        type = *at == ':' ? at + 1 : type;
    }
    for (size_t i = 0; i < sizeof stateless / sizeof *stateless; i++) {
        if (lists_type(stateless[i], type)) {
            return true;
        }
    }
    return false;
}
