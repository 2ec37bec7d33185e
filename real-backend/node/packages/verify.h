/* Finds the resource and fence agents whose content differs from that of their installed package.
 */
#ifndef NODE_VERIFY_H
#define NODE_VERIFY_H

#include "core/util/strv.h"

/* Two lists of the same length. */
struct changed_files {
    struct strv paths;
    struct strv packages; /* dpkg's NAME without an architecture, or rpm's NAME.ARCH */
};
void changed_files_clear(struct changed_files *files);
#define CHANGED_FILES CAU_AT_END(changed_files_clear) struct changed_files

/* Adds the changed files among those that match the patterns of glob(7), and among the targets of
 * matching links. `format` is "deb" or "rpm". Configuration files, diverted files and those of no
 * package are left out. Returns NULL, or a malloc'd message if the files could not be verified. */
char *verify_agents(struct changed_files *ret, const char *format, const struct strv *patterns);

#endif
