/* See compare.h. */
#include "analysis/compare.h"

#include "analysis/decisions.h"
#include "analysis/markup.h"
#include "analysis/memory.h"
#include "analysis/output/output.h"
#include "analysis/rests.h"
#include "analysis/run.h"
#include "analysis/step_text.h"
#include "analysis/timeline.h"
#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/driver/times.h"
#include "core/util/file.h"
#include "core/util/json_write.h"
#include "core/util/strv.h"

#include <errno.h>
#include <stdio.h>

#define COMMAND "compare"

struct request {
    const char *dirs[2], *picture;
    bool json;
};

struct side {
    const char *dir;
    struct run *run;
    struct decisions decisions;
};

/* ---- decisions ---- */

static const struct decisions_of_node *find(const struct decisions *decisions, const char *name)
{
    for (size_t i = 0; i < decisions->node_count; i++) {
        if (strcmp(decisions->nodes[i].name, name) == 0) {
            return &decisions->nodes[i];
        }
    }
    return NULL;
}

/* How many lines the two begin with that are equal. */
static size_t common(const struct decisions_of_node *a, const struct decisions_of_node *b)
{
    size_t i = 0;
    while (i < a->count && i < b->count && strcmp(a->lines[i], b->lines[i]) == 0) {
        i++;
    }
    return i;
}

static void add_step(struct output *out, const char *label, const struct decisions_of_node *node,
                     size_t i, struct strv *explained)
{
    CAU_TEXT(text);
    step_append_text(&text, i < node->count ? node->lines[i] : "(nothing more)",
                     streq(node->name, "cluster") ? "nodes" : "updates", explained);
    output_field(out, "", "%-7s%s", label, text.data + (text.size > 0));
}

static bool compare_node(struct output *out, const struct decisions_of_node *a,
                         const struct decisions_of_node *b, struct strv *explained)
{
    size_t same = common(a, b);
    if (same == a->count && same == b->count) {
        output_field(out, a->name,
                     same == 1 ? "the same in its only step" : "the same in all %zu steps", same);
        return true;
    }
    output_field(out, a->name, "differs at step %zu", same + 1);
    if (same > 0) {
        add_step(out, "After:", a, same - 1, explained);
    }
    add_step(out, "A:", a, same, explained);
    add_step(out, "B:", b, same, explained);
    return false;
}

static bool compare_nodes(struct output *out, const struct side *a, const struct side *b)
{
    bool same = true;
    STRV explained = {0};
    for (size_t i = 0; i < a->decisions.node_count; i++) {
        const struct decisions_of_node *one = &a->decisions.nodes[i];
        const struct decisions_of_node *other = find(&b->decisions, one->name);
        if (other == NULL) {
            output_field(out, one->name, "is only in A");
        }
        same = other != NULL && compare_node(out, one, other, &explained) && same;
    }
    for (size_t i = 0; i < b->decisions.node_count; i++) {
        if (find(&a->decisions, b->decisions.nodes[i].name) == NULL) {
            output_field(out, b->decisions.nodes[i].name, "is only in B");
            same = false;
        }
    }
    return same;
}

/* "anna installs, anna restarts, bert installs". */
static void add_order(struct output *out, const char *before, const struct decisions *decisions)
{
    CAU_TEXT(text);
    for (size_t i = 0; i < decisions->order_count; i++) {
        const struct decisions_step *step = &decisions->order[i];
        bool installs = starts_with(step->what, "-> Install");
        cau_text_item(&text, ", ", "%s %s", step->node, installs ? "installs" : "restarts");
    }
    output_field(out, "Order", "%s%s", before, text.size > 0 ? text.data : "nothing was installed");
}

static bool compare_order(struct output *out, const struct side *a, const struct side *b)
{
    const struct decisions *one = &a->decisions, *other = &b->decisions;
    bool same = one->order_count == other->order_count;
    for (size_t i = 0; same && i < one->order_count; i++) {
        same = strcmp(one->order[i].node, other->order[i].node) == 0 &&
               strcmp(one->order[i].what, other->order[i].what) == 0;
    }
    if (same) {
        add_order(out, "the same: ", one);
    } else {
        add_order(out, "A: ", one);
        add_order(out, "B: ", other);
    }
    return same;
}

