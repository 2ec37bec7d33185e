/* A run keeps its plan when it is resumed, taken over, or continued in a later window. See
 * saved_plan.h. */
#include "core/driver/exit.h"
#include "core/driver/plan_file.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "real-backend/coordinator/download.h"
#include "real-backend/protocol/approval.h"
#include "real-backend/run/continuation/stored_options.h"
#include "real-backend/run/saved_plan/saved_plan.h"

#define FETCH_MS    10000
#define FETCH_NODES 3 /* to ask for a plan whose digest was not stored */

int saved_plan_keep(struct run *run)
{
    const struct saved_plan *plan = &run->request->plan;
    if (plan->json == NULL) {
        return 0;
    }
    char *why = NULL;
    CAU_OWNED char *text = json_print(plan->json);
    if ((plan->key != NULL && run_live_put(&run->live, PLAN_KEY_FILE, plan->key, &why) != 0) ||
        run_live_put(&run->live, PLAN_FILE, text, &why) != 0 ||
        run_live_put(&run->live, RUN_LIVE_EXPECTED, run->forecast, &why) != 0) {
        return run_say_why(run->request, why, CAU_EXIT_INTERNAL);
    }
    return 0;
}

/* Only root can read the nodes' copies, and root can read the CIB's secrets anyway. */
void saved_plan_upload(struct run *run)
{
    struct saved_plan *plan = &run->request->plan;
    if (plan->json != NULL && !plan->uploaded && run_status(run).touched) {
        CAU_OWNED char *text = json_print(plan->json);
        if (plan->key != NULL) {
            real_backend_save(run->backend, PLAN_KEY_FILE, plan->key);
        }
        real_backend_save(run->backend, PLAN_FILE, text);
        plan->uploaded = true;
    }
}

static bool can_compare(const cJSON *plan, const char *key)
{
    return plan != NULL && (key != NULL || plan_file_is_format_1(plan));
}

int saved_plan_reload(struct run *run)
{
    CAU_OWNED char *why = NULL, *text = run_live_text(&run->live, PLAN_FILE);
    if (text == NULL) {
        return 0;
    }
    struct saved_plan *plan = &run->request->plan;
    plan->json = plan_file_parse(text, strlen(text), &why);
    plan->key = run_live_text(&run->live, PLAN_KEY_FILE);
    if (why == NULL && !can_compare(plan->json, plan->key)) {
        why = xstrdup("cannot be used without " PLAN_KEY_FILE "; restore that file");
    }
    if (why != NULL) {
        run_say(run->request, "%s/" PLAN_FILE ": %s, or use `caucus run --take-over`",
                run->live.path, why);
        return CAU_EXIT_INPUT;
    }
    return 0;
}

const char *saved_plan_digest(const struct run *run)
{
    const struct saved_plan *plan = &run->request->plan;
    return plan->json != NULL ? plan_file_digest(plan->json) : plan->missing;
}

struct fetch {
    struct download_cache cache; /* stays empty */
    struct download file;
    cJSON *plan;
    char *key;
    char *why; /* a copy cannot be read */
};

static void on_reply(void *ctx, const struct wire_said *reply)
{
    struct fetch *fetch = ctx;
    if (!download_add(&fetch->file, &fetch->cache, reply)) {
        return;
    }
    if (streq(fetch->file.name, PLAN_KEY_FILE)) {
        cau_replace(&fetch->key, xstrndup(fetch->file.text, fetch->file.size));
    } else if (fetch->plan == NULL && streq(fetch->file.name, PLAN_FILE)) {
        cau_replace(&fetch->why, NULL);
        fetch->plan = plan_file_parse(fetch->file.text, fetch->file.size, &fetch->why);
    }
}

static cJSON *fetch_plan(const struct run *run, const struct snapshot *snapshot, const char *run_id,
                         uint32_t limit, char **ret_key)
{
    struct fetch fetch = {0};
    uint32_t answers = 0;
    for (uint32_t i = 0;
         !can_compare(fetch.plan, fetch.key) && answers < limit && i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        struct wire_request request = {
            .verb = WIRE_FETCH, .run = run_id, .name = "plan."}; /* both files */
        CAU_OWNED char *why = NULL;
        download_prepare(&request, &fetch.cache);
        answers += node->facts.member && node->facts.kind == CAU_KIND_MEMBER &&
                   real_ask(&run->cluster, real_cluster_destination(&run->cluster, node->name),
                            &request, FETCH_MS, on_reply, &fetch, &why) == 0;
        download_done(&fetch.file);
    }
    if (fetch.why != NULL) {
        run_say(run->request, "warning: the run's " PLAN_FILE " on the nodes %s", fetch.why);
    }
    free(fetch.why);
    *ret_key = fetch.key;
    return fetch.plan;
}

