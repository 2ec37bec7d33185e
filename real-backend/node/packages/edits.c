/* See edits.h. */
#include "real-backend/node/packages/edits.h"

#include "core/util/file.h"
#include "real-backend/node/packages/agent_copies.h"

#include <fts.h>
#include <inttypes.h>
#include <sys/stat.h>

#define BASELINE UNDO_ROOT "/%s/siblings"
/* mv_conffile leaves this beside an edit. It is also dpkg's name for any file being unpacked. */
#define DPKG_NEW ".dpkg-new"

static const struct suffix {
    const char *text;
    bool has_edit; /* the sibling is the administrator's version, and no longer in effect */
} suffixes[] = {
    {".rpmsave", true},    {".rpmorig", true},   {".rpmnew", false},
    {".dpkg-old", true},   {".dpkg-bak", true},  {".ucf-old", true},
    {".dpkg-dist", false}, {".ucf-dist", false}, {DPKG_NEW, false},
};

static const struct suffix *find_suffix(const char *path)
{
    for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++) {
        if (ends_with(path, suffixes[i].text)) {
            return &suffixes[i];
        }
    }
    return NULL;
}

/* Adds "INODE:MTIME:SIZE PATH" if the file exists. A change of its owner or label keeps that. */
static void add_sibling(struct strv *siblings, const char *path)
{
    CAU_OWNED char *rooted = node_path("%s", path);
    struct stat about;
    if (strchr(path, '\n') == NULL && lstat(rooted, &about) == 0) {
        CAU_OWNED char *entry = xasprintf("%ju:%jd:%jd %s", (uintmax_t)about.st_ino,
                                          (intmax_t)about.st_mtime, (intmax_t)about.st_size, path);
        strv_add_once(siblings, entry);
    }
}

static void add_siblings_of(struct strv *siblings, const char *file)
{
    for (size_t i = 0; i < ARRAY_SIZE(suffixes); i++) {
        CAU_OWNED char *path = xasprintf("%s%s", file, suffixes[i].text);
        add_sibling(siblings, path);
    }
}

/* All of /etc is searched, since no package lists the files that an update drops. */
static void list_siblings(struct strv *ret, edits_list_fn *list_files)
{
    CAU_OWNED char *etc = node_path("/etc");
    size_t root_size = strlen(etc) - strlen("/etc");
    FTS *tree = fts_open((char *[]){etc, NULL}, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
    for (const FTSENT *file; tree != NULL && (file = fts_read(tree)) != NULL;) {
        if (file->fts_info != FTS_DP && find_suffix(file->fts_name) != NULL &&
            !ends_with(file->fts_name, DPKG_NEW)) {
            add_sibling(ret, file->fts_path + root_size);
        }
    }
    if (tree != NULL) {
        fts_close(tree);
    }
    STRV files = {0};
    list_files(&files);
    for (uint32_t i = 0; i < files.count; i++) {
        CAU_OWNED char *rooted = node_path("%s", files.list[i]), *target = realpath(rooted, NULL);
        struct stat about;
        add_siblings_of(ret, files.list[i]);
        /* dpkg and ucf follow a link, and leave the sibling beside its target. */
        if (lstat(rooted, &about) == 0 && S_ISLNK(about.st_mode) && target != NULL &&
            strncmp(target, etc, root_size) == 0) {
            add_siblings_of(ret, target + root_size);
        }
    }
}

void edits_begin(const char *run, edits_list_fn *list_files)
{
    if (*run == '\0' || !node_has(UNDO_ROOT "/%s", run) || node_has(BASELINE, run)) {
        return;
    }
    STRV siblings = {0};
    list_siblings(&siblings, list_files);
    CAU_OWNED char *path = xasprintf(BASELINE, run), *text = strv_join(&siblings, "\n");
    int rc = node_write(path, text);
    if (rc < 0) {
        plugin_say_note("edits", "the report may lack replaced configuration files: %s: %s", path,
                        strerror(-rc));
    }
}

bool edits_have_same_content(const char *path, const char *other)
{
    size_t size = 0, other_size = 0;
    CAU_OWNED char *rooted = node_path("%s", path), *other_rooted = node_path("%s", other);
    CAU_OWNED char *data = cau_read_path(rooted, NODE_OUTPUT_MAX, &size);
    CAU_OWNED char *other_data = cau_read_path(other_rooted, NODE_OUTPUT_MAX, &other_size);
    return data != NULL && other_data != NULL && size == other_size &&
           memcmp(data, other_data, size) == 0;
}

static void report_sibling(const char *sibling)
{
    const struct suffix *suffix = find_suffix(sibling);
    CAU_OWNED char *file = xstrndup(sibling, strlen(sibling) - strlen(suffix->text));
    if (!edits_have_same_content(file, sibling)) {
        plugin_say_note(suffix->has_edit ? PLUGIN_EDIT_REPLACED : PLUGIN_EDIT_KEPT, "%s: %s",
                        suffix->has_edit ? "an edited file is no longer in effect, and was saved as"
                                         : "an edited file was kept, and the package's version is",
                        sibling);
    }
}

void edits_report(const char *run, edits_list_fn *list_files)
{
    agent_copies_report(run, run);
    CAU_OWNED char *baseline = *run != '\0' ? node_read(BASELINE, run) : NULL;
    if (baseline == NULL) {
        return;
    }
    STRV before = {0}, now = {0};
    strv_split(&before, baseline, "\n");
    list_siblings(&now, list_files);
    for (uint32_t i = 0; i < now.count; i++) {
        if (!strv_contains(&before, now.list[i])) {
            report_sibling(strchr(now.list[i], ' ') + 1);
        }
    }
}
