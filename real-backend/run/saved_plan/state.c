/* See state.h. */
#include "real-backend/run/saved_plan/state.h"

#include "core/cli/hooks.h"
#include "core/driver/plan_file.h"
#include "core/driver/redact.h"
#include "core/driver/report/json_tree.h"
#include "core/util/plain.h"
#include "core/util/sha256.h"
#include "core/util/strv.h"
#include "core/util/trust.h"
#include "real-backend/capture/patroni.h"
#include "real-backend/coordinator/marks/marks.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/node/base/tool.h"
#include "real-backend/node/cluster/ban.h"
#include "real-backend/node/cluster/role.h"
#include "real-backend/node/cluster/store.h"
#include "real-backend/run/holder.h"
#include "real-backend/run/saved_plan/format1.h"

#define DIFF_LINES_MAX 40

static cJSON *sorted_array(struct strv *lines)
{
    cJSON *array = xcheck(cJSON_CreateArray());
    strv_sort(lines);
    for (uint32_t i = 0; i < lines->count; i++) {
        json_append(array, cJSON_CreateString(cau_plain_line(lines->list[i])));
    }
    return array;
}

static bool has_prefix(const char *text, const char *const *prefixes)
{
    while (*prefixes != NULL && !starts_with(text, *prefixes)) {
        prefixes++;
    }
    return *prefixes != NULL;
}

/* Without the key, the digest cannot test a guess at the data. Format 1 has no key. */
static char *digest_with_key(const char *key, const char *label, const char *data, size_t size,
                             char buf[SHA256_HEX_SIZE])
{
    if (key == NULL) {
        return sha256_hex(data, size, buf);
    }
    CAU_TEXT(input);
    cau_text_printf(&input, "%s\n%s\n", key, label);
    cau_text_add(&input, data, size);
    sha256_hex(input.data, input.size, buf)[PLAN_SHORT_DIGEST] = '\0';
    return buf;
}

struct listing {
    struct strv *lines;
    const char *key;
};

/* The other options either change in normal operation, or do not affect a run. */
bool plan_compares_option(const char *name)
{
    static const char *const prefixes[] = {"no-quorum-policy",
                                           "stonith-",
                                           "fencing-",
                                           "priority-fencing-delay",
                                           "symmetric-cluster",
                                           "placement-strategy",
                                           "start-failure-is-fatal",
                                           "node-health-",
                                           STORE_ENABLE_SOFT,
                                           NULL};
    return has_prefix(name, prefixes);
}

bool plan_ignores_id(const char *id)
{
    return has_prefix(wire_text(id),
                      (const char *[]){STORE_BACK, BAN_PREFIX, BAN_LEGACY_PREFIX, ROLE_ID, NULL});
}

/* Any parameter may be a secret, so only a digest is kept, and none of a known secret. */
static void add_setting(void *ctx, const struct cib_setting *setting)
{
    const struct listing *listing = ctx;
    if (plan_ignores_id(setting->id) || plan_ignores_id(setting->resource) ||
        (streq(setting->subject, "cluster option") && !plan_compares_option(setting->name)) ||
        starts_with(setting->subject, "node ")) { /* agents such as NodeUtilization write these */
        return;
    }
    char digest[SHA256_HEX_SIZE];
    CAU_OWNED char *label = xasprintf("%s %s", setting->subject, setting->name);
    CAU_OWNED char *value = cau_redact(setting->value),
                   *rule = cau_redact(wire_text(setting->rule));
    bool is_constraint = setting->id != NULL; /* its name ends with that of a resource or node */
    if (!is_constraint && cau_is_secret_name(setting->name)) {
        cau_replace(&value, xstrdup(CAU_REDACTED));
    } else if (setting->may_be_secret) {
        digest_with_key(listing->key, label, value, strlen(value), digest);
        cau_replace(&value, xasprintf("(digest %s)", digest));
    }
    strv_addf(listing->lines, "%s: %s%s%s", label, value, *rule != '\0' ? " if " : "", rule);
}

