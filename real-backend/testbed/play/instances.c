/* Where a scenario's services ran, replayed from the supervisor's facts: the reports of the
 * testbed's own agent, and nodes that lost power. Neither Caucus nor Pacemaker is asked. */
#include "real-backend/testbed/play/play.h"

#include "core/util/clock.h"
#include "core/util/json.h"
#include "real-backend/testbed/testbed.h"

#include <string.h>

struct service_history {
    bool running[TB_NODES_MAX], promoted[TB_NODES_MAX];
    bool up, was_up;   /* now; at any time. Downtime counts once it has been up. */
    double down_since; /* UTC, in milliseconds */
    double down_ms;    /* of the outages that have ended */
};

struct history {
    const struct scenario *scenario;
    struct service_history *services;
    bool drained[TB_NODES_MAX];
};

static void set_instance(struct history *history, uint32_t index, uint32_t node, const char *state,
                         double at)
{
    struct service_history *service = &history->services[index];
    const bool promotable = history->scenario->services[index].promotable;
    bool up = false;
    service->running[node] = strcmp(state, "stopped") != 0;
    service->promoted[node] = strcmp(state, "promoted") == 0;
    for (uint32_t i = 0; i < TB_NODES_MAX; i++) {
        up |= promotable ? service->promoted[i] : service->running[i];
    }
    if (service->up && !up) {
        service->down_since = at;
    } else if (!service->up && up && service->was_up) {
        service->down_ms += at - service->down_since;
    }
    service->up = up;
    service->was_up |= up;
}

/* The text of the fact "service" is "NAME STATE". */
static void handle_fact(void *ctx, const cJSON *fact)
{
    struct history *history = ctx;
    const struct scenario *s = history->scenario;
    const cJSON *stamp = json_get(fact, "at");
    const char *kind = tb_text(fact, "fact"), *text = tb_text(fact, "text");
    uint32_t node = 0;
    while (node < s->node_count && strcmp(s->nodes[node].name, tb_text(fact, "node")) != 0) {
        node++;
    }
    for (uint32_t i = 0; i < s->service_count && node < s->node_count && stamp != NULL; i++) {
        const size_t size = strlen(s->services[i].name);
        const bool reported = strcmp(kind, "service") == 0 &&
                              strncmp(text, s->services[i].name, size) == 0 && text[size] == ' ';
        if (reported && strcmp(text + size + 1, "drained") == 0) {
            history->drained[node] = true;
        } else if (reported || strcmp(kind, "off") == 0) {
            set_instance(history, i, node, reported ? text + size + 1 : "stopped",
                         stamp->valuedouble);
        }
    }
}

/* ret->services is the caller's to free, whatever the result. */
static bool read_history(struct play *play, struct history *ret)
{
    *ret = (struct history){.scenario = play->scenario};
    ret->services = xcalloc(play->scenario->service_count, sizeof *ret->services);
    return play_each_fact(play, handle_fact, ret);
}

bool play_each_instance(struct play *play,
                        void (*each)(struct play *play, uint32_t role, const char *node, void *ctx),
                        void *ctx)
{
    const struct scenario *s = play->scenario;
    struct history history;
    const bool known = read_history(play, &history);
    for (uint32_t i = 0; known && i < s->role_count; i++) {
        const struct scenario_role *role = &s->roles[i];
        for (uint32_t node = 0; node < s->node_count; node++) {
            if (history.services[role->service].running[node] &&
                (!role->clone || role->node == node)) {
                each(play, i, s->nodes[node].name, ctx);
            }
        }
    }
    free(history.services);
    return known;
}

static double downtime_ms(const struct service_history *service)
{
    if (service->up || !service->was_up) {
        return service->down_ms;
    }
    return service->down_ms + (double)clock_wall_ms() - service->down_since;
}

void play_expect_services(struct play *play)
{
    const struct scenario *s = play->scenario;
    const struct scenario_expect *expect = &s->expect;
    struct history history;
    const bool known = read_history(play, &history);
    for (uint32_t i = 0; known && i < expect->max_downtime_count; i++) {
        const struct scenario_expect_result *most = &expect->max_downtime[i];
        const double seconds = downtime_ms(&history.services[most->of]) / 1e3;
        if (seconds > (double)most->span / 1e9) {
            play_complain(play, "downtime of %s: expected at most %.1f s, is %.1f s by its agent",
                          s->services[most->of].name, (double)most->span / 1e9, seconds);
        }
    }
    for (uint32_t i = 0; known && i < expect->never_drained_count; i++) {
        if (history.drained[expect->never_drained[i]]) {
            play_complain(play, "%s: expected never to be drained, but its standby stopped a role",
                          s->nodes[expect->never_drained[i]].name);
        }
    }
    free(history.services);
}
