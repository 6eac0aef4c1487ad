"""The parts of tools/test: counting cases in the output of real test programs, configuring builds, and selecting groups."""
import contextlib
import io
import os
import subprocess
import sys
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path
from unittest.mock import patch

TOOLS = Path(__file__).resolve().parents[2] / "tools"
sys.dont_write_bytecode = True
sys.path.insert(0, str(TOOLS))
from builds import BUILDS, TESTED_COMPILER, UNIT_TIMES, ask_compiler, unit_times
from testing.groups import Group, Test, read_groups, table_errors
from testing.results import Cases, Report, cases_of

NODE = ["node", "--test-reporter=spec", "--input-type=commonjs", "-e"]
UNITTEST = '''
import unittest
class sample(unittest.TestCase):
    def test_passes(self): pass
    def test_fails(self): self.fail()
    def test_skips(self): self.skipTest("no mount")
    def test_documented(self):
        """A description."""
        self.skipTest("no helm")
unittest.main(verbosity={})
'''


def cases_in(*command):
    done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=60)
    return cases_of("FAIL" if done.returncode else "OK", done.stdout)


class counting_test(unittest.TestCase):
    def test_a_node_suite_with_every_case_skipped_passes_none(self):
        cases = cases_in(*NODE, "const {test} = require('node:test'); test('one', {skip: 'no browser'}, () => {}); test.skip('two', () => {});")
        self.assertEqual(cases, Cases(0, 0, ["one: no browser", "two: SKIP"]))

    def test_the_cases_of_a_node_suite_are_counted(self):
        cases = cases_in(*NODE, "const {test} = require('node:test'); test('a', () => {}); test('b', () => {}); test('c', () => { throw 1; });")
        self.assertEqual(cases, Cases(2, 1))

    def test_skipped_python_cases_are_named(self):
        self.assertEqual(cases_in(sys.executable, "-c", UNITTEST.format(2)), Cases(1, 1, ["test_documented: 'no helm'", "test_skips: 'no mount'"]))

    def test_skipped_python_cases_without_names_are_counted(self):
        self.assertEqual(len(cases_in(sys.executable, "-c", UNITTEST.format(1)).skipped), 2)

    def test_a_program_that_ran_no_case_fails(self):
        self.assertEqual(cases_in(sys.executable, "-c", "import unittest; unittest.main()").failed, 1)

    def test_a_failure_after_a_clean_summary_counts(self):
        summary = "[doctest] test cases:  7 |  7 passed | 0 failed | 0 skipped\n"
        self.assertEqual(cases_of("OK", summary), Cases(7))
        self.assertEqual(cases_of("FAIL", summary + "ERROR: LeakSanitizer: detected memory leaks\n"), Cases(7, 1))

    def test_the_report_names_skips_and_the_ten_slowest_and_ends_with_the_counts(self):
        report = Report(unit_times={f"unit{number}": number for number in range(12)})
        for number in range(12):
            report.add_test("default", {"name": f"bv:e2e / test{number}", "result": "OK", "duration": number, "stdout": "cpu_time 1.5 0,5 \n"})
        report.add_test("default", {"name": "bv:e2e / chart", "result": "SKIP", "duration": 0, "stdout": "no helm\ncpu_time 0 0 \n"})
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            report.print(60)
        for kind in ("unit", "default: test"):
            self.assertEqual([line.rpartition(kind)[2] for line in printed.getvalue().splitlines() if f"s  {kind}" in line],
                             [str(number) for number in range(11, 1, -1)])
        self.assertIn("13 took 24 CPU s", printed.getvalue())
        self.assertTrue(printed.getvalue().endswith(
            "== skipped: default: chart: all cases: no helm\n== 60 s in total, 1 skipped\n12 passed, 0 failed\n"))

    def test_a_timed_command_keeps_its_status_and_its_messages(self):
        with tempfile.TemporaryDirectory() as folder:
            done = subprocess.run([TOOLS / "cpu_time", "sh", "-c", "echo wrong >&2; exit 3", "-o", "libsim.a.p/sim.o"], cwd=folder,
                                  env={**os.environ, "BV_CPU_TIMES": UNIT_TIMES}, capture_output=True, text=True, timeout=60)
            self.assertEqual((done.returncode, done.stderr), (3, "wrong\n"))
            self.assertEqual(list(unit_times(Path(folder))), ["libsim.a"])


