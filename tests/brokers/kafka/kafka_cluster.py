"""The Kafka cluster of a test: librdkafka's mock, in this process, or the real one that BV_E2E_KAFKA_BROKERS names. A real
cluster must accept plaintext clients that create topics. Tests that inject faults into the broker are skipped there."""
import ctypes
import json
import os
import subprocess
import unittest
import uuid
from ctypes import POINTER, byref, c_char_p, c_int, c_int16, c_int32, c_int64, c_size_t, c_void_p
from pathlib import Path
from typing import Any

REAL_BROKERS = os.environ.get("BV_E2E_KAFKA_BROKERS", "")
TIMEOUT_S = 60
# From Kafka's protocol guide.
PRODUCE, FETCH, OFFSET_COMMIT = 0, 1, 8
OFFSET_OUT_OF_RANGE, NOT_LEADER = 1, 6
UNKNOWN_TOPIC, MESSAGE_TOO_LARGE, TOPIC_AUTHORIZATION_FAILED, GROUP_AUTHORIZATION_FAILED, OFFSET_METADATA_TOO_LARGE = 3, 10, 29, 30, 12

needs_mock = unittest.skipIf(REAL_BROKERS, "it controls the mock cluster")


class TopicPartition(ctypes.Structure):
    _fields_ = [("topic", c_char_p), ("partition", c_int32), ("offset", c_int64)]  # its first fields


rdkafka = ctypes.CDLL("librdkafka.so.1")
for function_name, returned, parameters in (
        ("conf_new", c_void_p, []),
        ("conf_set", c_int, [c_void_p, c_char_p, c_char_p, c_char_p, c_size_t]),
        ("new", c_void_p, [c_int, c_void_p, c_char_p, c_size_t]),
        ("destroy", None, [c_void_p]),
        ("query_watermark_offsets", c_int, [c_void_p, c_char_p, c_int32, POINTER(c_int64), POINTER(c_int64), c_int]),
        ("topic_partition_list_new", c_void_p, [c_int]),
        ("topic_partition_list_add", POINTER(TopicPartition), [c_void_p, c_char_p, c_int32]),
        ("topic_partition_list_destroy", None, [c_void_p]),
        ("commit", c_int, [c_void_p, c_void_p, c_int]),
        ("committed", c_int, [c_void_p, c_void_p, c_int]),
        ("mock_cluster_new", c_void_p, [c_void_p, c_int]),
        ("mock_cluster_destroy", None, [c_void_p]),
        ("mock_cluster_bootstraps", c_char_p, [c_void_p]),
        ("mock_topic_create", c_int, [c_void_p, c_char_p, c_int, c_int]),
        ("mock_topic_set_error", None, [c_void_p, c_char_p, c_int]),
        ("mock_partition_set_leader", c_int, [c_void_p, c_char_p, c_int32, c_int32]),
        ("mock_push_request_errors_array", None, [c_void_p, c_int16, c_size_t, POINTER(c_int)]),
        ("mock_clear_request_errors", None, [c_void_p, c_int16]),
        ("mock_broker_set_down", c_int, [c_void_p, c_int32]),
        ("mock_broker_set_up", c_int, [c_void_p, c_int32])):
    function = getattr(rdkafka, "rd_kafka_" + function_name)
    function.restype, function.argtypes = returned, parameters


def new_client(properties: dict[str, str]) -> int:
    configuration, reason = rdkafka.rd_kafka_conf_new(), ctypes.create_string_buffer(512)
    for name, value in {"log_level": "0", **properties}.items():
        assert rdkafka.rd_kafka_conf_set(configuration, name.encode(), value.encode(), reason, len(reason)) == 0, reason.value
    handle: int = rdkafka.rd_kafka_new(1 if "group.id" in properties else 0, configuration, reason, len(reason))
    assert handle, reason.value
    return handle


