"""RabbitMQ as a child process, with all its files in one folder and all its ports on 127.0.0.1.

`tools/test --group brokers` puts Debian's version 3 into build-rabbitmq, and conda-forge's version 4 into build-rabbitmq4.
BV_RABBITMQ_VERSION=4 selects the latter. With a command as its arguments, this script runs that command beside a broker
whose address is in BV_BENCH_AMQP_BROKER.
"""
import contextlib
import os
import re
import secrets
import signal
import subprocess
import sys
import unittest
from collections.abc import Iterator
from itertools import groupby, islice
from operator import itemgetter
from pathlib import Path
from typing import Any

import pika
from bv_node import ROOT, eventually, suspend, temporary_folder
from pika.adapters.blocking_connection import BlockingChannel
from ports import free_ports

MAJOR_VERSION = int(os.environ.get("BV_RABBITMQ_VERSION", "3"))
UNPACKED, SERVER_SCRIPT, REMEDY = {
    3: (Path(os.environ.get("BV_RABBITMQ", ROOT / "build-rabbitmq")) / "usr/lib", "rabbitmq/bin/rabbitmq-server",
        "`tools/test --group brokers` unpacks it"),
    4: (ROOT / "build-rabbitmq4/lib", "rabbitmq/sbin/rabbitmq-server",
        "put micromamba in PATH, and `tools/test --group brokers` fetches it from conda-forge"),
}[MAJOR_VERSION]
USER, PASSWORD = "bitvelocity", "test-password"
START_TIMEOUT_S, RECEIVE_TIMEOUT_S = 300, 60
MESSAGE_SIZE_BYTES_MAX = 4 << 20
LOGGED_ERRORS_MAX = 10
ROUTINE_ERROR = re.compile("exception not_found|errorContext: shutdown_error")  # from polling a queue, and from closing a channel


