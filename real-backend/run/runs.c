/* The runs of this host: where they are kept, which of them were cut short, and which of those may
 * be resumed. See live.h. */
#include "core/cli/runs_home.h"
#include "core/cli/talk.h"
#include "core/util/text.h"
#include "real-backend/run/live.h"
#include "real-backend/run/manifest.h"
#include "real-backend/seam/cluster.h"

#include <dirent.h>
#include <errno.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Makes a directory and those on the way to it. */
static bool make_all(char *path)
{
    for (char *slash = strchr(path + 1, '/');; slash = strchr(slash + 1, '/')) {
        if (slash != NULL) {
            *slash = '\0';
        }
        bool good = mkdir(path, 0755) == 0 || errno == EEXIST;
        if (slash == NULL || !good) {
            return good;
        }
        *slash = '/';
    }
}

char *run_live_home(void)
{
    char *path = cau_runs_home();
    if (path != NULL && !make_all(path)) {
        free(path);
        return NULL;
    }
    return path;
}

/* ---- may it be resumed? --------------------------------------------------------------------- */

int run_live_check(const char *path, enum cau_trust whom, char **ret_path, char **reterr_why)
{
    char *real = NULL;
    int fd = cau_trust_open(path, whom, &real, reterr_why), rc = fd < 0 ? fd : 0;
    DIR *dir = fd < 0 ? NULL : fdopendir(fd);
    if (fd >= 0 && (dir == NULL || real == NULL)) {
        *reterr_why = xasprintf("%s: is not a run directory", path);
        rc = -ENOTDIR;
    }
    for (const struct dirent *entry; rc == 0 && (entry = readdir(dir)) != NULL;) {
        char *name = entry->d_name[0] != '.' ? xasprintf("%s/%s", real, entry->d_name) : NULL;
        int file = name != NULL ? cau_trust_open(name, whom, NULL, reterr_why) : -1;
        if (file >= 0) {
            close(file);
        } else if (name != NULL) {
            rc = file;
        }
        free(name);
    }
    if (dir != NULL) {
        closedir(dir);
    } else if (fd >= 0) {
        close(fd);
    }
    if (rc != 0) {
        free(real);
        real = NULL;
    }
    *ret_path = real;
    return rc;
}

void run_live_warn(const char *path)
{
    char *why = NULL, *real = NULL;
    if (geteuid() == 0 && run_live_check(path, CAU_TRUST_ROOT, &real, &why) == -EPERM) {
        cau_say("run",
                "note: after a reboot of this machine caucus-resume.service will not continue this "
                "run: %s; without --out runs go to " CAU_RUNS_OF_ROOT ", where it would",
                why != NULL ? why : path);
    }
    free(real);
    free(why);
}

/* ---- which was cut short? ------------------------------------------------------------------- */

static bool is_about(const struct run_manifest *manifest, const char *cluster)
{
    char *real = cluster != NULL && real_cluster_is_file(cluster) ? realpath(cluster, NULL) : NULL;
    bool is = cluster == NULL || strcmp(manifest->cluster, cluster) == 0 ||
              strcmp(manifest->spelled, cluster) == 0 ||
              (real != NULL && strcmp(manifest->spelled, real) == 0);
    free(real);
    return is;
}

/* When the journal of an unfinished run grew last: the directory itself changes by renames. */
static bool is_unfinished(const char *path, const char *cluster, struct timespec *ret_last)
{
    struct run_manifest manifest = {0};
    struct stat info;
    char *why = NULL, *journal = xasprintf("%s/journal.ndjson", path);
    bool is = run_manifest_read(&manifest, path, &why) == 0 && !manifest.ended &&
              is_about(&manifest, cluster) && journal != NULL && stat(journal, &info) == 0;
    if (is) {
        *ret_last = info.st_mtim;
    }
    run_manifest_done(&manifest);
    free(journal);
    free(why);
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
        char *path = ours ? xasprintf("%s/%s", home, entry->d_name) : NULL;
        char *real = NULL, *why = NULL;
        int rc = path != NULL ? run_live_check(path, CAU_TRUST_CALLER, &real, &why) : -ENOENT;
        if (rc == 0 && is_unfinished(real, cluster, &last) &&
            (newest == NULL || is_later(last, latest))) {
            latest = last;
            free(newest);
            newest = real;
            real = NULL;
        } else if (rc == -EPERM && *reterr_why == NULL) {
            *reterr_why = why;
            why = NULL;
        }
        free(path);
        free(real);
        free(why);
    }
    if (dir != NULL) {
        closedir(dir);
    }
    return newest;
}
