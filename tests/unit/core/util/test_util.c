/* The toolbox: memory, lists of strings, files, processes and JSON. */
#include "core/util/file.h"
#include "core/util/json.h"
#include "core/util/json_write.h"
#include "core/util/process.h"
#include "core/util/strv.h"
#include "tests/lib/unit.h"

#include <errno.h>
#include <signal.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

static void test_out_of_memory(void)
{
    int ends[2];
    CU_ASSERT_EQUAL_FATAL(pipe(ends), 0);
    pid_t child = fork();
    if (child == 0) {
        setrlimit(RLIMIT_CORE, &(struct rlimit){0});
        dup2(ends[1], STDERR_FILENO);
        free(xcheck(NULL));
        _exit(0);
    }
    close(ends[1]);
    size_t size;
    CAU_OWNED char *message = cau_read_all(ends[0], 4096, &size);
    close(ends[0]);
    CU_ASSERT_EQUAL(process_wait(child), 128 + SIGABRT);
    CU_ASSERT(ends_with(message, ": out of memory\n"));
}

static void test_array_append(void)
{
    CAU_OWNED int *numbers = NULL;
    size_t count = 0;
    for (int i = 0; i < 1000; i++) {
        *ARRAY_APPEND(numbers, count) = i + 1;
    }
    count = 3; /* elements that are used again start as zero, too */
    for (int i = 3; i < 100; i++) {
        int *added = ARRAY_APPEND(numbers, count);
        CU_ASSERT_EQUAL(*added, 0);
    }
    CU_ASSERT_EQUAL(count, 100);
    CU_ASSERT_EQUAL(numbers[2], 3);
}

static void test_strv(void)
{
    STRV names = {0};
    strv_split(&names, " b,,c a ", " ,");
    strv_split_n(&names, "d e", 2, " ");
    strv_add_once(&names, "c");
    strv_addf(&names, "%d", 7);
    strv_sort(&names);
    CAU_OWNED char *joined = strv_join(&names, "+");
    CU_ASSERT_STRING_EQUAL(joined, "7+a+b+c+d");
    CU_ASSERT_PTR_NULL(names.list[names.count]);
    CU_ASSERT(strv_contains(&names, "d") && !strv_contains(&names, "e"));
}

static void test_lines_and_prefixes(void)
{
    const char *text = "one\n\nlast", *line = NULL;
    size_t size = 0;
    CAU_TEXT(seen);
    while (next_line(&text, &line, &size)) {
        cau_text_item(&seen, ",", "[%.*s]", (int)size, line);
    }
    CU_ASSERT_STRING_EQUAL(seen.data, "[one],[],[last]");
    CU_ASSERT(streq(skip_prefix("key=1", "key="), "1") && skip_prefix("k", "key") == NULL);
    CU_ASSERT(ends_with("a.json", ".json") && !ends_with("son", ".json"));
    CU_ASSERT(starts_with_n("abc", 2, "ab") && !starts_with_n("abc", 2, "abc"));
    CU_ASSERT(streq(NULL, NULL) && !streq("", NULL));
}

static void test_directories(void)
{
    char top[] = "/tmp/caucus-util-XXXXXX";
    CU_ASSERT_PTR_NOT_NULL_FATAL(mkdtemp(top));
    CAU_OWNED char *tree = xasprintf("%s/tree", top);
    CAU_OWNED char *deep = xasprintf("%s/a//b/", tree);
    CAU_OWNED char *link = xasprintf("%s/link", deep);
    CAU_OWNED char *file = xasprintf("%s/file", top);
    CAU_OWNED char *below_file = xasprintf("%s/a", file);
    CU_ASSERT_EQUAL(cau_make_dirs(deep, 0700), 0);
    CU_ASSERT_EQUAL(cau_make_dirs(deep, 0700), 0);
    CU_ASSERT_EQUAL(cau_file_replace(file, 0600, "kept", 4), 0);
    CU_ASSERT_EQUAL(cau_make_dirs(below_file, 0700), -ENOTDIR);
    CU_ASSERT_EQUAL(symlink(top, link), 0);
    CU_ASSERT_EQUAL(cau_remove_tree(tree, false), 0);
    CU_ASSERT_NOT_EQUAL(access(tree, F_OK), 0);
    CU_ASSERT_EQUAL(cau_remove_tree(tree, false), 0);
    CAU_OWNED char *content = cau_read_path(file, 100, NULL);
    CU_ASSERT(streq(content, "kept"));
    CU_ASSERT_EQUAL(cau_remove_tree(top, false), 0);
}

/* Root may remove any file, so a child that is not root does the removing. */
static void test_removal_continues_after_an_error(void)
{
    char top[] = "/tmp/caucus-util-XXXXXX";
    pid_t child = fork();
    if (child == 0) {
        bool ok = (geteuid() != 0 || setuid(65534) == 0) && mkdtemp(top) != NULL && chdir(top) == 0;
        /* In whichever order they are visited, one "goes" comes after a failure. */
        ok = ok && cau_make_dirs("a/locked/stays", 0700) == 0 && chmod("a/locked", 0500) == 0 &&
             cau_make_dirs("b/locked/stays", 0700) == 0 && chmod("b/locked", 0500) == 0;
        ok = ok && mkdir("a/goes", 0700) == 0 && mkdir("b/goes", 0700) == 0;
        ok = ok && cau_remove_tree(top, false) == -ENOTEMPTY && access("a/goes", F_OK) != 0 &&
             access("b/goes", F_OK) != 0;
        ok = chmod("a/locked", 0700) == 0 && chmod("b/locked", 0700) == 0 &&
             cau_remove_tree(top, false) == 0 && ok;
        _exit(!ok);
    }
    CU_ASSERT_EQUAL(process_wait(child), 0);
}

