#!/bin/sh
# A plan tests the space for its rollback and stores its time zone, and its run is held to both.
. tests/cli/paper_apt.sh
. tests/cli/terminal.sh
plan=$tmp/plan

make_plan() {
    plan_code=$1
    shift
    ends "$plan_code" plan root@n1 --cau-plugin-name apt --cau-plugin-arguments NeedRestart=false --runs 10 --jobs 1 \
        --skip packages,sources,proxy,room,restart,versions --node-order n2,n1 --out "$plan" "$@"
}

space() {
    mount -o "remount,size=$1" "$paper/n2/var/lib/caucus"
}

lose_space_and_agree() {
    space 300m
    agree
}

cluster_with_apt 2
release tls 2
mkdir -p "$paper/n2/var/lib/caucus"
mount -t tmpfs -o size=300m,mode=755 tmpfs "$paper/n2/var/lib/caucus"

echo "a node without space gets no promise; the window gets this machine's zone"
day=$(date -u -d '+3 days' +%F)
TZ=Asia/Tokyo make_plan 0 --window "$day 22:00-23:00"
expect_json "$plan/plan.json" '[.Updates[] | [.Nodes, .CanUndo]] | sort == [[["n1"], true], [["n2"], false]]'
expect_match "$plan/index.html" 'n2.*too little space'
expect_match "$plan/index.html" '; 0 restarts expected, but '
TZ=UTC ends 5 run --plan "$plan" --force --no-wait
expect_match "$tmp/err" "$day 22:00 JST"
TZ=ODD-1:17 make_plan 64 --window "$day 22:00-23:00"
unset TZ

echo "a restart that only the second node expects is in the forecast"
space 2g
script=$paper/n2/apt/dpkg/info/tls.postinst
echo '# reboot-required' >>"$script"
make_plan 0
expect_match "$plan/index.html" '; 2 restarts expected'
expect_match "$plan/index.html" '<td>n2</td><td>restart expected'
sed -i '$d' "$script"

echo "the space is gone when the run starts"
make_plan 0
expect_json "$plan/plan.json" '[.Updates[] | [.Nodes, .CanUndo]] == [[["n1", "n2"], true]]'
space 300m
ends 4 run --plan "$plan" --force
expect_match "$tmp/err" '^  n2: .*space'

echo "it goes after the confirmation"
space 2g
converse 3 lose_space_and_agree "run --plan $plan"
expect_json "$tmp"/runs/*/report.json '[.ClusterResult.Items[] | select(.Id == "PlanProblem").Message | test("n2: .*space")] == [true]'
versions_are tls '1 1'
never standby@

echo "with space, the same plan runs"
space 2g
ends 0 run --plan "$plan" --force
versions_are tls '2 2'

finish "$checks checks"
