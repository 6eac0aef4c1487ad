"""The projects that released versions of `bv new` generated build and pass their tests unchanged."""
import unittest

from author import AuthorTest
from bv_node import ROOT

PROJECTS = ROOT / "tests/released/projects"
RELEASED_HEADERS = ["actors/runtime/log/projection.hpp", "actors/common/query_of.hpp", "protocols/schema/json/json.hpp",
                    "protocols/schema/common.wire.hpp", "protocols/schema/sagas/saga.hpp"]


class released_projects_test(AuthorTest):
    def build_and_test(self, commit):
        self.typed(f"mkdir {commit} && tar -xf {PROJECTS}/{commit}.txz -C {commit} --strip-components 1")
        output = self.typed("meson setup build && meson test -C build -v", commit)
        self.assertIn("100 seeds, 100 runs, 0 unexpected", output)
        return output

    def test_783c393e_passes_with_a_warning_unless_its_scenario_is_strict(self):
        self.assertIn("a reaction started a saga again", self.build_and_test("783c393e"))
        self.typed("(echo 'strict = true'; cat sim/gifts.toml) >strict.toml", "783c393e")
        self.assertIn("saga_exists", self.typed("build/relproj sim run strict.toml --seed 1 --no-shrink", "783c393e", ends_with=1))

    def test_7629ad82_passes_and_hosts_an_application_only_on_request(self):
        self.assertNotIn("bv sim: warning", self.build_and_test("7629ad82"))
        self.assertNotIn("/api/bv/chat", self.typed("build/library client ts", "7629ad82"))
        script = 'bv_room("general"):create{name = "General"}; print(bv_room("general").state.name)'
        self.assertIn("General", self.typed(f"echo '{script}' | build/library repl --embedded --apps chat -", "7629ad82"))

    def test_headers_are_found_under_their_released_paths(self):
        source = "".join(f'#include "{name}"\n' for name in RELEASED_HEADERS) + "#include <bitvelocity/view.hpp>\nbv::runtime::projection* used;\n"
        (self.folder / "paths.cpp").write_text(source)
        self.assertEqual(self.typed("g++ -std=c++20 $(pkg-config --cflags bitvelocity) -fsyntax-only paths.cpp"), "")


if __name__ == "__main__":
    unittest.main(verbosity=2)
