/* See pins.h. */
#include "real-backend/coordinator/pins.h"

#include "core/driver/rows.h"
#include "core/util/owned.h"

struct pin {
    const char *plugin, *name, *version;
    const char *restriction, *approved;
};

static const struct cau_field list_pin[] = {
    PLAIN(struct pin, plugin, TEXT),   PLAIN(struct pin, name, TEXT),
    PLAIN(struct pin, version, TEXT),  PLAIN(struct pin, restriction, TEXT),
    PLAIN(struct pin, approved, TEXT),
};
TABLE(static, struct pin, pin);

static void append_line(struct cau_text *file, struct pin pin)
{
    cau_fields_write(file, &cau_fields_pin, &pin);
    cau_text_say(file, "\n");
}

char *pins_write(const struct real_texts *texts, const struct cau_names *names, bool with_versions)
{
    CAU_TEXT(file);
    if (real_texts_restriction(texts) != NULL) {
        append_line(&file, (struct pin){.restriction = real_texts_restriction(texts)});
    }
    for (uint32_t plugin = 0; plugin < names->plugin_count; plugin++) {
        const struct strv *approved = real_texts_approved(texts, (uint8_t)plugin);
        for (uint32_t i = 0; i < approved->count; i++) {
            append_line(&file, (struct pin){.plugin = names->plugins[plugin],
                                            .approved = approved->list[i]});
        }
        const struct wire_pair *pins;
        uint32_t count = real_texts_pins(texts, (uint8_t)plugin, &pins);
        for (uint32_t i = 0; with_versions && i < count; i++) {
            append_line(&file, (struct pin){.plugin = names->plugins[plugin],
                                            .name = pins[i].name,
                                            .version = pins[i].value});
        }
    }
    return file.size > 0 ? cau_text_take(&file) : NULL;
}

/* Sets *superseded if the file's approved updates are not the run's present ones. */
static bool read_pin(struct real_texts *texts, const struct cau_names *names, const char *line,
                     size_t size, bool *superseded)
{
    CAU_AT_END(cau_pool_done) struct cau_pool pool = {0};
    struct cau_json json;
    struct pin pin;
    cau_json_init(&json, line, size);
    if (!cau_fields_read(&json, &cau_fields_pin, &pin, &pool, 1) || !cau_json_end(&json)) {
        return false;
    }
    if (pin.restriction != NULL) {
        if (real_texts_restriction(texts) == NULL) {
            real_texts_restrict(texts, pin.restriction);
        }
        *superseded = !streq(real_texts_restriction(texts), pin.restriction);
        return true;
    }
    if (pin.approved != NULL && *superseded) {
        return true;
    }
    if (pin.plugin == NULL || (pin.approved == NULL && (pin.name == NULL || pin.version == NULL))) {
        return false;
    }
    for (uint32_t plugin = 0; plugin < names->plugin_count; plugin++) {
        if (strcmp(names->plugins[plugin], pin.plugin) != 0) {
            continue;
        }
        if (pin.approved != NULL) {
            real_texts_approve(texts, (uint8_t)plugin, pin.approved);
        } else {
            real_texts_pin(texts, (uint8_t)plugin, pin.name, pin.version);
        }
    }
    return true;
}

bool pins_read(struct real_texts *texts, const struct cau_names *names, const char *file)
{
    bool intact = true, superseded = false;
    for (const char *end; (end = strchr(file, '\n')) != NULL; file = end + 1) {
        intact &= read_pin(texts, names, file, (size_t)(end - file), &superseded);
    }
    return intact && *file == '\0';
}
