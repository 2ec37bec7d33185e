/* The scenario's policy as profiles that `caucus run --profile` reads: the same options, the same
 * words. What differs is only what a simulation needs no more than a name for: plug-ins become the
 * package manager and exec, scripts become files that do what the scenario says of them. */
#include "core/util/json_write.h"
#include "core/util/strv.h"
#include "real-backend/testbed/base/tree.h"
#include "real-backend/testbed/image/made.h"
#include "real-backend/testbed/image/suite.h"
#include "real-backend/testbed/testbed.h"

#include <stdlib.h>
#include <string.h>

struct profile {
    const struct tb_tree *tree;
    const char *dir; /* in the tree, "" or ending in / */
    const char *at;  /* how whoever reads the profile calls that place: absolute */
    const struct scenario *scenario;
    const struct tb_setup *setup;
    const struct cau_options *options;
    char **reterr_why;
};

/* ---- plug-ins ----------------------------------------------------------------------------- */

/* The plug-ins of the run, as indexes of the scenario's: those that are named, or all. */
static uint32_t chosen(const struct profile *p, uint32_t i)
{
    for (uint32_t k = 0; p->options->plugin_name_count > 0 && k < p->scenario->plugin_count; k++) {
        if (strcmp(p->scenario->plugins[k].name, p->options->plugin_names[i]) == 0) {
            return k;
        }
    }
    return i;
}

static uint32_t chosen_count(const struct profile *p)
{
    return p->options->plugin_name_count > 0 ? p->options->plugin_name_count
                                             : p->scenario->plugin_count;
}

static void add_names(struct json_writer *json, const char *key, const char *const *names,
                      size_t count)
{
    json_begin_array(json, key);
    json_one_line(json);
    for (size_t i = 0; i < count; i++) {
        json_put_string(json, NULL, names[i]);
    }
    json_end(json);
}

/* "Name": "[\"word\", ...]": a command is a JSON list in a text. */
static void add_command(struct json_writer *json, const char *name, const char *command)
{
    STRV words = {0};
    strv_split(&words, command, " ");
    CAU_TEXT(list);
    add_names(&(struct json_writer){.out = &list, .layout = JSON_SPACED}, NULL,
              (const char *const *)words.list, words.count);
    json_put_string(json, name, list.data);
}

/* tb_check has made sure that the plug-in has exactly one update. */
static void add_exec(struct json_writer *json, const struct scenario *s, uint32_t plugin)
{
    for (const struct scenario_update *u = s->updates; u < s->updates + s->update_count; u++) {
        if (u->plugin != plugin) {
            continue;
        }
        CAU_OWNED char *name = tb_package(u), *check = xasprintf("/" TB_LIB "/check %s", name);
        CAU_TEXT(command);
        cau_text_say(&command, "/" TB_LIB "/update ");
        tb_add_install(&command, u, name, "code");
        add_command(json, "Command", command.data);
        add_command(json, "Check", check);
        json_put_string(json, "Id", name);
        json_put_string(json, "Title", u->title);
        json_put_string(json, "Success_RebootRequired", TB_EXEC_RESTART);
    }
}

static void add_plugins(struct json_writer *json, const struct profile *p)
{
    STRV names = {0};
    for (uint32_t i = 0; i < chosen_count(p); i++) {
        strv_add(&names, tb_plugin_is_exec(p->scenario, chosen(p, i))
                             ? "exec"
                             : tb_managers[p->setup->packages].name);
    }
    add_names(json, "cau_plugin_name", (const char *const *)names.list, names.count);
    if (!strv_contains(&names, "exec")) {
        return;
    }
    json_begin_array(json, "cau_plugin_arguments");
    json_one_line(json);
    for (uint32_t i = 0; i < names.count; i++) {
        json_begin_object(json, NULL);
        if (tb_plugin_is_exec(p->scenario, chosen(p, i))) {
            add_exec(json, p->scenario, chosen(p, i));
        }
        json_end(json);
    }
    json_end(json);
}

/* ---- scripts ------------------------------------------------------------------------------ */

static const struct {
    const char *option, *file;
} scripts[] = {{"pre_update_script", "pre-script"}, {"post_update_script", "post-script"}};

static int put_text(const struct profile *p, const char *file, mode_t mode,
                    const struct cau_text *text)
{
    CAU_OWNED char *path = xasprintf("%s%s", p->dir, file);
    return tb_tree_put_text(p->tree, path, mode, text, p->reterr_why);
}

/* Appends a node's branch of the script. The node does not know when the run began, so `until`
 * counts from the script's first call there. */
static void append_not_now(struct cau_text *text, const char *node,
                           const struct scenario_script *script)
{
    if (script->not_now_until == SIM_NEVER) {
        cau_text_printf(text, "%s) exit 75;;\n", node);
        return;
    }
    cau_text_printf(text,
                    "%s) stamp=/var/tmp/not-now-since; [ -e $stamp ] || date +%%s >$stamp\n"
                    "   [ $(($(date +%%s) - $(cat $stamp))) -ge %lld ] || exit 75;;\n",
                    node, (long long)(script->not_now_until / 1000000000));
}

