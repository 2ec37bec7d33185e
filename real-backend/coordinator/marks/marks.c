/* Keeps the list of marks, and the state of each suspect. See marks.h. */
#include "real-backend/coordinator/marks/marks.h"

#include "core/util/strv.h"
#include "real-backend/node/packages/restart.h"
#include "real-backend/node/rpm/rpm.h"

struct mark *marks_find(const struct marks *marks, const char *node)
{
    for (uint32_t i = 0; marks != NULL && i < marks->count; i++) {
        if (streq(marks->list[i].node, node)) {
            return &marks->list[i];
        }
    }
    return NULL;
}

const struct cau_incidents *marks_store(struct marks *marks)
{
    if (marks->store == NULL) {
        marks->store = xcalloc(1, sizeof *marks->store);
        marks->store->list = xcalloc(CAU_INCIDENTS_MAX, sizeof *marks->store->list);
        marks->store->suspects = xcalloc(MARKS_UPDATES_MAX, sizeof *marks->store->suspects);
        marks->store->stride = MARKS_UPDATES_MAX;
    }
    return marks->store;
}

struct mark *marks_add(struct marks *marks, const char *node, cau_msec since)
{
    uint32_t index = marks_store(marks)->node_count;
    struct cau_incidents *store = marks->store;
    *ARRAY_APPEND(store->marks, store->node_count) = (struct cau_mark){.since = since};
    store->states = xreallocarray(store->states, store->node_count, MARKS_UPDATES_MAX);
    memset(store->states + (size_t)index * MARKS_UPDATES_MAX, CAU_SUSPECT_NONE, MARKS_UPDATES_MAX);
    struct mark *mark = ARRAY_APPEND(marks->list, marks->count);
    *mark = (struct mark){.store = store,
                          .index = index,
                          .node = xstrdup(node),
                          .service = xstrdup(""),
                          .run = xstrdup(""),
                          .baseline = xstrdup("")};
    return mark;
}

static void remove_mark(struct marks *marks, uint32_t index)
{
    struct cau_incidents *store = marks->store;
    struct mark *mark = &marks->list[index];
    free(mark->node);
    free(mark->service);
    free(mark->run);
    free(mark->baseline);
    strv_clear(&mark->moves);
    strv_clear(&mark->also_failed);
    strv_clear(&mark->also_unpromoted);
    strv_clear(&mark->unscored);
    store->node_count = --marks->count;
    for (size_t i = index; i < marks->count; i++) {
        marks->list[i] = marks->list[i + 1];
        marks->list[i].index--;
        store->marks[i] = store->marks[i + 1];
        memcpy(store->states + i * MARKS_UPDATES_MAX, store->states + (i + 1) * MARKS_UPDATES_MAX,
               MARKS_UPDATES_MAX);
    }
}

const char *marks_service_name(const struct marks *marks, uint32_t id)
{
    for (uint32_t i = 0; id != 0 && i < marks->services.count; i++) {
        if (cau_service_id(marks->services.list[i]) == id) {
            return marks->services.list[i];
        }
    }
    return "";
}

void marks_settle(struct marks *marks)
{
    for (uint32_t i = marks->count; i-- > 0;) {
        struct mark *mark = &marks->list[i];
        cau_replace(&mark->service,
                    xstrdup(marks_service_name(marks, mark_row(mark)->cause.service)));
        if (mark_row(mark)->cause.why == CAU_WHY_NONE) {
            remove_mark(marks, i);
        }
    }
    cau_incidents_settle(marks_store(marks));
}

void marks_clear(struct marks *marks)
{
    while (marks->count > 0) {
        remove_mark(marks, marks->count - 1);
    }
    for (uint32_t i = 0; i < marks->update_count; i++) {
        free(marks->updates[i].plugin);
        free(marks->updates[i].id);
        free(marks->updates[i].name);
        free(marks->updates[i].version);
    }
    if (marks->store != NULL) {
        free(marks->store->list);
        free(marks->store->suspects);
        free(marks->store->marks);
        free(marks->store->states);
    }
    free(marks->store);
    free(marks->list);
    free(marks->updates);
    strv_clear(&marks->services);
    strv_clear(&marks->used);
    strv_clear(&marks->asked_unfinished);
    free(marks->rollback);
    free(marks->selection);
    free(marks->approved);
    free(marks->plan);
    free(marks->stored);
    *marks = (struct marks){0};
}

bool mark_has_service(const struct mark *mark, const char *service)
{
    return mark != NULL &&
           (streq(mark->service, service) || strv_contains(&mark->also_failed, service));
}

/* ---- states ---- */

/* A later scan finds again that a suspect is withdrawn, unfinished or half undone, so that is not
 * stored. */
