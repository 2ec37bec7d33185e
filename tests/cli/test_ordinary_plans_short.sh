#!/bin/sh
# A sample of ordinary_plans.sh. It has a pair of copies that move through spare nodes (17), and three copies, of which
# one catches up on a spare node when another node fails (30).
NUMBERS='17 30' exec tests/cli/ordinary_plans.sh
