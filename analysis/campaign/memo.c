/* Keeps what a report has had to simulate, so that the next report of the campaign need not. The
 * plan of a directory never changes, and the file is removed with the report if its runs are set
 * aside. */
#include "analysis/campaign/report.h"

#include "core/driver/report/json_tree.h"
#include "core/util/file.h"
#include "core/util/json.h"

#define MEMO_FILE ".report.json"

/* Returns an empty memo if there is none, or if another version wrote it. */
static cJSON *load(const struct report *report)
{
    CAU_OWNED char *text = run_read_file(report->dir, MEMO_FILE, NULL);
    cJSON *memo = cJSON_Parse(text);
    if (!streq(json_get_string(memo, "Version", NULL), CAUCUS_VERSION)) {
        cJSON_Delete(memo);
        memo = xcheck(cJSON_CreateObject());
        json_set_string(memo, "Version", CAUCUS_VERSION);
    }
    return memo;
}

char *report_recall(const struct report *report, const char *key)
{
    JSON_OWNED *memo = load(report);
    const char *value = json_get_string(memo, key, NULL);
    return value != NULL ? xstrdup(value) : NULL;
}

/* If the file cannot be written, the next report merely takes longer. */
void report_remember(const struct report *report, const char *key, const char *value)
{
    JSON_OWNED *memo = load(report);
    json_set_string(memo, key, value);
    CAU_OWNED char *path = xasprintf("%s/" MEMO_FILE, report->dir), *text = json_print(memo);
    cau_file_replace(path, 0644, text, strlen(text));
}
