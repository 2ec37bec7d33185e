/* See scheduler.h. */
#define _GNU_SOURCE 1
#include "real-backend/capture/scheduler/scheduler.h"

#include "core/cli/talk.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"
#include "real-backend/capture/cib.h"
#include "real-backend/coordinator/ask_each.h"
#include "real-backend/node/base/tool.h"

#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#define LIMIT_MS 60000  /* of one tool */
#define ASK_MS   600000 /* of all answers of a node */

#define MISSING                                                                                    \
    "crm_simulate, Pacemaker's own scheduler, is not on this machine or older than 2.1 (Debian: "  \
    "pacemaker-cli-utils)"

/* ---- a node's ---- */

struct asking {
    struct real_asked asked;
    struct node_settle **tries; /* by request */
};

static void take(void *ctx, const struct wire_said *said)
{
    struct asking *asking = ctx;
    struct node_settle *one = asking->tries[said->n - asking->asked.first];
    if (said->kind == WIRE_NOTE) {
        const char *name = wire_text(said->name);
        char **text = strcmp(name, "cib") == 0     ? &one->rest
                      : strcmp(name, "graph") == 0 ? &one->graph
                                                   : &one->answer;
        cau_replace(text, xstrdup(wire_text(said->text)));
    } else if (said->kind == WIRE_END && said->code != CAU_RC_OK) {
        one->why = xstrdup(wire_text(said->text));
    }
}

void capture_settle_there(const struct capture_scheduler *scheduler, struct node_settle *tries,
                          size_t count)
{
    CAU_OWNED struct wire_request *requests = xcalloc(count, sizeof *requests);
    struct asking asking = {.tries = xcalloc(count, sizeof(struct node_settle *))};
    uint32_t asked = 0;
    for (size_t i = 0; i < count; i++) {
        tries[i] = (struct node_settle){.cib = tries[i].cib, .scores = tries[i].scores};
        if (tries[i].cib != NULL) {
            requests[asked] = (struct wire_request){.verb = WIRE_SETTLE,
                                                    .text = tries[i].cib,
                                                    .name = tries[i].scores ? "scores" : NULL};
            asking.tries[asked++] = &tries[i];
        }
    }
    if (asked > 0) {
        asking.asked = (struct real_asked){.destination = scheduler->contact,
                                           .requests = requests,
                                           .request_count = asked,
                                           .said = take,
                                           .ctx = &asking};
        real_ask_each(scheduler->cluster, &asking.asked, 1, ASK_MS);
    }
    for (uint32_t i = 0; i < asked; i++) {
        struct node_settle *one = asking.tries[i];
        if (one->rest == NULL && one->why == NULL) {
            one->why = xasprintf("%s did not return a result from its scheduler",
                                 *scheduler->contact == '\0' ? "this machine" : scheduler->contact);
        }
    }
    free(asking.tries);
}

void capture_progress(const struct capture_scheduler *scheduler, const char *format, ...)
{
    if (!scheduler->shows_progress) {
        return;
    }
    va_list arguments;
    va_start(arguments, format);
    CAU_OWNED char *step = xvasprintf(format, arguments);
    va_end(arguments);
    cau_say("capture", "asking Pacemaker's scheduler: %s", step);
}

/* ---- other tools ---- */

char *capture_feature_set(char **reterr_why)
{
    static const char *const argv[] = {"cibadmin", "--empty", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = LIMIT_MS};
    bool fine = node_tool_run(&tool) == 0 && tool.status == 0;
    char *version = fine ? capture_cib_feature_set(tool.output) : NULL;
    *reterr_why = version == NULL ? xstrdup(MISSING) : NULL;
    return version;
}

char *capture_mon(const char *cib)
{
    static const char *const argv[] = {"crm_mon", "-1", "--output-as=xml", NULL};
    char *shown = NULL;
    int fd = memfd_create("cib", 0);
    if (fd >= 0 && cau_write_all(fd, cib, strlen(cib)) == 0) {
        CAU_OWNED char *env = xasprintf("CIB_file=/proc/self/fd/%d", fd);
        const char *const envs[] = {env, NULL};
        NODE_TOOL tool = {.argv = argv, .env = envs, .limit_ms = LIMIT_MS};
        if (node_tool_run(&tool) == 0 && tool.status == 0) {
            shown = tool.output;
            tool.output = NULL;
        }
    }
    if (fd >= 0) {
        close(fd);
    }
    return shown;
}

/* ---- its scores ---- */

/* An id as Pacemaker writes it in XML, where "ö" is "&#xF6;"; malloc'd. */
static char *escaped_id(const char *id)
{
    CAU_TEXT(text);
    for (const char *at = id, *end = id + strlen(id); at < end;) {
        uint32_t code;
        int size = cau_utf8_take(at, (size_t)(end - at), &code);
        if (size > 1) {
            cau_text_printf(&text, "&#x%X;", code);
        } else {
            cau_text_add(&text, at, 1);
        }
        at += size > 1 ? size : 1;
    }
    return xstrdup(text.data);
}

/* By a line
 * <node_weight function="..." node="n1" score="-INFINITY" id="ROLE:0"/> without that word. */
static bool has_score(const char *scores, const char *role, const char *node)
{
    CAU_OWNED char *where = xasprintf(" node=\"%s\" score=\"", node);
    size_t size = strlen(role);
    bool may = false;
    for (const char *at = scores; !may && (at = strstr(at, where)) != NULL;) {
        const char *id = strstr(at += strlen(where), " id=\"");
        may = id != NULL && strncmp(at, "-INFINITY", 9) != 0 && strncmp(id + 5, role, size) == 0 &&
              strchr("\":", id[5 + size]) != NULL;
    }
    return may;
}

/* By a line <promotion_score id="ROLE:0" score="-INFINITY" node="n1"/>. */
static bool has_negative_promotion_score(const char *scores, const char *role, const char *node)
{
    CAU_OWNED char *start = xasprintf("<promotion_score id=\"%s", role);
    CAU_OWNED char *where = xasprintf(" node=\"%s\"", node);
    for (const char *at = scores; at != NULL && (at = strstr(at, start)) != NULL;) {
        at += strlen(start);
        size_t size = strcspn(at, ">");
        if (strchr("\":", *at) != NULL && memmem(at, size, where, strlen(where)) != NULL) {
            return memmem(at, size, " score=\"-", strlen(" score=\"-")) != NULL;
        }
    }
    return false;
}

/* Both spellings are tried: XML allows either. */
bool capture_may_run(const char *scores, const char *role, const char *node)
{
    CAU_OWNED char *escaped = escaped_id(role);
    return has_score(scores, escaped, node) ||
           (strcmp(escaped, role) != 0 && has_score(scores, role, node));
}

bool capture_is_barred_from_promotion(const char *scores, const char *role, const char *node)
{
    CAU_OWNED char *escaped = escaped_id(role);
    return has_negative_promotion_score(scores, escaped, node) ||
           has_negative_promotion_score(scores, role, node);
}
