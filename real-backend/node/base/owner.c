/* See owner.h. */
#include "real-backend/node/base/owner.h"

#include "real-backend/node/base/job.h"

#include <errno.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

static char *check_path(const char *path, bool callers_too);

static bool is_trusted(uid_t owner, bool callers_too)
{
    struct stat kernel; /* in a user namespace, the machine's root has another number */
    const char *sudo = getenv("SUDO_UID");
    bool test = getenv("CAUCUS_NODE_ROOT") != NULL;
    return owner == 0 || ((test || callers_too) && owner == geteuid()) ||
           (callers_too && sudo != NULL && owner == strtoul(sudo, NULL, 10)) ||
           (stat("/proc/sys/kernel/overflowuid", &kernel) == 0 && owner == kernel.st_uid);
}

static char *check_target(const char *link, bool callers_too)
{
    char target[PATH_MAX] = "";
    if (readlink(link, target, sizeof target - 1) < 0) {
        return xasprintf("%s: %s", link, strerror(errno));
    }
    int folder = *target == '/' ? 0 : (int)(strrchr(link, '/') - link) + 1;
    CAU_OWNED char *path = xasprintf("%.*s%s", folder, link, target);
    return check_path(path, callers_too);
}

/* A directory in which only owners may remove their files, as /tmp, will do on the way. */
static char *check_part(const char *path, bool on_the_way, bool callers_too)
{
    struct stat about;
    if (lstat(path, &about) < 0) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    bool link = S_ISLNK(about.st_mode), sticky = on_the_way && (about.st_mode & S_ISVTX) != 0;
    bool private_group = callers_too && about.st_gid == about.st_uid;
    bool writable =
        !link && !sticky &&
        (about.st_mode & (private_group ? (mode_t)S_IWOTH : (mode_t)(S_IWOTH | S_IWGRP)));
    bool owned = is_trusted(about.st_uid, callers_too);
    if (owned && !writable) {
        return link ? check_target(path, callers_too) : NULL;
    }
    CAU_TEXT(remedy);
    if (!owned) {
        cau_text_say(&remedy, link ? "chown -h root " : "chown root ");
        cau_text_word(&remedy, path);
    }
    if (writable) {
        cau_text_say(&remedy, owned ? "chmod go-w " : " && chmod go-w ");
        cau_text_word(&remedy, path);
    }
    return xasprintf("%s must belong to root and be writable by nobody else; fix it with `%s`",
                     path, remedy.data);
}

static char *check_path(const char *path, bool callers_too)
{
    if (access(path, F_OK) < 0) { /* also where links form a circle */
        return xasprintf("%s: %s", path, strerror(errno));
    }
    char *why = NULL;
    for (const char *end = path; why == NULL && *end != '\0';) {
        end += 1 + strcspn(end + 1, "/");
        CAU_OWNED char *part = xasprintf("%.*s", (int)(end - path), path);
        why = check_part(part, end[strspn(end, "/")] != '\0', callers_too);
    }
    return why;
}

char *node_check_owner(const char *path)
{
    return check_path(path, false);
}

char *node_check_file(const char *path)
{
    struct stat about;
    if (lstat(path, &about) == 0 && !S_ISREG(about.st_mode)) {
        return xasprintf("%s must be a regular file", path);
    }
    return check_path(path, false);
}

char *node_check_program(const char *path)
{
    return access(path, F_OK) == 0 ? check_path(path, true) : NULL;
}
