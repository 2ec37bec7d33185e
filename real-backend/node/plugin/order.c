/* One verb asked of one plug-in, whatever that does: see plugin.h.
 *
 * Every line is checked when it comes, and what is sound is passed on at once. The first thing that
 * is wrong becomes the sentence of the end; nothing after it is believed. A plug-in that talks
 * nonsense is ended, but not in an installation: half of one is worse than a wrong report of a
 * whole one. A flood is ended in any case. */
#include "core/driver/times.h"
#include "core/util/clock.h"
#include "real-backend/node/base/job.h"
#include "real-backend/node/base/owner.h"
#include "real-backend/node/base/self.h"
#include "real-backend/node/plugin/plugin.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#define PROGRESS_EVERY_MS 250
#define LAST_WORDS        2048u /* bytes of standard error that a sentence quotes */

struct offered {
    char *text;
    uint64_t mark;
};

struct ear {
    const struct plugin_order *order;
    struct plugin_end *end;
    struct node_tool *tool;
    struct cau_pool pool; /* of the line that is read */
    char *fault;          /* the first thing that was wrong */
    struct offered *ids;  /* SCAN: offered so far */
    bool *mentioned;      /* others: by index of the request's updates */
    uint32_t id_count;
    uint32_t expected; /* others: index of the update that is likely to be reported next */
    size_t heard;      /* bytes */
    cau_msec progressed_at;
    bool result, capable, ok;
    bool flood;
};

/* ---- where plug-ins are ---- */

static const char *const folders[] = {PLUGIN_PACKAGED, PLUGIN_LOCAL};

/* The program in one folder; NULL without a sentence when it is not there. */
static char *find_in(const char *folder, const char *name, char **reterr_why)
{
    struct stat about;
    CAU_OWNED char *path = node_path("%s/%s", folder, name), *unsafe = NULL;
    if (lstat(path, &about) < 0) {
        if (errno != ENOENT && errno != ENOTDIR) {
            *reterr_why = xasprintf("plug-in %s: %s: %s", name, path, strerror(errno));
        }
    } else if ((unsafe = node_check_file(path)) != NULL) {
        *reterr_why = xasprintf("plug-in %s: %s", name, unsafe);
    } else if ((about.st_mode & S_IXUSR) == 0) {
        *reterr_why = xasprintf("plug-in %s: %s must be executable", name, path);
    } else {
        return xstrdup(path);
    }
    return NULL;
}

char *plugin_find(const char *name, char **reterr_why)
{
    *reterr_why = NULL;
    if (!node_is_name(name, PLUGIN_NAME_MAX)) {
        *reterr_why = xasprintf(PLUGIN_NAME_RULE);
        return NULL;
    }
    for (size_t i = 0; !wire_is_reserved(name) && i < ARRAY_SIZE(folders); i++) {
        char *path = find_in(folders[i], name, reterr_why);
        if (path != NULL || *reterr_why != NULL) {
            return path;
        }
    }
    if (plugin_builtin(name) != NULL) {
        return xstrdup(PLUGIN_SELF);
    }
    *reterr_why = xasprintf("plug-in %s: there is no such program in %s or %s, and the built-in "
                            "ones are apt, dnf, zypper, release-upgrade, hotfix and exec",
                            name, folders[0], folders[1]);
    return NULL;
}

/* ---- hearing ---- */

static void blame(struct ear *ear, const char *format, ...) __attribute__((format(printf, 2, 3)));
static void blame(struct ear *ear, const char *format, ...)
{
    va_list args;
    if (ear->fault == NULL) {
        va_start(args, format);
        ear->fault = xvasprintf(format, args);
        va_end(args);
    }
    bool installing = ear->order->request->verb == PLUGIN_INSTALL;
    if (!installing || ear->flood) {
        ear->tool->limit_ms = 1; /* it is over: node_tool_run ends it now */
    }
}

uint64_t plugin_digest(const char *text)
{
    return wire_hash(WIRE_HASH_START, text, strlen(text));
}

