/* See placement.h.
 *
 * What a run meets is asked for: one member after the other leaves, returns, and is given back its
 * roles, but for those that were promoted and what goes with them. Within a budget of questions
 * also what other orders, accidents and other modes of failback lead to. */
#include "real-backend/capture/placement.h"

#include "core/util/owned.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/placement_table.h"
#include "real-backend/coordinator/services/enqueue.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The default budget of further questions is WORK divided by the number of roles, since each role
 * makes each answer dearer, and none for more than FEW members. Where roles contend for
 * places, that budget pays for all pairs, however many members there are. */
#define FEW       6
#define WORK      8000
#define TRIES_MAX 48 /* questions after which, by default, no further place is gone on from */

/* ---- other orders ---- */

/* Returns the first place from `first` on that has a CIB, and that not each member has left yet; or
 * NOWHERE. */
static uint32_t find_open_place(const struct table *table, uint32_t first)
{
    for (uint32_t i = first; i < table->place_count; i++) {
        if (table->places[i].cib != NULL && !table->places[i].done) {
            return i;
        }
    }
    return NOWHERE;
}

/* On from all places that have a CIB, until `tries_max` questions were asked. */
static void ask_on(struct table *table, uint64_t tries_max)
{
    uint64_t per_place = 2 * (uint64_t)table->up_count;
    uint32_t place = find_open_place(table, 0);
    while (place != NOWHERE && table->why == NULL && !table->failed &&
           table->tries + per_place <= tries_max) {
        uint32_t next = find_open_place(table, place + 1);
        bool budget_covers_next = next != NOWHERE && table->tries + 2 * per_place <= tries_max;
        for (uint32_t i = 0; budget_covers_next && i < table->up_count; i++) {
            const struct question leave = table_leaves(table, next, i);
            table_ask_in_advance(table, &leave);
        }
        table_ask_each(table, place, true);
        place = next;
    }
}

/* Places after a return are gone on from, too, as where roles are left alone then. */
static void allow_returns(struct table *table)
{
    for (uint32_t i = 0; i < table->move_count; i++) {
        const struct move *move = &table->moves[i];
        struct place *place = &table->places[move->to];
        if (move->out_count == 0 && place->cib == NULL) {
            place->cib = xstrdup(move->rest);
        }
    }
}

/* ---- as a run does ---- */

/* What a run brings back to a node, as store.h names it, apart by blanks; malloc'd. */
static char *to_bring(const struct table *table, uint32_t place, uint32_t now, uint32_t node)
{
    const struct snapshot *snapshot = table->snapshot;
    CAU_OWNED char *away = xstrdup("");
    CAU_OWNED char *staying = enqueue_list_staying(snapshot);
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        if (table->places[place].at[i] == node && table->places[now].at[i] != node &&
            *role->home != '\0' && !snapshot_has_word(staying, role->home)) {
            snapshot_add_word(&away, role->home);
        }
    }
    return snapshot_not_promoted(snapshot, away);
}

/* Each question about the default order needs the answer before it, which leaves processors idle.
 * They can begin with the pairs in which a member leaves first. */
static void ask_pairs_in_advance(struct table *table, uint32_t place, uint32_t member)
{
    const struct question leave = table_leaves(table, place, member);
    const struct move *move = table_find(table, &leave);
    for (uint32_t other = 0; move != NULL && other < table->up_count; other++) {
        if (other != member) {
            table_ask_in_advance(table,
                                 &(struct question){move->rest, move->to, {member, other}, 2});
        }
    }
}

/* One member leaves and returns, and its roles are drawn home. The place that comes of it, to be
 * gone on from; NOWHERE: there is no answer. */
