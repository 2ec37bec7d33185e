/* See holder.h. A lock that was taken by hand has the same words where a run has its progress: that
 * is where earlier versions look for them. It leaves the progress of a resting run alone. */
#include "real-backend/run/holder.h"

#include "core/caucus.h"
#include "core/driver/exit.h"
#include "core/driver/words.h"
#include "core/util/json.h"
#include "core/util/plain.h"
#include "core/util/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A living coordinator writes the lock at each heartbeat, and tries again for a while. */
#define ALIVE_MS (CAU_LOCK_HEARTBEAT_MS + 60000)

bool run_holder_is_silent(const struct cau_lock *lock)
{
    return run_now() - lock->stamp > ALIVE_MS;
}

static void say_nodes(struct cau_text *text, const struct run_holder *holder)
{
    cau_text_printf(text, ",\"patience\":%" PRId64, holder->patience);
    cau_text_say(text, ",\"nodes\":[");
    for (uint32_t i = 0; i < holder->node_count; i++) {
        const struct run_holder_node *node = &holder->nodes[i];
        cau_text_say(text, i > 0 ? ",{\"name\":" : "{\"name\":");
        cau_text_quote(text, node->name);
        cau_text_printf(text, ",\"state\":\"%s\",\"since\":%" PRId64 ",\"gone\":%" PRId64 "}",
                        cau_word_node_state(node->state), node->since, node->gone);
    }
    cau_text_say(text, "]");
}

static void append_waits(struct cau_text *text, const struct run_holder *holder)
{
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        const struct run_holder_wait *wait = &holder->waits[i];
        cau_text_say(text, i > 0 ? ",{\"node\":" : ",\"waits\":[{\"node\":");
        cau_text_quote(text, wait->node);
        cau_text_printf(text, ",\"reason\":\"%s\",\"service\":", wait->reason);
        cau_text_quote(text, wait->service);
        cau_text_say(text, ",\"message\":");
        cau_text_quote(text, wait->message);
        cau_text_say(text, i + 1 < holder->wait_count ? "}" : "}]");
    }
}

char *run_holder_write(const struct run_holder *holder)
{
    struct cau_text text;
    char *who = run_who(), *plain, *coded;
    cau_text_init(&text);
    cau_text_say(&text, "{\"who\":");
    cau_text_quote(&text, wire_text(who));
    cau_text_say(&text, ",\"why\":");
    cau_text_quote(&text, wire_text(holder->why));
    cau_text_printf(&text, ",\"since\":%" PRId64 ",\"process\":%ld", holder->since,
                    holder->process);
    if (!holder->by_hand) {
        cau_text_say(&text, holder->by_role ? ",\"role\":1" : "");
        say_nodes(&text, holder);
        append_waits(&text, holder);
        run_ends_say(&holder->ends, &text);
    }
    cau_text_say(&text, "}");
    free(who);
    plain = cau_text_take(&text);
    coded = plain != NULL ? wire_base64(plain, strlen(plain)) : NULL;
    free(plain);
    return coded;
}

/* The object in a base64 text, or NULL: it holds something else. */
static cJSON *read_object(const char *coded)
{
    size_t size = 0;
    char *why = NULL;
    void *plain = wire_base64_read(wire_text(coded), &size);
    cJSON *json = plain != NULL && size > 0 && *(const char *)plain == '{'
                      ? json_parse(plain, size, &why)
                      : NULL;
    free(plain);
    free(why);
    return json;
}

static char *text_of(const cJSON *json, const char *key)
{
    const cJSON *member = json != NULL ? json_get(json, key) : NULL;
    bool is = member != NULL && json_kind(member) == JSON_STRING;
    char *text = xstrdup(is ? member->valuestring : "");
    return text != NULL ? cau_plain_line(text) : NULL;
}

static int64_t number_of(const cJSON *json, const char *key)
{
    const cJSON *member = json != NULL ? json_get(json, key) : NULL;
    bool is = member != NULL && json_kind(member) == JSON_NUMBER;
    double number = is ? member->valuedouble : 0;
    return number > 0 && number < 9e15 ? (int64_t)number : 0;
}

