/* See placement.h and placement_table.h.
 *
 * What a run meets is asked for: one member after the other leaves, returns, and is given back its
 * roles, but for those that were promoted and what goes with them. Within a budget of questions
 * also what other orders, accidents and other modes of failback lead to. */
#include "real-backend/capture/placement.h"

#include "core/util/strv.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/placement_table.h"
#include "real-backend/capture/roles.h"
#include "real-backend/capture/transition.h"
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

/* ---- places ---- */

/* The role in the home placement is the one in the later one that stands there too, or else any
 * other of its kind that is left over. */
static void locate(const struct snapshot *home, const struct snapshot *then, uint32_t *at)
{
    CAU_OWNED bool *taken = xcalloc(then->role_count, sizeof *taken);
    for (uint32_t i = 0; i < home->role_count; i++) {
        at[i] = NOWHERE;
    }
    for (int there = 1; there >= 0; there--) {
        for (uint32_t i = 0; i < home->role_count; i++) {
            const struct snapshot_role *role = &home->roles[i];
            for (uint32_t k = 0; at[i] == NOWHERE && *role->node && k < then->role_count; k++) {
                const struct snapshot_role *now = &then->roles[k];
                const struct snapshot_node *node = snapshot_find_node(home, now->node);
                if (!taken[k] && node != NULL && strcmp(role->id, now->id) == 0 &&
                    role->promoted == now->promoted &&
                    (there == 0 || strcmp(role->node, now->node) == 0)) {
                    at[i] = node->facts.node;
                    taken[k] = true;
                }
            }
        }
    }
}

/* A group that loses a member, as for lack of capacity, counts as running nowhere. */
static void drop_partial_groups(const struct snapshot *home, const struct services *then,
                                uint32_t *at)
{
    for (uint32_t i = 0; i < home->services.count; i++) {
        const struct service *member = &home->services.list[i];
        if (*member->group == '\0' || !member->guarded || member->instance_count == 0) {
            continue;
        }
        const struct service *later = services_find(then, member->name);
        for (uint32_t k = 0; later != NULL && later->instance_count == 0 && k < home->role_count;
             k++) {
            at[k] = capture_is_part_of(member, home->roles[k].id) ? NOWHERE : at[k];
        }
    }
}

/* Takes `at`, a new one or like that of a place that is there. */
static uint32_t add_place(struct table *table, uint32_t *at)
{
    for (uint32_t i = 0; i < table->place_count; i++) {
        if (memcmp(table->places[i].at, at, table->snapshot->role_count * sizeof *at) == 0) {
            free(at);
            return i;
        }
    }
    ARRAY_APPEND(table->places, table->place_count)->at = at;
    return table->place_count - 1;
}

/* Where an answer leaves everything, malloc'd; NULL: there is no answer. */
static uint32_t *where(struct table *table, const struct node_settle *one)
{
    CAU_AT_END(snapshot_done) struct snapshot then = {0};
    CAU_AT_END(services_clear) struct services services = {0};
    bool has_bundles = one->answer != NULL && strstr(one->answer, "<bundle ") != NULL;
    if (one->answer == NULL || snapshot_then(&then, one->answer) != 0 ||
        (has_bundles && services_parse_what_if(&services, one->answer) != 0)) {
        table->why = table->why != NULL || one->why == NULL ? table->why : xstrdup(one->why);
        return NULL;
    }
    struct snapshot folded;
    capture_fold_bundles(&folded, &then, &services);
    uint32_t *at = xcalloc(table->snapshot->role_count, sizeof *at);
    locate(table->snapshot, &folded, at);
    drop_partial_groups(table->snapshot, &then.services, at);
    free(folded.roles);
    return at;
}

/* The CIB of an answer, whose agents have seen who was promoted since everything was at `before`.
 */
static void hand_on_scores(const struct table *table, const uint32_t *before, const uint32_t *after,
                           char **cib)
{
    const struct snapshot *snapshot = table->snapshot;
    for (uint32_t i = 0; after != NULL && *cib != NULL && i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        if (role->promoted && before[i] != after[i] && before[i] != NOWHERE &&
            after[i] != NOWHERE) {
            const struct service *service = capture_service_of(snapshot, i);
            cau_replace(cib, capture_cib_promoted(
                                 *cib, service == NULL ? role->id : service->primitive,
                                 snapshot->nodes[before[i]].name, snapshot->nodes[after[i]].name));
        }
    }
}

/* ---- moves ---- */

