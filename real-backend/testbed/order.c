/* The commands' end of the control socket, and where to find it. */
#include "core/util/json.h"
#include "core/util/owned.h"
#include "core/util/strv.h"
#include "real-backend/testbed/testbed.h"
#include "real-backend/testbed/up.h"

#include <errno.h>
#include <fcntl.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>
#include <unistd.h>

/* Every order is answered sooner; a supervisor that stands still answers none. */
#define PATIENCE_S 20

/* Of the user behind sudo; -1 when there is none. */
static long sudo_id(const char *name)
{
    const char *text = geteuid() == 0 ? getenv(name) : NULL;
    char *end = NULL;
    long id = text != NULL && *text != '\0' ? strtol(text, &end, 10) : -1;
    return end != NULL && *end == '\0' ? id : -1;
}

void tb_give(const char *path)
{
    long user = sudo_id("SUDO_UID"), group = sudo_id("SUDO_GID");
    if (user > 0 && group >= 0) {
        /* A failure shows when the user reads it. */
        (void)!lchown(path, (uid_t)user, (gid_t)group);
    }
}

char *tb_cache(char **reterr_why)
{
    const char *cache = getenv("XDG_CACHE_HOME"), *home = getenv("HOME");
    long user = sudo_id("SUDO_UID");
    const struct passwd *entry = user > 0 ? getpwuid((uid_t)user) : NULL;
    home = entry != NULL ? entry->pw_dir : home;
    if ((cache == NULL || *cache != '/') && (home == NULL || *home != '/')) {
        *reterr_why = xasprintf("the environment variable HOME must be an absolute path");
        return NULL;
    }
    const bool by_home = cache == NULL || *cache != '/' || entry != NULL;
    CAU_OWNED char *parent = by_home ? xasprintf("%s/.cache", home) : xstrdup(cache);
    CAU_OWNED char *own = xasprintf("%s/caucus", parent);
    const char *const parts[] = {parent, own};
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        if (mkdir(parts[i], 0755) == 0) {
            tb_give(parts[i]);
        } else if (errno != EEXIST) {
            *reterr_why = xasprintf("%s: %s", parts[i], strerror(errno));
            return NULL;
        }
    }
    return xstrdup(own);
}

/* The keeper holds the lock as long as the testbed lives. */
bool tb_alive(const char *state)
{
    CAU_OWNED char *path = xasprintf("%s/lock", state);
    int lock = open(path, O_RDONLY | O_CLOEXEC);
    if (lock < 0) {
        return false;
    }
    const bool alive = flock(lock, LOCK_EX | LOCK_NB) < 0;
    close(lock);
    return alive;
}

char *tb_state(char **reterr_why)
{
    const char *named = getenv("CAUCUS_TESTBED");
    char *state = NULL;
    if (named != NULL && *named != '\0') {
        state = realpath(named, NULL);
    } else {
        CAU_OWNED char *cache = tb_cache(reterr_why);
        if (cache == NULL) {
            return NULL;
        }
        CAU_OWNED char *link = xasprintf("%s/" TB_CURRENT, cache);
        state = realpath(link, NULL);
    }
    if (state == NULL || !tb_alive(state)) {
        free(state);
        *reterr_why = xasprintf("no testbed is running here; `caucus testbed up` starts one");
        return NULL;
    }
    return state;
}

/* By way of the directory's descriptor: a path may be longer than a socket's address. */
static int connect_to(const char *state)
{
    struct sockaddr_un place = {.sun_family = AF_UNIX};
    int folder = open(state, O_PATH | O_DIRECTORY | O_CLOEXEC);
    int made = folder < 0 ? -1 : socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0);
    snprintf(place.sun_path, sizeof place.sun_path, "/proc/self/fd/%d/control", folder);
    const struct timeval patience = {.tv_sec = PATIENCE_S};
    if (made >= 0) {
        setsockopt(made, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
    }
    if (made >= 0 && connect(made, (struct sockaddr *)&place, sizeof place) < 0) {
        close(made);
        made = -1;
    }
    if (folder >= 0) {
        int error = errno;
        close(folder);
        errno = error;
    }
    return made;
}

