/* The command line of `caucus report audit`, its output and its exit code. */
#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/driver/advisories.h"
#include "core/driver/exit.h"
#include "core/driver/password.h"
#include "real-backend/run/audit/audit.h"

struct request {
    struct run_request reach;
    const char *package, *id, *format;
    const char *names; /* of a child: audit_query.names, separated by blanks */
    struct strv files;
};

static int add_cluster(void *into, const char *word)
{
    struct request *request = into;
    strv_add_once(&request->reach.clusters, word);
    return 0;
}

static int read_list(void *into, const struct cau_flag *flag, const char *path)
{
    (void)flag;
    return fleet_read_list(&((struct request *)into)->reach, path);
}

/* Stores the value of --package, --advisory or --cve. Unlike other flags, these refuse a second
 * question, because an answer about the last one could be mistaken for an answer about both. */
static int store_question(void *into, const struct cau_flag *flag, const char *text)
{
    struct request *request = into;
    bool is_package = streq(flag->name, "--package"), is_cve = streq(flag->name, "--cve");
    const char **value = is_package ? &request->package : &request->id;
    CAU_OWNED char *why = is_package ? cau_check_package(text)
                          : is_cve   ? cau_check_cve(text)
                                     : cau_check_advisory(text);
    if (why != NULL) {
        return cau_usage_error("report", "%s: %s", flag->name, why);
    }
    if (!is_package && !is_cve && cau_advisory_is_path(text)) {
        strv_add_once(&request->files, text);
        return 0;
    }
    if (*value != NULL && !streq(*value, text)) {
        return cau_usage_error(
            "report", "%s: is a second question; run one audit for %.80s and another for %.80s",
            flag->name, *value, text);
    }
    *value = text;
    return 0;
}

#define AT(member) CAU_FLAG_AT(request, member)
#define QUESTION   CAU_FLAG_CALL, .take = store_question

static const struct cau_flag flags[] = {
    {.what = "The question"},
    {"--cve", "ID", "a CVE number, such as CVE-2026-1234", QUESTION},
    {"--advisory", "ID|PATH...",
     "an advisory's id, or records in the OSV format; with an id or --cve, only its records count",
     QUESTION},
    {"--package", "NAME[=VERSION]",
     "a binary or source package, in at least this version [the newest that is known]", QUESTION},
    {.what = "Output"},
    {"--format", "text|json|csv", "what to print [text]", CAU_FLAG_WORD, AT(format)},
    {.what = "The clusters"},
    {"--list", "FILE...", "read the clusters from this file, one on each line; - is standard input",
     CAU_FLAG_CALL, .take = read_list},
    {"--jobs", "N", "how many clusters are asked at once [64; 1 with a password for sudo]",
     CAU_FLAG_NUMBER(request, reach.jobs, 1, FLEET_JOBS_MAX)},
    {"--backend", "pacemaker|patroni|local",
     "the kind of cluster; local is a single machine [detected]", CAU_FLAG_WORD, AT(reach.backend)},
    {"--credential", "USER[:KEYFILE]", "the account to log in with [yours]", CAU_FLAG_TEXT,
     AT(reach.options.credential)},
    CAU_PASSWORD_FLAG_ROW,
    {FLEET_CHILD_FLAG, NULL, NULL, CAU_FLAG_TRUTH, AT(reach.for_table)},
    {"--names", "NAMES", NULL, CAU_FLAG_TEXT, AT(names)},
};

/* An answer with a gap is worth more than none, so only a lack of any answer is an error. */
static int choose_exit_code(const struct fleet_row *rows, size_t count)
{
    bool any_answer = false, any_gap = false;
    int error = CAU_EXIT_UNREACHABLE;
    for (const struct fleet_row *row = rows; row < rows + count; row++) {
        any_answer |= row->status != NULL;
        any_gap |= row->status == NULL || json_get_bool(row->status, "Incomplete");
        error = row->code != 0 && row->code != CAU_EXIT_UNREACHABLE ? row->code : error;
    }
    return !any_answer ? error : any_gap ? CAU_EXIT_PARTIALLY_FAILED : 0;
}

