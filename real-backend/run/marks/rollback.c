/* `caucus rollback` is a run whose plug-in has the argument Undo=RUNID. This file chooses that run,
 * the nodes and the plug-in, and writes them into the options. If there are several runs, Undo
 * names the newest, and the argument UndoRuns says which of them each node undoes. */
#include "core/auto_rollback.h"
#include "core/driver/exit.h"
#include "core/services/undo.h"
#include "real-backend/run/drive.h"
#include "real-backend/run/history/history.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/marks/suspect_runs.h"

#include <strings.h>

#define UNDO        "Undo"
#define UNDO_PARTLY "UndoPartly"
#define UNDO_RUNS   "UndoRuns"

struct rollback {
    struct run *run;
    const struct real_answer *answer;
    struct marks marks;
    struct history history;
    const char *target; /* a RunId */
    struct strv nodes;
    struct run_pairs runs;      /* RunId -> node, newest first; empty: all nodes undo the target */
    struct cau_table inherited; /* the arguments of the unfinished rollback that it continues */
    bool continues;
};

static void rollback_clear(struct rollback *rollback)
{
    marks_clear(&rollback->marks);
    history_done(&rollback->history);
    strv_clear(&rollback->nodes);
    run_pairs_done(&rollback->runs);
    cau_table_done(&rollback->inherited);
}

/* Returns the value of an argument for a plug-in that can undo, or NULL. */
static const char *find_argument(const struct cau_options *options, const char *name)
{
    for (uint32_t i = 0; i < options->plugin_argument_count; i++) {
        const struct cau_table *table = &options->plugin_arguments[i];
        bool is_ours = i >= options->plugin_name_count || plugin_can_undo(options->plugin_names[i]);
        for (uint32_t k = 0; is_ours && k < table->count; k++) {
            if (strcasecmp(table->pairs[k].name, name) == 0) {
                return table->pairs[k].value;
            }
        }
    }
    return NULL;
}

const char *rollback_target(const struct cau_options *options)
{
    return find_argument(options, UNDO);
}

/* The arguments that only this file may set. */
static const char *const reserved[] = {UNDO, UNDO_PARTLY, UNDO_RUNS};

static bool is_selection(const char *argument)
{
    return strcasecmp(argument, "Query") == 0 || strcasecmp(argument, "Exclude") == 0;
}

/* Does a successor need the argument, besides Undo, to continue the same rollback? */
static bool is_inherited(const char *argument)
{
    return is_selection(argument) || streq(argument, UNDO_PARTLY) || streq(argument, UNDO_RUNS);
}

/* Returns the arguments that `filter` accepts as one text, malloc'd; NULL if there are none. */
static char *print_arguments(const struct cau_table *table, bool (*filter)(const char *))
{
    CAU_TEXT(text);
    for (uint32_t i = 0; i < table->count; i++) {
        if (filter(table->pairs[i].name) && *table->pairs[i].value != '\0') {
            cau_text_item(&text, ";", "%s=%s", table->pairs[i].name, table->pairs[i].value);
        }
    }
    return text.size > 0 ? cau_text_take(&text) : NULL;
}

char *rollback_selection(const struct cau_options *options)
{
    return rollback_target(options) != NULL
               ? print_arguments(options->plugin_arguments, is_inherited)
               : NULL;
}

/* The options of an update that finds an unfinished rollback were not meant for that. */
static bool is_on_command_line(const struct rollback *rollback, const char *option)
{
    const struct run_request *request = rollback->run->request;
    if (rollback->continues && !streq(request->command->name, "rollback")) {
        return false;
    }
    return run_request_has_setting(request, option) ||
           (request->selects_undo && streq(option, "cau_plugin_arguments"));
}

static int set_option(struct run *run, const char *name, struct cau_value value)
{
    char *error = NULL;
    int rc = cau_option_set(&run->request->options, cau_option_find(name), &value, &error);
    return rc == 0 ? 0 : run_say_why(run->request, error, CAU_EXIT_USAGE);
}

static int set_names(struct run *run, const char *option, const struct strv *names)
{
    return set_option(
        run, option,
        (struct cau_value){.kind = CAU_VALUE_NAMES, .names = names->list, .count = names->count});
}

/* ---- the run and its nodes ---- */

/* Lists the nodes that a run has updated, among those that the options allow. `past` is NULL if
 * only marks know of the run. */
