/* The command line of `caucus report list|show|export|keep`, and which runs it means. */
#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/driver/password.h"
#include "core/util/clock.h"
#include "core/util/json_write.h"
#include "core/util/strv.h"
#include "real-backend/capture/scenario.h"
#include "real-backend/run/audit/audit.h"
#include "real-backend/run/history/history.h"

#include <time.h>

#define KEEP_MAX 10000

enum { LIST = 1, SHOW = 2, EXPORT = 4, KEEP = 8, ANY = 15 };

struct request {
    struct run_request reach; /* its texts are borrowed */
    const char *format, *table, *out, *operand;
    char since[32], until[32]; /* the beginning of a timestamp, or "" */
    uint32_t last;
    uint8_t which;
    const char *name; /* of the command */
};

static int take_time(void *into, const struct cau_flag *flag, const char *text)
{
    char *place = (char *)into + flag->offset;
    struct tm day = {0};
    int64_t ns;
    if (cau_duration_read(text, false, &ns) == 0) {
        cau_word_time(cau_msec_max(clock_wall_ms() - ns / 1000000, 0), place);
    } else if (strptime(text, "%Y-%m-%d", &day) == NULL || timegm(&day) < 0 ||
               strftime(place, 32, "%Y-%m-%d", &day) == 0 || strcmp(place, text) != 0) {
        return cau_usage_error(
            "report", "%s: expected a date such as 2030-01-31 or an age such as 30d, got %s",
            flag->name, text);
    }
    return 0;
}

static int take_word(void *into, const char *word)
{
    struct request *request = into;
    if (request->operand != NULL || request->which == LIST || *word == '\0') {
        return cau_usage_error("report", "\"%s\": unexpected argument; the cluster is %s", word,
                               request->reach.cluster);
    }
    request->operand = word;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)

static const struct cau_flag flag_list[] = {
    CAU_OPERAND("CLUSTER", "cluster", request, reach.cluster),
    {.what = "Which runs"},
    {"--since", "WHEN",
     "runs that started on or after this date (2030-01-31, UTC), or within this time (30d)",
     CAU_FLAG_CALL, LIST | EXPORT, AT(since), .take = take_time},
    {"--until", "WHEN", "runs that started on or before this date, or at least this long ago",
     CAU_FLAG_CALL, LIST | EXPORT, AT(until), .take = take_time},
    {"--last", "N", "only the latest N of these runs", .which = LIST | EXPORT,
     CAU_FLAG_NUMBER(request, last, 1, KEEP_MAX)},
    {.what = "Output"},
    {"--out", "DIR", "the directory to create", CAU_FLAG_TEXT, EXPORT, AT(out)},
    {"--format", "text|json", "what to print [text]", CAU_FLAG_WORD, KEEP, AT(format)},
    {"--format", "text|json|csv", "what to print [text]", CAU_FLAG_WORD, LIST, AT(format)},
    {"--format", "text|html|json|csv|junit", "what to print [text]", CAU_FLAG_WORD, SHOW,
     AT(format)},
    {"--format", "html|json|csv|junit", "write this format only [all]", CAU_FLAG_WORD, EXPORT,
     AT(format)},
    {"--table", "nodes|run|states|updates|errors|roles|services|outages",
     "the table of --format csv [nodes]", CAU_FLAG_WORD, SHOW, AT(table)},
    {.what = "The cluster"},
    {"--backend", "pacemaker|patroni|local",
     "the kind of cluster; local is a single machine [detected]", CAU_FLAG_WORD, ANY,
     AT(reach.backend)},
    {"--credential", "USER[:KEYFILE]", "the account to log in with [yours]", CAU_FLAG_TEXT, ANY,
     AT(reach.options.credential)},
    CAU_PASSWORD_FLAG_ROW,
    {"--cluster-name", "NAME", CAU_CLUSTER_NAME_HELP, CAU_FLAG_TEXT, ANY,
     AT(reach.options.cluster_name)},
};

