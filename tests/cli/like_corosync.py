#!/usr/bin/env python3
"""like_corosync.py SEED... - the rule boot-files has a finding exactly if real Corosync would not rejoin with all links.

Each seed starts a pair with random settings, and makes one edit on the second node. Then the rule is asked, and that
node's Corosync is restarted. The seed selects the edit, so as many successive seeds as there are edits try them all.
"""
import contextlib
import os
import random
import re
import subprocess
import sys
import time
from pathlib import Path
from typing import Callable

sys.dont_write_bytecode = True
from boot_probe import enter_namespaces, judge_seeds, probe, run  # noqa: E402

CONF = Path("/etc/corosync/corosync.conf")
KEY = Path("/etc/corosync/authkey")
JOIN_SECONDS = 120  # only a failing test waits so long
STAY_OUT_SECONDS = 4
PRIVATE = ("/run", "/dev/shm", "/etc/corosync", "/var/lib/corosync")

Edit = Callable[[], object]


def substitute(pattern: str, replacement: str) -> Edit:
    def edit() -> None:
        text, count = re.subn(pattern, replacement, CONF.read_text(), flags=re.MULTILINE)
        assert count > 0, pattern
        CONF.write_text(text)
    return edit


def add(section: str, lines: str) -> Edit:
    """Adds lines at the end of a section, where they override earlier ones."""
    return substitute(rf"^({section} {{\n(?: .*\n)*)", rf"\1 {lines}\n")


def replace_key() -> None:
    KEY.write_bytes(os.urandom(256))


def reload_and_replace_key() -> None:
    run("corosync-cfgtool", "-R")
    replace_key()


def use_key_file(get_key: Callable[[], bytes]) -> Edit:
    return lambda: (KEY.with_name("other").write_bytes(get_key()), add("totem", "keyfile: /etc/corosync/other")())


def rewrite_key_and_reload() -> None:
    KEY.write_bytes(KEY.read_bytes())
    run("corosync-cfgtool", "-R")


# Each edit has a name, and says whether it needs a pair with encryption. Corosync gives the verdict.
EDITS: list[tuple[str, bool, Edit]] = [
    ("nothing", True, lambda: None),
    ("a comment behind a number", False, add("totem", "token: 3000 # as advised")),
    ("a new key", True, replace_key),
    ("a lower config_version", False, substitute(r"config_version: \d+", "config_version: 3")),
    ("another cipher", True, add("totem", "crypto_cipher: aes192")),
    ("expected_votes spelled out", False, add("quorum", "expected_votes: 2")),
    ("another transport", False, add("totem", "transport: udpu\n crypto_cipher: none\n crypto_hash: none")),
    ("another port", False, add("totem", "interface {\n linknumber: 0\n mcastport: 5415\n }")),
    ("a new key after a reload", True, reload_and_replace_key),
    ("an equals sign", False, add("totem", "token = 3000")),
    ("no colon", False, add("totem", "token 10000")),
    ("a unit", False, add("totem", "token: 10s")),
    ("a longer token", False, add("totem", "token: 5000")),
    ("no key", True, KEY.unlink),
    ("a short key", True, lambda: KEY.write_bytes(b"short")),
    ("a key with other permissions", True, lambda: KEY.chmod(0o600)),
    ("the same key, reloaded", True, rewrite_key_and_reload),
    ("the same key in another file", True, use_key_file(KEY.read_bytes)),
    ("another key in another file", True, use_key_file(lambda: os.urandom(256))),
    ("a key that may be unused", False, replace_key),
    ("a missing log directory", False, add("logging", "to_logfile: yes\n logfile: /run/missing/log")),
    ("a log file", False, add("logging", "to_logfile: yes\n logfile: /run/corosync.log")),
    ("udpu with encryption", True, add("totem", "transport: udpu")),
    ("another hash", True, add("totem", "crypto_hash: sha512")),
    ("no encryption", False, add("totem", "crypto_cipher: none\n crypto_hash: none")),
    ("secauth", False, add("totem", "secauth: on")),
    ("a higher config_version", False, substitute(r"config_version: \d+", "config_version: 100")),
    ("no config_version", False, substitute(r"^ config_version: \d+\n", "")),
    ("another name of the cluster", False, add("totem", "cluster_name: renamed")),
    ("the default port spelled out", False, add("totem", "interface {\n linknumber: 0\n mcastport: 5405\n }")),
    ("comments", False, substitute("^", "# a comment {\n")),
    ("line ends of Windows", False, substitute("\n", "\r\n")),
    ("a lost brace", False, substitute(r"}\n\Z", "")),
    # Only knet. With udpu, Corosync joins with an address that the node lacks, but the rule still refuses that.
    ("another address", True, substitute(r"192\.0\.2\.2", "192.0.2.3")),
    ("another provider", False, substitute("corosync_votequorum", "corosync_votequorom")),
    ("an unknown user", False, substitute(r"\Z", "uidgid {\n uid: no-such-user\n}\n")),
]


