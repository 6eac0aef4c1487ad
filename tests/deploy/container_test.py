"""Builds deploy/container/Containerfile with buildah from the build folder BV_BUILD, and runs the demo against the image.

The base image is made from Debian's mirror instead of pulled from a registry. The image listens on all interfaces, so it
runs in a network namespace that has only a loopback interface. All images and containers are in a temporary directory."""
import json
import os
import re
import shutil
import signal
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from local import ROOT, folder_for, output_of  # first: it extends the import path

from bv_node import eventually

IMAGE = "localhost/bitvelocity"
URL = "http://127.0.0.1:8080"
USER_ID = 10001
TIMEOUT_S = 120
BUILD_TIMEOUT_S = 1800


def reason_to_skip() -> str:
    if missing := [name for name in ("buildah", "mmdebstrap", "dh", "lintian", "ip", "nsenter") if not shutil.which(name)]:
        return f"missing {', '.join(missing)}: `tools/test --group packages` installs them"
    if os.geteuid() != 0 or subprocess.run(["unshare", "--mount", "--net", "true"], capture_output=True).returncode != 0:
        return "building and running the image needs root and namespaces"
    return ""


def apt_options() -> list[str]:
    """The settings with which this machine reaches its mirror."""
    settings = re.findall(r"(?mi)^Acquire::(?:Check-Valid-Until|Check-Date|https?::Proxy) .*", output_of("apt-config", "dump"))
    return [f"--aptopt={setting}" for setting in settings]


def innermost_process(pid: int) -> int:
    """The program that buildah runs, below its helper processes."""
    children = [child for file in Path(f"/proc/{pid}/task").glob("*/children") for child in file.read_text().split()]
    return innermost_process(int(children[0])) if children else pid


class container_test(unittest.TestCase):
    buildah: list[str]
    config: dict[str, Any]

    @classmethod
    def setUpClass(cls) -> None:
        if reason := reason_to_skip():
            raise unittest.SkipTest(reason)
        folder = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bv-deploy-")))
        cls.buildah = ["buildah", f"--root={folder}/storage", f"--runroot={folder}/run", "--storage-driver=vfs"]
        output_of(ROOT / "tools/package", "--build", os.environ.get("BV_BUILD", ROOT / "build"), "--out", folder / "packages",
                  environment={"DPKG_DEB_COMPRESSOR_LEVEL": "0"}, timeout_s=BUILD_TIMEOUT_S)
        output_of("mmdebstrap", "--mode=root", "--variant=minbase", "--skip=chroot/mount", "--skip=output/dev", *apt_options(),
                  "bookworm", folder / "base.tar", timeout_s=BUILD_TIMEOUT_S)
        base = output_of(*cls.buildah, "from", "scratch").strip()
        output_of(*cls.buildah, "add", base, folder / "base.tar", "/")
        output_of(*cls.buildah, "config", "--env", "PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", base)
        output_of(*cls.buildah, "commit", "--rm", base, "localhost/base")
        output_of(*cls.buildah, "bud", "--isolation=chroot", "--pull-never", "--build-arg=BASE=localhost/base", "--tag", IMAGE,
                  "--file", ROOT / "deploy/container/Containerfile", folder / "packages", timeout_s=BUILD_TIMEOUT_S)
        cls.config = json.loads(output_of(*cls.buildah, "inspect", "--type=image", IMAGE))["OCIv1"]["config"]

    def setUp(self) -> None:
        self.folder = folder_for(self)
        self.volume = self.folder / "volume"
        self.volume.mkdir(mode=0o700)
        os.chown(self.volume, USER_ID, USER_ID)
        # The network namespace exists until the input of cat is closed.
        holder = self.enterContext(subprocess.Popen(["unshare", "--net", "sh", "-ec", "ip link set lo up; echo ready; exec cat"],
                                                    stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout and holder.stdout.readline() == b"ready\n"
        self.in_network = ["nsenter", f"--net=/proc/{holder.pid}/ns/net", "env", "no_proxy=*"]

    def in_new_container(self, *options: str) -> list[str]:
        """The start of a command line that runs a program in the image, as the image's user."""
        container = output_of(*self.buildah, "from", "--pull-never", IMAGE).strip()
        self.addCleanup(output_of, *self.buildah, "rm", container)
        return [*self.in_network, *self.buildah, "run", "--isolation=chroot", *options, container, "--"]

    def node_command(self, *variables: str) -> list[str]:
        # `buildah run` ignores the image's entry point.
        options = [f"--volume={self.volume}:/var/lib/bitvelocity", *(f"--env={variable}" for variable in variables)]
        return [*self.in_new_container(*options), *self.config["Entrypoint"], *self.config["Cmd"]]

    def get(self, path: str) -> str:
        """Empty unless the request succeeds."""
        command = [*self.in_network, "curl", "--silent", "--fail", "--max-time", "30", "--header", "X-User-Id: ada", URL + path]
        return subprocess.run(command, capture_output=True, text=True).stdout

    def start_node(self) -> subprocess.Popen[bytes]:
        log_file = self.folder / "node.log"
        command = self.node_command("BV_AUTH_TRUST_NETWORK=true", "BV_NODE_SAMPLE_DATA=true")
        with log_file.open("ab") as log:
            node = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self.addCleanup(node.wait, TIMEOUT_S)
        self.addCleanup(node.terminate)
        eventually("the node is ready or has exited", lambda: node.poll() is not None or self.get("/readyz"), TIMEOUT_S)
        self.assertIsNone(node.poll(), log_file.read_text())
        return node

    def test_the_demo_delivers_an_order_which_a_new_container_finds_on_the_volume(self) -> None:
        node = self.start_node()
        (order,) = re.findall(r"order (\S+) is DELIVERED", output_of(*self.in_network, ROOT / "tools/demo", URL))
        os.kill(innermost_process(node.pid), signal.SIGTERM)  # buildah would turn the signal into SIGKILL
        self.assertEqual(node.wait(TIMEOUT_S), 0, (self.folder / "node.log").read_text())
        self.assertEqual({path.lstat().st_uid for path in self.volume.rglob("*")}, {USER_ID})
        self.start_node()
        self.assertEqual(json.loads(self.get(f"/api/orders/{order}"))["status"], "delivered")

    def test_the_node_does_not_start_until_the_network_is_declared_trusted(self) -> None:
        result = subprocess.run(self.node_command(), stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT_S)
        self.assertEqual(result.returncode, 2, result.stderr)
        self.assertIn("trust_network", result.stderr)

    def test_the_image_has_the_user_and_the_programs_that_the_chart_needs(self) -> None:
        script = "id -u; id -g; stat -c '%u %n' $PWD; for program in bv install sync mv; do command -v $program >/dev/null; done"
        self.assertEqual(output_of(*self.in_new_container(), "sh", "-ec", script).splitlines(),
                         [str(USER_ID), str(USER_ID), f"{USER_ID} /var/lib/bitvelocity"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
