/* See rows.h. */
#include "sim/study/tune/rows.h"

#include "core/driver/exit.h"
#include "core/util/owned.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <string.h>
#include <sys/param.h>
#include <unistd.h>

#define BUFFER_ROWS 256u

/* A sample's part of the file. It takes disk space only where it is written. */
struct tune_extent {
    int fd;
    off_t start;
    uint32_t first, count; /* of the rows in the buffer */
    struct result buffer[BUFFER_ROWS];
};

/* Prefers /var/tmp, because /tmp is often kept in memory. */
static const char *temporary_folder(void)
{
    const char *folder = getenv("TMPDIR");
    if (folder != NULL && *folder != '\0') {
        return folder;
    }
    return access("/var/tmp", W_OK) == 0 ? "/var/tmp" : "/tmp";
}

static char *describe_failure(const char *verb, int error)
{
    return xasprintf("cannot %s a temporary file in %s: %s; set TMPDIR to another folder, or "
                     "lower --runs and --held-out to %u",
                     verb, temporary_folder(), strerror(error), SIM_BLOCK_RUNS);
}

static bool create_file(struct tune_file *file, char **reterr_why)
{
    CAU_OWNED char *path = xasprintf("%s/caucus-tune-XXXXXX", temporary_folder());
    file->fd = mkostemp(path, O_CLOEXEC);
    if (file->fd < 0) {
        *reterr_why = describe_failure("create", errno);
        return false;
    }
    unlink(path);
    signal(SIGXFSZ, SIG_IGN); /* so that a limit on file sizes is reported like a full disk */
    file->is_open = true;
    return true;
}

bool tune_sample_grow(struct tune_sample *sample, uint32_t runs, uint32_t most,
                      struct tune_file *file, char **reterr_why)
{
    if (runs > SIM_BLOCK_RUNS && sample->extent == NULL) {
        if (!file->is_open && !create_file(file, reterr_why)) {
            return false;
        }
        sample->extent = xcalloc(1, sizeof *sample->extent);
        sample->extent->fd = file->fd;
        sample->extent->start = file->reserved;
        file->reserved += (off_t)(most - SIM_BLOCK_RUNS) * (off_t)sizeof(struct result);
    }
    uint32_t old = MIN(sample->runs, SIM_BLOCK_RUNS), new = MIN(runs, SIM_BLOCK_RUNS);
    sample->rows = xreallocarray(sample->rows, new, sizeof *sample->rows);
    memset(sample->rows + old, 0, (new - old) * sizeof *sample->rows);
    sample->runs = runs;
    return true;
}

static off_t offset_of(const struct tune_extent *extent, uint32_t index)
{
    return extent->start + (off_t)index * (off_t)sizeof(struct result);
}

bool tune_sample_store(const struct tune_sample *sample, uint32_t run, const struct result *row,
                       char **reterr_why)
{
    if (run < SIM_BLOCK_RUNS) {
        sample->rows[run] = *row;
        return true;
    }
    struct tune_extent *extent = sample->extent;
    extent->count = 0;
    ssize_t size = pwrite(extent->fd, row, sizeof *row, offset_of(extent, run - SIM_BLOCK_RUNS));
    if (size != (ssize_t)sizeof *row) {
        *reterr_why = describe_failure("write", size < 0 ? errno : ENOSPC);
        return false;
    }
    return true;
}

const struct result *tune_extent_read(struct tune_extent *extent, uint32_t index)
{
    if (index < extent->first || index >= extent->first + extent->count) {
        ssize_t size =
            pread(extent->fd, extent->buffer, sizeof extent->buffer, offset_of(extent, index));
        if (size < 0) {
            fprintf(stderr, "caucus tune: %s\n", describe_failure("read", errno));
            exit(CAU_EXIT_INTERNAL);
        }
        /* As in memory, the runs that an interrupted search lacks are zeroes. */
        memset((char *)extent->buffer + size, 0, sizeof extent->buffer - (size_t)size);
        extent->first = index;
        extent->count = BUFFER_ROWS;
    }
    return &extent->buffer[index - extent->first];
}

void tune_sample_done(struct tune_sample *sample)
{
    free(sample->rows);
    free(sample->extent);
}

void tune_file_done(struct tune_file *file)
{
    if (file->is_open) {
        close(file->fd);
    }
}
