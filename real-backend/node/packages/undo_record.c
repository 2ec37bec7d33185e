/* See undo_record.h. */
#include "real-backend/node/packages/undo_record.h"

#include "core/driver/rows.h"
#include "core/util/file.h"
#include "real-backend/node/base/owner.h"

#include <errno.h>
#include <fcntl.h>
#include <fts.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define FORMAT      1
#define RETENTION_S ((time_t)30 * 24 * 3600)

static const struct cau_field list_package[] = {
    NEEDED(struct undo_package, name, TEXT),     NEEDED(struct undo_package, version, TEXT),
    PLAIN(struct undo_package, digest, TEXT),    PLAIN(struct undo_package, size, UINT),
    PLAIN(struct undo_package, automatic, BOOL), PLAIN(struct undo_package, coexists, BOOL),
};
TABLE(static, struct undo_package, package);

static const struct cau_field list_packages[] = {LIST(struct undo_list, items, package, count)};
TABLE(static, struct undo_list, packages);

static const struct cau_field list_undo[] = {
    NEEDED(struct undo_record, format, UINT),    NEEDED(struct undo_record, extension, TEXT),
    PLAIN(struct undo_record, obstacle, TEXT),   STRUCT(struct undo_record, before, packages),
    STRUCT(struct undo_record, after, packages),
};
TABLE(static, struct undo_record, undo);

void undo_list_add(struct undo_list *list, struct undo_package package)
{
    *ARRAY_APPEND(list->items, list->count) = package;
}

void undo_list_clear(struct undo_list *list)
{
    free(list->items);
    *list = (struct undo_list){0};
}

const struct undo_package *undo_find(const struct undo_list *list, const char *name,
                                     const char *version)
{
    for (uint32_t i = 0; i < list->count; i++) {
        const struct undo_package *package = &list->items[i];
        if (streq(package->name, name) && (version == NULL || streq(package->version, version))) {
            return package;
        }
    }
    return NULL;
}

int undo_record_load(struct undo_record *ret, const char *run)
{
    struct undo_record stored;
    *ret = (struct undo_record){0};
    if (!cau_guid_by_word(run, strlen(run), &(struct cau_guid){0})) {
        return -EINVAL;
    }
    char *directory = node_path(UNDO_ROOT "/%s", run);
    cau_pool_add(&ret->pool, directory);
    ret->directory = directory;
    CAU_OWNED char *text = node_read(UNDO_ROOT "/%s/record.json", run);
    if (text == NULL) {
        return node_has(UNDO_ROOT "/%s/record.json", run) ? -EIO : -ENOENT;
    }
    CAU_OWNED char *why =
        wire_read_object(text, strlen(text), &cau_fields_undo, &stored, &ret->pool);
    if (why != NULL || stored.format != FORMAT) {
        return -EBADMSG;
    }
    ret->extension = stored.extension;
    ret->obstacle = stored.obstacle;
    for (uint32_t i = 0; i < stored.before.count; i++) {
        undo_list_add(&ret->before, stored.before.items[i]);
    }
    for (uint32_t i = 0; i < stored.after.count; i++) {
        undo_list_add(&ret->after, stored.after.items[i]);
    }
    return 0;
}

int undo_record_save(struct undo_record *record)
{
    CAU_OWNED char *path = xasprintf("%s/record.json", record->directory);
    CAU_TEXT(text);
    record->format = FORMAT;
    cau_fields_write(&text, &cau_fields_undo, record);
    int rc = cau_make_dirs(record->directory, 0700);
    return rc < 0 ? rc : cau_file_replace(path, 0600, text.data, text.size);
}

void undo_record_clear(struct undo_record *record)
{
    undo_list_clear(&record->before);
    undo_list_clear(&record->after);
    cau_pool_done(&record->pool);
}

static const char *copy_to_pool(struct undo_record *record, const char *text)
{
    if (text == NULL) {
        return NULL;
    }
    char *copy = xstrdup(text);
    cau_pool_add(&record->pool, copy);
    return copy;
}

static void add_copy(struct undo_record *record, struct undo_list *list,
                     struct undo_package package, const char *directory)
{
    package.name = copy_to_pool(record, package.name);
    package.version = copy_to_pool(record, package.version);
    package.digest = copy_to_pool(record, package.digest);
    package.directory = copy_to_pool(record, directory);
    undo_list_add(list, package);
}

void undo_record_merge(struct undo_record *record, const struct undo_record *earlier)
{
    uint32_t count = 0;
    record->extension = copy_to_pool(record, earlier->extension);
    for (uint32_t i = 0; i < record->before.count; i++) {
        const struct undo_package old = record->before.items[i];
        if (undo_find(&earlier->after, old.name, old.version) == NULL) {
            record->before.items[count++] = old;
        }
    }
    record->before.count = count;
    for (uint32_t i = 0; i < earlier->before.count; i++) {
        const struct undo_package *old = &earlier->before.items[i];
        if (undo_find(&record->before, old->name, old->coexists ? old->version : NULL) == NULL) {
            add_copy(record, &record->before, *old, earlier->directory);
        }
    }
    for (uint32_t i = 0; i < earlier->after.count; i++) {
        const struct undo_package *new = &earlier->after.items[i];
        if (undo_find(&record->after, new->name, new->version) == NULL) {
            add_copy(record, &record->after, *new, NULL);
        }
    }
    /* a later run may have installed a version again that an earlier one had removed */
    count = 0;
    for (uint32_t i = 0; i < record->after.count; i++) {
        const struct undo_package new = record->after.items[i];
        if (undo_find(&record->before, new.name, new.version) == NULL) {
            record->after.items[count++] = new;
        }
    }
    record->after.count = count;
}

