#include "sim/run/progress.h"

#include "core/cli/pace.h"
#include "core/driver/times.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EVERY_NS INT64_C(200000000)

void sim_progress_say(const struct sim_progress *progress, const char *what)
{
    if (progress->fd >= 0) {
        dprintf(progress->fd, "\r%s\033[K", what != NULL ? what : "");
    }
}

static bool pass(void *ctx, sim_nsec at)
{
    struct sim_progress *progress = ctx;
    int64_t now = cau_clock_real.now(cau_clock_real.ctx);
    if (now - progress->said_at >= EVERY_NS) {
        char text[80];
        snprintf(text, sizeof text, "simulating: %s have passed",
                 cau_format_duration(at / 1000000, (char[32]){0}));
        sim_progress_say(progress, text);
        progress->said_at = now;
    }
    return true;
}

void sim_progress_begin(struct sim_progress *progress, int fd)
{
    const char *terminal = getenv("TERM");
    bool shown = isatty(fd) == 1 && terminal != NULL && strcmp(terminal, "dumb") != 0;
    *progress = (struct sim_progress){.onlooker = {progress, .pass = pass},
                                      .fd = shown ? fd : -1,
                                      .said_at = cau_clock_real.now(cau_clock_real.ctx)};
}