static void test_processes(void)
{
    const char *report[] = {"sh", "-c",   "echo \"$1 $NAME $(pwd)\"; cat; exit 3",
                            "sh", "a b;", NULL};
    const char *env[] = {"NAME=value", "PATH=/usr/bin:/bin", NULL};
    CAU_OWNED char *output = NULL;
    struct process process = {.argv = report, .env = env, .directory = "/", .in = PROCESS_DEV_NULL};
    CU_ASSERT_EQUAL(process_capture(&process, 100, &output), 3);
    CU_ASSERT(streq(output, "a b; value /\n"));

    const char *killed[] = {"sh", "-c", "kill -TERM 0", NULL}; /* its own process group */
    CU_ASSERT_EQUAL(process_run(&(struct process){.argv = killed, .isolated = true}),
                    128 + SIGTERM);
    const char *missing[] = {"sh", NULL}; /* it is in PATH, but not beside this program */
    CU_ASSERT_EQUAL(process_run(&(struct process){.argv = missing, .sibling = true}), -ENOENT);

    const char *endless[] = {"yes", NULL};
    char *nothing = NULL;
    process = (struct process){.argv = endless, .err = PROCESS_DEV_NULL};
    CU_ASSERT_EQUAL(process_capture(&process, 100, &nothing), -EFBIG);
    CU_ASSERT_PTR_NULL(nothing);
}

static void check_layout(enum json_layout layout, const char *expected)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text, .layout = layout};
    json_begin_object(&json, NULL);
    json_put_string(&json, "a\"", "x\n");
    json_begin_array(&json, "none");
    json_end(&json);
    json_begin_array(&json, "list");
    json_one_line(&json);
    json_put_int(&json, NULL, -1);
    json_put_string(&json, NULL, NULL);
    json_end(&json);
    json_put_raw(&json, "p", "%.1f", 0.5);
    json_end(&json);
    CU_ASSERT_STRING_EQUAL(text.data, expected);
}

static void test_json_writer(void)
{
    check_layout(JSON_COMPACT, "{\"a\\\"\":\"x\\u000a\",\"none\":[],\"list\":[-1,null],\"p\":0.5}");
    check_layout(JSON_SPACED,
                 "{\"a\\\"\": \"x\\u000a\", \"none\": [], \"list\": [-1, null], \"p\": 0.5}");
    check_layout(JSON_INDENTED, "{\n  \"a\\\"\": \"x\\u000a\",\n  \"none\": [],\n"
                                "  \"list\": [-1, null],\n  \"p\": 0.5\n}");
}

static void test_json_getters(void)
{
    const char *text = "{\"s\": \"x\", \"n\": -2.9, \"big\": 1e19, \"b\": true, \"l\": [1, 2,]}";
    char *why = NULL;
    JSON_OWNED *tree = json_parse(text, strlen(text), &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(tree);
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "s", ""), "x");
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "S", "other"), "other");
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "n", "other"), "other");
    CU_ASSERT_EQUAL(json_get_int(tree, "n", 7), -2);
    CU_ASSERT_EQUAL(json_get_int(tree, "big", 7), 7);
    CU_ASSERT_EQUAL(json_get_int(NULL, "n", 7), 7);
    CU_ASSERT(json_get_bool(tree, "b") && !json_get_bool(tree, "s"));
    CU_ASSERT_EQUAL(json_count(json_get_array(tree, "l")), 2);
    CU_ASSERT_PTR_NULL(json_get_object(tree, "l"));
    CU_ASSERT_PTR_NULL(json_get(json_get(tree, "l"), "s"));

    CAU_OWNED char *long_number = xasprintf("[1%0100d]", 0), *message = NULL;
    JSON_OWNED *parsed = json_parse(long_number, strlen(long_number), &message);
    CU_ASSERT((parsed == NULL) == (message != NULL)); /* newer versions of cJSON accept it */
}

static void test_json_trailing_backslash(void)
{
    const char *text = "{\"share\": \"\\\\files\\\\\", // a \"comment\n"
                       " \"gate\": \"a b // c /* d */\", /* e */ \"quote\": \"\\\" f\" , }";
    char *why = NULL;
    JSON_OWNED *tree = json_parse(text, strlen(text), &why);
    CU_ASSERT_PTR_NOT_NULL_FATAL(tree);
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "share", ""), "\\files\\");
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "gate", ""), "a b // c /* d */");
    CU_ASSERT_STRING_EQUAL(json_get_string(tree, "quote", ""), "\" f");
}

int main(void)
{
    static const struct unit_test tests[] = {
        {"running out of memory aborts", test_out_of_memory},
        {"a JSON string that ends in a backslash", test_json_trailing_backslash},
        {"arrays grow", test_array_append},
        {"lists of strings", test_strv},
        {"lines and prefixes", test_lines_and_prefixes},
        {"directories", test_directories},
        {"removal continues after an error", test_removal_continues_after_an_error},
        {"processes", test_processes},
        {"writing JSON", test_json_writer},
        {"reading JSON", test_json_getters},
    };
    return UNIT_MAIN("toolbox", tests);
}
