/* Runs the scripts of tests/unit/core/traces, and compares each whole trace with the one stored
 * below its script. `unit.core_traces --update` writes the traces anew.
 *
 * Each title cites its rule. Marks are tested in marks.txt [SPEC 10.1, 10.2, 10.6], trials.txt
 * [SPEC 10.3, 10.4, 10.5] and tries.txt [SPEC 10.8, 10.9]. */
#include "tests/lib/script.h"
#include "tests/lib/unit.h"

#include <glob.h>

#define SEPARATOR "\n----\n"

static bool update;

/* A case is a title, a script, the separator and a trace. */
static void run_case(const char *path, char *text, FILE *updated)
{
    char *separator = strstr(text, SEPARATOR), *script = text;
    if (text[0] != '#' || separator == NULL) {
        script_fail(text, "a title that begins with #, a script, ---- and a trace");
    }
    *separator = '\0';
    while (*script == '#') {
        script += strcspn(script, "\n");
        script += *script == '\n';
    }
    const char *expected = separator + strlen(SEPARATOR), *actual = script_run(script);
    if (update) {
        fprintf(updated, "%s%s" SEPARATOR "%s\n", ftell(updated) > 0 ? "\n" : "", text, actual);
    } else if (strcmp(expected, actual) != 0) {
        printf("\n%s\n%s\n---- expected\n%s\n---- actual\n%s\n", path, text, expected, actual);
        CU_FAIL("the trace differs");
    }
}

static void run_file(void)
{
    const char *path = CU_get_current_test()->pName;
    char *text = NULL, *new_text = NULL;
    size_t capacity = 0, new_size = 0;
    FILE *file = fopen(path, "r"), *updated = open_memstream(&new_text, &new_size);
    CU_ASSERT_FATAL(file != NULL && updated != NULL);
    ssize_t size = getdelim(&text, &capacity, '\0', file);
    fclose(file);
    CU_ASSERT_FATAL(size > 0 && text[size - 1] == '\n');
    text[size - 1] = '\0';
    for (char *next, *one = text; one != NULL; one = next) {
        next = strstr(one, "\n\n#");
        if (next != NULL) {
            *next = '\0';
            next += 2;
        }
        run_case(path, one, updated);
    }
    fclose(updated);
    if (update) {
        file = fopen(path, "w");
        CU_ASSERT_FATAL(file != NULL);
        fputs(new_text, file);
        CU_ASSERT_EQUAL(fclose(file), 0);
    }
    free(text);
    free(new_text);
}

int main(int argc, char **argv)
{
    glob_t files;
    struct unit_test tests[64];
    update = argc == 2 && strcmp(argv[1], "--update") == 0;
    if ((argc > 1 && !update) || glob("tests/unit/core/traces/*.txt", 0, NULL, &files) != 0 ||
        files.gl_pathc > COUNT(tests)) {
        fprintf(stderr, "usage, in the top folder of the sources: %s [--update]\n", argv[0]);
        return 64;
    }
    for (size_t i = 0; i < files.gl_pathc; i++) {
        tests[i] = (struct unit_test){files.gl_pathv[i], run_file};
    }
    int code = unit_main("core: traces", tests, files.gl_pathc);
    globfree(&files);
    return code;
}
