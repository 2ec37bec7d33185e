# shellcheck shell=sh disable=SC2154 # paper.sh sets paper and tmp
# Read after paper.sh: further paper clusters, each a copy of the first.

# copy_cluster NAME: copies the paper cluster as it is now. $tmp/NAME.json is the cluster file of the copy. A login to it
# first runs $tmp/NAME/login with the node's name, if the test has written that script.
copy_cluster() {
    cp -a "$paper" "$tmp/$1"
    sed -i "s/value=\"paper\"/value=\"$1\"/" "$tmp/$1/cib"
    jq -Rn --arg name "$1" '[inputs | {(.): "\($name).\(.)"}] | add | {caucus_cluster: 1, contacts: [.n1], nodes: .}' \
        <"$paper/nodes" | install -m 600 /dev/stdin "$tmp/$1.json"
}

mkdir "$tmp/fleet-bin"
cat >"$tmp/fleet-bin/ssh" <<END
#!/bin/sh
while [ "\$1" != -- ]; do shift; done
host=\${2#*@}
case \$host in *.*) ;; *) exec "$paper/bin/ssh" "\$@" ;; esac
copy=$tmp/\${host%.*}
[ ! -e "\$copy/login" ] || sh "\$copy/login" "\${host#*.}" </dev/null || exit 255
PATH=\$copy/bin:\$PATH exec "\$copy/bin/ssh" -- "\${host#*.}"
END
chmod 755 "$tmp/fleet-bin/ssh"
PATH=$tmp/fleet-bin:$PATH
