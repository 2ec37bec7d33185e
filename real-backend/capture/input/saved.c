/* See saved.h. Archives are read into memory and never unpacked: a CIB holds passwords, and the
 * names and links of members then cannot do harm.
 *
 *     pcs config backup   cib.xml, corosync.conf
 *     crm report          NAME/NODE/cib.xml; corosync.conf beside it, or in NAME if all are equal
 *     crm_report          NAME/NODE/cib.xml.live with the status, cib.xml without, corosync.conf
 *     sos report          NAME/sos_commands/pacemaker/ has a crm_report and, on Debian, the text
 *                         crm_configure_show; NAME/etc/corosync/corosync.conf */
#include "real-backend/capture/input/saved.h"

#include "core/util/decode.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "real-backend/capture/input/crm_text.h"
#include "real-backend/protocol/node.h"
#include "real-backend/protocol/wire.h"
#include "scenarios/format/file.h"

#include <archive.h>
#include <archive_entry.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define UNPACKED_MAX (UINT64_C(8) << 30) /* bytes of a whole archive */
#define COROSYNC_MAX ((size_t)16 << 20)  /* bytes of all its corosync.conf files and their names */
#define BLOCK_SIZE   65536

#define CRM_TEXT "crm_configure_show"

/* ---- the text of a CIB ---- */

/* Returns the value of an attribute in the start tag <cib>, up to the end of the text; or "". */
static const char *root_attribute(const char *cib, const char *name)
{
    const char *tag = strstr(cib, "<cib ");
    CAU_OWNED char *key = xasprintf(" %s=", name);
    const char *at = tag != NULL ? memmem(tag, strcspn(tag, ">"), key, strlen(key)) : NULL;
    return at != NULL ? at + strlen(key) + strspn(at + strlen(key), "\"'") : "";
}

bool saved_has_status(const char *cib)
{
    return strstr(cib, "<node_state") != NULL;
}

bool saved_lacks_quorum(const char *cib)
{
    const char *value = root_attribute(cib, "have-quorum");
    return saved_has_status(cib) && (starts_with(value, "0") || starts_with(value, "false"));
}

#define RANKS 6

/* The best CIB of an archive is complete, has the newest configuration, and the newest status. */
static void rank_cib(const char *cib, uint64_t ret[RANKS])
{
    ret[0] = strstr(cib, "</cib>") != NULL;
    ret[1] = strtoull(root_attribute(cib, "admin_epoch"), NULL, 10);
    ret[2] = strtoull(root_attribute(cib, "epoch"), NULL, 10);
    ret[3] = saved_has_status(cib);
    ret[4] = !saved_lacks_quorum(cib);
    ret[5] = strtoull(root_attribute(cib, "num_updates"), NULL, 10);
}

/* Converts to UTF-8. An XML declaration is blanked if its encoding is no longer true. Returns NULL
 * with a message if a NUL would hide the rest of the text. */
static char *decode(const char *bytes, size_t size, const char *name, char **reterr_why)
{
    size_t text_size = 0;
    char *text = xcheck(cau_decode(bytes, size, &text_size));
    for (size_t i = strlen(text); i < text_size; i++) {
        if (text[i] != '\0') {
            *reterr_why = xasprintf("%s: has a NUL byte after %zu bytes of text, so it is damaged "
                                    "or not a text; save it again",
                                    name, strlen(text));
            free(text);
            return NULL;
        }
    }
    char *end = strlen(bytes) < size && starts_with(text, "<?xml") ? strstr(text, "?>") : NULL;
    if (end != NULL) {
        memset(text, ' ', (size_t)(end + 2 - text));
    }
    return text;
}

/* ---- archives ---- */

struct reader {
    const char *path;
    struct archive *archive;
    struct saved_files *files;
    uint64_t rank[RANKS];     /* of files->cib */
    struct strv names, confs; /* of each corosync.conf */
    size_t conf_bytes;
    char *why;
};

static void reader_clear(struct reader *reader)
{
    archive_read_free(reader->archive);
    strv_clear(&reader->names);
    strv_clear(&reader->confs);
}

static void fail_to_read(struct reader *reader)
{
    const char *error = archive_error_string(reader->archive);
    reader->why = xasprintf("%s: cannot read it: %s", reader->path,
                            error != NULL ? error : "it is damaged or truncated");
}

