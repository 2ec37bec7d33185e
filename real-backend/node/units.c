/* See units.h.
 *
 * systemd propagates a stop along Requires=, Requisite=, BindsTo= and PartOf=, but never a start.
 * Whoever stops the stack must therefore record the dependents first. */
#include "real-backend/node/units.h"

#include "core/util/clock.h"
#include "real-backend/node/base/note.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#define QUERY_MS   30000
#define STABLE_MS  60000
#define DEPENDENTS "RequiredBy,RequisiteOf,BoundBy,ConsistsOf"

static const char *const stack_units[] = {"corosync", "corosync-qdevice", "corosync-notifyd", "dlm",
                                          "pacemaker"};

static bool is_service(const char *unit, const char *name)
{
    const char *suffix = skip_prefix(unit, name);
    return streq(suffix, "") || streq(suffix, ".service");
}

bool units_is_stack(const char *unit)
{
    for (size_t i = 0; i < ARRAY_SIZE(stack_units); i++) {
        if (is_service(unit, stack_units[i])) {
            return true;
        }
    }
    return false;
}

/* Pacemaker adds a drop-in to each unit that it starts. A transient unit is gone once it stops. */
static bool may_start(const char *unit)
{
    const char *suffix = strchr(unit, '.') == NULL ? ".service" : "";
    return !is_service(unit, "sbd") && !node_has("/run/systemd/transient/%s", unit) &&
           !node_has("/run/systemd/system/%s%s.d/50-pacemaker.conf", unit, suffix);
}

/* Returns whether systemctl has failed to reach a running systemd, which says nothing of the unit.
 */
static bool lacks_answer(const struct node_tool *tool)
{
    return tool->timed_out || (tool->status != 0 && *wire_text(tool->output) == '\0' &&
                               *wire_text(tool->errors) != '\0' && node_has("/run/systemd/system"));
}

/* Returns false without an answer. */
static bool add_if_active(struct strv *units, const char *unit)
{
    const char *const argv[] = {"systemctl", "is-active", unit, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    if (may_start(unit) && node_tool_run(&tool) == 0 && tool.status == 0) {
        strv_add(units, unit);
    }
    return !lacks_answer(&tool);
}

bool units_list_stack(struct strv *ret)
{
    for (size_t i = 0; i < ARRAY_SIZE(stack_units); i++) {
        if (!add_if_active(ret, stack_units[i])) {
            return false;
        }
    }
    return true;
}

/* systemctl quotes a name that contains a backslash, and doubles the backslash. */
static void unquote(char *name)
{
    if (*name != '"') {
        return;
    }
    char *out = name;
    for (const char *in = name + 1; *in != '\0' && *in != '"'; in++) {
        in += in[0] == '\\' && in[1] != '\0';
        *out++ = *in;
    }
    *out = '\0';
}

/* Lists the units in the output of `systemctl show`, which is overwritten. */
static void parse_unit_properties(struct strv *ret, char *output)
{
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        strv_split(ret, line + strcspn(line, "="), "= ");
    }
    for (uint32_t i = 0; i < ret->count; i++) {
        unquote(ret->list[i]);
    }
}

/* Lists the direct dependents of the units from index `first` on. Returns false after a timeout. */
static bool list_dependents(struct strv *ret, const struct strv *units, uint32_t first)
{
    STRV argv = {0};
    strv_split(&argv, "systemctl show --property=" DEPENDENTS, " ");
    for (uint32_t i = first; i < units->count; i++) {
        strv_add(&argv, units->list[i]);
    }
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = QUERY_MS, .steady = true};
    node_tool_run(&tool);
    parse_unit_properties(ret, tool.output);
    return !lacks_answer(&tool);
}

bool units_list_active(struct strv *ret)
{
    bool complete = units_list_stack(ret);
    for (uint32_t visited = 0; complete && visited < ret->count;) {
        STRV dependents = {0};
        complete = list_dependents(&dependents, ret, visited);
        visited = ret->count;
        for (uint32_t i = 0; complete && i < dependents.count; i++) {
            const char *unit = dependents.list[i];
            if (!units_is_stack(unit) && !strv_contains(ret, unit)) {
                complete = add_if_active(ret, unit);
            }
        }
    }
    return complete;
}

/* These serve one login, or only delay the boot until the network is up. */
static bool is_incidental(const char *unit)
{
    static const char *const patterns[] = {"user@*", "user-runtime-dir@*", "ssh@*",
                                           "sshd@*", "*getty@*",           "*-wait-online*"};
    for (size_t i = 0; i < ARRAY_SIZE(patterns); i++) {
        if (fnmatch(patterns[i], unit, 0) == 0) {
            return true;
        }
    }
    return false;
}

