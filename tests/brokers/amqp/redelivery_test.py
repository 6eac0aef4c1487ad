"""RabbitMQ 4 removes a message after 20 deliveries, so a connector must cause no redelivery and lift that limit."""
# covers: protocols/amqp/dead_letter_publisher.cpp
import json
import unittest
from itertools import islice

import pika
from amqp_case import ADD_ITEM, AmqpCase
from bv_node import eventually
from rabbitmq import MAJOR_VERSION, message_count, take

DEFAULT_DELIVERY_LIMIT = 20
QUORUM = {"x-queue-type": "quorum"}
LIMIT_WARNING = "a queue was declared without x-delivery-limit, so RabbitMQ 4 may remove a message after 20 deliveries"
RECEIVE_ONE = json.dumps({"entity": "inventory/MUG-1", "command": "receive", "payload": {"quantity": 1}}).encode()


class redelivery_test(AmqpCase):
    def setUp(self) -> None:
        super().setUp()
        self.dead, self.initial_stock = self.inbox + ".dead", 0

    def start_without_declarations(self, exchange_type: str, binding_key: str, **dead_queue_arguments: object) -> None:
        self.channel.queue_declare(self.inbox, durable=True, arguments=QUORUM)
        self.channel.exchange_declare(self.dead, exchange_type, durable=True)
        self.channel.queue_declare(self.dead, durable=True, arguments=dead_queue_arguments)
        self.channel.queue_bind(self.dead, self.dead, binding_key)
        self.start(f"[amqp.in.in]\nqueue = '{self.inbox}'\ndeclare = false\nprincipal = 'warehouse'\nscopes = ['inventory:write']\n")
        self.initial_stock = eventually("the sample data has stock", self.received)
        self.await_consumers(1)

    def await_unacknowledged(self, count: int) -> None:
        eventually(f"the queue has {count} messages", lambda: self.broker.queue_sizes(self.inbox)["messages"] == count, 120)

    def received(self) -> int:
        return int(self.node.request("GET", "/api/inventory/MUG-1").json.get("received", 0)) - self.initial_stock

    def requeue_beyond_the_limit(self, queue: str, count: int) -> None:
        for _ in range(DEFAULT_DELIVERY_LIMIT + 2):
            with self.broker.channel() as channel:
                deliveries = [delivery for delivery, _, _ in islice(channel.consume(queue, inactivity_timeout=10), count)]
                self.assertNotIn(None, deliveries)

    def test_a_full_dead_letter_queue_neither_delays_nor_repeats_other_messages(self) -> None:
        self.start_without_declarations("fanout", "", **{"x-max-length": 1, "x-overflow": "reject-publish"})
        self.channel.basic_publish(self.dead, "", b"earlier")
        eventually("the dead-letter queue is full", lambda: message_count(self.broker, self.dead))
        self.send(b"invalid")
        for number in range(3000):
            self.send(RECEIVE_ONE, message_id=f"m-{number}")
        for _ in range(10):
            self.send(RECEIVE_ONE)
        self.await_problem("in", "amqp_publish_rejected", self.dead)
        eventually("the commands are applied", lambda: self.received() >= 3010, 120)
        self.await_unacknowledged(1)
        self.assertEqual(self.state("in")["failed"], 0)

        self.assertEqual([take(self.broker, self.dead, 1)[0][2] for _ in range(2)], [b"earlier", b"invalid"])
        self.await_recovery("in")
        self.await_unacknowledged(0)
        eventually("the dead letter is counted", lambda: self.state("in")["failed"] == 1)
        self.assertEqual((self.received(), message_count(self.broker, self.dead)), (3010, 0))

    def test_a_deleted_dead_letter_exchange_does_not_restart_the_consumer(self) -> None:
        self.start_without_declarations("fanout", "")
        self.channel.exchange_delete(self.dead)
        self.send(b"invalid")
        self.await_problem("in", "amqp_not_found", self.dead)
        self.send(RECEIVE_ONE)
        eventually("the command is applied", self.received)
        self.await_unacknowledged(1)
        self.channel.exchange_declare(self.dead, "fanout", durable=True)
        self.channel.queue_bind(self.dead, self.dead)
        self.await_unacknowledged(0)
        self.assertEqual((self.received(), message_count(self.broker, self.dead)), (1, 1))

    def test_an_unroutable_dead_letter_does_not_hold_back_other_dead_letters(self) -> None:
        self.start_without_declarations("direct", "routed")
        self.channel.exchange_declare(self.name, "fanout")
        self.channel.queue_bind(self.inbox, self.name)
        for key in ("unbound", "routed", "routed"):
            self.channel.basic_publish(self.name, key, key.encode())
        self.assertEqual([body for _, _, body in take(self.broker, self.dead, 2)], [b"routed"] * 2)
        self.await_problem("in", "amqp_unroutable", "unbound")
        self.await_unacknowledged(1)
        self.channel.queue_bind(self.dead, self.dead, "unbound")
        self.await_unacknowledged(0)
        self.assertEqual(message_count(self.broker, self.dead), 1)

    def test_a_deleted_dead_letter_queue_is_declared_again(self) -> None:
        self.start(self.incoming())
        self.await_consumers(1)
        for body in (b"first", b"second"):
            self.channel.queue_delete(self.dead)
            self.send(body)
            self.assertEqual(take(self.broker, self.dead, 1)[0][2], body)
        self.await_recovery("in")

    def test_messages_outlast_many_deliveries_from_the_declared_queues(self) -> None:
        node = self.start(self.incoming() + self.outgoing())
        self.await_consumers(1)
        for _ in range(3):
            self.send(b"invalid")
        self.add_item()
        take(self.broker, self.name, 1)
        eventually("the dead letters are stored", lambda: self.state("in")["failed"] == 3)
        node.stop()
        for queue in (self.inbox, self.name + ".dead"):
            self.channel.basic_publish("", queue, ADD_ITEM, pika.BasicProperties(delivery_mode=2))
        for queue, count in ((self.dead, 3), (self.inbox, 1), (self.name + ".dead", 1)):
            self.requeue_beyond_the_limit(queue, count)
        self.assertIsNone(node.log_line(LIMIT_WARNING))

    def test_the_queues_of_version_0_3_keep_working(self) -> None:
        dead_lettering = QUORUM | {"x-dead-letter-strategy": "at-least-once", "x-overflow": "reject-publish"}
        released = {self.inbox: dead_lettering | {"x-dead-letter-exchange": self.dead, "x-single-active-consumer": True},
                    self.name: dead_lettering | {"x-dead-letter-exchange": self.name + ".rejected"}, self.dead: QUORUM, self.name + ".dead": QUORUM}
        for queue, arguments in released.items():
            self.channel.queue_declare(queue, durable=True, arguments=arguments)
        node = self.start(self.incoming() + self.outgoing(), heartbeat_s=1)
        self.send(b"invalid")
        self.send(ADD_ITEM, message_id="m-1")
        take(self.broker, self.name, 1)
        eventually("the dead letter is stored", lambda: message_count(self.broker, self.dead))
        self.channel.queue_delete(self.name + ".retry.1")
        eventually("the queues were declared once more", lambda: self.broker.queue_sizes(self.name + ".retry.1"))
        self.assertIsNone(node.log_line("a connector is failing"))
        self.assertEqual(node.log.count(LIMIT_WARNING), 3 if MAJOR_VERSION >= 4 else 0)
        if MAJOR_VERSION >= 4:  # the remedy of the warning
            self.broker.set_policy(self.dead, "delivery-limit", -1)
        self.requeue_beyond_the_limit(self.dead, 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
