/* Notes are lines of a file that goes with the boot: see note.h. */
#include "real-backend/node/base/note.h"

#include "core/util/file.h"
#include "real-backend/node/base/job.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define NOTES  NODE_RUN "/notes"
#define KEPT_S 3600

void node_note(const char *sentence)
{
    CAU_OWNED char *line = xasprintf("%s\n", sentence);
    int fd = line == NULL ? -1 : node_create(NOTES, O_WRONLY | O_APPEND);
    if (fd >= 0) {
        cau_write_all(fd, line, strlen(line));
        close(fd);
    }
}

char *node_notes(void)
{
    CAU_OWNED char *path = node_path(NOTES), *text = NULL;
    struct stat about;
    if (path != NULL && stat(path, &about) == 0 && time(NULL) - about.st_mtime < KEPT_S) {
        text = node_read_file(path, NULL);
    }
    CAU_TEXT(notes);
    for (char *rest = text, *line; rest != NULL && (line = strsep(&rest, "\n")) != NULL;) {
        cau_text_printf(&notes, "%s%s", notes.size == 0 || *line == '\0' ? "" : "; ", line);
    }
    return notes.size == 0 ? NULL : cau_text_take(&notes);
}