static void list_nodes(struct rollback *rollback, const char *id, const struct history_run *past,
                       bool only_marked)
{
    const struct snapshot *snapshot = &rollback->answer->snapshot;
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        const struct mark *mark = marks_find(&rollback->marks, node->name);
        bool updated = (past != NULL && run_has_updated(past, node->name)) ||
                       (mark != NULL && streq(mark->run, id));
        if (updated && run_takes_part(node, &rollback->run->request->options) &&
            (mark != NULL || !only_marked)) {
            strv_add(&rollback->nodes, node->name);
        }
    }
    rollback->target = id;
}

static const struct history_run *find_run(const struct history *history, const char *id)
{
    for (uint32_t i = 0; i < history->count; i++) {
        if (streq(history->runs[i].id, id)) {
            return &history->runs[i];
        }
    }
    return NULL;
}

/* A rollback marks the nodes that it has undone. Those marks must not narrow its repetition. */
static bool has_harmed_node(const struct rollback *rollback)
{
    for (uint32_t i = 0; i < rollback->nodes.count; i++) {
        const struct mark *mark = marks_find(&rollback->marks, rollback->nodes.list[i]);
        if (mark != NULL && mark_row(mark)->cause.why != CAU_WHY_ROLLED_BACK) {
            return true;
        }
    }
    return false;
}

static int choose_named_run(struct rollback *rollback, const char *prefix)
{
    const struct run_request *request = rollback->run->request;
    const char *id = NULL;
    uint32_t runs = rollback->history.count;
    bool ambiguous = false;
    for (uint32_t i = 0; i < runs + rollback->marks.count; i++) {
        const char *known =
            i < runs ? rollback->history.runs[i].id : rollback->marks.list[i - runs].run;
        if (*prefix != '\0' && strncasecmp(known, prefix, strlen(prefix)) == 0) {
            ambiguous |= id != NULL && !streq(id, known);
            id = known;
        }
    }
    if (id == NULL || ambiguous) {
        run_say(request, "%s: %s RunId starts with this; see `caucus report list`", prefix,
                ambiguous ? "more than one" : "no");
        return CAU_EXIT_INPUT;
    }
    const struct history_run *past = find_run(&rollback->history, id);
    list_nodes(rollback, id, past, false);
    if (request->options.only_node_count == 0 && has_harmed_node(rollback)) {
        strv_clear(&rollback->nodes);
        list_nodes(rollback, id, past, true);
    }
    if (rollback->nodes.count == 0) {
        run_say(request, "run %.8s updated none of the selected nodes", id);
        return CAU_EXIT_REFUSED;
    }
    return 0;
}

/* Lists the runs that have updated the nodes that take part. `ids` has the oldest run first. */
static struct cau_undo *list_updates(const struct rollback *rollback, const struct strv *ids,
                                     const struct run_pairs *suspect_runs, uint32_t *ret_count)
{
    const struct snapshot *snapshot = &rollback->answer->snapshot;
    struct cau_undo *list = NULL;
    for (uint32_t run = ids->count; run-- > 0;) {
        for (uint32_t i = 0; i < snapshot->node_count; i++) {
            const char *node = snapshot->nodes[i].name;
            const struct mark *mark = marks_find(&rollback->marks, node);
            const struct cau_undo undo = {
                .run = run,
                .order = run,
                .node = i,
                .node_is_marked = mark != NULL,
                .is_in_mark = mark != NULL && streq(mark->run, ids->list[run]),
                .left_suspect = run_pairs_have(suspect_runs, ids->list[run], node)};
            bool has_updated = undo.is_in_mark || undo.left_suspect ||
                               (run < rollback->history.count &&
                                run_has_updated(&rollback->history.runs[run], node));
            if (has_updated &&
                run_takes_part(&snapshot->nodes[i], &rollback->run->request->options)) {
                *ARRAY_APPEND(list, *ret_count) = undo;
            }
        }
    }
    return list;
}

