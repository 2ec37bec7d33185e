/* See confine.h. */
#include "real-backend/node/confine.h"

#include "core/driver/rows.h"
#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

#define FOLDER "/etc/caucus/configurations"

struct profile {
    const char *user, *path;
    uint64_t open_files, processes, cpu_seconds, memory;
};

static const struct cau_field list_profile[] = {
    PLAIN(struct profile, user, TEXT),        PLAIN(struct profile, path, TEXT),
    PLAIN(struct profile, open_files, UINT),  PLAIN(struct profile, processes, UINT),
    PLAIN(struct profile, cpu_seconds, UINT), PLAIN(struct profile, memory, UINT),
};
TABLE(static, struct profile, profile);

/* A user's name that runuser takes for nothing else. */
static bool is_user(const char *user)
{
    return *user != '-' && strpbrk(user, " \t\n/:") == NULL;
}

static void add_limit(struct strv *limits, const char *option, uint64_t limit)
{
    if (limit > 0) {
        strv_addf(limits, "--%s=%" PRIu64, option, limit);
    }
}

static void add_arguments(struct strv *argv, const struct profile *profile)
{
    if (*wire_text(profile->user) != '\0') {
        strv_split(argv, "runuser -u", " ");
        strv_add(argv, profile->user);
        strv_add(argv, "--");
    }
    STRV limits = {0};
    add_limit(&limits, "nofile", profile->open_files);
    add_limit(&limits, "nproc", profile->processes);
    add_limit(&limits, "cpu", profile->cpu_seconds);
    add_limit(&limits, "as", profile->memory);
    if (limits.count > 0) {
        strv_add(argv, "prlimit");
        strv_add_all(argv, &limits);
    }
    if (*wire_text(profile->path) != '\0') {
        strv_add(argv, "env");
        strv_addf(argv, "PATH=%s", profile->path);
    }
}

char *confine_read(const char *name, struct strv *argv)
{
    if (*name == '\0') {
        return NULL;
    }
    CAU_OWNED char *path = node_path(FOLDER "/%s", name);
    if (!node_is_name(name, 255) || access(path, F_OK) != 0) {
        return xasprintf("there is no configuration \"%s\" in " FOLDER, name);
    }
    char *unsafe = node_check_file(path);
    if (unsafe != NULL) {
        return unsafe;
    }
    size_t size = 0;
    CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, &size);
    if (text == NULL) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    struct profile profile = {0};
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    CAU_OWNED char *wrong = wire_read_object(text, size, &cau_fields_profile, &profile, &pool);
    if (wrong != NULL) {
        return xasprintf("%s: %s", path, wrong);
    }
    if (profile.user != NULL && !is_user(profile.user)) {
        return xasprintf("%s: user: must be the name of an account, is \"%s\"", path, profile.user);
    }
    add_arguments(argv, &profile);
    return NULL;
}
