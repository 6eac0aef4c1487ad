"""Finds the applications in actors/ and the tests that belong to each."""
from dataclasses import dataclass
from fnmatch import fnmatchcase
from pathlib import Path

from testing.groups import Test

TEST_LIST = "tests.txt"


@dataclass(frozen=True)
class Application:
    suite: str  # also its directory
    patterns: list[str]  # for the names of its tests in other suites

    def has(self, test: Test) -> bool:
        return self.suite in test.suites or any(fnmatchcase(test.name, pattern) for pattern in self.patterns)

    def list_errors(self, tests: list[Test]) -> list[str]:
        if not any(self.suite in test.suites for test in tests):  # the build omits the application
            return []
        return [f"{self.suite}/{TEST_LIST}: '{pattern}' matches no test" for pattern in self.patterns
                if not any(fnmatchcase(test.name, pattern) for test in tests)]


def read_patterns(path: Path) -> list[str]:
    lines = path.read_text(encoding="utf-8-sig").splitlines() if path.exists() else []
    return [pattern for line in lines if (pattern := line.partition("#")[0].strip())]


def read_applications(root: Path) -> dict[str, Application]:
    folders = sorted(source.parent for source in root.glob("actors/*/app.cpp"))
    return {folder.name: Application(f"actors/{folder.name}", read_patterns(folder / TEST_LIST)) for folder in folders}
