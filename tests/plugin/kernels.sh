#!/bin/sh
# kernels.sh - histories of kernel updates, in whole runs with the real apt, dnf and zypper.
#
#   kernels.sh FAMILY STEP...    one history; FAMILY is debian, ubuntu, rhel, oracle or suse
#   kernels.sh FIRST..LAST [N]   a history of N steps (8) for each seed
#
# A node has three kernels, runs the newest, and uses DRBD. The steps:
#
#   good       a new kernel is published, and a run installs it
#   fails      the same, but its script fails before there is an initramfs
#   killed     the script kills the package manager there
#   silent     the script succeeds without an initramfs
#   bare       the kernel gets no DRBD module
#   retry      a run without a new kernel or a fault
#   rollback   undoes the last run that had a new kernel
#   query      the same, with a Query for the kernel's meta-package
#   stuck      the same as rollback, after an attempt in which grubby could not set the default
#   forget     the undo records lack the default kernel, like those of earlier versions
#   keep       dnf keeps all kernels from now on
#   boot       the node boots its default, if the last command has ordered a restart
#   reboot     the administrator boots it, Caucus has no record of that, and a service changes /boot
#   pin        the administrator makes the running kernel the default
#
# The kernels, their scripts, grubby and systemctl are stand-ins; `judge` has the rules.
set -eu
here=$(cd "$(dirname "$0")" && pwd)

draw() { # WORD...: sets $drawn, and advances $state
    state=$(((state * 1103515245 + 12345) % 2147483648))
    shift $((state / 65536 % $#))
    drawn=$1
}

play_seeds() { # FIRST LAST STEPS
    failures=0
    for seed in $(seq "$1" "$2"); do
        state=$((seed * 7919))
        steps=$(echo debian rhel suse ubuntu oracle | cut -d' ' -f$((seed % 5 + 1)))
        draw good fails killed silent bare
        for _ in $(seq "$3"); do
            steps="$steps $drawn"
            draw good good fails killed silent bare retry retry rollback rollback boot boot boot pin
        done
        echo "seed $seed: $steps"
        # shellcheck disable=SC2086 # a list of words
        "$here/kernels.sh" $steps || { [ $? != 77 ] || exit 77; failures=$((failures + 1)); }
    done
    echo "$failures of $(($2 - $1 + 1)) histories failed"
    exit $((failures > 0))
}

case ${1-} in *..*) play_seeds "${1%..*}" "${1#*..}" "${2-8}" ;; esac
export CAUCUS_HISTORY="${CAUCUS_HISTORY-$*}"
family=${CAUCUS_HISTORY%% *}
. "$here/apt_box.sh"

# ---- the distributions ----

case $family in
debian) format=6.1.0-%s-amd64 initrd=initrd.img-%s grub=grub ;;
ubuntu) format=6.8.0-%s-generic initrd=initrd.img-%s grub=grub ;;
rhel) format=5.14.0-%s.el9.x86_64 initrd=initramfs-%s.img grub=grub2 manager=dnf ;;
oracle) format=5.15.0-%s.el9uek.x86_64 initrd=initramfs-%s.img grub=grub2 manager=dnf ;;
suse) format=6.4.0-150600.%s-default initrd=initrd-%s grub=grub2 manager=zypper ;;
esac
if [ "$grub" = grub ]; then
    . "$here/deb_box.sh"
    make_deb_root "$here/kernels.sh"
    mount -t tmpfs -o mode=755 tmpfs "$root/boot"
else
    . "$here/rpm_box.sh"
    . "$here/cases.sh"
    make_rpm_root "$here/kernels.sh" "$(echo "$family" | sed s/oracle/rhel/)"
    printf '[main]\ninstallonly_limit=3\n' >"$root/etc/dnf/dnf.conf"
fi
prepare_runs
rm -f "$root/srv/bin/caucus-report"
mkdir -p "$root/boot/$grub" "$root/usr/lib/modules" "$root/srv/node/proc/sys/kernel"
mount -t tmpfs -o mode=755 tmpfs "$root/usr/lib/modules"
for dir in boot etc lib run usr var; do ln -s "/$dir" "$root/srv/node/$dir"; done
echo 'drbd 700000 0 - Live 0x0 (OE)' >"$root/srv/node/proc/modules"
printf '# GRUB Environment Block\n' >"$root/boot/$grub/grubenv"
install -D /dev/null "$root/etc/caucus/no-trial-boot"

