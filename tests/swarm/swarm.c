/* See swarm.h. */
#include "tests/swarm/swarm.h"

#include "sim/checker/checker.h"
#include "tests/swarm/follow_up.h"
#include "tests/swarm/last_screen.h"
#include "tests/swarm/no_harm.h"
#include "tests/swarm/parallel.h"
#include "tests/swarm/single_faults.h"

#include <ctype.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

/* Longer than all the waits of a drawn policy together. */
#define HORIZON      (INT64_C(4) * 86400 * 1000000000)
#define HEARTBEAT    (INT64_C(60) * 1000000000) /* a lock write after so long a silence is one */
#define CPU_SECONDS  60                         /* of one run: it is in an endless loop */
#define SCREEN_EVERY 16u                        /* runs; a screen costs more than its run */

/* What parent and child share. */
struct cursor {
    uint64_t cluster;
    uint32_t run;
    struct moments plain, latest; /* of run 0, and of the run before */
    struct swarm_result result;
    char finding[SWARM_FINDING_MAX];
};

struct listener {
    const struct sim_watch *checker;
    struct moments *moments;
    const struct scenario *scenario;
    struct follow_up *follow_up; /* the checker does not see its runs */
    bool follows_up, handed_over;
    struct screen_judge *screen; /* or NULL */
    struct harm_log harms;
};

static void note_moment(struct moments *moments, sim_nsec at, uint32_t node)
{
    struct moment *last = &moments->list[moments->count - 1];
    if (at > HORIZON / 2) {
        return; /* a successor that starts beyond the horizon would look like a run without end */
    }
    if (at > last->at && moments->count < SWARM_MOMENTS_MAX) {
        moments->list[moments->count++] = (struct moment){at, node};
    } else if (last->node == CAU_NO_NODE) {
        last->node = node;
    }
}

static void on_event(void *ctx, const struct sim_world *world, const struct sim_event *what)
{
    struct listener *l = ctx;
    bool lock = what->kind == SIM_LOCK_CHANGED ||
                (what->kind == SIM_ACCEPTED && what->code == CAU_ACT_LOCK_WRITE);
    l->follow_up->halt |= what->kind == SIM_COORDINATOR_ENDED || what->kind == SIM_COORDINATOR_DIED;
    if (l->follow_up->begun) {
        return;
    }
    if (!lock || what->at - l->moments->list[l->moments->count - 1].at < HEARTBEAT) {
        if (what->kind == SIM_ACCEPTED && !lock) { /* a fault can cross an order on its way */
            note_moment(l->moments, what->sent_at, what->node);
        }
        note_moment(l->moments, what->at, what->node);
    }
    if (l->screen != NULL) {
        screen_judge_event(l->screen, world, what);
    }
    harm_log_event(&l->harms, world, what);
    l->checker->event(l->checker->ctx, world, what);
}

static void on_operation(void *ctx, const struct sim_world *world, const struct sim_operation *op)
{
    const struct listener *l = ctx;
    if (!l->follow_up->begun) {
        l->checker->operation(l->checker->ctx, world, op);
    }
}

static void on_record(void *ctx, uint32_t coordinator, const struct cau_record *record)
{
    struct listener *l = ctx;
    if (l->follow_up->begun) {
        follow_up_record(l->follow_up, record);
        return;
    }
    sim_nsec skew = l->scenario->coordinators[coordinator].clock_skew;
    note_moment(l->moments, (record->at - l->scenario->start_ms) * 1000000 - skew, record->node);
    l->handed_over |= record->why == CAU_WHY_HAND_OVER;
    if (l->screen != NULL) {
        screen_judge_record(l->screen, coordinator, record);
    }
    l->checker->record(l->checker->ctx, coordinator, record);
}

