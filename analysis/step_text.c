/* See step_text.h. A word that is not listed here is printed as it is. */
#include "analysis/step_text.h"

#include "core/driver/words.h"

static const char *const phrases[][2] = {
    {"->", " Caucus starts"},
    {"<-", ""},
    {"Scan", " the scan for updates"},
    {"Stage", " the download"},
    {"Gate", " the health check"},
    {"Suspend", " the drain"},
    {"Install", " the installation"},
    {"Restart", " the restart"},
    {"Resume", " the return to service"},
    {"Cancel", " to cancel an operation"},
    {"PreScript", " the pre-update script"},
    {"PostScript", " the post-update script"},
    {"Refused", " was refused, or answered \"not now\""},
    {"Stale", " was refused because another Caucus process has taken over the run"},
    {"Degraded", " was refused because storage is degraded"},
    {"Unknown", " got no answer"},
    {"result", " Result:"},
    {"staged", " download"},
    {"installed", " installation"},
    {"mode=Auto", ""},
    {"failback=Later", ", without moving resources back yet"},
    {"failback=NoFailback", ", leaving resources where they are"},
    {"failback=Immediate", ", moving all resources back"},
    {"failback=KeepPromoted", ", moving resources back except for primaries"},
    {"stack-stopped", ", with Pacemaker and Corosync stopped"},
    {"restart", ", restart required"},
    {"restart-pending", ", still has to restart"},
    {"left-suspended", ", left out of service"},
    {"transient", ", a temporary error"},
};

static void append_setting(struct cau_text *text, const char *word, const char *counted,
                           struct strv *explained)
{
    const char *value = strchr(word, '=') + 1;
    int why = cau_word_value(&cau_words_reason, value);
    if (starts_with(word, "why=") && why > 0) {
        cau_text_printf(text, strv_contains(explained, value) ? " (%s)" : " (%s: %s)", value,
                        cau_sentence_reason((uint8_t)why));
        strv_add_once(explained, value);
    } else if (starts_with(word, "notes=")) {
        STRV notes = {0};
        strv_split(&notes, value, ",");
        for (uint32_t i = 0; i < notes.count; i++) {
            int note = cau_word_value(&cau_words_note, notes.list[i]);
            cau_text_printf(text, "; %s", note < 0 ? notes.list[i] : cau_sentence_note(1u << note));
        }
    } else if (starts_with(word, "succeeded=") || starts_with(word, "failed=")) {
        cau_text_printf(text, ", %s %.*s: %s", counted, (int)(value - 1 - word), word, value);
    } else {
        cau_text_printf(text, ", %.*s: %s", (int)(value - 1 - word), word, value);
    }
}

void step_append_text(struct cau_text *text, const char *step, const char *counted,
                      struct strv *explained)
{
    STRV words = {0};
    strv_split(&words, step, " ");
    for (uint32_t i = 0; i < words.count; i++) {
        int state = cau_word_value(&cau_words_node_state, words.list[i]);
        size_t k = 0;
        while (k < ARRAY_SIZE(phrases) && !streq(words.list[i], phrases[k][0])) {
            k++;
        }
        if (k < ARRAY_SIZE(phrases)) {
            cau_text_say(text, phrases[k][1]);
        } else if (state >= 0) {
            cau_text_printf(text, " %s", cau_state_text((uint8_t)state)->label);
        } else if (strchr(words.list[i], '=') != NULL) {
            append_setting(text, words.list[i], counted, explained);
        } else {
            cau_text_printf(text, " %s", words.list[i]);
        }
    }
}
