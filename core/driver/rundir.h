/* A new run directory appears complete or not at all: it is written under a temporary name beside
 * its place and renamed when all is in it and synced.
 *
 * The temporary name is "PATH.part-PID"; what a killed process left there is removed by the next
 * one that writes to PATH. */
#ifndef CAU_RUNDIR_H
#define CAU_RUNDIR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdio.h>

struct cau_rundir {
    char *path;  /* where it will stand */
    char *stage; /* where it is written */
    FILE *mark;  /* locked while it is */
    bool force;
    bool snapshot; /* need not survive a power loss */
};

/* The file by which a directory is known as a run's. */
#define CAU_RUNDIR_MARK "manifest.json"

/* 1 empty or not there, 0 holds something, < 0 -errno (-ENOTDIR: something else stands there). */
int cau_rundir_is_free(const char *path);

/* Refuses (-EEXIST, with a sentence) when `path` exists and is not empty, unless `force` (then a
 * simulated run in it is replaced at commit; see output.h). The parent directory must exist. Other
 * failures: -errno with a sentence (malloc'd). After a failure there is nothing to abandon. */
int cau_rundir_open(struct cau_rundir *dir, const char *path, int force, char **reterr_why);

/* Writes one whole file in it, synced; `name` may contain sub-directories ("coordinators/c2/x"),
 * which are made as needed, but no "..". A file is written once. Returns 0, or -errno with a
 * sentence; the directory can then only be abandoned. */
int cau_rundir_put(struct cau_rundir *dir, const char *name, const char *data, size_t size,
                   char **reterr_why);

/* commit renames into place; abandon removes what was staged. Both free the struct's members. A
 * commit that fails has removed what was staged. */
int cau_rundir_commit(struct cau_rundir *dir, char **reterr_why);
void cau_rundir_abandon(struct cau_rundir *dir);

/* A snapshot shows a simulated run that is under way. It is a run directory inside the stage of
 * `dir`, is written like any other, replaces the one before it, and ends with the stage. */
int cau_rundir_open_snapshot(const struct cau_rundir *dir, struct cau_rundir *ret,
                             char **reterr_why);

/* The file of a snapshot that holds its simulated time, as in records. */
#define CAU_RUNDIR_NOW "now.txt"

/* The snapshot of the run that a process of this user is writing to `path`; malloc'd, or NULL. */
char *cau_rundir_find_snapshot(const char *path);

#endif
