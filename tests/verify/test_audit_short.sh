#!/bin/sh
# A sample of audit.c, with both verdicts for quorum.
exec "$CAUCUS_BUILD/tests/audit" 5 2 200
