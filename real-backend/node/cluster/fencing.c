/* The history of fencing: see fencing.h.
 *
 * stonith_admin prints it with the newest event first, one element a line. A node's success comes
 * after its failures, and only that one has switched it off. */
#include "real-backend/node/cluster/fencing.h"

#include "real-backend/node/cluster/patience.h"

#include <string.h>

#define TOOL_MS 3000

struct node_tool fencing_tool(void)
{
    static const char *const argv[] = {"stonith_admin", "--history",       "*",
                                       "--verbose",     "--output-as=xml", NULL};
    return (struct node_tool){.argv = argv, .limit_ms = patience_ms(TOOL_MS)};
}

/* ` target="NODE"`, quotes and all, in the line; false: it has none. */
static bool target_of(const char *line, size_t size, const char **ret, size_t *ret_size)
{
    static const char name[] = " target=\"";
    *ret = memmem(line, size, name, strlen(name));
    const char *end = *ret == NULL ? NULL : strchr(*ret + strlen(name), '"');
    *ret_size = end == NULL ? 0 : (size_t)(end - *ret) + 1;
    return end != NULL && end < line + size;
}

/* Appends the first event of each node that has this status, and that switches the node off. */
static void append_events(struct cau_text *xml, const char *history, const char *status)
{
    static const char on[] = " action=\"on\"";
    const size_t start = xml->size;
    const char *line, *target;
    size_t size, target_size;
    for (const char *rest = history; next_line(&rest, &line, &size);) {
        if (memmem(line, size, "<fence_event ", 13) != NULL &&
            memmem(line, size, status, strlen(status)) != NULL &&
            memmem(line, size, on, strlen(on)) == NULL &&
            target_of(line, size, &target, &target_size) &&
            memmem(xml->data + start, xml->size - start, target, target_size) == NULL) {
            cau_text_add(xml, line, size);
        }
    }
}

char *fencing_last(const char *history)
{
    if (history == NULL) {
        return NULL;
    }
    CAU_TEXT(xml);
    cau_text_say(&xml, "<fencing>");
    append_events(&xml, history, " status=\"pending\"");
    append_events(&xml, history, " status=\"success\"");
    append_events(&xml, history, " status=\"failed\"");
    cau_text_say(&xml, "</fencing>");
    return cau_text_take(&xml);
}