static void count(struct swarm_result *result, const struct scenario *scenario,
                  const struct sim_world *world)
{
    uint32_t fault = 0;
    for (uint32_t i = 0; i < result->last.count; i++) {
        const struct placed *p = &result->last.list[i];
        bool happened =
            p->kind >= SCENARIO_FAULT_KINDS || sim_world_fault_count(world, fault++) > 0;
        result->faults[p->kind] += happened;
        result->successors[p->successor] += happened && p->kind == FAULT_COORDINATOR_DEATH;
    }
    result->sizes[scenario->node_count <= SWARM_NODES_MAX ? scenario->node_count : 0]++;
}

static uint32_t role_node;

static int init_role(void *state, const struct cau_plan *given, const void *settings,
                     const char **reterr_why)
{
    struct cau_plan plan = *given;
    struct cau_plan_node nodes[SWARM_NODES_MAX];
    plan.nodes = memcpy(nodes, given->nodes, given->node_count * sizeof *nodes);
    nodes[role_node].coordinates = true;
    return cau_decider_core.init(state, &plan, settings, reterr_why);
}

/* A rest without an end would lift the limit on simulated time. */
static void role_status(const void *state, struct cau_status_run *ret)
{
    cau_decider_core.status(state, ret);
    ret->rests_until = ret->rests_until == CAU_NEVER ? 0 : ret->rests_until;
}

/* A real coordinator exits once it has handed over. Here a fault ends it, but another coordinator's
 * rest may have triggered that fault already. */
static bool only_role_is_left(const struct sim_outcome *outcome)
{
    for (uint32_t i = 1; i < outcome->coordinator_count; i++) {
        if (!outcome->coordinators[i].ended && !outcome->coordinators[i].died) {
            return false;
        }
    }
    const struct cau_status_run *role = &outcome->coordinators[0].status;
    return role->state == CAU_RUN_RESTING && role->rests_for == CAU_WHY_HAND_OVER;
}

/* Appends a finding about harm, so that one before it does not hide it. */
static void add_harm(char finding[SWARM_FINDING_MAX], const char *harm)
{
    size_t used = strlen(finding);
    if (harm[0] != '\0' && strstr(finding, harm) == NULL) {
        snprintf(finding + used, SWARM_FINDING_MAX - used, "%s%s", used > 0 ? "; " : "", harm);
    }
}

void swarm_describe(const struct sim_checker *checker, char ret[SWARM_FINDING_MAX])
{
    const char *rules = sim_checker_harm_rules(checker);
    const char *later_rules = rules[0] != '\0' ? strchr(rules + 1, ' ') : NULL;
    snprintf(ret, SWARM_FINDING_MAX, "%.200s", sim_checker_first(checker));
    if (!sim_checker_names_harm(ret)) {
        add_harm(ret, sim_checker_first_harm(checker));
    }
    add_harm(ret, later_rules != NULL ? later_rules + 1 : "");
}

/* Runs a simulation to its end, and then its follow-up. */
static void judge(struct cursor *cursor, struct sim_play *simulation, struct sim_checker *checker,
                  const struct listener *listener)
{
    const struct scenario *scenario = listener->scenario;
    sim_checker_judge_results(checker, sim_play_world(simulation));
    follow_up_play(listener->follow_up, simulation);

    struct sim_outcome outcome = sim_play_so_far(simulation);
    outcome.coordinator_count = scenario->coordinator_count;
    outcome.did_not_end &= !only_role_is_left(&outcome);
    sim_checker_end(checker, &outcome);
    swarm_describe(checker, cursor->finding);
    if (cursor->finding[0] == '\0' && listener->screen != NULL) {
        screen_judge_read(listener->screen, &outcome, cursor->finding, sizeof cursor->finding);
    }
    free(outcome.coordinators);
    cursor->result.hand_overs += listener->handed_over;
    cursor->result.two_alive += sim_checker_saw_two(checker);
    count(&cursor->result, scenario, sim_play_world(simulation));

    struct sim_checker_counts counts = *sim_checker_counts(checker);
    if (cursor->finding[0] == '\0' && listener->follows_up) {
        counts.judged[RULE_L9] +=
            follow_up_run(listener->follow_up, simulation, cursor->finding, sizeof cursor->finding);
        counts.used[EXEMPT_UPGRADE_BY_HAND] += listener->follow_up->upgraded_by_hand;
    }
    counts_add(&cursor->result.counts, &counts);
    promises_note_run(&cursor->result.options, scenario, &counts);
}

