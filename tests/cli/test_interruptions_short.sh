#!/bin/sh
# A sample of interruptions.sh.
CAUCUS_SEEDS='4 7' exec tests/cli/interruptions.sh
