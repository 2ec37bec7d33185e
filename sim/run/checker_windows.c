/* See checker_windows.h. */
#include "sim/run/checker_windows.h"

#include "core/cli/calendar.h"

/* The windows as seen from one moment. */
struct calendar {
    uint32_t opened;      /* by the time of the record */
    cau_msec latest_end;  /* of those that have opened */
    cau_msec next_length; /* 0: there is none */
};

static struct calendar calendar_at(const struct window_book *book, cau_msec at)
{
    const struct cau_window *windows = book->list;
    struct calendar ret = {0};
    uint32_t count = book->count;
    while (ret.opened < count && windows[ret.opened].opens <= at) {
        ret.latest_end = windows[ret.opened++].closes;
    }
    if (ret.opened < count) {
        ret.next_length = windows[ret.opened].closes - windows[ret.opened].opens;
    }
    return ret;
}

static bool was_worked_on(const struct cau_record *result)
{
    return result->suspended_at != CAU_NEVER || result->restarts + result->succeeded > 0;
}

/* Judged only where the next window is known to fit: the turn has a fixed time, the node is no
 * canary, and it is in service. */
static bool failed_too_early(const struct window_book *book, const struct cau_options *options,
                             const struct cau_record *record)
{
    const struct cau_policy *policy = &options->policy;
    if (cau_options_need_estimate(options) || record->left_suspended ||
        policy->begin_until_ms != CAU_NEVER || policy->stop_after_ms != CAU_NEVER ||
        (was_worked_on(record) && book->worked_on < policy->canary)) {
        return false;
    }
    struct calendar calendar = calendar_at(book, record->at);
    return calendar.opened <= policy->not_now_windows && options->turn_ms < calendar.next_length;
}

static const char *check_status(struct window_book *book, const struct cau_options *options,
                                const struct cau_record *record)
{
    if (record->why == CAU_WHY_GATE_CLOSED || record->why == CAU_WHY_NOT_NOW) {
        book->held_at = record->at;
        book->held_node = record->node;
        return NULL;
    }
    if (book->held_at == 0 || record->node != book->held_node) {
        return NULL;
    }
    book->held_at = 0;
    if (record->why != CAU_WHY_WINDOW_CLOSED) {
        return NULL;
    }
    cau_msec end = calendar_at(book, record->at).latest_end;
    book->lost += end != book->lost_end;
    book->lost_end = end;
    return book->lost > options->policy.not_now_windows
               ? "S20: the run waits for more windows than not_now_windows"
               : NULL;
}

const char *window_book_record(struct window_book *book, const struct scenario *scenario,
                               uint32_t coordinator, const struct cau_record *record)
{
    const struct cau_options *options = &scenario->coordinators[coordinator].options;
    if (options->window_count == 0) {
        return NULL;
    }
    if (book->count == 0) {
        book->count = cau_calendar_windows(options->windows, options->window_count,
                                           scenario->start_ms, book->list, CAU_WINDOWS_MAX);
    }
    if (record->type == CAU_REC_NODE_STATUS && !record->transient) {
        return check_status(book, options, record);
    }
    if (record->type != CAU_REC_NODE_RESULT) {
        return NULL;
    }
    if (record->status == CAU_STATUS_SUCCEEDED) {
        book->lost = 0;
        book->lost_end = 0;
        book->worked_on += was_worked_on(record);
    }
    bool timed_out = record->status != CAU_STATUS_CANCELED &&
                     (record->why == CAU_WHY_GATE_TIMEOUT || record->why == CAU_WHY_NOT_NOW);
    return timed_out && failed_too_early(book, options, record)
               ? "S20: a node failed for \"not now\" although it could wait for the next window"
               : NULL;
}