int tb_pass_file(int socket, int file, const char *text, int flags)
{
    union {
        struct cmsghdr align;
        char bytes[CMSG_SPACE(sizeof(int))];
    } beside = {0};
    struct iovec bytes = {.iov_base = (char *)(uintptr_t)text, .iov_len = strlen(text)};
    struct msghdr message = {.msg_iov = &bytes,
                             .msg_iovlen = 1,
                             .msg_control = beside.bytes,
                             .msg_controllen = sizeof beside.bytes};
    struct cmsghdr *head = CMSG_FIRSTHDR(&message);
    head->cmsg_level = SOL_SOCKET;
    head->cmsg_type = SCM_RIGHTS;
    head->cmsg_len = CMSG_LEN(sizeof file);
    memcpy(CMSG_DATA(head), &file, sizeof file);
    return sendmsg(socket, &message, flags) < 0 ? -errno : 0;
}

const char *tb_text(const cJSON *object, const char *key)
{
    return json_get_string(object, key, "");
}

static int take_file(struct msghdr *message)
{
    int file = -1;
    for (struct cmsghdr *head = CMSG_FIRSTHDR(message); head != NULL;
         head = CMSG_NXTHDR(message, head)) {
        if (head->cmsg_level == SOL_SOCKET && head->cmsg_type == SCM_RIGHTS) {
            memcpy(&file, CMSG_DATA(head), sizeof file);
        }
    }
    return file;
}

/* Reads the whole answer; *ret_file is the descriptor beside it, or -1. */
static bool read_answer(int control, struct cau_text *answer, int *ret_file)
{
    char part[4096];
    union {
        struct cmsghdr align;
        char bytes[CMSG_SPACE(sizeof(int))];
    } beside;
    struct iovec into = {.iov_base = part, .iov_len = sizeof part};
    *ret_file = -1;
    for (;;) {
        struct msghdr message = {.msg_iov = &into,
                                 .msg_iovlen = 1,
                                 .msg_control = beside.bytes,
                                 .msg_controllen = sizeof beside.bytes};
        ssize_t size = recvmsg(control, &message, MSG_CMSG_CLOEXEC);
        if (size < 0 && errno == EINTR) {
            continue;
        }
        if (size <= 0) {
            return size == 0 && answer->size > 0 && answer->data[answer->size - 1] == '\n';
        }
        int file = take_file(&message);
        *ret_file = file >= 0 ? file : *ret_file;
        cau_text_add(answer, part, (size_t)size);
    }
}

/* One order: the text after "ok ", malloc'd, or NULL with a sentence. */
static char *give_order(const char *state, int *ret_file, char **reterr_why, const char *format,
                        va_list args)
{
    CAU_OWNED char *order = xvasprintf(format, args);
    char *result = NULL;
    int control = connect_to(state);
    *ret_file = -1;
    if (control < 0) {
        *reterr_why = xasprintf("%s: cannot connect to the testbed: %s", state, strerror(errno));
        return NULL;
    }
    CAU_TEXT(answer);
    if (dprintf(control, "%s\n", order) < 0 || !read_answer(control, &answer, ret_file)) {
        *reterr_why = xasprintf("%s: the testbed did not answer", order);
    } else {
        answer.data[answer.size - 1] = '\0';
        const bool done = starts_with(answer.data, "ok");
        const char *text = answer.data + (answer.size > 3 ? 3 : answer.size - 1);
        result = done ? xstrdup(text) : NULL;
        *reterr_why = done ? NULL : xasprintf("%s: %s", order, text);
    }
    if (result == NULL && *ret_file >= 0) {
        close(*ret_file);
        *ret_file = -1;
    }
    close(control);
    return result;
}

char *tb_order(const char *state_dir, char **reterr_why, const char *format, ...)
{
    int file;
    va_list args;
    va_start(args, format);
    char *answer = give_order(state_dir, &file, reterr_why, format, args);
    va_end(args);
    if (file >= 0) {
        close(file);
    }
    return answer;
}

cJSON *tb_status(const char *state, char **reterr_why)
{
    CAU_OWNED char *answer = tb_order(state, reterr_why, "status");
    return answer == NULL ? NULL : json_parse(answer, strlen(answer), reterr_why);
}

int tb_order_file(const char *state, char **reterr_why, const char *format, ...)
{
    int file;
    va_list args;
    va_start(args, format);
    CAU_OWNED char *answer = give_order(state, &file, reterr_why, format, args);
    va_end(args);
    if (answer != NULL && file < 0) {
        *reterr_why = xasprintf("the testbed's answer came without a descriptor");
    }
    return file;
}
