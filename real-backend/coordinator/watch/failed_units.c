/* Names the systemd units that fail during a run, whether or not that stops it. See backend.h. */
#include "real-backend/coordinator/backend.h"

#include "real-backend/coordinator/capabilities.h"
#include "real-backend/coordinator/snapshot_xml.h"

/* A note of this run also shows a successor what has failed since the node's drain. */
static bool is_new(const struct measurements *measured, const struct guard_note *note,
                   const char *unit)
{
    return !snapshot_has_word(measured->old_failed_units, unit) ||
           (note->services != NULL && note->baseline.count > 0 &&
            !streq(readings_state(&note->baseline, MEASURE_DAEMON, unit), MEASURE_FAILED));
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
    STRV units = {0};
    strv_split(&units, failed, " ");
    for (uint32_t i = 0; i < units.count; i++) {
        const char *unit = units.list[i];
        if (is_new(measured, &guard->notes[node - guard->snapshot->nodes], unit) &&
            !snapshot_has_word(wire_text(measured->named_units), unit)) {
            CAU_OWNED char *message =
                xasprintf("the systemd unit %s has failed during the run", unit);
            backend_warn(link->backend, link->node, message);
            snapshot_add_word(&measured->named_units, unit);
        }
    }
}
