/* Reads the settings of the instrumented core from the environment:
 *
 *     CAUCUS_MUTANT          the number of the active mutant
 *     CAUCUS_MUTANT_CPU_MS   the process is killed after this much CPU time
 *     CAUCUS_MUTANT_REACHED  a file with a byte per mutant, shared by all processes of a test */
#include "tests/mutation/switch.h"

#include <fcntl.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

static unsigned char unrecorded[MUTANT_COUNT + 1];

unsigned mutant_active;
unsigned char *mutant_reached = unrecorded;

static long number_from(const char *variable)
{
    const char *text = getenv(variable);
    return text != NULL ? strtol(text, NULL, 10) : 0;
}

/* The timer is exact, but forked children do not inherit it. They inherit the resource limit. */
static void limit_cpu(long ms)
{
    struct itimerval timer = {.it_value = {.tv_sec = ms / 1000, .tv_usec = ms % 1000 * 1000}};
    rlim_t seconds = (rlim_t)(ms / 1000 + 1);
    setitimer(ITIMER_PROF, &timer, NULL);
    setrlimit(RLIMIT_CPU, &(struct rlimit){seconds, seconds});
}

__attribute__((constructor)) static void read_environment(void)
{
    mutant_active = (unsigned)number_from("CAUCUS_MUTANT");
    if (mutant_active != 0) {
        limit_cpu(number_from("CAUCUS_MUTANT_CPU_MS"));
    }
    const char *path = getenv("CAUCUS_MUTANT_REACHED");
    if (path != NULL) {
        int fd = open(path, O_RDWR);
        mutant_reached = mmap(NULL, sizeof unrecorded, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
        if (mutant_reached == MAP_FAILED) {
            abort();
        }
        close(fd);
    }
}