static const char letters[] = {[CAU_SUSPECT_NONE] = WIRE_SUSPECT_NONE,
                               [CAU_SUSPECT_UNCONFIRMED] = WIRE_SUSPECT_UNCONFIRMED,
                               [CAU_SUSPECT_INSTALLED] = WIRE_SUSPECT_INSTALLED,
                               [CAU_SUSPECT_UNFINISHED] = WIRE_SUSPECT_INSTALLED,
                               [CAU_SUSPECT_UNDOING] = WIRE_SUSPECT_INSTALLED,
                               [CAU_SUSPECT_UNDONE] = WIRE_SUSPECT_UNDONE,
                               [CAU_SUSPECT_REPLACED] = WIRE_SUSPECT_REPLACED,
                               [CAU_SUSPECT_WITHDRAWN] = WIRE_SUSPECT_UNDONE};

enum wire_suspect mark_state(const struct mark *mark, uint32_t update)
{
    return (enum wire_suspect)letters[cau_suspect_state(mark->store, mark->index, update)];
}

enum cau_suspect_state suspect_state_of(enum wire_suspect letter)
{
    if (letter == WIRE_SUSPECT_UNFINISHED) {
        return CAU_SUSPECT_UNFINISHED;
    }
    const char *found = memchr(letters, (int)letter, sizeof letters);
    return found != NULL ? (enum cau_suspect_state)(found - letters) : CAU_SUSPECT_NONE;
}

static void set_state(const struct mark *mark, uint32_t update, enum cau_suspect_state state)
{
    cau_incidents_set_state(mark->store, mark->index, update, state);
}

uint32_t mark_count_suspects(const struct mark *mark)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < mark->store->update_count; i++) {
        count += mark_state(mark, i) != WIRE_SUSPECT_NONE;
    }
    return count;
}

enum cau_suspects mark_summarize(const struct mark *mark)
{
    return cau_mark_summarize(mark->store, mark->index);
}

/* ---- updates ---- */

static bool is_same_package(const struct suspect *suspect, const struct wire_update *update)
{
    return *suspect->name != '\0' && streq(suspect->name, update->name);
}

/* Debian orders epochs, numbers and tildes as rpm does. */
bool suspect_is_older(const struct suspect *suspect, const char *name, const char *version)
{
    return *suspect->name != '\0' && streq(suspect->name, name) &&
           rpm_compare(wire_text(version), suspect->version) > 0;
}

/* Another plug-in may offer the same version of a package. */
static bool is_same_update(const struct suspect *suspect, const char *plugin,
                           const struct wire_update *update)
{
    if (*suspect->version != '\0' && is_same_package(suspect, update)) {
        return streq(suspect->version, update->version);
    }
    return streq(suspect->id, update->id) && streq(suspect->plugin, plugin);
}

uint32_t marks_find_update(const struct marks *marks, const char *plugin,
                           const struct wire_update *update)
{
    uint32_t i = 0;
    while (i < marks->update_count && !is_same_update(&marks->updates[i], plugin, update)) {
        i++;
    }
    return i;
}

static bool is_restart(const struct wire_update *update)
{
    return streq(update->id, PKG_RESTART_ID) || streq(update->id, POSTGRES_RESTART_ID);
}

bool update_is_completion(const struct wire_update *update)
{
    return is_restart(update) ||
           (*wire_text(update->version) != '\0' && streq(update->previous, update->version));
}

uint32_t marks_add_update(struct marks *marks, const char *plugin, const struct wire_update *update)
{
    uint32_t index = marks_find_update(marks, plugin, update);
    marks_store(marks);
    if (index == marks->update_count && index < MARKS_UPDATES_MAX) {
        *ARRAY_APPEND(marks->updates, marks->update_count) =
            (struct suspect){.plugin = xstrdup(plugin),
                             .id = xstrdup(update->id),
                             .name = xstrdup(wire_text(update->name)),
                             .version = xstrdup(wire_text(update->version))};
        marks->store->update_count = marks->update_count;
    } else if (index < marks->update_count && *marks->updates[index].plugin == '\0') {
        /* Of a former suspect, only the name and version are stored. */
        cau_replace(&marks->updates[index].plugin, xstrdup(plugin));
        cau_replace(&marks->updates[index].id, xstrdup(update->id));
    }
    return index;
}

void marks_add_suspect(struct marks *marks, struct mark *mark, const char *plugin,
                       const struct wire_update *update, enum wire_suspect state, bool added)
{
    if (is_restart(update)) {
        return;
    }
    uint32_t index = marks_add_update(marks, plugin, update);
    if (index == MARKS_UPDATES_MAX) {
        mark_row(mark)->unknown = true;
        return;
    }
    marks->updates[index].added = added;
    cau_incidents_add(marks->store, marks->store->list, mark->index, index, suspect_state_of(state),
                      false);
}

