/* The rows of the option table; see options.h.
 *
 * The order is that of help and man page: CAU's options as its page lists them, then ours. Words in
 * `explain` are shown to people and are the only description of an option in the project. */
#include "core/cli/options.h"

#include "core/cli/calendar.h"
#include "core/cli/hooks.h"

#define LIMIT_MAX (INT64_C(3650) * 86400 * 1000) /* milliseconds */
#define TEXT_MAX  4096

#define PLACE(member) .offset = offsetof(struct cau_options, member)
#define PLACES(member, count)                                                                      \
    .offset = offsetof(struct cau_options, member),                                                \
    .count_offset = offsetof(struct cau_options, count)

/* An option of the run, kept in this member; a switch is off unless somebody says otherwise. */
#define RUN(kind, member)  PLACE(member), .type = CAU_OPTION_##kind, .sets = CAU_SET_RUN
#define RUN_SWITCH(member) .fallback = "false", RUN(SWITCH, member)
#define RUN_NAMES(member, count)                                                                   \
    PLACES(member, count), .type = CAU_OPTION_NAMES, .sets = CAU_SET_RUN
#define RUN_RULES(member, count, checker) .check = (checker), RUN_NAMES(member, count)
#define RUN_LIMIT(member)                 RANGE(1, LIMIT_MAX), RUN(DURATION, member)
#define NOT_GIVEN(said)                   .fallback = "", .fallback_said = (said)
#define RANGE(least, most)                .min = (least), .max = (most)

static const char *const failback_words[] = {
    [CAU_FAILBACK_IMMEDIATE] = "Immediate",
    [CAU_FAILBACK_NONE] = "NoFailback",
    [CAU_FAILBACK_POLICY] = "Policy",
    [CAU_FAILBACK_KEEP_PROMOTED] = "KeepPromoted",
    NULL,
};

static const char *const stop_stack_words[] = {
    [CAU_STOP_STACK_AUTO] = "Auto",
    [CAU_STOP_STACK_ALWAYS] = "Always",
    [CAU_STOP_STACK_NEVER] = "Never",
    NULL,
};

static const char *const reboot_words[] = {
    [CAU_REBOOT_ORCHESTRATOR_DEFAULT] = "OrchestratorDefault",
    [CAU_REBOOT_FULL] = "FullReboot",
    [CAU_REBOOT_CLUS_PROP] = "ClusProp",
    [CAU_REBOOT_SOFT] = "SoftReboot",
    [CAU_REBOOT_PLUGIN_CUSTOM] = "PluginCustomReboot",
    NULL,
};

const struct cau_option cau_option_table[] = {
#include "core/cli/options_cau.def"
#include "core/cli/options_own.def"
};

const size_t cau_option_count = sizeof cau_option_table / sizeof cau_option_table[0];

_Static_assert(sizeof cau_option_table / sizeof cau_option_table[0] <= CAU_OPTIONS_MAX,
               "raise CAU_OPTIONS_MAX");
