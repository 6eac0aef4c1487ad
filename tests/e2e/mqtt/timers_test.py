"""What the broker does after some time. The longest timer takes 15 s, so the tests run concurrently."""
import signal
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from broker_case import MQTT, BrokerCase, metric, pending, start_cluster, texts
from bv_node import Node, eventually, suspend, temporary_folder
from carts import add_item
from checked import Checked
from mqtt_client import Client
from mqtt_packets import V311, Type, Will, connect_packet


class timers_test(BrokerCase):
    def wait_for_broker_time(self, seconds: int) -> None:
        """Returns when a will with this delay has arrived."""
        topic = f"clock/{self.id()}"
        watcher = self.subscriber(topic)
        self.client(session_expiry=600, will=Will(topic, properties={"will_delay": seconds})).close()
        watcher.receive()

    def test_a_silent_client_is_closed_after_its_keep_alive_and_one_that_pings_is_not(self) -> None:
        watcher, started = self.subscriber("silent"), time.monotonic()
        silent = self.client(keep_alive=1, will=Will("silent"))
        self.assertEqual((silent.wait_closed().code, watcher.receive().text), (0x8D, "gone"))
        self.assertGreaterEqual(time.monotonic() - started, 1.5)
        active = self.client(keep_alive=3)
        for _ in range(5):
            self.wait_for_broker_time(1)
            active.ping()

    def test_a_connection_without_a_whole_connect_is_closed(self) -> None:
        client = self.open()
        client.send(connect_packet(V311, "incomplete")[:-1])
        self.assertEqual(client.next().type, Type.CLOSED)

    def test_a_will_waits_for_its_delay_or_for_the_end_of_the_session(self) -> None:
        watcher = self.subscriber("delayed")
        for delay_s, expiry_s in ((1, 600), (600, 1)):
            client, started = self.client(session_expiry=expiry_s, will=Will("delayed", properties={"will_delay": delay_s})), time.monotonic()
            client.close()
            self.assertEqual(watcher.receive().text, "gone")
            self.assertGreaterEqual(time.monotonic() - started, 1)

    def test_a_session_expires_only_while_it_is_disconnected(self) -> None:
        self.offline_session("expiring", "expiring", session_expiry=1)
        self.persistent("shortened").disconnect(session_expiry=1)
        self.persistent("extended", session_expiry=1).disconnect(session_expiry=600)
        self.persistent("connected", session_expiry=1)
        self.wait_for_broker_time(2)
        present = {name: self.persistent(name).connack.session_present for name in ("expiring", "shortened", "extended", "connected")}
        self.assertEqual(present, {"expiring": False, "shortened": False, "extended": True, "connected": True})

    def test_queued_shared_and_retained_messages_expire(self) -> None:
        self.offline_session("late", "lifetime/#")
        self.offline_session("late-member", "$share/g/lifetime/#")
        self.publish_all("lifetime/short", ["short"], retain=True, message_expiry=1)
        self.publish_all("lifetime/long", ["long"], retain=True, message_expiry=600)
        self.wait_for_broker_time(2)
        for client in (self.persistent("late"), self.persistent("late-member"), self.subscriber("lifetime/#")):
            message = client.receive()
            self.assertEqual((message.text, pending(client)), ("long", []))
            self.assertIn(message.properties["message_expiry"], range(500, 599))
        self.assertGreaterEqual(metric(self.node, "messages_expired_total"), 1)

    def test_a_message_that_is_too_old_leaves_its_queue_and_the_session_stays(self) -> None:
        node = self.start_own_node(BV_MQTT_QUEUE_AGE_S_MAX=1)
        self.offline_session("stale", "stale")
        self.publish_all("stale", ["old"])
        eventually("it is logged", lambda: "queue_age_s_max" in node.log)
        client = self.persistent("stale")
        self.assertEqual((client.connack.session_present, pending(client), metric(node, "queue_drops_total")), (True, [], 1))

    def test_a_changed_policy_applies_to_open_connections_and_stored_sessions(self) -> None:
        policies = self.folder() / "mqtt.cedar"
        policies.write_text("")
        self.start_own_node(BV_ACCESS_POLICIES=policies)
        publisher, unaffected = self.client(), self.subscriber("public")
        self.offline_session("stored", "secret")
        subscriber = self.subscriber("secret")
        self.assertEqual(publisher.publish("secret").code, 0)
        policies.write_text('forbid (principal, action == Action::"bv_broker.subscribe", resource) when { context.input.filter == "secret" };\n'
                            'forbid (principal, action == Action::"bv_broker.publish", resource) when { context.input.topic == "secret" };\n')
        self.assertEqual(subscriber.wait_closed().code, 0x87)
        self.assertEqual(publisher.publish("secret").code, 0x87)
        stored = self.persistent("stored")
        self.assertEqual((stored.connack.session_present, pending(stored), pending(unaffected)), (False, [], []))

    def test_a_connection_ends_when_its_credential_expires(self) -> None:
        self.node = node = Checked.at(self.folder(), MQTT)
        self.addCleanup(node.close)
        node.start()
        watcher = self.subscriber("#", password=node.key("watcher", "--role", "admin"))
        key = node.key("brief", "--role", "admin", "--days", 8 / 86_400)
        self.assertEqual(self.client(password=key, will=Will("expired")).wait_closed().code, 0xA0)
        self.assertEqual((watcher.receive().topic, self.open().connect(password=key).code), ("expired", 0x86))

    def test_report_4_mosquitto_1165_a_will_survives_a_power_loss_of_broker_and_device(self) -> None:
        node = self.start_own_node()
        for name in ("clean", "persistent"):
            device = self.client(name, V311, clean=name == "clean", will=Will(f"status/{name}", "offline", retain=True))
            device.publish(f"status/{name}", "online", retain=True)
        node.kill()
        node.start()
        watcher, status = self.subscriber("status/#"), {}
        while status != {"status/clean": "offline", "status/persistent": "offline"}:
            message = watcher.receive()
            status[message.topic] = message.text
        self.assertEqual(texts(pending(self.subscriber("status/#"))), ["offline"] * 2)

    def test_the_other_nodes_publish_the_wills_and_take_the_shared_messages_of_a_failed_node(self) -> None:
        cluster = start_cluster(self)
        failing, self.node, other = cluster.nodes.values()
        member = self.subscriber("$share/g/jobs", node=failing, will=Will("wills", "failed"))
        member.publish("jobs", "unfinished")
        member.receive(acknowledge=False)
        successor, watcher = self.subscriber("$share/g/jobs"), self.subscriber("wills")
        idle = self.client(node=other, will=Will("wills", "idle"))
        failing.kill()
        self.assertEqual((watcher.receive().text, successor.receive().text), ("failed", "unfinished"))
        idle.ping()
        self.assertEqual(pending(watcher), [])

    def test_a_node_without_a_majority_acknowledges_nothing_and_closes_its_connections(self) -> None:
        self.node, *others = start_cluster(self).nodes.values()
        publisher, subscriber = self.client(), self.subscriber("minority")
        for other in others:
            self.addCleanup(other.process.send_signal, signal.SIGCONT)
            suspend(other.process.pid)
        for qos in (1, 2):
            publisher.send_publish("minority", qos=qos)
        newcomer = self.open()
        self.assertEqual(newcomer.connect().code, 0x88)
        self.assertEqual([(client.wait_closed().code, list(client.unread)) for client in (publisher, subscriber)], [(0x89, [])] * 2)
        for other in others:
            other.process.send_signal(signal.SIGCONT)
        self.assertEqual(eventually("it accepts connections again", self.try_to_connect).publish("majority").code, 0)

    def test_connections_are_rejected_while_a_node_has_release_0_2(self) -> None:
        self.node = start_cluster(self, upgraded=False).nodes["a"]
        self.assertEqual(self.open().connect().code, 0x88)
        self.assertTrue(add_item(self.node, "ann").ok, "the node has a majority")

    def try_to_connect(self) -> Client | None:
        client = self.open()
        return client if client.connect().code == 0 else None


class ConcurrentSuite(unittest.TestSuite):
    """Runs each test on its own thread. Those that do not start a node share one."""

    def run(self, result: unittest.TestResult, debug: bool = False) -> unittest.TestResult:
        tests = list(self)
        with temporary_folder() as folder:
            timers_test.node = Node(Path(folder), MQTT)
            try:
                timers_test.node.start()
                with ThreadPoolExecutor(len(tests)) as threads:
                    list(threads.map(lambda test: test(result), tests))
            finally:
                timers_test.node.close()
        return result


def load_tests(loader: unittest.TestLoader, *_: object) -> unittest.TestSuite:
    return ConcurrentSuite(loader.loadTestsFromTestCase(timers_test))


if __name__ == "__main__":
    unittest.main()
