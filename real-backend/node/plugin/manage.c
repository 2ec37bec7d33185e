/* The node's side of `caucus plugin`. Each note is a line for the user. */
#include "core/util/file.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/plugin/plugin.h"

#include <errno.h>
#include <stdio.h>
#include <unistd.h>

/* Frees the line. */
static void say(struct node_job *job, char *line)
{
    node_say_note(job, "plugin", line);
    free(line);
}

/* What a scan offers, in whatever order. */
struct offers {
    uint32_t count;
    uint64_t digest;
};

static void count_update(void *ctx, const struct wire_update *update)
{
    struct offers *offers = ctx;
    offers->count++;
    offers->digest += plugin_digest(update->id);
}

static void drop_note(void *ctx, const char *name, const char *text)
{
    (void)ctx;
    (void)name;
    (void)text;
}

/* This and the actions below return NULL, or a sentence. */
static char *ask(const char *name, const struct plugin_request *request, struct offers *offers,
                 struct plugin_end *ret)
{
    struct plugin_order order = {
        .name = name, .request = request, .update = count_update, .note = drop_note, .ctx = offers};
    plugin_ask(&order, ret);
    return ret->code == CAU_RC_OK ? NULL : xstrdup(ret->text);
}

static char *ask_capabilities(const char *name, struct plugin_end *ret)
{
    return ask(name, &(struct plugin_request){.verb = PLUGIN_CAPABILITIES}, NULL, ret);
}

/* Can a run work with it? */
static char *check_verbs(const char *name)
{
    PLUGIN_END able = {0};
    char *why = ask_capabilities(name, &able);
    if (why == NULL && !(plugin_can(&able.capabilities, PLUGIN_SCAN) &&
                         plugin_can(&able.capabilities, PLUGIN_INSTALL))) {
        why = xasprintf("plug-in %s: it must have the verbs Scan and Install", name);
    }
    return why;
}

static void list_one(struct node_job *job, const char *name, const char *path)
{
    CAU_OWNED char *why = NULL;
    CAU_OWNED char *used = plugin_find(name, &why);
    const char *place = strcmp(path, PLUGIN_SELF) == 0 ? "built in" : path;
    const char *remark = why != NULL ? why
                         : strcmp(wire_text(used), path) != 0
                             ? "another plug-in with this name takes precedence"
                             : NULL;
    say(job, remark == NULL ? xasprintf("%-12s %s", name, place)
                            : xasprintf("%-12s %s, not used: %s", name, place, remark));
}

static void list_folder(struct node_job *job, const char *where)
{
    CAU_OWNED char *folder = node_path("%s", where);
    STRV names = {0};
    node_list_dir(folder, &names);
    for (uint32_t i = 0; i < names.count; i++) {
        CAU_OWNED char *path = xasprintf("%s/%s", folder, names.list[i]);
        if (node_is_name(names.list[i], PLUGIN_NAME_MAX)) {
            list_one(job, names.list[i], path);
        }
    }
}

static char *list(struct node_job *job, const char *name)
{
    (void)name;
    for (size_t i = 0; plugin_builtins[i] != NULL; i++) {
        list_one(job, plugin_builtins[i]->name, PLUGIN_SELF);
    }
    list_folder(job, PLUGIN_PACKAGED);
    list_folder(job, PLUGIN_LOCAL);
    return NULL;
}

static char *show(struct node_job *job, const char *name)
{
    PLUGIN_END end = {0};
    char *why = ask_capabilities(name, &end);
    const struct plugin_capabilities *able = &end.capabilities;
    if (why != NULL) {
        return why;
    }
    CAU_TEXT(verbs);
    for (uint32_t i = 0; i < able->verb_count; i++) {
        cau_text_printf(&verbs, " %s", able->verbs[i]);
    }
    say(job, xasprintf("verbs:%s", verbs.data));
    say(job, xasprintf("installs while the node is %s", able->live ? "in service" : "drained"));
    for (uint32_t i = 0; i < able->argument_count; i++) {
        const struct plugin_argument *argument = &able->arguments[i];
        const char *usual = argument->required                       ? "required"
                            : *wire_text(argument->fallback) == '\0' ? "optional"
                                                                     : argument->fallback;
        say(job, xasprintf("%s [%s]: %s", argument->name, usual, wire_text(argument->explain)));
    }
    return NULL;
}

