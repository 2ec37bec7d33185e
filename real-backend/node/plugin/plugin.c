/* SCAN, STAGE and INSTALL: the job that asks a plug-in. And `caucus-node plugin`, which is the
 * built-in plug-ins themselves, and a way for people to try theirs. See plugin.h, PLUGINS.md. */
#include "real-backend/node/plugin/plugin.h"

#include "real-backend/node/base/job.h"
#include "real-backend/node/base/kernel.h"
#include "real-backend/node/base/next_boot.h"
#include "real-backend/node/base/secrets.h"
#include "real-backend/node/plugin/exec.h"
#include "real-backend/node/replication/upkeep.h"

#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define MINUTES(n) ((cau_msec)(n)*60000)

/* A plug-in of which nobody has heard for so long is ended. The coordinator's deadlines, which it
 * enforces with CANCEL, are shorter: this is for the hang that nobody waits for any more. */
static const cau_msec limits_ms[PLUGIN_VERBS] = {
    [PLUGIN_SCAN] = MINUTES(60),          [PLUGIN_STAGE] = MINUTES(12 * 60),
    [PLUGIN_INSTALL] = MINUTES(24 * 60),  [PLUGIN_CAPABILITIES] = MINUTES(1),
    [PLUGIN_PROBE] = MINUTES(60),         [PLUGIN_REBOOT] = MINUTES(60),
    [PLUGIN_ROLLBACK] = MINUTES(24 * 60),
};

const struct plugin_builtin *const plugin_builtins[] = {
    &plugin_apt, &plugin_dnf, &plugin_zypper, &plugin_release, &plugin_hotfix, &plugin_exec, NULL};

const struct plugin_builtin *plugin_builtin(const char *name)
{
    for (size_t i = 0; plugin_builtins[i] != NULL; i++) {
        if (strcmp(plugin_builtins[i]->name, name) == 0) {
            return plugin_builtins[i];
        }
    }
    return NULL;
}

bool plugin_can(const struct plugin_capabilities *capabilities, enum plugin_verb verb)
{
    for (uint32_t i = 0; i < capabilities->verb_count; i++) {
        if (strcmp(capabilities->verbs[i], cau_word(&plugin_words_verb, verb)) == 0) {
            return true;
        }
    }
    return false;
}

/* Asks the plug-in of an order what it can do. */
static void ask_able(const struct plugin_order *order, struct plugin_end *ret)
{
    struct plugin_request question = {.verb = PLUGIN_CAPABILITIES};
    struct plugin_order ask = *order;
    question.run = order->request->run;
    question.node = order->request->node;
    ask.request = &question;
    ask.limit_ms = limits_ms[PLUGIN_CAPABILITIES];
    plugin_order_run(&ask, ret);
}

/* What it can do, and whether that is what is wanted of it: OK, or FAILED with the sentence. */
static void prepare(const struct plugin_order *order, struct plugin_end *ret)
{
    ask_able(order, ret);
    if (ret->code != CAU_RC_OK) {
        return;
    }
    enum plugin_verb verb = order->request->verb;
    CAU_OWNED char *wrong = plugin_arguments_wrong(&ret->capabilities, order->request->arguments,
                                                   order->request->argument_count);
    if (wrong == NULL && verb != PLUGIN_STAGE && !plugin_can(&ret->capabilities, verb)) {
        wrong = xasprintf("it does not have the verb %s", cau_word(&plugin_words_verb, verb));
    }
    if (wrong != NULL) {
        cau_replace(&ret->text, xasprintf("plug-in %s: %s", order->name, wrong));
        ret->code = CAU_RC_FAILED;
    }
}

void plugin_ask(struct plugin_order *order, struct plugin_end *ret)
{
    order->limit_ms = limits_ms[order->request->verb];
    if (order->request->verb != PLUGIN_CAPABILITIES) {
        prepare(order, ret);
        if (ret->code != CAU_RC_OK) {
            return;
        }
        plugin_end_done(ret);
    }
    plugin_order_run(order, ret);
}

/* ---- the job ---- */

