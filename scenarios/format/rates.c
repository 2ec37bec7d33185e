/* Random failures of a scenario: its bad updates, the example rates of --assume, and their scaling.
 *
 * No example is a measurement. The result of --assume is an ordinary scenario. New faults follow
 * its own, whose draws are keyed by their index and so stay the same. core/manual/SCENARIOS.md
 * lists the rates. */
#include "core/cli/talk.h"
#include "core/driver/turn.h"
#include "core/util/units.h"
#include "scenarios/format/read.h"

#include <math.h>
#include <string.h>

#define MINUTE (INT64_C(60) * 1000000000)
#define DAY    (1440 * MINUTE)

/* ---- bad updates ---- */

const char *const scenario_bad_phrases[BAD_KINDS] = {
    [BAD_FAILS] = "fails to install",
    [BAD_BREAKS] = "breaks a service",
    [BAD_KILLS] = "does not boot",
    [BAD_CRASHES] = "crashes its node later",
};

bool scenario_update_is_bad(const struct scenario_update *update)
{
    return (update->fate != FATE_SUCCEEDS && update->fate != FATE_LOOPS) ||
           update->break_count > 0 || update->destabilize_count > 0;
}

bool scenario_update_spares(const struct scenario_update *update, uint32_t node)
{
    for (uint32_t i = 0; i < update->bad_on_count; i++) {
        if (update->bad_on[i] == node) {
            return false;
        }
    }
    return update->bad_on_count > 0;
}

bool scenario_can_be_bad(const struct scenario_update *update, enum scenario_bad_kind kind)
{
    return update->fate == FATE_SUCCEEDS && !scenario_update_is_bad(update) &&
           (kind != BAD_KILLS || update->restart);
}

bool scenario_has_bad_kind(const struct scenario *scenario, enum scenario_bad_kind kind)
{
    bool has_update = false, has_service = kind != BAD_BREAKS;
    for (uint32_t i = 0; i < scenario->update_count && !has_update; i++) {
        has_update = scenario_can_be_bad(&scenario->updates[i], kind);
    }
    for (uint32_t i = 0; i < scenario->service_count && !has_service; i++) {
        has_service = scenario->services[i].guarded;
    }
    return has_update && has_service;
}

double scenario_bad_rate(const struct scenario *scenario)
{
    double sum = 0;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        sum += scenario->bad_updates.rates[kind];
    }
    return sum;
}

struct scenario_dist scenario_crash_delay(const struct scenario *scenario)
{
    const struct scenario_dist usual = {.law = LAW_EXPONENTIAL, .a = 10 * MINUTE};
    return scenario->bad_updates.given ? scenario->bad_updates.crash_delay : usual;
}

void scn_check_bad_updates(struct scn_reader *reader, const struct scn_at *at, void *element)
{
    (void)element;
    if (scenario_bad_rate(reader->scenario) > 1 + 1e-9) {
        scn_fail(reader, at, "the probabilities must add up to at most 1");
    }
}

/* ---- example rates ---- */

struct outage {
    sim_nsec mean_interval; /* exponential */
    sim_nsec median_length; /* lognormal, sigma 1 */
};

static const struct rates {
    const char *name;
    double no_return, install_failure, bad_update;
    struct outage crash, witness, site;
    sim_nsec monitor_interval; /* the mean time between failed monitors on a node */
} examples[] = {
    {.name = "typical",
     .no_return = 0.005,
     .install_failure = 0.01,
     .bad_update = 0.02,
     .crash = {365 * DAY, 60 * MINUTE},
     .witness = {30 * DAY, 5 * MINUTE},
     .site = {90 * DAY, 5 * MINUTE},
     .monitor_interval = 90 * DAY},
    {.name = "bad-night",
     .no_return = 0.05,
     .install_failure = 0.1,
     .bad_update = 0.05,
     .crash = {7 * DAY, 60 * MINUTE},
     .witness = {DAY, 10 * MINUTE},
     .site = {3 * DAY, 10 * MINUTE},
     .monitor_interval = 2 * DAY},
};

bool scenario_has_fixed_interval(const struct scenario_fault *fault)
{
    return fault->when.repeats && fault->when.per == PER_NOTHING && !fault->recorded &&
           (fault->when.every.law == LAW_FIXED || fault->when.every.law == LAW_SEQUENCE);
}

static bool has_rate(const struct scenario *scenario, enum scenario_fault_kind kind)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];

        if (fault->kind == kind && fault->when.repeats && !scenario_has_fixed_interval(fault)) {
            return true;
        }
    }
    return kind == FAULT_CRASH && scenario->trace.outages.count + scenario->trace.all.count > 0;
}

struct scenario_fault *scn_add_fault(struct scenario *scenario, enum scenario_fault_kind kind)
{
    struct scenario_fault *fault = ARRAY_APPEND(scenario->faults, scenario->fault_count);

