/* The tables of the format; see format.h. Rows are in the order in which they are written. */
#include "scenarios/format/format.h"

#include "core/driver/turn.h"
#include "core/services/incidents.h"
#include "scenarios/format/read.h"
#include "scenarios/format/rows.h"

static WORDS(rules, "rules", "votequorum", "windows");
static WORDS(device, "algorithm", "none", "ffsplit", "lms", "arbitration");
static WORDS(action, "action", "reboot", "off");
static WORDS(no_quorum, "no_quorum_policy", "stop", "freeze", "ignore", "demote", "fence");
static WORDS(limits, "limits", "unknown", "none", "dependencies", "contention");
static WORDS(sharing, "sharing", "none", "shared");
static WORDS(node_kind, "kind", "member", "remote");
static WORDS(firewall, "firewall", "open", "closed", "locked_by_policy");
static WORDS(soft_reboot, "soft_reboot", "ready", "missing", "opt_out");
WORDS(scenario_fence_needs, "fence_needs", "unstated", "repair", "node_power", "site_power",
      "nothing");
static WORDS(recovery, "on-fail", "restart", "fence", "block");
static WORDS(fate, "fate", "succeeds", "fails", "loops", "kills", "falls_back", "crashes",
             "aborts");
static WORDS(impairment, "impairment", "none", "hosting", "fencing", "qdevice", "units",
             "second_copy", "sbd_disk", "replication_query", "daemon", "link");
static WORDS(takeover, "takeover", "refuse", "expired", "now");
static WORDS(request, "request", "none", "stop", "pause", "resume");
static WORDS(per, "per", "none", "restart", "install", "drain");
static WORDS(part, "part", "append", "step", "trace", "sync", "submit");

#define FAULT(kind, word, ...) word,
static const char *const fault_words[] = {
#include "scenarios/format/faults.def"
};
const struct cau_words scenario_fault_words = {"kind", fault_words, SCENARIO_FAULT_KINDS};

#define FAULT(kind, word, whom, until, more, ...) HITS_##whom | UNTIL_##until | WITH_##more,
const uint32_t scenario_fault_traits[] = {
#include "scenarios/format/faults.def"
};

static const struct scn_row site_rows[] = {
    NEEDED(scenario_site, name, NAME),
    SPAN(scenario_site, latency, "\"100us\""),
    KEY(scenario_site, bandwidth, RATE, "\"10Gbps\""),
    KEY(scenario_site, uplink, RATE, "\"10Gbps\""),
};
static const struct scn_table sites = {ROWS("site", site_rows, scenario_site), .ref = SCN_REF_SITE,
                                       .expands = true, .may_be_number = true};

static const struct scn_row link_rows[] = {
    KEY_OF(scenario_link, site, between, PAIR, NULL, .required = ALWAYS),
    SPAN(scenario_link, latency, "\"5ms\""),
    KEY(scenario_link, bandwidth, RATE, "\"1Gbps\""),
};
static const struct scn_table links = {ROWS("link", link_rows, scenario_link)};

static const struct scn_row witness_rows[] = {
    KEY_OF(scenario, quorum.device, algorithm, WORD, "\"none\"", .words = &device_words),
    KEY_OF(scenario, quorum.device_votes, votes, INT, OR_NONE(CAU_QUORUM_NONE), .max = 255),
    KEY_OF(scenario, witness_site, site, SITE, OR_NONE(CAU_NO_NODE)),
};
static const struct scn_table witness = {ROWS("witness", witness_rows, scenario)};

static const uint32_t families[] = {[CAU_QUORUM_VOTEQUORUM] = 1, [CAU_QUORUM_WINDOWS] = 2};
#define QUORUM(key, type, ...) KEY_OF(scenario, quorum.key, key, type, __VA_ARGS__)
#define COROSYNC               .kinds = 1
#define WINDOWS                .kinds = 2

static const struct scn_row quorum_rows[] = {
    KEY_OF(scenario, quorum.family, rules, WORD, "\"votequorum\"", .words = &rules_words),
    QUORUM(expected_votes, INT, OR_NONE(0), .min = 1, .max = 65535, COROSYNC),
    QUORUM(two_node, BOOL, "false", COROSYNC),
    QUORUM(wait_for_all, SWITCH, OR_NONE(CAU_QUORUM_UNSET), COROSYNC),
    QUORUM(last_man_standing, BOOL, "false", COROSYNC),
    KEY_OF(scenario, quorum.last_man_standing_window_ms, last_man_standing_window, MSEC, "\"10s\"",
           .min = 1000000, .max = NS_MAX, COROSYNC),
    QUORUM(auto_tie_breaker, BOOL, "false", COROSYNC),
    KEY_OF(scenario, tie_breaker_node, auto_tie_breaker_node, TEXT, OR_EMPTY, COROSYNC),
    QUORUM(allow_downscale, BOOL, "false", COROSYNC),
    QUORUM(expected_votes_tracking, BOOL, "false", COROSYNC),
    QUORUM(dynamic_quorum, BOOL, "true", WINDOWS),
    QUORUM(dynamic_witness, BOOL, "true", WINDOWS),
    OBJECT(witness),
};
static const struct scn_table quorum = {ROWS("quorum rules", quorum_rows, scenario),
                                        .traits = families};

#define SECONDS(n) UNLESS("\"" #n "s\"", INT64_C(1000000000) * (n))