/* A job that asks a plug-in. */
struct talk {
    struct node_job *job;
    struct utsname running;            /* INSTALL */
    char *kernel;                      /* ... which waited for a restart before it, or NULL */
    bool told;                         /* ... that another one does now */
    bool offers_restart, offers_stack; /* SCAN: some update has that flag */
};

static void pass_update(void *ctx, const struct wire_update *update)
{
    struct talk *talk = ctx;
    talk->offers_restart |= update->outcome == CAU_UPDATE_OFFERED && update->restart;
    talk->offers_stack |= update->outcome == CAU_UPDATE_OFFERED && update->cluster_stack;
    node_say_update(talk->job, update);
    upkeep_check_collations(talk->job, update);
}

/* Has the installation brought a kernel? Not every plug-in, and not every distribution, says so. */
static bool brings_kernel(struct talk *talk)
{
    CAU_OWNED char *now = kernel_waiting(&talk->running);
    bool brings = now != NULL && strcmp(now, wire_text(talk->kernel)) != 0;
    if (brings && !talk->told) {
        CAU_OWNED char *text = xasprintf("the kernel %s waits for a restart", now);
        node_say_note(talk->job, "restart", text);
        talk->told = true;
    }
    return brings;
}

/* An outcome is kept before it is said: who hears it is not known. */
static void keep_update(void *ctx, const struct wire_update *update)
{
    struct talk *talk = ctx;
    struct node_job *job = talk->job;
    const struct wire_request *request = job->request;
    struct wire_update kept = *update;
    CAU_OWNED char *cause = secrets_remove(update->description, request->arguments,
                                           request->argument_count, PLUGIN_TEXT_MAX);
    CAU_OWNED char *log =
        secrets_remove(update->log, request->arguments, request->argument_count, PLUGIN_TEXT_MAX);
    kept.description = cause;
    kept.log = log;
    if (kept.outcome == CAU_UPDATE_SUCCEEDED) {
        kept.restart = kept.restart || brings_kernel(talk);
    }
    if (kept.outcome == CAU_UPDATE_SUCCEEDED || kept.outcome == CAU_UPDATE_FAILED) {
        plugin_kept_add(wire_text(job->request->run), wire_text(job->request->plugin), &kept);
    }
    node_say_update(job, &kept);
}

static void pass_note(void *ctx, const char *name, const char *text)
{
    const struct talk *talk = ctx;
    node_say_note(talk->job, name, text);
}

/* A plug-in that has nothing to prepare is ready for everything. */
static void stage_nothing(const struct plugin_order *order)
{
    for (uint32_t i = 0; i < order->request->update_count; i++) {
        struct wire_update update = order->request->updates[i];
        update.outcome = CAU_UPDATE_SUCCEEDED;
        update.restart = false;
        update.error = 0;
        order->update(order->ctx, &update);
    }
}

static void say_end(struct node_job *job, const struct plugin_end *end)
{
    if (end->unfit && end->code == CAU_RC_FAILED) {
        node_say_unfit(job, CAU_WHY_CHECK_FAILED, end->error, end->text);
    } else {
        node_say_end(job, end->code, end->error, "%s", end->text);
    }
}

/* `after` runs whatever came of `before` and of the order. Its failure is added to theirs. */
static void run_between(const struct plugin_order *order, plugin_step *before, plugin_step *after,
                        struct plugin_end *ret)
{
    char *error = before();
    if (error == NULL) {
        plugin_order_run(order, ret);
    } else {
        *ret = (struct plugin_end){.code = CAU_RC_FAILED, .text = error};
    }
    CAU_OWNED char *late = after();
    if (late != NULL) {
        bool first = ret->code == CAU_RC_OK;
        cau_replace(&ret->text, first ? xstrdup(late) : xasprintf("%s; %s", ret->text, late));
        ret->code = first ? CAU_RC_FAILED : ret->code;
    }
}

/* A restart would be refused in the end, so the scan fails, and the node is not drained in vain. */
static char *check_return(const struct plugin_order *scan)
{
    const struct talk *talk = scan->ctx;
    return !scan->request->skip_checks && (talk->offers_restart || talk->offers_stack)
               ? next_boot_check_files(talk->job, talk->offers_restart)
               : NULL;
}

