/* SHA-256 (FIPS 180-4). */
#ifndef CAU_SHA256_H
#define CAU_SHA256_H

#include <stddef.h>

#define SHA256_HEX_SIZE 65

/* Writes the digest as sha256sum prints it, and returns `buf`. */
char *sha256_hex(const void *data, size_t size, char buf[SHA256_HEX_SIZE]);

#endif
