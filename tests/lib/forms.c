/* See forms.h. */
#include "tests/lib/forms.h"

#include "core/driver/report/account.h"
#include "core/driver/report/summary.h"

/* The members of a report and its context that hold sentences. */
#define SENTENCES                                                                                  \
    "Message Detail ErrorText PlanProblem MarkAdvice Faults BadUpdates OtherRuns Later Assumed "   \
    "Experiments Warnings"

struct parsed_run {
    struct cau_report report, rollback;
    struct cau_items items;
};

static void parse_run(struct parsed_run *ret, const struct cau_last_screen *run)
{
    cau_report_parse(&ret->report, run->report);
    bool rolled_back = cau_report_parse(&ret->rollback, run->rollback);
    cau_items_of_run(&ret->items, &ret->report, rolled_back ? &ret->rollback : NULL, run->context);
}

static void clear_run(struct parsed_run *run)
{
    cau_items_clear(&run->items);
    cau_report_clear(&run->rollback);
    cau_report_clear(&run->report);
}

/* ---- the steps ---- */

/* Returns the ids of the steps that a printed list consists of, malloc'd; "?" stands for any other
 * text. */
static char *read_steps(const char *printed, const struct cau_items *items, enum cau_form form)
{
    CAU_TEXT(ids);
    for (size_t i = 0; *printed != '\0' && i < items->count;) {
        const struct cau_item *item = &items->list[i++];
        CAU_OWNED char *text = cau_item_format(items, item, form);
        const char *rest = cau_item_is_step(item->id) ? skip_prefix(printed, text) : NULL;
        if (rest != NULL && (*rest == '\0' || starts_with(rest, "; "))) {
            cau_text_printf(&ids, " %s", cau_item_rows[item->id].identifier);
            printed = *rest != '\0' ? rest + strlen("; ") : rest;
            i = 0;
        }
    }
    cau_text_say(&ids, *printed != '\0' ? " ?" : "");
    return cau_text_take(&ids);
}

/* Returns the lines that follow the prefix, joined as in a notice; malloc'd. */
static char *join_lines(const char *text, const char *prefix)
{
    STRV lines = {0}, found = {0};
    strv_split(&lines, text, "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        if (starts_with(lines.list[i], prefix)) {
            strv_add(&found, lines.list[i] + strlen(prefix));
        }
    }
    return strv_join(&found, "; ");
}

static char *steps_of_short_form(const struct cau_last_screen *run, const struct cau_items *items)
{
    CAU_OWNED char *screen = cau_last_screen_format(run, 100000);
    const char *part = strstr(screen, cau_brief_titles[CAU_BRIEF_NEXT]);
    bool simulated = cau_context_simulation(run->context) != NULL;
    CAU_OWNED char *steps =
        join_lines(part != NULL ? part : "", simulated ? "- on a real cluster: " : "- ");
    return read_steps(steps, items, CAU_FORM_SHORT);
}

static char *steps_of_long_form(const struct cau_last_screen *run, const struct cau_items *items)
{
    CAU_OWNED char *summary = NULL;
    size_t size;
    FILE *file = xcheck(open_memstream(&summary, &size));
    cau_summary_print_within(file, run->report, run->rollback, run->context, UINT32_MAX);
    fclose(file);
    CAU_OWNED char *steps = join_lines(summary, "Next      ");
    return read_steps(steps, items, CAU_FORM_LONG);
}

static char *steps_of_notice(const struct parsed_run *run)
{
    CAU_OWNED char *notice = cau_account_format_notice(&run->items, &run->report, "");
    const char *steps = strstr(notice, ". Next: ");
    return read_steps(steps != NULL ? steps + strlen(". Next: ") : "", &run->items, CAU_FORM_LONG);
}

/* Names the steps without the order of advice.def, which is what is tested. */
static const char *find_misplaced_step(const char *steps)
{
    STRV ids = {0}, protecting = {0}, runs = {0};
    strv_split(&ids, steps, " ");
    strv_split(&protecting, "DoNotPromote CompareReplicas KeepStandby ConfirmFencing Unblock", " ");
    strv_split(&runs,
               "RunAgain PlanAgain CheckAgain AfterRepair AfterRollback RollbackFailed "
               "RollBackAndWait TakeOver",
               " ");
    for (uint32_t i = 1; i < ids.count; i++) {
        if (strv_contains(&protecting, ids.list[i]) &&
            !strv_contains(&protecting, ids.list[i - 1])) {
            return "a step that protects data comes after another";
        }
        if (strv_contains(&runs, ids.list[i - 1])) {
            return "another run is not the last step";
        }
    }
    return NULL;
}

