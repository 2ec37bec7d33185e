/* See durations.h. */
#include "sim/study/durations.h"

#include "core/util/strv.h"
#include "core/util/units.h"
#include "sim/study/timing.h"

#include <sys/param.h>

#define MSEC   INT64_C(1000000)
#define SECOND (1000 * MSEC)

static const char *const names[SIM_DURATION_KINDS] = {"install", "restart", "operation", "fencing"};

char *sim_durations_parse(struct sim_durations *durations, const char *text)
{
    STRV pairs = {0};
    strv_split(&pairs, text, ",");
    for (uint32_t i = 0; i < pairs.count; i++) {
        const char *pair = pairs.list[i], *value = strchr(pair, '=');
        CAU_OWNED char *name = xstrndup(pair, strcspn(pair, "="));
        size_t kind = 0;
        while (kind < SIM_DURATION_KINDS && !streq(names[kind], name)) {
            kind++;
        }
        if (value == NULL || kind == SIM_DURATION_KINDS) {
            return xasprintf("must be install, restart, operation or fencing with a duration, as "
                             "in install=10m, is %s",
                             pair);
        }
        sim_nsec *figure = &durations->of[kind];
        if (cau_duration_read(value + 1, false, figure) < 0 || *figure < MSEC) {
            char hint[CAU_HINT_MAX];
            return xasprintf("%s: must be a duration of at least 1ms, like 90s or 10m, is %s%s",
                             name, value + 1, cau_duration_hint(value + 1, hint));
        }
    }
    return NULL;
}

char *sim_durations_format(const struct sim_durations *durations)
{
    CAU_TEXT(text);
    char span[CAU_UNIT_MAX];
    for (size_t kind = 0; kind < SIM_DURATION_KINDS; kind++) {
        if (durations->of[kind] > 0) {
            cau_text_item(&text, ",", "%s=%s", names[kind],
                          cau_duration_write(durations->of[kind], span));
        }
    }
    return text.size > 0 ? xstrdup(text.data) : NULL;
}

/* The longest that an unmeasured duration of this kind can be; 0 if there is none. */
static sim_nsec timeout_of(const struct scenario *s, enum sim_duration_kind kind)
{
    const struct scenario_measured *measured = &s->measured;
    sim_nsec longest = 0;
    switch (kind) {
    case SIM_FOR_INSTALLS:
        return s->captured && measured->installs == 0 && !measured->install_given
                   ? sim_install_limit(s)
                   : 0;
    case SIM_FOR_RESTARTS:
        return s->captured && measured->restarts == 0 && !measured->restart_given
                   ? sim_restart_limit(s)
                   : 0;
    case SIM_FOR_FENCING:
        return s->fencing_unknown;
    case SIM_FOR_OPERATIONS:
    case SIM_DURATION_KINDS:
        break;
    }
    for (uint32_t i = 0; i < s->role_count; i++) {
        const struct scenario_unknown *u = &s->roles[i].unknown;
        const sim_nsec timeouts[] = {u->stop, u->start, u->promote, u->demote, u->migrate};
        for (size_t k = 0; k < ARRAY_SIZE(timeouts); k++) {
            longest = MAX(longest, timeouts[k]);
        }
    }
    return longest;
}

bool sim_is_unmeasured(const struct scenario *scenario, enum sim_duration_kind kind)
{
    return timeout_of(scenario, kind) > 0;
}

bool sim_duration_is_replaceable(const struct scenario *scenario, enum sim_duration_kind kind)
{
    return !scenario->captured || sim_is_unmeasured(scenario, kind);
}

static void set_restart(struct scenario_node *node, sim_nsec figure)
{
    sim_nsec step = MIN(figure / 3, SECOND);
    node->shutdown = node->startup = sim_fixed_duration(step);
    node->boot = node->soft_boot = sim_fixed_duration(figure - 2 * step);
}

/* `timeout` is 0 if the duration is known, which in a capture means that it was measured. */
static void set_operation(const struct scenario *s, sim_nsec *duration, sim_nsec timeout,
                          sim_nsec figure)
{
    if (timeout > 0 || !s->captured) {
        *duration = timeout > 0 ? MIN(timeout, figure) : figure;
    }
}

