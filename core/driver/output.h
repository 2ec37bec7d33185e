/* Decides what a command may replace: files that Caucus wrote, and the one file that the user named
 * as the output. core/manual/FILES.md describes the rule.
 *
 * A file counts as written by Caucus if both its name and its first bytes match a row of
 * output.def. This needs no record of what was written, so it also works for directories of earlier
 * versions and of interrupted commands.
 *
 * The checks change nothing. They return NULL if the command may write, or a malloc'd message. */
#ifndef CAU_OUTPUT_H
#define CAU_OUTPUT_H

#include <stddef.h>

/* Groups of files that are written together. */
enum cau_output_group {
    CAU_OUTPUT_MANIFEST = 1 << 0, /* of a simulated run */
    CAU_OUTPUT_RUN_DATA = 1 << 1,
    CAU_OUTPUT_RUN_PAGE = 1 << 2,
    CAU_OUTPUT_REAL_RUN = 1 << 3, /* what only real runs have */
    CAU_OUTPUT_FORECAST = 1 << 4,
    CAU_OUTPUT_FORECAST_TABLE = 1 << 5,
    CAU_OUTPUT_VERIFY = 1 << 6,
    CAU_OUTPUT_VERIFY_CASES = 1 << 7,
    CAU_OUTPUT_VERIFY_PAGE = 1 << 8,
    CAU_OUTPUT_VERIFY_TABLE = 1 << 9,
    CAU_OUTPUT_VERIFY_PART = 1 << 10,
    CAU_OUTPUT_VERIFY_TASK = 1 << 11,
    CAU_OUTPUT_CAPTURED = 1 << 12,
    CAU_OUTPUT_TUNE = 1 << 13,
    CAU_OUTPUT_TUNE_CHART = 1 << 14,
    CAU_OUTPUT_CAMPAIGN = 1 << 15,
    CAU_OUTPUT_CAMPAIGN_REPORT = 1 << 16,
    CAU_OUTPUT_PLAN = 1 << 17,
    CAU_OUTPUT_SCENARIO = 1 << 18, /* these two repeat a study */
    CAU_OUTPUT_COMMAND = 1 << 19,

    CAU_OUTPUT_SIMULATED_RUN = CAU_OUTPUT_MANIFEST | CAU_OUTPUT_RUN_DATA | CAU_OUTPUT_RUN_PAGE,
};

/* Checks that `dir` is new, is empty, or holds earlier results of `command`. */
char *cau_output_check_owner(const char *dir, const char *command);

/* Checks that the files of `groups` in `dir` are absent or were written by Caucus, and that none of
 * them is the file `input`, which may be NULL. */
char *cau_output_check_files(const char *dir, unsigned groups, const char *input);

/* The same for one file with a computed name. `signature` is a shell pattern for its contents. */
char *cau_output_check_file(const char *path, const char *signature);

/* Checks that a file that users often edit still equals the `copy` that was written with it, if
 * there is one. Edits are not lost if the file is the command's `input`, which may be NULL. */
char *cau_output_check_unedited(const char *path, const char *copy, const char *input);

/* Checks that a file named by the user is neither one of the `inputs` nor part of a real run's
 * record. An input is a file, a run directory, "-" or NULL. `path` may be NULL. */
char *cau_output_check_named(const char *path, const char *const *inputs, size_t input_count);

/* Writes a file that users may edit, and records its checksum in the directory. The checks refuse
 * to replace the file once it differs. Returns 0 or -errno. */
int cau_output_write_editable(const char *dir, const char *name, const char *text);

/* Replaces a file named by the user, or writes to it if it is a device or a pipe. Returns 0 or
 * -errno. */
int cau_output_write_named(const char *path, const char *text);

/* Removes those files of `groups` in `dir` that Caucus wrote, as far as it can. */
void cau_output_remove(const char *dir, unsigned groups);

#endif
