/* See event_log.h. One table gives each event its word and its sentence. */
#include "sim/run/event_log.h"

#include "core/driver/words.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "core/util/pages.h"

#include <stdlib.h>

enum { /* is the kind of fault about sites? */
#define FAULT(kind, word, whom, ...) SITES_##kind = (HITS_##whom & (HITS_SIDE | HITS_PAIR)) != 0,
#include "scenarios/format/faults.def"
};

static const struct {
    const char *event, *text;
    bool sites;
} words[SIM_EVENTS] = {
#define BEGINS(kind, event, number, word, text, ...) [SIM_##event] = {word, text, SITES_##kind},
#include "scenarios/format/faults.def"
    [SIM_REPAIRED] = {"repaired", "switched on again by an operator"},
    [SIM_FENCED] = {"fenced", "powered off by the cluster"},
    [SIM_FENCING_FAILED] = {"fencing_failed", "its fence device does not answer"},
    [SIM_FENCING_CONFIRMED] = {"fencing_confirmed", "an operator confirms that it is off"},
    [SIM_ROLE_BLOCKED] = {"role_blocked", "a failed role stays here until a cleanup"},
    [SIM_POWERED_OFF] = {"power_off", "the shutdown is complete"},
    [SIM_BOOTING] = {"boot", "it is booting"},
    [SIM_LEVEL_RAISED] = {"level_raised", "the cluster uses the features of its new software"},
    [SIM_DEAD] = {"dead", "an update has made it unable to boot"},
    [SIM_UP] = {"up", "it has booted and answers"},
    [SIM_STARTED_UP] = {"started_up", "its start-up units are up"},
    [SIM_QUORUM_LOST] = {"quorum_lost", "no partition is quorate"},
    [SIM_QUORUM_BACK] = {"quorum_back", "a partition is quorate again"},
    [SIM_PLACEMENT_GUESSED] = {"placement_guessed",
                               "nobody has asked Pacemaker where roles go now"},
    [SIM_ROLE_STARTED] = {"role_started", "it runs here"},
    [SIM_ROLE_STOPPED] = {"role_stopped", "it no longer runs here"},
    [SIM_CLEANED_UP] = {"cleaned_up", "its failures were cleaned up"},
    [SIM_FAILURES_EXPIRED] = {"failures_expired", "the failure timeout has cleared a fail count"},
    [SIM_MIGRATION_FAILED] = {"migration_failed", "the live migration of a role failed here"},
    [SIM_START_FAILED] = {"start_failed", "a role failed to start here"},
    [SIM_STACK_STOPPED] = {"stack_stopped", "the run has stopped its Pacemaker and Corosync"},
    [SIM_STACK_STARTED] = {"stack_started", "its Corosync and Pacemaker run again"},
    [SIM_SUSPENDED] = {"suspended", "the run has put it on standby"},
    [SIM_DRAINED] = {"drained", "all roles have left it"},
    [SIM_RESUMED] = {"resumed", "the run has ended its standby"},
    [SIM_RESTARTING] = {"restart", "a restart begins"},
    [SIM_FEATURE_SET] = {"feature_set", "its cluster software has a new feature set"},
    [SIM_SHUT_OUT] = {"shut_out",
                      "its feature set is older than every member's, so it cannot join"},
    [SIM_COORDINATOR_STARTED] = {"coordinator_started", "started"},
    [SIM_COORDINATOR_ENDED] = {"coordinator_ended", "ended its run"},
};

void sim_event_log_done(struct sim_event_log *event_log)
{
    free(event_log->events);
    free(event_log->votes);
    sim_service_log_clear(&event_log->services);
    *event_log = (struct sim_event_log){0};
}

/* --- Keeping --- */

/* The block with room for one more element after `count`. */
static void *grown(void *block, size_t count, size_t *capacity, size_t size)
{
    if (count < *capacity) {
        return block;
    }
    *capacity = 2 * *capacity + 64;
    block = xrealloc(block, *capacity * size);
    cau_pages_ask(block, *capacity * size);
    return block;
}

static bool same(const struct sim_best *a, const struct sim_best *b)
{
    return a->expected == b->expected && a->total == b->total && a->needed == b->needed &&
           a->quorate == b->quorate && a->out == b->out;
}

void sim_event_log_look(struct sim_event_log *event_log, const struct sim_world *world)
{
    struct sim_event_log_votes now = {.at = sim_world_now(world)};
    size_t count = event_log->vote_count;

    sim_world_best(world, &now.best);
    if (count > 0 && same(&now.best, &event_log->votes[count - 1].best)) {
        return;
    }
    event_log->votes = grown(event_log->votes, count, &event_log->vote_capacity, sizeof now);
    event_log->votes[event_log->vote_count++] = now;
}

