/* Contacts the cluster that a command line names: see command.h. */
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "real-backend/capture/names.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/node/cluster/trim.h"
#include "real-backend/run/command.h"

#include <strings.h>
#include <unistd.h>

void run_reply_clear(struct run_reply *reply)
{
    cau_replace(&reply->text, NULL);
}

static void on_reply(void *ctx, const struct wire_said *said)
{
    struct run_reply *reply = ctx;
    if (said->kind == WIRE_END) {
        reply->code = said->code;
        cau_replace(&reply->text, xstrdup(wire_text(said->text)));
    }
}

int run_send(const struct run_request *request, const struct real_cluster *cluster,
             const char *destination, struct wire_request question, struct run_reply *ret)
{
    CAU_OWNED char *why = NULL;
    *ret = (struct run_reply){.text = xstrdup(""), .code = CAU_RC_UNKNOWN};
    int code = real_ask(cluster, destination, &question, RUN_ASK_MS, on_reply, ret, &why);
    if (code != 0 && request != NULL) {
        run_say(request, "%s", why);
    }
    return code;
}

int run_refresh(const struct run_request *request, const struct real_cluster *cluster,
                struct real_answer *answer)
{
    struct real_answer fresh = {0};
    CAU_OWNED char *why = NULL;
    int code = real_ask_cluster(cluster, RUN_ASK_MS, &fresh, &why);
    if (code == 0) {
        real_answer_done(answer);
        *answer = fresh;
    } else if (request != NULL) {
        run_say(request, "%s", why);
    }
    return code;
}

bool run_try_refresh(const struct real_cluster *cluster, struct real_answer *answer)
{
    return run_refresh(NULL, cluster, answer) == 0;
}

/* A run directory may be named like a host, so it is pointed out only if that host fails. */
static int fail_to_reach(const struct run_request *request, char *why, int code)
{
    const char *name = request->cluster;
    CAU_OWNED char *report = xasprintf("%s/report.json", name);
    if (access(report, F_OK) == 0) {
        cau_replace(&why, xasprintf("%s is a run directory, which `caucus report %s` reads. It was "
                                    "tried as a cluster: %s",
                                    name, name, why));
    }
    return run_say_why(request, why, code);
}

/* Returns what to do about an argument of Microsoft's plug-ins that has no counterpart, or NULL. */
static const char *argument_remedy(const struct cau_pair *argument)
{
    if (strcasecmp(argument->name, "QueryString") == 0) {
        return "only Windows Update knows it; remove it to install all updates, or select packages "
               "with --package and --exclude-package";
    }
    if (strcasecmp(argument->name, "RequireSmbEncryption") == 0) {
        return "the plug-in reads a directory; remove it, and mount the share with encryption";
    }
    if (strcasecmp(argument->name, "HotfixRootFolderPath") == 0 && *argument->value == '\\') {
        return "must be a directory, not a UNC path; mount the share on every node, and give the "
               "mount point";
    }
    return NULL;
}

/* Refuses the arguments of one of Microsoft's plug-ins that cannot work, and removes the one that
 * has no effect. */
static int translate_arguments(const struct run_request *request, const char *plugin,
                               uint32_t index)
{
    if (index >= request->options.plugin_argument_count) {
        return 0;
    }
    struct cau_table *table = &request->options.plugin_arguments[index], kept = {0};
    for (uint32_t i = 0; i < table->count; i++) {
        const char *remedy = argument_remedy(&table->pairs[i]);
        if (remedy != NULL) {
            run_say(request, "%s: %s: %s", plugin, table->pairs[i].name, remedy);
            return CAU_EXIT_USAGE;
        }
    }
    for (uint32_t i = 0; i < table->count; i++) {
        const struct cau_pair *pair = &table->pairs[i];
        if (strcasecmp(pair->name, "IncludeRecommendedUpdates") == 0) {
            run_say(request,
                    "note: %s: has no effect; all updates are installed unless you select some, "
                    "as with --security",
                    pair->name);
        } else {
            cau_table_add(&kept, pair->name, pair->value);
        }
    }
    cau_table_done(table);
    *table = kept;
    return 0;
}

