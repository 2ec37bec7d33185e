/* See advice.h. */
#include "core/driver/report/advice.h"

#include "core/util/plain.h"
#include "core/util/strv.h"

#include <assert.h>

static const char *const texts[] = {
#define ADVICE(name, text) text,
#include "core/driver/report/advice.def"
};

/* Appends the value of the {name} with which the text starts. */
static void append_value(struct cau_text *out, const char *text,
                         const struct cau_advice_values *values)
{
    const struct {
        const char *name, *value, *fallback;
    } all[] = {{"{cluster}", values->cluster, "CLUSTER"},
               {"{run}", values->run, "caucus run CLUSTER"},
               {"{options}", values->options, ""},
               {"{same}", values->options != NULL ? "" : NULL, " with the same options"},
               {"{rollback}", values->rollback, "caucus rollback CLUSTER"},
               {"{verb}", values->verb, "run"},
               {"{host}", values->host, "the coordinator's machine"},
               {"{nodes}", values->nodes, ""},
               {"{services}", values->services, ""},
               {"{moves}", values->moves, ""},
               {"{clears}", values->clears, ""},
               {"{detail}", values->detail, ""}};
    size_t i = 0;
    while (!starts_with(text, all[i].name)) {
        i++;
        assert(i < ARRAY_SIZE(all));
    }
    cau_text_say(out, all[i].value != NULL ? all[i].value : all[i].fallback);
}

static char *expand(const char *text, const struct cau_advice_values *values)
{
    CAU_TEXT(line);
    for (const char *brace; (brace = strchr(text, '{')) != NULL; text = strchr(brace, '}') + 1) {
        cau_text_add(&line, text, (size_t)(brace - text));
        append_value(&line, brace, values);
    }
    cau_text_say(&line, text);
    return cau_plain_line(cau_text_take(&line));
}

char *cau_advice_format(enum cau_advice advice, const struct cau_advice_values *values)
{
    return expand(texts[advice], values);
}

char *cau_advice_format_simulated(enum cau_advice advice, const struct cau_advice_values *values)
{
    static const char *const steps[ARRAY_SIZE(texts)] = {
        [CAU_ADVICE_CONFIRM_FENCING] = "make sure that {nodes} is off, and confirm its fencing",
        [CAU_ADVICE_UNBLOCK] = "stop the blocked service on {nodes} by hand, and clean it up",
        [CAU_ADVICE_BRING_BACK] = "bring back {nodes}",
        [CAU_ADVICE_EXPLAIN_CRASH] = "find out why {nodes} went down",
        [CAU_ADVICE_START_NODES] = "start {nodes} again",
        [CAU_ADVICE_UPGRADE_PACEMAKER] = "upgrade Pacemaker on {nodes} by hand",
        [CAU_ADVICE_SHOW_FAILURES] = "get the services running",
        [CAU_ADVICE_CHECK_VOTES] = "restore or add votes for quorum",
        [CAU_ADVICE_SHOW_STATUS] = "find out {detail}",
        [CAU_ADVICE_RUN_AGAIN] = "{detail}run again",
        [CAU_ADVICE_RESUME] = "resume the run",
        [CAU_ADVICE_TAKE_OVER] = "or take it over from another machine",
    };
    return expand(steps[advice] != NULL ? steps[advice] : texts[advice], values);
}