/* `keys` is the output of corosync-cmapctl. */
static void add_corosync(struct strv *lines, const char *keys)
{
    static const char *const wanted[] = {"nodelist.node.", "quorum.", "totem.cluster_", NULL};
    const char *line;
    for (size_t size; next_line(&keys, &line, &size);) {
        if (has_prefix(line, wanted) && !starts_with(line, "quorum.cancel_wait_for_all")) {
            const char *value = memmem(line, size, " = ", 3);
            CAU_OWNED char *entry =
                xasprintf("corosync %.*s%.*s", (int)strcspn(line, " \n"), line,
                          value != NULL ? (int)(line + size - value) : 0, wire_text(value));
            strv_add_once(lines, entry);
        }
    }
}

/* A script counts by its content, since another machine may have it under another path. */
static void add_script(struct strv *lines, const char *path, const char *key, const cJSON *plan)
{
    char digest[SHA256_HEX_SIZE];
    size_t size = 0;
    if (path == NULL) {
        return;
    }
    CAU_OWNED char *why = NULL, *text = cau_trust_read(path, &size, &why);
    JSON_FOR_EACH (planned, text != NULL ? json_get(plan, "Configuration") : NULL) {
        const char *line = wire_text(cJSON_GetStringValue(planned)),
                   *name = skip_prefix(line, "script ");
        const char *end = name != NULL ? strrchr(name, ':') : NULL;
        CAU_OWNED char *label = end != NULL ? xstrndup(name, (size_t)(end - name)) : NULL;
        if (label != NULL && ends_with(end, digest_with_key(key, label, text, size, digest))) {
            strv_add(lines, line);
            return;
        }
    }
    strv_addf(lines, "script %s: %s", path,
              text != NULL ? digest_with_key(key, path, text, size, digest) : why);
}

static char *describe_program(const char *path, const char *sha256, const char *key)
{
    char digest[SHA256_HEX_SIZE];
    return cau_plain_line(xasprintf("program %s: %s", path,
                                    digest_with_key(key, path, sha256, strlen(sha256), digest)));
}

/* Splits a shell command at blanks and operators, and removes its quotes. Nothing is expanded. */
static void split_command(struct strv *ret, const char *command)
{
    CAU_TEXT(word);
    char quote = '\0';
    for (const char *at = command; *at != '\0'; at++) {
        if (*at == quote || (quote == '\0' && strchr("'\"", *at) != NULL)) {
            quote = quote == '\0' ? *at : '\0';
        } else if (quote != '\0' || strchr(" \t\n;&|<>()`", *at) == NULL) {
            at += *at == '\\' && quote == '\0' && at[1] != '\0';
            cau_text_add(&word, at, 1);
        } else if (word.size > 0) {
            strv_add(ret, word.data);
            cau_text_clear(&word);
        }
    }
    strv_add(ret, word.data);
}

static void add_gate_programs(struct strv *lines, const char *command, const char *key)
{
    STRV words = {0};
    split_command(&words, command);
    CAU_OWNED char *found = strchr(*words.list, '/') ? NULL : real_outside_find(*words.list);
    strv_add(&words, wire_text(found));
    for (uint32_t i = 0; i < words.count; i++) {
        char sha256[SHA256_HEX_SIZE];
        if (node_program_digest(words.list[i], sha256) != NULL) {
            CAU_OWNED char *line = describe_program(words.list[i], sha256, key);
            strv_add_once(lines, line);
        }
    }
}

/* Adds what is not in the CIB's resources, constraints and options. */
static void add_environment(struct strv *lines, const struct real_answer *answer,
                            const struct cau_options *options, const char *key, const cJSON *plan)
{
    for (uint32_t i = 0; i < answer->snapshot.node_count; i++) {
        const struct snapshot_node *node = &answer->snapshot.nodes[i];
        strv_addf(lines, "node %s%s%s%s", node->name,
                  *wire_text(node->site) != '\0' ? " at site " : "", wire_text(node->site),
                  node->updating_suspended ? ", excluded from all runs" : "");
    }
    if (answer->snapshot.kind == KIND_PATRONI) {
        CAU_TEXT(text);
        struct json_writer json = {.out = &text, .layout = JSON_SPACED};
        json_begin_object(&json, NULL);
        capture_patroni_put_settings(&json, &answer->snapshot);
        json_end(&json);
        strv_add(lines, text.data);
    }
    add_corosync(lines, wire_text(answer->nodelist));
    add_corosync(lines, wire_text(answer->quorum));
    add_corosync(lines, wire_text(answer->totem));
    add_script(lines, options->pre_script, key, plan);
    add_script(lines, options->post_script, key, plan);
}

