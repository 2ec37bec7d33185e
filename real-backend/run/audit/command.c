/* The command line of `caucus report audit`, its output and its exit code. */
#include "core/cli/command.h"
#include "core/cli/wrap.h"
#include "core/driver/advisories.h"
#include "core/driver/password.h"
#include "real-backend/run/audit/audit.h"

#include <ctype.h>

#define NAME_MAX_BYTES 256
#define NAME_BYTES     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._+-:~^"

struct request {
    struct run_request reach;
    const char *package, *advisory, *cve, *format;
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
 * value, because an answer about the last one could be mistaken for an answer about both. */
static int store_question(void *into, const struct cau_flag *flag, const char *text)
{
    const char **value = (void *)((char *)into + flag->offset);
    if (*text == '\0') {
        return cau_usage_error("report", "%s: the value is empty", flag->name);
    }
    if (*value != NULL && !streq(*value, text)) {
        return cau_usage_error(
            "report", "%s: given more than once; run one audit for %.80s and another for %.80s",
            flag->name, *value, text);
    }
    *value = text;
    return 0;
}

#define AT(member)       CAU_FLAG_AT(request, member)
#define QUESTION(member) CAU_FLAG_CALL, AT(member), .take = store_question

static const struct cau_flag flags[] = {
    {.what = "The question (one of these)"},
    {"--package", "NAME[=VERSION]",
     "a package, in at least this version [the newest that a node or a stored run has]",
     QUESTION(package)},
    {"--advisory", "ID", "an advisory of dnf, or a patch of zypper", QUESTION(advisory)},
    {"--cve", "ID", "a CVE number, such as CVE-2026-1234", QUESTION(cve)},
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
};

static bool is_name(const char *text)
{
    size_t size = strlen(text);
    return size > 0 && size <= NAME_MAX_BYTES && strspn(text, NAME_BYTES) == size;
}

/* The query borrows from `text`, which is a copy of the flag's value. Returns an exit code. */
static int parse_query(struct audit_query *ret, const struct request *request, char *text)
{
    if (request->package != NULL) {
        ret->package = strsep(&text, "=");
        ret->version = text;
        return is_name(ret->package) && (text == NULL || is_name(text))
                   ? 0
                   : cau_usage_error(
                         "report",
                         "--package: expected NAME or NAME=VERSION without a pattern, got %.80s",
                         request->package);
    }
    ret->advisory = text;
    for (size_t i = 0; strncasecmp(text, "CVE-", 4) == 0 && i < 3; i++) {
        text[i] = (char)toupper((unsigned char)text[i]);
    }
    if (request->cve != NULL && cau_cve_length(text) != strlen(text)) {
        return cau_usage_error(
            "report", "--cve: expected a number such as CVE-2026-1234, got %.80s", request->cve);
    }
    return is_name(text)
               ? 0
               : cau_usage_error("report",
                                 "--advisory: expected one id without a pattern, got %.80s",
                                 request->advisory);
}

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

static int audit_clusters(const struct request *request, const struct audit_query *query)
{
    const struct strv *clusters = &request->reach.clusters;
    int code = fleet_check_addresses(&request->reach);
    if (code != 0) {
        return code;
    }
    STRV command = {0};
    strv_split(&command, "report audit", " ");
    strv_addf(&command, query->package != NULL ? "--package=%s" : "--advisory=%s",
              query->package != NULL ? query->package : query->advisory);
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

static int run_audit(void *arguments)
{
    struct request *request = arguments;
    if (request->reach.clusters.count == 0) {
        return cau_usage_error(
            "report", "CLUSTER or --list FILE is missing; see `caucus report audit --help`");
    }
    if ((request->package != NULL) + (request->advisory != NULL) + (request->cve != NULL) != 1) {
        return cau_usage_error(
            "report",
            "expected one of --package, --advisory and --cve; see `caucus report audit --help`");
    }
    CAU_OWNED char *text = xasprintf("%s%s%s", wire_text(request->package),
                                     wire_text(request->advisory), wire_text(request->cve));
    struct audit_query query = {0};
    int code = parse_query(&query, request, text);
    if (code != 0) {
        return code;
    }
    request->reach.cluster = request->reach.clusters.list[0];
    return request->reach.for_table ? audit_collect(&request->reach, &query)
                                    : audit_clusters(request, &query);
}

int audit_command(char **argv)
{
    static const struct run_command report = {.name = "report"};
    static const struct cau_command command = {
        .name = "report audit",
        .usage = "report audit CLUSTER... --package NAME|--advisory ID|--cve ID",
        .about =
            "Shows when each node got an update, by which run, and whether it was rolled back. "
            "Names the nodes that still lack it or its restart, going by their package databases.",
        CAU_FLAGS(flags),
        .word = add_cluster,
        .exit_codes = "0 every node answered, whatever it lacks; 2 a cluster or a node did not "
                      "answer, or a run cannot be read; 64 usage error; 65 a bad list or cluster "
                      "file; 69 no cluster can be reached.",
        .run = run_audit};
    struct request request = {.reach.command = &report};
    int code = cau_command_run(&command, &request, argv + 2);
    strv_clear(&request.reach.clusters);
    return code;
}
