/* Notes are lines of a file that goes with the boot: see note.h. */
#include "real-backend/node/base/note.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#define NOTES  NODE_RUN "/notes"
#define KEPT_S 3600

void node_note(const char *sentence)
{
    CAU_OWNED char *line = xasprintf("%s\n", sentence);
    NODE_FD fd = node_create(NOTES, O_WRONLY | O_APPEND);
    if (fd >= 0) {
        cau_write_all(fd, line, strlen(line));
    }
}

char *node_notes(void)
{
    CAU_OWNED char *path = node_path(NOTES), *text = NULL;
    struct stat about;
    if (stat(path, &about) == 0 && time(NULL) - about.st_mtime < KEPT_S) {
        text = cau_read_path(path, NODE_OUTPUT_MAX, NULL);
    }
    STRV notes = {0};
    strv_split(&notes, wire_text(text), "\n");
    return notes.count == 0 ? NULL : strv_join(&notes, "; ");
}
