#!/bin/sh
# test_proxy.sh - apt, dnf and zypper use the proxy of the node's logins, and its password is in no output. The
# repository refuses requests that do not come through the proxy.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
. "$here/apt_box.sh"
. "$here/rpm_box.sh"
. "$here/cases.sh"
manager=dnf
command -v zypper >/dev/null || cannot "zypper is missing"
make_rpm_root "$here/test_proxy.sh" rhel

account='DOMAIN\me:planted/a@planted'
mkfifo "$BOX/proxy-port"
/usr/bin/python3 -u - "$root/srv" "$account" >"$BOX/proxy-port" 2>/dev/null <<'END' &
import base64, http.server, os, sys, urllib.parse
class Proxy(http.server.SimpleHTTPRequestHandler):
    def send_head(self):
        if self.headers["Proxy-Authorization"] != "Basic " + base64.b64encode(sys.argv[2].encode()).decode():
            self.send_response(407)
            self.send_header("Proxy-Authenticate", 'Basic realm="test"')
            self.send_header("Content-Length", "0")
            return self.end_headers()
        self.path = urllib.parse.urlsplit(self.path).path
        del self.headers["If-Modified-Since"]
        return super().send_head()
os.chdir(sys.argv[1])
server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy)
print(server.server_port)
server.serve_forever()
END
read -r port <"$BOX/proxy-port"
proxy=$account@127.0.0.1:$port
printf 'http_proxy="http://%s"\n' "$proxy" >"$root/etc/environment"
finds="($ids | length) == 1 and $result == \"ok\""

given app
build app 2
publish
repository_add updates
for manager in dnf zypper; do
    ask Scan
    check "$manager uses /etc/environment" "$finds"
done

package debs app 1
inside dpkg -i /srv/debs/app_1_all.deb >/dev/null
postinst='echo "cannot use $http_proxy"; echo "nor $http_proxy" >&2; exit 1' package debs app 2
index debs Debian stable
source_add debs "http://127.0.0.1:$port/debs"
echo 'Acquire::Retries 0;' >"$root/etc/apt/apt.conf.d/once"
printf 'export http_proxy=http://%s # unquoted\n' "$proxy" >"$root/etc/environment"
apt Scan
check "apt uses /etc/environment" "$finds"
echo 'no_proxy=127.0.0.1' >>"$root/etc/environment"
apt Scan
check "no_proxy counts" "$result == \"failed\""

: >"$root/etc/environment"
printf '%s\n' "gate='$proxy'" 'export {http,https}_proxy=$gate' 'proxy_off() {' 'http_proxy=' '}' >"$root/etc/profile.d/gate.sh"
chmod 666 "$root/etc/profile.d/gate.sh"
apt Scan
check "a login script that others can change is not run" "$result == \"failed\""
notes "but is named" proxy "gate.sh.*chmod go-w"
chmod 644 "$root/etc/profile.d/gate.sh"
apt Scan
check "one of root's is" "$finds and all(.[]; .note != \"proxy\")"
head -n 1 "$root/etc/profile.d/gate.sh" >"$root/etc/site.sh"
ln -s ../site.sh "$root/etc/profile.d/site.sh"
echo 'export http_proxy=${gate}' >"$root/etc/profile.d/sh.local"
echo 'touch /srv/greeted' >"$root/etc/profile.d/gate.sh"
apt Scan
check "so are sh.local, and a link to the script that sets its variable" "$finds"
holds "but no other script" test ! -e "$root/srv/greeted"
apt Stage --update app=2
check "the download" "$result == \"ok\""
apt Install --update app=2
check "a package that prints the proxy does not show its password" 'tostring | test("cannot use http") and (test("planted") | not)'
[ "$failed" = 0 ]
