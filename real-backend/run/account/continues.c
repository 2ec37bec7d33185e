/* When a run continues that waits for its next window. The nodes have that in RUN_RESULT_FILE. */
#include "core/cli/calendar.h"
#include "core/driver/report/json_tree.h"
#include "core/driver/times.h"
#include "core/util/plain.h"
#include "real-backend/run/account/account.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/holder.h"

void continues_store(cJSON *result, const struct run *run)
{
    const struct cau_options *options = &run->scenario->options;
    cau_msec at = run_status(run).will_rest_until;
    char text[CAU_MOMENT_MAX];
    if (at == 0 || at == CAU_NEVER) {
        return;
    }
    cJSON *continues = json_set(result, "Continues", cJSON_CreateObject());
    json_set_string(continues, "At", cau_word_time(at, text));
    json_set_string(continues, "Text",
                    cau_calendar_say(options->windows, options->window_count, at, text));
    json_set(continues, "NoWait", cJSON_CreateBool(run->request->no_wait));
    json_set(continues, "ByRole", cJSON_CreateBool(run->request->as_role != NULL));
}

cJSON *continues_find(const struct snapshot *snapshot, const struct run_told *told)
{
    struct cau_rest rest;
    if (!run_rests(snapshot, &rest) || rest.handed_over) {
        return NULL;
    }
    JSON_OWNED *result = run_newest_result(snapshot, told, cau_word_guid(rest.run, (char[37]){0}));
    return cJSON_DetachItemFromObjectCaseSensitive(result, "Continues");
}

void continues_print(const cJSON *continues)
{
    cau_msec at, now = run_now();
    char span[RUN_AGO];
    if (!cau_parse_time(json_get_string(continues, "At", ""), &at)) {
        return;
    }
    CAU_OWNED char *text = cau_plain_line(xstrdup(json_get_string(continues, "Text", "")));
    if (at < now) {
        printf("Continues was due on %s, %s ago, but no coordinator has continued it yet\n", text,
               run_ago(now - at, span));
    } else {
        printf("Continues on %s, in %s%s\n", text, run_ago(at - now, span),
               json_get_bool(continues, "NoWait") ? ", if the run is started again" : "");
    }
}