/* Leaves its moments in cursor->latest, and what it broke in cursor->finding. */
static void play(struct cursor *cursor, const struct scenario *scenario, enum engine_id engine,
                 const struct cau_decider_ops *decider, bool follows_up)
{
    struct cau_decider_ops role = cau_decider_core;
    const struct cau_decider_ops *deciders[SWARM_COORDINATORS_MAX + FOLLOW_UP_RUNS] = {NULL};
    role.init = init_role;
    role.status = role_status;
    role_node = scenario->coordinators[0].node;
    if (decider == NULL && role_node != CAU_NO_NODE &&
        strcmp(scenario->coordinators[0].name, SWARM_ROLE) == 0) {
        deciders[0] = &role;
    }
    struct sim_checker *checker = sim_checker_new(scenario);
    struct follow_up follow_up;
    follow_up_init(&follow_up, scenario);
    struct screen_judge screen = {0};
    bool reads_screen =
        decider == NULL && follow_up.fits && (cursor->cluster + cursor->run) % SCREEN_EVERY == 0;
    struct listener listener = {.checker = sim_checker_watch(checker),
                                .moments = &cursor->latest,
                                .scenario = scenario,
                                .follow_up = &follow_up,
                                .follows_up = follows_up,
                                .screen = reads_screen ? &screen : NULL};
    const struct sim_watch watch = {.ctx = &listener,
                                    .event = on_event,
                                    .record = on_record,
                                    .halt = listener.follows_up ? &follow_up.halt : NULL,
                                    .operation = on_operation};
    const struct sim_run_options options = {.scenario = &follow_up.scenario,
                                            .seed = scenario->seed,
                                            .engine = engine,
                                            .decider = decider,
                                            .deciders = deciders,
                                            .watch = &watch,
                                            .limit = HORIZON,
                                            .quiet = !reads_screen};
    char *why = NULL;
    cursor->latest.count = 1;
    cursor->latest.list[0] = (struct moment){0, CAU_NO_NODE};
    setitimer(ITIMER_VIRTUAL, &(struct itimerval){.it_value.tv_sec = CPU_SECONDS}, NULL);
    struct sim_play *simulation = sim_play_begin(&options, &why);
    if (simulation == NULL) {
        snprintf(cursor->finding, sizeof cursor->finding, "it does not start: %s", why);
        free(why);
    } else {
        judge(cursor, simulation, checker, &listener);
        sim_play_end(simulation, NULL);
    }
    if (engine == ENGINE_HEAP) {
        char harm[SWARM_FINDING_MAX / 2] = "";
        follow_up_init(&follow_up, scenario); /* undoes the follow-up's repairs */
        cursor->result.counts.judged[RULE_S93] +=
            no_harm_check(&listener.harms, &options, harm, sizeof harm);
        add_harm(cursor->finding, harm);
    }
    sim_history_clear(&screen.history);
    sim_checker_free(checker);
}

/* Compares serial and parallel runs of a scenario that has no faults, and has broken no rule. */
static void compare_parallel(struct cursor *cursor, const struct scenario *scenario,
                             const struct cau_decider_ops *decider)
{
    if (cursor->finding[0] == '\0' && scenario->fault_count == 0) {
        cursor->result.counts.judged[RULE_L10] +=
            parallel_check(scenario, decider, cursor->finding, sizeof cursor->finding);
    }
}

