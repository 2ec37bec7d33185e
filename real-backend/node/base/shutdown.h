/* What systemd-logind knows about shutdowns: who blocks them, and whether one is scheduled. */
#ifndef NODE_SHUTDOWN_H
#define NODE_SHUTDOWN_H

/* Returns the holders of inhibitor locks that block a shutdown, as "A, B" (malloc'd). Returns NULL
 * if there are none, or if logind does not answer. */
char *shutdown_inhibitors(void);

/* Describes the scheduled shutdown, as "a reboot for 2030-01-01 02:00 UTC" (malloc'd), or returns
 * NULL if there is none. */
char *shutdown_scheduled(void);

#endif
