"""Compiles in the background, so that the cores stay busy while tests wait for timers or the disk."""
import subprocess
from collections.abc import Iterable
from concurrent.futures import Future, ThreadPoolExecutor

from builds import ROOT, Build, compile_jobs, timed_build_environment

LOW_PRIORITY = [str(ROOT / "tools/low_priority")]
END_WITH_PARENT = ["setpriv", "--pdeathsig", "TERM"]  # so that a killed run does not continue beside the next one


class Builder:
    """Runs one ninja at a time, in the order of the requests. All but the first have a low priority."""

    def __init__(self, cores: int) -> None:
        self.jobs = compile_jobs(cores)
        self.thread = ThreadPoolExecutor(1)
        self.ninja: subprocess.Popen[bytes] | None = None

    def request(self, build: Build, targets: Iterable[str]) -> Future[bool]:
        return self.thread.submit(self.compile, build, sorted(set(targets)))

    def compile(self, build: Build, targets: list[str]) -> bool:
        if not targets:
            return True
        is_later = self.ninja is not None
        command = [*END_WITH_PARENT, "ninja", "-C", str(build.folder), "-j", str(self.jobs), "-k", "0", "--quiet", *targets]
        self.ninja = subprocess.Popen(LOW_PRIORITY + command if is_later else command, cwd=ROOT,
                                      start_new_session=is_later, env=timed_build_environment())
        return self.ninja.wait() == 0

    def __enter__(self) -> "Builder":
        return self

    def __exit__(self, *_: object) -> None:
        self.thread.shutdown(wait=False, cancel_futures=True)
        if self.ninja:
            self.ninja.terminate()