static void print_answer(const char *format, const struct audit_query *query, const cJSON *answer)
{
    if (streq(format, "json")) {
        CAU_OWNED char *text = json_print(answer);
        puts(text);
    } else if (streq(format, "csv")) {
        audit_print_csv(answer);
    } else {
        cau_wrap_stream(&stdout);
        audit_print_text(query, answer);
    }
}

static int audit_clusters(const struct request *request, struct audit_query *query)
{
    const struct strv *clusters = &request->reach.clusters;
    int code = fleet_check_addresses(&request->reach);
    if (code != 0) {
        return code;
    }
    STRV command = {0};
    strv_split(&command, "report audit", " ");
    if (request->package != NULL || request->id != NULL) {
        strv_addf(&command, request->package != NULL ? "--package=%s" : "--advisory=%s",
                  request->package != NULL ? request->package : request->id);
    }
    CAU_OWNED char *names = strv_join(&query->names, " ");
    strv_addf(&command, "--names= %s", names); /* a value must not be empty */
    CAU_OWNED struct fleet_row *rows = xcalloc(clusters->count, sizeof *rows);
    for (uint32_t i = 0; i < clusters->count; i++) {
        rows[i].address = clusters->list[i];
    }
    fleet_ask(&request->reach, &command, rows, clusters->count);
    JSON_OWNED *answer = audit_judge(query, rows, clusters->count);
    print_answer(request->format, query, answer);
    code = choose_exit_code(rows, clusters->count);
    for (uint32_t i = 0; i < clusters->count; i++) {
        fleet_row_clear(&rows[i]);
    }
    return code;
}

static int print_facts(const struct request *request, struct audit_query *query)
{
    struct history_source source = {.command = "report"};
    int code = run_reach(&request->reach, &source.cluster, &source.answer);
    if (code != 0) {
        return code;
    }
    strv_split(&query->names, wire_text(request->names), " ");
    JSON_OWNED *facts = audit_collect(&source, query);
    CAU_OWNED char *text = json_print(facts);
    puts(text);
    real_answer_done(&source.answer);
    real_cluster_done(&source.cluster);
    return 0;
}

static int run_audit(void *arguments)
{
    struct request *request = arguments;
    if (request->reach.clusters.count == 0) {
        return cau_usage_error(
            "report", "CLUSTER or --list FILE is missing; see `caucus report audit --help`");
    }
    bool asks_for_fix = request->id != NULL || request->files.count > 0;
    if (!request->reach.for_table && asks_for_fix == (request->package != NULL)) {
        return cau_usage_error("report", "expected either --package, or --cve or --advisory; see "
                                         "`caucus report audit --help`");
    }
    AUDIT_QUERY query = {0};
    char *why = audit_query_init(&query, request->package, request->id, &request->files);
    if (why != NULL) {
        return cau_say_why("report", why, CAU_EXIT_INPUT);
    }
    request->reach.cluster = request->reach.clusters.list[0];
    return request->reach.for_table ? print_facts(request, &query)
                                    : audit_clusters(request, &query);
}

int audit_command(char **argv)
{
    static const struct run_command report = {.name = "report"};
    static const struct cau_command command = {
        .name = "report audit",
        .usage = "report audit CLUSTER... --cve ID|--advisory FILE|--package NAME",
        .about =
            "Shows when each node got an update, by which run, and whether it was rolled back. "
            "Names the nodes that still lack it or its restart, going by their package databases.",
        CAU_FLAGS(flags),
        .word = add_cluster,
        .exit_codes = "0 every node answered, whatever it lacks; 2 a cluster or a node did not "
                      "answer, or a run cannot be read; 64 usage error; 65 a bad list, cluster "
                      "file or OSV record; 69 no cluster can be reached.",
        .run = run_audit};
    struct request request = {.reach.command = &report};
    int code = cau_command_run(&command, &request, argv + 2);
    strv_clear(&request.reach.clusters);
    strv_clear(&request.files);
    return code;
}
