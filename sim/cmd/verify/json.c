/* The answer as JSON. Durations are seconds; null where one has no end. */
#include "analysis/verify/cmd.h"
#include "core/driver/words.h"
#include "sim/cmd/verify/answer.h"
#include "sim/study/verify/describe.h"

#include <inttypes.h>

static void add_seconds(cJSON *object, const char *key, sim_nsec duration)
{
    sim_nsec ms = duration / 1000000;
    cJSON_AddItemToObject(object, key,
                          duration == SIM_NEVER ? cJSON_CreateNull()
                                                : cJSON_CreateNumber((double)ms / 1000));
}

static void add_text(cJSON *object, const char *key, const char *text)
{
    cJSON_AddItemToObject(object, key,
                          text != NULL ? cJSON_CreateString(text) : cJSON_CreateNull());
}

static void add_count(cJSON *object, const char *key, uint64_t count)
{
    cJSON_AddNumberToObject(object, key, (double)count);
}

static cJSON *add_element(cJSON *array)
{
    cJSON *element = cJSON_CreateObject();
    cJSON_AddItemToArray(array, element);
    return element;
}

static void add_kinds(cJSON *object, uint32_t kinds)
{
    cJSON *list = cJSON_AddArrayToObject(object, "Kinds");
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if (kinds >> kind & 1) {
            cJSON_AddItemToArray(list, cJSON_CreateString(verify_kinds[kind].word));
        }
    }
}

static void add_status(cJSON *object, uint8_t status, uint8_t why)
{
    add_text(object, "Status", status != CAU_STATUS_NONE ? cau_word_status(status) : NULL);
    add_text(object, "Error", why != CAU_WHY_NONE ? cau_word_reason(why) : NULL);
}

static void add_fault(cJSON *object, const struct scenario *scenario,
                      const struct verify_fault *fault)
{
    static const char *const successors[] = {NULL, "Journal", "AtOnce", "AfterExpiry"};
    const struct verify_kind_info *kind = &verify_kinds[fault->kind];
    bool during = !kind->timeless && fault->when.node != CAU_NO_NODE;
    add_text(object, "Kind", kind->word);
    add_text(object, "Target",
             kind->cause == VERIFY_BY_NODE     ? scenario->nodes[fault->target].name
             : kind->cause == VERIFY_BY_SITE   ? scenario->sites[fault->target].name
             : kind->cause == VERIFY_BY_UPDATE ? scenario->updates[fault->target].id
                                               : NULL);
    add_seconds(object, "AtSeconds", fault->when.at);
    add_seconds(object, "LastsSeconds", fault->lasts);
    add_text(object, "While", during ? scenario->nodes[fault->when.node].name : NULL);
    add_text(object, "State", during ? cau_word_node_state(fault->when.state) : NULL);
    if (fault->kind == VERIFY_COORDINATOR_DEATH) {
        add_text(object, "Successor", successors[fault->detail]);
    } else if (fault->kind == VERIFY_UPDATE_BREAKS || verify_fails_operation(fault->kind)) {
        add_text(object, "Service", scenario->services[fault->detail].name);
    }
}

static void add_cost(cJSON *object, const struct verify_cost *cost)
{
    add_seconds(object, "DownSeconds", cost->down);
    add_seconds(object, "NoQuorumSeconds", cost->no_quorum);
    add_count(object, "NodesOut", cost->out);
    cJSON_AddBoolToObject(object, "StalePromotion", cost->stale);
    cJSON_AddBoolToObject(object, "FencingFailed", cost->unfenced);
}

static void add_timing(cJSON *object, const struct verify_space *space)
{
    struct sim_timing timing = space->base.timing;
    add_text(object, "Timing", sim_timing_names[timing.kind]);
    if (timing.kind == SIM_TIMING_STRAGGLER) {
        add_text(object, "Straggler", space->base.scenario.nodes[timing.node].name);
    }
}

static void add_cells(cJSON *object, const struct verify_case *one)
{
    struct verify_cells cells;
    verify_cells_init(&cells, one);
    add_text(object, "Fault", cells.fault);
    add_text(object, "Effect", cells.effect);
    add_text(object, "WithoutRun", cells.without_run);
    add_text(object, "Possible", cells.exposure);
    verify_cells_done(&cells);
}

