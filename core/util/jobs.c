/* See jobs.h. */
#include "core/util/jobs.h"

#include "core/util/owned.h"
#include "core/util/units.h"

#include <inttypes.h>
#include <sched.h>
#include <stdlib.h>
#include <sys/param.h>
#include <unistd.h>

#define VARIABLE "CAUCUS_JOBS"

uint32_t cau_jobs(void)
{
    const char *given = getenv(VARIABLE);
    uint64_t jobs;
    if (given != NULL && cau_whole_read(given, 1, CAU_JOBS_MAX, &jobs)) {
        return (uint32_t)jobs;
    }
    cpu_set_t allowed;
    long processors = sched_getaffinity(0, sizeof allowed, &allowed) == 0
                          ? CPU_COUNT(&allowed)
                          : sysconf(_SC_NPROCESSORS_ONLN);
    return (uint32_t)MIN(MAX(processors, 1), CAU_JOBS_MAX);
}

void cau_jobs_set(uint32_t jobs)
{
    CAU_OWNED char *text = xasprintf("%" PRIu32, jobs);
    setenv(VARIABLE, text, 1);
}
