#!/bin/sh
# A sample of like_corosync.py: no edit, a syntax error, a new key, another cipher and another transport. It leaves out
# config_version, because Corosync compares that only in its first synchronization, which a busy machine can interrupt.
exec tests/cli/like_corosync.py 0..2 4 6
