/* The page: the outcome first, then the pictures, then the tables that prove them.
 *
 * Each text from outside passes through markup_escape(); the markup is written by the functions
 * here and by gnuplot only. A section that would be empty says so in a sentence or is left out. */
#include "analysis/html.h"
#include "analysis/left_out.h"
#include "analysis/markup.h"
#include "analysis/memory.h"
#include "analysis/quorum.h"
#include "analysis/services.h"
#include "analysis/timeline.h"
#include "core/cli/options.h"
#include "core/driver/report/summary.h"
#include "core/driver/times.h"
#include "core/driver/words.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* "PartiallyFailed" as a style class and a word. */
static void say_status(FILE *to, const char *tag, const char *status)
{
    fprintf(to, "<%s class=\"%s\">", tag, markup_status_class(status));
    markup_escape(to, *status ? status : "no result");
    fprintf(to, "</%s>", tag);
}

/* A time since the zero point, as the eye finds it in the timeline. */
static void say_time(FILE *to, const struct run *run, int64_t at_ms)
{
    char stamp[32], clock[32];
    markup_say(to, "<td class=\"t\" title=\"%s\">%s</td>", run_word_time(run, at_ms, stamp),
               run_word_clock(at_ms, clock));
}

static size_t count_status(const struct run *run, const char *status)
{
    size_t count = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        count += strcmp(run_node_status_text(&run->nodes[i]), status) == 0;
    }
    return count;
}

static void say_outcome(FILE *to, const struct run *run)
{
    static const struct {
        const char *status, *words;
    } parts[] = {{"Succeeded", "succeeded"},
                 {"PartiallyFailed", "partially failed"},
                 {"Failed", "failed"},
                 {"Canceled", "skipped or canceled"},
                 {CAU_WOULD_BE_UPDATED, CAU_WOULD_BE_UPDATED},
                 {"no result", "without a result"}};
    markup_say(to, "<header>\n<h1>%s of %s", run->rollback ? "Rollback" : "Update run",
               *run->cluster ? run->cluster : "an unnamed cluster");
    fputs(run->simulated ? " <small>(simulated)</small></h1>\n" : "</h1>\n", to);
    fputs("<p class=\"outcome\">", to);
    markup_say(to, "<strong class=\"%s\">%s%s%s</strong>", services_status_class(run),
               *run->status ? run->status : "no result",
               run->unexpected_count ? ", with unexpected downtime" : "",
               left_out_nodes(run) ? ", with omissions" : "");
    if (run->node_count == 0) {
        fputs(". No node took part.", to);
    } else {
        fprintf(to, ". Of %zu node%s,", run->node_count, run->node_count == 1 ? "" : "s");
    }
    const char *before = " ";
    for (size_t i = 0; i < ARRAY_SIZE(parts); i++) {
        size_t count = count_status(run, parts[i].status);
        if (count == 0) {
            continue;
        }
        fprintf(to, "%s%zu %s", before, count, parts[i].words);
        before = ", ";
    }
    fputs(run->node_count ? ".</p>\n" : "</p>\n", to);
    if (quorum_was_lost(run)) {
        CAU_OWNED char *quorum = quorum_sentence(run);
        markup_say(to, "<p class=\"outcome\"><strong class=\"Failed\">%s</strong></p>\n", quorum);
    }
    if (run->unexpected_count) {
        markup_say(to, "<p class=\"Failed\"><strong>Warning:</strong> %s.</p>\n", run->warning);
    }
    if (*run->why) {
        markup_say(to, "<p>The run ended because %s.</p>\n", run->why);
    }
    for (size_t i = 0, count = 0; i < run->node_count && count < 4; i++) {
        if (run->nodes[i].service_failure) {
            markup_say(to, "<p class=\"Failed\">On <strong>%s</strong>: %s.</p>\n",
                       run->nodes[i].name, run->nodes[i].service_failure);
            count++;
        }
    }
    for (size_t i = 0; i < run->risk_count; i++) {
        markup_say(to, "<p><strong class=\"PartiallyFailed\">At risk:</strong> %s.</p>\n",
                   run->risks[i]);
    }
    for (size_t i = 0; i < run->note_count; i++) {
        markup_say(to, "<p><strong>Note:</strong> %s.</p>\n", run->notes[i]);
    }
    if (!*run->status) {
        fputs("<p>The run has no result: it is still in progress, or its coordinator died.</p>\n",
              to);
    }
}

