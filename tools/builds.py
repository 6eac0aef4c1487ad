#!/usr/bin/env python3
"""The kinds of build: their folders, their Meson options, and the environment in which they are compiled."""
import argparse
import os
import re
import subprocess
import sys
from dataclasses import dataclass, field, replace
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
SUPPRESSIONS = ROOT / "tools" / "sanitizers"
UNIT_TIMES = "unit-times.log"
CPU_TIME = re.compile(r"^cpu_time ([\d.,]+) ([\d.,]+) ?(.*)$", re.M)  # what tools/cpu_time prints
MEMORY_PER_JOB = 2.5 * 2**30  # the largest compilation unit needs 2.3 GB
TESTED_COMPILER = "12"  # warnings are errors only with this version of GCC: others know other warnings

COMMON = ["-Dbuildtype=plain", "-Dunity=on", "-Dunity_size=1000", "-Db_pch=false"]
# With sanitizers, GCC reports overflows and uninitialized variables that do not exist.
FALSE_WARNINGS = [
    "maybe-uninitialized", "uninitialized", "array-bounds", "stringop-overflow", "stringop-overread", "null-dereference",
    "free-nonheap-object", "dangling-pointer", "use-after-free", "nonnull", "return-local-addr", "alloc-size-larger-than",
]
SANITIZED = " ".join(["-g1", *(f"-Wno-{name}" for name in FALSE_WARNINGS)])
# ASan finds null pointers and wrong object sizes too, and the supported machines read unaligned values.
ADDRESS_SANITIZED = f"{SANITIZED} -fno-sanitize-recover=all -fno-sanitize=null,object-size,alignment"
ADDRESS_ENVIRONMENT = {
    "ASAN_OPTIONS": "detect_stack_use_after_return=1:strict_init_order=1",
    "LSAN_OPTIONS": f"suppressions={SUPPRESSIONS}/lsan.supp:print_suppressions=0",
    "UBSAN_OPTIONS": f"print_stacktrace=1:suppressions={SUPPRESSIONS}/ubsan.supp",
}
# The suppressions for RocksDB need the stack of the earlier access, which a short history loses.
THREAD_ENVIRONMENT = {
    "TSAN_OPTIONS": f"halt_on_error=1:second_deadlock_stack=1:history_size=7:suppressions={SUPPRESSIONS}/tsan.supp",
}


class BuildError(Exception):
    pass


def ask_compiler(*arguments: str | Path) -> str:
    return subprocess.run([*os.environ.get("CXX", "c++").split(), *arguments], capture_output=True, text=True).stdout.strip()


@dataclass(frozen=True)
class Build:
    folder: Path
    optimization: str
    cpp_args: str = ""
    options: tuple[str, ...] = ()
    environment: dict[str, str] = field(default_factory=dict)  # in which its programs run
    timeout_factor: int = 1

    def meson_options(self) -> list[str]:
        is_tested = ask_compiler("-dumpversion") == TESTED_COMPILER
        strict = is_tested and self.optimization != "2"
        # GCC 14 reports the unused value of an empty std::optional at -O1 too.
        cpp_args = self.cpp_args if is_tested else f"{self.cpp_args} -Wno-maybe-uninitialized".strip()
        # Without dpkg-dev Meson chooses lib64, which pkg-config and the dynamic linker of Debian do not search.
        libdir = Path("lib", ask_compiler("-print-multiarch"))
        return [*COMMON, f"-Doptimization={self.optimization}", f"-Dcpp_args={cpp_args}",
                f"-Dwerror={str(strict).lower()}", f"-Dlibdir={libdir}", *self.options]

    def configure(self, tests: bool) -> None:
        """Creates the folder or applies changed options. Tests stay enabled once they are."""
        stamp = self.folder / "bv-options"
        exists = (self.folder / "build.ninja").exists()
        current = stamp.read_text().splitlines() if exists and stamp.exists() else []
        options = [*self.meson_options(), f"-Dtests={str(tests or '-Dtests=true' in current).lower()}"]
        if options == current:
            return
        # Not `setup --reconfigure`: in Meson 1.0 it ignores a changed cpp_args. The next ninja updates the build files.
        done = subprocess.run(["meson", "configure" if exists else "setup", self.folder, *options],
                              cwd=ROOT, env=build_environment(ROOT), capture_output=True, text=True)
        if done.returncode:
            reason = "\n".join((done.stdout + done.stderr).strip().splitlines()[-5:])
            raise BuildError(f"meson could not configure {self.folder.name}/:\n{reason}")
        # Only an optimization: tools/with_jemalloc works without the library.
        ask_compiler("-shared", "-fPIC", ROOT / "tools/huge_pages.cpp", "-o", self.folder / "huge_pages.so")
        stamp.write_text("\n".join(options))