void sim_event_log_add(struct sim_event_log *event_log, const struct sim_world *world,
                       const struct sim_event *what)
{
    if (what->kind == SIM_SERVICE_CHANGED) {
        sim_service_log_add(&event_log->services, world, (uint32_t)what->value);
        return;
    }
    if (what->kind == SIM_QUORUM_LOST) {
        sim_service_log_add_all(&event_log->services, world);
    }
    if (words[what->kind].event != NULL) {
        event_log->events =
            grown(event_log->events, event_log->count, &event_log->capacity, sizeof *what);
        event_log->events[event_log->count++] = *what;
    }
    sim_event_log_look(event_log, world);
}

/* --- Telling --- */

/* Writes the text, and clears it for the next line. */
static int put(struct cau_sink *sink, struct cau_text *text)
{
    int rc = sink->write(sink, text->data, text->size);

    cau_text_clear(text);
    return rc;
}

static void say_seconds(struct cau_text *text, sim_nsec at)
{
    char part[9];

    cau_text_int(text, at / 1000000000);
    for (size_t i = sizeof part; i-- > 0; at /= 10) {
        part[i] = (char)('0' + at % 10);
    }
    cau_text_say(text, ".");
    cau_text_add(text, part, sizeof part);
}

static void say_count(struct cau_text *text, int64_t count)
{
    cau_text_say(text, ",");
    cau_text_int(text, count);
}

static void say_votes(struct cau_text *text, const struct sim_event_log_votes *votes)
{
    const struct sim_best *best = &votes->best;

    say_seconds(text, votes->at);
    say_count(text, best->expected);
    say_count(text, best->total);
    say_count(text, best->needed);
    say_count(text, best->quorate);
    say_count(text, best->out);
    say_count(text, (int64_t)best->total - (int64_t)best->needed);
    cau_text_say(text, "\n");
}

int sim_event_log_votes(const struct sim_event_log *event_log, struct cau_sink *sink)
{
    CAU_TEXT(text);

    cau_text_say(&text, "time_s,expected,total,needed,quorate,out,margin\n");
    int rc = put(sink, &text);
    for (size_t i = 0; rc == 0 && i < event_log->vote_count; i++) {
        say_votes(&text, &event_log->votes[i]);
        rc = put(sink, &text);
    }
    return rc;
}

static bool has_role(uint8_t kind)
{
    return kind == SIM_ROLE_STARTED || kind == SIM_ROLE_STOPPED || kind == SIM_START_FAILED ||
           sim_event_is_counted_failure(kind) || kind == SIM_MIGRATION_FAILED ||
           kind == SIM_STOP_FAILED || kind == SIM_START_FAULT || kind == SIM_ROLE_BLOCKED;
}

static void put_services(struct json_writer *json, const struct scenario *s,
                         const struct sim_event *what)
{
    bool of_fault = what->kind == SIM_BANNED || what->kind == SIM_UNBANNED ||
                    what->kind == SIM_RESOURCE_ADDED || what->kind == SIM_RESOURCE_DELETED;

    if (!of_fault && what->kind != SIM_FAILURES_EXPIRED) {
        return;
    }
    const uint32_t *list = of_fault ? s->faults[what->value].services : &what->value;
    uint32_t count = of_fault ? s->faults[what->value].service_count : 1;

    json_begin_array(json, "Services");
    for (uint32_t i = 0; i < count; i++) {
        json_put_string(json, NULL, s->services[list[i]].name);
    }
    json_end(json);
}

static void say_event(struct cau_text *text, const struct scenario *s, const struct sim_event *what)
{
    cau_msec at = s->start_ms + what->at / 1000000 + (what->at % 1000000 != 0);
    char time[32];
    struct json_writer json = {.out = text, .layout = JSON_COMPACT};

    json_begin_object(&json, NULL);
    json_put_string(&json, "Timestamp", cau_word_time(at, time));
    json_put_string(&json, "Event", words[what->kind].event);
    if (words[what->kind].sites) {
        const struct scenario_fault *fault = &s->faults[what->value];
        json_begin_array(&json, "Sites");
        for (uint32_t i = 0; i < fault->site_count; i++) {
            json_put_string(&json, NULL, s->sites[fault->sites[i]].name);
        }
        json_end(&json);
    }
    if (what->coordinator != CAU_NO_NODE) {
        json_put_string(&json, "Coordinator", s->coordinators[what->coordinator].name);
    }
    if (what->node != CAU_NO_NODE) {
        json_put_string(&json, "Node", s->nodes[what->node].name);
    }
    if (has_role(what->kind)) {
        json_put_string(&json, "Role", s->roles[what->value].name);
    }
    put_services(&json, s, what);
    json_put_string(&json, "Text", words[what->kind].text);
    json_end(&json);
    cau_text_say(text, "\n");
}

int sim_event_log_world(const struct sim_event_log *event_log, struct cau_sink *sink)
{
    CAU_TEXT(text);
    int rc = 0;

    for (size_t i = 0; rc == 0 && i < event_log->count; i++) {
        say_event(&text, event_log->scenario, &event_log->events[i]);
        rc = put(sink, &text);
    }
    return rc;
}
