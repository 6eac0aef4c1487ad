"""The shared fault rounds on Kafka. A real cluster is not interrupted: its rounds only kill nodes."""
import subprocess
import unittest
from pathlib import Path

from fault_rounds import FaultRounds, Record
from kafka_cluster import REAL_BROKERS, KafkaCluster

PARTITIONS = 16  # the mock keeps the last 5 MiB of each


class KafkaBroker:
    can_be_interrupted = not REAL_BROKERS

    def __init__(self, folder: Path) -> None:
        self.kafka = KafkaCluster()
        self.events, self.commands, self.dead_letters = (self.kafka.create_topic(name, PARTITIONS) for name in ("events", "commands", "dead"))
        self.consumer: subprocess.Popen[bytes] | None = None
        self.output, self.read_size = folder / "events", 0

    def close(self) -> None:
        if self.consumer:
            self.consumer.kill()
            self.consumer.wait()
        self.kafka.close()

    def outgoing_config(self) -> str:
        return self.kafka.table() + f'[kafka.out.events]\nevents = ["cart"]\ntopic = "{self.events}"\n'

    def incoming_config(self, common_keys: str) -> str:
        return (self.kafka.table() + f'[kafka.in.commands]\ntopics = ["{self.commands}"]\ngroup = "{self.commands}"\n'
                f'dead_letter_topic = "{self.dead_letters}"\n{common_keys}')

    def received(self) -> list[bytes]:
        if not self.consumer:  # kcat survives an outage, but not one at its start
            with open(self.output, "wb") as output:
                self.consumer = subprocess.Popen(["kcat", "-C", "-b", self.kafka.brokers, "-t", self.events, "-o", "beginning", "-u", "-q", "-E",
                                                  "-X", "fetch.wait.max.ms=50", "-X", "reconnect.backoff.max.ms=500"],
                                                 stdout=output, stderr=subprocess.DEVNULL)
        assert self.consumer.poll() is None, "kcat has ended"
        with open(self.output, "rb") as printed:
            printed.seek(self.read_size)
            lines = printed.read().split(b"\n")[:-1]
        self.read_size += sum(len(line) + 1 for line in lines)
        return lines

    def publish(self, records: list[Record]) -> None:
        self.kafka.produce(self.commands, [(record.key, record.body) for record in records])

    def is_drained(self) -> bool:
        return self.kafka.committed_count(self.commands, self.commands) == self.kafka.record_count(self.commands)

    def dead_letter_count(self) -> int:
        return self.kafka.record_count(self.dead_letters)

    def interrupt(self) -> None:
        self.kafka.set_up(False)

    def restore(self) -> None:
        self.kafka.set_up(True)


class KafkaFaultsTest(FaultRounds, unittest.TestCase):
    def make_broker(self) -> KafkaBroker:
        broker = KafkaBroker(self.folder)
        self.addCleanup(broker.close)
        return broker


if __name__ == "__main__":
    unittest.main(verbosity=2)
