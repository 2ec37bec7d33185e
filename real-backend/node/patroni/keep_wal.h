/* Keeps this server's WAL for a member that is out for its turn. Patroni 3 drops the slot of a
 * stopped member after half a minute, and Patroni 4 after half an hour.
 *
 * The job holds a temporary slot, which Patroni ignores, and which PostgreSQL drops when the job's
 * session ends for whatever reason. It needs no coordinator. It ends when the member streams again
 * after its turn, when half of the disk's free space has been used up, or after a day. A standby
 * keeps the WAL too, because it may become the primary meanwhile. */
#ifndef NODE_PATRONI_KEEP_WAL_H
#define NODE_PATRONI_KEEP_WAL_H

#include "real-backend/node/base/job.h"

node_verb patroni_keep_wal;

#endif