static uint8_t word_of(const cJSON *json, const char *key, const struct cau_words *words)
{
    const cJSON *member = json != NULL ? json_get(json, key) : NULL;
    const char *word =
        member != NULL && json_kind(member) == JSON_STRING ? member->valuestring : "";
    int found = cau_word_value(words, word);
    return found > 0 ? (uint8_t)found : 0;
}

static bool read_nodes(struct run_holder *ret, const cJSON *json)
{
    const cJSON *list = json != NULL ? json_get(json, "nodes") : NULL;
    if (list == NULL || json_kind(list) != JSON_ARRAY) {
        return true;
    }
    ret->nodes = xcalloc(json_count(list) + 1, sizeof *ret->nodes);
    if (ret->nodes == NULL) {
        return false;
    }
    JSON_FOR_EACH (at, list) {
        struct run_holder_node *node = &ret->nodes[ret->node_count];
        if (json_kind(at) == JSON_OBJECT && (node->name = text_of(at, "name")) != NULL) {
            node->since = number_of(at, "since");
            node->gone = number_of(at, "gone");
            node->state = word_of(at, "state", &cau_words_node_state);
            ret->node_count++;
        }
    }
    return true;
}

static bool read_waits(struct run_holder *ret, const cJSON *json)
{
    const cJSON *list = json != NULL ? json_get(json, "waits") : NULL;
    if (list == NULL || json_kind(list) != JSON_ARRAY) {
        return true;
    }
    ret->waits = xcalloc(json_count(list) + 1, sizeof *ret->waits);
    bool whole = ret->waits != NULL;
    for (const cJSON *at = json_first(list); whole && at != NULL; at = at->next) {
        if (json_kind(at) == JSON_OBJECT) {
            struct run_holder_wait wait = {text_of(at, "node"), text_of(at, "reason"),
                                           text_of(at, "service"), text_of(at, "message")};
            ret->waits[ret->wait_count++] = wait;
            whole = wait.node != NULL && wait.reason != NULL && wait.service != NULL &&
                    wait.message != NULL;
        }
    }
    return whole;
}

bool run_holder_read(struct run_holder *ret, const struct snapshot *snapshot)
{
    cJSON *beside = read_object(snapshot->holder);
    cJSON *by_hand = read_object(snapshot->progress);
    const cJSON *json = beside != NULL ? beside : by_hand;
    size_t size = 0;
    *ret = (struct run_holder){.who = text_of(json, "who"),
                               .why = text_of(json, "why"),
                               .since = number_of(json, "since"),
                               .process = (long)number_of(json, "process"),
                               .by_hand = by_hand != NULL || run_rests(snapshot, NULL),
                               .by_role = number_of(json, "role") != 0,
                               .patience = number_of(json, "patience"),
                               .ends = run_ends_read(json)};
    bool whole =
        read_nodes(ret, json) && read_waits(ret, json) && ret->who != NULL && ret->why != NULL;
    void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    cau_msec began;
    if (!ret->by_hand && cau_progress_began(progress, size, &began)) {
        ret->since = began; /* of the run, a predecessor's part included */
    }
    free(progress);
    cJSON_Delete(beside);
    cJSON_Delete(by_hand);
    return whole;
}

bool run_holder_is_role(const struct snapshot *snapshot)
{
    struct run_holder holder;
    bool is = run_holder_read(&holder, snapshot) && holder.by_role;
    run_holder_done(&holder);
    return is && snapshot->lock.phase != CAU_LOCK_FREE;
}

bool run_rests(const struct snapshot *snapshot, struct cau_rest *ret)
{
    size_t size = 0;
    void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    bool rests = cau_progress_resting(progress, size, ret != NULL ? ret : &(struct cau_rest){0});
    free(progress);
    return rests;
}

