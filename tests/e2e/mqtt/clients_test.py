"""Third-party clients in auth mode dev: Mosquitto's programs, Eclipse Paho and MQTT.js."""
import itertools
import json
import queue
import re
import subprocess
import unittest
from pathlib import Path
from typing import Any

import paho.mqtt.client as paho
from paho.mqtt.packettypes import PacketTypes
from paho.mqtt.properties import Properties

from broker_case import BrokerCase, numbers
from bv_node import ROOT
from mqtt_client import TIMEOUT_S


class clients_test(BrokerCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_shared_node()

    def mosquitto(self, program: str, *options: object, text: str = "") -> str:
        done = subprocess.run([f"mosquitto_{program}", "-p", str(self.node.mqtt_port), *map(str, options)], input=text, capture_output=True,
                              text=True, timeout=TIMEOUT_S)
        self.assertEqual((done.returncode, done.stderr), (0, ""))
        return done.stdout

    def test_mosquitto_needs_no_option_but_the_port(self) -> None:
        self.mosquitto("pub", "-t", "hall/ready", "-m", "yes", "-r")
        command = ["mosquitto_sub", "-p", str(self.node.mqtt_port), "-t", "hall/#", "-v", "-C", "2", "-W", str(TIMEOUT_S)]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as subscriber:
            assert subscriber.stdout
            self.assertEqual(subscriber.stdout.readline(), "hall/ready yes\n")
            self.mosquitto("pub", "-t", "hall/lamp", "-m", "on")
            self.assertEqual(subscriber.stdout.read(), "hall/lamp on\n")

    def test_mosquitto_resumes_a_session_in_each_version(self) -> None:
        for version, qos in itertools.product(("mqttv31", "mqttv311", "mqttv5"), (1, 2)):
            options = ("-V", version, "-q", qos, "-t", f"{version}/{qos}")
            session = ("-c", "-i", f"{version}-{qos}")
            self.mosquitto("sub", *options, *session, "-E")
            self.mosquitto("pub", *options, "-l", text="\n".join(numbers(50)) + "\n")
            self.assertEqual(self.mosquitto("sub", *options, *session, "-C", 50).split(), numbers(50))

    def test_the_manuals_request_with_mosquitto_rr(self) -> None:
        example = re.search(r"mosquitto_rr -t '(.*)' -e '(.*)' \\\n +-m '(.*)'", (ROOT / "docs/api/mqtt.md").read_text())
        assert example
        events = ("-t", "$bv/events/product/+/created", "-q", 1, "-c", "-i", "billing")
        self.mosquitto("sub", *events, "-E")
        response = json.loads(self.mosquitto("rr", "-t", example[1], "-e", example[2], "-m", example[3]))
        self.assertEqual(response["result"]["version"], 1)
        self.assertEqual(json.loads(self.mosquitto("sub", *events, "-C", 1))["partitionKey"], "product/mug")

    def paho_client(self, transport: str, protocol: int, topic_filter: str) -> tuple[Any, "queue.Queue[Any]"]:
        """A subscribed client and its messages."""
        client, received = paho.Client(transport=transport, protocol=protocol), queue.Queue[Any]()
        client.on_connect = lambda *_: client.subscribe(topic_filter, 2)
        client.on_subscribe = lambda *_: received.put("subscribed")
        client.on_message = lambda _client, _data, message: received.put(message)
        client.connect("127.0.0.1", self.node.mqtt_port if transport == "tcp" else self.node.port)
        client.loop_start()
        self.addCleanup(client.loop_stop)
        self.addCleanup(client.disconnect)
        self.assertEqual(received.get(timeout=TIMEOUT_S), "subscribed")
        return client, received

    def test_paho_with_each_qos_version_and_transport(self) -> None:
        for transport, protocol in itertools.product(("tcp", "websockets"), (paho.MQTTv311, paho.MQTTv5)):
            topic = f"paho/{transport}/{protocol}"
            client, received = self.paho_client(transport, protocol, topic)
            for qos in range(3):
                for payload in numbers(30):
                    client.publish(topic, payload, qos)
                messages = [received.get(timeout=TIMEOUT_S) for _ in range(30)]
                self.assertEqual([(each.qos, each.payload.decode()) for each in messages], [(qos, payload) for payload in numbers(30)], topic)

    def test_paho_asks_a_query(self) -> None:
        client, received = self.paho_client("tcp", paho.MQTTv5, "paho/answers")
        properties = Properties(PacketTypes.PUBLISH)
        properties.ResponseTopic, properties.CorrelationData = "paho/answers", b"42"
        client.publish("$bv/queries/SearchProducts", '{"limit": 1}', 1, properties=properties)
        response = received.get(timeout=TIMEOUT_S)
        self.assertEqual((response.properties.CorrelationData, response.properties.ContentType), (b"42", "application/json"))
        self.assertIn("items", json.loads(response.payload)["result"])

    def test_mqtt_js_over_tcp_and_websocket(self) -> None:
        node = self.start_own_node()  # its products would appear in another test's events
        urls = (f"mqtt://127.0.0.1:{node.mqtt_port}", f"ws://127.0.0.1:{node.port}/mqtt")
        done = subprocess.run(["node", "--test-reporter=tap", Path(__file__).with_name("mqtt_js.mjs"), *urls], capture_output=True, text=True,
                              timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("# pass 10\n", done.stdout)


if __name__ == "__main__":
    unittest.main()
