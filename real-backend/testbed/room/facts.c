/* What happened when, as seen from outside of all nodes: facts.ndjson.
 *
 * One line a fact, each in one write and at once, so that whoever measures a run can read them
 * while it goes on. `at` is UTC in milliseconds, of the machine's clock, which is the nodes' as
 * well. */
#include "core/util/json_write.h"
#include "core/util/owned.h"
#include "real-backend/testbed/room/room.h"

#include <unistd.h>

void tb_fact(struct tb_room *room, const char *node, const char *fact, const char *text)
{
    CAU_TEXT(line);
    struct json_writer json = {.out = &line, .layout = JSON_COMPACT};
    json_begin_object(&json, NULL);
    json_put_int(&json, "at", clock_wall_ms());
    const char *const members[][2] = {{"node", node}, {"fact", fact}, {"text", text}};
    for (size_t i = 0; i < ARRAY_SIZE(members); i++) {
        if (members[i][1] != NULL) {
            json_put_string(&json, members[i][0], members[i][1]);
        }
    }
    json_end(&json);
    cau_text_say(&line, "\n");
    /* Nobody could be told of a full disk here, and the testbed must go on. */
    (void)!write(room->facts, line.data, line.size);
}
