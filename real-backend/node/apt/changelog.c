/* See changelog.h. A changelog belongs to a source package, and has that package's versions. Some
 * binary packages only link to the changelog of another one of their source. */
#include "real-backend/node/apt/changelog.h"

#include "core/driver/advisories.h"
#include "real-backend/protocol/deb_version.h"

#include <glob.h>
#include <sys/mman.h>
#include <unistd.h>

#define ARCHIVES  "/var/cache/apt/archives"
#define READ_MS   120000
#define SEPARATOR "\f\f" /* the line between two changelogs */

/* A native package has only changelog.gz. In other packages that is upstream's, in another format.
 */
static const char extract_script[] =
    "dpkg-deb --fsys-tarfile \"$1\" | tar -xO \"./usr/share/doc/$2/changelog.Debian.gz\" "
    "\"./usr/share/doc/$2/changelog.gz\" | gzip -dc";

/* ---- the installed packages ---- */

/* The words of a row. */
enum { NAME, VERSION, SOURCE, SOURCE_VERSION, STATUS, COLUMNS };

struct installed {
    struct strv *rows;
    uint32_t count;
};

static void clear_installed(struct installed *installed)
{
    for (uint32_t i = 0; i < installed->count; i++) {
        strv_clear(&installed->rows[i]);
    }
    free(installed->rows);
}

static void add_installed(void *context, const char *line, size_t size)
{
    struct installed *installed = context;
    STRV row = {0};
    strv_split_n(&row, line, size, " ");
    if (row.count == COLUMNS && !streq(row.list[STATUS], "config-files")) {
        *ARRAY_APPEND(installed->rows, installed->count) = row;
        row = (struct strv){0};
    }
}

static void read_installed(struct installed *ret)
{
    static const char format[] =
        "${Package} ${Version} ${source:Package} ${source:Version} ${db:Status-Status}\\n";
    NODE_TOOL tool = {.argv = (const char *const[]){"dpkg-query", "-W", "-f", format, NULL},
                      .limit_ms = READ_MS,
                      .line = add_installed,
                      .ctx = ret};
    node_tool_run(&tool);
}

/* Returns the words of the newest package that has this value in a column, or NULL. */
static char **find_installed(const struct installed *installed, int column, const char *value)
{
    char **found = NULL;
    for (uint32_t i = 0; i < installed->count; i++) {
        char **row = installed->rows[i].list;
        if (streq(row[column], value) &&
            (found == NULL ||
             deb_version_compare(row[SOURCE_VERSION], found[SOURCE_VERSION]) > 0)) {
            found = row;
        }
    }
    return found;
}

/* ---- changelogs ---- */

struct entry {
    char *version;
    struct strv cves;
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
};