static int choose_last_run(struct rollback *rollback)
{
    const struct run_request *request = rollback->run->request;
    const struct history *history = &rollback->history;
    bool nodes_named = request->options.only_node_count > 0;
    CAU_AT_END(run_pairs_done) struct run_pairs suspect_runs = {0};
    suspect_runs_find(rollback->run, rollback->answer, &rollback->marks, history, &suspect_runs);
    STRV ids = {0};
    for (uint32_t i = 0; i < history->count; i++) {
        strv_add(&ids, history->runs[i].id);
    }
    /* If the history lacks a run, its coordinator died early, so it counts as the newest. */
    for (uint32_t i = suspect_runs.count; i-- > 0;) {
        strv_add_once(&ids, suspect_runs.list[i].name);
    }
    uint32_t count = 0;
    CAU_OWNED struct cau_undo *list = list_updates(rollback, &ids, &suspect_runs, &count);
    enum cau_undo_choice choice = cau_undo_choose(list, count, nodes_named);
    if (ids.count == 0 || choice != CAU_UNDO_CHOSEN) {
        run_say(request, "%s",
                choice == CAU_UNDO_ALREADY_DONE
                    ? "nothing to undo: all suspects are undone already; to undo another run, "
                      "name it (see `caucus report list`)"
                : nodes_named
                    ? "no stored run has updated the selected nodes"
                    : "no selected node is marked; name the run to undo (see `caucus report "
                      "list`), or the nodes with --nodes. If a coordinator has died, run "
                      "`caucus recover` first");
        return CAU_EXIT_REFUSED;
    }
    for (uint32_t i = 0; i < count; i++) {
        const char *node = rollback->answer->snapshot.nodes[list[i].node].name;
        if (list[i].chosen) {
            run_pairs_add(&rollback->runs, ids.list[list[i].run], node);
            strv_add_once(&rollback->nodes, node);
        }
    }
    rollback->target = rollback->runs.list[0].name;
    return 0;
}

static void log_selected_runs(const struct rollback *rollback)
{
    STRV ids = {0};
    strv_add(&ids, rollback->target);
    for (uint32_t i = 0; i < rollback->runs.count; i++) {
        strv_add_once(&ids, rollback->runs.list[i].name);
    }
    for (uint32_t i = 0; i < ids.count; i++) {
        CAU_TEXT(nodes);
        for (uint32_t k = 0; k < rollback->nodes.count; k++) {
            if (rollback->runs.count == 0 ||
                run_pairs_have(&rollback->runs, ids.list[i], rollback->nodes.list[k])) {
                cau_text_item(&nodes, ", ", "%s", rollback->nodes.list[k]);
            }
        }
        run_say(rollback->run->request, "selected run %s on %s%s", ids.list[i], nodes.data,
                i + 1 == ids.count ? "; only packages are restored, not data" : "");
    }
}

static int choose_run_and_nodes(struct rollback *rollback)
{
    struct run *run = rollback->run;
    const struct cau_options *options = &run->request->options;
    for (uint32_t i = 0; i < options->only_node_count; i++) {
        if (snapshot_find_node(&rollback->answer->snapshot, options->only_nodes[i]) == NULL) {
            run_say(run->request, "--nodes: the cluster has no node %s", options->only_nodes[i]);
            return CAU_EXIT_USAGE;
        }
    }
    int code = run_list_history(run, rollback->answer, &rollback->history);
    if (code != 0) {
        return code;
    }
    code = run->request->operand != NULL ? choose_named_run(rollback, run->request->operand)
                                         : choose_last_run(rollback);
    if (code != 0) {
        return code;
    }
    for (uint32_t i = 0; i < options->only_node_count; i++) {
        if (!strv_contains(&rollback->nodes, options->only_nodes[i])) {
            run_say(run->request,
                    "note: %s is left out: it is excluded, or run %.8s did not update it",
                    options->only_nodes[i], rollback->target);
        }
    }
    log_selected_runs(rollback);
    return set_names(run, "nodes", &rollback->nodes);
}

static int choose_unfinished(struct rollback *rollback)
{
    const struct run_request *request = rollback->run->request;
    char *words = rollback->marks.rollback;
    const char *id = strsep(&words, " "), *prefix = wire_text(request->operand);
    if (strncasecmp(id, prefix, strlen(prefix)) != 0) {
        run_say(request, "%s: the unfinished rollback undoes run %.8s", prefix, id);
        return CAU_EXIT_REFUSED;
    }
    run_say(request, "note: the unfinished run is the rollback of run %.8s", id);
    rollback->target = id;
    rollback->continues = true;
    strv_split(&rollback->nodes, wire_text(words), " ");
    for (char *rest = rollback->marks.selection, *value; (value = strsep(&rest, ";")) != NULL;) {
        const char *name = strsep(&value, "=");
        cau_table_add(&rollback->inherited, name, wire_text(value));
    }
    rollback->run->request->options.policy.rollback = true;
    return set_names(rollback->run, "nodes", &rollback->nodes);
}

/* ---- the plug-in ---- */

