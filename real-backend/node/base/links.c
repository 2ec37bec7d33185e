/* See links.h. */
#include "real-backend/node/base/links.h"

#include "real-backend/protocol/measure.h"

#define TOOL_MS      5000
#define LINK_HEADING "LINK ID "
#define RING_HEADING "RING ID " /* Corosync 2 */

/* `words` are those of one line: "nodeid: 2: connected", or in early versions of Corosync 3
 * "nodeid 2: link enabled:1 link connected:1". Only those versions show the node itself as
 * connected. */
static bool is_connected(const struct strv *words)
{
    const char *last = words->list[words->count - 1];
    return streq(words->list[0], "nodeid") && words->count > 2 &&
           (streq(words->list[2], "connected") || streq(last, "1"));
}

/* Adds the ids of the other members of a Corosync 2, whose rings work for all nodes or for none. */
static void add_members(struct cau_text *peers, unsigned long self)
{
    static const char prefix[] = "runtime.totem.pg.mrp.srp.members.";
    const char *const argv[] = {"corosync-cmapctl", prefix, NULL};
    CAU_OWNED char *output =
        node_tool_output((struct node_tool){.argv = argv, .limit_ms = TOOL_MS});
    for (char *rest = output, *line; (line = strsep(&rest, "\n")) != NULL;) {
        char *key = NULL;
        unsigned long id = strtoul(wire_text(skip_prefix(line, prefix)), &key, 10);
        if (id != self && streq(key, ".status (str) = joined")) {
            cau_text_item(peers, ",", "%lu", id);
        }
    }
}

/* Sends the link whose section of the output is `section`, which begins with its number. */
static void send_link(struct node_job *job, const char *section, const char *heading,
                      unsigned long self)
{
    CAU_OWNED char *key = xasprintf("%c:%lu", MEASURE_LINK, strtoul(section, NULL, 10));
    CAU_OWNED char *address = xstrdup("");
    CAU_TEXT(peers);
    const char *line;
    size_t size;
    while (next_line(&section, &line, &size) && !starts_with_n(line, size, heading)) {
        STRV words = {0};
        strv_split_n(&words, line, size, " \t:");
        if (words.count < 2) {
            continue;
        }
        if (streq(words.list[0], "addr") || streq(words.list[0], "id")) {
            const char *blank = memrchr(line, ' ', size);
            const char *start = blank != NULL ? blank + 1 : line + size;
            cau_replace(&address, xstrndup(start, (size_t)(line + size - start)));
        } else if (streq(heading, RING_HEADING)) {
            if (streq(words.list[0], "status") && !strv_contains(&words, "FAULTY")) {
                add_members(&peers, self);
            }
        } else if (is_connected(&words) && strtoul(words.list[1], NULL, 10) != self) {
            cau_text_item(&peers, ",", "%s", words.list[1]);
        }
    }
    CAU_OWNED char *text =
        xasprintf("%s %.200s", peers.size > 0 ? peers.data : MEASURE_NO_PEERS, address);
    node_say_note(job, key, text);
}

void links_send(struct node_job *job)
{
    static const char local[] = "Local node ID ";
    const char *const argv[] = {"corosync-cfgtool", "-s", NULL};
    NODE_TOOL tool = {.argv = argv, .limit_ms = TOOL_MS};
    /* Some versions exit with 1 if a link is down. */
    if (job->kind != KIND_PACEMAKER || node_tool_run(&tool) < 0 || tool.timed_out ||
        tool.status > 1) {
        return;
    }
    const char *self = strstr(wire_text(tool.output), local);
    const char *heading =
        strstr(wire_text(self), RING_HEADING) != NULL ? RING_HEADING : LINK_HEADING;
    const char *link = self != NULL ? strstr(self, heading) : NULL;
    if (link == NULL) {
        return;
    }
    for (; link != NULL; link = strstr(link + 1, heading)) {
        send_link(job, link + strlen(heading), heading, strtoul(self + strlen(local), NULL, 10));
    }
    node_say_note(job, (const char[]){MEASURE_LINK, ':', '\0'}, MEASURE_OK " ");
}