static char *compare_steps(const struct cau_last_screen *run, const struct parsed_run *parsed)
{
    CAU_TEXT(all);
    for (size_t i = 0; i < parsed->items.count; i++) {
        if (cau_item_is_step(parsed->items.list[i].id)) {
            cau_text_printf(&all, " %s", cau_item_rows[parsed->items.list[i].id].identifier);
        }
    }
    CAU_OWNED char *brief = steps_of_short_form(run, &parsed->items);
    CAU_OWNED char *labelled = steps_of_long_form(run, &parsed->items);
    CAU_OWNED char *notice = steps_of_notice(parsed);
    if (!streq(brief, all.data) || !streq(labelled, all.data) || !streq(notice, all.data)) {
        return xasprintf("the steps are%s, but short:%s, long:%s, notice:%s", all.data, brief,
                         labelled, notice);
    }
    const char *flaw = find_misplaced_step(all.data);
    return flaw != NULL ? xasprintf("%s:%s", flaw, all.data) : NULL;
}

/* ---- other messages ---- */

/* Equal sentences stay equal. The new ones have the words that a careless search would look for. */
static void reword(cJSON *item, const struct strv *keys, struct strv *seen, bool is_sentence)
{
    is_sentence |= item->string != NULL && strv_contains(keys, item->string);
    if (is_sentence && cJSON_IsString(item) && *item->valuestring != '\0') {
        uint32_t number = 0;
        strv_add_once(seen, item->valuestring);
        while (!streq(seen->list[number], item->valuestring)) {
            number++;
        }
        CAU_OWNED char *text =
            xasprintf("a service %u lost power (NodeLost); waiting to run again", number);
        item->valuestring = xcheck(cJSON_SetValuestring(item, text));
    }
    for (cJSON *child = item->child; child != NULL; child = child->next) {
        reword(child, keys, seen, is_sentence);
    }
}

static char *reword_json(const char *text, struct strv *seen)
{
    JSON_OWNED *tree = cJSON_Parse(text);
    STRV keys = {0};
    strv_split(&keys, SENTENCES, " ");
    if (tree == NULL) {
        return NULL;
    }
    reword(tree, &keys, seen, false);
    return json_print(tree);
}

/* Returns all that was decided about the items, malloc'd. */
static char *list_decisions(const struct cau_items *items)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < items->count; i++) {
        const struct cau_item *item = &items->list[i];
        CAU_OWNED char *nodes = strv_join(&item->nodes, ",");
        CAU_OWNED char *services = strv_join(&item->services, ",");
        cau_text_printf(&text, " %s(%s;%s;%d%u)", cau_item_rows[item->id].identifier, nodes,
                        services, (int)item->weight, item->repeats);
    }
    return cau_text_take(&text);
}

static char *compare_reworded(const struct cau_last_screen *run, const struct cau_items *items)
{
    STRV seen = {0};
    CAU_OWNED char *report = reword_json(run->report, &seen);
    CAU_OWNED char *rollback = reword_json(run->rollback, &seen);
    CAU_OWNED char *printed = run->context != NULL ? json_print(run->context) : NULL;
    CAU_OWNED char *reworded = reword_json(printed, &seen);
    JSON_OWNED *context = cJSON_Parse(reworded);
    CAU_AT_END(clear_run) struct parsed_run other;
    parse_run(&other, &(struct cau_last_screen){report, rollback, context, ""});
    CAU_OWNED char *before = list_decisions(items), *after = list_decisions(&other.items);
    return streq(before, after) ? NULL : xasprintf("other messages turn%s into%s", before, after);
}

char *forms_find_flaw(const struct cau_last_screen *run)
{
    const struct cau_last_screen screen = {run->report, run->rollback, run->context, ""};
    CAU_AT_END(clear_run) struct parsed_run parsed;
    parse_run(&parsed, &screen);
    char *flaw = compare_steps(&screen, &parsed);
    return flaw != NULL ? flaw : compare_reworded(&screen, &parsed.items);
}
