#!/bin/sh
# large_cib.sh - `status` and `run` on a paper cluster of 16 nodes and 2,000 resources, each probed on each node.
#
# On a file, each call of cibadmin would parse 19 MB, under one lock for all nodes. A real node has a daemon of its own,
# with the CIB in memory. So here only a query of the whole CIB pays for the history, and blocks only that node's calls.
cd "$(dirname "$0")/../.." || exit 1
. tests/cli/paper.sh
count=${RESOURCES:-2000}
cluster 16 ""
history="python3 $PWD/tests/real/large_cib.py $paper"
rm "$paper/bin/cibadmin"
cat >"$paper/bin/cibadmin" <<END
#!/bin/sh
paper=$paper history='$history'
END
cat >>"$paper/bin/cibadmin" <<'END'
set -eu
node=$(uname -n)
export CIB_file=$paper/cib
exec 8>"$paper/$node.daemon" 9>"$paper/lock"
flock 8
flock 9
if [ "$*" = "--query --local" ]; then
    echo "$node" >>"$paper/readers"
    CIB_file=$paper/$node.whole
    $history print >"$CIB_file"
    flock -u 9
fi
"$paper/real/cibadmin" "$@"
case $* in *--query* | */configuration/crm_config*) ;; *) $history converge ;; esac
END
chmod +x "$paper/bin/cibadmin"
$history init "$count"
$history converge
echo "the CIB has $(cibadmin --query --local | wc -c) bytes"
: >"$paper/readers"

ends 0 status root@n1
want "status must show the last node: $(cat "$tmp/out")" grep -q n16 "$tmp/out"
start --nodes n16
exits 0
updated n16
want "n16 must have been drained" [ "$(grep standby@n16 "$paper/history" | grep -vc ' vm[0-9]*@n16 ')" -gt 0 ]
want "each role must be back" [ "$(placement)" = "$(head -n 1 "$paper/history")" ]
echo "reads of the whole CIB: $(sort "$paper/readers" | uniq -c | xargs)"
want "only the observers and the drained node may read the whole CIB" [ "$(sort -u "$paper/readers" | wc -l)" -le 4 ]

finish "16 nodes and $count resources"
