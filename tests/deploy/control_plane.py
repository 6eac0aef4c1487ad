"""A Kubernetes control plane on 127.0.0.1: etcd, kube-apiserver and the controllers that a StatefulSet needs.

There is no kubelet, so no container runs. `report_pods_ready` writes the pod status that a kubelet would write."""
import http.client
import json
import os
import secrets
import shutil
import ssl
import subprocess
import tempfile
import unittest
from collections.abc import Callable
from pathlib import Path
from typing import Any

from local import ROOT, output_of  # first: it extends the import path

from bv_node import eventually
from ports import free_ports

PROGRAMS = ROOT / "build-kubernetes"  # tools/install.sh puts them there
SEARCH_PATH = os.pathsep.join([str(PROGRAMS / "bin"), str(ROOT / "build-conda/bin"), os.environ.get("PATH", "")])
TIMEOUT_S = 240
POLL_INTERVAL_S = 0.25


def require_programs(*names: str) -> None:
    if missing := [name for name in names if not shutil.which(name, path=SEARCH_PATH)]:
        raise unittest.SkipTest(f"missing {', '.join(missing)}: `tools/test --group conda` fetches them with micromamba")


class ControlPlane:
    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.kubeconfig = folder / "kubeconfig"
        # Nothing else is inherited, so that no program finds the developer's own clusters or credentials.
        # CHECKPOINT_DISABLE turns off the update check of HashiCorp's libraries. Helm, etcd and Kubernetes have none.
        self.environment = {"PATH": SEARCH_PATH, "HOME": str(folder), "KUBECONFIG": str(self.kubeconfig), "CHECKPOINT_DISABLE": "1"}
        self.authority = folder / "certs/apiserver.crt"
        self.token = secrets.token_hex(16)
        self.port = free_ports(1)[0]
        self.servers: dict[str, subprocess.Popen[bytes]] = {}

    def start(self) -> None:
        client_url, peer_url = (f"http://127.0.0.1:{port}" for port in free_ports(2))
        output_of("openssl", "genrsa", "-out", self.folder / "accounts.key", "2048")
        (self.folder / "tokens.csv").write_text(f"{self.token},admin,1,system:masters\n")
        self.kubeconfig.touch(mode=0o600)
        self.kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": str(self.authority)}}],
            "users": [{"name": "test", "user": {"token": self.token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}]}))
        self.spawn("etcd", "--data-dir=etcd", f"--listen-client-urls={client_url}", f"--advertise-client-urls={client_url}",
                   f"--listen-peer-urls={peer_url}", f"--initial-advertise-peer-urls={peer_url}", f"--initial-cluster=default={peer_url}")
        self.spawn("kube-apiserver", f"--etcd-servers={client_url}", "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1",
                   "--endpoint-reconciler-type=none", f"--secure-port={self.port}", "--cert-dir=certs", "--token-auth-file=tokens.csv",
                   "--service-account-issuer=bv", "--service-account-key-file=accounts.key",
                   "--service-account-signing-key-file=accounts.key")
        self.wait_for("the API server is ready", self.is_ready)
        self.spawn("kube-controller-manager", f"--kubeconfig={self.kubeconfig}", "--secure-port=0", "--leader-elect=false",
                   "--controllers=statefulset,serviceaccount,disruption,garbagecollector")

    def spawn(self, program: str, *arguments: str) -> None:
        with (self.folder / f"{program}.log").open("wb") as log:
            self.servers[program] = subprocess.Popen([program, *arguments], cwd=self.folder, env=self.environment, stdout=log, stderr=log)

    def close(self) -> None:
        for server in self.servers.values():
            server.kill()
            server.wait()

    def wait_for(self, description: str, condition: Callable[[], object]) -> None:
        def is_met() -> bool:
            if condition():
                return True
            for program, server in self.servers.items():
                assert server.poll() is None, f"{program} exited:\n{(self.folder / f'{program}.log').read_text()[-3000:]}"
            return False
        eventually(description, is_met, TIMEOUT_S, POLL_INTERVAL_S)

    def request(self, method: str, path: str, body: object = None) -> tuple[int, bytes]:
        content_type = "application/merge-patch+json" if method == "PATCH" else "application/json"
        context = ssl.create_default_context(cafile=self.authority)
        connection = http.client.HTTPSConnection("127.0.0.1", self.port, timeout=60, context=context)
        try:
            connection.request(method, path, None if body is None else json.dumps(body),
                               {"Authorization": f"Bearer {self.token}", "Content-Type": content_type})
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def call(self, method: str, path: str, body: object = None) -> Any:
        status, content = self.request(method, path, body)
        assert 200 <= status < 300, f"{method} {path}: {status} {content!r}"
        return json.loads(content)

    def is_ready(self) -> bool:
        try:
            return self.request("GET", "/readyz")[0] == 200
        except OSError:  # including a certificate file that is not written yet
            return False


