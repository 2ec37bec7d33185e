#!/bin/bash
# A sample of accessibility.sh and plan.sh: the pages of a failed run and of a plan, in headless Chromium.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

"$caucus" simulate kinds-of-failure --engine heap --out "$work/run" >/dev/null || [ $? = 2 ]
"$caucus" plan shop.json --runs 10 --out "$work/plan" >/dev/null
cd "$keep" || exit
NODE_PATH=$work/node_modules node "$top/tests/report/look.js" "run=$work/run/report.html" "plan=$work/plan/index.html"
