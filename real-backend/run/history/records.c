/* See records.h. */
#include "real-backend/run/history/records.h"

#include "core/util/strv.h"

struct history_file {
    uint64_t epoch;
    char *text;
    size_t size, lines;
};

/* The epoch of "records-EPOCH.ndjson", or 0. */
static uint64_t epoch_of(const char *name)
{
    char *end = NULL;
    uint64_t epoch = strncmp(name, "records-", 8) == 0 && name[8] >= '0' && name[8] <= '9'
                         ? strtoull(name + 8, &end, 10)
                         : 0;
    return epoch != 0 && strcmp(end, ".ndjson") == 0 ? epoch : 0;
}

void history_records_add(struct history_records *records, const char *name, const char *text)
{
    const char *last = strrchr(text, '\n');
    uint64_t epoch = epoch_of(name);
    uint32_t i = 0;
    if (last == NULL || epoch == 0 || epoch >= records->before) {
        return;
    }
    while (i < records->count && records->files[i].epoch < epoch) {
        i++;
    }
    if (i == records->count || records->files[i].epoch != epoch) {
        records->files = array_grow(records->files, records->count, sizeof *records->files);
        struct history_file *place = &records->files[i];
        memmove(place + 1, place, (records->count++ - i) * sizeof *place);
        *place = (struct history_file){.epoch = epoch};
    }
    struct history_file *file = &records->files[i];
    if ((size_t)(last - text) >= file->size) {
        file->size = (size_t)(last - text) + 1;
        cau_replace(&file->text, xstrndup(text, file->size));
        file->lines = 0;
        for (size_t at = 0; at < file->size; at++) {
            file->lines += text[at] == '\n';
        }
    }
}

/* The closing quote of the JSON string whose content starts here, or the end of the text. */
static const char *string_end(const char *at)
{
    while (*at != '"' && *at != '\0') {
        at += at[0] == '\\' && at[1] != '\0' ? 2 : 1;
    }
    return at;
}

/* Does `text` start with the records of `start`? Their messages may differ: a resumed coordinator
 * writes its records again from the journal, and may be of a version that words them otherwise. */
static bool starts_with_records(const char *text, const char *start)
{
    static const char key[] = "\"Message\":\"";
    for (const char *message; (message = strstr(start, key)) != NULL;) {
        size_t size = (size_t)(message - start) + strlen(key);
        if (strncmp(text, start, size) != 0) {
            return false;
        }
        text = string_end(text + size);
        start = string_end(start + size);
    }
    return starts_with(text, start);
}

/* A coordinator that was resumed on its host goes on in the same file: what it saved before is the
 * beginning of what it saved later. */
void history_records_join(const struct history_records *records, const char *own,
                          struct cau_text *ret)
{
    for (uint32_t i = 0; i < records->count; i++) {
        const struct history_file *file = &records->files[i];
        bool told = starts_with_records(own, file->text);
        for (uint32_t k = 0; k < records->count && !told; k++) {
            const struct history_file *other = &records->files[k];
            told = (k > i || other->lines > file->lines) &&
                   starts_with_records(other->text, file->text);
        }
        if (!told) {
            cau_text_add(ret, file->text, file->size);
        }
    }
}

void history_records_done(struct history_records *records)
{
    for (uint32_t i = 0; i < records->count; i++) {
        free(records->files[i].text);
    }
    free(records->files);
}
