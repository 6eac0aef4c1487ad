"""The figures of docs/reference/benchmarks.md for projects outside. By hand, on a machine that does nothing else, with all of the build folder built:

    PYTHONPATH=tests/e2e python3 tests/outside/measure.py
"""
import os
import re
import statistics
import subprocess
import time
import unittest
from pathlib import Path

from author import AuthorTest
from bv_node import Node, binary

TURNS = 3
COMMANDS = 100_000


class measure(AuthorTest):
    def seconds_of(self, line: str) -> float:
        began = time.monotonic()
        self.typed(line, "shop")
        return time.monotonic() - began

    def started(self, program: str, folder: str) -> Node:
        node = Node(self.folder / folder, {"BV_NODE_SAMPLE_DATA": "false", "BV_LOG_LEVEL": "info"}, program=self.folder / "shop" / program)
        self.addCleanup(node.close)
        node.start()
        return node

    def link_as_the_tree_does(self) -> None:
        """The same objects, with the platform's static libraries."""
        build = binary().resolve().parent
        line = subprocess.run(["ninja", "-C", build, "-t", "commands", "bv"], capture_output=True, text=True, check=True).stdout.splitlines()[-1]
        own = self.folder / "shop/fast"
        line = re.sub(r"-o bv (\S+\.o )+", f"-o {own}/inside {own}/shop.p/main.cpp.o {own}/libparts.a {own}/contracts/libcontracts.a tools/cli/library/libpublic.a ", line)
        self.typed(f"cd {build} && {line}")

    def microseconds_a_command(self, program: str, turn: int) -> float:
        node = self.started(program, f"{program}-{turn}")
        (self.folder / "urls").write_text("".join(f"http://127.0.0.1:{node.port}/api/cards/c{number}/points\n" for number in range(1000)))
        (self.folder / "body").write_text('{"points": 1}')
        said = self.typed(f"h2load -n {COMMANDS} -c 8 -m 32 -i urls -d body -H 'Content-Type: application/json'")
        self.assertIn(f"{COMMANDS} 2xx", said)
        ticks = sum(map(int, Path(f"/proc/{node.process.pid}/stat").read_text().split()[13:15]))
        node.close()
        return ticks / os.sysconf("SC_CLK_TCK") / COMMANDS * 1e6

    def test_all(self) -> None:
        self.environment["CCACHE_DISABLE"] = "1"
        began = time.monotonic()
        self.typed("bv new shop && cd shop && meson setup build && meson test -C build")
        self.assertTrue(self.started("build/shop", "first").request("POST", "/api/cards/ada/points", {"points": 5}).ok)
        print(f"\nfrom bv new to a served command: {time.monotonic() - began:.1f} s")
        for tests in ("rules", ""):
            run = f"meson test -C build {tests}"
            lines = [self.seconds_of(f"sed -i 's/the card has /the card has  /' rules/card.cpp && {run}") for _ in range(TURNS)]
            fields = []
            for _ in range(TURNS):
                number = len(re.findall(r"more\d+ @", (self.folder / "shop/contracts/card.capnp").read_text())) + 2
                fields.append(self.seconds_of(f"sed -i 's/^  holds @1/  more{number} @{number} :Text;\\n&/' contracts/card.capnp && {run}"))
            print(f"{run}: after a line of the rules {statistics.median(lines):.1f} s, after a field more {statistics.median(fields):.1f} s")
        self.typed("meson setup fast -Doptimization=2 && ninja -C fast shop", "shop")
        self.link_as_the_tree_does()
        for turn in range(TURNS):
            outside, inside = (self.microseconds_a_command(program, turn) for program in ("fast/shop", "fast/inside"))
            print(f"CPU a command: {outside:.1f} µs outside, {inside:.1f} µs inside: {outside / inside:.2f}")


if __name__ == "__main__":
    unittest.main()
