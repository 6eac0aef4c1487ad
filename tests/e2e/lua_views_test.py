"""Key ranges, numeric keys, filters and scans of read models in Lua."""
import random
import subprocess
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from bv_node import REQUEST_TIMEOUT_S, Node, binary, build_kind, hosting, temporary_folder

# With TSan, an endless query needs about 20 s of CPU time to reach its limit.
IS_SLOW = build_kind() == "instrumented"
TIMEOUT_S = 120 if IS_SLOW else REQUEST_TIMEOUT_S
DEADLINES = dict.fromkeys(("BV_RUNTIME_DEFAULT_DEADLINE_MS", "BV_HTTP_ANSWER_TIMEOUT_MS"), TIMEOUT_S * 1000) if IS_SLOW else {}
DOMAIN = """
aggregate("shelf", {
  state = {},
  commands = {fill = {first = {"integer", min = 0, max = 60000}, count = {"integer", min = 0, max = 2500},
                      padding = {"integer", min = 0, max = 50000}},
              rate = {ratings = {list = "number"}}, trim = {keep = {"integer", min = 0, max = 10}}},
  events = {filled = {first = "integer", count = "integer", padding = "integer"},
            rated = {ratings = {list = "number"}}, trimmed = {keep = "integer"}},
  decide = function(_, command)
    command[1] = ({fill = "filled", rate = "rated", trim = "trimmed"})[command[1]]
    return command
  end,
  evolve = function() end,
})

local function bound(text) return text ~= "" and tonumber(text) or nil end
local function options(query)
  local every = bound(query.every)
  return {from = bound(query.from), to = bound(query.to), after = bound(query.after), before = bound(query.before),
          descending = query.descending, where = every and function(row)
            for _ = 1, bound(query.work) or 0 do end
            return row.n % every == every - 1
          end}
end
local parameters = {shelf = "text", from = "text", to = "text", after = "text", before = "text", descending = "boolean",
                    every = "text", work = "text"}

view("items", {
  row = {n = "number", padding = "text"},
  on = {
    ["shelf.filled"] = function(event, rows, meta)
      for n = event.first, event.first + event.count - 1 do rows:put({meta.id, n, "id"}, {n = n, padding = ("x"):rep(event.padding)}) end
    end,
    ["shelf.rated"] = function(event, rows, meta)
      for _, n in ipairs(event.ratings) do rows:put({meta.id, n, "id"}, {n = n}) end
    end,
    ["shelf.trimmed"] = function(event, rows, meta)
      rows:put({meta.id, 0.5, "id"}, {n = 0.5})
      local kept = rows:list(meta.id, {limit = event.keep})
      for _, row in ipairs(rows:list(meta.id, {after = kept[#kept].n})) do rows:remove({meta.id, row.n, "id"}) end
    end,
  },
  queries = {
    page = {parameters = parameters, ask = function(query, rows) return rows:page(query.shelf, options(query)) end},
    exact = {parameters = parameters, ask = function(query, rows) return rows:page({query.shelf, bound(query.from)}) end},
    total = {parameters = parameters, answer = {count = "integer"},
             ask = function(query, rows) return {count = #rows:list(query.shelf, options(query))} end},
    endless = {parameters = parameters, ask = function(query, rows) while true do rows:page(query.shelf) end end},
  },
})
"""


