"""A project defines an application with the installed headers, which are all that the included applications need."""
# covers: tools/cli/library/run.cpp
import unittest

from author import AuthorTest
from bv_node import ROOT, binary
from page import on_port
from ports import free_ports


class ApplicationTest(AuthorTest):
    def test_the_guide_works(self):
        http, rpc = free_ports(2)
        script = on_port((ROOT / "docs/develop/applications.md").read_text(encoding="utf-8"), http)
        script = script.replace("127.0.0.1:0", f"127.0.0.1:{rpc}").replace("points ada", f"points ada --connect 127.0.0.1:{rpc}")
        self.assertIn("ada has 50 points", self.typed(script))

    def test_the_included_applications_find_every_header_in_the_installation(self):
        for name, tree in {"sources": ROOT, "generated": binary().parent}.items():
            (self.folder / name).mkdir()
            (self.folder / name / "actors").symlink_to(tree / "actors")
        sources = [path.relative_to(ROOT) for path in ROOT.glob("actors/*/**/*.[ch]pp")]
        sources = [path for path in sources if "tests" not in path.parts]
        self.assertLessEqual({"shop", "wallet", "chat", "feed", "devices", "shared"}, {path.parts[1] for path in sources})
        (self.folder / "all.cpp").write_text("".join(f'#include "{path}"\n' for path in sources))
        headers = self.typed("g++ -std=c++20 -M -Isources -Igenerated $(pkg-config --cflags bitvelocity libxml-2.0) all.cpp")
        self.assertIn("include/bitvelocity/toolkit/money.hpp", headers)


if __name__ == "__main__":
    unittest.main(verbosity=2)
