/* A scenario for who just wants a cluster: `up --nodes N --sites K`. */
#include "core/util/owned.h"
#include "real-backend/testbed/up.h"

/* Appends the scenario up to its list of nodes. Two nodes keep quorum only by two_node. */
static void append_nodes(struct cau_text *text, unsigned nodes, unsigned etcd_hosts, unsigned sites)
{
    const unsigned all = nodes + etcd_hosts;
    cau_text_printf(text,
                    "{\n  \"caucus\": 1,\n  \"name\": \"testbed\",\n"
                    "  \"note\": \"%u nodes at %u sites, to try things out.\",\n"
                    "  \"cluster\": {\"name\": \"testbed\", \"detection\": \"2.2s\", "
                    "\"fencing\": {\"delay\": \"1s\"}%s},\n"
                    "  \"sites\": %u,\n"
                    "  \"node_defaults\": {\"boot\": \"3s\", \"shutdown\": \"1s\", "
                    "\"startup\": \"1s\"},\n  \"nodes\": [",
                    all, sites, all == 2 ? ", \"quorum\": {\"two_node\": true}" : "", sites);
    for (unsigned i = 0; i < nodes; i++) {
        cau_text_printf(text, "%s\n    {\"name\": \"node%u\", \"site\": \"site%u\"}",
                        i == 0 ? "" : ",", i + 1, i * sites / nodes + 1);
    }
    for (unsigned i = 0; i < etcd_hosts; i++) {
        cau_text_printf(text, ",\n    {\"name\": \"etcd%u\", \"site\": \"site%u\"}", i + 1,
                        i % sites + 1);
    }
}

/* Ends the open list, and appends the rest of the scenario. */
static void append_updates(struct cau_text *text)
{
    cau_text_say(text, "\n  ],\n  \"plugins\": [{\"name\": \"apt\"}],\n  \"updates\": [\n"
                       "    {\"id\": \"tb-app\", \"install\": \"1s\", \"size\": \"200kB\"},\n"
                       "    {\"id\": \"tb-slow\", \"install\": \"5s\"},\n"
                       "    {\"id\": \"tb-kernel\", \"install\": \"2s\", \"restart\": true}\n"
                       "  ]\n}\n");
}

/* Each node runs a role of its own, the first one a promoted one besides. */
char *tb_quick_scenario(unsigned nodes, unsigned sites)
{
    CAU_TEXT(text);
    append_nodes(&text, nodes, 0, sites);
    cau_text_say(&text, "\n  ],\n  \"roles\": [\n    {\"name\": \"db\", \"node\": \"node1\", "
                        "\"promoted\": true, "
                        "\"stop\": \"1s\", \"start\": \"1s\"}");
    for (unsigned i = 0; i < nodes; i++) {
        cau_text_printf(&text,
                        ",\n    {\"name\": \"web%u\", \"node\": \"node%u\", \"stop\": \"1s\", "
                        "\"start\": \"1s\"}",
                        i + 1, i + 1);
    }
    append_updates(&text);
    return cau_text_take(&text);
}

char *tb_patroni_scenario(unsigned nodes, unsigned etcd_hosts, unsigned sites)
{
    CAU_TEXT(text);
    append_nodes(&text, nodes, etcd_hosts, sites);
    append_updates(&text);
    return cau_text_take(&text);
}
