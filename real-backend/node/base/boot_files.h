/* Checks the two files that most often keep a node from returning after a restart. Nobody reads
 * them while the node runs, so a bad edit can stay unnoticed until the next update. */
#ifndef NODE_BOOT_FILES_H
#define NODE_BOOT_FILES_H

#define COROSYNC_CONF "/etc/corosync/corosync.conf"
#define FSTAB         "/etc/fstab"

/* Both return a malloc'd message, or NULL if the file is sound or that cannot be determined. */

/* Runs `corosync -t`, and compares what must agree with the running cluster. If the file is sound
 * and uses a key, `ret_key_checksum` gets a malloc'd checksum of it. That may be NULL. */
char *corosync_conf_check(char **ret_key_checksum);

/* Finds an entry that systemd needs for the boot, but could not mount. */
char *fstab_check(void);

#endif
