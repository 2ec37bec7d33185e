/* The role as the cluster's configuration has it: see role.h. */
#include "core/cli/calendar.h"
#include "core/driver/exit.h"
#include "core/driver/times.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "real-backend/cib/cib.h"
#include "real-backend/run/role/role.h"
#include "scenarios/format/profile.h"

#include <inttypes.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

struct answered {
    char *text; /* of the end */
    char *xml;
    uint8_t code;
};

static void on_said(void *ctx, const struct wire_said *said)
{
    struct answered *answered = ctx;
    cau_replace(said->kind == WIRE_END ? &answered->text : &answered->xml,
                xstrdup(wire_text(said->text)));
    answered->code = said->code;
}

static int ask(const struct role_place *place, struct wire_request request, char **ret_xml)
{
    struct answered answered = {0};
    char *why = NULL;
    request.verb = WIRE_ROLE;
    int code = real_ask(place->cluster, place->contact, &request, 2 * (cau_msec)RUN_ASK_MS, on_said,
                        &answered, &why);
    if (code != 0) {
        run_say_why(place->request, why, code);
    } else if (answered.code != CAU_RC_OK) {
        run_say(place->request, "%s", answered.text);
        code = answered.code == CAU_RC_REFUSED ? CAU_EXIT_REFUSED : CAU_EXIT_UNREACHABLE;
    }
    free(answered.text);
    *ret_xml = answered.xml;
    return code;
}

int role_ask(const struct role_place *place, struct wire_request request)
{
    CAU_OWNED char *xml = NULL;
    return ask(place, request, &xml);
}

int role_write(const struct role_place *place, const char *action, const struct wire_pair *pairs)
{
    struct wire_request request = {.name = action, .arguments = pairs};
    while (pairs[request.argument_count].name != NULL) {
        request.argument_count++;
    }
    return role_ask(place, request);
}

int role_mark_begun(const struct role *role, const struct role_place *place)
{
    CAU_OWNED char *due = xasprintf("%" PRId64, role->due / 1000);
    return role->begun ? 0 : role_write(place, "set", (struct wire_pair[]){{ROLE_BEGUN, due}, {0}});
}

int role_mark_ended(const struct role_place *place, int code, const char *cause)
{
    CAU_OWNED char *now = xasprintf("%" PRId64, run_now() / 1000);
    CAU_OWNED char *coded = wire_base64(cause, strlen(cause));
    CAU_OWNED char *last = xasprintf("%s %d%s%s", now, code, *cause != '\0' ? " " : "", coded);
    const struct wire_pair over[] = {{ROLE_DUE, "0"}, {ROLE_SINCE, now}, {ROLE_LAST, last}, {0}};
    return role_write(place, "set", over);
}

static const char *value_of(const struct cib_resource *primitive, const char *name)
{
    return wire_text(cib_get(primitive->meta, name));
}

/* Somebody may have edited it by hand. A schedule without one of its rules is another schedule. */
static void take_schedule(struct role *ret, const struct role_place *place, const char *text)
{
    CAU_OWNED char *copy = *text != '\0' ? xstrdup(text) : NULL;
    for (char *rest = copy, *rule;
         ret->rule_count < RUN_SCHEDULE_MAX && (rule = strsep(&rest, ";")) != NULL;) {
        CAU_OWNED char *why = cau_calendar_check_start(rule);
        if (why != NULL) {
            run_say(place->request, "note: the role has no usable schedule: %s", why);
            ret->rule_count = 0;
            return;
        }
        ret->schedule[ret->rule_count++] = xstrdup(rule + strspn(rule, " "));
    }
}

static void take(struct role *ret, const struct cib_resource *primitive)
{
    size_t size = 0;
    CAU_OWNED char *profile = wire_base64_read(value_of(primitive, ROLE_OPTIONS), &size);
    char *code;
    ret->there = true;
    ret->enabled = !streq(value_of(primitive, ROLE_TARGET), "Stopped");
    ret->profile = xstrndup(wire_text(profile), size);
    ret->since = (cau_msec)(uint32_t)strtoul(value_of(primitive, ROLE_SINCE), NULL, 10) * 1000;
    ret->due = (cau_msec)(uint32_t)strtoul(value_of(primitive, ROLE_DUE), NULL, 10) * 1000;
    ret->begun = ret->due != 0 &&
                 strcmp(value_of(primitive, ROLE_BEGUN), value_of(primitive, ROLE_DUE)) == 0;
    ret->last = (cau_msec)(uint32_t)strtoul(value_of(primitive, ROLE_LAST), &code, 10) * 1000;
    ret->last_code = (int)strtol(code, &code, 10);
    CAU_OWNED char *cause = *code == ' ' ? wire_base64_read(code + 1, &size) : NULL;
    ret->last_cause = cause != NULL ? xstrndup(cause, size) : NULL;
}

char *role_find_refusal(const struct snapshot *snapshot, const cJSON *newest_result)
{
    cau_msec newest = 0;
    cau_parse_time(json_get_string(newest_result, "Timestamp", ""), &newest);
    const struct cib_resource *primitive = cib_find_resource(&snapshot->cib, ROLE_ID);
    CAU_AT_END(role_done) struct role role = {0};
    if (primitive != NULL) {
        take(&role, primitive);
    }
    return role.last_cause != NULL && role.last + 1000 > newest ? xstrdup(role.last_cause) : NULL;
}

int role_read(struct role *ret, const struct role_place *place)
{
    CAU_OWNED char *xml = NULL;
    int code = ask(place, (struct wire_request){.name = "read"}, &xml);
    CAU_OWNED char *text = xasprintf(
        "<cib><configuration><resources>%s</resources></configuration></cib>", wire_text(xml));
    CAU_AT_END(cib_clear) struct cib cib;
    *ret = (struct role){0};
    if (cib_parse(&cib, text, NULL) == 0 && cib.resources != NULL) {
        take(ret, cib.resources);
        take_schedule(ret, place, value_of(cib.resources, ROLE_SCHEDULE));
    }
    return code;
}

void role_done(struct role *role)
{
    for (size_t i = 0; i < RUN_SCHEDULE_MAX; i++) {
        free(role->schedule[i]);
    }
    free(role->profile);
    free(role->last_cause);
}

int role_profile_file(const struct role *role, char ret_path[ROLE_PATH])
{
    int fd = memfd_create("options", 0);
    if (fd >= 0 &&
        (fchmod(fd, 0600) != 0 || cau_write_all(fd, role->profile, strlen(role->profile)) != 0)) {
        close(fd);
        fd = -1;
    }
    snprintf(ret_path, ROLE_PATH, "/proc/self/fd/%d", fd);
    return fd;
}

int role_options(const struct role *role, const struct role_place *place,
                 struct cau_options *options)
{
    char path[ROLE_PATH];
    CAU_OWNED char *why = NULL;
    int fd = role_profile_file(role, path), rc = scenario_profile_read(path, options, &why);
    close(fd);
    if (rc != 0 && place != NULL) {
        run_say(place->request,
                "the options in the role%s; `role set --profile FILE` replaces them",
                why != NULL ? why + strlen(path) : "");
    }
    return rc == 0 ? 0 : CAU_EXIT_INPUT;
}

cau_msec role_next(char *const *schedule, uint32_t count, cau_msec after)
{
    struct cau_window next; /* a moment lasts a second; exceptions alone name none */
    bool is = cau_calendar_windows(schedule, count, after + 1000, &next, 1) == 1;
    return is && next.closes - next.opens == 1000 ? next.opens : CAU_NEVER;
}