class builds_test(unittest.TestCase):
    def test_a_folder_that_changes_its_kind_gets_all_options_of_the_new_kind(self):
        with tempfile.TemporaryDirectory() as folder, patch("builds.ROOT", Path(folder)):
            Path(folder, "meson.build").write_text("project('sample', 'cpp')\nexecutable('sample', 'main.cpp')\n")
            Path(folder, "meson_options.txt").write_text("option('tests', type: 'boolean')\n")
            Path(folder, "main.cpp").touch()
            build = Path(folder, "build")
            default, release = {"-O1"}, {"-O2", "-Wno-maybe-uninitialized"}
            if ask_compiler("-dumpversion") != TESTED_COMPILER:
                default.add("-Wno-maybe-uninitialized")
            for kind, expected in (("default", default), ("release", release), ("default", default)):
                replace(BUILDS[kind], folder=build).configure(tests=False)
                subprocess.run(["ninja", "-C", build, "build.ninja"], check=True, capture_output=True)
                self.assertEqual(set((build / "compile_commands.json").read_text().split()) & (default | release), expected, kind)

    def test_libraries_are_installed_where_pkg_config_searches(self):
        options = dict(option.split("=", 1) for option in BUILDS["release"].meson_options())
        searched = subprocess.check_output(["pkg-config", "--variable", "pc_path", "pkg-config"], text=True).strip().split(":")
        self.assertIn(f"/usr/local/{options['-Dlibdir']}/pkgconfig", searched)


class groups_test(unittest.TestCase):
    TESTS = [Test("cart", ("actors/commerce",)), Test("node", ("e2e",)), Test("kills", ("e2e", "rounds"))]

    def errors(self, *entries):
        return table_errors({"default": Group("default", "", "default", list(entries))}, "default", self.TESTS)

    def test_tests_start_in_the_order_of_the_entries(self):
        group = Group("default", "", "default", ["node", "suite:actors/*", "suite:e2e"], without=["suite:rounds"])
        self.assertEqual([test.name for test in group.select(self.TESTS)], ["node", "cart"])

    def test_background_tests_have_a_stage_of_their_own(self):
        group = Group("default", "", "default", [], background=["lint"])
        tests = [Test("lint", ("tidy",)), Test("node", ("e2e",)), Test("cart", ("actors",), is_compiled=True)]
        self.assertEqual([group.stage_of(test) for test in tests], ["background", "scripts", "programs"])

    def test_the_long_option_adds_the_rounds_that_a_group_omits(self):
        chaos = [Test("e2e chaos_test", ("e2e", "rounds", "long-rounds"))]
        groups = read_groups(TOOLS.parent / "tests/groups.toml")
        for name in ("default", "asan", "tsan"):
            self.assertEqual(groups[name].select(chaos), [], name)
            self.assertEqual(groups[name].with_long_rounds().select(chaos), chaos, name)
            self.assertNotIn("BV_E2E_KILLS", groups[name].with_long_rounds().environment)

    def test_line_coverage_is_required_of_the_group_and_not_of_one_test(self):
        groups = read_groups(TOOLS.parent / "tests/groups.toml")
        self.assertEqual([name for name, group in groups.items() if group.requires_coverage], ["coverage"])
        self.assertTrue(groups["coverage"].with_long_rounds().requires_coverage)
        self.assertFalse(replace(groups["coverage"], tests=["base"]).requires_coverage)

    def test_a_slow_group_runs_all_of_each_shortened_test(self):
        groups = read_groups(TOOLS.parent / "tests/groups.toml").values()
        complete = {name for group in groups if "BV_SHORT" not in group.environment for name in group.tests}
        shortened = {f"e2e {path.stem}" for folder in ("tests", "actors/*/tests") for path in TOOLS.parent.glob(f"{folder}/e2e/*_test.py")
                     if any(word in path.read_text() for word in ("IS_SHORT", "@long_only"))}
        self.assertIn("e2e sim_test", shortened)
        self.assertEqual(shortened - complete, set())

    def test_a_table_may_have_a_bom_and_its_mistakes_are_named(self):
        valid = '\ufeff[quick]\r\nabout = ""\r\nbuild = "asan"\r\ntests = []\r\n'
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "groups.toml")
            path.write_bytes(valid.encode())
            self.assertEqual(read_groups(path), {"quick": Group("quick", "", "asan", [])})
            for right, wrong, message in (("about", "abuot", "quick. needs the keys"), ("asan", "msan", "one of default"), ('""', '"', "line 2")):
                path.write_bytes(valid.replace(right, wrong).encode())
                self.assertRaisesRegex(ValueError, message, read_groups, path)

    def test_programs_are_installed_for_the_selected_groups_and_not_for_a_word_in_a_test_name(self):
        def groups_of(*options):
            return subprocess.check_output([sys.executable, TOOLS / "run_tests.py", "--print-groups", *options], text=True, timeout=60).split()
        self.assertEqual(groups_of("--test", "read models"), ["default"])
        self.assertEqual(groups_of("--group=models", "--group", "soak"), ["models", "soak"])
        self.assertEqual(groups_of("--all"), list(read_groups(TOOLS.parent / "tests/groups.toml")))

    def test_a_test_in_no_group_is_an_error(self):
        self.assertEqual(self.errors("cart", "suite:e2e"), [])
        self.assertEqual(self.errors("cart", "node"), ["the test 'kills' is in no group"])

    def test_the_entry_for_all_suites_gives_no_test_a_group(self):
        self.assertEqual(self.errors("suite:*", "suite:e2e"), ["the test 'cart' is in no group"])

    def test_an_entry_that_matches_nothing_is_an_error(self):
        self.assertEqual(self.errors("cart", "suite:e2e", "renamed"), ["'renamed' in the group default matches no test"])


if __name__ == "__main__":
    unittest.main()
