"""Every query of the Grafana dashboards, against a real Prometheus that scrapes a cluster under load."""
import json
import math
import re
import time
import unittest
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from bv_node import Node, eventually, pause, temporary_folder
from cluster import Shoppers
from dashboard_files_test import GRAFANA, panels_of, read_dashboards
from full_cluster import TIMEOUT_S, place_order, post, start_full_cluster
from mqtt_client import Client, Closed
from prometheus import JOB, PROMETHEUS_MISSING, Prometheus

VARIABLES = {"$job": JOB, "$instance": ".+", "$__rate_interval": "30s", "$__range": "10m"}
ROUND_INTERVAL_S = 1
CART_ITEMS = 500
# Most counters exist from the start, as 0. These panels must also show the workload.
BUSY_PANELS = {
    "service": {"Request rate", "Request latency", "Commands by outcome", "Command latency", "Spans"},
    "cluster": {"Ready nodes", "Shards led", "Commit latency, p99", "Journal writes", "Age of the newest backup",
                "Size of the newest backup"},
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


def send_telemetry(node: Node, device: str) -> None:
    post(node, f"/api/bv/telemetry/devices/{device}", {"temperature": 20}, "boss", device)
    with suppress(Closed), Client(node.mqtt_port) as client:  # an election closes the connection; the next round tries again
        client.connect(device)
        client.publish(f"devices/{device}/telemetry", json.dumps({"humidity": 50}))


@unittest.skipIf(PROMETHEUS_MISSING, PROMETHEUS_MISSING)
class DashboardsTest(unittest.TestCase):
    def test_every_query_returns_data_under_load(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        cluster = start_full_cluster(self, folder)
        prometheus = Prometheus(folder, [node.port for node in cluster.nodes.values()])
        self.addCleanup(prometheus.close)
        prometheus.start()
        eventually("Prometheus scrapes all nodes", lambda: len(prometheus.query("up == 1")) == len(cluster.nodes), TIMEOUT_S)
        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        eventually("the shoppers have filled their carts", lambda: shoppers.answered() >= CART_ITEMS, TIMEOUT_S)
        shoppers.stop()
        self.enterContext(Client(cluster.nodes["c"].mqtt_port)).connect("listener")

        dashboards = read_dashboards(GRAFANA / "dashboards")
        empty = {Query(name, panel["title"], target["expr"], target.get("instant", False))
                 for name, dashboard in dashboards.items() for panel in panels_of(dashboard) for target in panel["targets"]}
        busy = {(name, title): [query for query in empty if (query.dashboard, query.panel) == (name, title)]
                for name, titles in BUSY_PANELS.items() for title in titles}
        idle, deadline, rounds = set(busy), time.monotonic() + TIMEOUT_S, 0
        while (empty or idle) and time.monotonic() < deadline:
            rounds += 1
            place_order(cluster.nodes["a"], f"buyer-{rounds}")
            send_telemetry(cluster.nodes["b"], f"sensor-{rounds}")
            pause(ROUND_INTERVAL_S)
            empty = {query for query in empty if not query.values(prometheus)}
            idle = {panel for panel in idle if not any(value > 0 for query in busy[panel] for value in query.values(prometheus))}
        self.assertFalse(empty, "these queries return no number")
        self.assertFalse(idle, "these panels do not show the workload")

        for dashboard in dashboards.values():
            for variable in dashboard["templating"]["list"]:
                if variable["type"] == "query":
                    selector, _, label = variable["query"].removeprefix("label_values(").removesuffix(")").rpartition(", ")
                    self.assertTrue(prometheus.api(f"label/{label}/values", **{"match[]": selector.replace("$job", JOB)}), variable)
        rules = [rule for group in prometheus.api("rules")["groups"] for rule in group["rules"]]
        self.assertEqual([(rule["name"], rule["lastError"]) for rule in rules if rule["health"] == "err"], [])
        objectives = {series["metric"]["slo"] for series in prometheus.query("bv_slo:target:ratio")}
        eventually("every objective has a burn rate",
                   lambda: objectives == {series["metric"]["slo"] for series in prometheus.query("bv_slo:burn_rate:rate5m")}, TIMEOUT_S)


if __name__ == "__main__":
    unittest.main(verbosity=2)