static void say_summary(FILE *to, const struct run *run)
{
    char text[32];
    int64_t out_ms = 0;
    uint64_t restarts = 0;
    for (size_t i = 0; i < run->node_count; i++) {
        out_ms += run->nodes[i].suspended_ms;
        restarts += run->nodes[i].restarts;
    }
    CAU_OWNED char *quorum = quorum_sentence(run);
    fputs("<dl>\n", to);
    if (*run->zero) {
        markup_say(to, "<dt>Started</dt><dd>%s</dd>\n", run_word_time(run, run->start_ms, text));
        markup_say(to, "<dt>Duration</dt><dd>%s</dd>\n",
                   cau_format_duration(run->end_ms - run->start_ms, text));
    }
    services_html_summary(to, run);
    markup_say(to, "<dt>Nodes out of service</dt><dd>%s in total</dd>\n",
               cau_format_duration(out_ms, text));
    fprintf(to, "<dt>Restarts</dt><dd>%" PRIu64 "</dd>\n", restarts);
    markup_say(to, "<dt>Quorum</dt><dd class=\"%s\">%s</dd>\n",
               quorum_was_lost(run) ? "Failed" : "", quorum);
    if (run->vote_count > 0) {
        markup_say(to, "<dt>No spare vote</dt><dd>%s</dd>\n",
                   cau_format_duration(run_exposed_ms(run), text));
        markup_say(to, "<dt>Only one node in service</dt><dd>%s</dd>\n",
                   cau_format_duration(run_last_place_ms(run), text));
    }
    if (*run->run_id) {
        markup_say(to, "<dt>Run</dt><dd><code>%s</code></dd>\n", run->run_id);
    }
    if (*run->scenario) {
        markup_say(to, "<dt>Scenario</dt><dd>%s</dd>\n", run->scenario);
    }
    if (*run->assumed) {
        markup_say(to, "<dt>Assumed</dt><dd>%s</dd>\n", run->assumed);
    }
    fputs("</dl>\n</header>\n", to);
}

static int say_pictures(FILE *to, const struct run *run, const char *missing, const char *dir)
{
    if (missing) {
        markup_say(to, "<h2>Pictures</h2>\n<p>There are none: %s.</p>\n", missing);
        return 0;
    }
    fputs("<h2>What happened when</h2>\n", to);
    int error = markup_picture(
        to, dir, "timeline",
        "The coordinator is the Caucus process that drives the run. It drains a node by moving its "
        "services to other nodes; failback moves them back. A fenced node was switched off by the "
        "cluster. Also saved as timeline.svg.");
    if (error || run->vote_count == 0) {
        return error; /* the summary has said what is known of quorum */
    }
    fputs("<h2>Quorum</h2>\n", to);
    return markup_picture(
        to, dir, "quorum",
        "The cluster runs services only while it has quorum, that is, at least the votes needed. "
        "With no spare vote, one more failure would stop them. Also saved as quorum.svg.");
}

/* In which attempts: those from `first` to `last` of the node's errors, which are all alike. */
static void say_attempts(FILE *to, const struct run_node *node, size_t first, size_t last)
{
    uint32_t from = node->errors[first].attempt, until = node->errors[last].attempt;
    size_t times = last - first + 1;
    if (until == 0) {
        fputs("Before its turn: ", to);
    } else if (from == 0) {
        fprintf(to, "Before its turn and until attempt %" PRIu32 ": ", until);
    } else if (from != until) {
        fprintf(to, "Attempts %" PRIu32 " %s %" PRIu32 " failed: ", from,
                until == from + 1 ? "and" : "to", until);
    } else if (times > 1) {
        fprintf(to, "Attempt %" PRIu32 " failed %zu times: ", from, times);
    } else {
        fprintf(to, "Attempt %" PRIu32 " failed: ", from);
    }
}

