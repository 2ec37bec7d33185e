/* See evidence.h. */
#include "real-backend/run/audit/evidence.h"

#include "real-backend/node/rpm/rpm.h"
#include "real-backend/protocol/deb_version.h"

#include <stdio.h>

#define MERGE_AFTER 65536u

bool fix_release_uses_rpm(const char *release)
{
    return !starts_with(release, "debian:") && !starts_with(release, "ubuntu:");
}

int fix_compare(bool uses_rpm, const char *a, const char *b)
{
    return uses_rpm ? rpm_compare(a, b) : deb_version_compare(a, b);
}

bool fix_is_kernel_source(const char *name)
{
    static const char *const kernels[] = {"linux", "linux-*", "kernel", "kernel-*"};
    static const char *const others[] = {"*firmware*", "*macros*", "linux-base", "linux-atm"};
    return pkg_fits_one(kernels, ARRAY_SIZE(kernels), name) &&
           !pkg_fits_one(others, ARRAY_SIZE(others), name);
}

static char *copy(const char *text)
{
    return text != NULL ? xstrdup(text) : NULL;
}

char *fix_find_branch(const char *version)
{
    int size = 0;
    sscanf(rpm_without_epoch(version), "%*[0-9].%*[0-9].%n", &size);
    return xstrndup(rpm_without_epoch(version), (size_t)size);
}

static char *find_series(const struct fix_evidence *evidence)
{
    const char *fixed = wire_text(evidence->fixed), *tag = strstr(fixed, ".el");
    bool is_module = evidence->kind == FIX_RECORD && strstr(fixed, ".module") != NULL;
    if (evidence->kind == FIX_RECORD && !is_module && tag != NULL &&
        strchr(evidence->release, '.') != NULL) {
        return xstrndup(tag, 1 + strcspn(tag + 1, "."));
    }
    return is_module || fix_is_kernel_source(evidence->name) ? fix_find_branch(fixed) : NULL;
}

void fix_add(struct fix_list *list, const struct fix_evidence *evidence)
{
    if (list->count >= 2 * list->merged_count + MERGE_AFTER) {
        fix_merge(list);
    }
    *ARRAY_APPEND(list->items, list->count) = (struct fix_evidence){
        .kind = evidence->kind,
        .release = xstrdup(evidence->release),
        .name = xstrdup(evidence->name),
        .introduced = copy(evidence->introduced),
        .last = copy(evidence->last),
        .fixed = copy(evidence->fixed),
        .series = evidence->series != NULL ? xstrdup(evidence->series) : find_series(evidence),
        .text = xstrdup(wire_text(evidence->text))};
}

static void free_evidence(const struct fix_evidence *item)
{
    const char *const texts[] = {item->release, item->name,   item->introduced, item->last,
                                 item->fixed,   item->series, item->text};
    for (size_t i = 0; i < ARRAY_SIZE(texts); i++) {
        free((void *)(uintptr_t)texts[i]);
    }
}

/* Returns 0 for two records that differ at most in the fixed version. */
static int compare_ranges(const struct fix_evidence *a, const struct fix_evidence *b)
{
    const char *const pairs[][2] = {{a->name, b->name},
                                    {a->release, b->release},
                                    {a->series, b->series},
                                    {a->introduced, b->introduced},
                                    {a->last, b->last}};
    int order = 0;
    for (size_t i = 0; order == 0 && i < ARRAY_SIZE(pairs); i++) {
        order = strcmp(wire_text(pairs[i][0]), wire_text(pairs[i][1]));
    }
    order = order != 0 ? order : (int)a->kind - (int)b->kind;
    return order != 0 ? order : (a->fixed != NULL) - (b->fixed != NULL);
}

/* Among those, the highest fixed version comes first. */
static int compare_evidence(const void *left, const void *right)
{
    const struct fix_evidence *a = left, *b = right;
    int order = compare_ranges(a, b);
    if (order == 0 && a->fixed != NULL) {
        order = fix_compare(fix_release_uses_rpm(a->release), b->fixed, a->fixed);
    }
    return order != 0 ? order : strcmp(a->text, b->text);
}

void fix_merge(struct fix_list *list)
{
    uint32_t kept = 0;
    if (list->count > 0) {
        qsort(list->items, list->count, sizeof *list->items, compare_evidence);
    }
    for (uint32_t i = 0; i < list->count; i++) {
        const struct fix_evidence *item = &list->items[i];
        if (kept > 0 && item->kind == FIX_RECORD &&
            compare_ranges(item, &list->items[kept - 1]) == 0) {
            free_evidence(item);
        } else {
            list->items[kept++] = *item;
        }
    }
    list->count = list->merged_count = kept;
}

void fix_list_clear(struct fix_list *list)
{
    for (uint32_t i = 0; i < list->count; i++) {
        free_evidence(&list->items[i]);
    }
    free(list->items);
    *list = (struct fix_list){0};
}

bool fix_covers(const struct fix_evidence *evidence, const char *release)
{
    const char *rest = skip_prefix(release, evidence->release);
    return rest != NULL && (*rest == '\0' || *rest == '.');
}

bool fix_has_record(const struct fix_list *list, const char *release)
{
    for (uint32_t i = 0; i < list->count; i++) {
        if (list->items[i].kind == FIX_RECORD && fix_covers(&list->items[i], release)) {
            return true;
        }
    }
    return false;
}
