/* The results of a policy's runs. A later candidate is compared with earlier ones run by run, so
 * all of them are kept: the first SIM_BLOCK_RUNS in memory, and the others in a temporary file. */
#ifndef TUNE_ROWS_H
#define TUNE_ROWS_H

#include "sim/study/sample.h"

#include <sys/types.h>

/* The file that all samples of a search share. It begins as zeroes, and is created on first use. */
struct tune_file {
    bool is_open;
    int fd;
    off_t reserved; /* bytes */
};

struct tune_sample {
    struct result *rows;
    uint32_t runs;
    struct tune_extent *extent; /* the runs from SIM_BLOCK_RUNS on; NULL: all are in `rows` */
};

/* Makes room for `runs` in all. `most` is the largest number that this sample will ever need.
 * False with a message (malloc'd) if the file cannot be created. */
bool tune_sample_grow(struct tune_sample *sample, uint32_t runs, uint32_t most,
                      struct tune_file *file, char **reterr_why);
/* False with a message (malloc'd) if the file cannot be written. */
bool tune_sample_store(const struct tune_sample *sample, uint32_t run, const struct result *row,
                       char **reterr_why);
void tune_sample_done(struct tune_sample *sample);
void tune_file_done(struct tune_file *file);

/* For tune_row. Aborts if the file cannot be read. */
const struct result *tune_extent_read(struct tune_extent *extent, uint32_t index);

/* The result is valid until another run of the same sample is read. Read them in order. */
static inline const struct result *tune_row(struct tune_sample sample, uint32_t run)
{
    return sample.extent == NULL || run < SIM_BLOCK_RUNS
               ? &sample.rows[run]
               : tune_extent_read(sample.extent, run - SIM_BLOCK_RUNS);
}

/* At most the first `runs` of it. */
static inline struct tune_sample tune_first(struct tune_sample sample, uint32_t runs)
{
    sample.runs = runs < sample.runs ? runs : sample.runs;
    return sample;
}

#endif
