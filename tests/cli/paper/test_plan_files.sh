#!/bin/sh
# A saved plan is the same wherever it is run, keeps no secret, and survives a failed attempt to replace it.
. tests/cli/paper_plan.sh
sources=$PWD
cluster_with_repo 2
echo 'app 2' >"$paper/repo"
sed -i 's/value="paper"/value="Shop Prod"/' "$paper/cib"
crm_resource --resource web --set-parameter replication_passwd --parameter-value Winter2026
crm_resource --resource power --set-parameter community --parameter-value hunter2
for directory in "$tmp/it's here" "$tmp/elsewhere"; do
    mkdir "$directory" "$directory/metrics"
    printf '#!/bin/sh\necho "%s" >>%s\n' "$directory" "$tmp/gates" >"$directory/healthy"
    chmod 755 "$directory/healthy"
done

echo "paths"
cd "$tmp/it's here"
make_plan 64 --gate 'command=sh healthy'
want "the relative argument must be named: $(cat "$tmp/err")" grep -q 'healthy: .*absolute path' "$tmp/err"
make_plan 0 --nodes n2 --runs 10 --gate 'command=./healthy now' --notify metrics=metrics --pre-update-script healthy
cp "$plan/plan.json" "$tmp/first.json"
cd "$tmp/elsewhere"

echo "a failed write"
# The disk has space for a second plan.json, but not for a second page.
mkdir "$tmp/small"
# shellcheck disable=SC2016 # expanded by the inner shell
want "the previous plan must stay whole on a full disk" unshare --mount sh -c '
    mount -t tmpfs -o size=4m,mode=755 x "$2" && cp -p "$1"/* "$1/.checksums" "$2" && cp "$1/plan.json" "$2/spare" &&
        ! cat /dev/zero >"$2/filler" 2>/dev/null && rm "$2/spare" &&
        ! "$CAUCUS" plan root@n1 --cau-plugin-name repo --runs 10 --out "$2" --skip "$4" 2>"$3" >/dev/null &&
        grep -q "No space" "$3" && diff -r -x filler "$1" "$2"' sh "$plan" "$tmp/small" "$tmp/err" "$skipped"

echo "a plan of version 0.8.0 has no digests of its page and programs"
cp -rp "$plan" "$tmp/old" && rm "$tmp/old/index.html"
old=$(sed -E 's/,"PluginPrograms":\[[^]]*\]//; s/"program [^"]*",//; s/,"(index.html|Digest)":"[^"]*"//g' "$plan/plan.json")
printf '%s,"Digest":"%.64s"}' "${old%?}" "$(printf %s "$old" | sha256sum)" >"$tmp/old/plan.json"
ends 0 run --plan "$tmp/old" --what-if

echo "a new password, and another directory"
crm_resource --resource web --set-parameter replication_passwd --parameter-value Spring2027
: >"$tmp/gates"
ends 0 run --plan "$plan" --force --out "$tmp/run"
want "only the planned gate may run: $(cat "$tmp/gates")" [ "$(sort -u "$tmp/gates")" = "$tmp/it's here" ]
want "the metrics must be in the planned directory" [ -n "$(ls "$tmp/it's here/metrics")" ]

echo "secrets"
key=$(sed -n '1s/.*Salt: //p' "$plan/profile.json")
want "only the private profile may keep the key" [ "$(grep -rl -e "${key:?}" "$plan" "$tmp/run")" = "$plan/profile.json" ]
make_plan 1 --runs 10 --gate 'prometheus=http://127.0.0.1:9/?token=Sesame42' --pre-update-script "$tmp/it's here/healthy"
digests() { jq -r '.Configuration[] | select(test("community|^script"))' "$1"; }
need 2 "lines with digests" "$(digests "$plan/plan.json" | wc -l)"
want "no digest may be the same in two plans" [ -z "$({ digests "$plan/plan.json" && digests "$tmp/first.json"; } | sort | uniq -d)" ]
make_plan 1 --runs 10 --gate 'prometheus=http://127.0.0.1:9/?token=Sesame42'
want "only the private profile may have the token" [ "$(grep -rl Sesame42 "$plan")" = "$plan/profile.json" ]
make_plan 1 --runs 10 --gate 'command=echo cannot log in with Sesame43; exit 1'
want "only the private profile may have a gate's output" [ "$(grep -rl Sesame43 "$plan")" = "$plan/profile.json" ]
expect_json "$plan/plan.json" 'any(.Findings[]; .Rule == "gates" and (.Message | contains("exit code 1")))'

echo "text that is not UTF-8"
for command in run plan; do
    ends 64 "$command" root@n1 --cau-plugin-name repo --force --reason "$(printf 'f\374r')"
    want "the option must be named: $(cat "$tmp/err")" grep -aq 'reason.*UTF-8' "$tmp/err"
done
cd "$sources"
cluster 2 "$(clone db Stateful promotable=true)"
score db n1 20
score db n2 10
for node in n1 n2; do
    mkdir -p "$paper/$node/etc/caucus/replica-probes"
    printf '#!/bin/sh\necho "R\374ckstand"; exit 1\n' >"$paper/$node/etc/caucus/replica-probes/db"
    chmod 755 "$paper/$node/etc/caucus/replica-probes/db"
done
for format in json text; do
    "$CAUCUS" check root@n1 --format $format >"$tmp/out" || :
    want "a probe's text must be converted: $(cat "$tmp/out")" grep -aq "$(printf 'R\357\277\275ckstand')" "$tmp/out"
done
finish "$checks checks"