/* Its errors, equal ones in a row once. True: the last one is what it ended with. */
static bool say_errors(FILE *to, const struct run_node *node)
{
    bool same = false;
    for (size_t i = 0, last; i < node->error_count; i = last + 1) {
        last = i;
        while (last + 1 < node->error_count &&
               strcmp(node->errors[last + 1].reason, node->errors[i].reason) == 0) {
            last++;
        }
        same = last + 1 == node->error_count && strcmp(node->errors[i].reason, node->reason) == 0;
        fputs(i > 0 ? " " : "", to);
        if (node->ended_ms != RUN_NO_TIME && node->errors[i].at_ms > node->ended_ms) {
            fputs("After its turn: ", to);
        } else {
            say_attempts(to, node, i, last);
        }
        markup_say(to, same ? "%s (<code>%s</code>)." : "%s.", node->errors[i].why, node->reason);
    }
    return same;
}

/* What the restart was, unless it was what it usually is. */
static const char *restart_said(const struct run_node *node)
{
    static const struct {
        const char *boot, *soft, *said; /* "" = any */
    } all[] = {
        {"SoftReboot", "", "It had a soft restart."},
        {"PluginCustomReboot", "", "A plug-in restarted it."},
        {"FullReboot", "Enabled", "A soft restart failed, so a full restart was done."},
        {"FullReboot", "Bypassed", "A full restart was done: the soft restart was bypassed."},
        {"FullReboot", "NotInstalled",
         "A full restart was done: no tool for a soft restart is installed."},
    };
    if (strcmp(node->rebooted, "Failed") == 0) {
        return strcmp(node->boot, "SoftReboot") == 0 ? "Its soft restart did not succeed." : "";
    }
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (strcmp(node->boot, all[i].boot) == 0 &&
            (*all[i].soft == '\0' || strcmp(node->soft, all[i].soft) == 0)) {
            return all[i].said;
        }
    }
    return "";
}

/* What happened to a node and why, in sentences. */
static void say_story(FILE *to, const struct run_node *node)
{
    const char *const more[] = {
        restart_said(node),
        node->omission_count ? "Something was left out: see above." : "",
        node->restart_pending ? "It still has to restart to complete an update." : "",
        node->left_suspended
            ? "It is still out of service; return it to service when it is repaired."
            : "",
        node->details_missing
            ? "An earlier coordinator updated this node; the details are not available."
            : "",
    };
    const char *before = node->error_count > 0 ? " " : "";
    fputs("<td class=\"s\">", to);
    if (!say_errors(to, node) && *node->why) {
        fputs(*before ? " In the end: " : "", to);
        if (cau_sentence_canceled(node->status, node->reason) != NULL) {
            markup_say(to, "%s.", node->why);
        } else {
            markup_say(to, "%s (<code>%s</code>).", node->why, node->reason);
        }
        before = " ";
    }
    for (size_t i = 0; i < ARRAY_SIZE(more); i++) {
        if (*more[i]) {
            fprintf(to, "%s%s", before, more[i]);
        }
        before = *more[i] ? " " : before;
    }
    if (node->trial_detail) {
        markup_say(to, "%sRestart: %s.", before, node->trial_detail);
        before = " ";
    }
    if (!*before) {
        fputs(strcmp(node->status, "Succeeded") == 0 ? "Nothing to report." : "&ndash;", to);
    }
    fputs("</td>", to);
}

