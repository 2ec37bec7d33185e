/* See evidence.h. */
#include "sim/study/evidence.h"

#include "core/util/owned.h"

#include <inttypes.h>

bool sim_lacks_rates(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (scenario->faults[i].when.repeats) {
            return false;
        }
    }
    return scenario->captured;
}

static bool has_unmeasured_operation(const struct scenario_role *role)
{
    const struct scenario_unknown *u = &role->unknown;
    return u->stop > 0 || u->start > 0 || u->promote > 0 || u->demote > 0 || u->migrate > 0;
}

static void list_unmeasured(struct cau_text *list, const struct scenario *scenario)
{
    uint32_t services = 0;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        if (has_unmeasured_operation(&scenario->roles[service->roles[0]]) && services++ == 0) {
            cau_text_printf(list, "operations of %s", service->name);
        }
    }
    if (services > 1) {
        cau_text_printf(list, " and %" PRIu32 " more", services - 1);
    }
    if (scenario->captured && scenario->measured.installs == 0) {
        cau_text_item(list, ", ", "installations");
    }
    if (scenario->captured && scenario->measured.restarts == 0) {
        cau_text_item(list, ", ", "restarts");
    }
}

struct sim_judgement sim_judge_evidence(bool violated, bool shown, const char *detail,
                                        enum sim_missing missing, const struct scenario *scenario,
                                        struct sim_subject subject)
{
    CAU_OWNED char *what = NULL;
    CAU_OWNED char *command = NULL;
    CAU_TEXT(name);
    CAU_TEXT(unmeasured);
    cau_text_word(&name, subject.name != NULL ? subject.name : "SCENARIO");
    switch (missing) {
    case SIM_MISSING_RUN:
        what = xstrdup("a run that takes a node out of service; this one takes none");
        command = xasprintf("caucus %s %s", subject.live ? "check" : "simulate", name.data);
        break;
    case SIM_MISSING_RATES:
        what = xstrdup("failure rates, which a capture does not have");
        command = xasprintf("caucus forecast %s --assume typical", name.data);
        break;
    case SIM_MISSING_PLACEMENTS:
        what = xstrdup("the scheduler's placement of services with several nodes out");
        command = xasprintf("caucus capture %s --questions N --out asked.json",
                            subject.live ? name.data : "CLUSTER");
        break;
    case SIM_MISSING_DURATIONS:
        list_unmeasured(&unmeasured, scenario);
        what = xasprintf("durations from a real run (%s); at their timeouts the requirement fails",
                         unmeasured.data);
        command = xasprintf("caucus calibrate RUN... --on %s --out calibrated.json",
                            subject.live ? "CAPTURE" : name.data);
        break;
    case SIM_MISSING_NOTHING:
        break;
    }
    return sim_judge(violated, shown, detail, what, command);
}
