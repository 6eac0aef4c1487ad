"""Measures what a message with one point leaves on disk after its raw message and its batch have expired, and prints a line per day.

A few devices with an alert rule each send a temperature a minute, one message at a time. After each simulated day, the node drops what has
expired, and its databases are compacted. The messages carry the times at which they would have arrived, because a day takes seconds.
"""
import json
import os
import random
import re
import subprocess
import time
import unittest
from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from datetime import datetime
from pathlib import Path

from bv_node import Connection, Node, eventually, hosting, temporary_folder
from mqtt_client import Client
from shifted_clock import ShiftedClock, build_library
from telemetry_client import BASE, SHORT_BATCHES

DEVICES = [f"sensor-{number}" for number in range(12)]
DAY_S, MINUTES_PER_DAY = 86_400, 1440
MESSAGES_PER_DAY = len(DEVICES) * MINUTES_PER_DAY
# The broker keeps raw messages for seven days. From day 8 to 11, the size therefore grows by the points alone. From day 12 on, points are
# kept for only two days, so it must level off.
DAYS, GROWING_DAYS, LEVEL_DAYS = 15, (8, 11), (12, 15)
SHORT_POINTS = {"BV_TELEMETRY_KEEP_POINTS": "2d", "BV_TELEMETRY_KEEP_MINUTES": "2d"}
Sender = Callable[[list[str]], None]
Connector = Callable[[Node], AbstractContextManager[Sender]]


@contextmanager
def over_http(node: Node) -> Iterator[Sender]:
    with Connection(node.port, 30) as connection:
        def send(payloads: list[str]) -> None:
            for device, payload in zip(DEVICES, payloads):
                assert connection.request("POST", f"{BASE}/devices/{device}", payload.encode()).json["accepted"] == 1
        yield send


@contextmanager
def over_mqtt(node: Node) -> Iterator[Sender]:
    with ExitStack() as stack:
        clients = [stack.enter_context(Client(node.mqtt_port)) for _ in DEVICES]
        for client, device in zip(clients, DEVICES):
            client.connect(device)

        def send(payloads: list[str]) -> None:
            for client, device, payload in zip(clients, DEVICES, payloads):
                assert client.publish(f"devices/{device}/telemetry", payload).code < 0x80
        yield send


def has_reached(node: Node, device: str, at_ms: int) -> bool:
    [series] = node.request("GET", f"/api/bv/devices/{device}/monitor", user="dev").json["series"]
    return datetime.fromisoformat(series["time"]).timestamp() * 1000 >= at_ms


class disk_test(unittest.TestCase):
    def sizes_by_day(self, connect: Connector) -> list[int]:
        folder = Path(self.enterContext(temporary_folder()))
        node = Node(folder / "node", hosting("devices") | {"BV_CLUSTER_SHARDS": 2, "BV_NODE_SAMPLE_DATA": "false", "BV_MQTT_ENABLED": "true",
                                                           "BV_MQTT_LISTEN": "127.0.0.1:0", "BV_STORAGE_DURABILITY": "os"})
        self.addCleanup(node.close)
        clock, chance, tenths, sizes = ShiftedClock(node, build_library(folder)), random.Random(1), dict.fromkeys(DEVICES, 200), []
        rule = {"name": "Hot", "group": "all", "conditions": [{"kind": "above", "series": "temperature", "value": 99}]}
        node.start()
        for path, body in [("device-groups/all", {}), *((f"devices/{device}", {"group": "all"}) for device in DEVICES), ("alert-rules/hot", rule)]:
            self.assertTrue(node.request("PUT", f"/api/bv/{path}", body, user="dev").ok)
        first_ms = int(time.time() - DAY_S) * 1000
        for day in range(DAYS):
            with connect(node) as send:
                for minute in range(day * MINUTES_PER_DAY, (day + 1) * MINUTES_PER_DAY):
                    tenths = {device: value + chance.randint(-2, 2) for device, value in tenths.items()}
                    send([json.dumps({"temperature": value / 10, "time": first_ms + minute * 60_000 + chance.randrange(200)})
                          for value in tenths.values()])
            eventually("the monitors have the last points", lambda: all(has_reached(node, device, first_ms + minute * 60_000) for device in DEVICES))
            self.assertEqual(node.stop(), 0)
            clock.shift((day + 1) * DAY_S)
            node.settings.update(SHORT_POINTS if day + 1 >= LEVEL_DAYS[0] else {})
            self.drop_expired(node)
            log, derived = map(int, subprocess.check_output([os.environ["BV_COMPACT"], node.folder / "data"]).split())
            print(f"day {day + 1:2}: log {log:9} bytes, derived {derived:9} bytes", flush=True)
            sizes.append(log + derived)
            node.start()
        return sizes

    def drop_expired(self, node: Node) -> None:
        def has_events(entity: str, kind: str, after: int = 0) -> bool:
            events = node.request("GET", f"/api/actors/{entity}/events?after={after}", user="dev")
            if first := re.search(rb"retained from version (\d+)", events.body):
                return has_events(entity, kind, int(first[1]) - 1)
            return kind.encode() in events.body

        usual = dict(node.settings)
        node.settings.update(SHORT_BATCHES)  # retention then runs every second
        node.start()
        eventually("the batches and the monitors' records have left the log", lambda: not (
            any(has_events(f"bv_telemetry/{partition}", ".appended.") for partition in range(64))
            or any(has_events(f"bv_monitor/{device}", ".evaluated.") for device in DEVICES)), 30)
        self.assertEqual(node.stop(), 0)
        node.settings = usual

    def measure(self, name: str, connect: Connector) -> None:
        sizes = self.sizes_by_day(connect)
        kept, level = ((sizes[last - 1] - sizes[first - 1]) / ((last - first) * MESSAGES_PER_DAY)
                       for first, last in (GROWING_DAYS, LEVEL_DAYS))
        print(f"{name}: {kept:.2f} bytes per message while its point is kept, and {level:.2f} after that")
        self.assertLessEqual(kept, 8)
        self.assertLessEqual(level, 2, "only the hour roll-ups remain, besides the variation of the broker's raw messages")

    def test_http(self) -> None:
        self.measure("HTTP", over_http)

    def test_mqtt(self) -> None:
        self.measure("MQTT QoS 1", over_mqtt)


if __name__ == "__main__":
    unittest.main()
