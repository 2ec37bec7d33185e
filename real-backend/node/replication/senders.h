/* Ends WAL senders that would hold up the stop of a demoted PostgreSQL primary.
 *
 * PAF demotes by restarting the primary as a standby. A replica may reconnect to it just before the
 * floating address leaves. The stop that follows then waits for that replica's reply, which cannot
 * arrive, until wal_sender_timeout: a minute by default. Pacemaker promotes only after that stop.
 *
 * No commit depends on such a sender. The demotion has sent all WAL before, and the connection is
 * dead in any case.
 *
 * A shutdown also waits without limit until each logical consumer has confirmed everything. Those
 * senders are ended after two seconds. Their slots keep what the consumers have not confirmed. */
#ifndef NODE_REPLICATION_SENDERS_H
#define NODE_REPLICATION_SENDERS_H

/* If the instance in `data` is a standby, sends SIGTERM, as pg_terminate_backend() does, to each of
 * its WAL senders whose local address this node no longer has. Returns their number. */
unsigned pg_end_stranded_senders(const char *data);

#endif
