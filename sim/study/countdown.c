/* See countdown.h. */
#include "sim/study/countdown.h"

#include "core/cli/pace.h"
#include "core/cli/run_count.h"
#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#define SECOND INT64_C(1000000000)

void sim_countdown_init(struct sim_countdown *ret, const char *command, const char *unit)
{
    int64_t now = cau_clock_real.now(NULL);
    const char *type = getenv("TERM");
    bool terminal = isatty(STDERR_FILENO) == 1 && type != NULL && strcmp(type, "dumb") != 0;
    *ret = (struct sim_countdown){command, unit, now, now + SECOND, terminal, false};
}

char *sim_countdown_text(const char *unit, uint64_t done, uint64_t total, double spent)
{
    if (spent < 5 || done == 0 || done >= total) { /* the first runs are no guide */
        return xasprintf("%" PRIu64 " of %" PRIu64 " %s", done, total, unit);
    }
    double left = spent * (double)(total - done) / (double)done;
    return xasprintf("%" PRIu64 " of %" PRIu64 " %s, about %.0f%s left", done, total, unit,
                     left < 120 ? left + 1 : left / 60, left < 120 ? "s" : "m");
}

void sim_countdown_update(struct sim_countdown *countdown, uint64_t done, uint64_t total)
{
    int64_t now = cau_clock_real.now(NULL);
    if (now < countdown->due) {
        return;
    }
    double spent = (double)(now - countdown->began) / SECOND;
    CAU_OWNED char *text = sim_countdown_text(countdown->unit, done, total, spent);
    if (countdown->terminal) {
        cau_progress_line(text);
    } else {
        dprintf(STDERR_FILENO, "caucus %s: %s\n", countdown->command, text);
    }
    countdown->due = now + (countdown->terminal ? SECOND / 5 : 30 * SECOND);
    countdown->shown = true;
}

void sim_countdown_clear(struct sim_countdown *countdown)
{
    if (countdown->shown && countdown->terminal) {
        cau_progress_line(NULL);
    }
    countdown->shown = false;
}