static bool is_out(const struct question *question, uint32_t member)
{
    for (uint32_t i = 0; i < question->out_count; i++) {
        if (question->out[i] == member) {
            return true;
        }
    }
    return false;
}

static bool same(const struct question *question, uint32_t from, const uint32_t *out,
                 uint32_t count)
{
    bool is = question->from == from && question->out_count == count;
    for (uint32_t k = 0; k < count; k++) {
        is = is && is_out(question, out[k]);
    }
    return is;
}

const struct move *table_find(const struct table *table, const struct question *question)
{
    for (uint32_t i = 0; i < table->move_count; i++) {
        const struct move *move = &table->moves[i];
        if (move->failback == NOWHERE && same(question, move->from, move->out, move->out_count)) {
            return move;
        }
    }
    return NULL;
}

/* Takes what the move points to. */
static void add_move(struct table *table, struct move move)
{
    if (move.rest == NULL) {
        table->failed = true;
        free(move.restarts);
        return;
    }
    *ARRAY_APPEND(table->moves, table->move_count) = move;
}

/* Takes the CIB of the answer, if there is one. */
static void take_answer(struct table *table, const struct question *question,
                        struct node_settle *one)
{
    uint32_t *at = where(table, one);
    struct move move = {
        .from = question->from, .out_count = question->out_count, .failback = NOWHERE};
    if (at == NULL) {
        return;
    }
    memcpy(move.out, question->out, sizeof move.out);
    capture_cib_restore_scores(&one->rest);
    if (question->from < table->place_count) { /* else it is home itself */
        hand_on_scores(table, table->places[question->from].at, at, &one->rest);
        move.restarts = table_learn_order(table, one->graph, table->places[question->from].at, at);
    }
    if (table->scheduler->drains != NULL && question->from == 0 && question->out_count == 1) {
        const char *name = table->up[question->out[0]];
        uint32_t node = snapshot_find_node(table->snapshot, name)->facts.node;
        cau_replace(&table->scheduler->drains[node], xstrdup(one->answer));
    }
    move.to = add_place(table, at);
    move.rest = one->rest;
    one->rest = NULL;
    add_move(table, move);
}

static bool is_new(const struct table *table, const struct question *questions, uint32_t index)
{
    const struct question *q = &questions[index];
    bool is = q->cib != NULL && table_find(table, q) == NULL;
    for (uint32_t i = 0; is && i < index; i++) {
        is = questions[i].cib == NULL ||
             !same(q, questions[i].from, questions[i].out, questions[i].out_count);
    }
    return is;
}

/* Asks on copies of the CIBs, which it takes, one for each of the tries. */
static void settle(struct table *table, struct node_settle *tries, uint32_t count)
{
    capture_settle(table->scheduler, tries, count);
    for (uint32_t i = 0; i < count; i++) {
        table->tries += tries[i].cib != NULL;
        free((char *)(uintptr_t)tries[i].cib);
        tries[i].cib = NULL;
    }
}

/* Returns the malloc'd CIB with the question's nodes in standby. Where a primary leaves, the scores
 * are those that its successor is chosen by: an agent that elects late sets them only then. */
static char *cib_for_question(const struct table *table, const struct question *question)
{
    const struct snapshot *snapshot = table->snapshot;
    STRV names = {0};
    for (uint32_t i = 0; i < question->out_count; i++) {
        strv_add(&names, table->up[question->out[i]]);
    }
    char *cib = capture_cib_without(question->cib, (const char *const *)names.list, names.count);
    for (uint32_t i = 0; cib != NULL && question->out_count > 0 && i < snapshot->role_count; i++) {
        const struct service *service =
            snapshot->roles[i].promoted ? capture_service_of(snapshot, i) : NULL;
        uint32_t at = table->places[question->from].at[i];
        const char *node = at != NOWHERE ? snapshot->nodes[at].name : "";
        if (service == NULL || !strv_contains(&names, node)) {
            continue;
        }
        cau_replace(&cib, capture_cib_scores_withheld(cib, service));
        if (service->elects_late) {
            cau_replace(&cib, capture_cib_elected(cib, service->primitive));
        }
    }
    return cib;
}

void table_ask(struct table *table, const struct question *questions, uint32_t count)
{
    CAU_OWNED struct node_settle *tries = xcalloc(count, sizeof *tries);
    for (uint32_t i = 0; i < count; i++) {
        tries[i].cib = is_new(table, questions, i) ? cib_for_question(table, &questions[i]) : NULL;
    }
    settle(table, tries, count);
    for (uint32_t i = 0; i < count; i++) {
        if (tries[i].rest != NULL || tries[i].why != NULL) {
            take_answer(table, &questions[i], &tries[i]);
        }
        node_settle_done(&tries[i]);
    }
}

