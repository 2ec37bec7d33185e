/* The lines of a forecast that are about services: downtime, restarts in place, the waits of the
 * service guard, and what a simulation cannot know. */
#include "core/driver/report/risks.h"
#include "core/services/agents.h"
#include "core/util/strv.h"
#include "sim/cmd/forecast/answer.h"
#include "sim/study/forecast_services.h"
#include "sim/world/services/hazards.h"

#include <inttypes.h>

#define SECOND       INT64_C(1000000000)
#define SERVICES_MAX 4u /* in a list; more are counted */
#define WAITS_MAX    2u
#define WAIT_LEAST   (5 * SECOND) /* a shorter one is not worth a line */

/* Appends the names between two texts, unless there are none. */
static void append_names(struct cau_text *text, const char *before, const struct strv *names,
                         const char *after)
{
    for (uint32_t i = 0; i < names->count && i < SERVICES_MAX; i++) {
        cau_text_printf(text, "%s%s", i == 0 ? before : ", ", names->list[i]);
    }
    if (names->count > SERVICES_MAX) {
        cau_text_printf(text, " and %" PRIu32 " more", names->count - SERVICES_MAX);
    }
    cau_text_say(text, names->count > 0 ? after : "");
}

/* ---- downtime ---- */

static sim_nsec upper_downtime(const struct forecast_service *service)
{
    return service->high > service->at_most ? service->high : service->at_most;
}

/* Of the services that are not `listed`, the one that may be down longest; or CAU_NO_NODE. */
static uint32_t longest_down(const struct scenario *scenario, const struct forecast *forecast,
                             const bool *listed)
{
    uint32_t best = CAU_NO_NODE;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        sim_nsec own = upper_downtime(&forecast->services[i]);
        sim_nsec other = best == CAU_NO_NODE ? 0 : upper_downtime(&forecast->services[best]);
        if (!listed[i] && own >= SECOND &&
            (own > other || (own == other && forecast_matters_more(scenario, i, best)))) {
            best = i;
        }
    }
    return best;
}

/* `before` precedes a downtime that is known. */
static void append_outage(struct cau_text *text, const char *before,
                          const struct forecast_service *service)
{
    char span[CAU_UNIT_MAX], low[CAU_UNIT_MAX];
    bool varies = service->high > service->low + service->low / 4 + 2 * SECOND;
    if (service->down == SIM_NEVER) {
        cau_text_say(text, "still down at the end");
    } else if (service->at_most == SIM_NEVER) {
        cau_text_say(text, "unknown");
    } else if (varies && service->at_most == service->down) {
        cau_text_printf(text, "%s%s to %s", before, forecast_span(service->low, low),
                        forecast_span(service->high, span));
    } else {
        cau_text_printf(text, "%s%s",
                        service->at_most > service->down ? "unknown, at most " : before,
                        forecast_span(service->at_most, span));
    }
}

static void append_interrupted(struct cau_text *text, const struct scenario *scenario,
                               const struct forecast *forecast)
{
    CAU_OWNED bool *listed = xcalloc(scenario->service_count + 1, sizeof *listed);
    const char *between = ", ";
    uint32_t shown = 0, long_ones = 0, brief = 0, next;
    char span[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct forecast_service *service = &forecast->services[i];
        long_ones += upper_downtime(service) >= SECOND;
        brief += upper_downtime(service) > 0 && upper_downtime(service) < SECOND;
        between = service->at_most > service->down ? "; " : between;
    }
    while ((next = longest_down(scenario, forecast, listed)) != CAU_NO_NODE &&
           shown < SERVICES_MAX) {
        cau_text_printf(text, "%s%s ", shown++ > 0 ? between : "", scenario->services[next].name);
        append_outage(text, "for ", &forecast->services[next]);
        listed[next] = true;
    }
    if (next != CAU_NO_NODE) {
        sim_nsec most = upper_downtime(&forecast->services[next]);
        cau_text_printf(text, "%sand %" PRIu32 " more%s%s", between, long_ones - shown,
                        most == SIM_NEVER ? "" : " for at most ",
                        most == SIM_NEVER ? "" : forecast_span(most, span));
    }
    if (brief > 0) {
        cau_text_printf(text, "%sunder 1s for %" PRIu32 " service%s", shown > 0 ? between : "",
                        brief, brief == 1 ? "" : "s");
    }
    cau_text_say(text, shown + brief == 0 ? "none" : "");
}

