#!/bin/sh
# When plug-ins offer too many updates together, the report names the limit and what to do.
. tests/lib/checks.sh
. tests/cli/alone.sh
umask 022
plugins=$tmp/node/usr/local/lib/caucus/plugins
mkdir -p "$plugins"
tee "$plugins/one" >"$plugins/two" <<'END'
#!/bin/sh
case $(cat) in
*'"verb":"Capabilities"'*) echo '{"capabilities":{"verbs":["Capabilities","Scan","Install"]}}' ;;
*) seq -f '{"update":{"id":"u%g"}}' 2049 ;;
esac
echo '{"result":"ok"}'
END
chmod 755 "$plugins"/*
ends 1 run local --backend local --force --no-forecast --cau-plugin-name one,two --out "$tmp/run"
expect_wording "$tmp/run/report.json" -m 1 -o '[^"]* 4096 [^"]*'
finish "the limit of updates is named"
