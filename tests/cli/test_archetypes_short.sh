#!/bin/sh
# A sample of archetypes.sh.
ARCHETYPES=07 exec tests/cli/archetypes.sh
