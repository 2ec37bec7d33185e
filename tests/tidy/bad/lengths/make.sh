# shellcheck shell=sh
# A file that is one line too long, and one that is just not.
mkdir tests
for lines in 1000 1001; do
    awk -v lines=$lines 'BEGIN { for (i = 1; i <= lines; i++) print "/* line " i " */" }' >tests/$lines.c
done
