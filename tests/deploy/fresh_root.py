#!/usr/bin/env python3
"""The packages' life in a Debian that has never seen this tree. By hand: it takes root, a network, 2 GB and some minutes.

A package of the released program is installed and given data; then it is upgraded, removed, installed, purged and installed
again, and each time the data must be there. Then a project of `bv new` is built with what the packages bring, and the tutorial is followed.
No systemd runs: the unit's command line is started as its user, in its folder, with a notify socket.
Once all is fetched it goes on in namespaces of its own, without a network. Nothing is installed on this machine.
"""
import argparse
import json
import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from as_systemd import WAIT_S, NotifySocket, read_unit

ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin", "HOME": "/root", "DEBIAN_FRONTEND": "noninteractive", "LANG": "C.UTF-8", "TERM": os.environ.get("TERM", "dumb")}
APT = "apt-get -qq -y --no-install-recommends -o Dpkg::Use-Pty=0 -o Dpkg::Options::=--force-confold"
UNIT = "lib/systemd/system/bitvelocity.service"
CONFIG = "etc/bitvelocity/node.toml"


def inside(root: Path, line: str) -> str:
    done = subprocess.run(["chroot", root, "sh", "-ec", line], env=ENVIRONMENT, capture_output=True, text=True)
    assert done.returncode == 0, f"{line} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-3000:]}"
    return done.stdout.strip()


