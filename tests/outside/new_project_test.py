"""`bv new`, and what its project says of an author's mistakes."""
# covers: tools/cli/library/*.cpp tools/cli/new/project.cpp
import json
import unittest
from collections.abc import Iterator
from contextlib import contextmanager

from author import AuthorTest
from bv_node import ROOT, Node, eventually
from page import BLOCK


class new_project_test(AuthorTest):
    tested: str

    @classmethod
    def setUpClass(cls) -> None:
        super().setUpClass()
        cls.tested = cls.typed("bv new corner-shop && cd corner-shop && meson setup build --werror -Dwarning_level=3 && meson test -C build -v")

    @contextmanager
    def changed(self, name: str, before: str, after: str) -> Iterator[None]:
        path = self.folder / "corner-shop" / name
        text = path.read_text()
        self.assertIn(before, text)
        path.write_text(text.replace(before, after))
        try:
            yield
        finally:
            path.write_text(text)

    def refused(self, line: str) -> str:
        return self.typed(line, "corner-shop", ends_with=1)

    def test_a_new_project_passes_its_tests_and_a_hundred_worlds(self) -> None:
        self.assertRegex(self.tested, r"test cases:\s+2 \|\s+2 passed")
        self.assertIn("100 seeds, 100 runs, 0 unexpected", self.tested)
        self.typed(f"clang-format --dry-run -Werror $(find {ROOT}/tools/cli/new/template -name '*pp')")

    def test_its_node_has_its_own_domain_on_every_wire_and_no_shop(self) -> None:
        program = self.folder / "corner-shop/served"
        self.typed("ninja -C build corner-shop && cp build/corner-shop served", "corner-shop")
        self.assertRegex(self.typed(f"{program} --version"), r"^corner-shop 0\.1\.0 on BitVelocity \d+\.\d+\.\d+ ")
        libraries = self.typed(f"ldd {program}")
        self.assertLess(libraries.index("libjemalloc"), libraries.index("libc.so"), "it allocates as bv does")
        node = Node(self.folder / "node", {"BV_NODE_SAMPLE_DATA": "false"}, program=program, config=program.parent / "node.toml")
        self.addCleanup(node.close)
        node.start()
        paths = node.request("GET", "/openapi.json").json["paths"]
        self.assertIn("/api/cards/{id}/gifts", paths)
        self.assertEqual([path for path in paths if "cart" in path or "wallet" in path], [])
        self.assertEqual(node.request("POST", "/api/cards/ada/points", {"points": 50}).json["events"], ["corner_shop.card.earned.v1"])
        for points, end in ((20, "completed"), (31, "compensated")):
            gift = node.request("POST", "/api/cards/ada/gifts", {"to": "bob", "points": points}).json["giftId"]
            eventually(end, lambda: node.request("GET", f"/api/sagas/gift-ada.{gift}").json.get("status") == end)
        first = node.request("GET", "/api/cards?limit=1").json
        second = node.request("GET", f"/api/cards?limit=1&cursor={first['nextCursor']}").json
        self.assertEqual(first["items"] + second["items"], [{"id": "ada", "points": 30}, {"id": "bob", "points": 20}])
        self.assertIn("corner_shop.card.settled.v1", node.request("GET", "/api/events").body.decode())
        over_rpc = f"--connect {node.folder}/data/rpc.sock --json"
        self.typed(f"""{program} ask card/eve earn '{{"points": 7}}' --tenant other {over_rpc}""")
        self.assertIn('"points":7', self.typed(f"{program} get card/eve --tenant other {over_rpc}"))
        self.assertEqual([row["id"] for row in node.request("GET", "/api/cards").json["items"]], ["ada", "bob"], "rows are a tenant's own")

    def test_its_sagas_and_those_in_lua_call_each_other(self) -> None:
        here = ROOT / "tests/outside"
        with self.changed("main.cpp", "int main(", f'#include "{here}/rewards.inc"\nint main('), \
                self.changed("main.cpp", "{bv::domain(", "{rewards(), bv::domain("):
            self.typed("ninja -C build corner-shop && cp build/corner-shop mixed", "corner-shop")
        program = self.folder / "corner-shop/mixed"
        settings = {"BV_LUA_FILES": here / "till.lua", "BV_NODE_SAMPLE_DATA": "false"}
        node = Node(self.folder / "mixed", settings, program=program, config=program.parent / "node.toml")
        self.addCleanup(node.close)
        node.start()
        self.typed(f"""{program} ask till/t1 ringUp '{{"card": "ada", "points": 7}}' --connect {node.folder}/data/rpc.sock""")
        eventually("the end", lambda: node.request("GET", "/api/sagas/reward-t1").json.get("status") not in (404, "running"))
        run = node.request("GET", "/api/sagas/reward-t1").json
        self.assertEqual(run["status"], "completed", run)
        event, state, response, bonus = json.loads(run["output"])
        self.assertEqual((event, state, response["card"], bonus), ("rungUp", {"points": 7}, "ada", {"points": 7}))
        self.assertEqual(node.request("GET", "/api/cards/ada").json["points"], 7)

    def test_its_repl_knows_its_types_in_a_node_and_in_a_simulated_world(self) -> None:
        (self.folder / "try.lua").write_text('card("zoe"):earn{points = 5} print(card("zoe"):earn{points = 6}.version)')
        for place in ("--embedded", "--sim sim/gifts.toml"):
            said = self.typed(f"ninja -C build corner-shop >/dev/null && build/corner-shop repl {place} ../try.lua", "corner-shop")
            self.assertEqual(said.split(), ["2"], place)

    def test_the_explorer_finds_a_planted_bug_without_a_scenario(self) -> None:
        explore = ("ninja -C build corner-shop >/dev/null && build/corner-shop sim explore --seed 1 --jobs 1 "
                   "--no-state --out ../found --stop-at-first --json")
        correct = json.loads(self.typed(f"{explore} --runs 100 2>/dev/null", "corner-shop"))
        self.assertEqual((correct["domains"], correct["invalid_plans"], correct["warnings"]), (["corner_shop"], 0, []))
        with self.changed("rules/card.cpp", "cmd.points > current.points", "cmd.points > current.points + 1"):
            finding = json.loads(self.refused(f"{explore} --cpu-seconds 60 2>/dev/null"))["findings"][0]
        self.assertEqual(finding["invariant"], "never_overdrawn")
        self.assertLess(finding["cpu_seconds"], 60)
        self.assertLess(finding["size_shrunk"], finding["size"])

    def test_a_forgotten_field_of_an_event_is_named(self) -> None:
        with self.changed("rules/card.cpp", "held{cmd.gift_id, cmd.points}", "held{cmd.gift_id}"):
            self.assertRegex(self.refused("ninja -C build"), r"rules/card.cpp:\d+:\d+: error: missing initializer for member .corner_shop::card::held::points")

    def test_a_missing_or_misspelled_handler_is_named(self) -> None:
        with self.changed("rules/card.cpp", "decide(const state&, const settle&", "decid(const state&, const settle&"), \
                self.changed("rules/card.cpp", "void evolve(state&, const gift_asked&) {}", ""):
            said = self.refused("ninja -C build libparts.a.p/rules_card.cpp.o")
        self.assertEqual(said.count("error: "), 2, said)
        self.assertRegex(said, r"(?s)this command has no handler.*has_decide<[\w:]+, corner_shop::card::settle>")
        self.assertRegex(said, r"(?s)this event has no handler.*has_evolve<[\w:]+, corner_shop::card::gift_asked>")

    def test_the_workflow_of_the_docs_passes_its_test(self) -> None:
        page = (ROOT / "docs/develop/cpp-sagas.md").read_text(encoding="utf-8")
        sources = [code for kind, _, code in BLOCK.findall(page) if kind == "file"]
        (self.folder / "workflow.cpp").write_text("".join(sources).replace("loyalty::", "corner_shop::"))
        self.typed("ninja -C build rules-test && g++ -std=c++20 -Wall -Wextra -Werror -Ibuild ../workflow.cpp -o ../workflow "
                   "build/rules-test.p/tests_main.cpp.o build/contracts/libcontracts.a "
                   "$(pkg-config --cflags --libs bitvelocity) -lboost_json "
                   "-Wl,-rpath,$(pkg-config --variable=libdir bitvelocity)", "corner-shop")
        self.assertRegex(self.typed("./workflow"), r"test cases:\s+2 \|\s+2 passed")

    def test_a_changed_contract_is_compiled_with_what_includes_it_and_the_platform_is_not(self) -> None:
        self.typed("ninja -C build", "corner-shop")
        with self.changed("contracts/card.capnp", "  holds @1", "  more @2 :Text;\n  holds @1"):
            built = self.typed("ninja -C build", "corner-shop")
        for part in ("rules_card", "views_holders", "card_test"):
            self.assertIn(part, built)
        self.assertNotRegex(built, r"Precompiling|main\.cpp")

    def test_a_timer_whose_function_is_misspelled_is_told(self) -> None:
        with self.changed("contracts/card.capnp", "settle @4 :Settle $Bv.internal;", "settle @4 :Settle $Bv.internal $Bv.timer;"), \
                self.changed("rules/card.cpp", "// starts the gift saga", "\nstd::optional<bv::wake_up_at<command>> wakeup(const state&) { return {}; }"):
            self.assertIn("has a $timer command, so the aggregate must define", self.refused("ninja -C build libparts.a.p/rules_card.cpp.o"))

    def test_a_file_that_no_build_file_names_is_told(self) -> None:
        for name, lists in (("rules/coupon.cpp", "meson.build"), ("contracts/coupon.capnp", "contracts/meson.build"), ("sim/rush.toml", "meson.build")):
            path = self.folder / "corner-shop" / name
            path.touch()
            said = self.refused("ninja -C build never-there")
            path.unlink()
            self.assertIn(f"{name}: error: no build file names it, so it does nothing: add it to {lists}\n", said)

    def test_two_things_of_one_name_are_told(self) -> None:
        with self.changed("main.cpp", ".aggregate(card_rules())", ".aggregate(card_rules()).aggregate(card_rules())"):
            said = self.refused("ninja -C build corner-shop >/dev/null && build/corner-shop sim run sim/gifts.toml")
        self.assertIn("two contracts have an aggregate 'card': contracts/card.capnp and contracts/card.capnp", said)

    def test_a_renamed_field_is_told_once_there_is_a_release(self) -> None:
        self.typed("ninja -C build corner-shop && cp -r contracts ../as-released", "corner-shop")
        compare = "build/corner-shop contracts compare ../as-released contracts"
        self.assertIn("compatible with the stored data", self.typed(compare, "corner-shop"))
        self.typed("cp -r contracts ../renamed && sed -i 's/struct Earned { points/struct Earned { amount/' ../renamed/card.capnp", "corner-shop")
        told = json.loads(self.refused("build/corner-shop contracts compare ../as-released ../renamed --json"))
        self.assertEqual(told, {"where": "card.Event.earned.points", "what": "is now called amount, and clients know it by its old name"})

    def test_no_project_is_made_over_another_or_under_a_name_that_can_not_be_built(self) -> None:
        self.assertIn("folder_not_empty", self.typed("bv new corner-shop", ends_with=1))
        for name in ("Shop", "7up", "'my shop'", "class", "time", "test", "contracts"):
            self.assertIn("bad_name", self.typed(f"bv new {name}", ends_with=2))
        self.assertEqual(self.typed("ls -d Shop 7up class time 2>/dev/null || true"), "")
        self.typed("git init -q here && cd here && bv new . && bv new ../there/")
        ids = {line for name in ("here", "there") for line in (self.folder / name / "contracts/card.capnp").read_text().splitlines() if line.startswith("@")}
        self.assertEqual(len(ids), 2)


if __name__ == "__main__":
    unittest.main(verbosity=2)
