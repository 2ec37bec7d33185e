#!/bin/sh
# `caucus plan` of a saved configuration asks Pacemaker's scheduler only what its answer needs. Calls are counted, so the
# speed of the machine does not matter.
. tests/golden/rig.sh
scheduler=$(PATH=$PATH:/usr/sbin command -v crm_simulate) || { echo "crm_simulate is missing" && exit 77; }
sed -e 's|</nodes>|<node id="far" type="remote" uname="far"/>&|' \
    -e 's|<resources>|&<primitive id="far" class="ocf" provider="pacemaker" type="remote"/>|' \
    tests/cli/capture/cluster.xml >"$tmp/remote.xml"
python3 -B tests/bench/guests.py 2 2 >"$tmp/guests.xml"
cd "$tmp"
mkdir bin
cat >bin/crm_simulate <<END
#!/bin/sh
echo "\$1" >>"$tmp/calls"
exec "$scheduler" "\$@"
END
chmod +x bin/crm_simulate
PATH=$tmp/bin:$PATH

# counted CODE ARGUMENT...: like `ends`, and sets `calls`.
counted() {
    : >calls
    ends "$@"
    calls=$(wc -l <calls)
}

for option in exclude=nobody may-stop=nothing max-parallel-nodes=9; do
    counted 65 plan ./remote.xml "--$option"
    want "--$option: the message has the value" grep -q "${option#*=}" err
    want "--$option: the resources are only placed" [ "$calls" -le 3 ]
done

counted 64 plan ./remote.xml --require 'duration<=soon'
want "a malformed requirement needs no call" [ "$calls" = 0 ]

counted 1 check ./remote.xml --format json
jq .Findings out >findings
for_check=$calls
counted 1 plan ./remote.xml --format json
want "a run that includes a remote node needs only the calls of the check" [ "$calls" = "$for_check" ]
want "the remote node is an obstacle" grep -q '"far: .*\[options\]"' out
want "the findings are those of the check" [ "$(jq -c '[.Findings[].Rule] | unique' out)" = "$(jq -c '[.[].Rule] | unique' findings)" ]
counted 1 plan ./remote.xml --exclude FAR --runs 10
want "without that node, the placement is Pacemaker's" [ "$calls" -gt "$for_check" ]

# The check of a plan reuses the drains that its capture has asked about.
counted 0 capture --cib guests.xml
for_capture=$calls
counted 0 plan ./guests.xml --runs 10
want "a plan needs no more calls than a capture" [ "$calls" -le "$for_capture" ]
finish "a plan refuses early what is cheap to refuse"
