/* See changelog.h. A changelog belongs to a source package, and has that package's versions. Some
 * binary packages only link to the changelog of another one of their source. */
#include "real-backend/node/apt/changelog.h"

#include "core/driver/advisories.h"
#include "real-backend/protocol/deb_version.h"
#include "real-backend/protocol/facts.h"

#include <glob.h>
#include <sys/mman.h>
#include <unistd.h>

#define READ_MS   120000
#define QUOTE_MAX 1500
#define SEPARATOR "\f\f" /* the line between two changelogs */

/* A native package has only changelog.gz. In other packages that is upstream's, in another format.
 */
static const char extract_script[] =
    "dpkg-deb --fsys-tarfile \"$1\" | tar -xO \"./usr/share/doc/$2/changelog.Debian.gz\" "
    "\"./usr/share/doc/$2/changelog.gz\" | gzip -dc";

/* ---- changelogs ---- */

struct entry {
    char *version;
    struct strv cves;
    char *quote; /* its items that name changelogs.cve, or NULL */
};

struct changelog {
    char *source;          /* NULL if there is no entry */
    struct entry *entries; /* the newest first */
    uint32_t count;
    bool in_entry;
};

struct changelogs {
    struct changelog *list;
    uint32_t count;
    const char *cve;       /* the only number to look for, or NULL for all */
    struct cau_text *item; /* while reading: the current "*" item, followed by a nested one */
    size_t heading_size;   /* of the former, if there is a nested one; else 0 */
};

static void clear_changelogs(struct changelogs *changelogs)
{
    for (uint32_t i = 0; i < changelogs->count; i++) {
        struct changelog *changelog = &changelogs->list[i];
        for (uint32_t k = 0; k < changelog->count; k++) {
            free(changelog->entries[k].version);
            strv_clear(&changelog->entries[k].cves);
            free(changelog->entries[k].quote);
        }
        free(changelog->entries);
        free(changelog->source);
    }
    free(changelogs->list);
}

/* Starts an entry if the line is like "openssl (3.0.11-1) bookworm; urgency=medium". */
static void parse_heading(struct changelog *changelog, const char *line)
{
    size_t name_size = strcspn(line, " ");
    const char *version = skip_prefix(line + name_size, " (");
    const char *end = version != NULL ? strstr(version, ") ") : NULL;
    if (end == NULL || strchr(end, ';') == NULL) {
        return;
    }
    if (changelog->source == NULL) {
        changelog->source = xstrndup(line, name_size);
    }
    *ARRAY_APPEND(changelog->entries, changelog->count) =
        (struct entry){.version = xstrndup(version, (size_t)(end - version))};
    changelog->in_entry = true;
}

static bool names_cve(const char *text, const char *cve)
{
    for (const char *at = text; (at = strstr(at, cve)) != NULL; at++) {
        if (cau_cve_length(at) == strlen(cve)) {
            return true;
        }
    }
    return false;
}

/* Collects the lines of an item, and quotes it at its end if it names the CVE. A nested item is
 * quoted with its heading, which may say "Revert these:". */
static void parse_item(struct changelogs *changelogs, struct entry *entry, const char *line)
{
    const char *text = line + strspn(line, " \t");
    struct cau_text *item = changelogs->item;
    if (*text == '\0' || strchr("*-+[", *text) != NULL) {
        if (names_cve(item->data, changelogs->cve)) {
            const char *earlier = wire_text(entry->quote);
            size_t known = changelogs->heading_size;
            known = memmem(earlier, strlen(earlier), item->data, known) != NULL ? known : 0;
            cau_replace(&entry->quote,
                        xasprintf("%.*s%.*s", QUOTE_MAX, earlier, QUOTE_MAX, item->data + known));
        }
        bool is_nested = starts_with(text, "- ") || starts_with(text, "+ ");
        item->size = !is_nested                     ? 0
                     : changelogs->heading_size > 0 ? changelogs->heading_size
                                                    : item->size;
        changelogs->heading_size = item->size;
    }
    cau_text_say(item, " ");
    cau_text_say(item, text);
}

