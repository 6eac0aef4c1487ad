"""A real node with AMQP connectors, RabbitMQ, and the client pika."""
import contextlib
import json
import subprocess
import unittest
from pathlib import Path
from typing import Any

import pika
from bv_node import Node, eventually, temporary_folder
from fault_rounds import PRINCIPAL, cart_events
from rabbitmq import PASSWORD, USER, RabbitMq

ADD_ITEM = json.dumps({"entity": "cart/ada", "command": "addItem", "payload": {"sku": "MUG-1"}}).encode()


def issue_certificates(folder: Path) -> None:
    """The broker's certificate is valid for the address 127.0.0.1, and for no name."""
    def issue(name: str, *options: str) -> None:
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", f"/CN={name}",
                        "-keyout", f"{name}.key", "-out", f"{name}.crt", *options], cwd=folder, check=True, capture_output=True)
    signed = ("-CA", "ca.crt", "-CAkey", "ca.key", "-addext", "basicConstraints=CA:FALSE")
    issue("ca")
    issue("other-ca")
    issue("broker", *signed, "-addext", "subjectAltName=IP:127.0.0.1")
    issue("client", *signed)


class AmqpCase(unittest.TestCase):
    """The cases of one class share a broker."""
    broker: RabbitMq
    folder: Path

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        issue_certificates(cls.folder)
        cls.broker = cls.enterClassContext(contextlib.closing(RabbitMq(cls.folder / "broker", cls.folder)))
        cls.broker.start()

    def setUp(self) -> None:
        self.name = self.id().rpartition(".")[2]  # of this case's exchange and queue
        self.inbox = self.name + ".in"
        self.channel = self.enterContext(self.broker.channel())
        self.password_file = self.folder / f"{self.name}.password"
        self.password_file.write_text(PASSWORD)

    def outgoing(self, keys: str | None = None, name: str = "out") -> str:
        return f"[amqp.out.{name}]\nevents = ['cart']\nexchange = '{self.name}'\n" + (f"queue = '{self.name}'\n" if keys is None else keys + "\n")

    def incoming(self, keys: str = "") -> str:
        return f"[amqp.in.in]\nqueue = '{self.inbox}'\n{PRINCIPAL}{keys}\n"

    def start(self, tables: str, **keys: Any) -> Node:
        keys = {"brokers": [self.broker.address], "username": USER, "password": f"file:{self.password_file}"} | keys
        return self.start_with("[amqp]\n" + "".join(f"{key} = {json.dumps(value)}\n" for key, value in keys.items()) + tables)

    def start_with(self, config: str, **settings: str) -> Node:
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "node.toml").write_text(config)
        self.node = Node(folder, {"BV_CLUSTER_SHARDS": "2", **settings}, config=folder / "node.toml")
        self.addCleanup(self.node.close)
        return self.node.start()

    def state(self, name: str) -> dict[str, Any]:
        return next((item for item in self.node.request("GET", "/api/bv/connectors").json["items"] if item["id"] == f"amqp.{name}"), {})

    def await_problem(self, name: str, code: str, detail: str = "") -> None:
        try:
            eventually(f"{name} reports {code}", lambda: code in (problem := str(self.state(name).get("problem"))) and detail in problem)
        except AssertionError as failure:
            raise AssertionError(f"{failure}: {self.state(name)}") from None

    def await_recovery(self, name: str) -> None:
        eventually(f"{name} has recovered", lambda: self.state(name).get("status") == "active", 60)

    def await_consumers(self, count: int) -> None:
        eventually(f"the queue has {count} consumers", lambda: self.broker.queue_sizes(self.inbox).get("consumers") == count)

    def add_item(self, user: str = "ada", headers: dict[str, str] | None = None) -> None:
        self.assertTrue(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, user, headers=headers).ok)

    def send(self, body: bytes, **properties: Any) -> None:
        self.channel.basic_publish("", self.inbox, body, pika.BasicProperties(**properties))

    def await_events(self, count: int) -> None:
        eventually("every message is acknowledged", lambda: self.broker.queue_sizes(self.inbox)["messages"] == 0)
        self.assertEqual(eventually("the commands are applied", lambda: (found := len(list(cart_events(self.node)))) >= count and found), count)

    def bind_queue(self, key: str = "#", **arguments: Any) -> None:
        self.channel.exchange_declare(self.name, "topic", durable=True)
        self.channel.queue_declare(self.name, durable=True, arguments=arguments)
        self.channel.queue_bind(self.name, self.name, key)
