"""The error reference and the sources must list the same codes."""
import sys
import tempfile
import unittest
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tools"))
import error_codes

SOURCE = 'return rejected("cart_full", "why");'
ENTRY = "| `cart_full` | Cause. | Remedy. |\n"


def reported(source, page):
    with tempfile.TemporaryDirectory() as root:
        Path(root, "base").mkdir()
        Path(root, "base/a.cpp").write_text(source)
        return [message.split("`")[1] for message in error_codes.compare(page, Path(root))]


class error_codes_test(unittest.TestCase):
    def test_a_documented_code_passes(self):
        self.assertEqual(reported(SOURCE, ENTRY), [])

    def test_missing_incomplete_repeated_and_stale_entries_are_reported(self):
        for source, page in [(SOURCE, ""), (SOURCE, ENTRY.replace("Remedy.", "")), (SOURCE, ENTRY * 2),
                             ("// " + SOURCE, ENTRY)]:
            with self.subTest(source=source, page=page):
                self.assertEqual(reported(source, page), ["cart_full"])

    def test_conditional_wrapped_and_declared_codes_are_found(self):
        source = 'failure(error_kind::internal,\n  full ? "aa" : "bb", "why");\n(code = "cc", why = "why")'
        self.assertEqual(reported(source, ""), ["aa", "bb", "cc"])


if __name__ == "__main__":
    unittest.main()
