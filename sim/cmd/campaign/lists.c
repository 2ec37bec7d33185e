/* `caucus campaign columns` and `caucus campaign deciders`. */
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "sim/cmd/campaign/open.h"

/* A list is built in both formats, and one of them is printed. */
struct list {
    struct cau_text *text;
    struct json_writer json;
};

static int print_list(void (*fill)(struct list *list), bool as_json)
{
    CAU_TEXT(text);
    CAU_TEXT(json);
    struct list list = {&text, {.out = &json}};
    json_begin_array(&list.json, NULL);
    fill(&list);
    json_end(&list.json);
    cau_text_say(&json, "\n");
    fputs(as_json ? json.data : text.data, stdout);
    return 0;
}

static void begin_item(struct list *list, const char *name, const char *description)
{
    json_begin_object(&list->json, NULL);
    json_put_string(&list->json, "Name", name);
    json_put_string(&list->json, "Description", description);
}

static void add_column(struct list *list, const char *name, const char *unit,
                       const char *description, bool optional)
{
    cau_text_printf(list->text, "%-21s %-8s %s\n", name, unit, description);
    begin_item(list, name, description);
    json_put_string(&list->json, "Unit", *unit != '\0' ? unit : NULL);
    json_put_bool(&list->json, "Optional", optional);
    json_end(&list->json);
}

static void add_columns(struct list *list)
{
    static const char *const own[][2] = {
        {"cell", "number of the cell: one policy at one point of the design"},
        {"policy", "name of the policy in the plan"},
        {"(factors)", "one column for each factor of the plan, with its value"},
        {"seed", "seed of the plan"},
        {"run", "number of the run in its cell"},
        {"weather", "ID of the random conditions: the same ID and seed give the same faults"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(own); i++) {
        add_column(list, own[i][0], "", own[i][1], false);
    }
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        add_column(list, result_columns[i].name, result_columns[i].unit, result_columns[i].what,
                   i >= RESULT_FIRST_OPTIONAL);
    }
    cau_text_printf(list->text, "\nRuns of an earlier version may lack the columns from %s on.\n",
                    result_columns[RESULT_FIRST_OPTIONAL].name);
}

static void add_decider(struct list *list, const struct rival *decider)
{
    cau_text_printf(list->text, "%-24s %-8s %s\n", decider->name, "", decider->what);
    begin_item(list, decider->name, decider->what);
    json_begin_array(&list->json, "Settings");
    for (uint32_t i = 0; i < decider->setting_count; i++) {
        const struct rival_setting *setting = &decider->settings[i];
        cau_text_printf(list->text, "  %-22s %-8s %s\n", setting->name, setting->fallback,
                        setting->what);
        begin_item(list, setting->name, setting->what);
        json_put_string(&list->json, "Default", setting->fallback);
        json_end(&list->json);
    }
    json_end(&list->json);
    json_end(&list->json);
}

static void add_deciders(struct list *list)
{
    add_decider(list, &(struct rival){.name = "core", .what = "Caucus, with the options of a run"});
    for (uint32_t i = 0; i < rival_count; i++) {
        add_decider(list, rival_list[i]);
    }
}

int campaign_cmd_columns(char **words, bool json)
{
    (void)words;
    return print_list(add_columns, json);
}

int campaign_cmd_deciders(char **words, bool json)
{
    (void)words;
    return print_list(add_deciders, json);
}
