/* The recording: the turns of a driver as data, for whoever wants to be told of them later, or
 * never.
 *
 * It keeps events and actions exactly, as far as they mean something by their kind, lists and
 * progress included, and the run's state after each step: all that journal, trace and records are
 * made of. Keeping costs a fraction of telling. A turn that was cut is on it as far as it was told:
 * an event without a step, then.
 *
 * All zero is an empty recording. */
#ifndef CAU_RECORDING_H
#define CAU_RECORDING_H

#include "core/driver/log_writer.h"

struct cau_recording_block;

struct cau_recording {
    struct cau_recording_block *first, *last;
    size_t size; /* bytes on it */
};

void cau_recording_done(struct cau_recording *recording);

/* Makes `to`, which is overwritten, a recording of its own with the same on it. */
int cau_recording_copy(struct cau_recording *to, const struct cau_recording *from);

/* The parts of a turn, as a writer has them. All of these return 0 or -ENOMEM. */
int cau_recording_begin(struct cau_recording *recording);
int cau_recording_event(struct cau_recording *recording, const struct cau_event *event);
int cau_recording_step(struct cau_recording *recording, uint8_t state, uint8_t why);
int cau_recording_action(struct cau_recording *recording, const struct cau_action *action);

/* Tells all of it. `writer` is as for cau_log_writer_begin, which this calls, and is done
 * afterwards. Returns 0 or what the writer returned. */
int cau_recording_tell(const struct cau_recording *recording, const struct cau_plan *plan,
                       struct cau_log_writer *writer);

#endif
