/* See suspects.h. */
#include "real-backend/node/suspects.h"

#include "real-backend/node/apt/apt.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/packages/missing.h"
#include "real-backend/node/rpm/rpm.h"

/* Both of these append a line for each NAME=VERSION, and return NULL or an error message. A suspect
 * counts as installed until its downgrade or removal is complete. */

static char *append_debs(struct cau_text *lines, const struct strv *ids)
{
    CAU_AT_END(apt_state_done) struct apt_state state = {0};
    char *error = ids->count > 0 ? apt_state_read(&state) : NULL;
    for (uint32_t i = 0; error == NULL && i < ids->count; i++) {
        CAU_OWNED char *name = xstrdup(ids->list[i]);
        char *version = name;
        const struct apt_package *now = apt_state_find(&state, strsep(&version, "="));
        enum wire_suspect found = WIRE_SUSPECT_UNDONE;
        if (apt_is_present(now) && streq(now->version, version)) {
            found = dpkg_unfinished(now->status) ? WIRE_SUSPECT_UNFINISHED : WIRE_SUSPECT_INSTALLED;
        } else if (apt_is_present(now) && apt_older(wire_text(version), now->version)) {
            found = WIRE_SUSPECT_REPLACED;
        } else if (apt_is_present(now) && !apt_older(now->version, wire_text(version))) {
            return xasprintf("dpkg cannot compare %s with version %s", ids->list[i], now->version);
        } else if (apt_is_present(now) && dpkg_unfinished(now->status)) {
            found = WIRE_SUSPECT_INSTALLED;
        }
        cau_text_printf(lines, "%c%s\n", (char)found, ids->list[i]);
    }
    return error;
}

static char *append_rpms(struct cau_text *lines, const struct rpm_list *packages)
{
    CAU_AT_END(rpm_state_done) struct rpm_state state = {0};
    char *error = packages->count > 0 ? rpm_state_read(&state) : NULL;
    for (uint32_t i = 0; error == NULL && i < packages->count; i++) {
        const struct rpm_package *suspect = &packages->list[i];
        const struct rpm_package *now = rpm_newest(&state.installed, suspect);
        int order = now != NULL ? rpm_compare(now->version, suspect->version) : -1;
        bool unfinished = now != NULL && rpm_has(&state.unfinished, now->id);
        enum wire_suspect found = WIRE_SUSPECT_REPLACED;
        if (order == 0) {
            found = unfinished ? WIRE_SUSPECT_UNFINISHED : WIRE_SUSPECT_INSTALLED;
        } else if (order < 0) {
            found = unfinished ? WIRE_SUSPECT_INSTALLED : WIRE_SUSPECT_UNDONE;
        }
        cau_text_printf(lines, "%c%s\n", (char)found, suspect->id);
    }
    return error;
}

static void list_suspects(const struct wire_request *request, struct strv *debs,
                          struct rpm_list *rpms)
{
    for (uint32_t i = 0; i < request->suspect_count; i++) {
        const struct wire_pair *suspect = &request->suspects[i];
        if (streq(suspect->name, "apt")) {
            strv_add(debs, wire_text(suspect->value));
        } else if (streq(suspect->name, "dnf") || streq(suspect->name, "zypper")) {
            rpm_add_id(rpms, wire_text(suspect->value));
        }
    }
}

/* An unmarked node is sent the versions that other nodes have rolled back. Its mirror may never get
 * them. If a run installs one again, it pins it, and the node records it anew. */
static void forget_missing(const struct wire_request *request)
{
    STRV debs = {0}, ids = {0};
    RPM_LIST rpms = {0};
    list_suspects(request, &debs, &rpms);
    for (uint32_t i = 0; i < rpms.count; i++) {
        strv_addf(&ids, "%s=%s", rpms.list[i].name, rpms.list[i].version);
    }
    pkg_missing_forget("apt", &debs);
    pkg_missing_forget("rpm", &ids);
}

static char *report_suspects(struct node_job *job)
{
    STRV debs = {0};
    RPM_LIST rpms = {0};
    CAU_TEXT(lines);
    list_suspects(job->request, &debs, &rpms);
    char *error = append_debs(&lines, &debs);
    if (error == NULL) {
        error = append_rpms(&lines, &rpms);
    }
    node_say_note(job, WIRE_NOTE_SUSPECTS, lines.data);
    return error;
}

void node_scan(struct node_job *job)
{
    if (job->request->marked) {
        CAU_OWNED char *error = report_suspects(job);
        if (error != NULL) {
            node_say_end(job, CAU_RC_FAILED, 0, "cannot look up the suspect updates: %s", error);
            return;
        }
    } else if (*wire_text(job->request->run) != '\0') {
        forget_missing(job->request);
    }
    node_plugin(job);
}