static void add_judgement(cJSON *list, const char *requirement,
                          const struct sim_judgement *judgement)
{
    cJSON *object = add_element(list);
    add_text(object, "Requirement", requirement);
    cJSON_AddBoolToObject(object, "Holds", judgement->verdict == SIM_PASS);
    add_text(object, "Verdict", sim_verdict_words[judgement->verdict]);
    if (judgement->example != NULL) {
        add_text(object, "Example", judgement->example);
    }
    add_text(object, "Detail", judgement->detail);
    add_text(object, "Missing", judgement->missing);
    add_text(object, "Command", judgement->command);
    if (judgement->not_covered.count > 0) {
        cJSON_AddItemToObject(
            object, "NotCovered",
            cJSON_CreateStringArray((const char *const *)judgement->not_covered.list,
                                    (int)judgement->not_covered.count));
    }
}

static void add_case(cJSON *object, const struct verify_answer *answer, uint32_t index)
{
    const struct verify_case *one = &answer->cases->list[index];
    const struct scenario *scenario = &one->pass->space.base.scenario;
    const struct verify_result *result = &one->result;
    char file[VERIFY_FILE_MAX];
    CAU_TEXT(text);
    verify_describe_case(&text, scenario, one);
    add_text(object, "Text", text.data);
    add_text(object, "Harm", verify_harm_words[result->harm]);
    cJSON *faults = cJSON_AddArrayToObject(object, "Faults");
    for (uint32_t i = 0; i < result->placement.count; i++) {
        add_fault(add_element(faults), scenario, &result->placement.faults[i]);
    }
    add_text(object, "Service",
             result->with_run.down > 0 ? scenario->services[result->service].name : NULL);
    add_cost(cJSON_AddObjectToObject(object, "WithRun"), &result->with_run);
    add_cost(cJSON_AddObjectToObject(object, "WithoutRun"), &result->without_run);
    cau_text_clear(&text);
    verify_describe_cost_without_run(&text, scenario, result);
    add_text(object, "WithoutRunText", text.data);
    add_status(object, result->status, result->why);
    add_text(object, "Remedy", one->remedy[0] != '\0' ? one->remedy : NULL);
    cJSON_AddBoolToObject(object, "RemedySimulated", one->remedy_simulated);
    add_timing(object, &one->pass->space);
    cJSON_AddBoolToObject(object, "Guessed", result->guessed);
    add_text(object, "Violation", one->violation[0] != '\0' ? one->violation : NULL);
    add_text(object, "File", answer->out != NULL ? verify_case_file(index, file) : NULL);
    if (one->requirement == UINT32_MAX) {
        add_count(object, "Placements", one->count);
        add_kinds(object, one->kinds);
        add_seconds(object, "DangerSeconds", one->danger > 0 ? one->danger : SIM_NEVER);
        add_seconds(object, "ExposureSeconds", verify_case_exposure(one));
        add_cells(cJSON_AddObjectToObject(object, "Row"), one);
    }
    if (answer->out == NULL && (one->requirement != UINT32_MAX || result->harm == VERIFY_DEFECT)) {
        CAU_OWNED char *written = verify_case_scenario(answer, index);
        cJSON_AddItemToObject(object, "Scenario", cJSON_Parse(written));
    }
}

static void add_cases(cJSON *root, const struct verify_answer *answer)
{
    cJSON *defects = cJSON_AddArrayToObject(root, "Defects");
    cJSON *cases = cJSON_AddArrayToObject(root, "Cases");
    for (uint32_t i = 0; i < answer->cases->count; i++) {
        const struct verify_case *one = &answer->cases->list[i];
        if (one->requirement == UINT32_MAX) {
            add_case(add_element(one->result.harm == VERIFY_DEFECT ? defects : cases), answer, i);
        }
    }
}

void verify_output_cases(struct output *out, const struct verify_cases *cases)
{
    JSON_OWNED *root = cJSON_CreateObject();
    add_cases(root, &(struct verify_answer){.cases = cases});
    verify_report_cases(out, root);
}

