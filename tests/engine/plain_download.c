/* plain_download [--cfg=...] PLATFORM BYTES SOURCE TARGET...
 *
 * A plain SimGrid program, without any code of Caucus. It sends BYTES from SOURCE to all targets at
 * once, and prints each target with the seconds that its transfer took. */
#include <simgrid/actor.h>
#include <simgrid/engine.h>
#include <simgrid/host.h>

#include <stdio.h>
#include <stdlib.h>

static void download(int argc, char **argv)
{
    (void)argc;
    sg_host_sendto(sg_host_by_name(argv[1]), sg_host_self(), strtod(argv[0], NULL));
    printf("%s %.6f\n", sg_host_self_get_name(), simgrid_get_clock());
}

int main(int argc, char **argv)
{
    simgrid_init(&argc, argv);
    if (argc < 5) {
        fputs("usage: plain_download [--cfg=...] PLATFORM BYTES SOURCE TARGET...\n", stderr);
        return 2;
    }
    simgrid_load_platform(argv[1]);
    for (int i = 4; i < argc; i++) {
        sg_actor_create("download", sg_host_by_name(argv[i]), download, 2, argv + 2);
    }
    simgrid_run();
    return 0;
}
