/* See page.h. The page says nothing of the run's options, its manifest or what programs printed:
 * these may hold secrets, and the connection is not encrypted. */
#include "analysis/serve/page.h"
#include "analysis/markup.h"
#include "analysis/quorum.h"
#include "analysis/services.h"
#include "core/driver/times.h"
#include "core/util/owned.h"

#include <inttypes.h>
#include <string.h>

static const char page_css[] = {
#embed "page.css" suffix(, 0)
};

#define NAMES_TOLD  4 /* of nodes that share a sentence */
#define VOTES_DRAWN 32
#define NEWS_MS     10000 /* a shorter wait is not read out */
#define DAY_MS      86400000

static const char *state_of(const struct sight *sight)
{
    return sight->live ? sight->state : *sight->run->status ? sight->run->status : "Unfinished";
}

static const char *name_of(const struct run *run)
{
    return *run->cluster ? run->cluster : "Unnamed cluster";
}

struct tally {
    size_t all, done, failed, out, working, held;
};

static struct tally tally_of(const struct run *run)
{
    struct tally tally = {0};
    for (size_t i = 0; i < run->node_count; i++) {
        const struct run_node *node = &run->nodes[i];
        const struct cau_span *span = sight_doing(run, node);
        tally.all += !node->excluded;
        tally.done += !node->excluded && *node->status && strcmp(node->status, "Canceled") != 0;
        tally.failed += strstr(node->status, "Failed") != NULL;
        tally.out +=
            node->lane.now.standby != CAU_STANDBY_NO || node->lane.now.down || node->left_suspended;
        tally.working += span && strcmp(span->state, "Waiting") != 0;
        tally.held += span && *span->why;
    }
    return tally;
}

/* ---- why ---- */

/* Why a node has been waiting for at least so long, or "". */
static const char *wait_of(const struct run *run, size_t node, int64_t least_ms)
{
    const struct cau_span *span = sight_doing(run, &run->nodes[node]);
    return span && span->to_ms - span->from_ms >= least_ms ? span->why : "";
}

/* Each reason once, after the nodes that it holds back. */
static void say_waits(FILE *to, const struct run *run, int64_t least_ms)
{
    for (size_t i = 0; i < run->node_count; i++) {
        const char *why = wait_of(run, i, least_ms);
        size_t count = 0;
        for (size_t k = 0; *why && k < run->node_count; k++) {
            bool same = strcmp(wait_of(run, k, least_ms), why) == 0;
            if (same && k < i) {
                break;
            }
            if (same && count++ < NAMES_TOLD) {
                markup_say(to, k == i ? "<p><b><bdi>%s</bdi>" : ", <bdi>%s</bdi>",
                           run->nodes[k].name);
            }
        }
        if (count > NAMES_TOLD) {
            fprintf(to, " and %zu more", count - NAMES_TOLD);
        }
        if (count > 0) {
            markup_say(to, "</b>: %s.</p>\n", why);
        }
    }
}

/* What stands between backquotes is a command. */
static void say_sentence(FILE *to, const char *sentence)
{
    CAU_OWNED char *copy = *sentence ? xstrdup(sentence) : NULL;
    char *rest = copy;
    if (copy) {
        fputs("<p class=\"sentence\">", to);
        for (bool code = false; rest; code = !code) {
            markup_say(to, code ? "<code>%s</code>" : "%s", strsep(&rest, "`"));
        }
        fputs(".</p>\n", to);
    }
}

static void say_why(FILE *to, const struct sight *sight, const struct tally *tally)
{
    const struct run *run = sight->run;
    bool orphan = !sight->live && !*run->status, waits = tally->held || *sight->why || orphan;
    bool told = waits || *run->why || run->note_count || *run->warning || *sight->down;
    markup_say(to, "<section id=\"why\" class=\"card %s\"><h2>%s</h2>\n", told ? "attention" : "",
               *run->status ? "How it ended"
               : waits      ? "Why it is waiting"
                            : "Right now");
    if (orphan) {
        fputs("<p>No coordinator on this host is working on this run; this is its last known "
              "state. <code>caucus status</code> shows whether it continues elsewhere.</p>\n",
              to);
    }
    say_sentence(to, sight->why);
    say_waits(to, run, 0);
    say_sentence(to, sight->down);
    say_sentence(to, run->why);
    say_sentence(to, run->warning);
    for (size_t i = 0; i < run->note_count; i++) {
        say_sentence(to, run->notes[i]);
    }
    if (!told) {
        say_sentence(to, sight->live ? "nothing is holding the run back"
                         : tally->failed
                             ? "the run reached its end; the timeline shows why nodes failed"
                             : "the run reached its end, and no node failed");
    }
    fputs("</section>\n", to);
}