static const struct scn_row fencing_rows[] = {
    KEY_OF(scenario, fencing, enabled, BOOL, "true"),
    SPAN(scenario, decide_after, SECONDS(0)),
    KEY_OF(scenario, fencing_delay, delay, SPAN, "\"5s\"", .max = NS_MAX),
    KEY_OF(scenario, fencing_unknown, unknown, SPAN, OR_NONE(0), .min = 1, .max = NS_MAX),
    SPAN(scenario, priority_delay, SECONDS(0)),
    SPAN(scenario, watchdog, SECONDS(0)),
    SPAN(scenario, confirm_after, OR_NONE(0), .min = 1),
    KEY_OF(scenario, serial_fencing, serial, BOOL, UNLESS("false", 0)),
    KEY_OF(scenario, fencing_action, action, WORD, UNLESS("\"reboot\"", FENCING_REBOOT),
           .words = &action_words),
};
static const struct scn_table fencing = {ROWS("fencing", fencing_rows, scenario)};

static WORDS(synchronous, "synchronous_mode", "off", "on", "strict");
static const struct scn_row patroni_rows[] = {
    SPAN(scenario_patroni, ttl, "\"30s\"", .min = 1, .in_seconds = true),
    SPAN(scenario_patroni, loop_wait, "\"10s\"", .min = 1, .in_seconds = true),
    SPAN(scenario_patroni, retry_timeout, "\"10s\"", .min = 1, .in_seconds = true),
    KEY(scenario_patroni, synchronous_mode, WORD, "\"off\"", .words = &synchronous_words,
        .synonyms = (const char *const[]){"false", "off", "true", "on", "quorum", "on", NULL},
        .form = "{'anyOf':[{'enum':['off','on','strict','quorum']},{'type':'boolean'}]}"),
    KEY(scenario_patroni, synchronous_node_count, INT, "1", .min = 1, .max = CAU_NODES_MAX),
    KEY(scenario_patroni, failsafe_mode, BOOL, "false"),
};
static const struct scn_table patroni = {ROWS("Patroni cluster", patroni_rows, scenario_patroni)};

static const struct scn_row cluster_rows[] = {
    KEY_OF(scenario, cluster, name, NAME, NULL, .required = ALWAYS),
    PERHAPS(patroni, IN(scenario, patroni), IN(scenario, patroni.given)),
    OBJECT(quorum),
    OBJECT(fencing),
    KEY(scenario, no_quorum_policy, WORD, UNLESS("\"stop\"", NO_QUORUM_STOP),
        .words = &no_quorum_words),
    KEY(scenario, migration_limit, INT, OR_NONE(0), .min = 1, .max = 1000000),
    SEVERAL(scenario, ignored_options, ignored_option_count, TEXTS),
    SPAN(scenario, detection, OR_NONE(0), .min = 1),
    KEY(scenario, detection_guessed, BOOL, UNLESS("false", 0)),
    SPAN(scenario, join, "\"2s\""),
    SPAN(scenario, start_delay, SECONDS(0)),
    SPAN(scenario, lock_settle, "\"5s\""),
    KEY(scenario, enable_soft_reboot, BOOL, "false"),
};
static const struct scn_table cluster = {ROWS("cluster", cluster_rows, scenario),
                                         PACEMAKER_KEYS("quorum", "fencing", "no_quorum_policy",
                                                        "migration_limit", "detection",
                                                        "detection_guessed", "start_delay")};

static const struct scn_row repository_rows[] = {
    KEY_OF(scenario, repository_site, site, SITE, NULL),
    KEY_OF(scenario, repository_bandwidth, bandwidth, RATE, "\"1Gbps\""),
};
static const struct scn_table repository = {ROWS("repository", repository_rows, scenario)};

static const struct scn_row network_rows[] = {
    KEY(scenario, sharing, WORD, "\"shared\"", .words = &sharing_words),
    SPAN(scenario, transport_timeout, "\"1m\"", .min = 1),
    ODDS(scenario, message_loss),
    OBJECT(repository),
};
static const struct scn_table network = {ROWS("network", network_rows, scenario)};

#define YES        UNLESS("true", 1)
#define NO         UNLESS("false", 0)
#define IMPAIRMENT UNLESS("\"none\"", IMPAIRED_NONE), .words = &impairment_words

static const struct scn_row fence_fallback_rows[] = {
    SPAN(scenario_fence_fallback, node_power, SECONDS(0)),
    SPAN(scenario_fence_fallback, site_power, SECONDS(0)),
};
static const struct scn_table fence_fallback = {
    ROWS("list of waits", fence_fallback_rows, scenario_fence_fallback)};

static WORDS(mark_state, "state of a mark", "broken", "repaired", "undone", "unproven");
WORDS(scenario_check, "check", "idle", "healthy", "fail-counts", "storage", "prometheus", "command",
      "post-update-script", "after-rollback");
