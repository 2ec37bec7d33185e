/* caucus scenario new. Its durations are fixed, so that a testbed accepts the scenario too. */
#include "core/cli/command.h"
#include "core/util/units.h"
#include "scenarios/format/corosync_times.h"
#include "sim/cmd/scenario/scenario.h"

#include <ctype.h>
#include <sys/param.h>

#define SITES_MAX 1000u
#define COPIES    3u /* of the database */

struct layout {
    struct strv sites;    /* empty: there is only one */
    struct strv prefixes; /* of the names of nodes, by site */
    uint32_t nodes;
};

static int parse_sites(const char *text, struct strv *ret)
{
    static const char *const names[] = {"east", "west", "north", "south"};
    uint64_t count = 0;
    if (isalpha((unsigned char)*text)) {
        strv_split(ret, text, ", ");
        return 0;
    }
    if (!cau_whole_read(text, 1, SITES_MAX, &count)) {
        return cau_usage_error("scenario",
                               "--sites: must be 1..%u, or names like london,leeds, is %s",
                               SITES_MAX, text);
    }
    for (uint32_t i = 0; count > 1 && i < count; i++) {
        if (i < ARRAY_SIZE(names)) {
            strv_add(ret, names[i]);
        } else {
            strv_addf(ret, "site%u", i + 1);
        }
    }
    return 0;
}

/* Appends a member with the name of a node. Consecutive indexes are in different sites. */
static void append_node(struct cau_text *text, const struct layout *layout, uint32_t index)
{
    uint32_t sites = layout->prefixes.count;
    CAU_OWNED char *name =
        xasprintf("%s%u", layout->prefixes.list[index % sites], index / sites + 1);
    cau_text_say(text, "\"node\": ");
    cau_text_quote(text, name);
}

static void append_cluster(struct cau_text *text, const struct layout *layout, bool witness)
{
    const char *quorum = "";
    char detection[CAU_UNIT_MAX];
    if (witness) {
        cau_text_say(text,
                     "  // The witness is a quorum device outside the sites, with one vote.\n");
        quorum = ", \"quorum\": {\"witness\": {\"algorithm\": \"ffsplit\"}}";
    } else if (layout->nodes == 2) {
        cau_text_say(text, "  // With two_node, one of two nodes keeps quorum.\n");
        quorum = ", \"quorum\": {\"two_node\": true}";
    }
    cau_text_say(text, "  // With its default timeouts, Corosync notices a lost node after "
                       "\"detection\".\n");
    cau_text_printf(text, "  \"cluster\": {\"name\": \"my-cluster\", \"detection\": \"%s\"%s},\n",
                    cau_duration_write(
                        (sim_nsec)corosync_default_detection(layout->nodes) * 1000000, detection),
                    quorum);
}

static void append_patroni_cluster(struct cau_text *text)
{
    cau_text_say(text, "  // Patroni's settings, as `patronictl show-config` prints them.\n"
                       "  // \"synchronous_mode\" is \"off\", \"on\" or \"strict\".\n"
                       "  \"cluster\": {\"name\": \"my-cluster\", \"patroni\": {\n"
                       "    \"ttl\": \"30s\", \"loop_wait\": \"10s\", \"retry_timeout\": \"10s\", "
                       "\"synchronous_mode\": \"off\"}},\n");
}

static void append_sites(struct cau_text *text, const struct layout *layout)
{
    for (uint32_t i = 0; i < layout->sites.count; i++) {
        cau_text_say(text, i == 0 ? "  \"sites\": [{\"name\": " : ", {\"name\": ");
        cau_text_quote(text, layout->sites.list[i]);
        cau_text_say(text, i + 1 == layout->sites.count ? "}],\n" : "}");
    }
}

static void append_node_defaults(struct cau_text *text, bool patroni)
{
    if (patroni) {
        cau_text_say(text, "\n  // A node has one vote if it has an etcd member, and otherwise 0.\n"
                           "  \"node_defaults\": {\"votes\": 1},\n");
        return;
    }
    cau_text_say(text, "\n  // What fencing depends on: \"nothing\" (SBD, a cloud's API), "
                       "\"site_power\" (a power strip,\n"
                       "  // a hypervisor) or \"node_power\" (IPMI or iLO alone).\n"
                       "  \"node_defaults\": {\"fence_needs\": \"nothing\"},\n");
}

static void append_nodes(struct cau_text *text, const struct layout *layout)
{
    uint32_t sites = layout->prefixes.count;
    cau_text_say(text, "\n  // \"count\" repeats an entry, and % is replaced by 1, 2, 3, ...\n"
                       "  \"nodes\": [\n");
    for (uint32_t i = 0; i < sites; i++) {
        CAU_OWNED char *name = xasprintf("%s%%", layout->prefixes.list[i]);
        cau_text_printf(text, "    {\"count\": %u, \"name\": ",
                        layout->nodes / sites + (i < layout->nodes % sites));
        cau_text_quote(text, name);
        if (layout->sites.count > 0) {
            cau_text_say(text, ", \"site\": ");
            cau_text_quote(text, layout->sites.list[i]);
        }
        cau_text_printf(text, ", \"boot\": \"90s\"}%s\n", i + 1 < sites ? "," : "");
    }
    cau_text_say(text, "  ],\n");
}