/* Up to 0.8.0, the nodes had a planned run's options only in its plan. */
static int adopt_options(struct run_request *request, const struct snapshot *snapshot)
{
    const cJSON *plan = request->plan.json;
    JSON_OWNED *record = xcheck(cJSON_CreateObject());
    cJSON *profile = cJSON_Parse(json_get_string(plan, "SharedProfile", NULL));
    if (request->stored != NULL || profile == NULL) {
        cJSON_Delete(profile);
        return 0;
    }
    json_set(record, "Profile", profile);
    json_set_string(record, "Plan", plan_file_digest(plan));
    stored_options_share(record);
    request->plan.has_run_options = true;
    return stored_options_apply(request, snapshot, record, STORED_TO_CONTINUE);
}

int saved_plan_follow(struct run *run, const struct real_answer *answer, const char *run_id,
                      const char *digest, bool is_approved)
{
    struct run_request *request = run->request;
    struct saved_plan *plan = &request->plan;
    CAU_OWNED char *key = NULL;
    JSON_OWNED *stored = is_approved ? fetch_plan(run, &answer->snapshot, run_id,
                                                  digest != NULL ? UINT32_MAX : FETCH_NODES, &key)
                                     : NULL;
    /* Earlier versions stored no digest, and a coordinator may die before it uploads its plan. */
    digest = digest != NULL ? digest : plan_file_digest(stored);
    if (plan->json != NULL) {
        plan->has_run_options = streq(digest, plan_file_digest(plan->json));
        if (!plan->has_run_options && (*digest != '\0' || !is_approved)) {
            run_say(request,
                    "refused: the cluster has an unfinished run that does not follow this plan; "
                    "`caucus continue %s` finishes it, and `caucus recover %s` ends it",
                    request->cluster, request->cluster);
            return CAU_EXIT_REFUSED;
        }
    } else if (can_compare(stored, key) && streq(digest, plan_file_digest(stored))) {
        run_say(request,
                "note: the unfinished run follows the plan %.*s, and installs only its versions",
                PLAN_SHORT_DIGEST, plan_file_digest(stored));
        plan->json = stored;
        plan->key = key;
        plan->has_run_options =
            request->stored != NULL && json_count(json_get(request->stored, "Omitted")) == 0;
        plan->has_run_options |= request->same_options;
        stored = NULL;
        key = NULL;
        return adopt_options(request, &answer->snapshot);
    } else if (*digest != '\0') {
        plan->missing = cau_plain_line(xstrdup(digest));
    }
    return 0;
}

bool saved_plan_leaves_out_missing(const struct run *run)
{
    return json_get_bool(run->request->plan.json, "LeaveOutMissing");
}

/* Lets apt remove only those old kernels that the plan names for each node. */
static void approve_removals(struct run *run, uint8_t plugin)
{
    real_texts_approve(run->texts, plugin, APPROVAL_ONLY_PLANNED);
    JSON_FOR_EACH (node, json_get_object(run->request->plan.json, "OldKernels")) {
        JSON_FOR_EACH (id, node) {
            CAU_OWNED char *entry =
                xasprintf(APPROVAL_REMOVAL, node->string, wire_text(cJSON_GetStringValue(id)));
            real_texts_approve(run->texts, plugin, entry);
        }
    }
}

void saved_plan_approve(struct run *run)
{
    for (uint32_t i = 0; i < run->plan.plugin_count; i++) {
        if (streq(cau_name_plugin(&run->names, (uint8_t)i), "apt")) {
            approve_removals(run, (uint8_t)i);
        }
    }
    if (saved_plan_leaves_out_missing(run)) {
        real_texts_allow_missing(run->texts);
    }
    JSON_FOR_EACH (update, json_get(run->request->plan.json, "Updates")) {
        const char *name = json_get_string(update, "PackageName", NULL);
        const char *version = json_get_string(update, "Version", NULL);
        for (uint32_t i = 0; i < run->plan.plugin_count; i++) {
            const char *plugin = cau_name_plugin(&run->names, (uint8_t)i);
            if (!streq(plugin, json_get_string(update, "Plugin", NULL))) {
                continue;
            }
            real_texts_approve(run->texts, (uint8_t)i, json_get_string(update, "UpdateId", ""));
            if (name != NULL && version != NULL && !wire_is_reserved(plugin)) {
                real_texts_pin(run->texts, (uint8_t)i, name, version);
            }
        }
    }
}
