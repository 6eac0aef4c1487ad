"""What the tour prints, and its checks."""
import select
import sys
import textwrap
import time
from collections.abc import Callable

COLUMNS = 110
WAIT_S, POLL_INTERVAL_S = 60, 0.1


class Failure(Exception):
    """Ends the tour. Its text says why."""


class OutputClosed(BaseException):
    """The reader of the output, such as `head`, has exited. This ends the tour, and is no failure of a step."""


def write(line: str) -> None:
    try:
        print(line)
    except BrokenPipeError:
        raise OutputClosed from None


def heading(text: str) -> None:
    write(f"\n{text}")


def explain(text: str) -> None:
    write(textwrap.fill(text, COLUMNS, initial_indent="  ", subsequent_indent="  "))


def show(text: str) -> None:
    """A request or a client's output."""
    write(textwrap.indent(text.rstrip(), "    "))


def check(claim: str, found: object, expected: object) -> None:
    if found != expected:
        raise Failure(f"it is not true that {claim}: expected {expected!r}, found {found!r}")
    write(f"  ok: {claim}")


def wait_for(read: Callable[[], object], expected: object) -> object:
    """Returns the last value read, which is the expected one unless the time is up."""
    deadline = time.monotonic() + WAIT_S
    while (found := read()) != expected and time.monotonic() < deadline:
        time.sleep(POLL_INTERVAL_S)
    return found


def check_soon(claim: str, read: Callable[[], object], expected: object) -> None:
    """For the work of sagas, read models and connectors, which follows the response to a command."""
    check(claim, wait_for(read, expected), expected)


def pause(seconds: int) -> None:
    if not sys.stdin or not sys.stdin.isatty():
        time.sleep(seconds)
    elif seconds and select.select([sys.stdin], [], [], seconds)[0]:
        sys.stdin.readline()


def dollars(minor: int) -> str:
    return f"{minor // 100}.{minor % 100:02} USD"
