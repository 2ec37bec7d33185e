/* See osv.h. A record is read with the cursor, because a tree could take a hundred times its size.
 */
#include "real-backend/run/audit/osv.h"

#include "core/driver/advisories.h"
#include "core/util/decode.h"
#include "core/util/file.h"
#include "core/util/json_cursor.h"
#include "real-backend/protocol/wire.h"

#include <ctype.h>
#include <errno.h>
#include <fts.h>

#define RECORD_MAX_MIB 32u
#define WORD_MAX       256u    /* bytes of an id, a name or a version */
#define ITEMS_MAX      100000u /* of a list */
#define NUMBER         "0123456789."

/* ---- releases ---- */

char *osv_release_of_node(const char *id_and_version)
{
    const char *sap = skip_prefix(id_and_version, "sles_sap:");
    const char *sles = sap != NULL ? sap : skip_prefix(id_and_version, "sles:");
    return sles != NULL ? xasprintf("sles:%s%s", sles, strchr(sles, '.') == NULL ? ".0" : "")
                        : xstrdup(id_and_version);
}

/* `product` is like "Module for Basesystem 15 SP7", "Server 15 SP4-LTSS" or "Server 16.0". */
static char *release_of_sles(const char *product)
{
    for (const char *at = product; (at = strchr(at, ' ')) != NULL;) {
        int size = (int)strspn(++at, NUMBER);
        const char *pack = skip_prefix(at + size, " SP");
        if (size >= 2 && pack != NULL) {
            return xasprintf("sles:%.*s.%.*s", size, at, (int)strspn(pack, NUMBER), pack);
        }
        if (size >= 2) {
            return xasprintf("sles:%.*s%s", size, at, size == 2 ? ".0" : "");
        }
    }
    return NULL;
}

