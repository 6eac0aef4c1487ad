"""Starts the servers: the shop's nodes, a payment gateway, and the partners' brokers and webhook receiver."""
import secrets
from contextlib import ExitStack, closing
from dataclasses import dataclass
from datetime import datetime, timezone
from functools import partial
from pathlib import Path

import rabbitmq
from bv_node import Node, eventually
from kafka_cluster import KafkaCluster
from receiver import Receiver, new_secret
from regions import Regions

from .clients import User
from .steps import Step
from .terminal import WAIT_S, explain, show

CLUSTER_SIZE = 3
TELEMETRY_FEATURE_LEVEL = 6
GATEWAY_USER = "shop"
KAFKA_TOPIC, AMQP_QUEUE = "shop.orders", "courier"


@dataclass(frozen=True)
class Gateway:
    url: str
    password: str


@dataclass(frozen=True)
class Partners:
    receiver: Receiver
    webhook_secret: str
    kafka: KafkaCluster
    rabbit: rabbitmq.RabbitMq

    def node_config(self) -> str:
        return self.kafka.table() + f"""
[kafka.out.warehouse]
events = ["order"]
topic = "{KAFKA_TOPIC}"
start = "beginning"

[amqp]
brokers = ["{self.rabbit.address}"]
username = "{rabbitmq.USER}"
password = "env:AMQP_PASSWORD"

[amqp.out.courier]
events = ["order"]
exchange = "shop.courier"
queue = "{AMQP_QUEUE}"
start = "beginning"

[outbound]
allowed_networks = ["127.0.0.1/32"]
"""


@dataclass
class Deployment:
    folder: Path
    gateway: Gateway
    partners: Partners | None
    regions: Regions  # west starts only in the step `regions`
    node: Node  # the one that the clients use

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.node.port}"

    @property
    def customer(self) -> User:
        return User("ada", self.address)

    @property
    def merchant(self) -> User:
        return User("mia", self.address)


def start_gateway(folder: Path) -> Gateway:
    """It has a process of its own, because it keeps its payments in memory and must outlive the shop's nodes."""
    password = secrets.token_hex(16)
    node = Node(folder / "gateway", {
        "BV_NODE_SAMPLE_DATA": "false", "BV_CLUSTER_SHARDS": 1, "BV_RPC_ENABLED": "false", "SOAP_PASSWORD": password,
        "BV_SOAP_GATEWAY_ENABLED": "true", "BV_SOAP_GATEWAY_USERNAME": GATEWAY_USER, "BV_SOAP_GATEWAY_PASSWORD": "env:SOAP_PASSWORD",
        "BV_SOAP_GATEWAY_APPROVE_PERCENT": 100})
    node.start()
    gateway = Gateway(f"http://127.0.0.1:{node.port}/api/bv/soap/gateway", password)
    show(f"a simulated SOAP payment gateway: {gateway.url}")
    return gateway


def start_partners(folder: Path, stack: ExitStack) -> Partners:
    receiver = stack.enter_context(closing(Receiver()))
    show(f"a webhook receiver: {receiver.url}")
    kafka = stack.enter_context(closing(KafkaCluster(broker_count=1)))
    kafka.create_topic(KAFKA_TOPIC)
    show(f"librdkafka's mock Kafka cluster: {kafka.brokers}")
    rabbit = rabbitmq.RabbitMq(folder / "rabbitmq")
    rabbit.start()
    show(f"RabbitMQ: {rabbit.address}")
    return Partners(receiver, new_secret(), kafka, rabbit)


def start_shop(folder: Path, size: int, gateway: Gateway, partners: Partners | None) -> Regions:
    config = folder / "node.toml"
    config.write_text(partners.node_config() if partners else "")
    regions = Regions(folder, size=size, make_node=partial(Node, config=config), BV_MQTT_ENABLED="true", AMQP_PASSWORD=rabbitmq.PASSWORD,
                      BV_SOAP_ENABLED="true", BV_SOAP_URL=gateway.url, BV_SOAP_USERNAME=GATEWAY_USER, BV_SOAP_PASSWORD="env:SOAP_PASSWORD",
                      SOAP_PASSWORD=gateway.password)
    regions.start_east()
    product_count = regions.east.first.count_of("/api/catalog/products?limit=100")
    for node in regions.east.nodes:
        eventually(f"{node.folder.name} serves the shop", partial(is_serving, node, product_count), WAIT_S)
        show(f"the node {node.folder.name}: http://127.0.0.1:{node.port}/shop and /console")
    return regions


def is_serving(node: Node, product_count: int) -> bool:
    """A new cluster raises its feature level a few seconds after it is ready. A single node reports no level."""
    level = node.request("GET", "/api/cluster").json.get("featureLevel", TELEMETRY_FEATURE_LEVEL)
    return bool(level >= TELEMETRY_FEATURE_LEVEL and node.count_of("/api/catalog/products?limit=100") >= max(product_count, 1))


def start(folder: Path, steps: list[Step], stack: ExitStack) -> Deployment:
    """`stack` closes the servers that run in this process. The workspace ends the others."""
    gateway = start_gateway(folder)
    partners = start_partners(folder, stack) if any(step.needs_brokers for step in steps) else None
    regions = start_shop(folder, CLUSTER_SIZE if any(step.needs_cluster for step in steps) else 1, gateway, partners)
    shop = Deployment(folder, gateway, partners, regions, regions.east.first)

    explain("Mia, the merchant, opens her shop with the sample catalogue.")
    zone = f"Etc/GMT{datetime.now(timezone.utc).hour - 12:+d}"  # it is about noon there, so no day ends during the tour
    shop.merchant.send("PUT", "/api/shops/main", {"seller": {"name": "Mia's", "address": "1 Main Street", "country": "DE", "timeZone": zone}})
    if partners:
        shop.merchant.send("POST", "/api/webhooks", {"url": partners.receiver.url, "events": ["order"], "secret": partners.webhook_secret})
    return shop
