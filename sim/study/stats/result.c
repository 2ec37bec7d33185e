#include "sim/study/stats/result.h"

#include "core/driver/words.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <string.h>

#define ROW(id, name, unit, type, mean, per, what) {name, unit, what, RESULT_##type, mean, per},
const struct result_column_info result_columns[RESULT_COLUMNS] = {RESULT_LIST(ROW)};

const char *const result_outcome_words[RESULT_OUTCOMES] = {
    [RESULT_SUCCEEDED] = "Succeeded", [RESULT_PARTIALLY_FAILED] = "PartiallyFailed",
    [RESULT_FAILED] = "Failed",       [RESULT_CANCELED] = "Canceled",
    [RESULT_REFUSED] = "Refused",     [RESULT_NOT_ENDED] = "NotEnded",
};

uint32_t result_events(const struct result *r)
{
    static const uint32_t by_outcome[RESULT_OUTCOMES] = {
        [RESULT_PARTIALLY_FAILED] = 1u << CAMPAIGN_PARTIALLY_FAILED,
        [RESULT_FAILED] = 1u << CAMPAIGN_FAILED,
        [RESULT_CANCELED] = 1u << CAMPAIGN_CANCELED,
        [RESULT_REFUSED] = 1u << CAMPAIGN_REFUSED,
        [RESULT_NOT_ENDED] = 1u << CAMPAIGN_NOT_ENDED,
    };
    return by_outcome[r->of[RESULT_OUTCOME]] |
           (uint32_t)(r->of[RESULT_NODES_FAILED] > 0) << CAMPAIGN_NODE_FAILED |
           (uint32_t)(r->of[RESULT_QUORUM_LOSSES] > 0) << CAMPAIGN_QUORUM_LOST |
           (uint32_t)(r->of[RESULT_WRITES_LOST] > 0) << CAMPAIGN_WRITES_LOST |
           (uint32_t)(r->of[RESULT_LEFT_SUSPENDED] > 0) << CAMPAIGN_LEFT_SUSPENDED;
}

double result_length(const struct result *r)
{
    return r->of[RESULT_OUTCOME] == RESULT_NOT_ENDED ? INFINITY : (double)r->of[RESULT_LENGTH];
}

double result_through(const struct result *r)
{
    int64_t outcome = r->of[RESULT_OUTCOME];
    /* If the last node's failure is one too many, the run has another status but leaves no work. */
    bool through = outcome == RESULT_SUCCEEDED || outcome == RESULT_PARTIALLY_FAILED ||
                   (outcome == RESULT_FAILED && r->of[RESULT_UNTRIED] == 0);
    return through ? (double)r->of[RESULT_LENGTH] : INFINITY;
}

void result_print(FILE *file, enum result_column column, int64_t value)
{
    enum result_type type = result_columns[column].type;
    if (type == RESULT_WORD) {
        fputs(result_outcome_words[value], file);
    } else if (type == RESULT_HASH) {
        fprintf(file, "%016" PRIx64, (uint64_t)value);
    } else if (type == RESULT_REASON && value != RESULT_NONE) {
        fputs(cau_word_reason((uint8_t)value), file);
    } else if (value != RESULT_NONE) {
        fprintf(file, "%" PRId64, value);
    }
}

bool result_read(enum result_column column, const char *text, int64_t *ret)
{
    enum result_type type = result_columns[column].type;
    char *end = NULL;
    errno = 0;
    if (type == RESULT_WORD) {
        for (*ret = 0; *ret < RESULT_OUTCOMES; (*ret)++) {
            if (strcmp(result_outcome_words[*ret], text) == 0) {
                return true;
            }
        }
        return false;
    }
    if (*text == '\0') {
        *ret = RESULT_NONE;
        return type != RESULT_HASH;
    }
    if (type == RESULT_REASON) {
        *ret = cau_word_find(&cau_words_reason, text, strlen(text));
        return *ret >= 0;
    }
    *ret = type == RESULT_HASH ? (int64_t)strtoull(text, &end, 16) : strtoll(text, &end, 10);
    return errno == 0 && *end == '\0';
}

void result_put_json(struct json_writer *json, const char *key, const struct result *result)
{
    json_begin_object(json, key);
    for (size_t i = 0; i < RESULT_COLUMNS; i++) {
        const struct result_column_info *column = &result_columns[i];
        int64_t value = result->of[i];
        if (column->type == RESULT_WORD) {
            json_put_string(json, column->name, result_outcome_words[value]);
        } else if (column->type == RESULT_REASON && value != RESULT_NONE) {
            json_put_string(json, column->name, cau_word_reason((uint8_t)value));
        } else if (column->type == RESULT_HASH) {
            json_put_raw(json, column->name, "\"%016" PRIx64 "\"", (uint64_t)value);
        } else {
            json_put_raw(json, column->name, value == RESULT_NONE ? "null" : "%" PRId64, value);
        }
    }
    json_end(json);
}