    *fault =
        (struct scenario_fault){.kind = kind,
                                .when = {.at = SIM_NEVER, .node = CAU_NO_NODE, .repeats = true},
                                .coordinator = CAU_NO_NODE,
                                .part = CAU_TURN_WHOLE,
                                .repair = {.law = LAW_FIXED, .a = SIM_NEVER},
                                .lasts = {.law = LAW_FIXED, .a = SIM_NEVER}};
    return fault;
}

static struct scenario_fault *add_outage(struct scenario *scenario, enum scenario_fault_kind kind,
                                         const struct outage *outage)
{
    struct scenario_fault *fault = scn_add_fault(scenario, kind);
    bool repaired = scenario_fault_traits[kind] & UNTIL_REPAIR;

    fault->when.every = (struct scenario_dist){.law = LAW_EXPONENTIAL, .a = outage->mean_interval};
    *(repaired ? &fault->repair : &fault->lasts) =
        (struct scenario_dist){.law = LAW_LOGNORMAL, .a = outage->median_length, .shape = 1};
    return fault;
}

static void describe_outage(struct cau_text *text, const char *what, const struct outage *outage)
{
    char interval[CAU_UNIT_MAX], length[CAU_UNIT_MAX];

    cau_text_printf(text, ", %s once in %s on average for about %s", what,
                    cau_duration_write(outage->mean_interval, interval),
                    cau_duration_write(outage->median_length, length));
}

/* Spreads the probability over the updates, so that it holds for the node with the most. */
static void assume_installs(struct scenario *scenario, double probability, struct cau_text *text)
{
    CAU_OWNED uint32_t *own = xcalloc(scenario->node_count, sizeof *own);
    uint32_t common = 0, most = 0;
    bool known = false;

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        const struct scenario_update *update = &scenario->updates[i];

        known |= update->failure > 0;
        common += update->node_count == 0;
        for (uint32_t k = 0; k < update->node_count; k++) {
            uint32_t count = ++own[update->nodes[k]];

            most = count > most ? count : most;
        }
    }
    if (known || common + most == 0) {
        return;
    }
    /* Rounded, so that a written scenario does not depend on the last bit of pow(). */
    double each = round((1 - pow(1 - probability, 1.0 / (common + most))) * 1e12) / 1e12;

    for (uint32_t i = 0; i < scenario->update_count; i++) {
        scenario->updates[i].failure = each;
    }
    cau_text_printf(text, ", %g %% of installations fail", 100 * probability);
}

static void add_all_nodes(const struct scenario *scenario, struct scenario_fault *fault)
{
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        *ARRAY_APPEND(fault->nodes, fault->node_count) = i;
    }
}

/* Most crashes are kernel panics and the like, after which a management board still works. That
 * matters only where fencing depends on such a board. */
static void assume_crashes(struct scenario *scenario, const struct outage *crash,
                           struct cau_text *text)
{
    struct outage power_loss = *crash, hang = *crash;

    describe_outage(text, "each node crashes", crash);
    if (scenario_has_fence_needs(scenario, FENCE_NEEDS_NODE_POWER)) {
        power_loss.mean_interval = crash->mean_interval * 10;
        hang.mean_interval = power_loss.mean_interval / 9;
        add_all_nodes(scenario, add_outage(scenario, FAULT_HANG, &hang));
        cau_text_say(text, " (one crash in ten is a loss of power, the others are hangs)");
    }
    add_all_nodes(scenario, add_outage(scenario, FAULT_CRASH, &power_loss));
}

static void assume_failed_monitors(struct scenario *scenario, sim_nsec mean, struct cau_text *text)
{
    struct scenario_fault *fault = scn_add_fault(scenario, FAULT_FAILED_MONITOR);
    char interval[CAU_UNIT_MAX];

    fault->when.every = (struct scenario_dist){.law = LAW_EXPONENTIAL, .a = mean};
    add_all_nodes(scenario, fault);
    cau_text_printf(text, ", a monitor fails on each node once in %s on average",
                    cau_duration_write(mean, interval));
}

/* Two sites have only one link between them. */
static void assume_partitions(struct scenario *scenario, const struct outage *outage)
{
    for (uint32_t site = scenario->site_count == 2; site < scenario->site_count; site++) {
        struct scenario_fault *fault = add_outage(scenario, FAULT_PARTITION, outage);

        *ARRAY_APPEND(fault->sites, fault->site_count) = site;
    }
}

