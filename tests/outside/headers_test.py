"""What is installed is enough, is no more than that, and takes what was written against earlier releases."""
import re
import unittest
from pathlib import Path

from author import AuthorTest

GOLDEN = Path(__file__).resolve().parent / "golden"
FLAGS = "-std=c++20 $(pkg-config --cflags bitvelocity)"
OPTIONAL_LIBRARIES = {"caf_gateway.hpp": "/caf/"}  # the only headers that may include them
OPTIONAL_LIBRARIES |= dict.fromkeys(["json.hpp", "command.hpp", "credentials.hpp", "documents.hpp"], "/boost/")
OF_GENERATED_CODE = ["base/schema/contract_builder.hpp", "base/schema/message.hpp", "base/schema/common.wire.hpp", "base/schema/bv.capnp.h"]


class headers_test(AuthorTest):
    def test_each_compiles_alone_and_nothing_of_the_inner_libraries_is_in_them(self) -> None:
        home = next(self.folder.rglob("include/bitvelocity"))
        public = sorted(path for folder in ("", "adapter", "simulation", "toolkit") for path in (home / folder).glob("*.hpp"))
        self.assertIn("aggregate.hpp", [path.name for path in public])
        reached = set()
        for header in [*public, *(home / name for name in OF_GENERATED_CODE)]:
            self.typed(f"g++ {FLAGS} -fsyntax-only -Wall -Wextra -Werror -MD -MF reached -include {header} -x c++ /dev/null")
            names = (self.folder / "reached").read_text().split()
            library = OPTIONAL_LIBRARIES.get(header.name)
            reached |= {name for name in names if not library or library not in name}
        foreign = [name for name in reached if not Path(name).is_relative_to(home)]
        self.assertEqual([name for name in foreign if re.search(r"/(caf|rocksdb|boost|raft|spdlog|fmt|re2|openssl)[/.]", name)], [])
        unreached = {str(path.relative_to(home)) for path in home.rglob("*.h*") if str(path) not in reached}
        forwards = {name: re.fullmatch(r'#pragma once\s+#include "(.*)"\s+', (home / name).read_text()) for name in unreached}
        unreached -= {name for name, target in forwards.items() if target and str(home / target[1]) in reached}  # released paths
        self.assertEqual({name for name in unreached if not name.startswith(("protocols/rpc/", "protocols/schema/base/"))}, set(), "beside the client's")

    def test_a_program_of_each_release_compiles_and_runs(self) -> None:
        releases = sorted(path.name for path in GOLDEN.iterdir())
        self.assertIn("0.2.0", releases)
        for release in releases:
            self.typed(f"cp -r {GOLDEN / release} {release}")
            self.assertRegex(self.typed("meson setup build --werror && meson test -C build -v", release), r"Ok:\s+2\s")


if __name__ == "__main__":
    unittest.main(verbosity=2)
