#!/bin/sh
# Which helper a node gets, and how addresses reach ssh. An ssh of the test's own runs the node's commands
# here, in a folder of its own. tests/real/access.sh uses a real sshd and sudo.
. tests/golden/rig.sh
built=$(dirname "$CAUCUS")
[ -x "$built/caucus-run" ] || {
    echo "caucus-run is not built here"
    exit 77
}
mkdir "$tmp/here" "$tmp/here/bin" "$tmp/here/node" "$tmp/here/helpers"
cd "$tmp/here"
cp "$CAUCUS" "$built/caucus-run" "$built/caucus-node" bin/
cat >bin/ssh <<'END'
#!/bin/sh
echo "$*" >>called
for command; do :; done
exec sh -c "$(echo "$command" | sed 's|/var/lib/caucus/bin|helpers|g')"
END
printf '#!/bin/sh\ncat machine\n' >bin/uname
chmod 755 bin/ssh bin/uname
export PATH="$PWD/bin:$PATH" CAUCUS_NODE_ROOT="$PWD/node"

status() { # CLUSTER CODE
    rm -f called
    code=0
    bin/caucus status "$1" --backend local >out 2>err </dev/null || code=$?
    want "$1 on $(cat machine): exit code must be $2, is $code: $(cat err)" [ "$code" -eq "$2" ]
}

echo m68k >machine
status n1 69
want "no helper: must say how to get one" grep -q -e '-DCAUCUS_HELPERS=m68k' err
echo '../bin' >machine
status n1 69
expect_wording err 'uname -m'
want "nothing may have been copied" [ -z "$(ls -A helpers)" ]

echo m68k >machine
{ cat bin/caucus-node && echo different; } >bin/caucus-node.m68k
status n1 0
want "the node must get the helper of its architecture" cmp bin/caucus-node.m68k helpers/*
status n1 0
want "it must be copied only once" [ "$(grep -c 'cat >' called)" -eq 0 ]

address() { # ADDRESS CODE
    echo "{\"caucus_cluster\": 1, \"contacts\": [\"$1\"], \"ssh\": [\"-p\", \"9\"]}" >c.json
    chmod 600 c.json
    status c.json "$2"
}
echo vax >machine
while read -r written words; do
    address "$written" 69
    want "$written: ssh must get $words" grep -q -e "^$words exec " called
done <<'END'
n1:2222 -p 2222 .* -- n1
admin@[2001:db8::1]:2222 -p 2222 .* -- admin@2001:db8::1
[2001:db8::1] -o .* -- 2001:db8::1
admin@2001:db8::1 -o .* -- admin@2001:db8::1
ssh://admin@n1:2222 -o .* -- ssh://admin@n1:2222
END
for written in n1:0 n1:ssh :22 '[]' '[-x]'; do
    address "$written" 65
done

finish "$checks checks"
