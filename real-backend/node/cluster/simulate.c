/* Running crm_simulate: see simulate.h.
 *
 * It prints XML since Pacemaker 2.1. An earlier one does not know how: it prints nothing, and ends
 * with 0 all the same. It is then asked for its text, which tells what would be done, and for the
 * configuration that would come of it, which crm_mon shows as XML. Of that the same XML is made, as
 * far as the coordinator reads it. */
#include "real-backend/node/cluster/simulate.h"

#include "real-backend/node/cluster/patience.h"

#include <string.h>
#include <unistd.h>

void simulate_begin(struct simulation *ret, const char *path)
{
    *ret = (struct simulation){.path = path,
                               .argv = {"crm_simulate", "-x", path, "-S", "--output-as=xml", NULL}};
    ret->tool = (struct node_tool){.argv = ret->argv, .limit_ms = COMPUTING_MS};
    node_tool_begin(&ret->tool);
}

/* ---- before Pacemaker 2.1 ---- */

/* What it prints, malloc'd, if it ends well. */
static char *output_of(const char *const *argv, const char *const *env)
{
    return node_tool_output((struct node_tool){.argv = argv, .env = env, .limit_ms = COMPUTING_MS});
}

/* "Transition Summary:", a line " * ..." for each action, and an empty one. */
static void say_actions(struct cau_text *xml, const char *text)
{
    static const char title[] = "\nTransition Summary:\n";
    const char *line = strstr(text, title);
    line = line == NULL ? "" : line + strlen(title);
    for (; strncmp(line, " * ", 3) == 0; line += strcspn(line, "\n"), line += *line == '\n') {
        size_t size = strcspn(line, "\n");
        bool blocked = memmem(line, size, "blocked", 7) != NULL;
        cau_text_say(xml, blocked ? "<rsc_action blocked=\"true\"/>" : "<rsc_action/>");
    }
}

/* Nodes and resources, as crm_mon shows them. */
static void say_status(struct cau_text *xml, const char *mon)
{
    static const char *const ends[] = {"</nodes>", "<resources/>", "</resources>"};
    const char *from = strstr(mon, "<nodes>");
    size_t size = 0;
    for (size_t i = 0; from != NULL && i < ARRAY_SIZE(ends); i++) {
        const char *end = strstr(from, ends[i]);
        size = end == NULL ? size : (size_t)(end - from) + strlen(ends[i]);
    }
    cau_text_add(xml, from == NULL ? "" : from, size);
}

static char *joined(const char *text, const char *mon)
{
    if (text == NULL || mon == NULL || strstr(text, "\nTransition Summary:\n") == NULL) {
        return NULL;
    }
    CAU_TEXT(xml);
    cau_text_say(&xml, "<pacemaker-result><actions>");
    say_actions(&xml, text);
    cau_text_say(&xml, "</actions><revised_cluster_status>");
    say_status(&xml, mon);
    cau_text_say(&xml, "</revised_cluster_status></pacemaker-result>");
    return cau_text_take(&xml);
}

static char *by_text(const char *path)
{
    CAU_OWNED char *then = node_temp_file("simulated");
    if (then == NULL) {
        return NULL;
    }
    CAU_OWNED char *env = xasprintf("CIB_file=%s", then);
    const char *const try[] = {"crm_simulate", "-x", path, "-S", "-O", then, NULL};
    const char *const show[] = {"crm_mon", "-1", "--output-as=xml", NULL};
    CAU_OWNED char *text = output_of(try, NULL);
    CAU_OWNED char *mon = text == NULL ? NULL : output_of(show, (const char *const[]){env, NULL});
    unlink(then);
    return joined(text, mon);
}

/* ---- either ---- */

char *simulate_end(struct simulation *simulation)
{
    struct node_tool *tool = &simulation->tool;
    if (node_tool_end(tool) != 0) {
        return NULL;
    }
    bool old = !tool->timed_out && (tool->status != 0 || *tool->output == '\0') &&
               strstr(tool->errors, "--output-as") != NULL;
    char *xml = node_tool_take(tool);
    if (old) {
        cau_replace(&xml, by_text(simulation->path));
    }
    return xml;
}

char *simulate(const char *path)
{
    struct simulation simulation;
    simulate_begin(&simulation, path);
    return simulate_end(&simulation);
}
