#!/bin/sh
# A drain waits for a current answer of each probe, however slow it is [SPEC 9.10].
. tests/cli/paper.sh

# probe NODE FILE: while $paper/block exists, it hangs; then it exits with the code in $paper/code
probe() {
    install -D /dev/stdin "$paper/$1/etc/caucus/$2" <<END
#!/bin/sh
while [ -e $paper/block ]; do sleep 0.1; done
echo "position 7 of 9"
exit \$(cat $paper/code)
END
}

for file in replica-probes/db storage-probe; do
    echo "$file becomes slow while the replica is updated"
    cluster 2 "$(clone db Stateful promotable=true)" ''
    score db n1 100
    score db n2 10
    echo 0 >"$paper/code"
    probe n1 $file
    probe n2 $file
    echo "[ -e $paper/once ] || touch $paper/once $paper/block" >"$paper/installer"
    rm -f "$paper/once"
    start
    await test -e "$paper/block"
    # Notes are rate-limited, so the first of these may never be printed.
    await logged 'probe has not answered yet\|did not end within'
    echo 1 >"$paper/code"
    rm "$paper/block"
    await logged 'position 7 of 9'
    never standby@n1
    echo 0 >"$paper/code"
    exits 0
    updated 'n2 n1'
done

echo "a probe that is always too slow for a look does not prevent the update"
cluster 2 "$(clone db Stateful promotable=true)" ''
score db n1 100
score db n2 10
for file in n1/etc/caucus/replica-probes/db n2/etc/caucus/replica-probes/db n2/etc/caucus/storage-probe; do
    printf '#!/bin/sh\nsleep 5\n' | install -D /dev/stdin "$paper/$file"
done
start --nodes n1
exits 0
updated n1

finish "late answers are waited for"