class lua_views_test(unittest.TestCase):
    folder: Path
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        (cls.folder / "shelf.lua").write_text(DOMAIN)
        (cls.folder / "node.toml").write_text('[lua]\nfiles = ["shelf.lua"]\n')
        cls.node = Node(cls.folder, hosting() | DEADLINES, config=cls.folder / "node.toml")
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def send(self, shelf: str, command: str, **fields: Any) -> None:
        response = self.node.request("POST", f"/api/actors/shelf/{shelf}/{command}", fields)
        self.assertTrue(response.ok, response.body)

    def query(self, name: str, shelf: str, parameters: dict[str, Any], status: int = 200) -> Any:
        response = self.node.request("GET", f"/api/views/items/{name}?" + urlencode({"shelf": shelf, **parameters}), timeout_s=TIMEOUT_S)
        self.assertEqual(response.status, status, response.body[:500])
        return response.json

    def pages(self, shelf: str, parameters: dict[str, Any]) -> list[list[float]]:
        pages: list[list[float]] = []
        while True:
            page = self.query("page", shelf, parameters)
            pages.append([row["n"] for row in page["items"]])
            if not page.get("nextCursor"):
                return pages
            parameters = {**parameters, "cursor": page["nextCursor"]}

    def test_ranges_of_numbers_equal_those_of_a_sorted_list(self) -> None:
        draw = random.Random(78)
        numbers = sorted({-1e300, -2.0**63, -4.5, -4, -1e-20, 0, 1e-20, 4, 4.5, 4.75, 5, 2.0**63, 1e300,
                          *(draw.randint(-40, 40) / 4 for _ in range(30))})
        self.send("numbers", "rate", ratings=draw.sample(numbers, len(numbers)))
        self.send("numbers2", "rate", ratings=[1])
        self.assertEqual(self.pages("numbers", {}), [numbers])
        for _ in range(80):
            bounds = {name: draw.choice([*numbers, 4.6]) for name in ("from", "to", "after", "before") if draw.random() < 0.4}
            descending = draw.random() < 0.5
            expected = [n for n in numbers if bounds.get("from", n) <= n <= bounds.get("to", n)
                        and bounds.get("after", -1e301) < n < bounds.get("before", 1e301)]
            pages = self.pages("numbers", {**bounds, "descending": str(descending).lower(), "limit": 7})
            self.assertEqual(sum(pages, []), expected[::-1] if descending else expected, bounds)
        self.assertEqual([row["n"] for row in self.query("exact", "numbers", {"from": 4})["items"]], [4])

    def test_a_filter_fills_its_pages_among_2500_rows(self) -> None:
        self.send("many", "fill", first=0, count=2500)
        self.assertEqual(self.pages("many", {"every": 2400}), [[2399]])
        self.assertEqual(self.pages("many", {"every": 600, "limit": 2}), [[599, 1199], [1799, 2399]])
        self.assertEqual(self.query("total", "many", {})["count"], 2500)
        self.assertEqual(self.query("total", "many", {"from": 2490})["count"], 10)
        costly = self.pages("many", {"every": 100, "work": 10000})
        self.assertGreater(len(costly), 1)
        self.assertEqual(sum(costly, []), list(range(99, 2500, 100)))

    def test_large_rows_shorten_a_page(self) -> None:
        for first in range(0, 300, 50):
            self.send("large", "fill", first=first, count=50, padding=50000)
        pages = self.pages("large", {"limit": 200})
        self.assertEqual(sum(pages, []), list(range(300)))
        self.assertEqual(self.pages("large", {"every": 300}), [[299]])

    def test_a_scan_is_bounded(self) -> None:
        for first in range(0, 52500, 2500):
            self.send("huge", "fill", first=first, count=2500)
        self.node.wait_for_field("/api/views/items/total?shelf=huge&from=52499", "count", 1)
        self.assertEqual(self.pages("huge", {"every": 26000}), [[25999], [51999]])
        self.assertEqual(self.query("total", "huge", {"before": 50000})["count"], 50000)
        self.assertEqual(self.query("total", "huge", {}, 500)["code"], "script_limit")
        self.node.expect_logged("give rows:list a key range")
        self.assertEqual(self.query("endless", "huge", {}, 500)["code"], "script_limit")

    def test_a_handler_lists_stored_rows_and_its_own_changes(self) -> None:
        self.send("trimmed", "fill", first=0, count=2500)
        self.send("trimmed2", "fill", first=0, count=5)
        self.send("trimmed", "trim", keep=3)
        self.assertEqual(self.pages("trimmed", {}), [[0, 0.5, 1]])
        self.assertEqual(self.pages("trimmed2", {}), [[0, 1, 2, 3, 4]])

    def test_the_simulator_gets_the_same_rows_from_a_rebuild(self) -> None:
        (self.folder / "small.lua").write_text(DOMAIN.replace("max = 2500", "max = 9").replace("max = 50000", "max = 9")
                                               .replace('keep = {"integer", min = 0', 'keep = {"integer", min = 1'))
        (self.folder / "crowd.toml").write_text('name = "crowd"\nseeds = "1..1"\n[[crowd]]\ntype = "shelf"\n[[fault]]\ndo = "any"\n')
        done = subprocess.run([binary(), "sim", "run", "crowd.toml", "--lua", "small.lua", "--jobs", "1"], cwd=self.folder,
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout[-3000:] + done.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
