#!/bin/sh
# A sample of reach_verdicts.sh.
ARCHETYPES=04 SIZES=8 exec tests/cli/reach_verdicts.sh