static void carry_out(struct node_job *job, const struct plugin_order *order, plugin_step *before,
                      plugin_step *after)
{
    PLUGIN_END able = {0}, end = {0};
    prepare(order, &able);
    if (able.code != CAU_RC_OK) {
        say_end(job, &able);
        return;
    }
    enum plugin_verb verb = order->request->verb;
    if (verb == PLUGIN_STAGE && !plugin_can(&able.capabilities, verb)) {
        stage_nothing(order);
        node_say_ok(job);
        return;
    }
    if (before != NULL) {
        run_between(order, before, after, &end);
    } else {
        plugin_order_run(order, &end);
    }
    if (end.restart) {
        node_write(NODE_RUN "/restart-required", order->name); /* the node's look says it */
    }
    if (end.firmware) {
        node_write(NODE_FIRMWARE, order->name);
    }
    if (verb != PLUGIN_STAGE && !node_canceled()) {
        next_boot_report(job);
    }
    CAU_OWNED char *bad_file =
        verb == PLUGIN_SCAN && end.code == CAU_RC_OK ? check_return(order) : NULL;
    if (bad_file != NULL) {
        node_say_unfit(job, CAU_WHY_WOULD_NOT_RETURN, 0, bad_file);
        return;
    }
    if (verb == PLUGIN_SCAN && end.code == CAU_RC_OK) {
        upkeep_offer_restart(job, order->request);
    }
    say_end(job, &end);
}

/* The run's id, for plug-ins that remember. A helper that is not told it takes the owner of the
 * key, which only a take-over changes. "" outside a run. */
static char *run_of(const struct wire_request *request)
{
    const char *run = wire_text(request->run), *key = wire_text(request->key);
    return *run != '\0' ? xstrdup(run) : xstrndup(key, strcspn(key, ":"));
}

/* Sends a note with the digest and path of each program of the user's that the order runs. */
static void send_programs(struct node_job *job, const struct plugin_order *order)
{
    STRV words = {0};
    CAU_OWNED char *why = NULL, *path = plugin_find(order->name, &why);
    if (streq(order->name, "exec")) {
        exec_list_words(order->request, &words);
    } else if (path != NULL && !streq(path, PLUGIN_SELF)) {
        strv_add(&words, path);
    }
    for (uint32_t i = 0; i < words.count; i++) {
        char digest[SHA256_HEX_SIZE];
        if (node_program_digest(words.list[i], digest) != NULL) {
            CAU_OWNED char *text = xasprintf("%s %s", digest, words.list[i]);
            node_say_note(job, PLUGIN_NOTE_PROGRAM, text);
        }
    }
}

/* Answers the helper's own update, if the request has it. Returns the others, malloc'd. */
static struct wire_update *answer_own_update(struct node_job *job, uint32_t *ret_count)
{
    const struct wire_request *request = job->request;
    struct wire_update *others = xcalloc(request->update_count + 1, sizeof *others);
    *ret_count = 0;
    for (uint32_t i = 0; i < request->update_count; i++) {
        if (streq(request->updates[i].id, POSTGRES_RESTART_ID)) {
            upkeep_answer_restart(job, &request->updates[i]);
        } else {
            others[(*ret_count)++] = request->updates[i];
        }
    }
    return others;
}

