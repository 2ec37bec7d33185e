/* Who is in whose membership, and who has quorum.
 *
 * Corosync follows the connectivity of the nodes with delay. Whenever its membership protocol runs
 * (a loss was noticed, somebody left or came), it gathers whoever answers at that moment, as Totem
 * does: so one function, sim_settle(), makes the partitions anew from the truth, and everything
 * that depends on quorum follows from there. Those whose stack came or went have moved; while no
 * way between nodes has changed, all others stay where they are. */
#include "sim/world/truth.h"

bool sim_ring_broken(const struct sim_world *w, uint32_t node)
{
    uint32_t all = w->scenario->node_count, part = sim_part(w, node);

    if (!w->ways_moved && !sim_set_any(moved(w), all)) {
        return false;
    }
    for (uint32_t n = 0; n < all; n++) {
        if (sim_part(w, n) != part || (n == node && nodes(w)[n].running)) {
            continue;
        }
        if (!nodes(w)[n].running || !sim_connected(w, node, n) || nodes(w)[node].isolated) {
            return true;
        }
    }
    return false;
}

void sim_settle_in(struct sim_world *w, sim_nsec delay)
{
    w->roles_dirty |= sim_is_patroni(w); /* its timeouts run from the change itself */
    /* At once: one note serves all changes of this moment. */
    if (delay == 0) {
        if (w->timer_settle_soon == NONE) {
            w->timer_settle_soon = sim_timer_put(w, w->now, TIMER_SETTLE, NONE, CAU_NO_NODE, 1);
        }
        return;
    }
    sim_timer_put(w, sim_later(w->now, delay), TIMER_SETTLE, NONE, CAU_NO_NODE, 0);
}

/* ---- partitions ---- */

static uint32_t part_new(struct sim_world *w)
{
    uint32_t part = w->part_free;

    if (part == NONE) {
        part = w->part_count++;
    } else {
        w->part_free = parts(w)[part].next;
    }
    parts(w)[part] = (struct part){.first = NONE, .copy = NONE, .speaker = NONE, .next = NONE};
    return part;
}

static void part_drop(struct sim_world *w, uint32_t part)
{
    sim_store_drop(w, parts(w)[part].copy);
    for (uint32_t s = 0; s < w->scenario->site_count; s++) {
        if (homes(w)[s] == part) {
            homes(w)[s] = NONE;
        }
    }
    parts(w)[part] = (struct part){.first = NONE, .copy = NONE, .next = w->part_free};
    w->part_free = part;
}

/* One settling. */
struct settling {
    uint32_t *from, *to;   /* partitions of those that have moved: before, afterwards */
    uint32_t *lead, *size; /* per node, the first one of those it is with, and how many they are */
    uint32_t *members;     /* of one partition */
    uint32_t *by_site;
    uint32_t *order; /* partitions that must be told, by their first members */
    uint32_t count;
    bool witness; /* it has a say */
};

static struct settling settling(const struct sim_world *w)
{
    size_t n = w->scenario->node_count;
    uint32_t *s = scratch(w);

    return (struct settling){.from = s,
                             .to = s + n,
                             .lead = s + 2 * n,
                             .size = s + 3 * n,
                             .members = s + 4 * n,
                             .order = s + 5 * n,
                             .by_site = s + 6 * n,
                             .witness = w->scenario->quorum.device != CAU_QUORUM_DEVICE_NONE};
}

/* ---- where each one goes ---- */

/* Per node the first one of those that it is together with, and how many they are. */
static void group(const struct sim_world *w, struct settling *s)
{
    const struct scenario *sc = w->scenario;

    for (uint32_t i = 0; i < sc->site_count; i++) {
        s->by_site[i] = NONE;
    }
    for (uint32_t n = 0; n < sc->node_count; n++) {
        uint32_t *first = &s->by_site[sites(w)[sc->nodes[n].site]];

        s->size[n] = 0;
        s->lead[n] = NONE;
        if (!nodes(w)[n].running) {
            continue;
        }
        if (nodes(w)[n].isolated) {
            s->lead[n] = n;
        } else if (*first == NONE) {
            s->lead[n] = *first = n;
        } else {
            s->lead[n] = *first;
        }
        s->size[s->lead[n]]++;
    }
}

