/* See advisories.h. */
#include "core/driver/advisories.h"

#include "core/util/alloc.h"
#include "core/util/owned.h"

#include <string.h>
#include <strings.h>
#include <unistd.h>

#define CVES_LISTED    10u
#define DIGITS         "0123456789"
#define NAME_BYTES     "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ" DIGITS "._+-:~^"
#define NAME_MAX_BYTES 256

size_t cau_cve_length(const char *text)
{
    const char *year = skip_prefix(text, "CVE-");
    if (year == NULL || strspn(year, DIGITS) != 4 || year[4] != '-') {
        return 0;
    }
    size_t digits = strspn(year + 5, DIGITS);
    return digits >= 4 ? strlen("CVE-2026-") + digits : 0;
}

bool cau_advisory_is_path(const char *text)
{
    return strchr(text, '/') != NULL || ends_with(text, ".json") || access(text, F_OK) == 0;
}

static bool is_name(const char *text, size_t size, const char *bytes)
{
    return size > 0 && size <= NAME_MAX_BYTES && strspn(text, bytes) == size && *text != '-' &&
           *text != '^';
}

bool cau_is_advisory_id(const char *text)
{
    return is_name(text, strlen(text), NAME_BYTES);
}

char *cau_check_cve(const char *text)
{
    CAU_OWNED char *number = xasprintf("CVE%s", strncasecmp(text, "CVE", 3) == 0 ? text + 3 : "");
    return cau_cve_length(number) == strlen(number)
               ? NULL
               : xasprintf("expected a number such as CVE-2026-1234, got %.80s", text);
}

char *cau_check_advisory(const char *text)
{
    return cau_advisory_is_path(text) || cau_is_advisory_id(text)
               ? NULL
               : xasprintf("expected an id without a pattern, or an OSV file, got %.80s", text);
}

char *cau_check_package(const char *text)
{
    const char *version = strchr(text, '=');
    return is_name(text, strcspn(text, "="), NAME_BYTES "*?") &&
                   (version == NULL || is_name(version + 1, strlen(version + 1), NAME_BYTES))
               ? NULL
               : xasprintf("expected NAME or NAME=VERSION, got %.80s", text);
}

char *cau_advisories_join(struct strv *ids)
{
    CAU_TEXT(text);
    strv_sort(ids);
    for (uint32_t i = 0; i < ids->count; i++) {
        if ((i == 0 || !streq(ids->list[i], ids->list[i - 1])) &&
            text.size + strlen(ids->list[i]) < CAU_ADVISORIES_MAX) {
            cau_text_item(&text, " ", "%s", ids->list[i]);
        }
    }
    return text.size > 0 ? cau_text_take(&text) : NULL;
}

void cau_advisories_split(const char *text, struct strv *advisories, struct strv *cves)
{
    STRV ids = {0};
    strv_split(&ids, text != NULL ? text : "", " \t\r\n");
    for (uint32_t i = 0; i < ids.count; i++) {
        strv_add(cau_cve_length(ids.list[i]) > 0 ? cves : advisories, ids.list[i]);
    }
}

void cau_advisories_put(struct json_writer *json, const char *text)
{
    STRV advisories = {0}, cves = {0};
    cau_advisories_split(text, &advisories, &cves);
    if (advisories.count > 0) {
        json_put_strings(json, "Advisories", &advisories);
    }
    if (cves.count > 0) {
        json_put_strings(json, "Cves", &cves);
    }
}

char *cau_advisories_describe(const struct strv *advisories, const struct strv *cves)
{
    CAU_TEXT(ids);
    for (uint32_t i = 0; i < advisories->count; i++) {
        cau_text_item(&ids, ", ", "%s", advisories->list[i]);
    }
    for (uint32_t i = 0; i < cves->count && i < CVES_LISTED; i++) {
        cau_text_item(&ids, ", ", "%s", cves->list[i]);
    }
    if (cves->count > CVES_LISTED) {
        cau_text_printf(&ids, " and %u more", cves->count - CVES_LISTED);
    }
    if (cves->count == 0) {
        cau_text_item(&ids, ", ", "CVEs not known");
    }
    return xasprintf("security fix: %s", ids.data);
}
