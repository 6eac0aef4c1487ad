#!/usr/bin/env python3
"""Runs ninja with one line of progress and the time that is left; what the compiler says is passed on.

    tools/build_progress.py FOLDER [TARGET ...]
"""
import subprocess
import sys
import time

from builds import compile_jobs, timed_build_environment

STEP = "step: "
COMPILED = STEP + "Compiling"  # the other steps take no time beside these
ESTIMATE_FROM = 6  # the first files are the smallest
LOGGED_EVERY = 10  # where no terminal lets a line be written over


def progress(done: int, total: int, elapsed_s: float) -> str:
    line = f"      {done} of {total} compiled"
    if not ESTIMATE_FROM <= done < total:
        return line
    left_s = elapsed_s / done * (total - done)
    return f"{line}, about " + (f"{left_s / 60:.0f} min left" if left_s >= 90 else f"{left_s:.0f} s left")


def build(folder: str, targets: list[str], jobs: int | None = None) -> int:
    ninja = ["ninja", "-C", folder, "-j", str(jobs or compile_jobs())]
    environment = {**timed_build_environment(), "NINJA_STATUS": STEP}
    # A dry run sees nothing behind build files that have to be made anew. What fails here is told by the real run.
    subprocess.run([*ninja, "build.ninja"], env=environment, capture_output=True)
    total = subprocess.run([*ninja, "-n", *targets], env=environment, capture_output=True, text=True).stdout.count(COMPILED)
    erase = "\r\x1b[K" if sys.stdout.isatty() else ""
    began, done = time.monotonic(), 0
    with subprocess.Popen([*ninja, *targets], env=environment, stdout=subprocess.PIPE, text=True, errors="replace") as running:
        for line in running.stdout or ():
            if line.startswith(COMPILED):
                done += 1
                if erase or done % LOGGED_EVERY == 0:
                    print(erase + progress(done, total, time.monotonic() - began), end="" if erase else "\n", flush=True)
            elif not line.startswith((STEP, "ninja: Entering", "ninja: no work")):
                print(erase + line, end="", flush=True)
    print(erase, end="")
    return running.returncode


if __name__ == "__main__":
    try:
        sys.exit(__doc__ if len(sys.argv) < 2 else build(sys.argv[1], sys.argv[2:]))
    except KeyboardInterrupt:
        sys.exit("\nthe build was interrupted; run the command again to continue")
