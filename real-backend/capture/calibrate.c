/* See calibrate.h. */
#include "real-backend/capture/calibrate.h"

#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/driver/output.h"
#include "core/driver/rundir.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/units.h"
#include "real-backend/capture/fit.h"
#include "real-backend/capture/measured_services.h"

#include <stdio.h>
#include <string.h>
#include <sys/stat.h>

#define COMMAND  "calibrate"
#define RUNS_MAX 1024

struct request {
    const char *runs[RUNS_MAX], *scenario, *out;
    size_t run_count;
    bool json;
};

static const struct {
    const char *name, *key;
} kinds[MEASURED_KINDS] = {
    {"scan for updates", "Scan"}, {"install one update", "Install"},
    {"restart", "Restart"},       {"start up after a restart", "Startup"},
    {"drain a node", "Drain"},    {"bring its roles back", "Failback"},
};

static const struct {
    const char *head, *key;
    int kind;
} columns[] = {
    {"Downtime", "Downtime", MEASURED_OUTAGE},
    {"Stop", "Stop", CIB_STOP},
    {"Start", "Start", CIB_START},
    {"Demote", "Demote", CIB_DEMOTE},
    {"Promote", "Promote", CIB_PROMOTE},
    {"Migrate", "Migrate", CIB_MIGRATE_TO},
    {"Catch up", "CatchUp", MEASURED_CATCH_UP},
};

static bool is_same(const char *one, const char *other)
{
    struct stat a, b;
    return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev &&
           a.st_ino == b.st_ino;
}

/* A run counts once, however often it is named. */
static int take_run(void *into, const char *word)
{
    struct request *request = into;
    for (size_t i = 0; i < request->run_count; i++) {
        if (is_same(request->runs[i], word)) {
            return 0;
        }
    }
    if (request->run_count == RUNS_MAX) {
        cau_say(COMMAND, "%s: more than the limit of %d run directories", word, RUNS_MAX);
        return CAU_EXIT_USAGE;
    }
    request->runs[request->run_count++] = word;
    return 0;
}

static const char *say(sim_nsec span, char buf[CAU_UNIT_MAX])
{
    const sim_nsec tenth = 100000000;
    return cau_duration_write((span + tenth / 2) / tenth * tenth, buf);
}

static void print_set(const char *name, const struct measured_set *set)
{
    char low[CAU_UNIT_MAX], middle[CAU_UNIT_MAX], high[CAU_UNIT_MAX];
    uint32_t last = set->count - 1;
    if (set->count < MEASURED_LEAST) {
        printf("%-26s %7u  too few: the scenario's value is kept\n", name, set->count);
        return;
    }
    printf("%-26s %7u %9s %9s %9s  ", name, set->count, say(set->values[last / 20], low),
           say(measured_median(set), middle), say(set->values[last - last / 20], high));
    struct fit fit;
    if (fit_lognormal(set->values, set->count, &fit)) {
        printf("%s, D = %.2f\n", fit.good ? "good" : "poor", fit.distance);
    } else {
        puts("-");
    }
}

static void print_table(const struct measured *measured)
{
    printf("%-26s %7s %9s %9s %9s  Log-normal fit\n", "Duration", "Samples", "5 %", "Median",
           "95 %");
    for (size_t i = 0; i < MEASURED_KINDS; i++) {
        print_set(kinds[i].name, &measured->sets[i]);
    }
    printf("\n%u of %u installations failed%s\n", measured->failures, measured->installations,
           measured->failures < MEASURED_LEAST
               ? ": too few for a failure rate, so the scenario's is kept"
               : "");
}

/* Medians. A live migration is shown as the part that runs on the old node. */
static void print_services(const struct measured *measured)
{
    printf("\n%-20s %5s", "Service (medians)", "Moves");
    for (size_t k = 0; k < ARRAY_SIZE(columns); k++) {
        printf(" %8s", columns[k].head);
    }
    for (uint32_t i = 0; i < measured->service_count; i++) {
        const struct measured_service *service = &measured->services[i];
        printf("\n%-20s %5u", service->name, service->sets[MEASURED_OUTAGE].count);
        for (size_t k = 0; k < ARRAY_SIZE(columns); k++) {
            const struct measured_set *set = &service->sets[columns[k].kind];
            char median[CAU_UNIT_MAX];
            printf(" %8s", set->count == 0 ? "-" : say(measured_median(set), median));
        }
    }
    putchar('\n');
}

/* With fewer than `least` samples, only their number is given. */
static void put_set(struct json_writer *json, const char *key, const struct measured_set *set,
                    uint32_t least)
{
    struct fit fit;
    json_begin_object(json, key);
    json_put_uint(json, "Samples", set->count);
    if (set->count >= least) {
        uint32_t last = set->count - 1, tail = last / 20;
        json_put_raw(json, "Seconds5", "%.3f", (double)set->values[tail] / 1e9);
        json_put_raw(json, "MedianSeconds", "%.3f", (double)measured_median(set) / 1e9);
        json_put_raw(json, "Seconds95", "%.3f", (double)set->values[last - tail] / 1e9);
    }
    if (set->count >= MEASURED_LEAST && fit_lognormal(set->values, set->count, &fit)) {
        json_put_bool(json, "FitIsGood", fit.good);
        json_put_raw(json, "FitDistance", "%.4f", fit.distance);
    }
    json_end(json);
}

