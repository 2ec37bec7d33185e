/* See trust.h. The way is walked part by part, each opened in the folder before it without
 * following a link, and looked at through its descriptor: there is no moment between check and use.
 */
#include "core/util/trust.h"

#include "core/util/file.h"
#include "core/util/owned.h"

#include <errno.h>
#include <fcntl.h>
#include <grp.h>
#include <limits.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#define LINKS_MAX 40 /* as the kernel has it */

struct walk {
    const char *path; /* as it was given */
    enum cau_trust whom;
    int fd;                 /* of the part that was reached */
    struct stat about;      /* that part */
    char reached[PATH_MAX]; /* its path, without links; "" is the root folder */
    char left[PATH_MAX];    /* what is still to go */
    unsigned links;
    char *why;
};

static int fail(struct walk *walk, int error)
{
    walk->why = xasprintf("%s: cannot be read: %s", walk->path, strerror(error));
    return -error;
}

/* ---- whose it is ---------------------------------------------------------------------------- */

/* The machine's root as this process sees it: in a user namespace it may have another number. */
static uid_t root_of_machine(void)
{
    struct stat about;
    return stat("/proc/sys/kernel/overflowuid", &about) == 0 ? about.st_uid : 0;
}

uid_t cau_trust_caller(void)
{
    const char *text = geteuid() == 0 ? getenv("SUDO_UID") : NULL;
    char *end = NULL;
    unsigned long id = text != NULL ? strtoul(text, &end, 10) : 0;
    return end != text && *end == '\0' && id < UINT_MAX ? (uid_t)id : geteuid();
}

static bool is_trusted(enum cau_trust whom, uid_t owner)
{
    return owner == 0 || owner == root_of_machine() ||
           (whom == CAU_TRUST_CALLER && (owner == geteuid() || owner == cau_trust_caller()));
}

static char *name_of(uid_t user)
{
    const struct passwd *entry = getpwuid(user);
    return entry != NULL ? xstrdup(entry->pw_name) : xasprintf("%lu", (unsigned long)user);
}

/* Many systems give each user a group of their own, which may write what they make. */
static bool is_owners_group(const struct stat *about)
{
    CAU_OWNED char *owner = name_of(about->st_uid);
    const struct group *group = getgrgid(about->st_gid);
    bool own = owner != NULL && group != NULL && strcmp(group->gr_name, owner) == 0;
    for (char **member = own ? group->gr_mem : NULL; own && *member != NULL; member++) {
        own = strcmp(*member, owner) == 0;
    }
    return own;
}

/* Beside owner, group and others it may name anybody. */
static bool has_access_list(int fd)
{
    char place[64];
    snprintf(place, sizeof place, "/proc/self/fd/%d", fd);
    return getxattr(place, "system.posix_acl_access", NULL, 0) > 0;
}

static bool others_may_write(const struct walk *walk)
{
    bool group = (walk->about.st_mode & S_IWGRP) != 0;
    return (walk->about.st_mode & S_IWOTH) != 0 ||
           (group && (has_access_list(walk->fd) || !is_owners_group(&walk->about)));
}

/* ---- what is said --------------------------------------------------------------------------- */

/* What mends it, malloc'd. Nobody's home and no /tmp is to be taken from its users. */
static char *remedy(const struct walk *walk, const char *reached, bool last, bool owned)
{
    bool root = walk->whom == CAU_TRUST_ROOT;
    const char *whose = root ? "root" : "you";
    if ((walk->about.st_mode & S_ISVTX) != 0) {
        return xasprintf("use a directory owned by %s", whose);
    }
    if (owned) {
        return xasprintf("fix it with `chmod go-w %s`", reached);
    }
    CAU_OWNED char *self = name_of(root ? 0 : geteuid());
    if (S_ISLNK(walk->about.st_mode)) {
        return xasprintf("fix it with `chown -h %s %s`", self, reached);
    }
    if (!last) {
        return xasprintf("use a directory owned by %s, or `chown %s %s`", whose, self, reached);
    }
    return others_may_write(walk)
               ? xasprintf("fix it with `chown %s %s && chmod go-w %s`", self, reached, reached)
               : xasprintf("fix it with `chown %s %s`", self, reached);
}