# shellcheck disable=SC2059 # the formats are ours
release() { printf "$format" "$1"; }
tool() { { echo '#!/bin/sh' && cat; } | install /dev/stdin "$root/usr/sbin/$1"; }

# It refuses, so that the run does not wait for a boot.
tool systemctl <<'END'
case $1 in is-system-running) echo running ;; reboot) echo reboot >>/srv/asked; exit 1 ;; esac
END
tool set-default <<END
printf '# GRUB Environment Block\nsaved_entry=%s\n' "\$1" >/boot/$grub/grubenv
END
tool show-default <<END
saved=\$(sed -n 's/^saved_entry=\(.*>\)*//p' /boot/$grub/grubenv)
[ -e "/boot/vmlinuz-\$saved" ] && echo "\$saved" || ls /boot | sed -n s/^vmlinuz-//p | sort -V | tail -n 1
END
tool make-menu <<END
[ $manager != dnf ] || exec echo blscfg >/boot/$grub/grub.cfg
releases=\$(ls /boot | sed -n s/^vmlinuz-//p | sort -rV)
entry() { printf "menuentry '%s' --class os {\n\tlinux\t/boot/vmlinuz-%s ro\n}\n" "\$1" "\$2"; }
{
    echo 'set default="\${saved_entry}"'
    entry Linux \$releases | head -n 3
    echo "submenu 'Advanced' {"
    for release in \$releases; do entry \$release \$release; done
    echo '}'
} >/boot/$grub/grub.cfg
END
tool add-kernel <<END
fault=\$(cat /srv/fault) at=/lib/modules/\$1
[ -e /boot/vmlinuz-\$1 ] || echo image >/boot/vmlinuz-\$1
[ $manager != dnf ] || set-default \$1
make-menu
mkdir -p \$at/extra
[ "\$fault" = bare ] || [ $family = ubuntu ] || touch \$at/extra/drbd.ko
(cd \$at && find . -name '*.ko' -printf '%P:\n' >modules.dep)
case \$fault in fails) exit 1 ;; killed) kill -KILL 0 ;; silent) exit 0 ;; esac
echo initramfs >/boot/\$(printf $initrd \$1)
END
tool remove-kernel <<END
rm -rf /boot/*-\$1 /boot/*-\$1.img /lib/modules/\$1/extra /lib/modules/\$1/modules.dep
make-menu
END
if [ "$manager" = dnf ]; then
    tool grubby <<'END'
case $1 in --default-kernel) echo "/boot/vmlinuz-$(show-default)" ;; --set-default=*) grep -q stuck /srv/fault || set-default "${1#*vmlinuz-}" ;; esac
END
    # dnf spares the kernel that uname(2) names
    cc -shared -fPIC -x c -o "$root/srv/uname.so" - <<'END'
#include <stdio.h>
#include <sys/syscall.h>
#include <sys/utsname.h>
#include <unistd.h>
int uname(struct utsname *name)
{
    int rc = syscall(SYS_uname, name);
    FILE *file = fopen("/srv/node/proc/sys/kernel/osrelease", "r");
    return file != NULL && fscanf(file, "%64s", name->release) == 1 ? fclose(file) : rc;
}
END
    echo /srv/uname.so >"$root/etc/ld.so.preload"
fi
if [ "$family" = oracle ]; then # Oracle's dnf has these names built in
    tool dnf <<'END'
exec /usr/bin/dnf '--setopt=installonlypkgs=installonlypkg(kernel-uek-core),installonlypkg(kernel-uek-modules)' "$@"
END
fi

rpm_kernel() { # NAME NUMBER PROVIDES
    header="Provides: $3" place=lib/modules/$new own_folder=1 \
        posttrans=$(printf '/usr/sbin/add-kernel %s\n%%postun\n/usr/sbin/remove-kernel %s' "$new" "$new") build "$1" "$2"
}

build_kernel() { # NUMBER FAULT
    new=$(release "$1") wants=linux-image-$(release "$1")
    case $family in
    rhel)
        rpm_kernel kernel-core "$1" 'installonlypkg(kernel)'
        needs="kernel-core = $1" header='Provides: installonlypkg(kernel)' place=opt/$new build kernel "$1"
        ;;
    suse) rpm_kernel kernel-default "$1" 'multiversion(kernel)' ;;
    oracle)
        rpm_kernel kernel-uek-core "$1" 'installonlypkg(kernel-uek-core)'
        header='Provides: installonlypkg(kernel-uek-modules)' place=opt/$new conffile=blacklist build kernel-uek-modules-extra "$1"
        ;;
    *)
        extra=''
        if [ "$family" = ubuntu ] && [ "$2" != bare ]; then
            extra=linux-modules-extra-$new
            place=lib/modules/$new/kernel/drbd.ko build "$extra" 1
        fi
        needs=$extra place=boot/vmlinuz-$new postinst="add-kernel $new" postrm="remove-kernel $new" build "$wants" "$1"
        needs=$wants build linux-image-meta "$1"
        ;;
    esac
}

# ---- the node ----

kernels() { find "$root/boot" -maxdepth 1 -name 'vmlinuz-*' | sed 's/.*vmlinuz-//' | sort -V; }
# shellcheck disable=SC2059
is_fit() { [ -s "$root/boot/$(printf "$initrd" "$1")" ] && grep -qs drbd "$root/lib/modules/$1/modules.dep"; }
reported_removals() { grep 'note: .*: removed: ' "$said" | grep -o 'linux-image-[^=]*' | sed 's/^linux-image-//' | sort -u; }
count_packages() { if [ "$family" = oracle ]; then inside rpm -qa 'kernel-uek-modules*' | wc -l; else echo 0; fi; }

boot() {
    running=$(inside show-default)
    echo "$running" >"$root/srv/node/proc/sys/kernel/osrelease"
    cat /proc/sys/kernel/random/uuid >"$BOX/boot_id"
    rm -rf "$root/run/caucus" "$root"/run/reboot-*
    : >"$root/srv/asked"
}

command_of() { # FAULT COMMAND [ARGUMENT]...
    echo "$1" >"$root/srv/fault"
    : >"$root/srv/asked"
    had=$(kernels) had_packages=$(count_packages) had_default=$(inside show-default) verb=$2
    shift 2
    inside CAUCUS_RUNS=/srv/runs CAUCUS_NODE_ROOT=/srv/node HOME=/tmp setpriv --bounding-set -sys_boot --inh-caps -sys_boot \
        /srv/bin/caucus "$verb" local "$@" --backend local --force --no-forecast --max-retries-per-node 0 \
        --cau-plugin-name "$manager" --cau-plugin-arguments "NeedRestart=false${query:+;Query=$query}" >"$said" 2>&1 || true
    judge
}

require() { # WHAT COMMAND...
    what=$1
    shift
    "$@" && return
    echo "FAILED  $CAUCUS_HISTORY: at step $position ($step), $what"
    echo "running $running, default $default, installed $(kernels | xargs)"
    cat "$said"
    exit 1
}

judge() {
    default=$(inside show-default)
    require "the running kernel stays" is_fit "$running"
    if [ "$verb" = run ]; then
        lost=$(echo "$had" | grep -cvxF "$(kernels)" || true)
        if [ "$(kernels | tail -n 1)" != "$(echo "$had" | tail -n 1)" ]; then
            [ "$manager" != dnf ] || lost=$((lost - 1))
            [ "$manager" != apt ] || lost=$((lost - $(reported_removals | grep -cvxF "$had_default" || true)))
        fi
        require "a run erases no kernel, except to make room for a new one" [ "$lost" -le 0 ]
        require "nor its other packages" [ "$(count_packages)" -ge "$had_packages" ]
    fi
    if is_fit "$default"; then
        require "a fit default is no omission" [ "$(grep -c '^Left out.*would boot next' "$said")" = 0 ]
    else
        require "an unfit default is not booted" [ ! -s "$root/srv/asked" ]
        [ "$verb" != run ] || require "and is reported" grep -q "kernel $default would boot next" "$said"
    fi
    if [ "$verb" = run ] && [ -n "$passed_over" ] && [ "$(kernels)" = "$had" ]; then
        require "a node that has booted an old kernel does not succeed" grep -q "^Now .*old kernel" "$said"
    fi
}

install_new() { # FAULT
    newest=$((newest + 1))
    build_kernel $newest "$1"
    publish
    passed_over=''
    command_of "$1" run --retry-suspects
    last_run=$(sed -n 's/^Run  *\(........\).*/\1/p' "$said") last_fault=$1 default_before=$had_default
    [ "$1" = good ] || return 0
    require "a good kernel is installed" is_fit "$(release "$newest")"
    [ -n "$pinned" ] || require "and becomes the default" [ "$default" = "$(release "$newest")" ]
    require "and the node is restarted" [ -s "$root/srv/asked" ]
}

