#include "core/util/utf8.h"

size_t cau_utf8_put(char *to, uint32_t code)
{
    if (code < 0x80) {
        to[0] = (char)code;
        return 1;
    }
    size_t size = code < 0x800 ? 2 : code < 0x10000 ? 3 : 4;
    for (size_t i = size - 1; i > 0; i--, code >>= 6) {
        to[i] = (char)(0x80 | (code & 0x3f));
    }
    to[0] = (char)((0xf00u >> size & 0xff) | code);
    return size;
}

int cau_utf8_take(const char *at, size_t size, uint32_t *ret_code)
{
    static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
    const unsigned char *u = (const unsigned char *)at;
    int length = *u < 0x80 ? 1 : *u < 0xc2 ? 0 : *u < 0xe0 ? 2 : *u < 0xf0 ? 3 : *u < 0xf5 ? 4 : 0;
    uint32_t code = length < 2 ? *u : *u & (0xffu >> (length + 1));
    for (int i = 1; i < length; i++) {
        if ((size_t)i == size) {
            return -1;
        }
        if ((u[i] & 0xc0) != 0x80) {
            return 0;
        }
        code = code << 6 | (u[i] & 0x3fu);
    }
    *ret_code = code;
    return length < 2 || (code >= least[length] && code <= 0x10ffff) ? length : 0;
}