/* ---- one at a time ---- */

struct question table_leaves(const struct table *table, uint32_t place, uint32_t member)
{
    return (struct question){table->places[place].cib, place, {member, member}, 1};
}

static struct question returns(const struct table *table, uint32_t place, uint32_t member)
{
    const struct question leave = table_leaves(table, place, member);
    const struct move *move = table_find(table, &leave);
    return move == NULL ? (struct question){.from = NOWHERE}
                        : (struct question){.cib = move->rest, .from = move->to};
}

void table_ask_each(struct table *table, uint32_t place, bool back)
{
    uint32_t all = table->up_count;
    CAU_OWNED struct question *questions = xcalloc(all, sizeof *questions);
    table->places[place].done = true;
    for (int step = 0; step < (back ? 2 : 1); step++) {
        for (uint32_t i = 0; i < all; i++) {
            questions[i] = step == 0 ? table_leaves(table, place, i) : returns(table, place, i);
        }
        table_ask(table, questions, all);
    }
}

/* On from all places that have a CIB, until `tries_max` questions were asked. */
static void ask_on(struct table *table, uint64_t tries_max)
{
    for (uint32_t i = 0; i < table->place_count && table->why == NULL && !table->failed; i++) {
        bool few = table->tries + 2 * table->up_count <= tries_max;
        if (table->places[i].cib != NULL && !table->places[i].done && few) {
            table_ask_each(table, i, true);
        }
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

/* Are all `roles` on `node` at the place `at`, and has no promotion moved since `before`? */
static bool is_plain_failback(const struct table *table, const uint32_t *before, const uint32_t *at,
                              uint32_t node, const char *roles)
{
    for (uint32_t i = 0; i < table->snapshot->role_count; i++) {
        const struct snapshot_role *role = &table->snapshot->roles[i];
        if (role->promoted ? at[i] != before[i]
                           : at[i] != node && *role->home && snapshot_has_word(roles, role->home)) {
            return false;
        }
    }
    return true;
}

/* The usual failback, with which the scheduler is asked less often: the roles go home, and stay
 * there when they are left alone. Returns the place, malloc'd, and completes `drawn`; NULL: this
 * failback is not such a one. */
static uint32_t *try_plain_failback(struct table *table, uint32_t from, struct node_settle *drawn,
                                    uint32_t node, const char *roles)
{
    const char *cib = drawn->cib;
    bool here = table->scheduler->cluster == NULL && cib != NULL;
    uint32_t *at = here && capture_settle_released(drawn) ? where(table, drawn) : NULL;
    if (at != NULL && is_plain_failback(table, table->places[from].at, at, node, roles)) {
        table->tries++;
        free((char *)(uintptr_t)cib);
        return at;
    }
    free(at);
    node_settle_done(drawn);
    drawn->cib = cib;
    return NULL;
}

/* Draws roles to their home as the default failback does, and then leaves them alone. Returns the
 * place that comes of it; NOWHERE: there is no answer. */
static uint32_t fail_back(struct table *table, uint32_t from, const char *cib, uint32_t node,
                          const char *roles)
{
    const struct snapshot *snapshot = table->snapshot;
    for (uint32_t i = 0; i < table->move_count; i++) {
        if (table->moves[i].from == from && table->moves[i].failback == node) {
            return table->moves[i].to;
        }
    }
    struct node_settle drawn = {
        .cib = capture_cib_drawn(cib, &snapshot->services, roles, snapshot->nodes[node].name)};
    struct move move = {.from = from, .to = NOWHERE, .failback = node};
    uint32_t *at = try_plain_failback(table, from, &drawn, node, roles);
    bool stays = at != NULL;
    if (!stays) {
        settle(table, &drawn, 1);
        at = where(table, &drawn);
    }
    if (at != NULL) {
        hand_on_scores(table, table->places[from].at, at, &drawn.rest);
        move.restarts = table_learn_order(table, drawn.graph, table->places[from].at, at);
        move.to = add_place(table, at);
        move.rest = capture_cib_without(drawn.rest, NULL, 0);
        add_move(table, move);
    }
    node_settle_done(&drawn);
    if (move.to == NOWHERE || table->failed) {
        return NOWHERE;
    }
    const struct question alone = {.cib = move.rest, .from = move.to};
    if (stays && table_find(table, &alone) == NULL) {
        table->tries++;
        add_move(table, (struct move){.from = move.to,
                                      .to = move.to,
                                      .failback = NOWHERE,
                                      .rest = xstrdup(move.rest)});
    }
    table_ask(table, &alone, 1);
    const struct move *after = table_find(table, &alone);
    if (after != NULL && table->places[after->to].cib == NULL) {
        table->places[after->to].cib = xstrdup(after->rest);
    }
    return after == NULL ? NOWHERE : after->to;
}

/* One member leaves and returns, and its roles are drawn home. The place that comes of it, to be
 * gone on from; NOWHERE: there is no answer. */
static uint32_t take_turn(struct table *table, uint32_t place, uint32_t member)
{
    const struct question leave = table_leaves(table, place, member);
    uint32_t node = snapshot_find_node(table->snapshot, table->up[member])->facts.node;
    table_ask(table, &leave, 1);
    const struct question back = returns(table, place, member);
    table_ask(table, &back, 1);
    const struct move *move = table_find(table, &back);
    CAU_OWNED char *roles = move == NULL ? NULL : to_bring(table, place, move->to, node);
    if (roles == NULL) {
        return NOWHERE;
    }
    if (*roles != '\0') {
        return fail_back(table, move->to, move->rest, node, roles);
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

static void follow_run(struct table *table)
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
        place = take_turn(table, place, order[i].member);
        place = place != NOWHERE && table->places[place].cib == NULL ? NOWHERE : place;
    }
}

/* ---- all of it ---- */

static void list_up(struct table *table)
{
    const struct snapshot *snapshot = table->snapshot;
    table->up = xcalloc(snapshot->node_count + 1, sizeof *table->up);
    table->left_from = xcalloc(snapshot->node_count + 1, sizeof *table->left_from);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        if (facts->kind == CAU_KIND_MEMBER && facts->member && facts->standby == CAU_STANDBY_NO) {
            table->up[table->up_count++] = snapshot->nodes[i].name;
        }
    }
}

static bool ask_home(struct table *table, const char *cib)
{
    struct node_settle home = {.cib = cib, .scores = true};
    capture_settle(table->scheduler, &home, 1);
    if (table->scheduler->may_leave_home) {
        uint32_t *at = xcalloc(table->snapshot->role_count, sizeof *at);
        locate(table->snapshot, table->snapshot, at);
        add_place(table, at);
    }
    take_answer(table, &(struct question){.from = 0}, &home); /* it is at rest: it stays */
    if (table->move_count > 0) {
        table->places[0].cib = xstrdup(table->moves[0].rest);
        table->scores = home.answer;
        home.answer = NULL;
    }
    node_settle_done(&home);
    return table->move_count > 0;
}

static void table_done(struct table *table)
{
    for (uint32_t i = 0; i < table->place_count; i++) {
        free(table->places[i].at);
        free(table->places[i].cib);
    }
    for (uint32_t i = 0; i < table->move_count; i++) {
        free(table->moves[i].rest);
        free(table->moves[i].restarts);
    }
    free(table->places);
    free(table->moves);
    free(table->order);
    free(table->up);
    free(table->left_from);
    free(table->scores);
}

static bool begin(struct table *table, const char *cib)
{
    list_up(table);
    return table->up_count > 0 && ask_home(table, cib);
}

static char *ask_locations(struct table *table, const char *cib)
{
    struct node_settle untied = {.cib = capture_cib_untied(cib), .scores = true};
    capture_progress(table->scheduler, "where each role may run");
    settle(table, &untied, 1);
    char *scores = untied.answer;
    untied.answer = NULL;
    node_settle_done(&untied);
    return scores;
}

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
        table_ask(table, questions, count);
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
    if (budget >= singles) {
        capture_progress(table->scheduler, "each node as the first to be drained");
        table_ask_each(table, 0, true);
    }
    uint32_t before_run = table->tries;
    follow_run(table);
    uint32_t for_run = table->tries - before_run;
    capture_progress(table->scheduler, "nodes that are out of service together");
    enum table_pairs asked = each_pair                ? PAIRS_AND_RETURNS
                             : needs_all_pairs(table) ? PAIRS_ALL
                                                      : PAIRS_SHARING;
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
    if (begin(&table, cib)) {
        table.limits = capture_find_limits(&snapshot->cib);
        ret->conflicts = ask_within_budget(&table, notes);
    }
    if (table.why == NULL && !table.failed && table.place_count > 0) {
        ret->json = table_json(&table, ret->is_promoted_somewhere);
        ret->scores = ask_locations(&table, cib);
    }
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
    if (begin(&table, cib)) {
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