static void clear_changelogs(struct changelogs *changelogs)
{
    for (uint32_t i = 0; i < changelogs->count; i++) {
        struct changelog *changelog = &changelogs->list[i];
        for (uint32_t k = 0; k < changelog->count; k++) {
            free(changelog->entries[k].version);
            strv_clear(&changelog->entries[k].cves);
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

static void parse_line(void *context, const char *bytes, size_t size)
{
    struct changelogs *changelogs = context;
    struct changelog *changelog = &changelogs->list[changelogs->count - 1];
    CAU_OWNED char *line = xstrndup(bytes, size);
    if (streq(line, SEPARATOR)) {
        *ARRAY_APPEND(changelogs->list, changelogs->count) = (struct changelog){0};
    } else if (*line != ' ' && *line != '\t') {
        parse_heading(changelog, line);
    } else if (starts_with(line, " -- ")) {
        changelog->in_entry = false;
    } else if (changelog->in_entry) {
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
    *ARRAY_APPEND(changelogs->list, changelogs->count) = (struct changelog){0};
    node_tool_run(&tool);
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

/* Returns the path of a downloaded package, malloc'd, or NULL. */
static char *find_download(const char *name, const char *version)
{
    const char *colon = strchr(version, ':');
    CAU_OWNED char *pattern = colon == NULL ? xasprintf(ARCHIVES "/%s_%s_*.deb", name, version)
                                            : xasprintf(ARCHIVES "/%s_%.*s%%3a%s_*.deb", name,
                                                        (int)(colon - version), version, colon + 1);
    CAU_AT_END(globfree) glob_t files = {0};
    return glob(pattern, 0, NULL, &files) == 0 ? xstrdup(files.gl_pathv[0]) : NULL;
}

struct update {
    char *name, *file;    /* the name has no architecture; the file may be NULL */
    const char *source;   /* or NULL */
    const char *baseline; /* the installed version of that source, or NULL */
};

/* A package that is new on the node, such as a kernel, is compared with the others of its source.
 */
static void read_update(struct update *update, struct changelogs *changelogs,
                        const struct installed *installed)
{
    char **row = find_installed(installed, NAME, update->name);
    update->source = row != NULL ? row[SOURCE] : NULL;
    if (update->file != NULL && find_changelog(changelogs, update->source) == NULL) {
        read_changelogs(changelogs, (const char *const[]){"sh", "-c", extract_script, "sh",
                                                          update->file, update->name, NULL});
        const char *source = changelogs->list[changelogs->count - 1].source;
        update->source = source != NULL ? source : update->source;
    }
    row = row != NULL ? row : find_installed(installed, SOURCE, update->source);
    update->baseline = row != NULL ? row[SOURCE_VERSION] : NULL;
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
    }
    return cau_advisories_join(&cves);
}

void apt_find_new_cves(struct strv *ret, const struct apt_options *options, const struct strv *ids)
{
    CAU_AT_END(clear_installed) struct installed installed = {0};
    CAU_AT_END(clear_changelogs) struct changelogs changelogs = {0};
    CAU_OWNED struct update *updates = xcalloc(ids->count + 1, sizeof *updates);
    bool any_file = false;
    /* The next release's changelogs lack the old one's fixes, so they would list those as new. */
    for (uint32_t i = 0; options->release == NULL && i < ids->count; i++) {
        CAU_OWNED char *name = NULL, *version = NULL;
        if (apt_id_scan(ids->list[i], &name, &version)) {
            updates[i].name = xstrndup(name, strcspn(name, ":"));
            updates[i].file = find_download(updates[i].name, version);
            any_file |= updates[i].file != NULL;
        }
    }
    if (any_file) {
        read_installed(&installed);
    }
    for (uint32_t i = 0; i < ids->count; i++) {
        read_update(&updates[i], &changelogs, &installed);
    }
    for (uint32_t i = 0; i < ids->count; i++) {
        CAU_OWNED char *cves = join_new_cves(&updates[i], &changelogs);
        strv_add(ret, wire_text(cves));
        free(updates[i].name);
        free(updates[i].file);
    }
}

/* ---- installed fixes ---- */

/* Returns the path of a package's changelog, malloc'd, or NULL. */
static char *find_installed_changelog(const char *name)
{
    static const char *const files[] = {"changelog.Debian.gz", "changelog.gz"};
    for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
        char *path = xasprintf("/usr/share/doc/%s/%s", name, files[i]);
        if (access(path, R_OK) == 0) {
            return path;
        }
        free(path);
    }
    return NULL;
}

/* The oldest entry that names the CVE counts. Later ones often just drop its patch. */
static const struct entry *find_fix(const struct changelog *changelog, const char *cve)
{
    for (uint32_t i = changelog->count; i-- > 0;) {
        if (strv_contains(&changelog->entries[i].cves, cve)) {
            return &changelog->entries[i];
        }
    }
    return NULL;
}

static void add_fixed_version(struct strv *ret, char **row, const struct changelog *changelog,
                              const struct entry *fix)
{
    if (streq(row[VERSION], row[SOURCE_VERSION])) {
        strv_addf(ret, "%s=%s", row[NAME], fix->version);
    } else {
        strv_addf(ret, "%s%s=%s", row[NAME], fix == changelog->entries ? "" : "<", row[VERSION]);
    }
}

static bool is_newest_kernel(const struct installed *installed, char **row)
{
    bool is_newest = apt_is_kernel(row[NAME]);
    for (uint32_t i = 0; is_newest && i < installed->count; i++) {
        char **other = installed->rows[i].list;
        is_newest =
            !apt_is_kernel(other[NAME]) || deb_version_compare(other[VERSION], row[VERSION]) <= 0;
    }
    return is_newest;
}

/* Adds the packages of a fixed source that have stayed older, and so cannot name the CVE. Of the
 * kernels only the newest counts. A signed one has another source, but the version of `linux`. */
static void add_older_packages(struct strv *ret, const struct installed *installed,
                               const char *source, const char *fixed)
{
    for (uint32_t i = 0; i < installed->count; i++) {
        char **row = installed->rows[i].list;
        bool is_kernel = streq(source, "linux") && is_newest_kernel(installed, row);
        bool is_older = deb_version_compare(row[is_kernel ? VERSION : SOURCE_VERSION], fixed) < 0;
        if (is_older &&
            (is_kernel || (streq(row[SOURCE], source) && !starts_with(source, "linux")))) {
            /* If its versions are not those of the source, it just needs a later one. */
            CAU_OWNED char *id = deb_version_compare(row[VERSION], fixed) < 0
                                     ? xasprintf("%s=%s", row[NAME], fixed)
                                     : xasprintf("%s=%s+", row[NAME], row[VERSION]);
            strv_add_once(ret, id);
        }
    }
}

void apt_find_fixed_versions(struct strv *ret, const char *cve)
{
    CAU_AT_END(clear_installed) struct installed installed = {0};
    CAU_AT_END(clear_changelogs) struct changelogs changelogs = {0};
    STRV argv = {0}, sources = {0};
    read_installed(&installed);
    /* One gzip reads all files, and copies the separator because that is not compressed. */
    NODE_FD separator = node_memory_file("separator", MFD_CLOEXEC, "\n" SEPARATOR "\n");
    CAU_OWNED uint32_t *positions = xcalloc(installed.count + 1, sizeof *positions);
    strv_split(&argv, "gzip -dcf", " ");
    for (uint32_t i = 0; i < installed.count; i++) {
        char **row = installed.rows[i].list;
        CAU_OWNED char *source = xasprintf("%s=%s", row[SOURCE], row[SOURCE_VERSION]);
        CAU_OWNED char *path = find_installed_changelog(row[NAME]);
        while (positions[i] < sources.count && !streq(sources.list[positions[i]], source)) {
            positions[i]++;
        }
        if (positions[i] == sources.count && path == NULL) {
            positions[i] = UINT32_MAX;
        } else if (positions[i] == sources.count) {
            strv_add(&sources, source);
            strv_add(&argv, path);
            strv_addf(&argv, "/proc/%d/fd/%d", getpid(), separator);
        }
    }
    if (sources.count > 0 && separator >= 0) {
        read_changelogs(&changelogs, (const char *const *)argv.list);
    }
    for (uint32_t i = 0; i < installed.count; i++) {
        const struct entry *fix =
            positions[i] < changelogs.count ? find_fix(&changelogs.list[positions[i]], cve) : NULL;
        if (fix != NULL) {
            add_fixed_version(ret, installed.rows[i].list, &changelogs.list[positions[i]], fix);
            add_older_packages(ret, &installed, installed.rows[i].list[SOURCE], fix->version);
        }
    }
}
