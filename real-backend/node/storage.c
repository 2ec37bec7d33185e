/* Storage as this node sees it: DRBD by itself, all else by a program of the node's owner.
 *
 * DRBD answers within milliseconds and is asked in place. The probe runs in the background. What
 * is unknown counts as degraded. */
#include "real-backend/node/storage.h"

#include "core/util/clock.h"
#include "real-backend/node/replication/probe.h"

#define DRBD_MS 5000 /* between two looks that nobody asked for */
#define TOOL_MS 3000

/* ---- DRBD ---- */

/* Of version 8 the kernel tells all; later ones are asked by their tool. A tool that fails where
 * the kernel has no DRBD says nothing. */
static char *ask_drbd(void)
{
    static const char *const argv[] = {"drbdsetup", "status", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    CAU_OWNED char *proc = node_read("/proc/drbd");
    if (proc != NULL && starts_with(proc, "version: 8")) {
        return storage_drbd8(proc);
    }
    int rc = node_tool_run(&tool);
    if (rc != 0 && proc != NULL && node_has("/etc/drbd.conf")) {
        return xasprintf("DRBD: drbdsetup cannot be run: %s", strerror(-rc));
    }
    if (rc != 0 || (tool.status != 0 && proc == NULL)) {
        return xstrdup("");
    }
    return tool.status == 0 ? storage_drbd9(tool.output)
                            : xstrdup(tool.timed_out ? "DRBD: drbdsetup status does not answer"
                                                     : "DRBD: drbdsetup status fails");
}

/* ---- the probe ---- */

/* Returns what is wrong, or ""; malloc'd. */
static char *ask_probe(struct user_probe *probe, bool now)
{
    if (!node_has("%s", STORAGE_PROBE)) {
        user_probe_clear(probe);
        return xstrdup("");
    }
    user_probe_start(probe, STORAGE_PROBE, now);
    if (!user_probe_collect(probe)) {
        return xstrdup(STORAGE_PROBE PROBE_PENDING);
    }
    if (probe->answer == CAU_FACT_BAD) {
        return xasprintf("storage is degraded%s%s", *probe->message != '\0' ? ": " : "",
                         probe->message);
    }
    return xstrdup(probe->answer == CAU_FACT_GOOD ? "" : probe->message);
}

/* ---- both ---- */

const char *storage_see(struct storage *storage, bool now)
{
    if (now || clock_monotonic_ms() >= storage->drbd_at) {
        cau_replace(&storage->drbd, ask_drbd());
        storage->drbd_at = clock_monotonic_ms() + DRBD_MS;
    }
    CAU_OWNED char *probe = ask_probe(&storage->probe, now);
    const char *drbd = wire_text(storage->drbd);
    const char *between = *drbd != '\0' && *probe != '\0' ? "; " : "";
    cau_replace(&storage->sentence, xasprintf("%s%s%s", drbd, between, probe));
    return storage->sentence;
}

bool storage_is_whole(void)
{
    CAU_OWNED char *drbd = ask_drbd(), *message = NULL;
    return *drbd == '\0' && (!node_has("%s", STORAGE_PROBE) ||
                             user_probe_run(STORAGE_PROBE, &message) == CAU_FACT_GOOD);
}

void storage_done(struct storage *storage)
{
    user_probe_clear(&storage->probe);
    free(storage->drbd);
    free(storage->sentence);
    *storage = (struct storage){0};
}
