/* See auto_rollback.h. */
#include "real-backend/run/marks/auto_rollback.h"

#include "real-backend/run/holder.h"

static char *copy_text(const char *text)
{
    return text != NULL ? xstrdup(text) : NULL;
}

static void clear_names(char **names, uint32_t *count)
{
    while (*count > 0) {
        free(names[--*count]);
    }
}

static void make_options(const struct run *update, struct cau_options *ret)
{
    const struct run_request *request = update->request;
    char id[37];
    cau_options_copy(ret, request->resume ? &update->scenario->options : &request->options);
    if (request->resume) {
        const char *given = request->options.credential;
        cau_replace(&ret->credential,
                    copy_text(given != NULL ? given : update->live.manifest.credential));
        cau_replace(&ret->cluster_name, NULL); /* a scenario may spell it differently */
    }
    cau_auto_rollback_policy(&ret->policy);
    ret->force = true;
    cau_replace(&ret->reason, xasprintf("automatic rollback after run %.8s",
                                        cau_word_guid(run_status(update).run, id)));
    clear_names(ret->keep_suspects, &ret->keep_suspect_count);
    /* To a rollback, `nodes` means all of them, marked or not. */
    clear_names(ret->only_nodes, &ret->only_node_count);
    clear_names(ret->exclude, &ret->exclude_count);
    ret->exclude = xreallocarray(ret->exclude, update->plan.node_count, sizeof *ret->exclude);
    for (uint32_t i = 0; i < update->plan.node_count; i++) {
        if (update->plan.nodes[i].excluded) {
            ret->exclude[ret->exclude_count++] = xstrdup(update->names.nodes[i]);
        }
    }
}

static void make_request(const struct run *update, struct auto_rollback *rollback)
{
    const struct run_request *given = update->request;
    const struct run_manifest *manifest = &update->live.manifest;
    struct run_request *request = &rollback->request;
    rollback->command = *given->command;
    rollback->command.name = "rollback";
    rollback->cluster = xstrdup(given->cluster != NULL ? given->cluster : manifest->spelled);
    *request = *given;
    request->command = &rollback->command;
    request->cluster = rollback->cluster;
    request->backend = given->resume ? kind_words[manifest->kind].backend : given->backend;
    request->plan = (struct saved_plan){0};
    request->out = request->approved = request->resume_dir = NULL;
    request->resume = request->take_over = request->when_expired = request->same_options = false;
    request->ends_pause = false;
    request->stored = NULL;
    request->dead_stamp = 0;
    make_options(update, &request->options);
}

bool auto_rollback_prepare(const struct run *update, struct run *ret)
{
    if (update->driver.state == NULL) {
        return false;
    }
    const struct cau_status_run status = run_status(update);
    if (!cau_auto_rollback_follows(&status)) {
        return false;
    }
    if (!run_release_signals()) {
        run_say(update->request, "note: the automatic rollback is skipped because of the signal");
        return false;
    }
    struct auto_rollback *rollback = xcalloc(1, sizeof *rollback);
    make_request(update, rollback);
    rollback->update = update->plan;
    rollback->update.nodes = rollback->nodes =
        xmemdup(update->plan.nodes, update->plan.node_count, sizeof *rollback->nodes);
    rollback->began = status.began;
    *ret = (struct run){.request = &rollback->request,
                        .after = rollback,
                        .pre_script = copy_text(update->pre_script),
                        .post_script = copy_text(update->post_script),
                        .live = {.lock = -1}};
    return true;
}

void auto_rollback_free(struct auto_rollback *rollback)
{
    if (rollback != NULL) {
        cau_options_done(&rollback->request.options);
        free(rollback->nodes);
        free(rollback->cluster);
        free(rollback);
    }
}

/* An earlier coordinator of the role has handed a rollback over, or has died in it. */
static bool is_left_by_role(const struct snapshot *snapshot)
{
    struct cau_rest rest;
    return run_read_progress(snapshot).is_rollback &&
           (run_holder_is_role(snapshot) || (run_rests(snapshot, &rest) && rest.handed_over));
}

int auto_rollback_apply_marks(struct run *run, const struct real_answer *answer)
{
    struct run_request *request = run->request;
    struct cau_policy *policy = &request->options.policy;
    const size_t setting_count = request->setting_count;
    const bool take_over = request->take_over;
    if (request->as_role != NULL && is_left_by_role(&answer->snapshot)) {
        request->take_over = policy->auto_rollback = true;
    }
    /* The command line selects updates, and is no selection of what to undo. */
    request->setting_count = run->after != NULL ? 0 : setting_count;
    int code = run_apply_marks(run, answer);
    request->setting_count = setting_count;
    request->take_over = take_over;
    if (cau_auto_rollback_is(policy)) {
        cau_auto_rollback_policy(policy);
    }
    return code;
}

void auto_rollback_limit(struct run *run)
{
    cau_auto_rollback_limit(&run->after->update, run->after->began, run_now(), &run->plan,
                            run->made.nodes);
}