/* ---- durations ---- */

static void add_side(struct output *out, const char *name, const struct side *side)
{
    CAU_OWNED char *headline = timeline_headline(side->run);
    output_field(out, name, "%s: %s", side->dir, headline);
}

/* The nodes whose results differ. */
static void add_results(struct output *out, const struct run *a, const struct run *b)
{
    for (size_t i = 0; i < a->node_count; i++) {
        const struct run_node *x = &a->nodes[i], *y = run_find_node(b, x->name);
        if (y != NULL && !streq(x->status, y->status)) {
            output_field(out, x->name, "%s in A, %s in B", *x->status ? x->status : "no result",
                         *y->status ? y->status : "no result");
        }
    }
}

static void add_duration(struct output *out, int64_t ms)
{
    output_cell(out, "%s", ms != RUN_NO_TIME ? cau_format_duration(ms, (char[32]){0}) : "-");
}

static void add_times(struct output *out, const struct run *a, const struct run *b)
{
    output_table(out, "Durations", "Duration|#A|#B");
    output_cell(out, "the run");
    add_duration(out, a->end_ms - a->start_ms);
    add_duration(out, b->end_ms - b->start_ms);
    for (size_t i = 0; i < a->node_count; i++) {
        const struct run_node *x = &a->nodes[i], *y = run_find_node(b, x->name);
        if (y != NULL) {
            output_cell(out, "%s out of service", x->name);
            add_duration(out, x->suspended_ms);
            add_duration(out, y->suspended_ms);
        }
    }
}

static const struct run_service *find_service(const struct run *run, const char *name)
{
    for (size_t i = 0; i < run->service_count; i++) {
        if (strcmp(run->services[i].name, name) == 0) {
            return &run->services[i];
        }
    }
    return NULL;
}

/* One of the two may be NULL. */
static void add_service(struct output *out, const struct run_service *a,
                        const struct run_service *b)
{
    static const struct run_service absent = {.down_ms = RUN_NO_TIME, .no_spare_ms = RUN_NO_TIME};
    const char *name = a != NULL ? a->name : b->name;
    a = a != NULL ? a : &absent;
    b = b != NULL ? b : &absent;
    output_cell(out, "%s", name);
    add_duration(out, a->down_ms);
    add_duration(out, b->down_ms);
    add_duration(out, a->no_spare_ms);
    add_duration(out, b->no_spare_ms);
    output_cell(out, "%s%s", a->unexpected ? "A" : "", b->unexpected ? " B" : "");
}

/* Those that were down or without their spare copy in either run. */
static void add_services(struct output *out, const struct run *a, const struct run *b)
{
    output_table(
        out, "Services",
        "Service|#Down in A|#Down in B|#No spare copy in A|#No spare copy in B|Unexpected in");
    for (size_t i = 0; i < a->affected_count; i++) {
        add_service(out, &a->services[i], find_service(b, a->services[i].name));
    }
    for (size_t i = 0; i < b->affected_count; i++) {
        const struct run_service *other = find_service(a, b->services[i].name);
        if (other == NULL || other >= a->services + a->affected_count) {
            add_service(out, other, &b->services[i]);
        }
    }
}

/* ---- JSON ---- */

static void put_seconds(struct json_writer *json, const char *key, int64_t ms)
{
    json_put_raw(json, key, ms != RUN_NO_TIME ? "%.3f" : "null", (double)ms / 1000);
}