static uint32_t take_turn(struct table *table, uint32_t place, uint32_t member, bool all_pairs)
{
    const struct question leave = table_leaves(table, place, member);
    uint32_t node = snapshot_find_node(table->snapshot, table->up[member])->facts.node;
    table_ask(table, &leave, 1, false);
    if (all_pairs && table->left_from[member] == place) {
        ask_pairs_in_advance(table, place, member);
    }
    const struct question back = table_returns(table, &leave);
    table_ask(table, &back, 1, false);
    const struct move *move = table_find(table, &back);
    CAU_OWNED char *roles = move == NULL ? NULL : to_bring(table, place, move->to, node);
    if (roles == NULL) {
        return NOWHERE;
    }
    if (*roles != '\0') {
        return table_fail_back(table, move->to, move->rest, node, roles);
    }
    if (table->places[move->to].cib == NULL) {
        table->places[move->to].cib = xstrdup(move->rest);
    }
    return move->to;
}

struct activity {
    uint32_t member, roles, promoted, replica_rank;
    const char *name;
};

/* As core/order.c has it. */
static int by_activity(const void *a, const void *b)
{
    const struct activity *x = a, *y = b;
    if ((x->promoted > 0) != (y->promoted > 0)) {
        return x->promoted > 0 ? 1 : -1;
    }
    if (x->replica_rank != y->replica_rank) {
        return x->replica_rank > y->replica_rank ? 1 : -1;
    }
    return x->roles != y->roles ? (x->roles > y->roles) - (x->roles < y->roles)
                                : strcmp(x->name, y->name);
}

static void follow_run(struct table *table, bool all_pairs)
{
    CAU_OWNED struct activity *order = xcalloc(table->up_count, sizeof *order);
    for (uint32_t i = 0; i < table->up_count; i++) {
        const struct cau_node_facts *facts =
            &snapshot_find_node(table->snapshot, table->up[i])->facts;
        order[i] = (struct activity){i, facts->roles + facts->roles_promoted, facts->roles_promoted,
                                     facts->replica_rank, table->up[i]};
    }
    qsort(order, table->up_count, sizeof *order, by_activity);
    for (uint32_t i = 0, place = 0; i < table->up_count && place != NOWHERE; i++) {
        if (!table->places[0].done || table->limits == LIMITS_CONTENTION) {
            table->left_from[order[i].member] = place;
        }
        capture_progress(table->scheduler, "node %u of %u, %s", i + 1, table->up_count,
                         order[i].name);
        place = take_turn(table, place, order[i].member, all_pairs);
        place = place != NOWHERE && table->places[place].cib == NULL ? NOWHERE : place;
    }
}

/* ---- all of it ---- */

/* Is every pair asked about, although the budget does not cover the returns? */
static bool needs_all_pairs(const struct table *table)
{
    const struct capture_scheduler *scheduler = table->scheduler;
    uint64_t all = table->up_count;
    uint64_t budget =
        scheduler->has_budget ? scheduler->budget : WORK / (table->snapshot->role_count + 1);
    uint64_t singles = scheduler->has_budget || all <= FEW ? 2 * all : 0;
    return scheduler->nodes_out >= 2 ||
           (table->limits == LIMITS_CONTENTION && singles + all * (all - 1) <= budget);
}

/* Where roles contend, table_apart() asks about the pairs from the places of the default order. The
 * answers from home can differ, and a run that begins with another node meets those. */
static void ask_pairs_from_home(struct table *table, uint64_t tries_max)
{
    uint32_t all = table->up_count, count = 0;
    CAU_OWNED struct question *questions = xcalloc((size_t)all * all, sizeof *questions);
    for (uint32_t a = 0; a < all; a++) {
        const struct question first = table_leaves(table, 0, a);
        const struct move *move = table->left_from[a] != 0 ? table_find(table, &first) : NULL;
        for (uint32_t b = 0; move != NULL && b < all; b++) {
            if (b != a) {
                questions[count++] = (struct question){move->rest, move->to, {a, b}, 2};
            }
        }
    }
    if (table->tries + count <= tries_max) {
        table_ask(table, questions, count, false);
    }
}

/* Further questions come in three steps, each of which is asked as a whole or not at all: each
 * member leaves first and returns; each two are out together; on from the places that come up. */
