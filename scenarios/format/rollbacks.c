/* The coordinators of automatic rollbacks [SPEC 10.7]. See rollbacks.h. */
#include "scenarios/format/rollbacks.h"

#include "core/auto_rollback.h"
#include "core/util/alloc.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <string.h>

uint32_t scenario_rollback_of(const struct scenario *scenario, uint32_t coordinator)
{
    while (scenario->coordinators[coordinator].resumes) {
        coordinator = scenario->coordinators[coordinator].predecessor;
    }
    for (uint32_t i = coordinator + 1; i < scenario->coordinator_count; i++) {
        if (scenario->coordinators[i].automatic &&
            scenario->coordinators[i].undoes == coordinator) {
            return i;
        }
    }
    return CAU_NO_NODE;
}

bool scenario_lacks_rollback(const struct scenario *scenario, uint32_t coordinator)
{
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    return options->policy.auto_rollback && !options->policy.rollback && !options->what_if &&
           !options->force_recovery && !scenario->coordinators[coordinator].resumes &&
           scenario_rollback_of(scenario, coordinator) == CAU_NO_NODE;
}

struct scenario_coordinator scenario_rollback_after(const struct scenario *scenario,
                                                    uint32_t coordinator)
{
    const struct scenario_coordinator *update = &scenario->coordinators[coordinator];
    struct scenario_coordinator ret = {.name = update->name,
                                       .node = CAU_NO_NODE,
                                       .site = update->site,
                                       .start = SIM_NEVER,
                                       .when = {.at = SIM_NEVER, .node = CAU_NO_NODE},
                                       .predecessor = CAU_NO_NODE,
                                       .automatic = true,
                                       .undoes = coordinator,
                                       .clock_skew = update->clock_skew,
                                       .plugins_outdated = update->plugins_outdated,
                                       .options = update->options};
    cau_auto_rollback_policy(&ret.options.policy);
    ret.options.keep_suspect_count = 0;
    return ret;
}

static bool is_taken(const struct scenario *scenario, const char *name)
{
    for (uint32_t i = 0; i < scenario->coordinator_count; i++) {
        if (streq(scenario->coordinators[i].name, name)) {
            return true;
        }
    }
    return false;
}

/* "c1-rollback", short enough for a name of the format. */
static char *make_name(const struct scenario *scenario, const char *update)
{
    char *name = xasprintf("%.40s-rollback", update);
    for (unsigned n = 2; is_taken(scenario, name); n++) {
        cau_replace(&name, xasprintf("%.40s-rollback-%u", update, n));
    }
    return name;
}

void scenario_add_rollbacks(struct scenario *scenario)
{
    for (uint32_t i = 0, given = scenario->coordinator_count; i < given; i++) {
        if (!scenario_lacks_rollback(scenario, i)) {
            continue;
        }
        const struct scenario_coordinator borrowed = scenario_rollback_after(scenario, i);
        struct scenario_coordinator owned = borrowed;
        owned.name = make_name(scenario, borrowed.name);
        cau_options_copy(&owned.options, &borrowed.options);
        scenario->coordinators =
            xreallocarray(scenario->coordinators, scenario->coordinator_count + 1, sizeof owned);
        scenario->coordinators[scenario->coordinator_count++] = owned;
    }
}
