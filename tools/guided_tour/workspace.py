"""A temporary folder and a private environment for the tour's processes, all of which end with it."""
import contextlib
import ctypes
import os
import signal
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path
from types import FrameType

PR_SET_CHILD_SUBREAPER = 36  # prctl(2)
PROCESS_TREE_DEPTH_MAX = 20
ENDING_SIGNALS = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)
# Others, such as BV_STRIPE_KEY or http_proxy, could direct a node or a client to a system that the tour has not started.
KEPT_VARIABLES = ("PATH", "LD_LIBRARY_PATH")


class Interrupted(BaseException):
    def __init__(self, signal_number: int) -> None:
        super().__init__(signal_number)
        self.signal_number = signal_number


def interrupt(signal_number: int, _frame: FrameType | None) -> None:
    if not isinstance(sys.exc_info()[1], Interrupted):  # a second Ctrl-C must not cut the cleanup short
        raise Interrupted(signal_number)


def child_processes() -> set[int]:
    children = set()
    for process in Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError, IndexError):  # it has just ended
            if int((process / "stat").read_bytes().rpartition(b")")[2].split()[1]) == os.getpid():
                children.add(int(process.name))
    return children


def kill_descendants(spared: set[int]) -> None:
    """One generation at a time. The ID of a child cannot be reused before it is waited for, so no other process is hit."""
    for _ in range(PROCESS_TREE_DEPTH_MAX):
        children = child_processes() - spared
        if not children:
            return
        for child in children:
            os.kill(child, signal.SIGKILL)
        for child in children:
            os.waitpid(child, 0)


@contextlib.contextmanager
def workspace(program: Path) -> Iterator[Path]:
    """Changes this process for good: its environment, its signal handlers and its adoption of orphans."""
    inherited = child_processes()  # such as the tee of `tools/tour > >(tee log)`
    # RabbitMQ and buf start processes of their own. When their parent dies, these become children of this process.
    ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, *map(ctypes.c_ulong, (1, 0, 0, 0)))
    for number in ENDING_SIGNALS:
        if number != signal.SIGHUP or signal.getsignal(number) != signal.SIG_IGN:  # nohup ignores it
            signal.signal(number, interrupt)
    with tempfile.TemporaryDirectory(prefix="bv-tour-") as folder:
        try:
            kept = {name: os.environ[name] for name in KEPT_VARIABLES if name in os.environ}
            os.environ.clear()
            os.environ.update(kept, HOME=folder, TMPDIR=folder, LANG="C.UTF-8", BV_BINARY=str(program))
            yield Path(folder)
        finally:
            for number in ENDING_SIGNALS:
                signal.signal(number, signal.SIG_IGN)
            kill_descendants(inherited)
