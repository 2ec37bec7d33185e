/* See checker.h. This file has the checker's life cycle and what holds at the end. */
#include "sim/run/checker.h"

#include "core/util/alloc.h"
#include "scenarios/format/plan.h"
#include "sim/run/checker_books.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

void checker_violation(struct sim_checker *c, sim_nsec at, const char *format, ...)
{
    if (c->violations++ > 0) {
        return;
    }
    int used = snprintf(c->first, sizeof c->first, "at %.3f s: ", (double)at / 1e9);
    va_list args;
    va_start(args, format);
    vsnprintf(c->first + used, sizeof c->first - (size_t)used, format, args);
    va_end(args);
}

bool checker_reaches_a_node(const struct sim_checker *c, const struct sim_world *world,
                            bool quorate)
{
    /* Of a partition, only its own site is known to be on its side. */
    const struct scenario_coordinator *who = &c->scenario->coordinators[c->run.holder];
    for (uint32_t n = 0; c->obstacles == c->splits && n < c->scenario->node_count; n++) {
        const struct scenario_node *node = &c->scenario->nodes[n];
        struct sim_node_truth truth;
        sim_world_node(world, n, &truth);
        bool has_way = !truth.isolated && (c->partitions == 0 || node->site == who->site) &&
                       (node->access == NULL || node->access[0] == '\0');
        if (truth.running && (truth.quorate || !quorate) && truth.power == SIM_ON &&
            (who->node == CAU_NO_NODE ? has_way : who->node == n)) {
            return true;
        }
    }
    return false;
}

static void note_sight(struct sim_checker *c, const struct sim_world *world, sim_nsec at)
{
    bool reaches_all = c->obstacles == 0 && !c->lossy &&
                       c->scenario->coordinators[c->run.holder].node == CAU_NO_NODE;
    bool sees =
        c->quorum_lost_at == SIM_NEVER && (reaches_all || checker_reaches_a_node(c, world, true));
    if (!sees || c->sees_since == SIM_NEVER) {
        c->sees_since = sees ? at : SIM_NEVER;
    }
}

struct cau_policy checker_fitted_policy(const struct sim_checker *c)
{
    struct cau_options options = c->scenario->coordinators[c->run.holder].options;
    cau_options_fit_limits(&options, scenario_longest_move(c->scenario));
    return options.policy;
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct sim_checker *c = ctx;
    if (c->claim_count > 0) {
        checker_report_judge(c, world);
    }
    if (c->returned_at != SIM_NEVER) {
        checker_report_returned(c, what->at);
    }
    if (!c->of_another && what->kind == SIM_ACCEPTED) {
        checker_turns_event(c, world, what);
    } else if (!c->of_another && what->kind == SIM_COORDINATOR_ENDED) {
        checker_report_ended(c, world, what);
    }
    checker_nodes_event(c, world, what);
    note_sight(c, world, what->at);
    if (!c->of_another && c->quorum_lost_at != SIM_NEVER) {
        checker_report_outage(c, world, what);
    }
    if (!c->of_another) {
        service_checker_event(c->services, world, what);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct sim_checker *c = ctx;
    struct coordinator_book *book = &c->coordinators[coordinator];
    if (record->type > CAU_REC_NODE_STATUS) {
        return; /* of single updates */
    }
    c->now = checker_time(c, coordinator, record->at);
    checker_nodes_record(c, coordinator, record);
    if (c->of_another) {
        return;
    }
    service_checker_record(c->services, coordinator, record);
    const char *violation = window_book_record(&book->windows, c->scenario, coordinator, record);
    if (violation != NULL) {
        checker_violation(c, c->now, "%s", violation);
    }
    if (record->type == CAU_REC_ACTIVITY_ID_MAP) {
        checker_turns_begin(c, coordinator, record);
    } else if (book->mapped && coordinator == c->run.holder) {
        checker_turns_record(c, record);
        checker_report_record(c, record);
    }
}

/* The next `count` elements of a block; `block` is NULL while only its size is wanted. */
static void *carve(char *block, size_t *used, size_t count, size_t size)
{
    size_t at = *used;
    *used += (count * size + 7) & ~(size_t)7;
    return block != NULL ? block + at : NULL;
}

/* Points `c` at the arrays in `block`, and returns the size of that. */
static size_t lay_out(struct sim_checker *c, char *block)
{
    size_t nodes = c->scenario->node_count, coordinators = c->scenario->coordinator_count;
    size_t used = sizeof *c;
    c->watch = (struct sim_watch){.ctx = block, .event = on_event, .record = on_record};
    c->nodes = carve(block, &used, nodes, sizeof *c->nodes);
    c->turns = carve(block, &used, nodes, sizeof *c->turns);
    c->claims = carve(block, &used, nodes, sizeof *c->claims);
    c->coordinators = carve(block, &used, coordinators, sizeof *c->coordinators);
    c->results = carve(block, &used, coordinators * nodes, sizeof *c->results);
    c->copy = carve(block, &used, nodes, sizeof *c->copy);
    c->out = carve(block, &used, nodes, sizeof *c->out);
    for (size_t i = 0; i < coordinators; i++) {
        bool any = c->scenario->coordinators[i].options.window_count > 0;
        void *list = carve(block, &used, any ? CAU_WINDOWS_MAX : 0, sizeof(struct cau_window));
        if (block != NULL) {
            c->coordinators[i].windows.list = list;
        }
    }
    return used;
}

static size_t block_size(const struct scenario *scenario)
{
    struct sim_checker dummy = {.scenario = scenario};
    return lay_out(&dummy, NULL);
}

struct sim_checker *sim_checker_new(const struct scenario *scenario)
{
    struct sim_checker *c = xcalloc(1, block_size(scenario));
    c->scenario = scenario;
    lay_out(c, (char *)c);
    c->last_loss = c->last_accident = c->last_heal = c->last_obstacle = LONG_AGO;
    c->quorum_lost_at = c->visible_at = c->returned_at = c->held_at = SIM_NEVER;
    c->lossy = scenario->message_loss > 0;
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        c->lossy |= scenario->nodes[n].access != NULL && scenario->nodes[n].access[0] != '\0';
        c->nodes[n].up_at = c->nodes[n].installed_at = c->nodes[n].stack_stopped_at = LONG_AGO;
        c->nodes[n].stack_started_at = LONG_AGO;
    }
    for (uint32_t i = 0; i < scenario->link_count; i++) {
        sim_nsec more = MESSAGES * scenario->links[i].latency;
        c->slowed_by = more > c->slowed_by ? more : c->slowed_by;
    }
    c->under_way = UNDER_WAY + c->slowed_by;
    c->services = service_checker_new(c);
    c->reboot_timeout = SIM_NEVER;
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        c->coordinators[i].stopped_at = c->coordinators[i].outage_at = SIM_NEVER;
        cau_msec limit = policy_of(c, i)->reboot_timeout_ms;
        if (limit < c->reboot_timeout / 1000000) {
            c->reboot_timeout = limit * 1000000;
        }
        for (uint32_t n = 0; n < scenario->node_count; n++) {
            result_of(c, i, n)->storage.since = CAU_NEVER;
        }
    }
    return c;
}