/* Returns the text of the current member, or NULL with a message. */
static char *read_member(struct reader *reader, const char *name)
{
    CAU_TEXT(bytes);
    CAU_OWNED char *block = xmalloc(BLOCK_SIZE);
    for (la_ssize_t size; (size = archive_read_data(reader->archive, block, BLOCK_SIZE)) != 0;) {
        if (size < 0) {
            fail_to_read(reader);
            return NULL;
        }
        if (bytes.size + (size_t)size > NODE_OUTPUT_MAX) {
            reader->why = xasprintf("%s: %s is larger than the limit of %u MiB", reader->path, name,
                                    NODE_OUTPUT_MAX >> 20);
            return NULL;
        }
        cau_text_add(&bytes, block, (size_t)size);
    }
    CAU_OWNED char *place = xasprintf("%s: %s", reader->path, name);
    return decode(bytes.data, bytes.size, place, &reader->why);
}

static void add_cib(struct reader *reader, const char *name, char *text)
{
    uint64_t rank[RANKS] = {0};
    size_t i = 0;
    rank_cib(text, rank);
    while (i < RANKS - 1 && rank[i] == reader->rank[i]) {
        i++;
    }
    /* Of two equal ones the name decides, so that the order in the archive does not. */
    const char *best = reader->files->cib_member;
    if (best != NULL &&
        (rank[i] != reader->rank[i] ? rank[i] < reader->rank[i] : strcmp(name, best) > 0)) {
        free(text);
        return;
    }
    memcpy(reader->rank, rank, sizeof rank);
    cau_replace(&reader->files->cib, text);
    cau_replace(&reader->files->cib_member, xstrdup(name));
}

static void add_corosync(struct reader *reader, const char *name, const char *text)
{
    reader->conf_bytes += strlen(name) + strlen(text);
    if (reader->conf_bytes > COROSYNC_MAX) {
        reader->why = xasprintf("%s: its corosync.conf files exceed the limit of %zu MiB",
                                reader->path, COROSYNC_MAX >> 20);
        return;
    }
    strv_add(&reader->names, name);
    strv_add(&reader->confs, text);
}

/* Links are skipped: the tools make them only to a file of the same name. */
static void visit_member(struct reader *reader, struct archive_entry *entry)
{
    CAU_OWNED char *name = xstrdup(wire_text(archive_entry_pathname(entry)));
    for (char *at = name; *at != '\0'; at++) {
        *at = *at >= ' ' && *at <= '~' ? *at : '?'; /* it is printed, in whatever encoding */
    }
    const char *base = strrchr(name, '/') != NULL ? strrchr(name, '/') + 1 : name;
    bool is_cib = streq(base, "cib.xml") || streq(base, "cib.xml.live") || streq(base, CRM_TEXT);
    if (archive_entry_filetype(entry) != AE_IFREG || archive_entry_size(entry) == 0 ||
        (!is_cib && !streq(base, "corosync.conf"))) {
        return;
    }
    char *text = read_member(reader, name);
    if (text != NULL && is_cib) {
        add_cib(reader, name, text);
    } else if (text != NULL) {
        add_corosync(reader, name, text);
        free(text);
    }
}

static uint32_t count_shared_directories(const char *a, const char *b)
{
    uint32_t count = 0;
    for (; *a != '\0' && *a == *b; a++, b++) {
        count += *a == '/';
    }
    return count;
}

/* Nodes may differ, so the corosync.conf that is nearest to the CIB counts. */
static void choose_corosync(const struct reader *reader)
{
    struct saved_files *files = reader->files;
    uint32_t most = 0;
    for (uint32_t i = 0; i < reader->names.count; i++) {
        uint32_t shared =
            count_shared_directories(reader->names.list[i], wire_text(files->cib_member));
        if (i == 0 || shared > most) {
            most = shared;
            cau_replace(&files->corosync, xstrdup(reader->confs.list[i]));
            cau_replace(&files->corosync_member, xstrdup(reader->names.list[i]));
        }
    }
}

