#!/bin/sh
# `caucus verify --shard` and `--merge`: the answer of an unsplit search, and only from parts that belong together.
. tests/golden/rig.sh
without_pictures
CAUCUS=$plain
cp scenarios/testbed/real-01-clean.json "$tmp/three.json"
cp scenarios/testbed/real-06-witness-lost.json "$tmp/two.json"
cd "$tmp"

search() { # CODE ARGUMENT...
    search_code=$1
    shift
    ends "$search_code" verify three.json --fault-kinds crash,stop --faults 3 --budget 600 --require quorum "$@"
}

search 1 --out whole
sed '/^Page/s/whole/merged/' out >whole.txt
for i in 1 2 3; do
    search 0 --shard $i/3 --out p$i --jobs $i
done
search 1 --out merged --merge p3 p1 p2
want "the same text" cmp whole.txt out
want "the same files" diff -r whole merged
search 0 --shard 2/3 --out p2
expect_wording out '2/3.*p2'

# A budget far beyond all pairs, and more parts than there is work for single faults.
set -- verify two.json --fault-kinds stop,no_return --budget 1000000000000 --format json
ends 0 "$@"
cp out all.json
want "all pairs are tried" [ "$(jq .Covered.Pairs.All all.json)" = true ]
ends 0 "$@" --shard 1/2 --out a1
ends 0 "$@" --shard 2/2 --out a2
ends 0 "$@" --merge a1 --merge a2
want "the same answer of all pairs" cmp all.json out

search 65 --merge p2
expect_wording err ' 3 .*1, 3'
search 65 --merge p1
expect_wording err 2-3
want "no answer without all parts" [ ! -s out ]
cp -r p1 again
search 65 --merge p1 p2 p3 again
expect_wording err 'again: .*1/3.*p1'
search 0 --shard 3/4 --out of4
search 65 --merge p1 p2 of4
expect_wording err 'of4: .* 4 .*p1.* 3'

mkdir cut flipped
head -c 1000 p2/verify.part >cut/verify.part
cp p3/verify.part flipped/
printf '\377' | dd of=flipped/verify.part bs=1 seek=70 conv=notrunc 2>/dev/null
search 65 --merge p1 cut flipped nowhere
expect_wording err 'cut/verify.part: '
expect_wording err 'flipped/verify.part: '
expect_wording err 'nowhere/verify.part: '
search 0 --shard 2/3 --out cut
expect_wording out '2/3.*cut'

search 65 --max-retries-per-node 1 --merge p1 p2 p3
expect_wording err 'p1/verify.part: '
for other in '--seed 2' '--budget 601' '--fault-kinds hang' '--faults 2'; do
    # shellcheck disable=SC2086 # a flag and its value
    search 65 $other --merge p1 p2 p3
    expect_wording err 'p1/verify.part: .*--faults.*--budget.*--fault-kinds.*--seed'
done
search 65 --require 'out<=1' --merge p1 p2 p3
expect_wording err 'p1/verify.part: '
ends 65 verify three.json --fault-kinds crash,stop --faults 3 --budget 600 \
    --require 'quorum survives any one fault' --merge p1 p2 p3
expect_wording err 'p1/verify.part: '
echo >>bin/caucus-sim
search 65 --merge p1 p2 p3
expect_wording err 'p1/verify.part: '

search 64 --shard 1/3
search 64 --shard 4/3 --out x
search 64 --shard 1/3 --out x --merge p1
search 64 --scheduler slurm
search 64 --scheduler cron --out x
ends 64 verify --merge p1 three.json
expect_wording err -e --merge
want "nothing was made for wrong arguments" [ ! -e x ]

finish "parts of verify: $checks checks"
