/* The core reads and writes only the entries of its arrays that are in use.
 *
 * They share one block, so a sanitizer cannot see an index that is too large. Here each array is
 * moved in front of a page that cannot be accessed, and unused entries of the lists lead there. */
#include "core/run/run.h"
#include "tests/lib/script.h"
#include "tests/lib/unit.h"

#include <sys/mman.h>

#define SPAN   ((size_t)1 << 16) /* a whole number of pages */
#define ARRAYS 7
#define MINUTE ((cau_msec)60000)

static struct script_world world;
static struct puppet *const p = &world.puppet;
static uint8_t *arena; /* for each array, a span that ends with it and a span without access */
static struct cau_core *block; /* where the puppet made the core */

static void *move_to_span(size_t span, const void *from, size_t size)
{
    return memcpy(arena + (2 * span + 1) * SPAN - size, from, size);
}

/* The nodes lie at a fixed place behind the head, and move with it. */
static void move_arrays(void)
{
    size_t count = p->plan.node_count;
    block = p->core;
    struct cau_core *core = move_to_span(0, block, CAU_NODES_AT + count * sizeof(struct cau_node));
    const struct {
        uint64_t *offset;
        size_t size;
    } arrays[ARRAYS - 1] = {{&core->plan_nodes_at, count * sizeof(struct cau_plan_node)},
                            {&core->order_at, count * sizeof(uint32_t)},
                            {&core->heap_at, count * sizeof(uint32_t)},
                            {&core->active_at, count * sizeof(uint32_t)},
                            {&core->pool_at, p->plan.max_updates_total * sizeof(struct cau_row)},
                            {&core->tallied_at, count * sizeof(struct cau_tallied)}};
    for (size_t i = 0; i < COUNT(arrays); i++) {
        void *to = move_to_span(i + 1, (uint8_t *)block + *arrays[i].offset, arrays[i].size);
        *arrays[i].offset = (uintptr_t)to - (uintptr_t)core;
    }
    p->core = core;
}

static void done(void)
{
    p->core = block;
    puppet_done(p);
}

/* Between two steps. Gates stay closed for a node that is back, until the second window. */
static bool spoil_unused_entries(struct puppet *puppet, const struct cau_action *action,
                                 uint8_t *code, cau_msec *delay)
{
    struct cau_core *core = puppet->core;
    uint32_t count = core->plan.node_count;
    for (uint32_t i = 0; i < count; i++) {
        cau_heap(core)[i] = i < core->heap_count ? cau_heap(core)[i] : count;
        cau_active(core)[i] = i < core->active_count ? cau_active(core)[i] : count;
    }
    if (action->kind == CAU_ACT_GATE && action->mode == 1 &&
        puppet->now < puppet->plan.windows[1].opens) {
        *code = CAU_RC_REFUSED;
    }
    (void)delay;
    return true;
}

struct row {
    uint32_t nodes, windows; /* each lasts 10 minutes, one every half hour */
    const char *settings;    /* see tests/unit/core/traces/README.md */
    enum cau_status status;
    enum cau_reason why;
};

/* `event` comes after 100 s, while the first node restarts. */
static void run(const struct row *row, uint8_t event)
{
    char words[200], *rest;
    puppet_default(p, row->nodes);
    p->pull = spoil_unused_entries;
    p->plan.window_count = row->windows;
    for (cau_msec i = 0; i < CAU_WINDOWS_MAX; i++) {
        p->plan.windows[i] =
            (struct cau_window){p->now + 30 * i * MINUTE, p->now + (30 * i + 10) * MINUTE};
    }
    snprintf(words, sizeof words, "%s", row->settings);
    for (char *word = strtok_r(words, " ", &rest); word; word = strtok_r(NULL, " ", &rest)) {
        CU_ASSERT_FATAL(script_set(&world, word));
    }
    puppet_init(p);
    move_arrays();
    puppet_event(p, CAU_EV_START);
    puppet_run(p, p->now + 100000);
    bool aborted = event == CAU_EV_LOST && !puppet_ended(p);
    puppet_event(p, event);
    puppet_run(p, p->now + 600 * MINUTE);
    CU_ASSERT_TRUE(puppet_ended(p));
    CU_ASSERT_EQUAL(cau_deadline(p->core), CAU_NEVER);
    if (p->cluster.status != (aborted ? CAU_STATUS_FAILED : row->status) ||
        p->cluster.why != (aborted ? CAU_WHY_BACKEND_LOST : row->why)) {
        printf("\n%s, event %u: status %u, reason %u\n", row->settings, event, p->cluster.status,
               p->cluster.why);
        CU_FAIL("the run ends otherwise");
    }
    done();
}

