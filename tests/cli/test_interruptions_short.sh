#!/bin/sh
# A sample of interruptions.sh.
CAUCUS_SEEDS='1 8 17' exec tests/cli/interruptions.sh