/* Replaces the names of Microsoft's two plug-ins with those of their counterparts. */
static int translate_plugins(const struct run_request *request, const struct real_answer *answer)
{
    const struct cau_options *options = &request->options;
    const char *usual = wire_usual_plugin(&answer->look.node);
    if (options->plugin_name_count == 0 && options->plugin_argument_count > 0 &&
        request->command->which != RUN_PLUGIN) {
        return translate_arguments(request, usual, 0);
    }
    for (uint32_t i = 0; i < options->plugin_name_count; i++) {
        char **name = &options->plugin_names[i];
        const char *counterpart = strcasecmp(*name, "Microsoft.WindowsUpdatePlugin") == 0 ? usual
                                  : strcasecmp(*name, "Microsoft.HotfixPlugin") == 0      ? "hotfix"
                                                                                          : NULL;
        if (counterpart == NULL) {
            continue;
        }
        int code = translate_arguments(request, *name, i);
        if (code != 0) {
            return code;
        }
        run_say(request, "note: %s: using its counterpart, the plug-in %s", *name, counterpart);
        cau_replace(name, xstrdup(counterpart));
    }
    return 0;
}

int run_check_name(const struct run_request *request, const struct real_answer *answer)
{
    const char *asked = request->options.cluster_name, *name = capture_name(answer);
    if (asked != NULL && strcmp(asked, name) != 0) {
        run_say(request, "cluster_name: the cluster is called \"%s\", not \"%s\"", name, asked);
        return CAU_EXIT_USAGE;
    }
    capture_fit_case(&answer->snapshot, &request->options);
    return translate_plugins(request, answer);
}

/* Returns whether the command is a run, a rollback, or the check before one. */
static bool leads_to_update(const struct run_request *request)
{
    return request->command != NULL && (request->command->which & (RUN_RUN | RUN_CHECK)) != 0;
}

static char *describe_other_cluster(enum cluster_kind kind, const struct wire_node *node)
{
    bool is_etcd = streq(node->other_cluster, WIRE_RUNS_ETCD);
    return xasprintf("--backend %s is for %s, but %s runs on %s; %s", kind_words[kind].backend,
                     kind == KIND_MACHINE ? "a machine without a cluster"
                                          : "a cluster that Patroni manages alone",
                     node->other_cluster, node->name,
                     is_etcd ? "if Patroni uses it, name a node with Patroni to update that cluster"
                             : "leave the option out to update its cluster");
}

int run_reach(const struct run_request *request, struct real_cluster *ret_cluster,
              struct real_answer *ret_answer)
{
    char *why = NULL;
    int code = real_cluster_init(ret_cluster, request->cluster, request->options.credential,
                                 request->backend, &why);
    if (code != 0) {
        return fail_to_reach(request, why, code);
    }
    code = real_discover_cluster(ret_cluster, RUN_ASK_MS, ret_answer, &why);
    const char *expected = ret_cluster->expected_name;
    const char *name = code == 0 ? capture_name(ret_answer) : "";
    if (code == 0 && expected != NULL && strcmp(expected, name) != 0) {
        why = xasprintf("%s: name: the cluster is called \"%s\", not \"%s\"", request->cluster,
                        name, expected);
        code = CAU_EXIT_INPUT;
    } else if (code == 0 && ret_answer->look.node.other_cluster != NULL &&
               leads_to_update(request)) {
        why = describe_other_cluster(ret_cluster->kind, &ret_answer->look.node);
        code = CAU_EXIT_REFUSED;
    } else if (code == 0) {
        ret_cluster->large_look_ms = trim_look_ms(&ret_answer->look);
        code = run_check_name(request, ret_answer);
    }
    if (code == 0) {
        return 0;
    }
    real_answer_done(ret_answer);
    real_cluster_done(ret_cluster);
    return why != NULL ? fail_to_reach(request, why, code) : code;
}
