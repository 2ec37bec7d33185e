/* `caucus scan`: every node is asked at once, its plug-ins one after the other. No lock is taken
 * and no key shown: a node's helper lets anybody look. */
#include "core/driver/advisories.h"
#include "core/driver/exit.h"
#include "core/driver/report/report.h"
#include "core/util/plain.h"
#include "real-backend/coordinator/session.h"
#include "real-backend/node/plugin/plugin.h"
#include "real-backend/run/drive.h"

#include <inttypes.h>
#include <uv.h>

#define CONNECT_MS 20000 /* until a node's helper must have answered */

struct offer {
    uint64_t id;
    uint8_t plugin;
};

struct place {
    struct scan *scan;
    struct real_session *session;
    uv_timer_t timer;
    uint32_t node;
    uint32_t plugin; /* asked now */
    uint64_t n;      /* of the request; 0 = none is under way */
    struct offer *offers;
    uint32_t offer_count;
    char *why; /* the first failure; NULL = none */
    bool over;
};

struct scan {
    struct run *run;
    uv_loop_t loop;
    struct place *places;
    uint32_t left; /* places that are not over */
};

static void end_place(struct place *place)
{
    if (!place->over) {
        place->over = true;
        uv_timer_stop(&place->timer);
        real_session_stop(place->session);
        if (--place->scan->left == 0) {
            uv_stop(&place->scan->loop);
        }
    }
}

static void fail_place(struct place *place, const char *why)
{
    if (place->why == NULL) {
        place->why = cau_plain_line(xstrdup(why));
    }
}

static void on_late(uv_timer_t *timer)
{
    struct place *place = timer->data;
    uint64_t left = place->n == 0 ? real_session_time_left(place->session, CONNECT_MS) : 0;
    if (left > 0) {
        uv_timer_start(timer, on_late, left, 0);
        return;
    }
    fail_place(place, place->n != 0 ? "the scan did not finish within scan_limit"
                                    : "the helper did not answer");
    end_place(place);
}

static void ask_plugin(struct place *place)
{
    const struct run *run = place->scan->run;
    if (place->plugin == run->plan.plugin_count) {
        end_place(place);
        return;
    }
    struct wire_request request = {.verb = WIRE_SCAN,
                                   .node = run->names.nodes[place->node],
                                   .plugin = run->programs[place->plugin],
                                   .arguments = run->arguments[place->plugin],
                                   .argument_count = run->argument_counts[place->plugin],
                                   .skip_checks = run->scenario->options.skip_update_checks};
    request.packages.keep_old = run->scenario->options.keep_old_packages;
    real_texts_prepare_scan(run->texts, (uint8_t)place->plugin, &request);
    place->n = real_session_send(place->session, &request);
    cau_msec limit = run->plan.policy.scan_limit_ms;
    uv_timer_start(&place->timer, on_late, limit < INT32_MAX ? (uint64_t)limit : INT32_MAX, 0);
}

static void on_up(void *ctx, const struct wire_said *hello)
{
    struct place *place = ctx;
    (void)hello;
    if (!place->over && place->n == 0) {
        cau_replace(&place->why, NULL); /* it was only slow */
        ask_plugin(place);
    }
}

static void take_update(struct place *place, const struct wire_update *update)
{
    if (place->offer_count == PLUGIN_UPDATES_MAX || !real_texts_fit(update)) {
        fail_place(place, place->offer_count == PLUGIN_UPDATES_MAX
                              ? "it offers more updates than the limit of 4096 for a run"
                              : "it offers an update with a field that is too long");
        place->plugin = place->scan->run->plan.plugin_count;
        end_place(place);
        return;
    }
    uint8_t plugin = (uint8_t)place->plugin;
    struct run *run = place->scan->run;
    if (!real_texts_is_approved(run->texts, plugin, update)) {
        run_say(run->request, "note: node %s: not approved: %s", run->names.nodes[place->node],
                update->id);
        return;
    }
    uint64_t id = real_texts_add(run->texts, plugin, update);
    real_texts_add_for_node(run->texts, place->node, id, update);
    *ARRAY_APPEND(place->offers, place->offer_count) = (struct offer){id, plugin};
}

