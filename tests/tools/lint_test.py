"""tools/lint on small trees, with the real linters."""
import json
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

LINT = Path(__file__).resolve().parents[2] / "tools" / "lint"
FAULTS = {
    "tools/unused.py": ("import os\n", "F401"),
    "tools/untyped": ("#!/usr/bin/env python3\ndef twice(number):\n    return 2 * number\n", "no-untyped-def"),
    "tools/unquoted": ("#!/bin/bash\nrm $1\n", "SC2086"),
    "tests/unused_test.py": ("import os\n", "F401"),
    "storage/null.cpp": ("int* nothing() { return 0; }\n", "modernize-use-nullptr"),
    "storage/null.hpp": ("#pragma once\ninline int* none() { return 0; }\n", "modernize-use-nullptr"),
    "storage/unused_template.hpp": ("template <class Value>\nint* none(Value) { return 0; }\n", "modernize-use-nullptr"),
    # This fault exists only in the instantiation, which only a system header requests.
    "storage/instantiated.cpp": ("#include <algorithm>\n#include <string>\n"
                                 "bool any(std::string* words) { return std::any_of(words, words + 2, [](auto word) {\n"
                                 "  const auto taken = std::move(word);\n  return word == taken; }); }\n", "bugprone-use-after-move"),
    "tests/storage/null_test.cpp": ('#include <doctest/doctest.h>\nTEST_CASE("null") { int* nothing = 0; }\n', "modernize-use-nullptr"),
}


class lint_test(unittest.TestCase):
    def lint(self, files, exempt=""):
        with tempfile.TemporaryDirectory(prefix="bv-lint-") as folder:
            units = [{"directory": f"{folder}/build", "file": source, "command": "c++ -I.. -std=c++20 --param=for-gcc=1"}
                     for source in ("storage-unity0.cpp", "../sim/other.cpp")]
            files = {"tools/lint_exempt.txt": exempt, "build/compile_commands.json": json.dumps(units),
                     "build/storage-unity0.cpp": f"#include<{folder}/storage/null.cpp>\n", **files}
            for name, text in files.items():
                Path(folder, name).parent.mkdir(parents=True, exist_ok=True)
                Path(folder, name).write_text(text)
            done = subprocess.run([sys.executable, LINT, "--root", folder], capture_output=True, text=True, timeout=100)
            return done.returncode, done.stdout + done.stderr

    def test_each_linter_reports_a_fault_in_a_new_file(self):
        for name, (text, finding) in FAULTS.items():
            with self.subTest(name):
                status, output = self.lint({name: text})
                self.assertEqual(status, 1, output)
                self.assertIn(finding, output)

    def test_exempt_files_are_not_checked_even_when_a_new_file_includes_them(self):
        files = {name: text for name, (text, _) in FAULTS.items()} | {"storage/new.cpp": '#include "storage/null.hpp"\n'}
        status, output = self.lint(files, "".join("{}: {}\n".format(*name.rsplit("/", 1)) for name in FAULTS))
        self.assertEqual(status, 0, output)
        self.assertIn("clang-tidy: 1 files", output)

    def test_units_may_use_the_same_name_and_each_is_still_checked(self):
        text = "namespace {{ int* nothing() {{ return {}; }} }}\n"
        status, output = self.lint({"storage/null.cpp": text.format("nullptr"), "sim/other.cpp": text.format("nullptr")})
        self.assertEqual(status, 0, output)
        status, output = self.lint({"storage/null.cpp": text.format(0), "sim/other.cpp": text.format(0)})
        self.assertEqual((status, output.count("[modernize-use-nullptr")), (1, 2), output)

    def test_programs_share_a_batch_and_each_main_is_still_checked(self):
        status, output = self.lint(dict.fromkeys(["storage/null.cpp", "sim/other.cpp"], "int main() { throw 1; }\n"))
        self.assertEqual((status, output.count("[bugprone-exception-escape")), (1, 2), output)
        self.assertNotIn("in halves", output)

    def test_a_file_that_does_not_compile_is_reported_once(self):
        status, output = self.lint({"storage/null.cpp": "int number = unknown;\n", "sim/other.cpp": "int other = 1;\n"})
        self.assertEqual((status, output.count("undeclared identifier 'unknown'")), (1, 1), output)

    def test_only_the_raft_adapter_that_the_build_compiles_is_checked(self):
        steps, callbacks = (f"runtime/replication/libraft/{folder}/adapter.cpp" for folder in ("steps", "callbacks"))
        status, output = self.lint({steps: "int number = unknown;\n", callbacks: "int* nothing() { return 0; }\n",
                                    "build/storage-unity0.cpp": f"#include<../{callbacks}>\n"})
        self.assertEqual((status, output.count("[modernize-use-nullptr")), (1, 1), output)
        self.assertIn("skipping runtime/replication/libraft/steps/", output)
        self.assertNotIn("undeclared identifier", output)

    def test_a_test_needs_no_type_annotations(self):
        status, output = self.lint({"tests/twice_test.py": "def twice(number):\n    return 2 * number\n"})
        self.assertEqual(status, 0, output)

    def test_an_exempt_file_that_is_gone_is_reported(self):
        status, output = self.lint({}, "tools: moved.py\n")
        self.assertEqual(status, 1)
        self.assertIn("tools/moved.py does not exist", output)


if __name__ == "__main__":
    unittest.main()
