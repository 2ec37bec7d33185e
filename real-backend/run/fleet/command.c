/* Checks the command line, has the clusters asked, and chooses the output and the exit code. */
#include "core/cli/hooks.h"
#include "core/driver/exit.h"
#include "real-backend/run/fleet/fleet.h"
#include "real-backend/run/notice/notice.h"

static int check_options(const struct run_request *request)
{
    if (request->wait_ms > 0 || request->options.cluster_name != NULL) {
        run_say(request, "%s: works only with one cluster",
                request->wait_ms > 0 ? "--wait" : "--cluster-name");
        return CAU_EXIT_USAGE;
    }
    char *why = notice_check(&request->options);
    return why != NULL ? run_say_why(request, why, CAU_EXIT_INPUT) : 0;
}

int fleet_check_addresses(const struct run_request *request)
{
    for (uint32_t i = 0; i < request->clusters.count; i++) {
        RUN_CLUSTER cluster = {0};
        CAU_OWNED char *why = NULL;
        int code = real_cluster_init(&cluster, request->clusters.list[i],
                                     request->options.credential, request->backend, &why);
        if (code != 0 && code != CAU_EXIT_UNREACHABLE) {
            run_say(request, "%s", why);
            return code;
        }
    }
    return 0;
}

/* The gauges about services are filed under the cluster's name. */
static void note_shared_name(const struct run_request *request, const struct fleet_row *rows,
                             size_t count)
{
    for (size_t i = 0; i < count; i++) {
        for (size_t k = 0; k < i && rows[i].status != NULL; k++) {
            if (streq(fleet_name(&rows[k]), fleet_name(&rows[i]))) {
                run_say(request,
                        "note: %s and %s are both called \"%s\", so the metrics show the failing "
                        "services of only one",
                        rows[k].address, rows[i].address, fleet_name(&rows[i]));
                return;
            }
        }
    }
}

static int write_metrics(const struct run_request *request, const struct fleet_row *rows,
                         size_t count)
{
    const struct cau_options *options = &request->options;
    int code = 0;
    for (uint32_t k = 0; k < options->receiver_count; k++) {
        for (size_t i = 0; i < count; i++) {
            char *why = fleet_write_metrics(cau_hook_of(options->receivers[k]).value, &rows[i]);
            code = why != NULL ? run_say_why(request, why, CAU_EXIT_INPUT) : code;
        }
    }
    if (options->receiver_count > 0) {
        note_shared_name(request, rows, count);
    }
    return code;
}

/* "Unreachable" invites a retry, so every other error takes precedence. */
static int worse_code(int code, int other)
{
    return other != 0 && (code == 0 || code == CAU_EXIT_UNREACHABLE) ? other : code;
}

int fleet_status(const struct run_request *request)
{
    int code = check_options(request);
    if (code != 0 || (code = fleet_check_addresses(request)) != 0) {
        return code;
    }
    size_t count = request->clusters.count;
    CAU_OWNED struct fleet_row *rows = xcalloc(count, sizeof *rows);
    for (size_t i = 0; i < count; i++) {
        rows[i].address = request->clusters.list[i];
    }
    STRV command = {0};
    strv_split(&command, "status --format=json", " ");
    fleet_ask(request, &command, rows, count);
    for (struct fleet_row *row = rows; row < rows + count; row++) {
        fleet_summarize(row);
        code = worse_code(code, row->code);
        for (uint32_t i = 0; request->quiet && i < row->notes.count; i++) {
            run_say(request, "%s: %s", row->address, row->notes.list[i]);
        }
    }
    if (!request->quiet) {
        (request->json ? fleet_print_json : fleet_print_table)(rows, count);
    }
    code = worse_code(code, write_metrics(request, rows, count));
    for (size_t i = 0; i < count; i++) {
        fleet_row_clear(&rows[i]);
    }
    return code;
}
