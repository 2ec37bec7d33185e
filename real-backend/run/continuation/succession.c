/* See succession.h. */
#include "real-backend/run/continuation/succession.h"

#include "core/cli/calendar.h"
#include "core/driver/exit.h"
#include "core/util/file.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/account/past.h"
#include "real-backend/run/audit/selection.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/saved_plan/saved_plan.h"

bool run_takes_over(const struct run_request *request, const struct snapshot *snapshot)
{
    return request->take_over || (request->as_role != NULL && run_holder_is_role(snapshot));
}

/* A list of approved updates is a selection. The rules of a fleet only say what is safe today, and
 * a plan is compared by its own digest. */
static bool has_approved_list(const struct run_request *request)
{
    size_t size = 0;
    if (request->approved == NULL || request->plan.json != NULL) {
        return json_get_string(request->stored, "Approved", NULL) != NULL &&
               json_get_string(request->stored, "Plan", NULL) == NULL;
    }
    CAU_OWNED char *why = NULL, *text = cau_read_file(request->approved, &size, &why);
    JSON_OWNED *json = text != NULL ? json_parse(text, size, &why) : NULL;
    return json_get_number(json, "caucus_approved", 0) != 2;
}

static uint32_t digest_selection(const struct run_request *request)
{
    return scenario_selection_digest(&request->options) |
           (has_approved_list(request) ? RUN_SELECTION_APPROVED : 0u);
}

bool run_sets_aside(const struct run_request *request, const struct snapshot *snapshot,
                    bool is_planned)
{
    const struct cau_options *options = &request->options;
    CAU_AT_END(cau_options_done) struct cau_options defaults;
    cau_options_init(&defaults);
    const struct run_progress rest = run_read_progress(snapshot);
    uint32_t own = digest_selection(request);
    bool is_own_role = request->as_role != NULL &&
                       (rest.selection == 0 || (rest.selection & RUN_SELECTION_BY_ROLE) != 0);
    if (rest.is_rollback || request->take_over || request->when_expired || is_own_role ||
        (is_planned && request->plan.json == NULL && own == scenario_selection_digest(&defaults))) {
        return false;
    }
    if (rest.selection == 0) { /* up to 0.8.0, the progress has none */
        return selection_is_narrow(options) || options->policy.rollback;
    }
    /* The role leaves a person's run alone. Approved updates apply without being named again. */
    return (own | (rest.selection & (RUN_SELECTION_APPROVED | RUN_SELECTION_BY_ROLE))) !=
               rest.selection ||
           request->as_role != NULL;
}

int run_end_pause(struct run *run)
{
    RUN_ANSWER answer = {0};
    int code = run->request->ends_pause ? run_refresh(run->request, &run->cluster, &answer) : 0;
    return code != 0 || !run->request->ends_pause
               ? code
               : run_send_request(run->request, &run->cluster, &answer, CAU_REQUEST_RESUME);
}

int run_use_same_options(struct run_request *request, const struct real_cluster *cluster,
                         const struct real_answer *answer, enum stored_use use)
{
    if (!request->same_options || request->stored != NULL) {
        return 0;
    }
    JSON_OWNED *past = past_fetch_options(request, cluster, answer, NULL, NULL);
    const cJSON *record = json_get(past, "Options");
    if (json_get(record, "Profile") == NULL) {
        run_say(request, "refused: no node has the options of the last update; give them instead "
                         "of --same-options");
        return CAU_EXIT_REFUSED;
    }
    return stored_options_apply(request, &answer->snapshot, record, use);
}

static int set_aside(const struct run_request *request, struct snapshot *snapshot,
                     const struct cau_rest *rest)
{
    CAU_OWNED char *cluster = run_cluster_argument(request);
    char began[CAU_MOMENT_MAX];
    if (run_is_set_aside(snapshot, NULL)) {
        run_say(request,
                "refused: two runs with other selections are unfinished; `caucus continue %s` "
                "finishes the later one, and `caucus recover %s` ends it",
                cluster, cluster);
        return CAU_EXIT_REFUSED;
    }
    run_say(request,
            "note: the run started on %s has another selection of updates or nodes; it keeps "
            "waiting, and this is a separate run",
            cau_calendar_say(NULL, 0, rest->began, began));
    cau_replace(&snapshot->progress, xstrdup(""));
    return 0;
}

/* A run that was set aside has its plan and approval only in its record. */
static int follow_unfinished(struct run *run, const struct real_answer *answer, const char *id,
                             const cJSON *record)
{
    struct run_request *request = run->request;
    MARKS marks = {0};
    marks_parse(&marks, answer->snapshot.marks);
    record = json_get(record, "Profile") != NULL ? record : NULL;
    const char *plan = marks.plan != NULL ? marks.plan : json_get_string(record, "Plan", NULL);
    const char *approved =
        marks.approved != NULL ? marks.approved : json_get_string(record, "Approved", NULL);
    bool is_rollback = run_read_progress(&answer->snapshot).is_rollback;
    /* Without a plan, a new `caucus run` continues with its own options, as the role does. */
    bool wants_options = request->take_over || request->when_expired || plan != NULL;
    run->earlier_approval = approved != NULL ? xstrdup(approved) : NULL;
    if (request->options.what_if || (request->options.policy.rollback && !is_rollback)) {
        return 0;
    }
    int code =
        wants_options && request->stored == NULL && request->plan.json == NULL && record != NULL
            ? stored_options_apply(request, &answer->snapshot, record, STORED_TO_CONTINUE)
            : 0;
    return code != 0 || is_rollback ? code
                                    : saved_plan_follow(run, answer, id, plan, approved != NULL);
}

int run_follow_predecessor(struct run *run, struct real_answer *answer)
{
    struct run_request *request = run->request;
    struct snapshot *snapshot = &answer->snapshot;
    struct cau_rest rest = {.run = snapshot->lock.run};
    char id[37];
    int code =
        run_use_same_options(request, &run->cluster, answer,
                             request->options.policy.rollback ? STORED_TO_UNDO : STORED_TO_REPEAT);
    bool rests = run_rests(snapshot, &rest);
    const char *repeated = json_get_string(request->stored, "RunId", "");
    cau_word_guid(rest.run, id);
    uint32_t by_role = request->as_role != NULL ? RUN_SELECTION_BY_ROLE : 0u;
    run->selection_digest = digest_selection(request) | by_role;
    if (code == 0 && (rests || saved_plan_is_takeover(run, answer))) {
        JSON_OWNED *past = past_fetch_options(request, &run->cluster, answer, NULL, id);
        const cJSON *record = past_last_options(past);
        bool is_planned = json_get_string(record, "Plan", NULL) != NULL;
        bool is_named = streq(repeated, id) && !request->options.policy.rollback;
        if (!rests || is_named || !run_sets_aside(request, snapshot, is_planned)) {
            run->selection_digest = run_read_progress(snapshot).selection;
            return follow_unfinished(run, answer, id, record);
        }
        code = set_aside(request, snapshot, &rest);
    }
    const char *plan = json_get_string(request->stored, "Plan", NULL);
    return code == 0 && plan != NULL ? saved_plan_follow(run, answer, repeated, plan, true) : code;
}