/* Explains the longest recovery of clients that is part of the downtimes. */
static void append_client_recovery(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const char *cause = NULL;
    sim_nsec longest = 0;
    STRV names = {0};
    char span[CAU_UNIT_MAX];
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        if (service->client_recovery > 0 && upper_downtime(&answer->forecast.services[i]) > 0) {
            const char *own =
                cau_agent_client_recovery(scenario->roles[service->roles[0]].agent).cause;
            cause = cause == NULL || streq(cause, own) ? own : "their recovery";
            longest = service->client_recovery > longest ? service->client_recovery : longest;
            strv_add(&names, service->name);
        }
    }
    if (cause != NULL) {
        cau_text_printf(text, "\nincluding up to %s after each outage",
                        forecast_span(longest, span));
        append_names(text, " of ", &names, ", in which clients wait for ");
        cau_text_printf(text, "%s; that can outlast the run", cause);
    }
}

void forecast_output_downtime(struct output *out, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const struct forecast *forecast = &answer->forecast;
    CAU_TEXT(text);
    STRV live = {0}, restarted = {0};
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct forecast_service *service = &forecast->services[i];
        if (service->migrates && upper_downtime(service) == 0) {
            strv_add(&live, scenario->services[i].name);
        }
        if (service->restarts_in_place) {
            strv_add(&restarted, scenario->services[i].name);
        }
    }
    append_interrupted(&text, scenario, forecast);
    append_names(&text, "; ", &live, live.count == 1 ? " migrates live" : " migrate live");
    append_client_recovery(&text, answer);
    output_field(out, "Downtime", "%s", text.data);
    cau_text_clear(&text);
    append_names(
        &text, "", &restarted,
        ": also on nodes that stay in service, because of an order constraint or a clone without "
        "interleave, or after a failed move");
    output_field(out, "Restarts", "%s", text.data);
}

static void output_worst_cell(struct output *out, const sim_nsec *worst, uint32_t service)
{
    char span[CAU_UNIT_MAX];
    if (worst != NULL) {
        sim_nsec down = worst[service];
        output_cell(out, "%s",
                    down < 0            ? "not measured"
                    : down == 0         ? "none"
                    : down < SECOND     ? "under 1s"
                    : down == SIM_NEVER ? "still down at the end"
                                        : forecast_span(down, span));
    }
}

void forecast_output_services(struct output *out, const struct forecast_answer *answer,
                              const sim_nsec *worst)
{
    const struct scenario *scenario = answer->scenario;
    CAU_OWNED bool *listed = xcalloc(scenario->service_count + 1, sizeof *listed);
    output_table(out, "Downtime of each service",
                 worst != NULL ? "Service|Downtime|#Outages|Worst found with one fault"
                               : "Service|Downtime|#Outages");
    for (uint32_t i; (i = longest_down(scenario, &answer->forecast, listed)) != CAU_NO_NODE;) {
        CAU_TEXT(text);
        append_outage(&text, "", &answer->forecast.services[i]);
        output_cell(out, "%s", scenario->services[i].name);
        output_cell(out, "%s", text.data);
        output_cell(out, "%" PRIu32, answer->forecast.services[i].outages);
        output_worst_cell(out, worst, i);
        listed[i] = true;
    }
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct forecast_service *service = &answer->forecast.services[i];
        if (!listed[i] && scenario->services[i].guarded) {
            output_cell(out, "%s", scenario->services[i].name);
            output_cell(out, "%s%s", upper_downtime(service) > 0 ? "under 1s" : "none",
                        service->migrates ? "; it migrates live" : "");
            output_cell(out, "%" PRIu32, service->outages);
            output_worst_cell(out, worst, i);
        }
    }
}