static int put_script(const struct profile *p, const char *file,
                      const struct scenario_script *script)
{
    CAU_TEXT(text);
    cau_text_say(&text, "#!/bin/sh\n");
    if (script->present) {
        cau_text_say(&text, "sleep ");
        tb_add_seconds(&text, script->duration.a);
        cau_text_say(&text, "\ncase $(cat /run/tb-node) in\n");
        for (uint32_t i = 0; i < script->fails_on_count; i++) {
            cau_text_printf(&text,
                            "%s) echo 'this script fails, says the scenario' >&2; exit 1;;\n",
                            p->scenario->nodes[script->fails_on[i]].name);
        }
        for (uint32_t i = 0; i < script->not_now_count; i++) {
            append_not_now(&text, p->scenario->nodes[script->not_now[i]].name, script);
        }
        cau_text_say(&text, "esac\n");
    }
    return put_text(p, file, 0755, &text);
}

/* ---- options ------------------------------------------------------------------------------ */

static void add_value(struct json_writer *json, const char *key, const struct cau_value *value)
{
    switch (value->kind) {
    case CAU_VALUE_BOOL:
        json_put_bool(json, key, value->truth);
        break;
    case CAU_VALUE_NUMBER:
        json_put_raw(json, key, "%.17g", value->number);
        break;
    case CAU_VALUE_TEXT:
        json_put_string(json, key, value->text);
        break;
    case CAU_VALUE_NAMES:
        add_names(json, key, (const char *const *)value->names, value->count);
        break;
    case CAU_VALUE_TABLES: /* of plug-ins: add_plugins */
    case CAU_VALUE_OTHER:
        json_put_raw(json, key, "null");
        break;
    }
}

static const char *script_of(const char *option)
{
    for (size_t i = 0; i < ARRAY_SIZE(scripts); i++) {
        if (strcmp(scripts[i].option, option) == 0) {
            return scripts[i].file;
        }
    }
    return NULL;
}

static void add_option(struct json_writer *json, const struct profile *p,
                       const struct cau_option *option)
{
    char buf[CAU_UNIT_MAX];
    CAU_OWNED char *path = NULL;
    struct cau_value value = cau_option_get(p->options, option, buf);
    const char *script = script_of(option->name);
    if (script != NULL && value.kind == CAU_VALUE_TEXT && *value.text != '\0') {
        path = xasprintf("%s/%s", p->at, script);
        value.text = path;
    }
    add_value(json, option->name, &value);
}

/* Has the option another value than anybody would get without it, and does it belong here? */
static bool is_said(const struct profile *p, const struct cau_options *plain,
                    const struct cau_option *option)
{
    /* The defaults of these depend on the cluster, so `plain` does not have them. */
    bool is_fitted =
        streq(option->name, "max_failed_nodes") || streq(option->name, "max_lost_nodes");
    return !starts_with(option->name, "cau_plugin_") &&
           (!p->options->force_recovery || (option->sets & CAU_SET_RECOVER)) &&
           (is_fitted || !cau_option_equal(p->options, plain, option));
}

static int put_profile(const struct profile *p, const char *file)
{
    struct cau_options plain;
    cau_options_init(&plain);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_INDENTED};
    json_begin_object(&json, NULL);
    if (p->options->force_recovery) {
        json_put_string(&json, "cluster_name", p->scenario->cluster);
    } else {
        add_plugins(&json, p);
    }
    for (size_t i = 0; i < cau_option_count; i++) {
        if (is_said(p, &plain, &cau_option_table[i]) &&
            (!p->options->force_recovery ||
             strcmp(cau_option_table[i].name, "cluster_name") != 0)) {
            add_option(&json, p, &cau_option_table[i]);
        }
    }
    json_end(&json);
    cau_text_say(&text, "\n");
    cau_options_done(&plain);
    return put_text(p, file, 0644, &text);
}

int tb_put_profiles(const struct tb_tree *tree, const char *dir, const char *at,
                    const struct scenario *scenario, const struct tb_setup *setup,
                    char **reterr_why)
{
    struct profile p = {tree, dir, at, scenario, setup, &scenario->options, reterr_why};
    int r = put_profile(&p, "profile.json");
    r = r < 0 ? r : put_script(&p, scripts[0].file, &scenario->pre);
    r = r < 0 ? r : put_script(&p, scripts[1].file, &scenario->post);
    for (uint32_t i = 0; i < scenario->coordinator_count && r == 0; i++) {
        CAU_OWNED char *file = xasprintf("profile-%s.json", scenario->coordinators[i].name);
        p.options = &scenario->coordinators[i].options;
        r = put_profile(&p, file);
    }
    return r;
}

int tb_profiles(const char *state_dir, const struct scenario *scenario,
                const struct tb_setup *setup, char **reterr_why)
{
    struct tb_tree tree = {state_dir, NULL};
    return tb_put_profiles(&tree, "", state_dir, scenario, setup, reterr_why);
}
