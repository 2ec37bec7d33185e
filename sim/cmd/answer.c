/* See answer.h. */
#include "sim/cmd/answer.h"

#include "sim/cmd/inputs.h"
#include "sim/cmd/screen.h"

#include <inttypes.h>

struct output *answer_begin(const struct question *question)
{
    return output_new("caucus %s: %s", question->command, question->scenario->cluster);
}

void answer_begin_json(struct json_writer *json, const struct question *question,
                       const struct sim_estimate_options *options)
{
    json_begin_object(json, NULL);
    json_put_string(json, "Cluster", question->scenario->cluster);
    if (options != NULL) {
        json_put_uint(json, "Runs", options->runs);
    }
    json_put_raw(json, "Seed", "\"%" PRIu64 "\"", question->seed);
    if (options != NULL) {
        json_put_string(json, "Engine", engine_name(options->engine));
    }
}

static int save(const struct question *question, struct output *out, const char *json_file,
                const char *json)
{
    output_select(out, OUTPUT_PAGE);
    output_heading(out, "Made with");
    question_output_origin(out, question);
    CAU_OWNED char *page = output_page(out);
    int code = question_write(question, json_file, json);
    code = code != 0 ? code : question_write(question, "index.html", page);
    code = code != 0 ? code : inputs_save(question);
    return code == 0 && output_lacks_file(out) ? CAU_EXIT_INPUT : code;
}

int answer_print(const struct question *question, struct output *out, struct json_writer *json,
                 const char *json_file, const char *screen)
{
    CAU_OWNED char *options = question_options(question);
    json_put_string(json, "Options", options);
    json_put_string(json, "Version", CAUCUS_VERSION);
    json_put_string(json, "Text", output_text(out));
    json_end(json);
    cau_text_say(json->out, "\n");
    CAU_OWNED char *text = xstrdup(question->json ? json->out->data : output_text(out));
    int code = question->out != NULL ? save(question, out, json_file, json->out->data) : 0;
    screen_print(screen, text);
    if (question->out != NULL && code == 0 && !question->json) {
        printf("Page       %s/index.html\n", question->out);
    }
    return code;
}

void answer_begin_check(struct json_writer *json, const char *path, const char *error)
{
    json_begin_object(json, NULL);
    json_put_string(json, "File", path);
    json_put_bool(json, "Valid", error == NULL);
    json_put_string(json, "Error", error);
}

void answer_print_list(struct json_writer *json, const char *key, const struct strv *messages)
{
    json_put_strings(json, key, messages);
    json_end(json);
    puts(json->out->data);
}
