/* The runs of this host: where they are kept, which of them were cut short, and which of those may
 * be resumed. See live.h. */
#include "core/cli/runs_home.h"
#include "core/cli/talk.h"
#include "core/driver/words.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/cluster.h"
#include "real-backend/run/live.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

char *run_live_home(void)
{
    char *path = cau_runs_home();
    if (path != NULL && cau_make_dirs(path, 0755) != 0) {
        cau_replace(&path, NULL);
    }
    return path;
}

/* ---- may it be resumed? --------------------------------------------------------------------- */

int run_live_check(const char *path, enum cau_trust whom, char **ret_path, char **reterr_why)
{
    CAU_OWNED char *real = NULL;
    *ret_path = NULL;
    int fd = cau_trust_open(path, whom, &real, reterr_why), rc = 0;
    if (fd < 0) {
        return fd;
    }
    DIR *dir = fdopendir(fd);
    if (dir == NULL) {
        close(fd);
        *reterr_why = xasprintf("%s: is not a run directory", path);
        return -ENOTDIR;
    }
    for (const struct dirent *entry; rc == 0 && (entry = readdir(dir)) != NULL;) {
        if (entry->d_name[0] != '.') {
            CAU_OWNED char *name = xasprintf("%s/%s", real, entry->d_name);
            int file = cau_trust_open(name, whom, NULL, reterr_why);
            rc = file < 0 ? file : 0;
            if (file >= 0) {
                close(file);
            }
        }
    }
    closedir(dir);
    *ret_path = rc == 0 ? xstrdup(real) : NULL;
    return rc;
}

void run_live_warn(const char *path)
{
    CAU_OWNED char *why = NULL, *real = NULL;
    if (geteuid() == 0 && run_live_check(path, CAU_TRUST_ROOT, &real, &why) == -EPERM) {
        cau_say("run",
                "note: after a reboot of this machine caucus-resume.service will not continue this "
                "run: %s; without --out, runs are stored in " CAU_RUNS_OF_ROOT
                ", where the service does continue them",
                why);
    }
}

char *run_live_find(const char *coordinator)
{
    CAU_OWNED char *home = cau_runs_home();
    DIR *dir = home != NULL ? opendir(home) : NULL;
    char *found = NULL;
    for (const struct dirent *entry;
         found == NULL && dir != NULL && (entry = readdir(dir)) != NULL;) {
        CAU_AT_END(run_manifest_done) struct run_manifest manifest = {0};
        CAU_OWNED char *path = xasprintf("%s/%s", home, entry->d_name), *why = NULL;
        if (entry->d_name[0] != '.' && run_manifest_read(&manifest, path, &why) == 0 &&
            streq(cau_word_guid(manifest.orchestrator, (char[37]){0}), coordinator)) {
            run_live_check(path, CAU_TRUST_CALLER, &found, &why);
        }
    }
    if (dir != NULL) {
        closedir(dir);
    }
    return found;
}

bool run_live_is_in_use(const char *path)
{
    CAU_OWNED char *journal = xasprintf("%s/journal.ndjson", path);
    int fd = open(journal, O_RDONLY | O_CLOEXEC);
    bool is_free = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) == 0;
    if (fd >= 0) {
        close(fd);
    }
    return !is_free;
}

/* ---- which was cut short? ------------------------------------------------------------------- */

static bool is_about(const struct run_manifest *manifest, const char *cluster)
{
    CAU_OWNED char *real =
        cluster != NULL && real_cluster_is_file(cluster) ? realpath(cluster, NULL) : NULL;
    return cluster == NULL || strcmp(manifest->cluster, cluster) == 0 ||
           strcmp(manifest->spelled, cluster) == 0 ||
           (real != NULL && strcmp(manifest->spelled, real) == 0);
}

/* When the journal of an unfinished run grew last: the directory itself changes by renames. */
static bool is_unfinished(const char *path, const char *cluster, struct timespec *ret_last)
{
    CAU_AT_END(run_manifest_done) struct run_manifest manifest = {0};
    CAU_OWNED char *why = NULL, *journal = xasprintf("%s/journal.ndjson", path);
    struct stat info;
    bool is = run_manifest_read(&manifest, path, &why) == 0 && !manifest.ended &&
              is_about(&manifest, cluster) && stat(journal, &info) == 0;
    if (is) {
        *ret_last = info.st_mtim;
    }
    return is;
}

static bool is_later(struct timespec a, struct timespec b)
{
    return a.tv_sec > b.tv_sec || (a.tv_sec == b.tv_sec && a.tv_nsec > b.tv_nsec);
}

char *run_live_unfinished(const char *home, const char *cluster, char **reterr_why)
{
    DIR *dir = opendir(home);
    char *newest = NULL;
    struct timespec latest = {0}, last;
    *reterr_why = NULL;
    for (const struct dirent *entry; dir != NULL && (entry = readdir(dir)) != NULL;) {
        /* the role sees to its own runs; if it is disabled, nobody must */
        bool ours = entry->d_name[0] != '.' && fnmatch(WIRE_ROLE_RUNS, entry->d_name, 0) != 0;
        CAU_OWNED char *path = xasprintf("%s/%s", home, entry->d_name), *real = NULL, *why = NULL;
        int rc = ours ? run_live_check(path, CAU_TRUST_CALLER, &real, &why) : -ENOENT;
        if (rc == 0 && is_unfinished(real, cluster, &last) &&
            (newest == NULL || is_later(last, latest))) {
            latest = last;
            cau_replace(&newest, xstrdup(real));
        } else if (rc == -EPERM && *reterr_why == NULL) {
            *reterr_why = xstrdup(why);
        }
    }
    if (dir != NULL) {
        closedir(dir);
    }
    return newest;
}
