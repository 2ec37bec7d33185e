/* The main program of a fuzz target without libFuzzer: passes each file to the target once. */
#include "core/util/file.h"
#include "tests/fuzz/fuzz.h"

#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "usage: %s FILE...\n", argv[0]);
        return 64;
    }
    for (int i = 1; i < argc; i++) {
        size_t size;
        int fd = open(argv[i], O_RDONLY | O_CLOEXEC);
        CAU_OWNED char *data = fd < 0 ? NULL : cau_read_all(fd, INT32_MAX, &size);
        if (data == NULL) {
            err(1, "%s", argv[i]);
        }
        close(fd);
        fprintf(stderr, "%s\n", argv[i]);
        LLVMFuzzerTestOneInput((const uint8_t *)data, size);
    }
    return 0;
}
