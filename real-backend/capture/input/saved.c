/* See saved.h. Archives are read into memory and never unpacked: a CIB holds passwords, and the
 * names and links of members then cannot do harm.
 *
 *     pcs config backup   cib.xml, corosync.conf
 *     crm report          NAME/NODE/cib.xml; corosync.conf beside it, or in NAME if all are equal
 *     crm_report          NAME/NODE/cib.xml.live with the status, cib.xml without, corosync.conf
 *     sos report          NAME/sos_commands/pacemaker/ has a crm_report and, on Debian, the text
 *                         crm_configure_show; NAME/etc/corosync/corosync.conf
 *     supportconfig       NAME/ha.txt has both as sections; beside it are earlier crm reports */
#include "real-backend/capture/input/saved.h"

#include "core/util/decode.h"
#include "core/util/strv.h"
#include "core/util/text.h"
#include "real-backend/capture/input/crm_text.h"
#include "real-backend/capture/input/pasted.h"
#include "real-backend/capture/input/supportconfig.h"
#include "real-backend/protocol/node.h"
#include "real-backend/protocol/wire.h"
#include "scenarios/format/file.h"

#include <archive.h>
#include <archive_entry.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define UNPACKED_MAX (UINT64_C(8) << 30) /* bytes of a whole archive */
#define COROSYNC_MAX ((size_t)16 << 20)  /* bytes of all its corosync.conf files and their names */
#define BLOCK_SIZE   65536

#define CRM_TEXT "crm_configure_show"
#define HA_TEXT  "ha.txt"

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

struct candidate {
    struct saved_files files;
    uint64_t rank[RANKS];
};

struct reader {
    const char *path;
    struct archive *archive;
    bool wants_corosync; /* and no CIB */
    int64_t bytes_read;
    struct candidate best, best_section; /* among whole files, and among sections of an ha.txt */
    struct strv supportconfigs;          /* their directories */
    struct strv names, confs;            /* of each corosync.conf */
    size_t conf_bytes;
    char *why;
};

static void reader_clear(struct reader *reader)
{
    archive_read_free(reader->archive);
    saved_clear(&reader->best.files);
    saved_clear(&reader->best_section.files);
    strv_clear(&reader->supportconfigs);
    strv_clear(&reader->names);
    strv_clear(&reader->confs);
}

static void fail_to_read(struct reader *reader)
{
    const char *error = archive_error_string(reader->archive);
    reader->why = xasprintf("%s: cannot read it: %s", reader->path,
                            error != NULL ? error : "it is damaged or truncated");
}

/* Reads the current member, or returns false with a message. Of a supportconfig's text that is too
 * large, the beginning is enough: old CIBs and logs come last. */
static bool read_member(struct reader *reader, const char *name, struct cau_text *bytes)
{
    CAU_OWNED char *block = xmalloc(BLOCK_SIZE);
    for (la_ssize_t size; (size = archive_read_data(reader->archive, block, BLOCK_SIZE)) != 0;) {
        if (size < 0) {
            fail_to_read(reader);
            return false;
        }
        if (bytes->size + (size_t)size > NODE_OUTPUT_MAX) {
            struct supportconfig sections;
            if (supportconfig_parse(bytes->data, bytes->size, &sections) &&
                sections.cib.start != NULL) {
                return true;
            }
            reader->why = xasprintf("%s: %s is larger than the limit of %u MiB", reader->path, name,
                                    NODE_OUTPUT_MAX >> 20);
            return false;
        }
        reader->bytes_read += size;
        cau_text_add(bytes, block, (size_t)size);
    }
    return true;
}

/* Moves `files` into `best` if its CIB is the better one, and clears it in either case. */
static void keep_better(struct candidate *best, struct saved_files *files)
{
    uint64_t rank[RANKS] = {0};
    size_t i = 0;
    rank_cib(wire_text(files->cib), rank);
    while (i < RANKS - 1 && rank[i] == best->rank[i]) {
        i++;
    }
    /* Of two equal ones the name decides, so that the order in the archive does not. */
    int order = strcmp(wire_text(files->cib_member), wire_text(best->files.cib_member));
    if (files->cib != NULL && (best->files.cib == NULL ||
                               (rank[i] != best->rank[i] ? rank[i] > best->rank[i] : order <= 0))) {
        struct saved_files worse = best->files;
        memcpy(best->rank, rank, sizeof rank);
        best->files = *files;
        *files = worse;
    }
    saved_clear(files);
}

