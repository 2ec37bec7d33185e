/* Run directories: stage, sync, rename. See rundir.h. */
#define _GNU_SOURCE 1 /* nftw */

#include "core/driver/rundir.h"

#include "core/driver/output.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/* "PATH: WHAT: reason of `error`" and -error. */
static int refuse(char **reterr_why, const char *path, const char *what, int error)
{
    *reterr_why = xasprintf("%s: %s: %s", path, what, strerror(error));
    return -error;
}

/* Best effort: what cannot be removed stays and does no harm under its temporary name. */
static void remove_tree(const char *path)
{
    cau_remove_tree(path, false);
}

static int sync_one(const char *path, const struct stat *info, int type, struct FTW *ftw)
{
    (void)info;
    (void)ftw;
    return type == FTW_D || type == FTW_DP ? cau_sync_dir(path) : 0;
}

int cau_rundir_is_free(const char *path)
{
    DIR *dir = opendir(path);
    if (dir == NULL) {
        return errno == ENOENT ? 1 : -errno;
    }
    int rc = 1;
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
            rc = 0;
            break;
        }
    }
    closedir(dir);
    return rc;
}

static bool is_rundir(const char *path)
{
    CAU_OWNED char *mark = xasprintf("%s/%s", path, CAU_RUNDIR_MARK);
    return access(mark, F_OK) == 0;
}

/* May a run directory be put there? */
static int check_place(const char *path, bool force, char **reterr_why)
{
    int rc = cau_rundir_is_free(path);
    if (rc < 0) {
        return refuse(reterr_why, path, "must be an empty directory, or not exist", -rc);
    }
    if (rc > 0) {
        return 0;
    }
    *reterr_why = cau_output_check_owner(path, "simulate");
    if (*reterr_why == NULL) {
        *reterr_why =
            force ? cau_output_check_files(path, CAU_OUTPUT_SIMULATED_RUN, NULL)
                  : xasprintf("%s: is not empty; --force replaces the simulated run in it", path);
    }
    return *reterr_why != NULL ? -EEXIST : 0;
}

/* The place without slashes at its end; where something stands, free of symbolic links, so that a
 * rename replaces the directory and not a link to it. */
static char *place_of(const char *path)
{
    char *real = realpath(path, NULL);
    /* other programs get the name as an argument, and must not read an option */
    char *place = real != NULL ? real : xasprintf("%s%s", *path == '-' ? "./" : "", path);
    for (size_t size = strlen(place); size > 1 && place[size - 1] == '/';) {
        place[--size] = '\0';
    }
    return place;
}

/* Makes a directory with a new name beside `path`. Not mkdtemp: that one is for its owner only. */
static int make_beside(const char *path, const char *what, char **ret)
{
    for (unsigned i = 0; i < 100; i++) {
        char *name = i == 0 ? xasprintf("%s.%s-%ld", path, what, (long)getpid())
                            : xasprintf("%s.%s-%ld-%u", path, what, (long)getpid(), i);
        if (mkdir(name, 0777) == 0) {
            *ret = name;
            return 0;
        }
        int error = errno;
        free(name);
        if (error != EEXIST) {
            return -error;
        }
    }
    return -EEXIST;
}

/* A stage holds this file until it is committed, locked by the process that fills it. The file is
 * empty until it is locked. */
#define STAGE_MARK ".unfinished"
#define SNAPSHOT   ".snapshot" /* in a stage */

static void mark_stage(struct cau_rundir *dir)
{
    CAU_OWNED char *path = xasprintf("%s/" STAGE_MARK, dir->stage);
    dir->mark = fopen(path, "wxe");
    if (dir->mark != NULL && flock(fileno(dir->mark), LOCK_EX) == 0) {
        fputc('\n', dir->mark);
        fflush(dir->mark);
    }
}

static void unmark_stage(struct cau_rundir *dir)
{
    if (dir->mark != NULL) {
        CAU_OWNED char *path = xasprintf("%s/" STAGE_MARK, dir->stage);
        unlink(path);
        fclose(dir->mark);
        dir->mark = NULL;
    }
}

enum stage_state { STAGE_UNKNOWN, STAGE_IN_USE, STAGE_ABANDONED };

static enum stage_state stage_state(const char *stage)
{
    CAU_OWNED char *path = xasprintf("%s/" STAGE_MARK, stage);
    struct stat folder, mark;
    if (lstat(stage, &folder) != 0 || !S_ISDIR(folder.st_mode) || folder.st_uid != geteuid()) {
        return STAGE_UNKNOWN;
    }
    int fd = open(path, O_RDWR | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0) {
        return STAGE_UNKNOWN;
    }
    enum stage_state state = STAGE_UNKNOWN;
    if (flock(fd, LOCK_SH | LOCK_NB) != 0) {
        state = errno == EWOULDBLOCK ? STAGE_IN_USE : STAGE_UNKNOWN;
    } else if (fstat(fd, &mark) == 0 && mark.st_size > 0 && mark.st_nlink > 0) {
        state = STAGE_ABANDONED;
    }
    close(fd);
    return state;
}