class RabbitMq:
    def __init__(self, folder: Path, certificates: Path | None = None) -> None:
        """With `certificates`, a folder with ca.crt, broker.crt and broker.key, `tls_port` requires a client certificate."""
        if not (UNPACKED / SERVER_SCRIPT).exists():
            raise unittest.SkipTest(f"RabbitMQ {MAJOR_VERSION} is missing: {REMEDY}")
        self.folder, self.cookie = folder, secrets.token_hex(16)
        self.port, self.tls_port, self.distribution_port, epmd_port = free_ports(4)
        self.process: subprocess.Popen[bytes] | None = None
        folder.mkdir(parents=True, exist_ok=True)
        config = {"listeners.tcp.1": f"127.0.0.1:{self.port}", "default_user": USER, "default_pass": PASSWORD,
                  "vm_memory_high_watermark.absolute": "1GiB", "disk_free_limit.absolute": "100MB", "max_message_size": MESSAGE_SIZE_BYTES_MAX,
                  "log.console": "false", "log.file.level": "warning"}
        if certificates:
            config |= {"listeners.ssl.1": f"127.0.0.1:{self.tls_port}", "ssl_options.cacertfile": certificates / "ca.crt",
                       "ssl_options.certfile": certificates / "broker.crt", "ssl_options.keyfile": certificates / "broker.key",
                       "ssl_options.verify": "verify_peer", "ssl_options.fail_if_no_peer_cert": "true"}
        (folder / "rabbitmq.conf").write_text("".join(f"{key} = {value}\n" for key, value in config.items()))
        (folder / "enabled_plugins").write_text("[].\n")
        self.environment = {
            "PATH": f"{UNPACKED}/erlang/bin:/usr/bin:/bin", "HOME": str(folder), "LANG": "C.UTF-8", "ERL_ROOTDIR": str(UNPACKED / "erlang"),
            "ERL_EPMD_PORT": str(epmd_port), "ERL_EPMD_ADDRESS": "127.0.0.1",
            "ERL_FLAGS": "-kernel inet_dist_use_interface {127,0,0,1}",  # also for the helper node that RabbitMQ starts
            "RABBITMQ_NODENAME": "rabbit@localhost", "RABBITMQ_DIST_PORT": str(self.distribution_port),
            "RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS": f"-setcookie {self.cookie}", "RABBITMQ_SCHEDULER_BIND_TYPE": "u",
            "RUNNING_UNDER_SYSTEMD": "true",  # makes the start script replace itself with the broker
            **{f"RABBITMQ_{name}": str(folder / file) for name, file in {
                "MNESIA_BASE": "data", "LOG_BASE": "log", "CONFIG_FILE": "rabbitmq.conf", "CONFIG_FILES": "none", "CONF_ENV_FILE": "none",
                "ADVANCED_CONFIG_FILE": "none.config", "ENABLED_PLUGINS_FILE": "enabled_plugins"}.items()}}
        # Without a running epmd, Erlang starts one that outlives it.
        self.epmd = subprocess.Popen([UNPACKED / "erlang/bin/epmd"], env=self.environment)

    @property
    def address(self) -> str:
        return f"127.0.0.1:{self.port}"

    def start(self) -> None:
        output = self.folder / "output.log"
        with output.open("wb") as log:
            process = self.process = subprocess.Popen([UNPACKED / SERVER_SCRIPT], env=self.environment, cwd=self.folder,
                                                      stdin=subprocess.DEVNULL, stdout=log, stderr=log)

        def has_started() -> bool:
            assert process.poll() is None, output.read_text()
            return "completed with" in output.read_text()
        eventually("RabbitMQ has started", has_started, START_TIMEOUT_S)
        eventually("RabbitMQ is ready", lambda: self.evaluate("rabbit:is_running()") == "{ok, true}", START_TIMEOUT_S)

    def kill(self) -> None:
        if self.process:
            self.process.kill()
            self.process.wait()

    def store_applied_positions(self) -> None:
        """RabbitMQ 3.10 stores them lazily, so after a kill a busy quorum queue applies thousands of deliveries again. It crashes
        if it takes a snapshot meanwhile, because that removes their messages from its log. Its clients then get INTERNAL_ERROR."""
        assert self.evaluate("dets:sync(ra_log_meta)") == "{ok, ok}"

    def close(self) -> None:
        self.kill()
        self.epmd.kill()
        self.epmd.wait()

    def evaluate(self, expressions: str) -> str:
        """Runs Erlang code in the broker, which takes far less time than starting rabbitmqctl. Returns "{ok, VALUE}" or an error."""
        command = [str(UNPACKED / "erlang/bin/erl_call"), "-address", f"127.0.0.1:{self.distribution_port}", "-c", self.cookie, "-R", "-e"]
        return subprocess.run(command, input=expressions + ".\n", env=self.environment, check=True, capture_output=True, text=True,
                              timeout=60).stdout.strip()

    def queue_sizes(self, queue: str) -> dict[str, int]:
        """A quorum queue's `messages`, including unacknowledged ones, and `consumers`. Empty if there is no such queue."""
        overview = self.evaluate(f"""{{ok, Queue}} = rabbit_amqqueue:lookup(rabbit_misc:r(<<"/">>, queue, <<"{queue}">>)),
            {{ok, {{_, Sizes}}, _}} = ra:local_query(amqqueue:get_pid(Queue), fun rabbit_fifo:overview/1),
            [{{messages, maps:get(num_messages, Sizes)}}, {{consumers, maps:get(num_consumers, Sizes)}}]""")
        return {name: int(size) for name, size in re.findall(r"\{(\w+), (\d+)\}", overview)} if overview.startswith("{ok") else {}

    def logged_errors(self) -> str:
        """The first ones, because later errors are usually their consequences. The lines of one entry have the same time."""
        lines = (self.folder / "log" / "rabbit@localhost.log").read_text(errors="replace").splitlines()
        errors = (line.split(" [error] ", 1) for line in lines if " [error] " in line)
        entries = (time + " " + " ".join(word for _, text in entry for word in text.split()[1:]) for time, entry in groupby(errors, itemgetter(0)))
        return "\n".join([entry[:400] for entry in entries if not ROUTINE_ERROR.search(entry)][:LOGGED_ERRORS_MAX])

    def benchmark_environment(self) -> dict[str, str]:
        return os.environ | {"BV_BENCH_AMQP_BROKER": self.address, "BV_BENCH_AMQP_USERNAME": USER, "BV_BENCH_AMQP_PASSWORD": PASSWORD}

    def set_policy(self, queue: str, key: str, value: int) -> None:
        assert self.evaluate(f"""rabbit_policy:set(<<"/">>, <<"{queue}">>, <<"^{queue}$">>, [{{<<"{key}">>, {value}}}], 0, <<"queues">>,
            <<"test">>)""") == "{ok, ok}"

    def close_connections(self) -> None:
        self.evaluate('rabbit_networking:close_all_connections("closed by the test")')

    @contextlib.contextmanager
    def memory_alarm(self) -> Iterator[None]:
        """The broker blocks each connection that publishes."""
        self.evaluate("rabbit_alarm:set_alarm({{resource_limit, memory, node()}, []})")
        try:
            yield
        finally:
            self.evaluate("rabbit_alarm:clear_alarm({resource_limit, memory, node()})")

    @contextlib.contextmanager
    def frozen(self) -> Iterator[None]:
        """Connections stay open, but nothing arrives on them."""
        assert self.process
        suspend(self.process.pid)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def channel(self) -> Iterator[BlockingChannel]:
        parameters = pika.ConnectionParameters("127.0.0.1", self.port, credentials=pika.PlainCredentials(USER, PASSWORD), heartbeat=0)
        connection = pika.BlockingConnection(parameters)
        try:
            yield connection.channel()
        except pika.exceptions.ConnectionClosedByBroker as error:  # only the log has the cause of INTERNAL_ERROR
            error.add_note(f"errors of RabbitMQ:\n{self.logged_errors()}")
            raise
        finally:
            with contextlib.suppress(pika.exceptions.AMQPConnectionError):  # the test has interrupted it
                connection.close()


def message_count(broker: RabbitMq, queue: str) -> int:
    """Of the messages that no consumer has. 0 if there is no such queue."""
    with broker.channel() as channel, contextlib.suppress(pika.exceptions.ChannelClosedByBroker):
        return int(channel.queue_declare(queue, passive=True).method.message_count)
    return 0


def take(broker: RabbitMq, queue: str, count: int) -> list[tuple[Any, Any, bytes]]:
    """Waits for so many messages and acknowledges them. Each is a delivery, its properties and its body."""
    if count == 0:
        return []
    eventually(f"{queue} has a message", lambda: message_count(broker, queue), RECEIVE_TIMEOUT_S)
    with broker.channel() as channel:
        channel.basic_qos(prefetch_count=count)
        messages = list(islice(channel.consume(queue, inactivity_timeout=RECEIVE_TIMEOUT_S), count))
        assert all(delivery for delivery, _, _ in messages), f"{queue} has fewer than {count} messages"
        channel.cancel()  # first, or the acknowledgement would bring more messages
        channel.basic_ack(messages[-1][0].delivery_tag, multiple=True)
    return messages


def run_beside_broker(command: list[str]) -> int:
    with temporary_folder() as folder, contextlib.closing(RabbitMq(Path(folder))) as broker:
        broker.start()
        return subprocess.run(command, env=broker.benchmark_environment()).returncode


if __name__ == "__main__":
    sys.exit(run_beside_broker(sys.argv[1:]))