/* Returns the release of fix_evidence, malloc'd; or NULL for one that no node can have. */
static char *release_of(const char *ecosystem)
{
    static const char *const rows[][2] = {
        {"Debian:", "debian"},
        {"Ubuntu:", "ubuntu"},
        {"Ubuntu:Pro:", "ubuntu"},
        {"AlmaLinux:", "almalinux"},
        {"Rocky Linux:", "rocky"},
        {"Red Hat:enterprise_linux:", "rhel"},
        {"Red Hat:enterprise_linux_eus:", "rhel"},
        {"Red Hat:rhel_eus:", "rhel"},
        {"Red Hat:rhel_e4s:", "rhel"},
        {"Red Hat:rhel_aus:", "rhel"},
        {"Red Hat:rhel_tus:", "rhel"},
        {"openSUSE:Leap ", "opensuse-leap"},
        {"SUSE:Linux Enterprise Micro ", "sle-micro"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        const char *version = wire_text(skip_prefix(ecosystem, rows[i][0]));
        int size = (int)strspn(version, NUMBER);
        if (size > 0 && strstr(version, ":for:") == NULL) {
            return xasprintf("%s:%.*s", rows[i][1], size, version);
        }
    }
    return starts_with(ecosystem, "SUSE:Linux Enterprise ") ? release_of_sles(ecosystem) : NULL;
}

char *osv_describe_download(const char *release, const char *id)
{
    const char *prefix = starts_with(release, "debian:")   ? "DEBIAN"
                         : starts_with(release, "ubuntu:") ? "UBUNTU"
                                                           : NULL;
    return prefix != NULL && cau_cve_length(id) > 0
               ? xasprintf(
                     "save the distribution's advisory with `curl -fo %s.json "
                     "https://api.osv.dev/v1/vulns/%s-%s`, and give it with `--advisory %s.json`",
                     id, prefix, id, id)
               : xasprintf("find the distribution's advisory at https://osv.dev/list?q=%s, save it "
                           "as JSON, and give it with `--advisory FILE.json`",
                           id);
}

/* ---- JSON ---- */

/* Moves to the next element of a list or member of an object, which begins with `open` and may be
 * null. *count starts at 0. Returns false at its end, and after a failure. */
static bool next_item(struct cau_json *json, char open, uint32_t *count)
{
    char close = open == '[' ? ']' : '}';
    if (++*count > ITEMS_MAX) {
        return cau_json_fail(json, "has a list of %u items or more", ITEMS_MAX);
    }
    if (*count > 1) {
        bool has_more = cau_json_take(json, ',');
        return (has_more || cau_json_expect(json, close)) && has_more;
    }
    if (cau_json_sees(json, 'n')) {
        cau_json_skip(json);
        return false;
    }
    return cau_json_expect(json, open) && !cau_json_take(json, close);
}

/* Finds the values of the `keys`, which end with NULL, and moves past the object. A missing member
 * reads as null. */
static void find_members(struct cau_json *json, const char *const *keys, struct cau_json *ret)
{
    for (size_t i = 0; keys[i] != NULL; i++) {
        cau_json_init(&ret[i], "null", 4);
    }
    const char *key;
    size_t size;
    for (uint32_t count = 0; next_item(json, '{', &count) && cau_json_raw(json, &key, &size) &&
                             cau_json_expect(json, ':');) {
        const char *value = json->at;
        cau_json_skip(json);
        for (size_t i = 0; keys[i] != NULL; i++) {
            if (strlen(keys[i]) == size && memcmp(keys[i], key, size) == 0) {
                cau_json_init(&ret[i], value, (size_t)(json->at - value));
            }
        }
    }
}

/* Passes a member's failure on to its object. */
static void check_member(struct cau_json *json, const struct cau_json *member, const char *key)
{
    if (*member->why != '\0' && *json->why == '\0') {
        cau_json_fail(json, "%s: %s", key, member->why);
    }
}

/* Returns a malloc'd string, or NULL for null and after a failure. */
static char *read_word(struct cau_json *json)
{
    char *word = NULL;
    if (cau_json_sees(json, 'n')) {
        cau_json_skip(json);
    } else if (cau_json_string(json, &word) && strlen(word) > WORD_MAX) {
        cau_json_fail(json, "is longer than %u bytes", WORD_MAX);
        cau_replace(&word, NULL);
    }
    return word;
}

static void read_words(struct strv *ret, struct cau_json *json)
{
    for (uint32_t count = 0; next_item(json, '[', &count);) {
        CAU_OWNED char *word = read_word(json);
        strv_add(ret, wire_text(word));
    }
}

/* ---- affected versions ---- */

struct package {
    struct fix_list *list;
    struct fix_evidence evidence; /* what all its ranges share */
    const char *streams;          /* those in the record's summary */
    bool uses_rpm;
    char *highest; /* fixed version so far */
    uint32_t range_count;
};

static void add_range(struct package *package, const char *introduced, const char *last,
                      const char *fixed)
{
    struct fix_evidence evidence = package->evidence;
    evidence.introduced = streq(introduced, "0") ? NULL : introduced;
    evidence.last = last;
    evidence.fixed = fixed;
    evidence.series = strstr(wire_text(fixed), ".module") != NULL ? package->streams : NULL;
    fix_add(package->list, &evidence);
    package->range_count++;
    if (fixed != NULL &&
        (package->highest == NULL || fix_compare(package->uses_rpm, fixed, package->highest) > 0)) {
        cau_replace(&package->highest, xstrdup(fixed));
    }
}

enum { INTRODUCED, LAST_AFFECTED, FIXED, EVENT_KINDS };

struct event {
    char *version;
    int kind;
    bool uses_rpm;
};

/* The introduction "0" comes before any version. */
static int compare_events(const void *left, const void *right)
{
    const struct event *a = left, *b = right;
    int order = (b->kind == INTRODUCED && streq(b->version, "0")) -
                (a->kind == INTRODUCED && streq(a->version, "0"));
    order = order != 0 ? order : fix_compare(a->uses_rpm, a->version, b->version);
    /* A range that ends where the next one begins must end first; last_affected is inclusive. */
    return order != 0 ? order : (a->kind + 1) % EVENT_KINDS - (b->kind + 1) % EVENT_KINDS;
}

static void read_events(struct package *package, struct cau_json *json)
{
    static const char *const keys[] = {"introduced", "last_affected", "fixed", NULL};
    CAU_OWNED struct event *events = NULL;
    uint32_t event_count = 0;
    for (uint32_t count = 0; next_item(json, '[', &count);) {
        struct cau_json members[EVENT_KINDS];
        find_members(json, keys, members);
        for (int kind = 0; kind < EVENT_KINDS; kind++) {
            CAU_OWNED char *version = read_word(&members[kind]);
            check_member(json, &members[kind], keys[kind]);
            if (isalnum((unsigned char)*wire_text(version))) { /* not Debian's "<unfixed>" */
                *ARRAY_APPEND(events, event_count) =
                    (struct event){xstrdup(version), kind, package->uses_rpm};
            }
        }
    }
    if (event_count > 0) {
        qsort(events, event_count, sizeof *events, compare_events);
    }
    const char *start = NULL;
    for (const struct event *event = events; event < events + event_count; event++) {
        if (event->kind == INTRODUCED) {
            start = start != NULL ? start : event->version;
        } else {
            add_range(package, start, event->kind == LAST_AFFECTED ? event->version : NULL,
                      event->kind == FIXED ? event->version : NULL);
            start = NULL;
        }
    }
    if (start != NULL) {
        add_range(package, start, NULL, NULL);
    }
    for (uint32_t i = 0; i < event_count; i++) {
        free(events[i].version);
    }
}

static void read_ranges(struct package *package, struct cau_json *json)
{
    for (uint32_t count = 0; next_item(json, '[', &count);) {
        struct cau_json members[2];
        find_members(json, (const char *const[]){"type", "events", NULL}, members);
        CAU_OWNED char *type = read_word(&members[0]);
        if (streq(type, "ECOSYSTEM")) {
            read_events(package, &members[1]);
        }
        check_member(json, &members[0], "type");
        check_member(json, &members[1], "events");
    }
}

/* The listed versions usually lie within the ranges. A package without ranges is also named as
 * affected up to version 0, so that its other versions are neither cleared nor accused. */
static void read_versions(struct package *package, struct cau_json *json)
{
    bool has_ranges = package->range_count > 0;
    for (uint32_t count = 0; next_item(json, '[', &count);) {
        CAU_OWNED char *version = read_word(json);
        if (version != NULL &&
            (!has_ranges || (package->highest != NULL &&
                             fix_compare(package->uses_rpm, version, package->highest) >= 0))) {
            add_range(package, version, version, NULL);
        }
    }
    if (!has_ranges) {
        add_range(package, NULL, "0", NULL);
    }
}

static void read_affected(struct fix_list *list, struct cau_json *json, const char *id,
                          const char *streams)
{
    static const char *const keys[] = {"package", "ranges", "versions", NULL};
    struct cau_json members[3], names[2];
    find_members(json, keys, members);
    find_members(&members[0], (const char *const[]){"ecosystem", "name", NULL}, names);
    CAU_OWNED char *ecosystem = read_word(&names[0]), *name = read_word(&names[1]);
    check_member(&members[0], &names[0], "ecosystem");
    check_member(&members[0], &names[1], "name");
    CAU_OWNED char *release = release_of(wire_text(ecosystem));
    if (release != NULL && name != NULL) {
        struct package package = {
            .list = list,
            .evidence = {.kind = FIX_RECORD, .release = release, .name = name, .text = id},
            .streams = streams,
            .uses_rpm = fix_release_uses_rpm(release)};
        read_ranges(&package, &members[1]);
        read_versions(&package, &members[2]);
        free(package.highest);
    }
    for (size_t i = 0; i < ARRAY_SIZE(members); i++) {
        check_member(json, &members[i], keys[i]);
    }
}

/* ---- records ---- */

/* Only the summary names the streams, as in "Important: nodejs:20 security update". Returns them
 * malloc'd, or NULL. */
static char *read_streams(struct cau_json *json)
{
    CAU_OWNED char *summary = NULL;
    STRV words = {0};
    CAU_TEXT(streams);
    if (cau_json_sees(json, '"') && cau_json_string(json, &summary)) {
        strv_split_n(&words, summary, strnlen(summary, WORD_MAX), " ,");
    }
    for (uint32_t i = 0; i < words.count; i++) {
        if (strchr(words.list[i], ':') != NULL && !ends_with(words.list[i], ":")) {
            cau_text_item(&streams, " ", "%s", words.list[i]);
        }
    }
    return streams.size > 0 ? cau_text_take(&streams) : NULL;
}

static bool has_id(const struct strv *ids, const char *id)
{
    for (uint32_t i = 0; i < ids->count; i++) {
        if (strcasecmp(ids->list[i], id) == 0) {
            return true;
        }
    }
    return false;
}

/* Older records have their CVEs in `related`. In others, that list has different flaws. */
static void read_record(struct fix_list *list, struct cau_json *json, const char *wanted,
                        struct osv_found *found)
{
    enum { ID, ALIASES, UPSTREAM, RELATED, WITHDRAWN, SUMMARY, AFFECTED, MEMBERS };
    static const char *const keys[] = {"id",        "aliases", "upstream", "related",
                                       "withdrawn", "summary", "affected", NULL};
    struct cau_json members[MEMBERS];
    STRV ids = {0};
    find_members(json, keys, members);
    cau_json_end(json);
    CAU_OWNED char *id = read_word(&members[ID]), *withdrawn = read_word(&members[WITHDRAWN]);
    strv_add(&ids, wire_text(id));
    read_words(&ids, &members[ALIASES]);
    read_words(&ids, &members[UPSTREAM]);
    STRV related = {0};
    if (ids.count == 1) {
        read_words(&related, &members[RELATED]);
    }
    for (uint32_t i = 0; i < related.count; i++) {
        strv_split(&ids, cau_cve_length(related.list[i]) > 0 ? related.list[i] : "", " ");
    }
    if (id != NULL && withdrawn == NULL && (wanted == NULL || has_id(&ids, wanted))) {
        CAU_OWNED char *streams = read_streams(&members[SUMMARY]);
        for (uint32_t i = 0; next_item(&members[AFFECTED], '[', &i);) {
            read_affected(list, &members[AFFECTED], id, streams);
        }
        strv_add_all(&found->ids, found->count++ == 0 ? &ids : NULL);
    }
    for (size_t i = 0; i < MEMBERS; i++) {
        check_member(json, &members[i], keys[i]);
    }
    if (id == NULL && *json->why == '\0') {
        cau_json_fail(json, "has no id");
    }
}

static char *read_file(struct fix_list *list, const char *path, const char *id,
                       struct osv_found *found)
{
    size_t size = 0;
    CAU_OWNED char *text = cau_read_path(path, (size_t)RECORD_MAX_MIB << 20, &size);
    if (text == NULL) {
        return errno == EFBIG
                   ? xasprintf("%s: exceeds the limit of %u MiB for a record", path, RECORD_MAX_MIB)
                   : xasprintf("%s: %s", path, strerror(errno));
    }
    if (*text != '{' || text[1] == '\0') { /* an editor or PowerShell may have saved it */
        cau_replace(&text, cau_decode(text, size, &size));
    }
    struct cau_json json;
    cau_json_init(&json, text, size);
    if (!cau_json_sees(&json, '{')) {
        return xasprintf("%s: is no record in the OSV format, which is a JSON object; unpack an "
                         "archive, and save a record's JSON instead of its web page",
                         path);
    }
    read_record(list, &json, id, found);
    return *json.why != '\0' ? xasprintf("%s: is no record in the OSV format: %s", path, json.why)
                             : NULL;
}

char *osv_read(struct fix_list *list, const char *path, const char *id, struct osv_found *found)
{
    FTS *tree = fts_open((char *[]){(char *)(uintptr_t)path, NULL}, FTS_LOGICAL, NULL);
    char *why = tree == NULL ? xasprintf("%s: %s", path, strerror(errno)) : NULL;
    bool has_file = false;
    for (FTSENT *entry; why == NULL && (entry = fts_read(tree)) != NULL;) {
        bool is_top = entry->fts_level == FTS_ROOTLEVEL;
        if (!is_top && *entry->fts_name == '.') {
            fts_set(tree, entry, FTS_SKIP);
        } else if (entry->fts_info == FTS_DNR || entry->fts_info == FTS_ERR ||
                   entry->fts_info == FTS_NS) {
            why = xasprintf("%s: %s", entry->fts_path, strerror(entry->fts_errno));
        } else if (entry->fts_info == FTS_F ? is_top || ends_with(entry->fts_name, ".json")
                                            : is_top && entry->fts_info == FTS_DEFAULT) {
            why = read_file(list, entry->fts_path, id, found);
            has_file = true;
        }
    }
    if (tree != NULL) {
        fts_close(tree);
    }
    return why == NULL && !has_file ? xasprintf("%s: has no file whose name ends in .json", path)
                                    : why;
}
