/* Turns the orders and colocations of a CIB into the keys of a scenario: see placement_table.h.
 *
 * The scheduler's answers show only what happens when nodes leave and return. To recover from
 * anything else, a simulation needs the constraints themselves. Those that it cannot apply are
 * listed, so that verdicts can name them. */
#include "real-backend/capture/placement_table.h"

#include "core/util/owned.h"
#include "real-backend/capture/roles.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <stdlib.h>

struct ignored {
    const char *id;
    struct strv roles;
};

/* All roles are those of the snapshot. */
struct dependencies {
    const struct table *table;
    const struct snapshot *snapshot;
    struct scenario_order *order;
    struct scenario_order *waits; /* between the first roles of services, to find cycles */
    struct scenario_colocation *colocations;
    struct ignored *ignored;
    uint32_t order_count, wait_count, colocation_count, ignored_count;
};

static void dependencies_clear(struct dependencies *all)
{
    for (uint32_t i = 0; i < all->ignored_count; i++) {
        strv_clear(&all->ignored[i].roles);
    }
    free(all->order);
    free(all->waits);
    free(all->colocations);
    free(all->ignored);
}

/* ---- resources and roles ---- */

/* Returns the first running role with this id, or NOWHERE. */
static uint32_t find_role(const struct snapshot *snapshot, const char *id)
{
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        if (*snapshot->roles[i].node != '\0' && streq(snapshot->roles[i].id, id)) {
            return i;
        }
    }
    return NOWHERE;
}

/* Returns the first role of a resource, or NOWHERE. Each member of a cloned group has roles of its
 * own: others depend on the last member, and the first one depends on others. */
static uint32_t role_of(const struct snapshot *snapshot, const struct cib_resource *resource,
                        bool as_base)
{
    uint32_t found = NOWHERE;
    if (resource == NULL || resource->top->kind != CIB_CLONE) {
        return resource == NULL ? NOWHERE : find_role(snapshot, resource->top->id);
    }
    for (const struct cib_resource *at = resource; at != NULL && cib_is_within(at, resource->id);
         at = at->next) {
        if (at->kind == CIB_PRIMITIVE && (as_base || found == NOWHERE)) {
            found = find_role(snapshot, at->id);
        }
    }
    return found;
}

static bool is_same_service(const struct snapshot *snapshot, uint32_t a, uint32_t b)
{
    return streq(snapshot->roles[a].id, snapshot->roles[b].id);
}

/* Returns an instance of the role's service that is promoted, or one that is not; or NOWHERE. */
static uint32_t find_instance(const struct snapshot *snapshot, uint32_t role, bool promoted)
{
    for (uint32_t i = role; i < snapshot->role_count; i++) {
        if (is_same_service(snapshot, i, role) && *snapshot->roles[i].node != '\0' &&
            snapshot->roles[i].promoted == promoted) {
            return i;
        }
    }
    return NOWHERE;
}

static bool is_clone(const struct snapshot *snapshot, uint32_t role)
{
    return !snapshot->roles[role].movable;
}

static bool follows_primary(const struct snapshot *snapshot, uint32_t role)
{
    return snapshot_has_word(snapshot->with_promoted, snapshot->roles[role].home);
}

static bool has_instance(const struct dependencies *all, const uint32_t *at, uint32_t role,
                         uint32_t node)
{
    for (uint32_t i = 0; i < all->snapshot->role_count; i++) {
        if (at[i] != NOWHERE && (node == NOWHERE || at[i] == node) &&
            is_same_service(all->snapshot, i, role)) {
            return true;
        }
    }
    return false;
}

/* Does no answer of the scheduler run `dependent` without `base`? One may, for example if it needs
 * only the first member of a group. */
static bool holds_in_answers(const struct dependencies *all, uint32_t dependent, uint32_t base,
                             bool on_same_node)
{
    for (uint32_t i = 0; i < all->snapshot->role_count; i++) {
        uint32_t places =
            is_same_service(all->snapshot, i, dependent) ? all->table->place_count : 0;
        for (uint32_t place = 0; place < places; place++) {
            const uint32_t *at = all->table->places[place].at;
            if (at[i] != NOWHERE && !has_instance(all, at, base, on_same_node ? at[i] : NOWHERE)) {
                return false;
            }
        }
    }
    return true;
}

/* ---- constraints ---- */

