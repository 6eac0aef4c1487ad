"""A real Prometheus evaluates PromQL on series that it gets from a node by remote read."""
import time
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, hosting, temporary_folder
from prometheus import PROGRAMS, PROMETHEUS_MISSING, Server
from telemetry_client import AS_IT_COMES, BASE


@unittest.skipIf(PROMETHEUS_MISSING, PROMETHEUS_MISSING)
class remote_read_test(unittest.TestCase):
    def test_prometheus_queries_the_series(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        node = Node(folder / "node", hosting("devices") | AS_IT_COMES)
        self.addCleanup(node.close)
        now = int(time.time())
        lines = [f'power,host=meter-{meter},phase=L{phase} energy={meter * (600 - age)}i,state="idle" {now - age}'
                 for meter in range(1, 11) for phase in (1, 2) for age in range(0, 600, 10)]
        self.assertEqual(node.start().request("POST", "/api/v2/write?bucket=plant", "\n".join(lines).encode()).status, 204)
        config = {"remote_read": [{"url": f"http://127.0.0.1:{node.port}{BASE}/prometheus/read", "read_recent": True}]}
        prometheus = Server(folder / "prometheus", [str(PROGRAMS / "prometheus")], config, "--storage.tsdb.path=data")
        self.addCleanup(prometheus.close)
        prometheus.start()

        def query(expression: str) -> list[dict[str, Any]]:
            response = prometheus.get("/api/v1/query", query=expression, time=now).json
            self.assertNotIn("warnings", response)
            return response["data"]["result"]

        def values(expression: str) -> list[float]:
            return [round(float(series["value"][1]), 6) for series in query(expression)]

        labels = {"__name__": "power_energy", "_bucket": "plant", "device": "meter-3", "phase": "L1"}
        self.assertEqual(query('power_energy{device="meter-3", phase!="L2"}'), [{"metric": labels, "value": [now, "1800"]}])
        self.assertEqual(values("sum by (phase) (rate(power_energy[5m]))"), [55, 55])
        self.assertEqual(values('sum(count_over_time({__name__=~"power_.*", device!~"meter-1.*"}[1h]))'), [8 * 2 * 60])
        self.assertEqual(values("power_state"), [])


if __name__ == "__main__":
    unittest.main()