/* ---- waits ---- */

static bool is_alike(const struct forecast_wait *a, const struct forecast_wait *b)
{
    return a->why == b->why && a->service == b->service;
}

/* One line for all nodes that wait for the same as `node`. A node that fails for it has the cause
 * in its own line. */
static void append_wait(struct cau_text *text, const struct scenario *scenario,
                        const struct forecast *forecast, const struct cau_names *names,
                        uint32_t node, bool *listed)
{
    const struct forecast_wait *wait = &forecast->waits[node];
    const char *name = cau_name_service(names, wait->service);
    STRV nodes = {0};
    char span[CAU_UNIT_MAX], message[CAU_SENTENCE_MAX];
    sim_nsec total = 0;
    bool are_equal = true;
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (is_alike(&forecast->waits[i], wait)) {
            strv_add(&nodes, scenario->nodes[i].name);
            listed[i] = true;
            total += forecast->waits[i].length;
            are_equal &= forecast->waits[i].length >= wait->length / 4 * 3;
        }
    }
    cau_text_printf(text, "the run waits %s%s", nodes.count > 1 && are_equal ? "up to " : "",
                    forecast_span(wait->length, span));
    if (are_equal) {
        append_names(text, nodes.count > 1 ? " at each of " : " at ", &nodes, "");
    } else {
        cau_text_printf(text, " at %s, and %s in all at %u nodes", scenario->nodes[node].name,
                        forecast_span(total, span), nodes.count);
    }
    if (nodes.count == 1 && forecast->errors[node] == wait->why) {
        cau_text_say(text, ", without success\n");
    } else if (wait->why == CAU_WHY_SERVICE_RECOVERING && name != NULL) {
        cau_text_printf(text, ", until all instances of %s are ready again\n", name);
    } else {
        cau_text_printf(text, ": %s\n",
                        cau_sentence_node(names, node, wait->why, wait->service, message));
    }
}

void forecast_output_waits(struct output *out, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    const struct forecast *forecast = &answer->forecast;
    CAU_TEXT(text);
    CAU_OWNED bool *listed = xcalloc(scenario->node_count, sizeof *listed);
    for (uint32_t line = 0; line < WAITS_MAX; line++) {
        uint32_t node = CAU_NO_NODE;
        sim_nsec longest = WAIT_LEAST - 1;
        for (uint32_t i = 0; i < scenario->node_count; i++) {
            if (!listed[i] && forecast->waits[i].length > longest) {
                longest = forecast->waits[i].length;
                node = i;
            }
        }
        if (node != CAU_NO_NODE) {
            append_wait(&text, scenario, forecast, &answer->plan.names, node, listed);
        }
    }
    output_field(out, "Waits", "%s", text.data);
}

/* ---- what a simulation cannot know ---- */

struct subject {
    const struct scenario *scenario;
    const struct scenario_service *service;
    const struct scenario_role *role; /* its first */
    const struct forecast_service *forecast;
};

static bool has_trait(const struct subject *subject, enum cau_agent_trait trait)
{
    return cau_agent_has(subject->role->agent, trait);
}

/* Where all instances are promoted, as with Galera, the promotion itself proves the state. */
static bool has_replicas(const struct subject *subject)
{
    return subject->service->promotable &&
           subject->service->promoted_count < subject->service->role_count;
}

static bool has_only_score(const struct subject *subject)
{
    const struct scenario_role *role = subject->role;
    return has_replicas(subject) && !role->probed &&
           (role->unmeasured || cau_agent_evidence(role->agent) == CAU_EVIDENCE_NONE);
}

static bool has_unmeasured_members(const struct subject *subject)
{
    return !has_replicas(subject) && subject->service->role_count > 1 && subject->role->unmeasured;
}

static bool starts_alone(const struct subject *subject)
{
    return subject->role->starts_alone;
}

