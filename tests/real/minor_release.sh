#!/bin/sh
# A minor release on a paper cluster: 16 nodes with 1,000 updates each. Takes minutes.
LARGE_NODES=16 LARGE_UPDATES=1000 LARGE_DESCRIPTION=60 exec sh tests/cli/paper/test_large_run.sh
