/* The files of a run between the backend and fake helpers: uploads, downloads and pins. */
#include "real-backend/coordinator/backend.h"
#include "real-backend/coordinator/download.h"
#include "real-backend/coordinator/pins.h"
#include "tests/unit/real-backend/coordinator/backend_rig.h"

static char *filled(size_t size)
{
    char *text = malloc(size + 1);
    CU_ASSERT_PTR_NOT_NULL_FATAL(text);
    memset(text, 'x', size);
    text[size] = '\0';
    return text;
}

static char *unreadable_report(void *ctx, uint32_t index, char **ret_name)
{
    (void)ctx;
    *ret_name = index == 0 ? strdup("report.json") : NULL;
    return NULL;
}

static uint8_t save_report(void)
{
    return do_it(on(CAU_ACT_SAVE_REPORT, CAU_NO_NODE));
}

static void test_unreadable_report(void)
{
    begin_locked(2);
    rig.backend->options.report = unreadable_report;
    CU_ASSERT_EQUAL(save_report(), CAU_RC_FAILED);
    end();
}

static void test_limit(void)
{
    begin_locked(1);
    upload_put(rig.backend, rig.backend->key, "big", filled(WIRE_FILE_MAX + 1));
    CU_ASSERT_PTR_NOT_NULL(strstr(rig.said, "big is not stored on the nodes: it exceeds the limit "
                                            "of 256 MiB"));
    CU_ASSERT_EQUAL(save_report(), CAU_RC_FAILED);
    end();
}

static void test_returning_node_catches_up(void)
{
    CAU_OWNED char *text = filled(2 * WIRE_PIECE + 1);
    begin_locked(2);
    fake_lock();
    rig.fake->nodes[1].unreachable = true;
    fake_unlock();
    UNTIL(!rig.facts[1].reachable);
    real_backend_save(rig.backend, "records", text);
    fake_lock();
    rig.fake->nodes[1].unreachable = false;
    fake_unlock();
    UNTIL(rig.facts[1].reachable);
    while (upload_pending(rig.backend, "")) {
        observe();
    }
    CU_ASSERT_EQUAL(rig.fake->served[WIRE_SAVE], 6);
    end();
}

/* A successor that is resumed while it stores the report has not written the lock yet. */
static void test_resumed_successor(void)
{
    char run[37];
    begin_locked(2);
    real_backend_free(rig.backend);
    open_backend();
    CU_ASSERT_EQUAL(save_report(), CAU_RC_OK);
    CU_ASSERT_STRING_EQUAL(rig.backend->uploads.run, cau_word_guid(rig.lock.run, run));
    end();
}

static void test_scan_waits_for_pins(void)
{
    begin_locked(3);
    CU_ASSERT_EQUAL(do_it(on(CAU_ACT_SCAN, 0)), CAU_RC_OK);
    CU_ASSERT_FALSE(upload_pending(rig.backend, ""));
    CU_ASSERT_EQUAL(rig.fake->served[WIRE_SAVE], 3);
    CU_ASSERT_EQUAL(do_it(on(CAU_ACT_SCAN, 1)), CAU_RC_OK);
    CU_ASSERT_EQUAL(rig.fake->served[WIRE_SAVE], 3);
    end();
}

static void test_pins_follow_the_plugin(void)
{
    const struct cau_names before = {.plugins = (const char *[]){"apt", "fw"}, .plugin_count = 2};
    const struct cau_names after = {.plugins = (const char *[]){"fw"}, .plugin_count = 1};
    struct real_texts *first = real_texts_new(), *second = real_texts_new();
    const struct wire_pair *pins;
    real_texts_pin(first, 0, "bios", "1");
    real_texts_pin(first, 1, "bios", "2\"");
    CAU_OWNED char *file = pins_write(first, &before, true);
    CU_ASSERT_FALSE(pins_read(second, &after, "{\"plugin\":\"fw\"}\n"));
    CU_ASSERT_FALSE(pins_read(second, &after, "{\"plug"));
    CU_ASSERT_TRUE(pins_read(second, &after, file));
    CU_ASSERT_EQUAL_FATAL(real_texts_pins(second, 0, &pins), 1);
    CU_ASSERT_STRING_EQUAL(pins[0].value, "2\"");
    real_texts_free(first);
    real_texts_free(second);
}

static void test_interrupted_download(void)
{
    CAU_AT_END(download_cache_done) struct download_cache cache = {0};
    CAU_AT_END(download_done) struct download download = {0};
    struct wire_said note = {.kind = WIRE_NOTE, .name = "f", .text = "one\n", .more = true};
    CU_ASSERT_FALSE(download_add(&download, &cache, &note));
    download_cache_put(&cache, &download);
    download_done(&download);
    note = (struct wire_said){.kind = WIRE_NOTE, .name = "f", .text = "two\n", .offset = 5};
    CU_ASSERT_FALSE(download_add(&download, &cache, &note)); /* a gap */
    note.offset = 4;
    CU_ASSERT_TRUE_FATAL(download_add(&download, &cache, &note));
    CU_ASSERT_STRING_EQUAL(download.text, "one\ntwo\n");
}

static const struct unit_test tests[] = {
    {"an unreadable report is not stored", test_unreadable_report},
    {"a file above the limit", test_limit},
    {"a returning node catches up", test_returning_node_catches_up},
    {"a resumed successor stores under the run's id", test_resumed_successor},
    {"a scan waits for its pins", test_scan_waits_for_pins},
    {"pins follow the plug-in's name", test_pins_follow_the_plugin},
    {"an interrupted download continues", test_interrupted_download},
};

int main(int argc, char **argv)
{
    return rig_main(argc, argv, "files of a run, against fake helpers", tests,
                    sizeof tests / sizeof tests[0]);
}
