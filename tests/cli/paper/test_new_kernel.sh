#!/bin/sh
# The report says what a new kernel lacks, a DKMS module and a trial boot, even if the node never comes back to be scanned.
. tests/cli/paper.sh

cluster 2 "$(clone web)"
old=$(uname -r)
new=99.${old#*.}
mask_wording 's/\b99[.][^ ]*/NEW/g'
mkdir -p "$paper/n1/boot" "$paper/n1/lib/modules/$old"
touch "$paper/n1/boot/vmlinuz-$old"
echo "touch $paper/n1/boot/vmlinuz-$new; mkdir $paper/n1/lib/modules/$new" >"$paper/installer"
printf '#!/bin/sh\necho "drbd/9.2.0, %s, x86_64: installed"\n' "$old" >"$paper/bin/dkms"
chmod +x "$paper/bin/dkms"

start --nodes n1 --reboot-timeout-minutes 10s --max-retries-per-node 0 --out "$tmp/run"
wait "$coordinator" || :
has_logged "^Left out  n1: .*$new .*DKMS.*: drbd"
grep '^n1: ' "$tmp/log" | tail -n 1 >"$tmp/remark" # the others are about the restart, which never comes
expect_wording "$tmp/remark" .
want "the report must have both: $(cat "$tmp/run/report.json")" jq -e '.ClusterResult | .NodesWithOmissions == 1 and
    (.NodeResults[] | select(.Node == "n1") | .TrialBoot == false and .LeftOut[0].Kind == "module")' "$tmp/run/report.json"
expect_wording "$tmp/run/report.html" -o "Restart: [^<]*$new [^<:;(]*"

echo "a trial boot that cannot be written keeps the node from restarting"
cluster 2 "$(clone web)"
mkdir -p "$paper/n1/boot/grub"
touch "$paper/n1/boot/vmlinuz-$old"
printf 'menuentry k {\n\tlinux /vmlinuz-%s ro\n}\n' "$new" "$old" >"$paper/n1/boot/grub/grub.cfg"
echo "touch $paper/n1/boot/vmlinuz-$new" >"$paper/installer"
printf '#!/bin/sh\necho No space left on device >&2\nexit 1\n' >"$paper/bin/grub-editenv"
printf '#!/bin/sh\ncat >/dev/null\n' >"$paper/bin/grub-script-check"
printf '#!/bin/sh\necho ext2\n' >"$paper/bin/grub-probe"
chmod +x "$paper"/bin/grub-*
start --nodes n1 --reboot-timeout-minutes 10s --max-retries-per-node 0
wait "$coordinator" || :
has_logged 'n1.*No space left'
want "no restart may be ordered" [ "$(grep -c reboot "$paper/systemctl")" = 0 ]

finish "what a new kernel lacks is reported"
