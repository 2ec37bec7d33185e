/* See plan_file.h. Digests ignore the encoding and carriage returns, which may change when a plan
 * passes through a ticket system or a checkout. */
#include "core/driver/plan_file.h"

#include "core/driver/report/json_tree.h"
#include "core/util/decode.h"
#include "core/util/file.h"
#include "core/util/sha256.h"
#include "core/util/strv.h"

#include <errno.h>
#include <sys/stat.h>

#define FILE_MAX ((size_t)256 << 20)
#define CHANGED  "is damaged or was edited, since its digest does not match; make a new plan"

static char *digest_text(const char *text, size_t size, char buf[SHA256_HEX_SIZE])
{
    CAU_TEXT(kept);
    for (size_t i = 0; i < size; i++) {
        cau_text_add(&kept, &text[i], text[i] != '\r');
    }
    return sha256_hex(kept.data, kept.size, buf);
}

void plan_file_add(cJSON *plan, const char *name, const char *text)
{
    char digest[SHA256_HEX_SIZE];
    json_set_string(plan, name, digest_text(text, strlen(text), digest));
}

void plan_file_seal(cJSON *plan)
{
    CAU_OWNED char *text = json_print(plan);
    plan_file_add(plan, "Digest", text);
}

/* Overwrites the digest `from` and its abbreviations in the page with as many digits of `to`, or
 * with "#" if that is NULL. A page cannot show a digest that covers those digits. */
static void replace_digest(char *page, const char *from, const char *to)
{
    CAU_OWNED char *start = xstrndup(from, PLAN_SHORT_DIGEST);
    for (char *at = page; (at = strstr(at, start)) != NULL;) {
        for (size_t i = 0; from[i] != '\0' && *at == from[i]; i++) {
            *at++ = to != NULL ? to[i] : '#';
        }
    }
}

void plan_file_add_page(cJSON *plan, char *page)
{
    JSON_OWNED *old = cJSON_DetachItemFromObjectCaseSensitive(plan, "Digest");
    CAU_OWNED char *masked = xstrdup(page);
    replace_digest(masked, old->valuestring, NULL);
    plan_file_add(plan, PLAN_PAGE_FILE, masked);
    plan_file_seal(plan);
    replace_digest(page, old->valuestring, plan_file_digest(plan));
}

cJSON *plan_file_parse(const char *text, size_t size, char **reterr_why)
{
    CAU_OWNED char *why = NULL;
    cJSON *plan = json_parse(text, size, &why);
    int64_t format = json_get_int(plan, "PlanFormat", 0);
    if (plan == NULL) {
        *reterr_why = xasprintf("is damaged (%s); make a new plan", why);
    } else if (format < 1) {
        *reterr_why = xstrdup("was not written by `caucus plan`");
    } else if (format > PLAN_FORMAT) {
        *reterr_why = xasprintf("is from a newer version of Caucus (format %lld, but this one "
                                "reads %d); use that version, or make a new plan",
                                (long long)format, PLAN_FORMAT);
    } else {
        JSON_OWNED *stored = cJSON_DetachItemFromObjectCaseSensitive(plan, "Digest");
        bool unique = json_get(plan, "Digest") == NULL;
        plan_file_seal(plan);
        if (unique && streq(cJSON_GetStringValue(stored), plan_file_digest(plan))) {
            return plan;
        }
        *reterr_why = xstrdup(CHANGED);
    }
    cJSON_Delete(plan);
    return NULL;
}

static char *read_text(const char *dir, const char *name, size_t *ret_size, char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/%s", dir, name);
    struct stat status;
    if (stat(path, &status) == 0 && !S_ISREG(status.st_mode)) { /* a FIFO would block */
        *reterr_why = xstrdup("is not a regular file");
        return NULL;
    }
    CAU_OWNED char *bytes = cau_read_path(path, FILE_MAX, ret_size);
    if (bytes == NULL) {
        *reterr_why = xasprintf("%s; expected the directory that `caucus plan --out` wrote",
                                errno == EFBIG ? "exceeds the limit of 256 MiB" : strerror(errno));
        return NULL;
    }
    return cau_decode(bytes, *ret_size, ret_size);
}

cJSON *plan_file_read(const char *dir, char **ret_key, char **reterr_why)
{
    static const char *const others[] = {PLAN_PROFILE_FILE, PLAN_UPDATES_FILE, PLAN_PAGE_FILE};
    const char *name = PLAN_FILE;
    size_t size = 0;
    CAU_OWNED char *why = NULL, *text = read_text(dir, name, &size, &why);
    cJSON *plan = text != NULL ? plan_file_parse(text, size, &why) : NULL;
    if (plan != NULL && json_get_string(plan, "ReachedBy", NULL) == NULL) {
        why = xstrdup("was made from a file, and cannot be run; use `caucus plan CLUSTER`");
    }
    for (size_t i = 0; why == NULL && i < ARRAY_SIZE(others); i++) {
        char digest[SHA256_HEX_SIZE];
        name = others[i];
        bool is_page = streq(name, PLAN_PAGE_FILE);
        if (is_page && json_get(plan, name) == NULL) {
            continue;
        }
        cau_replace(&text, read_text(dir, name, &size, &why));
        if (is_page && text != NULL) {
            replace_digest(text, plan_file_digest(plan), NULL);
        }
        if (text != NULL &&
            !streq(digest_text(text, size, digest), json_get_string(plan, name, ""))) {
            why = xstrdup(CHANGED);
        }
        const char *key = text != NULL ? skip_prefix(text, PLAN_KEY_LABEL) : NULL;
        if (key != NULL) {
            cau_replace(ret_key, xstrndup(key, strcspn(key, "\r\n")));
        }
    }
    if (why == NULL) {
        return plan;
    }
    *reterr_why = xasprintf("%s/%s: %s", dir, name, why);
    cJSON_Delete(plan);
    return NULL;
}
