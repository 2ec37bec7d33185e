#!/bin/sh
# A sample of bad_updates.sh.
exec tests/tune/bad_updates.sh 5 5
