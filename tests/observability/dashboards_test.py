"""The Grafana dashboards. Every panel's query runs against a real Prometheus that scrapes a cluster under load.
Usage: dashboards_test.py NODE NODE_MODULES [unittest arguments]"""
import json
import math
import re
import shutil
import subprocess
import sys
import time
import unittest
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, eventually, temporary_folder
from cluster import Cluster, Shoppers
from kafka_cluster import KafkaCluster
from mqtt_client import Client
from prometheus import JOB, MISSING, Prometheus
from receiver import AT_HOME, Endpoint, Receiver, add_item

GRAFANA = ROOT / "deploy/grafana"
NAMES = {"business", "cluster", "connectors", "sagas", "service", "slos"}
VARIABLES = {"$job": JOB, "$instance": ".+", "$__rate_interval": "30s", "$__range": "10m"}
PATIENCE_S = 240  # the error budgets are evaluated once per minute
# Most counters exist from the start, as 0. These panels must also show the workload.
BUSY_PANELS = {
    "service": {"Request rate", "Request latency", "Commands by outcome", "Command latency"},
    "cluster": {"Ready nodes", "Shards led", "Commit latency, p99", "Journal writes"},
    "sagas": {"Completed", "Steps", "Service calls"},
    "connectors": {"MQTT connections", "Delivered messages", "Webhook requests", "MQTT messages", "Telemetry points"},
    "business": {"Orders placed", "Paid share of orders", "Checkout funnel per minute", "Payments per minute", "Stock events per minute"},
    "slos": {"Good events", "Target"},
}


@dataclass(frozen=True)
class Query:
    dashboard: str
    panel: str
    expression: str
    is_instant: bool

    def values(self, prometheus: Prometheus) -> list[float]:
        """The numbers that Grafana would draw."""
        expression = re.sub(r"\$\w+", lambda variable: VARIABLES[variable[0]], self.expression)
        if self.is_instant:
            samples = [series["value"] for series in prometheus.query(expression)]
        else:
            now = time.time()
            result = prometheus.api("query_range", query=expression, start=now - 30, end=now, step=5)["result"]
            samples = [sample for series in result for sample in series["values"]]
        return [number for _, text in samples if math.isfinite(number := float(text))]


def read_dashboards(folder: Path) -> dict[str, Any]:
    return {path.stem: json.loads(path.read_text()) for path in folder.glob("*.json")}


def panels_of(dashboard: dict[str, Any]) -> list[dict[str, Any]]:
    """Includes the panels inside collapsed rows."""
    return [panel for entry in dashboard["panels"] for panel in (entry.get("panels", []) if entry["type"] == "row" else [entry])]


