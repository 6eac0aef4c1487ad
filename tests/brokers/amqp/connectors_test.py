"""The AMQP connectors of a real node, against RabbitMQ and the client pika. All cases share one broker."""
# covers: protocols/amqp/connection.cpp protocols/amqp/protocol.cpp protocols/amqp/sink.cpp protocols/amqp/socket.cpp protocols/amqp/source.cpp
# covers: protocols/connector/node/erasure_report.cpp
import contextlib
import json
import re
import signal
import socket
import subprocess
import time
import unittest
from itertools import islice
from pathlib import Path

from amqp_case import ADD_ITEM, AmqpCase
from bv_node import ROOT, binary, eventually, suspend, temporary_folder
from checked import Browser, Checked
from fault_rounds import cart_commands, cart_events, make_events
from ports import free_ports
from rabbitmq import PASSWORD, USER, message_count, take
from span_collector import SpanCollector, new_trace

TRACE_ID = "4bf92f3577b34da6a3ce929d0e0e4736"


class connectors_test(AmqpCase):
    def test_a_trace_passes_from_a_consumed_message_to_a_published_one(self) -> None:
        collector, trace = self.enterContext(contextlib.closing(SpanCollector())), new_trace()
        self.start(self.outgoing() + self.incoming() + collector.table)
        self.await_consumers(1)
        self.send(ADD_ITEM, message_id="traced", headers={"traceparent": trace.header})
        (_, properties, _), = take(self.broker, self.name, 1)
        consumer, producer = collector.entry_span(trace), collector.span_of(properties.headers["traceparent"])
        self.assertEqual([(span["kind"], span["name"], span["tags"]["messaging.system"]) for span in (consumer, producer)],
                         [("CONSUMER", f"process {self.inbox}", "rabbitmq"), ("PRODUCER", f"send {self.name}", "rabbitmq")])
        collector.wait_for_path(producer, consumer)

    def test_the_example_pushes_events_and_takes_commands(self) -> None:
        example = (ROOT / "deploy/examples/amqp.toml").read_text()
        node = self.start_with(example.replace("127.0.0.1:5672", self.broker.address), AMQP_PASSWORD=PASSWORD)
        self.add_item(headers={"traceparent": f"00-{TRACE_ID}-00f067aa0ba902b7-01", "X-Correlation-Id": "visit-1"})
        (delivery, properties, body), = take(self.broker, "acme", 1)
        event, = cart_events(node)
        self.assertEqual(json.loads(body), event | {"version": 1})
        self.assertEqual((properties.message_id, properties.type, delivery.routing_key), (event["eventId"], event["eventType"], event["eventType"]))
        self.assertEqual((properties.delivery_mode, properties.content_type, properties.correlation_id), (2, "application/json", "visit-1"))
        self.assertIn(TRACE_ID, properties.headers["traceparent"])

        before = node.request("GET", "/api/inventory/MUG-1").json["received"]
        self.inbox = "shop.receipts"
        self.await_consumers(1)
        self.send(b'{"sku": "MUG-1", "quantity": 50}', message_id="r-1")
        eventually("the stock has arrived", lambda: node.request("GET", "/api/inventory/MUG-1").json["received"] == before + 50)

    def test_a_rejected_push_returns_after_each_delay_and_ends_in_the_dead_letter_queue(self) -> None:
        self.start(self.outgoing(f"queue = '{self.name}'\nretry_delays = ['1s', '2s']"))
        self.add_item()
        eventually("the event has arrived", lambda: message_count(self.broker, self.name))
        times, ids = [], set()
        for delivery, properties, _ in self.channel.consume(self.name, inactivity_timeout=30):
            times.append(time.monotonic())
            ids.add(properties.message_id)
            self.channel.basic_reject(delivery.delivery_tag, requeue=False)
            if len(times) == 3:
                break
        (_, properties, _), = take(self.broker, self.name + ".dead", 1)
        self.assertEqual(ids, {properties.message_id})
        self.assertEqual([properties.headers["x-death"][0][key] for key in ("queue", "reason", "count")], [self.name, "rejected", 3])
        self.assertGreater(times[1] - times[0], 0.9)
        self.assertGreater(times[2] - times[1], 1.9)

    def test_deleted_retry_and_dead_letter_queues_are_declared_again(self) -> None:
        node = self.start(self.outgoing(f"queue = '{self.name}'\nretry_delays = ['1s']"), heartbeat_s=1)
        self.add_item()
        eventually("the event has arrived", lambda: message_count(self.broker, self.name))
        for queue in (self.name + ".retry.1", self.name + ".dead"):
            self.channel.queue_delete(queue)
        bindings = f'length(rabbit_binding:list_for_source(rabbit_misc:r(<<"/">>, exchange, <<"{self.name}.rejected">>)))'
        for source in (bindings, bindings.replace(".rejected", ".rejected.first")):
            eventually("the queue is bound again", lambda: self.broker.evaluate(source) == "{ok, 1}")
        for delivery, _, _ in islice(self.channel.consume(self.name, inactivity_timeout=30), 2):
            self.channel.basic_reject(delivery.delivery_tag, requeue=False)
        take(self.broker, self.name + ".dead", 1)
        self.assertIsNone(node.log_line("a connector is failing"))

    def test_binary_cloudevents_with_a_routing_key_of_the_entity(self) -> None:
        self.bind_queue("default.cart.ada")
        self.start(self.outgoing("envelope = 'cloudevents-binary'\nrouting_key = '{tenant}.{entity_type}.{entity_id}'\nunroutable = 'discard'"))
        self.add_item("bob")
        self.add_item("ada")
        (_, properties, body), = take(self.broker, self.name, 1)
        self.assertEqual((properties.headers["cloudEvents_specversion"], properties.headers["cloudEvents_subject"]), ("1.0", "cart/ada"))
        self.assertEqual(json.loads(body)["line"]["sku"], "MUG-1")
        eventually("both events count as delivered", lambda: self.state("out")["delivered"] == 2)

    def test_the_first_example_of_the_manual_serves_a_queue_that_binds_one_event_type(self) -> None:
        example = re.findall(r"```toml\n(.*?)```", (ROOT / "docs/api/amqp.md").read_text(), re.S)[0]
        self.bind_queue("ecommerce.order.paid.v1")
        node = self.start(example.replace("shop.events", self.name))
        for number in range(20):
            self.add_item(f"user-{number}")
            self.assertTrue(node.request("POST", "/api/orders", {}, f"user-{number}").ok)
        paid = take(self.broker, self.name, 20)
        self.assertEqual(len({json.loads(body)["partitionKey"] for _, _, body in paid}), 20)
        self.assertIsNone(node.log_line("a connector is failing"))

    def test_an_unroutable_event_waits_for_a_binding(self) -> None:
        self.start(self.outgoing(""))
        self.add_item()
        self.await_problem("out", "amqp_unroutable", "ecommerce.cart.")
        self.assertIn('unroutable = "discard"', self.state("out")["problem"]["message"])
        self.bind_queue()
        take(self.broker, self.name, 1)
        self.await_recovery("out")

    def test_unroutable_and_oversized_events_can_become_dead_letters(self) -> None:
        self.bind_queue("ada")
        self.start(self.outgoing("routing_key = '{entity_id}'\nunroutable = 'dead-letter'") + self.outgoing("max_message_bytes = 10", "small"))
        for user in ("ada", "bob", "ada"):
            self.add_item(user)
        take(self.broker, self.name, 2)
        eventually("the counts are reported", lambda: [self.state(name).get("deadLetters") for name in ("out", "small")] == [1, 3])
        self.assertRegex(self.node.request("GET", "/api/bv/connectors/amqp.out").body.decode(), "amqp_unroutable.*bob")

    def test_a_backlog_passes_through_a_short_queue_without_repetitions(self) -> None:
        self.bind_queue(**{"x-max-length": 10, "x-overflow": "reject-publish"})
        node = self.start(self.outgoing(""))
        make_events([node], cart_commands(), 30)
        self.await_problem("out", "amqp_publish_rejected", "delivery to all queues of this connector waits")
        received = [properties.message_id for _ in range(3) for _, properties, _ in take(self.broker, self.name, 10)]
        self.assertCountEqual(received, [event["eventId"] for event in cart_events(node)])

    def test_wrong_credentials_are_reported_and_a_corrected_password_needs_no_restart(self) -> None:
        self.password_file.write_text("hunter2")
        node = self.start(self.outgoing() + self.incoming())
        for name in ("out", "in"):
            self.await_problem(name, "amqp_access_refused")
        health = node.request("GET", "/readyz")
        self.assertEqual(health.status, 200)
        self.assertIn(b"connector_failing", health.body)
        node.expect_logged("amqp_access_refused")
        self.assertNotIn("hunter2", node.log)
        self.password_file.write_text(PASSWORD)
        for name in ("out", "in"):
            self.await_recovery(name)

    def test_without_declarations_what_is_missing_is_reported(self) -> None:
        self.start(self.outgoing("declare = false") + self.incoming("declare = false\ndead_letter_exchange = 'amq.fanout'"))
        self.add_item("bob")
        self.await_problem("out", "amqp_not_found", "no exchange")
        self.await_problem("in", "amqp_not_found", "no queue")
        self.bind_queue()
        take(self.broker, self.name, 1)

        self.channel.queue_declare(self.inbox, durable=True)
        self.send(b"invalid")
        self.await_problem("in", "amqp_unroutable", "amq.fanout")
        self.channel.queue_declare(self.inbox + ".dead", durable=True)
        self.channel.queue_bind(self.inbox + ".dead", "amq.fanout")
        self.assertEqual(take(self.broker, self.inbox + ".dead", 1)[0][2], b"invalid")
        self.await_recovery("in")

    def test_a_queue_with_other_arguments_is_reported_and_a_deleted_one_is_declared_again(self) -> None:
        self.channel.queue_declare(self.inbox, durable=True)
        self.start(self.incoming(f"exchange = '{self.name}'\nbinding_keys = ['carts.*']"))
        self.await_problem("in", "amqp_precondition_failed", "inequivalent arg")
        for _ in range(2):
            self.channel.queue_delete(self.inbox)
            self.await_consumers(1)
        for key in ("orders.1", "carts.1"):
            self.channel.basic_publish(self.name, key, ADD_ITEM)
        self.await_events(1)

    def test_invalid_messages_become_dead_letters_and_a_repeated_one_is_applied_once(self) -> None:
        self.start(self.incoming())
        self.await_consumers(1)
        large = b" " * (2 << 20)
        self.send(b"\xff not JSON", message_id="m-1", user_id=USER, expiration="60000", headers={"attempt": 3, "route": ["a", {"b": True}]})
        self.send(ADD_ITEM, message_id="m-2", correlation_id="visit-2")
        self.send(ADD_ITEM, message_id="m-2")
        for key in (777, "777"):
            self.send(ADD_ITEM, headers={"idempotency-key": key})
        self.send(large)
        self.send(ADD_ITEM, headers={"padding": "x" * 40_000})
        self.send(json.dumps({"entity": "inventory/MUG-1", "command": "receive", "payload": {"quantity": 1}}).encode())
        self.send(b"")
        letters = {properties.headers["bv-error-code"]: (properties, body) for _, properties, body in take(self.broker, self.inbox + ".dead", 5)}
        self.assertEqual(letters.keys(), {"not_utf8", "record_too_large", "amqp_properties_invalid", "scope_missing", "empty_record"})
        self.assertTrue(letters["record_too_large"][1] == large)
        self.assertEqual(letters["amqp_properties_invalid"][1], ADD_ITEM)
        properties, body = letters["not_utf8"]
        self.assertEqual((body, properties.message_id, properties.expiration), (b"\xff not JSON", "m-1", None))
        self.assertEqual([properties.headers[name] for name in ("attempt", "route", "bv-source-queue")], [3, ["a", {"b": True}], self.inbox])
        self.await_events(2)
        self.assertEqual(next(cart_events(self.node))["correlationId"], "visit-2")

    def test_a_paused_connector_leaves_its_messages_in_the_queue(self) -> None:
        node = self.start(self.incoming())
        self.await_consumers(1)
        self.assertTrue(node.request("POST", "/api/bv/connectors/amqp.in/pause", {}, "operator").ok)
        self.await_consumers(0)
        self.send(ADD_ITEM)
        eventually("the message waits", lambda: message_count(self.broker, self.inbox) == 1)
        self.assertTrue(node.request("POST", "/api/bv/connectors/amqp.in/resume", {}, "operator").ok)
        self.await_events(1)

    def test_tls_verifies_the_broker_and_presents_a_certificate(self) -> None:
        valid = {"tls": True, "brokers": [f"127.0.0.1:{self.broker.tls_port}"], "authority": str(self.folder / "ca.crt"),
                 "certificate": str(self.folder / "client.crt"), "key": str(self.folder / "client.key")}
        for keys, detail in ((valid | {"brokers": [f"localhost:{self.broker.tls_port}"]}, "hostname mismatch"),
                             (valid | {"authority": str(self.folder / "other-ca.crt")}, "certificate"),
                             (valid | {"brokers": [self.broker.address]}, "handshake")):
            self.start(self.outgoing(), **keys)
            self.await_problem("out", "tls_failed", detail)
            self.node.close()
        self.start(self.outgoing() + self.incoming(), **valid)
        self.await_consumers(1)
        self.send(ADD_ITEM + b" " * 500_000)
        take(self.broker, self.name, 1)

    def test_a_connector_finds_the_broker_that_is_up_and_notices_its_silence(self) -> None:
        silent = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        refusing, unresponsive = f"127.0.0.1:{free_ports(1)[0]}", f"127.0.0.1:{silent.getsockname()[1]}"
        self.start(self.outgoing() + self.incoming(), brokers=[refusing, unresponsive, self.broker.address], heartbeat_s=1, timeout_ms=4000)
        for interruption in ("none", "closed", "frozen"):
            if interruption == "closed":
                self.broker.close_connections()
                self.channel = self.enterContext(self.broker.channel())
            if interruption == "frozen":
                with self.broker.frozen():
                    for name in ("out", "in"):
                        self.await_problem(name, "amqp_connection_lost", "heartbeats")
            self.await_consumers(1)
            self.send(ADD_ITEM, message_id=interruption)
            take(self.broker, self.name, 1)

    def test_heartbeats_keep_an_idle_connection_open(self) -> None:
        node = self.start(self.outgoing() + self.incoming(), heartbeat_s=1)
        self.await_consumers(1)
        self.channel.connection.sleep(4)  # twice the time after which either side gives up
        self.assertIsNone(node.log_line("a connector is failing"))

    def test_a_node_that_stood_still_consumes_again(self) -> None:
        node = self.start(self.incoming(), heartbeat_s=1)
        self.await_consumers(1)
        suspend(node.process.pid)
        stopped_at = time.monotonic()
        try:
            self.send(ADD_ITEM)  # without an ID, so the copy in the node's socket must not be applied
            self.await_consumers(0)
            eventually("the node's own limit has passed too", lambda: time.monotonic() > stopped_at + 3)
        finally:
            node.process.send_signal(signal.SIGCONT)
        self.await_events(1)
        eventually("the node has logged the reason", lambda: "this node has missed two heartbeats" in node.log)

    def test_a_blocked_connection_is_reported_and_delays_neither_commands_nor_a_stop(self) -> None:
        node = self.start(self.outgoing() + self.incoming(), heartbeat_s=1)
        self.await_consumers(1)
        self.assertTrue(node.request("POST", "/api/bv/connectors/amqp.in/pause", {}, "operator").ok)
        self.await_consumers(0)
        for _ in range(5):  # their dead letters exceed the socket buffers, so a write blocks
            self.send(b"x" * (3 << 20))
        eventually("the messages wait", lambda: message_count(self.broker, self.inbox) == 5)
        commands = cart_commands()
        with self.broker.memory_alarm():
            self.assertTrue(node.request("POST", "/api/bv/connectors/amqp.in/resume", {}, "operator").ok)
            make_events([node], commands, 10_000)
            for name in ("out", "in"):
                self.await_problem(name, "amqp_blocked", "memory")
            self.assertEqual(node.stop(), 0)
            node.start()
            self.await_problem("out", "amqp_blocked")
        self.await_recovery("out")
        missing = {event["eventId"] for event in cart_events(node)}
        while missing:
            missing -= {properties.message_id for _, properties, _ in take(self.broker, self.name, len(missing))}
        take(self.broker, self.inbox + ".dead", 5)

    def test_an_erasure_names_the_connectors_that_have_sent_personal_fields(self) -> None:
        node = Checked.at(Path(self.enterContext(temporary_folder())), {"BV_ACCESS_ROLES": "guest order:read order:write"})
        self.addCleanup(node.close)
        keys = {"crm": "events = ['order']\npersonal_fields = true", "public": "events = ['order']",
                "stock": "events = ['inventory']\npersonal_fields = true", "acme": "events = ['order']\npersonal_fields = true\ntenant = 'acme'"}
        node.config = self.folder / "erasure.toml"
        node.config.write_text(f"[amqp]\nbrokers = ['{self.broker.address}']\nusername = '{USER}'\npassword = 'file:{self.password_file}'\n" +
                               "".join(f"[amqp.out.{name}]\nexchange = '{name}'\n{text}\n" for name, text in keys.items()))
        browser = Browser(node.start())
        principal = browser.principal()
        self.assertTrue(browser.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}).ok)
        self.assertIn("not erased, because connectors have copied it: personal fields sent by amqp.crm (exchange crm)\n",
                      node.bv("privacy", "erase", principal, "--yes").stdout)

    def test_the_benchmark_runs(self) -> None:
        done = subprocess.run([binary(), "bench", "amqp", "--seconds", "0.3", "--json"], env=self.broker.benchmark_environment(), cwd=self.folder,
                              capture_output=True, text=True, timeout=300)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertGreater(json.loads(done.stdout)["ratio"], 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
