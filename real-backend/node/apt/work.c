/* What a staging and an installation of the plug-in apt have in common: see work.h. */
#include "real-backend/node/apt/work.h"

#include "real-backend/node/apt/dpkg_state.h"

#include <stdlib.h>
#include <string.h>

/* ---- what is asked for, and what of it is to do ---- */

static char *status_of(const struct apt_state *state, const char *name)
{
    const struct apt_package *package = apt_state_find(state, name);
    return package == NULL ? xstrdup("") : xasprintf("%s %s", package->version, package->status);
}

bool apt_work_init(struct apt_work *work, const struct plugin_request *request,
                   const struct apt_options *options)
{
    *work = (struct apt_work){.request = request, .options = options};
    cau_text_init(&work->said);
    work->items = xcalloc(request->update_count, sizeof(*work->items));
    work->why = apt_state_read(&work->state);
    for (uint32_t i = 0; work->why == NULL && i < request->update_count; i++) {
        struct apt_item *item = &work->items[i];
        item->update = &request->updates[i];
        if (!apt_id_scan(item->update->id, &item->name, &item->version)) {
            work->why = xasprintf("the update \"%.80s\" must have the form NAME=VERSION, with a "
                                  "valid package name and version",
                                  item->update->id);
        } else {
            item->before = status_of(&work->state, item->name);
        }
    }
    return work->why == NULL;
}

void apt_work_done(struct apt_work *work)
{
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        free(work->items[i].name);
        free(work->items[i].version);
        free(work->items[i].before);
    }
    free(work->items);
    free(work->why);
    free(work->log);
    apt_state_done(&work->state);
    apt_failures_done(&work->failures);
    apt_failures_done(&work->spoken);
    free(work->current);
    cau_text_done(&work->said);
}

void apt_work_todo(struct strv *ret, const struct apt_work *work, bool *ret_again)
{
    *ret_again = false;
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        const struct apt_item *item = &work->items[i];
        const struct apt_package *package = apt_state_find(&work->state, item->name);
        bool same = package != NULL && strcmp(package->version, item->version) == 0;
        bool again = same && (strcmp(package->flags, "ok") != 0 ||
                              strcmp(package->status, "half-installed") == 0);
        if (!same || again || strcmp(package->status, "config-files") == 0) {
            strv_add(ret, item->update->id);
            *ret_again = *ret_again || again;
        }
    }
}

bool apt_work_is_exact(struct apt_work *work, const struct strv *ids)
{
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    STRV extra = {0};
    work->why = apt_simulate(&changes, work->options, "install", ids, true);
    for (uint32_t i = 0; i < changes.count; i++) {
        CAU_OWNED char *id = xasprintf("%s=%s", changes.list[i].name, changes.list[i].version);
        if (!strv_contains(ids, id)) {
            strv_add(&extra, id);
        }
    }
    if (work->why == NULL && extra.count > 0) {
        CAU_OWNED char *names = pkg_name_some(&extra);
        work->why = xasprintf("apt would also install packages that were not requested: %s", names);
    } else if (work->why == NULL && changes.removed.count > 0 &&
               !work->options->common.allow_remove) {
        CAU_OWNED char *names = pkg_name_some(&changes.removed);
        work->why = xasprintf("apt would remove packages, and AllowRemove is false: %s", names);
    }
    return work->why == NULL;
}

void apt_work_command(struct strv *argv, const struct apt_options *options, const char *how,
                      bool again)
{
    apt_get(argv, options);
    strv_add(argv, "-q");
    strv_add(argv, how);
    strv_add(argv, "--no-install-recommends"); /* those that belong to it are among the ids */
    if (!options->common.allow_remove) {
        strv_add(argv, "--no-remove");
    }
    if (again) {
        strv_add(argv, "--reinstall");
    }
}

/* ---- reporting ---- */

void apt_work_fail(struct apt_work *work, const char *what, const struct node_tool *run)
{
    CAU_OWNED char *said = xasprintf("%s%s%s", work->said.data, run->output, run->errors);
    cau_replace(&work->log, plugin_log(said, strlen(said)));
    work->why = apt_sentence(what, run);
}

/* Why an update is not there, one line; `*ret_log`: what was printed. */
static char *describe_failure(const struct apt_work *work, const struct apt_item *item,
                              const char **ret_log)
{
    const struct apt_failure *failure = apt_failure_find(&work->failures, item->name);
    if (failure != NULL) {
        *ret_log = failure->log;
        return apt_failure_cause(failure);
    }
    if (work->why != NULL && !work->ended) {
        *ret_log = work->log;
        return xstrdup(work->why);
    }
    CAU_OWNED char *now = status_of(&work->state, item->name);
    const char *is = *now != '\0' ? now : "not installed";
    return xasprintf("%sits state in dpkg is: %s",
                     work->ended ? "the installation was interrupted; " : "", is);
}

void apt_work_report(const struct apt_work *work, const struct apt_item *item, bool restart)
{
    struct wire_update update = {.id = item->update->id,
                                 .name = item->name,
                                 .version = item->version,
                                 .title = item->update->title,
                                 .restart = restart};
    CAU_OWNED char *text = NULL;
    CAU_OWNED char *now = status_of(&work->state, item->name);
    if (apt_state_has(&work->state, item->name, item->version)) {
        update.outcome = CAU_UPDATE_SUCCEEDED;
    } else if (work->ended && strcmp(now, wire_text(item->before)) == 0) {
        update.outcome = CAU_UPDATE_CANCELED;
    } else {
        const struct apt_failure *failure = apt_failure_find(&work->failures, item->name);
        bool status = failure != NULL && failure->error != 0;
        update.outcome = CAU_UPDATE_FAILED;
        update.error = status ? failure->error : APT_FAILED;
        text = describe_failure(work, item, &update.log);
        update.description = text;
    }
    const struct apt_package *package = apt_state_find(&work->state, item->name);
    update.unfinished = package != NULL && dpkg_unfinished(package->status);
    plugin_say_update(&update);
}

void apt_work_refuse(const struct apt_work *work)
{
    for (uint32_t i = 0; i < work->request->update_count; i++) {
        struct wire_update update = work->request->updates[i];
        update.outcome = CAU_UPDATE_FAILED;
        update.error = APT_FAILED;
        update.restart = false;
        update.description = work->why;
        update.log = work->log;
        plugin_say_update(&update);
    }
    plugin_say_failed(APT_FAILED, "%s", work->why);
}