class DashboardsTest(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.dashboards = read_dashboards(GRAFANA / "dashboards")
        self.assertEqual(set(self.dashboards), NAMES, "run `npm ci && npm run generate` in deploy/grafana")

    def test_the_committed_json_is_up_to_date(self) -> None:
        shutil.copytree(GRAFANA / "src", self.folder / "src")
        (self.folder / "node_modules").symlink_to(MODULES)
        subprocess.run([NODE, "src/generate.mjs", "generated"], cwd=self.folder, check=True, timeout=60)
        self.assertEqual(read_dashboards(self.folder / "generated"), self.dashboards, "run `npm run generate` in deploy/grafana")

    def test_panels_use_declared_variables_and_do_not_overlap(self) -> None:
        for name, dashboard in self.dashboards.items():
            declared = {variable["name"] for variable in dashboard["templating"]["list"]} | {"__rate_interval", "__range"}
            cells: set[tuple[int, int]] = set()
            for panel in panels_of(dashboard):
                with self.subTest(dashboard=name, panel=panel["title"]):
                    self.assertTrue(panel["targets"])
                    self.assertLessEqual(set(re.findall(r"\$\{?(\w+)", json.dumps(panel))), declared)
                    for target in panel["targets"]:
                        self.assertIn('job="$job"', target["expr"])
                        self.assertNotIn("vector(", target["expr"], "a fallback would hide a missing metric")
                        self.assertEqual(target.get("instant", False), panel["type"] == "stat")
                    x, y, width, height = (panel["gridPos"][key] for key in "xywh")
                    area = {(column, row) for column in range(x, x + width) for row in range(y, y + height)}
                    self.assertLessEqual(x + width, 24)
                    self.assertTrue(cells.isdisjoint(area))
                    cells |= area

    def start_cluster(self) -> Cluster:
        """With a Kafka connector, a webhook endpoint and MQTT."""
        kafka, receiver = KafkaCluster(1), Receiver()
        self.addCleanup(kafka.close)
        self.addCleanup(receiver.close)
        config = self.folder / "node.toml"
        config.write_text(f'{kafka.table()}[kafka.out.orders]\nevents = ["order"]\ntopic = "{kafka.create_topic("orders")}"\n')
        cluster = Cluster(self.folder, shards=4)
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.config = config
            node.settings |= AT_HOME | {"BV_MQTT_ENABLED": "true"}
        cluster.start()
        eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) > 1)
        Endpoint(cluster.nodes["a"], receiver.url, ["order"])
        return cluster

    def order_and_send_telemetry(self, node: Node, device: Client, number: int) -> None:
        user = f"buyer-{number}"
        self.assertTrue(node.request("POST", "/api/inventory/MUG-1/receipts", {"quantity": 1}, "boss").ok)
        add_item(node, user)
        response = node.request("POST", "/api/orders", {}, user, f"{user}-order", {"Prefer": "wait=20"})
        self.assertTrue(response.ok, response.body)
        self.assertTrue(node.request("POST", "/api/bv/telemetry/devices/boiler", {"temperature": number}, "boss").ok)
        self.assertLess(device.publish("devices/freezer/telemetry", json.dumps({"temperature": -number})).code, 0x80)

    @unittest.skipIf(MISSING, MISSING)
    def test_every_query_returns_data_under_load(self) -> None:
        cluster = self.start_cluster()
        prometheus = Prometheus(self.folder, [node.port for node in cluster.nodes.values()])
        self.addCleanup(prometheus.close)
        prometheus.start()
        eventually("Prometheus scrapes all nodes", lambda: len(prometheus.query("up == 1")) == len(cluster.nodes), PATIENCE_S)
        self.addCleanup(Shoppers(cluster, count=2).start().stop)
        device = self.enterContext(Client(cluster.nodes["b"].mqtt_port))
        device.connect("freezer")

        empty = {Query(name, panel["title"], target["expr"], target.get("instant", False))
                 for name, dashboard in self.dashboards.items() for panel in panels_of(dashboard) for target in panel["targets"]}
        busy = {(name, title): [query for query in empty if (query.dashboard, query.panel) == (name, title)]
                for name, titles in BUSY_PANELS.items() for title in titles}
        idle, deadline, rounds = set(busy), time.monotonic() + PATIENCE_S, 0
        while (empty or idle) and time.monotonic() < deadline:
            rounds += 1
            self.order_and_send_telemetry(cluster.nodes["a"], device, rounds)
            empty = {query for query in empty if not query.values(prometheus)}
            idle = {panel for panel in idle if not any(value > 0 for query in busy[panel] for value in query.values(prometheus))}
        self.assertEqual(empty, set(), "these queries return no number")
        self.assertEqual(idle, set(), "these panels do not show the workload")

        for dashboard in self.dashboards.values():
            for variable in dashboard["templating"]["list"]:
                if variable["type"] == "query":
                    selector, _, label = variable["query"].removeprefix("label_values(").removesuffix(")").rpartition(", ")
                    self.assertTrue(prometheus.api(f"label/{label}/values", **{"match[]": selector.replace("$job", JOB)}), variable)
        rules = [rule for group in prometheus.api("rules")["groups"] for rule in group["rules"]]
        self.assertEqual([(rule["name"], rule["lastError"]) for rule in rules if rule["health"] == "err"], [])
        objectives = {series["metric"]["slo"] for series in prometheus.query("bv_slo:target:ratio")}
        eventually("every objective has a burn rate",
                   lambda: objectives == {series["metric"]["slo"] for series in prometheus.query("bv_slo:burn_rate:rate5m")})


if __name__ == "__main__":
    NODE, MODULES = sys.argv[1], Path(sys.argv[2]).resolve()
    unittest.main(argv=[sys.argv[0], *sys.argv[3:]], verbosity=2)