/* All nodes, as they are connected now: a partition stays the same if no member came or went. */
static void regroup(struct sim_world *w, struct settling *s)
{
    const struct scenario *sc = w->scenario;
    uint32_t *is_new = s->members;

    sim_set_fill(moved(w), sc->node_count);
    group(w, s);
    for (uint32_t n = 0; n < sc->node_count; n++) {
        uint32_t lead = s->lead[n], part = sim_part(w, n); /* the lead comes first */

        if (lead == n) {
            is_new[n] = part == NONE || parts(w)[part].size != s->size[n];
        } else if (lead != NONE) {
            is_new[lead] |= part != sim_part(w, lead);
        }
    }
    for (uint32_t i = 0; i < sc->site_count; i++) {
        homes(w)[i] = NONE;
    }
    for (uint32_t n = 0; n < sc->node_count; n++) {
        uint32_t lead = s->lead[n];

        s->to[n] = lead == NONE ? NONE : lead != n ? s->to[lead] : part_of(w)[n];
        if (lead == n && is_new[n]) {
            s->to[n] = part_new(w);
        }
        if (lead == n && !nodes(w)[n].isolated) {
            homes(w)[sites(w)[sc->nodes[n].site]] = s->to[n];
        }
    }
}

/* Only those that came or went. */
static void follow(struct sim_world *w, struct settling *s)
{
    const struct scenario *sc = w->scenario;

    for (uint32_t n = 0; (n = sim_set_next(moved(w), sc->node_count, n)) < sc->node_count; n++) {
        uint32_t *home = &homes(w)[sites(w)[sc->nodes[n].site]];

        if (!nodes(w)[n].running) {
            s->to[n] = NONE;
        } else if (nodes(w)[n].isolated) {
            s->to[n] = part_new(w);
        } else {
            s->to[n] = *home = *home == NONE ? part_new(w) : *home;
        }
    }
}

/* ---- going there ---- */

static void begin_change(struct sim_world *w, uint32_t part)
{
    struct part *p = &parts(w)[part];

    if (p->changed) {
        return;
    }
    p->changed = true;
    p->was = p->stay = p->size;
    p->speaker = NONE;
}

/* The node's copy of the store may be another one now, or no longer readable. */
static void touch_mark(struct sim_world *w, uint32_t node)
{
    for (uint32_t c = 0; c < w->scenario->coordinator_count; c++) {
        sim_set_add(unmarked(w) + c * w->node_words, node);
    }
}

static void move(struct sim_world *w, struct settling *s, uint32_t node)
{
    struct node *n = &nodes(w)[node];
    uint32_t out_of = part_of(w)[node], into = s->to[node];

    sim_quorum_catch_up(w, node);
    s->from[node] = sim_part(w, node);
    if (out_of == into && !n->fresh) {
        return;
    }
    if (s->from[node] != NONE && into == NONE) {
        n->copy = sim_store_take(w, parts(w)[out_of].copy);
    }
    part_of(w)[node] = into;
    if (out_of != NONE) {
        begin_change(w, out_of);
        parts(w)[out_of].size--;
        parts(w)[out_of].stay--;
        parts(w)[out_of].votes -= quorum(w)[node].votes;
    }
    if (into != NONE) {
        begin_change(w, into);
        parts(w)[into].size++;
        parts(w)[into].votes += quorum(w)[node].votes;
        if (node < parts(w)[into].first) {
            parts(w)[into].first = node;
        }
    }
    sim_touch(w, node);
    touch_mark(w, node);
    for (uint32_t c = 0; c < w->scenario->coordinator_count; c++) {
        if (coords(w)[c].observer[0] == node) {
            sim_touch_all(w);
        }
    }
}

/* One replica of the store wins where nodes have come together: the highest version, on a tie the
 * one of the smaller partition. What all those knew who are gone, they have taken with them. */
static void merge(struct sim_world *w, const struct settling *s, uint32_t part)
{
    struct part *p = &parts(w)[part];
    uint32_t all = w->scenario->node_count, best_size = p->was;
    uint32_t best = p->stay > 0 ? p->copy : NONE;
    bool differ = false;

    for (uint32_t n = p->first; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        uint32_t came = s->from[n], copy, size;

        if (s->to[n] != part || came == part) {
            continue;
        }
        copy = came == NONE ? nodes(w)[n].copy : parts(w)[came].copy;
        size = came == NONE ? 0 : parts(w)[came].was;
        differ |= best != NONE && replicas(w)[copy].mark != replicas(w)[best].mark;
        if (best == NONE || replicas(w)[copy].version > replicas(w)[best].version ||
            (replicas(w)[copy].version == replicas(w)[best].version && size < best_size)) {
            best = copy;
            best_size = size;
        }
    }
    if (differ) {
        sim_touch_marks(w);
    }
    best = sim_store_take(w, best);
    sim_store_drop(w, p->copy);
    p->copy = best;
    for (uint32_t n = p->first; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        if (s->to[n] == part && s->from[n] == NONE) {
            sim_store_drop(w, nodes(w)[n].copy);
            nodes(w)[n].copy = NONE;
        }
    }
}