static void assume_bad_updates(struct scenario *scenario, double probability, struct cau_text *text)
{
    static const double percent[BAD_KINDS] = {
        [BAD_FAILS] = 50, [BAD_BREAKS] = 25, [BAD_KILLS] = 15, [BAD_CRASHES] = 10};
    struct scenario_bad_updates *bad = &scenario->bad_updates;

    if (bad->given || !scenario_has_bad_kind(scenario, BAD_FAILS)) {
        return;
    }
    bad->crash_delay = scenario_crash_delay(scenario);
    bad->some_nodes = 0.25;
    bad->given = true;
    for (enum scenario_bad_kind kind = 0; kind < BAD_KINDS; kind++) {
        if (scenario_has_bad_kind(scenario, kind)) {
            bad->rates[kind] = round(probability * percent[kind] * 1e4) / 1e6;
        }
    }
    cau_text_printf(text, ", %g %% of runs have a bad update", 100 * scenario_bad_rate(scenario));
}

/* Appends ", ..." to `text` for each rate that it adds. */
static void add_rates(struct scenario *scenario, const struct rates *rates, struct cau_text *text)
{
    if (!has_rate(scenario, FAULT_NO_RETURN)) {
        struct scenario_when *when = &scn_add_fault(scenario, FAULT_NO_RETURN)->when;

        when->per = PER_RESTART;
        when->probability = rates->no_return;
        cau_text_printf(text, ", %g %% of restarts do not come back", 100 * rates->no_return);
    }
    assume_installs(scenario, rates->install_failure, text);
    assume_bad_updates(scenario, rates->bad_update, text);
    if (!has_rate(scenario, FAULT_CRASH)) {
        assume_crashes(scenario, &rates->crash, text);
    }
    if (scenario->quorum.device != CAU_QUORUM_DEVICE_NONE &&
        !has_rate(scenario, FAULT_WITNESS_LOST)) {
        add_outage(scenario, FAULT_WITNESS_LOST, &rates->witness);
        describe_outage(text, "the witness is unreachable", &rates->witness);
    }
    if (scenario->site_count > 1 && !has_rate(scenario, FAULT_PARTITION)) {
        assume_partitions(scenario, &rates->site);
        describe_outage(
            text, scenario->site_count == 2 ? "the site link is down" : "each site is cut off",
            &rates->site);
    }
    if (scenario->role_count > 0 && !has_rate(scenario, FAULT_FAILED_MONITOR)) {
        assume_failed_monitors(scenario, rates->monitor_interval, text);
    }
}

void scn_assume(struct scn_reader *reader, const struct scn_at *at)
{
    struct scenario *scenario = reader->scenario;
    const struct rates *rates = examples, *end = examples + ARRAY_SIZE(examples);

    while (rates < end && strcmp(rates->name, reader->over.assume) != 0) {
        rates++;
    }
    if (rates == end) {
        scn_fail_key(reader, at, "--assume", "must be one of " SCENARIO_ASSUMPTIONS ", is \"%s\"",
                     reader->over.assume);
        return;
    }
    CAU_TEXT(added);
    add_rates(scenario, rates, &added);
    if (added.size > 0) {
        CAU_OWNED char *earlier = scenario->assumed;
        CAU_OWNED char *summary = xasprintf("%s%s%s rates, not measured on this cluster", earlier,
                                            *earlier ? "; " : "", rates->name);

        scenario->assumed = xasprintf("%s:%s", summary, added.data + 1);
        scenario->assumed_summary_size = strlen(summary);
    } else if (reader->over.command) {
        cau_say(reader->over.command,
                "note: --assume %s changes nothing: the scenario already has all these rates",
                rates->name);
    }
}

char *scenario_assumptions(const struct scenario *scenario)
{
    if (!scenario->assumed || !*scenario->assumed) {
        return NULL;
    }
    char *line = xstrdup(scenario->assumed);

    for (char *c = line; *c; c++) { /* it may come from a file */
        *c = (unsigned char)*c < ' ' || *c == 0x7f ? ' ' : *c;
    }
    return line;
}

/* ---- scaling ---- */

static void scale(double *probability, double factor)
{
    *probability = fmin(1, *probability * factor);
}

static sim_nsec shorten(sim_nsec time, double factor)
{
    return (sim_nsec)fmin((double)time / factor, (double)NS_MAX);
}

void scenario_scale_rates(struct scenario *scenario, double factor)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        struct scenario_when *when = &scenario->faults[i].when;

        scale(&when->probability, factor);
        when->every.a = shorten(when->every.a, factor);
        when->every.b = shorten(when->every.b, factor);
    }
    for (uint32_t i = 0; i < scenario->update_count; i++) {
        scale(&scenario->updates[i].failure, factor);
        scale(&scenario->updates[i].stage_failure, factor);
    }
    double sum = scenario_bad_rate(scenario);

    for (enum scenario_bad_kind kind = 0; sum > 0 && kind < BAD_KINDS; kind++) {
        scale(&scenario->bad_updates.rates[kind], fmin(factor, 1 / sum));
    }
}
