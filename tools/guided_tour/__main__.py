"""Follows one shop order through the whole product with real clients, and checks each step.

The tour installs what is missing, builds build/bv unless BV_BINARY names a program, and starts its own nodes and brokers on
127.0.0.1. It stops them and deletes their data at the end, also after a failure or Ctrl-C. See docs/start/tour.md.

Exit status: 0 if every check passed, 1 if a check or the installation failed, 2 for a usage error, 130 after Ctrl-C."""
import argparse
import os
import signal
import sys
from pathlib import Path

from .install import prepare
from .steps import STEPS, with_prerequisites
from .terminal import Failure, OutputClosed, write
from .workspace import Interrupted, workspace

TERMINAL_PAUSE_S, PAUSE_S_MAX = 10, 60


def pause_seconds(text: str) -> int:
    if not (text.isdecimal() and int(text) <= PAUSE_S_MAX):
        raise argparse.ArgumentTypeError(f"expected a whole number from 0 to {PAUSE_S_MAX}, not '{text}'")
    return int(text)


def listing(names: list[str]) -> str:
    return "\n".join(f"  {name:10}{STEPS[name].title}" for name in names)


def parse_options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="tools/tour", description=__doc__, epilog="steps:\n" + listing(list(STEPS)),
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("steps", nargs="*", metavar="STEP", help="run only these steps and those that they need; default: all")
    parser.add_argument("--list", action="store_true", help="print the steps that would run, and start nothing")
    parser.add_argument("--pause", type=pause_seconds, metavar="SECONDS", default=TERMINAL_PAUSE_S if os.isatty(0) and os.isatty(1) else 0,
                        help=f"time to read each step, which Enter cuts short; default: {TERMINAL_PAUSE_S} on a terminal, otherwise 0")
    options = parser.parse_intermixed_args()
    for name in options.steps:
        if name not in STEPS:
            parser.error(f"there is no step '{name}'; the steps are {', '.join(STEPS)}")
    program = os.environ.get("BV_BINARY")
    if program and not (Path(program).is_file() and os.access(program, os.X_OK)):
        parser.error(f"BV_BINARY is '{program}', which is not the path of a program")
    return options


def main() -> int:
    options = parse_options()
    names = with_prerequisites(options.steps or list(STEPS))
    try:
        if options.list:
            write(listing(names))
            return 0
        program = prepare([STEPS[name] for name in names])
        with workspace(program) as folder:
            # Not earlier: it imports libraries that prepare() installs, and wrappers that read the environment when they are loaded.
            from .run import run_steps
            summary = run_steps(names, folder, options.pause)
        write(f"\n{summary} All processes are stopped, and their data is deleted.")
        return 0
    except Failure as failure:
        print(f"\ntour failed: {failure}", file=sys.stderr)
        return 1
    except OutputClosed:
        return 128 + signal.SIGPIPE
    except (Interrupted, KeyboardInterrupt) as interruption:
        print("\ntour interrupted", file=sys.stderr)
        return 128 + (interruption.signal_number if isinstance(interruption, Interrupted) else signal.SIGINT)


if __name__ == "__main__":
    sys.exit(main())
