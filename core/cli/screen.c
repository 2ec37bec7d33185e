#include "core/cli/screen.h"

#include "core/cli/calendar.h"
#include "core/cli/columns.h"
#include "core/driver/report/summary.h"
#include "core/driver/times.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <stdio.h>

#define GAP        2u  /* columns between two things */
#define NAME_LEAST 10u /* names keep so many, or a third of a wide line */
#define WHY_LEAST  40u /* a sentence that has not so many is of no use cut */
#define PARTS      9u  /* of the head */

void cau_screen_init(struct cau_screen *screen, const struct cau_names *names,
                     const struct cau_plan *plan)
{
    *screen = (struct cau_screen){
        .names = names, .label = "", .max_failed_nodes = plan->policy.max_failed_nodes};
    screen->nodes = xcalloc(names->node_count, sizeof *screen->nodes);
}

void cau_screen_done(struct cau_screen *screen)
{
    free(screen->nodes);
    screen->nodes = NULL;
}

void cau_screen_ask(struct cau_screen *screen, const struct cau_core *core)
{
    cau_status_of_run(core, &screen->run);
    for (uint32_t i = 0; i < screen->names->node_count; i++) {
        cau_status_of_node(core, i, &screen->nodes[i]);
    }
}

void cau_screen_note(struct cau_screen_quorum *quorum, const struct cau_view *view)
{
    *quorum = (struct cau_screen_quorum){.total = view->votes.total,
                                         .expected = view->votes.expected,
                                         .needed = view->votes.needed,
                                         .observers = view->observer_count,
                                         .heard = true,
                                         .quorate = true,
                                         .settled = true};
    for (uint8_t i = 0; i < view->observer_count; i++) {
        quorum->quorate &= view->observers[i].quorate;
        quorum->settled &= view->observers[i].quorate == view->observers[0].quorate &&
                           view->observers[i].ring == view->observers[0].ring;
    }
}

/* ---- a line --------------------------------------------------------------------------------- */

struct line {
    struct cau_text *text;
    uint32_t width, left; /* columns */
    size_t begin;         /* in the text */
};

static struct line line_in(struct cau_text *text, uint32_t width)
{
    return (struct line){text, width, width, text->size};
}

static void pad(struct line *line, uint32_t columns)
{
    columns = columns < line->left ? columns : line->left;
    cau_text_printf(line->text, "%*s", (int)columns, "");
    line->left -= columns;
}

/* In `width` columns, filled up; a name keeps both of its ends. */
static void put(struct line *line, const char *string, uint32_t width, bool name)
{
    width = width < line->left ? width : line->left;
    uint32_t tail = name && width > 3 ? (width - 3) / 2 : 0;
    uint32_t used = cau_columns_add(line->text, string, width, tail);
    line->left -= used;
    pad(line, width - used);
}

/* Whole seconds. A node whose clock is ahead of ours gives "0s". */
static void write_elapsed(cau_msec elapsed, char buf[32])
{
    cau_format_duration(cau_msec_max(0, elapsed) / 1000 * 1000, buf);
}

/* The line ends without the blanks that filled it up, and the next one starts. */
static void end(struct line *line)
{
    struct cau_text *text = line->text;
    while (text->size > line->begin && text->data[text->size - 1] == ' ') {
        text->data[--text->size] = '\0';
    }
    cau_text_say(text, "\n");
    *line = line_in(text, line->width);
}

/* ---- the head ------------------------------------------------------------------------------- */

static void say_run(const struct cau_screen *screen, struct cau_text *ret)
{
    static const char *const plain[CAU_RUN_STATES] = {[CAU_RUN_PREFLIGHT] = "Checking",
                                                      [CAU_RUN_LOCKING] = "Starting",
                                                      [CAU_RUN_RESTING] = "Waiting",
                                                      [CAU_RUN_UNLOCKING] = "Finishing"};
    uint8_t state = screen->run.state;
    cau_text_say(ret, plain[state] != NULL ? plain[state] : cau_word(&cau_words_run_state, state));
    if (screen->run.state == CAU_RUN_ENDED) {
        cau_text_printf(ret, ", %s", cau_word_status(screen->run.status));
    } else if (screen->run.rests_until != 0 && screen->run.rests_until != CAU_NEVER) {
        char until[CAU_MOMENT_MAX];
        cau_text_printf(ret, " until %s",
                        cau_calendar_say(NULL, 0, screen->run.rests_until, until));
    }
}

