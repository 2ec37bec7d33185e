/* Keeps the list of marks, and the state of each suspect. See marks.h. */
#include "real-backend/coordinator/marks/marks.h"

#include "core/util/strv.h"
#include "real-backend/node/packages/restart.h"
#include "real-backend/node/rpm/rpm.h"

#include <ctype.h>

struct mark *marks_find(const struct marks *marks, const char *node)
{
    for (uint32_t i = 0; marks != NULL && i < marks->count; i++) {
        if (streq(marks->list[i].node, node)) {
            return &marks->list[i];
        }
    }
    return NULL;
}

struct mark *marks_add(struct marks *marks, const char *node, cau_msec since)
{
    struct mark *mark = ARRAY_APPEND(marks->list, marks->count);
    *mark = (struct mark){.node = xstrdup(node),
                          .service = xstrdup(""),
                          .run = xstrdup(""),
                          .baseline = xstrdup(""),
                          .since = since};
    memset(mark->states, WIRE_SUSPECT_NONE, MARKS_UPDATES_MAX);
    return mark;
}

void marks_remove(struct marks *marks, struct mark *mark)
{
    free(mark->node);
    free(mark->service);
    free(mark->run);
    free(mark->baseline);
    strv_clear(&mark->moves);
    strv_clear(&mark->also_failed);
    strv_clear(&mark->also_unpromoted);
    strv_clear(&mark->unscored);
    marks->count--;
    memmove(mark, mark + 1, (size_t)(marks->list + marks->count - mark) * sizeof *mark);
}

void marks_clear(struct marks *marks)
{
    while (marks->count > 0) {
        marks_remove(marks, &marks->list[marks->count - 1]);
    }
    for (uint32_t i = 0; i < marks->update_count; i++) {
        free(marks->updates[i].plugin);
        free(marks->updates[i].id);
        free(marks->updates[i].name);
        free(marks->updates[i].version);
    }
    free(marks->list);
    free(marks->updates);
    strv_clear(&marks->former);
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

enum wire_suspect mark_state(const struct mark *mark, uint32_t update)
{
    return (enum wire_suspect)tolower((unsigned char)mark->states[update]);
}

static bool was_added(const struct mark *mark, uint32_t update)
{
    return isupper((unsigned char)mark->states[update]);
}

static void set_state(struct mark *mark, uint32_t update, enum wire_suspect state, bool added)
{
    mark->states[update] = (char)(added ? toupper((int)state) : (int)state);
}

/* Changes the state of a suspect that the mark has. What was never seen installed is not undone. */
static void change_state(struct mark *mark, uint32_t update, enum wire_suspect state)
{
    enum wire_suspect old = mark_state(mark, update);
    if (old != WIRE_SUSPECT_NONE &&
        !(old == WIRE_SUSPECT_UNCONFIRMED && state == WIRE_SUSPECT_UNDONE)) {
        set_state(mark, update, state, was_added(mark, update));
    }
}

/* A fixed version may need the same new dependency, or none. So added packages decide about a mark
 * only if it has no others. */
static bool has_upgrades(const struct mark *mark)
{
    static const char confirmed[] = {WIRE_SUSPECT_INSTALLED, WIRE_SUSPECT_REPLACED,
                                     WIRE_SUSPECT_UNDONE, '\0'};
    return strpbrk(mark->states, confirmed) != NULL;
}

uint32_t mark_count_suspects(const struct mark *mark)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < MARKS_UPDATES_MAX; i++) {
        count += mark_state(mark, i) != WIRE_SUSPECT_NONE;
    }
    return count;
}

enum cau_suspects mark_summarize(const struct mark *mark)
{
    bool skips_added = has_upgrades(mark), remains = mark->unknown;
    bool undone = false, installed = false;
    for (uint32_t i = 0; i < MARKS_UPDATES_MAX; i++) {
        enum wire_suspect state = mark_state(mark, i);
        if (state == WIRE_SUSPECT_NONE || (skips_added && was_added(mark, i))) {
            continue;
        }
        undone |= state == WIRE_SUSPECT_UNDONE;
        installed |= state == WIRE_SUSPECT_INSTALLED;
        remains |= state != WIRE_SUSPECT_REPLACED;
    }
    if (undone) {
        return installed ? CAU_SUSPECTS_MIXED : CAU_SUSPECTS_UNDONE;
    }
    /* A mark without suspects has had them all released. */
    return !remains ? CAU_SUSPECTS_REPLACED : CAU_SUSPECTS_INSTALLED;
}

