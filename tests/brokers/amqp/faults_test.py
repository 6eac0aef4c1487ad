"""The fault rounds of all brokers, with RabbitMQ. An interruption kills the broker."""
import contextlib
import unittest
from pathlib import Path

import pika
from bv_node import temporary_folder
from fault_rounds import FaultRounds, Record
from rabbitmq import PASSWORD, USER, RabbitMq, message_count, take

QUEUE_ARGUMENTS = {"x-queue-type": "quorum", "x-single-active-consumer": True, "x-dead-letter-strategy": "at-least-once",
                   "x-overflow": "reject-publish"}


class Queues:
    """The queues of one test."""

    def __init__(self, server: RabbitMq, name: str) -> None:
        self.server, self.events, self.commands = server, f"{name}.events", f"{name}.commands"
        (server.folder / "password").write_text(PASSWORD)
        self.login = f"[amqp]\nbrokers = ['{server.address}']\nusername = '{USER}'\npassword = 'file:{server.folder}/password'\n"
        self.restore()
        with server.channel() as channel:
            channel.queue_declare(self.commands, durable=True, arguments=QUEUE_ARGUMENTS | {"x-dead-letter-exchange": self.commands + ".dead"})

    def outgoing_config(self) -> str:
        return f"{self.login}[amqp.out.events]\nevents = ['cart']\nexchange = '{self.events}'\nqueue = '{self.events}'\nretry_delays = []\n"

    def incoming_config(self, common_keys: str) -> str:
        return f"{self.login}[amqp.in.commands]\nqueue = '{self.commands}'\n{common_keys}"

    def received(self) -> list[bytes]:
        return [body for _, _, body in take(self.server, self.events, min(message_count(self.server, self.events), 1000))]

    def publish(self, records: list[Record]) -> None:
        """pika waits for each confirm, so only the last message has one: a channel's messages reach a queue in order."""
        with self.server.channel() as channel:
            for record in records:
                if record is records[-1]:
                    channel.confirm_delivery()
                channel.basic_publish("", self.commands, record.body, pika.BasicProperties(message_id=record.id, delivery_mode=2))

    def is_drained(self) -> bool:
        return self.server.queue_sizes(self.commands).get("messages") == 0

    def dead_letter_count(self) -> int:
        return message_count(self.server, self.commands + ".dead")

    def interrupt(self) -> None:
        self.server.store_applied_positions()
        self.server.kill()

    def restore(self) -> None:
        if not self.server.process or self.server.process.poll() is not None:
            self.server.start()


class faults_test(FaultRounds, unittest.TestCase):
    server: RabbitMq

    @classmethod
    def setUpClass(cls) -> None:
        cls.server = cls.enterClassContext(contextlib.closing(RabbitMq(Path(cls.enterClassContext(temporary_folder())))))

    def make_broker(self) -> Queues:
        return Queues(self.server, self.id().rpartition(".")[2])


if __name__ == "__main__":
    unittest.main(verbosity=2)
