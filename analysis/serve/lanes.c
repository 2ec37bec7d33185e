/* The timeline of the page: a lane for each node and one for the votes. Each opens to a list that
 * says in words what its bars show. */
#include "analysis/chart.h"
#include "analysis/markup.h"
#include "analysis/rests.h"
#include "analysis/serve/page.h"
#include "core/driver/times.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

#define HALF_DAY_MS 43200000 /* times of a longer run are said with their day */

static double percent(const struct run *run, int64_t at_ms)
{
    double share = (double)rests_fold(run, at_ms) / fmax(1, (double)rests_fold(run, run->end_ms));
    return 100 * fmin(1, fmax(0, share));
}

/* Leaves the element open inside its style. */
static void begin_bar(FILE *to, const struct run *run, const char *class, int64_t from_ms,
                      int64_t to_ms)
{
    fprintf(to, "<i class=\"%s\" style=\"left:%.2f%%;width:%.2f%%;", class, percent(run, from_ms),
            percent(run, to_ms) - percent(run, from_ms));
}

static void end_bar(FILE *to, enum run_phase phase)
{
    const struct chart_look *look = &chart_phase_looks[phase];
    fprintf(to, "--c:#%06" PRIx32 "\" data-form=\"%d\" title=\"%s\"></i>", look->colour, look->form,
            look->legend);
}

/* Ends a lane's picture, and begins its list. */
static void end_track(FILE *to, const struct run *run)
{
    for (size_t i = 0; i < run->rest_count; i++) {
        begin_bar(to, run, "rest", run->rests[i].from_ms, run->rests[i].to_ms);
        fputs("\"></i>", to);
    }
    fputs("</span></summary>\n<ol>", to);
}

static void begin_item(FILE *to, const struct run *run, int64_t at_ms)
{
    char clock[48];
    markup_say(to, "<li><span class=\"soft\">%s</span> <span>",
               sight_clock(run, at_ms, run->end_ms > HALF_DAY_MS ? "%d %b %T" : "%T", clock));
}

static void say_steps(FILE *to, const struct run *run, const struct run_node *node)
{
    char took[32];
    for (size_t i = 0; i < node->lane.count; i++) {
        const struct cau_span *span = &node->lane.spans[i];
        bool goes_on = i + 1 < node->lane.count && strcmp(span[1].state, span->state) == 0;
        if ((span->phase == RUN_PHASE_HELD || goes_on) && span->to_ms - span->from_ms < 1000) {
            continue; /* the moment until the next view came */
        }
        begin_item(to, run, span->from_ms);
        markup_say(to, "<b>%s</b> for %s%s", span->state,
                   cau_format_duration(span->to_ms - span->from_ms, took),
                   span->down              ? ", down"
                   : cau_span_is_out(span) ? ", out of service"
                                           : "");
        if (span->attempt > 1) {
            fprintf(to, ", attempt %" PRIu32, span->attempt);
        }
        markup_say(to, "%s%s</span></li>\n", *span->why ? ": " : "", span->why);
    }
    if (node->ended_ms != RUN_NO_TIME) {
        begin_item(to, run, node->ended_ms);
        markup_say(to, "<b>%s</b>%s</span></li>\n", node->status,
                   node->restart_pending ? "; it still has to restart" : "");
    }
}

static void say_node(FILE *to, const struct run *run, const struct run_node *node)
{
    const struct cau_span *now = sight_doing(run, node);
    const char *state = now              ? now->state
                        : node->excluded ? "Excluded"
                        : *node->status  ? node->status
                                         : "No result";
    const char *class =
        now && now->phase != RUN_PHASE_TURN
            ? "live"
            : markup_status_class(now || node->excluded ? state : run_node_verdict(node));
    bool is_down = node->lane.now.down; /* then it waits for no turn, and takes no step */
    markup_say(to, "<details><summary><bdi>%s</bdi> <span class=\"state %s\">%s%s</span>",
               node->name, is_down ? "Failed" : class, is_down && now ? "Down" : state,
               is_down && !now ? ", down" : "");
    markup_say(to, " <span class=\"note sentence\">%s%s</span>",
               !*node->why && node->service_failure ? node->service_failure : node->why,
               node->left_suspended ? ". It is still out of service" : "");
    fputs("<span class=\"track\" aria-hidden=\"true\">", to);
    for (size_t i = 0; i < node->lane.count; i++) {
        const struct cau_span *span = &node->lane.spans[i];
        begin_bar(to, run,
                  span->phase == RUN_PHASE_TURN ? "thin"
                  : cau_span_is_out(span)       ? "tall"
                                                : "low",
                  span->from_ms, span->to_ms);
        end_bar(to, span->phase);
    }
    end_track(to, run);
    say_steps(to, run, node);
    fputs("</ol></details>\n", to);
}

