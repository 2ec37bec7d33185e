/* See http.h. One thread of libmicrohttpd answers all requests in turn. */
#include "analysis/serve/http.h"
#include "analysis/serve/page.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"
#include "core/driver/rundir.h"
#include "core/util/owned.h"

#include <errno.h>
#include <inttypes.h>
#include <microhttpd.h>
#include <netdb.h>
#include <signal.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

static const char page_js[] = {
#embed "page.js" suffix(, 0)
};

#define CONNECTIONS  128u
#define IDLE_SECONDS 30u
#define WAIT_TENTHS  50 /* of a second, for a run that is just starting */
#define PLAIN        "text/plain; charset=utf-8"

/* Our end of a socket, as a URL has it. */
struct place {
    char host[NI_MAXHOST + 2], port[NI_MAXSERV];
};

static struct place place_of(int fd)
{
    struct place place = {"", ""};
    struct sockaddr_storage address;
    socklen_t size = sizeof address;
    char host[NI_MAXHOST];
    if (getsockname(fd, (struct sockaddr *)&address, &size) == 0 &&
        getnameinfo((struct sockaddr *)&address, size, host, sizeof host, place.port,
                    sizeof place.port, NI_NUMERICHOST | NI_NUMERICSERV) == 0) {
        const char *colon = strrchr(host, ':');
        bool mapped = colon && strchr(colon, '.'); /* IPv4 on a socket of IPv6 */
        snprintf(place.host, sizeof place.host, colon && !mapped ? "[%s]" : "%s",
                 mapped ? colon + 1 : host);
    }
    return place;
}

/* ---- requests ---- */

/* A foreign site can point its own name at this address and so read the page; its requests then
 * carry that name. The port is not compared, since a tunnel changes it. */
static bool is_for_us(const struct serve_options *options, struct MHD_Connection *connection)
{
    const char *host = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, "Host");
    const struct place own = place_of(
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd);
    const char *const names[] = {"localhost", "127.0.0.1", "[::1]", own.host, options->host};
    for (size_t i = 0; host && i < ARRAY_SIZE(names); i++) {
        size_t size = names[i] ? strlen(names[i]) : 0;
        if (size && strncasecmp(host, names[i], size) == 0 && (!host[size] || host[size] == ':')) {
            return true;
        }
    }
    return false;
}

/* Does the path begin with the secret one? The time does not depend on how much of it matches. */
static bool has_token(const struct serve_options *options, const char *path)
{
    size_t size = strlen(options->root);
    if (strlen(path) < size) {
        return false;
    }
    volatile unsigned char difference = 0;
    for (size_t i = 0; i < size; i++) {
        difference |= (unsigned char)(path[i] ^ options->root[i]);
    }
    return difference == 0;
}

static enum MHD_Result reply(struct MHD_Connection *connection, unsigned status, const char *type,
                             const char *text)
{
    const char *const headers[][2] = {
        {"Content-Type", type},
        {"Allow", "GET, HEAD"},
        {"Cache-Control", "no-store"},
        {"X-Content-Type-Options", "nosniff"},
        {"Cross-Origin-Resource-Policy", "same-origin"},
        {"Content-Security-Policy",
         "default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'unsafe-inline'; "
         "img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'"},
    };
    struct MHD_Response *response =
        MHD_create_response_from_buffer(strlen(text), (void *)text, MHD_RESPMEM_MUST_COPY);
    if (!response) {
        return MHD_NO;
    }
    enum MHD_Result result = MHD_YES;
    for (size_t i = 0; result == MHD_YES && i < ARRAY_SIZE(headers); i++) {
        result = MHD_add_response_header(response, headers[i][0], headers[i][1]);
    }
    result = result == MHD_YES ? MHD_queue_response(connection, status, response) : result;
    MHD_destroy_response(response);
    return result;
}

static enum MHD_Result answer(void *of, struct MHD_Connection *connection, const char *url,
                              const char *method, const char *version, const char *upload,
                              size_t *upload_size, void **state)
{
    const struct serve_options *options = of;
    (void)version, (void)upload, (void)upload_size, (void)state;
    if (!is_for_us(options, connection)) {
        return reply(connection, MHD_HTTP_FORBIDDEN, PLAIN,
                     "This server does not answer to that name; see --host of caucus serve.\n");
    }
    if (!has_token(options, url)) {
        return reply(connection, MHD_HTTP_FORBIDDEN, PLAIN,
                     "Use the whole address that caucus serve has printed.\n");
    }
    url += strlen(options->root);
    if (strcmp(method, "GET") != 0 && strcmp(method, "HEAD") != 0) {
        return reply(connection, MHD_HTTP_METHOD_NOT_ALLOWED, PLAIN, "This page is read-only.\n");
    }
    if (strcmp(url, "page.js") == 0) {
        return reply(connection, MHD_HTTP_OK, "text/javascript; charset=utf-8", page_js);
    }
    if (*url != '\0') {
        return reply(connection, MHD_HTTP_NOT_FOUND, PLAIN, "There is no such page.\n");
    }
    CAU_OWNED char *page = serve_page(options->dir);
    return reply(connection, MHD_HTTP_OK, "text/html; charset=utf-8", page);
}

