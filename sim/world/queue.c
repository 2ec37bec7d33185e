/* The queue of notes: a binary heap, each note knowing its place, so that one can be taken
 * back or put elsewhere. One written order for ties: time, kind, node, sequence. All of it stands
 * in the heap itself. The earliest few wait in a sorted list in front of the heap, which spares
 * most messages the way through it.
 *
 * A coordinator's own notes are half of all, and set anew all the time. There is one of each kind,
 * so they lie in a table, and the first of them is looked for. They come last of what is due at the
 * same time. */
#include "sim/world/truth.h"

#include <assert.h>
#include <sys/param.h>

#define SEQ_BITS   43
#define KIND_SHIFT (SEQ_BITS + 16)
#define IN_FRONT   (NONE - 1) /* a note's place */

_Static_assert(TIMER_KINDS <= 32 && CAU_NODES_MAX <= UINT16_MAX, "a rank has room for them");

static uint64_t next_rank(struct sim_world *w, unsigned kind, uint32_t node)
{
    uint64_t place = node == CAU_NO_NODE ? UINT16_MAX : node;

    assert(w->note_seq >> SEQ_BITS == 0);
    return (uint64_t)kind << KIND_SHIFT | place << SEQ_BITS | ++w->note_seq;
}

/* Without a branch: on a way through the heap nobody can guess what it says. */
static bool before(struct queued x, struct queued y)
{
    return (x.at < y.at) | ((x.at == y.at) & (x.rank < y.rank));
}

/* Where the heap's tables lie: found once for all the steps of a way through it. */
struct places {
    struct queued *heap;
    struct note *notes;
};

static struct places places(const struct sim_world *w)
{
    return (struct places){heap(w), notes(w)};
}

static void set(struct places in, uint32_t place, struct queued what)
{
    in.heap[place] = what;
    in.notes[what.note].place = place;
}

/* Puts it at `place`, or as far above it as it belongs. */
static inline void rise(struct places in, uint32_t place, struct queued what)
{
    while (place > 0) {
        uint32_t up = (place - 1) / 2;

        if (!before(what, in.heap[up])) {
            break;
        }
        set(in, place, in.heap[up]);
        place = up;
    }
    set(in, place, what);
}

/* Fills the gap at `place` with it: what is below moves up into the gap as far as there is any, and
 * from there it rises. Mostly it was the last one, and belongs far down. */
static void fill(struct sim_world *w, uint32_t place, struct queued what)
{
    const struct places in = places(w);
    const uint32_t count = w->note_count;

    for (uint32_t down; (down = 2 * place + 1) < count; place = down) {
        down += down + 1 < count && before(in.heap[down + 1], in.heap[down]);
        set(in, place, in.heap[down]);
    }
    rise(in, place, what);
}

/* The earliest, or one that is never due. */
static const struct queued *first_of(const struct sim_world *w)
{
    return &w->front[w->front_count];
}

static void leave_heap(struct sim_world *w, uint32_t place)
{
    if (place < --w->note_count) {
        fill(w, place, heap(w)[w->note_count]);
    }
}

static inline void enter_front(struct sim_world *w, struct queued what)
{
    uint32_t place = ++w->front_count;

    for (; before(w->front[place - 1], what); place--) {
        w->front[place] = w->front[place - 1];
    }
    w->front[place] = what;
    notes(w)[what.note].place = IN_FRONT;
}

static void leave_front(struct sim_world *w, uint32_t note)
{
    uint32_t last = w->front_count--, place = last;

    while (w->front[place].note != note) {
        place--;
    }
    for (; place < last; place++) {
        w->front[place] = w->front[place + 1];
    }
}

static void enqueue(struct sim_world *w, sim_nsec at, uint64_t rank, uint32_t note)
{
    struct queued what = {at, rank, note};

    if (w->note_count == 0 || before(what, *heap(w))) {
        enter_front(w, what);
        if (w->front_count < FRONT) {
            return;
        }
        what = w->front[1];
        leave_front(w, what.note);
    }
    rise(places(w), w->note_count++, what);
}

static void dequeue(struct sim_world *w, uint32_t note)
{
    uint32_t place = notes(w)[note].place;

    if (place != IN_FRONT) {
        leave_heap(w, place);
        return;
    }
    leave_front(w, note);
    if (w->front_count == 0 && w->note_count > 0) {
        enter_front(w, *heap(w));
        leave_heap(w, 0);
    }
}