static void say_nodes(FILE *to, const struct run *run)
{
    char text[32];
    if (run->node_count == 0) {
        return;
    }
    CAU_OWNED char *columns =
        xasprintf("Node|Result|#Attempts|#Restarts|#Out of service|#Updates %s|#Updates failed|"
                  "What happened and why",
                  run->rollback ? "undone" : "installed");
    markup_begin_table(to, "Nodes", columns);
    for (size_t i = 0; i < run->node_count; i++) {
        const struct run_node *node = &run->nodes[i];
        markup_say(to, "<tr><th scope=\"row\"><bdi>%s</bdi></th><td>", node->name);
        bool incomplete = node->omission_count > 0 && strcmp(node->status, "Succeeded") == 0;
        markup_say(to, "<strong class=\"%s\">%s</strong>",
                   markup_status_class(incomplete ? "PartiallyFailed" : run_node_verdict(node)),
                   run_node_status_text(node));
        fprintf(to,
                "</td><td class=\"n\">%" PRIu32 "</td><td class=\"n\">%" PRIu32
                "</td><td class=\"n\">%s</td><td class=\"n\">%" PRIu32
                "</td><td class=\"n\">%" PRIu32 "</td>",
                node->attempts, node->restarts,
                node->suspended_ms ? cau_format_duration(node->suspended_ms, text) : "&ndash;",
                node->succeeded, node->failed);
        say_story(to, node);
        fputs("</tr>\n", to);
    }
    markup_end_table(to);
}

/* The moments until the next view came are in the tables, and no news to anybody here. */
static bool is_held(const struct run_span *span)
{
    return (span->phase == RUN_PHASE_HELD || span->phase == RUN_PHASE_DOWN ||
            span->phase == RUN_PHASE_STORAGE) &&
           span->to_ms - span->from_ms >= 1000;
}

struct wait {
    const struct run_node *node;
    const struct run_span *span;
};

static int compare_waits(const void *a, const void *b)
{
    const struct wait *x = a, *y = b;
    if (x->span->from_ms != y->span->from_ms) {
        return x->span->from_ms < y->span->from_ms ? -1 : 1;
    }
    return (int)(x->node != y->node ? x->node - y->node : x->span - y->span);
}

static void say_waits(FILE *to, const struct run *run)
{
    CAU_OWNED struct wait *waits = NULL;
    size_t count = 0;
    char text[32];
    for (size_t i = 0; i < run->node_count; i++) {
        for (size_t k = 0; k < run->nodes[i].span_count; k++) {
            if (is_held(&run->nodes[i].spans[k])) {
                *ARRAY_APPEND(waits, count) =
                    (struct wait){&run->nodes[i], &run->nodes[i].spans[k]};
            }
        }
    }
    if (count == 0) {
        return;
    }
    qsort(waits, count, sizeof *waits, compare_waits);
    markup_begin_table(to, "Why nodes had to wait", "At|Node|State|#For|Why");
    for (size_t i = 0; i < count; i++) {
        const struct run_span *span = waits[i].span;
        fputs("<tr>", to);
        say_time(to, run, span->from_ms);
        markup_say(to, "<td><bdi>%s</bdi></td><td>%s</td><td class=\"n\">%s</td><td class=\"s\">%s",
                   waits[i].node->name, span->state,
                   cau_format_duration(span->to_ms - span->from_ms, text),
                   *span->reason ? span->why : "it waited for storage to be repaired");
        markup_say(to, *span->reason ? " (<code>%s</code>)</td></tr>\n" : "</td></tr>\n",
                   span->reason);
    }
    markup_end_table(to);
}

/* Why it failed, and what its installer printed last, folded away. */
static void say_cause(FILE *to, const struct run_update *update)
{
    if (*update->cause) {
        markup_say(to, "<br>%s", update->cause);
    }
    if (update->log_count == 0) {
        return;
    }
    fputs("<details><summary>Last lines of its log</summary><pre>", to);
    for (size_t i = 0; i < update->log_count; i++) {
        markup_say(to, "%s\n", update->log[i]);
    }
    fputs("</pre></details>", to);
}

static void write_removals(FILE *to, const struct run_node *node)
{
    for (size_t i = 0; i < node->removal_count; i++) {
        markup_say(to,
                   "<tr><td><bdi>%s</bdi></td><td><code>%s</code></td><td>%s &rarr; none</td>"
                   "<td></td><td>removed</td><td></td><td></td></tr>\n",
                   node->name, node->removals[i].name, node->removals[i].version);
    }
}