roll_back() {
    [ -n "$last_run" ] || return 0
    [ "$step" != stuck ] || command_of stuck rollback "$last_run"
    [ "$step" != query ] || query=kernel,linux-image-meta
    command_of none rollback "$last_run"
    query=''
    require "no default is left to correct" [ "$(grep -c 'could not make' "$said")" = 0 ]
    [ "$step" != stuck ] || require "the repetition restores the default" [ "$default" = "$default_before" ]
    passed_over=''
    if [ "$running" != "$(release "$newest")" ] && [ "$last_fault" = good ]; then
        require "a kernel that does not run is rolled back" [ ! -e "$root/boot/vmlinuz-$(release "$newest")" ]
    fi
    if [ "$(kernels)" != "$had" ] && [ "$had_default" = "$(release "$newest")" ] && [ -e "$root/boot/vmlinuz-$default_before" ]; then
        require "the default is as before the run" [ "$default" = "$default_before" ]
    elif [ -e "$root/boot/vmlinuz-$had_default" ]; then
        require "the default stays" [ "$default" = "$had_default" ]
    fi
    last_run=''
}

echo none >"$root/srv/fault"
for newest in 1 2 3; do
    build_kernel $newest none
    if [ "$manager" = apt ]; then
        inside sh -c "dpkg -i /srv/main/*$(release "$newest")* /srv/main/linux-image-meta_$newest*" >/dev/null
    else
        inside sh -c "rpm -i /srv/updates/kernel*-$newest-1.noarch.rpm" 2>/dev/null
    fi
