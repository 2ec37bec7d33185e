#!/bin/sh
# Fifty generated studies, each of whose commands must reproduce the harm that it names.
exec tests/cli/example_runs.py 1 50
