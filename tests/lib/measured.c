/* See measured.h. */
#include "tests/lib/measured.h"

#include "core/util/pages.h"
#include "sim/run/stage.h"

#include <stdio.h>
#include <stdlib.h>

struct job {
    struct sim_run_options options;
    struct result result;
};

static void simulate(void *ctx)
{
    struct job *job = ctx;
    char *why = NULL;
    SIM_MEASUREMENT run;
    if (!sim_measure_run(&run, job->options, &why)) {
        fprintf(stderr, "%s\n", why);
        abort();
    }
    job->result = run.result;
}

struct result measured_result(struct sim_run_options options)
{
    struct job *job = cau_pages_new_shared(sizeof *job);
    job->options = options;
    job->options.quiet = true;
    sim_stage_call(options.engine, simulate, job);
    struct result result = job->result;
    cau_pages_free_shared(job, sizeof *job);
    return result;
}