static void say_quorum(const struct cau_screen *screen, struct cau_text *ret)
{
    const struct cau_screen_quorum *q = &screen->quorum;
    if (!q->heard) {
        return; /* nobody has said anything yet */
    }
    if (q->observers == 0) {
        cau_text_say(ret, "no node answers");
    } else if (!q->settled) {
        cau_text_say(ret, "membership not settled");
    } else if (!q->quorate) {
        cau_text_printf(ret, "NO QUORUM, needs %" PRIu32 " of %" PRIu32 " votes", q->needed,
                        q->expected);
    } else if (q->expected > 0) {
        cau_text_printf(ret, "votes %" PRIu32 " of %" PRIu32 ", quorate", q->total, q->expected);
    }
}

/* Adds the parts, two blanks between them, in as many lines as that takes. Returns how many. */
static uint32_t put_parts(struct cau_text (*parts)[PARTS], uint32_t width, uint32_t height,
                          struct cau_text *ret)
{
    struct line line = line_in(ret, width);
    uint32_t lines = 0;
    for (uint32_t i = 0; i < PARTS && lines < height; i++) {
        const char *part = (*parts)[i].data;
        uint32_t columns = cau_columns(part);
        if (columns == 0) {
            continue;
        }
        if (line.left < width && columns + GAP > line.left) {
            end(&line);
            if (++lines == height) {
                break;
            }
        }
        pad(&line, line.left < width ? GAP : 0);
        put(&line, part, columns, false);
    }
    if (line.left < width) {
        end(&line);
        lines++;
    }
    return lines;
}

static uint32_t draw_head(const struct cau_screen *screen, cau_msec now, uint32_t width,
                          uint32_t height, struct cau_text *ret)
{
    struct cau_text parts[PARTS];
    char clock[32];
    for (uint32_t i = 0; i < PARTS; i++) {
        cau_text_init(&parts[i]);
    }
    cau_text_say(&parts[0], screen->names->cluster);
    cau_text_say(&parts[1], screen->label);
    say_run(screen, &parts[2]);
    write_elapsed(screen->run.began == 0 ? 0 : now - screen->run.began, clock);
    cau_text_say(&parts[3], clock);
    if (screen->ends != NULL && *screen->ends != '\0' && screen->run.state == CAU_RUN_UPDATING) {
        cau_text_printf(&parts[4], "ends about %s", screen->ends);
    }
    say_quorum(screen, &parts[5]);
    cau_text_printf(&parts[6], "failed %" PRIu32 " of at most %" PRIu32, screen->run.nodes_failed,
                    screen->max_failed_nodes);
    cau_text_say(&parts[7], cau_sentence_reason(screen->run.why));
    if ((screen->run.notes & CAU_NOTE_WARN_AFTER) != 0 && screen->run.state < CAU_RUN_REPORTING) {
        cau_text_say(&parts[8], "longer than warn_after");
    }
    uint32_t lines = put_parts(&parts, width, height, ret);
    for (uint32_t i = 0; i < PARTS; i++) {
        cau_text_done(&parts[i]);
    }
    return lines;
}

/* ---- nodes ---------------------------------------------------------------------------------- */

/* What has to be seen first where there is no room for all. */
enum rank { IN_TURN, KEPT, FAILED, SCANS, WAITS, ENDED, RANKS };

static const char *state_of(const struct cau_status_node *node)
{
    return node->why == CAU_WHY_WHAT_IF ? CAU_WOULD_BE_UPDATED : cau_word_node_state(node->state);
}

static enum rank rank_of(const struct cau_status_node *node)
{
    static const uint8_t ranks[CAU_NODE_STATES] = {
        [CAU_NODE_WAITING] = WAITS,      [CAU_NODE_SCANNING] = SCANS,
        [CAU_NODE_STAGING] = SCANS,      [CAU_NODE_EXCLUDED] = ENDED,
        [CAU_NODE_SUCCEEDED] = ENDED,    [CAU_NODE_PARTIALLY_FAILED] = FAILED,
        [CAU_NODE_FAILED] = FAILED,      [CAU_NODE_CANCELED] = ENDED,
        [CAU_NODE_PRE_SCRIPT] = IN_TURN, /* and so are all between */
    };
    bool kept = node->state == CAU_NODE_WAITING && node->why != CAU_WHY_NONE;
    return kept ? KEPT : (enum rank)ranks[node->state];
}

static const char *colour_of(const struct cau_status_node *node)
{
    static const char *const colours[RANKS] = {[IN_TURN] = "\033[1m",  /* bold */
                                               [KEPT] = "\033[33m",    /* yellow */
                                               [FAILED] = "\033[31m"}; /* red */
    const char *colour = colours[rank_of(node)];
    return colour != NULL ? colour : "";
}

struct widths {
    uint32_t name, state, since, line;
};

static uint32_t at_least(uint32_t a, size_t b)
{
    return a > b ? a : (uint32_t)b;
}