static void on_said(void *ctx, const struct wire_said *said)
{
    struct place *place = ctx;
    const struct run *run = place->scan->run;
    if (place->over || place->n == 0 || said->n != place->n) {
        return;
    }
    if (said->kind == WIRE_UPDATE) {
        take_update(place, &said->update);
    } else if (said->kind == WIRE_NOTE) {
        run_say(run->request, "note: node %s: %s%s%s", run->names.nodes[place->node],
                wire_text(said->name), *wire_text(said->name) != '\0' ? ": " : "",
                wire_text(said->text));
    } else if (said->kind == WIRE_END) {
        if (said->code != CAU_RC_OK) {
            fail_place(place, *wire_text(said->text) != '\0'
                                  ? said->text
                                  : cau_word(&cau_words_result, said->code));
        }
        bool stop = place->why != NULL && run->plan.policy.stop_on_plugin_failure;
        place->plugin = stop ? run->plan.plugin_count : place->plugin + 1;
        place->n = 0;
        ask_plugin(place);
    }
}

static void on_down(void *ctx, const char *why)
{
    struct place *place = ctx;
    bool was_asked = place->n != 0;
    if (place->over) {
        return;
    }
    cau_replace(&place->why, NULL);
    fail_place(place, why);
    if (was_asked) {
        end_place(place); /* else the session tries again until the time is over */
    }
}

static const struct real_session_calls calls = {.up = on_up, .said = on_said, .down = on_down};

/* ---- what came of it ------------------------------------------------------------------------ */

static void print_json(const struct scan *scan)
{
    struct cau_sink_file out;
    cau_sink_file_init(&out, stdout, false);
    for (uint32_t i = 0; i < scan->run->plan.node_count; i++) {
        const struct place *place = &scan->places[i];
        for (uint32_t j = 0; j < place->offer_count; j++) {
            struct cau_record record = {.type = CAU_REC_UPDATE_INFO,
                                        .at = run_now(),
                                        .node = i,
                                        .update = place->offers[j].id,
                                        .plugin = place->offers[j].plugin};
            cau_record_write(&out.sink, &record, &scan->run->names);
        }
    }
}

/* Returns "215 kB" or "1.4 MB", or "-" if the size is not known. */
static const char *format_size(uint64_t bytes, char buf[CAU_UNIT_MAX])
{
    static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    double number = (double)bytes;
    size_t unit = 0;
    while (number >= 999.5 && unit + 1 < ARRAY_SIZE(units)) {
        number /= 1000;
        unit++;
    }
    snprintf(buf, CAU_UNIT_MAX, "%.*f %s", unit > 0 && number < 9.95, number, units[unit]);
    return bytes > 0 ? buf : "-";
}

/* The title of a package only repeats its name and version, which its id has too. */
static const char *title_of(const struct wire_update *update)
{
    const char *title = wire_text(update->title);
    CAU_OWNED char *package =
        xasprintf("%s %s", wire_text(update->name), wire_text(update->version));
    return streq(title, update->id) || streq(title, package) ? "" : title;
}

/* The advisories depend on the version that the node has. */
static void append_security(struct cau_text *text, const struct wire_update *update)
{
    STRV advisories = {0}, cves = {0};
    cau_advisories_split(update->advisories, &advisories, &cves);
    if (update->security || advisories.count + cves.count > 0) {
        CAU_OWNED char *mark = cau_advisories_describe(&advisories, &cves);
        cau_text_printf(text, " (%s)", mark);
    }
}

static bool has_unmarked_offer(const struct scan *scan, const struct place *place)
{
    for (uint32_t i = 0; i < place->offer_count; i++) {
        const struct wire_update *update =
            real_texts_get_for_node(scan->run->texts, place->node, place->offers[i].id);
        if (!update->security && *wire_text(update->advisories) == '\0' && *update->name != '\0') {
            return true;
        }
    }
    return false;
}

/* The short columns come first, so that a long id moves nothing but its own title. */
static void print_offer(const struct scan *scan, uint32_t node, const struct offer *offer)
{
    const struct wire_update *update = real_texts_get(scan->run->texts, offer->id);
    const char *title = title_of(update);
    CAU_TEXT(text);
    cau_text_printf(&text, "  %6s  %-7s  ", format_size(update->size, (char[CAU_UNIT_MAX]){0}),
                    update->restart ? "restart" : "");
    if (scan->run->plan.plugin_count > 1) {
        cau_text_printf(&text, "%s: ", cau_name_plugin(&scan->run->names, offer->plugin));
    }
    cau_text_printf(&text, "%s%s%s%s", wire_text(update->id),
                    update->feature_set ? " (changes the cluster's software)" : "",
                    *title != '\0' ? " - " : "", title);
    append_security(&text, real_texts_get_for_node(scan->run->texts, node, offer->id));
    puts(cau_plain_line(text.data));
}

