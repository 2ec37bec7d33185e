#!/bin/sh
# A sample of like_mount.py, with a blank device, a misspelled option, wrong types and a source that is no path.
exec tests/cli/like_mount.py 0..8
