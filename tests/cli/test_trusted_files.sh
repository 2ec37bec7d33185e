#!/bin/sh
# Nothing is run that another account can change, and the command that a refusal names fixes it.
. tests/lib/checks.sh
. tests/cli/alone.sh
umask 022
ran=$tmp/ran

# script PATH MODE
script() {
    printf '#!/bin/sh\necho "%s" >>%s\n' "$1" "$ran" >"$1"
    chmod "$2" "$1"
}

# refuse_then_fix CODE PROGRAM [OPTION]...: nothing may run. Then the named remedy is applied.
refuse_then_fix() {
    : >"$ran"
    update "$@"
    want "$*: nothing may run: $(cat "$ran")" [ ! -s "$ran" ]
    # shellcheck disable=SC2016 # backquotes of the message
    remedy=$(cat "$tmp/err" "$tmp/out" | sed -n 's/.*`\(ch[mo][^`]*\)`.*/\1/p' | head -n 1)
    want "$*: a remedy must be named: $(cat "$tmp/err")" [ -n "$remedy" ]
    sh -c "$remedy"
}

mkdir -m 777 "$tmp/shared"
script "$tmp/shared/pre" 644
refuse_then_fix 65 /bin/true --pre-update-script "$tmp/shared/pre"
script "$tmp/post" 666
refuse_then_fix 65 /bin/true --post-update-script "$tmp/post"
script "$tmp/gate" 777
refuse_then_fix 65 /bin/true --gate "command=$tmp/gate --now"
: >"$tmp/hook" # refused before it is read
chmod 666 "$tmp/hook"
! command -v curl >/dev/null || refuse_then_fix 65 /bin/true --notify "webhook=$tmp/hook"
script "$tmp/installer" 777
refuse_then_fix 1 "$tmp/installer" --max-retries-per-node 0

for options in "\"gate\": [\"command=echo >>$ran\"]" "\"notify\": [\"command=echo >>$ran\"]" \
    "\"notify\": [\"turn=echo >>$ran\"]" "\"pre_update_script\": \"$tmp/post\"" '"cau_plugin_arguments": [{"Command": "/bin/true"}]'; do
    echo "{$options}" >"$tmp/profile"
    chmod 666 "$tmp/profile"
    refuse_then_fix 65 /bin/true --profile "$tmp/profile"
done

echo "with the remedies applied it all runs, as does anybody's profile without commands"
echo '{"max_retries_per_node": 1, "gate": ["idle"]}' >"$tmp/profile"
chmod 666 "$tmp/profile"
update 0 "$tmp/installer" --profile "$tmp/profile" --pre-update-script "$tmp/shared/pre" \
    --post-update-script "$tmp/post" --gate "command=$tmp/gate"
want "scripts, gate and installer must run: $(cat "$ran")" [ "$(sort -u "$ran" | wc -l)" = 4 ]

truncate -s 65M "$tmp/huge"
update 65 /bin/true --pre-update-script "$tmp/huge"
expect_wording "$tmp/err" 'huge: .*64 MiB'

echo "a directory above the plug-ins'"
mkdir -p "$tmp/node/usr/local/lib/caucus/plugins"
script "$tmp/node/usr/local/lib/caucus/plugins/own" 755
chmod 777 "$tmp/node/usr/local/lib"
: >"$ran"
"$CAUCUS" scan local --backend local --cau-plugin-name own >"$tmp/out" 2>&1 || :
expect_match "$tmp/out" "chmod go-w $tmp/node/usr/local/lib\`"
want "the plug-in must not run" [ ! -s "$ran" ]

if [ "$(id -u)" = 0 ]; then
    echo "another user's files, unless that user has called sudo; never for the role"
    echo "{\"pre_update_script\": \"$tmp/post\"}" >"$tmp/profile"
    chmod 644 "$tmp/profile"
    chown 65534 "$tmp/profile" "$tmp/post" "$tmp/installer"
    export SUDO_UID=65534
    update 0 "$tmp/installer" --profile "$tmp/profile"
    ends 65 role test local --pre-update-script "$tmp/post"
    expect_match "$tmp/err" "chown root $tmp/post"
    unset SUDO_UID
    refuse_then_fix 65 /bin/true --profile "$tmp/profile"
    refuse_then_fix 65 /bin/true --profile "$tmp/profile" # now for its script
fi

finish "root runs nothing that others can change"
