"""The training of tools/profiled_build.py works with the current program. Its two builds are too slow for a test."""
import re
import subprocess
import sys
import unittest
from pathlib import Path

from local import ROOT, folder_for

sys.path.append(str(ROOT / "tools"))
from builds import BuildError  # noqa: E402
from bv_node import binary  # noqa: E402
from profiled_build import BENCHMARKS, SCENARIOS, Training  # noqa: E402


def words_of(*arguments):
    done = subprocess.run([binary(), *arguments], capture_output=True, text=True, timeout=60)
    return set(re.findall(r"[\w-]+", done.stdout + done.stderr))


class profiled_build_test(unittest.TestCase):
    def test_the_shop_is_filled_backed_up_and_read(self):
        training = Training(binary().resolve(), folder_for(self))
        training.operate_shop()
        training.run(training.program, "admin", "verify", "--from", "backup")

    def test_every_workload_exists(self):
        self.assertEqual({command.split()[0] for command in BENCHMARKS} - words_of("bench", "nothing"), set())
        self.assertEqual(set(SCENARIOS) - words_of("sim", "list"), set())

    def test_a_node_that_does_not_start_stops_the_training(self):
        with self.assertRaisesRegex(BuildError, "the training node did not start"):
            Training(Path("/bin/false"), folder_for(self)).operate_shop()

    def test_a_failed_step_stops_the_training_and_shows_its_output(self):
        with self.assertRaisesRegex(BuildError, "(?s)bench nothing` failed.*checkout"):
            Training(binary().resolve(), folder_for(self)).run(binary().resolve(), "bench", "nothing")


if __name__ == "__main__":
    unittest.main()
