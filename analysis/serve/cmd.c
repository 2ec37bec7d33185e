/* The command line of `caucus serve`. */
#include "analysis/serve/cmd.h"
#include "analysis/serve/http.h"
#include "core/cli/command.h"

static const struct cau_flag flag_list[] = {
    CAU_OPTIONAL_OPERAND("DIR", "run directory", serve_options, dir),
    {"--port", "N", "the port to listen on; 0 picks a free one [8642]",
     CAU_FLAG_NUMBER(serve_options, port, 0, 65535)},
    {"--listen", "ADDRESS",
     "the IP address to listen on [127.0.0.1]. There is no encryption, so anyone who can read the "
     "traffic can see the run",
     CAU_FLAG_TEXT, CAU_FLAG_AT(serve_options, address)},
    {"--host", "NAME",
     "a host name that browsers may use, in addition to localhost and the address", CAU_FLAG_TEXT,
     CAU_FLAG_AT(serve_options, host)},
};

static int serve(void *options)
{
#if CAUCUS_WITH_HTTPD
    return serve_http(options);
#else
    (void)options;
    return cau_fail("serve", CAU_EXIT_INTERNAL,
                    "Caucus was built without libmicrohttpd; install it and build again");
#endif
}

int serve_command(char **words)
{
    static const struct cau_command command = {
        .name = "serve",
        .usage = "serve [DIR] [OPTION]...",
        .about = "Shows a run in a browser: the state of each node, the votes, why the run is "
                 "waiting and when it should end. Without DIR the page follows the newest run of "
                 "this host. Prints the page's address, which contains a random token, and serves "
                 "it until Ctrl-C. The page is "
                 "read-only. DIR may also be the output of a running `caucus simulate --speed N "
                 "--out DIR`; the server waits up to five seconds for it to appear.",
        CAU_FLAGS(flag_list),
        .exit_codes = "0 success; 64 usage error; 65 DIR cannot be read; 69 the address or port is "
                      "not available; 70 Caucus was built without libmicrohttpd.",
        .run = serve};
    struct serve_options options = {.address = "127.0.0.1", .port = 8642};
    return cau_command_run(&command, &options, words);
}
