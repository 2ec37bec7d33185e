/* See reply.h. */
#include "sim/program/reply.h"

#include "core/util/json.h"
#include "core/util/strv.h"

#include <math.h>

/* A shorter delay would let a program keep a run busy for millions of exchanges. */
#define DELAY_MIN_S 1
#define DELAY_MAX_S 31536000

static char *wrong_value(const cJSON *member, const char *expected)
{
    return xasprintf("sent a wrong reply: \"%s\" must be %s", member->string, expected);
}

static char *parse_nodes(struct reply_nodes *ret, const cJSON *member,
                         const struct scenario *scenario)
{
    if (!cJSON_IsArray(member)) {
        return wrong_value(member, "a list of node names");
    }
    JSON_FOR_EACH (name, member) {
        if (!cJSON_IsString(name)) {
            return wrong_value(member, "a list of node names");
        }
        uint32_t node = 0;
        while (node < scenario->node_count &&
               !streq(scenario->nodes[node].name, name->valuestring)) {
            node++;
        }
        if (node == scenario->node_count) {
            return xasprintf("named a node that does not exist: \"%.80s\"", name->valuestring);
        }
        *ARRAY_APPEND(ret->list, ret->count) = node;
    }
    return NULL;
}

static char *parse_delay(cau_msec *ret, const cJSON *member)
{
    double seconds = cJSON_IsNumber(member) ? member->valuedouble : 0;
    if (seconds < DELAY_MIN_S || seconds > DELAY_MAX_S) {
        return wrong_value(member, "a number of seconds, from 1 to a year");
    }
    *ret = llround(seconds * 1000);
    return NULL;
}

static char *parse_flag(bool *ret, const cJSON *member)
{
    *ret = cJSON_IsTrue(member);
    return cJSON_IsBool(member) ? NULL : wrong_value(member, "true or false");
}

static char *parse_watch(unsigned *ret, const cJSON *member)
{
    bool valid = cJSON_IsArray(member);
    JSON_FOR_EACH (item, member) {
        const char *name = cJSON_GetStringValue(item);
        valid &= streq(name, "steps") || streq(name, "cluster");
        *ret |= streq(name, "steps") ? CHANGE_STEPS : CHANGE_CLUSTER;
    }
    return valid ? NULL : wrong_value(member, "a list with \"steps\", \"cluster\" or both");
}

static char *parse_stop(enum cau_reason *ret, const cJSON *member)
{
    const char *status = cJSON_GetStringValue(member);
    *ret = streq(status, "failed")     ? CAU_WHY_MAX_FAILED_NODES_EXCEEDED
           : streq(status, "canceled") ? CAU_WHY_STOP_REQUESTED
                                       : CAU_WHY_NONE;
    return *ret != CAU_WHY_NONE ? NULL : wrong_value(member, "\"failed\" or \"canceled\"");
}

static char *parse_member(struct reply *ret, const cJSON *member, const struct scenario *scenario)
{
    const char *key = member->string;
    if (streq(key, "protocol")) {
        ret->has_protocol = cJSON_IsNumber(member) && member->valueint == PROGRAM_PROTOCOL;
        return ret->has_protocol ? NULL : wrong_value(member, "1, the only version so far");
    }
    if (streq(key, "begin") || streq(key, "hold")) {
        return parse_nodes(streq(key, "begin") ? &ret->begin : &ret->hold, member, scenario);
    }
    if (streq(key, "ask_after") || streq(key, "retry_after")) {
        return parse_delay(streq(key, "ask_after") ? &ret->ask_after : &ret->retry_after, member);
    }
    if (streq(key, "ignore_failure")) {
        return parse_flag(&ret->ignore_failure, member);
    }
    if (streq(key, "deterministic")) {
        return parse_flag(&ret->deterministic, member);
    }
    if (streq(key, "watch")) {
        return parse_watch(&ret->watch, member);
    }
    if (streq(key, "stop")) {
        return parse_stop(&ret->stop, member);
    }
    return xasprintf("sent a wrong reply: \"%.80s\" is none of the keys protocol, begin, hold, "
                     "stop, retry_after, ignore_failure, ask_after, watch and deterministic",
                     key);
}

char *reply_parse(struct reply *ret, const struct cau_text *line, const struct scenario *scenario)
{
    CAU_OWNED char *syntax_error = NULL;
    JSON_OWNED *json = json_parse(line->data, line->size, &syntax_error);
    *ret = (struct reply){0};
    if (!cJSON_IsObject(json)) {
        return xstrdup("printed a line that is not a JSON object; other output belongs on stderr");
    }
    JSON_FOR_EACH (member, json) {
        char *error = cJSON_IsNull(member) ? NULL : parse_member(ret, member, scenario);
        if (error != NULL) {
            return error;
        }
    }
    if (ret->ignore_failure && ret->retry_after > 0) {
        return xstrdup("sent a wrong reply: it has both \"retry_after\" and \"ignore_failure\"");
    }
    return NULL;
}

void reply_clear(struct reply *reply)
{
    free(reply->begin.list);
    free(reply->hold.list);
}
