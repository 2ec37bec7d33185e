/* See inputs.h. */
#include "sim/run/inputs.h"

#include "core/util/owned.h"
#include "core/util/units.h"
#include "scenarios/format/coverage.h"
#include "sim/engine/platform.h"
#include "sim/world/recorded/outages.h"

/* By this, output.def recognizes a file that a later run may replace. */
#define SIGNATURE "<!-- Caucus simulated a run on this platform. -->"

static void note_unknown_suspects(struct strv *notes, const struct scenario *scenario,
                                  const struct cau_options *options)
{
    for (uint32_t i = 0; i < options->keep_suspect_count; i++) {
        bool known = false;
        for (uint32_t u = 0; u < scenario->update_count; u++) {
            known |= scenario_update_has_name(&scenario->updates[u], options->keep_suspects[i]);
        }
        if (!known) {
            CAU_OWNED char *note = xasprintf(
                "--keep-suspects: the scenario has no update %s, so no suspect is released",
                options->keep_suspects[i]);
            strv_add_once(notes, note);
        }
    }
}

void sim_note_inputs(struct strv *notes, const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        note_unknown_suspects(notes, scenario, &scenario->coordinators[i].options);
    }
    CAU_OWNED char *refusals = scenario_list_lacking_refusals(scenario);
    if (refusals != NULL) {
        strv_addf(notes, "a real run is refused for a reason that is not simulated: %s", refusals);
    }
    if (scenario->platform.ignored != NULL) {
        strv_addf(notes, "these parts of the platform are not simulated: %s",
                  scenario->platform.ignored);
    }
    if (scenario->trace.given && scenario->trace.all.count == 0) {
        strv_add(notes, "the failure trace has no outages");
    }
    if (scenario->platform.given && !sim_simgrid_available()) {
        strv_add(notes, "SimGrid is not available, so the platform's hosts and routes were not "
                        "checked");
    }
}

void sim_note_model(struct strv *notes, const struct scenario *scenario)
{
    if (scenario->patroni.given) {
        strv_addf(notes,
                  "the model of Patroni leaves out maximum_lag_on_failover, primary_start_timeout, "
                  "%sand failures of etcd or Patroni on a node that stays up",
                  scenario->patroni.synchronous_mode != SYNCHRONOUS_OFF
                      ? "commits that wait for a lost synchronous standby, "
                      : "");
    }
}

void sim_note_engine(struct strv *notes, const struct scenario *scenario, enum engine_id engine)
{
    if (scenario->platform.given && engine == ENGINE_HEAP) {
        strv_add(notes, "the heap engine " SIM_WITHOUT_PLATFORM);
    }
}

void sim_note_trace_offset(struct strv *notes, const struct scenario *scenario, uint64_t run)
{
    char text[CAU_UNIT_MAX];
    if (scenario->trace.all.count > 0 && scenario->trace.offset == SIM_NEVER) {
        const struct sim_chance chance = {.seed = scenario->seed, .run = run};
        strv_addf(notes, "this run starts %s into the failure trace",
                  cau_duration_write(sim_trace_offset(&scenario->trace, &chance), text));
    }
}

void sim_trace_from_start(struct scenario *scenario)
{
    if (scenario->trace.all.count > 0 && scenario->trace.offset == SIM_NEVER) {
        scenario->trace.given = true;
        scenario->trace.offset = 0;
    }
}

char *sim_platform_file(const struct scenario *scenario)
{
    CAU_OWNED char *xml = sim_platform_xml(scenario);
    const char *end = starts_with(xml, "<?xml") ? strstr(xml, "?>") : NULL;
    int head = end != NULL ? (int)(end + strlen("?>") - xml) : 0;
    bool is_signed = starts_with(xml + head, SIGNATURE);
    return xasprintf("%.*s%s%s", head, xml, is_signed ? "" : SIGNATURE, xml + head);
}
