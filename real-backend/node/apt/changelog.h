/* The CVE numbers in Debian's changelogs. Only files on the node are read, because `apt-get
 * changelog` would ask the distribution's server. */
#ifndef NODE_APT_CHANGELOG_H
#define NODE_APT_CHANGELOG_H

#include "real-backend/node/apt/apt.h"

/* For each NAME=VERSION, adds the CVE numbers of the entries that are newer than the installed
 * version, as one text for wire_update.advisories. The text is empty if the changelog has none, or
 * if the package has not been downloaded. */
void apt_find_new_cves(struct strv *ret, const struct apt_options *options, const struct strv *ids);

/* Adds the entries of WIRE_NOTE_FIXED for the installed packages whose changelog names the CVE, and
 * for the older packages of their sources. */
void apt_find_fixed_versions(struct strv *ret, const char *cve);

#endif