static void put_side(struct json_writer *json, const char *key, const struct side *side,
                     const struct side *other)
{
    const struct run *run = side->run;
    json_begin_object(json, key);
    json_put_string(json, "Status", run->status);
    put_seconds(json, "DurationSeconds", run->end_ms - run->start_ms);
    json_begin_array(json, "Nodes");
    for (size_t i = 0; i < run->node_count; i++) {
        const struct decisions_of_node *a = find(&side->decisions, run->nodes[i].name);
        const struct decisions_of_node *b = find(&other->decisions, run->nodes[i].name);
        const bool same =
            a == NULL || b == NULL ? a == b : a->count == b->count && common(a, b) == a->count;
        json_begin_object(json, NULL);
        json_put_string(json, "Name", run->nodes[i].name);
        json_put_string(json, "Status", run->nodes[i].status);
        json_put_bool(json, "Same", same);
        if (!same && a != NULL && b != NULL) {
            json_put_uint(json, "DiffersAtStep", common(a, b) + 1);
        }
        put_seconds(json, "OutOfServiceSeconds", run->nodes[i].suspended_ms);
        json_end(json);
    }
    json_end(json);
    json_begin_array(json, "Services");
    for (size_t i = 0; i < run->service_count; i++) {
        json_begin_object(json, NULL);
        json_put_string(json, "Name", run->services[i].name);
        put_seconds(json, "DownSeconds", run->services[i].down_ms);
        put_seconds(json, "NoSpareCopySeconds", run->services[i].no_spare_ms);
        json_put_bool(json, "Unexpected", run->services[i].unexpected);
        json_end(json);
    }
    json_end(json);
    json_end(json);
}

static void print_json(const struct side sides[2], bool same, bool same_order)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_bool(&json, "Same", same);
    json_put_bool(&json, "SameOrder", same_order);
    put_side(&json, "A", &sides[0], &sides[1]);
    put_side(&json, "B", &sides[1], &sides[0]);
    json_end(&json);
    puts(text.data);
}

/* ---- the picture ---- */

static int height_of(const char *dir)
{
    CAU_OWNED char *svg = run_read_file(dir, "timeline.svg", NULL);
    const char *at = svg != NULL ? strstr(svg, "height=\"") : NULL;
    return at == NULL ? 0 : (int)strtol(at + strlen("height=\""), NULL, 10);
}

/* Each timeline is drawn into a folder of its own, then both go into one document. */
static int put_together(FILE *to, char *const dirs[2])
{
    int heights[2] = {height_of(dirs[0]), height_of(dirs[1])}, error = 0;
    fprintf(to,
            "<svg xmlns=\"http://www.w3.org/2000/svg\" width=\"1200\" height=\"%d\" "
            "viewBox=\"0 0 1200 %d\">\n<title>Two runs: A above, B below</title>\n",
            heights[0] + heights[1], heights[0] + heights[1]);
    for (int i = 0; i < 2 && error == 0; i++) {
        char place[32];
        snprintf(place, sizeof place, "y=\"%d\"", i == 0 ? 0 : heights[0]);
        error = markup_svg(to, dirs[i], "timeline", i == 0 ? "a" : "b", place);
        fprintf(to,
                "<text x=\"1186\" y=\"%d\" text-anchor=\"end\" font-family=\"sans-serif\" "
                "font-size=\"18\" font-weight=\"bold\">%s</text>\n",
                25 + (i == 0 ? 0 : heights[0]), i == 0 ? "A" : "B");
    }
    fputs("</svg>\n", to);
    return error;
}

/* A new folder where temporary files go, malloc'd; NULL with errno. */
static char *temporary(void)
{
    const char *tmp = getenv("TMPDIR");
    char *folder =
        xasprintf("%s/caucus-compare.XXXXXX", tmp != NULL && *tmp != '\0' ? tmp : "/tmp");
    if (mkdtemp(folder) == NULL) {
        free(folder);
        folder = NULL;
    }
    return folder;
}

