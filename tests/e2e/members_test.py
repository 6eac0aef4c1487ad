"""A cluster that changes while people shop: a node joins, one is drained and removed, one loses its folder and is replaced."""
import json
import shutil
import subprocess
import unittest

from bv_node import FIXTURE, Node, binary, eventually, temporary_folder
from cluster import Cluster, Shoppers, at_rest
from ports import free_ports


class members_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.cluster = Cluster(folder.name, shards=4, settings=FIXTURE, between_seeds=", ")  # as people write lists
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.nodes = self.cluster.nodes

    def ask(self, at, *arguments, code=0):
        done = subprocess.run([binary(), "admin", "--data-dir", self.nodes[at].folder / "data", *arguments, "--json"],
                              capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stderr)
        return json.loads(done.stdout) if code == 0 else done.stderr

    def look(self, at):
        """The whole cluster as this node shows it; the exit code says whether all is well."""
        done = subprocess.run([binary(), "admin", "--data-dir", self.nodes[at].folder / "data", "nodes", "--json"],
                              capture_output=True, text=True, timeout=30)
        said = json.loads(done.stdout)
        self.assertEqual(done.returncode, 1 if said["problems"] else 0, done.stdout)
        return said

    def elsewhere(self, name, of):
        """A process with the config of a node, but for where its data is and where it listens."""
        made = Node(self.cluster.folder / name, {**self.nodes[of].settings, "BV_CLUSTER_LISTEN": f"127.0.0.1:{free_ports(1)[0]}"})
        self.addCleanup(made.close)
        return made

    def names(self, said):
        return {one["name"]: one for one in said["nodes"]}

    def waiting(self, at):
        return {one["name"] for one in self.look(at)["waiting"]}

    def test_nodes_join_leave_and_are_replaced_while_people_shop(self):
        self.assertIn("not_waiting", self.ask("a", "join", "d", code=1))
        shoppers = Shoppers(self.cluster).start()
        d = self.cluster.newcomer("d")
        d.spawn()
        eventually("d waits to be let in", lambda: "d" in self.waiting("b"))
        joined = self.names(self.ask("b", "join", "d"))
        self.assertEqual(joined["d"]["votes"], 3)
        d.wait_until_ready()
        self.nodes["d"] = d

        drained = self.names(self.ask("c", "drain", "a"))
        self.assertEqual((drained["a"]["leads"], drained["a"]["votes"], drained["a"]["standing"]), (0, 0, "draining"))
        self.ask("c", "remove", "a")
        a = self.nodes.pop("a")
        self.assertIn(a.stop(), (0, 3))  # it ends by itself, too
        self.assertIn("too_few_nodes", self.ask("b", "remove", "c", code=1))

        self.nodes["c"].kill()
        shutil.rmtree(self.nodes["c"].folder / "data")
        self.nodes["c"].spawn()
        eventually("c, with an empty folder, waits to be let in", lambda: "c" in self.waiting("b"))
        replaced = self.names(self.ask("b", "replace", "c"))
        self.assertEqual(set(replaced), {"b", "c", "d"})
        self.assertEqual({one["votes"] for one in replaced.values()}, {4})
        self.nodes["c"].wait_until_ready()

        before = shoppers.answered()
        eventually("people go on shopping", lambda: shoppers.answered() > before + 20)
        shoppers.stop()
        at_rest(self.cluster)
        for node in self.nodes.values():
            shoppers.check(node)
        print(f"{self.id()}: {shoppers.answered()} answers, on the way {shoppers.refusals()}", flush=True)

    def test_a_node_that_gets_another_address_serves_again(self):
        """One after the other, until nobody is where the config of the others says."""
        for name, node in self.nodes.items():
            self.assertEqual(node.stop(), 0)
            moved_to = f"127.0.0.1:{free_ports(1)[0]}"
            node.settings["BV_CLUSTER_LISTEN"] = moved_to
            node.spawn()
            node.wait_until_ready()
            for seen_by in self.nodes:
                eventually(f"{seen_by} knows where {name} is", lambda: self.names(self.look(seen_by))[name]["address"] == moved_to)

    def test_each_node_tells_how_the_whole_cluster_is(self):
        for at in self.nodes:
            said = eventually(f"all is well, as {at} says", lambda: not (seen := self.look(at))["problems"] and seen)
            self.assertEqual({one["health"] for one in said["nodes"]}, {"ok"})
            for shard in said["shards"]:
                self.assertEqual({one["name"] for one in shard["followers"]}, {"a", "b", "c"}, f"shard {shard['shard']} at {at}")
        self.nodes["b"].kill()
        eventually("b is missed, and others lead", lambda: self.look("a")["problems"] == ["node b can't be reached"])
        self.nodes["c"].kill()
        problems = eventually("nobody leads", lambda: (seen := self.look("a"))["led"] == 0 and seen["problems"])
        self.assertEqual(problems[0], "0 of 4 shards have a leader")
        self.assertIn("node c can't be reached", problems)

    def test_a_copied_data_folder_ends_and_the_node_it_was_copied_from_stays(self):
        b = self.nodes["b"]
        self.assertEqual(b.stop(), 0)
        copy = self.elsewhere("copy", of="b")
        shutil.copytree(b.folder / "data", copy.folder / "data")
        b.spawn()
        b.wait_until_ready()
        for _ in range(2):  # a supervisor starts it again
            copy.spawn()
            self.assertEqual(copy.process.wait(60), 1, copy.log[-3000:])
            copy.expect_logged("data_folder_copied")
            copy.process = None
        self.assertEqual(b.request("GET", "/readyz").status, 200)
        eventually("b is as it was", lambda: not self.look("a")["problems"])
        self.assertEqual(self.names(self.look("c"))["b"]["address"], b.settings["BV_CLUSTER_LISTEN"])

    def test_a_node_that_is_alive_is_replaced_only_by_who_says_so(self):
        other = self.elsewhere("other", of="b")
        other.spawn()
        eventually("another b waits to be let in", lambda: "b" in self.waiting("a"))
        eventually("it is told that b is alive", lambda: "cluster node b is alive at" in other.log)
        self.assertIn("node_alive", self.ask("a", "replace", "b", code=1))
        self.assertEqual(self.nodes["b"].request("GET", "/readyz").status, 200)
        replaced = self.names(self.ask("a", "replace", "b", "--alive"))
        self.assertEqual(replaced["b"]["address"], other.settings["BV_CLUSTER_LISTEN"])
        self.assertEqual(self.nodes.pop("b").process.wait(60), 3)
        other.wait_until_ready()


if __name__ == "__main__":
    unittest.main(verbosity=2)
