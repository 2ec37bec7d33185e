/* The security advisories and CVE numbers of an update. They travel as one text of ids that are
 * separated by blanks, such as "RHSA-2026:1 CVE-2026-1234". No id means that none is known, never
 * that the update fixes nothing. */
#ifndef CAU_ADVISORIES_H
#define CAU_ADVISORIES_H

#include "core/util/json_write.h"
#include "core/util/strv.h"

#define CAU_ADVISORIES_MAX 131072u /* bytes; an update of the kernel may fix thousands of CVEs */

/* Returns the length of the CVE number with which the text begins, or 0. */
size_t cau_cve_length(const char *text);

/* Does the value of --advisory name a file or a directory, rather than an id? */
bool cau_advisory_is_path(const char *text);

/* Does the text have only the characters of an id? */
bool cau_is_advisory_id(const char *text);

/* These check one value of --cve, --advisory or --package. They return NULL, or a malloc'd message.
 */
char *cau_check_cve(const char *text);
char *cau_check_advisory(const char *text);
char *cau_check_package(const char *text);

/* Returns the ids as such a text, sorted and each once, as far as they fit. The result is malloc'd,
 * or NULL for an empty list. */
char *cau_advisories_join(struct strv *ids);

/* Adds the ids of such a text, which may be NULL, to the two lists. */
void cau_advisories_split(const char *text, struct strv *advisories, struct strv *cves);

/* Writes the members "Advisories" and "Cves", each only if it has an id. */
void cau_advisories_put(struct json_writer *json, const char *text);

/* Returns "security fix: RHSA-2026:1, CVE-2026-1234", malloc'd, with the first few CVEs. */
char *cau_advisories_describe(const struct strv *advisories, const struct strv *cves);

/* Explains the updates that have no such mark. */
#define CAU_SECURITY_UNKNOWN                                                                       \
    "Whether an update without the mark \"security fix\" is one is not known."

#endif