/* The next row in which the votes are others. */
static size_t next_votes(const struct run *run, size_t row)
{
    const struct run_votes *old = &run->votes[row];
    while (row < run->vote_count && run->votes[row].total == old->total &&
           run->votes[row].needed == old->needed && run->votes[row].quorate == old->quorate) {
        row++;
    }
    return row;
}

static void say_votes(FILE *to, const struct run *run)
{
    int64_t most = 1;
    for (size_t i = 0; i < run->vote_count; i++) {
        most = run->votes[i].expected > most ? run->votes[i].expected : most;
    }
    fputs("<details id=\"votes\"><summary><b>Votes</b> <span class=\"state soft\">dashed: "
          "needed</span>"
          "<span class=\"track\" aria-hidden=\"true\">",
          to);
    for (size_t i = 0, next; i < run->vote_count; i = next) {
        const struct run_votes *votes = &run->votes[i];
        next = next_votes(run, i);
        int64_t until = next < run->vote_count ? run->votes[next].at_ms : run->end_ms;
        begin_bar(to, run, votes->quorate ? "present" : "present lost", votes->at_ms, until);
        fprintf(to, "height:%" PRId64 "%%\"></i>", 100 * votes->total / most);
        begin_bar(to, run, "needed", votes->at_ms, until);
        fprintf(to, "height:%" PRId64 "%%\"></i>", 100 * votes->needed / most);
    }
    end_track(to, run);
    for (size_t i = 0; i < run->vote_count; i = next_votes(run, i)) {
        const struct run_votes *votes = &run->votes[i];
        begin_item(to, run, votes->at_ms);
        fprintf(to, "<b>%" PRId64 " present</b>, %" PRId64 " needed%s</span></li>\n", votes->total,
                votes->needed, votes->quorate ? "" : ": no quorum");
    }
    fputs("</ol></details>\n", to);
}

static void say_axis(FILE *to, const struct run *run)
{
    /* half as many tics as a picture has: they must fit on a phone */
    const struct plot_axis axis = plot_axis_for(2 * rests_fold(run, run->end_ms));
    int64_t step_ms = (int64_t)(axis.step * axis.unit_ms), tics[RESTS_TICS_MAX];
    size_t count = rests_tics(run, step_ms, run->zero_utc_ms, tics);
    char clock[48], day[48];
    fputs("<div class=\"axis soft\" aria-hidden=\"true\"><span class=\"track\">", to);
    for (size_t i = 0; i < count; i++) {
        fprintf(to, "<span style=\"left:%.2f%%\">%s%s</span>", percent(run, tics[i]),
                run->end_ms > HALF_DAY_MS ? sight_clock(run, tics[i], "%d %b<br>", day) : "",
                sight_clock(run, tics[i], step_ms < 60000 ? "%T" : "%R", clock));
    }
    fputs("</span></div>\n", to);
}

static void say_legend(FILE *to, const struct run *run)
{
    bool occurs[RUN_PHASES] = {false};
    char length[32];
    for (size_t i = 0; i < run->node_count; i++) {
        for (size_t k = 0; k < run->nodes[i].lane.count; k++) {
            occurs[run->nodes[i].lane.spans[k].phase] = true;
        }
    }
    fputs("<ul class=\"legend soft\" aria-hidden=\"true\">", to);
    for (enum run_phase phase = 0; phase < RUN_PHASES; phase++) {
        if (occurs[phase]) {
            fprintf(to, "<li><i class=\"%s\" style=\"", phase == RUN_PHASE_TURN ? "thin" : "low");
            end_bar(to, phase);
            fprintf(to, "%s</li>", chart_phase_looks[phase].legend);
        }
    }
    for (size_t i = 0; i < run->rest_count; i++) {
        fprintf(to, "%s%s%s", i ? ", " : "<li><i class=\"rest\"></i>",
                rests_word(&run->rests[i], length),
                i + 1 == run->rest_count ? " cut out</li>" : "");
    }
    fputs("</ul>\n", to);
}

void serve_lanes(FILE *to, const struct run *run)
{
    fputs("<section id=\"lanes\" class=\"card\"><h2>Timeline</h2>\n<p class=\"soft\">A tall bar "
          "means out of service. Open a lane to see its steps.</p>\n",
          to);
    say_axis(to, run);
    for (size_t i = 0; i < run->node_count; i++) {
        say_node(to, run, &run->nodes[i]);
    }
    if (run->vote_count) {
        say_votes(to, run);
    }
    say_legend(to, run);
    fputs("</section>\n", to);
}