bool mark_has_fix(const struct marks *marks, const struct mark *mark)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        bool fixed = mark_state(mark, i) == WIRE_SUSPECT_REPLACED;
        for (uint32_t k = 0; fixed && k < marks->update_count; k++) {
            enum wire_suspect state = mark_state(mark, k);
            fixed = state == WIRE_SUSPECT_NONE || state == WIRE_SUSPECT_REPLACED ||
                    !streq(marks->updates[k].name, marks->updates[i].name);
        }
        if (fixed) {
            return true;
        }
    }
    return false;
}

/* ---- updates ---- */

static bool is_same_package(const struct suspect *suspect, const struct wire_update *update)
{
    return *suspect->name != '\0' && streq(suspect->name, update->name);
}

/* Debian orders epochs, numbers and tildes as rpm does. */
static bool is_newer(const struct suspect *suspect, const struct wire_update *update)
{
    return is_same_package(suspect, update) &&
           rpm_compare(wire_text(update->version), suspect->version) > 0;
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

/* Returns update_count if there is no such suspect. */
static uint32_t find_update(const struct marks *marks, const char *plugin,
                            const struct wire_update *update)
{
    uint32_t i = 0;
    while (i < marks->update_count && !is_same_update(&marks->updates[i], plugin, update)) {
        i++;
    }
    return i;
}

/* Does it only complete what is on the node already? */
static bool is_completion(const struct wire_update *update)
{
    return streq(update->id, PKG_RESTART_ID) ||
           (*wire_text(update->version) != '\0' && streq(update->previous, update->version));
}

void marks_add_suspect(struct marks *marks, struct mark *mark, const char *plugin,
                       const struct wire_update *update, enum wire_suspect state, bool added)
{
    if (streq(update->id, PKG_RESTART_ID)) {
        return;
    }
    uint32_t index = find_update(marks, plugin, update);
    if (index == MARKS_UPDATES_MAX) {
        mark->unknown = true;
        return;
    }
    if (index == marks->update_count) {
        *ARRAY_APPEND(marks->updates, marks->update_count) =
            (struct suspect){.plugin = xstrdup(plugin),
                             .id = xstrdup(update->id),
                             .name = xstrdup(wire_text(update->name)),
                             .version = xstrdup(wire_text(update->version))};
    }
    enum wire_suspect old = mark_state(mark, index);
    if (old == WIRE_SUSPECT_NONE || old == WIRE_SUSPECT_UNCONFIRMED) {
        set_state(mark, index, state, added);
    }
}

void marks_acquit(const struct marks *marks, struct mark *mark, const struct marks *updates)
{
    for (uint32_t i = 0; i < updates->update_count; i++) {
        const struct suspect *one = &updates->updates[i];
        const struct wire_update update = {
            .id = one->id, .name = one->name, .version = one->version};
        uint32_t index = find_update(marks, one->plugin, &update);
        if (index < marks->update_count && mark_state(mark, index) == WIRE_SUSPECT_INSTALLED) {
            set_state(mark, index, WIRE_SUSPECT_NONE, false);
        }
    }
}

void mark_acquit_installed(struct mark *mark)
{
    for (uint32_t i = 0; i < MARKS_UPDATES_MAX; i++) {
        if (mark_state(mark, i) == WIRE_SUSPECT_INSTALLED) {
            set_state(mark, i, WIRE_SUSPECT_NONE, false);
        }
    }
}

/* The name may omit the architecture, which follows ":" with apt and "." with rpm. */
static bool has_name(const struct suspect *suspect, const char *name)
{
    const char *arch = strrchr(suspect->name, streq(suspect->plugin, "apt") ? ':' : '.');
    CAU_OWNED char *plain =
        xstrndup(suspect->name, arch != NULL ? (size_t)(arch - suspect->name) : 0);
    return *name != '\0' &&
           (streq(suspect->id, name) || streq(suspect->name, name) || streq(plain, name));
}

const char *marks_find_no_suspect(const struct marks *marks, const struct cau_options *options)
{
    for (uint32_t k = 0; k < options->keep_suspect_count; k++) {
        bool found = false;
        for (uint32_t i = 0; i < marks->update_count; i++) {
            found |= has_name(&marks->updates[i], options->keep_suspects[k]);
        }
        if (!found) {
            return options->keep_suspects[k];
        }
    }
    return NULL;
}

void marks_release(struct marks *marks, const struct cau_options *options, const char *own_run)
{
    if (options == NULL || options->keep_suspect_count == 0 ||
        marks_find_no_suspect(marks, options) != NULL) {
        return;
    }
    for (uint32_t i = 0; i < marks->update_count; i++) {
        bool kept = false;
        for (uint32_t k = 0; k < options->keep_suspect_count; k++) {
            kept |= has_name(&marks->updates[i], options->keep_suspects[k]);
        }
        for (uint32_t k = 0; !kept && k < marks->count; k++) {
            if (!streq(marks->list[k].run, own_run)) {
                set_state(&marks->list[k], i, WIRE_SUSPECT_NONE, false);
            }
        }
    }
}

void marks_on_install(struct marks *marks, struct mark *mark, const char *plugin,
                      const struct wire_update *update, bool rollback)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        if (is_same_update(&marks->updates[i], plugin, update)) {
            change_state(mark, i, WIRE_SUSPECT_INSTALLED);
        } else if (is_same_package(&marks->updates[i], update)) {
            change_state(mark, i, rollback ? WIRE_SUSPECT_UNDONE : WIRE_SUSPECT_REPLACED);
        }
    }
}

