/* The table of the scheduler's answers: see placement_table.h. */
#include "real-backend/capture/placement_table.h"
#include "real-backend/capture/incidents.h"

#include "core/util/strv.h"
#include "real-backend/capture/cib.h"
#include "real-backend/capture/roles.h"
#include "real-backend/coordinator/snapshot_xml.h"

#include <stdlib.h>
#include <string.h>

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

/* Asks about a CIB that is no question of the table. */
static void settle(struct table *table, struct node_settle *one, bool is_failback)
{
    struct capture_task task = {.result = {.cib = one->cib, .scores = one->scores},
                                .is_failback = is_failback};
    capture_queue_wait(&table->queue, &task);
    *one = task.result;
}

/* ---- questions ---- */

/* A question that is in the queue, or whose answer is not yet in the table. */
struct pending {
    struct capture_task task; /* first, so that it converts to this */
    const struct table *table;
    struct question question;
    struct pending *next;
};

/* Returns the malloc'd CIB with the question's nodes in standby. Where a primary leaves, the scores
 * are those that its successor is chosen by: an agent that elects late sets them only then. */
static char *make_question_cib(const struct capture_task *task)
{
    const struct pending *pending = (const struct pending *)task;
    const struct table *table = pending->table;
    const struct question *question = &pending->question;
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

/* Returns the link to the pending question, or else the end of the list. Equal places can have
 * different CIBs. A question in advance must therefore point to the same CIB, so that the table
 * does not depend on which questions were asked early. */
static struct pending **find_pending(struct table *table, const struct question *question,
                                     bool in_advance)
{
    struct pending **link = &table->pending;
    for (; *link != NULL; link = &(*link)->next) {
        const struct question *other = &(*link)->question;
        if ((*link)->task.in_advance == in_advance &&
            same(question, other->from, other->out, other->out_count) &&
            (!in_advance || other->cib == question->cib)) {
            break;
        }
    }
    return link;
}

static void submit(struct table *table, const struct question *question, bool in_advance)
{
    if (question->cib == NULL || table_find(table, question) != NULL ||
        *find_pending(table, question, false) != NULL) {
        return;
    }
    struct pending **link = find_pending(table, question, true);
    if (*link == NULL) {
        *link = xmalloc(sizeof **link);
        **link = (struct pending){
            .task = {.make_cib = make_question_cib}, .table = table, .question = *question};
        capture_queue_add(&table->queue, &(*link)->task);
    }
    (*link)->task.in_advance = in_advance;
}

/* Waits for a submitted question, and enters its answer. */
static void collect(struct table *table, const struct question *question)
{
    struct pending **link = find_pending(table, question, false);
    CAU_OWNED struct pending *pending = *link;
    if (pending == NULL) {
        return;
    }
    *link = pending->next;
    capture_queue_wait(&table->queue, &pending->task);
    table->tries++;
    take_answer(table, question, &pending->task.result);
    node_settle_done(&pending->task.result);
}

struct question table_leaves(const struct table *table, uint32_t place, uint32_t member)
{
    return (struct question){table->places[place].cib, place, {member, member}, 1};
}

struct question table_returns(const struct table *table, const struct question *question)
{
    const struct move *move = table_find(table, question);
    uint32_t stays = question->out[1];
    return move == NULL
               ? (struct question){.from = NOWHERE}
               : (struct question){move->rest, move->to, {stays, stays}, question->out_count - 1};
}

void table_ask(struct table *table, const struct question *questions, uint32_t count, bool back)
{
    CAU_OWNED struct question *returns = xcalloc(count, sizeof *returns);
    for (uint32_t i = 0; i < count; i++) {
        submit(table, &questions[i], false);
    }
    for (uint32_t i = 0; i < count; i++) {
        collect(table, &questions[i]);
        if (back) {
            returns[i] = table_returns(table, &questions[i]);
            submit(table, &returns[i], false);
        }
    }
    for (uint32_t i = 0; back && i < count; i++) {
        collect(table, &returns[i]);
    }
}

void table_ask_in_advance(struct table *table, const struct question *question)
{
    if (table->scheduler->asks_in_advance) {
        submit(table, question, true);
    }
}

void table_ask_each(struct table *table, uint32_t place, bool back)
{
    CAU_OWNED struct question *questions = xcalloc(table->up_count, sizeof *questions);
    table->places[place].done = true;
    for (uint32_t i = 0; i < table->up_count; i++) {
        questions[i] = table_leaves(table, place, i);
    }
    table_ask(table, questions, table->up_count, back);
}

/* ---- failback ---- */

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
    if (table->scheduler->cluster != NULL) {
        return NULL;
    }
    settle(table, drawn, true);
    uint32_t *at = where(table, drawn);
    if (at != NULL && is_plain_failback(table, table->places[from].at, at, node, roles)) {
        return at;
    }
    free(at);
    node_settle_done(drawn);
    drawn->cib = cib;
    return NULL;
}

uint32_t table_fail_back(struct table *table, uint32_t from, const char *cib, uint32_t node,
                         const char *roles)
{
    const struct snapshot *snapshot = table->snapshot;
    for (uint32_t i = 0; i < table->move_count; i++) {
        if (table->moves[i].from == from && table->moves[i].failback == node) {
            return table->moves[i].to;
        }
    }
    CAU_OWNED char *drawn_cib =
        capture_cib_drawn(cib, &snapshot->services, roles, snapshot->nodes[node].name);
    struct node_settle drawn = {.cib = drawn_cib};
    table->tries++;
    struct move move = {.from = from, .to = NOWHERE, .failback = node};
    uint32_t *at = try_plain_failback(table, from, &drawn, node, roles);
    bool stays = at != NULL;
    if (!stays) {
        settle(table, &drawn, false);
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
    table_ask(table, &alone, 1, false);
    const struct move *after = table_find(table, &alone);
    if (after != NULL && table->places[after->to].cib == NULL) {
        table->places[after->to].cib = xstrdup(after->rest);
    }
    return after == NULL ? NOWHERE : after->to;
}

/* ---- the table ---- */

static void list_up(struct table *table)
{
    const struct snapshot *snapshot = table->snapshot;
    table->up = xcalloc(snapshot->node_count + 1, sizeof *table->up);
    table->left_from = xcalloc(snapshot->node_count + 1, sizeof *table->left_from);
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct cau_node_facts *facts = &snapshot->nodes[i].facts;
        bool returns =
            table->scheduler->may_leave_home && capture_is_left_drained(&snapshot->nodes[i]);
        if (facts->kind == CAU_KIND_MEMBER && facts->member &&
            (facts->standby == CAU_STANDBY_NO || returns)) {
            table->up[table->up_count++] = snapshot->nodes[i].name;
        }
    }
}

static bool ask_home(struct table *table, const char *cib)
{
    struct node_settle home = {.cib = cib, .scores = true};
    settle(table, &home, false);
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

void table_done(struct table *table)
{
    while (table->pending != NULL) {
        CAU_OWNED struct pending *unused = table->pending;
        table->pending = unused->next;
        capture_queue_cancel(&table->queue, &unused->task);
    }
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

bool table_begin(struct table *table, const char *cib)
{
    table->queue.scheduler = table->scheduler;
    list_up(table);
    return table->up_count > 0 && ask_home(table, cib);
}
