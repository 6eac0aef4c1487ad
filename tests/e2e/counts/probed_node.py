"""A node whose allocations, fsyncs and instructions are counted from outside, by tools/probe and by Callgrind."""
import ctypes
import mmap
import re
import subprocess
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from bv_node import ROOT, Node, pause

VGDB_TIMEOUT_S = 120
CLOCK_NOTICE_S = 0.05  # a change of the clock's speed lies in the future, so that the node's clock never steps back
PACING_INTERVAL_S = 0.01
PACED_SLOWDOWN = 10_000  # not a full stop, so that a node which only waits for a timer continues


class SlowPeriod(ctypes.Structure):
    _fields_ = [("slowdown", ctypes.c_double), ("from_ns", ctypes.c_int64), ("until_ns", ctypes.c_int64)]


class ProbeState(ctypes.Structure):
    """As in tools/probe/probe.cpp."""
    _fields_ = [("allocations", ctypes.c_uint64), ("fsyncs", ctypes.c_uint64), ("skipped_ns", ctypes.c_int64),
                ("slow_periods", SlowPeriod * 4)]


def probe_instructions(profile: str) -> int:
    """Those of the probe's own functions in a Callgrind profile, without what they call, such as malloc."""
    probe = re.search(r"^c?ob=(\(\d+\)) .*/build-probe/probe-\d+\.so$", profile, re.M)
    assert probe, "the profile does not mention the probe"
    sections = [section for section in profile.split("\nob=") if section.startswith(probe[1])]
    own_lines = re.sub(r"^calls=.*\n.*", "", "\n".join(sections), flags=re.M)  # the line after a call has the callee's cost
    return sum(map(int, re.findall(r"^[-+*\d]\S* (\d+)$", own_lines, re.M)))


def create_probe_file(path: Path) -> ProbeState:
    path.write_bytes(bytes(ctypes.sizeof(ProbeState)))
    with open(path, "r+b") as file:
        return ProbeState.from_buffer(mmap.mmap(file.fileno(), 0))


def attach_probe(node: Node) -> ProbeState:
    """For a node that has not started yet, such as a member of a cluster."""
    command = node.command
    node.command = lambda: [ROOT / "tools/probe/run", *command()]
    node.settings["PROBE_FILE"] = node.folder / "probe"
    return create_probe_file(node.folder / "probe")


class ProbedNode(Node):
    def __init__(self, folder: Path, under_callgrind: bool) -> None:
        super().__init__(folder, {"BV_NODE_SAMPLE_DATA": "false", "BV_HTTP_IDLE_TIMEOUT_MS": 3_600_000, "PROBE_FILE": folder / "probe"})
        self.under_callgrind, self.dumped_instructions = under_callgrind, 0
        self.probe = create_probe_file(self.folder / "probe")

    def command(self) -> list[str | Path]:
        callgrind = ["valgrind", "--quiet", "--tool=callgrind", "--instr-atstart=no", "--fair-sched=yes", "--dump-line=no",
                     f"--vgdb-prefix={self.folder}/vgdb", f"--callgrind-out-file={self.folder}/callgrind.out"]
        return [ROOT / "tools/probe/run", *(callgrind if self.under_callgrind else []), *super().command()]

    def close(self) -> None:
        """An orderly stop has timeouts that the probe does not adjust to the changed clock."""
        if self.process:
            self.kill()

    def tell_callgrind(self, *command: str) -> None:
        subprocess.run(["vgdb", f"--vgdb-prefix={self.folder}/vgdb", f"--pid={self.process.pid}", *command], check=True,
                       capture_output=True, timeout=VGDB_TIMEOUT_S)

    def instructions(self) -> int:
        """In user space and outside the probe, since `instrumentation on`. Each dump has those since the previous dump."""
        self.tell_callgrind("dump")
        dumps = list(self.folder.glob("callgrind.out.*"))
        assert dumps, f"Callgrind wrote no profile:\n{self.log[-3000:]}"
        for dump in dumps:
            profile = dump.read_text(errors="replace")
            totals = re.search(r"^totals: (\d+)", profile, re.M)
            assert totals, f"{dump.name} is incomplete"
            self.dumped_instructions += int(totals[1]) - probe_instructions(profile)
            dump.unlink()
        return self.dumped_instructions

    def metrics(self) -> dict[str, float]:
        lines = self.request("GET", "/metrics").body.decode().splitlines()
        return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines if line and not line.startswith("#"))}

    def advance_clock(self, seconds: int) -> None:
        self.probe.skipped_ns += seconds * 10**9

    @contextmanager
    def slow_clock(self, factor: float) -> Iterator[None]:
        period = next(period for period in self.probe.slow_periods if not period.from_ns)
        period.slowdown = factor
        period.from_ns = time.monotonic_ns() + int(CLOCK_NOTICE_S * 1e9)
        pause(CLOCK_NOTICE_S)
        try:
            yield
        finally:
            period.until_ns = time.monotonic_ns()

    @contextmanager
    def clock_paced_by_allocations(self, allocations_per_s: float) -> Iterator[None]:
        """The clock follows the node's work instead of real time. This is too coarse for a node at its full speed."""
        has_ended, first_ns, first_allocations = threading.Event(), self.probe.skipped_ns, self.probe.allocations

        def pace() -> None:
            while not has_ended.wait(PACING_INTERVAL_S):
                self.probe.skipped_ns = first_ns + int(1e9 * (self.probe.allocations - first_allocations) / allocations_per_s)

        pacer = threading.Thread(target=pace)
        with self.slow_clock(PACED_SLOWDOWN):
            pacer.start()
            try:
                yield
            finally:
                has_ended.set()
                pacer.join()


def context_switches(node: Node) -> int:
    """The voluntary ones of all threads that the node has now."""
    statuses = "".join(path.read_text() for path in Path(f"/proc/{node.process.pid}/task").glob("*/status"))
    return sum(map(int, re.findall(r"^voluntary_ctxt_switches:\s*(\d+)", statuses, re.M)))
