"""Telemetry over HTTP on real nodes: formats, authorization, and points that outlive their batches."""
# covers: actors/devices/adapters/telemetry/checking_sink.cpp actors/devices/adapters/telemetry/endpoints.cpp
# covers: actors/devices/adapters/telemetry/ingestor.cpp actors/devices/adapters/telemetry/protocol.cpp
# covers: actors/devices/telemetry/domain.cpp actors/devices/adapters/telemetry/telemetry_topics.cpp
import gzip
import secrets
import shutil
import subprocess
import time
import unittest
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, hosting, temporary_folder
from cluster import Cluster, admin
from telemetry_client import BASE, SHORT_BATCHES, batches_dropped, check_series, points_of, write


def bearer(user: str, *scopes: str) -> dict[str, str]:
    token = subprocess.run([binary(), "token", user, *scopes], capture_output=True, text=True, check=True).stdout.strip()
    return {"Authorization": "Bearer " + token}


def codes(answer: Answer) -> list[str]:
    return [one["code"] for one in answer.json["rejections"]]


class telemetry_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.now_ms = int(time.time()) * 1000

    def node(self, name: str = "node", **settings: Any) -> Node:
        node = Node(self.folder / name, hosting("devices") | {"BV_CLUSTER_SHARDS": 2, **settings})
        self.addCleanup(node.close)
        return node

    def latest(self, node: Node, device: str) -> dict[str, float]:
        return {one["name"]: one["latest"]["value"] for one in node.request("GET", f"{BASE}/devices/{device}/series").json["items"]}

    def test_each_format_is_stored_without_registration(self) -> None:
        node = self.node().start()
        self.assertEqual(node.request("POST", f"{BASE}/devices/a", {"temperature": 21.4}).json, {"accepted": 1, "rejected": 0, "rejections": []})
        self.assertEqual(node.request("POST", f"{BASE}/devices/a", [{"n": "mass", "v": 4.2, "t": -5}]).json["accepted"], 1)
        lines = "".join(f"air,device=b co2={400 + i}i {self.now_ms // 1000 - 999 + i}\n" for i in range(1000)).encode()
        influx = node.request("POST", "/api/v2/write?org=o&bucket=b&precision=s", gzip.compress(lines), headers={"Content-Encoding": "gzip"})
        self.assertEqual(influx.status, 204, influx.body)
        self.assertEqual(self.latest(node, "a"), {"mass": 4.2, "temperature": 21.4})
        self.assertEqual(list(self.latest(node, "b").values()), [1399])
        partial = node.request("POST", "/write?db=d", b"air,device=b co2=5\nair co2=1")
        self.assertEqual(partial.status, 400)
        self.assertRegex(partial.json["error"], "^partial write: .* dropped=1$")
        self.assertEqual(list(self.latest(node, "b").values()), [5])
        self.assertEqual([one["device"] for one in node.request("GET", f"{BASE}/last-seen?devices=a&devices=b&devices=c").json["items"]], ["a", "b"])
        self.assertIn(b"bv_telemetry_http_points_accepted_total 1003", node.request("GET", "/metrics").body)

    def test_each_untimed_reading_of_a_payload_is_stored_or_rejected(self) -> None:
        node = self.node().start()
        self.assertEqual(node.request("POST", f"{BASE}/devices/a", [{"level": n, "other": n} for n in (1, 2, 3)]).json["accepted"], 6)
        self.assertEqual(list(points_of(node, "a").values()), [1, 2, 3])
        times = {one["latest"]["at"] for one in node.request("GET", f"{BASE}/devices/a/series").json["items"]}
        self.assertEqual(len(times), 1, "the fields of a record share their time")
        flood = node.request("POST", f"{BASE}/devices/b", [{"level": n} for n in range(1500)])
        self.assertEqual((flood.json["accepted"], set(codes(flood))), (len(points_of(node, "b")), {"points_too_frequent"}))

    def test_devices_with_series_are_listed_in_pages(self) -> None:
        node = self.node().start()
        names = {f"d{n}" for n in range(150)} | {"d", "d.1"}
        node.request("POST", BASE, [{"device": name, "a": 1, "b/c": 2} for name in names])
        pages = [node.request("GET", f"{BASE}/devices?limit=2").json]
        while cursor := pages[-1].get("nextCursor"):
            pages.append(node.request("GET", f"{BASE}/devices?limit=50&cursor={cursor}").json)
        self.assertCountEqual([one for page in pages for one in page["items"]], [{"id": name, "series": 2} for name in names])
        self.assertEqual([len(page["items"]) for page in pages], [2, 50, 50, 50])

    def test_rejected_points_are_counted_per_device_with_their_reason(self) -> None:
        node = self.node(BV_TELEMETRY_SERIES_PER_DEVICE_MAX=2).start()
        hour = 3_600_000
        records = [{"time": self.now_ms - 36 * 24 * hour, "a": 1}, {"time": self.now_ms + 2 * hour, "a": 1}, {"a": 1e300}, {"a": 1, "b": 2, "c": 3}]
        answer = node.request("POST", f"{BASE}/devices/d", records)
        expected = ["point_too_old", "point_in_future", "value_too_large", "too_many_series"]
        self.assertEqual((answer.json["accepted"], codes(answer)), (2, expected))
        self.assertEqual(node.request("POST", f"{BASE}/devices/d", b'{"a": ').json["code"], "malformed_json")
        shown = node.request("GET", f"{BASE}/devices/d/rejections").json
        self.assertEqual({one["code"]: one["count"] for one in shown["items"]}, dict.fromkeys([*expected, "malformed_json"], 1))
        self.assertEqual(node.request("POST", f"{BASE}/devices/{'d' * 101}", {"a": 1}).json["code"], "device_invalid")

        self.assertEqual(node.request("DELETE", f"{BASE}/devices/d/series?serie=a").json["code"], "unknown_field")
        self.assertEqual(node.request("DELETE", f"{BASE}/devices/d/series?series=a").status, 204)
        self.assertEqual(node.request("POST", f"{BASE}/devices/d", {"c": 3}).json["accepted"], 1)
        self.assertEqual(self.latest(node, "d"), {"b": 2, "c": 3})

    def test_a_device_reaches_only_its_own_series(self) -> None:
        node = self.node().start()
        own, gateway = bearer("bv_device:a", "telemetry:write", "telemetry:read"), bearer("hub", "telemetry:write:any")
        both = [{"device": "a", "t": 1}, {"device": "b", "t": 2}]
        self.assertEqual(codes(node.request("POST", BASE, both, headers=own)), ["not_yours"])
        self.assertEqual(node.request("POST", f"{BASE}/devices/b", {"t": 2}, headers=own).json["code"], "not_yours")
        self.assertEqual((self.latest(node, "a"), self.latest(node, "b")), ({"t": 1}, {}))
        self.assertEqual(node.request("GET", f"{BASE}/devices/b/rejections").json["total"], 0)
        self.assertEqual(node.request("POST", BASE, both, headers=gateway).json["accepted"], 2)
        self.assertTrue(node.request("GET", f"{BASE}/devices/a/points?series=t", headers=own).ok)
        for path in ("devices/b/series", "devices/b/points?series=t", "devices/b/buckets?series=t", "devices/b/rejections",
                     "last-seen?devices=b", "devices"):
            self.assertEqual(node.request("GET", f"{BASE}/{path}", headers=own).json["code"], "not_owner", path)
        self.assertEqual(node.request("DELETE", f"{BASE}/devices/a/series", headers=own).json["code"], "scope_missing")
        reader = bearer("ann", "telemetry:read:any")
        self.assertEqual(node.request("POST", BASE, both, headers=reader).json["code"], "scope_missing")
        as_influx = {"Authorization": reader["Authorization"].replace("Bearer", "Token")}
        self.assertEqual(node.request("POST", "/api/v2/write", b"m,device=a t=1", headers=as_influx).json["code"], "scope_missing")

    def test_mqtt_messages_are_stored_before_they_are_acknowledged(self) -> None:
        node = self.node(BV_MQTT_ENABLED="true", BV_MQTT_LISTEN="127.0.0.1:0", BV_INGESTION_PROFILES="tasmota,shelly-gen2,zigbee2mqtt").start()
        port = node.log_line("serving MQTT")["address"].rpartition(":")[2]

        def publish(topic: str, *messages: str, device: str = "") -> str:
            scopes = ("mqtt:connect", "mqtt:publish", "telemetry:write")
            login = ["-u", "any", "-P", bearer(f"bv_device:{device}", *scopes)["Authorization"].split()[1]] if device else []
            return subprocess.run(["mosquitto_pub", "-h", "127.0.0.1", "-p", port, "-V", "5", "-q", "1", "-t", topic, "-l", *login],
                                  input="\n".join(messages), capture_output=True, text=True, check=True, timeout=30).stderr

        self.assertEqual(publish("devices/a/telemetry", *(f'{{"level": {i}}}' for i in range(200)), "{broken", device="a"), "")
        self.assertEqual(publish("tele/plug/SENSOR", '{"ENERGY": {"Power": 12}}', device="plug"), "")
        for own in ("cmnd/plug/POWER", "stat/plug/RESULT"):
            self.assertEqual(publish(own, "{}", device="plug"), "")
        for topic, device in (("tele/plug/SENSOR", "a"), ("devices/a/telemetry", "plug"), ("factory/line", "factory"),
                              ("cmnd/tasmotas/POWER", "tasmotas"), ("cmnd/sonoffs/POWER", "sonoffs"), ("cmnd/DVES_1_fb/POWER", "DVES_1_fb"),
                              ("shellies/command", "command"), ("shellies/announce", "announce"),
                              ("zigbee2mqtt/bridge/request/permit_join", "bridge")):
            self.assertIn("Not authorized", publish(topic, '{"level": 999}', device=device))
        # These readings take the next 900 milliseconds, so the message must get a later one.
        self.assertEqual(node.request("POST", f"{BASE}/devices/both", [{"level": n} for n in range(900)]).json["accepted"], 900)
        self.assertEqual(publish("devices/both/telemetry", '{"level": 900}'), "")
        node.kill()
        node.start()
        self.assertEqual(list(points_of(node, "both").values()), list(range(901)))
        self.assertEqual(list(points_of(node, "a").values()), list(range(200)))
        self.assertEqual(list(self.latest(node, "plug").values()), [12])
        self.assertEqual([one["code"] for one in node.request("GET", f"{BASE}/devices/a/rejections").json["items"]], ["malformed_json"])

    def test_messages_without_times_are_all_kept(self) -> None:
        node = self.node().start()
        interleaved = [{"device": device, "level": i} for i in range(50) for device in "ab"]
        self.assertEqual(node.request("POST", BASE, interleaved).json["accepted"], 100)
        self.assertEqual(list(points_of(node, "a").values()), list(range(50)))

    def test_points_outlive_their_batches_in_an_encrypted_node_its_rebuild_and_its_backup(self) -> None:
        keys = self.folder / "keys"
        keys.write_text(secrets.token_hex(32))
        settings = {**SHORT_BATCHES, "BV_STORAGE_ENCRYPTION_KEY_FILE": keys}
        node, device = self.node(**settings).start(), "a-device-that-nobody-shall-see"
        points = {self.now_ms - 1000 * i: i % 50 / 10 for i in range(5000)}
        self.assertTrue(write(node, device, points).ok)
        eventually("the batch is dropped", lambda: batches_dropped(node))
        more = {self.now_ms - 1000: 99.0, self.now_ms - 1500: 7.0}
        self.assertTrue(write(node, device, more).ok)
        points = {**more, **points}
        data, backup = node.folder / "data", self.folder / "backup"
        node.kill()
        shutil.rmtree(data / "derived")
        node.settings["BV_RETENTION_WAY_BACK"] = "10m"  # a backup fails if records are dropped while it starts
        check_series(node.start(), device, points)
        admin("--data-dir", data, "backup", "--to", backup)
        self.assertEqual(node.stop(), 0)
        files = [path for folder in (data, backup) for path in folder.rglob("*") if path.is_file()]
        self.assertEqual([path for path in files if device.encode() in path.read_bytes()], [])
        restored = self.node("restored", **settings)
        admin("restore", "--from", backup, "--data-dir", restored.folder / "data", "--encryption-key-file", keys)
        check_series(restored.start(), device, points)

    def test_a_new_member_gets_the_points_whose_batches_are_gone(self) -> None:
        cluster = Cluster(self.folder, shards=2, settings=hosting("devices"))
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.settings.update(SHORT_BATCHES, BV_NODE_SAMPLE_DATA="false")
            node.spawn()
        for node in cluster.nodes.values():
            node.wait_until_ready()
        points = {self.now_ms - 10_000 * i: i / 100 for i in range(2000)}
        eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) >= 6)
        self.assertTrue(write(cluster.nodes["b"], "d", points).ok)
        eventually("every node has dropped the batch", lambda: all(batches_dropped(node) for node in cluster.nodes.values()))
        new = cluster.nodes["d"] = cluster.newcomer("d")
        new.spawn()
        join = [binary(), "admin", "--data-dir", cluster.nodes["a"].folder / "data", "join", "d"]
        eventually("the new member is admitted", lambda: subprocess.run(join, capture_output=True, timeout=120).returncode == 0)
        new.wait_until_ready()
        check_series(new, "d", points)


if __name__ == "__main__":
    unittest.main()
