/* See log_writer.h. The formats are those of journal.c, trace.c and record.c. */
#include "core/driver/log_writer.h"

#include "core/driver/journal.h"
#include "core/driver/report/report.h"
#include "core/driver/trace.h"
#include "core/util/alloc.h"

int cau_log_writer_begin(struct cau_log_writer *writer, const struct cau_plan *plan)
{
    writer->state = UINT8_MAX;
    writer->why = UINT8_MAX;
    if (writer->journal == NULL) {
        return 0;
    }
    return cau_journal_header(writer->journal, plan, writer->names, writer->label);
}

void cau_log_writer_done(struct cau_log_writer *writer)
{
    cau_trace_forget(writer);
}

int cau_log_writer_event(struct cau_log_writer *writer, const struct cau_event *event)
{
    if (writer->journal == NULL) {
        return 0;
    }
    return cau_journal_event(writer->journal, ++writer->journal_seq, event);
}

int cau_log_writer_step(struct cau_log_writer *writer, const struct cau_event *event, uint8_t state,
                        uint8_t why)
{
    int rc = writer->trace != NULL ? cau_trace_event(writer, event) : 0;
    return rc == 0 && writer->trace != NULL ? cau_trace_run(writer, event->at, state, why) : rc;
}

int cau_log_writer_action(struct cau_log_writer *writer, cau_msec at,
                          const struct cau_action *action)
{
    int rc = 0;
    if (writer->journal != NULL) {
        rc = cau_journal_action(writer->journal, ++writer->journal_seq, action);
    }
    if (rc == 0 && writer->trace != NULL) {
        rc = cau_trace_action(writer, at, action);
    }
    if (rc == 0 && writer->records != NULL && action->kind == CAU_ACT_RECORD) {
        rc = cau_record_write(writer->records, &action->record, writer->names);
    }
    return rc;
}

/* The journal first: it is what the others can be made from. */
int cau_log_writer_sync(struct cau_log_writer *writer)
{
    struct cau_sink *sinks[] = {writer->journal, writer->trace, writer->records};
    int rc = 0;
    for (size_t i = 0; rc == 0 && i < ARRAY_SIZE(sinks); i++) {
        rc = sinks[i] != NULL ? sinks[i]->sync(sinks[i]) : 0;
    }
    return rc;
}
