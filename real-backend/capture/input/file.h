/* Turns a saved configuration into the answer that its cluster would give, with the help of
 * Pacemaker's tools on this machine. */
#ifndef CAPTURE_FILE_H
#define CAPTURE_FILE_H

#include "core/util/text.h"
#include "real-backend/coordinator/real.h"

struct capture_file {
    struct real_answer answer; /* its snapshot has no votes and no quorum */
    char *cib, *mon;           /* of the cluster at rest; the answer borrows both */
    struct cau_text notes;     /* what had to be assumed, one line each */
    char **drains;             /* by node: the scheduler's malloc'd answer to its drain, or NULL */
    bool has_status, has_corosync;
    bool lacks_quorum; /* according to the CIB itself */
};
#define CAPTURE_FILE CAU_AT_END(capture_file_clear) struct capture_file

/* `corosync` is the path of a corosync.conf, or NULL for the one in the archive, if any. Returns 0,
 * or an exit code with a malloc'd message. The caller clears `ret` in either case. */
int capture_file_read(struct capture_file *ret, const char *path, const char *corosync,
                      char **reterr_why);
void capture_file_clear(struct capture_file *file);

#endif
