/* The command line of `caucus serve`. */
#include "analysis/serve/cmd.h"
#include "analysis/serve/http.h"
#include "core/cli/flags.h"
#include "core/cli/talk.h"
#include "core/driver/exit.h"

#include <stdio.h>

static int take_dir(void *into, const char *word)
{
    struct serve_options *options = into;
    if (options->dir) {
        cau_say("serve", "%s: one run directory is enough", word);
        return CAU_EXIT_USAGE;
    }
    options->dir = word;
    return 0;
}

static const struct cau_flag flag_list[] = {
    {"--port", "N", "the port to listen on; 0 picks a free one [8642]",
     CAU_FLAG_NUMBER(serve_options, port, 0, 65535)},
    {"--listen", "ADDRESS",
     "the IP address to listen on [127.0.0.1]. There is no password and no encryption: whoever "
     "reaches it sees the run",
     CAU_FLAG_TEXT, CAU_FLAG_AT(serve_options, address)},
    {"--host", "NAME", "a name by which browsers may ask, besides localhost and the address",
     CAU_FLAG_TEXT, CAU_FLAG_AT(serve_options, host)},
};

static const struct cau_flags flags = {.command = "serve",
                                       .list = flag_list,
                                       .count = sizeof flag_list / sizeof flag_list[0],
                                       .word = take_dir};

static void help(void)
{
    puts("usage: caucus serve [DIR] [OPTION]...\n\n"
         "Shows a run in a browser: what each node does, the votes, why the run waits and when it\n"
         "should end. Without DIR the page follows the newest run of this host. Prints the page's\n"
         "address and serves it until Ctrl-C. Nothing can be changed through it. DIR may be\n"
         "that of a running `caucus simulate --speed N --out DIR`; it has five seconds to "
         "appear.\n");
    cau_flags_help(stdout, &flags);
    puts("\nExit code: 0; 64 wrong use; 65 DIR cannot be read; 69 the address or port is not\n"
         "available; 70 Caucus was built without libmicrohttpd.");
}

int serve_command(char **words)
{
    struct serve_options options = {.address = "127.0.0.1", .port = 8642};
    int code = cau_flags_read(&flags, &options, words);
    if (code == CAU_FLAGS_HELP) {
        help();
        return 0;
    }
    if (code != 0) {
        return code;
    }
#if CAUCUS_WITH_HTTPD
    return serve_http(&options);
#else
    cau_say("serve", "Caucus was built without libmicrohttpd; install it and build again");
    return CAU_EXIT_INTERNAL;
#endif
}
