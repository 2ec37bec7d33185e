/* See facts.h. */
#include "real-backend/node/packages/facts.h"

#include "core/util/clock.h"
#include "core/util/file.h"
#include "real-backend/node/base/distribution.h"
#include "real-backend/node/base/job.h"

#include <glob.h>
#include <time.h>

#define DAY_MS         ((cau_msec)24 * 3600 * 1000)
#define OLD_INDEX_DAYS 14

static char *join_fields(const char *const *fields, size_t count)
{
    CAU_TEXT(row);
    for (size_t i = 0; i < count; i++) {
        cau_text_printf(&row, "%s%s", i > 0 ? FACTS_SEPARATOR : "", wire_text(fields[i]));
    }
    return cau_text_take(&row);
}

void facts_add_package(struct strv *rows, const char *const fields[FACT_PACKAGE_FIELDS])
{
    CAU_OWNED char *row = join_fields(fields, FACT_PACKAGE_FIELDS);
    strv_add(rows, row);
}

void facts_report_evidence(const char *const fields[FACT_EVIDENCE_FIELDS])
{
    CAU_OWNED char *row = join_fields(fields, FACT_EVIDENCE_FIELDS);
    plugin_say_note(FACTS_EVIDENCE, "%s", row);
}

/* Returns when an index was published, by its own date and not by that of the download; or 0. */
static time_t read_index_date(const char *path)
{
    CAU_OWNED char *text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    const char *date = strstr(wire_text(text), "\nDate: ");
    const char *timestamp = strstr(wire_text(text), "<timestamp>");
    struct tm utc = {0};
    if (date != NULL && strptime(date, " Date: %a, %d %b %Y %T", &utc) != NULL) {
        return timegm(&utc);
    }
    return timestamp != NULL ? strtol(timestamp + strlen("<timestamp>"), NULL, 10) : 0;
}

bool facts_has_index(const char *indexes)
{
    CAU_AT_END(globfree) glob_t files = {0};
    return glob(indexes, 0, NULL, &files) == 0;
}

static cau_msec find_newest_index(const char *pattern)
{
    CAU_AT_END(globfree) glob_t files = {0};
    time_t newest = 0;
    glob(pattern, 0, NULL, &files);
    for (size_t i = 0; i < files.gl_pathc; i++) {
        time_t date = read_index_date(files.gl_pathv[i]);
        newest = date > newest && date <= UINT32_MAX ? date : newest;
    }
    return (cau_msec)newest * 1000;
}

void facts_report(const struct strv *rows, const char *indexes, const char *restart_reason)
{
    CAU_OWNED char *id = node_os_release("ID"), *version = node_os_release("VERSION_ID");
    plugin_say_note(FACTS_RELEASE, "%s:%s", id, version);
    facts_report_old_indexes(indexes);
    pkg_say_names(FACTS_PACKAGES, FACTS_PACKAGES, rows);
    pkg_report_installed(&(struct strv){0}, &(struct strv){0}, restart_reason);
}

void facts_report_old_indexes(const char *indexes)
{
    cau_msec published = find_newest_index(indexes);
    long long days = (clock_wall_ms() - published) / DAY_MS;
    if (published > 0 && days >= OLD_INDEX_DAYS) {
        plugin_say_note(FACTS_CAVEAT,
                        "the newest repository index is %lld days old, so the mirror may be "
                        "outdated or the release locked",
                        days);
    }
}