static cJSON *list_configuration(const struct real_answer *answer,
                                 const struct cau_options *options, const char *key,
                                 bool with_gates, const cJSON *plan)
{
    STRV lines = {0};
    add_environment(&lines, answer, options, key, plan);
    for (uint32_t i = 0; with_gates && i < options->gate_count; i++) {
        struct cau_hook gate = cau_hook_of(options->gates[i]);
        if (cau_hook_is_command(gate)) {
            add_gate_programs(&lines, gate.value, key);
        }
    }
    cib_list_settings(&answer->snapshot.cib, add_setting, &(struct listing){&lines, key});
    return sorted_array(&lines);
}

cJSON *plan_list_configuration(const struct real_answer *answer, const struct cau_options *options,
                               const char *key)
{
    return list_configuration(answer, options, key, true, NULL);
}

/* Plans of version 0.8.0 and earlier cover the programs of neither gates nor plug-ins. */
static bool covers_programs(const cJSON *plan)
{
    return json_get(plan, "PluginPrograms") != NULL;
}

static char *describe_plugin_program(const cJSON *program, const char *key)
{
    return describe_program(json_get_string(program, "Path", ""),
                            json_get_string(program, "Digest", ""), key);
}

cJSON *plan_list_plugin_programs(const cJSON *programs, const char *key)
{
    STRV lines = {0};
    JSON_FOR_EACH (program, programs) {
        CAU_OWNED char *line = describe_plugin_program(program, key);
        strv_add_once(&lines, line);
    }
    return sorted_array(&lines);
}

char *plan_diff_plugin_programs(const cJSON *plan, const char *key, const cJSON *programs,
                                const cJSON *offers)
{
    STRV planned = {0}, pending = {0}, changed = {0};
    JSON_FOR_EACH (line, json_get(plan, "PluginPrograms")) {
        strv_add(&planned, wire_text(cJSON_GetStringValue(line)));
    }
    JSON_FOR_EACH (offer, offers) {
        strv_add_once(&pending, json_get(offer, "Nodes")->child->valuestring);
    }
    JSON_FOR_EACH (program, programs) {
        const char *node = json_get_string(program, "Node", "");
        CAU_OWNED char *line = describe_plugin_program(program, key);
        if (covers_programs(plan) && strv_contains(&pending, node) &&
            !strv_contains(&planned, line)) {
            strv_addf(&changed, "\n  %s: %s", node, line);
        }
    }
    return changed.count > 0 ? strv_join(&changed, "") : NULL;
}

cJSON *plan_list_placement(const struct snapshot *snapshot)
{
    STRV lines = {0};
    for (uint32_t i = 0; i < snapshot->role_count; i++) {
        const struct snapshot_role *role = &snapshot->roles[i];
        if (*role->node != '\0' && !streq(role->id, ROLE_ID)) {
            strv_addf(&lines, "%s %s on %s", role->id, role->promoted ? "is promoted" : "runs",
                      role->node);
        }
    }
    for (uint32_t i = 0; i < snapshot->node_count; i++) {
        const struct snapshot_node *node = &snapshot->nodes[i];
        if (!node->facts.member || node->facts.standby != CAU_STANDBY_NO) {
            strv_addf(&lines, "node %s is %s", node->name,
                      node->facts.member ? "out of service" : "offline");
        }
        if (node->lacks_vote && node->facts.member) {
            strv_addf(&lines, "etcd does not answer on node %s", node->name);
        }
        if (snapshot_lacks_qdevice(snapshot, node)) {
            strv_addf(&lines, "node %s lacks the vote of the witness", node->name);
        }
    }
    return sorted_array(&lines);
}

