/* Prints the rows as a table or as JSON. */
#include "core/cli/columns.h"
#include "core/cli/wrap.h"
#include "core/driver/words.h"
#include "core/util/json_write.h"
#include "real-backend/run/fleet/fleet.h"

#include <inttypes.h>
#include <sys/param.h>

#define DAY_SECONDS   86400
#define WHY_WIDTH_MIN 40 /* with less space, a long reason goes below its row */
#define WHY_INDENT    4

static const struct {
    const char *json, *cell, *total;
} states[FLEET_STATES] = {
    [FLEET_BEHIND] = {"Behind", "BEHIND", "behind"},
    [FLEET_NO_ANSWER] = {"NoAnswer", "no answer", "without an answer"},
    [FLEET_UNKNOWN] = {"Unknown", "unknown", "unknown"},
    [FLEET_COMPLETE] = {"Complete", "complete", "complete"},
};

static int64_t age_in_seconds(const struct fleet_row *row)
{
    return cau_msec_max(run_now() - row->last_complete, 0) / 1000;
}

/* ---- the table ---- */

static int compare_rows(const void *a, const void *b)
{
    const struct fleet_row *x = a, *y = b;
    if (x->state != y->state) {
        return x->state < y->state ? -1 : 1;
    }
    if (x->last_complete != y->last_complete) {
        return x->last_complete < y->last_complete ? -1 : 1;
    }
    return strcmp(x->address, y->address);
}

/* Ends a row that has taken `used` columns. */
static void print_why(const char *why, uint32_t used)
{
    uint32_t width = cau_wrap_width(stdout), indent = used + 2;
    uint32_t space = width > indent ? width - indent : 0;
    if (*why != '\0' && space < MIN(cau_columns(why), WHY_WIDTH_MIN)) {
        indent = WHY_INDENT;
        used = 0;
        putchar('\n');
    }
    do {
        CAU_OWNED char *line = cau_wrap_line(&why, width > indent ? width - indent : 1);
        printf("%*s%s\n", *line != '\0' ? (int)(indent - used) : 0, "", line);
        used = 0;
    } while (*why != '\0');
}

static void print_line(const char *address, uint32_t address_width, const char *state,
                       const char *date, const char *days, const char *why)
{
    CAU_TEXT(line);
    int padding = (int)(address_width - cau_columns_add(&line, address, address_width, 0));
    cau_text_printf(&line, "%*s  %-9s  %-13s  %4s", padding, "", state, date, days);
    fputs(line.data, stdout);
    print_why(why, cau_columns(line.data));
}

static void print_totals(const struct fleet_row *rows, size_t count)
{
    size_t totals[FLEET_STATES] = {0};
    CAU_TEXT(text);
    for (size_t i = 0; i < count; i++) {
        totals[rows[i].state]++;
    }
    for (size_t state = 0; state < FLEET_STATES; state++) {
        if (totals[state] > 0) {
            cau_text_item(&text, ", ", "%zu %s", totals[state], states[state].total);
        }
    }
    printf("\n%zu cluster%s: %s\n", count, count == 1 ? "" : "s", text.data);
}

void fleet_print_table(const struct fleet_row *rows, size_t count)
{
    CAU_OWNED struct fleet_row *sorted = xcalloc(count, sizeof *sorted);
    uint32_t width = strlen("Cluster");
    for (size_t i = 0; i < count; i++) {
        sorted[i] = rows[i];
        width = MAX(width, cau_columns(rows[i].address));
    }
    qsort(sorted, count, sizeof *sorted, compare_rows);
    print_line("Cluster", width, "State", "Last complete", "Days", "Why");
    for (const struct fleet_row *row = sorted; row < sorted + count; row++) {
        char when[32], date[16] = "unknown", days[24] = "-";
        if (row->last_complete != 0) {
            snprintf(date, sizeof date, "%.10s", cau_word_time(row->last_complete, when));
            snprintf(days, sizeof days, "%" PRId64, age_in_seconds(row) / DAY_SECONDS);
        }
        print_line(row->address, width, states[row->state].cell, date, days, row->message);
    }
    print_totals(rows, count);
}

/* ---- JSON ---- */

static void put_row(struct json_writer *json, const struct fleet_row *row)
{
    char when[32];
    json_begin_object(json, NULL);
    json_put_string(json, "Address", row->address);
    json_put_string(json, "ClusterName", fleet_name(row));
    json_put_string(json, "State", states[row->state].json);
    if (row->last_complete != 0) {
        json_put_string(json, "LastComplete", cau_word_time(row->last_complete, when));
        json_put_int(json, "AgeSeconds", age_in_seconds(row));
    } else {
        json_put_string(json, "LastComplete", NULL);
        json_put_string(json, "AgeSeconds", NULL);
    }
    json_begin_array(json, "Behind");
    for (uint32_t i = 0; i < row->behind.count; i++) {
        json_begin_object(json, NULL);
        json_put_string(json, "Node", row->behind.list[i]);
        json_put_string(json, "Reason", fleet_reason(row, row->behind.list[i]));
        json_end(json);
    }
    json_end(json);
    json_put_string(json, "Message", row->message);
    CAU_OWNED char *status =
        row->status != NULL ? xcheck(cJSON_PrintUnformatted(row->status)) : xstrdup("null");
    json_put_raw(json, "Status", "%s", status);
    json_end(json);
}

void fleet_print_json(const struct fleet_row *rows, size_t count)
{
    CAU_TEXT(text);
    struct json_writer json = {.out = &text};
    json_begin_object(&json, NULL);
    json_begin_array(&json, "Clusters");
    for (size_t i = 0; i < count; i++) {
        put_row(&json, &rows[i]);
    }
    json_end(&json);
    json_end(&json);
    puts(text.data);
}