static const struct scn_row node_rows[] = {
    NEEDED(scenario_node, name, NAME),
    KEY(scenario_node, site, SITE, NULL),
    KEY(scenario_node, votes, INT, "1", .max = 255),
    KEY(scenario_node, kind, WORD, "\"member\"", .words = &node_kind_words),
    KEY(scenario_node, online, BOOL, "true"),
    KEY(scenario_node, standby, BOOL, "false"),
    KEY(scenario_node, maintenance, BOOL, "false", .nullable = true),
    KEY(scenario_node, restart_needed, BOOL, "false"),
    KEY(scenario_node, storage_degraded, BOOL, "false"),
    KEY(scenario_node, ignores_restart, BOOL, "false"),
    KEY(scenario_node, speed, REAL, "1", .max = 1000),
    KEY(scenario_node, conflict_groups, BITS, "[]"),
    KEY(scenario_node, feature_set, VERSION, "\"3.16.2\""),
    KEY(scenario_node, access, TEXT, OR_EMPTY),
    KEY(scenario_node, firewall, WORD, "\"open\"", .words = &firewall_words),
    KEY(scenario_node, updating_suspended, BOOL, "false"),
    KEY(scenario_node, reports_corrupt, BOOL, "false"),
    KEY(scenario_node, unfit, BOOL, "false"),
    SEVERAL(scenario_node, configurations, configuration_count, TEXTS),
    KEY(scenario_node, soft_reboot, WORD, "\"ready\"", .words = &soft_reboot_words),
    ODDS(scenario_node, soft_reboot_failure),
    DIST(scenario_node, shutdown, "\"10s\""),
    DIST(scenario_node, boot, "\"90s\""),
    DIST(scenario_node, soft_boot, "\"15s\""),
    DIST(scenario_node, startup, "\"20s\""),
    KEY(scenario_node, impaired, WORD, IMPAIRMENT),
    SPAN(scenario_node, eligible_after, SECONDS(0)),
    KEY(scenario_node, fencing_delay, SPAN, SECONDS(0), .max = SIM_NEVER),
    KEY(scenario_node, fence_needs, WORD, OR_NONE(FENCE_NEEDS_UNSTATED),
        .words = &scenario_fence_needs_words, .min = FENCE_NEEDS_REPAIR),
    PERHAPS(fence_fallback, IN(scenario_node, fence_fallback),
            IN(scenario_node, fence_fallback.given)),
    KEY(scenario_node, mark, WORD, OR_NONE(CAU_WHY_NONE), .words = &cau_words_reason,
        .min = CAU_WHY_NONE + 1),
    KEY(scenario_node, mark_service, TEXT, OR_EMPTY),
    KEY(scenario_node, mark_state, WORD, UNLESS("\"broken\"", MARK_BROKEN),
        .words = &mark_state_words),
    KEY(scenario_node, mark_by_monitor, BOOL, NO),
    KEY(scenario_node, mark_has_fix, BOOL, NO),
    KEY(scenario_node, mark_checks, BITS, UNLESS("[]", 0), .words = &scenario_check_words),
};
static const struct scn_table nodes = {ROWS("node", node_rows, scenario_node),
                                       .ref = SCN_REF_NODE,
                                       .defaults = "node_defaults",
                                       .expands = true,
                                       .may_be_number = true,
                                       .check = scn_check_node,
                                       PACEMAKER_KEYS("kind", "maintenance", "feature_set",
                                                      "eligible_after", "fencing_delay",
                                                      "fence_needs", "fence_fallback")};

#define AT_MOST(key) SPAN(scenario_unknown, key, OR_NONE(0), .min = 1)
static const struct scn_row unknown_rows[] = {AT_MOST(stop), AT_MOST(start), AT_MOST(promote),
                                              AT_MOST(demote), AT_MOST(migrate)};
static const struct scn_table unknown = {
    ROWS("list of operations", unknown_rows, scenario_unknown)};

#define RESTART UNLESS("\"restart\"", RECOVERY_RESTART), .words = &recovery_words
static const struct scn_row on_fail_rows[] = {
    KEY(scenario_on_fail, stop, WORD, UNLESS("\"fence\"", RECOVERY_FENCE), .words = &recovery_words,
        .min = RECOVERY_FENCE),
    KEY(scenario_on_fail, start, WORD, RESTART),
    KEY(scenario_on_fail, monitor, WORD, RESTART),
};
static const struct scn_table on_fail = {
    ROWS("list of operations", on_fail_rows, scenario_on_fail)};

