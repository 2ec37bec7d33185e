/* Derives a service's minimum from PostgreSQL's synchronous_standby_names [SPEC 9.13].
 *
 * The setting is "[FIRST] N (NAME, ...)", "ANY N (NAME, ...)", or a plain list, for which N is 1.
 * In each form a commit waits until N of the named standbys have acknowledged it. */
#include "real-backend/coordinator/replication.h"

#define SEPARATORS " ,()"

struct setting {
    struct strv names;
    uint32_t needed; /* standbys */
};

static void setting_clear(struct setting *setting)
{
    strv_clear(&setting->names);
}

/* Appends the word at `at`, which may be quoted as in SQL, and returns its end. */
static const char *parse_word(const char *at, struct cau_text *word)
{
    for (bool quoted = false; *at != '\0' && (quoted || strchr(SEPARATORS, *at) == NULL); at++) {
        if (*at != '"') {
            cau_text_add(word, at, 1);
        } else if (quoted && at[1] == '"') {
            cau_text_add(word, at++, 1);
        } else {
            quoted = !quoted;
        }
    }
    return at;
}

static void parse_setting(struct setting *ret, const char *at)
{
    unsigned long needed = 1;
    while (*(at += strspn(at, SEPARATORS)) != '\0') {
        CAU_TEXT(word);
        at = parse_word(at, &word);
        if (at[strspn(at, " ")] == '(') {
            needed = strtoul(word.data, NULL, 10);
            strv_clear(&ret->names); /* FIRST or ANY */
        } else {
            strv_add(&ret->names, word.data);
        }
    }
    if (ret->names.count > 0) {
        ret->needed = needed < UINT16_MAX ? (uint32_t)needed : UINT16_MAX;
    }
}

static bool accepts(const struct setting *setting, const char *standby)
{
    for (uint32_t i = 0; i < setting->names.count; i++) {
        const char *name = setting->names.list[i];
        if (streq(name, "*") || replication_names_match(name, standby)) {
            return true;
        }
    }
    return false;
}

static bool accepts_node(const struct setting *setting, const struct guard *guard, const char *node)
{
    return accepts(setting, guard_standby_name(guard, node));
}

static bool is_node(const struct guard *guard, const char *standby)
{
    const struct snapshot *snapshot = guard->snapshot;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (replication_names_match(guard_standby_name(guard, snapshot->nodes[i].name), standby)) {
            return true;
        }
    }
    return false;
}

/* Reads one node's setting, less the primary's standbys outside the cluster, which are expected to
 * follow a switchover. False: the node has reported no setting. */
static bool read_setting(struct setting *ret, const struct guard *guard,
                         const struct service *service, const char *node)
{
    const struct service_instance *primary = service_primary(service);
    const char *report = primary != NULL ? guard_report_of(guard, primary->node) : NULL;
    const char *own = guard_report_of(guard, node);
    CAU_OWNED char *text = replication_next(&own, service, PROBE_SYNCHRONOUS);
    /* In a synchronous mode, Patroni takes a standby that stops out of the setting. */
    parse_setting(ret, guard->snapshot->patroni.settings.synchronous_mode ? "" : wire_text(text));
    for (char *name; (name = replication_next(&report, service, PROBE_STREAMING)) != NULL;
         free(name)) {
        ret->needed -= ret->needed > 0 && accepts(ret, name) && !is_node(guard, name);
    }
    return text != NULL;
}

uint32_t guard_server_minimum(const struct guard *guard, const struct service *service)
{
    if (service->server_minimum > 0) {
        return service->server_minimum;
    }
    CAU_AT_END(setting_clear) struct setting setting = {0};
    const struct service_instance *primary = service_primary(service);
    bool known = primary != NULL && read_setting(&setting, guard, service, primary->node);
    /* A primary that does not answer is assumed to be configured like its standbys. */
    for (uint32_t i = 0; service->promotable && !known && i < service->instance_count; i++) {
        known = read_setting(&setting, guard, service, service->instances[i].node);
    }
    return setting.needed > 0 ? setting.needed + 1 : 0;
}

uint32_t guard_successor_minimum(const struct guard *guard, const struct service *service,
                                 const char *node)
{
    CAU_AT_END(setting_clear) struct setting setting = {0};
    read_setting(&setting, guard, service, node);
    return setting.needed > 0 ? setting.needed + 1 : 0;
}

bool guard_is_asynchronous(const struct guard *guard, const struct service *service,
                           const char *node)
{
    CAU_AT_END(setting_clear) struct setting setting = {0};
    const struct service_instance *primary = service_primary(service);
    return primary != NULL && read_setting(&setting, guard, service, primary->node) &&
           setting.needed > 0 && !accepts_node(&setting, guard, node);
}

bool guard_is_synchronous(const struct guard *guard, const struct service *service,
                          const char *node)
{
    const struct snapshot *snapshot = guard->snapshot;
    if (snapshot->patroni.settings.synchronous_mode) {
        const struct patroni_member *member =
            patroni_find_member(&snapshot->patroni, guard_standby_name(guard, node));
        return member != NULL && member->is_synchronous;
    }
    CAU_AT_END(setting_clear) struct setting setting = {0};
    const struct service_instance *primary = service_primary(service);
    if (primary == NULL || !read_setting(&setting, guard, service, primary->node)) {
        return false;
    }
    uint32_t accepted = 0;
    for (uint32_t i = 0; i < service->instance_count; i++) {
        accepted += &service->instances[i] != primary &&
                    accepts_node(&setting, guard, service->instances[i].node);
    }
    return accepts_node(&setting, guard, node) && setting.needed >= accepted;
}
