#!/bin/bash
# accessibility.sh [DIR] - the report's page of a clean run, of one with five kinds of failure and of one on 64 nodes,
# and those of a campaign and of verify, in headless Chromium: an automated accessibility check without errors, wide and
# narrow; all of it by keyboard; no network. Pictures in colour and in grey stay in DIR, for who wants to look.
# The README's report and comparison must show their verdict and picture at 1280 by 800.
#
# Needs chromium (Debian), Node.js 26 and npm, which brings axe-core and playwright-core into a folder that goes away again.
# Exit: 0 all well, 1 not, 77 one of these is missing.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

pages=()
for name in contoso-fc1 kinds-of-failure sixty-four-nodes six-nights; do
    "$caucus" simulate "$name" --engine heap --out "$work/$name" >"$work/said" 2>&1 || [ $? = 2 ]
    pages+=("$name=$work/$name/report.html")
done
sed "s|\"runs\": 2500|\"runs\": 70|; s|\.\./|$top/scenarios/|" "$top/scenarios/campaigns/demo.json" >"$work/demo.json"
"$caucus" campaign "$work/demo.json" --out "$work/demo" >"$work/said" 2>&1
pages+=("campaign=$work/demo/campaign.html")
"$caucus" verify "$top/scenarios/testbed/real-06-witness-lost.json" --budget 500 --require quorum --require 'out<=2' \
    --out "$work/verify" >"$work/said" 2>&1 || [ $? = 1 ]
pages+=("verify=$work/verify/index.html")
"$caucus" forecast shop.json --require 'P(longer:1h)<5%' --out "$work/forecast" >"$work/said" 2>&1
"$caucus" forecast shop.json --vary max_failed_nodes=0,1 --runs 50 --out "$work/vary" >"$work/said" 2>&1
"$caucus" tune shop.json --candidates 2 --runs 64 --held-out 400 --out "$work/tune" >"$work/said" 2>&1 || [ $? = 1 ]
"$caucus" scenario new --nodes 12 --sites 2 --witness --database >"$work/metro.json"
"$caucus" simulate "$work/metro.json" --fault site_power:site=west,at=40m --out "$work/night" >"$work/said" 2>&1 || [ $? = 1 ]
pages+=("readme-report=$work/night/report.html")
"$caucus" forecast "$work/metro.json" --assume typical --vary max_failed_nodes=0,1,4,11 --runs 1000 \
    --out "$work/readme-comparison" >"$work/said" 2>&1
for name in forecast vary tune readme-comparison; do pages+=("$name=$work/$name/index.html"); done
cd "$keep"
NODE_PATH=$work/node_modules node "$top/tests/report/look.js" "${pages[@]}"