static const struct scn_row role_rows[] = {
    NEEDED(scenario_role, name, NAME),
    NEEDED(scenario_role, node, NODE),
    KEY(scenario_role, size, SIZE, "0"),
    KEY(scenario_role, promoted, BOOL, "false"),
    KEY(scenario_role, with_promoted, BOOL, "false"),
    KEY(scenario_role, clone, BOOL, "false"),
    KEY(scenario_role, movable, BOOL, "true"),
    SPAN(scenario_role, stop, "\"2s\""),
    SPAN(scenario_role, start, "\"3s\""),
    KEY_OF(scenario_role, service_name, service, TEXT, OR_EMPTY),
    KEY(scenario_role, parent, TEXT, OR_EMPTY),
    SEVERAL(scenario_role, members, member_count, TEXTS),
    KEY(scenario_role, agent, TEXT, OR_EMPTY),
    {"nodes", UNLESS("[]", 0), .type = SCN_NODES, ARRAY(scenario_role, nodes, node_count)},
    KEY(scenario_role, managed, BOOL, YES),
    KEY(scenario_role, guarded, BOOL, YES),
    SPAN(scenario_role, migrate, SECONDS(0)),
    SPAN(scenario_role, monitor, SECONDS(10)),
    SPAN(scenario_role, noticed_after, SECONDS(0)),
    SPAN(scenario_role, timeout, OR_NONE(0), .min = 1),
    PERHAPS(unknown, IN(scenario_role, unknown), IN(scenario_role, unknown.given)),
    SPAN(scenario_role, stop_timeout, OR_NONE(0), .min = 1),
    SPAN(scenario_role, start_timeout, OR_NONE(0), .min = 1),
    PERHAPS(on_fail, IN(scenario_role, on_fail), IN(scenario_role, on_fail.given)),
    KEY(scenario_role, min_instances, INT, UNLESS("1", 1), .min = 1, .max = CAU_NODES_MAX),
    KEY(scenario_role, measured_minimum, INT, UNLESS("1", 1), .min = 1, .max = CAU_NODES_MAX),
    KEY(scenario_role, migration_threshold, INT, UNLESS("0", 0), .max = SCENARIO_INFINITY),
    SPAN(scenario_role, failure_timeout, SECONDS(0)),
    KEY(scenario_role, client_recovery, SPAN, OR_NONE(-1), .max = INT64_C(86400000000000)),
    KEY(scenario_role, takes_over, TEXT, OR_EMPTY),
    KEY(scenario_role, state_copy, TEXT, OR_EMPTY),
    KEY(scenario_role, copy_stops_last, BOOL, NO),
    KEY(scenario_role, promotable, BOOL, NO),
    SPAN(scenario_role, promote, SECONDS(2)),
    SPAN(scenario_role, demote, SECONDS(2)),
    SPAN(scenario_role, promote_timeout, OR_NONE(0), .min = 1),
    SPAN(scenario_role, demote_timeout, OR_NONE(0), .min = 1),
    KEY(scenario_role, score, INT, UNLESS("100", 100), .min = -1000000, .max = 1000000),
    KEY(scenario_role, in_sync, BOOL, YES),
    KEY(scenario_role, catch_up, DIST, SECONDS(0), .max = SIM_NEVER),
    KEY(scenario_role, catch_up_guessed, BOOL, NO),
    KEY(scenario_role, lag, SPAN, OR_NONE(-1), .max = INT64_C(1000000000)),
    KEY(scenario_role, probed, BOOL, NO),
    KEY(scenario_role, unmeasured, BOOL, NO),
    KEY(scenario_role, starts_alone, BOOL, NO),
    KEY(scenario_role, in_bundle, BOOL, NO),
    KEY(scenario_role, outranks_primary, BOOL, NO),
    KEY(scenario_role, rejoins, BOOL, YES),
    KEY(scenario_role, elects_late, BOOL, NO),
    KEY(scenario_role, stateless, BOOL, NO),
    KEY(scenario_role, known_to_elect_late, BOOL, NO),
};
static const struct scn_table roles = {
    ROWS("role", role_rows, scenario_role),
    .ref = SCN_REF_ROLE,
    .expands = true,
    .check = scn_check_role,
    .check_list = scn_check_roles,
    PACEMAKER_KEYS("size", "with_promoted", "movable", "parent", "members", "agent", "nodes",
                   "managed", "guarded", "migrate", "monitor", "on_fail", "migration_threshold",
                   "failure_timeout", "takes_over", "state_copy", "copy_stops_last", "unmeasured",
                   "starts_alone", "lag", "in_bundle", "outranks_primary", "elects_late",
                   "stateless", "known_to_elect_late")};

static const struct scn_row place_rows[] = {
    SEVERAL(scenario_place, moved, moved_count, TEXTS),
    {"promoted", "null", .type = SCN_ROLES, .nullable = true,
     ARRAY(scenario_place, promoted, promoted_count)},
};
static const struct scn_table places = {ROWS("place", place_rows, scenario_place)};
static const struct scn_row move_rows[] = {
    KEY(scenario_move, from, INT, NULL, .max = UINT16_MAX, .required = ALWAYS),
    SEVERAL(scenario_move, out, out_count, NODES),
    {"restarts", UNLESS("[]", 0), .type = SCN_ROLES, ARRAY(scenario_move, restarts, restart_count)},
    KEY(scenario_move, failback, NODE, OR_NONE(CAU_NO_NODE)),
    KEY(scenario_move, to, INT, NULL, .max = UINT16_MAX, .required = ALWAYS),
};
static const struct scn_table moves = {ROWS("move", move_rows, scenario_move)};
static const struct scn_row order_rows[] = {
    NEEDED(scenario_order, first, ROLE),          NEEDED(scenario_order, then, ROLE),
    KEY(scenario_order, restarts, BOOL, "false"), KEY(scenario_order, mandatory, BOOL, NO),
    KEY(scenario_order, interleave, BOOL, NO),
};
static const struct scn_table order = {ROWS("order", order_rows, scenario_order)};
static const struct scn_row colocation_rows[] = {
    NEEDED(scenario_colocation, role, ROLE),
    NEEDED(scenario_colocation, with, ROLE),
};
static const struct scn_table colocations = {
    ROWS("colocation", colocation_rows, scenario_colocation)};
static const struct scn_row ignored_constraint_rows[] = {
    NEEDED(scenario_ignored_constraint, id, TEXT),
    SEVERAL(scenario_ignored_constraint, roles, role_count, ROLES),
};
static const struct scn_table ignored_constraints = {
    ROWS("constraint", ignored_constraint_rows, scenario_ignored_constraint)};
static const struct scn_row placement_rows[] = {
    KEY_OF(scenario, placement_limits, limits, WORD, UNLESS("\"unknown\"", LIMITS_UNKNOWN),
           .words = &limits_words),
    KEY(scenario, blocked_nodes, INT, OR_NONE(CAU_NODES_MAX), .max = CAU_NODES_MAX),
    LIST(scenario, places, place_count, "[]", .max = UINT16_MAX),
    LIST(scenario, moves, move_count, "[]", .max = 1000000),
    LIST(scenario, order, order_count, "[]", .max = 100000),
    LIST(scenario, colocations, colocation_count, UNLESS("[]", 0), .max = 100000),
    LIST(scenario, ignored_constraints, ignored_constraint_count, UNLESS("[]", 0), .max = 100000),
};
static const struct scn_table placement = {ROWS("placement", placement_rows, scenario),
                                           .check = scn_check_placement};

static const struct scn_row plugin_rows[] = {
    NEEDED(scenario_plugin, name, NAME),
    KEY(scenario_plugin, live, BOOL, "false"),
    DIST(scenario_plugin, scan, "\"5s\""),
    ODDS(scenario_plugin, scan_failure),
    KEY(scenario_plugin, reboot, DIST, "\"never\"", .max = SIM_NEVER),
};
static const struct scn_table plugins = {ROWS("plug-in", plugin_rows, scenario_plugin),
                                         .ref = SCN_REF_PLUGIN};

