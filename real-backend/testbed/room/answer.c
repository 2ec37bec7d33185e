/* Answers to those who gave the supervisor an order. */
#include "core/util/owned.h"
#include "real-backend/testbed/base/spawn.h"
#include "real-backend/testbed/room/room.h"
#include "real-backend/testbed/up.h"

#include <stdarg.h>
#include <stdio.h>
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
    CAU_OWNED char *sentence = NULL;
    if (vasprintf(&sentence, format, args) < 0) {
        sentence = NULL;
    }
    va_end(args);
    cau_text_printf(&line, "%s\n", sentence == NULL ? "no out of memory" : sentence);
    /* Who asked may have gone meanwhile. */
    (void)!send(client->file, line.data, line.size, MSG_NOSIGNAL);
    tb_let_go(client);
}

void tb_answer_file(struct tb_client *client, int file)
{
    tb_pass_file(client->file, file, "ok\n", MSG_NOSIGNAL);
    tb_let_go(client);
}
