/* See owner.h. */
#include "real-backend/node/hotfix/owner.h"

#include "real-backend/node/base/job.h"

#include <errno.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

static char *check_target(const char *link)
{
    char target[PATH_MAX] = "";
    if (readlink(link, target, sizeof target - 1) < 0) {
        return cau_sentence("%s: %s", link, strerror(errno));
    }
    int folder = *target == '/' ? 0 : (int)(strrchr(link, '/') - link) + 1;
    CAU_OWNED char *path = cau_sentence("%.*s%s", folder, link, target);
    return hotfix_check_owner(path);
}

/* A folder in which only owners may remove their files, as /tmp, will do on the way. */
static char *check_part(const char *path, bool on_the_way)
{
    struct stat about;
    if (lstat(path, &about) < 0) {
        return cau_sentence("%s: %s", path, strerror(errno));
    }
    if (S_ISLNK(about.st_mode) || (on_the_way && (about.st_mode & S_ISVTX) != 0)) {
        about.st_mode &= ~(mode_t)(S_IWGRP | S_IWOTH);
    }
    if (!node_is_of_root(&about)) {
        return cau_sentence("%s must belong to root and be writable by nobody else", path);
    }
    return S_ISLNK(about.st_mode) ? check_target(path) : NULL;
}

char *hotfix_check_owner(const char *path)
{
    if (access(path, F_OK) < 0) { /* also where links form a circle */
        return cau_sentence("%s: %s", path, strerror(errno));
    }
    char *why = NULL;
    for (const char *end = path; why == NULL && *end != '\0';) {
        end += 1 + strcspn(end + 1, "/");
        CAU_OWNED char *part = cau_sentence("%.*s", (int)(end - path), path);
        why = check_part(part, end[strspn(end, "/")] != '\0');
    }
    return why;
}
