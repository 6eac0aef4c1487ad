"""The progress of quickstart's build, with the real ninja."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

PROGRAM = Path(__file__).resolve().parents[2] / "tools" / "build_progress.py"


def build(command: str, files: int) -> subprocess.CompletedProcess[str]:
    with tempfile.TemporaryDirectory(prefix="bv-progress-") as folder:
        steps = "".join(f"build {number}.o: compile\n" for number in range(files))
        Path(folder, "build.ninja").write_text(f"rule compile\n  command = {command}\n  description = Compiling $out\n{steps}")
        return subprocess.run([sys.executable, PROGRAM, folder], capture_output=True, text=True, timeout=60)


class build_progress_test(unittest.TestCase):
    def test_a_log_gets_few_lines_with_the_time_left(self) -> None:
        done = build("touch $out", 20)
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"\A +10 of 20 compiled, about \d+ s left\n +20 of 20 compiled\n\Z")

    def test_what_fails_is_told_and_fails_the_build(self) -> None:
        done = build("echo no such header; false", 1)
        self.assertEqual(done.returncode, 1)
        self.assertIn("\nno such header\n", done.stdout)


if __name__ == "__main__":
    unittest.main()
