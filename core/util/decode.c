#include "core/util/decode.h"

#include "core/util/alloc.h"
#include "core/util/utf8.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>

enum encoding { UTF_8, UTF_16_LE, UTF_16_BE };

/* By its mark; without one by the first character, which is ASCII in every format read here. */
static enum encoding encoding_of(const unsigned char *text, size_t size)
{
    if (size < 2) {
        return UTF_8;
    }
    if ((text[0] == 0xff && text[1] == 0xfe) || (text[0] != 0 && text[1] == 0)) {
        return UTF_16_LE;
    }
    return (text[0] == 0xfe && text[1] == 0xff) || (text[0] == 0 && text[1] != 0) ? UTF_16_BE
                                                                                  : UTF_8;
}

static uint32_t unit(const unsigned char *at, enum encoding encoding)
{
    return encoding == UTF_16_LE ? at[0] | (uint32_t)at[1] << 8 : at[1] | (uint32_t)at[0] << 8;
}

/* `to` has room for three bytes a unit. */
static char *put_utf16(char *to, const unsigned char *text, size_t size, enum encoding encoding)
{
    for (size_t i = 0; i + 1 < size; i += 2) {
        uint32_t c = unit(text + i, encoding);
        uint32_t low = i + 3 < size ? unit(text + i + 2, encoding) : 0;

        if (c >= 0xd800 && c < 0xdc00 && low >= 0xdc00 && low < 0xe000) {
            c = 0x10000 + ((c - 0xd800) << 10) + (low - 0xdc00);
            i += 2;
        }
        to += cau_utf8_put(to, c); /* half a pair becomes what UTF-8 does not allow */
    }
    if (size % 2 != 0) {
        *to++ = '\xff';
    }
    return to;
}

char *cau_decode(const char *text, size_t size, size_t *ret_size)
{
    static const char mark[] = "\xef\xbb\xbf";
    enum encoding encoding = encoding_of((const unsigned char *)text, size);
    char *ret = xmalloc(encoding == UTF_8 ? size + 1 : size / 2 * 3 + 2), *end = ret;

    if (!ret) {
        return NULL;
    }
    if (encoding == UTF_8) {
        memcpy(ret, text, size);
        end += size;
    } else {
        end = put_utf16(ret, (const unsigned char *)text, size, encoding);
    }
    if (end - ret >= 3 && memcmp(ret, mark, 3) == 0) {
        end -= 3;
        memmove(ret, ret + 3, (size_t)(end - ret));
    }
    *end = '\0';
    *ret_size = (size_t)(end - ret);
    return ret;
}
