/* Staging and probing of the plug-in apt: the exact versions that were offered, downloaded. */
#include "real-backend/node/apt/changelog.h"
#include "real-backend/node/apt/undo.h"
#include "real-backend/protocol/deb_version.h"

/* Downloads `ids`; `ret_missing`: those that are not there afterwards. */
static void download(struct apt_work *work, const struct strv *ids, bool again,
                     struct strv *ret_missing)
{
    STRV argv = {0};
    NODE_TOOL run = {0};
    CAU_AT_END(apt_changes_done) struct apt_changes changes = {0};
    bool in_place;
    apt_work_command(&argv, work->options, "--download-only", again);
    if (apt_interrupted(&work->state)) {
        strv_add(&argv, "-oDebug::NoLocking=1"); /* else apt-get wants it repaired first */
    }
    strv_add(&argv, "install");
    apt_add_ids(&argv, ids);
    apt_call(&run, &argv, work->options, NULL, NULL);
    if (run.status != 0) {
        apt_work_fail(work, "apt-get --download-only", &run);
    }
    if (pkg_keep_first(&work->why, apt_simulate(&changes, work->options, "install", ids, true))) {
        pkg_keep_first(&work->why,
                       apt_missing(ret_missing, &in_place, &changes, work->options, ids));
        if (work->why == NULL || ret_missing->count < ids->count) {
            apt_undo_prepare(work, &changes);
        }
    }
    if (work->why == NULL && ret_missing->count > 0) {
        CAU_OWNED char *names = pkg_name_some(ret_missing);
        work->why = xasprintf(PKG_NOT_STAGED ": %s", "apt-get", names);
    }
}

void apt_stage(const struct plugin_request *request, const struct apt_options *options)
{
    struct apt_work work;
    STRV ids = {0}, missing = {0}, asked = {0}, cves = {0};
    bool again, any = false;
    bool good = apt_work_init(&work, request, options);
    if (good) {
        apt_work_todo(&ids, &work, &again);
        good = ids.count == 0 || apt_work_is_exact(&work, &ids);
    }
    if (!good) {
        apt_work_refuse(&work);
    } else {
        if (ids.count > 0) {
            download(&work, &ids, again, &missing);
        }
        bool attributed = missing.count > 0; /* is it known which updates the failure concerns? */
        for (uint32_t i = 0; i < missing.count; i++) {
            attributed = attributed && strv_contains(&ids, missing.list[i]);
        }
        for (uint32_t i = 0; i < request->update_count; i++) {
            strv_add(&asked, request->updates[i].id);
        }
        apt_find_new_cves(&cves, options, &asked, NULL);
        for (uint32_t i = 0; i < request->update_count; i++) {
            struct wire_update update = request->updates[i];
            CAU_OWNED char *advisories =
                pkg_join_advisories(request, wire_text(update.name), wire_text(update.version),
                                    deb_version_compare, cves.list[i]);
            update.advisories = advisories;
            bool lacks = strv_contains(&missing, update.id) ||
                         (work.why != NULL && !attributed && strv_contains(&ids, update.id));
            update.outcome = lacks ? CAU_UPDATE_FAILED : CAU_UPDATE_SUCCEEDED;
            update.error = lacks ? APT_FAILED : 0;
            update.restart = false;
            update.description = lacks ? work.why : update.description;
            update.log = lacks ? work.log : NULL;
            any = any || !lacks;
            plugin_say_update(&update);
        }
        if (work.why != NULL && !any) {
            plugin_say_failed(APT_FAILED, "%s", work.why);
        } else {
            plugin_say_ok();
        }
    }
    apt_work_done(&work);
}

void apt_probe(const struct plugin_request *request)
{
    struct apt_options options = {0};
    struct apt_work work;
    if (!apt_work_init(&work, request, &options)) {
        apt_work_refuse(&work);
    } else {
        for (uint32_t i = 0; i < request->update_count; i++) {
            apt_work_report(&work, &work.items[i], false);
        }
        plugin_say_ok();
    }
    apt_work_done(&work);
}
