#!/bin/sh
# The programs of Caucus that a command has started end with that command.
. tests/cli/paper.sh
mkdir "$tmp/bin" "$tmp/slow"
cp "$CAUCUS" "$CAUCUS-run" "$CAUCUS-node" "$CAUCUS-sim" "$tmp/bin/"

is_running() { [ -e "/proc/$1" ] && ! grep -qs '^State:.*Z' "/proc/$1/status"; }

# ends_with_parent ARGUMENT...: the process that writes its id to $tmp/child must end once the command is killed.
ends_with_parent() {
    rm -f "$tmp/child"
    PATH=$tmp/slow:$PATH "$tmp/bin/caucus" "$@" >"$tmp/log" 2>&1 &
    coordinator=$!
    await test -s "$tmp/child"
    kill -KILL "$coordinator"
    wait "$coordinator" || :
    read -r child <"$tmp/child"
    for _ in $(seq 100); do
        is_running "$child" || break
        sleep 0.1
    done
    ! is_running "$child" || fail "$1 has left a process: $(tr '\0' ' ' <"/proc/$child/cmdline")"
}

cluster 2 "$(clone web)"
printf '#!/bin/sh\necho $PPID >%s/child\nexec sleep 60\n' "$tmp" >"$tmp/slow/crm_simulate"
chmod 755 "$tmp/slow/crm_simulate"
ends_with_parent plan "$paper/cib" --jobs 1
ends_with_parent forecast root@n1 --jobs 1

echo "the simulator, which a run asks for its forecast"
rm "$tmp/slow/crm_simulate"
mv "$tmp/bin/caucus-sim" "$tmp/bin/real-sim"
mkfifo "$tmp/endless"
printf '#!/bin/bash\necho $$ >%s/child\nexec -a forecast %s/bin/real-sim - 0<>%s/endless\n' "$tmp" "$tmp" "$tmp" \
    >"$tmp/bin/caucus-sim"
chmod 755 "$tmp/bin/caucus-sim"
ends_with_parent run root@n1 --what-if --cau-plugin-name exec --cau-plugin-arguments "Id=update;Command=$paper/bin/update"

finish "no child outlives its command"
