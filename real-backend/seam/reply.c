/* See reply.h. */
#include "real-backend/seam/reply.h"

#include "core/shell/owned.h"
#include "core/shell/redact.h"
#include "real-backend/node/plugin/plugin.h"

static char *redact(const struct real_options *options, const char *original)
{
    if (original == NULL) {
        return NULL;
    }
    char *text = cau_sentence("%s", original);
    for (uint32_t i = 0; options->arguments != NULL && i < options->plan->plugin_count; i++) {
        for (uint32_t k = 0; k < options->argument_counts[i]; k++) {
            const struct wire_pair *argument = &options->arguments[i][k];
            if (cau_is_secret_name(argument->name)) {
                cau_replace(&text, cau_redact_value(text, argument->value));
            }
        }
    }
    cau_replace(&text, cau_redact(text));
    size_t size = PLUGIN_TEXT_MAX;
    if (strlen(original) <= size && strlen(text) > size) { /* it must still pass for a valid one */
        while (((uint8_t)text[size] & 0xc0) == 0x80) {
            size--;
        }
        text[size] = '\0';
    }
    return text;
}

void real_reply_redact(struct real_reply *ret, const struct real_options *options,
                       const struct wire_said *original)
{
    ret->said = *original;
    ret->said.text = ret->text = redact(options, original->text);
    ret->said.update.description = ret->description = redact(options, original->update.description);
    ret->said.update.log = ret->log = redact(options, original->update.log);
}

void real_reply_clear(struct real_reply *reply)
{
    free(reply->text);
    free(reply->description);
    free(reply->log);
}
