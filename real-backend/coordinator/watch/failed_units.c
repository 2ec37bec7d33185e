/* Names the systemd units that fail during a run, whether or not that stops it. See backend.h. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/snapshot_xml.h"

#define FAILED_UNITS "failed units: "

/* A note of this run also shows a successor what has failed since the node's drain. */
static bool is_new(const struct measurements *measured, const struct guard_note *note,
                   const char *unit)
{
    return !snapshot_has_word(measured->old_failed_units, unit) ||
           (note->services != NULL && note->baseline.count > 0 &&
            !streq(readings_state(&note->baseline, MEASURE_DAEMON, unit), MEASURE_FAILED));
}

/* Makes the newly failed units the detail of a node's error while the node is up but no member. */
static void explain_absence(struct link *link, const struct strv *units, bool is_outside)
{
    struct real_texts *texts = link->backend->options.texts;
    const char *cause, *log;
    real_texts_failure(&(struct cau_names){.data = texts}, link->node, 0, &cause, &log);
    CAU_OWNED char *list = strv_join(units, ", ");
    CAU_OWNED char *detail =
        is_outside && units->count > 0 ? xasprintf(FAILED_UNITS "%.400s", list) : xstrdup("");
    if ((*cause == '\0' || starts_with(cause, FAILED_UNITS)) && !streq(cause, detail)) {
        real_texts_failed(texts, link->node, 0, detail, NULL);
    }
}

void failed_units_report(struct link *link, const struct guard *guard,
                         const struct snapshot_node *node)
{
    struct real_view *view = link->backend->view;
    struct measurements *measured = real_view_measurements(view, link->node);
    const char *failed = measured->failed_units;
    if (failed != NULL && measured->old_failed_units == NULL) {
        measured->old_failed_units = xstrdup(failed);
    }
    if (failed == NULL || real_view_busy(view, link->node)) {
        return; /* a daemon may read "failed" between an installer's stop and start */
    }
    STRV units = {0}, new_units = {0};
    strv_split(&units, failed, " ");
    for (uint32_t i = 0; i < units.count; i++) {
        const char *unit = units.list[i];
        if (!is_new(measured, &guard->notes[node - guard->snapshot->nodes], unit)) {
            continue;
        }
        strv_add(&new_units, unit);
        if (!snapshot_has_word(wire_text(measured->named_units), unit)) {
            CAU_OWNED char *message =
                xasprintf("the systemd unit %s has failed during the run", unit);
            backend_warn(link->backend, link->node, message);
            snapshot_add_word(&measured->named_units, unit);
        }
    }
    explain_absence(link, &new_units, !node->facts.member && real_view_reachable(view, link->node));
}
