/* Services that somebody starts by hand: see service.h.
 *
 * Nothing is enabled: whoever wants a node to stay out after a crash keeps that. Only a restart
 * that Caucus ordered ends as it began. NODE_STATE/start-again has the boot before, the moment
 * after which it is void, the units that the boot does not start, and all units that were active, a
 * line each; whoever removes it starts them. */
#include "real-backend/node/service.h"

#include "core/util/clock.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/stack.h"
#include "real-backend/node/units.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MEMORY  NODE_STATE "/start-again"
#define TOOL_MS 5000

/* Pacemaker requires Corosync, so that one comes with it. */
static const char corosync[] = "corosync", pacemaker[] = "pacemaker";

/* Is this the first word that systemctl prints? */
static bool says(const char *verb, const char *unit, const char *word)
{
    const char *const argv[] = {"systemctl", verb, unit, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    return node_tool_run(&tool) == 0 && strcspn(tool.output, " \n") == strlen(word) &&
           starts_with(tool.output, word);
}

/* The units that a property of this one lists; malloc'd. */
static char *related_units(const char *property, const char *unit)
{
    CAU_OWNED char *flag = xasprintf("--property=%s", property);
    const char *const argv[] = {"systemctl", "show", flag, "--value", unit, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    const char *list = node_tool_run(&tool) == 0 && tool.status == 0 ? tool.output : "";
    return xasprintf("%.*s", (int)strcspn(list, "\n"), list);
}

/* A timer is the usual way to keep a fenced node from coming back too early. */
static bool has_timer(const char *unit)
{
    CAU_OWNED char *triggers = related_units("TriggeredBy", unit);
    for (char *rest = triggers, *name; (name = strsep(&rest, " ")) != NULL;) {
        if (ends_with(name, ".timer") && !says("is-enabled", name, "disabled")) {
            return true;
        }
    }
    return false;
}

/* Disabled, it may still be wanted by another unit, or by a drop-in of one. */
static bool is_wanted(const char *unit, bool timers_count)
{
    CAU_OWNED char *wanting = related_units("WantedBy", unit);
    return *wanting != '\0' || (timers_count && has_timer(unit));
}

/* A dependent unit often has no [Install] section, or is only linked. */
static bool is_disabled(const char *unit)
{
    return units_is_stack(unit) ? says("is-enabled", unit, "disabled")
                                : !says("is-enabled", unit, "enabled");
}

/* Caucus itself does not wait for timers: after its own restart there is no reason for a delay. */
static char *list_disabled(const struct strv *active, bool timers_count)
{
    CAU_TEXT(text);
    bool comes = !is_disabled(pacemaker) || is_wanted(pacemaker, timers_count);
    for (uint32_t i = 0; i < active->count; i++) {
        const char *unit = active->list[i];
        bool with_it = streq(unit, corosync) || streq(unit, pacemaker);
        if (!(comes && with_it) && is_disabled(unit) &&
            (streq(unit, corosync) ? !(timers_count && has_timer(corosync))
                                   : !is_wanted(unit, timers_count))) {
            cau_text_item(&text, " ", "%s", unit);
        }
    }
    return cau_text_take(&text);
}

char *service_not_at_boot(void)
{
    STRV active = {0};
    units_list_stack(&active);
    return list_disabled(&active, true);
}

/* ---- over a restart ---- */

void service_forget(void)
{
    node_unlink(MEMORY);
}

void service_expect(const char *boot, cau_msec limit_ms)
{
    STRV active = {0};
    units_list_active(&active);
    CAU_OWNED char *list = list_disabled(&active, false);
    service_forget(); /* one of an earlier restart */
    if (active.count > 0) {
        CAU_OWNED char *all = strv_join(&active, " ");
        CAU_OWNED char *text =
            xasprintf("%s\n%" PRId64 "\n%s\n%s\n", boot, clock_wall_ms() + limit_ms, list, all);
        node_write(MEMORY, text);
    }
}

/* Waits for the end of the boot. Returns false if it has not come by `deadline`. */
static bool await_boot(cau_msec deadline)
{
    while (clock_wall_ms() < deadline) {
        const char *const argv[] = {"systemctl", "is-system-running", NULL};
        NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
        if (node_tool_run(&tool) != 0 || node_canceled()) {
            return false;
        }
        if (*tool.output != '\0' && !starts_with(tool.output, "starting") &&
            !starts_with(tool.output, "initializing")) {
            return !starts_with(tool.output, "stopping");
        }
        sleep(1);
    }
    return false;
}

/* Starts the units that the boot does not start. If a daemon of the stack has failed by the end of
 * the boot, for example because the network was late, all units get one more start. */
static void start_after_boot(const char *disabled, const char *all, cau_msec deadline)
{
    units_start_again(disabled, "restart");
    if (await_boot(deadline) && units_stack_has_failed()) {
        units_start_again(all, "failure at boot");
    }
}

void service_start_again(const char *boot)
{
    CAU_OWNED char *text = node_read(MEMORY);
    char *rest = text;
    const char *before = strsep(&rest, "\n"), *until = strsep(&rest, "\n");
    const char *disabled = strsep(&rest, "\n"), *all = strsep(&rest, "\n");
    cau_msec deadline = strtoll(wire_text(until), NULL, 10);
    /* of several processes only one removes the file */
    if (disabled != NULL && strcmp(before, boot) != 0 && node_unlink(MEMORY) &&
        clock_wall_ms() < deadline && fork() == 0) {
        close_range(3, ~0u, 0); /* it goes on when the session ends */
        setsid();
        start_after_boot(disabled, wire_text(all), deadline);
        _exit(0);
    }
}

/* ---- over an installation ---- */

static struct strv active_before; /* each job is a process of its own */

static char *record_active(void)
{
    units_list_active(&active_before);
    return NULL;
}

/* Nothing is started from a package that is only half installed. */
static char *start_stopped(void)
{
    CAU_TEXT(stopped);
    for (uint32_t i = 0; i < active_before.count; i++) {
        CAU_OWNED char *inactive = units_systemctl("is-active", active_before.list[i], TOOL_MS);
        if (inactive != NULL) {
            cau_text_item(&stopped, " ", "%s", active_before.list[i]);
        }
    }
    strv_clear(&active_before);
    CAU_OWNED char *unfinished = stopped.size == 0 ? NULL : node_packages_unfinished();
    if (unfinished == NULL) {
        units_start_again(stopped.data, "installation");
    }
    return NULL;
}

void service_install(struct node_job *job)
{
    if (job->request->stop_stack) {
        stack_install(job);
    } else {
        node_plugin_between(job, record_active, start_stopped);
    }
}
