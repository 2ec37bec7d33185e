/* Reads advisories in the Open Source Vulnerability format, https://ossf.github.io/osv-schema/. */
#ifndef RUN_AUDIT_OSV_H
#define RUN_AUDIT_OSV_H

#include "real-backend/run/audit/fix.h"

struct osv_found {
    uint32_t count;
    struct strv ids; /* of the first record: its own, and then those that it fixes */
};

/* Adds the records of a file, or of all *.json files below a directory. With `id`,
 * it adds only those that have this id or fix it, but still checks all. Returns NULL, or a malloc'd
 * message that names the first file that is no valid record. */
char *osv_read(struct fix_list *list, const char *path, const char *id, struct osv_found *found);

/* Returns the release of fix_node for the ID:VERSION_ID of os-release(5), malloc'd. */
char *osv_release_of_node(const char *id_and_version);

/* Returns a sentence that says where to get the record of `id` for a release, malloc'd. */
char *osv_describe_download(const char *release, const char *id);

#endif