void marks_on_install_elsewhere(struct marks *marks, const struct wire_update *update)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        for (uint32_t k = 0; k < marks->count && is_newer(&marks->updates[i], update); k++) {
            if (marks->list[k].has_left) {
                change_state(&marks->list[k], i, WIRE_SUSPECT_REPLACED);
            }
        }
    }
}

void marks_on_report(struct marks *marks, struct mark *mark, const char *lines)
{
    const char *line;
    for (size_t size; next_line(&lines, &line, &size);) {
        enum wire_suspect state = (enum wire_suspect)line[0];
        if (state != WIRE_SUSPECT_INSTALLED && state != WIRE_SUSPECT_REPLACED &&
            state != WIRE_SUSPECT_UNDONE) {
            continue;
        }
        CAU_OWNED char *id = xstrndup(line + 1, size - 1);
        for (uint32_t i = 0; i < marks->update_count; i++) {
            if (streq(marks->updates[i].id, id)) {
                change_state(mark, i, state);
            }
        }
    }
}

/* A fix may need the same new dependency as the suspect did. That is harmless once a marked node
 * has it again without the suspect, and for a node that would get it in its own trial. */
static bool is_mere_dependency(const struct mark *mark, const struct mark *own, uint32_t update)
{
    if (!was_added(mark, update) || !has_upgrades(mark)) {
        return false;
    }
    return (own != NULL && was_added(own, update)) ||
           (mark_state(mark, update) == WIRE_SUSPECT_INSTALLED &&
            mark_summarize(mark) == CAU_SUSPECTS_UNDONE);
}

static bool replaces_suspect(const struct marks *marks, const struct mark *mark,
                             const struct wire_update *update)
{
    for (uint32_t i = 0; mark != NULL && i < marks->update_count; i++) {
        if (mark_state(mark, i) != WIRE_SUSPECT_NONE && is_newer(&marks->updates[i], update)) {
            return true;
        }
    }
    return false;
}

void marks_on_offer(struct marks *marks, const char *node, const char *plugin,
                    const struct wire_update *update, struct cau_update *ret)
{
    if (is_completion(update)) {
        return;
    }
    uint32_t index = find_update(marks, plugin, update);
    const struct mark *own = marks_find(marks, node);
    cau_msec since = CAU_NEVER;
    bool is_known = false;
    ret->suspect = marks->unreadable;
    for (uint32_t i = 0; i < marks->count; i++) {
        struct mark *mark = &marks->list[i];
        bool listed = index < marks->update_count && mark_state(mark, index) != WIRE_SUSPECT_NONE;
        is_known |= listed;
        since = listed || mark->unknown ? cau_msec_min(since, mark->since) : since;
        if (mark != own) {
            ret->suspect |= (listed && !is_mere_dependency(mark, own, index)) || mark->unknown;
        } else if (listed && !streq(plugin, "exec")) { /* that offers its command in every run */
            change_state(mark, index, WIRE_SUSPECT_UNDONE);
            ret->undone = mark_state(mark, index) == WIRE_SUSPECT_UNDONE &&
                          !(was_added(mark, index) && has_upgrades(mark));
        }
    }
    ret->marked_at = ret->suspect || ret->undone ? since : 0;
    ret->replaces_suspect = !is_known && replaces_suspect(marks, own, update);
}

bool plugin_can_undo(const char *plugin)
{
    return streq(plugin, "apt") || streq(plugin, "dnf") || streq(plugin, "zypper");
}
