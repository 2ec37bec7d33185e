#!/bin/sh
# A sample of crash_placement.py. It has a group that finds room only in part (18), a service that cannot follow its
# primary (31), one that runs without it (32), a primary that moves to a spare node (36), anti-colocations whose
# outcome depends on where the services ran before (92), and a drain that ties a service to a missing primary (2173).
exec tests/cli/crash_placement.py 18 31 32 36 92 2173
