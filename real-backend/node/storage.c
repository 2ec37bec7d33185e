/* Storage as this node sees it: DRBD by itself, all else by a program of the node's owner.
 *
 * DRBD answers within milliseconds and is asked in place. The probe may take its time: a process of
 * its own runs it, and whoever wants to know now waits for it a little. It runs again after ten
 * times as long as it took, or for whoever asks after as long again. What it cannot tell is no
 * good news: a suspend has to wait until it can, or until the run's time for repairs is over. */
#include "real-backend/node/storage.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/base/owner.h"

#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define DRBD_MS        5000 /* between two looks that nobody asked for */
#define TOOL_MS        3000
#define PROBE_MS       30000 /* the probe's limit */
#define PATIENCE_MS    2000  /* a look that is asked for waits so long for it */
#define FIRST_MS       4000  /* ... and where nothing is known yet */
#define SHARE          10
#define LINE_MAX_BYTES 200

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
    if (node_tool_run(&tool) != 0 || (tool.status != 0 && proc == NULL)) {
        return xstrdup("");
    }
    return tool.status == 0 ? storage_drbd9(tool.output)
                            : xstrdup(tool.timed_out ? "DRBD: drbdsetup status does not answer"
                                                     : "DRBD: drbdsetup status fails");
}

/* ---- the probe ---- */

/* Its verdict as a sentence. */
static char *run_probe(const char *path)
{
    const char *const argv[] = {path, NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = PROBE_MS};
    char *unsafe = node_check_file(path);
    if (unsafe != NULL) {
        return unsafe;
    }
    int rc = node_tool_run(&tool);
    if (rc != 0) {
        return xasprintf("%s cannot be run: %s", STORAGE_PROBE, strerror(-rc));
    }
    int size = (int)strcspn(tool.output, "\r\n");
    size = size < LINE_MAX_BYTES ? size : LINE_MAX_BYTES;
    const char *between = size == 0 ? "" : ": ";
    return tool.timed_out ? xasprintf("%s did not end within %d s", STORAGE_PROBE, PROBE_MS / 1000)
           : tool.status == 0 ? xstrdup("")
           : tool.status == 1 ? xasprintf("storage is degraded%s%.*s", between, size, tool.output)
                              : xasprintf("%s failed with exit code %d%s%.*s", STORAGE_PROBE,
                                          tool.status, between, size, tool.output);
}

/* In a process of its own, which holds nothing open but the way back. */
static void begin_probe(struct storage *storage, const char *path)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) < 0) {
        return;
    }
    storage->probe_begun = clock_monotonic_ms();
    storage->asked = fork();
    if (storage->asked == 0) {
        dup2(ends[1], 3);
        close_range(4, ~0u, 0);
        fcntl(3, F_SETFD, FD_CLOEXEC);
        char *verdict = run_probe(path);
        _exit(cau_write_all(3, verdict, strlen(verdict) + 1) == 0 ? 0 : 1);
    }
    close(ends[1]);
    storage->answer = ends[0];
    if (storage->asked < 0) {
        close(ends[0]);
        storage->asked = 0;
    }
}

/* Takes the verdict if it comes within `patience`. */
static void hear_probe(struct storage *storage, cau_msec patience)
{
    struct pollfd fd = {.fd = storage->answer, .events = POLLIN};
    char text[1024] = "";
    if (storage->asked == 0 || poll(&fd, 1, (int)patience) <= 0) {
        return;
    }
    ssize_t got = read(storage->answer, text, sizeof text - 1);
    cau_msec now = clock_monotonic_ms(), took = now - storage->probe_begun;
    cau_replace(&storage->probe,
                xstrdup(got > 0 ? text : "the process that runs the storage probe has died"));
    close(storage->answer);
    waitpid(storage->asked, NULL, 0);
    storage->asked = 0;
    storage->probe_fresh = now + took;
    storage->probe_at = now + cau_msec_max(DRBD_MS, SHARE * took);
}

static void see_probe(struct storage *storage, bool now)
{
    CAU_OWNED char *path = node_path("%s", STORAGE_PROBE);
    if (storage->asked == 0 && !node_has("%s", STORAGE_PROBE)) {
        cau_replace(&storage->probe, xstrdup(""));
        return;
    }
    if (storage->asked == 0 &&
        clock_monotonic_ms() >= (now ? storage->probe_fresh : storage->probe_at)) {
        begin_probe(storage, path);
    }
    hear_probe(storage, storage->probe == NULL ? FIRST_MS : now ? PATIENCE_MS : 0);
    if (storage->probe == NULL) {
        storage->probe = xstrdup(STORAGE_PROBE " has not answered yet");
    }
}

/* ---- both ---- */

const char *storage_see(struct storage *storage, bool now)
{
    if (now || clock_monotonic_ms() >= storage->drbd_at) {
        cau_replace(&storage->drbd, ask_drbd());
        storage->drbd_at = clock_monotonic_ms() + DRBD_MS;
    }
    see_probe(storage, now);
    const char *drbd = wire_text(storage->drbd), *probe = storage->probe;
    const char *between = *drbd != '\0' && *probe != '\0' ? "; " : "";
    cau_replace(&storage->sentence, xasprintf("%s%s%s", drbd, between, probe));
    return storage->sentence;
}

void storage_done(struct storage *storage)
{
    if (storage->asked > 0) {
        close(storage->answer);
        kill(storage->asked, SIGTERM);
        waitpid(storage->asked, NULL, 0);
    }
    free(storage->drbd);
    free(storage->probe);
    free(storage->sentence);
    *storage = (struct storage){0};
}
