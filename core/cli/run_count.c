#include "core/cli/run_count.h"

#include "core/util/clock.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define EVERY_MS 200

static bool shown;
static uint64_t runs;
static int64_t last_ms;

void cau_run_count_begin(void)
{
    const char *terminal = getenv("TERM");
    shown = isatty(STDERR_FILENO) == 1 && terminal != NULL && strcmp(terminal, "dumb") != 0;
    runs = 0;
    last_ms = 0;
}

void cau_run_count_add(void)
{
    runs++;
    if (shown && clock_monotonic_ms() - last_ms >= EVERY_MS) {
        last_ms = clock_monotonic_ms();
        dprintf(STDERR_FILENO, "\r%" PRIu64 " runs simulated\033[K", runs);
    }
}

void cau_run_count_end(void)
{
    if (shown && runs > 0) {
        dprintf(STDERR_FILENO, "\r\033[K");
    }
    shown = false;
}
