/* See holder.h. A lock that was taken by hand has the same words where a run has its progress: that
 * is where earlier versions look for them. It leaves the progress of a resting run alone. */
#include "real-backend/run/holder.h"

#include "core/caucus.h"
#include "core/driver/exit.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/plain.h"
#include "real-backend/run/account/commands.h"
#include "real-backend/run/continuation/liveness.h"

/* A living coordinator writes the lock at each heartbeat, and tries again for a while. */
#define ALIVE_MS (CAU_LOCK_HEARTBEAT_MS + 60000)

bool run_lock_is_run(const struct cau_lock *lock)
{
    return lock->phase != CAU_LOCK_FREE && (lock->run.hi != 0 || lock->run.lo != 0);
}

bool run_lock_is_owned(const struct cau_lock *lock, struct cau_guid owner)
{
    return lock->phase != CAU_LOCK_FREE && lock->owner.hi == owner.hi && lock->owner.lo == owner.lo;
}

bool run_lock_has_expired(const struct cau_lock *lock)
{
    return run_now() - lock->stamp >= CAU_LOCK_EXPIRY_MS;
}

bool run_holder_is_silent(const struct cau_lock *lock)
{
    return run_now() - lock->stamp > ALIVE_MS;
}

static void put_nodes(struct json_writer *json, const struct run_holder *holder)
{
    json_begin_array(json, "nodes");
    for (uint32_t i = 0; i < holder->node_count; i++) {
        const struct run_holder_node *node = &holder->nodes[i];
        json_begin_object(json, NULL);
        json_put_string(json, "name", node->name);
        json_put_string(json, "state", cau_word_node_state(node->state));
        json_put_int(json, "since", node->since);
        json_put_int(json, "gone", node->gone);
        json_end(json);
    }
    json_end(json);
}

static void put_waits(struct json_writer *json, const struct run_holder *holder)
{
    json_begin_array(json, "waits");
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        const struct run_holder_wait *wait = &holder->waits[i];
        json_begin_object(json, NULL);
        json_put_string(json, "node", wait->node);
        json_put_string(json, "reason", wait->reason);
        json_put_string(json, "service", wait->service);
        json_put_string(json, "message", wait->message);
        json_end(json);
    }
    json_end(json);
}

char *run_holder_write(const struct run_holder *holder)
{
    CAU_OWNED char *who = run_who();
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "who", who);
    json_put_string(&json, "why", wire_text(holder->why));
    json_put_int(&json, "since", holder->since);
    json_put_int(&json, "process", holder->process);
    if (!holder->by_hand) {
        if (holder->by_role) {
            json_put_int(&json, "role", 1);
        }
        CAU_OWNED char *identity = run_identify_process(holder->process);
        json_put_string(&json, "identity", identity);
        json_put_int(&json, "patience", holder->patience);
        put_nodes(&json, holder);
        if (holder->wait_count > 0) {
            put_waits(&json, holder);
        }
        run_ends_write(&holder->ends, &json);
    }
    json_end(&json);
    return wire_base64(text.data, text.size);
}

/* The object in a base64 text, or NULL: it holds something else. */
static cJSON *read_object(const char *coded)
{
    size_t size = 0;
    CAU_OWNED char *why = NULL, *plain = wire_base64_read(wire_text(coded), &size);
    return plain != NULL && size > 0 && *plain == '{' ? json_parse(plain, size, &why) : NULL;
}

/* A copy that is safe to print. */
static char *get_line(const cJSON *json, const char *key)
{
    return cau_plain_line(xstrdup(json_get_string(json, key, "")));
}

static int64_t get_positive(const cJSON *json, const char *key)
{
    return cau_msec_max(json_get_int(json, key, 0), 0);
}

static void read_lists(struct run_holder *ret, const cJSON *json)
{
    JSON_FOR_EACH (at, json_get_array(json, "nodes")) {
        int state = cau_word_value(&cau_words_node_state, json_get_string(at, "state", ""));
        if (json_kind(at) == JSON_OBJECT) {
            *ARRAY_APPEND(ret->nodes, ret->node_count) =
                (struct run_holder_node){get_line(at, "name"), get_positive(at, "since"),
                                         get_positive(at, "gone"), state > 0 ? (uint8_t)state : 0};
        }
    }
    JSON_FOR_EACH (at, json_get_array(json, "waits")) {
        if (json_kind(at) == JSON_OBJECT) {
            *ARRAY_APPEND(ret->waits, ret->wait_count) =
                (struct run_holder_wait){get_line(at, "node"), get_line(at, "reason"),
                                         get_line(at, "service"), get_line(at, "message")};
        }
    }
}

struct run_holder run_holder_read(const struct snapshot *snapshot)
{
    JSON_OWNED *beside = read_object(snapshot->holder);
    JSON_OWNED *by_hand = read_object(snapshot->progress);
    const cJSON *json = beside != NULL ? beside : by_hand;
    struct run_holder holder = {.who = get_line(json, "who"),
                                .why = get_line(json, "why"),
                                .identity = get_line(json, "identity"),
                                .since = get_positive(json, "since"),
                                .process = (long)get_positive(json, "process"),
                                .by_hand = by_hand != NULL || run_rests(snapshot, NULL),
                                .by_role = get_positive(json, "role") != 0,
                                .patience = get_positive(json, "patience"),
                                .ends = run_ends_read(json)};
    read_lists(&holder, json);
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    cau_msec began;
    if (!holder.by_hand && cau_progress_began(progress, size, &began)) {
        holder.since = began; /* of the run, a predecessor's part included */
    }
    return holder;
}