class KafkaCluster:
    def __init__(self, broker_count: int = 3) -> None:
        self.broker_count, self.partitions = broker_count, dict[str, int]()
        self.host = new_client({})
        self.mock = None if REAL_BROKERS else rdkafka.rd_kafka_mock_cluster_new(self.host, broker_count)
        self.brokers: str = REAL_BROKERS or rdkafka.rd_kafka_mock_cluster_bootstraps(self.mock).decode()
        self.observers: dict[str, int] = {}

    def close(self) -> None:
        for observer in self.observers.values():
            rdkafka.rd_kafka_destroy(observer)
        if self.mock:
            rdkafka.rd_kafka_mock_cluster_destroy(self.mock)
        rdkafka.rd_kafka_destroy(self.host)

    def table(self, keys: str = "", properties: str = "") -> str:
        """The mock makes every rebalance last almost a session timeout."""
        timeouts = "session.timeout.ms = 3000\nheartbeat.interval.ms = 300\nfetch.wait.max.ms = 50\n" if self.mock else ""
        return (f"[kafka]\nbrokers = {json.dumps(self.brokers.split(','))}\ninsecure = true\n{keys}\n"
                f"[kafka.properties]\nreconnect.backoff.max.ms = 500\n{timeouts}{properties}\n")

    def create_topic(self, name: str, partitions: int = 4) -> str:
        """Returns the name, which is unique on a real cluster."""
        if self.mock:
            assert rdkafka.rd_kafka_mock_topic_create(self.mock, name.encode(), partitions, self.broker_count) == 0
        else:
            name = f"bv-test-{name}-{uuid.uuid4().hex[:8]}"
            self.kafkajs("create", name, str(partitions))
        self.partitions[name] = partitions
        return name

    def kafkajs(self, *arguments: str, records: list[dict[str, Any]] | None = None) -> Any:
        done = subprocess.run(["node", Path(__file__).with_name("kafkajs.mjs"), self.brokers, *arguments], input=json.dumps(records),
                              capture_output=True, text=True, timeout=TIMEOUT_S)
        assert done.returncode == 0, done.stderr
        return json.loads(done.stdout or "null")

    def produce(self, topic: str, records: list[tuple[str, bytes]], *options: str) -> None:
        """With kcat."""
        subprocess.run(["kcat", "-P", "-b", self.brokers, "-t", topic, "-K", "\t", "-X", "partitioner=murmur2_random",
                        "-X", "enable.idempotence=true", *options],
                       input=b"".join(key.encode() + b"\t" + body + b"\n" for key, body in records), check=True, timeout=TIMEOUT_S)

    def read(self, topic: str) -> list[dict[str, Any]]:
        """All records as kcat prints them, with their headers as a dictionary."""
        printed = subprocess.run(["kcat", "-C", "-b", self.brokers, "-t", topic, "-e", "-q", "-J", "-X", "fetch.wait.max.ms=20"],
                                 capture_output=True, check=True, timeout=TIMEOUT_S).stdout
        records = [json.loads(line) for line in printed.splitlines()]
        for record in records:
            flat = record.get("headers", [])
            record["headers"] = dict(zip(flat[::2], flat[1::2]))
        return records

    def observer(self, group: str) -> int:
        """A consumer that never joins its group."""
        if group not in self.observers:
            self.observers[group] = new_client({"bootstrap.servers": self.brokers, "group.id": group, "enable.auto.commit": "false",
                                                "reconnect.backoff.max.ms": "200"})
        return self.observers[group]

    def record_count(self, topic: str) -> int:
        total, low, high = 0, c_int64(), c_int64()
        for partition in range(self.partitions[topic]):
            code = rdkafka.rd_kafka_query_watermark_offsets(self.observer("bv-test"), topic.encode(), partition, byref(low), byref(high),
                                                            TIMEOUT_S * 1000)
            assert code == 0, code
            total += high.value
        return total

    def committed_count(self, group: str, topic: str) -> int:
        offsets = rdkafka.rd_kafka_topic_partition_list_new(self.partitions[topic])
        entries = [rdkafka.rd_kafka_topic_partition_list_add(offsets, topic.encode(), number) for number in range(self.partitions[topic])]
        code = rdkafka.rd_kafka_committed(self.observer(group), offsets, TIMEOUT_S * 1000)
        total = sum(max(int(entry.contents.offset), 0) for entry in entries)
        rdkafka.rd_kafka_topic_partition_list_destroy(offsets)
        assert code == 0, code
        return total

    def commit(self, group: str, topic: str, partition: int, offset: int) -> None:
        """For a group that has no members."""
        offsets = rdkafka.rd_kafka_topic_partition_list_new(1)
        rdkafka.rd_kafka_topic_partition_list_add(offsets, topic.encode(), partition).contents.offset = offset
        code = rdkafka.rd_kafka_commit(self.observer(group), offsets, 0)
        rdkafka.rd_kafka_topic_partition_list_destroy(offsets)
        assert code == 0, code

    def set_leader(self, topic: str, partition: int, broker: int) -> None:
        """-1 leaves the partition without a leader."""
        assert rdkafka.rd_kafka_mock_partition_set_leader(self.mock, topic.encode(), partition, broker) == 0

    def set_up(self, is_up: bool) -> None:
        if not self.mock:
            raise unittest.SkipTest("it stops the mock cluster's brokers")
        for broker in range(1, self.broker_count + 1):
            assert (rdkafka.rd_kafka_mock_broker_set_up if is_up else rdkafka.rd_kafka_mock_broker_set_down)(self.mock, broker) == 0

    def set_topic_error(self, topic: str, code: int) -> None:
        """The mock creates every topic that a client asks for, so this is the only way to have a missing one."""
        rdkafka.rd_kafka_mock_topic_set_error(self.mock, topic.encode(), code)

    def fail_requests(self, api: int, code: int, count: int = 10_000) -> None:
        rdkafka.rd_kafka_mock_push_request_errors_array(self.mock, api, count, (c_int * count)(*[code] * count))

    def accept_requests(self, api: int) -> None:
        rdkafka.rd_kafka_mock_clear_request_errors(self.mock, api)
