/* See files.h. */
#include "real-backend/node/patroni/files.h"

#include "real-backend/node/patroni/keys.h"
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

#define WAS_BARRED  "# Its own tags bar this copy from promotion.\n"
#define WAS_RUNNING "# Patroni was running before that.\n"

#define UNFIT_FILE                                                                                 \
    "Patroni does not accept tags at the end of %s; write that file as one YAML mapping with "     \
    "unindented keys"

/* Exits with 0 if Patroni would find the ban in a copy of the file that only its own user can read.
 * The argument is "OFFSET\nPATH\nBLOCK". */
static const char try_block[] =
    "import sys, tempfile; from patroni.config import Config; "
    "offset, path, block = sys.argv[1].split('\\n', 2); text = open(path, 'rb').read(); "
    "copy = tempfile.NamedTemporaryFile(suffix='.yml', buffering=0); "
    "copy.write(text[:int(offset)] + block.encode(errors='surrogateescape') + text[int(offset):]); "
    "sys.exit('" PATRONI_BAN_TAG "' not in Config(copy.name, validator=None)['tags'])";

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

/* Returns where a new block belongs: at the end, but before YAML's document end marker. */
static size_t find_place(const char *text)
{
    const char *rest = text, *line;
    for (size_t size; next_line(&rest, &line, &size);) {
        if (starts_with(line, "...") && strchr(" \t\r\n", line[3]) != NULL) {
            return (size_t)(line - text);
        }
    }
    return strlen(text);
}

static bool block_contains(const char *part)
{
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    const char *end, *begin = find_block(text, &end);
    return begin != NULL && memmem(begin, (size_t)(end - begin), part, strlen(part)) != NULL;
}

bool patroni_has_block(void)
{
    return block_contains(BLOCK_END);
}

bool patroni_has_ban(void)
{
    return block_contains(PATRONI_BAN_TAG ": ");
}

bool patroni_is_barred(void)
{
    return block_contains(WAS_BARRED);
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
    int before = setfsuid(patroni_unit()->uid != 0 ? patroni_unit()->uid : about.st_uid);
    int fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC | (may_follow ? 0 : O_NOFOLLOW), 0644);
    int error = errno;
    setfsuid((uid_t)before);
    errno = error;
    return fd;
}

static bool overwrite(int fd, size_t offset, const char *tail)
{
    size_t size = strlen(tail);
    errno = ENOSPC; /* for a short write */
    return pwrite(fd, tail, size, (off_t)offset) == (ssize_t)size &&
           ftruncate(fd, (off_t)(offset + size)) == 0 && fsync(fd) == 0;
}

/* Replaces what follows `offset` in the file's `text`. The file is changed in place, so that it
 * keeps its owner, ACL and label, and a crash cannot damage what comes before. */
static char *write_tail(const char *file, const char *text, size_t offset, const char *tail)
{
    CAU_OWNED char *path = node_path("%s", file);
    NODE_FD fd = open_ban_file(path);
    if (fd < 0 || !overwrite(fd, offset, tail)) {
        char *why = xasprintf("%s cannot be written: %s", file, strerror(errno));
        if (fd >= 0 && !overwrite(fd, offset, text + offset)) {
            cau_replace(&why, xasprintf("%s; check the end of that file", why));
        }
        return why;
    }
    if (offset == 0 && *tail == '\0') {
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
    return begin != NULL ? write_tail(file, text, (size_t)(begin - text), end) : NULL;
}

/* A later key of a YAML mapping replaces an earlier one, so the block repeats the present tags. */
static char *format_block(const char *config, const char *id)
{
    struct cau_json json = node_json(config);
    CAU_OWNED char *tags = node_json_text(json, "tags");
    int size = *tags == '{' ? (int)strlen(tags) - 2 : 0;
    bool is_barred = patroni_has_nofailover(json);
    CAU_TEXT(block);
    cau_text_printf(&block, BLOCK_BEGIN "%stags: {%.*s%s", is_barred ? WAS_BARRED : "", size,
                    size > 0 ? tags + 1 : "", size > 0 ? ", " : "");
    if (*id != '\0') {
        cau_text_say(&block, PATRONI_BAN_TAG ": ");
        cau_text_quote(&block, id);
        cau_text_say(&block, ", nofailover: true, ");
    }
    cau_text_say(&block, "noloadbalance: true}\n" BLOCK_END);
    return cau_text_take(&block);
}

/* Returns whether Patroni's own reading of the configuration has the block's tags. A ban must not
 * have been waived. */
static bool is_effective(const char *config, bool is_ban)
{
    struct cau_json json = node_json(config);
    CAU_OWNED char *id = node_json_text(json, "tags." PATRONI_BAN_TAG);
    return is_ban ? *id != '\0' && node_json_is_true(json, "tags.nofailover")
                  : *id != '\0' || node_json_is_true(json, "tags.noloadbalance");
}

char *patroni_add_ban(const char *id)
{
    char *why = NULL;
    CAU_OWNED char *config = patroni_read_config(patroni_unit(), &why);
    if (config == NULL || is_effective(config, *id != '\0')) {
        return why;
    }
    if (patroni_has_block()) { /* the new block must repeat only the owner's tags */
        if ((why = patroni_remove_ban()) != NULL) {
            return why;
        }
        cau_replace(&config, patroni_read_config(patroni_unit(), &why));
    }
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    if (why != NULL || (text == NULL && errno != ENOENT)) {
        return why != NULL ? why : xasprintf("%s cannot be read: %s", file, strerror(errno));
    }
    size_t place = find_place(wire_text(text));
    CAU_OWNED char *block = format_block(config, id), *unreadable = NULL;
    CAU_OWNED char *tail = xasprintf("%s%s", block, wire_text(text) + place);
    if ((why = write_tail(file, wire_text(text), place, tail)) != NULL) {
        return why;
    }
    cau_replace(&config, patroni_read_config(patroni_unit(), &unreadable));
    if (is_effective(config, *id != '\0')) {
        return NULL;
    }
    why = patroni_remove_ban();
    return why != NULL ? why : xasprintf(UNFIT_FILE, file);
}

char *patroni_try_ban(void)
{
    const struct patroni_unit *unit = patroni_unit();
    CAU_OWNED char *file = find_ban_file(), *text = node_read("%s", file);
    if (text == NULL) {
        return NULL; /* a directory gets a file of its own */
    }
    CAU_OWNED char *path = node_path("%s", file), *block = format_block(unit->config, "trial");
    NODE_FD fd = open_ban_file(path);
    if (fd < 0) {
        return xasprintf("Patroni's %s cannot be written: %s", file, strerror(errno));
    }
    CAU_OWNED char *argument = xasprintf("%zu\n%s\n%s", find_place(text), file, block);
    NODE_TOOL tool;
    patroni_run_python(&tool, unit, try_block, argument);
    return tool.status == 0 ? NULL : xasprintf(UNFIT_FILE, file);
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
