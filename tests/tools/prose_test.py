"""Each check of tools/prose reports a fault with its file and line, and accepts the exempt forms."""
import subprocess
import tempfile
import unittest
from pathlib import Path

PROSE = Path(__file__).resolve().parents[2] / "tools/prose"


def findings(files):
    with tempfile.TemporaryDirectory() as root:
        for name, text in files.items():
            Path(root, name).parent.mkdir(parents=True, exist_ok=True)
            Path(root, name).write_text(text)
        result = subprocess.run([PROSE, "--root", root], capture_output=True, text=True)
    found = [" ".join(line.split()[:2]) for line in result.stdout.splitlines()[:-1]]
    assert (result.returncode, result.stderr) == (int(bool(found)), ""), result
    return found


class prose_test(unittest.TestCase):
    def test_links_need_a_file_and_a_heading(self):
        self.assertEqual(findings({
            "docs/b.md": "# `bv node`: A & B\n## Twice\n## Twice\n```sh\n# comment\n```\n",
            "a.md": "[x](docs/b.md#bv-node-a--b) [x](docs/b.md#twice-1) [x](docs) [x](https://example.org) `[x](y)`\n"
                    "[x](c.md)\n[x](docs/b.md#comment)\n[x](#twice)\n",
            "a.cpp": 'fail("for details see docs/b.md");\nfail("for details see docs/c.md");',
        }), ["a.cpp:2: [link]", "a.md:2: [link]", "a.md:3: [link]", "a.md:4: [link]"])

    def test_only_prose_is_limited_to_120_columns(self):
        full = "word " * 23 + "words"
        self.assertEqual(findings({"a.md": f"{full}\n{full}.\n| {full} |\n```\n{full}.\n```\n{'x' * 130}\n"}),
                         ["a.md:2: [width]"])

    def test_terms_are_reported_in_prose_and_messages_only(self):
        self.assertEqual(findings({
            "a.md": "The `door` serves /desk and this page.\nHe waits.\n",
            "a.cpp": '// "what he may do"\nauto door = saga.step("fill the shelf");\nfail("send it anew");',
            "a.capnp": '# what he may do\n$Bv.doc("What he may do")',
            "a.toml": 'about = "What he may do"\n[[shelf]]',
            "a.tsx": "const text = `${shelf} is empty`;\n<p>Ask him again</p>",
            "tests/a.cpp": 'TEST_CASE("what he may do")',
        }), ["a.capnp:2: [term]", "a.cpp:3: [term]", "a.md:2: [term]", "a.toml:1: [term]", "a.tsx:2: [term]"])


if __name__ == "__main__":
    unittest.main()