static bool is_new_id(struct ear *ear, const char *id)
{
    uint64_t mark = plugin_digest(id);
    for (uint32_t i = 0; i < ear->id_count; i++) {
        if (ear->ids[i].mark == mark && strcmp(ear->ids[i].text, id) == 0) {
            blame(ear, "it offers the update \"%s\" twice", id);
            return false;
        }
    }
    if (ear->id_count == PLUGIN_UPDATES_MAX) {
        ear->flood = true;
        blame(ear, "it offers more than %u updates", PLUGIN_UPDATES_MAX);
        return false;
    }
    *ARRAY_APPEND(ear->ids, ear->id_count) = (struct offered){xstrdup(id), mark};
    return true;
}

/* Index of the update that was asked for, or UINT32_MAX. Usually they are reported in the order in
 * which they were asked for. */
static uint32_t asked_for(struct ear *ear, const char *id)
{
    const struct plugin_request *request = ear->order->request;
    for (uint32_t i = 0; i < request->update_count; i++) {
        uint32_t at = (ear->expected + i) % request->update_count;
        if (strcmp(request->updates[at].id, id) == 0) {
            ear->expected = at + 1;
            return at;
        }
    }
    return UINT32_MAX;
}

static void pass_on(struct ear *ear, struct wire_update *update)
{
    CAU_OWNED char *log = update->log == NULL ? NULL : plugin_log(update->log, strlen(update->log));
    bool restart = update->restart && update->outcome != CAU_UPDATE_OFFERED;
    ear->end->restart = ear->end->restart || restart;
    ear->end->firmware = ear->end->firmware || (restart && update->firmware);
    update->log = log;
    ear->order->update(ear->order->ctx, update);
}

static void hear_update(struct ear *ear, struct wire_update *update)
{
    const struct plugin_request *request = ear->order->request;
    const char *verb = cau_word(&plugin_words_verb, request->verb);
    if (request->verb == PLUGIN_SCAN) {
        if (update->outcome != CAU_UPDATE_OFFERED) {
            blame(ear, "in a scan the outcome of \"%s\" can only be Offered", update->id);
        } else if (is_new_id(ear, update->id)) {
            pass_on(ear, update);
        }
        return;
    }
    uint32_t at = asked_for(ear, update->id);
    if (at == UINT32_MAX) {
        blame(ear, "it reports the update \"%s\", which it was not asked to %s", update->id, verb);
    } else if (ear->mentioned[at]) {
        blame(ear, "it reports the update \"%s\" twice", update->id);
    } else if (update->outcome == CAU_UPDATE_OFFERED) {
        blame(ear, "it does not report whether \"%s\" has Succeeded, Failed or been Canceled",
              update->id);
    } else {
        ear->mentioned[at] = true;
        update->name = update->name == NULL ? request->updates[at].name : update->name;
        update->version = update->version == NULL ? request->updates[at].version : update->version;
        update->title = update->title == NULL ? request->updates[at].title : update->title;
        update->previous =
            update->previous == NULL ? request->updates[at].previous : update->previous;
        update->security |= request->updates[at].security;
        pass_on(ear, update);
    }
}

static void hear_progress(struct ear *ear, const char *text)
{
    cau_msec now = clock_monotonic_ms();
    if (ear->progressed_at == 0 || now - ear->progressed_at >= PROGRESS_EVERY_MS) {
        ear->progressed_at = now;
        ear->order->note(ear->order->ctx, "progress", text);
    }
}

static void hear_result(struct ear *ear, const struct plugin_line *line)
{
    if (line->unfit && ear->order->request->verb != PLUGIN_SCAN) {
        blame(ear, "it returns the result \"unfit\", which only a scan may do");
    }
    ear->result = true;
    ear->ok = line->ok;
    ear->end->unfit = line->unfit;
    ear->end->error = line->error;
    ear->end->text = xstrdup(wire_text(line->text));
}

/* Capabilities outlive their line. */
static void hear_capabilities(struct ear *ear, const struct plugin_line *line)
{
    if (ear->order->request->verb != PLUGIN_CAPABILITIES || ear->capable) {
        blame(ear, "it reports its capabilities %s",
              ear->capable ? "twice" : "without being asked");
        return;
    }
    ear->capable = true;
    ear->end->capabilities = line->capabilities;
    ear->end->pool = ear->pool;
    ear->pool = (struct cau_pool){0};
}

