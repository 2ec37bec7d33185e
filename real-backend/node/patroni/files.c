/* See files.h. */
#include "real-backend/node/patroni/files.h"

#include "real-backend/node/patroni/state.h"
#include "real-backend/node/patroni/unit.h"

#include <errno.h>
#include <fcntl.h>
#include <libgen.h>
#include <sys/fsuid.h>
#include <sys/stat.h>
#include <unistd.h>

#define BLOCK_BEGIN                                                                                \
    "\n# Added by Caucus, which removes this block when this copy is in sync again.\n"
#define BLOCK_END "# End of the block of Caucus.\n"
#define OWN_FILE  "zzz-caucus.yml" /* Patroni reads a directory in alphabetical order */

#define WAS_RUNNING "# Patroni was running before that.\n"

/* ---- the ban ---- */

static char *find_ban_file(void)
{
    CAU_OWNED char *path = node_path("%s", patroni_unit()->path);
    struct stat about;
    bool is_directory = stat(path, &about) == 0 && S_ISDIR(about.st_mode);
    return xasprintf("%s%s", patroni_unit()->path, is_directory ? "/" OWN_FILE : "");
}

/* Returns where the block begins, and sets where it ends. NULL: the text has none. */
static const char *find_block(const char *text, const char **ret_end)
{
    const char *begin = strstr(wire_text(text), BLOCK_BEGIN);
    const char *end = begin != NULL ? strstr(begin, BLOCK_END) : NULL;
    *ret_end = end != NULL ? end + strlen(BLOCK_END) : NULL;
    return end != NULL ? begin : NULL;
}

bool patroni_has_ban(void)
{
    const char *end;
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    return find_block(text, &end) != NULL;
}

/* Opens the file as the owner of the configuration. Another owner of its directory could point a
 * link at any file of root, so no link is followed for root then. */
static int open_ban_file(const char *path)
{
    CAU_OWNED char *config = node_path("%s", patroni_unit()->path), *parent = xstrdup(config);
    struct stat about, about_parent;
    if (stat(config, &about) < 0 || stat(dirname(parent), &about_parent) < 0) {
        return -1;
    }
    bool may_follow = about.st_uid != 0 || about_parent.st_uid == 0;
    int before = setfsuid(about.st_uid);
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | (may_follow ? 0 : O_NOFOLLOW), 0644);
    int error = errno;
    setfsuid((uid_t)before);
    errno = error;
    return fd;
}

/* Replaces what follows `offset`. The file is changed in place, so that it keeps its owner, ACL and
 * label, and a crash cannot damage what comes before. */
static char *write_tail(const char *file, size_t offset, const char *tail)
{
    CAU_OWNED char *path = node_path("%s", file);
    size_t size = strlen(tail);
    NODE_FD fd = open_ban_file(path);
    errno = fd < 0 ? errno : ENOSPC; /* for a short write */
    if (fd < 0 || pwrite(fd, tail, size, (off_t)offset) != (ssize_t)size ||
        ftruncate(fd, (off_t)(offset + size)) < 0 || fsync(fd) < 0) {
        char *why = xasprintf("%s cannot be written: %s", file, strerror(errno));
        if (fd >= 0 && starts_with(tail, BLOCK_BEGIN) && ftruncate(fd, (off_t)offset) < 0) {
            cau_replace(&why, xasprintf("%s; check the end of that file", why));
        }
        return why;
    }
    if (offset + size == 0) {
        unlink(path); /* our own file in a directory */
    }
    CAU_OWNED char *directory = xstrdup(path);
    NODE_FD parent = open(dirname(directory), O_RDONLY | O_CLOEXEC);
    fsync(parent);
    return NULL;
}

char *patroni_remove_ban(void)
{
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    const char *end, *begin = find_block(text, &end);
    return begin != NULL ? write_tail(file, (size_t)(begin - text), end) : NULL;
}

/* A later key of a YAML mapping replaces an earlier one, so the block repeats the present tags. */
static char *format_block(const char *config, const char *id)
{
    CAU_OWNED char *tags = node_json_text(node_json(config), "tags");
    int size = *tags == '{' ? (int)strlen(tags) - 2 : 0;
    CAU_TEXT(block);
    cau_text_printf(&block, BLOCK_BEGIN "tags: {%.*s%s" PATRONI_BAN_TAG ": ", size,
                    size > 0 ? tags + 1 : "", size > 0 ? ", " : "");
    cau_text_quote(&block, id);
    cau_text_say(&block, ", nofailover: true}\n" BLOCK_END);
    return cau_text_take(&block);
}

/* Returns whether Patroni's own reading of the configuration has a ban that nobody has waived. */
static bool is_ban_effective(const char *config)
{
    CAU_OWNED char *id = node_json_text(node_json(config), "tags." PATRONI_BAN_TAG);
    return *id != '\0' && node_json_is_true(node_json(config), "tags.nofailover");
}

char *patroni_add_ban(const char *id)
{
    char *why = NULL;
    CAU_OWNED char *config = patroni_read_config(patroni_unit(), &why);
    if (config == NULL || is_ban_effective(config) || (why = patroni_remove_ban()) != NULL) {
        return why;
    }
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    if (text == NULL && errno != ENOENT) {
        return xasprintf("%s cannot be read: %s", file, strerror(errno));
    }
    CAU_OWNED char *block = format_block(config, id), *unreadable = NULL;
    if ((why = write_tail(file, strlen(wire_text(text)), block)) != NULL) {
        return why;
    }
    cau_replace(&config, patroni_read_config(patroni_unit(), &unreadable));
    if (is_ban_effective(config)) {
        return NULL;
    }
    why = patroni_remove_ban();
    return why != NULL ? why
                       : xasprintf("Patroni does not accept tags at the end of %s; write that file "
                                   "as one YAML mapping with unindented keys",
                                   file);
}

/* ---- the hold ---- */

char *patroni_hold_path(void)
{
    return xasprintf("/etc/systemd/system/%s.d/" PATRONI_DROP_IN, patroni_unit()->name);
}

enum patroni_hold patroni_read_hold(void)
{
    CAU_OWNED char *path = patroni_hold_path(), *text = node_read("%s", path);
    return text == NULL                        ? PATRONI_NOT_HELD
           : strstr(text, WAS_RUNNING) != NULL ? PATRONI_HELD_RUNNING
                                               : PATRONI_HELD_STOPPED;
}

char *patroni_add_hold(void)
{
    if (patroni_read_hold() == PATRONI_NOT_HELD) {
        CAU_OWNED char *path = patroni_hold_path(), *state = patroni_unit_state();
        bool was_running = !streq(state, "inactive") && !streq(state, "failed");
        CAU_OWNED char *text =
            xasprintf("# Caucus keeps Patroni stopped while it updates this node.\n%s"
                      "[Unit]\nConditionPathExists=!/\n",
                      was_running ? WAS_RUNNING : "");
        int rc = node_write(path, text);
        if (rc != 0) {
            return xasprintf("%s cannot be written: %s", path, strerror(-rc));
        }
        cau_replace(&path, node_path("%s", path));
        chmod(path, 0644); /* systemd warns of a file that others cannot read */
    }
    return patroni_systemctl("daemon-reload");
}

char *patroni_remove_hold(void)
{
    CAU_OWNED char *file = patroni_hold_path(), *path = node_path("%s", file);
    if (unlink(path) < 0 && errno != ENOENT) {
        return xasprintf("%s cannot be removed: %s", file, strerror(errno));
    }
    rmdir(dirname(path));
    return patroni_systemctl("daemon-reload");
}