static void say_updates(FILE *to, const struct run *run)
{
    if (run->update_count == 0) {
        fputs("<h2>Updates</h2>\n<p>No update was offered to any node.</p>\n", to);
        return;
    }
    markup_begin_table(to, run->rollback ? "Package changes" : "Updates",
                       "Node|Update|Title|Download|Installation|#Error code|Restart");
    for (size_t n = 0; n < run->node_count; n++) {
        for (size_t i = run->nodes[n].first_update; i; i = run->updates[i - 1].next) {
            const struct run_update *update = &run->updates[i - 1];
            markup_say(to, "<tr><td><bdi>%s</bdi></td><td><code>%s</code></td><td title=\"%s\">%s",
                       run->nodes[n].name, update->id, update->description, update->title);
            if (*update->previous != '\0') {
                markup_say(to, "<br>%s &rarr; %s", update->previous, update->version);
            }
            fputs("</td><td>", to);
            say_status(to, "span", *update->staged ? update->staged : "not done");
            fputs("</td><td>", to);
            say_status(to, "span", run_update_result(&run->nodes[n], update));
            if (update->installs > 1) {
                fprintf(to, ", tried %" PRIu32 " times", update->installs);
            }
            say_cause(to, update);
            fprintf(to, "</td><td class=\"n\">");
            fprintf(to, update->error ? "%" PRId64 : "&ndash;", update->error);
            fprintf(to, "</td><td>%s</td></tr>\n",
                    !*update->installed ? "not known"
                    : update->restart   ? "required"
                                        : "no");
        }
        write_removals(to, &run->nodes[n]);
    }
    markup_end_table(to);
    for (size_t n = 0; n < run->node_count; n++) {
        if (run->nodes[n].undo_obstacle != NULL) {
            markup_say(to, "<p><bdi>%s</bdi>: %s</p>\n", run->nodes[n].name,
                       run->nodes[n].undo_obstacle);
        }
    }
}

static void say_faults(FILE *to, const struct run *run)
{
    size_t count = 0;
    for (size_t i = 0; i < run->mark_count; i++) {
        count += *run->marks[i].event != '\0';
    }
    if (count == 0) {
        fprintf(to, "<h2>Faults and events</h2>\n<p>%s</p>\n",
                run->simulated ? "No fault happened." : "No external events were recorded.");
        return;
    }
    markup_begin_table(to, "Faults and events", "At|Where|Event|Details");
    for (size_t i = 0; i < run->mark_count; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (!*mark->event) {
            continue;
        }
        fputs("<tr>", to);
        say_time(to, run, mark->at_ms);
        markup_say(to, "<td><bdi>%s</bdi></td><td>%s%s</td><td>%s</td></tr>\n",
                   *mark->who ? mark->who : "cluster", mark->coordinator ? "coordinator " : "",
                   mark->label, streq(mark->label, mark->text) ? "" : mark->text);
    }
    markup_end_table(to);
}

static void say_roles(FILE *to, const struct run *run)
{
    char text[32];
    if (run->role_count == 0 || run->service_count > 0) { /* those say the same, better */
        return;
    }
    markup_begin_table(to, "Roles",
                       "Role|Initial node|Final node|#Moves|#Stops|#Not running|#Longest stop");
    for (size_t i = 0; i < run->role_count; i++) {
        const struct run_role *role = &run->roles[i];
        bool down = role->since_ms != RUN_NO_TIME;
        markup_say(
            to,
            "<tr><th scope=\"row\"><bdi>%s</bdi></th><td><bdi>%s</bdi></td><td><bdi>%s</bdi></td>",
            role->name, role->home, down ? "nowhere" : role->node);
        fprintf(to,
                "<td class=\"n\">%" PRIu32 "</td><td class=\"n\">%" PRIu32
                "</td><td class=\"n\">%s</td>",
                role->moves, role->stops,
                role->down_ms ? cau_format_duration(role->down_ms, text) : "&ndash;");
        fprintf(to, "<td class=\"n\">%s</td></tr>\n",
                role->longest_ms ? cau_format_duration(role->longest_ms, text) : "&ndash;");
    }
    markup_end_table(to);
}

