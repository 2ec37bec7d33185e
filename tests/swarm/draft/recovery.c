/* Adds to a finished draft how the cluster notices failures and recovers from them. */
#include "tests/swarm/draft/draft.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <stdlib.h>
#include <string.h>

static const struct row recovery_cluster_rows[] = {
    {30, "migration_limit", "1|1|<2-4>"},
    {0},
};

static const struct row recovery_fencing_rows[] = {
    {50, "confirm_after", "'<10-180>s'|'<3-40>m'"},
    {30, "serial", "true"},
    {0},
};

static const struct row recovery_role_rows[] = {
    {25, "stop_timeout", "'<60-120>s'|'<2-20>m'"},
    {25, "start_timeout", "'<60-120>s'|'<2-20>m'"},
    {35, "on_fail",
     "{'stop':'block'}|{'stop':'block'}|{'start':'block'}|{'start':'fence'}|{'monitor':'block'}|"
     "{'monitor':'fence'}|{'stop':'block','start':'block','monitor':'block'}"},
    {0},
};

/* A drain that times out leaves a transition in progress, which delays all that follows. */
static const struct row short_drain_rows[] = {
    {100, "drain_limit", "'<10-30>s'"},
    {100, "suspend_retries_per_node", "<0-3>"},
    {0},
};

static const char *const fence_needs[] = {
    "'node_power'", "'node_power'", "'site_power'",
    "'node_power'|'node_power'|'site_power'|'site_power'|'nothing'|'nothing'|'repair'"};

static bool starts_with(const char *text, const char *prefix)
{
    return strncmp(text, prefix, strlen(prefix)) == 0;
}

/* Does a role begin here? Not ERS: it fails by design, so a threshold or on_fail would take it down
 * in every run. */
static bool takes_failure_keys(const char *text)
{
    return starts_with(text, "\"name\":") && !starts_with(text, "\"name\":\"ers\"");
}

char *add_failure_keys(const struct draft *d, char *text)
{
    const char *roles = strstr(text, "\"roles\":"), *end = strstr(roles, "\"plugins\":");
    CAU_TEXT(changed);
    for (const char *p = text; *p != '\0'; p++) {
        if (p > roles && p < end && takes_failure_keys(p)) {
            cau_text_say(&changed, d->failure_keys);
        } else if (d->unstable && starts_with(p, "\"breaks")) {
            cau_text_say(&changed, "\"failure_interval\":\"90s\",\"destabilizes");
            p += strlen("\"breaks");
        }
        cau_text_add(&changed, p, 1);
    }
    free(text);
    return cau_text_take(&changed);
}

static void put_leading_rows(struct draft *d, const struct row *rows)
{
    if (!put_rows(d, rows, true)) {
        fputc(',', d->file);
    }
}

/* Copies `text` to d->file, with further keys before those of the cluster, nodes, roles and
 * policy. */
static void put_with_recovery_keys(struct draft *d, const char *text)
{
    const char *cluster = strstr(text, "\"quorum\":"), *fencing = strstr(text, "\"fencing\":{");
    const char *nodes = strstr(text, "\"nodes\":"), *roles = strstr(text, "\"roles\":");
    const char *end = strstr(roles, "\"plugins\":");
    const char *needs = fence_needs[roll(&d->dice) % ARRAY_SIZE(fence_needs)];
    bool has_devices = chance(&d->dice, 70), has_role_keys = chance(&d->dice, 60);
    const char *policy = strstr(end, "\"policy\":{") + strlen("\"policy\":{");
    bool has_short_drain = chance(&d->dice, 12) && *policy != '}' &&
                           strstr(policy, "drain_limit") == NULL &&
                           strstr(policy, "suspend_retries_per_node") == NULL;
    for (const char *p = text; *p != '\0'; p++) {
        if (p == policy && has_short_drain) {
            put_leading_rows(d, short_drain_rows);
        }
        if (p == cluster) {
            put_leading_rows(d, recovery_cluster_rows);
        }
        if (p == cluster && fencing == NULL) {
            put(d, "'fencing':{");
            put_rows(d, recovery_fencing_rows, true);
            put(d, "},");
        } else if (fencing != NULL && p == fencing + strlen("\"fencing\":{")) {
            put_leading_rows(d, recovery_fencing_rows);
        } else if (has_devices && p > nodes && p < roles && starts_with(p, "\"name\":")) {
            put(d, "'fence_needs':");
            put(d, needs);
            put(d, ",");
        } else if (has_role_keys && p > roles && p < end && takes_failure_keys(p)) {
            put_leading_rows(d, recovery_role_rows);
        }
        fputc(*p, d->file);
    }
}

char *add_recovery_keys(uint64_t number, char *text)
{
    struct draft d = {.dice = {.state = number * 0xA0761D6478BD642Fu + 2},
                      .nodes = 1,
                      .sites = 1,
                      .density = 100};
    char *changed = NULL;
    size_t size;
    if (!chance(&d.dice, 40)) {
        return text;
    }
    d.file = open_memstream(&changed, &size);
    if (d.file == NULL) {
        abort();
    }
    put_with_recovery_keys(&d, text);
    fclose(d.file);
    free(text);
    return changed;
}

char *add_detection(char *text)
{
    const char *name = strstr(strstr(text, "\"cluster\":{"), "\"name\":");
    if (strstr(text, "\"detection\"") == NULL) {
        cau_replace(&text,
                    xasprintf("%.*s\"detection\":\"2.2s\",%s", (int)(name - text), text, name));
    }
    return text;
}