static struct widths measure(const struct cau_screen *screen, cau_msec now, uint32_t width)
{
    struct widths w = {.name = 4, .state = 10, .since = 7, .line = width};
    char since[32];
    for (uint32_t i = 0; i < screen->names->node_count; i++) {
        write_elapsed(now - screen->nodes[i].since, since);
        w.name = at_least(w.name, cau_columns(screen->names->nodes[i]));
        w.state = at_least(w.state, strlen(state_of(&screen->nodes[i])));
        w.since = at_least(w.since, strlen(since));
    }
    uint32_t most = at_least(NAME_LEAST, width / 3);
    w.name = w.name < most ? w.name : most;
    return w;
}

/* Down, and not finished with. */
static bool is_down(const struct cau_status_node *node)
{
    return node->gone_since != 0 && !cau_final(node->state);
}

/* "fenced, down for 2m, waited for another 13m; look at its console" */
static void say_down(const struct cau_status_node *node, cau_msec now, struct cau_text *ret)
{
    char time[32];
    write_elapsed(now - node->gone_since, time);
    bool is_member = node->why == CAU_WHY_NODE_UNREACHABLE;
    cau_text_printf(ret, "%s%s for %s", node->why == CAU_WHY_FENCED ? "fenced, " : "",
                    is_member ? "unreachable" : "down", time);
    if (node->gone_until != CAU_NEVER) {
        write_elapsed(node->gone_until - now, time);
        cau_text_printf(ret, ", waiting another %s", time);
    }
    cau_text_printf(ret, "; %s", is_member ? cau_reason_hint(node->why) : "check its console");
}

/* Who keeps it waiting, where that is a node that is down. */
static void say_held_up(const struct cau_screen *screen, uint8_t why, struct cau_text *ret)
{
    bool votes = why == CAU_WHY_QUORUM_WOULD_BE_LOST;
    bool are_members = true;
    uint32_t count = 0;
    for (uint32_t i = 0; i < screen->names->node_count; i++) {
        const struct cau_status_node *other = &screen->nodes[i];
        bool in_turn = is_down(other) && other->attempts > 0;
        if (votes ? other->gone_since != 0 : in_turn) {
            cau_text_printf(ret, "%s%s",
                            count > 0 ? ", "
                            : votes   ? ""
                                      : "waits for ",
                            screen->names->nodes[i]);
            are_members &= other->why == CAU_WHY_NODE_UNREACHABLE;
            count++;
        }
    }
    if (count > 0) {
        const char *are = count == 1 ? "is" : "are";
        cau_text_printf(ret,
                        votes         ? " %s out of service, and quorum cannot spare another node"
                        : are_members ? ", which %s unreachable"
                                      : ", which %s down",
                        are);
    }
}

/* Why it waits or failed, in a sentence of its own if there is more to say than the reason. */
static void explain(const struct cau_screen *screen, const struct cau_status_node *node,
                    cau_msec now, struct cau_text *ret)
{
    bool waits = node->state == CAU_NODE_WAITING &&
                 (node->why == CAU_WHY_NONE || node->why == CAU_WHY_PARALLEL_LIMIT ||
                  node->why == CAU_WHY_QUORUM_WOULD_BE_LOST);
    if (is_down(node)) {
        say_down(node, now, ret);
    } else if (waits) {
        say_held_up(screen, node->why, ret);
    }
    if (ret->size == 0 && node->why != CAU_WHY_WHAT_IF) {
        char sentence[CAU_SENTENCE_MAX];
        cau_text_say(ret, cau_sentence_status(screen->names, CAU_NO_NODE, node, sentence));
    }
    if (cau_final(node->state) && node->standby == CAU_STANDBY_OTHER) {
        cau_text_item(ret, "; ", "in an administrator's standby");
    }
}

/* Why it waits or failed, as far as there is room: first the advice goes, then the sentence for its
 * word. Where there is no reason, what it does; the state says that as well, so whole or not. */
static void put_why(struct line *line, const struct cau_status_node *node, const char *why)
{
    if (*why == '\0') {
        const char *does = !cau_final(node->state) ? cau_state_text(node->state)->activity : "";
        put(line, cau_columns(does) <= line->left ? does : "", line->left, false);
        return;
    }
    CAU_OWNED char *cause = xstrndup(why, strcspn(why, ";"));
    if (cau_columns(why) > line->left) {
        bool word = cau_columns(cause) > line->left && line->left < WHY_LEAST &&
                    node->service == 0 && !(cau_final(node->state) && node->why == CAU_WHY_NONE);
        why = word ? cau_word_reason(node->why) : cause;
    }
    put(line, why, line->left, false);
}

