/* The file verify.json, as the page and the chart read it. A member that is missing or has another
 * type reads as empty. */
#ifndef ANALYSIS_VERIFY_ANSWER_H
#define ANALYSIS_VERIFY_ANSWER_H

#include "analysis/memory.h"
#include "core/util/json.h"
#include "core/util/units.h"
#include <stdint.h>
#include <stdio.h>

#define ANSWER_CHART "faults" /* the name of the picture */

struct answer {
    const char *dir;
    cJSON *root;
    struct run_memory *memory; /* of the texts that the functions below return */
};

/* Returns 0, or < 0 with a message (malloc'd). Call answer_clear in any case. */
int answer_read(struct answer *ret, const char *dir, char **reterr_why);
void answer_clear(struct answer *answer);

/* Valid UTF-8 without control characters; "" if there is none. */
const char *answer_text(const struct answer *answer, const cJSON *object, const char *key);

/* From 0 to 2^53; 0 if there is none. */
double answer_number(const cJSON *object, const char *key);

/* "1m59s"; "permanently" if the item is no number. */
const char *answer_duration(const cJSON *seconds, char buf[CAU_UNIT_MAX]);

/* The sum of the moments, which leaves out waits for a window. */
double answer_working_seconds(const struct answer *answer);

/* How a harm is shown. The worse it is, the darker and the taller, so hue is never needed. */
struct harm_style {
    const char *word; /* in the file */
    const char *label;
    uint32_t colour;
    double height; /* of its bar, as a share of the tallest */
};

/* The harms from harmless to worst, and then two styles for those that are permanent. */
enum {
    HARM_LEFT_OUT = 2,
    HARM_BY_RUN = 5,
    HARM_STALE = 7,
    HARM_DEFECT,
    HARMS,
    HARM_STYLES = HARMS + 2
};
extern const struct harm_style harm_styles[HARM_STYLES];

/* An index into harm_styles; HARM_STYLES for an unknown word or NULL. */
size_t harm_find(const char *word);

/* The style of that harm if it never ends. */
size_t harm_permanent(size_t harm);

/* chart.c: writes DIR/faults.svg. Returns as plot_draw does. */
int answer_draw_chart(const struct answer *answer, char **reterr_why);

#endif
