/* manifest.json of a real run: what it is about, and whether it has ended. Private to this folder.
 */
#ifndef RUN_MANIFEST_H
#define RUN_MANIFEST_H

#include "core/plan.h"
#include "real-backend/protocol/kind.h"

struct run_manifest {
    char *cluster;         /* its name */
    char *spelled;         /* CLUSTER as it was given; a file by its absolute path */
    char *credential;      /* USER[:KEYFILE] as it was given, or NULL */
    char *password_source; /* see cau_password_later_source; or NULL */
    struct cau_guid run, orchestrator;
    enum cluster_kind kind;
    uint32_t core; /* the version of the core that has written its journal; only read */
    bool ended;
    int exit_code; /* when ended */
};

/* The text; malloc'd. */
char *run_manifest_text(const struct run_manifest *manifest);

/* Reads that of a run directory. Returns 0, or -EINVAL with a sentence; a simulated run's is
 * refused. _done is allowed after any return. */
int run_manifest_read(struct run_manifest *ret, const char *directory, char **reterr_why);
void run_manifest_done(struct run_manifest *manifest);

#endif