done
boot
mount --bind "$BOX/boot_id" "$root/proc/sys/kernel/random/boot_id"
position=0 query='' last_run='' pinned='' passed_over=''
for step in ${CAUCUS_HISTORY#* }; do
    position=$((position + 1))
    case $step in
    retry) command_of none run --retry-suspects ;;
    rollback | query | stuck) roll_back ;;
    forget) rm "$root"/var/lib/caucus/undo/*/default-before-run ;;
    keep) printf '[main]\ninstallonly_limit=0\n' >"$root/etc/dnf/dnf.conf" ;;
    pin)
        pinned=yes
        [ "$manager" = dnf ] || menu='Advanced>'
        inside set-default "${menu-}$running"
        ;;
    boot)
        [ -s "$root/srv/asked" ] || continue
        boot
        passed_over=$(kernels | tail -n 1)
        [ "$passed_over" != "$running" ] && is_fit "$passed_over" || passed_over=''
        ;;
    reboot)
        boot
        rm -f "$root/var/lib/caucus/kernel"
        sleep 2 # times are compared in seconds
        inside CAUCUS_NODE_ROOT=/srv/node unshare --time "--boottime=-$(cut -d. -f1 /proc/uptime)" \
            sh -c 'sleep 2; touch /boot; /srv/bin/caucus status local --backend local' >"$said" 2>&1 || true
        [ "$running" = "$(kernels | tail -n 1)" ] || require "status reports the old kernel" grep -q "kernel $running, " "$said"
        ;;
    *) install_new "$step" ;;
    esac
done
echo "ok      $CAUCUS_HISTORY"
