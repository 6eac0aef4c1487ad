"""The options, checks and exit codes that all comparisons share."""
import argparse
import os
import shutil
import signal
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from typing import NoReturn

from bv_node import Unreachable
from processes import MeasurementError, output_of

# The helpers of the end-to-end tests report a failure as an AssertionError.
FAILURES = (MeasurementError, AssertionError, Unreachable, OSError, subprocess.SubprocessError)
INTERRUPTED = 130


def positive(text: str) -> int:
    if not text.isdecimal() or int(text) < 1:
        raise argparse.ArgumentTypeError(f"'{text}' is not a positive integer")
    return int(text)


def release_build(text: str) -> Path:
    program = Path(text).resolve()
    try:
        if shutil.which(program) and "build: release" in output_of(program, "--version"):
            return program
    except FAILURES:
        pass
    raise argparse.ArgumentTypeError(f"{program} is not a release build of bv: `tools/quickstart --release --exit` makes one")


def new_parser(description: str | None) -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=release_build, help="the bv of a release build")
    parser.add_argument("--runs", type=positive, default=3, help="default: 3")
    return parser


def parse(parser: argparse.ArgumentParser) -> argparse.Namespace:
    """Also makes the chosen program the one that bv_node starts."""
    options = parser.parse_intermixed_args()
    if output_of("stat", "-f", "-c", "%T", tempfile.gettempdir()).strip() == "tmpfs":
        parser.error(f"{tempfile.gettempdir()} is in memory, where fsync does nothing: set TMPDIR to a directory on a disk")
    os.environ["BV_BINARY"] = str(options.program)
    return options


def progress(text: str) -> None:
    print(text, file=sys.stderr, flush=True)


def completes(measure: Callable[[], None]) -> bool:
    """Reports a failure instead of raising it, so that the caller can still print what was measured before."""
    try:
        measure()
    except FAILURES as error:
        progress(f"a measurement failed, so the results are incomplete: {error}")
        return False
    return True


def run_main(main: Callable[[], int]) -> NoReturn:
    """The first signal unwinds the stack, which stops the servers and removes their data. Further signals cannot cut that short."""
    signals = (signal.SIGINT, signal.SIGTERM, signal.SIGHUP)

    def interrupt(*_: object) -> NoReturn:
        for number in signals:
            signal.signal(number, signal.SIG_IGN)
        raise KeyboardInterrupt

    for number in signals:
        signal.signal(number, interrupt)
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        progress("interrupted")
        sys.exit(INTERRUPTED)
