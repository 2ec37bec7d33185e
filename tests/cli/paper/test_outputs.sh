#!/bin/sh
# Every command replaces only its own files, or the one named as its output (core/manual/FILES.md).
# shellcheck disable=SC2086 # the rows of the tables are split into arguments
. tests/cli/paper.sh
released=$PWD/tests/released
cluster 2 ''
cp -r "$released/255a3ab3" "$tmp/files"
cd "$tmp/files" || exit 1
mkdir d4bfd33 1bbd10a
cp -r "$released/d4bfd33/run-taken-over" "$released/d4bfd33/tuned" d4bfd33/
cp -r "$released/1bbd10a/run-rested" "$released/1bbd10a/tuned" 1bbd10a/
echo '{"campaign": 1, "scenario": "three.json", "runs": 2}' >small.json
simulate='simulate three.json --engine heap --force'
forecast='forecast three.json --engine heap --runs 10 --jobs 1'
verify='verify three.json --faults 1 --fault-kinds crash --jobs 1'
tune='tune three.json --candidates 2 --runs 64 --held-out 100 --jobs 1'
vary='--vary max_failed_nodes=0,1'

list_files() {
    find . ! -type d -printf '%p %i %s %T@\n'
}

# refuses PATH ARGUMENT...: the command must name the path, do no work, and change no file.
refuses() {
    path=$1 before=$(list_files)
    shift
    ends 65 "$@" </dev/null
    expect_match "$tmp/err" -e "$path"
    want "$*: must print no result" [ ! -s "$tmp/out" ]
    want "$*: must change no file" [ "$(list_files)" = "$before" ]
}

echo "a user's file in the place of any output stops the command; beside the outputs, it survives"
while read -r code dir command; do
    list_files >"$tmp/before"
    ends "$code" $command </dev/null
    written=$(list_files | grep -vxFf "$tmp/before" | cut -d' ' -f1)
    want "$command: must write files" [ -n "$written" ]
    for file in $written; do
        mv "$file" "$tmp/saved"
        echo '{"mine": true}' >"$file"
        refuses "$dir" $command
        mv "$tmp/saved" "$file"
    done
    mkdir -p "$dir/.git"
    echo mine | tee "$dir/.git/HEAD" >"$dir/notes.txt"
    ends "$code" $command </dev/null
    want "$command: must keep other files" [ "$(cat "$dir/.git/HEAD" "$dir/notes.txt" | xargs)" = "mine mine" ]
done <<END
0 s{1,2} $simulate --out s{1,2}
0 run-real report run-real
0 f1 $forecast --out f1
0 f2 $forecast $vary --out f2
0 v1 $verify --out v1
0 v1 verify report v1
0 v2 $verify $vary --out v2
0 v3 $verify --shard 1/2 --out v3
1 t1 $tune --out t1
0 d4bfd33/tuned tune report d4bfd33/tuned
0 c1 campaign small.json --jobs 1 --out c1
0 c1 campaign report c1
0 r1 campaign repeat c1 0 0 --force --out r1
END

echo "inputs, real runs and other commands' results are not replaced"
mkdir app input
echo '{"name": "my web app"}' >app/manifest.json
cp three.json input/forecast.json
ln -s cluster.xml soft.xml
ln cluster.xml hard.xml
ln run-real/journal.ndjson journal.svg
ln -s run-real real-link
ln -s ../d4bfd33/run-taken-over/coordinators r1/coordinators
ln -sf ../three.json run-real/report.html
ends 0 policy set t1/profile.json reason=mine
refuses t1/profile.json $tune --out t1
expect_wording "$tmp/err" t1/profile.json
ends 1 $tune --profile t1/profile.json --out t1
want "tune must keep the edits of its input" grep -q mine t1/profile.json
echo '// approved' >>t1/profile.json
while IFS='|' read -r path command; do
    refuses "$path" $command
    expect_wording "$tmp/err" "^caucus.*$path"
done <<END
app: .*simulate|$simulate --out app
run-real|$simulate --out run-real
run-real|$simulate --out real-link/
run-real|$forecast --out run-real
run-real|campaign repeat c1 0 0 --force --out run-real
real-link/scenario.json|capture --cib cluster.xml --out real-link/scenario.json
r1/coordinators|$simulate --out r1
run-real/report.html|report run-real
t1/profile.json|$tune --out t1
input: .*forecast|forecast input/forecast.json --out input
v2: .*forecast|$forecast $vary --out v2
f2: .*verify|$verify $vary --out f2
f2: .*verify|$verify --out f2
case-01.json|verify ./v1/case-01.json --faults 1 --out v1
cluster.xml|capture --cib cluster.xml --out app/../cluster.xml
cluster.xml|capture --cib soft.xml --out cluster.xml
soft.xml|capture --cib cluster.xml --out soft.xml
hard.xml|capture --cib cluster.xml --out hard.xml
corosync.conf|capture --cib cluster.xml --corosync-conf corosync.conf --out corosync.conf
records.ndjson|calibrate run-real --on three.json --out run-real/records.ndjson
journal.svg|compare run-real run-bad-update --picture journal.svg
three.json|policy set three.json canary=1
app|campaign small.json --out app
app|run root@n1 --force --no-forecast --cau-plugin-name exec --cau-plugin-arguments Id=u;Command=/bin/true --out app
app|report export root@n1 --out app
END

echo "results of released versions and of interrupted commands, and named files, are replaced"
echo mine >d4bfd33/run-taken-over/coordinators/0/notes.txt
mkdir killed
echo '{"Clu' >killed/forecast.json.a1B2c3
rm run-bad-update/journal.ndjson
: >run-bad-update/report.html
while read -r code command; do
    ends "$code" $command </dev/null
done <<END
0 $simulate --out d4bfd33/run-taken-over
0 $simulate --out 1bbd10a/run-rested
0 $simulate --out run-bad-update
0 simulate run-bad-update/scenario.json --engine heap --force --out run-bad-update
1 $tune --out d4bfd33/tuned
1 $tune --profile d4bfd33/tuned/profile.json --out d4bfd33/tuned
1 $tune --out 1bbd10a/tuned
0 $verify --out verified
0 $verify --out v2
0 $forecast --out killed
0 capture --cib cluster.xml --questions 0 --out captured.json
0 calibrate run-real --on captured.json --out captured.json
END
want "only the user's file stays of another coordinator" [ "$(ls d4bfd33/run-taken-over/coordinators/0)" = notes.txt ]
ends 0 simulate "$released/d4bfd33/run-taken-over/scenario.json" --engine heap --force --out d4bfd33/run-taken-over
want "a coordinator's files join the user's" ls d4bfd33/run-taken-over/coordinators/0/notes.txt \
    d4bfd33/run-taken-over/coordinators/0/trace.txt

echo "a pipe is written to"
mkfifo pipe
exec 3<>pipe
ends 0 capture --cib "$paper/cib" --out pipe
want "it must still be a pipe" [ -p pipe ]

echo "policy set keeps comments"
cat >night.json <<'END'
// top
{
  /* above */
  "max_failed_nodes": 1, // beside
  "reason": "see \"http://wiki\"",
  "canary": 1 // of a removed option
}
END
cat >expected <<'END'
// top
// of a removed option
{
  /* above */
  // beside
  "max_failed_nodes": 2,
  "reason": "see \"http://wiki\""
}
END
for _ in first second; do
    ends 0 policy set night.json max_failed_nodes=2 canary=
    want "the comments must stay with their options" diff expected night.json
done

finish "$checks checks"
