#include "core/util/plain.h"

#include "core/util/file.h"
#include "core/util/owned.h"
#include "core/util/utf8.h"

#include <errno.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <unistd.h>

#define BUFFER ((size_t)1 << 16)

char *cau_plain_line(char *text)
{
    for (char *c = text; c != NULL && *c != '\0'; c++) {
        *c = *c == '\n' || *c == '\r' || *c == '\t' ? ' ' : *c;
    }
    return text;
}

/* Is it none that a terminal obeys? */
static bool is_plain(uint32_t code)
{
    return (code >= 0x20 && code < 0x7f) || code >= 0xa0 || code == '\n' || code == '\t';
}

/* Adds the text as it is to be printed; returns how much of it was taken: a sequence that is not
 * whole is left. */
static size_t add(struct cau_text *ret, const char *data, size_t size)
{
    size_t from = 0, i = 0;
    while (i < size) {
        uint32_t code = 0;
        int length = cau_utf8_take(data + i, size - i, &code);
        if (length < 0) {
            break;
        }
        if (length == 0) { /* a single byte: 8-bit terminals take some for control characters */
            length = 1;
            code = (unsigned char)data[i];
        }
        if (!is_plain(code)) {
            cau_text_add(ret, data + from, i - from);
            cau_text_printf(ret, "\\u%04x", code);
            from = i + (size_t)length;
        }
        i += (size_t)length;
    }
    cau_text_add(ret, data + from, i - from);
    return i;
}

void cau_plain_add(struct cau_text *ret, const char *data, size_t size)
{
    size_t done = add(ret, data, size);
    while (done < size) { /* a sequence that ends too soon is single bytes */
        unsigned char c = (unsigned char)data[done];
        if (c < 0xa0) {
            cau_text_printf(ret, "\\u%04x", c);
        } else {
            cau_text_add(ret, data + done, 1);
        }
        done++;
    }
}

/* ---- the stream ----------------------------------------------------------------------------- */

struct plain {
    int fd;
    char held[4]; /* the beginning of a sequence whose rest has not come */
    size_t held_size;
};

static ssize_t print(void *cookie, const char *data, size_t size)
{
    struct plain *plain = cookie;
    CAU_TEXT(in);
    CAU_TEXT(out);
    if (plain->held_size > 0) {
        cau_text_add(&in, plain->held, plain->held_size);
        cau_text_add(&in, data, size);
    }
    const char *from = plain->held_size > 0 ? in.data : data;
    size_t all = size + plain->held_size, done = add(&out, from, all);
    int rc = cau_write_all(plain->fd, out.data, out.size);
    plain->held_size = rc == 0 ? all - done : 0;
    memcpy(plain->held, from + done, plain->held_size);
    errno = rc < 0 ? -rc : errno;
    return rc < 0 ? 0 : (ssize_t)size;
}

void cau_plain_stream(FILE **stream)
{
    static const cookie_io_functions_t functions = {.write = print};
    static struct plain both[2]; /* they live as long as the program */
    bool error = *stream == stderr;
    struct plain *plain = &both[error];
    FILE *fresh = fopencookie(plain, "w", functions);
    if (fresh == NULL) {
        return;
    }
    *plain = (struct plain){.fd = error ? STDERR_FILENO : STDOUT_FILENO};
    /* as the stream was that it stands for */
    int mode = error ? _IONBF : isatty(plain->fd) ? _IOLBF : _IOFBF;
    setvbuf(fresh, NULL, mode, mode == _IONBF ? 0 : BUFFER);
    fflush(*stream);
    *stream = fresh;
}
