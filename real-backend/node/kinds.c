/* See kinds.h. */
#include "real-backend/node/kinds.h"

#include "real-backend/node/cluster/attributes.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/document.h"
#include "real-backend/node/cluster/local.h"
#include "real-backend/node/cluster/role.h"
#include "real-backend/node/copies/handover.h"
#include "real-backend/node/copies/lift.h"
#include "real-backend/node/look.h"
#include "real-backend/node/patroni/keep_wal.h"
#include "real-backend/node/patroni/store.h"
#include "real-backend/node/patroni/turn.h"
#include "real-backend/node/service.h"
#include "real-backend/node/suspects.h"

static node_verb *const common_verbs[WIRE_VERBS] = {
    [WIRE_LOOK] = node_look,      [WIRE_RESTART] = node_restart, [WIRE_ABLE] = node_able,
    [WIRE_MANAGE] = node_manage,  [WIRE_SCAN] = node_scan,       [WIRE_STAGE] = node_plugin,
    [WIRE_INSTALL] = node_plugin, [WIRE_SCRIPT] = node_script,   [WIRE_SAVE] = node_save,
    [WIRE_FETCH] = node_fetch,    [WIRE_HISTORY] = node_history, [WIRE_KEEP] = node_keep,
    [WIRE_CHECK] = node_check,    [WIRE_REMOVE] = node_remove,
};

const struct node_kind node_kinds[KIND_COUNT] = {
    [KIND_PACEMAKER] = {.verbs =
                            {
                                [WIRE_CONFIG] = node_config,
                                [WIRE_LOCK_READ] = node_lock_read,
                                [WIRE_LOCK_WRITE] = node_lock_write,
                                [WIRE_ACK] = node_ack,
                                [WIRE_ASK] = node_ask,
                                [WIRE_SUSPEND] = node_suspend,
                                [WIRE_RESUME] = node_resume,
                                [WIRE_BAN] = node_ban,
                                [WIRE_LIFT] = node_lift,
                                [WIRE_HAND_OVER] = node_hand_over,
                                [WIRE_WHAT_IF] = node_what_if,
                                [WIRE_SETTLE] = node_rest,
                                [WIRE_MEASURE] = node_measure,
                                [WIRE_SCHEDULE] = node_schedule,
                                [WIRE_USES] = node_uses,
                                [WIRE_DEMOTING] = node_demoting,
                                [WIRE_INSTALL] = service_install,
                                [WIRE_RAISE] = node_raise,
                                [WIRE_ROLE] = node_role,
                                [WIRE_UPDATING] = node_updating,
                                [WIRE_DEDUPLICATE] = node_deduplicate,
                                [WIRE_NODE_STATE] = node_tell_state,
                            }},
    [KIND_MACHINE] = {.store = &local_store,
                      .verbs =
                          {
                              [WIRE_LOCK_READ] = document_lock_read,
                              [WIRE_LOCK_WRITE] = document_lock_write,
                              [WIRE_ACK] = document_ack,
                              [WIRE_ASK] = document_ask,
                              [WIRE_SUSPEND] = local_suspend_or_resume,
                              [WIRE_RESUME] = local_suspend_or_resume,
                          }},
    [KIND_PATRONI] = {.store = &patroni_store,
                      .verbs =
                          {
                              [WIRE_LOCK_READ] = document_lock_read,
                              [WIRE_LOCK_WRITE] = document_lock_write,
                              [WIRE_ACK] = document_ack,
                              [WIRE_ASK] = document_ask,
                              [WIRE_SUSPEND] = patroni_suspend,
                              [WIRE_RESUME] = patroni_resume,
                              [WIRE_BAN] = patroni_ban,
                              [WIRE_LIFT] = patroni_lift,
                              [WIRE_DEMOTING] = node_demoting,
                              [WIRE_KEEP_WAL] = patroni_keep_wal,
                              [WIRE_MEASURE] = node_measure,
                              [WIRE_UPDATING] = patroni_set_excluded,
                              [WIRE_NODE_STATE] = patroni_set_node_state,
                          }},
};

node_verb *node_find_verb(enum cluster_kind kind, enum wire_verb verb)
{
    node_verb *own = node_kinds[kind].verbs[verb];
    return own != NULL ? own : common_verbs[verb] != NULL ? common_verbs[verb] : node_say_ok;
}
