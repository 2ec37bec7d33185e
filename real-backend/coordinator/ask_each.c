/* See ask_each.h: one loop with a session for each node. */
#include "real-backend/coordinator/ask_each.h"

#include "core/util/owned.h"
#include "real-backend/coordinator/session.h"

#include <signal.h>
#include <stdio.h>

struct each {
    struct all *all;
    struct real_asked *asked;
    struct real_session *session;
    uv_timer_t timer;
    uint32_t ended; /* requests */
    bool over;
};

struct all {
    uv_loop_t loop;
    uint64_t timeout_ms;
};

static void end(struct each *each)
{
    if (!each->over) {
        each->over = true;
        uv_close((uv_handle_t *)&each->timer, NULL);
        real_session_stop(each->session);
    }
}

static void on_up(void *ctx, const struct wire_said *hello)
{
    struct each *each = ctx;
    (void)hello;
    for (uint32_t i = 0; !each->over && i < each->asked->request_count; i++) {
        struct wire_request request = each->asked->requests[i];
        uint64_t n = real_session_send(each->session, &request);
        each->asked->first = i == 0 ? n : each->asked->first;
    }
}

static void on_said(void *ctx, const struct wire_said *said)
{
    struct each *each = ctx;
    const struct real_asked *asked = each->asked;
    if (each->over || asked->first == 0 || said->n < asked->first ||
        said->n >= asked->first + asked->request_count) {
        return;
    }
    asked->said(asked->ctx, said);
    if (said->kind == WIRE_END && ++each->ended == asked->request_count) {
        each->asked->answered = true;
        end(each);
    }
}

/* Another try would say the same. */
static void on_down(void *ctx, const char *why)
{
    struct each *each = ctx;
    snprintf(each->asked->why, sizeof each->asked->why, "%s", why);
    end(each);
}

static void on_late(uv_timer_t *timer)
{
    struct each *each = timer->data;
    uint64_t left = real_session_time_left(each->session, each->all->timeout_ms);
    if (left > 0) {
        uv_timer_start(timer, on_late, left, 0);
    } else {
        each->asked->timed_out = true;
        end(each);
    }
}

static const struct real_session_calls calls = {.up = on_up, .said = on_said, .down = on_down};

void real_ask_each(const struct real_cluster *cluster, struct real_asked *asked, uint32_t count,
                   cau_msec patience_ms)
{
    struct all all = {.timeout_ms = (uint64_t)cau_msec_max(patience_ms, 0)};
    CAU_OWNED struct each *each = xcalloc(count, sizeof *each);
    if (uv_loop_init(&all.loop) != 0) {
        return;
    }
    signal(SIGPIPE, SIG_IGN); /* a session that breaks is told by its end */
    for (uint32_t i = 0; i < count; i++) {
        each[i] = (struct each){.all = &all, .asked = &asked[i]};
        snprintf(asked[i].why, sizeof asked[i].why, "no answer in time");
        each[i].session =
            real_session_new(&all.loop, cluster, asked[i].destination, &calls, &each[i]);
        uv_timer_init(&all.loop, &each[i].timer);
        each[i].timer.data = &each[i];
        uv_timer_start(&each[i].timer, on_late, all.timeout_ms, 0);
    }
    uv_run(&all.loop, UV_RUN_DEFAULT);
    uv_loop_close(&all.loop);
}
