/* caucus serve: a run in a browser. */
#ifndef ANALYSIS_SERVE_CMD_H
#define ANALYSIS_SERVE_CMD_H

/* The words after the command's name. Returns the exit code. */
int serve_command(char **words);

#endif
