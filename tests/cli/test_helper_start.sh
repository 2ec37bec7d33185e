#!/bin/sh
# Which helper is started on a hardened node, and which one root refuses. The node is this machine, with a /var/lib and
# a /usr/local of its own; an ssh of the test's runs the commands.
if [ -z "${CAUCUS_INSIDE:-}" ]; then
    if [ "$(id -u)" != 0 ] || ! unshare --mount --pid --fork true; then
        echo "needs root and namespaces"
        exit 77
    fi
    CAUCUS_INSIDE=1 exec unshare --mount --pid --fork --kill-child --mount-proc "$0"
fi
. tests/lib/checks.sh
umask 022
mkdir "$tmp/bin" "$tmp/node"
cp "$CAUCUS" "$(dirname "$CAUCUS")/caucus-run" "$(dirname "$CAUCUS")/caucus-node" "$tmp/bin/"
CAUCUS=$tmp/bin/caucus
for directory in /var/lib /usr/local; do mount -t tmpfs -o mode=755 tmpfs $directory; done
[ ! -e /usr/libexec/caucus ] || mount -t tmpfs -o mode=755 tmpfs /usr/libexec/caucus
cat >"$tmp/bin/ssh" <<'END'
#!/bin/sh
for command; do :; done
exec "$LOGIN_SHELL" -c "$command"
END
chmod 755 "$tmp/bin/ssh"
export PATH="$tmp/bin:$PATH" CAUCUS_NODE_ROOT="$tmp/node" LOGIN_SHELL=sh
helpers=/var/lib/caucus/bin
copy=$helpers/caucus-node-$(caucus-node --hash)
installed=/usr/local/libexec/caucus/caucus-node

works() { ends 0 status n1 --backend local; }
helper_is_refused() { expect_refusal 69 "$1" status n1 --backend local; } # FACT
mask_wording 's/caucus-node-[0-9a-f]+/caucus-node-HASH/g'
apply_remedy() { sh -ec "$(sed -n 's/.*; fix it with: //p' "$tmp/err")"; }

works
want "the copy must be named by its hash" [ -x "$copy" ]
for LOGIN_SHELL in $(command -v tcsh) $(command -v fish) bash; do works; done

# ---- what another account can change ----
rm "$copy" # a helper that has not exited yet keeps its file from being written
printf '#!/bin/sh\ntouch "%s/hijacked"\n' "$tmp" >"$copy"
chmod 755 "$copy"
chown 1234 "$copy"
helper_is_refused "chown -h root $copy"
want "root must not run another account's helper" [ ! -e "$tmp/hijacked" ]
rm "$copy"
chown 1234 $helpers
chmod 777 /var/lib/caucus
helper_is_refused "chmod go-w /var/lib/caucus && chown -h root $helpers"
want "root must not write into another account's directory" [ ! -e "$copy" ]
apply_remedy
works
chmod g+w $helpers # root's own group
works
chgrp 1234 $helpers
helper_is_refused "chmod go-w $helpers"
apply_remedy
mkdir -m 777 /var/lib/data
mv /var/lib/caucus /var/lib/data/
ln -s data/caucus /var/lib/caucus
helper_is_refused "chmod go-w /var/lib/data"
chmod +t /var/lib/data
works

# An account that was given the directory still uses it.
chown -R 1234 /var/lib/data/caucus
printf '#!/bin/sh\nexec setpriv --reuid 1234 --regid 1234 --clear-groups sh "$@"\n' >"$tmp/bin/other-sh"
chmod 755 "$tmp/bin/other-sh"
LOGIN_SHELL=other-sh CAUCUS_NODE_ROOT=/var/lib/data
works
LOGIN_SHELL=sh CAUCUS_NODE_ROOT=$tmp/node
chown -R root /var/lib/data/caucus

# ---- noexec ----
mount -o remount,bind,noexec /var/lib
helper_is_refused "$helpers.*noexec"
apply_remedy
works
rm -r /usr/local/libexec "$copy"
install -D "$tmp/bin/caucus-node" $installed
works
want "with an installed helper nothing is copied" [ ! -e "$copy" ]
chown 1234 $installed
helper_is_refused "chown -h root $installed"
{ cat "$tmp/bin/caucus-node" && echo; } >"$tmp/other-build"
install "$tmp/other-build" $installed
helper_is_refused "$installed"
mount -o remount,bind,exec /var/lib
works

# ---- sudo's secure_path lacks /usr/local ----
mkdir -p "$tmp/node/usr/local/bin"
printf '#!/bin/sh\necho "found in /usr/local" >&2\nexit 1\n' >"$tmp/node/usr/local/bin/caucus"
chmod 755 "$tmp/node/usr/local/bin/caucus"
mkfifo "$tmp/requests" "$tmp/replies"
env PATH=/nowhere "$tmp/bin/caucus-node" session <"$tmp/requests" >"$tmp/replies" &
exec 3>"$tmp/requests" 4<"$tmp/replies"
echo '{"n":1,"verb":"Role","name":"prepare","node":"n1"}' >&3
reply=$(grep -m 1 '"kind":"End"' <&4)
exec 3>&-
wait
want "the helper must find programs in /usr/local: $reply" [ -z "${reply##*found in /usr/local*}" ]

finish "$checks checks"