static void parse_line(void *context, const char *bytes, size_t size)
{
    struct changelogs *changelogs = context;
    struct changelog *changelog = &changelogs->list[changelogs->count - 1];
    CAU_OWNED char *line = xstrndup(bytes, size);
    bool is_indented = *line == ' ' || *line == '\t';
    if (changelog->in_entry && changelogs->cve != NULL) {
        parse_item(changelogs, &changelog->entries[changelog->count - 1], is_indented ? line : "");
    }
    if (streq(line, SEPARATOR)) {
        *ARRAY_APPEND(changelogs->list, changelogs->count) = (struct changelog){0};
    } else if (!is_indented) {
        parse_heading(changelog, line);
    } else if (starts_with(line, " -- ")) {
        changelog->in_entry = false;
    } else if (changelog->in_entry && changelogs->cve == NULL) {
        for (const char *at = line; (at = strstr(at, "CVE-")) != NULL; at++) {
            if (cau_cve_length(at) > 0) {
                strv_add_n(&changelog->entries[changelog->count - 1].cves, at, cau_cve_length(at));
            }
        }
    }
}

/* Adds the changelogs that a program prints, at least one. Whatever it cannot read stays unknown.
 */
static void read_changelogs(struct changelogs *changelogs, const char *const *argv)
{
    NODE_TOOL tool = {.argv = argv, .limit_ms = READ_MS, .line = parse_line, .ctx = changelogs};
    CAU_TEXT(item);
    changelogs->item = &item;
    changelogs->heading_size = 0;
    *ARRAY_APPEND(changelogs->list, changelogs->count) = (struct changelog){0};
    node_tool_run(&tool);
    parse_line(changelogs, "", 0); /* ends the last item */
    changelogs->item = NULL;
}

static const struct changelog *find_changelog(const struct changelogs *changelogs,
                                              const char *source)
{
    for (uint32_t i = 0; source != NULL && i < changelogs->count; i++) {
        if (streq(changelogs->list[i].source, source)) {
            return &changelogs->list[i];
        }
    }
    return NULL;
}

/* ---- updates ---- */

char *apt_find_download(const char *name, const char *version)
{
    const char *colon = strchr(version, ':');
    CAU_OWNED char *pattern = colon == NULL ? xasprintf(APT_ARCHIVES "/%s_%s_*.deb", name, version)
                                            : xasprintf(APT_ARCHIVES "/%s_%.*s%%3a%s_*.deb", name,
                                                        (int)(colon - version), version, colon + 1);
    CAU_AT_END(globfree) glob_t files = {0};
    return glob(pattern, 0, NULL, &files) == 0 ? xstrdup(files.gl_pathv[0]) : NULL;
}

struct update {
    char *key, *name;     /* the name has no architecture */
    char *file;           /* or NULL */
    const char *source;   /* or NULL */
    const char *baseline; /* the installed version of that source, or NULL */
};

/* Returns the package that has the newest installed version of a source, or NULL. */
static const struct apt_package *find_source(const struct apt_state *state, const char *source)
{
    const struct apt_package *found = NULL;
    for (uint32_t i = 0; i < state->count; i++) {
        const struct apt_package *package = &state->list[i];
        if (streq(package->source, source) && apt_is_present(package) &&
            (found == NULL ||
             deb_version_compare(package->source_version, found->source_version) > 0)) {
            found = package;
        }
    }
    return found;
}

/* A package that is new on the node, such as a kernel, is compared with the others of its source.
 */
static void read_update(struct update *update, struct changelogs *changelogs,
                        const struct apt_state *state)
{
    const struct apt_package *package = apt_state_find(state, wire_text(update->key));
    package = apt_is_present(package) ? package : NULL;
    update->source = package != NULL ? package->source : NULL;
    if (update->file != NULL && find_changelog(changelogs, update->source) == NULL) {
        read_changelogs(changelogs, (const char *const[]){"sh", "-c", extract_script, "sh",
                                                          update->file, update->name, NULL});
        const char *source = changelogs->list[changelogs->count - 1].source;
        update->source = source != NULL ? source : update->source;
    }
    package = package != NULL ? package : find_source(state, update->source);
    update->baseline = package != NULL ? package->source_version : NULL;
}

static char *join_new_cves(const struct update *update, const struct changelogs *changelogs)
{
    const struct changelog *changelog = find_changelog(changelogs, update->source);
    if (changelog == NULL || update->file == NULL || update->baseline == NULL) {
        return NULL;
    }
    STRV cves = {0};
    for (uint32_t i = 0; i < changelog->count &&
                         deb_version_compare(changelog->entries[i].version, update->baseline) > 0;
         i++) {
        strv_add_all(&cves, &changelog->entries[i].cves);
        strv_split(&cves, wire_text(changelog->entries[i].quote), "\n");
    }
    return changelogs->cve != NULL ? strv_join(&cves, " ") : cau_advisories_join(&cves);
}

