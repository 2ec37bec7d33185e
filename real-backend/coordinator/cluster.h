/* CLUSTER, the argument of every command: how its nodes are reached.
 *
 *     a file         JSON, see core/manual/ACCESS.md: contacts, ssh options, addresses
 *     [USER@]HOST[:PORT], ssh://[USER@]HOST[:PORT]
 *                    an ssh destination, any node of the cluster
 *     local          this machine is one of the cluster's nodes
 *     testbed        the testbed that runs here (CAUCUS_TESTBED, or the current one)
 *
 * Only what has a / in it, or ends in .json, is a file: which files lie where a command is given
 * does not change what a word means.
 *
 * With --backend local there is no Pacemaker: the cluster is this machine alone, or the one HOST.
 */
#ifndef REAL_CLUSTER_H
#define REAL_CLUSTER_H

#include "core/time.h"
#include "real-backend/protocol/kind.h"

#include <stdbool.h>
#include <stddef.h>

struct real_address {
    char *node;        /* as the cluster calls it */
    char *destination; /* for ssh; "" = this machine, without ssh */
};

struct real_cluster {
    char *spelled;                  /* as the user wrote it */
    char *expected_name;            /* cluster name the file gives, or NULL */
    char **contacts;                /* destinations to ask first, at least one; "" = this machine */
    struct real_address *addresses; /* nodes that the file names; others: the node's name */
    char **ssh;            /* words before the destination: "ssh", "-F", "/path", ... NULL-ended */
    char *helper;          /* caucus-node on this machine: what is run here and copied there */
    char *patroni_cluster; /* as in wire_node, of the first contact that answered; or NULL */
    size_t contact_count, address_count;
    cau_msec large_look_ms; /* of the look before a run */
    enum cluster_kind kind;
    bool detects_kind; /* no --backend was given, so `kind` is a first guess */
};

/* Return 0, or an exit code (64 wrong use, 65 bad file, 69 no testbed) with a sentence (malloc'd).
 * `credential` is USER[:KEYFILE] or NULL, and `backend` is the value of --backend or NULL. */
int real_cluster_init(struct real_cluster *ret, const char *spelled, const char *credential,
                      const char *backend, char **reterr_why);
void real_cluster_done(struct real_cluster *cluster);

/* Is it written as a file? Is it `local` or `testbed`? */
bool real_cluster_is_file(const char *spelled);
bool real_cluster_is_word(const char *spelled);

/* Cuts the port off [USER@]HOST[:PORT] and returns it; NULL: there is none. Brackets around an IPv6
 * address go; without them all its colons belong to it. An ssh:// is left for ssh to read. */
char *real_destination_split(char *destination);

/* Returns whether a node's wire_node.patroni_cluster is not known to be this cluster's. */
bool real_cluster_is_foreign(const struct real_cluster *cluster, const char *patroni_cluster);

/* Where to find a node: its address, or else its name. */
const char *real_cluster_destination(const struct real_cluster *cluster, const char *node);

#endif
