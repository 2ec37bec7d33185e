/* A cluster's configuration as people save it: as files, as the archive of `pcs config backup`,
 * or as a compressed input of the scheduler (pe-input-N.bz2). */
#ifndef CAPTURE_SAVED_H
#define CAPTURE_SAVED_H

#include <stdbool.h>

bool capture_is_archive(const char *path);

/* The text of a file in UTF-8, or of `member` if the file is an archive; "-" is standard input.
 * malloc'd; NULL with a sentence. */
char *capture_saved(const char *path, const char *member, char **reterr_why);

#endif
