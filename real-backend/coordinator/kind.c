/* See kind.h. */
#include "real-backend/coordinator/kind.h"

#include "real-backend/coordinator/patroni/patroni.h"

#include <errno.h>

static int read_pacemaker(struct snapshot *ret, const struct wire_look *look)
{
    return snapshot_read(ret, &look->cluster);
}

const struct real_kind real_kinds[KIND_COUNT] = {
    [KIND_PACEMAKER] = {.read_snapshot = read_pacemaker,
                        .manager = "Pacemaker",
                        .show_services = "crm_mon -1rf",
                        .units = "corosync pacemaker",
                        .is_cluster = true,
                        .has_cib = true},
    [KIND_MACHINE] = {.read_snapshot = snapshot_read_machine,
                      .manager = "systemd",
                      .show_services = "systemctl --failed",
                      .units = "",
                      .no_role =
                          "needs Pacemaker; on a single machine let a timer start `caucus run`"},
    [KIND_PATRONI] = {.read_snapshot = patroni_read_look,
                      .predict = patroni_predict,
                      .manager = "Patroni",
                      .show_services = "patronictl list",
                      .units = "etcd patroni",
                      .acts_on_node = true,
                      .no_role = "a Patroni cluster cannot have the self-updating role; let a "
                                 "timer on another machine start `caucus run`",
                      .is_cluster = true},
};

int snapshot_read_look(struct snapshot *ret, const struct wire_look *look, enum cluster_kind kind)
{
    *ret =
        (struct snapshot){.kind = kind, .observer.node = CAU_NO_NODE, .tie_breaker = CAU_NO_NODE};
    return look->has_cluster ? real_kinds[kind].read_snapshot(ret, look) : -EAGAIN;
}