static char *test(struct node_job *job, const char *name)
{
    const struct plugin_request scan = {.verb = PLUGIN_SCAN,
                                        .node = job->request->node,
                                        .arguments = job->request->arguments,
                                        .argument_count = job->request->argument_count};
    struct offers offers[2] = {{0}};
    char *why = check_verbs(name);
    for (size_t i = 0; why == NULL && i < 2; i++) {
        PLUGIN_END end = {0};
        why = ask(name, &scan, &offers[i], &end);
    }
    if (why == NULL && offers[0].digest != offers[1].digest) {
        why = xasprintf("plug-in %s: two scans in a row offer different updates", name);
    }
    if (why == NULL) {
        say(job, xasprintf("%s passes, and offers %u update%s", name, offers[0].count,
                           offers[0].count == 1 ? "" : "s"));
    }
    return why;
}

/* It is tried under another name first, so that a broken one replaces nothing. */
static char *register_it(struct node_job *job, const char *name)
{
    size_t size = 0;
    CAU_OWNED char *program = wire_base64_read(wire_text(job->request->text), &size);
    CAU_OWNED char *trial = xasprintf("%.48s.new-%d", name, (int)getpid());
    CAU_OWNED char *from = node_path(PLUGIN_LOCAL "/%s", trial),
                   *to = node_path(PLUGIN_LOCAL "/%s", name);
    if (wire_is_reserved(name) || node_has(PLUGIN_PACKAGED "/%s", name)) {
        return xasprintf("the name %s is taken by a built-in or packaged plug-in", name);
    }
    if (program == NULL) {
        return xstrdup("the program is not valid base64");
    }
    CAU_OWNED char *directory = node_path(PLUGIN_LOCAL);
    cau_make_dirs(directory, 0755); /* readable by all: it is in /usr/local */
    int rc = cau_file_replace(from, 0755, program, size);
    char *why = rc < 0 ? xasprintf("%s: %s", to, strerror(-rc)) : check_verbs(trial);
    if (why == NULL && rename(from, to) < 0) {
        why = xasprintf("%s: %s", to, strerror(errno));
    }
    if (why == NULL) {
        say(job, xasprintf("%s is registered", name));
    }
    unlink(from);
    return why;
}

static char *unregister_it(struct node_job *job, const char *name)
{
    CAU_OWNED char *path = node_path(PLUGIN_LOCAL "/%s", name);
    bool removed = unlink(path) == 0;
    if (!removed && errno != ENOENT) {
        return xasprintf("%s: %s", path, strerror(errno));
    }
    if (!removed && (plugin_builtin(name) != NULL || node_has(PLUGIN_PACKAGED "/%s", name))) {
        return xasprintf("%s is built in or belongs to a package, and cannot be unregistered",
                         name);
    }
    say(job, xasprintf("%s %s", name, removed ? "is unregistered" : "was not registered"));
    return NULL;
}

void node_manage(struct node_job *job)
{
    static const struct {
        const char *word;
        char *(*act)(struct node_job *job, const char *name);
    } actions[] = {{"list", list},
                   {"show", show},
                   {"test", test},
                   {"register", register_it},
                   {"unregister", unregister_it}};
    const char *name = wire_text(job->request->plugin);
    CAU_OWNED char *why = xstrdup("there is no such action");
    for (size_t i = 0; i < ARRAY_SIZE(actions); i++) {
        if (strcmp(actions[i].word, wire_text(job->request->name)) == 0) {
            bool named = actions[i].act == list || node_is_name(name, PLUGIN_NAME_MAX);
            cau_replace(&why, named ? actions[i].act(job, name) : xasprintf(PLUGIN_NAME_RULE));
        }
    }
    node_say_end(job, why == NULL ? CAU_RC_OK : CAU_RC_FAILED, 0, "%s", wire_text(why));
}
