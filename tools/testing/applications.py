"""Finds the applications in actors/ and the tests that belong to each."""
from pathlib import Path

from testing.groups import Test


def read_applications(root: Path) -> list[str]:
    return sorted(source.parent.name for source in root.glob("actors/*/app.cpp"))


def tests_of_applications(names: list[str], tests: list[Test]) -> list[Test]:
    """All tests if `names` is empty. Groups select unit tests by the suite actors/NAME, so other tests have app/NAME."""
    suites = {f"{prefix}/{name}" for prefix in ("actors", "app") for name in names}
    return [test for test in tests if not names or suites.intersection(test.suites)]
