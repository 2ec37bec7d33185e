/* See rival_notes.h. */
#include "sim/run/rival_notes.h"

#include "core/driver/words.h"
#include "core/util/json_write.h"
#include "core/util/owned.h"

#include <string.h>

uint32_t sim_rival_notes_find(const struct sim_host *host)
{
    const struct sim_event_log *log = &host->play->event_log;
    uint32_t notes = 0;
    const struct sim_world *world = host->play->stage.world;
    for (uint32_t i = 0; i < sim_world_scenario(world)->service_count; i++) {
        notes |= sim_world_losses(world, i) > 0 ? CAU_NOTE_LAGGING_PROMOTED : 0u;
    }
    for (size_t i = 0; i < log->count; i++) {
        if (log->events[i].kind == SIM_QUORUM_LOST &&
            log->events[i].at >= host->outcome->started_at) {
            notes |= CAU_NOTE_QUORUM_LOST;
        }
    }
    return notes;
}

void sim_rival_notes_insert(char **records, uint32_t notes)
{
    static const char key[] = "\"Notes\":["; /* no other record has it */
    for (uint32_t bit = 1; bit != 0; bit <<= 1) {
        const char *found = (notes & bit) != 0 ? strstr(*records, key) : NULL;
        if (found == NULL) {
            continue;
        }
        const char *rest = found + strlen(key);
        CAU_TEXT(note);
        struct json_writer json = {.out = &note};
        json_begin_object(&json, NULL);
        json_put_string(&json, "Id", cau_word_note(bit));
        json_put_string(&json, "Message", cau_sentence_note(bit));
        json_end(&json);
        cau_replace(records, xasprintf("%.*s%s%s%s", (int)(rest - *records), *records, note.data,
                                       *rest == ']' ? "" : ",", rest));
    }
}