static void hear(struct ear *ear, const char *text, size_t size)
{
    struct plugin_line line;
    CAU_OWNED char *why = NULL;
    if (!plugin_read_line(text, size, &line, &ear->pool, &why)) {
        CAU_OWNED char *shown = plugin_words(text, size, 80, true);
        blame(ear, "it prints a line that is not valid in the protocol (%s): %s%s", why, shown,
              size > 80 ? "..." : "");
        return;
    }
    switch ((enum plugin_kind)line.kind) {
    case PLUGIN_UPDATE:
        if (ear->order->request->verb == PLUGIN_CAPABILITIES) {
            blame(ear, "it reports updates when it was asked for its capabilities");
        } else {
            hear_update(ear, &line.update);
        }
        break;
    case PLUGIN_PROGRESS:
        hear_progress(ear, line.progress);
        break;
    case PLUGIN_NOTE:
        ear->order->note(ear->order->ctx, line.note, wire_text(line.text));
        break;
    case PLUGIN_RESULT:
        hear_result(ear, &line);
        break;
    case PLUGIN_CAPABLE:
        hear_capabilities(ear, &line);
        break;
    }
    cau_pool_clear(&ear->pool);
}

static void on_line(void *ctx, const char *text, size_t size)
{
    struct ear *ear = ctx;
    ear->heard += size + 1;
    if (size > PLUGIN_LINE_MAX || ear->heard > PLUGIN_TOTAL_MAX) {
        ear->flood = true;
        blame(ear,
              size > PLUGIN_LINE_MAX ? "it prints a line of more than %u bytes"
                                     : "it prints more than %u bytes",
              size > PLUGIN_LINE_MAX ? PLUGIN_LINE_MAX : PLUGIN_TOTAL_MAX);
    } else if (ear->fault != NULL) {
        return;
    } else if (ear->result) {
        blame(ear, "it prints further lines after its result");
    } else if (!plugin_utf8(text, size)) {
        blame(ear, "it prints a line that is not valid UTF-8, or has a NUL in it");
    } else {
        hear(ear, text, size);
    }
}

/* ---- the end ---- */

/* What a process that has ended was lacking, or NULL. */
static char *lacking(const struct ear *ear)
{
    const struct node_tool *tool = ear->tool;
    char limit[32];
    if (tool->timed_out && ear->fault == NULL) {
        return xasprintf("it did not end within %s", cau_format_duration(tool->limit_ms, limit));
    }
    if (ear->fault != NULL) {
        return xstrdup(ear->fault);
    }
    if (ear->result && !ear->ok) {
        return NULL; /* it says itself why */
    }
    if (tool->status > 128) {
        return xasprintf("it was ended by signal %d (%s)", tool->status - 128,
                         strsignal(tool->status - 128));
    }
    if (!ear->result) {
        return xasprintf("it ended with exit code %d and without a result", tool->status);
    }
    if (tool->status != 0) {
        return xasprintf("it reports success, but ended with exit code %d", tool->status);
    }
    if (ear->order->request->verb == PLUGIN_CAPABILITIES && !ear->capable) {
        return xstrdup("it does not report its capabilities");
    }
    return NULL;
}

/* Updates that were asked for and not reported; nobody knows of them what they did. */
static void report_silence(struct ear *ear)
{
    const struct plugin_request *request = ear->order->request;
    for (uint32_t i = 0; ear->mentioned != NULL && i < request->update_count; i++) {
        if (ear->mentioned[i]) {
            continue;
        }
        struct wire_update update = request->updates[i];
        bool canceled = ear->end->code == CAU_RC_CANCELED;
        CAU_OWNED char *text =
            xasprintf("the plug-in %s reported no result for this update", ear->order->name);
        update.outcome = canceled ? CAU_UPDATE_CANCELED : CAU_UPDATE_FAILED;
        update.error = canceled ? 0 : ear->end->error;
        update.restart = false;
        update.description = text;
        ear->order->update(ear->order->ctx, &update);
    }
}