/* The first one that is still there; nobody who has come is lower than `first`. */
static void find_first(struct sim_world *w, uint32_t part)
{
    struct part *p = &parts(w)[part];

    while (p->size > 0 && part_of(w)[p->first] != part) {
        p->first++;
    }
}

/* Partitions in the order of their first members. */
static void put_in_order(struct sim_world *w, struct settling *s)
{
    for (uint32_t i = 0; i < w->part_count; i++) {
        uint32_t at = s->count;

        if (parts(w)[i].size == 0 || (!parts(w)[i].changed && !s->witness)) {
            continue;
        }
        find_first(w, i);
        for (; at > 0 && parts(w)[s->order[at - 1]].first > parts(w)[i].first; at--) {
            s->order[at] = s->order[at - 1];
        }
        s->order[at] = i;
        s->count++;
    }
}

/* The witness answers the new partitions. */
static void ask_witness(struct sim_world *w)
{
    const struct scenario *sc = w->scenario;
    const struct node *all = nodes(w);
    const struct part *partitions = parts(w);
    const uint32_t *in = part_of(w), *site = sites(w);
    const bool up = w->witness_up, anywhere = sc->witness_site == CAU_NO_NODE;
    struct cau_quorum_witness *v = witness(w);

    for (uint32_t n = 0, count = sc->node_count; n < count; n++, v++) {
        bool route = anywhere || site[sc->witness_site] == site[sc->nodes[n].site];
        bool reaches = up && route && !all[n].isolated && all[n].running;
        uint32_t part = in[n];

        v->partition = part == NONE ? CAU_QUORUM_NONE : partitions[part].first;
        v->asks = part != NONE && (partitions[part].changed || !v->reaches);
        v->reaches = reaches;
    }
    switch (sc->quorum.device) {
    case CAU_QUORUM_DEVICE_NONE:
        break;
    case CAU_QUORUM_DEVICE_FFSPLIT:
        cau_quorum_qnetd_ffsplit(witness(w), sc->node_count);
        break;
    case CAU_QUORUM_DEVICE_LMS:
        cau_quorum_qnetd_lms(witness(w), sc->node_count);
        break;
    case CAU_QUORUM_DEVICE_ARBITRATION:
        cau_quorum_arbitrate(quorum(w), witness(w), sc->node_count);
        break;
    }
}

static uint32_t list_members(const struct sim_world *w, const struct settling *s, uint32_t part)
{
    uint32_t count = 0;

    for (uint32_t n = parts(w)[part].first; count < parts(w)[part].size; n++) {
        if (part_of(w)[n] == part) {
            s->members[count++] = n;
        }
    }
    return count;
}

/* The usual change, which need not visit the members that stay. False if it is not that one. */
static bool update_majority(struct sim_world *w, struct settling *s, uint32_t part)
{
    struct part *p = &parts(w)[part];
    const struct cau_majority after = {.size = p->size, .lead = p->first, .votes = p->votes};
    uint32_t all = w->scenario->node_count, count = 0;

    if (!p->unanimous || p->stay == 0) {
        return false;
    }
    for (uint32_t n = 0; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        if (s->to[n] == part && s->from[n] != part) {
            s->members[count++] = n;
        }
    }
    return cau_majority_update(&w->rules, quorum(w), &p->majority, after, s->members, count);
}

/* Its members learn of those who came and of those who are gone. */
static void tell_members(struct sim_world *w, struct settling *s, uint32_t part)
{
    uint32_t all = w->scenario->node_count, left_count = 0, first = parts(w)[part].first;
    uint32_t before = sim_set_has(moved(w), first) ? s->from[first] : part; /* the first one's */
    uint8_t *vote = votes(w) + all;
    uint32_t count = list_members(w, s, part);

    for (uint32_t i = 0; parts(w)[part].unanimous && i < count; i++) {
        if (!sim_set_has(moved(w), s->members[i])) {
            sim_quorum_catch_up(w, s->members[i]);
        }
    }
    for (uint32_t i = 0; s->witness && i < count; i++) {
        votes(w)[s->members[i]] = vote[i] = witness(w)[s->members[i]].vote;
    }
    for (uint32_t n = 0; before != NONE && (n = sim_set_next(moved(w), all, n)) < all; n++) {
        if (nodes(w)[n].leaving && s->from[n] == before) {
            left(w)[left_count++] = n;
        }
    }
    cau_quorum_change(&w->rules, quorum(w), s->members, count, left(w), left_count,
                      s->witness ? vote : NULL, sim_core_time(w));
    parts(w)[part].unanimous = !s->witness && cau_majority_begin(&w->rules, quorum(w), s->members,
                                                                 count, &parts(w)[part].majority);
}