/* ---- figures ---- */

static void say_nodes(FILE *to, const struct tally *tally)
{
    fprintf(to,
            "<section class=\"card\"><h2>Nodes</h2><p><strong>%zu</strong> of %zu done</p>\n"
            "<div class=\"meter\"><i class=\"good\" style=\"flex:%zu\"></i><i class=\"bad\" "
            "style=\"flex:%zu\"></i><i style=\"flex:%zu\"></i></div>\n"
            "<p class=\"soft\">%zu failed, %zu out of service</p></section>\n",
            tally->done, tally->all, tally->done - tally->failed, tally->failed,
            tally->all - tally->done, tally->failed, tally->out);
}

static void say_votes(FILE *to, const struct sight *sight)
{
    const struct run *run = sight->run;
    const struct run_votes *votes = run->vote_count ? &run->votes[run->vote_count - 1] : NULL;
    fputs("<section class=\"card\"><h2>Votes</h2>", to);
    if (votes) {
        fprintf(to,
                "<p><strong>%" PRId64 "</strong> of %" PRId64 ", %" PRId64 "&nbsp;needed</p>\n"
                "<div class=\"meter votes\">",
                votes->total, votes->expected, votes->needed);
        for (int64_t i = 0; i < votes->expected && votes->expected <= VOTES_DRAWN; i++) {
            fprintf(to, "<i class=\"%s\"></i>",
                    i >= votes->total ? ""
                    : votes->quorate  ? "good"
                                      : "bad");
        }
        fputs("</div>\n", to);
    }
    if (votes && sight->live && !votes->quorate) {
        fputs("<p class=\"Failed\">The cluster has no quorum.</p>", to);
    } else if (votes && sight->live && !quorum_was_lost(run)) {
        fprintf(to, "<p class=\"soft\">Quorum holds with %" PRId64 " to spare.</p>", votes->margin);
    } else {
        CAU_OWNED char *sentence = quorum_sentence(run);
        markup_say(to, "<p class=\"%s\">%s</p>", quorum_was_lost(run) ? "Failed" : "soft",
                   sentence);
    }
    fputs("</section>\n", to);
}

/* To the nearest minute; with its day, if it is far off. */
static char *end_word(const struct run *run, int64_t at_ms, char buf[48])
{
    return sight_clock(run, at_ms + 30000,
                       at_ms - run->end_ms < DAY_MS / 2 ? "%H:%M" : "%a %d %b %H:%M", buf);
}

static void say_end(FILE *to, const struct sight *sight, const struct tally *tally)
{
    const struct run *run = sight->run;
    char first[48], second[48], took[32];
    cau_format_duration(run->end_ms - run->start_ms, took);
    markup_say(to, "<section class=\"card\"><h2>%s</h2>",
               sight->live    ? "Expected end"
               : *run->status ? "Ended"
                              : "Last record");
    if (!sight->live) {
        markup_say(to, "<p><strong>%s</strong> %s</p><p class=\"soft\">After %s.</p></section>\n",
                   sight_clock(run, run->end_ms, "%H:%M", first),
                   sight_clock(run, run->end_ms, "%Z, %a %d %b", second), took);
        return;
    }
    if (!sight->foreseen || *sight->why || (tally->held && !tally->working)) {
        markup_say(to, "<p><strong>Unknown</strong></p><p class=\"soft\">%s.",
                   sight->foreseen ? "The run is being held back" : "This run has no forecast");
    } else {
        markup_say(to,
                   "<p><strong>%s</strong> <b class=\"Failed\">%s</b></p>"
                   "<p class=\"soft\">By %s in nine of ten cases.",
                   end_word(run, sight->end.half, first), sight->end.late ? "late" : "",
                   end_word(run, sight->end.most, second));
    }
    markup_say(to, "<br>Running for %s.</p></section>\n", took);
}

