/* See cluster.h. A scenario is written as JSON from tables of keys, and drawn again if the reader
 * refuses it, so the tables need not know which keys go together. */
#include "tests/swarm/cluster.h"

#include "core/util/process.h"
#include "scenarios/format/plan.h"
#include "tests/swarm/draft/draft.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define TRIES_MAX 1000

static const struct theme themes[] = {
    {.node = {{25, "unfit", "true"}, {25, "firewall", "'closed'"}, {15, "access", "'admin'"}},
     .policy = {{70, "skip_update_checks", "true"},
                {70, "enable_firewall_rules", "true"},
                {70, "credential", "'admin'"},
                {85, "force_self_update", "true"},
                {50, "configuration_name", "'confined'"}},
     .coordinator = {{50, "plugins_outdated", "true"}}},
    {.two_plugins = true,
     .plugin = {{40, "scan_failure", "0.3"}},
     .update = {{30, "failures", "1"}},
     .policy = {{60, "stop_on_plugin_failure", "true"}, {50, "separate_reboots", "true"}}},
    {.upgrade = true,
     .policy = {{90, "os_rolling_upgrade", "true,'update_cluster_functional_level':true"}}},
    {.policy = {{100, "max_parallel_nodes", "+"}, {80, "gate", GATES}}},
    {.policy = {{100, "gate", "['healthy']"}, {100, "recover_limit", "0"}}},
};
static const struct theme no_theme;

static char *draft(struct draft *d, uint64_t number)
{
    char *text = NULL;
    size_t size;
    d->file = open_memstream(&text, &size);
    if (d->file == NULL) {
        abort();
    }
    d->sites = between(&d->dice, 1, d->nodes < 3 ? d->nodes : 3);
    d->plugins = d->theme->two_plugins ? 2 : between(&d->dice, 1, 2);
    d->density = 50 * between(&d->dice, 1, 3);
    d->services = d->patroni || (d->nodes > 1 && chance(&d->dice, 45));
    d->elects_late = d->services && !d->patroni && chance(&d->dice, 20);
    fprintf(d->file, "{\"caucus\":1,\"name\":\"swarm\",\"seed\":%u", (unsigned)(number % 1000000));
    put_cluster(d);
    (d->patroni ? put_patroni_roles : put_roles)(d);
    put_updates(d);
    put_scripts(d);
    put_policy(d);
    put_coordinators(d);
    if (d->services && !d->patroni && chance(&d->dice, 5)) {
        put(d, ",'fail_counts':[{'services':['r1'],'nodes':['@'],'count':<1-4>,'age':'<1-14>h'}]");
    }
    put(d, "}");
    fclose(d->file);
    return text;
}

static bool can_run(const struct scenario *scenario, char **reterr_why)
{
    struct scenario_plan plan;
    if (scenario_plan_init_quiet(&plan, scenario, 0, 0, reterr_why) < 0) {
        return false;
    }
    scenario_plan_done(&plan);
    return true;
}

static struct scenario *capture_ordinary(uint64_t number, char **ret_text)
{
    char argument[24], *why = NULL;
    snprintf(argument, sizeof argument, "%" PRIu64, number);
    const char *const argv[] = {"tests/swarm/ordinary.py", argument, NULL};
    struct scenario *scenario = NULL;
    if (process_capture(&(struct process){.argv = argv}, 1 << 24, ret_text) == 0) {
        scenario = scenario_read(*ret_text, strlen(*ret_text), NULL, &why);
    }
    if (scenario == NULL) {
        fprintf(stderr, "%s %s: %s\n", argv[0], argument, why != NULL ? why : "it has failed");
        exit(2);
    }
    return scenario;
}

struct scenario *swarm_cluster_with_text(uint64_t number, char **ret_text)
{
    if (number >= SWARM_FIRST_ORDINARY) {
        return capture_ordinary(number - SWARM_FIRST_ORDINARY, ret_text);
    }
    static const char *const failure_keys[] = {
        "\"migration_threshold\":1,", "\"migration_threshold\":2,", "\"failure_timeout\":\"3m\",",
        "\"migration_threshold\":1,\"failure_timeout\":\"20m\",", ""};
    static const unsigned sizes[] = {1, 2, 2, 2, 3, 3, 3, 3, 4, 4, 5, 5, 6, 7, SWARM_NODES_MAX};
    struct draft d = {.dice = {.state = number * 0xD1342543DE82EF95u + 1}};
    char *why = NULL;
    d.nodes = sizes[roll(&d.dice) % (sizeof sizes / sizeof sizes[0])];
    d.patroni = number >= SWARM_FIRST_PATRONI;
    if (d.patroni && d.nodes < 3) { /* with two members of etcd, no node can be restarted */
        d.nodes = d.nodes == 1 ? 2 : 3;
    }
    d.tolerant = d.nodes >= 7 && chance(&d.dice, 30);
    d.unstable = number % 5 == 3;
    d.failure_keys = failure_keys[number % 11 < 4 && !d.patroni ? number % 11 : 4];
    d.takeover = number % 7 == 1;
    d.nights = number % 8 == 7;
    d.rolls_back = number % 16 == 15 || number % 24 == 4;
    d.theme = !d.tolerant && chance(&d.dice, 25)
                  ? &themes[roll(&d.dice) % (sizeof themes / sizeof themes[0])]
                  : &no_theme;
    d.theme = d.patroni && d.theme->upgrade ? &no_theme : d.theme;
    for (unsigned tries = 0; tries < TRIES_MAX; tries++) {
        free(why);
        char *text = add_failure_keys(&d, draft(&d, number));
        text = d.patroni ? text : add_detection(add_recovery_keys(number, text));
        struct scenario *scenario = scenario_read(text, strlen(text), NULL, &why);
        remove_earlier_run(&d);
        if (scenario != NULL && can_run(scenario, &why)) {
            *ret_text = text;
            return scenario;
        }
        free(text);
        scenario_free(scenario);
    }
    fprintf(stderr, "cluster %llu: every draft is refused: %s\n", (unsigned long long)number, why);
    abort();
}

struct scenario *swarm_cluster(uint64_t number)
{
    char *text;
    struct scenario *scenario = swarm_cluster_with_text(number, &text);
    free(text);
    return scenario;
}
