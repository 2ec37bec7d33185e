/* Questions outside a run: a loop of its own for as long as the answer takes.
 *
 * Contacts of a cluster are asked side by side, each a little after the one before, so that one
 * that does not answer costs the others nothing and a quick cluster is asked only once. Whoever
 * answers first is taken. A node that has begun to answer is waited for longer than one that is
 * silent: its tools may need ten seconds and more when the node is busy. */
#include "real-backend/coordinator/real.h"

#include "core/driver/exit.h"
#include "core/util/clock.h"
#include "core/util/owned.h"
#include "real-backend/coordinator/session.h"

#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>

#define AGAIN_MS 300   /* before a look that was not whole is asked for again */
#define NEXT_MS  2000  /* how long a contact is alone before the next is asked as well */
#define SLOW_MS  60000 /* how long one is waited for besides that is there and still looks */

struct question;

/* One destination that is asked. */
struct asking {
    struct question *question;
    uv_timer_t again;
    struct real_session *session;
    const char *destination;
    struct real_answer answer; /* of real_ask_cluster */
    char *why;                 /* what went wrong last */
    uint64_t look, config;     /* n of what was asked, 0 = not yet, or answered */
    uint64_t asked;
    cau_msec since;     /* by our clock: asked for a look */
    char *config_error; /* reported once a look has shown which kind of cluster it is */
    bool up, looked, configured, over, has_replied;
};

struct question {
    uv_loop_t loop;
    uv_timer_t patience, next;
    const struct real_cluster *cluster;
    struct wire_request *request; /* of real_ask, or NULL */
    void (*each)(void *ctx, const struct wire_said *said);
    void *ctx;
    struct asking *list, *winner;
    size_t count, begun, over;
    bool suggests_patroni, is_refused;
};

/* ---- its course ---- */

static void begin_next(struct question *question);

static void stop_session(uv_timer_t *timer)
{
    struct asking *asking = timer->data;
    real_session_stop(asking->session);
    asking->session = NULL;
}

static void answered(struct asking *asking)
{
    asking->question->winner = asking;
    uv_stop(&asking->question->loop);
}

/* Its session goes too, but not from within a call of its own. */
static void give_up(struct asking *asking)
{
    struct question *question = asking->question;
    if (asking->over) {
        return;
    }
    asking->over = true;
    question->over++;
    if (asking->session != NULL) {
        uv_timer_start(&asking->again, stop_session, 0, 0);
    }
    if (question->begun < question->count) {
        begin_next(question);
    } else if (question->over == question->count) {
        uv_stop(&question->loop);
    }
}

static void blame(struct asking *asking, char *why)
{
    cau_replace(&asking->why, why);
}

/* ---- the look at the cluster ---- */

static void ask_look(struct asking *asking)
{
    struct wire_request look = {.verb = WIRE_LOOK, .cluster = true};
    asking->look = real_session_send(asking->session, &look);
}

static void look_again(uv_timer_t *timer)
{
    ask_look(timer->data);
}

static void ask_all(struct asking *asking)
{
    /* a look is an answer to WATCH as well: to LOOK alone nobody need listen */
    struct wire_request watch = {.verb = WIRE_WATCH, .cluster = true};
    struct wire_request config = {.verb = WIRE_CONFIG};
    asking->since = clock_wall_ms();
    real_session_send(asking->session, &watch);
    ask_look(asking);
    if (!real_kinds[asking->question->cluster->kind].has_cib) {
        asking->configured = true;
    } else {
        asking->config = real_session_send(asking->session, &config);
    }
}

/* Takes a copy of the look, whose texts are gone after the call. */
static bool keep_look(struct real_answer *answer, const struct wire_look *look)
{
    struct wire_said said = {.kind = WIRE_LOOKED, .look = *look}, again;
    CAU_OWNED char *why = NULL;
    CAU_TEXT(text);
    wire_write_said(&text, &said);
    cau_pool_clear(&answer->pool);
    bool kept = wire_read_said(text.data, text.size - 1, &again, &answer->pool, &why);
    answer->look = kept ? again.look : (struct wire_look){0};
    return kept;
}