static void add_requirements(cJSON *root, const struct verify_answer *answer)
{
    cJSON *list = cJSON_AddArrayToObject(root, "Requirements");
    for (uint32_t i = 0; i < answer->required->count; i++) {
        add_judgement(list, answer->required->texts[i], &answer->assessment->judgements[i]);
    }
    for (uint32_t r = 0; r < answer->search->requirement_count; r++) {
        const struct sim_requirement *requirement = &answer->search->requirements[r];
        const struct verify_case *violation = verify_violation(answer->cases, r);
        int64_t worst =
            verify_timings_worst_value(&answer->worst->timings, r)->findings->extremes[r].value;
        cJSON *object = cJSON_GetArrayItem(list, (int)requirement->index);
        add_count(object, "Faults", verify_required_faults(answer->search, r));
        if (requirement->quantity == SIM_NODES_OUT) {
            add_count(object, "WorstNodes", worst > 0 ? (uint64_t)worst : 0);
        } else if (requirement->quantity != SIM_STALE_PROMOTION) {
            add_seconds(object, "WorstSeconds", worst);
        }
        if (violation != NULL) {
            add_case(cJSON_AddObjectToObject(object, "Case"), answer,
                     (uint32_t)(violation - answer->cases->list));
        }
    }
}

static void add_covered(cJSON *object, const struct verify_answer *answer)
{
    static const char *const keys[VERIFY_FAULTS_MAX + 1] = {"", "Singles", "Pairs", "Triples"};
    const struct verify_space *space = answer->search->space;
    add_kinds(object, space->catalog.kinds);
    add_count(object, "Moments", space->plain.moments.count);
    cJSON *durations = cJSON_AddArrayToObject(object, "DurationSeconds");
    for (uint32_t i = 0; i < space->catalog.duration_count; i++) {
        sim_nsec duration = space->catalog.durations[i], seconds = duration / VERIFY_SECOND;
        cJSON_AddItemToArray(durations, duration == SIM_NEVER
                                            ? cJSON_CreateNull()
                                            : cJSON_CreateNumber((double)seconds));
    }
    for (uint32_t faults = 1; faults <= answer->search->faults; faults++) {
        cJSON *level = cJSON_AddObjectToObject(object, keys[faults]);
        bool all = faults == 1 ||
                   (faults == 2 && verify_search_has_all_pairs(answer->search, answer->findings));
        uint64_t tried = verify_findings_tried(answer->findings, faults);
        add_count(level, "Tried", tried);
        if (faults < 3) {
            add_count(level, "Of", all ? tried : answer->findings->pairs);
        }
        cJSON_AddBoolToObject(level, "All", all);
        cJSON *by_harm = cJSON_AddObjectToObject(level, "ByHarm");
        for (uint32_t harm = 0; harm < VERIFY_HARMS; harm++) {
            add_count(by_harm, verify_harm_words[harm], answer->findings->by_harm[faults][harm]);
        }
    }
    cJSON *timings = cJSON_AddArrayToObject(object, "Timings");
    uint64_t runs = 0;
    for (uint32_t i = 0; i < answer->worst->timings.count; i++) {
        const struct verify_pass *pass = &answer->worst->timings.passes[i];
        cJSON *timing = add_element(timings);
        add_timing(timing, &pass->space);
        add_count(timing, "Singles", verify_findings_tried(pass->findings, 1));
        for (uint32_t faults = 1; faults <= VERIFY_FAULTS_MAX; faults++) {
            runs += verify_findings_tried(pass->findings, faults);
        }
    }
    add_count(object, "Runs", runs);
    CAU_OWNED char *basis = verify_basis_text(answer);
    add_text(object, "Text", basis);
    add_count(object, "Guessed", answer->findings->guessed);
    cJSON_AddBoolToObject(object, "ScenarioFaultsLeftOut", space->base.removed_faults);
}

static cJSON *worst_harm(uint32_t harms)
{
    return cJSON_CreateNumber(31 - __builtin_clz(harms | 1));
}

/* For each kind of fault the worst harm at each moment, and the worst that is permanent, as indexes
 * into "Harms". */
