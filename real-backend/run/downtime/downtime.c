/* See downtime.h. */
#include "real-backend/run/downtime/downtime.h"

#include "core/driver/report/downtime.h"
#include "real-backend/run/drive.h"

static cau_msec clock_ahead(void *ctx, const char *node)
{
    const struct run *run = ctx;
    return real_backend_clock_ahead(run->backend, node);
}

static bool may_stop(void *ctx, const struct service *service)
{
    const struct run *run = ctx;
    const struct cau_options *options = &run->scenario->options;
    bool allowed = run->plan.policy.pause != CAU_PAUSE_AUTO || run->plan.node_count == 1;
    for (uint32_t i = 0; i < options->may_stop_count; i++) {
        allowed |= service_is_named(service, options->may_stop[i]);
    }
    return allowed;
}

/* NULL: it cannot be read. */
static char *read_log(struct run *run)
{
    fflush(run->live.services.file);
    return run_live_text(&run->live, CAU_SERVICES_FILE);
}

/* Returns whether an earlier process has written to the log. */
static bool load(struct run *run)
{
    struct service_tracker *tracker = &run->downtime.tracker;
    CAU_OWNED char *text = read_log(run);
    tracker->sink = &run->live.services.sink;
    tracker->ctx = run;
    tracker->clock_ahead = clock_ahead;
    tracker->may_stop = may_stop;
    run->downtime.loaded = true;
    service_tracker_load(tracker, wire_text(text));
    return *wire_text(text) != '\0';
}

/* Logs and records the moves that Pacemaker made by itself. Returns 0 or -errno. */
static int report_moves(struct run *run, const struct snapshot *snapshot)
{
    STRV messages = {0};
    int rc = 0;
    failback_watch_update(&run->downtime.failback, &messages, snapshot);
    for (uint32_t i = 0; i < messages.count && rc == 0; i++) {
        run_say(run->request, "note: %s", messages.list[i]);
        rc = cau_service_note_write(&run->live.services.sink, run_now(), CAU_SERVICE_MOVED,
                                    messages.list[i]);
    }
    return rc;
}

void run_downtime_look(void *ctx, const struct guard *guard, cau_msec seen_at)
{
    struct run *run = ctx;
    struct run_downtime *downtime = &run->downtime;
    FILE *file = run->live.services.file;
    bool holds_lock = run->first_epoch != 0 && !run->earlier_due && !run->ended;
    if (!holds_lock || run->plan.mode == CAU_MODE_WHAT_IF) {
        return;
    }
    bool first = !downtime->loaded;
    int rc = 0;
    if (first && load(run) && guard->snapshot->kind == KIND_PATRONI) {
        rc = cau_service_note_write(&run->live.services.sink, run_now(), CAU_DOWNTIME_UNKNOWN,
                                    "Patroni keeps no record of outages, so the report lacks those "
                                    "that began and ended while no coordinator was running.");
    }
    cau_msec noticed_at;
    real_backend_votes_at(run->backend, &downtime->tracker.regrouped_at, &noticed_at);
    downtime->tracker.storage_degraded = real_backend_storage_degraded(run->backend);
    off_t size = ftello(file);
    if (rc == 0) {
        rc = service_tracker_update(&downtime->tracker, guard, seen_at, run_now());
    }
    if (rc == 0 && run->plan.policy.failback == CAU_FAILBACK_NONE &&
        seen_at == downtime->tracker.seen_at) {
        rc = report_moves(run, guard->snapshot);
    }
    if (rc == 0) {
        rc = run->live.services.sink.sync(&run->live.services.sink);
    }
    if (rc != 0 && !downtime->warned) {
        downtime->warned = true;
        run_say(run->request, "note: the report may be missing some service downtime: %s/%s: %s",
                run->live.path, CAU_SERVICES_FILE, strerror(-rc));
    }
    downtime->unsaved |= ftello(file) != size;
    run->records_due |= first && downtime->unsaved; /* a successor needs the state at the start */
}

void run_downtime_record_canary(struct run *run, const char *node)
{
    const struct snapshot *snapshot = real_backend_snapshot(run->backend);
    STRV names = {0};
    for (uint32_t i = 0; snapshot != NULL && i < snapshot->services.count; i++) {
        const struct service *service = &snapshot->services.list[i];
        const struct service_instance *instance = service_instance_on(service, node);
        if (instance != NULL && instance->role != SERVICE_INACTIVE) {
            strv_add(&names, service->name);
        }
    }
    if (cau_service_canary_write(&run->live.services.sink, run_now(), &names) != 0) {
        run_say(run->request,
                "note: %s: cannot be written, so the report lacks the canary's services",
                run->live.path);
    }
    run->downtime.unsaved = true;
}

void run_downtime_save(struct run *run)
{
    CAU_OWNED char *text = run->downtime.unsaved ? read_log(run) : NULL;
    if (text != NULL) {
        real_backend_save(run->backend, CAU_SERVICES_FILE, text);
    }
    run->downtime.unsaved = false;
}

void run_downtime_merge(struct run *run, const char *copy)
{
    CAU_OWNED char *own = read_log(run);
    const char *next = wire_text(own); /* where the copy's next line most likely is */
    for (const char *end; own != NULL && (end = strchr(copy, '\n')) != NULL; copy = end + 1) {
        size_t size = (size_t)(end - copy) + 1;
        if (strncmp(next, copy, size) == 0) {
            next += size;
        } else if (memmem(own, strlen(own), copy, size) == NULL) {
            fwrite(copy, 1, size, run->live.services.file);
            run->downtime.loaded = false;
        }
    }
}