static bool has_unknown_catch_up(const struct subject *subject)
{
    bool waits = has_replicas(subject) ? !has_only_score(subject) : subject->role->probed;
    /* The captures of 0.7.0 and earlier have 0 in place of a guess. */
    bool is_old_guess = subject->scenario->captured && subject->scenario->measured.runs == 0 &&
                        scenario_dist_usual(&subject->role->catch_up) == 0;
    return waits && (subject->role->catch_up_guessed || is_old_guess);
}

/* A single primary needs no majority, and dlm uses the cluster's quorum. */
static bool may_lose_majority(const struct subject *subject)
{
    const struct scenario *scenario = subject->scenario;
    const struct scenario_service *service = subject->service;
    bool given;
    uint32_t minimum =
        scenario_service_minimum(scenario, subject->role->service, &scenario->options, &given);
    return !given && minimum == 1 && service->role_count > 1 && service->promoted_count != 1 &&
           !has_trait(subject, CAU_AGENT_DLM) &&
           2 * subject->forecast->most_stopped >= service->role_count;
}

static bool stalls_without_replica(const struct subject *subject)
{
    return has_replicas(subject) && has_trait(subject, CAU_AGENT_SEMI_SYNC) &&
           subject->forecast->most_stopped + 1 >= subject->service->role_count;
}

static bool leaves_lock_file(const struct subject *subject)
{
    return !subject->role->rejoins && has_trait(subject, CAU_AGENT_LOCK_FILE);
}

static bool needs_registering(const struct subject *subject)
{
    return !subject->role->rejoins && has_trait(subject, CAU_AGENT_HANA);
}

static bool interrupts_clients(const struct subject *subject)
{
    return subject->forecast->outages > 0 && subject->service->client_recovery > 0;
}

static bool is_booth_site(const struct subject *subject)
{
    return has_trait(subject, CAU_AGENT_BOOTH_SITE);
}

static bool keeps_dlm_running(const struct subject *subject)
{
    return subject->scenario->options.policy.pause == CAU_PAUSE_NO_DRAIN &&
           has_trait(subject, CAU_AGENT_DLM);
}

#define NEEDS_REGISTERING                                                                          \
    "with AUTOMATED_REGISTER=false a former primary does not start until somebody registers it "   \
    "as the secondary"
#define LEAVES_LOCK_FILE                                                                           \
    "a former primary does not start until somebody has checked its data and removed PGSQL.lock"

static const struct {
    bool (*applies)(const struct subject *subject);
    const char *message;
} caveats[] = {
    {keeps_dlm_running, ": a node would be fenced if it restarted with dlm active, so a real run "
                        "refuses that; leave out force_pause_no_drain\n"},
    {needs_registering, ": " NEEDS_REGISTERING "\n"},
    {leaves_lock_file, ": " LEAVES_LOCK_FILE "\n"},
    {has_only_score,
     ": a real run sees only Pacemaker's promotion score, so a switchover may lose acknowledged "
     "writes; a probe in /etc/caucus/replica-probes makes it wait for the replica\n"},
    {has_unmeasured_members,
     ": a real run sees only that an instance runs, so a drain may take the last good copy of its "
     "data; add a probe in /etc/caucus/replica-probes, or set the meta-attribute "
     "caucus-stateless\n"},
    {starts_alone, CAU_RISK_STARTS_ALONE "\n"},
    {may_lose_majority, ": half or fewer of the instances run at times; if a service needs more, "
                        "as etcd does, --min-instances SERVICE=majority refuses such drains\n"},
    {stalls_without_replica,
     ": when the last replica stops or is promoted, writes also stall for "
     "rpl_semi_sync_master_timeout (10s by default), which no downtime includes\n"},
    {has_unknown_catch_up, ": how long a replica takes to catch up is not known; the run waits for "
                           "that; the timeout is --recover-limit\n"},
    {interrupts_clients,
     ": the run does not wait for clients to recover, but --soak or a gate can; the meta-attribute "
     "caucus-client-recovery sets the time that is counted\n"},
    {is_booth_site, ": each Booth site has its own lock, so do not update another site at the same "
                    "time\n"},
};

