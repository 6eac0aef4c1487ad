"""docs/start/tutorial.md is true, word by word."""
import unittest

from author import AuthorTest


class railway_test(AuthorTest):
    def test_the_tutorial_ends_with_seats_that_are_sold(self) -> None:
        said = self.follow("start/tutorial.md")
        self.assertRegex(said, r"rush\s+OK")
        self.assertIn('{"train":"south-1","taken":2}', said)
        self.assertIn("stopped", (self.folder / "railway/node.log").read_text())


if __name__ == "__main__":
    unittest.main(verbosity=2)
