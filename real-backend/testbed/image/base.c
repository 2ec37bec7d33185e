/* The nodes' common root file system, as a tar file: made once for each suite and its packages.
 *
 * Debian 12 unless another one is asked for, whatever the machine is: programs built there run on
 * it and on later ones. */
#include "core/driver/exit.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "core/util/trust.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/image/suite.h"
#include "real-backend/testbed/up.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

static bool in_path(const char *program)
{
    STRV folders = {0};
    strv_split(&folders, getenv("PATH") != NULL ? getenv("PATH") : "", ":");
    bool found = strchr(program, '/') != NULL && access(program, F_OK) == 0;
    for (uint32_t i = 0; !found && i < folders.count; i++) {
        CAU_OWNED char *file = xasprintf("%s/%s", folders.list[i], program);
        found = access(file, X_OK) == 0;
    }
    return found;
}

enum need { NEED_ALWAYS = 1, NEED_ROOTLESS = 2, NEED_BASE = 4, NEED_RPM = 8 };

/* 0, or an exit code with a sentence that names the packages. */
static int check_programs(unsigned needs, char **reterr_why)
{
    static const struct {
        const char *program, *package;
        enum need when;
    } programs[] = {
        {"tar", "tar", NEED_ALWAYS},
        {"zstd", "zstd", NEED_ALWAYS},
        {"ssh", "openssh-client", NEED_ALWAYS},
        {"newuidmap", "uidmap", NEED_ROOTLESS},
        {"rpmbuild", "rpm", NEED_RPM},
        {"createrepo_c", "createrepo-c", NEED_RPM},
        {"mmdebstrap", "mmdebstrap", NEED_BASE},
        {"/usr/share/keyrings/debian-archive-keyring.gpg", "debian-archive-keyring", NEED_BASE},
    };
    CAU_TEXT(missing);
    for (size_t i = 0; i < ARRAY_SIZE(programs); i++) {
        if ((programs[i].when & needs) != 0 && !in_path(programs[i].program)) {
            cau_text_printf(&missing, " %s", programs[i].package);
        }
    }
    const int code = missing.size > 0 ? CAU_EXIT_PRIVILEGES : 0;
    if (code != 0) {
        *reterr_why = xasprintf("packages are missing: `apt-get install%s`", missing.data);
    }
    return code;
}

int tb_need_programs(bool rootless, enum tb_packages packages, char **reterr_why)
{
    return check_programs(NEED_ALWAYS | (rootless ? NEED_ROOTLESS : 0u) |
                              (packages != TB_APT ? NEED_RPM : 0u),
                          reterr_why);
}

/* mmdebstrap does not read the machine's apt settings; a proxy it must be told of. */
static char *proxy_option(void)
{
    const char *const ask[] = {"apt-config",           "dump", "--format", "%v",
                               "Acquire::http::Proxy", NULL};
    CAU_OWNED char *printed = NULL, *why = NULL;
    bool set = tb_spawn_read(ask, &printed, &why) == 0 && *printed != '\0';
    return set ? xasprintf("--aptopt=Acquire::http::Proxy \"%s\"", printed) : NULL;
}

static int make(const char *path, const struct tb_suite *suite, const char *packages,
                char **reterr_why)
{
    const char *mirror = getenv("CAUCUS_TESTBED_MIRROR");
    CAU_OWNED char *proxy = proxy_option();
    CAU_OWNED char *include = xasprintf("--include=%s", packages);
    CAU_OWNED char *part = xasprintf("%s.part.tar.zst", path);
    const char *const argv[] = {"mmdebstrap",
                                "--quiet",
                                "--variant=minbase",
                                include,
                                "--aptopt=APT::Install-Recommends \"false\"",
                                "--dpkgopt=path-exclude=/usr/share/doc/*",
                                "--dpkgopt=path-exclude=/usr/share/man/*",
                                "--dpkgopt=path-exclude=/usr/share/locale/*",
                                "--dpkgopt=force-unsafe-io",
                                proxy != NULL ? proxy : "--dpkgopt=force-unsafe-io",
                                suite->name,
                                part,
                                mirror != NULL ? mirror : "http://deb.debian.org/debian",
                                NULL};
    int code = tb_spawn(argv, 2, reterr_why);
    if (code > 0) {
        *reterr_why = xasprintf("%s: mmdebstrap could not build it (exit code %d)", path, code);
        code = CAU_EXIT_FAILED;
    }
    if (code == 0 && rename(part, path) < 0) {
        *reterr_why = xasprintf("%s: %s", path, strerror(errno));
        code = CAU_EXIT_FAILED;
    }
    if (code != 0) {
        unlink(part);
    }
    return code < 0 ? CAU_EXIT_FAILED : code;
}

/* Root unpacks the image, with whatever is in it, so it must have been root's alone since it was
 * made. Under sudo the user's cache is no place for that. */
static bool is_roots(const char *path)
{
    CAU_OWNED char *why = NULL;
    int file = cau_trust_open(path, CAU_TRUST_ROOT, NULL, &why);
    if (file >= 0) {
        close(file);
    }
    return file >= 0;
}

char *tb_images(char *cache, const char *of_root, char **reterr_why)
{
    if (cache == NULL || geteuid() != 0 || is_roots(cache)) {
        return cache;
    }
    free(cache);
    if (mkdir(of_root, 0755) < 0 && errno != EEXIST) {
        *reterr_why = xasprintf("%s: %s", of_root, strerror(errno));
        return NULL;
    }
    int folder = cau_trust_open(of_root, CAU_TRUST_ROOT, NULL, reterr_why);
    if (folder < 0) {
        return NULL;
    }
    close(folder);
    return xstrdup(of_root);
}

static bool is_there(const char *path)
{
    return access(path, R_OK) == 0 && (geteuid() != 0 || is_roots(path));
}

int tb_base(const struct tb_suite *suite, const struct tb_setup *setup, char **ret_path,
            void (*step)(const char *what), char **reterr_why)
{
    *ret_path = NULL;
    CAU_OWNED char *images = tb_images(tb_cache(reterr_why), "/var/cache/caucus", reterr_why);
    if (images == NULL) {
        return CAU_EXIT_FAILED;
    }
    CAU_OWNED char *names =
        xasprintf("%s%s", setup->patroni.enabled ? suite->patroni_packages : suite->packages,
                  tb_managers[setup->packages].packages);
    CAU_OWNED char *path = xasprintf("%s/testbed-%s-%012" PRIx64 ".tar.zst", images, suite->name,
                                     scenario_hash(SCENARIO_HASH, names) >> 16);
    CAU_OWNED char *lock_path = xasprintf("%s/testbed.lock", images);
    int lock = open(lock_path, O_RDWR | O_CREAT | O_CLOEXEC, 0644);
    int code = 0;
    if (lock < 0 || flock(lock, LOCK_EX) < 0) {
        *reterr_why = xasprintf("%s: %s", lock_path, strerror(errno));
        code = CAU_EXIT_FAILED;
    } else if (!is_there(path)) {
        code = check_programs(NEED_BASE, reterr_why);
        if (code == 0) {
            step("building the nodes' base image with mmdebstrap (only needed once)");
            code = make(path, suite, names, reterr_why);
        }
    }
    if (lock >= 0) {
        close(lock);
    }
    if (code == 0) {
        *ret_path = path;
        path = NULL;
    }
    return code;
}
