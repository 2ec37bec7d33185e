/* Shortens the answer of a study to one screen of a terminal, as core/cli/last_screen.h does for a
 * run. A command renders its answer again and again within tighter limits, until it fits. Verdicts,
 * the conditions of a PASS, assumptions and notes always stay, even if they need more rows. */
#ifndef SIM_CMD_SCREEN_H
#define SIM_CMD_SCREEN_H

#include "sim/cmd/required.h"

struct screen_limits {
    uint32_t items;   /* cases, or rows of a table */
    uint32_t reasons; /* how many of the FAILs are explained, and as many INCONCLUSIVEs */
    bool minor;       /* with the figures of a PASS, and with minor fields */
    bool terse;       /* the last resort: no table at all */
    bool wide;        /* with all columns of a table */
};

struct screen {
    const struct question *question;
    const void *answer;
    /* Adds the answer to `out`, and to `omitted` what it leaves out, such as "3 more cases". */
    void (*render)(struct output *out, const void *answer, struct screen_limits limits,
                   struct strv *omitted);
    uint32_t items;        /* all that there are */
    uint32_t wanted_items; /* so many matter more than reasons and minor fields */
};

/* Returns the text to print in place of `whole` (malloc'd). Returns NULL if that fits, if stdout is
 * no terminal, or if the user has asked for --details or JSON. */
char *screen_shorten(const struct screen *screen, const char *whole);

/* Prints that text, or `whole` if it is NULL. */
void screen_print(const char *text, const char *whole);

/* Adds the verdicts, the worst first. Requirements with the same verdict and reason share a line.
 */
void screen_add_verdicts(struct output *out, const struct sim_requirements *required,
                         const struct sim_assessment *assessment, struct screen_limits limits);

/* Adds fields that output_record has collected. The list of the scenario's example rates counts
 * as a minor field. */
void screen_add_fields(struct output *out, const struct strv *fields,
                       const struct scenario *scenario, struct screen_limits limits);

#endif
