/* See last_screen.h. */
#include "tests/swarm/last_screen.h"

#include "core/cli/last_screen.h"
#include "sim/run/expect.h"

#define AWAY (CAU_CONDITION_DOWN | CAU_CONDITION_SHUT_DOWN)
#define OUT                                                                                        \
    (AWAY | CAU_CONDITION_UNREACHABLE | CAU_CONDITION_SUSPENDED | CAU_CONDITION_STANDBY |          \
     CAU_CONDITION_MAINTENANCE)

/* Alternatives are separated by bars. */
static const struct {
    uint32_t conditions;
    const char *words;
} phrases[] = {
    {AWAY, "down"},
    {AWAY | CAU_CONDITION_UNREACHABLE, "down|not answering"},
    {CAU_CONDITION_SUSPENDED | CAU_CONDITION_STANDBY, "standby"},
    {CAU_CONDITION_MAINTENANCE, "maintenance"},
    {CAU_CONDITION_OLD_KERNEL, "old kernel"},
    {CAU_CONDITION_RESTART_NEEDED, "restart pending"},
};

#define BEHIND "not updated|not fully updated|unfinished|withheld|excluded|rolled back"

void screen_judge_event(struct screen_judge *judge, const struct sim_world *world,
                        const struct sim_event *event)
{
    judge->world = world;
    sim_history_watch(&judge->history).event(&judge->history, world, event);
}

static bool is_selected(const struct cau_options *options, const char *plugin)
{
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        if (streq(options->plugin_names[i], plugin)) {
            return true;
        }
    }
    return options->plugin_name_count == 0;
}

void screen_judge_record(struct screen_judge *judge, uint32_t coordinator,
                         const struct cau_record *record)
{
    if (record->type == CAU_REC_NODE_STATUS && record->conditions != 0) {
        judge->facts[coordinator][record->node].conditions = record->conditions;
    }
    judge->had_lock[coordinator] |= record->type == CAU_REC_ACTIVITY_ID_MAP;
    if (record->type != CAU_REC_CLUSTER_RESULT) {
        return;
    }
    judge->has_result[coordinator] = true;
    const struct scenario *scenario = sim_world_scenario(judge->world);
    if (!scenario->coordinators[coordinator].automatic) {
        judge->update_began = sim_world_moment(judge->world, coordinator, record->run_start);
    }
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        for (uint32_t u = 0; u < scenario->update_count; u++) {
            sim_nsec appears = scenario->updates[u].appears;
            judge->facts[coordinator][n].behind |=
                sim_world_update_offered(judge->world, n, u) &&
                is_selected(&scenario->coordinators[coordinator].options,
                            scenario->plugins[scenario->updates[u].plugin].name) &&
                (appears == 0 || appears < judge->update_began);
        }
    }
}

static void replace_all(char **text, const char *old, const char *new)
{
    for (const char *at; (at = strstr(*text, old)) != NULL;) {
        cau_replace(text, xasprintf("%.*s%s%s", (int)(at - *text), *text, new, at + strlen(old)));
    }
}

/* An item is "n1", "n1 to n4", "site a" or "all 5 nodes". */
static bool covers(char *item, const char *node, const char *site)
{
    char *to = strstr(item, " to ");
    if (to != NULL) {
        *to = '\0';
        return strverscmp(item, node) <= 0 && strverscmp(node, to + strlen(" to ")) <= 0;
    }
    return streq(item, node) || streq(skip_prefix(item, "site "), site) ||
           starts_with(item, "all ");
}

/* Returns all that the middle part of the screen says about a node, malloc'd. */
static char *read_fate(const char *screen, const char *node, const char *site)
{
    const char *part = strstr(screen, "\nHow things stand\n");
    CAU_OWNED char *text = xstrdup(part != NULL ? part : "");
    CAU_TEXT(fate);
    STRV lines = {0};
    replace_all(&text, "\n  ", " ");
    replace_all(&text, " and ", ",");
    replace_all(&text, ", ", ",");
    strv_split(&lines, text, "\n");
    for (uint32_t i = 1; i < lines.count && starts_with(lines.list[i], "- "); i++) {
        const char *line = lines.list[i] + strlen("- ");
        size_t size = strcspn(line, ":");
        STRV items = {0};
        strv_split_n(&items, line, size, ",");
        for (uint32_t k = 0; k < items.count; k++) {
            if (covers(items.list[k], node, site)) {
                cau_text_say(&fate, line + size);
            }
        }
    }
    return cau_text_take(&fate);
}

static bool has_any(const char *fate, const char *words)
{
    STRV list = {0};
    strv_split(&list, words, "|");
    for (uint32_t i = 0; i < list.count; i++) {
        if (strstr(fate, list.list[i]) != NULL) {
            return true;
        }
    }
    return false;
}

/* Returns the words that are wrongly there or missing, or NULL. */
static const char *find_flaw(const char *fate, struct screen_facts facts, bool is_sure)
{
    if (facts.conditions & AWAY) { /* it has to start anyway */
        facts.conditions &= ~(uint32_t)CAU_CONDITION_RESTART_NEEDED;
    }
    for (size_t i = 0; i < ARRAY_SIZE(phrases); i++) {
        bool holds = (facts.conditions & phrases[i].conditions) != 0;
        if (holds != has_any(fate, phrases[i].words) && (holds || is_sure)) {
            return phrases[i].words;
        }
    }
    if (has_any(fate, "in service") && (!is_sure || (facts.conditions & OUT) != 0)) {
        return "in service";
    }
    return facts.behind && !has_any(fate, BEHIND) ? "behind" : NULL;
}

void screen_judge_read(const struct screen_judge *judge, const struct sim_outcome *outcome,
                       char *finding, size_t size)
{
    const struct scenario *scenario = outcome->event_log.scenario;
    uint32_t principal = sim_principal(outcome), closing = sim_closing(outcome);
    const struct cau_options *options = &scenario->coordinators[principal].options;
    const struct sim_outcome_coordinator *run = &outcome->coordinators[principal];
    if (!run->ended || !judge->has_result[closing] || !run->status.touched ||
        !judge->had_lock[principal] || options->force_recovery) {
        return; /* such a run gives no account of its own */
    }
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *report = sim_report_of(outcome, principal, &why);
    CAU_OWNED char *rollback = closing != principal ? sim_report_of(outcome, closing, &why) : NULL;
    JSON_OWNED *context = sim_context_of(&judge->history, outcome);
    CAU_OWNED char *screen =
        cau_last_screen_format(&(struct cau_last_screen){report, rollback, context, ""}, 80);
    bool is_sure = strstr(screen, "- not known for sure") == NULL;
    for (uint32_t n = 0; n < scenario->node_count; n++) {
        const struct scenario_node *node = &scenario->nodes[n];
        struct screen_facts facts = judge->facts[closing][n];
        facts.behind &= !options->policy.rollback && strstr(screen, "has updated no node") == NULL;
        CAU_OWNED char *fate = read_fate(screen, node->name, scenario->sites[node->site].name);
        const char *flaw = find_flaw(fate, facts, is_sure);
        if (flaw != NULL) {
            snprintf(finding, size, "S67: the last screen is wrong about \"%s\" for %s%s", flaw,
                     node->name, fate);
            return;
        }
    }
}