/* A default that depends on the cluster does not count, so that its value is shown. */
static bool is_default(const struct run_fact *fact, const struct cau_option *option)
{
    return option != NULL &&
           (option->fallback != NULL ? streq(fact->value, option->fallback)
                                     : *fact->value == '\0' || streq(fact->value, "false"));
}

static void write_options(FILE *to, const struct run_facts *facts, bool defaults)
{
    fputs("<dl>\n", to);
    for (const struct run_fact *fact = facts->list; fact < facts->list + facts->count; fact++) {
        const struct cau_option *option = cau_option_find(fact->name);
        if (is_default(fact, option) == defaults) {
            CAU_OWNED char *about =
                option ? xstrndup(option->explain, cau_option_gist(option)) : NULL;
            markup_say(to, "<dt><code>%s</code></dt><dd>%s", fact->name,
                       *fact->value ? fact->value : "(empty)");
            markup_say(to, about ? "<br><span class=\"soft\">%s</span></dd>\n" : "</dd>\n", about);
        }
    }
    fputs("</dl>\n", to);
}

static void write_settings(FILE *to, const struct run *run)
{
    if (run->parameters.count > 0) {
        fputs("<h2>Run parameters</h2>\n<p class=\"soft\"><code>caucus policy explain NAME</code> "
              "describes an option in full.</p>\n",
              to);
        write_options(to, &run->parameters, false);
        fputs("<details><summary>The other options, which had their default values</summary>\n"
              "<p class=\"soft\">A plug-in finds and installs updates, for example with apt. "
              "Some options exist only for compatibility with Windows.</p>\n",
              to);
        write_options(to, &run->parameters, true);
        fputs("</details>\n", to);
    }
    if (run->versions.count > 0) {
        fputs("<h2>Versions</h2>\n<p class=\"soft\">What is needed to repeat the run: the versions "
              "of Caucus, of its decision logic "
              "(core) and of its file formats. A simulation also has its engine, the seed of its "
              "random numbers, and its number in a series of runs.</p>\n",
              to);
        write_options(to, &run->versions, false);
    }
}

/* What was forecast of a real run, and how it differed. */
static void say_forecast(FILE *to, const char *dir)
{
    CAU_OWNED char *text = run_read_file(dir, "forecast.txt", NULL); /* most runs have none */
    if (text != NULL) {
        markup_say(to, "<h2>Forecast</h2>\n<pre tabindex=\"0\">%s</pre>\n", text);
    }
}

static int say_page(FILE *to, const struct run *run, const char *missing, const char *dir)
{
    CAU_OWNED char *headline = timeline_headline(run);
    markup_begin_page(to, headline);
    say_outcome(to, run);
    if (run->plan != NULL) {
        char duration[32];
        markup_say(to, "<p>The run followed the plan %s; it took %s.</p>\n", run->plan,
                   cau_format_duration(run->end_ms - run->start_ms, duration));
    }
    say_summary(to, run);
    left_out_html(to, run);
    int error = say_pictures(to, run, missing, dir);
    say_nodes(to, run);
    say_waits(to, run);
    services_html_tables(to, run);
    say_updates(to, run);
    say_roles(to, run);
    say_faults(to, run);
    say_forecast(to, dir);
    write_settings(to, run);
    markup_say(
        to, "<p class=\"soft\">Times in the tables are hours, minutes and seconds since %s.</p>\n",
        *run->zero ? run->zero : "the start");
    markup_end_page(to);
    return error;
}

int html_write(const struct run *run, const char *missing, const char *dir, char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/report.html", dir);
    FILE *to = cau_file_recreate(path);
    int error = to ? 0 : -errno;
    *reterr_why = NULL;
    if (to) {
        error = say_page(to, run, missing, dir);
        if (ferror(to) && !error) {
            error = -EIO;
        }
        if (fclose(to) != 0 && !error) {
            error = -errno;
        }
    }
    if (error) {
        *reterr_why = xasprintf("%s: %s", path, strerror(-error));
    }
    return error;
}