static const struct scn_row incident_rows[] = {
    KEY(scenario_incident, reason, WORD, "\"ServiceFailed\"", .words = &cau_words_reason,
        .min = CAU_WHY_NONE + 1),
    KEY(scenario_incident, service, TEXT, OR_EMPTY),
    KEY(scenario_incident, by_monitor, BOOL, NO),
    KEY(scenario_incident, failures, INT, "1", .min = 1, .max = UINT8_MAX),
    KEY(scenario_incident, doubtful, BOOL, NO),
    KEY(scenario_incident, narrowed, BOOL, NO),
    KEY(scenario_incident, ruled_out, BOOL, NO),
};
static const struct scn_table incidents = {ROWS("incident", incident_rows, scenario_incident)};

static WORDS(undo, "outcome of a rollback", "works", "unavailable", "stays_broken");
static const struct scn_row update_rows[] = {
    NEEDED(scenario_update, id, NAME),
    KEY(scenario_update, title, TEXT, OR_EMPTY),
    KEY(scenario_update, description, TEXT, OR_EMPTY),
    KEY(scenario_update, plugin, PLUGIN, NULL),
    KEY(scenario_update, size, SIZE, "0"),
    DIST(scenario_update, install, "\"30s\""),
    KEY(scenario_update, restart, BOOL, "false"),
    KEY(scenario_update, firmware, BOOL, "false"),
    KEY(scenario_update, long_restart_hint, BOOL, "false"),
    KEY(scenario_update, feature_set, VERSION, "\"\""),
    KEY(scenario_update, fate, WORD, "\"succeeds\"", .words = &fate_words),
    KEY(scenario_update, error_code, INT, "-1", .min = INT32_MIN, .max = INT32_MAX),
    ODDS(scenario_update, failure),
    ODDS(scenario_update, stage_failure),
    KEY(scenario_update, failures, INT, "0", .max = 1000),
    SEVERAL(scenario_update, requires, requires_count, UPDATES),
    SEVERAL(scenario_update, nodes, node_count, NODES),
    {"bad_on", UNLESS("[]", 0), .type = SCN_NODES, ARRAY(scenario_update, bad_on, bad_on_count)},
    KEY(scenario_update, cluster_stack, BOOL, NO),
    {"breaks", UNLESS("[]", 0), .type = SCN_SERVICES, ARRAY(scenario_update, breaks, break_count)},
    {"destabilizes", UNLESS("[]", 0), .type = SCN_SERVICES,
     ARRAY(scenario_update, destabilizes, destabilize_count)},
    SPAN(scenario_update, failure_interval, SECONDS(30), .min = SCN_PERIOD_MIN),
    KEY(scenario_update, impairs, WORD, IMPAIRMENT),
    KEY(scenario_update, impairs_for, SPAN, UNLESS("\"never\"", SIM_NEVER), .max = SIM_NEVER),
    KEY(scenario_update, fails_gate, BOOL, NO),
    SPAN(scenario_update, appears, SECONDS(0)),
    {"replaces", UNLESS("[]", 0), .type = SCN_UPDATES,
     ARRAY(scenario_update, replaces, replace_count)},
    KEY(scenario_update, withdrawn, SPAN, UNLESS("\"never\"", SIM_NEVER), .max = SIM_NEVER),
    {"used_by", UNLESS("[]", 0), .type = SCN_SERVICES,
     ARRAY(scenario_update, used_by, used_by_count)},
    KEY(scenario_update, undo, WORD, UNLESS("\"works\"", UNDO_WORKS), .words = &undo_words),
    KEY(scenario_update, suspect, BOOL, NO),
    KEY(scenario_update, incident, INT, UNLESS("0", 0), .max = CAU_INCIDENTS_MAX - 1),
    KEY(scenario_update, likely, BOOL, NO),
    {"installed_on", UNLESS("[]", 0), .type = SCN_NODES,
     ARRAY(scenario_update, installed_on, installed_on_count)},
    {"undone_on", UNLESS("[]", 0), .type = SCN_NODES,
     ARRAY(scenario_update, undone_on, undone_on_count)},
    KEY(scenario_update, former_suspect, BOOL, NO),
    KEY(scenario_update, rejected, BOOL, NO),
    KEY(scenario_update, singled_out, BOOL, NO),
};
static const struct scn_table updates = {
    ROWS("update", update_rows, scenario_update), .ref = SCN_REF_UPDATE, .expands = true,
    .check = scn_check_update, PACEMAKER_KEYS("feature_set", "cluster_stack")};

static const struct scn_row not_now_rows[] = {
    {"nodes", "[]", .type = SCN_NODES, ARRAY(scenario_script, not_now, not_now_count)},
    KEY_OF(scenario_script, not_now_until, until, SPAN, "\"never\"", .max = SIM_NEVER),
};
static const struct scn_table not_now = {ROWS("gate", not_now_rows, scenario_script)};

static const struct scn_row script_rows[] = {
    DIST(scenario_script, duration, "\"5s\""),
    ODDS(scenario_script, failure),
    SEVERAL(scenario_script, fails_on, fails_on_count, NODES),
    OBJECT(not_now),                         /* not of the post script */
    DIST(scenario_script, settle, "\"0s\""), /* of the gate alone */
};
static const struct scn_table gate = {ROWS("script", script_rows, scenario_script)};
static const struct scn_table pre = {.one = "script", .rows = script_rows, .count = 4};
static const struct scn_table post = {.one = "script", .rows = script_rows, .count = 3};

