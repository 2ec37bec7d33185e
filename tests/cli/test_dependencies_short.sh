#!/bin/sh
# A sample of dependencies.py. It has chains that a failed start tore apart (1), clones whose dependents stayed up (2, 4),
# a placement that is guessed (5), and a run that waits for several services at once (1016).
exec tests/cli/dependencies.py 1 2 4 5 1016