static uint32_t *ask_within_budget(struct table *table, struct cau_text *notes)
{
    uint64_t all = table->up_count, singles = 2 * all, pairs = 2 * all * (all - 1);
    uint64_t budget = table->scheduler->has_budget ? table->scheduler->budget
                      : all > FEW                  ? 0
                                                   : WORK / (table->snapshot->role_count + 1);
    bool each_pair = budget >= singles + pairs;
    enum table_pairs asked = each_pair                ? PAIRS_AND_RETURNS
                             : needs_all_pairs(table) ? PAIRS_ALL
                                                      : PAIRS_SHARING;
    if (budget >= singles) {
        capture_progress(table->scheduler, "each node as the first to be drained");
        table_ask_each(table, 0, true);
    }
    for (uint32_t i = 0; each_pair && i < all; i++) {
        ask_pairs_in_advance(table, 0, i);
    }
    uint32_t before_run = table->tries;
    follow_run(table, asked != PAIRS_SHARING);
    uint32_t for_run = table->tries - before_run;
    capture_progress(table->scheduler, "nodes that are out of service together");
    uint32_t *conflicts = table_apart(table, asked, notes);
    if (each_pair) {
        uint64_t tries_max = 1 + for_run + budget; /* the first question was about home */
        allow_returns(table);
        ask_on(table,
               table->scheduler->has_budget || tries_max < TRIES_MAX ? tries_max : TRIES_MAX);
        ask_pairs_from_home(table, tries_max);
    } else if (asked == PAIRS_SHARING) {
        cau_text_printf(notes,
                        "placement: Pacemaker's answers for the default order, estimates for "
                        "others; `caucus capture --questions %" PRIu64
                        "` also checks every pair of nodes\n",
                        singles + pairs);
    }
    table_ask_sets(table, table->scheduler->nodes_out, notes);
    return conflicts;
}

bool capture_placement(struct capture_placement *ret, const struct snapshot *snapshot,
                       const char *cib, const struct capture_scheduler *scheduler,
                       struct cau_text *notes, char **reterr_why)
{
    *ret = (struct capture_placement){
        .stops_to_move = xcalloc(snapshot->role_count + 1, sizeof *ret->stops_to_move),
        .is_promoted_somewhere = xcalloc(snapshot->role_count + 1, sizeof(bool))};
    struct table table = {
        .snapshot = snapshot, .scheduler = scheduler, .stops_to_move = ret->stops_to_move};
    CAU_OWNED char *untied = capture_cib_untied(cib);
    struct capture_task locations = {.result = {.cib = untied, .scores = true}, .in_advance = true};
    if (scheduler->asks_in_advance) {
        capture_queue_add(&table.queue, &locations);
    }
    if (table_begin(&table, cib)) {
        table.limits = capture_find_limits(&snapshot->cib);
        ret->conflicts = ask_within_budget(&table, notes);
    }
    if (table.why == NULL && !table.failed && table.place_count > 0) {
        ret->json = table_json(&table, ret->is_promoted_somewhere);
        capture_progress(scheduler, "where each role may run");
        capture_queue_wait(&table.queue, &locations);
        ret->scores = locations.result.answer;
        locations.result.answer = NULL;
    }
    capture_queue_cancel(&table.queue, &locations);
    table_done(&table);
    *reterr_why = table.why != NULL || table.up_count > 0
                      ? table.why
                      : xasprintf("no member is online and in service");
    return ret->json != NULL;
}

uint32_t *capture_apart(const struct snapshot *snapshot, const char *cib,
                        const struct capture_scheduler *scheduler, struct cau_text *notes,
                        char **reterr_why)
{
    struct table table = {.snapshot = snapshot, .scheduler = scheduler};
    uint32_t *groups = NULL;
    if (table_begin(&table, cib)) {
        table_ask_each(&table, 0, false);
        groups = table_apart(&table, PAIRS_SHARING, notes);
    }
    table_done(&table);
    *reterr_why = table.why;
    return groups;
}

void capture_placement_done(struct capture_placement *placement)
{
    free(placement->json);
    free(placement->conflicts);
    free(placement->stops_to_move);
    free(placement->is_promoted_somewhere);
    free(placement->scores);
}
