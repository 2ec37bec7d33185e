/* See client.h. */
#include "real-backend/node/replication/client.h"

#include "real-backend/node/base/secrets.h"

#include <ctype.h>
#include <errno.h>
#include <inttypes.h>
#include <poll.h>
#include <strings.h>

#define ERROR_MAX 200

bool db_await_attempt(unsigned attempt)
{
    static const int pauses_ms[] = {0, 200, 800};
    if (attempt >= ARRAY_SIZE(pauses_ms)) {
        return false;
    }
    poll(NULL, 0, pauses_ms[attempt]);
    return true;
}

char *db_problem(const char *message, const char *password, const char *const *permanent)
{
    const char *prefix = PROBE_UNKNOWN;
    for (; permanent != NULL && *permanent != NULL; permanent++) {
        prefix = strstr(message, *permanent) != NULL ? PROBE_UNABLE : prefix;
    }
    CAU_OWNED char *safe =
        secrets_remove(message, &(struct wire_pair){"password", password}, 1, SIZE_MAX);
    size_t size = strcspn(safe, "\t\r\n");
    return xasprintf("%s%.*s", prefix, (int)(size < ERROR_MAX ? size : ERROR_MAX), safe);
}

char *db_cannot_run(const char *program, int error)
{
    const char *prefix = error == -ENOENT || error == -EACCES ? PROBE_UNABLE : PROBE_UNKNOWN;
    return xasprintf("%s%s: %s", prefix, program, strerror(-error));
}

/* Skips the warnings that may precede a client's error. */
static const char *find_error(const char *messages)
{
    const char *rest = messages, *line, *error = strstr(messages, "ERROR ");
    for (size_t size; error == NULL && next_line(&rest, &line, &size);) {
        if (size > 0 && strncasecmp(line, "warning", strlen("warning")) != 0) {
            error = line;
        }
    }
    return error != NULL ? error : messages;
}

char *db_run_client(struct node_tool tool, const char *password, const char *const *permanent,
                    char **problem)
{
    NODE_TOOL client = tool;
    client.limit_ms = tool.limit_ms > 0 ? tool.limit_ms : DB_QUERY_MS;
    int rc = node_tool_run(&client);
    if (rc != 0) {
        cau_replace(problem, db_cannot_run(client.argv[0], rc));
        return NULL;
    }
    if (client.status != 0) {
        const char *message = client.timed_out ? "no answer" : find_error(client.errors);
        cau_replace(problem, db_problem(message, password, permanent));
    }
    return node_tool_take(&client);
}

char *db_field(const char *text, const char *key)
{
    const char *value = "", *line;
    for (size_t size; next_line(&text, &line, &size);) {
        const char *rest = skip_prefix(line + strspn(line, " \t"), key);
        if (rest != NULL && strspn(rest, ": \t") > 0) {
            value = rest + 1 + strspn(rest + 1, " \t");
        }
    }
    size_t size = strcspn(value, "\n");
    while (size > 0 && isspace((unsigned char)value[size - 1])) {
        size--;
    }
    return xstrndup(value, size);
}

void db_append_amount(struct cau_text *text, uint64_t bytes)
{
    uint64_t floor = 1;
    while (floor * 2 <= bytes / DB_MB) {
        floor *= 2;
    }
    cau_text_printf(text, "%s %" PRIu64 " MB", bytes < DB_MB ? "under" : "over", floor);
}

char *db_catching_up(uint64_t bytes)
{
    CAU_TEXT(amount);
    db_append_amount(&amount, bytes);
    return xasprintf("is catching up, %s behind", amount.data);
}

void db_append_line(struct cau_text *report, const char *service, const char *subject,
                    const char *problem)
{
    cau_text_printf(report, "%s\t%s\t%s\n", service, subject, problem);
}

bool db_report_local(const struct db_instance *instance, struct cau_text *report,
                     const char *socket)
{
    if (!node_has("%s", socket)) {
        CAU_OWNED char *problem = xasprintf(PROBE_UNABLE "the primary has no socket %s", socket);
        db_append_line(report, instance->service, PROBE_ANY, problem);
        return false;
    }
    CAU_OWNED char *problem = instance->driver->measure_replica(instance);
    db_append_line(report, instance->service, PROBE_ANY, PROBE_UNKNOWN "it has not answered");
    db_append_line(report, instance->service, PROBE_LOCAL, problem);
    return probe_fact_of(problem) != CAU_FACT_UNKNOWN;
}
