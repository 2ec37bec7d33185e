/* Answers to those who gave the supervisor an order. */
#include "core/util/owned.h"
#include "real-backend/testbed/room/room.h"
#include "real-backend/testbed/up.h"

#include <stdarg.h>
#include <sys/socket.h>
#include <unistd.h>

void tb_let_go(struct tb_client *client)
{
    close(client->file);
    if (client->waits == TB_WAITS_CONNECT && client->socket >= 0) {
        close(client->socket);
    }
    *client = (struct tb_client){.file = -1};
}

void tb_answer(struct tb_client *client, const char *format, ...)
{
    CAU_TEXT(line);
    va_list args;
    va_start(args, format);
    cau_text_vprintf(&line, format, args);
    va_end(args);
    cau_text_say(&line, "\n");
    /* Who asked may have gone meanwhile. */
    (void)!send(client->file, line.data, line.size, MSG_NOSIGNAL);
    tb_let_go(client);
}

void tb_answer_file(struct tb_client *client, int file)
{
    tb_pass_file(client->file, file, "ok\n", MSG_NOSIGNAL);
    tb_let_go(client);
}