static void print_text(const struct scan *scan)
{
    bool any_unmarked = false;
    for (uint32_t i = 0; i < scan->run->plan.node_count; i++) {
        const struct place *place = &scan->places[i];
        const char *name = scan->run->names.nodes[i];
        bool owes = scan->run->scenario->nodes[i].restart_needed;
        if (scan->run->plan.nodes[i].excluded) {
            printf("%s: excluded\n", name);
            continue;
        }
        if (place->why != NULL) {
            printf("%s: failed: %s\n", name, place->why);
        } else if (place->offer_count == 0) {
            printf("%s: %s\n", name,
                   owes ? "has to restart because of an earlier update" : "no updates");
        } else {
            printf("%s: %" PRIu32 " update%s%s\n", name, place->offer_count,
                   place->offer_count == 1 ? "" : "s",
                   owes ? ", and has to restart because of an earlier update" : "");
        }
        for (uint32_t j = 0; j < place->offer_count; j++) {
            print_offer(scan, i, &place->offers[j]);
        }
        any_unmarked |= has_unmarked_offer(scan, place);
    }
    if (any_unmarked) {
        puts(CAU_SECURITY_UNKNOWN);
    }
}

/* 0 all answered, 2 some, 1 none. */
static int outcome(const struct scan *scan)
{
    uint32_t good = 0, bad = 0;
    for (uint32_t i = 0; i < scan->run->plan.node_count; i++) {
        const struct place *place = &scan->places[i];
        good += !scan->run->plan.nodes[i].excluded && place->why == NULL;
        bad += place->why != NULL;
        if (place->why != NULL && scan->run->request->json) {
            run_say(scan->run->request, "node %s: %s", scan->run->names.nodes[i], place->why);
        }
    }
    return bad == 0 ? CAU_EXIT_SUCCEEDED : good > 0 ? CAU_EXIT_PARTIALLY_FAILED : CAU_EXIT_FAILED;
}

/* ---- the whole ------------------------------------------------------------------------------ */

static void start(struct scan *scan)
{
    const struct run *run = scan->run;
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        struct place *place = &scan->places[i];
        if (run->plan.nodes[i].excluded) {
            continue;
        }
        *place = (struct place){.scan = scan, .node = i};
        scan->left++;
        uv_timer_init(&scan->loop, &place->timer);
        place->timer.data = place;
        uv_timer_start(&place->timer, on_late, CONNECT_MS, 0);
        place->session = real_session_new(
            &scan->loop, &run->cluster,
            real_cluster_destination(&run->cluster, run->names.nodes[i]), &calls, place);
    }
}

static int scan_nodes(struct run *run)
{
    struct scan scan = {.run = run};
    int rc = uv_loop_init(&scan.loop);
    if (rc != 0) {
        run_say(run->request, "cannot create an event loop: %s", uv_strerror(rc));
        return CAU_EXIT_INTERNAL;
    }
    scan.places = xcalloc(run->plan.node_count, sizeof *scan.places);
    start(&scan);
    if (scan.left > 0) {
        uv_run(&scan.loop, UV_RUN_DEFAULT);
    }
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        if (scan.places[i].scan != NULL) {
            uv_close((uv_handle_t *)&scan.places[i].timer, NULL);
        }
    }
    uv_run(&scan.loop, UV_RUN_DEFAULT);
    uv_loop_close(&scan.loop);
    if (run->request->json) {
        print_json(&scan);
    } else {
        print_text(&scan);
    }
    int code = outcome(&scan);
    for (uint32_t i = 0; i < run->plan.node_count; i++) {
        free(scan.places[i].offers);
        free(scan.places[i].why);
    }
    free(scan.places);
    return code;
}

void run_preview(struct run *run)
{
    struct real_texts *kept = run->texts; /* they are for the run's own scans */
    run->texts = real_texts_new();
    scan_nodes(run);
    fflush(stdout);
    real_texts_free(run->texts);
    run->texts = kept;
}

int run_cmd_scan(struct run_request *request)
{
    struct run run = {.request = request, .live = {.lock = -1}};
    int code = run_phases(&run, (run_phase *[]){run_plan, run_prepare, scan_nodes, NULL});
    run_done(&run);
    return code;
}
