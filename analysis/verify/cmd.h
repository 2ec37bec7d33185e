/* `caucus verify report DIR`: the page and the chart of an answer of `caucus verify`. */
#ifndef ANALYSIS_VERIFY_CMD_H
#define ANALYSIS_VERIFY_CMD_H

int verify_cmd_report(char **args);

#endif