/* ---- the whole ---- */

/* What the script gives a screen reader when it changes: so no clock, and no single steps. */
static void say_news(FILE *to, const struct sight *sight, const struct tally *tally)
{
    const struct run *run = sight->run;
    bool lost = run->vote_count && !run->votes[run->vote_count - 1].quorate;
    markup_say(to, "<div id=\"news\" hidden>%s. ", state_of(sight));
    fprintf(to, "%zu of %zu nodes done, %zu failed. %s", tally->done, tally->all, tally->failed,
            lost ? "The cluster has no quorum. " : "");
    say_waits(to, run, NEWS_MS);
    fputs("</div>\n", to);
}

/* `final`: the script need not ask again. */
static void begin_page(FILE *to, const char *state, const char *name, bool final)
{
    markup_say(to,
               "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n"
               "<meta name=\"viewport\" content=\"width=device-width,initial-scale=1\">\n"
               "<link rel=\"icon\" href=\"data:,\">\n<title>%s: %s</title>\n",
               name, state);
    fprintf(to,
            "<style>\n%s%s</style>\n<script src=\"page.js\" defer></script>\n</head>\n<body>\n"
            "<header><b>Caucus</b><span id=\"link\"></span>"
            "<button id=\"freeze\" hidden>Freeze page</button>"
            "<span id=\"spoken\" role=\"status\"></span></header>\n<main%s>\n",
            markup_style, page_css, final ? " data-final" : "");
}

static void say_run(FILE *to, const struct sight *sight)
{
    const struct run *run = sight->run;
    const struct tally tally = tally_of(run);
    char began[48];
    markup_say(to,
               "<h1><bdi>%s</bdi> <span class=\"badge %s\">%s</span></h1>\n"
               "<p class=\"soft\">%s of %s</p>\n<div class=\"cards\">\n",
               name_of(run), sight->live ? "live" : services_status_class(run), state_of(sight),
               run->simulated ? "Simulated run" : "Run",
               sight_clock(run, run->start_ms, "%a %d %b %Y, %H:%M %Z", began));
    say_nodes(to, &tally);
    say_votes(to, sight);
    say_end(to, sight, &tally);
    say_why(to, sight, &tally);
    if (run->service_count > 0) {
        fprintf(to, "<section id=\"services\" class=\"card\"><h2>Services%s</h2><dl>\n",
                *run->status || run->simulated ? "" : ", as of the last finished node");
        CAU_OWNED char *down = services_list(run, true), *no_spare = services_list(run, false);
        markup_say(to, *down ? "<dt>Downtime</dt><dd>%s</dd>\n" : "", down);
        markup_say(to, *no_spare ? "<dt>Without a spare copy</dt><dd>%s</dd>\n" : "", no_spare);
        fputs("</dl></section>\n", to);
    }
    fputs("</div>\n", to);
    serve_lanes(to, run);
    markup_say(to,
               "<p class=\"soft foot\">Run <code>%s</code>. Updates, logs and options are in its "
               "report: <code>caucus report DIR</code>.</p>\n",
               run->run_id);
    say_news(to, sight, &tally);
}

char *serve_page(const char *dir)
{
    CAU_OWNED char *why = NULL;
    struct sight sight;
    char *page = NULL;
    size_t size = 0;
    FILE *to = xcheck(open_memstream(&page, &size));
    if (sight_take(&sight, dir, &why)) {
        begin_page(to, state_of(&sight), name_of(sight.run), dir && *sight.run->status);
        say_run(to, &sight);
        run_free(sight.run);
    } else {
        begin_page(to, "no run to show", "Caucus", false);
        markup_say(to, "<h1>No run to show</h1>\n<p id=\"news\">%s.</p>\n", why);
    }
    markup_end_page(to);
    markup_close(to);
    return page;
}
