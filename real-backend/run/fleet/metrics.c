/* Writes a row for the textfile collector of Prometheus' node exporter. Files and samples go by the
 * address: a cluster that does not answer has no name, and many keep their default name. */
#include "core/util/plain.h"
#include "core/util/utf8.h"
#include "real-backend/run/fleet/fleet.h"
#include "real-backend/run/notice/receiver.h"

#include <inttypes.h>

static void append_header(struct cau_text *text, const char *gauge, const char *help)
{
    cau_text_printf(text, "# HELP caucus_cluster_%s %s\n# TYPE caucus_cluster_%s gauge\n", gauge,
                    help, gauge);
}

static void append_label(struct cau_text *text, const char *prefix, const char *value)
{
    CAU_OWNED char *plain = cau_plain_line(cau_utf8_repair(value, strlen(value)));
    cau_text_say(text, prefix);
    cau_text_quote(text, plain);
}

char *fleet_write_metrics(const char *folder, const struct fleet_row *row)
{
    const struct {
        const char *name, *help;
        int64_t value;
    } gauges[] = {
        {"answered", "1 if the cluster answered.", row->state != FLEET_NO_ANSWER},
        {"behind", "1 unless every node is known to be updated completely.",
         row->state != FLEET_COMPLETE},
        {"updated_timestamp_seconds", "The oldest last complete update of a node; 0 if unknown.",
         row->last_complete / 1000},
        {"seen_timestamp_seconds", "When this file was written.", run_now() / 1000},
    };
    CAU_TEXT(text);
    for (size_t i = 0; i < ARRAY_SIZE(gauges); i++) {
        append_header(&text, gauges[i].name, gauges[i].help);
        cau_text_printf(&text, "caucus_cluster_%s", gauges[i].name);
        append_label(&text, "{address=", row->address);
        cau_text_printf(&text, "} %" PRId64 "\n", gauges[i].value);
    }
    append_header(&text, "node_behind", "1 if the node is behind for this reason.");
    for (uint32_t i = 0; i < row->behind.count; i++) {
        append_label(&text, "caucus_cluster_node_behind{address=", row->address);
        append_label(&text, ",node=", row->behind.list[i]);
        append_label(&text, ",reason=", fleet_reason(row, row->behind.list[i]));
        cau_text_say(&text, "} 1\n");
    }
    return receiver_write_metrics(folder, "caucus_cluster", row->address, &text);
}
