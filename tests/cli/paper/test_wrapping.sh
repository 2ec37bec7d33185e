#!/bin/sh
# Text fits a terminal. Files keep their lines, and neither data nor commands are ever split.
. tests/cli/paper.sh
unset COLUMNS
cluster 1 "$(primitive web)"
cd "$tmp"

# on_terminal ARGUMENTS: the screen, of 60 columns, is in `seen`.
on_terminal() {
    SHELL=/bin/sh TERM=dumb script -qec "stty cols 60; '$CAUCUS' $1" /dev/null </dev/null | tr -d '\r' >seen
}
in_file() {
    sh -c "'$CAUCUS' $1" >out 2>&1 || true
    want "$1 keeps its long lines in a file" [ "$(wc -L <out)" -gt 60 ]
}
# Only a single word or command may be wider.
fits() {
    on_terminal "$1"
    # shellcheck disable=SC2016 # backquotes of the text
    wide=$(grep '.\{61\}' seen | grep -vE '^ *([^ ]*|`[^`]*`.?|[$] caucus .*)$|^    (here|on [^:]*): ' || true)
    want "$1 must fit: $wide" [ -z "$wide" ]
    want "$1 splits a command: $(cat seen)" awk -F'`' 'NF > 0 && NF % 2 == 0 { exit 1 }' seen
}

for command in --help 'help options' 'testbed --help' 'policy explain soak' 'campaign deciders' 'scenario check shop' \
    'simulate shop --soak 1,5h' 'simulate shop --soak 1,5h >/dev/null' 'plan --help'; do
    fits "$command"
    in_file "$command"
    want "$command keeps its words" [ "$(tr -s ' \n' '  ' <seen)" = "$(tr -s ' \n' '  ' <out)" ]
done
expect_match seen '^  $ caucus plan .* --out saturday$'
fits 'simulate kinds-of-failure --engine heap'
fits 'simulate shop --engine heap --what-if'
on_terminal 'simulate shop --soak 1,5h 2>err'
want "a redirected message is one line" [ "$(grep -c '^ ' err)" = 0 ]

for command in 'campaign deciders --format json' 'scenario expand shop' 'scenario check shop --format json' \
    'status root@n1 --format json' 'report --dictionary'; do
    on_terminal "$command"
    in_file "$command"
    want "$command is the same on a terminal" cmp seen out
done

crm_attribute --set-name caucus-lock --id caucus-lock-marks --name caucus-marks --update damaged
fits 'status root@n1'
expect_match seen '^Marked '
in_file 'status root@n1'
crm_attribute --node n1 --name standby --update on
converge
fits 'status root@n1'
want "a node has one line: $(cat seen)" [ "$(sed -n '/^Node /,/^$/p' seen | grep -c .)" = 2 ]

mkdir -p "$paper/n1/usr/local/lib/caucus/plugins"
cat >"$paper/n1/usr/local/lib/caucus/plugins/sizes" <<'END'
#!/bin/sh
case $(cat) in
*Capabilities*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
*) for size in 999 999600 215232 1449000 68400000; do
    jq -nc --argjson size $size '{name: "libexample\($size)", version: "1:2.36-9+deb12u10", $size, restart: true}
        | {update: (. + {id: "\(.name)=\(.version)", title: "\(.name) \(.version)"})}'
done ;;
esac
echo '{"result":"ok"}'
END
chmod 755 "$paper/n1/usr/local/lib/caucus/plugins/sizes"
on_terminal 'scan root@n1 --cau-plugin-name sizes'
want "an update has one line, and a readable size: $(cat seen)" \
    [ "$(sed '1,/^n1: /d; /^[^ ]/,$d' seen | cut -c 1-8 | xargs)" = '999 B 1.0 MB 215 kB 1.4 MB 68 MB' ]

crm_attribute --name maintenance-mode --update true
fits 'check root@n1'
expect_match seen ': crm_attribute --name maintenance-mode --delete$'
finish "wrapping: $checks checks"