/* Records that the service of `then` waits for that of `first`, unless that closes a cycle. */
static bool add_wait(struct dependencies *all, uint32_t first, uint32_t then)
{
    const struct snapshot *snapshot = all->snapshot;
    const struct scenario_order wait = {.first = find_role(snapshot, snapshot->roles[first].id),
                                        .then = find_role(snapshot, snapshot->roles[then].id)};
    *ARRAY_APPEND(all->waits, all->wait_count) = wait;
    bool is_circular =
        scenario_order_is_circular(all->waits, all->wait_count, snapshot->role_count);
    all->wait_count -= is_circular;
    return !is_circular;
}

/* In a simulation, what goes with a primary starts after the promotion, whatever the CIB says. */
static void add_waits_of_followers(struct dependencies *all)
{
    const struct snapshot *snapshot = all->snapshot;
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        for (uint32_t k = 0; snapshot->roles[i].promoted && k < snapshot->role_count; k++) {
            if (follows_primary(snapshot, k) &&
                streq(snapshot->roles[k].node, snapshot->roles[i].node)) {
                add_wait(all, i, k);
            }
        }
    }
}

static bool add_order(struct dependencies *all, uint32_t first, uint32_t then, bool interleave)
{
    if (first == NOWHERE || !holds_in_answers(all, then, first, interleave) ||
        !add_wait(all, first, then)) {
        return false;
    }
    *ARRAY_APPEND(all->order, all->order_count) = (struct scenario_order){.first = first,
                                                                          .then = then,
                                                                          .restarts = true,
                                                                          .mandatory = true,
                                                                          .interleave = interleave};
    return true;
}

static bool add_colocation(struct dependencies *all, uint32_t role, uint32_t with)
{
    if (!holds_in_answers(all, role, with, true)) {
        return false;
    }
    *ARRAY_APPEND(all->colocations, all->colocation_count) =
        (struct scenario_colocation){role, with};
    return true;
}

static bool has_option(const struct cib_constraint *constraint, const char *name, const char *usual)
{
    const char *value = cib_get(constraint->options, name);
    return value != NULL && !streq(value, usual);
}

/* Each of these two returns whether a simulation keeps the constraint, in one way or another. */

static bool convert_order(struct dependencies *all, const struct cib_constraint *order,
                          uint32_t then, uint32_t first)
{
    const struct snapshot *snapshot = all->snapshot;
    const struct cib_resource *dependent = cib_find_resource(&snapshot->cib, order->resource)->top;
    const struct cib_resource *base = cib_find_resource(&snapshot->cib, order->other)->top;
    bool after_promotion = streq(order->other_action, "promote");
    if (order->score != CIB_INFINITY) { /* the transition graphs have shown an optional one */
        return !has_option(order, "kind", "");
    }
    if (!streq(order->action, "start") || has_option(order, "symmetrical", "true") ||
        has_option(order, "require-all", "true") ||
        cib_score(cib_get(base->meta, "clone-min"), 0) > 1 ||
        (after_promotion ? is_clone(snapshot, then) : !streq(order->other_action, "start"))) {
        return (after_promotion && follows_primary(snapshot, then)) ||
               (streq(order->other_action, "demote") && follows_primary(snapshot, then)) ||
               (streq(order->action, "demote") && follows_primary(snapshot, first));
    }
    return add_order(all, find_instance(snapshot, first, after_promotion), then,
                     is_clone(snapshot, first) && is_clone(snapshot, then) &&
                         cib_is_true(cib_get(dependent->meta, "interleave")));
}

static bool convert_colocation(struct dependencies *all, const struct cib_constraint *colocation,
                               uint32_t role, uint32_t with)
{
    const struct snapshot *snapshot = all->snapshot;
    if (colocation->score < 0 || has_option(colocation, "node-attribute", "#uname")) {
        return false;
    }
    if (colocation->role != NULL || colocation->other_role != NULL) {
        return follows_primary(snapshot, role) || follows_primary(snapshot, with);
    }
    if (colocation->score != CIB_INFINITY) {
        return follows_primary(snapshot, role) && follows_primary(snapshot, with);
    }
    /* An instance of a clone could not follow a role to another node. */
    return (!is_clone(snapshot, role) || is_clone(snapshot, with)) &&
           add_colocation(all, role, with);
}

static void ignore(struct dependencies *all, const char *id, uint32_t role)
{
    CAU_OWNED char *name = capture_role_name(all->snapshot, role);
    if (all->ignored_count == 0 || !streq(all->ignored[all->ignored_count - 1].id, id)) {
        *ARRAY_APPEND(all->ignored, all->ignored_count) = (struct ignored){.id = id};
    }
    strv_add_once(&all->ignored[all->ignored_count - 1].roles, name);
}

