struct node {
    sim_nsec since, lost_at; /* only the first is in the digest */
    sim_nsec delay;
    sim_nsec until[KINDS];
    cau_ticks ticks;
    uint32_t count, waited_s;
    struct lock held, wanted;
    struct step {
        cau_msec limit, since;
    } step;
};

struct config {
    sim_nsec timeout;
};

struct history {
    sim_nsec at;
};

struct op {
    sim_nsec sent_at, lost_at;
};

struct sim_world {
    const struct config *config;
    struct history *history;
};

#define TABLE(name, type) type *name(const struct sim_world *w);
TABLE(ops, struct op)
TABLE(seen_at, sim_nsec)
TABLE(left_at, sim_nsec)
