/* How long the cluster's daemons are waited for: see patience.h.
 *
 * While a membership changes a tool hangs, some of them for good, so that it has to be ended and
 * begun anew. On a slow node it is only slow. What tells the two apart is how long such tools took
 * here lately: that is kept in a file, for the processes to come. */
#include "real-backend/node/cluster/patience.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#define TIMES      8     /* so much slower than lately is not slow any more */
#define CEILING_MS 40000 /* the coordinator waits no longer either */
#define FILE_NAME  NODE_RUN "/patience"

/* What tools took lately, and what the last read of a large CIB took; -1: not loaded yet. */
static cau_msec lately = -1, whole_cib;

static cau_msec bounded(cau_msec time)
{
    return cau_msec_max(0, cau_msec_min(time, CEILING_MS / TIMES));
}

static void load(void)
{
    if (lately < 0) {
        CAU_OWNED char *text = node_read(FILE_NAME);
        char *rest;
        lately = bounded(strtoll(wire_text(text), &rest, 10));
        whole_cib = bounded(strtoll(rest, NULL, 10));
    }
}

static void update(cau_msec *kept, cau_msec time)
{
    cau_msec before = *kept;
    *kept = bounded(time);
    if (*kept / 128 != before / 128) { /* what makes a limit longer than a second, roughly */
        char text[48];                 /* without it the next one learns anew */
        snprintf(text, sizeof text, "%" PRId64 " %" PRId64 "\n", lately, whole_cib);
        node_write(FILE_NAME, text);
    }
}

cau_msec patience_ms(cau_msec floor_ms)
{
    load();
    return cau_msec_max(floor_ms, TIMES * cau_msec_max(lately, whole_cib));
}

void patience_learn(const struct node_tool *tool)
{
    load();
    cau_msec took = tool->timed_out ? 2 * tool->limit_ms / TIMES : tool->took_ms;
    update(&lately, cau_msec_max(took, lately - lately / TIMES));
}

void patience_keep(cau_msec took_ms)
{
    load();
    update(&whole_cib, took_ms);
}