/* A sentence, or NULL. */
static const char *mistake_in(const struct request *request)
{
    const struct {
        bool applies;
        const char *said;
    } all[] = {
        {request->which == EXPORT && request->out == NULL, "--out DIR is missing"},
        {request->table != NULL && !streq(request->format, "csv"),
         "--table: requires --format csv"},
        {request->which == KEEP && request->operand != NULL &&
             !cau_whole_read(request->operand, 1, KEEP_MAX, &(uint64_t){0}),
         "N must be a whole number, 1..10000"},
    };
    for (size_t i = 0; i < ARRAY_SIZE(all); i++) {
        if (all[i].applies) {
            return all[i].said;
        }
    }
    return NULL;
}

/* Moves the runs that are meant to the front, in their order. The result borrows them. */
static struct history choose(const struct request *request, struct history *all)
{
    const char *id = wire_text(request->operand);
    uint32_t count = 0, last = request->which == SHOW && *id == '\0' ? 1 : request->last;
    for (uint32_t i = 0; i < all->count; i++) {
        struct history_run run = all->runs[i];
        if (strncasecmp(run.id, id, strlen(id)) == 0 && strcmp(run.start, request->since) >= 0 &&
            strncmp(run.start, request->until, strlen(request->until)) <= 0) {
            all->runs[i] = all->runs[count];
            all->runs[count++] = run;
        }
    }
    return count > last ? (struct history){all->runs + count - last, last}
                        : (struct history){all->runs, count};
}

/* A run of which nothing can be read has no date: it might be among those that are meant. */
static void name_damaged(const struct history *all, const struct history *chosen, bool by_id)
{
    for (uint32_t i = 0; i < all->count; i++) {
        const struct history_run *run = &all->runs[i];
        bool meant = (run >= chosen->runs && run < chosen->runs + chosen->count) ||
                     (run->report == NULL && !by_id);
        for (uint32_t k = 0; meant && k < run->damaged.count; k++) {
            cau_say("report", "note: run %.8s: %s is damaged on %s", run->id,
                    run->damaged.list[k].value, run->damaged.list[k].name);
        }
    }
}

static int read_runs(const struct request *request, struct history_source *source)
{
    const char *cluster = capture_name(&source->answer),
               *format = request->format != NULL ? request->format : "text";
    CAU_AT_END(history_done) struct history all = {0};
    int code = history_gather(source, NULL, &all);
    if (code != 0) {
        return code;
    }
    const struct history chosen = choose(request, &all);
    name_damaged(&all, &chosen, request->operand != NULL);
    if (request->operand != NULL && chosen.count != 1) {
        return cau_fail("report", CAU_EXIT_INPUT,
                        "%s: %s RunId starts with this; see `caucus report list`", request->operand,
                        chosen.count == 0 ? "no" : "more than one");
    }
    if (request->which == LIST) {
        if (streq(format, "text")) {
            cau_wrap_stream(&stdout);
        }
        CAU_TEXT(text);
        history_list(&text, &chosen, cluster, format);
        fputs(text.data, stdout);
        return 0;
    }
    if (request->which == EXPORT) {
        return history_export(source, &chosen, request->format, request->out);
    }
    if (chosen.count == 0) {
        return cau_fail("report", CAU_EXIT_INPUT, "cluster %s has no stored runs", cluster);
    }
    if (chosen.runs->report != NULL && *chosen.runs->duration == '\0') {
        cau_say("report", "note: run %.8s has not ended; this is what the nodes know so far",
                chosen.runs->id);
    }
    return history_show(source, chosen.runs->id, format, request->table);
}

static void hear_kept(void *ctx, const char *node, const struct wire_said *said)
{
    run_pairs_add(ctx, node, wire_text(said->text));
}

static int by_node(const void *a, const void *b)
{
    return strverscmp(((const struct wire_pair *)a)->name, ((const struct wire_pair *)b)->name);
}

