"""Kills the nodes of a cluster, one at a time, while clients publish and receive with QoS 1 and 2 and move between nodes.

No acknowledged message may be lost, no QoS 2 message may arrive twice, and all subscribers must see each publisher's
order. With one partition, they must all see the same order. BV_MQTT_KILLS and BV_SEED choose the number of kills and their victims.
"""
import itertools
import json
import os
import random
import threading
import unittest
from collections import Counter
from collections.abc import Callable

from broker_case import HOUR_S, start_cluster
from bv_node import eventually, pause
from cluster import Cluster
from mqtt_client import Client, Closed
from mqtt_packets import V5, V311, Packet, Type
from ports import free_ports

KILLS, SEED = int(os.environ.get("BV_MQTT_KILLS", "30")), int(os.environ.get("BV_SEED", "1"))
WINDOW, PACKETS_PER_CONNECTION_MAX = 20, 3000
PROGRESS_TIMEOUT_S = 90


class MovingClient(threading.Thread):
    """Keeps its session state as MQTT requires, and connects to a random node whenever it loses or leaves one."""

    def __init__(self, ports: list[int], name: str, version: int, qos: int) -> None:
        super().__init__(name=name, daemon=True)
        self.ports, self.version, self.qos = ports, version, qos
        self.random = random.Random(f"{SEED} {name}")
        self.connections, self.stopping = 0, False
        self.failure: Exception | None = None

    def resume(self, client: Client) -> None:
        """Runs after each CONNACK."""

    def handle(self, client: Client, packet: Packet) -> None:
        raise NotImplementedError

    def run(self) -> None:
        while not self.stopping and not self.failure:
            try:
                with Client(self.random.choice(self.ports), self.version) as client:
                    self.converse(client)
            except (OSError, Closed):
                pause(0.02)
            except Exception as failure:
                self.failure = failure

    def converse(self, client: Client) -> None:
        connack = client.connect(self.name, clean=False, **({"session_expiry": HOUR_S} if self.version == V5 else {}))
        if connack.code != 0:
            assert connack.code in (3, 0x88), connack
            raise Closed(connack)
        assert connack.session_present or self.connections == 0, "the session was lost"
        self.connections += 1
        self.resume(client)
        for _ in range(self.random.randrange(PACKETS_PER_CONNECTION_MAX)):
            packet = client.next()
            if packet.type in (Type.CLOSED, Type.DISCONNECT):
                assert packet.code in (0, 0x89, 0x8B), packet
                raise Closed(packet)
            self.handle(client, packet)


class Publisher(MovingClient):
    def __init__(self, ports: list[int], name: str, version: int, qos: int) -> None:
        super().__init__(ports, name, version, qos)
        self.sent, self.acknowledged, self.finishing = 0, 0, False
        self.unacknowledged: dict[int, int] = {}  # packet identifier: message number
        self.unreleased: list[int] = []

    def resume(self, client: Client) -> None:
        for packet_id in self.unreleased:
            client.send_ack(Type.PUBREL, packet_id)
        for packet_id, number in self.unacknowledged.items():
            client.send_publish(f"load/{self.name}", str(number), self.qos, packet_id, duplicate=True)
        self.fill_window(client)

    def fill_window(self, client: Client) -> None:
        """Reuses packet identifiers at once, so that a stale one in the broker would swallow a message."""
        for packet_id in range(1, WINDOW + 1):
            if not self.finishing and packet_id not in self.unacknowledged and packet_id not in self.unreleased:
                self.unacknowledged[packet_id] = self.sent
                self.sent += 1
                client.send_publish(f"load/{self.name}", str(self.sent - 1), self.qos, packet_id)

    def handle(self, client: Client, packet: Packet) -> None:
        if packet.type == Type.PUBCOMP:
            self.unreleased.remove(packet.packet_id)
        else:
            assert packet.code == 0 and self.unacknowledged.pop(packet.packet_id) == self.acknowledged, packet
            self.acknowledged += 1
        if packet.type == Type.PUBREC:
            self.unreleased.append(packet.packet_id)
            client.send_ack(Type.PUBREL, packet.packet_id)
        self.fill_window(client)