/* Places the faults of the current run. Returns false if a file's cluster has no further one. */
static bool place_faults(struct cursor *cursor, const struct swarm *swarm,
                         const struct scenario *cluster)
{
    struct placement *placement = &cursor->result.last;
    if (cursor->run == 0) {
        placement->count = 0;
        return true;
    }
    if (swarm->path != NULL) {
        return single_fault_find(cluster, &cursor->plain, cursor->run - 1, placement);
    }
    struct dice dice = {.state = cursor->cluster * 0x9FB21C651E98DF25u + cursor->run};
    dice.state = roll(&dice);
    placement->count = (cursor->run - 1) % SWARM_FAULTS_MAX;
    placement_add(placement, cluster, placement->count == 0 ? &cursor->plain : &cursor->latest,
                  &dice);
    return true;
}

static struct scenario *load_cluster(const char *path, uint64_t number)
{
    return path != NULL ? single_fault_read_cluster(path) : swarm_cluster(number);
}

static void play_seed(struct cursor *cursor, const struct swarm *swarm,
                      const struct scenario *cluster)
{
    struct disturbed disturbed;
    placement_apply(&cursor->result.last, cluster, &disturbed);
    /* Only the heap engine can continue a simulation that has ended. */
    bool follows_up = !swarm->skips_follow_up && swarm->engine == ENGINE_HEAP;
    play(cursor, &disturbed.scenario, swarm->engine, swarm->decider, follows_up);
    if (follows_up && cursor->run == 0) {
        compare_parallel(cursor, cluster, swarm->decider);
    }
}

static void advance(struct cursor *cursor, const struct swarm *swarm)
{
    cursor->result.runs++;
    if (cursor->run++ == 0) {
        cursor->plain = cursor->latest;
        cursor->run +=
            swarm->first_run > 0 ? (swarm->first_run - 1) / SWARM_FAULTS_MAX * SWARM_FAULTS_MAX : 0;
    }
    if (cursor->run >= swarm->runs) {
        cursor->run = 0;
        cursor->cluster++;
    }
}

struct job {
    const struct swarm *swarm;
    const struct scenario *cluster;
};

/* The child: until the cluster's last run, or a finding. SimGrid can make only one run in a
 * process.
 */
static void work(struct cursor *cursor, const void *arg)
{
    const struct job *job = arg;
    do {
        if (!place_faults(cursor, job->swarm, job->cluster)) {
            cursor->cluster++;
            return;
        }
        play_seed(cursor, job->swarm, job->cluster);
        if (cursor->finding[0] != '\0') {
            return;
        }
        advance(cursor, job->swarm);
    } while (cursor->run > 0 && job->swarm->engine == ENGINE_HEAP);
}

/* If the child dies, the finding is the last line that it wrote, such as an assertion's. */
static void in_child(struct cursor *cursor, void (*job)(struct cursor *, const void *),
                     const void *arg)
{
    FILE *errors = tmpfile();
    char line[SWARM_FINDING_MAX - 32] = "";
    int status;
    cursor->finding[0] = '\0';
    fflush(NULL);
    pid_t child = errors != NULL ? fork() : -1;
    if (child == 0) {
        dup2(fileno(errors), STDERR_FILENO);
        job(cursor, arg);
        _exit(0);
    }
    if (child < 0 || waitpid(child, &status, 0) != child) {
        perror("swarm: cannot run a child process");
        exit(2);
    }
    if (status != 0) {
        rewind(errors);
        while (fgets(line, sizeof line, errors) != NULL) {
        }
        snprintf(cursor->finding, sizeof cursor->finding, "wait status %d: %.*s", status,
                 (int)strcspn(line, "\n"), line);
    }
    fclose(errors);
}

