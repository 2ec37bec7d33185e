/* Delivers a notice: see receiver.h. */
#include "real-backend/run/notice/receiver.h"

#include "core/driver/redact.h"
#include "core/driver/words.h"
#include "core/util/clock.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/plain.h"
#include "core/util/trust.h"
#include "real-backend/coordinator/outside.h"
#include "real-backend/run/notice/notice.h"

#include <ctype.h>
#include <errno.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <syslog.h>
#include <unistd.h>

#define LIMIT_MS       30000
#define JOURNAL_SOCKET "/run/systemd/journal/socket"
#define FIELDS         7

/* What every receiver gets beside the text: in JSON by `key`, elsewhere by `variable`. */
struct fields {
    struct field {
        const char *key, *variable, *value;
    } of[FIELDS];
};

static struct fields fields_of(const struct notice *notice, char run[37])
{
    static const char *const events[] = {
        [NOTICE_BEGIN] = "begin", [NOTICE_FAILURE] = "failure",   [NOTICE_ATTENTION] = "attention",
        [NOTICE_REST] = "rest",   [NOTICE_CONTINUE] = "continue", [NOTICE_END] = "end",
        [NOTICE_TURN] = "turn"};
    uint8_t status = notice->event == NOTICE_END ? notice->run.status : CAU_STATUS_NONE;
    return (struct fields){{
        {"Event", "CAUCUS_EVENT", events[notice->event]},
        {"Cluster", "CAUCUS_CLUSTER", notice->cluster},
        {"RunId", "CAUCUS_RUN", notice->run.touched ? cau_word_guid(notice->run.run, run) : ""},
        {"Node", "CAUCUS_NODE", notice->node},
        {"Reason", "CAUCUS_REASON",
         notice->why != CAU_WHY_NONE   ? cau_word_reason(notice->why)
         : notice->unexpected_downtime ? "UnexpectedDowntime"
         : notice->omissions           ? "LeftOut"
                                       : ""},
        {"Status", "CAUCUS_STATUS", status != CAU_STATUS_NONE ? cau_word_status(status) : ""},
        {"Service", "CAUCUS_SERVICE", notice->service},
    }};
}

static char *headline(const struct notice *notice)
{
    return xasprintf("%s: %.*s", notice->cluster, (int)strcspn(notice->text, "\n"), notice->text);
}

/* Chat services show the member `text`. */
static void say_json(struct cau_text *out, const struct notice *notice)
{
    char run[37], when[32];
    const struct fields fields = fields_of(notice, run);
    CAU_OWNED char *text = headline(notice);
    struct json_writer json = {.out = out};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(notice->at, when));
    for (size_t i = 0; i < FIELDS; i++) {
        json_put_string(&json, fields.of[i].key, fields.of[i].value);
    }
    json_put_uint(&json, "Nodes", notice->nodes);
    json_put_uint(&json, "NodesDone", notice->run.nodes_done);
    json_put_uint(&json, "NodesFailed", notice->run.nodes_failed);
    json_put_string(&json, "text", text);
    json_end(&json);
}

static char *failure_of(struct real_said said)
{
    char *why = said.status != 0 ? cau_redact(said.why) : NULL;
    real_said_done(&said);
    return why;
}

static char *to_command(const char *command, const struct notice *notice)
{
    const char *slash = strrchr(notice->report, '/');
    CAU_OWNED char *run_dir =
        slash != NULL ? xstrndup(notice->report, (size_t)(slash - notice->report)) : NULL;
    char run[37];
    const struct fields fields = fields_of(notice, run);
    CAU_OWNED char *text = headline(notice);
    CAU_TEXT(json);
    for (size_t i = 0; i < FIELDS; i++) {
        setenv(fields.of[i].variable, fields.of[i].value, 1);
    }
    setenv("CAUCUS_MESSAGE", text, 1);
    say_json(&json, notice);
    cau_text_say(&json, "\n");
    return failure_of(
        real_outside_command(command, json.data, LIMIT_MS, run_dir, "command of a notice"));
}

/* A notice that has waited behind slow commands is dropped: the turn may be over, or the
 * coordinator dead. Otherwise a newer one follows. */
static char *to_turn_command(const char *command, const struct notice *notice)
{
    return clock_wall_ms() - notice->at > NOTICE_TURN_MS ? NULL : to_command(command, notice);
}