class Subscriber(MovingClient):
    def __init__(self, ports: list[int], name: str, version: int, topic_filter: str) -> None:
        super().__init__(ports, name, version, 2)
        self.received: list[tuple[str, int]] = []  # publisher and message number
        self.unreleased: set[int] = set()
        with Client(ports[0]) as client:
            assert client.connect(name, session_expiry=HOUR_S).code == 0 and client.subscribe(topic_filter, options=2) == [2]
        self.connections = 1

    def handle(self, client: Client, packet: Packet) -> None:
        if packet.type == Type.PUBREL:
            self.unreleased.discard(packet.packet_id)
            return client.send_ack(Type.PUBCOMP, packet.packet_id)
        if packet.qos == 1 or packet.packet_id not in self.unreleased:
            self.received.append((packet.topic.removeprefix("load/"), int(packet.payload)))
        if packet.qos == 2:
            self.unreleased.add(packet.packet_id)
        client.send_ack(Type.PUBACK if packet.qos == 1 else Type.PUBREC, packet.packet_id)


def broker_leader(cluster: Cluster) -> str:
    """An event ID starts with the number of its shard."""
    node = cluster.nodes["a"]
    events = eventually("the broker has an event", lambda: node.request("GET", "/api/actors/bv_broker/main/events?limit=1").json.get("items"))
    shard = int(events[0]["eventId"].split("-")[0])
    return str(eventually("the shard has a leader", lambda: cluster.leaders("a")[shard]))


class kill_rounds(unittest.TestCase):
    names, partitions = "abc", 1

    def setUp(self) -> None:
        ports = free_ports(len(self.names))
        spread = {"shards": 8, "copies": "replicas", "settings": {"BV_MQTT_PARTITIONS": self.partitions}} if self.partitions > 1 else {}
        self.cluster = start_cluster(self, ports, names=list(self.names), **spread)
        self.subscribers = [Subscriber(ports, f"subscriber-{version}", version, "load/#") for version in (V311, V5)]
        self.members = [Subscriber(ports, f"member-{version}", version, "$share/g/load/#") for version in (V311, V5)]
        self.publishers = [Publisher(ports, f"qos{qos}-{version}", version, qos) for qos in (1, 2) for version in (V311, V5)]
        self.clients = [*self.subscribers, *self.members, *self.publishers]
        for client in self.clients:
            self.addCleanup(setattr, client, "stopping", True)
            client.start()

    def wait_until(self, what: str, condition: Callable[[], bool]) -> None:
        eventually(what, lambda: any(client.failure for client in self.clients) or condition(), PROGRESS_TIMEOUT_S)
        self.assertEqual({client.name: client.failure for client in self.clients if client.failure}, {})

    def wait_for_progress(self, count: int) -> None:
        def progress() -> list[int]:
            return [each.acknowledged for each in self.publishers] + [len(each.received) for each in self.subscribers]

        before = progress()
        self.wait_until("every client makes progress", lambda: all(now >= then + count for now, then in zip(progress(), before)))

    def test_nothing_is_lost_doubled_or_reordered(self) -> None:
        chance, leader_kills = random.Random(SEED), 0
        for _ in range(KILLS):
            self.wait_for_progress(chance.randrange(1, 200))
            leader = broker_leader(self.cluster)
            victim = chance.choice([leader, *self.cluster.nodes])
            leader_kills += victim == leader
            self.cluster.nodes[victim].kill()
            if chance.random() < 0.7:
                self.wait_for_progress(2 * WINDOW)
            self.cluster.revive(victim)
        for publisher in self.publishers:
            publisher.finishing = True
        self.wait_until("all is acknowledged", lambda: all(each.acknowledged == each.sent for each in self.publishers))
        expected = {(each.name, number) for each in self.publishers for number in range(each.acknowledged)}
        groups = {each.name: [each] for each in self.subscribers} | {"shared": self.members}
        repeated = {}
        for name, members in groups.items():
            self.wait_until(f"{name} receives all", lambda: {message for each in members for message in each.received[:]} == expected)
            counts = Counter(message for each in members for message in each.received)
            self.assertEqual([message for message, count in counts.items() if count > 1 and message[0].startswith("qos2")], [], name)
            repeated[name] = counts.total() - len(counts)
        first, second = (list(dict.fromkeys(each.received)) for each in self.subscribers)
        self.assertTrue(first == second or self.partitions > 1, "the subscribers saw different orders")
        for publisher, received in itertools.product(self.publishers, (first, second)):
            self.assertTrue([number for name, number in received if name == publisher.name] == list(range(publisher.sent)), publisher.name)
        print(json.dumps({"nodes": len(self.names), "seed": SEED, "kills": KILLS, "of_the_leader": leader_kills,
                          "connections": sum(each.connections for each in self.clients),
                          "acknowledged": {each.name: each.acknowledged for each in self.publishers}, "qos_1_repeated": repeated}))


class partitioned_kill_rounds(kill_rounds):
    """Each node holds only some of the partitions."""
    names, partitions = "abcde", 8


if __name__ == "__main__":
    unittest.main()
