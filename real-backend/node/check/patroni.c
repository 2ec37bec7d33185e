/* The probes for a node of a Patroni cluster: see probe.h. */
#include "real-backend/node/check/probe.h"

#include "real-backend/node/base/boot.h"
#include "real-backend/node/patroni/files.h"
#include "real-backend/node/patroni/unit.h"

void probe_identity(const struct probe *probe)
{
    CAU_OWNED char *boot = boot_id();
    node_say_note(probe->job, probe->rule, boot);
}

/* Patroni's release notes ask for 3.1 before 4. This skips it, as from Debian 12 to PGDG. */
static void check_upgrade(const struct probe *probe)
{
    CAU_OWNED char *output = node_tool_output((struct node_tool){
        .argv = (const char *[]){"apt-cache", "policy", "patroni", NULL}, .limit_ms = PROBE_MS});
    const char *candidate = strstr(wire_text(output), "Candidate: ");
    if (candidate == NULL || strstr(output, "Installed: 3.0.") == NULL ||
        strtol(candidate + strlen("Candidate: "), NULL, 10) < 4) {
        return;
    }
    CAU_OWNED char *held = node_tool_output((struct node_tool){
        .argv = (const char *[]){"apt-mark", "showhold", "patroni", NULL}, .limit_ms = PROBE_MS});
    if (*wire_text(held) == '\0') {
        probe_say(probe, "apt-mark hold patroni",
                  "an update would take Patroni from 3.0 to version 4 or later, and a failover "
                  "between those is not reliable; bring each member to 3.1 or later first");
    }
}

void probe_patroni_setup(const struct probe *probe)
{
    const struct patroni_unit *unit = patroni_unit();
    if ((unit->name != NULL || unit->is_running) && unit->problem != NULL) {
        probe_say(probe, "", "%s", unit->problem);
    } else if (unit->name != NULL) {
        check_upgrade(probe);
    }
    CAU_OWNED char *why = unit->problem == NULL ? patroni_try_ban() : NULL;
    if (why != NULL) {
        probe_say(probe, "", "its copy could not be banned from promotion: %s", why);
    }
}

static void check_enabled(const struct probe *probe, const char *unit)
{
    NODE_TOOL tool = {.argv = (const char *[]){"systemctl", "is-enabled", unit, NULL},
                      .limit_ms = PROBE_MS};
    if (node_tool_run(&tool) == 0 && streq(tool.output, "disabled\n")) {
        CAU_OWNED char *remedy = xasprintf("systemctl enable %s", unit);
        probe_say(probe, remedy, "%s does not start at boot, so its vote would not return", unit);
    }
}

/* The operand is a node that has a member of etcd. */
void probe_etcd_unit(const struct probe *probe)
{
    if (streq(probe->operand, probe->job->request->node)) {
        check_enabled(probe, "etcd.service");
    }
}

/* The operand lists the nodes that the store records as drained, separated by blanks. */
void probe_patroni_runs(const struct probe *probe)
{
    CAU_OWNED char *unit = xstrdup(wire_text(patroni_unit()->name));
    STRV drained = {0};
    strv_split(&drained, probe->operand, " ");
    if (*unit == '\0' || strv_contains(&drained, probe->job->request->node)) {
        return;
    }
    CAU_OWNED char *state = patroni_unit_state(), *hold = patroni_hold_path();
    if (patroni_read_hold() != PATRONI_NOT_HELD) {
        CAU_OWNED char *remedy =
            xasprintf("rm %s && systemctl daemon-reload && systemctl start %s", hold, unit);
        probe_say(probe, remedy,
                  "a drain of which etcd has no record keeps Patroni stopped; start it once the "
                  "cluster has a primary");
    } else if (!streq(state, "active")) {
        CAU_OWNED char *remedy = xasprintf("journalctl -e -u %s", unit);
        probe_say(probe, remedy, "Patroni is not running; find out why before you start it");
    }
}
