/* Services that somebody starts by hand: see service.h.
 *
 * Nothing is enabled: whoever wants a node to stay out after a crash keeps that. Only a restart
 * that Caucus ordered ends as it began. NODE_STATE/start-again has the boot before, the moment
 * after which it is void, and the units, a line each; whoever removes it starts them. */
#include "real-backend/node/service.h"

#include "core/util/clock.h"
#include "real-backend/node/apt/dpkg_state.h"
#include "real-backend/node/base/note.h"
#include "real-backend/node/stack.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define MEMORY   NODE_STATE "/start-again"
#define TOOL_MS  5000
#define START_MS 300000

/* Pacemaker requires Corosync, so that one comes with it. */
static const char corosync[] = "corosync", pacemaker[] = "pacemaker";
static const char *const units[] = {corosync, "corosync-qdevice", pacemaker};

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

/* Caucus itself does not wait for timers: after its own restart there is no reason for a delay. */
static char *list_disabled(bool timers_count)
{
    CAU_TEXT(text);
    bool comes = !says("is-enabled", pacemaker, "disabled") || is_wanted(pacemaker, timers_count);
    for (size_t i = 0; i < ARRAY_SIZE(units); i++) {
        bool with_it = units[i] == corosync || units[i] == pacemaker;
        if (!(comes && with_it) && says("is-enabled", units[i], "disabled") &&
            (units[i] == corosync ? !(timers_count && has_timer(corosync))
                                  : !is_wanted(units[i], timers_count)) &&
            says("is-active", units[i], "active")) {
            cau_text_item(&text, " ", "%s", units[i]);
        }
    }
    return cau_text_take(&text);
}

char *service_not_at_boot(void)
{
    return list_disabled(true);
}

/* ---- over a restart ---- */

void service_forget(void)
{
    node_unlink(MEMORY);
}

void service_expect(const char *boot, cau_msec limit_ms)
{
    CAU_OWNED char *list = list_disabled(false);
    service_forget(); /* one of an earlier restart */
    if (*list != '\0') {
        CAU_OWNED char *text =
            xasprintf("%s\n%" PRId64 "\n%s\n", boot, clock_wall_ms() + limit_ms, list);
        node_write(MEMORY, text);
    }
}

static void start(const char *names, const char *after)
{
    STRV argv = {0};
    strv_split(&argv, "systemctl start", " ");
    strv_split(&argv, names, " ");
    NODE_TOOL tool = {.argv = (const char *const *)argv.list, .limit_ms = START_MS, .steady = true};
    bool good = node_tool_run(&tool) == 0 && tool.status == 0;
    CAU_OWNED char *why =
        good || tool.errors == NULL ? NULL : xstrndup(tool.errors, strcspn(tool.errors, "\n"));
    CAU_OWNED char *note =
        good ? xasprintf("started after the %s, since nothing starts it at boot: %s", after, names)
             : xasprintf("could not be started, and nothing starts it at boot: %s: %s", names,
                         wire_text(why));
    node_note(note);
}

void service_start_again(const char *boot)
{
    CAU_OWNED char *text = node_read(MEMORY);
    char *rest = text;
    const char *before = strsep(&rest, "\n"), *until = strsep(&rest, "\n");
    const char *list = strsep(&rest, "\n");
    /* of several processes only one removes the file */
    if (list != NULL && strcmp(before, boot) != 0 && node_unlink(MEMORY) &&
        clock_wall_ms() < strtoll(until, NULL, 10) && fork() == 0) {
        close_range(3, ~0u, 0); /* it goes on when the session ends */
        setsid();
        start(list, "restart");
        _exit(0);
    }
}

/* ---- over an installation ---- */

void service_install(struct node_job *job)
{
    if (job->request->stop_stack) {
        stack_install(job);
        return;
    }
    CAU_OWNED char *before = list_disabled(false);
    node_plugin(job);
    CAU_OWNED char *after = *before == '\0' ? NULL : list_disabled(false);
    if (after != NULL && strcmp(before, after) != 0) {
        CAU_OWNED char *unfinished = node_packages_unfinished();
        if (unfinished == NULL) {
            start(before, "installation");
        }
    }
}
