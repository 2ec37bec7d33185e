/* Rebuilds a package file from dpkg's database and the installed files, for a version that no
 * repository has any more. The format is that of deb(5), without compression.
 *
 * Modified conffiles are left out. Otherwise dpkg would take them for the packager's, and the next
 * update would overwrite them. Deleted ones are included as empty files, which a rollback does not
 * unpack. Otherwise dpkg would forget them, and the next update would install them again. */
#include "real-backend/node/apt/undo.h"

#include "core/util/file.h"
#include "real-backend/node/apt/inventory.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <limits.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <tar.h>
#include <unistd.h>

#define DATABASE  "/var/lib/dpkg"
#define BLOCK     512
#define AR_HEADER 60

struct hard_link {
    dev_t device;
    ino_t inode;
    const char *name;
};

struct rebuild {
    const struct apt_package *package;
    struct strv diversions;       /* triples: path, new path, diverting package */
    struct strv omitted, deleted; /* conffiles */
    struct hard_link *links;
    uint32_t link_count;
    int fd;
    bool failed;
};

/* ---- GNU tar ---- */

struct tar_header {
    char name[100], mode[8], uid[8], gid[8], size[12], mtime[12], checksum[8], type, target[100],
        magic[8], unused[247];
};
_Static_assert(sizeof(struct tar_header) == BLOCK, "a header is one block");

static const char zeroes[2 * BLOCK];

static void write_bytes(struct rebuild *out, const void *data, size_t size)
{
    out->failed |= cau_write_all(out->fd, data, size) < 0;
}

static void write_padding(struct rebuild *out, uint64_t size)
{
    write_bytes(out, zeroes, (size_t)(-size % BLOCK));
}

static void put_octal(struct rebuild *out, char *field, int width, uint64_t value)
{
    out->failed |= snprintf(field, (size_t)width, "%0*" PRIo64, width - 1, value) >= width;
}

static void write_text(struct rebuild *out, char type, const char *name, const char *text,
                       size_t size);

static void write_header(struct rebuild *out, char type, const char *name, const char *target,
                         const struct stat *about)
{
    struct tar_header header = {.type = type, .magic = "ustar  "};
    if (strlen(target) >= sizeof header.target) {
        write_text(out, 'K', "././@LongLink", target, strlen(target) + 1);
    }
    if (strlen(name) >= sizeof header.name) {
        write_text(out, 'L', "././@LongLink", name, strlen(name) + 1);
    }
    snprintf(header.name, sizeof header.name, "%.99s", name);
    snprintf(header.target, sizeof header.target, "%.99s", target);
    bool empty = type == DIRTYPE || *target != '\0';
    put_octal(out, header.mode, sizeof header.mode, about->st_mode & ALLPERMS);
    put_octal(out, header.uid, sizeof header.uid, about->st_uid);
    put_octal(out, header.gid, sizeof header.gid, about->st_gid);
    put_octal(out, header.size, sizeof header.size, empty ? 0 : (uint64_t)about->st_size);
    put_octal(out, header.mtime, sizeof header.mtime, (uint64_t)about->st_mtime);
    uint64_t sum = ' ' * sizeof header.checksum;
    for (size_t i = 0; i < sizeof header; i++) {
        sum += ((const unsigned char *)&header)[i];
    }
    put_octal(out, header.checksum, sizeof header.checksum, sum);
    write_bytes(out, &header, sizeof header);
}

static void write_text(struct rebuild *out, char type, const char *name, const char *text,
                       size_t size)
{
    write_header(out, type, name, "", &(struct stat){.st_mode = 0644, .st_size = (off_t)size});
    write_bytes(out, text, size);
    write_padding(out, size);
}

