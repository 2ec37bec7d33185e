/* What the fuzz targets share. Each target defines fuzz_one(); see ../README.md. */
#ifndef TESTS_FUZZ_H
#define TESTS_FUZZ_H

#include "core/util/owned.h"

#include <assert.h>
#include <stddef.h>
#include <stdint.h>

/* Parses one input, and aborts if a property does not hold. A NUL follows the `size` bytes. */
void fuzz_one(const char *text, size_t size);

/* A copy in a block of exactly that size, so that the sanitizer sees a read past its end. */
char *fuzz_exact_copy(const char *data, size_t size);

/* Aborts with both texts unless they are equal. */
void fuzz_assert_equal(const char *first, const char *second);

/* Aborts with the message of a reader that has refused what our own writer wrote. */
void fuzz_assert_accepted(bool accepted, const char *written, const char *error);

/* The linker puts this in place of the calls that start a process or open a socket. */
void fuzz_forbidden_call(void);

/* libFuzzer's entry point. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

#endif