/* Lists the units that timers start. Returns false without an answer. */
static bool list_timer_jobs(struct strv *ret)
{
    const char *const argv[] = {"systemctl", "show", "--property=Triggers", "*.timer", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    node_tool_run(&tool);
    parse_unit_properties(ret, tool.output);
    return !lacks_answer(&tool);
}

/* Lists the units that systemd has restarted after a failure, and that have not run for STABLE_MS
 * since. With a long enough RestartSec, such a unit never fails, and is active much of the time.
 * Returns false without an answer. */
static bool list_restarted(struct strv *ret)
{
    const char *const argv[] = {"systemctl", "show",
                                "--property=Id,NRestarts,ActiveEnterTimestampMonotonic",
                                "*.service", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    const char *unit = NULL, *value;
    long long restarts = 0, since_ms = 0;
    node_tool_run(&tool);
    bool answered = !lacks_answer(&tool);
    /* Each unit's properties come in any order, and end with an empty line or with the output. */
    for (char *rest = tool.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        if ((value = skip_prefix(line, "Id=")) != NULL) {
            unit = value;
        } else if ((value = skip_prefix(line, "NRestarts=")) != NULL) {
            restarts = strtoll(value, NULL, 10);
        } else if ((value = skip_prefix(line, "ActiveEnterTimestampMonotonic=")) != NULL) {
            since_ms = strtoll(value, NULL, 10) / 1000;
        } else if (*line == '\0') {
            if (unit != NULL && restarts > 0 && clock_monotonic_ms() - since_ms < STABLE_MS) {
                strv_add(ret, unit);
            }
            unit = NULL;
            restarts = 0;
        }
    }
    return answered;
}

/* Returns the list for a unit's state, or NULL. A daemon that is stopped in an orderly way is in
 * none: many run only on demand. */
static struct strv *list_for_state(struct units_daemons *daemons, const char *state)
{
    if (streq(state, "failed")) {
        return &daemons->failed;
    }
    if (streq(state, "activating")) {
        return &daemons->starting;
    }
    return streq(state, "active") || streq(state, "reloading") ? &daemons->active : NULL;
}

bool units_list_daemons(struct units_daemons *ret)
{
    const char *const argv[] = {
        "systemctl", "list-units", "--type=service", "--plain", "--no-legend", "--full", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = QUERY_MS, .steady = true};
    STRV jobs = {0}, restarted = {0};
    node_tool_run(&tool);
    if (lacks_answer(&tool) || (*wire_text(tool.output) != '\0' &&
                                (!list_timer_jobs(&jobs) || !list_restarted(&restarted)))) {
        return false;
    }
    for (char *rest = tool.output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        STRV columns = {0}; /* UNIT LOAD ACTIVE SUB ... */
        strv_split(&columns, line, " ");
        struct strv *list = columns.count > 2 ? list_for_state(ret, columns.list[2]) : NULL;
        const char *unit = list != NULL ? columns.list[0] : "";
        if (list != NULL && may_start(unit) && !units_is_stack(unit) && !is_incidental(unit) &&
            !strv_contains(&jobs, unit)) {
            bool is_unstable = list == &ret->active && strv_contains(&restarted, unit);
            strv_add(is_unstable ? &ret->starting : list, unit);
        }
    }
    return true;
}

void units_daemons_clear(struct units_daemons *daemons)
{
    strv_clear(&daemons->active);
    strv_clear(&daemons->failed);
    strv_clear(&daemons->starting);
}

char *units_list_failed(void)
{
    const char *const argv[] = {"systemctl",   "list-units", "--failed", "--plain",
                                "--no-legend", "--full",     NULL};
    CAU_OWNED char *units = node_tool_output((struct node_tool){.argv = argv, .limit_ms = 3000});
    CAU_TEXT(text);
    for (const char *line = wire_text(units); *line != '\0'; line += strcspn(line, "\n")) {
        line += strspn(line, " \n");
        cau_text_say(&text, text.size == 0 || *line == '\0' ? "" : " ");
        cau_text_add(&text, line, strcspn(line, " \n"));
    }
    return cau_text_take(&text);
}

bool units_stack_has_failed(void)
{
    CAU_OWNED char *failed = units_list_failed();
    for (char *rest = failed, *unit; (unit = strsep(&rest, " ")) != NULL;) {
        if (units_is_stack(unit) || is_service(unit, "sbd")) {
            return true;
        }
    }
    return false;
}

char *units_systemctl(const char *command, const char *units, cau_msec limit_ms)
{
    STRV argv = {0};
    strv_add(&argv, "systemctl");
    strv_split(&argv, command, " ");
    strv_split(&argv, units, " ");
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = limit_ms, .steady = true};
    int rc = node_tool_run(&tool);
    if (rc == 0 && tool.status == 0) {
        return NULL;
    }
    const char *error = rc != 0 ? strerror(-rc) : tool.timed_out ? "timed out" : tool.errors;
    return xasprintf("systemctl %s %s: %.*s", command, units, (int)strcspn(error, "\n"), error);
}

void units_start_again(const char *units, const char *after)
{
    if (*units == '\0') {
        return;
    }
    CAU_OWNED char *error = units_systemctl("start", units, UNITS_START_MS);
    CAU_OWNED char *note = error == NULL
                               ? xasprintf("started again after the %s: %s", after, units)
                               : xasprintf("a unit did not start after the %s: %s", after, error);
    node_note(note);
}