class Namespace:
    """A new namespace that enforces the `restricted` pod security level. Its release is named bv."""

    def __init__(self, plane: ControlPlane) -> None:
        self.plane = plane
        self.name = "shop-" + secrets.token_hex(4)
        self.core = f"/api/v1/namespaces/{self.name}"
        self.stateful_set_path = f"/apis/apps/v1/namespaces/{self.name}/statefulsets/bv"
        labels = {"pod-security.kubernetes.io/enforce": "restricted"}
        plane.call("POST", "/api/v1/namespaces", {"metadata": {"name": self.name, "labels": labels}})
        plane.wait_for("the default service account exists", lambda: plane.request("GET", f"{self.core}/serviceaccounts/default")[0] == 200)

    def objects(self, resource: str, group: str = "") -> dict[str, Any]:
        """By name. `group` is empty for the core API."""
        prefix = f"/apis/{group}/v1/namespaces/{self.name}" if group else self.core
        return {item["metadata"]["name"]: item for item in self.plane.call("GET", f"{prefix}/{resource}")["items"]}

    def ingresses(self) -> dict[str, Any]:
        return self.objects("ingresses", "networking.k8s.io")

    def images(self) -> list[str]:
        return [pod["spec"]["containers"][0]["image"] for _, pod in sorted(self.objects("pods").items())]

    def pod_ids(self) -> list[str]:
        return [pod["metadata"]["uid"] for _, pod in sorted(self.objects("pods").items())]

    def report_pods_ready(self) -> None:
        # The time is in the past so that minReadySeconds has elapsed.
        status = {"phase": "Running", "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:00Z"}]}
        for name, pod in self.objects("pods").items():
            if pod["status"]["phase"] == "Pending":
                code, content = self.plane.request("PATCH", f"{self.core}/pods/{name}/status", {"status": status})
                assert code in (200, 404), content  # a rollout may have deleted the pod

    def wait_for_rollout(self) -> None:
        def is_complete() -> bool:
            self.report_pods_ready()
            stateful_set = self.plane.call("GET", self.stateful_set_path)
            spec, status = stateful_set["spec"], stateful_set["status"]
            return bool(status.get("observedGeneration") == stateful_set["metadata"]["generation"]
                        and status.get("readyReplicas") == spec["replicas"]
                        and status.get("updatedReplicas", 0) >= spec["replicas"] - spec["updateStrategy"]["rollingUpdate"]["partition"])

        self.plane.wait_for("the rollout is complete", is_complete)

    def run(self, *command: object, code: int = 0, pods_start: bool = True) -> str:
        """Runs a client, checks its exit code and returns its output. With `pods_start`, new pods become ready meanwhile."""
        with tempfile.TemporaryFile("w+") as output:
            process = subprocess.Popen([str(word) for word in command], env=self.plane.environment, stdin=subprocess.DEVNULL,
                                       stdout=output, stderr=output)

            def has_exited() -> bool:
                if pods_start:
                    self.report_pods_ready()
                return process.poll() is not None

            try:
                self.plane.wait_for(f"{command} exits", has_exited)
            finally:
                process.kill()
                process.wait()
            output.seek(0)
            text = output.read()
        assert process.returncode == code, f"{command} exited with {process.returncode}, not {code}:\n{text[-4000:]}"
        return text


class ControlPlaneCase(unittest.TestCase):
    """One control plane for the class, and one namespace for each test."""
    plane: ControlPlane

    @classmethod
    def setUpClass(cls) -> None:
        require_programs("etcd", "kube-apiserver", "kube-controller-manager")
        cls.plane = ControlPlane(Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="bv-deploy-"))))
        cls.addClassCleanup(cls.plane.close)
        cls.plane.start()

    def setUp(self) -> None:
        self.namespace = Namespace(self.plane)
