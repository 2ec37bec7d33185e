#include "sim/study/again.h"

#include "core/util/owned.h"

#include <inttypes.h>

/* The simulator does not need the secrets. */
static void append_setting(struct cau_text *text, const char *setting)
{
    if (setting == NULL) {
        return;
    }
    size_t size = strcspn(setting, "=");
    size += setting[size] != '\0';
    CAU_OWNED char *value = sim_over_redact(sim_over_option_of(setting), setting + size);
    CAU_OWNED char *shown = xasprintf("%.*s%s", (int)size, setting, value);
    cau_text_flag(text, "--set", shown);
}

void sim_again_append_flags(struct cau_text *text, const struct sim_over *over)
{
    if (over == NULL) {
        return;
    }
    CAU_OWNED char *durations = sim_durations_format(&over->durations);
    cau_text_flag(text, "--profile", over->profile);
    cau_text_flag(text, "--assume", over->assume);
    cau_text_flag(text, "--durations", durations);
    if (over->coordinator_outside) {
        cau_text_say(text, " --coordinator-outside");
    }
    for (size_t i = 0; i < over->count; i++) {
        append_setting(text, over->settings[i]);
    }
}

static void append_inputs(struct cau_text *text, const char *command, const struct sim_again *again)
{
    cau_text_printf(text, "caucus %s ", command);
    cau_text_word(text, again->scenario);
    sim_again_append_flags(text, again->over);
    cau_text_flag(text, "--decider", again->decider);
    for (size_t i = 0; i < again->setting_count; i++) {
        append_setting(text, again->settings[i]);
    }
}

void sim_again_append_worst(struct cau_text *text, const struct sim_again *again,
                            const char *requirement)
{
    append_inputs(text, "verify", again);
    cau_text_flag(text, "--require", requirement);
    cau_text_printf(text,
                    " --faults 1 --seed %" PRIu64 " --out worst-case >/dev/null; caucus simulate "
                    "worst-case/" SIM_VIOLATION_FILE " --engine heap",
                    again->seed);
}

void sim_again_say(struct cau_text *text, const struct sim_again *again)
{
    append_inputs(text, "simulate", again);
    for (uint32_t i = 0; again->faults != NULL && i < again->faults->count; i++) {
        cau_text_flag(text, "--fault", again->faults->list[i]);
    }
    cau_text_printf(text, " --engine %s --seed %" PRIu64 " --run %" PRIu64,
                    engine_name(again->engine), again->seed, again->run);
}