def draw_file(dice: random.Random, needs_encryption: bool) -> str:
    encrypted = ["secauth: on", "crypto_cipher: aes256\n crypto_hash: sha256",
                 "transport: knet\n crypto_cipher: aes128\n crypto_hash: sha1"]
    plain = ["transport: knet", "transport: udpu", "crypto_cipher: none\n crypto_hash: none"]
    security = dice.choice(encrypted if needs_encryption else encrypted + plain)
    networks = ["192.0.2", "198.51.100"][:1 if "udpu" in security else dice.randint(1, 2)]
    nodes = "".join(f" node {{\n  name: n{i}\n  nodeid: {i}\n"
                    + "".join(f"  ring{link}_addr: {network}.{i}\n" for link, network in enumerate(networks))
                    + " }\n" for i in (1, 2))
    return (f"totem {{\n version: 2\n cluster_name: pair\n config_version: {dice.randint(4, 99)}\n token: 1000\n"
            f" {security}\n}}\n"
            "system {\n move_to_root_cgroup: no\n sched_rr: no\n allow_knet_handle_fallback: yes\n}\n"
            f"logging {{\n to_syslog: no\n to_stderr: {dice.choice(['yes', 'no'])}\n}}\n"
            f"quorum {{\n provider: corosync_votequorum\n}}\nnodelist {{\n{nodes}}}\n")


def set_up_network() -> tuple[str, ...]:
    """Makes this process n2. Returns the command that enters n1."""
    mounts = "".join(f"mount -t tmpfs tmpfs {folder} && " for folder in PRIVATE)
    run("sh", "-c", mounts + "hostname n2")
    holder = subprocess.Popen(["unshare", "--mount", "--net", "--uts", "sh", "-c",
                               mounts + "hostname n1 && echo && exec sleep infinity"], stdout=subprocess.PIPE)
    assert holder.stdout.readline()
    peer = ("nsenter", f"--target={holder.pid}", "--mount", "--net", "--uts", f"--wd={Path.cwd()}")
    run("ip", "link", "add", "n2", "type", "veth", "peer", "name", "n1", "netns", holder.pid)
    for i, prefix in ((1, peer), (2, ())):
        run(*prefix, "sh", "-c", f"ip address add 192.0.2.{i}/24 dev n{i} && ip address add 198.51.100.{i}/24 dev n{i} && "
                                 f"ip link set n{i} up && ip link set lo up")
    return peer


def start(prefix: tuple[str, ...] = ()) -> subprocess.Popen:
    return subprocess.Popen([*prefix, "corosync", "-f"], stderr=subprocess.DEVNULL)


def stop(corosync: subprocess.Popen) -> None:
    corosync.terminate()
    try:
        corosync.wait(20)
    except subprocess.TimeoutExpired:
        corosync.kill()
        corosync.wait()


def joins(corosync: subprocess.Popen, seconds: float) -> bool:
    """Returns whether n2 gains quorum, which takes both nodes, and does not exit over what it then learns."""
    deadline, successes = time.monotonic() + seconds, 0
    while successes < 3 and corosync.poll() is None and time.monotonic() < deadline:
        time.sleep(0.2)
        status = subprocess.run(["corosync-quorumtool", "-s"], capture_output=True, text=True, check=False).stdout
        successes = successes + 1 if re.search(r"Quorate: +Yes", status) else 0
    return successes == 3


def judge(seed: int, peer: tuple[str, ...]) -> bool:
    name, needs_encryption, edit = EDITS[seed % len(EDITS)]
    CONF.write_text(draw_file(random.Random(seed), needs_encryption))
    replace_key()
    for file in (CONF, KEY):
        subprocess.run([*peer, "tee", file], input=file.read_bytes(), stdout=subprocess.DEVNULL, check=True)
    first, second = start(peer), start()
    assert joins(second, JOIN_SECONDS), CONF.read_text()
    edit()
    findings, checksum = probe()
    peer_findings, peer_checksum = probe(peer)
    if not findings and checksum != peer_checksum:  # the rule corosync-key compares them
        findings = ["the keys differ"]
    stop(second)
    second = start()
    joined = joins(second, STAY_OUT_SECONDS if findings else JOIN_SECONDS)
    if joined and findings:  # Corosync can have quorum for a moment before it exits over what it has learned
        with contextlib.suppress(subprocess.TimeoutExpired):
            second.wait(JOIN_SECONDS)
        links = subprocess.run(["corosync-cfgtool", "-s"], capture_output=True, text=True, check=False).stdout
        joined = second.poll() is None and "disconnected" not in links
    stop(second)
    stop(first)
    agrees = joined != bool(findings) and not peer_findings
    print("ok" if agrees else "FAILED", f"{seed}, {name}:", "joins" if joined else "stays out", *findings, *peer_findings,
          flush=True)
    return agrees


if __name__ == "__main__":
    enter_namespaces()
    enter_peer = set_up_network()
    judge_seeds(lambda seed: judge(seed, enter_peer))