void sim_timer_release(struct sim_world *w, uint32_t note)
{
    dequeue(w, note);
    notes(w)[note].place = NONE;
    notes(w)[note].subject = w->note_free;
    w->note_free = note;
}

uint32_t sim_timer_put(struct sim_world *w, sim_nsec at, enum timer_kind kind, uint32_t subject,
                       uint32_t node, uint64_t arg)
{
    uint32_t handle = w->note_free;

    if (at == SIM_NEVER) {
        return NONE;
    }
    assert(at >= w->now);
    if (handle != NONE) {
        w->note_free = notes(w)[handle].subject;
    } else {
        handle = w->notes_used++;
    }
    assert(handle < w->note_capacity && "every owner of notes has room for its own");
    notes(w)[handle] =
        (struct note){.arg = arg, .subject = subject, .node = node, .kind = (uint8_t)kind};
    enqueue(w, at, next_rank(w, kind, node), handle);
    return handle;
}

sim_nsec sim_timer_due(const struct sim_world *w, uint32_t handle)
{
    const struct queued *entry = first_of(w);

    if (notes(w)[handle].place != IN_FRONT) {
        return heap(w)[notes(w)[handle].place].at;
    }
    while (entry->note != handle) {
        entry--;
    }
    return entry->at;
}

void sim_timer_move(struct sim_world *w, uint32_t handle, sim_nsec at)
{
    const struct note *n = &notes(w)[handle];

    assert(at >= w->now);
    dequeue(w, handle);
    enqueue(w, at, next_rank(w, n->kind, n->node), handle);
}

/* ---- of coordinators ---- */

static struct due *due_of(const struct sim_world *w, uint32_t coordinator, enum timer_kind kind)
{
    return &coords(w)[coordinator].due[kind - TIMER_LOOK];
}

static inline void find_due(struct sim_world *w)
{
    _Static_assert(TIMER_KINDS - TIMER_LOOK == 4, "all kinds are compared");
    const struct coord *c = coords(w), *end = c + w->scenario->coordinator_count;
    sim_nsec first = SIM_NEVER;

    for (; c < end; c++) {
        first = MIN(first, MIN(MIN(c->due[0].at, c->due[1].at), MIN(c->due[2].at, c->due[3].at)));
    }
    w->due = first;
}

void sim_due_set(struct sim_world *w, uint32_t coordinator, enum timer_kind kind, sim_nsec at)
{
    struct due *due = due_of(w, coordinator, kind);
    sim_nsec was = due->at;

    assert(at >= w->now);
    *due = (struct due){.at = at, .rank = next_rank(w, kind, CAU_NO_NODE)};
    if (at <= w->due) {
        w->due = at;
    } else if (was == w->due) {
        find_due(w);
    }
}

/* The rank of the coordinator's first note that is due at `at`, or UINT64_MAX. */
static uint64_t first_rank(const struct coord *c, sim_nsec at)
{
    for (unsigned i = 0; i < TIMER_KINDS - TIMER_LOOK; i++) { /* in the order of their ranks */
        if (c->due[i].at == at) {
            return c->due[i].rank;
        }
    }
    return UINT64_MAX;
}

static void take_due(struct sim_world *w, struct note *ret)
{
    uint64_t first = UINT64_MAX;
    uint32_t coordinator = 0;

    for (uint32_t c = 0; c < w->scenario->coordinator_count; c++) {
        uint64_t rank = first_rank(&coords(w)[c], w->due);

        if (rank < first) {
            first = rank;
            coordinator = c;
        }
    }
    assert(first != UINT64_MAX);
    *ret = (struct note){
        .subject = coordinator, .node = CAU_NO_NODE, .kind = (uint8_t)(first >> KIND_SHIFT)};
    due_of(w, coordinator, ret->kind)->at = SIM_NEVER;
    find_due(w);
}

sim_nsec sim_world_next(const struct sim_world *w)
{
    const struct queued *first = first_of(w);

    return first->at < w->due ? first->at : w->due;
}

bool sim_timer_take(struct sim_world *w, sim_nsec now, sim_nsec *ret_at, struct note *ret)
{
    const struct queued *first = first_of(w);

    *ret_at = sim_world_next(w);
    if (*ret_at > now || *ret_at == SIM_NEVER) {
        return false;
    }
    if (first->at > *ret_at) {
        take_due(w, ret);
        return true;
    }
    *ret = notes(w)[first->note];
    sim_timer_release(w, first->note);
    return true;
}
