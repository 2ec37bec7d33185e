/* Which members must not be out together: see placement_table.h. */
#include "real-backend/capture/placement_table.h"

#include "core/util/owned.h"
#include "real-backend/capture/describe.h"
#include "scenarios/format/coverage.h"

#include <string.h>

#define GROUPS_MAX 32

/* What came of it when the member left alone; NULL: nobody knows. */
static const struct move *alone(const struct table *table, uint32_t member)
{
    const struct question question = table_leaves(table, table->left_from[member], member);
    return table_find(table, &question);
}

/* Nodes in one group are never out together: the two join one of which all others bar both, too.
 * If none is left they join the last one, which keeps more nodes apart than need be: false. */
static bool keep_apart(uint32_t *groups, uint32_t all, const bool *barred, uint32_t a, uint32_t b)
{
    for (uint32_t group = 0; group < GROUPS_MAX; group++) {
        bool fits = true;
        for (uint32_t i = 0; i < all; i++) {
            bool in = (groups[i] >> group & 1) != 0;
            fits = fits &&
                   (!in || ((i == a || barred[a * all + i]) && (i == b || barred[b * all + i])));
        }
        if (fits) {
            groups[a] |= 1u << group;
            groups[b] |= 1u << group;
            return true;
        }
    }
    groups[a] |= 1u << (GROUPS_MAX - 1);
    groups[b] |= 1u << (GROUPS_MAX - 1);
    return false;
}

/* Has a role that must run somewhere no place, though it has one while either of them is there? */
static bool loses(const struct table *table, uint32_t one, uint32_t other, uint32_t both)
{
    for (uint32_t i = 0; i < table->snapshot->role_count; i++) {
        const struct snapshot_role *role = &table->snapshot->roles[i];
        if ((role->movable || role->promoted) && table->places[one].at[i] != NOWHERE &&
            table->places[other].at[i] != NOWHERE && table->places[both].at[i] == NOWHERE) {
            return true;
        }
    }
    return false;
}

/* Does a role go from one to the other that may run nowhere else? */
static bool share(const struct table *table, uint32_t a, uint32_t b)
{
    const struct move *move = alone(table, a);
    uint32_t from = snapshot_find_node(table->snapshot, table->up[a])->facts.node;
    uint32_t to = snapshot_find_node(table->snapshot, table->up[b])->facts.node;
    for (uint32_t i = 0; move != NULL && i < table->snapshot->role_count; i++) {
        const struct snapshot_role *role = &table->snapshot->roles[i];
        bool tied = (role->movable || role->promoted) && table->places[move->from].at[i] == from &&
                    table->places[move->to].at[i] == to;
        for (uint32_t k = 0; tied && k < table->up_count; k++) {
            tied = k == a || k == b || !capture_may_run(table->scores, role->id, table->up[k]);
        }
        if (tied) {
            return true;
        }
    }
    return false;
}

/* With one out another one leaves as well; then the first one may return. */
static void ask_pairs(struct table *table, struct question *questions, enum table_pairs pairs)
{
    uint32_t all = table->up_count, count = 0;
    for (uint32_t i = 0; i < all * all; i++) {
        uint32_t a = i / all, b = i % all;
        const struct move *move = alone(table, a);
        if (a != b && move != NULL && (pairs != PAIRS_SHARING || share(table, a, b))) {
            questions[count++] = (struct question){move->rest, move->to, {a, b}, 2};
        }
    }
    table_ask(table, questions, count, pairs == PAIRS_AND_RETURNS);
}

static bool is_barred(const struct table *table, uint32_t a, uint32_t b)
{
    const struct move *one = alone(table, a), *other = alone(table, b);
    const struct question pair = {
        .from = one == NULL ? NOWHERE : one->to, .out = {a, b}, .out_count = 2};
    const struct move *both = table_find(table, &pair);
    return one != NULL && other != NULL && both != NULL &&
           loses(table, one->to, other->to, both->to);
}

uint32_t *table_apart(struct table *table, enum table_pairs pairs, struct cau_text *notes)
{
    uint32_t all = table->up_count;
    uint32_t *by_node = xcalloc(table->snapshot->node_count, sizeof *by_node);
    CAU_OWNED uint32_t *groups = xcalloc(all, sizeof *groups);
    CAU_OWNED struct question *questions = xcalloc((size_t)all * all, sizeof *questions);
    CAU_OWNED bool *barred = xcalloc((size_t)all * all, sizeof *barred);
    ask_pairs(table, questions, pairs);
    for (uint32_t i = 0; i < all * all; i++) {
        uint32_t a = i / all, b = i % all;
        barred[i] = a != b && (is_barred(table, a, b) || is_barred(table, b, a));
    }
    bool exact = true;
    for (uint32_t i = 0; i < all * all; i++) {
        uint32_t a = i / all, b = i % all;
        if (barred[i] && a < b && (groups[a] & groups[b]) == 0) {
            exact = keep_apart(groups, all, barred, a, b) && exact;
        }
    }
    if (!exact) {
        cau_text_printf(notes,
                        CAPTURE_GROUPS_NOTE "more are needed than the limit of %d, so the last one "
                                            "also keeps nodes apart that could be out together\n",
                        GROUPS_MAX);
    }
    for (uint32_t i = 0; i < all; i++) {
        by_node[snapshot_find_node(table->snapshot, table->up[i])->facts.node] = groups[i];
    }
    return by_node;
}

/* Extends each answer about `size` - 1 members in ascending order by each later member. */
static bool ask_larger_sets(struct table *table, uint32_t size)
{
    CAU_OWNED struct question *questions = NULL;
    uint32_t count = 0;
    for (uint32_t i = 0; i < table->move_count; i++) {
        const struct move *move = &table->moves[i];
        if (move->out_count != size - 1 || move->out[0] > move->out[1]) {
            continue;
        }
        struct question question = {.cib = move->rest, .from = move->to, .out_count = size};
        memcpy(question.out, move->out, sizeof question.out);
        for (uint32_t next = move->out[size - 2] + 1; next < table->up_count; next++) {
            question.out[size - 1] = next;
            *ARRAY_APPEND(questions, count) = question;
        }
        if (count > SCENARIO_SETS_MAX) {
            return false;
        }
    }
    capture_progress(table->scheduler, "%u sets of %u nodes", count, size);
    table_ask(table, questions, count, false);
    return true;
}

void table_ask_sets(struct table *table, uint32_t nodes_out, struct cau_text *notes)
{
    for (uint32_t size = 3; size <= nodes_out && size < table->up_count; size++) {
        if (!ask_larger_sets(table, size)) {
            cau_text_printf(notes,
                            "placement: estimates with %u or more nodes out, since there are more "
                            "such sets than the limit of %d\n",
                            size, SCENARIO_SETS_MAX);
            return;
        }
    }
}
