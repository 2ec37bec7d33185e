/* The web server: one page and its script. No request names a file. */
#ifndef ANALYSIS_SERVE_HTTP_H
#define ANALYSIS_SERVE_HTTP_H

#include <stdint.h>

struct serve_options {
    const char *dir; /* NULL: the newest run of this host, at each request */
    const char *address;
    const char *host; /* a further name that requests may use, or NULL */
    uint32_t port;
    char root[35]; /* "/TOKEN/", with which every path must begin; serve_http draws it */
};

/* Serves until SIGINT or SIGTERM. Returns 0, or an exit code after a sentence. */
int serve_http(struct serve_options *options);

#endif