struct sim_checker *sim_checker_copy(const struct sim_checker *from)
{
    struct sim_checker *c = xmemdup(from, 1, block_size(from->scenario));
    lay_out(c, (char *)c);
    c->services = service_checker_copy(from->services, c);
    return c;
}

void sim_checker_free(struct sim_checker *c)
{
    if (c != NULL) {
        service_checker_free(c->services);
    }
    free(c);
}

const struct sim_watch *sim_checker_watch(struct sim_checker *c)
{
    return &c->watch;
}

void sim_checker_of_another(struct sim_checker *c)
{
    c->of_another = true;
}

/* The coordinator that had this run last, or CAU_NO_NODE. */
static uint32_t last_of_run(const struct sim_checker *c, const struct sim_outcome *outcome,
                            struct cau_guid run)
{
    uint32_t last = CAU_NO_NODE;
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        const struct coordinator_book *book = &c->coordinators[i];
        if (!book->mapped || !cau_guid_equal(book->run, run)) {
            continue;
        }
        if (last == CAU_NO_NODE || book->epoch > c->coordinators[last].epoch ||
            (book->epoch == c->coordinators[last].epoch && outcome->coordinators[last].died)) {
            last = i;
        }
    }
    return last;
}

/* L2: whoever finishes the run that suspended a node reports that it is left so. */
static void check_left(struct sim_checker *c, const struct sim_outcome *outcome, uint32_t node)
{
    uint32_t last = last_of_run(c, outcome, c->nodes[node].suspended_in);
    if (last == CAU_NO_NODE || !outcome->coordinators[last].ended ||
        result_of(c, last, node)->left_suspended) {
        return;
    }
    /* The records that a journal's replay makes are not seen here. */
    if (!c->scenario->coordinators[last].resumes || result_of(c, last, node)->count > 0) {
        checker_violation(c, outcome->end, "L2: %s is still suspended and no report says so",
                          node_name(c, node));
    }
}

/* L3: one result per node and run. */
static void check_counts(struct sim_checker *c, sim_nsec at, uint32_t coordinator)
{
    const struct coordinator_book *book = &c->coordinators[coordinator];
    const struct scenario_coordinator *who = &c->scenario->coordinators[coordinator];
    if (who->resumes) {
        return;
    }
    if (book->cluster_results != 1) {
        checker_violation(c, at, "L3: %u cluster results", book->cluster_results);
    }
    for (uint32_t n = 0;
         book->mapped && !who->options.force_recovery && n < c->scenario->node_count; n++) {
        if (result_of(c, coordinator, n)->count != 1) {
            checker_violation(c, at, "L3: %s has %u results", node_name(c, n),
                              result_of(c, coordinator, n)->count);
        }
    }
}

void sim_checker_end(struct sim_checker *c, const struct sim_outcome *outcome)
{
    if (outcome->did_not_end && !sim_paused(outcome)) {
        checker_violation(c, outcome->end, "L1: the run did not end");
    }
    for (uint32_t i = 0; i < c->scenario->coordinator_count; i++) {
        if (outcome->coordinators[i].ended) {
            check_counts(c, outcome->end, i);
        }
    }
    for (uint32_t n = 0; n < c->scenario->node_count; n++) {
        if (c->nodes[n].suspended) {
            check_left(c, outcome, n);
        }
    }
    if (!c->of_another) {
        checker_turns_end(c, outcome);
        checker_report_end(c, outcome);
    }
}

uint32_t sim_checker_violations(const struct sim_checker *c)
{
    return c->violations;
}

const char *sim_checker_first(const struct sim_checker *c)
{
    return c->first;
}

bool sim_checker_saw_two(const struct sim_checker *c)
{
    return c->saw_two;
}