static void add_worst_harms(cJSON *list, const struct verify_answer *answer)
{
    const struct verify_findings *findings = answer->findings;
    for (uint32_t kind = 0; kind < VERIFY_KINDS; kind++) {
        if (!(answer->search->space->catalog.kinds >> kind & 1)) {
            continue;
        }
        cJSON *object = add_element(list);
        bool timeless = verify_kinds[kind].timeless;
        add_text(object, "Kind", verify_kinds[kind].word);
        add_text(object, "Label", verify_kinds[kind].noun);
        cJSON_AddBoolToObject(object, "Timeless", timeless);
        cJSON *worst = cJSON_AddArrayToObject(object, "Worst");
        cJSON *permanent = cJSON_AddArrayToObject(object, "Permanent");
        for (uint32_t i = 0; i < (timeless ? 1 : findings->moment_count); i++) {
            const struct verify_effects *effects =
                &findings->moments[timeless ? findings->moment_count : i];
            cJSON_AddItemToArray(worst, worst_harm(effects->harms[kind]));
            cJSON_AddItemToArray(permanent, worst_harm(effects->permanent[kind]));
        }
    }
}

static void add_timeline(cJSON *object, const struct verify_answer *answer)
{
    const struct verify_space *space = answer->search->space;
    const struct verify_moments *moments = &space->plain.moments;
    cJSON *list = cJSON_AddArrayToObject(object, "Moments");
    for (uint32_t i = 0; i < moments->count; i++) {
        cJSON *moment = add_element(list);
        add_seconds(moment, "AtSeconds", moments->list[i].when.at);
        add_seconds(moment, "Seconds", moments->list[i].width);
    }
    list = cJSON_AddArrayToObject(object, "States");
    for (uint32_t i = 0; i < moments->step_count; i++) {
        cJSON *step = add_element(list);
        add_count(step, "Moment", moments->steps[i].moment);
        add_text(step, "Node", space->base.scenario.nodes[moments->steps[i].node].name);
        add_text(step, "State", cau_word_node_state(moments->steps[i].state));
        cJSON_AddBoolToObject(step, "Waits", moments->steps[i].waits);
        if (moments->steps[i].is_fact) {
            add_text(step, "Standby", cau_word(&cau_words_standby, moments->steps[i].standby));
        }
    }
    cJSON_AddItemToObject(object, "Harms",
                          cJSON_CreateStringArray(verify_harm_words, VERIFY_HARMS));
    add_worst_harms(cJSON_AddArrayToObject(object, "Faults"), answer);
}

static void add_plan(cJSON *object, const struct verify_answer *answer)
{
    const struct verify_space *space = answer->search->space;
    const struct scenario *scenario = &space->base.scenario;
    const struct verify_measures *planned = &space->judge.planned;
    CAU_OWNED char *text = verify_no_fault_text(answer);
    add_text(object, "Text", text);
    add_seconds(object, "DurationSeconds", planned->length);
    add_status(object, planned->status, planned->why);
    cJSON *down = cJSON_AddObjectToObject(object, "DownSeconds");
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        if (scenario->services[i].guarded) {
            add_seconds(down, scenario->services[i].name, planned->down[i]);
        }
    }
}

cJSON *verify_json(const struct verify_answer *answer)
{
    const struct verify_space *space = answer->search->space;
    CAU_OWNED char *headline = verify_headline(answer);
    CAU_OWNED char *seed = xasprintf("%" PRIu64, space->judge.seed);
    cJSON *root = cJSON_CreateObject();
    add_text(root, "Cluster", space->base.scenario.cluster);
    add_text(root, "Seed", seed);
    add_text(root, "WorstCase", headline);
    add_plan(cJSON_AddObjectToObject(root, "NoFault"), answer);
    add_cases(root, answer);
    add_requirements(root, answer);
    add_covered(cJSON_AddObjectToObject(root, "Covered"), answer);
    add_timeline(cJSON_AddObjectToObject(root, "Timeline"), answer);
    add_text(root, "Note", answer->note);
    add_text(root, "Options", answer->options);
    add_text(root, "Version", CAUCUS_VERSION);
    return root;
}