static void print_json(const struct measured *measured)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    for (size_t i = 0; i < MEASURED_KINDS; i++) {
        put_set(&json, kinds[i].key, &measured->sets[i], MEASURED_LEAST);
    }
    json_put_uint(&json, "Installations", measured->installations);
    json_put_uint(&json, "FailedInstallations", measured->failures);
    json_begin_array(&json, "Services");
    for (uint32_t i = 0; i < measured->service_count; i++) {
        json_begin_object(&json, NULL);
        json_put_string(&json, "Name", measured->services[i].name);
        for (size_t k = 0; k < ARRAY_SIZE(columns); k++) {
            put_set(&json, columns[k].key, &measured->services[i].sets[columns[k].kind], 1);
        }
        json_end(&json);
    }
    json_end(&json);
    json_end(&json);
    puts(text.data);
}

static int write_scenario(const struct request *request, const struct measured *measured)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(
        request->scenario, &(struct scenario_over){.command = "calibrate"}, &why);
    if (scenario == NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    measured_apply(measured, scenario);
    CAU_OWNED char *text = scenario_write(scenario);
    fprintf(request->json ? stderr : stdout,
            "Forecasts allow for a variation of %.1f %% between runs, as measured, and for a drift "
            "of %.0f %%\n",
            100 * scenario->measured.spread, 100 * scenario->measured.drift);
    scenario_free(scenario);
    /* A measured duration can contradict the scenario, for example by exceeding a timeout. */
    scenario_free(scenario_read(text, strlen(text), NULL, &why));
    if (why != NULL) {
        cau_say(COMMAND,
                "%s was not written, because %s is invalid with the measured durations: %s",
                request->out, request->scenario, why);
        free(why);
        return CAU_EXIT_INPUT;
    }
    int rc = cau_output_write_named(request->out, text);
    if (rc < 0) {
        cau_say(COMMAND, "%s: cannot be written: %s", request->out, strerror(-rc));
    }
    return rc < 0 ? CAU_EXIT_INPUT : 0;
}

static bool is_simulated(const char *dir)
{
    size_t size = 0;
    CAU_OWNED char *path = xasprintf("%s/" CAU_RUNDIR_MARK, dir), *why = NULL;
    CAU_OWNED char *text = cau_read_file(path, &size, &why);
    JSON_OWNED *manifest = text == NULL ? NULL : json_parse(text, size, &why);
    return json_get_bool(manifest, "simulated");
}

static int calibrate(void *context)
{
    const struct request *request = context;
    if (request->run_count == 0) {
        return cau_usage_error(COMMAND, "at least one run directory must be given");
    }
    if ((request->scenario == NULL) != (request->out == NULL)) {
        return cau_usage_error(COMMAND, "--on and --out must be used together");
    }
    CAU_AT_END(measured_done) struct measured measured = {0};
    char *why = cau_output_check_named(request->out, request->runs, request->run_count);
    if (why != NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    for (size_t i = 0; i < request->run_count; i++) {
        if (measured_add(&measured, request->runs[i], &why) < 0) {
            return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
        }
        if (is_simulated(request->runs[i])) {
            cau_say(COMMAND,
                    "warning: %s is a simulated run; its durations come from a scenario, not from "
                    "a cluster",
                    request->runs[i]);
        }
    }
    measured_end(&measured);
    if (request->json) {
        print_json(&measured);
    } else {
        cau_wrap_stream(&stdout);
        print_table(&measured);
        if (measured.service_count > 0) {
            print_services(&measured);
        }
    }
    return request->scenario != NULL ? write_scenario(request, &measured) : 0;
}

int calibrate_command(int argc, char **argv)
{
    static const struct cau_flag flags[] = {
        {"--on", "SCENARIO", "the scenario to adjust; requires --out", CAU_FLAG_TEXT,
         CAU_FLAG_AT(request, scenario)},
        {"--out", "FILE", "write the adjusted scenario to FILE", CAU_FLAG_TEXT,
         CAU_FLAG_AT(request, out)},
        {"--format", "text|json", "output format [text]", CAU_FLAG_SECOND,
         CAU_FLAG_AT(request, json)},
    };
    _Static_assert(MEASURED_LEAST == 5, "the help text has this number");
    static const struct cau_command command = {
        .name = COMMAND,
        .usage = "calibrate RUN-DIR... [--on SCENARIO --out FILE]",
        .about = "Measures how long updates and restarts took in real runs. With --on, it writes a "
                 "copy of SCENARIO that uses these durations. They are drawn from a log-normal "
                 "distribution where one fits, and otherwise from the measured times. D is the "
                 "Kolmogorov-Smirnov distance of the fit; 0 is a perfect fit. A duration that was "
                 "measured fewer than 5 times is left unchanged.\n"
                 "The copy also gets the measured downtime of each service during a move, and the "
                 "time that each replica took to catch up. In a scenario from `caucus capture`, "
                 "one measurement is enough for these.",
        CAU_FLAGS(flags),
        .word = take_run,
        .exit_codes = "0 success; 64 usage error; 65 invalid run directory or scenario.",
        .run = calibrate,
    };
    (void)argc;
    return cau_command_run(&command, &(struct request){0}, argv + 1);
}
