/* The output of apt, dpkg and needrestart. */
#include "real-backend/node/apt/policy.h"
#include "tests/fuzz/fuzz.h"

static void read_state(const char *text)
{
    struct apt_state state;
    apt_parse_state(&state, text, "amd64");
    for (uint32_t i = 0; i < state.count; i++) {
        assert(apt_state_find(&state, state.list[i].name) != NULL);
    }
    apt_state_done(&state);
}

/* The same text stands for the simulation and for the answers about its packages. */
static void read_changes(const char *text)
{
    struct apt_changes changes;
    STRV missing = {0};
    CAU_AT_END(apt_policy_clear) struct apt_policy policy = {0};
    apt_parse_sources(&policy, text);
    apt_parse_version_tables(&policy, text);
    apt_parse_simulation(&changes, text);
    apt_parse_uris(text, &changes, &missing);
    apt_parse_show(text, &changes);
    for (uint32_t i = 0; i < changes.count; i++) {
        const struct apt_change *change = &changes.list[i];
        apt_policy_permits(&policy, change->name, change->version);
        apt_origin_is_security(change->origins);
        apt_name_wants_restart(change->name);
        pkg_changes_feature_set(change->name, change->old, change->version);
        pkg_replaces_stack(change->name, change->old);
    }
    apt_changes_done(&changes);
}

static void read_failures(const char *text)
{
    struct apt_failures failures;
    apt_parse_failures(&failures, text);
    for (uint32_t i = 0; i < failures.count; i++) {
        free(apt_failure_cause(&failures.list[i]));
        apt_failure_find(&failures, failures.list[i].name);
    }
    apt_failures_done(&failures);
    free(apt_parse_error(text));
    free(apt_parse_unmet(text));
}

/* An id becomes an argument of apt-get, which must not take it for an option or a file. */
static void read_id(const char *text)
{
    CAU_OWNED char *name = NULL, *version = NULL;
    if (apt_id_scan(text, &name, &version)) {
        CAU_OWNED char *again = xasprintf("%s=%s", name, version);
        fuzz_assert_equal(text, again);
        assert(*text != '-' && strpbrk(text, "/ \n") == NULL);
    }
}

void fuzz_one(const char *text, size_t size)
{
    (void)size;
    read_state(text);
    read_changes(text);
    read_failures(text);
    read_id(text);
    free(apt_parse_needrestart(text));
    free(apt_parse_stale_services(text));
}
