#!/bin/sh
# Caucus becomes root through the real sudo and PAM, with and without a password. The test has an /etc and a /usr of its
# own, which the nodes of a paper cluster share. tests/real/sudo_password.sh adds sshd, restarts and separate nodes.
# shellcheck disable=SC2016 # other shells expand these
if [ -z "${CAUCUS_PAPER:-}" ]; then # its namespaces have no network
    [ "$(id -u)" = 0 ] || { echo "needs root and namespaces" && exit 77; }
    download=$(mktemp -d)
    (cd "$download" && apt-get -qq download sudo 2>/dev/null) || { echo "sudo cannot be downloaded" && rm -r "$download" && exit 77; }
    exec 7<"$(echo "$download"/sudo_*.deb)"
    rm -r "$download"
fi
. tests/cli/paper.sh

layers=/run/layers
mount -t tmpfs -o mode=755 tmpfs /run
for directory in etc usr var/lib var/log; do
    mkdir -p "$layers/$directory/upper" "$layers/$directory/work"
    mount -t overlay -o "lowerdir=/$directory,upperdir=$layers/$directory/upper,workdir=$layers/$directory/work" overlay "/$directory" ||
        { echo "namespaces cannot be created here: no overlay" && exit 77; }
done
dpkg-deb --fsys-tarfile /dev/fd/7 | tar -x --keep-directory-symlink -C / ./usr/bin ./usr/libexec
rm -rf /etc/sudoers.d /var/lib/caucus /usr/libexec/caucus /usr/local/libexec/caucus
mkdir /etc/sudoers.d /run/faillock
echo '127.0.0.1 n1 n2 n3 desk' >/run/hosts
mount --bind /run/hosts /etc/hosts
printf '%s\n' 'Defaults !env_reset, !fqdn, !syslog, logfile=/var/log/sudo, !use_pty' '@includedir /etc/sudoers.d' >/etc/sudoers
cat >/etc/pam.d/sudo <<'END'
auth sufficient pam_unix.so nodelay
auth required pam_faillock.so authfail deny=100 nodelay
account required pam_permit.so
session required pam_permit.so
END
password=" c0rrect \\ 'horse' \$$$"
for user in caucus other; do useradd --no-log-init -M -s /bin/sh $user; done
printf '%s\n' "caucus:$password" other:different | chpasswd -c SHA512
(umask 077 && printf '%s\n' "$password" >/run/secret)
right='command:cat /run/secret'

