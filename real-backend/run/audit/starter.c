/* See starter.h. */
#include "real-backend/run/audit/starter.h"

#include "core/util/json_write.h"
#include "real-backend/run/drive.h"

#include <inttypes.h>

static char *describe_starter(const struct run_request *request)
{
    CAU_OWNED char *who = run_who();
    const char *sudo_user = wire_text(getenv("SUDO_USER"));
    if (request->as_role != NULL) {
        return xasprintf("%s (the self-updating role)", who);
    }
    return *sudo_user != '\0' ? xasprintf("%s (sudo by %.64s)", who, sudo_user) : xstrdup(who);
}

void run_upload_starter(struct run *run)
{
    const struct cau_status_run status = run_status(run);
    if (!status.touched || status.rests_until != 0 || run->starter_uploaded) {
        return;
    }
    run->starter_uploaded = true;
    CAU_OWNED char *who = describe_starter(run->request);
    CAU_OWNED char *name = xasprintf(WIRE_STARTED_BY "%" PRIu64 ".json", status.epoch);
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_put_string(&json, "StartedBy", who);
    json_put_string(&json, "Reason", run->scenario->options.reason);
    json_end(&json);
    real_backend_save(run->backend, name, text.data);
}
