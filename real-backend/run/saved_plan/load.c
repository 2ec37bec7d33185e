/* The command line of `caucus run --plan`. See saved_plan.h. */
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "real-backend/run/saved_plan/saved_plan.h"

/* The first flag that would change what the plan does, or NULL. */
static const char *find_conflict(const struct run_request *request, char buf[CAU_OPTION_FLAG_MAX])
{
    for (size_t i = 0; i < request->setting_count; i++) {
        const char *name = request->settings[i].option->name;
        if (!streq(name, "force") && !streq(name, "confirm") && !streq(name, "what_if") &&
            !streq(name, "credential")) {
            return cau_option_flag(request->settings[i].option, buf);
        }
    }
    return request->profile != NULL                            ? "--profile"
           : request->approved != NULL                         ? "--approved"
           : request->same_options                             ? "--same-options"
           : request->skip != NULL                             ? "--skip"
           : kind_of_backend(request->backend) == KIND_MACHINE ? "--backend local"
                                                               : NULL;
}

static int check_approval(const struct run_request *request)
{
    const struct saved_plan *plan = &request->plan;
    const char *digest = plan_file_digest(plan->json);
    if (plan->digest != NULL && strncasecmp(digest, plan->digest, strlen(plan->digest)) != 0) {
        run_say(request, "refused: %s holds the plan %.*s, not %s; it was replaced", plan->dir,
                PLAN_SHORT_DIGEST, digest, plan->digest);
        return CAU_EXIT_REFUSED;
    }
    if (!json_get_bool(plan->json, "Ready")) {
        run_say(request,
                "refused: the plan is not ready; fix what %s/index.html lists, and make a new one",
                plan->dir);
        return CAU_EXIT_REFUSED;
    }
    return 0;
}

int saved_plan_load(struct run_request *request)
{
    struct saved_plan *plan = &request->plan;
    char flag[CAU_OPTION_FLAG_MAX], *why = NULL;
    if (plan->digest != NULL && (plan->dir == NULL || strlen(plan->digest) < PLAN_SHORT_DIGEST)) {
        run_say(request, "--digest: needs --plan, and at least %d digits", PLAN_SHORT_DIGEST);
        return CAU_EXIT_USAGE;
    }
    if (plan->dir == NULL) {
        return 0;
    }
    if (request->resume) {
        run_say(request, "--resume: continues with the plan of that run; remove --plan");
        return CAU_EXIT_USAGE;
    }
    const char *conflict = find_conflict(request, flag);
    if (conflict != NULL) {
        run_say(request, "%s: cannot be combined with --plan; make a new plan with it", conflict);
        return CAU_EXIT_USAGE;
    }
    plan->json = plan_file_read(plan->dir, &plan->key, &why);
    if (plan->json == NULL) {
        return run_say_why(request, why, CAU_EXIT_INPUT);
    }
    const char *skip = json_get_string(plan->json, "Skip", NULL);
    request->skip = skip != NULL ? xstrdup(skip) : NULL;
    request->profile = plan->profile = xasprintf("%s/" PLAN_PROFILE_FILE, plan->dir);
    request->approved = plan->updates = xasprintf("%s/" PLAN_UPDATES_FILE, plan->dir);
    if (request->cluster == NULL) {
        request->cluster = json_get_string(plan->json, "ReachedBy", "");
    }
    return check_approval(request);
}

void saved_plan_clear(struct saved_plan *plan)
{
    cJSON_Delete(plan->json);
    cJSON_Delete(plan->left_out);
    free(plan->key);
    free(plan->profile);
    free(plan->updates);
    free(plan->missing);
    free(plan->stopped_for);
    free(plan->incomplete);
    strv_clear(&plan->installed_on);
}
