#!/bin/sh
# The short form of the judge of advice: a small cluster for each of its four comparisons. All have updates that crash
# their nodes later, some of them after the run has ended.
exec tests/verify/advice/judge.py --seeds 2 --runs 4000 1000 1001 1002 1011
