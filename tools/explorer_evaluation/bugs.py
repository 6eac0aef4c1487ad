"""The sets of bugs: mutants of the runtime from bugs.toml, and edits of the Lua domains in DOMAINS."""
import tomllib
from dataclasses import dataclass
from datetime import date
from pathlib import Path

HERE = Path(__file__).parent
DOMAINS = HERE.parents[1] / "tests/sim/explore/domains"
DOMAIN_SETS = {"tuning": ("delivery", "lending"), "held-back": ("freight", "hotel")}
SETS = (*DOMAIN_SETS, "correct", "runtime", "older-runtime")
# These check what one scenario expects, so they are not general invariants.
SCENARIO_INVARIANTS = {"expected", "awaited", "extra_effect"}


class EvaluationError(Exception):
    """The evaluation cannot continue. The message is for the user."""


@dataclass(frozen=True)
class Mutant:
    name: str
    commit: str
    date: date
    origin: str
    invariant: str
    why: str
    scenario: str = ""

    def arguments(self, directory: Path, planted: bool) -> list[str]:
        return ["--plant", self.name] if planted else []

    def search_arguments(self) -> list[str]:
        return []


@dataclass(frozen=True)
class DomainBug:
    """A replacement in a domain's source. Without one, it stands for the correct domain."""
    name: str
    domain: Path
    about: str = ""
    old: str = ""
    new: str = ""
    scenario: str = ""

    def arguments(self, directory: Path, planted: bool) -> list[str]:
        """Writes the source into `directory`."""
        source = (self.domain / "domain.lua").read_text(encoding="utf-8")
        if self.old and source.count(self.old) != 1:
            raise EvaluationError(f"the text that {self.name} replaces must occur once in {self.domain}/domain.lua")
        file = directory / "domain.lua"
        file.write_text(source.replace(self.old, self.new) if planted else source, encoding="utf-8")
        return ["--lua", str(file)]

    def search_arguments(self) -> list[str]:
        return ["--workload", str(self.domain / "services.toml")]


Bug = Mutant | DomainBug


def read_mutants(newer: bool) -> list[Mutant]:
    document = tomllib.loads((HERE / "bugs.toml").read_text(encoding="utf-8"))
    return [Mutant(name, **table) for name, table in document["bug"].items() if (table["date"] >= document["newer_from"]) == newer]


def read_domain_bugs(name: str) -> list[DomainBug]:
    domain = DOMAINS / name
    tables = tomllib.loads((domain / "bugs.toml").read_text(encoding="utf-8"))["bug"]
    return [DomainBug(f"{name}.{bug}", domain, scenario=str(domain / f"witnesses/{bug}.toml"), **table) for bug, table in tables.items()]


def read_set(name: str) -> list[Bug]:
    if name in DOMAIN_SETS:
        return [bug for domain in DOMAIN_SETS[name] for bug in read_domain_bugs(domain)]
    if name == "correct":
        return [DomainBug(domain, DOMAINS / domain) for domains in DOMAIN_SETS.values() for domain in domains]
    return list(read_mutants(newer=name == "runtime"))


def select_bugs(set_name: str, names: list[str]) -> list[Bug]:
    """The named bugs of a set, or all of them. A name never reaches into another set."""
    bugs = read_set(set_name)
    known = [bug.name for bug in bugs]
    for name in names:
        if name not in known:
            raise EvaluationError(f"the set {set_name} has no bug {name}; it has {', '.join(known)}")
    return [bug for bug in bugs if not names or bug.name in names]
