"""A cluster with every feature that has a dashboard panel or a runbook: connectors, webhooks, MQTT, tracing and backups."""
import unittest
from pathlib import Path

from bv_node import Node, eventually
from cluster import Cluster
from kafka_cluster import KafkaCluster
from mock_s3 import ACCESS_KEY_ID, BUCKET, SECRET_ACCESS_KEY, MockS3
from receiver import AT_HOME, Receiver, new_secret
from span_collector import SpanCollector

CONNECTOR, INCOMING_CONNECTOR = "kafka.orders", "kafka.stock"
TIMEOUT_S = 240


def start_full_cluster(test: unittest.TestCase, folder: Path) -> Cluster:
    kafka, receiver, collector, storage = KafkaCluster(1), Receiver(), SpanCollector(), MockS3()
    for service in (kafka, receiver, collector, storage):
        test.addCleanup(service.close)
    commands = kafka.create_topic("commands", 2)
    kafka.commit("shop", commands, 0, 100)  # beyond the end, so the connector loses its position in this partition
    config = folder / "node.toml"
    config.write_text(f"""{kafka.table()}
[kafka.out.orders]
events = ["order"]
topic = "{kafka.create_topic("orders")}"

[kafka.in.stock]
topics = ["{commands}"]
group = "shop"
dead_letter_topic = "{kafka.create_topic("dead", 1)}"
principal = "warehouse"
scopes = ["inventory:write"]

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
    code = folder / "report.lua"  # a saga that a schedule can start
    code.write_text('saga("report", {input = {}, run = function(run) run:wait({"done"}, hours(1)) end})')
    cluster = Cluster(folder, shards=4)
    test.addCleanup(cluster.close)
    for node in cluster.nodes.values():
        node.config = config
        node.settings |= AT_HOME | {"BV_MQTT_ENABLED": "true", "BV_LUA_FILES": code, "S3_KEY_ID": ACCESS_KEY_ID, "S3_SECRET": SECRET_ACCESS_KEY}
    cluster.start()
    eventually("the new cluster has raised its feature level", lambda: min(cluster.feature_levels().values()) > 1, TIMEOUT_S)
    post(cluster.nodes["a"], "/api/webhooks", {"url": receiver.url, "events": ["order"], "secret": new_secret()}, "dev", "endpoint")
    return cluster


def post(node: Node, path: str, body: dict[str, object], user: str, key: str) -> None:
    """Repeats the request while there is no leader, as can happen on a busy machine."""
    def is_accepted() -> bool:
        response = node.request("POST", path, body, user, key, {"Prefer": "wait=20"})
        assert response.ok or response.status in (503, 504), response.body
        return response.ok

    eventually(f"{path} is accepted", is_accepted, TIMEOUT_S)


def place_order(node: Node, user: str) -> None:
    post(node, "/api/inventory/MUG-1/receipts", {"quantity": 1}, "boss", f"{user}-receipt")
    post(node, "/api/cart/items", {"sku": "MUG-1"}, user, f"{user}-item")
    post(node, "/api/orders", {}, user, f"{user}-order")