char *undo_file(const struct undo_record *record, const struct undo_package *package)
{
    CAU_OWNED char *name = xasprintf("%s_%s", package->name, package->version);
    for (char *at; (at = strpbrk(name, ":/")) != NULL;) { /* the tools would parse these */
        *at = '_';
    }
    const char *directory = package->directory != NULL ? package->directory : record->directory;
    return xasprintf("%s/%s.%s", directory, name, record->extension);
}

char *undo_digest(const char *path)
{
    char block[1 << 16];
    uint64_t hash = WIRE_HASH_START;
    ssize_t size;
    NODE_FD fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return NULL;
    }
    while ((size = read(fd, block, sizeof block)) > 0) {
        hash = wire_hash(hash, block, (size_t)size);
    }
    return size == 0 && fsync(fd) == 0 ? xasprintf("%016" PRIx64, hash) : NULL;
}

void undo_begin_phase(const char *run, const char *phase)
{
    CAU_OWNED char *path = node_path(UNDO_ROOT "/%s/%s", run, phase);
    if (*run != '\0') {
        mknod(path, S_IFREG | 0600, 0);
    }
}

static cau_msec phase_began_ms(const char *run, const char *phase)
{
    CAU_OWNED char *path = node_path(UNDO_ROOT "/%s/%s", run, phase);
    struct stat about;
    return stat(path, &about) < 0
               ? 0
               : (cau_msec)about.st_mtime * 1000 + about.st_mtim.tv_nsec / 1000000;
}

time_t undo_phase_began(const char *run, const char *phase)
{
    return (time_t)(phase_began_ms(run, phase) / 1000);
}

/* Returns the bytes of the package files below a directory. */
static uint64_t visit_files(char *directory, bool delete)
{
    uint64_t bytes = 0;
    FTS *tree = fts_open((char *[]){directory, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
    if (tree == NULL) {
        return 0;
    }
    for (const FTSENT *file; (file = fts_read(tree)) != NULL;) {
        if (file->fts_info == FTS_F &&
            (ends_with(file->fts_name, ".deb") || ends_with(file->fts_name, ".rpm")) &&
            (!delete || unlink(file->fts_path) == 0)) {
            bytes += (uint64_t)file->fts_statp->st_size;
        }
    }
    fts_close(tree);
    return bytes;
}

char *undo_store_check(const char *run)
{
    CAU_OWNED char *directory = node_path(UNDO_ROOT "/%s", run), *root = node_path(UNDO_ROOT);
    if (access(directory, F_OK) < 0) {
        return access(root, F_OK) == 0 ? node_check_owner(root) : NULL;
    }
    STRV names = {0};
    char *why = node_check_owner(directory);
    node_list_dir(directory, &names);
    for (uint32_t i = 0; why == NULL && i < names.count; i++) {
        CAU_OWNED char *path = xasprintf("%s/%s", directory, names.list[i]);
        why = node_check_owner(path);
    }
    return why;
}

uint64_t undo_store_size(void)
{
    CAU_OWNED char *root = node_path(UNDO_ROOT);
    return visit_files(root, false);
}

void undo_delete_files(const char *run)
{
    CAU_OWNED char *directory = node_path(UNDO_ROOT "/%s", run);
    visit_files(directory, true);
}

void undo_store_list_kept(const char *run, bool keeps_all, struct strv *ret)
{
    CAU_OWNED char *root = node_path(UNDO_ROOT);
    STRV runs = {0};
    const char *last = NULL;
    cau_msec latest = 0;
    node_list_dir(root, &runs);
    for (uint32_t i = 0; i < runs.count; i++) {
        cau_msec began = phase_began_ms(runs.list[i], UNDO_INSTALLING);
        if (!streq(runs.list[i], run) && began > latest) {
            last = runs.list[i];
            latest = began;
        }
    }
    for (uint32_t i = 0; i < runs.count; i++) {
        if (keeps_all || streq(runs.list[i], run) || streq(runs.list[i], last)) {
            strv_add(ret, runs.list[i]);
        }
    }
}

void undo_store_prune(const char *run)
{
    CAU_OWNED char *root = node_path(UNDO_ROOT);
    STRV runs = {0}, kept = {0};
    node_list_dir(root, &runs);
    undo_store_list_kept(run, false, &kept);
    for (uint32_t i = 0; i < runs.count; i++) {
        CAU_OWNED char *path = xasprintf("%s/%s", root, runs.list[i]);
        if (!strv_contains(&kept, runs.list[i]) &&
            time(NULL) - undo_phase_began(runs.list[i], UNDO_INSTALLING) > RETENTION_S) {
            cau_remove_tree(path, false);
        }
    }
}

bool undo_store_reclaim(const struct plugin_request *request, uint64_t bytes)
{
    CAU_OWNED char *root = node_path(UNDO_ROOT);
    STRV runs = {0}, kept = {0}, by_age = {0};
    node_list_dir(root, &runs);
    undo_store_list_kept(request->run, request->packages.keep_earlier, &kept);
    for (uint32_t i = 0; i < runs.count; i++) {
        if (!strv_contains(&kept, runs.list[i])) {
            strv_addf(&by_age, "%020" PRId64 " %s/%s",
                      phase_began_ms(runs.list[i], UNDO_INSTALLING), root, runs.list[i]);
        }
    }
    strv_sort(&by_age);
    uint64_t freed = 0;
    uint32_t count = 0;
    while (freed < bytes && count < by_age.count) {
        freed += visit_files(strchr(by_age.list[count++], ' ') + 1, false);
    }
    for (uint32_t i = 0; freed >= bytes && *request->run != '\0' && i < count; i++) {
        visit_files(strchr(by_age.list[i], ' ') + 1, true);
    }
    return freed >= bytes;
}