static void append_missing_qdevice(struct cau_text *text, const struct scenario *scenario)
{
    STRV nodes = {0};
    for (uint32_t i = 0; i < scenario->node_count; i++) {
        if (scenario->nodes[i].impaired == IMPAIRED_QDEVICE) {
            strv_add(&nodes, scenario->nodes[i].name);
        }
    }
    append_names(text, "", &nodes,
                 ": the QDevice does not vote there; see `corosync-qdevice-tool -s`\n");
}

/* Appends the services that it applies to and the message, or nothing. */
static void append_caveat(struct cau_text *text, const struct forecast_answer *answer,
                          bool (*applies)(const struct subject *subject), const char *message)
{
    const struct scenario *scenario = answer->scenario;
    const struct forecast *forecast = &answer->forecast;
    STRV names = {0};
    for (uint32_t i = 0; forecast->order_count > 0 && i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        const struct subject subject = {scenario, service, &scenario->roles[service->roles[0]],
                                        &forecast->services[i]};
        if (service->guarded && applies(&subject)) {
            strv_add(&names, service->name);
        }
    }
    append_names(text, "", &names, message);
}

void forecast_append_rejoin_obstacle(struct cau_text *text, const struct forecast_answer *answer,
                                     uint32_t service_id)
{
    const struct scenario *scenario = answer->scenario;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        const struct scenario_service *service = &scenario->services[i];
        const struct subject subject = {.role = &scenario->roles[service->roles[0]]};
        if (cau_service_id(service->name) != service_id) {
            continue;
        }
        if (needs_registering(&subject)) {
            cau_text_printf(text,
                            "%s: " NEEDS_REGISTERING "; set it to true, or exclude the "
                            "primary's node and switch over manually",
                            service->name);
        } else if (leaves_lock_file(&subject)) {
            cau_text_printf(text,
                            "%s: " LEAVES_LOCK_FILE "; exclude the primary's node, and "
                            "switch over manually",
                            service->name);
        }
    }
}

void forecast_append_hazards(struct cau_text *text, const struct forecast_answer *answer)
{
    const struct scenario *scenario = answer->scenario;
    for (uint32_t i = 0; i < scenario->service_count; i++) {
        struct cau_service row = {.serves = scenario->services[i].guarded,
                                  .configured = scenario->services[i].role_count};
        sim_describe_hazards(scenario, i, &scenario->options, &row);
        enum cau_hazard hazard =
            cau_service_hazard(&row, CAU_INSTANCE_RUNNING | CAU_INSTANCE_PROMOTED);
        if (hazard != CAU_HAZARD_NONE) {
            CAU_OWNED char *message = cau_risk_of_hazard(scenario->services[i].name, hazard, NULL);
            cau_text_item(text, "; ", "%s", message);
        }
    }
}

void forecast_output_data_risk(struct output *out, const struct forecast_answer *answer)
{
    CAU_TEXT(text);
    append_caveat(&text, answer, has_only_score,
                  ": lag is not measured, so a switchover may lose writes\n");
    append_caveat(&text, answer, has_unmeasured_members,
                  ": its instances are not measured, so a drain may lose data\n");
    append_caveat(&text, answer, starts_alone, CAU_RISK_STARTS_ALONE "\n");
    output_field(out, "At risk", "%s", text.data);
}

void forecast_output_caveats(struct output *out, const struct forecast_answer *answer)
{
    CAU_TEXT(text);
    CAU_TEXT(risks);
    for (size_t k = 0; k < ARRAY_SIZE(caveats); k++) {
        bool (*applies)(const struct subject *) = caveats[k].applies;
        bool is_risk = applies == has_only_score || applies == has_unmeasured_members ||
                       applies == starts_alone;
        append_caveat(is_risk ? &risks : &text, answer, applies, caveats[k].message);
    }
    output_field(out, "At risk", "%s", risks.data);
    append_missing_qdevice(&text, answer->scenario);
    output_field(out, "Note", "%s", text.data);
}
