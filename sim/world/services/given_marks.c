/* Fills the store of incidents from the marks, suspects and incidents of a scenario. */
#include "sim/world/truth.h"

static uint32_t service_id(const struct scenario *s, const char *name)
{
    for (uint32_t i = 0; name != NULL && i < s->service_count; i++) {
        if (strcmp(s->services[i].name, name) == 0) {
            return s->services[i].id;
        }
    }
    return 0;
}

static void open_given_incidents(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (uint32_t i = 0; i < s->incident_count; i++) {
        const struct scenario_incident *given = &s->incidents[i];

        incidents(w)[i] = (struct cau_incident){
            .cause = {.service = service_id(s, given->service),
                      .why = given->reason,
                      .by_monitor = given->by_monitor},
            .failures = cau_mark_names_cause(given->reason) ? (uint8_t)given->failures : 0,
            .doubtful = given->doubtful,
            .narrowed = given->narrowed,
            .ruled_out = given->ruled_out};
    }
    for (uint32_t n = 0; s->incident_count == 0 && n < s->node_count; n++) {
        if (sim_is_marked(w, n) && incidents(w)->failures == 0) {
            incidents(w)->cause = marks(w)[n].cause;
            incidents(w)->failures = cau_mark_names_cause(marks(w)[n].cause.why);
        }
    }
}

static void add_given_suspect(struct sim_world *w, uint32_t node, uint32_t update, bool installed)
{
    const struct cau_incidents store = sim_incidents(w);
    uint32_t incident = w->scenario->updates[update].incident;

    cau_incidents_add(&store, &incidents(w)[incident], node, update,
                      installed ? CAU_SUSPECT_INSTALLED : CAU_SUSPECT_UNDONE, false);
    if (installed) {
        sim_have_of(w, node)[update] |= HAVE_INSTALLED | HAVE_STAGED;
        sim_installed_in(w, node)[update] = 2 * incident; /* the tag of a run is odd */
    }
}

static void add_given_suspects(struct sim_world *w, uint32_t update)
{
    const struct scenario *s = w->scenario;
    const struct scenario_update *given = &s->updates[update];

    suspects(w)[update].used = given->likely;
    suspects(w)[update].singled_out = given->singled_out;
    /* Without a list of incidents, only the marks show that a person has asked for the rollback. */
    suspects(w)[update].rejected =
        given->rejected ||
        (s->incident_count == 0 && incidents(w)->cause.why == CAU_WHY_ROLLED_BACK);
    for (uint32_t i = 0; i < given->installed_on_count; i++) {
        add_given_suspect(w, given->installed_on[i], update, true);
    }
    for (uint32_t i = 0; i < given->undone_on_count; i++) {
        add_given_suspect(w, given->undone_on[i], update, false);
    }
    for (uint32_t n = 0;
         given->installed_on_count + given->undone_on_count == 0 && n < s->node_count; n++) {
        if (sim_is_marked(w, n)) {
            add_given_suspect(w, n, update, s->nodes[n].mark_state != MARK_UNDONE);
        }
    }
}

void sim_marks_init(struct sim_world *w)
{
    const struct scenario *s = w->scenario;

    for (uint32_t n = 0; n < s->node_count; n++) {
        const struct scenario_node *given = &s->nodes[n];

        if (given->mark != CAU_WHY_NONE) {
            w->marked_nodes++;
            nodes(w)[n].as_given = true;
            marks(w)[n] = (struct cau_mark){.cause = {.service = service_id(s, given->mark_service),
                                                      .why = given->mark,
                                                      .by_monitor = given->mark_by_monitor,
                                                      .checks = (uint8_t)given->mark_checks},
                                            .has_fix = given->mark_has_fix,
                                            .released = given->mark_state == MARK_UNDONE};
        }
    }
    open_given_incidents(w);
    w->has_suspects = w->marked_nodes > 0;
    for (uint32_t u = 0; u < s->update_count; u++) {
        suspects(w)[u].former = s->updates[u].former_suspect;
        w->has_suspects |= s->updates[u].former_suspect;
        if (s->updates[u].suspect) {
            add_given_suspects(w, u);
        }
    }
    const struct cau_incidents store = sim_incidents(w);

    if (w->has_suspects || s->incident_count > 0) {
        cau_incidents_settle(&store);
    }
}