void node_plugin_between(struct node_job *job, plugin_step *before, plugin_step *after)
{
    const struct wire_request *asked = job->request;
    enum plugin_verb verb = asked->verb == WIRE_SCAN    ? PLUGIN_SCAN
                            : asked->verb == WIRE_STAGE ? PLUGIN_STAGE
                                                        : PLUGIN_INSTALL;
    bool alone = verb == PLUGIN_INSTALL;                                /* nothing beside it */
    bool looks = verb == PLUGIN_SCAN && *wire_text(asked->key) == '\0'; /* outside a run */
    if (!looks && !(alone ? node_may_begin(job, "Install") : node_must_hold(job))) {
        return;
    }
    CAU_OWNED char *run = run_of(asked);
    struct talk talk = {.job = job};
    if (verb == PLUGIN_INSTALL) {
        kernel_running(&talk.running);
        talk.kernel = kernel_waiting(&talk.running);
    }
    struct plugin_request request = {
        .verb = (uint8_t)verb,
        .run = run,
        .node = wire_text(asked->node),
        .arguments = asked->arguments,
        .argument_count = asked->argument_count,
        .pins = asked->pins,
        .pin_count = asked->pin_count,
        .skip_checks = asked->skip_checks,
        .packages = asked->packages,
    };
    CAU_OWNED struct wire_update *updates = answer_own_update(job, &request.update_count);
    request.updates = updates;
    request.packages.keep_earlier = asked->marked_runs != NULL;
    STRV suspects = {0};
    for (uint32_t i = 0; asked->marked && i < asked->suspect_count; i++) {
        if (streq(asked->suspects[i].name, asked->plugin)) {
            strv_add(&suspects, wire_text(asked->suspects[i].value));
        }
    }
    request.packages.suspects = (const char *const *)suspects.list;
    request.packages.suspect_count = suspects.count;
    struct plugin_order order = {
        .name = wire_text(asked->plugin),
        .request = &request,
        .limit_ms = limits_ms[verb],
        .update = verb == PLUGIN_INSTALL ? keep_update : pass_update,
        .note = pass_note,
        .ctx = &talk,
    };
    if (verb == PLUGIN_SCAN && *wire_text(asked->key) != '\0') {
        plugin_kept_say(wire_text(asked->run), order.name, pass_update, &talk);
    }
    if (streq(asked->name, PLUGIN_NOTE_PROGRAM)) {
        send_programs(job, &order);
    }
    if (request.update_count == 0 && asked->update_count > 0) {
        node_say_ok(job);
    } else {
        carry_out(job, &order, before, after);
    }
    free(talk.kernel);
    if (verb == PLUGIN_INSTALL) {
        node_busy_end();
    }
}

void node_plugin(struct node_job *job)
{
    node_plugin_between(job, NULL, NULL);
}

void node_able(struct node_job *job)
{
    struct plugin_request request = {.run = "", .node = wire_text(job->request->node)};
    struct talk talk = {.job = job};
    struct plugin_order order = {.name = wire_text(job->request->plugin),
                                 .request = &request,
                                 .update = pass_update,
                                 .note = pass_note,
                                 .ctx = &talk};
    PLUGIN_END able = {0};
    ask_able(&order, &able);
    if (able.code == CAU_RC_OK && able.capabilities.live) {
        node_say_note(job, "live", order.name);
    }
    if (able.code == CAU_RC_OK && plugin_can(&able.capabilities, PLUGIN_REBOOT)) {
        node_say_note(job, "reboot", order.name);
    }
    say_end(job, &able);
}

/* ---- caucus-node plugin ---- */

/* A built-in plug-in speaks the protocol like any other. */
static int answer(const struct plugin_builtin *plugin)
{
    struct plugin_request request;
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    CAU_OWNED char *line = NULL, *why = NULL;
    size_t capacity = 0;
    ssize_t size = getline(&line, &capacity, stdin);
    signal(SIGPIPE, SIG_IGN);
    if (size > 0 && line[size - 1] == '\n') {
        size--;
    }
    if (size <= 0) {
        /* NOLINTNEXTLINE(clang-analyzer-unix.Malloc): it loses track of getline's buffer */
        plugin_say_failed(EINVAL, "no request came on standard input");
    } else if (!plugin_read_request(line, (size_t)size, &request, &pool, &why)) {
        plugin_say_failed(EINVAL, "the request cannot be understood: %s", why);
    } else if (request.verb == PLUGIN_CAPABILITIES) {
        plugin_say_capabilities(&plugin->capabilities);
        plugin_say_ok();
    } else if (!plugin_can(&plugin->capabilities, request.verb)) {
        plugin_say_failed(EINVAL, "it does not have the verb %s",
                          cau_word(&plugin_words_verb, request.verb));
    } else {
        why = plugin_arguments_wrong(&plugin->capabilities, request.arguments,
                                     request.argument_count);
        if (why != NULL) {
            plugin_say_failed(EINVAL, "%s", why);
        } else {
            plugin->answer(&request);
        }
    }
    return 0;
}

