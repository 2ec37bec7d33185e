/* Finds the times in which a service with several copies had lost one. A simulation records each
 * stop and start of a copy. A real run does not, so there a copy is lost while its node is down. */
#include "analysis/reader.h"
#include "core/util/strv.h"

static bool is_copy(const struct run *run, const struct run_role *role)
{
    for (size_t i = 0; *role->service != '\0' && i < run->role_count; i++) {
        if (&run->roles[i] != role && streq(run->roles[i].service, role->service)) {
            return true;
        }
    }
    return false;
}

static void add_loss(struct run *run, const struct run_role *role, int64_t from_ms, int64_t to_ms)
{
    const struct run_outage loss = {.from_ms = cau_msec_max(from_ms, run->start_ms),
                                    .to_ms = cau_msec_min(to_ms, run->end_ms)};
    for (size_t i = 0; loss.from_ms < loss.to_ms && i < run->service_count; i++) {
        struct run_service *service = &run->services[i];
        if (streq(service->name, role->service)) {
            *RUN_APPEND(run->memory, service->lost_copies, service->lost_copy_count) = loss;
        }
    }
}

/* The marks at which a node went down or came back. A service that keeps failing adds thousands of
 * other marks, and as many stops. */
struct power_marks {
    struct run_mark *list;
    size_t count;
};

static struct power_marks list_power_marks(struct run *run)
{
    struct power_marks marks = {0};
    for (size_t i = 0; i < run->mark_count; i++) {
        const struct run_mark *mark = &run->marks[i];
        if (!mark->coordinator && (mark->kind == RUN_MARK_DOWN || mark->kind == RUN_MARK_UP)) {
            *RUN_APPEND(run->memory, marks.list, marks.count) = *mark;
        }
    }
    return marks;
}

/* Returns the first moment from `from_ms` on at which a fault has the node down, or CAU_NEVER. */
static int64_t find_failure(struct power_marks marks, const char *node, int64_t from_ms)
{
    int64_t down_ms = CAU_NEVER;
    for (size_t i = 0; i < marks.count; i++) {
        const struct run_mark *mark = &marks.list[i];
        if (!streq(mark->who, node)) {
            continue;
        }
        if (mark->kind == RUN_MARK_DOWN) {
            down_ms = cau_msec_min(down_ms, mark->at_ms);
        } else if (mark->at_ms <= from_ms) {
            down_ms = CAU_NEVER;
        }
    }
    return cau_msec_max(down_ms, from_ms);
}

/* A copy that stops for its node's update and comes back was not lost. */
static void add_simulated_losses(struct run *run, const struct run_role *role,
                                 struct power_marks marks)
{
    for (size_t i = 0; i < role->stops; i++) {
        const struct run_outage *gap = &role->gaps[i];
        int64_t from_ms = gap->from_ms - run->zero_utc_ms, to_ms = gap->to_ms - run->zero_utc_ms;
        bool came_back = from_ms != role->since_ms;
        add_loss(run, role, came_back ? find_failure(marks, gap->node, from_ms) : from_ms, to_ms);
    }
}

static void add_real_losses(struct run *run, const struct run_role *role)
{
    for (size_t i = 0; i < run->node_count; i++) {
        const struct cau_lane *lane = &run->nodes[i].lane;
        for (size_t k = 0; k < lane->count && streq(run->nodes[i].name, role->home); k++) {
            if (lane->spans[k].phase == RUN_PHASE_DOWN) {
                add_loss(run, role, lane->spans[k].from_ms, lane->spans[k].to_ms);
            }
        }
    }
}

void reader_find_lost_copies(struct reader *reader)
{
    struct run *run = reader->run;
    struct power_marks marks = list_power_marks(run);
    for (size_t i = 0; i < run->role_count; i++) {
        if (!is_copy(run, &run->roles[i])) {
            continue;
        }
        if (reader->has_world) {
            add_simulated_losses(run, &run->roles[i], marks);
        } else {
            add_real_losses(run, &run->roles[i]);
        }
    }
}