BUILDS = {
    "default": Build(ROOT / "build", "1"),
    # At -O2, GCC 12 reports the unused value of an empty std::optional as uninitialized.
    "release": Build(ROOT / "build-release", "2", "-Wno-maybe-uninitialized"),
    # Checking all pointer arithmetic costs an eighth of the compile time, so only the coverage build does it.
    "asan": Build(ROOT / "build-asan", "g", f"{ADDRESS_SANITIZED} -fno-sanitize=pointer-overflow",
                  ("-Db_sanitize=address,undefined", "-Db_coverage=false"), ADDRESS_ENVIRONMENT, 3),
    # With -pthread the counters are atomic and slow, so the headers of libraries get none. ccache can't cache this build.
    "coverage": Build(ROOT / "build-coverage", "1", f"{ADDRESS_SANITIZED} -pthread -fprofile-exclude-files=^/usr/",
                      ("-Db_sanitize=address,undefined", "-Db_coverage=true"), ADDRESS_ENVIRONMENT, 3),
    "tsan": Build(ROOT / "build-tsan", "1", SANITIZED, ("-Db_sanitize=thread",), THREAD_ENVIRONMENT, 6),
    "mutants": Build(ROOT / "build-mutants", "1", options=("-Dmutants=true",)),
}
BUILDS["asan-runtime"] = replace(BUILDS["asan"], folder=ROOT / "build-asan-runtime", options=(*BUILDS["asan"].options, "-Dapps=[]"))
PROFILED_WARNINGS = "-Wno-maybe-uninitialized -Wno-missing-profile -Wno-stringop-overflow -Wno-stringop-overread"  # false, in libraries
# The two stages of tools/profiled_build.py. They share a folder, because GCC finds a profile by the object's path.
# Outside the cold libraries, functions that the training does not reach are optimized as in a release build, and not for size.
BUILDS["profiled"] = Build(ROOT / "build-profiled", "2", f"{PROFILED_WARNINGS} -fprofile-partial-training",
                           ("-Db_pgo=use", "-Db_lto=true"))
TRAINING = replace(BUILDS["profiled"], cpp_args="-Wno-maybe-uninitialized -fprofile-update=atomic", options=("-Db_pgo=generate", "-Db_lto=false"))


def build_environment(tree: Path) -> dict[str, str]:
    """Paths count from the tree's root, so ccache finds in one tree what another has compiled."""
    return {"CXX_LD": "mold", **os.environ, "CCACHE_BASEDIR": str(tree), "CCACHE_NOHASHDIR": "true"}


def timed_build_environment() -> dict[str, str]:
    """Also records the CPU time of each unit that ccache has to compile. ccache splits its prefix at spaces."""
    return {"CCACHE_PREFIX": "cpu_time with_jemalloc", **build_environment(ROOT), "BV_CPU_TIMES": UNIT_TIMES,
            "PATH": f"{os.environ['PATH']}:{ROOT / 'tools'}"}


def cpu_times(text: str) -> dict[str, float]:
    """The last CPU time that `text` reports for each output."""
    return {output: sum(float(part.replace(",", ".")) for part in (user, system))
            for user, system, output in CPU_TIME.findall(text)}


def unit_times(folder: Path) -> dict[str, float]:
    log = folder / UNIT_TIMES
    return {output.partition(".p/")[0]: seconds for output, seconds in cpu_times(log.read_text() if log.exists() else "").items()}


def compile_jobs(cores: int | None = None, memory_per_job: float = MEMORY_PER_JOB) -> int:
    """One for each core, as far as the memory allows."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES")
    return max(1, min(cores or len(os.sched_getaffinity(0)), int(memory / memory_per_job)))


def main() -> int:
    parser = argparse.ArgumentParser(description="Configures the Meson folder of one kind of build.")
    parser.add_argument("kind", choices=BUILDS)
    parser.add_argument("--folder", help="instead of the kind's own folder")
    options = parser.parse_args()
    build = BUILDS[options.kind]
    try:
        replace(build, folder=ROOT / (options.folder or build.folder)).configure(tests=False)
    except BuildError as error:
        print(error, file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
