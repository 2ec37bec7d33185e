/* Checks the two files that most often keep a node from returning after a restart. Nobody reads
 * them while the node runs, so a bad edit can stay unnoticed until the next update. */
#ifndef NODE_BOOT_FILES_H
#define NODE_BOOT_FILES_H

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define FSTAB         "/etc/fstab"

/* Both return a malloc'd message, or NULL if the file is sound or that cannot be determined. */

/* Compares the quorum settings and the nodes in the file with those of the running Corosync. */
char *corosync_conf_check(void);

/* Finds an entry that systemd needs for the boot, but could not mount. */
char *fstab_check(void);

#endif
