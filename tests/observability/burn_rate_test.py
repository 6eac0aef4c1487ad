"""A cluster that loses its quorum under load fails the k6 gate, and raises a burn-rate alert in Alertmanager."""
import unittest
from pathlib import Path
from typing import Any

from bv_node import eventually, temporary_folder
from cluster import Cluster
from load_run import K6_MISSING, LoadRun, missed
from prometheus import MISSING, Alertmanager, Prometheus

ALERT = {"alertname": "BitVelocityErrorBudgetBurnFast", "slo": "api-availability"}
LOAD = ("--rate", 5, "--users", 40, "--think", 0.1)


@unittest.skipIf(MISSING or K6_MISSING, MISSING or K6_MISSING)
class burn_rate_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.cluster = Cluster(self.folder)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.alertmanager = Alertmanager(self.folder)
        self.addCleanup(self.alertmanager.close)
        self.alertmanager.start()
        self.prometheus = Prometheus(self.folder, [node.port for node in self.cluster.nodes.values()], self.alertmanager)
        self.addCleanup(self.prometheus.close)
        self.prometheus.start()

    def burn_alerts(self) -> list[dict[str, Any]]:
        return [alert for alert in self.alertmanager.alerts() if ALERT.items() <= alert["labels"].items()]

    def test_a_lost_quorum_fails_the_gate_and_raises_the_alert(self) -> None:
        node = self.cluster.nodes["a"]
        eventually("all nodes are scraped", lambda: len(self.prometheus.query("up == 1")) == 3, 60)
        healthy = LoadRun(self.folder / "healthy", "orders", node, "--seconds", 5, *LOAD).finish(0)
        eventually("the error ratio is known to be 0", lambda: self.prometheus.query('bv_slo:error_ratio:rate5m{slo="api-availability"} == 0'))
        self.assertEqual(self.burn_alerts(), [])

        # Polling a node's API instead would add successful requests, and lower the error ratio.
        more_orders = f'sum(bv_domain_events_total{{type="order.paid"}}) > {healthy["counters"]["orders_paid"]}'
        with LoadRun(self.folder / "faulty", "orders", node, "--seconds", 40, *LOAD) as run:
            eventually("the setup is over and orders arrive", lambda: self.prometheus.query(more_orders), 120)
            self.cluster.nodes["b"].kill()
            self.cluster.nodes["c"].kill()
            report = run.finish(1)
        self.assertIn("request_failed", missed(report))
        self.assertNotIn("k6_exit_code", missed(report))
        self.assertRegex(report["failures"][0]["cause"], "^50[34] ")

        [alert] = eventually("Alertmanager has the alert", self.burn_alerts, 90)
        self.assertEqual((alert["status"]["state"], alert["labels"]["severity"]), ("active", "critical"))
        self.assertIn("runbooks.md#", alert["annotations"]["runbook_url"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