/* 0, or -EPERM with the sentence. */
static int check(struct walk *walk, bool last)
{
    bool link = S_ISLNK(walk->about.st_mode);
    bool sticky = !last && (walk->about.st_mode & S_ISVTX) != 0;
    bool owned = is_trusted(walk->whom, walk->about.st_uid);
    if (owned && (link || sticky || !others_may_write(walk))) {
        return 0;
    }
    CAU_TEXT(reached);
    CAU_TEXT(what);
    cau_text_word(&reached, *walk->reached != '\0' ? walk->reached : "/");
    cau_text_printf(&what, last ? "it" : "%s %s", link ? "the link" : "its directory",
                    reached.data);
    CAU_OWNED char *mend = remedy(walk, reached.data, last, owned),
                   *owner = name_of(walk->about.st_uid);
    if (mend != NULL && owner != NULL) {
        walk->why = owned ? xasprintf("%s: unsafe, because others can write to %s; %s", walk->path,
                                      what.data, mend)
                          : xasprintf("%s: unsafe, because %s belongs to %s; %s", walk->path,
                                      what.data, owner, mend);
    }
    return -EPERM;
}

/* ---- the way -------------------------------------------------------------------------------- */

static int begin(struct walk *walk, const char *path)
{
    char here[PATH_MAX] = "";
    if (*path != '/' && getcwd(here, sizeof here) == NULL) {
        return fail(walk, errno);
    }
    int size = snprintf(walk->left, sizeof walk->left, "%s/%s", here, path);
    return size < (int)sizeof walk->left ? 0 : fail(walk, ENAMETOOLONG);
}

/* Into what is called `name` in the folder that was reached; NULL: to the root folder. */
static int step(struct walk *walk, const char *name)
{
    int fd = name == NULL ? open("/", O_PATH | O_DIRECTORY | O_CLOEXEC)
                          : openat(walk->fd, name, O_PATH | O_NOFOLLOW | O_CLOEXEC);
    int error = errno;
    if (walk->fd >= 0 && fd >= 0) {
        close(walk->fd);
    }
    if (fd < 0) {
        return fail(walk, error);
    }
    walk->fd = fd;
    size_t size = strlen(walk->reached);
    if (name == NULL) {
        walk->reached[0] = '\0';
    } else if (strcmp(name, "..") == 0) {
        char *slash = strrchr(walk->reached, '/');
        *(slash != NULL ? slash : walk->reached) = '\0';
    } else if (snprintf(walk->reached + size, sizeof walk->reached - size, "/%s", name) >=
               (int)(sizeof walk->reached - size)) {
        return fail(walk, ENAMETOOLONG);
    }
    return fstat(fd, &walk->about) == 0 ? 0 : fail(walk, errno);
}

/* Goes on where the link leads, from the folder that it is in. */
static int follow(struct walk *walk)
{
    char target[PATH_MAX], rest[PATH_MAX];
    ssize_t size = readlinkat(walk->fd, "", target, sizeof target - 1);
    if (size < 0 || ++walk->links > LINKS_MAX) {
        return fail(walk, size < 0 ? errno : ELOOP);
    }
    target[size] = '\0';
    memcpy(rest, walk->left, sizeof rest);
    *strrchr(walk->reached, '/') = '\0';
    const char *folder = *target == '/' ? "" : walk->reached;
    if (snprintf(walk->left, sizeof walk->left, "%s/%s/%s", folder, target, rest) >=
        (int)sizeof walk->left) {
        return fail(walk, ENAMETOOLONG);
    }
    return step(walk, NULL);
}

/* Takes the next part off what is left; false: there is none. */
static bool next_part(struct walk *walk, char ret[NAME_MAX + 2])
{
    const char *part = walk->left + strspn(walk->left, "/");
    size_t size = strcspn(part, "/");
    snprintf(ret, NAME_MAX + 2, "%.*s", (int)size, part);
    memmove(walk->left, part + size, strlen(part + size) + 1);
    return size > 0;
}