/* Decodes the sections of a supportconfig. `name` is that of its member in the archive, or NULL. */
static struct saved_files decode_sections(struct reader *reader,
                                          const struct supportconfig *sections, const char *name,
                                          const char *place)
{
    struct saved_files files = {.is_from_disk = sections->is_from_disk,
                                .cib_member = name != NULL ? xstrdup(name) : NULL};
    if (sections->cib.start != NULL) {
        files.cib = decode(sections->cib.start, sections->cib.size, place, &reader->why);
    }
    if (files.cib != NULL && sections->corosync.start != NULL) {
        files.corosync =
            decode(sections->corosync.start, sections->corosync.size, place, &reader->why);
        files.corosync_member = xstrdup("the section corosync.conf");
    }
    return files;
}

static void add_supportconfig(struct reader *reader, const char *name, const char *place,
                              const struct cau_text *bytes)
{
    struct supportconfig sections;
    if (supportconfig_parse(bytes->data, bytes->size, &sections)) {
        struct saved_files files = decode_sections(reader, &sections, name, place);
        strv_add_n(&reader->supportconfigs, name, strlen(name) - strlen(HA_TEXT));
        keep_better(&reader->best_section, &files);
    }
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
    CAU_TEXT(bytes);
    if (archive_entry_filetype(entry) != AE_IFREG ||
        (!is_cib && !streq(base, "corosync.conf") && !streq(base, HA_TEXT)) ||
        !read_member(reader, name, &bytes) || bytes.size == 0) {
        return;
    }
    CAU_OWNED char *place = xasprintf("%s: %s", reader->path, name);
    if (streq(base, HA_TEXT)) {
        add_supportconfig(reader, name, place, &bytes);
        return;
    }
    char *text = decode(bytes.data, bytes.size, place, &reader->why);
    if (text != NULL && is_cib) {
        keep_better(&reader->best, &(struct saved_files){.cib = text, .cib_member = xstrdup(name)});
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

/* Is the member in a subdirectory of a supportconfig, where it unpacks earlier reports? */
static bool is_earlier_report(const struct reader *reader, const char *name)
{
    for (uint32_t i = 0; i < reader->supportconfigs.count; i++) {
        const char *rest = skip_prefix(name, reader->supportconfigs.list[i]);
        if (rest != NULL && strchr(rest, '/') != NULL) {
            return true;
        }
    }
    return false;
}

/* Nodes may differ, so the corosync.conf that is nearest to the CIB counts. */
static void choose_corosync(struct reader *reader)
{
    struct saved_files *files = &reader->best.files;
    uint32_t most = 0;
    for (uint32_t i = 0; i < reader->names.count; i++) {
        uint32_t shared =
            count_shared_directories(reader->names.list[i], wire_text(files->cib_member));
        if ((files->corosync == NULL || shared > most) &&
            !is_earlier_report(reader, reader->names.list[i])) {
            most = shared;
            cau_replace(&files->corosync, xstrdup(reader->confs.list[i]));
            cau_replace(&files->corosync_member, xstrdup(reader->names.list[i]));
        }
    }
}

static void fail_without_section(struct reader *reader)
{
    reader->why =
        xasprintf("%s: is from a supportconfig, but lacks the present CIB, which " HA_TEXT
                  " has on a cluster's node; save the configuration with `cibadmin --query`",
                  scn_file_name(reader->path));
}

static void choose_files(struct reader *reader)
{
    struct saved_files *files = &reader->best.files;
    if (is_earlier_report(reader, wire_text(files->cib_member))) {
        saved_clear(files);
    }
    keep_better(&reader->best, &reader->best_section.files);
    if (files->cib == NULL && reader->supportconfigs.count > 0) {
        fail_without_section(reader);
    } else if (files->corosync == NULL) {
        choose_corosync(reader);
    }
}

/* `entry` is the first one. */
static void read_archive(struct reader *reader, struct archive_entry *entry)
{
    int64_t left = (int64_t)UNPACKED_MAX; /* holes count, because reading a member fills them */
    for (int rc = ARCHIVE_OK; rc != ARCHIVE_EOF;
         rc = archive_read_next_header(reader->archive, &entry)) {
        if (rc != ARCHIVE_OK && rc != ARCHIVE_WARN) { /* a warning is about a name's encoding */
            fail_to_read(reader);
        } else if (archive_entry_size(entry) > left || reader->bytes_read > (int64_t)UNPACKED_MAX ||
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
    choose_files(reader);
}

/* Decodes a file that is no archive. A section with crm text may be all that somebody has kept of a
 * supportconfig. */
static void add_single_file(struct reader *reader, const char *bytes, size_t size)
{
    const char *place = scn_file_name(reader->path);
    struct supportconfig sections;
    bool has_sections = supportconfig_parse(bytes, size, &sections);
    if (sections.cib.start != NULL) {
        reader->best.files = decode_sections(reader, &sections, NULL, place);
    } else if (has_sections && !crm_text_matches(bytes) && !reader->wants_corosync) {
        fail_without_section(reader);
    } else {
        reader->best.files.cib = decode(bytes, size, place, &reader->why);
    }
}

static void read_plain(struct reader *reader)
{
    size_t size = 0;
    CAU_OWNED char *bytes = scn_read_text(reader->path, &size, &reader->why);
    if (bytes != NULL) {
        add_single_file(reader, bytes, size);
    }
}

static void read_compressed(struct reader *reader)
{
    CAU_TEXT(bytes);
    if (read_member(reader, "its text", &bytes)) {
        add_single_file(reader, bytes.data, bytes.size);
    }
}

static void read_regular_file(struct reader *reader)
{
    struct archive_entry *entry = NULL;
    struct archive *archive = reader->archive = xcheck(archive_read_new());
    archive_read_support_filter_bzip2(archive);
    archive_read_support_filter_gzip(archive);
    archive_read_support_filter_xz(archive);
    archive_read_support_filter_zstd(archive);
    archive_read_support_format_tar(archive);
    archive_read_support_format_zip(archive);
    archive_read_support_format_raw(archive);
    archive_read_support_format_empty(archive);
    int rc = archive_read_open_filename(archive, reader->path, BLOCK_SIZE);
    rc = rc == ARCHIVE_OK ? archive_read_next_header(archive, &entry) : ARCHIVE_FATAL;
    if (rc == ARCHIVE_EOF) {
        reader->best.files.cib = xstrdup("");
    } else if (rc != ARCHIVE_OK && rc != ARCHIVE_WARN) {
        fail_to_read(reader);
    } else if (archive_format(archive) != ARCHIVE_FORMAT_RAW) {
        read_archive(reader, entry);
    } else if (archive_filter_code(archive, 0) != ARCHIVE_FILTER_NONE) {
        read_compressed(reader);
    } else {
        read_plain(reader);
    }
}

/* Whatever is no archive becomes `cib`, without a `cib_member`. */
static bool read_files(struct saved_files *ret, const char *path, bool wants_corosync,
                       char **reterr_why)
{
    CAU_AT_END(reader_clear)
    struct reader reader = {.path = path, .wants_corosync = wants_corosync};
    struct stat status;
    if (!streq(path, "-") && stat(path, &status) == 0 && S_ISREG(status.st_mode) &&
        access(path, R_OK) == 0) {
        /* In the C locale, libarchive drops the names in a zip file that are not ASCII. */
        locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", NULL), previous = uselocale(utf8);
        read_regular_file(&reader);
        uselocale(previous);
        if (utf8 != NULL) {
            freelocale(utf8);
        }
    } else {
        read_plain(&reader);
    }
    *ret = reader.best.files;
    reader.best.files = (struct saved_files){0};
    *reterr_why = reader.why;
    return reader.why == NULL;
}

/* Returns the malloc'd text without a shell's prompts, or NULL with a message. */
static char *remove_prompts(const char *text, const char *path, struct cau_text *notes,
                            char **reterr_why)
{
    CAU_OWNED char *why = NULL;
    uint32_t count = 0;
    char *rest = pasted_remove_prompts(text, &count, &why);
    if (rest == NULL) {
        *reterr_why = xasprintf("%s: %s", scn_file_name(path), why);
    } else if (count > 0) {
        cau_text_printf(
            notes, "pasted text: without %u line%s with a prompt, %s is the whole configuration\n",
            count, count == 1 ? "" : "s", scn_file_name(path));
    }
    return rest;
}

/* Returns why a text cannot be a CIB and what to do instead, or NULL if it may be one.
 * `rest` is the text without its prompts. */
static const char *describe_other_kind(const char *text, const char *rest)
{
    if (strstr(text, "<cib") != NULL) {
        return NULL;
    }
    if (pasted_mentions_pcs(text)) {
        return "has the output or the commands of pcs, which Caucus cannot read; on a node, save "
               "the configuration with `pcs cluster cib >cib.xml`";
    }
    if (strstr(text, "totem {") != NULL) {
        return "is a corosync.conf; give it with --corosync-conf, beside a CIB that you have saved "
               "with `cibadmin --query`";
    }
    const char *start = rest + strspn(rest, " \t\r\n");
    return *start == '<' || *start == '\0'
               ? NULL
               : "is neither a CIB nor the output of `crm configure show`; save the configuration "
                 "with `cibadmin --query`, or name one node of a running cluster, as in root@node1 "
                 "(Caucus needs no inventory)";
}

/* Returns the malloc'd XML, or NULL with a message. */
static char *convert_to_xml(const char *text, const char *path, struct cau_text *notes,
                            char **reterr_why)
{
    char *rest = remove_prompts(text, path, notes, reterr_why);
    const char *other = describe_other_kind(text, wire_text(rest));
    if (rest != NULL && crm_text_matches(rest)) {
        CAU_OWNED char *why = NULL;
        cau_replace(&rest, crm_text_to_xml(rest, &why));
        *reterr_why = why != NULL ? xasprintf("%s: %s", scn_file_name(path), why) : NULL;
    } else if (other != NULL) {
        cau_replace(&rest, NULL);
        cau_replace(reterr_why, xasprintf("%s: %s", scn_file_name(path), other));
    }
    return rest;
}

bool saved_read(struct saved_files *ret, const char *path, struct cau_text *notes,
                char **reterr_why)
{
    if (!read_files(ret, path, false, reterr_why)) {
        return false;
    }
    if (ret->cib == NULL) {
        *reterr_why =
            xasprintf("%s: the archive has no cib.xml, cib.xml.live, " HA_TEXT " or " CRM_TEXT
                      "; if it holds other archives, or CIBs with other names, extract one of them",
                      path);
        return false;
    }
    if (strchr(wire_text(ret->cib_member), '/') != NULL) { /* a report, with one for each node */
        cau_text_printf(notes, "archive: %s describes the cluster\n", ret->cib_member);
    }
    if (ret->is_from_disk) {
        cau_text_say(notes, "supportconfig: the CIB on the node's disk is current; `cibadmin` gave "
                            "no answer there\n");
    }
    cau_replace(&ret->cib, convert_to_xml(ret->cib, path, notes, reterr_why));
    return ret->cib != NULL;
}

void saved_clear(struct saved_files *files)
{
    free(files->cib);
    free(files->corosync);
    free(files->cib_member);
    free(files->corosync_member);
    *files = (struct saved_files){0};
}

char *saved_read_corosync(const char *path, struct cau_text *notes, char **reterr_why)
{
    CAU_AT_END(saved_clear) struct saved_files files;
    if (!read_files(&files, path, true, reterr_why)) {
        return NULL;
    }
    const char *text =
        files.corosync != NULL || files.cib_member != NULL ? files.corosync : files.cib;
    if (text == NULL) {
        *reterr_why = xasprintf("%s: the archive has no corosync.conf", path);
        return NULL;
    }
    return remove_prompts(text, path, notes, reterr_why);
}