cJSON *plan_list_marks(const struct snapshot *snapshot, bool new_run)
{
    STRV lines = {0};
    MARKS marks = {0};
    char guid[37], digest[SHA256_HEX_SIZE];
    marks_parse(&marks, snapshot->marks);
    if (marks.unreadable) {
        strv_addf(&lines, "unreadable marks (digest %.8s)",
                  sha256_hex(snapshot->marks, strlen(snapshot->marks), digest));
    }
    for (uint32_t i = 0; i < marks.count; i++) {
        const struct mark *mark = &marks.list[i];
        strv_addf(&lines, "%s (%s%s%s, run %.8s)", mark->node,
                  cau_word_reason(mark_row(mark)->cause.why), *mark->service != '\0' ? ": " : "",
                  mark->service, mark->run);
    }
    if (new_run && run_lock_is_run(&snapshot->lock)) {
        strv_addf(&lines, "the nodes of the unfinished run %.8s",
                  cau_word_guid(snapshot->lock.run, guid));
    }
    return sorted_array(&lines);
}

static char *list_differences(const cJSON *planned, const cJSON *current, bool removals)
{
    CAU_TEXT(text);
    uint32_t count = 0;
    for (const cJSON *a = json_first(planned), *b = json_first(current); a != NULL || b != NULL;) {
        const char *old = wire_text(cJSON_GetStringValue(a)),
                   *new = wire_text(cJSON_GetStringValue(b));
        int order = a == NULL ? 1 : b == NULL ? -1 : strcmp(old, new);
        if ((order > 0 || (order < 0 && removals)) && count++ < DIFF_LINES_MAX) {
            cau_text_printf(&text, "\n  %c %s", order < 0 ? '-' : '+', order < 0 ? old : new);
        }
        a = order <= 0 ? a->next : a;
        b = order >= 0 ? b->next : b;
    }
    if (count > DIFF_LINES_MAX) {
        cau_text_printf(&text, "\n  and %u more differences", count - DIFF_LINES_MAX);
    }
    return count > 0 ? xstrdup(text.data) : NULL;
}

char *plan_diff(const cJSON *planned, const cJSON *current)
{
    return list_differences(planned, current, true);
}

char *plan_additions(const cJSON *planned, const cJSON *current)
{
    return list_differences(planned, current, false);
}

bool plan_diff_is_about_nodes(const char *diff)
{
    static const char *const consequences[] = {
        "corosync nodelist.", "corosync quorum.expected_votes", "corosync quorum.two_node", NULL};
    STRV lines = {0};
    bool has_node = false, has_other = false;
    strv_split(&lines, diff, "\n");
    for (uint32_t i = 0; i < lines.count; i++) {
        const char *line = lines.list[i] + strspn(lines.list[i], " +-");
        has_node |= starts_with(line, "node ");
        has_other |= !starts_with(line, "node ") && !has_prefix(line, consequences);
    }
    return has_node && !has_other;
}

char *plan_diff_configuration(const cJSON *plan, const char *key, const struct real_answer *answer,
                              const struct cau_options *options)
{
    if (!plan_file_is_format_1(plan)) {
        JSON_OWNED *current = list_configuration(answer, options, key, covers_programs(plan), plan);
        return plan_diff(json_get(plan, "Configuration"), current);
    }
    STRV planned = {0}, current = {0}, raw = {0};
    JSON_FOR_EACH (line, json_get(plan, "Configuration")) {
        strv_add(&raw, wire_text(cJSON_GetStringValue(line)));
    }
    format1_normalize(&planned, &raw);
    strv_clear(&raw);
    add_environment(&raw, answer, options, NULL, NULL);
    format1_list_cib(&raw, wire_text(answer->look.cluster.cib));
    format1_normalize(&current, &raw);
    JSON_OWNED *before = sorted_array(&planned), *now = sorted_array(&current);
    return plan_diff(before, now);
}
