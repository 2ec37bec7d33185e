/* See compare.h. */
#include "analysis/compare.h"

#include "analysis/decisions.h"
#include "analysis/markup.h"
#include "analysis/memory.h"
#include "analysis/rests.h"
#include "analysis/run.h"
#include "analysis/step_text.h"
#include "analysis/timeline.h"
#include "core/cli/command.h"
#include "core/driver/output.h"
#include "core/driver/times.h"
#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/strv.h"

#include <errno.h>
#include <stdio.h>

#define COMMAND "compare"

struct request {
    const char *dirs[2], *picture;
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

static void print_step(const char *label, const struct decisions_of_node *node, size_t i,
                       struct strv *explained)
{
    CAU_TEXT(text);
    step_append_text(&text, i < node->count ? node->lines[i] : "(nothing more)",
                     streq(node->name, "cluster") ? "nodes" : "updates", explained);
    printf("%11s%-7s", "", label);
    cau_wrap(stdout, text.data + (text.size > 0), 18, 18);
}

static bool compare_node(const struct decisions_of_node *a, const struct decisions_of_node *b,
                         struct strv *explained)
{
    size_t same = common(a, b);
    if (same == a->count && same == b->count) {
        printf(same == 1 ? "%-10s the same in its only step\n"
                         : "%-10s the same in all %zu steps\n",
               a->name, same);
        return true;
    }
    printf("%-10s differs at step %zu\n", a->name, same + 1);
    if (same > 0) {
        print_step("After:", a, same - 1, explained);
    }
    print_step("A:", a, same, explained);
    print_step("B:", b, same, explained);
    return false;
}

static bool compare_nodes(const struct side *a, const struct side *b)
{
    bool same = true;
    STRV explained = {0};
    for (size_t i = 0; i < a->decisions.node_count; i++) {
        const struct decisions_of_node *one = &a->decisions.nodes[i];
        const struct decisions_of_node *other = find(&b->decisions, one->name);
        if (other == NULL) {
            printf("%-10s is only in A\n", one->name);
        }
        same = other != NULL && compare_node(one, other, &explained) && same;
    }
    for (size_t i = 0; i < b->decisions.node_count; i++) {
        if (find(&a->decisions, b->decisions.nodes[i].name) == NULL) {
            printf("%-10s is only in B\n", b->decisions.nodes[i].name);
            same = false;
        }
    }
    return same;
}

/* "anna installs, anna restarts, bert installs". */
static void print_order(const char *before, const struct decisions *decisions)
{
    printf("%s", before);
    for (size_t i = 0; i < decisions->order_count; i++) {
        const struct decisions_step *step = &decisions->order[i];
        bool installs = starts_with(step->what, "-> Install");
        printf("%s%s %s", i > 0 ? ", " : "", step->node, installs ? "installs" : "restarts");
    }
    puts(decisions->order_count == 0 ? "nothing was installed" : "");
}

static bool compare_order(const struct side *a, const struct side *b)
{
    const struct decisions *one = &a->decisions, *other = &b->decisions;
    bool same = one->order_count == other->order_count;
    for (size_t i = 0; same && i < one->order_count; i++) {
        same = strcmp(one->order[i].node, other->order[i].node) == 0 &&
               strcmp(one->order[i].what, other->order[i].what) == 0;
    }
    if (same) {
        print_order("Order      the same: ", one);
    } else {
        print_order("Order      A: ", one);
        print_order("           B: ", other);
    }
    return same;
}

/* ---- durations ---- */

static void print_side(const char *name, const struct side *side)
{
    CAU_OWNED char *headline = timeline_headline(side->run);
    printf("%-10s %s: %s\n", name, side->dir, headline);
}

static const struct run_node *find_node(const struct run *run, const char *name)
{
    for (size_t i = 0; i < run->node_count; i++) {
        if (streq(run->nodes[i].name, name)) {
            return &run->nodes[i];
        }
    }
    return NULL;
}

/* The nodes whose results differ. */
static void print_results(const struct run *a, const struct run *b)
{
    for (size_t i = 0; i < a->node_count; i++) {
        const struct run_node *x = &a->nodes[i], *y = find_node(b, x->name);
        if (y != NULL && !streq(x->status, y->status)) {
            printf("%-10s %s in A, %s in B\n", x->name, *x->status ? x->status : "no result",
                   *y->status ? y->status : "no result");
        }
    }
}

static void print_times(const struct run *a, const struct run *b)
{
    char one[32], other[32];
    printf("\n%-20s %14s %14s\n", "Duration", "A", "B");
    printf("%-20s %14s %14s\n", "the run", cau_format_duration(a->end_ms - a->start_ms, one),
           cau_format_duration(b->end_ms - b->start_ms, other));
    puts("Out of service");
    for (size_t i = 0; i < a->node_count; i++) {
        const struct run_node *x = &a->nodes[i], *y = find_node(b, x->name);
        if (y != NULL) {
            printf("%-20s %14s %14s\n", x->name, cau_format_duration(x->suspended_ms, one),
                   cau_format_duration(y->suspended_ms, other));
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

static const char *duration_or_dash(int64_t ms, char buf[32])
{
    return ms != RUN_NO_TIME ? cau_format_duration(ms, buf) : "-";
}

/* One of the two may be NULL. */
static void print_service(const struct run_service *a, const struct run_service *b)
{
    static const struct run_service absent = {.down_ms = RUN_NO_TIME, .no_spare_ms = RUN_NO_TIME};
    const char *name = a != NULL ? a->name : b->name;
    char text[4][32];
    a = a != NULL ? a : &absent;
    b = b != NULL ? b : &absent;
    printf("%-20s %14s %14s %14s %14s%s%s%s\n", name, duration_or_dash(a->down_ms, text[0]),
           duration_or_dash(b->down_ms, text[1]), duration_or_dash(a->no_spare_ms, text[2]),
           duration_or_dash(b->no_spare_ms, text[3]),
           a->unexpected || b->unexpected ? "  unexpected in" : "", a->unexpected ? " A" : "",
           b->unexpected ? " B" : "");
}

/* Those that were down or without their spare copy in either run. */
static void print_services(const struct run *a, const struct run *b)
{
    if (a->affected_count + b->affected_count > 0) {
        printf("\n%-20s %14s %14s %14s %14s\n", "Service", "down in A", "down in B",
               "no spare in A", "no spare in B");
    }
    for (size_t i = 0; i < a->affected_count; i++) {
        print_service(&a->services[i], find_service(b, a->services[i].name));
    }
    for (size_t i = 0; i < b->affected_count; i++) {
        const struct run_service *other = find_service(a, b->services[i].name);
        if (other == NULL || other >= a->services + a->affected_count) {
            print_service(other, &b->services[i]);
        }
    }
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
    print_side("A", &sides[0]);
    print_side("B", &sides[1]);
    print_results(sides[0].run, sides[1].run);
    puts("\nThe first step that differs for each node, and for the cluster as a whole:");
    bool same = compare_nodes(&sides[0], &sides[1]);
    same = compare_order(&sides[0], &sides[1]) && same;
    print_times(sides[0].run, sides[1].run);
    print_services(sides[0].run, sides[1].run);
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
