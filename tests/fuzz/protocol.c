/* One line of the helper's protocol or of the plug-ins', in either direction, and the lock. What
 * was read, written and read again is the same. */
#include "real-backend/node/plugin/plugin.h"
#include "tests/fuzz/fuzz.h"

/* Parses a line, and appends it to `out` as our side writes it. */
typedef bool rewriter(const char *line, size_t size, struct cau_pool *pool, struct cau_text *out,
                      char **error);

static bool rewrite_helper_request(const char *line, size_t size, struct cau_pool *pool,
                                   struct cau_text *out, char **error)
{
    struct wire_request request;
    if (!wire_read_request(line, size, &request, pool, error)) {
        return false;
    }
    wire_write_request(out, &request);
    return true;
}

static bool rewrite_helper_reply(const char *line, size_t size, struct cau_pool *pool,
                                 struct cau_text *out, char **error)
{
    struct wire_said reply;
    if (!wire_read_said(line, size, &reply, pool, error)) {
        return false;
    }
    wire_write_said(out, &reply);
    return true;
}

static bool rewrite_plugin_request(const char *line, size_t size, struct cau_pool *pool,
                                   struct cau_text *out, char **error)
{
    struct plugin_request request;
    if (!plugin_read_request(line, size, &request, pool, error)) {
        return false;
    }
    plugin_write_request(out, &request);
    return true;
}

/* Only updates and capabilities have a writer; for the others `out` stays empty. */
static bool rewrite_plugin_reply(const char *line, size_t size, struct cau_pool *pool,
                                 struct cau_text *out, char **error)
{
    struct plugin_line reply;
    if (!plugin_read_line(line, size, &reply, pool, error)) {
        return false;
    }
    if (reply.kind == PLUGIN_UPDATE) {
        cau_text_say(out, "{\"update\":");
        plugin_write_update(out, &reply.update);
        cau_text_say(out, "}\n");
    } else if (reply.kind == PLUGIN_CAPABLE) {
        cau_text_say(out, "{\"capabilities\":");
        plugin_write_capabilities(out, &reply.capabilities);
        cau_text_say(out, "}\n");
    }
    return true;
}

static void round_trip(rewriter *rewrite, const char *line, size_t size)
{
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    CAU_OWNED char *error = NULL;
    CAU_TEXT(first);
    CAU_TEXT(second);
    if (!rewrite(line, size, &pool, &first, &error)) {
        assert(error != NULL && *error != '\0');
    } else if (first.size > 0) {
        assert(strchr(first.data, '\n') == first.data + first.size - 1);
        bool accepted = rewrite(first.data, first.size - 1, &pool, &second, &error);
        fuzz_assert_accepted(accepted, first.data, error);
        fuzz_assert_equal(first.data, second.data);
    }
}

/* Whatever a plug-in or its tool prints becomes valid UTF-8 within the protocol's limits. */
static void clean_output(const char *data, size_t size)
{
    CAU_OWNED char *log = plugin_log(data, size);
    CAU_OWNED char *cause = plugin_cause(wire_text(log));
    CAU_OWNED char *head = plugin_words(data, size, PLUGIN_WORD_MAX, true);
    CAU_OWNED char *tail = plugin_words(data, size, PLUGIN_WORD_MAX, false);
    const struct {
        const char *text;
        size_t max;
    } results[] = {{wire_text(log), PLUGIN_TEXT_MAX},
                   {wire_text(cause), PLUGIN_CAUSE_MAX},
                   {head, PLUGIN_WORD_MAX},
                   {tail, PLUGIN_WORD_MAX}};
    for (size_t i = 0; i < sizeof results / sizeof *results; i++) {
        size_t length = strlen(results[i].text);
        assert(length <= results[i].max && plugin_utf8(results[i].text, length));
    }
}

static void read_values(const char *text, size_t size)
{
    struct cau_lock lock;
    size_t decoded_size;
    wire_lock_scan(text, &lock);
    assert(plugin_duration(text) >= -1);
    free(wire_base64_read(text, &decoded_size));
    CAU_OWNED char *encoded = wire_base64(text, size);
    CAU_OWNED char *decoded = wire_base64_read(encoded, &decoded_size);
    assert(decoded_size == size && memcmp(decoded, text, size) == 0);
}

void fuzz_one(const char *text, size_t size)
{
    CAU_OWNED char *line = fuzz_exact_copy(text, size);
    round_trip(rewrite_helper_request, line, size);
    round_trip(rewrite_helper_reply, line, size);
    round_trip(rewrite_plugin_request, line, size);
    round_trip(rewrite_plugin_reply, line, size);
    clean_output(line, size);
    read_values(text, size);
}