static const struct scn_row scripts_rows[] = {
    PERHAPS(pre, IN(scenario, pre), IN(scenario, pre.present)),
    PERHAPS(post, IN(scenario, post), IN(scenario, post.present)),
    PERHAPS(gate, IN(scenario, gate), IN(scenario, gate.present)),
};
static const struct scn_table scripts = {ROWS("scripts", scripts_rows, scenario)};

static const struct scn_row storage_rows[] = {
    KEY_OF(scenario, storage_resync, resync, DIST, "\"0s\"", .max = NS_MAX),
};
static const struct scn_table storage = {ROWS("storage", storage_rows, scenario)};

static const struct scn_row coordinator_rows[] = {
    NEEDED(scenario_coordinator, name, NAME),
    KEY(scenario_coordinator, node, NODE, OR_NONE(CAU_NO_NODE)),
    KEY(scenario_coordinator, site, SITE, NULL),
    SPAN(scenario_coordinator, start, OR_NONE(SIM_NEVER)),
    KEY(scenario_coordinator, when, TRIGGER, OR_NONE(0)),
    KEY(scenario_coordinator, takeover, WORD, "\"refuse\"", .words = &takeover_words),
    KEY_OF(scenario_coordinator, predecessor, resumes, COORDINATOR, OR_NONE(CAU_NO_NODE)),
    KEY(scenario_coordinator, undoes, COORDINATOR, OR_NONE(CAU_NO_NODE)),
    SPAN(scenario_coordinator, clock_skew, "\"0s\"", .min = -NS_MAX),
    KEY(scenario_coordinator, cleanup, BOOL, NO),
    KEY(scenario_coordinator, plugins_outdated, BOOL, "false"),
    KEY_OF(scenario_coordinator, options, policy, POLICY, "{}"),
};
static const struct scn_table coordinators = {
    ROWS("coordinator", coordinator_rows, scenario_coordinator), .ref = SCN_REF_COORDINATOR,
    .check = scn_check_coordinator};

static const struct scn_row fault_rows[] = {
    KEY(scenario_fault, kind, WORD, NULL, .words = &scenario_fault_words, .required = ALWAYS),
    KEY_OF(scenario_fault, when.at, at, SPAN, OR_NONE(SIM_NEVER), .max = NS_MAX),
    KEY(scenario_fault, when, TRIGGER, OR_NONE(0)),
    KEY_OF(scenario_fault, when, every, EVERY, OR_NONE(0), .max = NS_MAX),
    KEY_OF(scenario_fault, when, probability, CHANCE, OR_NONE(0), .max = 1),
    KEY_OF(scenario_fault, when.per, per, WORD, OR_NONE(PER_NOTHING), .words = &per_words,
           .min = PER_RESTART),
    {"nodes", "[]", .type = SCN_NODES, .kinds = HITS_NODE,
     ARRAY(scenario_fault, nodes, node_count)},
    {"sites", "[]", .type = SCN_SITES, .kinds = HITS_NODE | HITS_SIDE | HITS_PAIR,
     .required = HITS_SIDE | HITS_PAIR, ARRAY(scenario_fault, sites, site_count)},
    {"services", UNLESS("[]", 0), .type = SCN_SERVICES, .kinds = WITH_SERVICES | WITH_ANY_SERVICES,
     ARRAY(scenario_fault, services, service_count)},
    KEY(scenario_fault, together, BOOL, "false", .kinds = HITS_NODE),
    KEY(scenario_fault, with_site, BOOL, NO, .kinds = WITH_SITE),
    KEY(scenario_fault, coordinator, COORDINATOR, OR_NONE(CAU_NO_NODE), .kinds = HITS_COORDINATOR,
        .required = HITS_COORDINATOR),
    KEY(scenario_fault, part, WORD, OR_NONE(CAU_TURN_WHOLE), .words = &part_words,
        .kinds = WITH_PART),
    KEY(scenario_fault, repair, DIST, "\"never\"", .max = SIM_NEVER, .kinds = UNTIL_REPAIR,
        .instead = "lasts"),
    SPAN(scenario_fault, delay, "\"0s\"", .kinds = WITH_DELAY, .required = WITH_DELAY),
    KEY(scenario_fault, fails_after, SPAN, UNLESS("\"never\"", SIM_NEVER), .max = SIM_NEVER,
        .kinds = WITH_TIMEOUT),
    KEY(scenario_fault, lasts, DIST, "\"never\"", .max = SIM_NEVER, .kinds = UNTIL_LASTS,
        .instead = "repair"),
};
static const struct scn_table faults = {ROWS("fault", fault_rows, scenario_fault),
                                        .traits = scenario_fault_traits, .check = scn_check_fault};

static const struct scn_row fail_count_rows[] = {
    {"services", "[]", .type = SCN_SERVICES, .required = ALWAYS,
     ARRAY(scenario_fail_count, services, service_count)},
    SEVERAL(scenario_fail_count, nodes, node_count, NODES),
    KEY(scenario_fail_count, count, INT, "1", .min = 1, .max = SCENARIO_INFINITY),
    SPAN(scenario_fail_count, age, "\"1d\""),
};
static const struct scn_table fail_counts = {
    ROWS("fail count", fail_count_rows, scenario_fail_count)};

static const struct scn_row request_rows[] = {
    SPAN(scenario_request, at, OR_NONE(SIM_NEVER)),
    KEY(scenario_request, when, TRIGGER, OR_NONE(0)),
    KEY(scenario_request, kind, WORD, NULL, .words = &request_words, .min = CAU_REQUEST_STOP,
        .required = ALWAYS),
};
static const struct scn_table requests = {ROWS("request", request_rows, scenario_request),
                                          .check = scn_check_request};