static void list_plugins(struct rollback *rollback, struct strv *ret)
{
    MARKS changes = {0};
    for (uint32_t i = 0; i < rollback->nodes.count; i++) {
        struct mark *mark = marks_add(&changes, rollback->nodes.list[i], 0);
        run_add_stored_suspects(rollback->run, &changes, mark, rollback->target);
    }
    for (uint32_t i = 0; i < changes.update_count; i++) {
        strv_add_once(ret, changes.updates[i].plugin);
    }
    if (ret->count == 0) {
        strv_add(ret, wire_usual_plugin(&rollback->answer->look.node));
    }
}

/* These choose updates. A profile may have them for its runs, but on the command line of a rollback
 * they ask for less than it would do. */
static bool would_narrow(const char *name, const char *value)
{
    static const char *const rows[][2] = {
        {"Select", "all"},
        {"Advisory", ""},
        {"Severity", ""},
        {"Require", ""},
    };
    for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
        if (strcasecmp(name, rows[i][0]) == 0) {
            return !streq(value, rows[i][1]);
        }
    }
    return false;
}

static bool is_unused(const char *name)
{
    static const char *const names[] = {
        "Select",    "Advisory",   "Severity",        "Repositories",     "AllowRemove",
        "Conffiles", "DeadSource", "AgreeToLicenses", "RemoveOldKernels", "Require"};
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        if (strcasecmp(name, names[i]) == 0) {
            return true;
        }
    }
    return false;
}

/* Copies the arguments that a rollback uses, and reports the others. */
static int filter_arguments(const struct rollback *rollback, const struct cau_table *given,
                            struct cau_table *ret)
{
    const struct run_request *request = rollback->run->request;
    bool typed = is_on_command_line(rollback, "cau_plugin_arguments");
    CAU_OWNED char *selection = print_arguments(given, is_selection);
    CAU_OWNED char *inherited = print_arguments(&rollback->inherited, is_selection);
    if (rollback->continues && typed && selection != NULL && !streq(selection, inherited)) {
        run_say(request, "%s: the unfinished rollback has another selection; remove this one",
                selection);
        return CAU_EXIT_USAGE;
    }
    for (uint32_t i = 0; i < given->count; i++) {
        const char *name = given->pairs[i].name, *value = given->pairs[i].value;
        if (typed && would_narrow(name, value)) {
            run_say(request, "%s=%s: a rollback selects packages only by Query and Exclude", name,
                    value);
            return CAU_EXIT_USAGE;
        }
        if (is_selection(name) && !typed && !rollback->continues) {
            run_say(request,
                    "note: the profile's %s has no effect on a rollback; select packages with "
                    "--cau-plugin-arguments",
                    name);
        } else if (is_unused(name)) {
            run_say(request, "note: the plug-in argument %s has no effect on a rollback", name);
        } else if (!rollback->continues || !is_selection(name)) {
            cau_table_add(ret, name, value);
        }
    }
    return 0;
}

/* Adds the argument UndoRuns, unless the target is the only run. */
static void add_runs(const struct rollback *rollback, struct cau_table *table)
{
    CAU_TEXT(items);
    bool several = false;
    for (uint32_t i = 0; i < rollback->runs.count; i++) {
        cau_text_item(&items, ",", "%s@%s", rollback->runs.list[i].name,
                      rollback->runs.list[i].value);
        several |= !streq(rollback->runs.list[i].name, rollback->target);
    }
    if (several) {
        cau_table_add(table, UNDO_RUNS, items.data);
    }
}

/* Keeps the user's arguments for that plug-in, and drops the other plug-ins of a profile. */
static int set_plugin(struct rollback *rollback, const struct strv *plugin)
{
    const struct cau_options *options = &rollback->run->request->options;
    CAU_AT_END(cau_table_done) struct cau_table table = {0};
    for (uint32_t i = 0; i < options->plugin_argument_count && table.count == 0; i++) {
        const struct cau_table *given = &options->plugin_arguments[i];
        bool applies =
            i >= options->plugin_name_count || strv_contains(plugin, options->plugin_names[i]);
        int code = applies ? filter_arguments(rollback, given, &table) : 0;
        if (code != 0) {
            return code;
        }
    }
    for (uint32_t i = 0; i < rollback->inherited.count; i++) {
        cau_table_add(&table, rollback->inherited.pairs[i].name,
                      rollback->inherited.pairs[i].value);
    }
    if (!rollback->continues && (cau_auto_rollback_is(&options->policy) || options->partial)) {
        cau_table_add(&table, UNDO_PARTLY, "true");
    }
    add_runs(rollback, &table);
    cau_table_add(&table, UNDO, rollback->target);
    const struct cau_value arguments = {.kind = CAU_VALUE_TABLES, .tables = &table, .count = 1};
    int code = set_names(rollback->run, "cau_plugin_name", plugin);
    return code != 0 ? code : set_option(rollback->run, "cau_plugin_arguments", arguments);
}