static void print_update(void *ctx, const struct wire_update *update)
{
    (void)ctx;
    plugin_say_update(update);
}

static void print_note(void *ctx, const char *name, const char *text)
{
    (void)ctx;
    if (strcmp(name, "progress") == 0) {
        plugin_say_progress("%s", text);
    } else {
        plugin_say_note(name, "%s", text);
    }
}

static int describe(const char *name)
{
    struct plugin_request request = {.verb = PLUGIN_CAPABILITIES};
    struct plugin_order order = {
        .name = name, .request = &request, .update = print_update, .note = print_note};
    PLUGIN_END end = {0};
    plugin_ask(&order, &end);
    if (end.code == CAU_RC_OK) {
        plugin_say_capabilities(&end.capabilities);
    } else {
        fprintf(stderr, "caucus-node: %s\n", end.text);
    }
    return end.code == CAU_RC_OK ? 0 : 1;
}

/* The words after --try VERB, into the request. Returns NULL, or what is wrong with one. */
static const char *take_words(struct plugin_request *request, char **words, struct wire_pair *pairs,
                              struct wire_update *updates)
{
    for (; *words != NULL; words++) {
        char *equals = strchr(*words, '=');
        bool option = strcmp(*words, "--update") == 0 || strcmp(*words, "--run") == 0;
        if (strcmp(*words, "--skip-checks") == 0) {
            request->skip_checks = true;
            continue;
        }
        if (option && words[1] == NULL) {
            return "--update and --run need a value";
        }
        if (option && (*words)[2] == 'u') {
            words++;
            updates[request->update_count++] = (struct wire_update){.id = *words};
        } else if (option) {
            request->run = *++words;
        } else if (equals == NULL || equals == *words) {
            return "arguments must have the form NAME=VALUE";
        } else {
            *equals = '\0';
            pairs[request->argument_count++] = (struct wire_pair){*words, equals + 1};
        }
    }
    return NULL;
}

static int try_it(const char *name, int count, char **words)
{
    int verb = cau_word_value(&plugin_words_verb, words[0]);
    CAU_OWNED struct wire_pair *pairs = xcalloc((size_t)count, sizeof(*pairs));
    CAU_OWNED struct wire_update *updates = xcalloc((size_t)count, sizeof(*updates));
    struct plugin_request request = {
        .verb = (uint8_t)verb, .run = "", .node = "", .arguments = pairs, .updates = updates};
    struct plugin_order order = {
        .name = name, .request = &request, .update = print_update, .note = print_note};
    const char *wrong =
        verb < 0 ? "the verb must be Scan, Stage, Install, Capabilities, Probe, Reboot or Rollback"
                 : take_words(&request, words + 1, pairs, updates);
    if (wrong != NULL) {
        fprintf(stderr, "caucus-node: plugin --try: %s\n", wrong);
        return 64;
    }
    PLUGIN_END end = {0};
    plugin_ask(&order, &end);
    if (end.code == CAU_RC_OK) {
        plugin_say_ok();
    } else if (end.unfit) {
        plugin_say_unfit(end.text);
    } else {
        plugin_say_failed(end.error, "%s", end.text);
    }
    return end.code == CAU_RC_OK ? 0 : 1;
}

int node_plugin_main(int argc, char **argv)
{
    const char *name = argc > 2 ? argv[2] : "";
    const struct plugin_builtin *plugin = plugin_builtin(name);
    if (argc == 3 && plugin != NULL) {
        return answer(plugin);
    }
    if (argc == 4 && strcmp(argv[3], "--describe") == 0) {
        return describe(name);
    }
    if (argc > 4 && strcmp(argv[3], "--try") == 0) {
        return try_it(name, argc - 4, argv + 4);
    }
    fprintf(stderr,
            "usage: caucus-node plugin NAME   (a built-in one: the protocol on standard input)\n"
            "       caucus-node plugin NAME --describe\n"
            "       caucus-node plugin NAME --try VERB [--update ID]... [--run RUN]"
            " [--skip-checks]\n"
            "                                     [NAME=VALUE]...\n");
    return 64;
}
