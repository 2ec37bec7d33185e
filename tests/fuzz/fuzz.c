/* See fuzz.h. */
#include "tests/fuzz/fuzz.h"

#include <signal.h>
#include <stdio.h>

char *fuzz_exact_copy(const char *data, size_t size)
{
    char *copy = malloc(size > 0 ? size : 1);
    assert(copy != NULL);
    return memcpy(copy, data, size);
}

void fuzz_assert_equal(const char *first, const char *second)
{
    if (strcmp(first, second) != 0) {
        fprintf(stderr, "these should be equal:\n%s\n%s\n", first, second);
        abort();
    }
}

void fuzz_assert_accepted(bool accepted, const char *written, const char *error)
{
    if (!accepted) {
        fprintf(stderr, "%s\ncannot be read back: %s\n", written, error);
        abort();
    }
}

void fuzz_forbidden_call(void)
{
    fputs("a fuzz target must not start a process or open a socket\n", stderr);
    abort();
}

/* run.sh limits CPU time. SIGUSR1 makes libFuzzer print its figures and exit with 0. */
static void on_cpu_limit(int signal_number)
{
    (void)signal_number;
    raise(SIGUSR1);
}

__attribute__((constructor)) static void handle_cpu_limit(void)
{
    signal(SIGXCPU, on_cpu_limit);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    CAU_OWNED char *text = xcalloc(size + 1, 1);
    memcpy(text, data, size);
    fuzz_one(text, size);
    return 0;
}
