"""Numbers, booleans, enums and instants that can be absent: in Lua, on each protocol, and over stored data."""
# covers: tools/server/lua/defined/core/field_options.cpp
import json
import subprocess
import threading
import unittest
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, hosting, temporary_folder

MENU = """
local function fields()
  return {price = {"integer", min = 1, nullable = true}, rating = {"number", nullable = true},
          size = {"small | large", nullable = true}, sold_at = {"instant", nullable = true},
          stock = {"integer", nullable = true}, vegan = {"boolean", nullable = true}}
end
local function merge(into, from)
  for name in pairs(fields()) do
    if from[name] ~= nil then into[name] = from[name] end
  end
  return into
end

aggregate("dish", {
  state = fields(), commands = {edit = fields(), forget_price = {}}, events = {edited = fields(), price_forgotten = {}},
  decide = function(state, command) return command[1] == "edit" and merge({"edited"}, command) or {"price_forgotten"} end,
  evolve = function(state, event)
    if event[1] == "edited" then merge(state, event) else state.price = nil end
  end,
})
view("edits", {
  row = fields(),
  on = {["dish.edited"] = function(event, rows, meta) rows:put({meta.id, meta.version}, merge({}, event)) end},
  queries = {list_edits = {
    parameters = {dish = "text", vegan = {"boolean", nullable = true}},
    ask = function(query, rows)
      return rows:page({query.dish}, {where = function(row) return query.vegan == nil or row.vegan == query.vegan end})
    end}},
})
saga("copy", {
  input = fields(),
  steps = {{name = "edit", call = function(input) return to("dish", "copy", merge({"edit"}, input)) end}},
})
"""
# What the released versions accept.
TALLY = """
local count = {"integer", min = 1, optional = true}
aggregate("tally", {
  state = {count = count, on = "boolean"},
  commands = {set = {count = count, on = {"boolean", optional = true}}},
  events = {was_set = {count = count, on = "boolean"}},
  decide = function(state, command) return {"was_set", count = command.count + 0, on = command.on == false} end,
  evolve = function(state, event) state.count, state.on = event.count, event.on end,
})
"""
REVIEW = """
aggregate("review", {
  state = {}, commands = {rate = {}, withdraw = {}},
  events = {rated = {stars = {"integer", nullable = true, retracted_by = {event = "withdrawn"}}}, withdrawn = {}},
  decide = function(state, command) return command[1] == "rate" and {"rated", stars = 4} or {"withdrawn"} end,
  evolve = function() end,
})
"""
ZEROS = {"rating": 0, "size": "small", "soldAt": "1970-01-01T00:00:00.000Z", "stock": 0, "vegan": False}
FIELDS = ["price", *ZEROS]


def fields_of(state: dict[str, Any]) -> dict[str, Any]:
    return {name: state[name] for name in FIELDS if name in state}


def start_node(folder: Path, source: str) -> Node:
    (folder / "menu.lua").write_text(source)
    (folder / "node.toml").write_text('[node]\napps = []\ndata_dir = "data"\n[lua]\nfiles = ["menu.lua"]\n')
    return Node(folder, {**hosting(), "BV_AUTH_OPERATORS": "boss"}, config=folder / "node.toml").start()


