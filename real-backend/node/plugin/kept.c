/* What installations in a run made of its updates, kept on the node.
 *
 * When the coordinator dies, or the way to it breaks, an installation goes on to its end and nobody
 * hears how it went. The node remembers: each outcome is a line of
 * runs/RUN/installed-PLUGIN.ndjson, written before it is said, and a later scan in the same run
 * says them again. Of one update the last line counts; what is no whole line was being written when
 * the power went. */
#include "real-backend/node/base/say.h"
#include "real-backend/node/plugin/plugin.h"

#include "core/driver/words.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* The file, malloc'd; NULL: outside a run, or no name that can be one of a file. */
static char *place_of(const char *run, const char *plugin)
{
    struct cau_guid guid;
    bool fits = cau_guid_by_word(run, strlen(run), &guid) && plugin[0] != '\0' &&
                strchr(plugin, '/') == NULL;
    return fits ? xasprintf(NODE_STATE "/runs/%s/installed-%s.ndjson", run, plugin) : NULL;
}

void plugin_kept_add(const char *run, const char *plugin, const struct wire_update *update)
{
    struct wire_said said = {.kind = WIRE_UPDATE, .update = *update};
    CAU_OWNED char *place = place_of(run, plugin);
    CAU_TEXT(line);
    wire_write_said(&line, &said);
    NODE_FD fd = place == NULL ? -1 : node_create(place, O_WRONLY | O_APPEND);
    if (fd >= 0) { /* a full disk costs the memory, not the installation */
        (void)!write(fd, line.data, line.size);
        fdatasync(fd);
    }
}

bool plugin_kept_any(const char *run, const char *plugin)
{
    CAU_OWNED char *place = place_of(run, plugin);
    return place != NULL && node_has("%s", place);
}

struct kept {
    struct wire_said *list;
    size_t count;
};

static void take_line(struct kept *kept, const char *line, size_t size, struct cau_pool *pool)
{
    struct wire_said said = {0};
    CAU_OWNED char *why = NULL;
    if (!wire_read_said(line, size, &said, pool, &why) || said.kind != WIRE_UPDATE) {
        return;
    }
    for (size_t i = 0; i < kept->count; i++) {
        if (strcmp(wire_text(kept->list[i].update.id), wire_text(said.update.id)) == 0) {
            kept->list[i] = said;
            return;
        }
    }
    *ARRAY_APPEND(kept->list, kept->count) = said;
}

void plugin_kept_say(const char *run, const char *plugin,
                     void (*update)(void *ctx, const struct wire_update *update), void *ctx)
{
    CAU_OWNED char *place = place_of(run, plugin);
    CAU_OWNED char *text = place == NULL ? NULL : node_read("%s", place);
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    struct kept kept = {NULL, 0};
    for (const char *line = text, *end; line != NULL && (end = strchr(line, '\n')) != NULL;
         line = end + 1) {
        take_line(&kept, line, (size_t)(end - line), &pool);
    }
    for (size_t i = 0; i < kept.count; i++) {
        update(ctx, &kept.list[i].update);
    }
    free(kept.list);
}

static void note_change(void *changed, const struct wire_update *update)
{
    *(bool *)changed |= !streq(update->id, PKG_RESTART_ID);
}

bool plugin_kept_changes(const char *run, const char *plugin)
{
    bool changed = false;
    plugin_kept_say(run, plugin, note_change, &changed);
    return changed;
}
