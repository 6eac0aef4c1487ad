"""The sessions, queues and retained messages that 7629ad82 left move to the disk, and are all there (tests/released/write_mqtt.py)."""
import tarfile
import unittest

from broker_case import BrokerCase, metric, numbers, pending, receive_texts, texts
from bv_node import ROOT, Node, eventually
from mqtt_packets import Type

FOREVER_S = 2**32 - 1
SETTINGS = {"BV_MQTT_ENABLED": "true", "BV_MQTT_SESSION_EXPIRY_S_MAX": FOREVER_S, "BV_NODE_SAMPLE_DATA": "false"}
RETAINED = {f"config/{number:02}": str(number).ljust(50_000) for number in range(30)}  # more than one step converts


class released_broker_test(BrokerCase):
    def test_all_is_there_after_the_conversion_and_with_more_partitions(self) -> None:
        self.node = node = Node(self.folder(), SETTINGS | {"BV_MQTT_QUEUE_AGE_S_MAX": FOREVER_S, "BV_MQTT_PARTITIONS": 8})
        with tarfile.open(ROOT / "tests/released/1/7629ad82/mqtt.tar.xz") as archive:
            archive.extractall(node.folder)
        self.addCleanup(node.close)
        node.start()
        # A session of another lease stays in memory for 30 s (park_delay and other_nodes_delay).
        eventually("only the member of the group is in memory", lambda: 0 < metric(node, "state_bytes") < 500, timeout_s=60)
        node.expect_logged("partitions has no effect")
        self.assertTrue(node.request("POST", "/api/actors/bv_broker/main/setPartitions", {"count": 8}, "ann").ok)
        for number in range(4):
            self.client(f"new-{number}").publish("commands/run", "new")

        queued = [*numbers(20), "once", *["new"] * 4]
        self.assertEqual(receive_texts(self.persistent("offline"), 25), queued)
        self.assertCountEqual(receive_texts(self.persistent("member"), 25), queued)
        busy = self.persistent("busy")
        self.assertEqual(busy.expect(Type.PUBREL).packet_id, 1)
        busy.publish("commands/own", "once", 2, packet_id=77, duplicate=True)
        first = busy.receive()
        self.assertEqual((first.packet_id, first.duplicate), (2, True))
        self.assertEqual([first.text, *receive_texts(busy, 23), *texts(pending(busy))], queued[1:])
        reader = self.subscriber("config/#", "status/#")
        self.assertEqual({each.topic: each.text for each in (reader.receive() for _ in range(31))}, RETAINED | {"status/busy": "offline"})


if __name__ == "__main__":
    unittest.main()
