"""A small tree of its own for each test, and what tools/tidy says of it."""
import contextlib
import io
import runpy
import sys
import tempfile
import textwrap
import unittest
from pathlib import Path

TIDY = Path(__file__).resolve().parents[2] / "tools" / "tidy"
sys.path.insert(0, str(TIDY.parent))
tidy_main = runpy.run_path(str(TIDY))["main"]


class small_tree(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = tempfile.TemporaryDirectory(prefix="bv-tidy-")
        self.addCleanup(self.folder.cleanup)
        self.root = Path(self.folder.name)

    def write(self, name: str, text: str) -> None:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(textwrap.dedent(text))

    def header(self, name: str, *includes: str) -> None:
        self.write(name, "#pragma once\n" + "".join(f"#include {i}\n" for i in includes))

    def run_tidy(self, *arguments: str) -> tuple[int, str]:
        with contextlib.redirect_stdout(io.StringIO()) as output:
            status = tidy_main(["--root", str(self.root), *arguments])
        return status, output.getvalue()

    def assert_found(self, place: str, rule: str, *words: str) -> None:
        status, output = self.run_tidy()
        self.assertEqual(status, 1, output)
        lines = [line for line in output.splitlines() if line.startswith(f"{place}: [{rule}] ")]
        self.assertEqual(len(lines), 1, f"no single finding '{place}: [{rule}]' in:\n{output}")
        for word in words:
            self.assertIn(word, lines[0])

    def assert_clean(self) -> None:
        status, output = self.run_tidy()
        self.assertEqual(status, 0, output)
