/* Which of a run's packages a rollback undoes: see undo.h. */
#include "real-backend/node/packages/undo.h"

#include <ctype.h>

#define SELECTION       UNDO_ROOT "/%s/selection" /* the Query, then a line for each package */
#define VERSION_NUMBERS 4 /* those that Ubuntu's 5.15.0.91.88 and 5.15.0-91.101 share */

/* Returns a name without its architecture, malloc'd. */
static char *plain_name(const struct undo *undo, const char *name)
{
    const char *arch = strrchr(name, streq(undo->plugin, "apt") ? ':' : '.');
    return xstrndup(name, arch != NULL ? (size_t)(arch - name) : strlen(name));
}

/* Adds NAME=VERSION, with and without the architecture, for a name or with NULL for all. */
static void add_ids(struct strv *ids, const struct undo *undo, const struct undo_record *record,
                    const char *name)
{
    for (uint32_t i = 0; i < record->before.count + record->after.count; i++) {
        const struct undo_package *package = i < record->before.count
                                                 ? &record->before.items[i]
                                                 : &record->after.items[i - record->before.count];
        if (name == NULL || streq(package->name, name)) {
            CAU_OWNED char *plain = plain_name(undo, package->name);
            strv_addf(ids, "%s=%s", package->name, package->version);
            strv_addf(ids, "%s=%s", plain, package->version);
        }
    }
}

/* Does a pattern match the old or the new version of a package, or with NULL of any? */
static bool matches(const struct strv *patterns, const struct undo *undo,
                    const struct undo_record *record, const char *name)
{
    STRV ids = {0};
    add_ids(&ids, undo, record, name);
    for (uint32_t i = 0; i < patterns->count; i++) {
        for (uint32_t k = 0; k < ids.count; k++) {
            if (pkg_pattern_matches(patterns->list[i], ids.list[k])) {
                return true;
            }
        }
    }
    return false;
}

static void add_names(struct strv *names, const struct undo_list *packages)
{
    for (uint32_t i = 0; i < packages->count; i++) {
        strv_add_once(names, packages->items[i].name);
    }
}

void undo_list_names(const struct undo_record *record, struct strv *ret)
{
    add_names(ret, &record->before);
    add_names(ret, &record->after);
}

static void note_unmatched(const struct undo *undo, const struct undo_record *record,
                           const struct strv *patterns, const char *message)
{
    STRV unmatched = {0};
    for (uint32_t i = 0; i < patterns->count; i++) {
        if (!matches(&(struct strv){&patterns->list[i], 1}, undo, record, NULL)) {
            strv_add(&unmatched, patterns->list[i]);
        }
    }
    pkg_say_names("query", message, &unmatched);
}

/* Returns the first line of SELECTION, malloc'd. */
static char *print_query(const struct pkg_options *options)
{
    CAU_OWNED char *patterns = strv_join(&options->query, ",");
    return xasprintf("Query=%s\n", patterns);
}

char *undo_select(const struct undo *undo, const struct pkg_options *options,
                  struct undo_plan *plan)
{
    const struct undo_record *record = &plan->record;
    STRV names = {0}, begun = {0};
    if (options->query.count + options->exclude.count == 0) {
        return NULL;
    }
    if (options->query.count > 0 && !matches(&options->query, undo, record, NULL)) {
        return xstrdup("none of the packages that it changed here matches Query");
    }
    if (undo->request->verb == PLUGIN_SCAN) {
        note_unmatched(undo, record, &options->query, "no package of that run matches Query");
        note_unmatched(undo, record, &options->exclude, "no package of that run matches Exclude");
    }
    CAU_OWNED char *text = node_read(SELECTION, plan->run), *query = print_query(options);
    strv_split(&begun, wire_text(skip_prefix(wire_text(text), query)), "\n");
    undo_list_names(record, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        const char *name = names.list[i];
        bool wanted = options->query.count == 0 || strv_contains(&begun, name) ||
                      matches(&options->query, undo, record, name);
        if (!wanted || matches(&options->exclude, undo, record, name)) {
            strv_add(&plan->skipped, name);
        }
    }
    return NULL;
}

int undo_remember_selection(const char *run, const struct pkg_options *options,
                            const struct undo_plan *plan)
{
    CAU_OWNED char *path = xasprintf(SELECTION, run);
    STRV names = {0};
    if (plan == NULL) {
        node_unlink(path);
        return 0;
    }
    add_names(&names, &plan->restore);
    add_names(&names, &plan->remove);
    CAU_OWNED char *query = print_query(options), *lines = strv_join(&names, "\n");
    CAU_OWNED char *text = xasprintf("%s%s", query, lines);
    return node_write(path, text);
}

/* ---- the packages of one kernel ---- */

