"""deploy/compose without a container engine: Docker Compose resolves the file, and the nodes run as local processes."""
import json
import os
import shutil
import subprocess
import tomllib
import unittest
from contextlib import closing
from pathlib import Path
from typing import Any

from local import ROOT, folder_for, moved, output_of, require_loopback  # first: it extends the import path

from bv_node import Node, binary, eventually
from ports import free_ports
from span_collector import SpanCollector, new_trace

COMPOSE = ROOT / "build-compose/bin/docker-compose"  # tools/install.sh puts it there
PROMTOOL = shutil.which("promtool") or shutil.which("promtool", path=str(ROOT / "build-promtool"))
NODES = ["node-a", "node-b", "node-c"]
NODE_CONFIG = "/etc/bitvelocity/node.toml"


def services(*options: str) -> dict[str, Any]:
    resolved = output_of("env", "-u", "COMPOSE_PROFILES", COMPOSE, "--file", ROOT / "deploy/compose/compose.yaml", *options,
                         "config", "--format", "json")
    return dict(json.loads(resolved)["services"])


def mounts(service: dict[str, Any], kind: str) -> dict[str, str]:
    """The source of each path in the container."""
    return {mount["target"]: mount["source"] for mount in service.get("volumes", []) if mount["type"] == kind}


def config_of(service: dict[str, Any]) -> Path:
    return Path(mounts(service, "bind")[NODE_CONFIG])


@unittest.skipUnless(COMPOSE.exists(), "Docker Compose is missing: `tools/test --group conda` fetches it with micromamba")
class compose_test(unittest.TestCase):
    def setUp(self) -> None:
        self.single, self.cluster = services(), services("--profile", "cluster")
        self.nodes = {"node": self.single["node"], **{name: self.cluster[name] for name in NODES}}

    def spawn(self, name: str, places: dict[str, str]) -> Node:
        """Starts the service's node with the container's addresses and volume moved to this machine."""
        node = Node(folder_for(self), port=free_ports(1)[0], starts=1)
        places = {**places, "0.0.0.0:8080": f"127.0.0.1:{node.port}", "/var/lib/bitvelocity": str(node.folder)}
        (node.folder / "node.toml").write_text(require_loopback(moved(config_of(self.nodes[name]).read_text(), places)))
        variables = json.loads(require_loopback(moved(json.dumps(self.nodes[name].get("environment", {})), places)))
        with node.log_file.open("wb") as log:
            node.process = subprocess.Popen([binary(), "node", "--config", "node.toml"], cwd=node.folder, stdout=log, stderr=log,
                                            env={**os.environ, **variables})
        self.addCleanup(node.close)
        return node

    def is_healthy(self, name: str, node: Node) -> bool:
        _, *command = self.nodes[name]["healthcheck"]["test"]
        command = [word.replace("/127.0.0.1/8080", f"/127.0.0.1/{node.port}") for word in command]
        return subprocess.run(command, capture_output=True, timeout=60).returncode == 0

    def test_the_default_is_one_node_and_the_profile_replaces_it_with_a_monitored_cluster(self) -> None:
        self.assertEqual(set(self.single), {"node"})
        self.assertEqual(set(self.cluster), {*NODES, "prometheus", "alertmanager", "jaeger"})

    def test_each_port_is_published_once_and_only_on_loopback(self) -> None:
        ports = [port for service in (self.single | self.cluster).values() for port in service["ports"]]
        self.assertEqual({port.get("host_ip") for port in ports}, {"127.0.0.1"})
        self.assertEqual(len({port["published"] for port in ports}), len(ports))

    def test_every_mounted_file_and_the_containerfile_exist(self) -> None:
        files = [source for service in (self.single | self.cluster).values() for source in mounts(service, "bind").values()]
        files += [os.path.normpath("{context}/{dockerfile}".format(**node["build"])) for node in self.nodes.values()]
        self.assertEqual([file for file in files if not os.path.isfile(file)], [])

    def test_each_node_has_its_own_volume(self) -> None:
        self.assertEqual(len({mounts(node, "volume")["/var/lib/bitvelocity"] for node in self.nodes.values()}), len(self.nodes))

    def test_the_program_accepts_each_config_unchanged(self) -> None:
        for node in self.nodes.values():
            output_of(binary(), "node", "--check", "--config", config_of(node), environment=node.get("environment"))

    def test_the_single_node_becomes_healthy_and_delivers_an_order(self) -> None:
        node = self.spawn("node", {})
        node.wait_until_ready()
        self.assertTrue(self.is_healthy("node", node))
        self.assertIn("is DELIVERED", output_of(ROOT / "tools/demo", f"http://127.0.0.1:{node.port}"))

    def test_the_three_nodes_become_healthy_together_deliver_an_order_and_export_spans(self) -> None:
        collector = self.enterContext(closing(SpanCollector()))
        places = {f"{name}:9100": f"localhost:{port}" for name, port in zip(NODES, free_ports(len(NODES)))}
        places["http://jaeger" + self.cluster["jaeger"]["environment"]["COLLECTOR_ZIPKIN_HOST_PORT"]] = collector.url
        self.assertIn(tomllib.loads(config_of(self.nodes["node-a"]).read_text())["tracing"]["zipkin_endpoint"], places)
        first = self.spawn(NODES[0], places)
        eventually("the first node waits for the others", lambda: "waiting for the seeds" in first.log, 120)
        self.assertFalse(self.is_healthy(NODES[0], first))
        nodes = [first, *(self.spawn(name, places) for name in NODES[1:])]
        for name, node in zip(NODES, nodes):
            eventually(f"{name} is healthy", lambda: self.is_healthy(name, node), 120, 0.25)
        self.assertIn("is DELIVERED", output_of(ROOT / "tools/demo", f"http://127.0.0.1:{nodes[1].port}"))
        trace = new_trace()
        nodes[2].request("GET", "/api/cart", user="ada", headers={"traceparent": trace.header})
        collector.entry_span(trace)

    @unittest.skipUnless(PROMTOOL, "promtool is missing: Debian has it in the package prometheus")
    def test_prometheus_finds_its_rules_the_nodes_and_alertmanager(self) -> None:
        folder = folder_for(self)
        for target, source in mounts(self.cluster["prometheus"], "bind").items():
            shutil.copy(source, folder / Path(target).relative_to("/etc/prometheus"))
        output_of(PROMTOOL, "check", "config", folder / "prometheus.yml")
        for name in [*NODES, "alertmanager"]:
            self.assertIn(f'"{name}:{self.cluster[name]["ports"][0]["target"]}"', (folder / "prometheus.yml").read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