static char *to_mailer(const char *address, const struct notice *notice)
{
    static const char *const argv[] = {"sendmail", "-t", "-i", NULL};
    CAU_OWNED char *subject = headline(notice);
    char run[37];
    const struct fields fields = fields_of(notice, run);
    CAU_TEXT(mail);
    for (char *at = subject; *at != '\0'; at++) { /* headers are ASCII; the body has it whole */
        *at = isascii((unsigned char)*at) && isprint((unsigned char)*at) ? *at : '?';
    }
    cau_text_printf(
        &mail,
        "To: %s\nSubject: [caucus] %.200s\nAuto-Submitted: auto-generated\nMIME-Version: 1.0\n"
        "Content-Type: text/plain; charset=utf-8\nContent-Transfer-Encoding: 8bit\n\n",
        address, subject);
    cau_plain_add(&mail, notice->text, strlen(notice->text));
    cau_text_say(&mail, "\n\n");
    for (size_t i = 0; i < FIELDS; i++) {
        if (*fields.of[i].value != '\0') {
            cau_text_printf(&mail, "%-10s%s\n", fields.of[i].key, fields.of[i].value);
        }
    }
    return failure_of(real_outside_run(argv, mail.data, LIMIT_MS));
}

static char *to_webhook(const char *file, const struct notice *notice)
{
    CAU_TEXT(json);
    CAU_TEXT(more);
    say_json(&json, notice);
    cau_text_say(&more, "retry = 2\nheader = \"Content-Type: application/json\"\ndata-raw = ");
    cau_text_quote(&more, json.data);
    return failure_of(real_outside_http(file, "", more.data));
}

/* By journald's native protocol: one datagram of lines. */
static char *to_journal(const char *nothing, const struct notice *notice)
{
    const struct sockaddr_un address = {.sun_family = AF_UNIX, .sun_path = JOURNAL_SOCKET};
    const struct timeval limit = {.tv_sec = LIMIT_MS / 1000};
    char run[37];
    const struct fields fields = fields_of(notice, run);
    bool bad = notice->event == NOTICE_FAILURE || notice->unexpected_downtime ||
               (notice->event == NOTICE_END && notice->run.status != CAU_STATUS_SUCCEEDED);
    CAU_OWNED char *text = headline(notice);
    CAU_TEXT(entry);
    (void)nothing;
    cau_text_printf(&entry, "SYSLOG_IDENTIFIER=caucus\nPRIORITY=%d\nMESSAGE=%s\n",
                    bad                                                      ? LOG_ERR
                    : notice->event == NOTICE_ATTENTION || notice->omissions ? LOG_WARNING
                                                                             : LOG_NOTICE,
                    text);
    for (size_t i = 0; i < FIELDS; i++) {
        if (*fields.of[i].value != '\0') {
            cau_text_printf(&entry, "%s=%s\n", fields.of[i].variable, fields.of[i].value);
        }
    }
    int fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit);
    bool sent = sendto(fd, entry.data, entry.size, 0, (const struct sockaddr *)&address,
                       sizeof address) >= 0;
    char *why = sent ? NULL : xstrdup(strerror(errno));
    close(fd);
    return why;
}

/* ---- what each needs of this machine ---- */

static char *check_mailer(const char *address)
{
    CAU_OWNED char *program = real_outside_find("sendmail");
    (void)address;
    return program != NULL ? NULL
                           : xasprintf("needs a mail system that provides the program sendmail");
}

static char *check_folder(const char *folder)
{
    CAU_OWNED char *inside = xasprintf("%s/.", folder);
    return access(inside, W_OK) == 0 ? NULL : xasprintf("%s: %s", folder, strerror(errno));
}

static char *check_journal(const char *nothing)
{
    (void)nothing;
    return access(JOURNAL_SOCKET, W_OK) == 0 ? NULL
                                             : xasprintf("journald is not running on this machine");
}

static char *check_prometheus(const char *value)
{
    CAU_OWNED char *where = xstrndup(value, strcspn(value, "{"));
    return real_outside_check_http(where);
}

static const struct {
    char *(*deliver)(const char *value, const struct notice *notice);
    char *(*check)(const char *value);
} kinds[CAU_HOOK_KINDS] = {
    [CAU_HOOK_PROMETHEUS] = {NULL, check_prometheus},
    [CAU_HOOK_COMMAND] = {to_command, cau_trust_check_command},
    [CAU_HOOK_MAIL] = {to_mailer, check_mailer},
    [CAU_HOOK_WEBHOOK] = {to_webhook, real_outside_check_http},
    [CAU_HOOK_METRICS] = {receiver_metrics, check_folder},
    [CAU_HOOK_JOURNAL] = {to_journal, check_journal},
    [CAU_HOOK_TURN] = {to_turn_command, cau_trust_check_command},
};

char *receiver_deliver(struct cau_hook receiver, const struct notice *notice)
{
    return kinds[receiver.kind].deliver(receiver.value, notice);
}

char *notice_check(const struct cau_options *options)
{
    for (uint32_t i = 0; i < options->gate_count + options->receiver_count; i++) {
        bool gate = i < options->gate_count;
        struct cau_hook hook =
            cau_hook_of(gate ? options->gates[i] : options->receivers[i - options->gate_count]);
        CAU_OWNED char *why =
            kinds[hook.kind].check != NULL ? kinds[hook.kind].check(hook.value) : NULL;
        if (why != NULL) {
            return xasprintf("%s: %s: %s", gate ? "gate" : "notify", hook.name, why);
        }
    }
    return NULL;
}
