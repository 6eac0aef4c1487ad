"""A cluster with every feature that has a dashboard panel or a runbook: a connector, webhooks, MQTT, tracing and backups."""
import unittest
from pathlib import Path

from bv_node import Node, eventually
from cluster import Cluster
from kafka_cluster import KafkaCluster
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, MockS3
from receiver import AT_HOME, Endpoint, Receiver, add_item
from span_collector import SpanCollector

CONNECTOR = "kafka.orders"


def start_full_cluster(test: unittest.TestCase, folder: Path) -> Cluster:
    kafka, receiver, collector, storage = KafkaCluster(1), Receiver(), SpanCollector(), MockS3()
    for service in (kafka, receiver, collector, storage):
        test.addCleanup(service.close)
    config = folder / "node.toml"
    config.write_text(f"""{kafka.table()}
[kafka.out.orders]
events = ["order"]
topic = "{kafka.create_topic("orders")}"

[tracing]
otlp_endpoint = "{collector.url}"
sample_ratio = 0.1

[backup]
url = "s3://{BUCKET}/cluster"
endpoint = "{storage.endpoint}"
access_key_id = "env:S3_KEY_ID"
secret_access_key = "env:S3_SECRET"
schedule = "0 3 * * *"
""")
    cluster = Cluster(folder, shards=4)
    test.addCleanup(cluster.close)
    for node in cluster.nodes.values():
        node.config = config
        node.settings |= AT_HOME | {"BV_MQTT_ENABLED": "true", "S3_KEY_ID": ACCESS_KEY_ID, "S3_SECRET": SECRET_ACCESS_KEY}
    cluster.start()
    eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) > 1, 120)
    Endpoint(cluster.nodes["a"], receiver.url, ["order"])
    return cluster


def place_order(node: Node, user: str) -> None:
    receipt = node.request("POST", "/api/inventory/MUG-1/receipts", {"quantity": 1}, "boss")
    assert receipt.ok, receipt.body
    add_item(node, user)
    order = node.request("POST", "/api/orders", {}, user, f"{user}-order", {"Prefer": "wait=20"})
    assert order.ok, order.body
