/* Records which version made the runs of a campaign, and keeps runs of two versions apart. */
#include "sim/study/stats/origin.h"

#include "core/caucus.h"
#include "core/util/file.h"
#include "core/util/json_write.h"
#include "core/util/sha256.h"
#include "sim/cmd/campaign/open.h"

#include <inttypes.h>
#include <unistd.h>

/* Writes the SHA-256 of each policy's program, if there is any. */
static void put_programs(struct json_writer *json, const struct campaign *campaign)
{
    bool any = false;
    for (uint32_t i = 0; i < campaign->policy_count; i++) {
        CAU_OWNED char *path = campaign_program_path(campaign, i);
        if (path == NULL) {
            continue;
        }
        if (!any) {
            json_begin_object(json, "Programs");
            any = true;
        }
        size_t size = 0;
        char digest[SHA256_HEX_SIZE];
        CAU_OWNED char *bytes = cau_read_path(path, SIZE_MAX / 4, &size);
        json_put_string(json, campaign->policies[i].name,
                        bytes != NULL ? sha256_hex(bytes, size, digest) : NULL);
    }
    if (any) {
        json_end(json);
    }
}

char *campaign_own_origin(const struct campaign *campaign)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "Version", CAUCUS_VERSION);
    json_put_uint(&json, "CoreVersion", CAU_CORE_VERSION);
    json_put_raw(&json, "Seed", "\"%" PRIu64 "\"", campaign->seed);
    json_put_string(&json, "Engine", engine_name(campaign_engine(campaign)));
    put_programs(&json, campaign);
    json_end(&json);
    cau_text_say(&text, "\n");
    return cau_text_take(&text);
}

char *campaign_stored_origin(const char *dir)
{
    CAU_OWNED char *path = xasprintf("%s/" ORIGIN_FILE, dir), *why = NULL;
    char *text = cau_read_file(path, &(size_t){0}, &why);
    return text != NULL ? text : xstrdup("");
}

int campaign_record_origin(struct open_campaign *c, const char *dir, const char *origin)
{
    char *why = NULL;
    int columns = store_measured_columns(c->store, &why);
    if (columns < 0) {
        return campaign_fail(why);
    }
    CAU_OWNED char *stored = campaign_stored_origin(dir);
    if (streq(stored, origin)) {
        return 0;
    }
    if (columns > 0) {
        return cau_fail("campaign", CAU_EXIT_INPUT,
                        "%s: would mix runs of two versions of Caucus%s; continue with the version "
                        "that made its runs, or use a new directory",
                        dir, design_has_program(&c->design) ? " or of a program" : "");
    }
    CAU_OWNED char *path = xasprintf("%s/" ORIGIN_FILE, dir);
    if (*origin == '\0') {
        unlink(path);
        return 0;
    }
    int rc = cau_file_replace(path, 0644, origin, strlen(origin));
    return rc == 0 ? 0 : cau_fail("campaign", CAU_EXIT_INPUT, "%s: %s", path, strerror(-rc));
}