def run_bv(node: Node, *arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([binary(), *arguments], cwd=node.folder, capture_output=True, text=True, timeout=60)


class dish_handler(BaseHTTPRequestHandler):
    """The dish as a remote aggregate."""

    def do_POST(self) -> None:
        results = []
        for call in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["calls"]:
            result = {"id": call["id"], "state": call["state"]}
            if call["op"] == "decide":
                result["events"] = [{"edited": call["command"]["edit"]}]
            for event in result.get("events") or call["events"]:
                result["state"] |= event["edited"]
            results.append(result)
        body = json.dumps({"answers": results}).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def log_message(self, *_: Any) -> None:
        pass


class protocols(unittest.TestCase):
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = start_node(Path(cls.enterClassContext(temporary_folder())), MENU + TALLY + REVIEW)
        cls.addClassCleanup(cls.node.close)

    def post(self, path: str, body: object) -> Answer:
        return self.node.request("POST", "/api/" + path, body, user="boss")

    def get(self, path: str) -> Any:
        return self.node.request("GET", "/api/" + path, user="boss").json

    def edit(self, dish: str, **fields: object) -> None:
        response = self.post(f"actors/dish/{dish}/edit", fields)
        self.assertTrue(response.ok, response.body)

    def dish(self, name: str) -> dict[str, Any]:
        return fields_of(self.get(f"actors/dish/{name}"))

    def grpc(self, method: str, message: bytes) -> bytes:
        url = f"http://127.0.0.1:{self.node.port}/dev.dish.v1.DishService/{method}"
        curl = ["curl", "-sS", "--http2-prior-knowledge", "-H", "Content-Type: application/grpc", "-H", "X-User-Id: boss", "--data-binary", "@-", url]
        return subprocess.run(curl, input=len(message).to_bytes(5) + message, capture_output=True, check=True, timeout=30).stdout[5:]

    def test_an_omitted_field_is_nil_and_a_zero_is_a_value(self) -> None:
        self.edit("soup", price=900)
        self.assertEqual(self.dish("soup"), {"price": 900})
        self.edit("soup", price=None, **ZEROS)
        self.assertEqual(self.dish("soup"), {"price": 900, **ZEROS})
        self.assertTrue(self.post("actors/dish/soup/forgetPrice", {}).ok)
        self.assertEqual(self.dish("soup"), ZEROS)

    def test_limits_apply_to_a_present_value(self) -> None:
        self.assertEqual(self.post("actors/dish/pie/edit", {"price": 0}).json["code"], "below_min")

    def test_rows_parameters_and_saga_inputs(self) -> None:
        self.edit("salad", price=5)
        self.edit("salad", vegan=False)
        self.assertEqual(self.get("views/edits/list_edits?dish=salad")["items"], [{"price": 5}, {"vegan": False}])
        self.assertEqual(self.get("views/edits/list_edits?dish=salad&vegan=false")["items"], [{"vegan": False}])
        started = self.post("bv/sagas/copy-1/start", {"definition": "copy", "input": json.dumps({"stock": 0})})
        self.assertTrue(started.ok, started.body)
        self.assertEqual(eventually("the saga has sent the command", lambda: self.dish("copy")), {"stock": 0})

    def test_a_retracted_value_is_absent_and_not_zero(self) -> None:
        for command, expected in [("rate", {"stars": 4}), ("withdraw", {})]:
            self.assertTrue(self.post(f"actors/review/r/{command}", {}).ok)
            self.assertEqual(self.get("actors/review/r/events")["items"][0]["payload"], expected)

    def test_graphql(self) -> None:
        edited = self.post("graphql", {"query": 'mutation { dishEdit(id: "tea", input: {stock: 0}) { version } }'}).json
        self.assertEqual(edited["data"]["dishEdit"]["version"], 1, edited)
        read = self.post("graphql", {"query": '{ dish(id: "tea") { ' + " ".join(FIELDS) + " } }"}).json
        self.assertEqual(read["data"]["dish"], dict.fromkeys(FIELDS) | {"stock": 0})

    def test_grpc(self) -> None:
        entity, stock_and_vegan = b"\xca\x3e\x04cake", b"\x28\x00\x30\x00"  # the fields 1001, 5 and 6
        self.grpc("Edit", stock_and_vegan + entity)
        self.assertEqual(self.dish("cake"), {"stock": 0, "vegan": False})
        self.assertEqual(self.grpc("GetState", b"\x0a\x04cake")[-6:], b"\x1a\x04" + stock_and_vegan)

    def test_rpc(self) -> None:
        script = 'local dish = actor("dish", "jam"); dish:edit{vegan = false}; print(dish.state.vegan, dish.state.stock)'
        (self.node.folder / "script.lua").write_text(script)
        done = run_bv(self.node, "repl", "--connect", str(self.node.folder / "data/rpc.sock"), "script.lua")
        self.assertEqual(done.stdout.split(), ["false", "nil"], done.stderr)

    def test_openapi_and_typescript_declare_no_default(self) -> None:
        document = self.node.request("GET", "/openapi.json").json
        parameters = document["paths"]["/api/views/edits/list_edits"]["get"]["parameters"]
        self.assertEqual([one["schema"] for one in parameters if one.get("name") == "vegan"], [{"type": "boolean"}])
        self.assertEqual(run_bv(self.node, "handler", "ts", "--config", "node.toml", "--out", "bv.ts").returncode, 0)
        self.assertIn("vegan?: boolean;", (self.node.folder / "bv.ts").read_text())
        self.assertNotIn("vegan: boolean", (self.node.folder / "bv.ts").read_text())

    def test_optional_keeps_its_meaning_and_can_be_omitted_despite_a_minimum(self) -> None:
        self.assertEqual(self.post("actors/tally/t/set", {"count": 0}).json["code"], "below_min")
        omitted = self.post("actors/tally/t/set", {})
        self.assertTrue(omitted.ok, omitted.body)
        self.assertEqual([self.get("actors/tally/t")[name] for name in ("count", "on")], [0, True])


class stored_data(unittest.TestCase):
    def setUp(self) -> None:
        self.node = start_node(Path(self.enterContext(temporary_folder())), MENU + TALLY)
        self.addCleanup(self.node.close)
        self.assertTrue(self.node.request("POST", "/api/actors/dish/d/edit", {"stock": 0}, user="ada").ok)
        self.assertTrue(self.node.request("POST", "/api/actors/tally/t/set", {"count": 3}, user="ada").ok)
        self.node.kill()

    def change(self, old: str, new: str) -> None:
        self.assertIn(old, MENU + TALLY)
        (self.node.folder / "menu.lua").write_text((MENU + TALLY).replace(old, new))

    def test_a_new_field_is_absent_in_stored_events(self) -> None:
        self.change("return {price", 'return {calories = {"integer", nullable = true, since = 2}, price')
        state = self.node.start().request("GET", "/api/actors/dish/d", user="ada").json
        self.assertEqual((fields_of(state), "calories" in state), ({"stock": 0}, False))
        self.assertTrue(self.node.request("POST", "/api/actors/dish/d/edit", {"calories": 0}, user="ada").ok)
        self.assertEqual(self.node.request("GET", "/api/actors/dish/d", user="ada").json["calories"], 0)

    def test_a_stored_scalar_cannot_gain_or_lose_nullable(self) -> None:
        for old, new, expected in [("min = 1, optional = true", "min = 1, nullable = true", r"`nullable` was added.*add a new one.*state\.count"),
                                   ('{"boolean", nullable = true}}\nend', '"boolean"}\nend', r"`nullable` was removed.*state\.vegan")]:
            self.change(old, new)
            self.node.spawn()
            self.assertEqual(self.node.process.wait(60), 1, self.node.log)
            self.node.process = None
            self.assertRegex(self.node.log, expected)

    def test_a_remote_contract_reads_the_same_data_and_cannot_drop_the_union(self) -> None:
        (self.node.folder / "meson.build").write_text("project('menu', 'cpp')\n")
        self.assertEqual(run_bv(self.node, "export", "dish", "--lua", "menu.lua").returncode, 0)
        (self.node.folder / "menu.lua").write_text(TALLY)
        handler = self.enterContext(ThreadingHTTPServer(("127.0.0.1", 0), dish_handler))
        threading.Thread(target=handler.serve_forever).start()
        self.addCleanup(handler.shutdown)
        with open(self.node.folder / "node.toml", "a") as config:
            config.write(f'[remote]\naggregates = ["contracts/dish.capnp http://127.0.0.1:{handler.server_port}"]\n')
        edited = self.node.start().request("POST", "/api/actors/dish/d/edit", {"vegan": False}, user="ada")
        self.assertTrue(edited.ok, edited.body)
        self.assertEqual(fields_of(self.node.request("GET", "/api/actors/dish/d", user="ada").json), {"stock": 0, "vegan": False})
        self.assertEqual(self.node.stop(), 0)
        contract = self.node.folder / "contracts/dish.capnp"
        contract.write_text(contract.read_text().replace("vegan :union { absent @10 :Void; value @11 :Bool $Bv.optional; }", "vegan @10 :Bool;"))
        self.node.spawn()
        self.assertEqual(self.node.process.wait(60), 1, self.node.log)
        self.node.process = None
        self.node.expect_logged("vegan is no longer optional")


if __name__ == "__main__":
    unittest.main()
