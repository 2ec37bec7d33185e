#!/bin/sh
# The size of a live CIB: a large one works, `check` warns before the limit, and a refusal names it.
. tests/cli/paper.sh
cluster 2 "$(primitive a)"
rm "$paper/bin/cibadmin"
mkdir "$paper/plain"
ln -s "$PWD/tests/cli/paper_tool.sh" "$paper/plain/cibadmin"
# White space after the document makes it large without giving the scheduler work.
cat >"$paper/bin/cibadmin" <<END
#!/bin/sh
$paper/plain/cibadmin "\$@" || exit
[ "\$*" != '--query --local' ] || head -c "\$(cat $paper/size)" /dev/zero | tr '\0' ' '
END
chmod +x "$paper/bin/cibadmin"

echo 49M >"$paper/size"
"$CAUCUS" check root@n1 >"$tmp/out" 2>&1 || :
want "check must warn: $(cat "$tmp/out")" grep -q ' 49 MiB.* 64 MiB.*\[cib-size\]' "$tmp/out"

echo 65M >"$paper/size"
ends 69 status root@n1
want "the refusal must name the limit: $(cat "$tmp/err")" grep -q 'CIB .* 64 MiB' "$tmp/err"

finish "the limit of a CIB is named"
