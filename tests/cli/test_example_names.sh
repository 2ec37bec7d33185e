#!/bin/sh
# The commands that take a scenario take an example's name, unless a host has that name.
# test_help_examples.sh does the same for tune and policy validate.
. tests/golden/rig.sh
cd "$tmp"
mkdir bin
PATH=$tmp/bin:$PATH
# A stand-in keeps the names from any resolver.
ssh_fails_with() {
    printf '#!/bin/sh\ntouch "%s/asked"\necho "%s" >&2\nexit 255\n' "$tmp" "$1" >bin/ssh
    chmod +x bin/ssh
}
name=contoso-fc1

echo "no host has the name"
ssh_fails_with "ssh: Could not resolve hostname $name: Name or service not known"
ends 0 forecast $name.json --runs 10 --format json
mv out by-file
ends 0 forecast $name --runs 10 --format json
want "the forecast must be that of the example" [ "$(sed "s/$name.json/$name/g" by-file)" = "$(sed "s/$name.json/$name/g" out)" ]
expect_wording err "note: .*$name.json"
ends 0 verify $name --faults 1 --fault-kinds stop
ends 69 forecast no-such-example

echo "a host has it, but cannot be used"
for message in "ssh: connect to host $name port 22: Connection refused" "root@$name: Permission denied (publickey)." \
    "ssh: Could not resolve hostname $name.example.invalid: Name or service not known"; do
    ssh_fails_with "$message"
    ends 69 forecast $name
    expect_wording err "note: .*$name.json"
done

echo "these always use the example"
rm asked
ends 0 simulate $name --engine heap
ends 0 plan $name --runs 10
ends 0 scenario check $name
ends 0 verify $name --faults 1 --fault-kinds stop --shard 1/2 --out part
echo "{\"campaign\": 1, \"scenario\": \"$name\", \"runs\": 2}" >study.json
ends 0 campaign study.json --out study
want "ssh must not be asked" [ ! -e asked ]
finish "$checks checks"
