#!/usr/bin/python3
"""consumer.py ADDRESS SLOT - reads a logical slot and answers the server, but confirms only the first change.

After SIGUSR1 it confirms what it had received 40 seconds earlier, so it keeps up but would hold up a shutdown.
The login comes from libpq's environment.
"""
import collections
import select
import signal
import sys
import time

import psycopg2
import psycopg2.extras

DELAY = 40
confirms = []
signal.signal(signal.SIGUSR1, lambda *_: confirms.append(True))

connection = psycopg2.connect(host=sys.argv[1], connection_factory=psycopg2.extras.LogicalReplicationConnection)
cursor = connection.cursor()
cursor.start_replication(slot_name=sys.argv[2], decode=True, status_interval=1)
received = collections.deque()
is_first = True
while True:
    message = cursor.read_message()
    if message is None:
        select.select([cursor], [], [], 1)
    elif is_first:
        cursor.send_feedback(flush_lsn=message.data_start, force=True)
        is_first = False
    received.append((time.monotonic(), cursor.wal_end))
    while confirms and received[0][0] < time.monotonic() - DELAY:
        cursor.send_feedback(flush_lsn=received.popleft()[1])
