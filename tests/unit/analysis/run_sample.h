/* Copies of the run directory tests/data/run-sample that a test may damage. */
#ifndef RUN_SAMPLE_H
#define RUN_SAMPLE_H

#include "analysis/memory.h"
#include "analysis/run.h"
#include "core/util/alloc.h"
#include "tests/lib/unit.h"

#include <dirent.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char sample[] = "tests/data/run-sample";

static inline void put(const char *dir, const char *name, const char *text, size_t size)
{
    char path[4096];
    snprintf(path, sizeof(path), "%s/%s", dir, name);
    FILE *file = fopen(path, "wb");
    CU_ASSERT_PTR_NOT_NULL_FATAL(file);
    CU_ASSERT_EQUAL(fwrite(text, 1, size, file), size);
    CU_ASSERT_EQUAL(fclose(file), 0);
}

static inline char *get(const char *dir, const char *name)
{
    return run_read_file(dir, name, NULL);
}

static inline char *dir_new(void)
{
    const char *base = getenv("TMPDIR");
    char *dir = xasprintf("%s/caucus-analysis-XXXXXX", base ? base : "/tmp");
    CU_ASSERT_PTR_NOT_NULL_FATAL(mkdtemp(dir));
    return dir;
}

static inline char *dir_of_sample(void)
{
    static const char *const names[] = {"records.ndjson", "report.json",   "world.ndjson",
                                        "votes.csv",      "scenario.json", "manifest.json"};
    char *dir = dir_new();
    for (size_t i = 0; i < ARRAY_SIZE(names); i++) {
        char *text = get(sample, names[i]);
        CU_ASSERT_PTR_NOT_NULL_FATAL(text);
        put(dir, names[i], text, strlen(text));
        free(text);
    }
    return dir;
}

/* Removes the directory and returns how many entries it had. */
static inline size_t dir_free(char *dir)
{
    size_t count = 0;
    DIR *list = opendir(dir);
    for (struct dirent *entry; list && (entry = readdir(list));) {
        if (strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0) {
            continue;
        }
        char path[4096];
        snprintf(path, sizeof(path), "%s/%s", dir, entry->d_name);
        unlink(path);
        count++;
    }
    closedir(list);
    CU_ASSERT_EQUAL(rmdir(dir), 0);
    free(dir);
    return count;
}

static inline bool holds(const char *text, const char *part)
{
    return text && strstr(text, part) != NULL;
}

#endif
