/* See rest.h. */
#include "real-backend/run/rest.h"

#include "core/cli/calendar.h"
#include "core/driver/exit.h"
#include "real-backend/run/holder.h"

#define USUAL_TURN_MS (INT64_C(30) * 60000)

/* Returns whether the forecast knows anything: it does not if no update is due yet. */
static bool take_estimates(struct run *run)
{
    CAU_OWNED char *why = NULL;
    const char *text = wire_text(run->forecast);
    JSON_OWNED *json = json_parse(text, strlen(text), &why);
    const cJSON *turns = json_get(json, "TurnSeconds");
    bool known = false;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        cau_msec turn = (cau_msec)(json_get_number(turns, run->names.nodes[i], 0) * 1000);
        run->made.nodes[i].turn_ms = turn > 0 ? turn : USUAL_TURN_MS;
        known |= turn > 0;
    }
    return known;
}

int run_rest_plan(struct run *run)
{
    const struct cau_options *options = &run->request->options;
    char *why = NULL, turn[RUN_AGO], window[RUN_AGO];
    cau_msec now = run_now(), longest = 0, shortest = CAU_NEVER;
    if (scenario_plan_windows(&run->plan, options, now, &why) != 0) {
        if (!run->continues) {
            return run_say_why(run->request, why, CAU_EXIT_USAGE);
        }
        free(why); /* no node is begun any more, but those that are out must be brought back */
        run->plan.windows[run->plan.window_count++] = (struct cau_window){now, now};
    }
    if (cau_options_need_estimate(options) && !take_estimates(run)) {
        run_say(run->request,
                "note: there is no estimate of how long a node takes to update, so %s is assumed; "
                "use --turn-time to change that",
                run_ago(USUAL_TURN_MS, turn));
    }
    for (uint32_t i = 0; i < run->plan.window_count; i++) {
        const struct cau_window *one = &run->plan.windows[i];
        longest = cau_msec_max(longest, one->closes - cau_msec_max(one->opens, now));
    }
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        shortest = cau_msec_min(shortest, run->plan.nodes[i].turn_ms);
    }
    if (options->window_count == 0 || shortest < longest || run->continues) {
        return 0;
    }
    run_say(run->request,
            "window: a node needs %s, but the longest window lasts only %s; make it longer, or set "
            "--turn-time",
            run_ago(shortest, turn), run_ago(longest, window));
    return CAU_EXIT_REFUSED;
}

char *run_rest_sentence(const struct run *run, const struct cau_status_run *status)
{
    const struct cau_options *options = &run->scenario->options;
    char until[CAU_MOMENT_MAX];
    if (status->rests_until == CAU_NEVER) {
        return xstrdup(cau_sentence_reason(CAU_WHY_HAND_OVER));
    }
    cau_calendar_say(options->windows, options->window_count, status->rests_until, until);
    const char *obstacle =
        status->rests_for == CAU_WHY_GATE_CLOSED ? "a health check (gate) still reports \"not now\""
        : status->rests_for == CAU_WHY_NOT_NOW   ? "the pre-update script still reports \"not now\""
        : status->rests_for == CAU_WHY_INHIBITED ? "a program still inhibits a node's restart"
                                                 : NULL;
    if (obstacle != NULL) {
        return xasprintf("%s; %u of %u nodes are done, and the run waits "
                         "for the window that opens on %s (wait %u of %u)",
                         obstacle, status->nodes_done, run->plan.node_count, until,
                         status->windows_lost, options->policy.not_now_windows);
    }
    return !status->touched ? xasprintf("the next window opens on %s", until)
                            : xasprintf("%u of %u nodes are done; the run waits for the next "
                                        "window, which opens on %s",
                                        status->nodes_done, run->plan.node_count, until);
}
