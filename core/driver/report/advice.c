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

char *cau_advice_format(enum cau_advice advice, const struct cau_advice_values *values)
{
    CAU_TEXT(line);
    const char *text = texts[advice];
    for (const char *brace; (brace = strchr(text, '{')) != NULL; text = strchr(brace, '}') + 1) {
        cau_text_add(&line, text, (size_t)(brace - text));
        append_value(&line, brace, values);
    }
    cau_text_say(&line, text);
    return cau_plain_line(cau_text_take(&line));
}