void apt_find_new_cves(struct strv *ret, const struct apt_options *options, const struct strv *ids,
                       const char *only)
{
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    CAU_AT_END(clear_changelogs) struct changelogs changelogs = {.cve = only};
    CAU_OWNED struct update *updates = xcalloc(ids->count + 1, sizeof *updates);
    bool any_file = false;
    /* The next release's changelogs lack the old one's fixes, so they would list those as new. */
    for (uint32_t i = 0; options->release == NULL && i < ids->count; i++) {
        CAU_OWNED char *version = NULL;
        if (apt_id_scan(ids->list[i], &updates[i].key, &version)) {
            updates[i].name = xstrndup(updates[i].key, strcspn(updates[i].key, ":"));
            updates[i].file = apt_find_download(updates[i].name, version);
            any_file |= updates[i].file != NULL;
        }
    }
    if (any_file) {
        free(apt_state_read(&state));
    }
    for (uint32_t i = 0; i < ids->count; i++) {
        read_update(&updates[i], &changelogs, &state);
    }
    for (uint32_t i = 0; i < ids->count; i++) {
        CAU_OWNED char *cves = join_new_cves(&updates[i], &changelogs);
        strv_add(ret, wire_text(cves));
        free(updates[i].key);
        free(updates[i].name);
        free(updates[i].file);
    }
}

/* ---- installed packages ---- */

/* Returns the path of a package's changelog, malloc'd, or NULL. */
static char *find_installed_changelog(const char *name)
{
    static const char *const files[] = {"changelog.Debian.gz", "changelog.gz"};
    for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
        char *path = xasprintf("/usr/share/doc/%.*s/%s", (int)strcspn(name, ":"), name, files[i]);
        if (access(path, R_OK) == 0) {
            return path;
        }
        free(path);
    }
    return NULL;
}

/* Reads one changelog for each path. One gzip reads all files, and copies the separator because
 * that is not compressed. It gives up at a file that is cut off, and is started again after that.
 */
static void read_files(struct changelogs *changelogs, const struct strv *paths)
{
    NODE_FD separator = node_memory_file("separator", MFD_CLOEXEC, "\n" SEPARATOR "\n");
    while (changelogs->count < paths->count) {
        STRV argv = {0};
        strv_split(&argv, "gzip -dcf", " ");
        for (uint32_t i = changelogs->count; i < paths->count; i++) {
            strv_add(&argv, paths->list[i]);
            strv_addf(&argv, "/proc/%d/fd/%d", getpid(), separator);
        }
        read_changelogs(changelogs, (const char *const *)argv.list);
        if (changelogs->count <= paths->count) {
            plugin_say_note(FACTS_CAVEAT, "%s is damaged", paths->list[changelogs->count - 1]);
        }
    }
}

void apt_find_mentions(const struct apt_state *state, const char *cve, apt_on_mention *on_mention)
{
    CAU_AT_END(clear_changelogs) struct changelogs changelogs = {.cve = cve};
    CAU_OWNED uint32_t *owners = xcalloc(state->count, sizeof *owners);
    STRV paths = {0}, sources = {0};
    for (uint32_t i = 0; i < state->count; i++) {
        const struct apt_package *package = &state->list[i];
        CAU_OWNED char *source = xasprintf("%s=%s", package->source, package->source_version);
        CAU_OWNED char *path = find_installed_changelog(package->name);
        if (path != NULL && apt_is_present(package) && !strv_contains(&sources, source)) {
            owners[paths.count] = i;
            strv_add(&sources, source);
            strv_add(&paths, path);
        }
    }
    read_files(&changelogs, &paths);
    for (uint32_t i = 0; i < paths.count; i++) {
        const struct changelog *changelog = &changelogs.list[i];
        for (uint32_t k = 0; k < changelog->count; k++) {
            const struct entry *entry = &changelog->entries[k];
            if (entry->quote != NULL) {
                on_mention(&state->list[owners[i]], entry->version, entry->quote);
            }
        }
    }
}
