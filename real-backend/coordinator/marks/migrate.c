/* Opens the marks of versions up to 0.5.0, which stored no incidents. See marks.h. */
#include "real-backend/coordinator/marks/marks.h"

/* Has the node a later version of the suspect in that state, which is a suspect too? */
static bool has_successor(const struct marks *marks, const struct mark *mark, uint32_t update,
                          enum wire_suspect state)
{
    for (uint32_t i = 0; i < marks->update_count; i++) {
        const struct suspect *later = &marks->updates[i];
        if (mark_state(mark, i) == state &&
            suspect_is_older(&marks->updates[update], later->name, later->version)) {
            return true;
        }
    }
    return false;
}

void marks_migrate(struct marks *marks, bool doubtful)
{
    struct cau_incident *incident = marks_store(marks)->list;
    incident->doubtful = doubtful;
    for (struct mark *mark = marks->list; mark < marks->list + marks->count; mark++) {
        struct cau_mark *row = mark_row(mark);
        if (incident->failures == 0 &&
            (row->cause.why != CAU_WHY_UNCHECKED || incident->cause.why == CAU_WHY_NONE)) {
            incident->cause = row->cause;
            incident->failures = cau_mark_names_cause(row->cause.why);
        }
        for (uint32_t i = 0; i < marks->update_count; i++) {
            /* An older version would count as gone, and so bring the newest one a try. */
            if (mark_has_as_dependency(marks, mark, i) ||
                (mark_state(mark, i) != WIRE_SUSPECT_INSTALLED &&
                 has_successor(marks, mark, i, WIRE_SUSPECT_UNDONE))) {
                cau_incidents_release(marks->store, mark->index, i);
            }
            row->has_fix |= cau_suspect_state(marks->store, mark->index, i) >= CAU_SUSPECT_UNDONE &&
                            !has_successor(marks, mark, i, WIRE_SUSPECT_INSTALLED);
        }
        for (uint32_t i = 0; i < marks->update_count; i++) { /* a rollback has restored a suspect */
            row->has_fix &= mark_state(mark, i) != WIRE_SUSPECT_INSTALLED ||
                            !has_successor(marks, mark, i, WIRE_SUSPECT_UNDONE);
        }
    }
}