def apart(root: Path, command: list[str]) -> int:
    """With a loopback, processes and mounts of its own: all ends with it."""
    ready = 'ip link set lo up && mount --bind "$0" "$0" && mount -t proc proc "$0/proc" && exec "$@"'
    return subprocess.run(["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "sh", "-c", ready, root, *command]).returncode


def package_released(present: Path, program: Path, to: Path) -> None:
    """The first release had no package, and says nothing to systemd: this is the present one with its program, and a unit that asks nothing."""
    with tempfile.TemporaryDirectory() as folder:
        tree = Path(folder) / "tree"
        subprocess.run(["dpkg-deb", "--raw-extract", present, tree], check=True)
        shutil.copy(program, tree / "usr/bin/bv")
        (tree / "DEBIAN/md5sums").unlink()
        for file, old, new in ((UNIT, "Type=notify", "Type=exec"), (UNIT, "WatchdogSec=.*", ""), ("DEBIAN/control", "Version: .*", "Version: 0.1.0~released")):
            (tree / file).write_text(re.sub(f"(?m)^{old}$", new, (tree / file).read_text()))
        subprocess.run(["dpkg-deb", "-z1", "--build", tree, to], check=True, stdout=subprocess.DEVNULL)


def ask(path: str, body: object = None, key: str = "") -> Any:
    headers = {"X-User-Id": "boss", "Content-Type": "application/json", **({"Idempotency-Key": key} if key else {})}
    request = urllib.request.Request("http://127.0.0.1:8080" + path, json.dumps(body).encode() if body else None, headers)
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(request, timeout=30) as answer:
        return json.load(answer)


def wait_for_http() -> None:
    deadline = time.monotonic() + WAIT_S
    while True:
        try:
            ask("/readyz")
            return
        except OSError:
            if time.monotonic() > deadline:
                raise
        time.sleep(0.1)


@contextmanager
def service(root: Path) -> Iterator[None]:
    unit = read_unit(root / UNIT)
    inside(root, "install -d -o {User} -g {Group} -m {StateDirectoryMode} /var/lib/{StateDirectory}; rm -f /run/notify".format(**unit))
    told = NotifySocket(f"{root}/run/notify")
    os.chmod(told.name, 0o777)
    as_user = ["chroot", "--userspec={User}:{Group}".format(**unit), str(root), "env", "--chdir", unit["WorkingDirectory"]]
    variables = {"PATH": ENVIRONMENT["PATH"], "NOTIFY_SOCKET": "/run/notify", "WATCHDOG_USEC": unit.get("WatchdogSec", "0") + "000000"}
    with (root / "var/log/bitvelocity.log").open("ab") as log:
        node = subprocess.Popen([*as_user, *shlex.split(unit["ExecStart"])], env=variables, umask=int(unit["UMask"], 8), stdout=log, stderr=log)
    if unit["Type"] == "notify":
        told.wait_for("READY=1", node)
        yield
        subprocess.run([*as_user, *shlex.split(unit["ExecReload"])], env=ENVIRONMENT, check=True, stdout=subprocess.DEVNULL)
        told.wait_for("WATCHDOG=1", node, told.heard.count("WATCHDOG=1") + 2)
        told.drain()
        node.terminate()
        told.wait_for("STOPPING=1", node)
    else:
        wait_for_http()
        yield
        node.terminate()
    assert node.wait(int(unit["TimeoutStopSec"])) == 0, f"see {root}/var/log/bitvelocity.log"
    told.close()


def live(root: Path) -> None:
    events: list[Any] = []

    def serves(step: str) -> None:
        """All that was stored is there, and one more is taken, once."""
        def stored() -> list[Any]:
            # The first release showed times to the nanosecond.
            return list(json.loads(re.sub(r'(\.\d{3})\d+Z"', r'\1Z"', json.dumps(ask("/api/events?type=product")["items"]))))
        with service(root):
            # A later version may tell more of an event.
            assert all(then.items() <= now.items() for then, now in zip(events, stored(), strict=True)), f"{step}: {stored()} is not {events}"
            for number in range(len(events) + 1):
                product = {"sku": f"MUG-{number}", "name": "Mug", "category": "Kitchen", "price": {"minor": 1250, "currency": "EUR"}, "initialStock": 20}
                ask("/api/catalog/products", product, f"key-{number}")
            assert len(stored()) == len(events) + 1, stored()
            assert len(ask("/api/catalog/products")["items"]) == len(events) + 1
            events[:] = stored()
        print(f"ok  {step}: {inside(root, 'bv --version')}, events: {len(events)}", flush=True)

    present = "/packages/bitvelocity_*.deb"
    inside(root, f"{APT} install /packages/released.deb; test ! -e /etc/systemd/system/multi-user.target.wants/bitvelocity.service")
    (root / CONFIG).write_text(changed := (root / CONFIG).read_text() + "# changed\n")
    serves("the released program")
    inside(root, f"{APT} install {present}; bv contracts check /var/lib/bitvelocity/data")
    serves("upgraded")
    inside(root, f"{APT} remove bitvelocity; test ! -e /usr/bin/bv; {APT} install {present}")
    assert (root / CONFIG).read_text() == changed
    serves("removed and installed, with the config as it was")
    inside(root, f"{APT} purge bitvelocity; test ! -e /{CONFIG}; {APT} install {present}")
    serves("purged and installed")
    assert not inside(root, "find /var/lib/bitvelocity ! -user bitvelocity -o -type d -perm /077")
    inside(root, f"{APT} install /packages/*bitvelocity*.deb curl; pkg-config --libs bitvelocity-client; test -z \"$(dpkg --verify bitvelocity)\"")
    began = time.monotonic()
    inside(root, "cd $(mktemp -d); bv new shop; cd shop; meson setup build; meson test -C build --print-errorlogs; build/shop --version; rm -r ${PWD%/shop}")
    print(f"ok  with all packages a new project is built and passes its tests, in {time.monotonic() - began:.0f} s")
    shutil.copy(Path(__file__).resolve().parents[1] / "outside/page.py", root / "root")
    inside(root, "cd $(mktemp -d); python3 /root/page.py /usr/share/doc/bitvelocity/docs/start/tutorial.md; rm -r $PWD")
    print("ok  the tutorial, as the packages have it, is followed to its end")


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--packages", type=Path, metavar="FOLDER", help="what tools/package has made")
    parser.add_argument("--released", type=Path, metavar="BV", help="the program of the release before")
    parser.add_argument("--keep", type=Path, metavar="ROOT", help="make the root folder here, and leave it")
    parser.add_argument("--mirror", default="", help="of Debian; default: that of debootstrap")
    parser.add_argument("--enter", type=Path, metavar="ROOT", help="instead: a shell in a root folder that was kept, without a network")
    parser.add_argument("--live", type=Path, help=argparse.SUPPRESS)
    options = parser.parse_args()
    if os.geteuid() != 0 or not shutil.which("debootstrap"):
        parser.error("it needs root, and the package debootstrap")
    if options.live:
        live(options.live)
        return 0
    if options.enter:
        root = options.enter.resolve()
        return apart(root, ["chroot", str(root), "env", "-i", "--chdir=/root", *(f"{name}={value}" for name, value in ENVIRONMENT.items()), "bash"])
    if not options.packages or len(present := list(options.packages.glob("bitvelocity_*.deb"))) != 1 or not options.released or not options.released.is_file():
        parser.error("name a folder with the --packages of one version, and the --released program")
    if options.keep and options.keep.exists():
        parser.error(f"--keep: {options.keep} is there already")
    with tempfile.TemporaryDirectory(prefix="bv-root-") as scratch:
        root = (options.keep or Path(scratch) / "root").resolve()
        print(f"Debian 12 into {root}", flush=True)
        subprocess.run(["debootstrap", "--variant=minbase", "bookworm", root, *options.mirror.split()], check=True, stdout=subprocess.DEVNULL)
        shutil.copytree(options.packages, root / "packages")
        package_released(present[0], options.released, root / "packages/released.deb")
        inside(root, f"apt-get -qq update; {APT} --download-only install /packages/*bitvelocity*.deb curl")
        return apart(root, [sys.executable, "-B", __file__, "--live", str(root)])


if __name__ == "__main__":
    sys.exit(main())
