/* The argument of --vary, NAME=VALUES, for every command that has the flag.
 *
 * NAME is an option, or else it varies the design of the cluster: it is the path of a key in the
 * scenario, or SIM_AXIS_FILES.
 *
 * VALUES is "all", or a list of values and ranges: 1,2,4 or 0..3 or 5m..20m. */
#ifndef SIM_AXIS_H
#define SIM_AXIS_H

#include "core/util/strv.h"
#include "scenarios/format/scenario.h"

#define SIM_AXIS_VALUES_MAX 64u
#define SIM_AXIS_END_MAX    9e12 /* of a range; more ms than this overflow as ns */

#define SIM_AXIS_FILES "scenario" /* its values are whole files */

struct sim_axis {
    const struct cau_option *option; /* NULL: it varies the design */
    char *name;                      /* of the option, or the path */
    const char *text;                /* VALUES; borrowed */
    struct strv values;              /* a longer range is cut off after SIM_AXIS_VALUES_MAX + 1 */
    bool is_range;   /* VALUES is a single range, which a search may divide more finely */
    double from, to; /* its ends in ascending order; of a duration in ms */
};

/* Both return NULL, or an error message (malloc'd). The first sets `option`, `name` and `text`, the
 * second the rest. Whether the option accepts each value is left to its own parser. */
char *sim_axis_parse(struct sim_axis *ret, const char *argument);
char *sim_axis_expand(struct sim_axis *axis, const struct scenario *scenario);
void sim_axis_clear(struct sim_axis *axis);

/* Parses a count, or a duration into ms; a duration without a unit is in minutes. */
bool sim_axis_parse_number(const struct cau_option *option, const char *text, double *ret);

#endif