/* ---- listening ---- */

/* Returns 0, or an exit code after a sentence. */
static int listen_on(const struct serve_options *options, int *ret_fd)
{
    const struct addrinfo hints = {.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
    const char *address =
        strcmp(options->address, "localhost") == 0 ? "127.0.0.1" : options->address;
    struct addrinfo *found = NULL;
    char port[16];
    snprintf(port, sizeof port, "%u", options->port);
    if (getaddrinfo(address, port, &hints, &found) != 0) {
        cau_say("serve", "--listen: must be an IP address like 127.0.0.1 or ::1, is %s", address);
        return CAU_EXIT_USAGE;
    }
    int fd = socket(found->ai_family, SOCK_STREAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0), yes = 1;
    bool good = fd >= 0 && setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes) == 0 &&
                bind(fd, found->ai_addr, found->ai_addrlen) == 0 && listen(fd, SOMAXCONN) == 0;
    if (!good) {
        cau_say("serve", "cannot listen on %s, port %s: %s%s", address, port, strerror(errno),
                errno == EADDRINUSE ? "; choose another with --port" : "");
    }
    if (!good && fd >= 0) {
        close(fd);
    }
    freeaddrinfo(found);
    *ret_fd = fd;
    return good ? 0 : CAU_EXIT_UNREACHABLE;
}

static void announce(int fd, const char *root)
{
    const struct place place = place_of(fd);
    bool any = strcmp(place.host, "0.0.0.0") == 0 || strcmp(place.host, "[::]") == 0;
    if (strncmp(place.host, "127.", 4) != 0 && strcmp(place.host, "[::1]") != 0) {
        cau_say("serve", "note: other machines can reach this server, and it does not encrypt");
    }
    printf("http://%s:%s%s\n", any ? "localhost" : place.host, place.port, root);
    fflush(stdout);
}

/* Returns 0, or an exit code after a message. */
static int wait_for_run(const char *dir)
{
    for (int tenths = 0;; tenths++) {
        struct sight sight;
        char *why = NULL;
        if (sight_take(&sight, dir, &why)) {
            run_free(sight.run);
            return 0;
        }
        if (tenths == WAIT_TENTHS || cau_rundir_is_free(dir) != 1) {
            return cau_say_why("serve", why, CAU_EXIT_INPUT);
        }
        free(why);
        usleep(100000);
    }
}

int serve_http(struct serve_options *options)
{
    uint64_t token[2];
    if (getrandom(token, sizeof token, 0) != (ssize_t)sizeof token) {
        return cau_fail("serve", CAU_EXIT_INTERNAL, "cannot get random numbers: %s",
                        strerror(errno));
    }
    snprintf(options->root, sizeof options->root, "/%016" PRIx64 "%016" PRIx64 "/", token[0],
             token[1]);
    int fd = -1, number = 0, code = options->dir ? wait_for_run(options->dir) : 0;
    code = code == 0 ? listen_on(options, &fd) : code;
    if (code != 0) {
        return code;
    }
    sigset_t ends;
    sigemptyset(&ends);
    sigaddset(&ends, SIGINT);
    sigaddset(&ends, SIGTERM);
    sigprocmask(SIG_BLOCK, &ends, NULL);
    struct MHD_Daemon *server =
        MHD_start_daemon(MHD_USE_AUTO_INTERNAL_THREAD | MHD_USE_ITC, 0, NULL, NULL, answer, options,
                         MHD_OPTION_LISTEN_SOCKET, fd, MHD_OPTION_CONNECTION_LIMIT, CONNECTIONS,
                         MHD_OPTION_CONNECTION_TIMEOUT, IDLE_SECONDS, MHD_OPTION_END);
    if (!server) {
        cau_say("serve", "the web server did not start: %s", strerror(errno));
        return CAU_EXIT_INTERNAL;
    }
    announce(fd, options->root);
    sigwait(&ends, &number);
    MHD_stop_daemon(server);
    return 0;
}