static WORDS(outcome, "outcome", "Died", "Succeeded", "PartiallyFailed", "Failed", "Canceled");

/* What an object says by names of `ref`, and its key. */
#define SAYS(id, what, of, ...)                                                                    \
    static const struct scn_row id##_rows[] = {KEY(scenario_expect_result, value, __VA_ARGS__)};   \
    static const struct scn_table id = {ROWS(what, id##_rows, scenario_expect_result), .ref = of}
#define BY_NAME(key, n, says)                                                                      \
    {                                                                                              \
#key, "{}", .type = SCN_RESULTS, .table = &(says), ARRAY(scenario_expect, key, n)          \
    }
SAYS(status, "node", SCN_REF_NODE, WORD, NULL, .words = &cau_words_status,
     .min = CAU_STATUS_SUCCEEDED);
SAYS(outcome, "coordinator", SCN_REF_COORDINATOR, WORD, NULL, .words = &outcome_words);
SAYS(attempts, "node", SCN_REF_NODE, INT, NULL, .max = 1000);
SAYS(error, "node", SCN_REF_NODE, WORD, OR_NONE(CAU_WHY_NONE), .words = &cau_words_reason,
     .min = CAU_WHY_NONE + 1);
SAYS(home, "role", SCN_REF_ROLE, NODE, OR_NONE(CAU_NO_NODE));
SAYS(instances, "service", SCN_REF_SERVICE, INT, NULL, .max = 1000000);
static const struct scn_row downtime_rows[] = {SPAN(scenario_expect_result, span, NULL)};
static const struct scn_table downtime = {ROWS("service", downtime_rows, scenario_expect_result),
                                          .ref = SCN_REF_SERVICE};

static const struct scn_table simgrid, heap;
#define BESIDE(m) (IN(scenario, m) - IN(scenario, expect))

static const struct scn_row expect_rows[] = {
    KEY(scenario_expect, exit, INT, OR_NONE(-1), .max = 255),
    KEY(scenario_expect, status, WORD, OR_NONE(CAU_STATUS_NONE), .words = &cau_words_status,
        .min = CAU_STATUS_SUCCEEDED),
    KEY(scenario_expect, error, WORD, OR_NONE(CAU_WHY_NONE), .words = &cau_words_reason,
        .min = CAU_WHY_NONE + 1),
    BY_NAME(nodes, node_count, status),
    BY_NAME(coordinators, coordinator_count, outcome),
    BY_NAME(attempts, attempt_count, attempts),
    BY_NAME(errors, error_count, error),
    BY_NAME(roles, role_count, home),
    BY_NAME(instances, instance_count, instances),
    BY_NAME(max_downtime, max_downtime_count, downtime),
    {"never_drained", UNLESS("[]", 0), .type = SCN_NODES,
     ARRAY(scenario_expect, never_drained, never_drained_count)},
    SEVERAL(scenario_expect, order, order_count, TEXTS),
    KEY(scenario_expect, restarts, INT, OR_NONE(-1), .max = INT32_MAX),
    {"owed_restarts", "null", .type = SCN_NODES, .nullable = true,
     ARRAY(scenario_expect, owed, owed_count)},
    KEY(scenario_expect, notes, BITS, OR_NONE(UINT32_MAX), .words = &cau_words_note),
    SPAN(scenario_expect, min_duration, OR_NONE(0)),
    SPAN(scenario_expect, max_duration, OR_NONE(SIM_NEVER)),
    KEY(scenario_expect, why, TEXT, OR_EMPTY),
    PERHAPS(simgrid, BESIDE(expect_simgrid), BESIDE(expect_simgrid.given)),
    PERHAPS(heap, BESIDE(expect_heap), BESIDE(expect_heap.given)),
};
static const struct scn_table expect = {ROWS("expectation", expect_rows, scenario_expect),
                                        .check = scn_check_expect};
/* One engine's has the same keys, without those of the engines. */
#define ENGINE .one = "expectation", .rows = expect_rows, .count = ARRAY_SIZE(expect_rows) - 2
static const struct scn_table simgrid = {ENGINE, .check = scn_check_engine};
static const struct scn_table heap = {ENGINE, .check = scn_check_engine};

#define MEASURED(key) KEY(scenario_measured, key, INT, "0", .max = INT32_MAX)
static const struct scn_row measured_rows[] = {
    MEASURED(runs),
    MEASURED(restarts),
    MEASURED(installs),
    MEASURED(failures),
    KEY(scenario_measured, install_given, BOOL, NO),
    KEY(scenario_measured, restart_given, BOOL, NO),
    KEY(scenario_measured, lead, SPAN, "\"0s\"", .max = NS_MAX),
    KEY(scenario_measured, spread, REAL, "0", .max = 1),
    KEY(scenario_measured, drift, REAL, "0", .max = 1)};
static const struct scn_table measured = {
    ROWS("list of measurements", measured_rows, scenario_measured)};

#define BAD(key, kind) KEY_OF(scenario_bad_updates, rates[kind], key, REAL, "0", .max = 1)
static const struct scn_row bad_update_rows[] = {
    BAD(fails, BAD_FAILS),
    BAD(breaks, BAD_BREAKS),
    BAD(kills, BAD_KILLS),
    BAD(crashes, BAD_CRASHES),
    ODDS(scenario_bad_updates, some_nodes),
    DIST(scenario_bad_updates, crash_delay, "{\"exponential\": {\"mean\": \"10m\"}}"),
};
static const struct scn_table bad_updates = {
    ROWS("list of probabilities", bad_update_rows, scenario_bad_updates),
    .check = scn_check_bad_updates};

static WORDS(model, "network model", SCENARIO_NETWORK_MODELS);
static const struct scn_row platform_rows[] = {
    KEY(scenario_platform, file, TEXT, OR_EMPTY),
    KEY(scenario_platform, repository, TEXT, "\"repository\""),
    KEY(scenario_platform, network_model, WORD, "\"platform\"", .words = &model_words),
    KEY(scenario_platform, reference_gflops, REAL, "1", .max = 1000000),
    KEY(scenario_platform, xml, TEXT, OR_EMPTY),
};
static const struct scn_table platform = {ROWS("platform", platform_rows, scenario_platform),
                                          .check = scn_check_platform};

static const struct scn_row outage_rows[] = {
    NEEDED(scenario_outage, node, NODE),
    SPAN(scenario_outage, start, NULL, .required = ALWAYS),
    KEY(scenario_outage, end, SPAN, "\"never\"", .max = SIM_NEVER),
    SPAN(scenario_outage, every, OR_NONE(0), .min = SCN_PERIOD_MIN),
};
static const struct scn_table outages = {ROWS("outage", outage_rows, scenario_outage),
                                         .check = scn_check_outage};
static const struct scn_row state_file_rows[] = {
    NEEDED(scenario_state_file, node, NODE),
    NEEDED(scenario_state_file, file, TEXT),
};
static const struct scn_table state_files = {
    ROWS("state file", state_file_rows, scenario_state_file)};
static const struct scn_row trace_rows[] = {
    KEY(scenario_trace, csv, TEXT, OR_EMPTY),
    KEY(scenario_trace, origin, DATE, OR_NONE(0)),
    LIST(scenario_trace, state_files, state_file_count, "[]", .max = CAU_NODES_MAX),
    SPAN(scenario_trace, length, OR_NONE(0), .min = 1),
    SPAN(scenario_trace, offset, OR_NONE(SIM_NEVER)),
    {"outages", "[]", .type = SCN_LIST, .table = &outages, .max = SCN_OUTAGES_MAX,
     ARRAY(scenario_trace, outages.list, outages.count)},
};
static const struct scn_table failure_trace = {ROWS("failure trace", trace_rows, scenario_trace),
                                               .check = scn_check_trace};

static const struct scn_row root_rows[] = {
    {"caucus", .type = SCN_SKIP, .required = ALWAYS},
    KEY(scenario, name, NAME, "\"unnamed\""),
    KEY(scenario, note, TEXT, OR_EMPTY),
    KEY(scenario, assumed, TEXT, OR_EMPTY),
    PERHAPS(measured, IN(scenario, measured), IN(scenario, captured)),
    KEY_OF(scenario, start_ms, start, DATE, "\"2030-01-01T00:00:00Z\""),
    KEY(scenario, seed, SEED, "1"),
    KEY(scenario, draws_by_name, BOOL, UNLESS("false", 0)),
    {"cluster", .type = SCN_OBJECT, .table = &cluster, .required = ALWAYS},
    LIST(scenario, sites, site_count, "[{\"name\": \"site1\"}]", .min = 1,
         .max = SCENARIO_SITES_MAX),
    LIST(scenario, links, link_count, "[]", .max = 1000000),
    OBJECT(network),
    {"node_defaults", .type = SCN_SKIP, .table = &nodes},
    LIST(scenario, nodes, node_count, NULL, .required = ALWAYS, .min = 1, .max = CAU_NODES_MAX),
    LIST(scenario, roles, role_count, "[]", .max = SCENARIO_ROLES_MAX),
    SEVERAL(scenario, other_services, other_service_count, TEXTS),
    LIST(scenario, fail_counts, fail_count_count, UNLESS("[]", 0), .max = 100000),
    PERHAPS(placement, 0, IN(scenario, placement_given)),
    LIST(scenario, plugins, plugin_count, "[{\"name\": \"Microsoft.WindowsUpdatePlugin\"}]",
         .min = 1, .max = CAU_PLUGINS_MAX),
    LIST(scenario, incidents, incident_count, UNLESS("[]", 0), .max = CAU_INCIDENTS_MAX),
    LIST(scenario, updates, update_count, "[]", .max = 100000),
    PERHAPS(bad_updates, IN(scenario, bad_updates), IN(scenario, bad_updates.given)),
    SPAN(scenario, repeat_after, UNLESS("\"7d\"", INT64_C(1000000000) * 7 * 86400)),
    OBJECT(scripts),
    OBJECT(storage),
    KEY_OF(scenario, options, policy, POLICY, "{}"),
    LIST(scenario, coordinators, coordinator_count, "[{\"name\": \"c1\"}]", .min = 1, .max = 1000),
    LIST(scenario, faults, fault_count, "[]", .max = 100000),
    PERHAPS(failure_trace, IN(scenario, trace), IN(scenario, trace.given)),
    PERHAPS(platform, IN(scenario, platform), IN(scenario, platform.given)),
    LIST(scenario, requests, request_count, "[]", .max = 1000),
    PERHAPS(expect, IN(scenario, expect), IN(scenario, expect.given)),
    KEY(scenario, check, JSON, OR_NONE(0), .form = "{}"),
};
const struct scn_table scn_root = {ROWS("scenario", root_rows, scenario),
                                   .check = scn_check_scenario,
                                   PACEMAKER_KEYS("other_services", "fail_counts", "placement")};

const struct scn_law scn_laws[4] = {
    {"uniform", "min", "max", NULL, LAW_UNIFORM, 0},
    {"exponential", "mean", NULL, NULL, LAW_EXPONENTIAL, 0},
    {"weibull", "scale", NULL, "shape", LAW_WEIBULL, 100},
    {"lognormal", "median", NULL, "sigma", LAW_LOGNORMAL, SCENARIO_SIGMA_MAX},
};