static void append_database(struct cau_text *text, const struct layout *layout, bool postgresql)
{
    cau_text_say(text, "    // The promoted copy is the primary. A restarted one needs "
                       "\"catch_up\" to be in sync.\n");
    if (postgresql) {
        cau_text_say(text, "    // \"probed\": Pacemaker may promote it before that, so Caucus "
                           "measures its lag.\n");
    }
    for (uint32_t i = 0; i < MIN(COPIES, layout->nodes); i++) {
        cau_text_printf(text, "    {\"name\": \"db%u\", \"service\": \"db\", ", i + 1);
        append_node(text, layout, i);
        cau_text_printf(
            text, ", \"promotable\": true, \"catch_up\": \"1m\"%s%s},\n",
            postgresql ? ",\n     \"probed\": true, \"agent\": \"ocf:heartbeat:pgsqlms\"" : "",
            i == 0 ? ",\n     \"promoted\": true" : "");
    }
}

static void append_patroni_roles(struct cau_text *text, const struct layout *layout)
{
    uint32_t count = MIN(COPIES, layout->nodes);
    cau_text_say(text,
                 "\n  // One role for each node with Patroni. The promoted one is the primary. "
                 "A switchover takes\n  // \"demote\" plus \"promote\", and a restarted "
                 "replica needs \"catch_up\" to be in sync.\n  \"roles\": [\n");
    for (uint32_t i = 0; i < count; i++) {
        cau_text_printf(text, "    {\"name\": \"db%u\", \"service\": \"db\", ", i + 1);
        append_node(text, layout, i);
        cau_text_printf(text,
                        ", \"promotable\": true, \"probed\": true,\n     \"demote\": \"1s\", "
                        "\"promote\": \"1s\", \"catch_up\": \"1m\"%s}%s\n",
                        i == 0 ? ", \"promoted\": true" : "", i + 1 < count ? "," : "");
    }
    cau_text_say(text, "  ],\n");
}

static void append_roles(struct cau_text *text, const struct layout *layout,
                         const struct starter *starter)
{
    cau_text_say(text, "\n  // Each role is one instance of a service, on the node where it runs "
                       "now.\n  \"roles\": [\n");
    if (starter->database) {
        append_database(text, layout, starter->postgresql);
    }
    if (starter->postgresql) {
        cau_text_say(text,
                     "    // The address follows the primary.\n    {\"name\": \"db-address\", ");
        append_node(text, layout, 0);
        cau_text_say(text, ", \"with_promoted\": true}\n  ],\n");
        return;
    }
    cau_text_say(text, "    {\"name\": \"web\", ");
    append_node(text, layout, starter->database && layout->nodes > COPIES ? COPIES : 0);
    cau_text_say(text, ", \"stop\": \"5s\", \"start\": \"10s\"}\n  ],\n");
}

static void append_scenario(struct cau_text *text, const struct layout *layout,
                            const struct starter *starter)
{
    cau_text_say(text, "// A scenario for Caucus. Edit it, and then try `caucus scenario check "
                       "FILE` and\n// `caucus simulate FILE`. `caucus scenario expand FILE` shows "
                       "all keys with their defaults.\n{\n  \"caucus\": 1,\n  \"name\": "
                       "\"my-cluster\",\n");
    if (starter->patroni) {
        append_patroni_cluster(text);
    } else {
        append_cluster(text, layout, starter->witness);
    }
    append_sites(text, layout);
    append_node_defaults(text, starter->patroni);
    append_nodes(text, layout);
    if (starter->patroni) {
        append_patroni_roles(text, layout);
    } else {
        append_roles(text, layout, starter);
    }
    cau_text_say(text,
                 "\n  // What each node has to install.\n  \"plugins\": [{\"name\": \"apt\"}],\n"
                 "  \"updates\": [{\"id\": \"kernel\", "
                 "\"install\": \"3m\", \"restart\": true}],\n"
                 "\n  // The options of the run; `caucus help options` lists them.\n"
                 "  \"policy\": {\n    // \"max_failed_nodes\": 1,\n  },\n"
                 "\n  // What goes wrong. `caucus simulate --fault` adds a fault without editing "
                 "this file.\n  \"faults\": [\n    // {\"kind\": \"no_return\", \"probability\": "
                 "\"2%\"},\n  ]\n}\n");
}

static int print_layout(struct layout *layout, const struct starter *starter)
{
    for (uint32_t i = 0; i < layout->sites.count; i++) {
        const char *site = layout->sites.list[i];
        bool numbered = isdigit((unsigned char)site[strlen(site) - 1]);
        strv_addf(&layout->prefixes, "%s%s", site, numbered ? "-" : "");
    }
    if (layout->prefixes.count == 0) {
        strv_add(&layout->prefixes, "node");
    }
    layout->nodes = starter->nodes > 0 ? starter->nodes : 3 * layout->prefixes.count;
    if (layout->nodes < layout->sites.count) {
        return cau_usage_error("scenario", "--nodes: must be at least %u, one for each site",
                               layout->sites.count);
    }
    if ((starter->database || starter->patroni) && layout->nodes < 2) {
        return cau_usage_error("scenario", "%s: needs a second node for its replica",
                               starter->patroni ? "--patroni" : "--database");
    }
    if (starter->patroni && starter->witness) {
        return cau_usage_error("scenario", "--witness: a Patroni cluster has none; add a node "
                                           "that runs only etcd instead");
    }
    CAU_TEXT(text);
    CAU_OWNED char *why = NULL;
    append_scenario(&text, layout, starter);
    struct scenario *scenario = scenario_read(text.data, text.size, NULL, &why);
    if (scenario == NULL) {
        return cau_usage_error("scenario", "new: the scenario would be invalid: %s", why);
    }
    scenario_free(scenario);
    fputs(text.data, stdout);
    return 0;
}

int print_starter(const struct starter *starter)
{
    struct layout layout = {0};
    int code = starter->sites != NULL ? parse_sites(starter->sites, &layout.sites) : 0;
    if (code == 0) {
        code = print_layout(&layout, starter);
    }
    strv_clear(&layout.sites);
    strv_clear(&layout.prefixes);
    return code;
}
