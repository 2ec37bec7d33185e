/* The meter: the only code that turns a simulated run into figures, for every command.
 *
 * Harm to nodes, quorum and services counts from the start of the first coordinator, or from its
 * first window. It counts to the end of the aftermath (see sim_play_finish), so a policy gains
 * nothing by ending before the harm strikes.
 *
 * Harm that is inherited does not count. That is what follows from a fault before the run, as long
 * as neither the run nor a further fault has disturbed the cluster. */
#ifndef SIM_METER_H
#define SIM_METER_H

#include "sim/study/meter/costs.h"
#include "sim/study/meter/nodes.h"
#include "sim/study/meter/services.h"

struct quorum_meter {
    sim_nsec total; /* without quorum, in the losses that have ended */
    sim_nsec since; /* the start of the loss under way, or SIM_NEVER */
    uint32_t losses, losses_in_run;
    bool lost_before; /* an inherited loss */
};

struct sim_meter {
    const struct scenario *scenario;
    struct node_meter nodes;
    struct quorum_meter quorum;
    struct service_downtime *services; /* by service */
    struct cost_meter *costs;          /* NULL: they are not measured */
    sim_nsec run_end;                  /* when the aftermath began */
    sim_nsec end;                      /* of the aftermath, after sim_meter_end */
    uint32_t guessed_out;              /* the most nodes out when a placement was guessed */
    bool guessed;                      /* a placement, because the scenario does not know it */
    uint32_t stale_service; /* this and the next after sim_meter_end: sim_world_stale_promotion() */
    bool fencing_failed, outlasts_trace;
    bool writes_lost;   /* after sim_meter_end: by a promotion that is not inherited */
    bool lost_only_lag; /* likewise; as in struct result */
    uint32_t inherited_losses;
    uint32_t inherited_promotions; /* of outdated replicas */
    bool begun, run_is_over;
    sim_nsec started_at; /* of the first coordinator, if that began the measurement; or SIM_NEVER */
    bool inherited;      /* harm that strikes now would be */
};

void sim_meter_init(struct sim_meter *ret, const struct scenario *scenario, bool with_costs);
/* `from` must not measure costs. */
void sim_meter_copy(struct sim_meter *ret, const struct sim_meter *from);
void sim_meter_clear(struct sim_meter *meter);

/* Begins to measure now, instead of when the first coordinator starts. */
void sim_meter_begin(struct sim_meter *meter, const struct sim_world *world);

/* As in struct sim_watch. `plan` is that of the record's coordinator. */
void sim_meter_event(struct sim_meter *meter, const struct sim_world *world,
                     const struct sim_event *event);
void sim_meter_record(struct sim_meter *meter, const struct cau_plan *plan,
                      const struct cau_record *record);
void sim_meter_first_wait(struct sim_meter *meter, const struct sim_world *world, bool begins);
void sim_meter_run_over(struct sim_meter *meter, const struct sim_world *world);

/* Both once: when the aftermath has ended at `end`, and then when the world is gone. A column that
 * was not measured is RESULT_NONE. */
void sim_meter_end(struct sim_meter *meter, const struct sim_world *world, sim_nsec end);
void sim_meter_read(struct sim_meter *meter, const struct sim_outcome *outcome, struct result *ret);

#endif