/* Goes through the stages beside `path`, and removes those that killed processes left if `sweep` is
 * set. The name alone proves nothing: the process may be on another host, and a user may have
 * chosen such a name. Returns one that is in use (malloc'd), or NULL. */
static char *scan_stages(const char *path, bool sweep)
{
    const char *slash = strrchr(path, '/');
    int size = slash != NULL ? (int)(slash - path) + 1 : 0;
    CAU_OWNED char *parent = xasprintf("%.*s.", size, path);
    CAU_OWNED char *prefix = xasprintf("%s.part-", path + size);
    char *in_use = NULL;
    DIR *dir = opendir(parent);
    if (dir == NULL) {
        return NULL;
    }
    for (const struct dirent *entry; (entry = readdir(dir)) != NULL;) {
        if (!starts_with(entry->d_name, prefix)) {
            continue;
        }
        CAU_OWNED char *stage = xasprintf("%s/%s", parent, entry->d_name);
        enum stage_state state = stage_state(stage);
        if (state == STAGE_IN_USE) {
            cau_replace(&in_use, xstrdup(stage));
        } else if (state == STAGE_ABANDONED && sweep) {
            remove_tree(stage);
        }
    }
    closedir(dir);
    return in_use;
}

char *cau_rundir_find_snapshot(const char *path)
{
    CAU_OWNED char *place = place_of(path);
    CAU_OWNED char *stage = scan_stages(place, false);
    char *snapshot = stage != NULL ? xasprintf("%s/" SNAPSHOT, stage) : NULL;
    if (snapshot != NULL && !is_rundir(snapshot)) {
        cau_replace(&snapshot, NULL);
    }
    return snapshot;
}

static void forget(struct cau_rundir *dir)
{
    free(dir->path);
    free(dir->stage);
    *dir = (struct cau_rundir){0};
}

static int open_stage(struct cau_rundir *dir, const char *path, char **reterr_why)
{
    *reterr_why = NULL;
    if (path[0] == '\0') {
        return refuse(reterr_why, "run directory", "must have a name", EINVAL);
    }
    dir->path = place_of(path);
    int rc = dir->snapshot ? 0 : check_place(dir->path, dir->force, reterr_why);
    if (rc == 0) {
        free(scan_stages(dir->path, true));
        rc = make_beside(dir->path, "part", &dir->stage);
        if (rc < 0) {
            refuse(reterr_why, path, "a run directory cannot be created there", -rc);
        } else {
            mark_stage(dir);
        }
    }
    if (rc < 0) {
        forget(dir);
    }
    return rc;
}

int cau_rundir_open(struct cau_rundir *dir, const char *path, int force, char **reterr_why)
{
    *dir = (struct cau_rundir){.force = force != 0};
    return open_stage(dir, path, reterr_why);
}

int cau_rundir_open_snapshot(const struct cau_rundir *dir, struct cau_rundir *ret,
                             char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/" SNAPSHOT, dir->stage);
    *ret = (struct cau_rundir){.snapshot = true};
    return open_stage(ret, path, reterr_why);
}

/* The directories on the way to `file`, below the first `from` bytes. */
static int make_parents(char *file, size_t from)
{
    for (char *slash = strchr(file + from, '/'); slash != NULL; slash = strchr(slash + 1, '/')) {
        *slash = '\0';
        int rc = mkdir(file, 0777) == 0 || errno == EEXIST ? 0 : -errno;
        *slash = '/';
        if (rc < 0) {
            return rc;
        }
    }
    return 0;
}

static int write_file(const char *file, const char *data, size_t size, bool sync)
{
    int fd = open(file, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);
    if (fd < 0) {
        return -errno;
    }
    int rc = cau_write_all(fd, data, size);
    rc = rc == 0 && sync && fsync(fd) != 0 ? -errno : rc;
    if (close(fd) != 0 && rc == 0) {
        rc = -errno;
    }
    return rc;
}

/* A name stays below the directory: relative, without "." and ".." and empty parts. */
static bool is_inside(const char *name)
{
    for (const char *part = name;; part++) {
        size_t size = strcspn(part, "/");
        if (size == 0 || (size <= 2 && strspn(part, ".") >= size)) {
            return false;
        }
        part += size;
        if (*part == '\0') {
            return true;
        }
    }
}

