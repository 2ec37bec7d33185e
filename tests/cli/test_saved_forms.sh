#!/bin/sh
# Each form in which people save a configuration is read, by an ordinary user, and gives the same cluster.
. tests/lib/checks.sh
cluster=$PWD/tests/cli/capture/cluster.xml
corosync=$PWD/tests/cli/capture/corosync.conf
mkdir "$tmp/bin" "$tmp/scratch"
cp "$CAUCUS" "$CAUCUS-run" "$tmp/bin/"
chmod 755 "$tmp" "$tmp/bin"
chmod 1777 "$tmp/scratch"
cd "$tmp"
umask 022
PATH=$PATH:/usr/sbin

# That user's PATH has no sbin.
become='setpriv --reuid=65534 --regid=65534 --clear-groups'
$become test -x "$tmp/bin/caucus" 2>/dev/null || become=
printf '#!/bin/sh\nexec %s env PATH=/usr/bin:/bin TMPDIR="%s" "%s" "$@"\n' "$become" "$tmp/scratch" "$tmp/bin/caucus" >as-user
chmod +x as-user
installed=$CAUCUS
CAUCUS=$tmp/as-user

# Each of these files shows which CIB and which corosync.conf were read: cora has 2 votes in the right one.
sed 's/name="stonith-enabled" value="true"/name="stonith-enabled" value="false"/' "$cluster" >cib.xml
sed 's/epoch="41"/epoch="9"/' "$cluster" >old.xml
sed 's/quorum_votes: 2/quorum_votes: 3/' "$corosync" >corosync.conf
crm_simulate --simulate --quorum true --node-up anna --node-up bert --node-up cora --xml-file cib.xml \
    --save-output live.xml >/dev/null
chmod 644 live.xml

