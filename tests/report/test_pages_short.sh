#!/bin/bash
# A sample of accessibility.sh and plan.sh: the pages of a failed run, a plan and a comparison, in headless Chromium.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

"$caucus" simulate kinds-of-failure --engine heap --out "$work/run" >/dev/null || [ $? = 2 ]
"$caucus" plan shop.json --runs 10 --out "$work/plan" >/dev/null
"$caucus" scenario new --nodes 2 --database postgresql >"$work/pair.json"
echo '{"campaign": 1, "scenario": "pair.json", "assume": "typical", "runs": 100, "policies": [{"name": "caucus"},
    {"name": "ansible-loop", "decider": "ansible", "settings": {"serial": 1}}]}' >"$work/tools.json"
"$caucus" campaign "$work/tools.json" --out "$work/tools" >/dev/null
cd "$keep" || exit
NODE_PATH=$work/node_modules node "$top/tests/report/look.js" "run=$work/run/report.html" "plan=$work/plan/index.html" \
    "comparison=$work/tools/campaign.html"