static void write_file(struct rebuild *out, const char *name, const char *source)
{
    struct stat about;
    NODE_FD fd = open(source, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
    if (fd < 0 || fstat(fd, &about) < 0) {
        out->failed = true;
        return;
    }
    write_header(out, REGTYPE, name, "", &about);
    for (off_t done = 0; !out->failed && done < about.st_size;) {
        out->failed = sendfile(out->fd, fd, &done, (size_t)(about.st_size - done)) <= 0;
    }
    write_padding(out, (uint64_t)about.st_size);
}

/* ---- the package ---- */

/* Where the package's file really is. */
static const char *resolve_diversion(const struct rebuild *out, const char *path)
{
    CAU_OWNED char *name = xstrndup(out->package->name, strcspn(out->package->name, ":"));
    for (uint32_t i = 0; i + 2 < out->diversions.count; i += 3) {
        if (streq(out->diversions.list[i], path) && !streq(out->diversions.list[i + 2], name)) {
            return out->diversions.list[i + 1];
        }
    }
    return path;
}

static void add_conffile(struct rebuild *out, char *row, struct cau_text *conffiles)
{
    bool current;
    const char *digest = apt_split_conffile(row, &current);
    if (digest == NULL) {
        out->failed = true;
        return;
    }
    const char *const argv[] = {"md5sum", resolve_diversion(out, row), NULL};
    struct stat about;
    if (current && streq(argv[1], row) && lstat(row, &about) < 0 && errno == ENOENT) {
        cau_text_printf(conffiles, "%s\n", row);
        strv_add(&out->deleted, row);
        return;
    }
    current = current && lstat(argv[1], &about) == 0 && S_ISREG(about.st_mode);
    CAU_OWNED char *actual = current ? node_tool_output((struct node_tool){.argv = argv}) : NULL;
    out->failed |= current && actual == NULL;
    if (actual != NULL && starts_with(actual, digest)) {
        cau_text_printf(conffiles, "%s\n", row);
    } else {
        strv_add(&out->omitted, row);
    }
}

/* The maintainer scripts, triggers and so on. */
static void write_info_files(struct rebuild *out)
{
    STRV files = {0};
    CAU_OWNED char *prefix = xasprintf("%s.", out->package->full);
    out->failed |= node_list_dir(DATABASE "/info", &files) < 0;
    for (uint32_t i = 0; i < files.count; i++) {
        const char *kind = skip_prefix(files.list[i], prefix);
        if (kind != NULL && strchr(kind, '.') == NULL && !streq(kind, "list") &&
            !streq(kind, "conffiles")) {
            CAU_OWNED char *source = xasprintf(DATABASE "/info/%s", files.list[i]);
            write_file(out, kind, source);
        }
    }
}

static void write_control(struct rebuild *out)
{
    const char *const argv[] = {"dpkg-query", "--status", out->package->full, NULL};
    CAU_OWNED char *status = node_tool_output((struct node_tool){.argv = argv});
    CAU_TEXT(control);
    CAU_TEXT(conffiles);
    const char *field = "";
    out->failed |= status == NULL;
    for (char *rest = status, *line; (line = strsep(&rest, "\n")) != NULL && *line != '\0';) {
        field = *line == ' ' ? field : line;
        if (starts_with(field, "Conffiles:")) {
            if (*line == ' ') {
                add_conffile(out, line + 1, &conffiles);
            }
        } else if (!starts_with(field, "Status:") && !starts_with(field, "Config-Version:")) {
            cau_text_printf(&control, "%s\n", line);
        }
    }
    write_text(out, REGTYPE, "control", control.data, control.size);
    if (conffiles.size > 0) {
        write_text(out, REGTYPE, "conffiles", conffiles.data, conffiles.size);
    }
    write_info_files(out);
}

/* The earlier path of the same file in the package, or NULL. */
static const char *find_hard_link(struct rebuild *out, const char *path, const struct stat *about)
{
    for (uint32_t i = 0; i < out->link_count; i++) {
        if (out->links[i].device == about->st_dev && out->links[i].inode == about->st_ino) {
            return out->links[i].name;
        }
    }
    if (about->st_nlink > 1) {
        *ARRAY_APPEND(out->links, out->link_count) =
            (struct hard_link){about->st_dev, about->st_ino, path};
    }
    return NULL;
}

/* Returns true if it wrote a file or link to unpack. `list` has all paths of the package. */
static bool write_path(struct rebuild *out, const char *path, const char *list)
{
    CAU_OWNED char *name = xasprintf(".%s", streq(path, "/.") ? "/" : path),
                   *child = xasprintf("\n%s/", path);
    const char *source = resolve_diversion(out, path), *first;
    char target[PATH_MAX] = "";
    struct stat about;
    if (strv_contains(&out->deleted, path)) {
        write_text(out, REGTYPE, name, "", 0);
        return false;
    }
    /* /lib is shipped as a directory even where it is a link, or diverted */
    if (stat(path, &about) == 0 && S_ISDIR(about.st_mode) &&
        (readlink(path, &(char){0}, 1) < 0 || strstr(list, child) != NULL)) {
        write_header(out, DIRTYPE, name, "", &about);
        return false;
    }
    if (lstat(source, &about) < 0) {
        out->failed |= errno != ENOENT; /* dpkg's path-exclude leaves files out */
        return false;
    }
    if (readlink(source, target, sizeof target - 1) > 0) {
        write_header(out, SYMTYPE, name, target, &about);
    } else if (!S_ISREG(about.st_mode)) {
        out->failed = true;
    } else if ((first = find_hard_link(out, path, &about)) != NULL) {
        snprintf(target, sizeof target, ".%s", first);
        write_header(out, LNKTYPE, name, target, &about);
    } else {
        write_file(out, name, source);
    }
    return true;
}

static void write_data(struct rebuild *out)
{
    CAU_OWNED char *file = xasprintf(DATABASE "/info/%s.list", out->package->full);
    CAU_OWNED char *list = cau_read_path(file, NODE_OUTPUT_MAX, NULL);
    STRV paths = {0};
    bool has_file = false;
    out->failed |= list == NULL;
    strv_split(&paths, wire_text(list), "\n");
    for (uint32_t i = 0; !out->failed && i < paths.count; i++) {
        if (!strv_contains(&out->omitted, paths.list[i])) {
            has_file |= write_path(out, paths.list[i], wire_text(list));
        }
    }
    if (!has_file) { /* dpkg drops a package that has no file of its own */
        CAU_OWNED char *name = xasprintf("." APT_REBUILT_MARKER "%s", out->package->full);
        write_text(out, REGTYPE, name, "", 0);
    }
}

static void write_version(struct rebuild *out)
{
    write_bytes(out, "2.0\n", 4);
}

/* Writes a member of the ar archive. Its size is always even, so it needs no padding. */
static void write_member(struct rebuild *out, const char *name,
                         void (*write_content)(struct rebuild *))
{
    off_t start = lseek(out->fd, AR_HEADER, SEEK_CUR);
    write_content(out);
    if (ends_with(name, ".tar")) {
        write_bytes(out, zeroes, sizeof zeroes);
    }
    CAU_OWNED char *header = xasprintf("%-16s%-12d%-6d%-6d%-8s%-10lld`\n", name, 0, 0, 0, "100644",
                                       (long long)(lseek(out->fd, 0, SEEK_CUR) - start));
    out->failed |= pwrite(out->fd, header, AR_HEADER, start - AR_HEADER) != AR_HEADER;
}

void apt_rebuild(const struct apt_package *package, const char *path)
{
    NODE_FD fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
    if (fd < 0) {
        return;
    }
    CAU_OWNED char *diversions = cau_read_path(DATABASE "/diversions", NODE_OUTPUT_MAX, NULL);
    struct rebuild out = {
        .package = package, .fd = fd, .failed = diversions == NULL && errno != ENOENT};
    strv_split(&out.diversions, wire_text(diversions), "\n");
    write_bytes(&out, "!<arch>\n", 8);
    write_member(&out, "debian-binary", write_version);
    write_member(&out, "control.tar", write_control);
    write_member(&out, "data.tar", write_data);
    if (out.failed || node_canceled()) {
        unlink(path);
    }
    strv_clear(&out.diversions);
    strv_clear(&out.omitted);
    strv_clear(&out.deleted);
    free(out.links);
}