static void set_operations(const struct scenario *s, struct scenario_role *role, sim_nsec figure)
{
    set_operation(s, &role->stop, role->unknown.stop, figure);
    set_operation(s, &role->start, role->unknown.start, figure);
    if (role->promotable) {
        set_operation(s, &role->promote, role->unknown.promote, figure);
        set_operation(s, &role->demote, role->unknown.demote, figure);
    }
    if (role->migrate > 0) {
        set_operation(s, &role->migrate, role->unknown.migrate, figure);
    }
    role->unknown = (struct scenario_unknown){0};
}

void sim_durations_apply(struct scenario *s, const struct sim_durations *durations)
{
    sim_nsec of[SIM_DURATION_KINDS];
    for (enum sim_duration_kind kind = 0; kind < SIM_DURATION_KINDS; kind++) {
        of[kind] = sim_duration_is_replaceable(s, kind) ? durations->of[kind] : 0;
    }
    for (uint32_t i = 0; of[SIM_FOR_INSTALLS] > 0 && i < s->update_count; i++) {
        s->updates[i].install = sim_fixed_duration(of[SIM_FOR_INSTALLS] / s->update_count);
    }
    for (uint32_t i = 0; of[SIM_FOR_RESTARTS] > 0 && i < s->node_count; i++) {
        set_restart(&s->nodes[i], of[SIM_FOR_RESTARTS]);
    }
    for (uint32_t i = 0; of[SIM_FOR_OPERATIONS] > 0 && i < s->role_count; i++) {
        set_operations(s, &s->roles[i], of[SIM_FOR_OPERATIONS]);
    }
    if (of[SIM_FOR_FENCING] > 0) {
        s->fencing_delay = of[SIM_FOR_FENCING];
        s->fencing_unknown = 0;
    }
    s->measured.install_given |= of[SIM_FOR_INSTALLS] > 0;
    s->measured.restart_given |= of[SIM_FOR_RESTARTS] > 0;
}

/* ---- the longest figures with which a requirement holds ---- */

static const uint32_t round_seconds[] = {1,   2,   5,    10,   20,   30,   60,   120,  300,
                                         600, 900, 1200, 1800, 2700, 3600, 5400, 7200, 10800};

struct search {
    const struct scenario *scenario;
    sim_durations_probe *probe;
    void *ctx;
    uint32_t unlimited; /* bits of the kinds that are left at their timeouts */
};

/* One figure for all kinds whose timeouts are longer. */
static struct sim_durations figures_at(const struct search *search, uint32_t step)
{
    struct sim_durations figures = {0};
    sim_nsec figure = round_seconds[step] * SECOND;
    for (enum sim_duration_kind kind = 0; kind < SIM_DURATION_KINDS; kind++) {
        bool limited = !(search->unlimited >> kind & 1);
        figures.of[kind] = limited && timeout_of(search->scenario, kind) > figure ? figure : 0;
    }
    return figures;
}

static bool holds_at(const struct search *search, uint32_t step, bool thorough)
{
    const struct sim_durations figures = figures_at(search, step), none = {0};
    CAU_AT_END(sim_view_done) struct scenario view;
    sim_view_init(&view, search->scenario);
    sim_durations_apply(&view, &figures);
    return memcmp(&figures, &none, sizeof none) != 0 && search->probe(search->ctx, &view, thorough);
}

struct sim_tolerance sim_find_tolerance(const struct scenario *scenario, sim_durations_probe *probe,
                                        void *ctx)
{
    struct search search = {scenario, probe, ctx, 0};
    uint32_t good = 0, bad = ARRAY_SIZE(round_seconds); /* it holds at all steps below `good` */
    while (good < bad) {
        uint32_t middle = (good + bad) / 2;
        if (holds_at(&search, middle, false)) {
            good = middle + 1;
        } else {
            bad = middle;
        }
    }
    for (uint32_t kind = 0; good > 0 && kind < SIM_DURATION_KINDS; kind++) {
        struct search looser = search;
        looser.unlimited |= 1u << kind;
        if (figures_at(&search, good - 1).of[kind] > 0 && holds_at(&looser, good - 1, false)) {
            search = looser;
        }
    }
    while (good > 0 && !holds_at(&search, good - 1, true)) {
        good -= search.unlimited == 0;
        search.unlimited = 0;
    }
    return (struct sim_tolerance){figures_at(&search, good > 0 ? good - 1 : 0), good > 0};
}
