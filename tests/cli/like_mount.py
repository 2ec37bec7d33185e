#!/usr/bin/env python3
"""like_mount.py SEED... - the rule boot-files has a finding exactly if `mount -a` fails.

Each seed makes an fstab of random ordinary entries and one special entry, which the seed selects. The entries avoid the
points in which a boot differs from `mount -a`: systemd creates mount points, and needs no optional entry to succeed.
"""
import os
import random
import subprocess
import sys
import uuid
from pathlib import Path

sys.dont_write_bytecode = True
from boot_probe import enter_namespaces, judge_seeds, probe, run, skip  # noqa: E402

ROOT = Path("/run/root")
MOUNTS = Path("/run/mounts")
FORMATS = {"ext2": "mke2fs -q -t ext2", "ext3": "mke2fs -q -t ext3", "ext4": "mke2fs -q -t ext4",
           "data": "mke2fs -q -t ext4", "swap": "mkswap -q", "blank": "true"}

# SOURCE TYPE OPTIONS. Only the special entry uses devices other than {data}.
ORDINARY = ["{data} ext4 defaults", "UUID={uuid} ext4 noatime,nodev", "LABEL={label} auto defaults",
            'UUID="{uuid}" ext4 defaults,x-systemd.device-timeout=5', "tmpfs tmpfs size=10%,mode=1777,uid=root",
            "/dev/gone xfs nofail", "{blank} ext4 noauto", "/run/root none bind", "none ramfs defaults"]
SPECIAL = ["{ext4} ext4 errors=remount-ro,commit=30,user_xattr,acl,comment=text", "{blank} ext4 defaults",
           "{ext4} ext4 noatme", "{ext4} ext3 defaults", "vg0/lv ext4 defaults", "{swap} ext4 defaults",
           "{ext2} ext4 defaults", "tmpfs tmfs defaults", "/run/image ext4 loop,ro", "{blank} auto defaults",
           "{swap} auto defaults", "{ext4} ext4 default", "{ext4} ext4 errors=remount", "{ext4} auto noatme",
           "{ext4} xfs defaults", "{ext4} etx4 defaults", "{ext4} vfat defaults", "{ext4} xfs,ext4 defaults",
           "{ext4} ext2 defaults", "{ext3} ext2 defaults", "{ext3} ext3 data=ordered", "{ext3} ext4 defaults",
           "{ext2} ext3 defaults", "/dev/gone ext4 defaults", "UUID=0{uuid} ext4 defaults", "LABEL=x{label} ext4 defaults",
           "/run/image ext4 defaults", "/run/no-image ext4 loop", "/run/no-image ext4 defaults", "tmpfs tmpfs size=lots",
           "tmpfs tmpfs nosuid,noexec,nr_inodes=1k,strictatime", "{ext4} ext4 nobootwait",
           "{ext4} ext4 rw,user,exec,nouser,auto,async,lazytime,discard,X-mount.mkdir", "{ext4} ext4 defaults,,noatime",
           "/dev/gone ext4 x-systemd.required-by=local-fs.target", "{ext4} ext4 data=journal,nodelalloc,private"]


def make_devices() -> dict[str, str]:
    """Returns the names that entries use. The loop devices vanish with this process."""
    names = {"uuid": str(uuid.uuid4())}
    label = f"a {names['uuid'][:8]}"
    names["label"] = label.replace(" ", r"\040")
    for name, command in FORMATS.items():
        image = f"/run/{name}.image"
        run("truncate", "-s", "16M", image)
        run(*command.split(), *(["-U", names["uuid"], "-L", label] if name == "data" else []), image)
        attached = subprocess.run(["losetup", "--find", "--show", image], capture_output=True, text=True, check=False)
        if attached.returncode != 0:
            skip("no loop device can be attached here")
        names[name] = attached.stdout.strip()
        os.open(names[name], os.O_RDONLY)
        run("losetup", "--detach", names[name])  # deferred while the device is open
    run("mke2fs", "-q", "-t", "ext4", "/run/image", "16M")
    return names


def judge(seed: int, names: dict[str, str]) -> bool:
    dice = random.Random(seed)
    special = SPECIAL[seed % len(SPECIAL)]
    entries = [*dice.sample(ORDINARY, 3), special]
    dice.shuffle(entries)
    run("mount", "-t", "tmpfs", "tmpfs", MOUNTS)
    lines = ["# a comment", ""]
    for i, entry in enumerate(entries):
        source, kind, options = entry.format(**names).split()
        folder = MOUNTS / dice.choice([f"{i}", f"with blank {i}", f"a-b%{i}"])
        folder.mkdir()
        fields = [source, str(folder).replace(" ", r"\040"), kind, options, *dice.choice(["", "0 0", "0 2"]).split()]
        lines.append(dice.choice([" ", "\t", "   "]).join(fields))
    fstab = ROOT / "etc/fstab"
    fstab.write_text("\n".join(lines) + "\n")
    findings, _ = probe()
    mounted = subprocess.run(["mount", "--all", "--fstab", fstab], capture_output=True, check=False).returncode == 0
    run("umount", "--recursive", MOUNTS)
    agrees = mounted != bool(findings)
    print("ok" if agrees else "FAILED", f"{seed}, {special}:", "mounts" if mounted else "fails", *findings, flush=True)
    if not agrees:
        print(fstab.read_text())
    return agrees


if __name__ == "__main__":
    enter_namespaces()
    os.environ["CAUCUS_NODE_ROOT"] = str(ROOT)
    MOUNTS.mkdir()
    (ROOT / "etc").mkdir(parents=True)
    for shared in ("dev", "run"):
        (ROOT / shared).symlink_to(f"/{shared}")
    devices = make_devices()
    judge_seeds(lambda seed: judge(seed, devices))