# reads FILE [MEMBER]: fencing is off in it, and cora's 3 votes of 5 cannot be missed.
reads() {
    ends 1 check "$1" --format json
    is '[.Findings[] | select(.Rule == "fencing" or .Reason == "QuorumWouldBeLost") | .Node]' '[null,"cora"]'
    [ $# = 1 ] || expect_match err "assumed: archive: $2 "
}

# place FILE PATH...
place() {
    source=$1
    shift
    for path; do install -D -m 644 "$source" "$path"; done
}

echo "pcs config backup"
tar -cjf backup.tar.bz2 cib.xml corosync.conf
reads backup.tar.bz2

echo "crm report: a node that was away has an old CIB, and equal files are links"
place old.xml report/anna/cib.xml report/cora/cib.xml
place live.xml report/bert/cib.xml
place corosync.conf report/corosync.conf
for node in anna bert cora; do ln -s ../corosync.conf "report/$node/"; done
tar -cjf report.tar.bz2 report
reads report.tar.bz2 report/bert/cib.xml
ends 0 capture --cib report.tar.bz2 --questions 0
is '[.nodes[].votes]' '[1,1,3]'

echo "crm_report: the status is in cib.xml.live, and the nodes' corosync.conf differ"
place cib.xml pcmk/anna/cib.xml pcmk/bert/cib.xml
place live.xml pcmk/bert/cib.xml.live
place "$corosync" pcmk/anna/corosync.conf pcmk/cora/corosync.conf
place corosync.conf pcmk/bert/corosync.conf
echo 'Could not connect to the CIB' >pcmk/anna/cib.xml.live
tar --sort=name -czf pcmk.tar.gz pcmk
reads pcmk.tar.gz pcmk/bert/cib.xml.live
is '.PartlyApplied | index("available")' null

echo "sos report"
place live.xml sos/sos_commands/pacemaker/crm_report/bert/cib.xml.live
place corosync.conf sos/etc/corosync/corosync.conf
echo 'node 1: other' >sos/sos_commands/pacemaker/crm_configure_show
tar --format=pax -cJf sosreport.tar.xz sos
reads sosreport.tar.xz sos/sos_commands/pacemaker/crm_report/bert/cib.xml.live

echo "a scheduler input, whatever its name"
bzip2 <live.xml >input
ends 1 check ./input --corosync-conf backup.tar.bz2 --format json
is '[.Findings[] | select(.Reason == "QuorumWouldBeLost") | .Node]' '["cora"]'

echo "crm configure show"
cat >show.txt <<'END'
# The shop
node 1: anna
node 2: bert
node 3: cora
primitive db ocf:absent:agent \
	params passwd="planted; $(secret)" \
	op monitor interval=10s
xml <primitive id="web" class="systemd" type="nginx"/>
location db-not-bert db -inf: bert
location db-not-cora db -inf: cora
property cib-bootstrap-options: \
	cluster-name=shop \
	stonith-enabled=false
END

mask_wording '/typo.txt: /s/\(.*\)/(...)/; s/(cut[.a-z]*: [^:(]*)[:(].*/\1.../' # the messages of crmsh and libarchive

# file_is_refused FILE FACT
file_is_refused() {
    expect_refusal 65 "$2" check "$1"
    want "$1: no message has a password" [ "$(grep -c planted err)" = 0 ]
}
rm -r sos/sos_commands/pacemaker/crm_report
printf '%s\n' 'crm(live/anna)configure# show' "$(cat show.txt)" 'anna:~ # exit' >prompt.txt
mkdir -m 1777 home
if $become env HOME="$tmp/home" crm options show 2>&1 </dev/null | grep -q 'denied. The current user\|starting with "sudo"'; then
    ends 65 check show.txt # newer versions of crmsh refuse an ordinary user
    expect_match err haclient
else
    wording_part crmsh
    ends 1 check show.txt
    want "the text has fencing off: $(cat out err)" grep -q 'stonith-enabled=false' out
    expect_wording out '^error: anna: .*db-not-bert'
    cp show.txt sos/sos_commands/pacemaker/crm_configure_show
    tar -cf text.tar sos
    reads text.tar sos/sos_commands/pacemaker/crm_configure_show
    sed 's/^primitive/primitve/' show.txt >typo.txt
    file_is_refused typo.txt 'typo.txt: line 5: "primitve".*`crm configure save xml FILE`'
    { cat show.txt && echo commit; } >commands.txt
    file_is_refused commands.txt "line $(wc -l <commands.txt): \"commit\""
    ends 1 check prompt.txt
    expect_wording err 'assumed: .* 2 '
    wording_part
fi
sed 's/ocf:absent:agent/"two words"/' show.txt >agent.txt
file_is_refused agent.txt 'statement 4 '
sed 's/type="nginx"/type="two words"/' show.txt >agent.txt
file_is_refused agent.txt 'statement 5 '
{ cat show.txt; printf '# a comment\0\nproperty more: stonith-enabled=true\n'; } >nul.txt
file_is_refused nul.txt 'nul.txt: .*NUL'

sed 's/passwd="planted;/passwd=********/' show.txt >scrubbed.txt
file_is_refused scrubbed.txt 'statement 4 .*sos'

echo "zip and zstd"
place cib.xml Büro/cib.xml
LC_ALL=C.UTF-8 python3 -m zipfile -c mail.zip Büro corosync.conf
reads mail.zip
tar --zstd -cf backup.tar.zst cib.xml corosync.conf
reads backup.tar.zst
head -c 700 mail.zip >cut.zip
file_is_refused cut.zip 'cut.zip: '

echo "supportconfig: only ha.txt counts, whatever the epochs of the older copies"
section() { # TITLE FILE
    printf '#==[ Command ]======================================#\n# %s\n' "$1"
    cat "$2"
    echo
}
supportconfig() { # ANSWER-OF-CIBADMIN FILE-ON-DISK
    {
        section /etc/corosync/corosync.conf corosync.conf
        section '/usr/sbin/cibadmin -Q' "$1"
        section /var/lib/pacemaker/cib/cib-7.raw earlier.xml
        section /var/lib/pacemaker/cib/cib.xml "$2"
        printf 'a log after a crash\0\0goes on' | section /var/log/pacemaker/pacemaker.log -
    } >scc/ha.txt
    tar -cJf scc.txz scc
}
sed 's/epoch="41"/epoch="99"/' "$cluster" >earlier.xml
place earlier.xml scc/crm_report/anna/cib.xml
place "$corosync" scc/crm_report/corosync.conf
supportconfig live.xml earlier.xml
reads scc.txz scc/ha.txt
reads scc/ha.txt
truncate -s 65M scc/ha.txt
tar --sparse -cf long-logs.tar scc
reads long-logs.tar
supportconfig pcmk/anna/cib.xml.live cib.xml
reads scc.txz
expect_wording err 'assumed: .*\(ha.txt\|supportconfig\|cibadmin\)'
supportconfig pcmk/anna/cib.xml.live /dev/null
file_is_refused scc.txz 'scc.txz: .*CIB'

echo "text that was pasted with its prompt"
for prompt in 'anna:~ #' '[root@anna ~]#' "$(printf '\033[32mme@anna\033[0m:/tmp$\302\240')" '#'; do
    printf '%s\n' "$prompt cibadmin -Q" "$(cat cib.xml)" "$prompt " >pasted.txt
    printf '%s\n' "$prompt cat corosync.conf" "$(cat corosync.conf)" "$prompt" | tr '\n' '\r' >pasted.conf
    ends 1 check pasted.txt --corosync-conf pasted.conf --format json
    is '[.Findings[] | select(.Rule == "fencing" or .Reason == "QuorumWouldBeLost") | .Node]' '[null,"cora"]'
done
{ cat prompt.txt && echo logout; } >pasted.txt
file_is_refused pasted.txt 'line 15: '

echo "pcs"
for text in 'Cluster Name: shop\nResources:' '#!/bin/sh\n/usr/sbin/pcs -f new resource create db password=planted' \
    '[root@anna ~]# pcs property set a=b' '- hosts: all\n  tasks:\n    - command: pcs cluster setup shop'; do
    printf '%b\n' "$text" >pcs.txt
    file_is_refused pcs.txt 'pcs cluster cib >cib.xml'
done

echo "a saved file is only read"
printf '#!/bin/sh\ntouch "%s/scratch/started"\n' "$tmp" >marker
chmod +x marker
sed "s,ocf:absent:agent,ocf:heartbeat:../../../../..$tmp/marker," show.txt >agent.txt
file_is_refused agent.txt 'statement 4 '
sed "s,type=\"nginx\",type=\"../../../../..$tmp/marker\"," show.txt >agent.txt
file_is_refused agent.txt 'statement 5 '
want "the program that the text names must not be started" [ ! -e scratch/started ]
sed 's/ocf:absent:agent/stonith:cibadmin/' show.txt >agent.txt
file_is_refused agent.txt 'statement 4 '
# A shadow copy of the CIB would change the time of this directory.
mkdir spy shadows
touch -t 200101010000 shadows
printf '#!/bin/sh\ntouch "%s/spy/used"\nCIB_shadow_dir="%s/shadows" exec %s "$@"\n' "$tmp" "$tmp" \
    "$(command -v crm_simulate)" >spy/crm_simulate
chmod +x spy/crm_simulate
env CAUCUS_NODE_ROOT=/ PATH="$tmp/spy:$PATH" "$installed" check ./live.xml >out 2>err || [ $? = 1 ]
want "the scheduler must have been asked: $(cat err)" [ -e spy/used ]
want "no copy of the CIB may be written" [ -z "$(find shadows -newer cib.xml)" ]

echo "unreadable and damaged files"
install -m 000 cib.xml private.xml
wording_part unprivileged
[ "$(id -u)$become" = 0 ] || file_is_refused private.xml 'private.xml: Permission denied'
wording_part
tar -cf none.tar corosync.conf backup.tar.bz2
file_is_refused none.tar 'none.tar: .*cib.xml'
head -c 700 pcmk.tar.gz >cut.tar.gz
file_is_refused cut.tar.gz 'cut.tar.gz: '
truncate -s 9G huge
tar --sparse -cf huge.tar cib.xml huge
file_is_refused huge.tar '8 GiB'
truncate -s 5G huge second
tar --sparse -cf huge.tar cib.xml huge second
file_is_refused huge.tar '8 GiB'
rm second
truncate -s 65M pcmk/anna/cib.xml
tar --sparse -cf huge.tar pcmk
file_is_refused huge.tar 'pcmk/anna/cib.xml.*64 MiB'
truncate -s 0 huge
yes '# a comment' | head -c 17000000 >pcmk/anna/corosync.conf
tar -cf huge.tar pcmk/anna/corosync.conf
file_is_refused huge.tar 'corosync.conf.*16 MiB'

CAUCUS=$installed ends 65 plan - <cib.xml
expect_wording err XML

echo "nothing is unpacked or left behind"
tar -P --transform "s|^|$tmp/scratch/|" -cf absolute.tar cib.xml corosync.conf
reads absolute.tar
want "the temporary directory is empty: $(ls -A scratch)" [ -z "$(ls -A scratch)" ]

echo "a file that lists hosts is still one, whatever its name"
printf '// hosts\n{"caucus_cluster": 1, "contact": 1}' >hosts.txt
file_is_refused ./hosts.txt 'hosts.txt: .*contact'
ends 64 check ./hosts.txt --corosync-conf corosync.conf
echo "a reference to nothing is an error, and the studies name the way from a file to a scenario"
for element in '<rsc_colocation id="typo" score="1" rsc="absent" with-rsc="absent"/>' \
    '<rsc_order id="typo"><resource_set id="set"><resource_ref id="absent"/></resource_set></rsc_order>'; do
    sed "s,</constraints>,$element&," "$cluster" >dangling.xml
    ends 1 check dangling.xml --format json
    is '[.Findings[] | select(.Rule == "references") | .Message | test("absent")]' '[true]'
done
sed 's,</resources>,<primitive id="typo" template="absent"/>&,' "$cluster" >dangling.xml
ends 1 check dangling.xml
expect_wording out 'typo.*absent.*\[references\]'
CAUCUS=$installed ends 65 forecast ./cib.xml
want "forecast must name capture: $(cat err)" grep -q 'caucus capture --cib ./cib.xml' err

finish "$checks checks of saved configurations"
