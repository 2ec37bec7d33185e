#!/bin/sh
# A capture and a check of a cluster whose marked node n1 cannot start web [SPEC 10.3].
. tests/cli/paper.sh
marks='{"version": 1, "updates": [{"id": "app=2", "name": "app", "version": "2", "plugin": "apt"}],
    "marks": [{"node": "n1", "reason": "ServiceFailed", "service": "web", "states": "i"}]}'

# broken COUNT RESOURCES [CONSTRAINTS]
broken() {
    cluster "$@"
    cibadmin --create --scope crm_config --xml-text "<cluster_property_set id='caucus-lock'>
        <nvpair id='caucus-lock-marks' name='caucus-marks' value='$(echo "$marks" | base64 -w0)'/></cluster_property_set>"
    fails_to_start web n1
    converge --op-inject web_start_0@n1=1
}

# roles_are ROLES: each as SERVICE@NODE. With a fix for app=2, the simulated run must interrupt no service.
roles_are() {
    ends 0 capture --cib "$paper/cib"
    roles=$(jq -r '[.roles[] | "\(.service)@\(.node)"] | sort | join(" ")' "$tmp/out")
    want "the roles must be $1, are $roles" [ "$roles" = "$1" ]
    jq '.updates = [{id: "app2", plugin: "apt", suspect: true}, {id: "app3", plugin: "apt", replaces: ["app2"]}]' \
        "$tmp/out" >"$tmp/fix.json"
    ends 0 forecast "$tmp/fix.json" --runs 10 --format json
    expect_json "$tmp/out" '.Error == null and (.Services | all(.DownSeconds == 0))'
}

echo "the instances that the repair brings back are captured"
broken 2 "<clone id='c'><group id='g'>$(primitive first)$(primitive web)$(primitive last)</group></clone>"
roles_are 'first@n1 first@n2 last@n1 last@n2 web@n1 web@n2'

echo "none is invented if the instance has started elsewhere"
broken 3 "$(clone web Dummy clone-max=2)" "$(location web-clone n1 1000)"
roles_are 'web@n2 web@n3'

echo "a marked node that was removed from the configuration is ignored"
broken 3 "$(clone web)"
sed -i 's|<node id="1" uname="n1"/>||' "$paper/cib"
ends 0 capture --cib "$paper/cib"
is 'has("fail_counts")' false

# drain_is RULE: of the finding about the drain of n2.
drain_is() {
    "$CAUCUS" check root@n2 --format json >"$tmp/out" 2>"$tmp/err" || :
    is '[.Findings[] | select(.Node == "n2") | .Rule | select(startswith("drain"))]' "[\"$1\"]"
}

echo "the other node's drain waits for the repair, but no repair lifts a ban or a standby"
broken 2 "$(clone web)"
drain_is drain-waits
crm_attribute --node n1 --name standby --update on
converge
drain_is drains
broken 2 "$(primitive db)$(clone web)" "$(location db n1 -INFINITY)"
drain_is drains

finish "$checks checks"
