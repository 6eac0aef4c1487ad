"""Devices write to three nodes that are killed 30 times, while retention seals and drops batches."""
import random
import threading
import time
import unittest

from bv_node import Node, Unreachable, eventually, hosting, pause, temporary_folder
from cluster import Cluster
from telemetry_client import SHORT_BATCHES, batches_dropped, check_series, points_of, write

KILLS, DEVICES = 30, 6


class Device(threading.Thread):
    """Sends new points and repeats old ones, to any node. It never retries a batch, so a false acknowledgement shows."""

    def __init__(self, number: int, nodes: list[Node], stopping: threading.Event):
        super().__init__(name=f"device-{number}", daemon=True)
        self.chance, self.nodes, self.stopping = random.Random(number), nodes, stopping
        self.sent: dict[int, float] = {}
        self.acknowledged: set[int] = set()
        self.unexpected: list[bytes] = []

    def run(self) -> None:
        at_ms = first_ms = (int(time.time()) - 12 * 3600) * 1000
        while not self.stopping.is_set():
            times = [at_ms + 250 * i for i in range(10)] + [self.chance.randrange(first_ms, at_ms + 1, 250)]
            at_ms += 2500
            points = {at: at % 9973 / 100 for at in times}
            self.sent.update(points)
            try:
                answer = write(self.chance.choice(self.nodes), self.name, points)
                if answer.ok and answer.json["accepted"] == len(points):
                    self.acknowledged.update(points)
                elif answer.status not in (429, 503, 504):
                    self.unexpected.append(answer.body)
            except Unreachable:
                pass
            pause(0.03)


class telemetry_kills_test(unittest.TestCase):
    def test_no_acknowledged_point_is_lost_or_counted_twice(self) -> None:
        cluster = Cluster(self.enterContext(temporary_folder()), shards=4, settings=hosting("devices"))
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.settings.update(SHORT_BATCHES)
        nodes = list(cluster.start().nodes.values())
        stopping, chance = threading.Event(), random.Random(1)
        self.addCleanup(stopping.set)
        devices = [Device(number, nodes, stopping) for number in range(DEVICES)]
        for device in devices:
            device.start()

        def wait_for_progress() -> None:
            before = [len(device.acknowledged) for device in devices]
            eventually("every device makes progress", lambda: all(len(one.acknowledged) >= count + 50 for one, count in zip(devices, before)), 60)

        for _ in range(KILLS):
            wait_for_progress()
            name = chance.choice(list(cluster.nodes))
            cluster.nodes[name].kill()
            if chance.random() < 0.5:
                wait_for_progress()
            cluster.revive(name)
        stopping.set()
        for device in devices:
            device.join()
            self.assertEqual(device.unexpected, [])
        eventually("batches were dropped", lambda: all(batches_dropped(node) for node in nodes))
        for device in devices:
            stored = points_of(nodes[0], device.name)
            self.assertEqual(device.acknowledged - set(stored), set(), device.name)
            self.assertLessEqual(stored.items(), device.sent.items())
            for node in nodes:
                check_series(node, device.name, stored)
        print(f"{sum(len(device.acknowledged) for device in devices)} points were acknowledged across {KILLS} kills")


if __name__ == "__main__":
    unittest.main()
