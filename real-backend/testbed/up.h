/* What the commands share with each other, and tests with them: a testbed's start and its end, and
 * the way from a command to a node. */
#ifndef TESTBED_UP_H
#define TESTBED_UP_H

#include "core/util/json.h"
#include "real-backend/testbed/testbed.h"
#include "scenarios/format/scenario.h"

#include <stdbool.h>
#include <sys/types.h>

struct tb_start {
    const struct scenario *scenario;
    struct tb_setup setup;
    const char *state;   /* directory, absolute; exists and is empty */
    const char *base;    /* the nodes' base image */
    const char *program; /* this one, absolute */
    pid_t owner;         /* the testbed ends with it; 0: with nobody */
    bool rootless;
    void (*step)(const char *what); /* told what is being done */
};

/* Starts keeper and supervisor, and waits until the nodes have power. Returns 0, or an exit code
 * with a sentence (malloc'd), and then nothing is left. (keeper.c) */
int tb_start(const struct tb_start *start, char **reterr_why);

/* Does a testbed live in this directory? (order.c) */
bool tb_alive(const char *state);

/* Where a user's base image and the link to the current testbed are; made if need be. malloc'd;
 * NULL with a sentence. Under sudo it is that user's, and `tb_give` makes files theirs. (order.c)
 */
char *tb_cache(char **reterr_why);
void tb_give(const char *path);
#define TB_CURRENT "current-testbed"

/* Are the programs here that a testbed needs? 0, or CAU_EXIT_PRIVILEGES with a sentence that names
 * the packages. (base.c) */
int tb_need_programs(bool rootless, enum tb_packages packages, char **reterr_why);

/* The folder of base images: `cache` (malloc'd, taken over; NULL stays NULL), or for root, where
 * others can change what is in that, `of_root`, which is made. malloc'd, or NULL with a sentence.
 * (base.c) */
char *tb_images(char *cache, const char *of_root, char **reterr_why);

/* The base image of a suite, made if it is not there yet; an exit code with a sentence. (base.c) */
struct tb_suite;
int tb_base(const struct tb_suite *suite, const struct tb_setup *setup, char **ret_path,
            void (*step)(const char *what), char **reterr_why);

/* The text of a scenario for that many nodes; malloc'd. (quick.c) */
char *tb_quick_scenario(unsigned nodes, unsigned sites);
char *tb_patroni_scenario(unsigned nodes, unsigned etcd_hosts, unsigned sites);

/* An order whose answer comes with a descriptor. Returns it, or -1 with a sentence. (order.c) */
int tb_order_file(const char *state, char **reterr_why, const char *format, ...)
    __attribute__((format(printf, 3, 4)));

/* Waits until all nodes that have power see each other and quorum, their start-up units are up, and
 * the cluster has nothing left to do; with Patroni, until all replicas stream. `nodes`: so many
 * must have power. Returns 0, or an exit code with a sentence. (settle.c) */
int tb_settle(const char *state, unsigned nodes, int64_t patience_ms, char **reterr_why);

/* Runs a command on a node. Returns its output, malloc'd, or NULL if it fails. (settle.c) */
char *tb_node_output(const char *state, const char *node, const char *const argv[]);

int tb_cmd_wait(int argc, char **argv);  /* up.c */
int tb_cmd_order(int argc, char **argv); /* status.c */

/* Sends a few bytes and an open file through a socket. 0 or -errno. */
int tb_pass_file(int socket, int file, const char *text, int flags);

/* The supervisor's answer to the order "status"; NULL with a sentence. (order.c) */
cJSON *tb_status(const char *state, char **reterr_why);

/* A member of an object that is a text; "" if it is none, or there is no object. */
const char *tb_text(const cJSON *object, const char *key);

#endif