bool run_holder_is_role(const struct snapshot *snapshot)
{
    RUN_HOLDER holder = run_holder_read(snapshot);
    return holder.by_role && snapshot->lock.phase != CAU_LOCK_FREE;
}

bool run_rests(const struct snapshot *snapshot, struct cau_rest *ret)
{
    size_t size = 0;
    CAU_OWNED void *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    return cau_progress_resting(progress, size, ret != NULL ? ret : &(struct cau_rest){0});
}

bool run_is_set_aside(const struct snapshot *snapshot, struct cau_rest *ret)
{
    size_t size = 0;
    CAU_OWNED char *progress = wire_base64_read(wire_text(snapshot->progress), &size);
    size_t at = cau_progress_find_waiting(progress, size);
    return at < size && cau_progress_resting(progress + at, size - at,
                                             ret != NULL ? ret : &(struct cau_rest){0});
}

bool run_rests_for_role(const struct snapshot *snapshot)
{
    size_t size = 0;
    CAU_OWNED char *data = wire_base64_read(wire_text(snapshot->progress), &size);
    size_t at = cau_progress_find_waiting(data, size);
    uint32_t first = cau_progress_selection(data, size);
    return (run_rests(snapshot, NULL) && (first == 0 || (first & RUN_SELECTION_BY_ROLE) != 0)) ||
           (at < size &&
            (cau_progress_selection(data + at, size - at) & RUN_SELECTION_BY_ROLE) != 0);
}

struct run_progress run_read_progress(const struct snapshot *snapshot)
{
    size_t size = 0;
    CAU_OWNED void *data = wire_base64_read(wire_text(snapshot->progress), &size);
    return (struct run_progress){cau_progress_selection(data, size),
                                 cau_progress_stopping(data, size), cau_progress_paused(data, size),
                                 cau_progress_is_rollback(data, size)};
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

void run_holder_done(struct run_holder *holder)
{
    for (uint32_t i = 0; i < holder->wait_count; i++) {
        free(holder->waits[i].node);
        free(holder->waits[i].reason);
        free(holder->waits[i].service);
        free(holder->waits[i].message);
    }
    free(holder->waits);
    for (uint32_t i = 0; i < holder->node_count; i++) {
        free(holder->nodes[i].name);
    }
    free(holder->nodes);
    free(holder->who);
    free(holder->why);
    free(holder->identity);
}

void run_holder_put(const struct run_holder *holder, struct json_writer *json)
{
    char when[32];
    json_put_string(json, "Who", holder->who);
    json_put_string(json, "Why", holder->why);
    if (holder->since > 0) {
        json_put_string(json, "Since", cau_word_time(holder->since, when));
    }
}

const char *run_ago(cau_msec span, char buf[RUN_AGO])
{
    return cau_format_duration(cau_msec_max(span, 0) / 1000 * 1000, buf);
}

void run_holder_print(const struct run_request *request, const char *prefix,
                      const struct snapshot *snapshot)
{
    RUN_HOLDER holder = run_holder_read(snapshot);
    char guid[37], since[RUN_AGO], heard[RUN_AGO];
    cau_msec now = run_now();
    bool named = *holder.who != '\0', reason = *holder.why != '\0';
    run_say(request, "%s%s%s %s%s%s%s%s%s, last seen %s ago", prefix, named ? "" : "coordinator ",
            named ? holder.who : cau_word_guid(snapshot->lock.owner, guid),
            !holder.by_hand       ? "has been updating the cluster"
            : holder.process == 0 ? "has been holding the cluster's lock manually"
                                  : "has been holding the cluster's lock for a command",
            holder.since > 0 ? " for " : "",
            holder.since > 0 ? run_ago(now - holder.since, since) : "", reason ? " (reason: " : "",
            holder.why, reason ? ")" : "", run_ago(now - snapshot->lock.stamp, heard));
}

const char *run_holder_host(const struct run_holder *holder)
{
    const char *at = strchr(holder->who, '@');
    return at != NULL ? at + 1 : "its machine";
}

static void advise(const struct run_request *request, const struct run_holder *holder)
{
    CAU_OWNED char *cluster = run_cluster_argument(request);
    const char *host = run_holder_host(holder);
    if (!holder->by_hand) {
        run_say(request,
                "`caucus continue %s` finishes that run if its coordinator has died, and leaves a "
                "live one alone",
                cluster);
    } else if (holder->process == 0) {
        run_say(request,
                "`caucus lock release %s` releases the lock when run by the same user on the "
                "same machine; otherwise add --force",
                cluster);
    } else {
        run_say(request, "the lock is released when the command ends (process %ld on %s)",
                holder->process, host);
    }
}

int run_holder_refuse(const struct run_request *request, const struct snapshot *snapshot)
{
    RUN_HOLDER holder = run_holder_read(snapshot);
    run_holder_print(request, "", snapshot);
    advise(request, &holder);
    return CAU_EXIT_LOCKED;
}
