/* See commands.h. */
#include "real-backend/run/account/commands.h"

#include "core/driver/password.h"
#include "core/driver/plan_file.h"
#include "core/driver/report/items.h"
#include "real-backend/run/continuation/stored_options.h"

char *run_cluster_argument(const struct run_request *request)
{
    CAU_TEXT(argument);
    cau_text_word(&argument, request->cluster != NULL ? request->cluster : "CLUSTER");
    if (kind_of_backend(request->backend) != KIND_PACEMAKER) {
        cau_text_flag(&argument, "--backend", request->backend);
    }
    cau_text_flag(&argument, "--credential", request->options.credential);
    cau_text_flag(&argument, CAU_PASSWORD_FLAG, cau_password_later_source());
    return cau_text_take(&argument);
}

char *run_format_old_command(const char *cluster, const cJSON *record)
{
    return xasprintf("caucus run %s%s", cluster,
                     json_get_string(record, "RunPlan", json_get_string(record, "Run", "")));
}

void run_set_advice_commands(struct cau_items *items, const struct run_request *request,
                             const cJSON *record, bool after_unfinished_rollback)
{
    CAU_OWNED char *cluster = run_cluster_argument(request);
    CAU_OWNED char *missing = stored_options_list_missing(record);
    bool is_stored = json_get(record, "Profile") != NULL, by_role = json_get_bool(record, "ByRole");
    CAU_OWNED char *command =
        !is_stored ? run_format_old_command(cluster, record)
                   : xasprintf(after_unfinished_rollback ? "caucus run %s --same-options"
                                                         : "caucus continue %s",
                               cluster);
    CAU_OWNED char *omitted =
        !is_stored         ? xstrdup(CAU_SAME_OPTIONS)
        : *missing != '\0' ? xasprintf(" with the %s's %s", by_role ? "role" : "run", missing)
                           : NULL;
    bool is_complete =
        json_get(record, "Run") != NULL || (is_stored && by_role && !after_unfinished_rollback);
    const char *plan = is_stored ? json_get_string(record, "Plan", NULL) : NULL;
    cau_items_set_commands(items, cluster, command, is_complete ? NULL : omitted);
    cau_replace(&items->omitted, omitted != NULL ? xstrdup(omitted) : NULL);
    cau_replace(&items->plan, plan != NULL ? xstrndup(plan, PLAN_SHORT_DIGEST) : NULL);
}

char *run_rollback_command(const char *cluster, const cJSON *record,
                           struct run_rollback_scope scope)
{
    CAU_TEXT(command);
    cau_text_printf(&command, "caucus rollback %s", cluster);
    if (scope.run != NULL) {
        CAU_OWNED char *prefix = xstrndup(scope.run, 8);
        cau_text_say(&command, " ");
        cau_text_word(&command, prefix);
    }
    cau_text_flag(&command, "--nodes", scope.nodes);
    cau_text_say(&command, " --partial"); /* only the nodes know whether they can undo everything */
    if (json_count(json_get(record, "Profile")) + json_count(json_get(record, "Omitted")) > 0) {
        cau_text_say(&command, " --same-options");
    }
    if (scope.query != NULL) { /* the update may have had another plug-in in the first place */
        CAU_OWNED char *query = xasprintf("Query=%s", scope.query);
        cau_text_flag(&command, "--cau-plugin-name", scope.plugin);
        cau_text_flag(&command, "--cau-plugin-arguments", query);
    }
    return cau_text_take(&command);
}