static bool has_kernel_name(const char *name)
{
    return starts_with(name, "linux-") || strstr(name, "kernel") != NULL;
}

/* This includes meta-packages and the kernel's modules. */
static bool is_kernel_part(const struct undo *undo, const char *name)
{
    return has_kernel_name(name) && undo->manager->wants_restart(undo->context, name);
}

static bool is_same_kernel(const char *a, const char *b)
{
    STRV these = {0}, those = {0};
    strv_split(&these, a, ".-");
    strv_split(&those, b, ".-");
    for (uint32_t i = 0; i < VERSION_NUMBERS && i < these.count && i < those.count; i++) {
        if (!streq(these.list[i], those.list[i])) {
            return false;
        }
    }
    return true;
}

void undo_find_kernel_parts(const struct undo *undo, const struct pkg_options *options,
                            const struct undo_plan *plan, struct strv *ret)
{
    const struct undo_list *after = &plan->record.after;
    for (uint32_t i = 0; i < after->count; i++) {
        const struct undo_package *selected = &after->items[i];
        if (strv_contains(&plan->skipped, selected->name) ||
            !is_kernel_part(undo, selected->name)) {
            continue;
        }
        for (uint32_t k = 0; k < after->count; k++) {
            const struct undo_package *other = &after->items[k];
            if (strv_contains(&plan->skipped, other->name) && is_kernel_part(undo, other->name) &&
                is_same_kernel(selected->version, other->version) &&
                !matches(&options->exclude, undo, &plan->record, other->name)) {
                strv_add_once(ret, other->name);
            }
        }
    }
}

void undo_find_whole_kernels(const struct undo *undo, const struct undo_record *record,
                             const struct strv *names, struct strv *ret)
{
    const struct undo_list *after = &record->after;
    for (uint32_t i = 0; i < after->count; i++) {
        const struct undo_package *part = &after->items[i];
        if (!strv_contains(names, part->name) || !is_kernel_part(undo, part->name)) {
            continue;
        }
        for (uint32_t k = 0; k < after->count; k++) {
            const struct undo_package *other = &after->items[k];
            if (!strv_contains(names, other->name) && has_kernel_name(other->name) &&
                is_same_kernel(part->version, other->version)) {
                strv_add_once(ret, other->name);
            }
        }
    }
}

/* ---- what dependencies force ---- */

static bool is_in_name(char c)
{
    return isalnum((unsigned char)c) || (c != '\0' && strchr("+-_", c) != NULL);
}

/* The name may be followed by its version or architecture, as in "app-2-1.noarch". */
static bool mentions(const char *text, const char *name)
{
    for (const char *at = text; (at = strstr(at, name)) != NULL; at++) {
        const char *end = at + strlen(name);
        if ((at == text || !is_in_name(at[-1])) &&
            (!is_in_name(*end) || (*end == '-' && isdigit((unsigned char)end[1])))) {
            return true;
        }
    }
    return false;
}

/* A dependency may name a library or a virtual package that only the old version provides. */
static bool mentions_provided(const char *text, const struct undo *undo,
                              const struct undo_record *record, const char *name)
{
    const struct undo_package *old = undo_find(&record->before, name, NULL);
    STRV argv = {0}, provided = {0};
    if (old == NULL) {
        return false;
    }
    for (const char *const *word = undo->manager->provides; *word != NULL; word++) {
        strv_add(&argv, *word);
    }
    CAU_OWNED char *path = undo_file(record, old);
    strv_add(&argv, path);
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = (const char *const *)argv.list});
    strv_split(&provided, wire_text(output), ",\n");
    for (uint32_t i = 0; i < provided.count; i++) {
        char *capability = provided.list[i] + strspn(provided.list[i], " ");
        capability[strcspn(capability, " ")] = '\0';
        if (*capability != '\0' && mentions(text, capability)) {
            return true;
        }
    }
    return false;
}

void undo_find_obstacles(const struct undo *undo, const struct pkg_options *options,
                         const struct undo_plan *plan, const char *complaint, struct strv *ret)
{
    const char *colon = strstr(complaint, ": "); /* the tool's name is that of a package, too */
    const char *text = colon != NULL ? colon : complaint;
    for (int by_name = 1; by_name >= 0 && ret->count == 0; by_name--) {
        for (uint32_t i = 0; i < plan->skipped.count; i++) {
            const char *name = plan->skipped.list[i];
            CAU_OWNED char *plain = plain_name(undo, name);
            if ((by_name ? mentions(text, plain)
                         : mentions_provided(text, undo, &plan->record, name)) &&
                !matches(&options->exclude, undo, &plan->record, name)) {
                strv_add(ret, name);
            }
        }
    }
}