static void take_look(struct asking *asking, const struct wire_look *look)
{
    struct real_answer *answer = &asking->answer;
    if (asking->looked || !look->has_cluster) {
        return;
    }
    asking->has_replied = true;
    snapshot_done(&answer->snapshot);
    int rc = snapshot_read_look(&answer->snapshot, look, asking->question->cluster->kind);
    if (rc == 0 && real_cluster_is_foreign(asking->question->cluster, look->node.patroni_cluster)) {
        blame(asking, xstrdup("its Patroni belongs to another cluster"));
        give_up(asking);
    } else if (rc == 0 && keep_look(answer, look)) {
        answer->ahead = real_clock_ahead(look, asking->since, clock_wall_ms());
        asking->looked = true;
    } else if (asking->question->cluster->detects_kind && look->node.other_cluster != NULL) {
        blame(asking, xstrdup("it belongs to a Patroni cluster"));
        asking->question->suggests_patroni = true;
        uv_stop(&asking->question->loop);
    } else if (rc == -EFBIG || rc == -EPERM || look->node.lacks_store) {
        asking->question->is_refused |= rc == -EPERM;
        blame(asking, xstrdup(answer->snapshot.refusal));
        give_up(asking);
    } else if (rc == -ENOTSUP) {
        blame(asking, xasprintf("Corosync on that node does not count votes; corosync.conf must "
                                "have \"provider: corosync_votequorum\" in its quorum section"));
        give_up(asking);
    } else {
        const char *why = answer->snapshot.refusal;
        blame(asking, xstrdup(why != NULL ? why
                                          : "the cluster tools on that node do not answer; is the "
                                            "cluster running on it?"));
        uv_timer_start(&asking->again, look_again, AGAIN_MS, 0);
    }
}

static void take_note(struct asking *asking, const struct wire_said *said)
{
    struct real_answer *answer = &asking->answer;
    struct {
        const char *name;
        char **text;
    } kept[] = {
        {"nodelist", &answer->nodelist}, {"quorum", &answer->quorum}, {"totem", &answer->totem}};
    for (size_t i = 0; i < ARRAY_SIZE(kept); i++) {
        if (strcmp(wire_text(said->name), kept[i].name) == 0) {
            cau_replace(kept[i].text, xstrdup(wire_text(said->text)));
        }
    }
}

static void cluster_said(struct asking *asking, const struct wire_said *said)
{
    if (said->kind == WIRE_LOOKED) {
        take_look(asking, &said->look);
    } else if (said->kind == WIRE_NOTE && said->n == asking->config) {
        take_note(asking, said);
    } else if (said->kind == WIRE_END && said->n == asking->config) {
        asking->configured = true;
        if (said->code != CAU_RC_OK) {
            cau_replace(&asking->config_error,
                        xasprintf("its configuration cannot be read: %s", wire_text(said->text)));
        }
    }
    if (asking->config_error != NULL &&
        (asking->has_replied || !asking->question->cluster->detects_kind)) {
        blame(asking, xstrdup(asking->config_error));
        give_up(asking);
    }
    if (asking->looked && asking->configured && !asking->over) {
        answered(asking);
    }
}

/* ---- calls of the session ---- */

static void up(void *ctx, const struct wire_said *hello)
{
    struct asking *asking = ctx;
    (void)hello;
    asking->up = true;
    if (asking->question->request == NULL) {
        ask_all(asking);
    } else {
        asking->asked = real_session_send(asking->session, asking->question->request);
    }
}

static void said(void *ctx, const struct wire_said *line)
{
    struct asking *asking = ctx;
    struct question *question = asking->question;
    if (asking->over || question->winner != NULL) {
        return;
    }
    if (question->request == NULL) {
        cluster_said(asking, line);
    } else if (line->n == asking->asked && line->kind != WIRE_LOOKED) {
        question->each(question->ctx, line);
        if (line->kind == WIRE_END) {
            answered(asking);
        }
    }
}

/* A session that does not come up, or breaks, has said why: another try would say the same. */
static void down(void *ctx, const char *why)
{
    struct asking *asking = ctx;
    if (!asking->over) {
        blame(asking, xstrdup(why));
        give_up(asking);
    }
}

/* ---- patience ---- */

/* It is there and looks: nothing has gone wrong yet. */
static bool is_at_it(const struct asking *asking)
{
    return asking->up && !asking->over && asking->why == NULL;
}

static void out_of_time(uv_timer_t *timer)
{
    struct question *question = timer->data;
    for (size_t i = 0; i < question->count; i++) {
        struct asking *asking = &question->list[i];
        if (asking->why == NULL) {
            blame(asking, xasprintf("no answer in time"));
        }
    }
    uv_stop(&question->loop);
}

static void out_of_patience(uv_timer_t *timer)
{
    struct question *question = timer->data;
    bool slow = false;
    for (size_t i = 0; i < question->begun; i++) {
        slow = slow || is_at_it(&question->list[i]);
    }
    if (slow && question->request == NULL) {
        uv_timer_start(timer, out_of_time, SLOW_MS, 0);
    } else {
        out_of_time(timer);
    }
}

/* ---- asking ---- */

static const struct real_session_calls calls = {.up = up, .said = said, .down = down};

