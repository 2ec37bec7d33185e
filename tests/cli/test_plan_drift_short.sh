#!/bin/sh
# The first case of plan_drift.sh.
FIRST_CASE_ONLY=1 exec tests/cli/plan_drift.sh