static void conclude(struct ear *ear)
{
    struct plugin_end *end = ear->end;
    CAU_OWNED char *lack = lacking(ear);
    const char *own = wire_text(end->text);
    end->unfit = end->unfit && lack == NULL;
    if (lack != NULL || !ear->ok) {
        CAU_OWNED char *errors = plugin_log(ear->tool->errors, strlen(ear->tool->errors));
        CAU_OWNED char *last = plugin_words(errors, strlen(errors), LAST_WORDS, false);
        bool words = *last != '\0';
        char *text =
            xasprintf("plug-in %s: %s%s%s%s", ear->order->name,
                      lack != NULL   ? lack
                      : *own != '\0' ? own
                                     : "it failed without an error message",
                      words ? " (standard error: " : "", words ? last : "", words ? ")" : "");
        cau_replace(&end->text, text);
        end->code = CAU_RC_FAILED;
        if (end->error == 0 &&
            ear->fault == NULL) { /* else the exit code may be of our own making */
            end->error = ear->tool->status;
        }
    }
    if (node_canceled() && end->code != CAU_RC_OK) {
        end->code = CAU_RC_CANCELED;
    }
    report_silence(ear);
}

static cau_msec grace_of(const struct plugin_order *order)
{
    if (order->grace_ms > 0) {
        return order->grace_ms;
    }
    return order->request->verb == PLUGIN_INSTALL ? PLUGIN_INSTALL_GRACE_MS : PLUGIN_GRACE_MS;
}

static void run_it(struct ear *ear, const char *path, const char *input)
{
    const char *argv[] = {path, NULL, NULL, NULL};
    const char *sudo = getenv("SUDO_UID");
    CAU_OWNED char *caller = sudo != NULL ? xasprintf("SUDO_UID=%s", sudo) : NULL;
    const char *env[] = {caller, NULL}; /* for node_check_program */
    NODE_TOOL tool = {
        .argv = argv,
        .input = input,
        .limit_ms = ear->order->limit_ms,
        .grace_ms = grace_of(ear->order),
        .line = on_line,
        .ctx = ear,
    };
    if (strcmp(path, PLUGIN_SELF) == 0) {
        tool.holds_busy = true;
        tool.env = env;
        argv[1] = "plugin";
        argv[2] = ear->order->name;
    }
    ear->tool = &tool;
    int rc = node_tool_run(&tool);
    if (rc < 0) {
        ear->end->code = CAU_RC_FAILED;
        ear->end->error = -rc;
        CAU_OWNED char *why = strcmp(path, PLUGIN_SELF) == 0
                                  ? node_self_exec_error(-rc)
                                  : xasprintf("%s cannot be started: %s", path, strerror(-rc));
        ear->end->text = xasprintf("plug-in %s: %s", ear->order->name, why);
        report_silence(ear);
        return;
    }
    conclude(ear);
}

void plugin_order_run(const struct plugin_order *order, struct plugin_end *ret)
{
    struct ear ear = {.order = order, .end = ret};
    *ret = (struct plugin_end){.code = CAU_RC_OK};
    if (order->request->verb != PLUGIN_SCAN) {
        ear.mentioned = xcalloc(order->request->update_count, sizeof(*ear.mentioned));
    }
    CAU_OWNED char *path = plugin_find(order->name, &ret->text);
    if (path == NULL) {
        ret->code = CAU_RC_FAILED;
        report_silence(&ear);
    } else {
        struct plugin_request request = *order->request;
        if (!streq(path, PLUGIN_SELF)) {
            request.packages = (struct wire_packages){0};
        }
        CAU_TEXT(input);
        plugin_write_request(&input, &request);
        run_it(&ear, path, input.data);
    }
    for (uint32_t i = 0; i < ear.id_count; i++) {
        free(ear.ids[i].text);
    }
    free(ear.ids);
    free(ear.mentioned);
    free(ear.fault);
    cau_pool_done(&ear.pool);
    ret->text = ret->text == NULL ? xstrdup("") : ret->text;
}

void plugin_end_done(struct plugin_end *end)
{
    free(end->text);
    cau_pool_done(&end->pool);
    *end = (struct plugin_end){0};
}
