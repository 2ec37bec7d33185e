#!/bin/sh
# A node that restarts into its old kernel is no success, in that run and in later ones [SPEC 11.4].
. tests/cli/paper.sh

old=$(uname -r)
new=99.${old#*.}

# Each node's sessions see its own boot id.
mkdir "$tmp/wrapper"
cat >"$tmp/wrapper/ssh" <<END
#!/bin/sh
case "\$*" in *n1*) node=n1 ;; *) node=n2 ;; esac
exec unshare --mount sh -c 'mount --bind "\$0" /proc/sys/kernel/random/boot_id && exec "\$@"' $tmp/boot-\$node $paper/bin/ssh "\$@"
END
chmod +x "$tmp/wrapper/ssh"
PATH=$tmp/wrapper:$PATH

# boot NODE
boot() {
    cat /proc/sys/kernel/random/uuid >"$tmp/boot-$1"
    [ ! -e "$paper/$1/run" ] || mv "$paper/$1/run" "$(mktemp -d)"
    xargs kill <"$paper/$1/sessions" 2>/dev/null || :
}

names_both_kernels() {
    want "$1 must name both kernels: $(cat "$2")" grep -q "kernel $old, .* kernel $new" "$2"
}

cluster 2 "$(clone web)"
mkdir "$paper/n1/boot"
touch "$paper/n1/boot/vmlinuz-$old" "$paper/n1/sessions" "$paper/n2/sessions"
boot n1
boot n2
echo "[ \$1 != n1 ] || touch $paper/n1/boot/vmlinuz-$new" >"$paper/installer"

echo "the run that installs the kernel goes on to the next node"
start --node-order n1,n2 --max-failed-nodes 0 --out "$tmp/first"
await grep -q 'n1 reboot' "$paper/systemctl"
await logged "note: n1.* $new "
boot n1
exits 2
updated "n1 n2"
names_both_kernels "the report" "$tmp/first/report.json"

echo "status and a later run report it, and nothing restarts the node again"
ends 0 status root@n1
names_both_kernels status "$tmp/out"
set -- root@n1 --force --no-forecast --cau-plugin-name exec --cau-plugin-arguments 'Id=none;Command=/bin/false;Check=/bin/true'
coordinate "$@"
exits 2
error_of n1 OldKernel
want "the node must have been restarted once" [ "$(grep -c reboot "$paper/systemctl")" = 1 ]

echo "that ends with the removal of the kernel"
rm "$paper/n1/boot/vmlinuz-$new"
coordinate "$@"
exits 0

finish "an old kernel is reported for as long as it runs"
