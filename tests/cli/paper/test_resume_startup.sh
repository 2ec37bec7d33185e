#!/bin/sh
# A node whose attempt has failed gets no roles while systemd is still starting its systemd units, but not for ever.
. tests/cli/paper.sh
rm "$paper/bin/systemctl"
cat >"$paper/bin/systemctl" <<END
#!/bin/sh
[ "\$1" = is-system-running ] || exit 0
if [ -e $paper/\$(uname -n)/starting ]; then echo starting; echo >>$paper/asked; else echo running; fi
END
chmod +x "$paper/bin/systemctl"

fail_while_starting() { # OPTION...
    cluster 3 "$(primitive a)" "$(location a n1 10)"
    : >"$paper/asked"
    echo "touch $paper/n1/starting; until [ \$(wc -l <$paper/asked) -ge 3 ]; do sleep 0.1; done; false" >"$paper/installer"
    start --nodes n1 --max-retries-per-node 0 "$@"
}

fail_while_starting
await logged 'n1.* systemd .* [0-9][0-9]* min'
is_placed standby@n1
rm "$paper/n1/starting"
exits 1

fail_while_starting --resume-limit 10s
exits 1

finish "a resume waits for start-up units"