# Runs the command as the account in /run/account-NODE, or else as caucus.
rm "$paper/bin/ssh"
cat >"$paper/bin/ssh" <<'END'
#!/bin/sh
while [ "$1" != -- ]; do shift; done
user=$(cat "/run/account-$2" 2>/dev/null || echo caucus)
echo $$ >>"${0%/*/*}/$2/sessions"
CAUCUS_NODE_ROOT=${0%/*/*}/$2 exec unshare --uts sh -c 'hostname "$1" && cd / &&
    exec setpriv --reuid "$2" --regid "$2" --init-groups "${LOGIN_SHELL:-sh}" -c "$3"' - "$2" "$user" "$3"
END
chmod 755 "$paper/bin/ssh"
cluster 3 "$(primitive web)"

rule() { (umask 337 && cat >"/etc/sudoers.d/$1"); } # FILE
# Checks how many authentications have failed since the last call.
failed() {
    count=$(for user in caucus other; do faillock --user $user; done | grep -c ' V$' || :)
    want "$1 authentications must have failed, not $count, before: $(cat "$tmp/err")" [ "$count" = "$1" ]
    rm -f /run/faillock/*
}
run_options="--force --no-forecast --cau-plugin-name exec --cau-plugin-arguments Id=update;Command=$paper/bin/update"

echo "the sudoers file takes effect under the manual's name, beside a rule that asks for a password"
echo 'caucus ALL=(ALL) ALL' | rule waagent
expect_refusal 69 'sudo-password-from' status n1
name=$(sed -n 's|.* install .*/etc/sudoers.d/||p' core/manual/ACCESS.md)
rule "$name" <real-backend/dist/sudoers
ends 0 status n1
rm -r /var/lib/caucus
ends 0 status n1 --sudo-password-from 'command:echo unneeded' # it must reach neither the helper's file nor the helper
rm "/etc/sudoers.d/$name"
failed 0

echo "the sources of the password"
rm -r /var/lib/caucus
ends 0 status n1 --sudo-password-from "$right; echo further fields"
want "the helper must have been copied whole" cmp "$paper/real/caucus-node" /var/lib/caucus/bin/caucus-node-*
printf '%s\r\n' "$password" >/run/secret-crlf
ends 0 report list n1 --sudo-password-from fd:0 </run/secret-crlf
for shell in $(command -v tcsh) $(command -v fish) bash; do
    export LOGIN_SHELL="$shell"
    ends 0 status n1 --sudo-password-from=fd:5 5</run/secret
done
unset LOGIN_SHELL
usual_sh=$(readlink /usr/bin/sh)
ln -sf bash /usr/bin/sh # as on Red Hat and SUSE
ends 0 status n1 --sudo-password-from "$right"
ends 65 status n1 --sudo-password-from 'command:echo wrong'
failed 1
ln -sf "$usual_sh" /usr/bin/sh
python3 - "$CAUCUS" >"$tmp/terminal" <<'END' || fail "the password was not accepted at a terminal: $(cat "$tmp/terminal")"
import os, pty, sys
pid, terminal = pty.fork()
if pid == 0:
    os.execv(sys.argv[1], ["caucus", "status", "n1", "--sudo-password-from", "terminal"])
seen = os.read(terminal, 4096)
os.write(terminal, open("/run/secret", "rb").read())
try:
    while more := os.read(terminal, 4096):
        seen += more
except OSError:
    print(seen.decode().replace("\r", ""))
sys.exit(os.waitpid(pid, 0)[1] != 0)
END
expect_wording "$tmp/terminal" -o '.*sudo.*:'
expect_no_match "$tmp/terminal" -F "$password"
echo root | tee /run/account-n1 /run/account-n2 >/run/account-n3
ends 0 status n1 --sudo-password-from 'command:echo unneeded'
rm /run/account-n?
failed 0

echo "the wait for a turn at sudo does not count against a node's 15 seconds"
cp /etc/pam.d/sudo "$tmp/pam"
# After the login that reads the cluster's state, the three nodes need 5.2 seconds each.
printf '%s\n' '#!/bin/sh' 'echo >>/run/turns' 'case $(wc -l </run/turns) in [234]) sleep 5.2 ;; esac' | install /dev/stdin /run/slow
sed -i '1i auth optional pam_exec.so seteuid /run/slow' /etc/pam.d/sudo
echo n1 >"$tmp/list"
ends 0 status --list "$tmp/list" --format json --sudo-password-from "$right"
is '.Clusters[0].Message | contains("in time")' false
need 4 "turns at sudo" "$(wc -l </run/turns)"
cp "$tmp/pam" /etc/pam.d/sudo

echo "bad sources"
ends 64 status n1 --sudo-password-from "$password"
expect_wording "$tmp/err" 'fd:N'
expect_no_match "$tmp/err" -F "$password"
expect_refusal 64 descriptor status n1 --sudo-password-from fd:9
expect_refusal 65 'code 3' status n1 --sudo-password-from "$right; exit 3"
expect_refusal 65 254 status n1 --sudo-password-from command:true
expect_refusal 65 254 status n1 --sudo-password-from 'command:printf %0255d 0'
code=0
setsid -w "$CAUCUS" status n1 --sudo-password-from terminal 2>"$tmp/err" || code=$?
want "without a terminal, the exit code must be 64, is $code" [ $code = 64 ]
expect_refusal 64 role role test local --sudo-password-from "$right"
expect_refusal 4 'note: .*role' role set n1 --sudo-password-from "$right"
failed 0

echo "a wrong password fails once"
echo '{"caucus_cluster": 1, "contacts": ["n1", "n2", "n3"]}' >"$tmp/cluster.json"
chmod 600 "$tmp/cluster.json"
expect_refusal 65 'n1: ' status "$tmp/cluster.json" --sudo-password-from 'command:echo wrong'
failed 1
echo 'Defaults passwd_tries=1' | rule tries
ends 65 status "$tmp/cluster.json" --sudo-password-from 'command:echo wrong'
failed 1
rm /etc/sudoers.d/tries

echo "also if only the nodes differ that are reached in parallel"
echo 'other ALL=(ALL) ALL' | rule other
echo other | tee /run/account-n2 >/run/account-n3
# shellcheck disable=SC2086 # lists of options
for command in "run n1 $run_options" 'check n1' "plan n1 ${run_options#*forecast}" "forecast n1 ${run_options#*forecast}"; do
    ends 65 $command --sudo-password-from "$right"
    failed 1
done
want "no node may have been updated" [ ! -s "$paper/updated" ]
rm /run/account-n?

echo "nor do several clusters multiply the failure, or the question for the password"
ends 0 status n1 n2 n3 --sudo-password-from "$right; echo >>$tmp/asked"
want "the password must be read once" [ "$(wc -l <"$tmp/asked")" = 1 ]
ends 65 status n1 n2 n3 --format json --sudo-password-from 'command:echo wrong'
failed 1
is '[.Clusters[].State]' '["NoAnswer","NoAnswer","NoAnswer"]'
expect_json_wording '.Clusters[2].Message' n1
for name in a b; do # after a cluster that accepts it, two that would refuse it
    echo '{"caucus_cluster": 1, "contacts": ["n3"]}' | install -m 600 /dev/stdin "$tmp/$name.json"
done
echo '{"caucus_cluster": 1, "contacts": ["n1"], "nodes": {"n3": "n1"}}' | install -m 600 /dev/stdin "$tmp/first.json"
echo other >/run/account-n3
ends 65 status "$tmp/first.json" "$tmp/a.json" "$tmp/b.json" --format json --sudo-password-from fd:5 5</run/secret
failed 1
is '[.Clusters[].State]' '["Unknown","NoAnswer","NoAnswer"]'
rm /run/account-n3

echo "a password that changes interrupts the run, which can be resumed"
echo "[ \$1 != n2 ] || until [ -e $tmp/go ]; do sleep 0.2; done" >"$paper/installer"
# shellcheck disable=SC2086
coordinate n1 $run_options --node-order n1,n2,n3 --out "$tmp/run" --sudo-password-from "$right"
await grep -qx n2 "$paper/updated"
echo caucus:changed | chpasswd -c SHA512
for node in n1 n3; do kill -KILL "$(tail -n 1 "$paper/$node/sessions")"; done
code=0
wait "$coordinator" || code=$?
want "the exit code must be 65, is $code: $(cat "$tmp/log")" [ $code = 65 ]
expect_wording "$tmp/log" -e 'caucus continue'
failed 1
touch "$tmp/go"
ends 65 run --resume "$tmp/run" --force # with the stored command
failed 1
printf '%s\n' "caucus:$password" | chpasswd -c SHA512
# shellcheck disable=SC2086
ends 75 run n1 $run_options --sudo-password-from "$right"
expect_match "$tmp/err" 'continue n1 --sudo-password-from'
ends 0 run --resume "$tmp/run" --force
want "each node must be updated once: $(cat "$paper/updated")" [ "$(xargs <"$paper/updated")" = 'n1 n2 n3' ]

echo "no child, file or output gets the password"
cat >"$tmp/spy" <<END
#!/bin/sh
{ ls -l /proc/self/fd; env; } >>$tmp/spied
END
chmod 755 "$tmp/spy"
ends 0 lock take n1 --sudo-password-from fd:5 -- "$tmp/spy" 5</run/secret
ends 0 lock take n1 --sudo-password-from fd:0 -- "$tmp/spy" </run/secret
expect_no_match "$tmp/spied" /run/secret
# The files of a process that writes no core dump belong to root.
install -D -t /run/bin "$CAUCUS" "$(dirname "$CAUCUS")/caucus-run"
setpriv --reuid other --regid other --clear-groups /run/bin/caucus status n1 \
    --sudo-password-from 'command:stat -c %U /proc/$PPID/environ >&2' 2>"$tmp/err" || :
expect_match "$tmp/err" -x root
# shellcheck disable=SC2086
ends 0 run n1 $run_options --nodes n1 --out "$tmp/login" --sudo-password-from "$right; true -u me:inline-$$"
echo caucus:inline-$$ | chpasswd -c SHA512
# shellcheck disable=SC2086
ends 0 run n1 $run_options --nodes n1 --out "$tmp/inline" --sudo-password-from "command:echo inline-$$"
expect_json "$tmp/inline/manifest.json" '.sudo_password_from == "terminal"'
found=$(grep -rlaF -D skip -e "$password" -e "inline-$$" "$tmp" "$layers" || :)
want "a password is in $found" [ -z "$found" ]
failed 0

finish "sudo: $checks checks"
