/* What a run changes on this node, and the package files that can undo it.
 *
 * UNDO_ROOT/RUN holds record.json, the files, and an empty file for each phase that has begun.
 * Staging writes the record and the files, before the drain except for follow-on updates. Nothing
 * here fails a run: a problem only means that the run cannot be undone. */
#ifndef NODE_UNDO_RECORD_H
#define NODE_UNDO_RECORD_H

#include "real-backend/node/base/job.h"
#include "real-backend/node/packages/packages.h"

#define UNDO_ROOT         NODE_STATE "/undo"
#define UNDO_INSTALLING   "installing"
#define UNDO_RESTORING    "restoring"
#define UNDO_DOWNLOAD_MS  300000 /* a slow mirror must not make staging time out */
#define UNDO_FOLLOW_ON_MS 30000  /* the same limit if undo_is_follow_on() */

/* One version of a package. */
struct undo_package {
    const char *name, *version;
    const char *digest;    /* of its kept file; NULL: there is none */
    uint64_t size;         /* when installed; 0 = unknown */
    bool automatic;        /* installed only as a dependency */
    bool coexists;         /* other versions can be installed beside it, as with rpm's kernels */
    bool unfinished;       /* not stored */
    const char *directory; /* in a merged record, that of its own run; not stored */
};

/* It does not own the strings. */
struct undo_list {
    struct undo_package *items;
    uint32_t count;
};
#define UNDO_LIST CAU_AT_END(undo_list_clear) struct undo_list

void undo_list_add(struct undo_list *list, struct undo_package package);
void undo_list_clear(struct undo_list *list);
/* A `version` of NULL matches any. Returns NULL if there is none. */
const struct undo_package *undo_find(const struct undo_list *list, const char *name,
                                     const char *version);

struct undo_record {
    struct undo_list before; /* what the run replaces, removes or may take files from */
    struct undo_list after;  /* what it installs */
    const char *directory;   /* NULL outside a run */
    const char *extension;   /* of the files: "deb" or "rpm" */
    const char *obstacle;    /* why the run can never be undone, or NULL */
    uint32_t format;
    struct cau_pool pool;
};
#define UNDO_RECORD CAU_AT_END(undo_record_clear) struct undo_record

/* Returns 0, or with an empty record -EINVAL (not a run's id), -ENOENT, -EIO (unreadable) or
 * -EBADMSG (damaged). */
int undo_record_load(struct undo_record *ret, const char *run);
int undo_record_save(struct undo_record *record); /* 0 or -errno */
void undo_record_clear(struct undo_record *record);

/* Adds an earlier run to a record that is empty or was made by this function. The result leads back
 * to the state before both, but a package that something else changed between them only goes back
 * to its version before the later run. */
void undo_record_merge(struct undo_record *record, const struct undo_record *earlier);

/* The path of a package's kept file, malloc'd. */
char *undo_file(const struct undo_record *record, const struct undo_package *package);

/* Flushes a file to disk and returns its checksum, malloc'd; NULL if it cannot be read. */
char *undo_digest(const char *path);

void undo_begin_phase(const char *run, const char *phase);
time_t undo_phase_began(const char *run, const char *phase); /* 0 if it has not */

/* Returns a malloc'd message if another account could change what a run has kept; else NULL. */
char *undo_store_check(const char *run);

/* The bytes that all kept files take. */
uint64_t undo_store_size(void);

/* Deletes the package files of a run, or with "" those of all runs. The records stay. */
void undo_delete_files(const char *run);

/* Lists the runs that are kept whatever their age: `run`, and the last other one that installed
 * something. With `keeps_all`, these are all. */
void undo_store_list_kept(const char *run, bool keeps_all, struct strv *ret);

/* Deletes the remaining runs, unless they began to install within the last 30 days. */
void undo_store_prune(const char *run);

/* Frees `bytes` by deleting package files of the remaining runs, the oldest run first. Returns
 * false, and deletes nothing, if they have too few. A request outside a run only gets the answer.
 */
bool undo_store_reclaim(const struct plugin_request *request, uint64_t bytes);

#endif
