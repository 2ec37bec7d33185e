#!/usr/bin/python3
"""reader.py ADDRESS - reads the table `writes` five times a second, each time over a new connection.

Every ninth read lasts four seconds. Each read has its own thread, so a slow one delays no other. Prints "TIME ID ADDRESS" for
a read that succeeds, with the time at which it began, the highest id that it saw and the server's address. Prints
"TIME failed MESSAGE" for any other. The login comes from libpq's environment. On SIGTERM, or after an hour, it lets the
running reads end and exits.
"""
import contextlib
import os
import signal
import sys
import threading
import time

import psycopg2

INTERVAL = 0.2
SLOW_EVERY = 9  # odd, so that a round robin gives slow reads to both replicas
SLOW_SECONDS = 4


def read(address, seconds):
    began = time.time()
    try:
        with contextlib.closing(psycopg2.connect(host=address, connect_timeout=30)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute("select coalesce(max(id), 0), inet_server_addr(), pg_sleep(%s) from writes", (seconds,))
            highest, server, _ = cursor.fetchone()
        result = f"{highest} {server}"
    except psycopg2.Error as error:
        result = f"failed (a query of {seconds} s) {' '.join(str(error).split())}"
    os.write(1, f"{began:.3f} {result}\n".encode())


signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM})
for number in range(int(3600 / INTERVAL)):
    threading.Thread(target=read, args=(sys.argv[1], SLOW_SECONDS if number % SLOW_EVERY == 0 else 0)).start()
    if signal.sigtimedwait({signal.SIGTERM}, INTERVAL):
        break