static int draw(struct side sides[2], const char *path, char **reterr_why)
{
    char *dirs[2] = {temporary(), NULL};
    int64_t a = rests_fold(sides[0].run, sides[0].run->end_ms);
    int64_t b = rests_fold(sides[1].run, sides[1].run->end_ms);
    dirs[1] = dirs[0] == NULL ? NULL : temporary();
    int error = dirs[1] == NULL ? -errno : 0;
    if (error != 0) {
        *reterr_why =
            xasprintf("cannot create a temporary directory (see TMPDIR): %s", strerror(-error));
    }
    for (int i = 0; i < 2 && error == 0; i++) {
        sides[i].run->axis_ms = a > b ? a : b;
        error = timeline_draw(sides[i].run, "gnuplot", dirs[i], false, reterr_why);
    }
    FILE *file = error == 0 ? fopen(path, "w") : NULL;
    if (file != NULL) {
        error = put_together(file, dirs);
        error = fclose(file) != 0 && error == 0 ? -errno : error;
    } else if (error == 0) {
        error = -errno;
    }
    if (error != 0 && *reterr_why == NULL) {
        *reterr_why = xasprintf("%s: cannot be written: %s", path, strerror(-error));
    }
    for (int i = 0; i < 2 && dirs[i] != NULL; i++) {
        cau_remove_tree(dirs[i], false);
        free(dirs[i]);
    }
    return error;
}

/* ---- the command ---- */

static void sides_clear(struct side (*sides)[2])
{
    for (int i = 0; i < 2; i++) {
        decisions_done(&(*sides)[i].decisions);
        run_free((*sides)[i].run);
    }
}

static int compare(void *arguments)
{
    const struct request *request = arguments;
    CAU_AT_END(sides_clear) struct side sides[2] = {0};
    char *why = cau_output_check_named(request->picture, request->dirs, 2);
    if (why != NULL) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    for (int i = 0; i < 2; i++) {
        sides[i].dir = request->dirs[i];
        sides[i].run = run_load(sides[i].dir, &why);
        if (sides[i].run == NULL || decisions_read(&sides[i].decisions, sides[i].dir, &why) != 0) {
            return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
        }
    }
    OUTPUT *out = output_new("caucus " COMMAND);
    add_side(out, "A", &sides[0]);
    add_side(out, "B", &sides[1]);
    add_results(out, sides[0].run, sides[1].run);
    output_paragraph(out,
                     "The first step that differs for each node, and for the cluster as a whole:");
    bool same = compare_nodes(out, &sides[0], &sides[1]);
    const bool same_order = compare_order(out, &sides[0], &sides[1]);
    same = same && same_order;
    add_times(out, sides[0].run, sides[1].run);
    add_services(out, sides[0].run, sides[1].run);
    if (request->json) {
        print_json(sides, same, same_order);
    } else {
        fputs(output_text(out), stdout);
    }
    if (request->picture != NULL && draw(sides, request->picture, &why) != 0) {
        return cau_say_why(COMMAND, why, CAU_EXIT_INPUT);
    }
    return same ? 0 : CAU_EXIT_FAILED;
}

int compare_command(char **words)
{
    static const struct cau_flag flags[] = {
        CAU_OPERAND("A", "first run directory", request, dirs[0]),
        CAU_OPERAND("B", "second run directory", request, dirs[1]),
        {"--picture", "FILE",
         "write both timelines to an SVG file, one above the other on the same scale",
         CAU_FLAG_TEXT, CAU_FLAG_AT(request, picture)},
        {"--format", "text|json", "output format [text]", CAU_FLAG_SECOND,
         CAU_FLAG_AT(request, json)},
    };
    static const struct cau_command command = {
        .name = COMMAND,
        .usage = "compare A B [--picture FILE]",
        .about = "Compares the runs in the directories A and B, simulated or real: the decisions "
                 "and the result for each node, the order of installations and restarts, the "
                 "duration, and how long each service was down.",
        CAU_FLAGS(flags),
        .exit_codes = "0 the decisions are the same; 1 they differ; 64 usage error; 65 a directory "
                      "cannot be read.",
        .run = compare};
    return cau_command_run(&command, &(struct request){0}, words);
}