/* Returns whether its sentence was shown whole. */
static bool draw_node(const struct cau_screen *screen, uint32_t index, cau_msec now,
                      const struct widths *w, struct cau_text *ret)
{
    const struct cau_status_node *node = &screen->nodes[index];
    struct line line = line_in(ret, w->line);
    const char *colour = screen->colour ? colour_of(node) : "";
    char text[32];
    put(&line, screen->names->nodes[index], w->name, true);
    pad(&line, GAP);
    cau_text_say(ret, colour);
    put(&line, state_of(node), w->state, false);
    cau_text_say(ret, *colour != '\0' ? "\033[m" : "");
    pad(&line, GAP);
    write_elapsed(now - node->since, text);
    pad(&line, w->since - (uint32_t)strlen(text));
    put(&line, text, (uint32_t)strlen(text), false);
    pad(&line, GAP);
    if (node->attempts > 1 && (node->why == CAU_WHY_NONE || line.left >= WHY_LEAST)) {
        snprintf(text, sizeof text, "attempt %" PRIu32, node->attempts);
        put(&line, text, (uint32_t)strlen(text), false);
        pad(&line, GAP);
    }
    CAU_TEXT(why);
    explain(screen, node, now, &why);
    bool whole = cau_columns(why.data) <= line.left;
    put_why(&line, node, why.data);
    end(&line);
    return whole;
}

/* The sentence of the service guard for a node, with its remedy, broken at blanks into at most
 * `height` lines. */
static void draw_advice(const struct cau_screen *screen, uint32_t index, uint32_t width,
                        uint32_t height, struct cau_text *ret)
{
    const struct cau_status_node *node = &screen->nodes[index];
    char sentence[CAU_SENTENCE_MAX];
    CAU_OWNED char *text =
        xasprintf("%s: %s", screen->names->nodes[index],
                  cau_sentence_node(screen->names, index, node->why, node->service, sentence));
    struct line line = line_in(ret, width);
    for (char *rest = text, *word; (word = strsep(&rest, " ")) != NULL;) {
        if (line.left < width && cau_columns(word) > line.left) {
            if (--height == 0) {
                break;
            }
            end(&line);
        }
        put(&line, word, cau_columns(word) + 1, false);
    }
    end(&line);
}

/* "and 52 more: 30 Succeeded, 22 Waiting" */
static void draw_rest(const uint32_t *rest, bool dry_run, uint32_t width, struct cau_text *ret)
{
    struct line line = line_in(ret, width);
    uint32_t count = 0;
    CAU_TEXT(text);
    for (uint32_t state = CAU_NODE_STATES; state-- > 0;) {
        if (rest[state] > 0) {
            cau_text_item(&text, ", ", "%" PRIu32 " %s", rest[state],
                          dry_run && state == CAU_NODE_CANCELED
                              ? CAU_WOULD_BE_UPDATED
                              : cau_word_node_state((uint8_t)state));
            count += rest[state];
        }
    }
    CAU_OWNED char *whole = xasprintf("and %" PRIu32 " more: %s", count, text.data);
    put(&line, whole, width, false);
    end(&line);
}

void cau_screen_draw(const struct cau_screen *screen, cau_msec now, uint32_t width, uint32_t height,
                     struct cau_text *ret)
{
    uint32_t nodes = screen->names->node_count, rest[CAU_NODE_STATES] = {0};
    uint32_t room = height - draw_head(screen, now, width, height, ret);
    struct widths w = measure(screen, now, width);
    if (nodes < room) {
        cau_text_say(ret, "\n"); /* there is room for it */
    }
    bool all = nodes <= room;
    uint32_t left = all || room == 0 ? room : room - 1;
    for (uint32_t i = 0; i < nodes; i++) {
        rest[screen->nodes[i].state]++;
    }
    uint32_t cut = CAU_NO_NODE; /* the most urgent node whose service's sentence did not fit */
    for (int rank = 0; rank < (all ? 1 : RANKS); rank++) {
        for (uint32_t i = 0; i < nodes && left > 0; i++) {
            if (all || rank_of(&screen->nodes[i]) == (enum rank)rank) {
                bool whole = draw_node(screen, i, now, &w, ret);
                if (!whole && screen->nodes[i].service != 0 &&
                    (cut == CAU_NO_NODE ||
                     rank_of(&screen->nodes[i]) < rank_of(&screen->nodes[cut]))) {
                    cut = i;
                }
                rest[screen->nodes[i].state]--;
                left--;
            }
        }
    }
    if (!all && room > 0) {
        bool dry_run =
            (screen->run.notes & CAU_NOTE_WHAT_IF) != 0 && screen->run.why == CAU_WHY_NONE;
        draw_rest(rest, dry_run, width, ret);
    } else if (cut != CAU_NO_NODE && nodes + 2 < room) {
        cau_text_say(ret, "\n");
        draw_advice(screen, cut, width, room - nodes - 2, ret);
    }
}
