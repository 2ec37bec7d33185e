/* real-backend/capture/updates: what several plug-ins find on the nodes becomes the updates of one
 * scenario. */
#include "core/util/owned.h"
#include "real-backend/capture/updates.h"
#include "real-backend/coordinator/ask_each.h"
#include "tests/lib/unit.h"

#include <stdlib.h>

/* ---- nodes that answer at once: both want libc from apt, one firmware whose id is the same ----
 */

const char *real_cluster_destination(const struct real_cluster *cluster, const char *node)
{
    (void)cluster;
    return node;
}

void real_ask_each(const struct real_cluster *cluster, struct real_asked *asked, uint32_t count,
                   int64_t limit_ms)
{
    (void)cluster;
    (void)limit_ms;
    for (uint32_t i = 0; i < count; i++) {
        bool apt = strcmp(asked[i].requests->plugin, "apt") == 0;
        struct wire_said said = {.kind = WIRE_UPDATE, .update = {.id = "libc=2", .restart = !apt}};
        if (apt || i == 1) {
            asked[i].said(asked[i].ctx, &said);
        }
        said = (struct wire_said){.kind = WIRE_END, .code = CAU_RC_OK};
        asked[i].said(asked[i].ctx, &said);
        asked[i].answered = true;
    }
}

static void test_two_plugins(void)
{
    static char n1[] = "n1", n2[] = "n2";
    struct snapshot_node nodes[2] = {{.name = n1}, {.name = n2}};
    nodes[0].facts.member = nodes[1].facts.member = true;
    nodes[0].facts.kind = nodes[1].facts.kind = CAU_KIND_MEMBER;
    const struct real_answer answer = {.snapshot = {.nodes = nodes, .node_count = 2}};
    const struct wire_request scans[] = {{.verb = WIRE_SCAN, .plugin = "apt"},
                                         {.verb = WIRE_SCAN, .plugin = "firmware"}};
    const struct capture_subject subject = {.answer = &answer, .scans = scans, .scan_count = 2};
    struct cau_text notes;
    cau_text_init(&notes);
    CAU_AT_END(capture_members_clear) struct capture_members members;
    capture_members_init(&members, &subject.answer->snapshot);
    char *updates = capture_updates(&subject, &members, &notes);
    CU_ASSERT_STRING_EQUAL(
        updates, "[\n    {\"id\": \"libc:2\", \"plugin\": \"apt\", \"install\": \"5s\", "
                 "\"nodes\": [\"n1\", \"n2\"]},\n    {\"id\": \"firmware:libc:2\", \"plugin\": "
                 "\"firmware\", \"install\": \"5s\", \"restart\": true, \"nodes\": [\"n2\"]}]");
    CU_ASSERT_STRING_EQUAL(notes.data, "time to install an update: 5s each\n");
    free(updates);
    cau_text_done(&notes);
}

int main(void)
{
    static const struct unit_test tests[] = {{"two plug-ins", test_two_plugins}};
    return UNIT_MAIN("updates of a capture", tests);
}