/* The membership is the old one, but the witness may have changed its mind. */
static void tell_of_witness(struct sim_world *w, struct settling *s, uint32_t part)
{
    uint8_t *vote = votes(w) + w->scenario->node_count;
    uint32_t count = list_members(w, s, part);
    bool changed = false;

    for (uint32_t i = 0; i < count; i++) {
        vote[i] = witness(w)[s->members[i]].vote;
        changed |= votes(w)[s->members[i]] != vote[i];
        votes(w)[s->members[i]] = vote[i];
    }
    if (changed) {
        cau_quorum_vote(&w->rules, quorum(w), s->members, count, vote);
    }
}

static void tell(struct sim_world *w, struct settling *s, uint32_t part)
{
    if (!parts(w)[part].changed) {
        tell_of_witness(w, s, part);
        return;
    }
    parts(w)[part].stays_quorate = update_majority(w, s, part);
    if (!parts(w)[part].stays_quorate) {
        tell_members(w, s, part);
    }
    merge(w, s, part);
    parts(w)[part].ring = ++w->ring_seq;
}

/* Those that are gone are missed, and who came has arrived. */
static void miss(struct sim_world *w, const struct settling *s)
{
    uint32_t all = w->scenario->node_count;

    for (uint32_t n = 0; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        nodes(w)[n].leaving = nodes(w)[n].fresh = false;
        if (s->to[n] == NONE && s->from[n] != NONE && !nodes(w)[n].left_clean) {
            sim_roles_of_node_missed(w, n);
        }
    }
}

void sim_settle(struct sim_world *w)
{
    struct settling s = settling(w);
    uint32_t all = w->scenario->node_count;
    bool everywhere = w->ways_moved || s.witness;

    if (w->ways_moved) {
        regroup(w, &s);
    } else {
        follow(w, &s);
    }
    for (uint32_t n = 0; (n = sim_set_next(moved(w), all, n)) < all; n++) {
        move(w, &s, n);
    }
    put_in_order(w, &s);
    if (s.witness) {
        ask_witness(w);
    }
    for (uint32_t i = 0; i < s.count; i++) {
        tell(w, &s, s.order[i]);
    }
    w->membership++;
    w->ways_moved = w->stalled = false;
    miss(w, &s);
    sim_quorum_changed(w, everywhere);
    sim_set_clear(moved(w), all);
    for (uint32_t i = 0; i < w->part_count; i++) {
        if (parts(w)[i].changed && parts(w)[i].size == 0) {
            part_drop(w, i);
        }
        parts(w)[i].changed = parts(w)[i].stays_quorate = false;
    }
    sim_store_settled(w);
}

void sim_stack_changed(struct sim_world *w, uint32_t node)
{
    sim_quorum_catch_up(w, node);
    sim_set_add(moved(w), node);
    touch_mark(w, node);
    sim_count_out(w, node);
    sim_offer(w, node);
    if (nodes(w)[node].maintenance && nodes(w)[node].standby == CAU_STANDBY_NO) {
        sim_baseline_touch_all(w); /* its instances count as long as it runs */
    }
    w->membership++;
}

/* The cluster has been running for long: all nodes formed it together, those that are off at the
 * start left it in an orderly way, and every window is over. */
void sim_member_start_all(struct sim_world *w)
{
    const struct scenario *sc = w->scenario;
    cau_msec window;

    w->ways_moved = true;
    w->rules.tie = sc->tie;
    for (uint32_t n = 0; n < sc->node_count; n++) {
        if (sc->nodes[n].kind == CAU_KIND_MEMBER) {
            nodes(w)[n].running = true;
            quorum(w)[n].tie_place = sc->nodes[n].tie_place;
            cau_quorum_start(&w->rules, quorum(w), n, sim_core_time(w));
        }
    }
    sim_settle(w);
    for (uint32_t n = 0; n < sc->node_count; n++) {
        if (nodes(w)[n].running && !sc->nodes[n].online) {
            nodes(w)[n].running = false;
            nodes(w)[n].leaving = true;
            nodes(w)[n].left_clean = true;
            cau_quorum_stop(quorum(w), n);
            sim_stack_changed(w, n);
        }
    }
    sim_settle(w);
    while ((window = cau_quorum_deadline(quorum(w), sc->node_count)) != CAU_NEVER) {
        cau_quorum_tick(&w->rules, quorum(w), sc->node_count, window);
    }
    sim_quorum_changed(w, true);
    for (uint32_t n = 0; n < sc->node_count; n++) {
        sim_timer_drop(w, &nodes(w)[n].timer_flag);
        nodes(w)[n].flag = sim_quorate(w, n);
        sim_count_out(w, n);
    }
}
