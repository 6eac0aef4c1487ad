"""The part of systemd that a node meets: the words of its unit, and the socket on which it says how it stands."""
import select
import socket
import subprocess
import time
from pathlib import Path

WAIT_S = 120


def read_unit(file: Path) -> dict[str, str]:
    """Of a key that is there twice, the last."""
    return dict(line.split("=", 1) for line in file.read_text().splitlines() if "=" in line and not line.startswith("#"))


class NotifySocket:
    def __init__(self, name: str) -> None:
        """`name` as in NOTIFY_SOCKET: a path, or '@' and an abstract name."""
        self.name = name
        self.heard: list[str] = []
        self.socket = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
        self.socket.bind("\0" + name[1:] if name.startswith("@") else name)
        self.socket.settimeout(0.1)

    def close(self) -> None:
        self.socket.close()

    def drain(self) -> None:
        """Reads all waiting messages. Linux queues ten by default, and the node drops a message that finds the queue full."""
        while select.select([self.socket], [], [], 0)[0]:
            self.heard += self.socket.recv(4096).decode().splitlines()

    def wait_for(self, start: str, node: "subprocess.Popen[bytes]", times: int = 1) -> None:
        """Until so many lines have begun like this."""
        deadline = time.monotonic() + WAIT_S
        while sum(line.startswith(start) for line in self.heard) < times:
            assert time.monotonic() < deadline, f"no {start} within {WAIT_S} s, but {sorted(set(self.heard))}"
            ended = node.poll() is not None
            try:
                self.heard += self.socket.recv(4096).decode().splitlines()
            except TimeoutError:
                assert not ended, f"the node ended with {node.returncode} before {start}: {sorted(set(self.heard))}"
