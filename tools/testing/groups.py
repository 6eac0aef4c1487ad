"""Reads tests/groups.toml and selects the Meson tests of a group."""
import json
import tomllib
from dataclasses import dataclass, field, replace
from fnmatch import fnmatchcase
from pathlib import Path

from builds import BUILDS

SUITE = "suite:"
ROUNDS = [SUITE + "long-rounds", SUITE + "rounds"]
SHORTENING = ("BV_E2E_TRANSFERS", "BV_E2E_KILLS", "BV_OWN_WRITES", "BV_SHORT")  # variables that shorten rounds and sweeps


@dataclass(frozen=True)
class Test:
    name: str
    suites: tuple[str, ...]
    targets: tuple[str, ...] = ()  # that it needs, as ninja names them
    is_compiled: bool = False  # a test program of the build, not a script

    def matches(self, entry: str) -> bool:
        if entry.startswith(SUITE):
            return any(fnmatchcase(suite, entry.removeprefix(SUITE)) for suite in self.suites)
        return self.name == entry


@dataclass
class Group:
    name: str
    about: str
    build: str
    tests: list[str]
    without: list[str] = field(default_factory=list)
    environment: dict[str, str] = field(default_factory=dict)
    background: list[str] = field(default_factory=list)

    @property
    def requires_coverage(self) -> bool:
        """False if single tests were selected, because they cannot reach the required share of lines."""
        return self.build == "coverage" and SUITE + "*" in self.tests

    def stage_of(self, test: Test) -> str:
        if test.name in self.background:
            return "background"
        return "programs" if test.is_compiled else "scripts"

    def select(self, tests: list[Test]) -> list[Test]:
        """In the order of the group's entries, which is the order in which the tests start."""
        listed = {test.name: test for entry in self.tests for test in tests if test.matches(entry)}
        return [test for test in listed.values() if not any(test.matches(entry) for entry in self.without)]

    def with_long_rounds(self) -> "Group":
        environment = {name: value for name, value in self.environment.items() if name not in SHORTENING}
        return replace(self, tests=[*ROUNDS, *self.tests], without=[entry for entry in self.without if entry not in ROUNDS],
                       environment={"BV_LONG": "1", **environment})


def read_groups(path: Path) -> dict[str, Group]:
    """Raises ValueError if the file is not a valid table of groups."""
    groups = {}
    for name, table in tomllib.loads(path.read_text(encoding="utf-8-sig")).items():
        try:
            groups[name] = Group(name, **table)
        except TypeError:
            raise ValueError(f"[{name}] needs the keys about, build and tests, and may also have without, environment and background") from None
        if groups[name].build not in BUILDS:
            raise ValueError(f"[{name}] build must be one of {', '.join(BUILDS)}")
    return groups


def read_tests(folder: Path) -> list[Test]:
    described = folder / "meson-info"
    files = {target["id"]: [str(Path(name).relative_to(folder)) for name in target["filename"]]
             for target in json.loads((described / "intro-targets.json").read_text())}
    return [Test(name=test["name"],
                 suites=tuple(suite.rpartition(":")[2] for suite in test["suite"]),
                 targets=tuple(name for target in test["depends"] for name in files[target]),
                 is_compiled=Path(test["cmd"][0]).is_relative_to(folder))
            for test in json.loads((described / "intro-tests.json").read_text())]


def table_errors(groups: dict[str, Group], build: str, tests: list[Test]) -> list[str]:
    """Compares the table with the tests of one build. An entry `suite:*` repeats tests and gives none a group."""
    grouped = {test.name for group in groups.values() for test in group.select(tests)
               if any(test.matches(entry) for entry in group.tests if entry != SUITE + "*")}
    names = [test.name for test in tests]
    return [
        *(f"the test '{name}' is in no group" for name in names if name not in grouped),
        *(f"two tests have the name '{name}'" for name in sorted(set(names)) if names.count(name) > 1),
        *(f"'{entry}' in the group {group.name} matches no test" for group in groups.values() if group.build == build
          for entry in group.tests if not any(test.matches(entry) for test in tests)),
    ]
