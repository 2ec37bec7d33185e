#!/bin/bash
# test_like_apt_upgrade.sh [FIRST..LAST] - the configuration files of dpkg and ucf end up as after `apt-get upgrade` with the
# same choice, and each edit that is no longer in effect has a copy and a note. Each seed makes one node with eight packages.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
export SEEDS=${SEEDS-${1-1..3}}
. "$here/apt_box.sh"
. "$here/deb_box.sh"
. "$here/cases.sh"
. "$here/undo_cases.sh"
. "$here/judge_box.sh"
command -v ucf >/dev/null || cannot "ucf is missing"
each_seed "$here/test_like_apt_upgrade.sh"

# ucf asks dpkg for its templates.
given ucf
cp /var/lib/dpkg/info/ucf.templates "$root/var/lib/dpkg/info/"
mkdir -p "$root/etc/judged" "$root/srv/linked" "$root/var/lib/ucf"
: >"$root/var/lib/ucf/hashfile"

# Its script derives a second file from the first, as update-grub does.
configured() { # NAME VERSION KIND CONTENT
    local file=/etc/judged/$1.conf options='' script=:
    [ "$3" != three-way ] || options='--three-way --debconf-ok'
    case $3.$2 in
    dpkg.* | moved.*) ;;
    adopted.1) script="cp /usr/share/$1/default $file" ;;
    *) script="ucf $options /usr/share/$1/default $file" ;;
    esac
    [ "$3" != three-way ] || script=". /usr/share/debconf/confmodule; $script"
    postinst="$script; cat $file >$file.derived || true" package main "$1" "$2-1"
    echo "$4" >"$tree/usr/share/$1/default"
    [ "$3.$2" != moved.1 ] || file=$file.before
    if [ "$3" = dpkg ] || [ "$3" = moved ]; then
        mkdir -p "$tree/etc/judged"
        echo "$4" >"$tree$file"
        echo "$file" >"$tree/DEBIAN/conffiles"
    fi
    if [ "$3.$2" = moved.2 ]; then
        for script in preinst postinst; do
            printf '#!/bin/sh\ndpkg-maintscript-helper mv_conffile %s.before %s -- "$@"\n' "$file" "$file" >"$tree/DEBIAN/$script"
            chmod 755 "$tree/DEBIAN/$script"
        done
    fi
    dpkg-deb --root-owner-group -Znone -b "$tree" "$root/srv/main" >/dev/null
}

# The seed decides the choice, and whether the node's ucf.conf forces new files.
choices=(keep new)
choice=${choices[seed % 2]} forced=$((seed % 3 == 0))
[ $forced = 0 ] || echo conf_force_conffnew=YES >"$root/etc/ucf.conf"
kinds=(dpkg ucf ucf three-way) changes=(edited edited untouched edited)
for _ in 1 2 3 4; do
    # With a forcing ucf.conf, nobody can know beforehand that ucf is about to adopt a file.
    if [ $forced = 1 ]; then pick dpkg moved ucf three-way; else pick dpkg moved ucf three-way adopted; fi
    kinds+=("$picked")
    pick untouched edited deleted linked ahead
    changes+=("$picked")
done
for i in "${!kinds[@]}"; do configured "app$i" 1 "${kinds[i]}" one; done
inside DEBIAN_FRONTEND=noninteractive sh -c 'dpkg -i /srv/main/app*.deb' >/dev/null 2>&1
withdraw
for i in "${!kinds[@]}"; do
    file=$root/etc/judged/app$i.conf
    [ "${kinds[i]}" != moved ] || file=$file.before
    [[ $forced.${kinds[i]}.${changes[i]} != 1.[ut]*.linked ]] || changes[i]=edited # ucf would adopt the target
    case ${changes[i]} in
    edited) echo "edit of app$i" >"$file" ;;
    deleted) rm "$file" ;;
    linked) echo "edit of app$i" >"$root/srv/linked/app$i.conf" && ln -sf "/srv/linked/app$i.conf" "$file" ;;
    ahead) echo two >"$file" ;;
    esac
    pick two two two one
    [ "$i" -gt 3 ] || picked=two
    configured "app$i" 2 "${kinds[i]}" "$picked"
done
publish
echo "seed $seed: Conffiles=$choice, forced=$forced; ${kinds[*]}; ${changes[*]}"

# UCF_FORCE_CONFFNEW saves no copy, so only ours has .ucf-old files.
list_files() { inside find /etc/judged /srv/linked ! -type d ! -name '*.ucf-old' -printf '%p %y %m ' -exec cat {} \; 2>&1 | sort; }
plain_upgrade() {
    inside apt-get -qq update
    if [ "$choice" = new ]; then
        inside DEBIAN_FRONTEND=noninteractive UCF_FORCE_CONFFNEW=1 apt-get -y -oDpkg::Options::=--force-confnew upgrade
    else
        inside DEBIAN_FRONTEND=noninteractive apt-get -y -oDpkg::Options::=--force-conf{def,old} upgrade
    fi >"$BOX/plain" 2>&1
    list_files >"$BOX/expected"
}
on_a_copy plain_upgrade etc/judged srv/linked var/lib/{dpkg,ucf} var/cache/debconf

for verb in Scan Stage Install; do send $verb 1 "\"Conffiles\":\"$choice\""; done
succeeds "the updates are installed"
holds "debconf keeps all other questions in the node's database" \
    [ -z "$(grep -s '^Name:' "$root/var/lib/caucus/ucf-answers" | grep -v ucf/changeprompt)" ]
list_files >"$BOX/found"
same "the files are those of apt-get upgrade" "$BOX/expected" "$BOX/found"
for i in "${!kinds[@]}"; do
    notes="[.[] | select(.note // \"\" | startswith(\"edit-\")) | select(.text | contains(\"/app$i.conf\"))]"
    if [ "${changes[i]}" = untouched ] && [ "${kinds[i]}" != adopted ]; then
        check "app$i is not called edited" "$notes == []"
    elif [ "${changes[i]}" != edited ] && [ "${changes[i]}" != linked ]; then
        continue
    elif ! inside grep -qs edit "/etc/judged/app$i.conf"; then
        copy=$(jq -rs "$notes | .[] | select(.note == \"edit-replaced\").text | sub(\".*: \"; \"\")" "$said")
        holds "the lost edit of app$i is in the copy that a note names" inside grep -q "edit of app$i" "$copy"
    elif inside grep -q two "/usr/share/app$i/default"; then
        check "the kept edit of app$i is named" "$notes | map(.note) | unique == [\"edit-kept\"]"
    fi
done
[ "$failed" = 0 ]
