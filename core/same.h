/* Are two small structs the same, byte for byte? Where that is asked millions of times, a call of
 * memcmp costs more than the answer. */
#ifndef CAU_SAME_H
#define CAU_SAME_H

#include <stdbool.h>
#include <stdint.h>
#include <string.h>

/* `size` is at least 8. */
static inline bool cau_same(const void *a, const void *b, size_t size)
{
    uint64_t differ = 0, x, y;
    for (size_t i = 0; i < size; i += 8) {
        size_t at = i + 8 <= size ? i : size - 8;
        memcpy(&x, (const char *)a + at, 8);
        memcpy(&y, (const char *)b + at, 8);
        differ |= x ^ y;
    }
    return differ == 0;
}

#endif