/* Who is asked, for a sentence. */
static const char *called(const char *destination)
{
    return *destination == '\0' ? "this machine" : destination;
}

static void on_next(uv_timer_t *timer)
{
    begin_next(timer->data);
}

static void begin_next(struct question *question)
{
    if (question->begun == question->count) {
        return;
    }
    struct asking *asking = &question->list[question->begun++];
    uv_timer_start(&question->next, on_next, NEXT_MS, 0);
    asking->session =
        real_session_new(&question->loop, question->cluster, asking->destination, &calls, asking);
}

/* Asks until somebody has answered or nobody will: `question->winner`. */
static void ask(struct question *question, cau_msec patience_ms)
{
    signal(SIGPIPE, SIG_IGN); /* a session that breaks is told by its end */
    uv_loop_init(&question->loop);
    uv_timer_init(&question->loop, &question->patience);
    uv_timer_init(&question->loop, &question->next);
    question->patience.data = question->next.data = question;
    for (size_t i = 0; i < question->count; i++) {
        struct asking *asking = &question->list[i];
        asking->question = question;
        uv_timer_init(&question->loop, &asking->again);
        asking->again.data = asking;
    }
    uv_timer_start(&question->patience, out_of_patience, (uint64_t)cau_msec_max(patience_ms, 0), 0);
    begin_next(question);
    if (question->over < question->count) {
        uv_run(&question->loop, UV_RUN_DEFAULT);
    }
    for (size_t i = 0; i < question->count; i++) {
        struct asking *asking = &question->list[i];
        uv_close((uv_handle_t *)&asking->again, NULL);
        if (asking->session != NULL) {
            real_session_stop(asking->session);
        }
    }
    uv_close((uv_handle_t *)&question->patience, NULL);
    uv_close((uv_handle_t *)&question->next, NULL);
    while (uv_loop_close(&question->loop) == UV_EBUSY) {
        uv_run(&question->loop, UV_RUN_DEFAULT);
    }
}

/* What went wrong with each, as a sentence. */
static char *failures_of(struct question *question)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < question->count; i++) {
        struct asking *asking = &question->list[i];
        cau_text_item(&text, "; ", "%s: %s", called(asking->destination), wire_text(asking->why));
    }
    return cau_text_take(&text);
}

int real_ask_cluster(const struct real_cluster *cluster, cau_msec patience_ms,
                     struct real_answer *ret, char **reterr_why)
{
    CAU_OWNED struct asking *list = xcalloc(cluster->contact_count, sizeof *list);
    struct question question = {.cluster = cluster, .list = list, .count = cluster->contact_count};
    *ret = (struct real_answer){0};
    *reterr_why = NULL;
    for (size_t i = 0; i < question.count; i++) {
        question.list[i].destination = cluster->contacts[i];
    }
    ask(&question, patience_ms);
    if (question.winner != NULL) {
        *ret = question.winner->answer;
        question.winner->answer = (struct real_answer){0};
        char **texts[] = {&ret->nodelist, &ret->quorum, &ret->totem};
        for (size_t i = 0; i < 3; i++) {
            *texts[i] = *texts[i] == NULL ? xstrdup("") : *texts[i];
        }
        ret->contact = xstrdup(question.winner->destination);
    } else {
        *reterr_why = failures_of(&question);
        ret->suggests_patroni = question.suggests_patroni;
    }
    for (size_t i = 0; i < question.count; i++) {
        real_answer_done(&question.list[i].answer);
        free(question.list[i].why);
        free(question.list[i].config_error);
    }
    return question.winner != NULL ? 0
           : question.is_refused   ? CAU_EXIT_REFUSED
                                   : CAU_EXIT_UNREACHABLE;
}

void real_answer_done(struct real_answer *answer)
{
    snapshot_done(&answer->snapshot);
    cau_pool_done(&answer->pool);
    free(answer->nodelist);
    free(answer->quorum);
    free(answer->totem);
    free(answer->contact);
    *answer = (struct real_answer){0};
}

int real_ask(const struct real_cluster *cluster, const char *destination,
             struct wire_request *request, cau_msec patience_ms,
             void (*each)(void *ctx, const struct wire_said *said), void *ctx, char **reterr_why)
{
    struct asking asking = {.destination = destination};
    struct question question = {.cluster = cluster,
                                .request = request,
                                .each = each,
                                .ctx = ctx,
                                .list = &asking,
                                .count = 1};
    ask(&question, patience_ms);
    *reterr_why = question.winner != NULL ? NULL : failures_of(&question);
    free(asking.why);
    return question.winner != NULL ? 0 : CAU_EXIT_UNREACHABLE;
}
