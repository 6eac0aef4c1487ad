"""Child processes that end with the block that started them, and their CPU time."""
import os
import signal
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

from postgres_server import children_of

STEP_TIMEOUT_S = 900


class MeasurementError(Exception):
    """A system failed, or the outcome of a load does not add up."""


@contextmanager
def child_process(*command: object, **options: Any) -> Iterator["subprocess.Popen[str]"]:
    """The child leads a process group, so that its own children are killed with it. `options` are those of Popen."""
    with subprocess.Popen(list(map(str, command)), stdin=subprocess.DEVNULL, text=True, start_new_session=True, **options) as process:
        try:
            yield process
        finally:
            with suppress(ProcessLookupError):
                os.killpg(process.pid, signal.SIGKILL)
            process.wait()


def output_of(*command: object, **options: Any) -> str:
    with child_process(*command, stdout=subprocess.PIPE, stderr=subprocess.PIPE, **options) as process:
        output, errors = process.communicate(timeout=STEP_TIMEOUT_S)
    if process.returncode != 0:
        raise MeasurementError(f"`{' '.join(map(str, command))}` exited with {process.returncode}:\n{(errors or output)[-6000:]}")
    return output


def cpu_seconds(pids: Iterable[int]) -> float:
    """Of these processes and their children, including those that have ended."""
    ticks = 0
    for pid in [member for parent in pids for member in (parent, *children_of(parent))]:
        with suppress(FileNotFoundError, ProcessLookupError):
            ticks += sum(map(int, Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()[11:15]))  # utime to cstime in proc(5)
    return ticks / os.sysconf("SC_CLK_TCK")