static void convert(struct dependencies *all, const struct cib_constraint *constraint)
{
    const struct snapshot *snapshot = all->snapshot;
    const struct cib *cib = &snapshot->cib;
    uint32_t dependent = role_of(snapshot, cib_find_resource(cib, constraint->resource), false);
    uint32_t base = role_of(snapshot, cib_find_resource(cib, constraint->other), true);
    if (dependent == NOWHERE || base == NOWHERE || dependent == base) {
        return;
    }
    bool is_kept = constraint->relation == CIB_ORDER
                       ? convert_order(all, constraint, dependent, base)
                       : convert_colocation(all, constraint, dependent, base);
    if (!is_kept) {
        ignore(all, wire_text(constraint->id), dependent);
        ignore(all, wire_text(constraint->id), base);
    }
}

/* A member of a cloned group needs the one before it, on each node. */
static void convert_member(struct dependencies *all, const struct cib_resource *member)
{
    uint32_t then = find_role(all->snapshot, member->id);
    uint32_t first = find_role(all->snapshot, member->after->id);
    if (then == NOWHERE || first == NOWHERE) {
        return;
    }
    const char *ordered = cib_get(member->parent->meta, "ordered");
    bool is_kept = (ordered == NULL || cib_is_true(ordered)) &&
                   add_order(all, find_instance(all->snapshot, first, false), then, true);
    if (!is_kept) {
        ignore(all, member->parent->id, then);
    }
}

/* Adds an order from the transition graphs, unless a mandatory one covers it. */
static void add_learned_order(struct dependencies *all, const struct scenario_order *learned)
{
    const struct snapshot *snapshot = all->snapshot;
    for (uint32_t i = 0; i < all->order_count && all->order[i].mandatory; i++) {
        if (is_same_service(snapshot, all->order[i].first, learned->first) &&
            is_same_service(snapshot, all->order[i].then, learned->then)) {
            return;
        }
    }
    *ARRAY_APPEND(all->order, all->order_count) = *learned;
    all->order_count -=
        scenario_order_is_circular(all->order, all->order_count, snapshot->role_count);
}

static void collect(struct dependencies *all)
{
    add_waits_of_followers(all);
    CIB_EACH(resource, all->snapshot->cib.resources)
    {
        if (resource->after != NULL && resource->top->kind == CIB_CLONE) {
            convert_member(all, resource);
        }
    }
    CIB_EACH(constraint, all->snapshot->cib.constraints)
    {
        if (constraint->relation == CIB_ORDER || constraint->relation == CIB_COLOCATION) {
            convert(all, constraint);
        }
    }
    for (uint32_t i = 0; i < all->table->order_count; i++) {
        const struct scenario_order *learned = &all->table->order[i];
        if (*all->snapshot->roles[learned->first].node != '\0' &&
            *all->snapshot->roles[learned->then].node != '\0') {
            add_learned_order(all, learned);
        }
    }
}

/* ---- the scenario's keys ---- */

static void put_role(struct json_writer *json, const char *key, const struct snapshot *snapshot,
                     uint32_t role)
{
    CAU_OWNED char *name = capture_role_name(snapshot, role);
    json_put_string(json, key, name);
}

void table_append_dependencies(struct cau_text *text, const struct table *table)
{
    CAU_AT_END(dependencies_clear)
    struct dependencies all = {.table = table, .snapshot = table->snapshot};
    collect(&all);
    cau_text_say(text, ",\n  \"order\": [");
    for (uint32_t i = 0; i < all.order_count; i++) {
        struct json_writer json = capture_begin_row(text);
        put_role(&json, "first", all.snapshot, all.order[i].first);
        put_role(&json, "then", all.snapshot, all.order[i].then);
        json_put_if_true(&json, "restarts", all.order[i].restarts);
        json_put_if_true(&json, "mandatory", all.order[i].mandatory);
        json_put_if_true(&json, "interleave", all.order[i].interleave);
        json_end(&json);
    }
    cau_text_say(text, all.colocation_count > 0 ? "],\n  \"colocations\": [" : "");
    for (uint32_t i = 0; i < all.colocation_count; i++) {
        struct json_writer json = capture_begin_row(text);
        put_role(&json, "role", all.snapshot, all.colocations[i].role);
        put_role(&json, "with", all.snapshot, all.colocations[i].with);
        json_end(&json);
    }
    cau_text_say(text, all.ignored_count > 0 ? "],\n  \"ignored_constraints\": [" : "");
    for (uint32_t i = 0; i < all.ignored_count; i++) {
        struct json_writer json = capture_begin_row(text);
        json_put_string(&json, "id", all.ignored[i].id);
        json_put_strings(&json, "roles", &all.ignored[i].roles);
        json_end(&json);
    }
    cau_text_say(text, "]");
}
