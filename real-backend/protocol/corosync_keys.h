/* The parser of corosync.conf, for nodes and for saved files. It gives the settings the form in
 * which corosync-cmapctl prints them: a line "KEY (str) = VALUE" for each. */
#ifndef PROTOCOL_COROSYNC_KEYS_H
#define PROTOCOL_COROSYNC_KEYS_H

/* Returns those lines, malloc'd. The sections "node" and "interface" are numbered by their
 * position. Malformed lines are skipped, since `corosync -t` judges the syntax. If the braces do
 * not match, or sections are nested too deeply, `reterr_why` gets a message and the keys are
 * partial. */
char *corosync_keys_parse(const char *conf, char **reterr_why);

#endif