static int choose_plugin(struct rollback *rollback)
{
    const struct run_request *request = rollback->run->request;
    STRV used = {0}, chosen = {0};
    CAU_TEXT(others);
    list_plugins(rollback, &used);
    for (uint32_t i = 0; i < used.count; i++) {
        if (plugin_can_undo(used.list[i]) && chosen.count == 0) {
            strv_add(&chosen, used.list[i]);
        } else {
            cau_text_item(&others, ", ", "%s", used.list[i]);
        }
    }
    if (chosen.count == 0 || strv_contains(&used, "release-upgrade")) {
        run_say(request,
                "run %.8s cannot be undone: it used %s, and only apt, dnf and zypper can go back",
                rollback->target, others.data);
        return CAU_EXIT_REFUSED;
    }
    const struct strv named = {request->options.plugin_names, request->options.plugin_name_count};
    if (is_on_command_line(rollback, "cau_plugin_name") && !strv_contains(&named, chosen.list[0])) {
        run_say(request, "--cau-plugin-name: only the updates of %s can be undone in run %.8s",
                chosen.list[0], rollback->target);
        return CAU_EXIT_USAGE;
    }
    if (others.size > 0) {
        run_say(request, "warning: the updates of %s are not undone", others.data);
    }
    return set_plugin(rollback, &chosen);
}

/* ---- any run ---- */

/* A node whose service failed later has no failed result, but must be checked first. */
static int include_marked(struct rollback *rollback)
{
    const struct snapshot *snapshot = &rollback->answer->snapshot;
    const struct cau_options *options = &rollback->run->request->options;
    for (uint32_t i = 0; i < options->only_node_count; i++) {
        strv_add(&rollback->nodes, options->only_nodes[i]);
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        if (marks_find(&rollback->marks, snapshot->nodes[i].name) != NULL) {
            strv_add_once(&rollback->nodes, snapshot->nodes[i].name);
        }
    }
    return set_names(rollback->run, "nodes", &rollback->nodes);
}

int run_apply_marks(struct run *run, const struct real_answer *answer)
{
    const struct run_request *request = run->request;
    const struct cau_policy *policy = &run->request->options.policy;
    CAU_AT_END(rollback_clear) struct rollback rollback = {.run = run, .answer = answer};
    marks_parse(&rollback.marks, answer->snapshot.marks);
    if (rollback.marks.unreadable && !policy->retry_suspects) {
        return run_say_why(request, xstrdup(MARKS_UNREADABLE), CAU_EXIT_REFUSED);
    }
    const struct cau_keep keep = marks_keep(&rollback.marks, &request->options);
    const char *unknown = cau_keep_find_unknown(marks_store(&rollback.marks), &keep);
    if (unknown != NULL) {
        run_say(request, "--keep-suspects: %s is no suspect; `caucus status` lists them", unknown);
        return CAU_EXIT_USAGE;
    }
    for (size_t i = 0; i < ARRAY_SIZE(reserved); i++) {
        if (find_argument(&request->options, reserved[i]) != NULL) {
            run_say(request,
                    "the plug-in argument %s is reserved; use `caucus rollback CLUSTER RUN`",
                    reserved[i]);
            return CAU_EXIT_USAGE;
        }
    }
    bool continues = request->take_over || request->when_expired ||
                     (policy->rollback && run_rests(&answer->snapshot, NULL));
    if (!policy->rollback && !(continues && rollback.marks.rollback != NULL)) {
        bool only_failed =
            cau_option_is_given(&run->request->options, cau_option_find("only_failed_of"));
        return only_failed ? include_marked(&rollback) : 0;
    }
    if (continues && rollback.marks.rollback == NULL) {
        run_say(request,
                "the unfinished run is an update; continue it with `caucus continue`, or end "
                "it with `caucus recover`");
        return CAU_EXIT_REFUSED;
    }
    int code = continues ? choose_unfinished(&rollback) : choose_run_and_nodes(&rollback);
    return code != 0 ? code : choose_plugin(&rollback);
}
