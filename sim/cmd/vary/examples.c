/* See examples.h. */
#include "sim/cmd/vary/examples.h"

#include "core/util/owned.h"

#include <inttypes.h>

constexpr size_t HARMS = 4;

struct example {
    const char *key, *phrase;
    uint32_t run; /* or SIM_NO_RUN */
};

static struct example example_at(const struct sim_variant *row, size_t index)
{
    const struct sim_estimate *estimate = &row->estimate;
    const struct sim_count *writes =
        row->counts_lag ? &estimate->events[CAMPAIGN_WRITES_LOST] : &estimate->outdated_promoted;
    const struct example examples[HARMS] = {
        {"WritesLost", "writes are lost", writes->first},
        {"QuorumLost", "quorum is lost", estimate->events[CAMPAIGN_QUORUM_LOST].first},
        {"ServiceLeftDown", "a service stays down", estimate->services_lost.first},
        {"Aborted", "the run is aborted", estimate->aborted.first}};
    return examples[index];
}

/* Returns NULL if there is no such run, or no file to name. */
static char *format_command(const struct vary_table *table, uint32_t row, uint32_t run)
{
    const struct sim_estimate_options options = {.again = table->rows[row].again,
                                                 .engine = table->engines[row],
                                                 .seed = table->question->seed};
    return run != SIM_NO_RUN ? sim_estimate_replay(&options, run) : nullptr;
}

void vary_add_examples(struct output *out, const struct vary_table *table)
{
    STRV labels = vary_list_labels(table);
    for (uint32_t row = 0; row < labels.count; row++) {
        CAU_TEXT(line);
        CAU_OWNED char *command = nullptr;
        for (size_t i = 0; i < HARMS; i++) {
            const struct example example = example_at(&table->rows[row], i);
            if (example.run != SIM_NO_RUN) {
                cau_text_item(&line, ", ", "%s (--run %" PRIu32 ")", example.phrase, example.run);
                command = command != nullptr ? command : format_command(table, row, example.run);
            }
        }
        if (command != nullptr) {
            output_field(out, "Examples", "%s: %s", labels.list[row], line.data);
            output_command(out, "", command);
        } else if (line.size > 0) {
            output_field(out, "Examples",
                         "with --out DIR, each chance of harm comes with a run that shows it");
            return;
        }
    }
}

void vary_put_examples(struct json_writer *json, const struct vary_table *table, uint32_t row)
{
    json_begin_object(json, "Examples");
    for (size_t i = 0; i < HARMS; i++) {
        const struct example example = example_at(&table->rows[row], i);
        CAU_OWNED char *command = format_command(table, row, example.run);
        json_put_string(json, example.key, command);
    }
    json_end(json);
}
