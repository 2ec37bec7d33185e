/* The vocabulary of the verb Measure, which a drain's note uses too.
 *
 * Each result is a note named "KIND:NAME", whose text is a state, a space and a detail. An item
 * that does not answer in time has no result. */
#ifndef PROTOCOL_MEASURE_H
#define PROTOCOL_MEASURE_H

enum measure_kind {
    MEASURE_RESOURCE = 'r',
    MEASURE_FENCE = 'f',
    MEASURE_UNIT = 'u',   /* only active ones; an empty name means that their list is complete */
    MEASURE_SBD = 's',    /* likewise, the readable disks */
    MEASURE_DAEMON = 'd', /* likewise, the systemd services that are active, starting or failed */
    /* The state lists the ids of the peers that a Corosync link connects to, separated by commas,
     * and the detail is its address. An empty name means that the list of links is complete. */
    MEASURE_LINK = 'l',
    /* The coordinator derives the others from the cluster's state. */
    MEASURE_QDEVICE = 'q',   /* without a name */
    MEASURE_FOUND = 'p',     /* Pacemaker's probe found it active; "stopped" if it has been since */
    MEASURE_ATTRIBUTE = 'a', /* the state is its value, or absent if it is undefined */
    MEASURE_HEIRS = 'h',     /* the state lists the nodes to which that value may move */
};

#define MEASURE_OK       "ok" /* it is active, or works */
#define MEASURE_STOPPED  "stopped"
#define MEASURE_STARTING "starting"
#define MEASURE_FAILED   "failed"
#define MEASURE_HOSTED   "hosted"  /* Pacemaker runs it on the node */
#define MEASURE_SKIPPED  "skipped" /* it was not measured */
#define MEASURE_NO_PEERS "none"

#endif
