#!/bin/sh
# A sample of scenarios.sh.
exec tests/verify/scenarios.sh 200 scenarios/cases/node-last-seen-down.json scenarios/cases/rollback-of-a-fix-is-refused.json
