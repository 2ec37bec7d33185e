/* See manifest.h. */
#include "real-backend/run/manifest.h"

#include "core/caucus.h"
#include "core/driver/rundir.h"
#include "core/driver/words.h"
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/json_write.h"

#include <errno.h>

char *run_manifest_text(const struct run_manifest *manifest)
{
    char guid[37];
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = JSON_INDENTED};
    json_begin_object(&json, NULL);
    json_put_string(&json, "caucus", CAUCUS_VERSION);
    json_put_uint(&json, "core", CAU_CORE_VERSION);
    json_put_uint(&json, "progress", CAU_PROGRESS_VERSION);
    json_put_string(&json, "helper", CAUCUS_VERSION);
    json_put_bool(&json, "simulated", false);
    json_put_string(&json, "cluster", manifest->cluster);
    json_put_string(&json, "reached_by", manifest->spelled);
    if (manifest->credential != NULL) {
        json_put_string(&json, "credential", manifest->credential);
    }
    if (manifest->password_source != NULL) {
        json_put_string(&json, "sudo_password_from", manifest->password_source);
    }
    json_put_string(&json, "backend", kind_words[manifest->kind].backend);
    json_put_string(&json, "run", cau_word_guid(manifest->run, guid));
    json_put_string(&json, "orchestrator", cau_word_guid(manifest->orchestrator, guid));
    if (manifest->ended) {
        json_put_int(&json, "exit", manifest->exit_code);
    }
    json_end(&json);
    cau_text_say(&text, "\n");
    return cau_text_take(&text);
}

static bool take(struct run_manifest *ret, const cJSON *json)
{
    const char *cluster = json_get_string(json, "cluster", NULL);
    const char *spelled = json_get_string(json, "reached_by", NULL);
    const char *backend = json_get_string(json, "backend", NULL);
    const char *credential = json_get_string(json, "credential", NULL);
    const char *source = json_get_string(json, "sudo_password_from", NULL);
    const char *run = json_get_string(json, "run", "");
    const char *orchestrator = json_get_string(json, "orchestrator", "");
    if (cluster == NULL || spelled == NULL || backend == NULL ||
        !cau_guid_by_word(run, strlen(run), &ret->run) ||
        !cau_guid_by_word(orchestrator, strlen(orchestrator), &ret->orchestrator)) {
        return false;
    }
    ret->cluster = xstrdup(cluster);
    ret->spelled = xstrdup(spelled);
    ret->credential = credential != NULL ? xstrdup(credential) : NULL;
    ret->password_source = source != NULL ? xstrdup(source) : NULL;
    ret->kind = kind_of_backend(backend);
    ret->core = (uint32_t)json_get_int(json, "core", 0);
    ret->ended = json_get(json, "exit") != NULL;
    ret->exit_code = (int)json_get_int(json, "exit", 0);
    return true;
}

int run_manifest_read(struct run_manifest *ret, const char *directory, char **reterr_why)
{
    size_t size = 0;
    *ret = (struct run_manifest){0};
    *reterr_why = NULL;
    CAU_OWNED char *path = xasprintf("%s/%s", directory, CAU_RUNDIR_MARK), *why = NULL;
    CAU_OWNED char *text = cau_read_file(path, &size, reterr_why);
    if (text == NULL) {
        return -EINVAL;
    }
    JSON_OWNED *json = json_parse(text, size, &why);
    if (!take(ret, json)) {
        *reterr_why =
            xasprintf("%s: %s", path, why != NULL ? why : "is not the manifest of a real run");
        return -EINVAL;
    }
    return 0;
}

void run_manifest_done(struct run_manifest *manifest)
{
    free(manifest->cluster);
    free(manifest->spelled);
    free(manifest->credential);
    free(manifest->password_source);
    *manifest = (struct run_manifest){0};
}