int cau_rundir_put(struct cau_rundir *dir, const char *name, const char *data, size_t size,
                   char **reterr_why)
{
    *reterr_why = NULL;
    if (!is_inside(name)) {
        return refuse(reterr_why, name, "must be a name inside the run directory", EINVAL);
    }
    CAU_OWNED char *file = xasprintf("%s/%s", dir->stage, name);
    int rc = make_parents(file, strlen(dir->stage) + 1);
    if (rc == 0) {
        rc = write_file(file, data, size, !dir->snapshot);
    }
    if (rc < 0) {
        refuse(reterr_why, file, "cannot be written", -rc);
    }
    return rc;
}

static int sync_parent(const char *path)
{
    const char *slash = strrchr(path, '/');
    CAU_OWNED char *parent = slash == NULL   ? xstrdup(".")
                             : slash == path ? xstrdup("/")
                                             : xstrndup(path, (size_t)(slash - path));
    return cau_sync_dir(parent);
}

/* A directory that holds something cannot be renamed over: the old one steps aside first, and back
 * if the new one cannot take its place. */
static int replace_snapshot(const struct cau_rundir *dir)
{
    char *aside;
    int rc = make_beside(dir->path, "old", &aside);
    if (rc < 0) {
        return rc;
    }
    if (rename(dir->path, aside) != 0) {
        rc = -errno;
        rmdir(aside);
    } else if (rename(dir->stage, dir->path) != 0) {
        rc = -errno;
        rename(aside, dir->path);
    } else {
        remove_tree(aside);
    }
    free(aside);
    return rc;
}

/* Moves a file or a tree to `to`, merging directories that exist on both sides. */
static int merge_tree(const char *from, const char *to)
{
    if (rename(from, to) == 0) {
        return 0;
    }
    DIR *stream = errno == ENOTEMPTY || errno == EEXIST ? opendir(from) : NULL;
    if (stream == NULL) {
        return -errno;
    }
    int rc = 0;
    for (const struct dirent *entry; rc == 0 && (entry = readdir(stream)) != NULL;) {
        CAU_OWNED char *source = xasprintf("%s/%s", from, entry->d_name);
        CAU_OWNED char *target = xasprintf("%s/%s", to, entry->d_name);
        rc = is_inside(entry->d_name) ? merge_tree(source, target) : 0;
    }
    closedir(stream);
    rmdir(from);
    return rc < 0 ? rc : cau_sync_dir(to);
}

/* Replaces a simulated run file by file, so that the user's files never move. The directory has a
 * manifest at all times, which lets the command be repeated after a crash. */
static int replace_run(const struct cau_rundir *dir, char **reterr_why)
{
    int lock = open(dir->path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
    if (lock < 0) {
        return -errno;
    }
    if (flock(lock, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {
        close(lock);
        return -EBUSY; /* two commands must not mix their files */
    }
    int rc = check_place(dir->path, dir->force, reterr_why); /* it may have changed since open */
    if (rc == 0) {
        cau_output_remove(dir->path, CAU_OUTPUT_RUN_DATA | CAU_OUTPUT_RUN_PAGE);
        rc = merge_tree(dir->stage, dir->path);
    }
    close(lock);
    return rc;
}

static int move_into_place(const struct cau_rundir *dir, char **reterr_why)
{
    if (cau_rundir_is_free(dir->path) != 0) {
        return rename(dir->stage, dir->path) == 0 ? 0 : -errno;
    }
    return dir->snapshot ? replace_snapshot(dir) : replace_run(dir, reterr_why);
}

int cau_rundir_commit(struct cau_rundir *dir, char **reterr_why)
{
    *reterr_why = NULL;
    unmark_stage(dir);
    CAU_OWNED char *snapshot = xasprintf("%s/" SNAPSHOT, dir->stage);
    remove_tree(snapshot);
    int rc = dir->snapshot ? 0 : nftw(dir->stage, sync_one, 16, FTW_PHYS);
    if (rc == 0) {
        rc = move_into_place(dir, reterr_why);
    } else if (rc == -1) {
        rc = -errno;
    }
    if (rc < 0) {
        if (*reterr_why == NULL) {
            refuse(reterr_why, dir->path, "the run directory cannot be moved there", -rc);
        }
        cau_rundir_abandon(dir);
        return rc;
    }
    rc = dir->snapshot ? 0 : sync_parent(dir->path);
    if (rc < 0) {
        refuse(reterr_why, dir->path, "cannot be synced", -rc);
    }
    forget(dir);
    return rc;
}

void cau_rundir_abandon(struct cau_rundir *dir)
{
    if (dir->stage != NULL) {
        unmark_stage(dir);
        remove_tree(dir->stage);
    }
    forget(dir);
}