/* `entry` is the first one. */
static void read_tar(struct reader *reader, struct archive_entry *entry)
{
    int64_t left = (int64_t)UNPACKED_MAX; /* holes count, because reading a member fills them */
    for (int rc = ARCHIVE_OK; rc != ARCHIVE_EOF;
         rc = archive_read_next_header(reader->archive, &entry)) {
        if (rc != ARCHIVE_OK && rc != ARCHIVE_WARN) { /* a warning is about a name's encoding */
            fail_to_read(reader);
        } else if (archive_entry_size(entry) > left ||
                   archive_filter_bytes(reader->archive, 0) > (int64_t)UNPACKED_MAX) {
            reader->why = xasprintf("%s: unpacked, it is larger than the limit of %d GiB; extract "
                                    "cib.xml and corosync.conf from it",
                                    reader->path, (int)(UNPACKED_MAX >> 30));
        } else {
            left -= archive_entry_size(entry);
            visit_member(reader, entry);
        }
        if (reader->why != NULL) {
            return;
        }
    }
    choose_corosync(reader);
}

static void read_plain(struct reader *reader)
{
    size_t size = 0;
    CAU_OWNED char *bytes = scn_read_text(reader->path, &size, &reader->why);
    reader->files->cib =
        bytes != NULL ? decode(bytes, size, scn_file_name(reader->path), &reader->why) : NULL;
}

static void read_regular_file(struct reader *reader)
{
    struct archive_entry *entry = NULL;
    struct archive *archive = reader->archive = xcheck(archive_read_new());
    archive_read_support_filter_bzip2(archive);
    archive_read_support_filter_gzip(archive);
    archive_read_support_filter_xz(archive);
    archive_read_support_format_tar(archive);
    archive_read_support_format_raw(archive);
    archive_read_support_format_empty(archive);
    int rc = archive_read_open_filename(archive, reader->path, BLOCK_SIZE);
    rc = rc == ARCHIVE_OK ? archive_read_next_header(archive, &entry) : ARCHIVE_FATAL;
    if (rc == ARCHIVE_EOF) {
        reader->files->cib = xstrdup("");
    } else if (rc != ARCHIVE_OK && rc != ARCHIVE_WARN) {
        fail_to_read(reader);
    } else if (archive_format(archive) != ARCHIVE_FORMAT_RAW) {
        read_tar(reader, entry);
    } else if (archive_filter_code(archive, 0) != ARCHIVE_FILTER_NONE) {
        reader->files->cib = read_member(reader, "its text");
    } else {
        read_plain(reader);
    }
}

/* Whatever is no archive becomes `cib`, without a `cib_member`. */
static bool read_files(struct saved_files *ret, const char *path, char **reterr_why)
{
    CAU_AT_END(reader_clear) struct reader reader = {.path = path, .files = ret};
    struct stat status;
    *ret = (struct saved_files){0};
    if (!streq(path, "-") && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
        access(path, R_OK) == 0) {
        read_regular_file(&reader);
    } else {
        read_plain(&reader);
    }
    *reterr_why = reader.why;
    return reader.why == NULL;
}

bool saved_read(struct saved_files *ret, const char *path, char **reterr_why)
{
    if (!read_files(ret, path, reterr_why)) {
        return false;
    }
    if (ret->cib == NULL) {
        *reterr_why = xasprintf("%s: the archive has no cib.xml, cib.xml.live or " CRM_TEXT
                                "; if it holds other archives, extract one of them",
                                path);
        return false;
    }
    if (crm_text_matches(ret->cib)) {
        CAU_OWNED char *why = NULL;
        cau_replace(&ret->cib, crm_text_to_xml(ret->cib, &why));
        *reterr_why = why != NULL ? xasprintf("%s: %s", scn_file_name(path), why) : NULL;
    }
    return ret->cib != NULL;
}

void saved_clear(struct saved_files *files)
{
    free(files->cib);
    free(files->corosync);
    free(files->cib_member);
    free(files->corosync_member);
}

char *saved_read_corosync(const char *path, char **reterr_why)
{
    CAU_AT_END(saved_clear) struct saved_files files;
    if (!read_files(&files, path, reterr_why)) {
        return NULL;
    }
    const char *text =
        files.corosync != NULL || files.cib_member != NULL ? files.corosync : files.cib;
    if (text == NULL) {
        *reterr_why = xasprintf("%s: the archive has no corosync.conf", path);
        return NULL;
    }
    return xstrdup(text);
}
