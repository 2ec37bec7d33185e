/* See strength.h. */
#include "sim/study/campaign/strength.h"

#include "core/util/owned.h"
#include "sim/study/campaign/folder.h"
#include "sim/study/campaign/work.h"
#include "sim/study/stats/choice.h"
#include "sim/study/stats/weighted.h"

#include <errno.h>
#include <inttypes.h>
#include <sys/stat.h>
#include <unistd.h>

static bool offers_choice(const struct campaign *campaign)
{
    bool offers = campaign->policy_count > 1;
    for (uint32_t f = 0; campaign->design.kind == CAMPAIGN_GRID && f < campaign->factor_count;
         f++) {
        offers |= campaign_is_option(campaign->factors[f].path);
    }
    return offers;
}

static bool has_assumed_rates(const struct design *design)
{
    CAU_OWNED char *why = NULL;
    struct scenario *scenario = design_scenario(design, design_first_possible(design), &why);
    CAU_OWNED char *assumed = scenario != NULL ? scenario_assumptions(scenario) : NULL;
    scenario_free(scenario);
    return assumed != NULL;
}

static int write_results(const char *folder, const struct work *work, char **reterr_why)
{
    struct work_end end;
    int rc = work_run(work, &end, reterr_why);
    if (rc != 0) {
        return rc;
    }
    if (end.died + end.broken > 0) {
        *reterr_why =
            xasprintf("at %g times the rates, a run of cell %" PRIu32 " reveals a bug in Caucus",
                      work->design->rate_factor, end.died > 0 ? end.died_cell : end.broken_cell);
        return -EFAULT;
    }
    if (mkdir(folder, 0777) != 0 && errno != EEXIST) {
        *reterr_why = xasprintf("%s: %s", folder, strerror(errno));
        return -EIO;
    }
    return folder_results(folder, work->design, work->store, reterr_why);
}

int strength_run(const char *dir, const struct design *design, uint32_t jobs,
                 const volatile sig_atomic_t *stop, char **reterr_why)
{
    if (design->cells > STRENGTH_CELLS_MAX || !offers_choice(design->campaign) ||
        !has_assumed_rates(design)) {
        return 0;
    }
    struct campaign shorter = *design->campaign;
    struct design scaled = *design;
    struct work work = {
        .design = &scaled, .shard = {1, 1}, .jobs = jobs, .stop = stop, .clock = &cau_clock_real};
    int rc = 0;
    shorter.runs = shorter.runs < STRENGTH_RUNS_MAX ? shorter.runs : STRENGTH_RUNS_MAX;
    scaled.campaign = &shorter;
    for (size_t i = 0; rc == 0 && i < SIM_RATE_SCALES; i++) {
        CAU_OWNED char *folder = xasprintf("%s/%s", dir, sim_rate_scales[i].folder);
        CAU_OWNED char *results = xasprintf("%s/results.csv", folder);
        CAU_OWNED char *weighted = xasprintf("%s/" WEIGHTED_FILE, folder);
        if (access(results, F_OK) != 0 ||
            (access(weighted, F_OK) != 0 && design_has_strata(design))) {
            scaled.rate_factor = sim_rate_scales[i].factor;
            work.store = store_open(":memory:", reterr_why);
            rc = work.store != NULL ? write_results(folder, &work, reterr_why) : -EIO;
            store_close(work.store);
        }
    }
    return rc;
}
