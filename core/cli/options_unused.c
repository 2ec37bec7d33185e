/* See options_unused.h. */
#include "core/cli/options_unused.h"

#include "core/cli/talk.h"
#include "core/util/owned.h"

#define REAL_RUN    (CAU_USE_UPDATE | CAU_USE_ROLLBACK)
#define ALL_UPDATES "on simulated plug-ins, which install or undo all updates of the scenario"
#define NO_RUN      (CAU_USE_RECOVER | CAU_USE_EXCLUDE)
#define SIMULATION  (CAU_USE_SIMULATE_FILE | CAU_USE_SIMULATE_LIVE)

static const struct {
    const char *option;
    unsigned uses;
    const char *where;
} rows[] = {
    {"enable_firewall_rules", REAL_RUN, "on real nodes, which are restarted over ssh"},
    {"force_self_update", REAL_RUN,
     "on real nodes, which always get this coordinator's helper and plug-ins"},
    {"clear_corrupt_reports", REAL_RUN, "on a run; use `caucus recover`"},
    {"keep_old_packages", CAU_USE_ROLLBACK, "on a rollback"},
    {"auto_rollback", CAU_USE_ROLLBACK, "on a rollback"},
    {"allow_failing_services", CAU_USE_ROLLBACK, "on a rollback"},
    {"force_pause_no_drain", NO_RUN, "when no node is updated"},
    {"force_pause_and_drain", NO_RUN, "when no node is updated"},
    {"force_pause_drain_and_reboot", NO_RUN, "when no node is updated"},
    {"skip_update_checks", NO_RUN, "when no node is updated"},
    {"force_self_update", NO_RUN, "when no node is updated"},
    {"reason", CAU_USE_EXCLUDE | CAU_USE_LOCK_SHOW | CAU_USE_LOCK_RELEASE,
     "unless the lock is taken"},
    {"force", CAU_USE_LOCK_SHOW, "when the lock is only shown"},
    {"cau_plugin_arguments", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"security", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"cve", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"advisory", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"package", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"exclude_package", CAU_USE_SIMULATE_FILE, ALL_UPDATES},
    {"clear_corrupt_reports", SIMULATION, "in a simulation, where no report is damaged"},
    {"confirm", SIMULATION, "in a simulation, which changes nothing"},
    {"force", SIMULATION, "in a simulation, which never asks"},
    {"notify", SIMULATION, "in a simulation, which sends no notices"},
    {"reason", SIMULATION, "in a simulation"},
};

void cau_options_note_unused(const char *command, enum cau_use use,
                             const struct cau_options *options, const struct cau_option_rows *only)
{
    CAU_AT_END(cau_options_done) struct cau_options defaults = {0};
    cau_options_init(&defaults);
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        const struct cau_option *option = cau_option_find(rows[i].option);
        if ((rows[i].uses & use) != 0 && (only == NULL || only->has[option - cau_option_table]) &&
            !cau_option_equal(options, &defaults, option)) {
            cau_say(command, "note: %s: has no effect %s", option->name, rows[i].where);
        }
    }
}
