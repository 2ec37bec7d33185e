/* A forecast with its worst case and verdicts, and the sections in which commands present it. */
#ifndef SIM_CMD_FORECAST_ANSWER_H
#define SIM_CMD_FORECAST_ANSWER_H

#include "core/driver/words.h"
#include "scenarios/format/plan.h"
#include "sim/cmd/forecast/worst.h"
#include "sim/cmd/required.h"

/* Options with which runs would end in time. */
struct forecast_fit {
    char *flags;             /* NULL: none were sought; empty: no option helps */
    double share;            /* of the runs that then finish in time */
    bool is_enough, is_late; /* is_late: too many that finish do so too late */
    const char *margin;      /* the option whose margin makes runs late, or NULL */
    double share_without_margin;
};

struct forecast_answer {
    const struct scenario *scenario;
    const struct sim_requirements *required;
    struct sim_estimate_options options;
    struct scenario_plan plan; /* for its names */
    struct forecast forecast;
    struct forecast_worst worst;
    struct sim_assessment assessment;
    struct forecast_fit fit;
    char *engine_note;
    bool engine_is_given;
};

/* Simulates `runs` runs, or a default number if that is 0, and judges the probabilities. Returns 0,
 * or an exit code after a message. Call forecast_answer_clear in any case. */
int forecast_answer_sample(struct forecast_answer *ret, const struct question *question,
                           const struct sim_requirements *required, uint32_t runs, bool seeks_fit);
/* Also searches for options that fit and for the worst case, and judges the other requirements. */
int forecast_answer_make(struct forecast_answer *ret, const struct question *question,
                         const struct sim_requirements *required, uint32_t runs);
void forecast_answer_clear(struct forecast_answer *answer);

/* text.c: the fields from "Order" to "Risk", and those about what is not known. */
void forecast_output_run(struct output *out, const struct forecast_answer *answer);
void forecast_output_basis(struct output *out, const struct forecast_answer *answer);
/* Example failure rates, ignored cluster options, and a first window that the start cuts short. */
void forecast_output_assumptions(struct output *out, const struct scenario *scenario);
/* Warns that a choice may depend on the moment of a fault, if the scenario fixes one. */
void forecast_output_scripted_faults(struct output *out, const struct scenario *scenario);

/* text.c: the events of enum campaign_event, and then the harms that are no event. */
#define FORECAST_RISKS (CAMPAIGN_EVENTS + 3u)
struct forecast_risk {
    const struct sim_count *count;
    const char *key, *phrase; /* in JSON; in the text, or NULL if other lines imply it */
};
struct forecast_risk forecast_risk_at(const struct sim_estimate *estimate, uint32_t index);

/* Durations that stand for the others; SIM_NEVER: there is none. */
struct forecast_usual {
    sim_nsec restart, install;
};
struct forecast_usual forecast_usual(const struct scenario *scenario);

/* text.c: how many runs begin in a broken cluster or outlast the failure trace, and how many were
 * added for bad updates. */
void forecast_output_before(struct output *out, const struct sim_estimate *estimate);
void forecast_output_strata(struct output *out, const struct sim_estimate *estimate);

/* guard.c: a table of all services, and the fields about services. `worst` is NULL, or
 * has the longest downtime of each after one fault (negative if not measured). */
void forecast_output_services(struct output *out, const struct forecast_answer *answer,
                              const sim_nsec *worst);
void forecast_output_downtime(struct output *out, const struct forecast_answer *answer);
void forecast_output_waits(struct output *out, const struct forecast_answer *answer);
void forecast_output_caveats(struct output *out, const struct forecast_answer *answer);
/* Appends the setting that keeps a former primary of this service from starting, if there is one.
 */
void forecast_append_rejoin_obstacle(struct cau_text *text, const struct forecast_answer *answer,
                                     uint32_t service_id);
/* Appends the services that a run refuses, and the ways out [SPEC 9.26]. */
void forecast_append_hazards(struct cau_text *text, const struct forecast_answer *answer);
/* The caveat about lost writes, in one line. */
void forecast_output_data_risk(struct output *out, const struct forecast_answer *answer);

/* headline.c: "takes about 9m", and "interrupts db (30s) and 2 more services", which names the
 * service with the longest outage. */
void forecast_append_duration(struct cau_text *text, const struct forecast_answer *answer);
void forecast_append_interruptions(struct cau_text *text, const struct forecast_answer *answer);

/* timeline.c: draws the typical run in its first window, or else in the later ones. A large
 * cluster gets its nodes done over time first, and all windows later. If a chart cannot be drawn,
 * the page and a message of `command` say so, and `out` lacks a file unless gnuplot is missing. */
void forecast_output_timeline(struct output *out, const struct forecast_answer *answer,
                              const char *command, bool first);

/* course.c: the field "Time", and a chart that is drawn in `dir`. The latter returns what
 * plot_draw does. */
void forecast_output_time(struct output *out, const struct forecast_answer *answer);
int forecast_output_nodes_done(struct output *out, const struct forecast_answer *answer,
                               const char *dir, char **reterr_why);

/* fit.c: sets answer->fit if runs miss their window or a required deadline; the field "To fit". */
void forecast_find_fit(struct forecast_answer *answer);
void forecast_output_fit(struct output *out, const struct forecast_answer *answer);

/* page.c: the text of `caucus forecast`, and its page. Each selects its format in `out`. */
void forecast_output_text(struct output *out, const struct forecast_answer *answer);
void forecast_output_page(struct output *out, const struct forecast_answer *answer);

/* json.c: the members that follow those of answer_begin_json. */
void forecast_json(struct json_writer *json, const struct forecast_answer *answer);

#endif
