#!/bin/sh
# The smallest size of crowded.sh.
exec tests/real/crowded.sh 7
