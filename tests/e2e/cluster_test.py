"""Three nodes as one system: killed, and cut down to a minority."""
import random
import subprocess
import time
import unittest
from contextlib import closing
from pathlib import Path

from bv_node import FIXTURE, IS_SHORT, binary, eventually, hosting, pause, temporary_folder
from carts import add_item, get_cart
from cluster import NAMES, Cluster, Shoppers, at_rest

ROUNDS = 2 if IS_SHORT else 6


class ClusterCase(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.cluster = Cluster(folder.name, settings=FIXTURE)
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.nodes = self.cluster.nodes

    def finish(self, shoppers):
        shoppers.stop()
        at_rest(self.cluster)
        for node in self.nodes.values():
            shoppers.check(node)
        print(f"{self.id()}: {shoppers.answered()} answers, on the way {shoppers.refusals()}", flush=True)


class cluster_test(ClusterCase):
    def test_any_node_takes_any_command_and_all_know_the_same(self):
        for number, node in enumerate(self.nodes.values()):
            put = add_item(node, "ada", f"k{number}")
            self.assertTrue(put.ok, put.body)
        for node in self.nodes.values():
            self.assertEqual(get_cart(node, "ada").json["lines"][0]["quantity"], 3)
        again = add_item(self.nodes["c"], "ada", "k0")
        self.assertEqual(again.json["version"], 1)
        eventually("each node leads some shards", lambda: set(self.cluster.leaders("b")) == set(NAMES))

    def test_responses_name_the_leader_of_the_entity(self):
        users = [f"user-{number}" for number in range(40)]

        def hints_agree():
            hints = [{response.headers.get("bv-leader") for node in self.nodes.values()
                      for response in (add_item(node, user, "k"), get_cart(node, user))} for user in users]
            return all(len(names) == 1 for names in hints) and set().union(*hints) == set(NAMES)
        eventually("all nodes name the same leader for each entity, and each node leads some", hints_agree)

    def test_nodes_that_are_killed_lose_nothing(self):
        chance = random.Random(5)
        shoppers = Shoppers(self.cluster).start()
        for _ in range(ROUNDS):
            name = chance.choice(NAMES)
            before = shoppers.answered()
            self.nodes[name].kill()
            eventually("the others go on", lambda: shoppers.answered() > before + 20)
            self.cluster.revive(name)
            pause(chance.uniform(0.1, 1.0))
        self.finish(shoppers)

    def test_a_minority_says_503_quickly_and_serves_again_when_it_is_none(self):
        put = lambda key: add_item(self.nodes["c"], "ada", key)
        self.assertTrue(put("k1").ok)
        stale = lambda node: get_cart(self.nodes[node], "ada", "?consistency=stale")
        # What a majority has is committed; this one may hear of it a moment later.
        eventually("the last one knows of it", lambda: stale("c").headers.get("etag") == '"1"')
        self.nodes["a"].kill()
        self.nodes["b"].kill()
        eventually("the last one knows that it is alone", lambda: set(self.cluster.leaders("c")) == {""})
        # An operator's wish waits until somebody can grant it.
        operator = subprocess.Popen([binary(), "admin", "--data-dir", self.nodes["c"].folder / "data", "rebalance", "--json"],
                                    stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        self.addCleanup(operator.kill)
        began = time.monotonic()
        refused = put("k2")
        self.assertEqual(refused.status, 503, refused.body)
        self.assertEqual(refused.json["code"], "no_leader")
        self.assertIn("retry-after", refused.headers)
        self.assertLess(time.monotonic() - began, 3)
        self.assertEqual(get_cart(self.nodes["c"], "ada").status, 503)
        began = time.monotonic()
        old = stale("c")
        self.assertLess(time.monotonic() - began, 1)
        self.assertEqual((old.status, old.headers["etag"]), (200, '"1"'), old.body)
        self.assertEqual(old.json["lines"][0]["quantity"], 1)
        self.assertEqual(old.headers["bv-consistency"], "stale;leader=?0;behind=0")
        self.assertEqual(get_cart(self.nodes["c"], "ada", "?consistency=none").status, 400)
        self.cluster.revive("a")
        eventually("two of three serve", lambda: put("k2").ok)
        for name in ("a", "c"):
            eventually(f"{name} has what was put in meanwhile",
                       lambda: [line["quantity"] for line in stale(name).json["lines"]] == [2])
        self.assertEqual(get_cart(self.nodes["a"], "ada").json["lines"][0]["quantity"], 2)
        self.cluster.revive("b")
        _, complaint = operator.communicate(timeout=60)
        self.assertEqual(operator.returncode, 0, complaint)


class anonymous_hint_test(unittest.TestCase):
    POLL = """aggregate("poll", {state = {n = "integer"}, commands = {vote = {}}, events = {voted = {}},
      access = {grants = {anybody = {"poll:read", "poll:write"}}},
      decide = function() return {"voted"} end, evolve = function(state) state.n = state.n + 1 end})"""

    def test_an_anonymous_caller_gets_no_leader_hint(self):
        folder = Path(self.enterContext(temporary_folder()))
        (folder / "poll.lua").write_text(self.POLL)
        subprocess.run([binary(), "access", "init", folder / "keys"], check=True, capture_output=True, timeout=60)
        settings = {**hosting(), "BV_LUA_FILES": folder / "poll.lua", "BV_AUTH_MODE": "jwt", "BV_ACCESS_URL": "http://127.0.0.1",
                    "BV_ACCESS_KEY_FILE": folder / "keys"}
        node = self.enterContext(closing(Cluster(folder, names=["a"], settings=settings))).start().nodes["a"]
        eventually("the new cluster accepts commands", lambda: node.request("POST", "/api/actors/poll/p/vote", {}).ok)
        for response in (node.request("POST", "/api/actors/poll/p/vote", {}), node.request("GET", "/api/actors/poll/p")):
            self.assertEqual((response.status, response.headers.get("bv-leader")), (200, None), response.body)


if __name__ == "__main__":
    unittest.main(verbosity=2)
