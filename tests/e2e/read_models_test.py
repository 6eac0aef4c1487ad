"""A read model that depends on the order of events in different shards, and one event that it cannot apply."""
# covers: protocols/rest/read_model_endpoints.cpp
# covers: tools/cli/admin/read_models_command.cpp
# covers: tools/server/node/operations/read_models_operation.cpp
import json
import random
import shutil
import subprocess
import unittest
from pathlib import Path

from bv_node import Node, binary, earlier_binary, eventually, hosting, temporary_folder
from cluster import Cluster

BIKES = """
aggregate("dock", {
  state = {moves = "integer"},
  commands = {park = {bike = "text"}, take = {bike = "text"}},
  events = {docked = {bike = "text"}, taken = {bike = "text"}},
  decide = function(state, command) return {command[1] == "park" and "docked" or "taken", bike = command.bike} end,
  evolve = function(state) state.moves = state.moves + 1 end,
})
view("places", {
  row = {bike = "text", dock = "text"},
  on = {
    ["dock.docked"] = function(event, rows, about)
      rows:put({event.bike}, {bike = event.bike, dock = about.id})
      assert(event.bike ~= "poison", "secret cause")
    end,
    ["dock.taken"] = function(event, rows) rows:put({event.bike}, {bike = event.bike, dock = "none"}) end,
  },
  queries = {list_places = {route = "/api/places", ask = function(query, rows) return rows:page({}) end}},
})
"""
CONTROL = "/api/cluster/read-models"


def query(node, options=""):
    return node.request("GET", "/api/places?limit=100" + options, user="ada")


def places(node, options=""):
    return {row["bike"]: row["dock"] for row in query(node, options).json.get("items", [])}


def data_dir(node):
    return Path(node.environment()["BV_NODE_DATA_DIR"])


def read_models(node, *arguments):
    command = [binary(), "admin", "--data-dir", data_dir(node), "read-models", *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=60)


def rebuild(node):
    node.kill()
    shutil.rmtree(data_dir(node) / "derived")
    node.start()


class read_models_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))
        (self.folder / "bikes.lua").write_text(BIKES)

    def start(self, *nodes):
        for node in nodes:
            self.addCleanup(node.close)
            node.settings |= {"BV_LUA_FILES": self.folder / "bikes.lua", **hosting(),
                              "BV_AUTH_OPERATORS": "boss"}
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        return nodes

    def send(self, node, command, dock, bike):
        key = str(random.getrandbits(64))
        eventually("the command is accepted", lambda: node.request(
            "POST", f"/api/actors/dock/{dock}/{command}", {"bike": bike}, user="ada", key=key).ok)

    def move_bikes(self, nodes):
        draws, expected = random.Random(1), {}
        for bike in [f"b{number}" for number in range(20)] * 3:
            if bike in expected:
                self.send(draws.choice(nodes), "take", expected[bike], bike)
            expected[bike] = f"d{draws.randrange(50)}"
            self.send(draws.choice(nodes), "park", expected[bike], bike)
        return expected

    def test_rows_are_right_live_after_a_kill_and_after_a_rebuild(self):
        node, = self.start(Node(self.folder, {}))
        expected = self.move_bikes([node])
        self.assertEqual(places(node), expected)
        node.kill()
        node.start()
        self.assertEqual(places(node), expected)
        rebuild(node)
        self.assertEqual(places(node), expected)

    def test_three_nodes_agree_and_one_skip_resumes_all_of_them(self):
        nodes = self.start(*Cluster(self.folder, shards=4).nodes.values())
        expected = self.move_bikes(nodes)
        self.send(nodes[0], "park", "d1", "poison")
        self.send(nodes[0], "park", "d2", "late")
        for node in nodes:
            eventually("it has stopped", lambda: query(node).json.get("code") == "view_stopped")
            self.assertEqual(places(node, "&consistency=stale"), expected)

        listed = read_models(nodes[1])
        self.assertEqual(listed.returncode, 1, listed.stderr)
        self.assertIn("default/dock/d1", listed.stdout)
        self.assertRegex(listed.stdout, r"(?m)^places +stopped +causal +global +\d+$")
        self.assertRegex(listed.stdout, r"(?m)^saga_list +running +entity +per-shard +\d+$")
        suggested = listed.stdout.split("run: bv admin read-models ")[1].splitlines()[0].split()
        self.assertEqual(read_models(nodes[1], "retry", "places").returncode, 0)
        self.assertEqual(read_models(nodes[1], *suggested).returncode, 0)
        rebuild(nodes[2])
        for node in nodes:
            eventually("it has continued", lambda: places(node) == expected | {"late": "d2"})
            states = {item["state"] for item in json.loads(read_models(node, "--json").stdout)["items"]}
            self.assertEqual(states, {"running"})

    def test_rows_are_right_on_every_node_after_a_rolling_upgrade(self):
        nodes = self.start(*Cluster(self.folder, shards=4, program=earlier_binary()).nodes.values())
        for node in nodes:
            expected = self.move_bikes(nodes)
            self.assertEqual(places(nodes[0]).keys(), expected.keys())
            self.assertEqual(node.stop(), 0)
            node.program = binary()
            node.start()
        for node in nodes:
            eventually("the table is rebuilt", lambda: places(node) == expected)

    def test_only_an_operator_skips_and_only_the_failed_event(self):
        node, = self.start(Node(self.folder, {}))
        subprocess.run([binary(), "ask", "--connect", data_dir(node) / "rpc.sock", "--tenant", "other",
                        "dock/d1", "park", '{"bike": "poison"}'], check=True, timeout=60)
        self.send(node, "park", "d2", "late")
        stopped = query(node)
        self.assertEqual((stopped.status, stopped.json["code"]), (503, "view_stopped"))
        self.assertNotIn("secret cause", str(stopped.json))
        status, = [item for item in node.request("GET", CONTROL, user="boss").json["items"] if "event" in item]
        self.assertIn("secret cause", status["error"])
        eventually("the log names the event", lambda: "event 1 of other/dock/d1" in node.log)
        skip = "skip/{shard}/{offset}".format(**status["event"])
        for path, user, expected in [(f"places/{skip}", "ada", 403), (f"nothing/{skip}", "boss", 404),
                                     ("places/skip/0/999", "boss", 409), ("places/skip/x/1", "boss", 400),
                                     ("places/retry", "boss", 202), (f"places/{skip}", "boss", 202)]:
            self.assertEqual(node.request("POST", f"{CONTROL}/{path}", {}, user=user).status, expected, path)
        self.assertEqual(places(node), {"late": "d2"})
        self.assertTrue(node.request("GET", "/api/events", user="boss").ok)


if __name__ == "__main__":
    unittest.main(verbosity=2)
