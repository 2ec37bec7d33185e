/* The CVE numbers in Debian's changelogs. Only files on the node are read, because `apt-get
 * changelog` would ask the distribution's server. */
#ifndef NODE_APT_CHANGELOG_H
#define NODE_APT_CHANGELOG_H

#include "real-backend/node/apt/apt.h"

/* For each NAME=VERSION, adds the CVE numbers of the entries that are newer than the installed
 * version, as one text for wire_update.advisories. The text is empty if the changelog has none, or
 * if the package has not been downloaded. With `only`, it quotes what they say about that CVE. */
void apt_find_new_cves(struct strv *ret, const struct apt_options *options, const struct strv *ids,
                       const char *only);

/* Returns the path of a downloaded package, malloc'd, or NULL. The name has no architecture. */
char *apt_find_download(const char *name, const char *version);

/* Gets the version of an entry that names the CVE, and what it says about that. */
typedef void apt_on_mention(const struct apt_package *package, const char *version,
                            const char *quote);

/* Searches the changelogs of the installed packages, once for each version of a source. */
void apt_find_mentions(const struct apt_state *state, const char *cve, apt_on_mention *on_mention);

#endif
