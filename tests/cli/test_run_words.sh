#!/bin/sh
# Whose words reach what: a file that happens to be called like a host, a node that sends control
# characters, a profile that others can read. An ssh of the test's own stands for the network.
. tests/lib/checks.sh
run=$(dirname "$CAUCUS")/caucus-run
[ -x "$run" ] || {
    echo "caucus-run is not built here"
    exit 77
}
mkdir "$tmp/here" "$tmp/here/bin"
cd "$tmp/here"
unset CAUCUS_TESTBED
cat >bin/ssh <<END
#!/bin/sh
printf '%s\n' "\$@" >>"$tmp/here/called"
printf 'Gr\303\274\303\237e \033[31mred\033[m \302\2332J \2332J\n' >&2
exit 255
END
chmod 755 bin/ssh
PATH=$tmp/here/bin:$PATH
export PATH

status() { # CLUSTER [WORD...]
    rm -f called
    code=0
    "$CAUCUS" status "$@" >out 2>err </dev/null || code=$?
}

echo '{"caucus_cluster": 1, "contacts": ["elsewhere"]}' >node3
status node3
want "status node3: exit code must be 69, is $code" [ "$code" -eq 69 ]
want "node3 must be the host" grep -qx node3 called
want "node3 must not be the file" sh -c '! grep -qx elsewhere called'
expect_wording err 'note: .*[.]/node3'
status ./node3
want "./node3 must be the file" grep -qx elsewhere called
for option in -a -x -k ClearAllForwardings=yes; do
    want "ssh must be called with $option" grep -qx -e "$option" called
done
printf '[web]\nnode1\n' >hosts.ini
status ./hosts.ini
want "an inventory: exit code must be 65, is $code" [ "$code" -eq 65 ]
expect_wording err 'hosts.ini: .*root@node1'
chmod 666 node3
status ./node3
want "a file that others may write: exit code must be 65, is $code" [ "$code" -eq 65 ]
want "a file that others may write: ssh must not be called" [ ! -e called ]
expect_wording err '`chmod go-w .*/node3`'

status node4
want "control characters must be shown, not sent: $(cat -v err)" \
    grep -q 'Grüße \\u001b\[31mred\\u001b\[m \\u009b2J \\u009b2J$' err

echo '{"cau_plugin_name": ["card"], "cau_plugin_arguments": [{"Token": "hush"}]}' >secret.json
for mode in 644 600; do
    chmod $mode secret.json
    "$CAUCUS" scan node4 --profile secret.json >out 2>err </dev/null || true
    want "a profile of mode $mode" test "$(grep -c secret.json err)" -eq $((mode == 644))
    [ $mode = 600 ] || expect_wording err secret.json
    want "a secret must be in no command line" sh -c '! grep -q hush called'
done
finish "words of files and nodes"
