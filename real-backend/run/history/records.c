/* See records.h. */
#include "real-backend/run/history/records.h"

#include "core/util/owned.h"

struct history_file {
    uint64_t epoch;
    char *text;
    size_t size;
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
    }
}

/* A coordinator that was resumed on its host goes on in the same file: what it saved before is the
 * beginning of what it saved later. */
void history_records_join(const struct history_records *records, const char *own,
                          struct cau_text *ret)
{
    for (uint32_t i = 0; i < records->count; i++) {
        const struct history_file *file = &records->files[i];
        bool told = strncmp(file->text, own, file->size) == 0;
        for (uint32_t k = 0; k < records->count && !told; k++) {
            const struct history_file *other = &records->files[k];
            told = (k > i || other->size > file->size) &&
                   strncmp(file->text, other->text, file->size) == 0;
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
