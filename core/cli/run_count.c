#include "core/cli/run_count.h"

#include "core/util/clock.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define FIRST_MS 1000
#define EVERY_MS 200

static pid_t owner; /* 0: the count is never shown */
static bool is_drawn;
static uint64_t total;
static int64_t due_ms;

static bool has_terminal(void)
{
    const char *terminal = getenv("TERM");
    return isatty(STDERR_FILENO) == 1 && terminal != NULL && strcmp(terminal, "dumb") != 0;
}

void cau_run_count_enable(void)
{
    owner = has_terminal() ? getpid() : 0;
    due_ms = clock_monotonic_ms() + FIRST_MS;
}

void cau_run_count_add(uint32_t runs)
{
    total += runs;
    if (owner != 0 && clock_monotonic_ms() >= due_ms && owner == getpid()) {
        due_ms = clock_monotonic_ms() + EVERY_MS;
        is_drawn = true;
        dprintf(STDERR_FILENO, "\r%" PRIu64 " runs simulated\033[K", total);
    }
}

void cau_run_count_erase(void)
{
    if (is_drawn && owner == getpid()) {
        dprintf(STDERR_FILENO, "\r\033[K");
        is_drawn = false;
        due_ms = 0; /* the next phase draws it again at once */
    }
}

void cau_progress_line(const char *text)
{
    if (has_terminal()) {
        dprintf(STDERR_FILENO, "\r%s\033[K", text != NULL ? text : "");
        is_drawn = false;
        due_ms = text != NULL ? clock_monotonic_ms() + FIRST_MS : due_ms;
    }
}
