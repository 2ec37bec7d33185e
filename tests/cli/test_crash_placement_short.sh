#!/bin/sh
# A sample of crash_placement.py. It has a group that finds room only in part (18), a service that cannot follow its
# primary (31), one that runs without it (32), and anti-colocations whose outcome depends on earlier moves (92).
exec tests/cli/crash_placement.py 18 31 32 92
