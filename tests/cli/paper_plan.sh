# shellcheck shell=sh
# Read instead of paper_packages.sh by the tests of saved plans.
. tests/cli/paper_packages.sh
plan=$tmp/plan
skipped=packages,sources,proxy,room,restart,versions # these rules would describe this machine

# make_plan CODE [OPTION]...
make_plan() {
    plan_code=$1
    shift
    ends "$plan_code" plan root@n1 --cau-plugin-name repo --out "$plan" --skip "$skipped" "$@"
}

# refused CODE FACT [OPTION]...
refused() {
    refused_code=$1 refused_fact=$2 before=$(cat "$paper/cib" "$paper/updated")
    shift 2
    ends "$refused_code" run --plan "$plan" --force "$@"
    want "the refusal must have '$refused_fact': $(cat "$tmp/err")" grep -q -e "$refused_fact" "$tmp/err"
    want "a refusal must change nothing" [ "$(cat "$paper/cib" "$paper/updated")" = "$before" ]
}

# The same, and records the first line that matches.
refused_worded() {
    refused "$@"
    expect_wording "$tmp/err" -m 1 -e "$2"
}

# refused_after SED-SCRIPT FACT: with an edited CIB.
refused_after() {
    cp "$paper/cib" "$tmp/cib"
    sed -i "$1" "$paper/cib"
    refused 4 "$2"
    cp "$tmp/cib" "$paper/cib"
}

all_have() {
    for node in n1 n2; do
        want "$node must have $1, has $(xargs <"$paper/$node/installed")" [ "$(sort -u "$paper/$node/installed" | xargs)" = "$1" ]
    done
}

move_web() {
    crm_resource --resource web --move --node "$1" >/dev/null 2>&1 && converge
    crm_resource --resource web --clear >/dev/null 2>&1 && converge
}
