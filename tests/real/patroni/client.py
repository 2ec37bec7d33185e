#!/usr/bin/python3
"""client.py ADDRESS... - inserts five rows a second into the table `writes`, on whichever node is the primary.

Prints "ID TIME" for each acknowledged write. Each node has its own connection and thread, so a node that does not answer
does not delay the writes to a new primary. The login comes from libpq's environment. Ends after an hour at the latest.
"""
import itertools
import os
import sys
import threading
import time

import psycopg2

INTERVAL = 0.2
ids = itertools.count(1)


def write_while_connected(address):
    connection = psycopg2.connect(host=address, connect_timeout=2, tcp_user_timeout=3000, keepalives_idle=2,
                                  keepalives_interval=1)
    try:
        connection.autocommit = True
        cursor = connection.cursor()
        while True:
            cursor.execute("select pg_is_in_recovery()")
            if not cursor.fetchone()[0]:
                number = next(ids)
                cursor.execute("insert into writes values (%s)", (number,))
                os.write(1, f"{number} {time.time():.3f}\n".encode())
            time.sleep(INTERVAL - time.monotonic() % INTERVAL)
    finally:
        connection.close()


def write(address):
    while True:
        try:
            write_while_connected(address)
        except psycopg2.Error:
            time.sleep(INTERVAL)


for argument in sys.argv[1:]:
    threading.Thread(target=write, args=(argument,), daemon=True).start()
time.sleep(3600)
