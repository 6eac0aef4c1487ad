"""The number of replicas changes with `bv admin replicas`, and a config that says something else is reported."""
import json
import shutil
import subprocess
import unittest

from bv_node import FIXTURE, eventually, long_only, temporary_folder
from carts import add_item, get_cart
from cluster import Cluster, Shoppers, at_rest
from regions import Regions, metrics_of, readiness_of, run_bv

DIFFERS = 'bv_warning{code="replicas_differ"}'


def report_of(node):
    return json.loads(run_bv(node, "admin", "nodes", "--json").stdout)


def check_config(node):
    return subprocess.run([*node.command(), "--check"], env=node.environment(), cwd=node.folder, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, timeout=60, check=True).stdout


def wait_for_voters(node, count):
    """Checks the Raft groups, as their leaders report them."""
    def has_voters():
        report = report_of(node)
        voters = {sum(member["votes"] for member in shard["followers"]) for shard in report["shards"]}
        return voters == {count} and not report["problems"] and all(member["feature_level"] > 1 for member in report["nodes"])
    eventually(f"every shard has {count} voters", has_voters, interval_s=0.5)


class replicas_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def make_cluster(self, **options):
        cluster = Cluster(self.folder, settings=FIXTURE, **options)
        self.addCleanup(cluster.close)
        return cluster

    def admin(self, node, *arguments, code=0):
        done = run_bv(node, "admin", *arguments)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def admit(self, cluster, operation, name):
        cluster.nodes[name].spawn()
        eventually(f"{name} waits", lambda: report_of(cluster.nodes["a"])["waiting"], interval_s=0.2)
        self.admin(cluster.nodes["a"], operation, name)
        cluster.nodes[name].wait_until_ready()

    def test_one_replica_on_three_seeds_is_reported_and_can_be_raised(self):
        cluster = self.make_cluster(shards=2, replicas=1)
        a = cluster.nodes["a"]
        self.assertIn("set replicas = 3 on all nodes", check_config(a))
        cluster.start()
        eventually("the log warns", lambda: "run `bv admin replicas 3`" in a.log)
        wait_for_voters(a, 1)
        self.assertIn("each shard has one voter", self.admin(a, "nodes"))
        self.assertIn("too_few_nodes", self.admin(a, "replicas", 5, code=1))
        self.admin(a, "replicas", 0, code=2)
        self.assertIn("set replicas = 3 and restart", self.admin(a, "replicas", 3))
        self.assertIn("--fewer-replicas", self.admin(a, "replicas", 1, code=1))
        eventually("the log names the outdated key", lambda: "replicas = 1 has no effect" in a.log)
        self.assertIn("the cluster has 3", check_config(a))
        cluster.nodes["b"].kill()
        for number in range(8):
            eventually("a write succeeds", lambda: add_item(a, f"user-{number}", "key").ok)
        self.assertIn("node_unhealthy", self.admin(a, "replicas", 1, "--fewer-replicas", code=1))

    @long_only
    def test_a_changed_config_names_the_command_after_which_two_nodes_can_fail(self):
        cluster = self.make_cluster(shards=16).start()
        nodes, a = cluster.nodes, cluster.nodes["a"]
        for name in "de":
            nodes[name] = cluster.newcomer(name)
            self.admit(cluster, "join", name)
        seeds = ",".join(node.settings["BV_CLUSTER_LISTEN"] for node in nodes.values())
        advice = "`bv admin replicas 5`"
        for name, node in nodes.items():
            node.settings |= {"BV_CLUSTER_SEEDS": seeds, "BV_CLUSTER_REPLICAS": 5}
            self.assertIn(advice, check_config(node))
            self.assertEqual(node.stop(), 0)
            cluster.revive(name)
            eventually("the log names the command", lambda: advice in node.log)
        self.assertIn(advice, self.admin(a, "rebalance"))
        wait_for_voters(a, 3)
        self.assertIn(advice, run_bv(a, "admin", "nodes").stdout)
        self.assertEqual(metrics_of(a)[DIFFERS], 1)

        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        self.assertNotIn("warning", self.admin(a, "replicas", 5))
        wait_for_voters(a, 5)
        self.assertEqual(metrics_of(a)[DIFFERS], 0)
        self.assertNotIn("replicas", check_config(a))
        for name in "be":
            nodes[name].kill()
        eventually("the survivors lead all shards", lambda: set(cluster.leaders("a")) <= set("acd"))
        eventually("the survivors are ready", lambda: all(readiness_of(nodes[name]) == "ready" for name in "acd"))
        cluster.revive("e")
        shutil.rmtree(nodes["b"].folder / "data")
        self.admit(cluster, "replace", "b")
        wait_for_voters(a, 5)
        for count in (3, 1):
            self.admin(a, "replicas", count, "--fewer-replicas")
            wait_for_voters(a, count)
        shoppers.stop()
        at_rest(cluster)
        for node in nodes.values():
            shoppers.check(node)

    @long_only
    def test_a_node_joins_and_a_backup_is_restored_after_a_change(self):
        cluster = self.make_cluster(shards=4, replicas=1).start()
        nodes, a = cluster.nodes, cluster.nodes["a"]
        wait_for_voters(a, 1)
        self.admin(a, "replicas", 3)
        self.assertTrue(add_item(a, "ada", "key").ok)
        cluster.replicas = 2  # neither the founding count nor the current one
        nodes["d"] = cluster.newcomer("d")
        self.admit(cluster, "join", "d")
        eventually("d reports its config", lambda: "replicas = 2 has no effect, because the cluster has 3" in nodes["d"].log)
        wait_for_voters(a, 3)
        self.admin(a, "backup", "--to", cluster.folder / "backup")
        cluster.close()
        del nodes["d"]
        for node in nodes.values():
            shutil.rmtree(node.folder / "data")
            node.settings["BV_CLUSTER_REPLICAS"] = 3
        self.admin(a, "restore", "--from", cluster.folder / "backup")
        cluster.start()
        wait_for_voters(a, 3)
        self.assertEqual(report_of(a)["warnings"], [])
        self.assertTrue(get_cart(nodes["c"], "ada").ok)

    @long_only
    def test_each_region_keeps_its_count_across_a_switch(self):
        regions = Regions(self.folder, size=3, shards=2, BV_CLUSTER_REPLICAS=1, **FIXTURE)
        self.addCleanup(regions.close)
        regions.start()
        counts = {regions.east: 3, regions.west: 2}
        for region, count in counts.items():
            wait_for_voters(region.first, 1)
            self.admin(region.first, "replicas", count)
        self.assertTrue(add_item(regions.east.first, "ada", "key").ok)
        regions.west.operate_when_possible("switch")
        regions.west.wait_for_role("primary")
        regions.east.wait_for_role("follower")
        for region, count in counts.items():
            wait_for_voters(region.first, count)
            self.assertIn(f"the cluster has {count}", check_config(region.first))
            self.assertTrue(get_cart(region.first, "ada").ok)


if __name__ == "__main__":
    unittest.main(verbosity=2)