static struct cursor *cursor_new(void)
{
    struct cursor *cursor =
        mmap(NULL, sizeof *cursor, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (cursor == MAP_FAILED) {
        abort();
    }
    cursor->latest.count = 1;
    return cursor;
}

void swarm_run(const struct swarm *swarm, struct swarm_result *ret)
{
    struct cursor *cursor = cursor_new();
    bool more = true;
    cursor->cluster = swarm->first;
    while (more && cursor->cluster - swarm->first < swarm->clusters) {
        const uint64_t number = cursor->cluster;
        struct scenario *cluster = load_cluster(swarm->path, number);
        while (more && cursor->cluster == number) {
            in_child(cursor, work, &(struct job){swarm, cluster});
            if (cursor->finding[0] != '\0') {
                cursor->result.broken++;
                more = swarm->found == NULL ||
                       swarm->found(swarm->ctx, number, cursor->run, cursor->finding);
                advance(cursor, swarm);
            }
        }
        scenario_free(cluster);
    }
    *ret = cursor->result;
    munmap(cursor, sizeof *cursor);
}

char *swarm_scenario(const char *path, uint64_t cluster, uint32_t run,
                     const struct cau_decider_ops *decider)
{
    const struct swarm swarm = {.first = cluster,
                                .clusters = 1,
                                .first_run = run,
                                .runs = run + 1,
                                .path = path,
                                .engine = ENGINE_HEAP,
                                .decider = decider};
    struct scenario *plain = load_cluster(path, cluster);
    struct swarm_result result;
    struct disturbed disturbed;
    swarm_run(&swarm, &result);
    placement_apply(&result.last, plain, &disturbed);
    char *text = scenario_write(&disturbed.scenario);
    scenario_free(plain);
    return text;
}

struct attempt {
    const char *text;
    const struct cau_decider_ops *decider;
};

static void try_one(struct cursor *cursor, const void *arg)
{
    const struct attempt *attempt = arg;
    char *why = NULL;
    struct scenario *scenario = scenario_read(attempt->text, strlen(attempt->text), NULL, &why);
    if (scenario != NULL) {
        play(cursor, scenario, ENGINE_HEAP, attempt->decider, true);
        compare_parallel(cursor, scenario, attempt->decider);
    } else {
        snprintf(cursor->finding, sizeof cursor->finding, "it cannot be read: %s", why);
    }
    scenario_free(scenario);
    free(why);
}

bool swarm_try(const char *text, const struct cau_decider_ops *decider, char ret[SWARM_FINDING_MAX])
{
    struct cursor *cursor = cursor_new();
    in_child(cursor, try_one, &(struct attempt){text, decider});
    memcpy(ret, cursor->finding, SWARM_FINDING_MAX);
    munmap(cursor, sizeof *cursor);
    return ret[0] != '\0';
}

static void play_file(struct cursor *cursor, const void *path)
{
    char *why = NULL;
    struct scenario *scenario = scenario_read_file(path, NULL, &why);
    if (scenario != NULL && scenario->coordinator_count <= SWARM_COORDINATORS_MAX) {
        play(cursor, scenario, ENGINE_HEAP, NULL, false); /* the repair knows only drawn defects */
    }
    scenario_free(scenario);
    free(why);
}

unsigned swarm_count_files(const char *pattern, struct sim_checker_counts *counts)
{
    struct cursor *cursor = cursor_new();
    glob_t files = {0};
    unsigned broken = 0;
    glob(pattern, 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        in_child(cursor, play_file, files.gl_pathv[i]);
        if (cursor->finding[0] != '\0') {
            printf("%s: %s\n", files.gl_pathv[i], cursor->finding);
            broken++;
        }
    }
    counts_add(counts, &cursor->result.counts);
    globfree(&files);
    munmap(cursor, sizeof *cursor);
    return broken;
}

bool swarm_same_kind(const char *a, const char *b)
{
    for (;; a++, b++) {
        while (isdigit((unsigned char)*a)) {
            a++;
        }
        while (isdigit((unsigned char)*b)) {
            b++;
        }
        if (*a != *b || *a == '\0') {
            return *a == *b;
        }
    }
}
