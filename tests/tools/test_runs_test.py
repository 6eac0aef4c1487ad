"""Runs the test runner on a small Meson project: the choice of applications, and resuming `--all`."""
import json
import os
import shutil
import signal
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.dont_write_bytecode = True
sys.path.insert(0, str(ROOT / "tests/e2e"))
from bv_node import eventually

TIMEOUT_S = 120
TESTS = ["chat", "feed", "web chat"]
GROUP = '[{0}]\nabout = ""\nbuild = "{0}"\ntests = ["suite:actors/*", "suite:e2e", "suite:*"]\n'
PROJECT = {
    ".gitignore": "/build*/\n/control/\n",
    "actors/chat/app.cpp": "",
    "actors/feed/app.cpp": "",
    "actors/shared/meson.build": "",
    "control/started": "",
    "tests/groups.toml": GROUP.format("default"),
    "tools/install.sh": "install_packages() { touch control/installed; }\nunpack_promtool() { :; }\n",
    "meson_options.txt": "option('tests', type: 'boolean')\n",
    "meson.build": """project('sample')
program = []
if meson.project_build_root().endswith('coverage')
  add_languages('cpp', native: false)
  program = executable('program', 'runtime/main.cpp')
endif
foreach name, suite : {'chat': 'actors/chat', 'feed': 'actors/feed', 'web chat': ['e2e', 'app/chat']}
  built = custom_target(output: name.underscorify() + '.built', command: ['touch', '@OUTPUT@'])
  test(name, find_program('sh'), args: [files('test.sh'), name, program], suite: suite, depends: built, timeout: 120)
endforeach
""",
    # A test also runs the commands in control/NAME.
    "test.sh": 'echo "$1" >> ../control/started\nif [ -f "../control/$1" ]; then . "../control/$1"; fi\n"${2:-true}" "$1"\n',
    "runtime/main.cpp": """int main(int, char** arguments) {
  volatile int result = 1;
  if (arguments[1][0] == 'c')
    result = 0;
  else
    result = result - 1;
  return result;
}
""",
}


class project_case(unittest.TestCase):
    def setUp(self) -> None:
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        for name, text in PROJECT.items():
            self.write(name, text)
        for name in ("testing", "sanitizers"):
            shutil.copytree(ROOT / "tools" / name, self.root / "tools" / name)
        for name in ("test", "run_tests.py", "builds.py", "cpu_time", "low_priority", "with_jemalloc"):
            shutil.copy(ROOT / "tools" / name, self.root / "tools")
        self.command = [sys.executable, str(self.root / "tools/run_tests.py"), "--jobs", "1"]
        self.git("init")
        self.git("add", ".")
        self.git("commit", "-m", "first")

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def git(self, *arguments: str) -> str:
        return subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.com", *arguments], cwd=self.root,
                              env={"PATH": os.environ["PATH"]}, check=True, capture_output=True, text=True).stdout.strip()

    def run_tests(self, *options: str, status: int = 0) -> list[str]:
        """Returns the tests that started, and sets `self.output`."""
        self.write("control/started", "")
        done = subprocess.run([*self.command, *options], capture_output=True, text=True, timeout=TIMEOUT_S)
        self.output = done.stdout + done.stderr
        self.assertEqual(done.returncode, status, self.output)
        return (self.root / "control/started").read_text().splitlines()

    def interrupt_second_test(self, signal_number: int, records: Path) -> None:
        self.write("control/pid", "")
        self.write("control/feed", f"echo $$ > ../control/pid; exec sleep {TIMEOUT_S}")
        with subprocess.Popen([*self.command, "--all"], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL) as runner:
            try:
                pid = eventually("the second test runs", (self.root / "control/pid").read_text, TIMEOUT_S).strip()
                eventually("the first test is recorded", lambda: records.exists() and records.read_text())
            finally:
                runner.send_signal(signal_number)
        eventually("the second test ends with the runner", lambda: not Path("/proc", pid, "cwd").exists())
        self.write("control/feed", "")