bool mark_has_as_dependency(const struct marks *marks, const struct mark *mark, uint32_t update)
{
    const struct suspect *suspect = &marks->updates[update];
    for (uint32_t i = 0;
         suspect->added && plugin_can_undo(suspect->plugin) && i < marks->update_count; i++) {
        if (!marks->updates[i].added && mark_state(mark, i) != WIRE_SUSPECT_NONE &&
            streq(marks->updates[i].plugin, suspect->plugin)) {
            return true;
        }
    }
    return false;
}

/* The name may omit the architecture, which follows ":" with apt and "." with rpm. */
static bool has_name(const void *updates, uint32_t update, const char *name)
{
    const struct suspect *suspect = (const struct suspect *)updates + update;
    const char *arch = strrchr(suspect->name, streq(suspect->plugin, "apt") ? ':' : '.');
    CAU_OWNED char *plain =
        xstrndup(suspect->name, arch != NULL ? (size_t)(arch - suspect->name) : 0);
    return *name != '\0' &&
           (streq(suspect->id, name) || streq(suspect->name, name) || streq(plain, name));
}

struct cau_keep marks_keep(const struct marks *marks, const struct cau_options *options)
{
    return (struct cau_keep){options->keep_suspects, options->keep_suspect_count, has_name,
                             marks->updates};
}

void marks_release(struct marks *marks, const struct cau_options *options,
                   const struct cau_guid *own_run)
{
    if (options != NULL && options->keep_suspect_count > 0) {
        const struct cau_keep keep = marks_keep(marks, options);
        cau_incidents_keep(marks_store(marks), &keep, own_run);
        marks_settle(marks);
    }
}

void marks_on_install(struct marks *marks, struct mark *mark, const char *plugin,
                      const struct wire_update *update, bool rollback)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (is_same_update(&marks->updates[i], plugin, update)) {
            cau_incidents_on_install(marks->store, mark->index, i);
        } else if (is_same_package(&marks->updates[i], update)) {
            bool is_older = update_is_completion(update) &&
                            !suspect_is_older(&marks->updates[i], update->name, update->version);
            set_state(mark, i, rollback || is_older ? CAU_SUSPECT_UNDONE : CAU_SUSPECT_REPLACED);
        }
    }
    marks_settle(marks);
}

void marks_on_install_elsewhere(struct marks *marks, const struct wire_update *update)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        bool is_replaced = suspect_is_older(&marks->updates[i], update->name, update->version);
        for (uint32_t k = 0; is_replaced && k < marks->count; k++) {
            if (marks->list[k].has_left) {
                set_state(&marks->list[k], i, CAU_SUSPECT_REPLACED);
            }
        }
    }
}

void marks_on_report(struct marks *marks, struct mark *mark, const char *lines)
{
    const char *line;
    for (size_t size; next_line(&lines, &line, &size);) {
        enum cau_suspect_state state = suspect_state_of((enum wire_suspect)line[0]);
        if (state < CAU_SUSPECT_INSTALLED) {
            continue;
        }
        CAU_OWNED char *id = xstrndup(line + 1, size - 1);
        for (uint32_t i = 0; i < marks->update_count; i++) {
            if (streq(marks->updates[i].id, id) &&
                mark_state(mark, i) != (enum wire_suspect) * line) {
                set_state(mark, i, state);
            }
        }
    }
    marks_settle(marks);
}

void marks_judge_offer(struct marks *marks, struct cau_retry retry, const char *node,
                       const char *plugin, const struct wire_update *update, struct cau_update *ret)
{
    if (update_is_completion(update)) {
        return;
    }
    const struct cau_incidents *store = marks_store(marks);
    const struct mark *own = marks_find(marks, node);
    uint32_t index = marks_find_update(marks, plugin, update);
    bool is_new = index == marks->update_count || cau_incident_of(store, index) == NULL;
    ret->undone = ret->on_trial = ret->replaces_suspect = false;
    cau_incidents_judge_offer(store, retry, own != NULL ? own->index : CAU_NO_NODE, index, ret);
    ret->suspect |= marks->unreadable;
    for (uint32_t i = 0; own != NULL && is_new && i < marks->update_count; i++) {
        ret->replaces_suspect |=
            suspect_is_older(&marks->updates[i], update->name, update->version) &&
            cau_suspect_wants_fix(store, own->index, i);
    }
}

bool plugin_can_undo(const char *plugin)
{
    return streq(plugin, "apt") || streq(plugin, "dnf") || streq(plugin, "zypper");
}

bool suspect_is_kernel(const struct suspect *suspect)
{
    return starts_with(suspect->name, "linux-") || strstr(suspect->name, "kernel") != NULL;
}