/* The old members were upgraded by somebody else before the scans were over [SPEC 5.8]. */
static void announce_for_nobody(void)
{
    puppet_default(p, 3);
    puppet_init(p);
    move_arrays();
    script_set(&world, "all.feature_set=1000");
    puppet_view(p);
    script_set(&world, "all.feature_set=2000");
    puppet_start(p);
    CU_ASSERT(p->cluster.status == CAU_STATUS_SUCCEEDED && p->cluster.notes & CAU_NOTE_FEATURE_SET);
    done();
}

/* All nodes boot at once, and then a successor reads the progress [SPEC 3.3, 4.7]. */
static void take_over_after_an_outage(void)
{
    const uint32_t notes = CAU_NOTE_QUORUM_LOST | CAU_NOTE_TAKEN_OVER;
    puppet_default(p, 3);
    puppet_init(p);
    move_arrays();
    puppet_event(p, CAU_EV_START);
    puppet_run(p, p->now + 5000);
    script_set(&world, "all.boot_id=555");
    puppet_view(p);
    done();
    p->pending_count = 0;
    p->plan.orchestrator.lo++;
    p->plan.takeover = CAU_TAKEOVER_NOW;
    puppet_init(p);
    move_arrays();
    puppet_start(p);
    CU_ASSERT_EQUAL(p->cluster.notes & notes, notes);
    done();
}

#define SUCCEEDS CAU_STATUS_SUCCEEDED, CAU_WHY_NONE
#define PARTIAL  CAU_STATUS_PARTIALLY_FAILED, CAU_WHY_NONE

static void runs_of_each_kind(void)
{
    static const struct row rows[] = {
        {1, 0, "", SUCCEEDS},
        {3, 0, "mode=WhatIf", SUCCEEDS},
        {3, 0, "mode=Recover", SUCCEEDS},
        {3, 0, "warn_after=1s all.roles_promoted=1", SUCCEEDS},
        {3, 0, "min_spare_votes=1", SUCCEEDS},
        {3, 0, "os_rolling_upgrade", SUCCEEDS},
        {3, 0, "os_rolling_upgrade all.feature_set=1000 all.update.brings=2000", SUCCEEDS},
        {3, 0, "all.feature_set=2000 n0.feature_set=1000", PARTIAL},
        {5, 0, "n4.member=0 n4.reachable=0 all.feature_set=1000 n3.feature_set=2000", PARTIAL},
        {3, 0, "n0.service_down=7", CAU_STATUS_FAILED, CAU_WHY_DRAIN_LOST_SERVICE},
        {3, 1, "all.turn_ms=9m", CAU_STATUS_CANCELED, CAU_WHY_NO_WINDOW},
        {3, 3, "gates not_now_limit=2m not_now_windows=1", SUCCEEDS},
        {3, 0, "canary=3 n0.update.id=0", SUCCEEDS},
        {3, 0, "all.mark=ServiceFailed all.mark_service=7", SUCCEEDS},
        {3, 0, "all.mark=Unchecked n2.update.installed n2.update.suspect n2.excluded", SUCCEEDS},
        {3, 0, "all.update.id=0", SUCCEEDS},
    };
    arena = mmap(NULL, 2 * SPAN * ARRAYS, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    CU_ASSERT_FATAL(arena != MAP_FAILED);
    for (size_t i = 0; i < ARRAYS; i++) {
        CU_ASSERT_FATAL(mprotect(arena + 2 * i * SPAN, SPAN, PROT_READ | PROT_WRITE) == 0);
    }
    for (size_t i = 0; i < COUNT(rows); i++) {
        run(&rows[i], CAU_EV_TICK);
        run(&rows[i], CAU_EV_TAKEOVER);
        run(&rows[i], CAU_EV_LOST);
    }
    announce_for_nobody();
    take_over_after_an_outage();
    munmap(arena, 2 * SPAN * ARRAYS);
}

int main(void)
{
    static const struct unit_test tests[] = {{"runs of each kind", runs_of_each_kind}};
    return UNIT_MAIN("core: arrays", tests);
}
