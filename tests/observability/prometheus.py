"""A real Prometheus with the project's rules, and a real Alertmanager, on 127.0.0.1."""
import json
import subprocess
from pathlib import Path
from typing import Any, Self
from urllib.parse import urlencode

from bv_node import REQUEST_TIMEOUT_S, ROOT, START_TIMEOUT_S, STOP_TIMEOUT_S, Answer, Connection, Unreachable, eventually
from ports import free_ports

JOB = "bitvelocity"
RULE_FILES = [ROOT / "deploy/alerts.yml", ROOT / "deploy/slo-rules.yml"]
PROGRAMS = ROOT / "build-prometheus"
# Debian's Alertmanager reads its templates from /usr/share and has no option for another path. The package is unpacked, not
# installed, so the server runs in a mount namespace of its own, where /usr/share is the folder from the package.
WITH_TEMPLATES = ["unshare", "--map-root-user", "--mount", "sh", "-c", 'mount --bind "$0" /usr/share && exec "$@"', str(PROGRAMS / "share")]
PROMETHEUS_MISSING = "" if (PROGRAMS / "share").is_dir() else "Prometheus is missing: `tools/test --group observability` fetches it"
MISSING = PROMETHEUS_MISSING or ("Alertmanager needs a mount namespace, which this user cannot create"
                                 if subprocess.run([*WITH_TEMPLATES, "true"], capture_output=True).returncode else "")


class Server:
    def __init__(self, folder: Path, program: list[str], config: dict[str, Any], *options: str) -> None:
        self.folder = folder
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / "config.yml").write_text(json.dumps(config))  # JSON is valid YAML
        [self.port] = free_ports(1)
        self.command = [*program, "--config.file=config.yml", f"--web.listen-address=127.0.0.1:{self.port}", *options]
        self.process: subprocess.Popen[bytes] | None = None

    def start(self) -> Self:
        with open(self.folder / "server.log", "wb") as log:
            self.process = subprocess.Popen(self.command, cwd=self.folder, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        eventually(f"{self.folder.name} is ready", self.is_ready, START_TIMEOUT_S)
        return self

    def is_ready(self) -> bool:
        assert self.process and self.process.poll() is None, (self.folder / "server.log").read_text()
        try:
            return self.get("/-/ready").ok
        except Unreachable:
            return False

    def get(self, path: str, **parameters: object) -> Answer:
        with Connection(self.port, REQUEST_TIMEOUT_S) as connection:
            return connection.request("GET", f"{path}?{urlencode(parameters)}")

    def close(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait(STOP_TIMEOUT_S)


class Alertmanager(Server):
    def __init__(self, folder: Path) -> None:
        config = {"route": {"receiver": "nobody"}, "receivers": [{"name": "nobody"}]}
        super().__init__(folder / "alertmanager", [*WITH_TEMPLATES, str(PROGRAMS / "prometheus-alertmanager")], config,
                         "--storage.path=data", "--cluster.listen-address=")

    def alerts(self) -> list[dict[str, Any]]:
        return self.get("/api/v2/alerts").json


class Prometheus(Server):
    """Scrapes the nodes on `ports` and evaluates the rules once per second."""

    def __init__(self, folder: Path, ports: list[int], alertmanager: Alertmanager | None = None) -> None:
        config: dict[str, Any] = {
            "global": {"scrape_interval": "1s", "evaluation_interval": "1s"},
            "rule_files": [str(path) for path in RULE_FILES],
            "scrape_configs": [{"job_name": JOB, "static_configs": [{"targets": [f"127.0.0.1:{port}" for port in ports]}]}]}
        if alertmanager:
            config["alerting"] = {"alertmanagers": [{"static_configs": [{"targets": [f"127.0.0.1:{alertmanager.port}"]}]}]}
        super().__init__(folder / "prometheus", [str(PROGRAMS / "prometheus")], config,
                         "--storage.tsdb.path=data", "--enable-feature=exemplar-storage")

    def api(self, endpoint: str, **parameters: object) -> Any:
        response = self.get(f"/api/v1/{endpoint}", **parameters)
        assert response.ok, f"{endpoint} {parameters}: {response.body!r}"
        return response.json["data"]

    def query(self, expression: str) -> list[dict[str, Any]]:
        return self.api("query", query=expression)["result"]
