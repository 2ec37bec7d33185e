/* What updates mean for the PostgreSQL servers that the cluster manages on this node.
 *
 * A setting of Patroni's PostgreSQL that waits for a restart is offered as POSTGRES_RESTART_ID,
 * beside the updates of any plug-in. The plug-in never sees it. Installing it changes nothing: the
 * drain has stopped PostgreSQL, and the node's return starts it. The probe "databases" reports
 * after the run which settings are still pending. */
#ifndef NODE_REPLICATION_UPKEEP_H
#define NODE_REPLICATION_UPKEEP_H

#include "real-backend/node/base/job.h"

struct plugin_request;

/* Offers POSTGRES_RESTART_ID if a turn would apply a setting, unless the scan is for a selection.
 * Settings that a turn cannot apply get a note. */
void upkeep_offer_restart(struct node_job *job, const struct plugin_request *scan);

/* Stages or installs POSTGRES_RESTART_ID. */
void upkeep_answer_restart(struct node_job *job, const struct wire_update *update);

/* Sends PLUGIN_COLLATIONS if the update brings another upstream version of glibc to a server. */
void upkeep_check_collations(struct node_job *job, const struct wire_update *update);

/* Sends a note for each setting that is not in effect, and on a primary for each database with
 * outdated extensions. */
void upkeep_report(struct node_job *job);

#endif
