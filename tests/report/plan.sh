#!/bin/bash
# plan.sh [DIR] - the page of a plan in headless Chromium, for 2 nodes and for 16 nodes with 1,000 updates: the
# accessibility check, markup in names, and the decision on the first printed sheet. Pictures and PDFs stay in DIR.
#
# Needs what accessibility.sh does, pdftotext, and Pacemaker's tools. Exit: 0 all well, 1 not, 77 something is missing.
# shellcheck source=tests/report/lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/lib.sh"
command -v pdftotext >/dev/null || { echo "skipped: pdftotext is missing"; exit 77; }

cat >"$work/make.sh" <<'END'
. tests/cli/paper_packages.sh
cluster_with_repo "$NODES"
{ echo '<b>bold</b> 2&amp;' && seq -f 'package-%04g 1:2.36-9+deb12u10' 2 "$UPDATES"; } >"$paper/repo"
"$CAUCUS" plan root@n1 --cau-plugin-name repo --skip packages,sources,proxy,room,restart,versions \
    --window 'Sat 08:00-20:00 UTC' --reason '<script>alert(1)</script>' --out "$OUT"
END
cd "$top"
CAUCUS=$caucus NODES=2 UPDATES=3 OUT=$work/small sh "$work/make.sh"
CAUCUS=$caucus NODES=16 UPDATES=1000 OUT=$work/large sh "$work/make.sh"
cd "$keep"
NODE_PATH=$work/node_modules node "$top/tests/report/look.js" "small=$work/small/index.html" "large=$work/large/index.html"
for name in small large; do
    sheet=$(pdftotext -l 1 -layout "$name.pdf" - | tr -s ' \n' ' ')
    for text in 'Ready: takes' '<b>bold</b>' '<script>' 'A typical run' 'What changes' 'What is interrupted' 'The worst case' \
        'The way back' 'skipped: packages' 'caucus run --plan' Digest Signature; do
        [[ $sheet = *"$text"* ]] || { echo "FAILED: $name: the first sheet lacks '$text'"; exit 1; }
    done
    [[ $sheet != *'The run in detail'* ]] || { echo "FAILED: $name: the details must start on a new sheet"; exit 1; }
done
[ "$(pdftotext large.pdf - | grep -c package-1000)" = 1 ] || { echo "FAILED: each update must be listed once"; exit 1; }
