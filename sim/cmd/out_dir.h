/* The directory of --out. All functions return 0, or an exit code after a message. */
#ifndef SIM_CMD_OUT_DIR_H
#define SIM_CMD_OUT_DIR_H

/* It must be new, empty, or hold one of `marks` (NULL-terminated): files of an earlier answer. */
int out_dir_check(const char *command, const char *dir, const char *const *marks);
int out_dir_create(const char *command, const char *dir);
/* `text` NULL: there was no memory for it. */
int out_dir_write(const char *command, const char *dir, const char *name, const char *text);

#endif