static int go(struct walk *walk)
{
    char name[NAME_MAX + 2];
    int rc = step(walk, NULL);
    while (rc == 0) {
        bool last = walk->left[strspn(walk->left, "/")] == '\0';
        rc = check(walk, last && !S_ISLNK(walk->about.st_mode));
        if (rc == 0 && S_ISLNK(walk->about.st_mode)) {
            rc = follow(walk);
        } else if (rc == 0 && !next_part(walk, name)) {
            return 0;
        } else if (rc == 0 && strcmp(name, ".") != 0) {
            rc = step(walk, name);
        }
    }
    return rc;
}

int cau_trust_open(const char *path, enum cau_trust whom, char **ret_path, char **reterr_why)
{
    struct walk walk = {.path = path, .whom = whom, .fd = -1};
    char place[64];
    int rc = begin(&walk, path);
    rc = rc == 0 ? go(&walk) : rc;
    if (rc == 0 && !S_ISREG(walk.about.st_mode) && !S_ISDIR(walk.about.st_mode)) {
        walk.why = xasprintf("%s: must be a file or a directory", path);
        rc = -EINVAL;
    }
    if (rc == 0) { /* what was looked at, whatever has its name by now */
        snprintf(place, sizeof place, "/proc/self/fd/%d", walk.fd);
        rc = open(place, O_RDONLY | O_CLOEXEC);
        rc = rc >= 0 ? rc : fail(&walk, errno);
    }
    if (rc >= 0 && ret_path != NULL) {
        *ret_path = xstrdup(*walk.reached != '\0' ? walk.reached : "/");
    }
    if (walk.fd >= 0) {
        close(walk.fd);
    }
    *reterr_why = walk.why;
    return rc;
}

static bool is_inherited(const char *path)
{
    static const char *const directories[] = {"/dev/fd/", "/proc/self/fd/"};
    for (size_t i = 0; i < sizeof directories / sizeof *directories; i++) {
        size_t size = strlen(directories[i]);
        if (strncmp(path, directories[i], size) == 0) {
            return path[size + strspn(path + size, "0123456789")] == '\0';
        }
    }
    return strcmp(path, "/dev/stdin") == 0 || strcmp(path, "/dev/null") == 0;
}

char *cau_trust_check(const char *path, enum cau_trust whom)
{
    struct walk walk = {.path = path, .whom = whom, .fd = -1};
    if (!is_inherited(path) && begin(&walk, path) == 0) {
        go(&walk);
    }
    if (walk.fd >= 0) {
        close(walk.fd);
    }
    return walk.why;
}

#define READ_MAX (64 << 20) /* a larger script would not fit into a request to a helper */

char *cau_trust_read(const char *path, size_t *ret_size, char **reterr_why)
{
    *reterr_why = cau_trust_check(path, CAU_TRUST_CALLER);
    struct stat about;
    if (*reterr_why == NULL && stat(path, &about) == 0 && about.st_size > READ_MAX) {
        *reterr_why = xasprintf("%s: is larger than the limit of %d MiB", path, READ_MAX >> 20);
    }
    return *reterr_why == NULL ? cau_read_file(path, ret_size, reterr_why) : NULL;
}

char *cau_trust_check_command(const char *command)
{
    static const char ends[] = " \t\n;&|<>()";
    const char *word = command + strspn(command, " \t\n");
    bool quoted = *word == '\'' || *word == '"';
    size_t size = quoted ? strcspn(word + 1, (char[]){*word, '\0'}) : strcspn(word, ends);
    CAU_OWNED char *path = xasprintf("%.*s", (int)size, word + quoted);
    bool is_file = strchr(path, '/') != NULL && access(path, F_OK) == 0;
    return is_file ? cau_trust_check(path, CAU_TRUST_CALLER) : NULL;
}
