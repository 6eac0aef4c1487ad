"""What InfluxDB's clients, Telegraf and fleets send, and queries and alerts across devices, on a real node."""
import os
import subprocess
import time
import unittest
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from bv_node import Answer, Node, eventually, hosting, temporary_folder
from cluster import Cluster
from mqtt_client import Client
from mqtt_packets import Will
from receiver import AT_HOME, Endpoint, Receiver
from telemetry_client import AS_IT_COMES, BASE, SHORT_BATCHES, batches_dropped, check_series, points_of, write

ADMIN = {"X-User-Id": "dev"}


def rfc3339(at_ms: int) -> str:
    return datetime.fromtimestamp(at_ms / 1000, UTC).isoformat().replace("+00:00", "Z")


class clients_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.now_ms = int(time.time()) * 1000

    def start(self, **settings: Any) -> Node:
        self.node = Node(self.folder, hosting("devices") | {"BV_CLUSTER_SHARDS": 2, **settings})
        self.addCleanup(self.node.close)
        return self.node.start()

    def get(self, path: str, **parameters: object) -> Any:
        response = self.node.request("GET", f"{path}?{urlencode(parameters, doseq=True)}", headers=ADMIN)
        self.assertTrue(response.ok, response.body)
        return response.json

    def put(self, path: str, body: object) -> None:
        response = self.node.request("PUT", f"/api/bv/{path}", body, headers=ADMIN)
        self.assertTrue(response.ok, response.body)

    def influx(self, lines: str, query: str = "bucket=b") -> Answer:
        return self.node.request("POST", f"/api/v2/write?{query}", lines.encode())

    def series(self, device: str) -> dict[str, Any]:
        return {one["name"]: one for one in self.get(f"{BASE}/devices/{device}/series")["items"]}

    def open_alerts(self) -> list[str]:
        return sorted(one["cause"]["rule"] for one in self.get("/api/bv/alerts", open="true")["items"])

    def test_the_javascript_client_stores_500_points_of_a_loop(self) -> None:
        node = self.start()
        subprocess.run(["node", Path(__file__).parent / "influxdb/write_points.mjs", f"http://127.0.0.1:{node.port}"], check=True, timeout=60,
                       env={"NODE_MODULES": os.environ["NODE_MODULES"], "PATH": os.environ["PATH"]})
        self.assertEqual([point["value"] for point in self.get(f"{BASE}/devices/tank/points", series="level")["items"]], list(range(500)))
        self.assertEqual((node.request("HEAD", "/ping").status, node.request("GET", "/health").json["status"]), (204, "pass"))

    def test_lines_are_stored_whole_with_tags_buckets_text_and_integers(self) -> None:
        node = self.start(**AS_IT_COMES, **SHORT_BATCHES)
        line = (r'volume,device=sda1,host=web-1,label=a\,b\=c used=18446744073709551615u,firmware="1.10",state="in \"use\"",ok=t '
                f"{self.now_ms}123456")
        self.assertEqual([self.influx(line, "bucket=prod").status, node.request("POST", "/write?db=test", line.encode()).status], [204, 204])
        self.assertEqual(self.influx("queue depth=3i").status, 204)
        self.assertEqual(list(self.series("default")), ["queue.depth,_bucket=b"])
        before = self.series("web-1")
        eventually("the points are sealed", lambda: batches_dropped(node))
        self.assertEqual(self.series("web-1"), before)
        self.assertEqual(len(before), 8)
        tags = [{"key": "_bucket", "value": "prod"}, {"key": "device", "value": "sda1"}, {"key": "label", "value": "a,b=c"}]
        latest = {one["metric"]: one["latest"] for one in before.values() if one["tags"] == tags}
        self.assertEqual({(point.pop("at")[-5:], point.pop("exactAt")[-11:]) for point in latest.values()}, {(".000Z", ".000123456Z")})
        self.assertEqual(latest, {"volume.used": {"value": 2.0**64, "integer": str(2**64 - 1)}, "volume.firmware": {"value": 1.1, "text": "1.10"},
                                  "volume.state": {"value": 0, "text": 'in "use"'}, "volume.ok": {"value": 1}})

    def test_by_default_the_first_value_stays_and_the_second_is_reported(self) -> None:
        node = self.start()
        write(node, "d", {self.now_ms: 10})
        self.assertEqual(write(node, "d", {self.now_ms: 100}).json, {"accepted": 1, "rejected": 0, "ignored": 1, "rejections": []})
        response = self.influx(f"level,device=d value=100 {self.now_ms}")
        self.assertEqual((response.status, response.headers["x-points-ignored"]), (204, "1"))
        self.assertEqual(points_of(node, "d"), {self.now_ms: 10})
        self.assertEqual([(one["code"], one["count"]) for one in self.get(f"{BASE}/devices/d/rejections")["items"]], [("point_conflict", 2)])
        self.assertIn(b"bv_telemetry_http_points_ignored_total 2", node.request("GET", "/metrics").body)

    def test_sealed_points_are_corrected_and_deleted_by_range(self) -> None:
        node = self.start(**AS_IT_COMES, **SHORT_BATCHES)
        points = {self.now_ms - 1000 * i: 10.0 for i in range(500)}
        write(node, "d", points)
        eventually("the points are sealed", lambda: batches_dropped(node))
        points[self.now_ms - 7000] = 100
        self.assertEqual(write(node, "d", {self.now_ms - 7000: 100}).json, {"accepted": 1, "rejected": 0, "rejections": []})
        check_series(node, "d", points)

        def delete(**parameters: str) -> Answer:
            return node.request("DELETE", f"{BASE}/devices/d/points?{urlencode(parameters)}")

        for first in (100, 300):
            span = {"from": rfc3339(self.now_ms - 1000 * (first + 50)), "until": rfc3339(self.now_ms - 1000 * first)}
            self.assertEqual(delete(series="level", **span).status, 204)
            points = {at: value for at, value in points.items() if not first < (self.now_ms - at) // 1000 <= first + 50}
        self.assertEqual(delete(series="level", until=span["until"]).json["code"], "range_incomplete")
        self.assertEqual(delete(serie="level", **span).json["code"], "unknown_field")
        self.assertEqual(delete(series="other", **span).json["code"], "series_unknown")
        node.kill()
        check_series(node.start(), "d", points)
        self.assertEqual(sum(one["sum"] for one in self.get(f"{BASE}/devices/d/buckets", series="level", step="1h")["items"]), 399 * 10 + 100)

    def test_a_query_aggregates_over_a_group_or_a_tag(self) -> None:
        self.start()
        self.put("device-groups/cold", {})
        for device in "ab":
            self.put(f"devices/{device}", {"group": "cold"})
        self.influx("\n".join(f"air,device={device},room={room} t={value} {self.now_ms}" for device, room, value in
                              [("a", "hall", 1), ("b", "lab", 3), ("c", "lab", 11)]))

        def means(**parameters: object) -> dict[str, float]:
            return {one["key"]: one["buckets"][0]["mean"] for one in self.get(f"{BASE}/aggregate", metric="air.t", **parameters)["items"]}

        self.assertEqual(means(), {"": 5})
        self.assertEqual(means(group="cold"), {"": 2})
        self.assertEqual(means(by="room"), {"hall": 1, "lab": 7})
        self.assertEqual(means(group="cold", tags="room=lab", by="device"), {"b": 3})
        self.put("device-groups/empty", {})
        self.assertEqual(means(group="empty"), {})
        unknown = self.node.request("GET", f"{BASE}/aggregate?metric=air.t&group=colt", headers=ADMIN)
        self.assertEqual((unknown.status, unknown.json["code"]), (404, "device_group_unknown"))

    def test_queries_across_devices_reach_the_partitions_of_other_nodes(self) -> None:
        cluster = Cluster(self.folder, shards=3, settings=hosting("devices") | {"BV_CLUSTER_COPIES": "replicas", "BV_CLUSTER_REPLICAS": 1})
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.settings.update(BV_NODE_SAMPLE_DATA="false", EARLY_TSAN_SYMBOLS="1")  # tools/sanitizers/early_symbols.cpp
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) >= 7)
        self.node = cluster.nodes["b"]
        self.assertEqual(self.influx("\n".join(f"level,device=d{i},odd={i % 2} value={i} {self.now_ms}" for i in range(100))).status, 204)
        self.assertEqual([one["buckets"][0]["sum"] for one in self.get(f"{BASE}/aggregate", metric="level", by="odd")["items"]], [2450, 2500])
        self.assertEqual(len(self.get(f"{BASE}/select", match="odd=1")["items"]), 50)

    def test_an_alert_and_its_end_are_sent_by_webhook(self) -> None:
        node, receiver = self.start(**AT_HOME), Receiver()
        self.addCleanup(receiver.close)
        Endpoint(node, receiver.url, ["bv_alert"], ADMIN)
        self.put("devices/d", {})
        self.put("alert-rules/high", {"name": "High", "device": "d", "conditions": [{"kind": "above", "series": "level", "value": 5}]})
        write(node, "d", {self.now_ms: 9})
        raised = receiver.wait_for(1)[0].event
        self.assertEqual((raised["type"], raised["data"]["cause"]["detail"]), ("devices.bv_alert.raised.v1", "level is 9, above 5"))
        write(node, "d", {self.now_ms + 1: 1})
        cleared = receiver.wait_for(2)[1].event
        self.assertEqual((cleared["type"], cleared["entity"]), ("devices.bv_alert.cleared.v1", raised["entity"]))

    def test_a_will_does_not_clear_a_silence_alert(self) -> None:
        node = self.start(BV_MQTT_ENABLED="true", BV_MQTT_LISTEN="127.0.0.1:0")
        self.put("devices/d", {})
        self.put("alert-rules/gone", {"name": "Gone", "device": "d", "conditions": [{"kind": "equal", "series": "online", "value": 0}]})
        self.put("alert-rules/quiet", {"name": "Quiet", "device": "d", "conditions": [{"kind": "silent", "silentSeconds": 1}]})
        with Client(node.mqtt_port) as client:
            client.connect("d", will=Will("devices/d/telemetry", b'{"online": false}'))
            eventually("the silence is noticed", lambda: self.open_alerts() == ["quiet"])
        eventually("the will is evaluated", lambda: "gone" in self.open_alerts())
        [quiet] = [rule for rule in self.get("/api/bv/devices/d/monitor")["rules"] if rule["id"] == "quiet"]
        self.assertNotEqual(quiet["alert"], "")
        self.assertEqual(len(self.get("/api/bv/alerts")["items"]), 2)

    def test_a_long_name_is_accepted_with_each_qos_and_lost_points_are_named(self) -> None:
        node = self.start(BV_MQTT_ENABLED="true", BV_MQTT_LISTEN="127.0.0.1:0", BV_INGESTION_PROFILES="zigbee2mqtt")
        with Client(node.mqtt_port) as client:
            client.connect("bridge")
            client.subscribe("zigbee2mqtt/#")
            for qos in (1, 2):
                self.assertEqual(client.publish("zigbee2mqtt/Датчик температуры кухня", f'{{"level": {qos}}}', qos).code, 0)
                self.assertEqual(client.receive().text, f'{{"level": {qos}}}')
            ack = client.publish("devices/d/telemetry", '{"a": 1, "b": "idle"}')
            self.assertEqual((ack.code < 0x80, ack.properties["reason_string"]), (True, "points not stored: 1 (value_not_numeric)"))
        [device] = [one["id"] for one in self.get(f"{BASE}/devices")["items"] if one["id"] != "d"]
        self.assertEqual(list(points_of(node, device).values()), [1, 2])


if __name__ == "__main__":
    unittest.main()