static void print_kept_json(const struct run_pairs *kept)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_array(&json, NULL);
    for (uint32_t i = 0; i < kept->count; i++) {
        uint64_t runs;
        json_begin_object(&json, NULL);
        json_put_string(&json, "Node", kept->list[i].name);
        if (cau_whole_read(kept->list[i].value, 0, UINT32_MAX, &runs)) {
            json_put_uint(&json, "Keeps", runs);
        }
        json_end(&json);
    }
    json_end(&json);
    puts(text.data);
}

static int keep(const struct request *request, struct history_source *source)
{
    CAU_AT_END(run_pairs_done) struct run_pairs kept = {0};
    const struct wire_request question = {.verb = WIRE_KEEP, .text = request->operand};
    int code = history_ask(source, &question, hear_kept, &kept);
    if (kept.count > 0) {
        qsort(kept.list, kept.count, sizeof *kept.list, by_node);
    }
    if (streq(request->format, "json")) {
        print_kept_json(&kept);
        return code;
    }
    for (uint32_t i = 0; i < kept.count; i++) {
        const struct wire_pair *node = &kept.list[i];
        printf("%s keeps %s run%s\n", node->name, node->value,
               strcmp(node->value, "1") == 0 ? "" : "s");
    }
    return code;
}

static int carry_out(void *arguments)
{
    struct request *request = arguments;
    struct history_source source = {.command = "report"};
    if (mistake_in(request) != NULL) {
        return cau_usage_error("report", "%s; see `caucus %s --help`", mistake_in(request),
                               request->name);
    }
    int code = run_reach(&request->reach, &source.cluster, &source.answer);
    if (code != 0) {
        return code;
    }
    code = (request->which == KEEP ? keep : read_runs)(request, &source);
    code = code == 0 && source.incomplete ? CAU_EXIT_PARTIALLY_FAILED : code;
    run_pairs_done(&source.silent);
    real_answer_done(&source.answer);
    real_cluster_done(&source.cluster);
    return code;
}

#define VERB(verb, bit, operands, text)                                                            \
    {                                                                                              \
        .name = "report " verb, .usage = "report " verb " CLUSTER" operands " [OPTION]...",        \
        .about = (text), CAU_FLAGS(flag_list), .which = (bit), .word = take_word,                  \
        .exit_codes = exit_codes, .run = carry_out                                                 \
    }

static const char exit_codes[] =
    "0 success, whatever the results of the runs; 2 a node did not answer, or a run could not be "
    "exported; 64 usage error; 65 no such run, no readable copy, or a bad --out; 69 the cluster "
    "cannot be reached; 70 the output could not be written.";

static const struct cau_command verbs[] = {
    VERB("list", LIST, "",
         "Lists the runs that are stored on the nodes, and reports damaged files."),
    VERB("show", SHOW, " [RUN]",
         "Prints the report of the latest run, or of the one whose RunId starts with RUN."),
    VERB("export", EXPORT, " [RUN] --out DIR",
         "Writes the reports of all runs, or of one, into a new directory, with an index."),
    VERB("keep", KEEP, " [N]",
         "Shows or sets how many runs each node keeps [50]. Runs that installed nothing are "
         "counted separately. The next run removes older ones."),
};

int history_command(char **argv)
{
    static const struct run_command command = {.name = "report"};
    if (streq(argv[1], "audit")) {
        return audit_command(argv);
    }
    for (const struct cau_command *verb = verbs; verb < verbs + ARRAY_SIZE(verbs); verb++) {
        if (streq(skip_prefix(verb->name, "report "), argv[1])) {
            struct request request = {.reach.command = &command,
                                      .last = UINT32_MAX,
                                      .which = (uint8_t)verb->which,
                                      .name = verb->name};
            return cau_command_run(verb, &request, argv + 2);
        }
    }
    return cau_usage_error("report", "expected list, show, export, audit or keep");
}
