"""Writes mqtt.tar.xz: the data of a released node that was killed with MQTT sessions, queues and retained messages.

usage: BV_BINARY=RELEASED_BV write_mqtt.py DIRECTORY
"""
import sys
import tarfile
import unittest
from pathlib import Path

E2E = Path(__file__).resolve().parents[1] / "e2e"
sys.path[:0] = [str(E2E), str(E2E / "mqtt")]
from broker_case import BrokerCase, numbers  # noqa: E402
from bv_node import Node  # noqa: E402
from mqtt_packets import Type, Will  # noqa: E402
from released_broker_test import FOREVER_S, RETAINED, SETTINGS  # noqa: E402


class writer(BrokerCase):
    def runTest(self) -> None:
        self.node = Node(self.folder(), SETTINGS)
        self.addCleanup(self.node.close)
        self.node.start()
        for name, topic_filter in (("offline", "commands/#"), ("member", "$share/g/commands/#")):
            self.offline_session(name, topic_filter, 2, session_expiry=FOREVER_S)
        busy = self.persistent("busy", session_expiry=FOREVER_S, receive_maximum=2, will=Will("status/busy", "offline", qos=1, retain=True))
        busy.subscribe("commands/#", options=2)
        self.publish_all("commands/run", numbers(20), 2)
        busy.send_ack(Type.PUBREC, busy.receive(acknowledge=False).packet_id)
        busy.expect(Type.PUBREL)
        busy.send_publish("commands/own", "once", 2, packet_id=77)
        busy.expect(Type.PUBREC)
        for topic, payload in RETAINED.items():
            self.publish_all(topic, [payload], retain=True)
        self.node.kill()

        def without_machine_details(entry: tarfile.TarInfo) -> tarfile.TarInfo | None:
            entry.uname = entry.gname = ""
            return None if Path(entry.name).name.startswith(("LOG", "OPTIONS")) and entry.isfile() else entry

        with tarfile.open(Path(sys.argv[1], "mqtt.tar.xz"), "w:xz") as archive:
            archive.add(self.node.folder / "data", "data", filter=without_machine_details)


if __name__ == "__main__":
    sys.exit(not unittest.TextTestRunner().run(writer()).wasSuccessful())
