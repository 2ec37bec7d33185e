/* corosync.conf as Corosync itself keeps it: "KEY (str) = VALUE", one a line, as corosync-cmapctl
 * prints it. */
#ifndef CAPTURE_COROSYNC_H
#define CAPTURE_COROSYNC_H

/* malloc'd; what is no line of the file's form is left out. If the braces do not match, or sections
 * are nested too deeply, `reterr_why` gets a message and the keys are partial. */
char *capture_corosync(const char *conf, char **reterr_why);

#endif
