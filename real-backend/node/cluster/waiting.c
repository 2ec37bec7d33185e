/* See waiting.h. */
#include "real-backend/node/cluster/waiting.h"

#include "real-backend/node/cluster/document.h"

#include <dirent.h>
#include <errno.h>
#include <unistd.h>

#define FILE_PREFIX "waiting-"
#define CONFIG      "/cib[@have-quorum='1']/configuration/crm_config"

static enum cib_answer add_entry(const struct node_job *job, const char *run)
{
    if (job->kind == KIND_MACHINE) {
        CAU_OWNED char *file = xasprintf(NODE_STATE "/" FILE_PREFIX "%s", run);
        return node_write(file, "") == 0 ? CIB_DONE : CIB_SILENT;
    }
    CAU_OWNED char *why = NULL;
    CAU_TEXT(xpath);
    CAU_TEXT(xml);
    cau_text_say(&xpath, CONFIG);
    cau_text_printf(&xml,
                    "<crm_config><cluster_property_set id='" STORE_SET_REQUEST "'>"
                    "<nvpair id='" WAITING_PREFIX "%s' name='" WAITING_PREFIX "%s' value='true'/>"
                    "</cluster_property_set></crm_config>",
                    run, run);
    return cib_modify(&xpath, &xml, &why) == CIB_DONE ? CIB_DONE : CIB_SILENT;
}

static enum cib_answer find_files(const char *run, bool remove)
{
    CAU_OWNED char *path = node_path(NODE_STATE), *prefix = xasprintf(FILE_PREFIX "%s", run);
    DIR *dir = opendir(path);
    if (dir == NULL) {
        return errno == ENOENT ? CIB_NO_PLACE : CIB_SILENT;
    }
    enum cib_answer answer = CIB_NO_PLACE;
    for (const struct dirent *entry; answer != CIB_SILENT && (entry = readdir(dir)) != NULL;) {
        if (starts_with(entry->d_name, prefix)) {
            answer = !remove || unlinkat(dirfd(dir), entry->d_name, 0) == 0 ? CIB_DONE : CIB_SILENT;
        }
    }
    closedir(dir);
    return answer;
}

static enum cib_answer find_pairs(const char *run, bool remove)
{
    CAU_OWNED char *xml = NULL;
    CAU_OWNED char *xpath =
        xasprintf("//crm_config//nvpair[starts-with(@name,'" WAITING_PREFIX "%s')]", run);
    enum cib_answer answer = cib_query(xpath, &xml);
    return answer == CIB_DONE && remove ? cib_delete_all(xpath) : answer;
}

/* Carries out all three requests on the list of a document. */
static enum cau_result_code edit_list(struct document *document, const struct wire_request *request)
{
    const char *run = wire_text(request->run);
    STRV runs = {0};
    CAU_TEXT(kept);
    bool found = false;
    strv_split(&runs, document->store.waiting, " ");
    for (uint32_t i = 0; i < runs.count; i++) {
        bool matches = starts_with(runs.list[i], run);
        found |= matches;
        if (!matches || streq(request->name, WAITING_FIND)) {
            cau_text_item(&kept, " ", "%s", runs.list[i]);
        }
    }
    if (streq(request->name, WAITING_ADD)) {
        cau_text_item(&kept, " ", "%s", run);
        found = true;
    }
    char *list = cau_text_take(&kept);
    cau_pool_add(&document->pool, list);
    document->store.waiting = list;
    return found ? CAU_RC_OK : CAU_RC_REFUSED;
}

bool node_waiting(struct node_job *job)
{
    const char *name = wire_text(job->request->name), *run = wire_text(job->request->run);
    bool add = strcmp(name, WAITING_ADD) == 0, remove = strcmp(name, WAITING_REMOVE) == 0;
    if (!add && !remove && strcmp(name, WAITING_FIND) != 0) {
        return false;
    }
    if ((add || *run != '\0') && !node_is_name(run, 36)) {
        node_say_end(job, CAU_RC_FAILED, 0, "%s: run must be a RunId", name);
        return true;
    }
    if (job->kind == KIND_PATRONI) {
        document_change_and_end(job, edit_list);
        return true;
    }
    enum cib_answer answer = add                         ? add_entry(job, run)
                             : job->kind == KIND_MACHINE ? find_files(run, remove)
                                                         : find_pairs(run, remove);
    if (answer == CIB_DONE || answer == CIB_NO_PLACE) {
        node_say_end(job, answer == CIB_DONE ? CAU_RC_OK : CAU_RC_REFUSED, 0, "%s", "");
    } else {
        node_say_end(job, CAU_RC_UNKNOWN, 0, "the list of waiting runs cannot be used: %s",
                     job->kind == KIND_MACHINE ? NODE_STATE " is not writable"
                                               : "Pacemaker does not answer, or has no quorum");
    }
    return true;
}
