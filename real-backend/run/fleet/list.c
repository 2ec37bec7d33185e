/* Reads the file of `caucus status --list`, as an editor or a spreadsheet has saved it. */
#include "core/driver/exit.h"
#include "core/util/decode.h"
#include "core/util/file.h"
#include "real-backend/run/fleet/fleet.h"

#include <errno.h>
#include <unistd.h>

#define LIST_MAX ((size_t)1 << 20)
#define PADDING  " \t\"',;"
#define EXPECTED "expected one address or cluster file on each line"

/* Cuts the comment, quotes and empty cells from a line. Returns what remains. */
static char *trim_line(char *line)
{
    line += strspn(line, PADDING);
    char *end = line;
    while (*end != '\0' && !(*end == '#' && (end == line || strchr(PADDING, end[-1]) != NULL))) {
        end++;
    }
    while (end > line && strchr(PADDING, end[-1]) != NULL) {
        end--;
    }
    *end = '\0';
    return line;
}

/* Returns false for a malformed address. Cluster files are checked when they are read. */
static bool is_valid_entry(const char *address)
{
    if (*address == '\0' || real_cluster_is_file(address) || real_cluster_is_word(address)) {
        return true;
    }
    CAU_AT_END(real_cluster_done) struct real_cluster cluster = {0};
    CAU_OWNED char *error = NULL;
    return strpbrk(address, PADDING) == NULL &&
           real_cluster_init(&cluster, address, NULL, NULL, &error) == 0;
}

static int add_lines(struct run_request *request, const char *path, const char *text)
{
    bool has_entry = false;
    for (unsigned number = 1; *text != '\0'; number++) {
        size_t length = strcspn(text, "\r\n");
        CAU_OWNED char *line = xstrndup(text, length);
        text += length + (starts_with(text + length, "\r\n") ? 2 : text[length] != '\0');
        const char *address = trim_line(line);
        if (!is_valid_entry(address)) {
            run_say(request, "%s: line %u: " EXPECTED ", found \"%.80s\"", path, number, address);
            return CAU_EXIT_INPUT;
        }
        if (*address != '\0') {
            strv_add_once(&request->clusters, address);
            has_entry = true;
        }
    }
    if (!has_entry) {
        run_say(request, "%s: lists no cluster; " EXPECTED, path);
        return CAU_EXIT_INPUT;
    }
    return 0;
}

int fleet_read_list(struct run_request *request, const char *path)
{
    size_t size = 0;
    CAU_OWNED char *bytes = streq(path, "-") ? cau_read_all(STDIN_FILENO, LIST_MAX, &size)
                                             : cau_read_path(path, LIST_MAX, &size);
    if (bytes == NULL) {
        run_say(request, "%s: %s", path,
                errno == EFBIG ? "exceeds the limit of 1 MiB" : strerror(errno));
        return CAU_EXIT_INPUT;
    }
    CAU_OWNED char *text = cau_decode(bytes, size, &size);
    if (strlen(text) != size) {
        run_say(request, "%s: is not a text file; " EXPECTED, path);
        return CAU_EXIT_INPUT;
    }
    request->has_list = true;
    return add_lines(request, path, text);
}