class applications_test(project_case):
    def test_only_the_tests_of_the_application_are_built_and_run(self) -> None:
        self.assertEqual(self.run_tests("--app", "chat"), ["chat", "web chat"])
        self.assertEqual({path.stem for path in self.root.glob("build/*.built")}, {"chat", "web_chat"})

    def test_several_applications_run_within_the_group(self) -> None:
        self.assertEqual(self.run_tests("--app", "chat", "--app", "feed", "--without", "e2e"), ["chat", "feed"])

    def test_a_usage_error_installs_nothing(self) -> None:
        self.command = [str(self.root / "tools/test")]
        for option, message in (("--app=shared", "choose from '?chat'?, '?feed"), ("--restart", "needs --all")):
            self.run_tests(option, status=2)
            self.assertRegex(self.output, message)
        self.assertFalse((self.root / "control/installed").exists())


class resuming_test(project_case):
    def test_a_killed_run_resumes_even_after_an_incomplete_record(self) -> None:
        records = self.root / "build/passed-default.jsonl"
        self.interrupt_second_test(signal.SIGKILL, records)
        self.assertEqual(json.loads(records.read_text())["commit"], self.git("rev-parse", "HEAD"))
        records.write_text(records.read_text() + '\n{"test": "feed", "com')
        self.assertEqual(self.run_tests("--all"), TESTS[1:])
        self.assertIn("default: chat: already passed", self.output)
        self.assertIn("1 passed cases of 1 tests are from an earlier run", self.output)
        self.assertIn("\n3 passed, 0 failed\n", self.output)
        self.assertEqual(self.run_tests("--all"), [])

    def test_failed_and_skipped_tests_run_again(self) -> None:
        self.write("control/chat", "exit 1")
        self.write("control/feed", "exit 77")
        self.write("control/web chat", "seq 20000; printf 'Ran 5 tests in 1s\\n\\nOK (skipped=1)\\n'")
        self.run_tests("--all", status=1)
        self.assertEqual(self.run_tests("--all", status=1), ["chat", "feed"])
        self.assertIn("2 skipped\n4 passed, 1 failed\n", self.output)

    def test_results_are_not_reused_for_other_sources_or_settings(self) -> None:
        self.write("untracked", "first")
        self.write("actors/chat/app.cpp", "first")
        self.run_tests("--all")
        self.addCleanup(os.environ.pop, "BV_SAMPLE", None)
        for field, change in (("commit", lambda: self.git("commit", "--allow-empty", "-m", "second")),
                              ("changes", lambda: self.write("actors/chat/app.cpp", "second")),
                              ("changes", lambda: self.write("untracked", "second")),
                              ("settings", lambda: os.environ.update(BV_SAMPLE="1")),
                              ("settings", lambda: self.command.append("--long"))):
            change()
            self.assertEqual(self.run_tests("--all"), TESTS)
            self.assertIn(f"differ in: {field}\n", self.output)

    def test_results_are_not_reused_without_all_after_restart_or_without_git(self) -> None:
        self.run_tests("--all")
        self.assertEqual(self.run_tests(), TESTS)
        self.assertEqual(self.run_tests("--all", "--restart"), TESTS)
        shutil.rmtree(self.root / ".git")
        self.assertEqual(self.run_tests("--all"), TESTS)

    def test_a_change_during_the_run_stops_the_recording(self) -> None:
        self.write("control/chat", "echo changed > ../actors/chat/app.cpp")
        self.run_tests("--all")
        self.assertIn("further results are not recorded", self.output)
        self.assertFalse((self.root / "build/passed-default.jsonl").exists())

    def test_coverage_counts_the_lines_of_reused_tests(self) -> None:
        self.write("tests/groups.toml", GROUP.format("coverage"))
        self.interrupt_second_test(signal.SIGTERM, self.root / "build-coverage/passed-coverage.jsonl")
        self.assertEqual(self.run_tests("--all"), TESTS[1:])
        self.assertIn("coverage: 100.0 %", self.output)
        self.run_tests("--group", "coverage", "--app", "feed")  # replaces the counters
        self.assertEqual(self.run_tests("--all"), TESTS)
        self.assertIn("coverage: 100.0 %", self.output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
