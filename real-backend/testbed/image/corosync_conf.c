/* corosync.conf of a scenario.
 *
 * token_coefficient 0: a loss is noticed after the scenario's `detection`, whatever the number of
 * nodes. Namespaces have no realtime scheduling and no root cgroup. */
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/testbed.h"

#include <inttypes.h>

static const char before[] = "system {\n"
                             "  move_to_root_cgroup: no\n"
                             "  sched_rr: no\n"
                             "}\n"
                             "logging {\n"
                             "  to_stderr: no\n"
                             "  to_syslog: no\n"
                             "  to_logfile: yes\n"
                             "  logfile: /var/log/corosync/corosync.log\n"
                             "  timestamp: hires\n"
                             "}\n";

static void add_switch(struct cau_text *text, const char *name, bool on)
{
    if (on) {
        cau_text_printf(text, "  %s: 1\n", name);
    }
}

/* The device's own times are short, so that a lost witness is known within seconds; the sync time
 * is how long a change of membership may wait for it. */
static void add_device(struct cau_text *text, const struct cau_quorum_options *quorum)
{
    if (quorum->device == CAU_QUORUM_DEVICE_NONE) {
        return;
    }
    cau_text_say(text, "  device {\n    model: net\n    timeout: 3000\n    sync_timeout: 6000\n");
    if (quorum->device_votes != CAU_QUORUM_NONE) {
        cau_text_printf(text, "    votes: %" PRIu32 "\n", quorum->device_votes);
    }
    cau_text_printf(text,
                    "    net {\n      host: " TB_NET "2\n      algorithm: %s\n      tls: off\n"
                    "    }\n  }\n",
                    quorum->device == CAU_QUORUM_DEVICE_LMS ? "lms" : "ffsplit");
}

/* In the order of the list, which counts. */
static void add_tie_breaker(struct cau_text *text, const struct scenario *s, unsigned first_id)
{
    bool listed = s->tie == CAU_QUORUM_TIE_LISTED;
    if (s->tie == CAU_QUORUM_TIE_LOWEST) {
        return;
    }
    cau_text_printf(text, "  auto_tie_breaker_node:%s", listed ? "" : " highest");
    for (uint32_t place = 1; listed && place <= s->node_count; place++) {
        for (uint32_t i = 0; i < s->node_count; i++) {
            if (s->nodes[i].tie_place == place) {
                cau_text_printf(text, " %u", first_id + i);
            }
        }
    }
    cau_text_say(text, "\n");
}

static void add_quorum(struct cau_text *text, const struct scenario *s, unsigned first_id)
{
    const struct cau_quorum_options *quorum = &s->quorum;
    cau_text_say(text, "quorum {\n  provider: corosync_votequorum\n");
    if (quorum->expected_votes != 0) {
        cau_text_printf(text, "  expected_votes: %" PRIu32 "\n", quorum->expected_votes);
    }
    add_switch(text, "two_node", quorum->two_node);
    if (quorum->wait_for_all != CAU_QUORUM_UNSET) {
        cau_text_printf(text, "  wait_for_all: %d\n", quorum->wait_for_all == CAU_QUORUM_ON);
    }
    add_switch(text, "last_man_standing", quorum->last_man_standing);
    if (quorum->last_man_standing) {
        cau_text_printf(text, "  last_man_standing_window: %" PRId64 "\n",
                        quorum->last_man_standing_window_ms);
    }
    add_switch(text, "auto_tie_breaker", quorum->auto_tie_breaker);
    add_tie_breaker(text, s, first_id);
    add_switch(text, "allow_downscale", quorum->allow_downscale);
    add_switch(text, "expected_votes_tracking", quorum->expected_votes_tracking);
    add_device(text, quorum);
    cau_text_say(text, "}\n");
}

void tb_add_corosync(struct cau_text *text, const struct scenario *s, const struct tb_setup *setup)
{
    cau_msec token = s->detection / 2200000; /* consensus adds 1.2 times as much */
    cau_text_say(text, "totem {\n  version: 2\n");
    if (!setup->bare) {
        cau_text_printf(text, "  cluster_name: %s\n", s->cluster);
    }
    cau_text_printf(text,
                    "  transport: knet\n  crypto_cipher: none\n  crypto_hash: none\n"
                    "  token: %" PRId64 "\n  token_coefficient: 0\n}\n%s",
                    token > 1000 ? token : 1000, before);
    add_quorum(text, s, setup->first_id);
    cau_text_say(text, "nodelist {\n");
    for (uint32_t i = 0; i < s->node_count; i++) {
        const struct scenario_node *n = &s->nodes[i];
        cau_text_printf(text,
                        "  node {\n    name: %s\n    nodeid: %u\n    ring0_addr: " TB_NET "%u\n",
                        n->name, setup->first_id + i, i + 11);
        if (n->votes != 1) {
            cau_text_printf(text, "    quorum_votes: %u\n", n->votes);
        }
        cau_text_say(text, "  }\n");
    }
    cau_text_say(text, "}\n");
}