const struct run_holder_node *run_holder_node(const struct run_holder *holder, const char *name)
{
    for (uint32_t i = 0; i < holder->node_count; i++) {
        if (strcmp(holder->nodes[i].name, name) == 0) {
            return &holder->nodes[i];
        }
    }
    return NULL;
}

const struct run_holder_wait *run_holder_wait(const struct run_holder *holder, const char *name)
{
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        if (strcmp(holder->waits[i].node, name) == 0) {
            return &holder->waits[i];
        }
    }
    return NULL;
}

void run_holder_clear_waits(struct run_holder *holder)
{
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        free(holder->waits[i].node);
        free(holder->waits[i].reason);
        free(holder->waits[i].service);
        free(holder->waits[i].message);
    }
    free(holder->waits);
}

void run_holder_done(struct run_holder *holder)
{
    run_holder_clear_waits(holder);
    for (uint32_t i = 0; i < holder->node_count; i++) {
        free(holder->nodes[i].name);
    }
    free(holder->nodes);
    free(holder->who);
    free(holder->why);
}

void run_holder_say(const struct run_holder *holder, struct cau_text *text)
{
    char when[32];
    cau_text_say(text, ",\"Who\":");
    cau_text_quote(text, holder->who);
    cau_text_say(text, ",\"Why\":");
    cau_text_quote(text, holder->why);
    if (holder->since > 0) {
        cau_text_printf(text, ",\"Since\":\"%s\"", cau_word_time(holder->since, when));
    }
}

const char *run_ago(cau_msec span, char buf[RUN_AGO])
{
    return cau_duration_write(cau_msec_max(span, 0) / 1000 * INT64_C(1000000000), buf);
}

char *run_holder_sentence(const struct run_holder *holder, const struct snapshot *snapshot)
{
    char guid[37], since[RUN_AGO], heard[RUN_AGO];
    cau_msec now = run_now();
    bool named = *holder->who != '\0', reason = *holder->why != '\0';
    return xasprintf("%s%s %s%s%s%s%s%s, last seen %s ago", named ? "" : "coordinator ",
                     named ? holder->who : cau_word_guid(snapshot->lock.owner, guid),
                     !holder->by_hand       ? "has been updating the cluster"
                     : holder->process == 0 ? "has been holding the cluster's lock by hand"
                                            : "has been holding the cluster's lock for a command",
                     holder->since > 0 ? ", for " : "",
                     holder->since > 0 ? run_ago(now - holder->since, since) : "",
                     reason ? " (reason: " : "", holder->why, reason ? ")" : "",
                     run_ago(now - snapshot->lock.stamp, heard));
}

static const char *host_of(const struct run_holder *holder)
{
    const char *at = strchr(holder->who, '@');
    return at != NULL ? at + 1 : "its machine";
}

static void advise(const struct run_request *request, const struct run_holder *holder)
{
    const char *cluster = request->cluster, *host = host_of(holder);
    const char *backend = request->clusterless ? " --backend local" : "";
    if (!holder->by_hand) {
        run_say(
            request,
            "`caucus status %s%s` shows whether it is alive: it then reports at least every 5 "
            "minutes. If it is dead, continue its run with `caucus run --resume` on %s or with "
            "`caucus run %s%s --take-over` from here; `caucus recover %s%s` only clears the lock",
            cluster, backend, host, cluster, backend, cluster, backend);
    } else if (holder->process == 0) {
        run_say(request,
                "`caucus lock release %s%s` releases it, from the same account and machine; "
                "anywhere else use --force",
                cluster, backend);
    } else {
        run_say(request, "it is released when the command ends (process %ld on %s)",
                holder->process, host);
    }
}

int run_holder_refuse(const struct run_request *request, const struct snapshot *snapshot)
{
    struct run_holder holder;
    char *sentence =
        run_holder_read(&holder, snapshot) ? run_holder_sentence(&holder, snapshot) : NULL;
    bool known = sentence != NULL;
    run_say_why(request, sentence, CAU_EXIT_LOCKED);
    if (known) {
        advise(request, &holder);
    }
    run_holder_done(&holder);
    return CAU_EXIT_LOCKED;
}
