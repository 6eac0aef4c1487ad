"""Nodes of two versions as one cluster: each is drained, and started again as the next version, under load. BV_EARLIER_BINARY can name the program of
a release; without it, it is this one as it was some features ago."""
import json
import unittest

from bv_node import binary, earlier_binary, eventually, long_only, temporary_folder
from cluster import NAMES, Cluster, Shoppers, at_rest
from regions import metrics_of, run_bv

LEVEL_OF_EMAIL_IDS = 3
ALARMS = ("bv_shards_diverged", "bv_shards_disputed", "bv_shards_damaged", "bv_clock_skewed")


class upgrade_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.cluster = Cluster(folder.name, program=earlier_binary())
        self.addCleanup(self.cluster.close)
        self.cluster.start()
        self.nodes = self.cluster.nodes

    def restart(self, shoppers, name, program):
        before = shoppers.answered()
        self.assertEqual(self.nodes[name].stop(), 0)
        eventually("the others go on", lambda: shoppers.answered() > before + 20)
        self.nodes[name].program = program
        self.cluster.revive(name)

    def test_one_node_after_the_other_becomes_the_next_version_and_no_shopper_fails(self):
        spoken = set(self.cluster.feature_levels().values())
        self.assertEqual(len(spoken), 1)
        shoppers = Shoppers(self.cluster).start()
        for name in NAMES:
            self.assertEqual(set(self.cluster.feature_levels().values()), spoken, "one of them understands no more")
            self.restart(shoppers, name, binary())
            # The others could not read such an id in their logs.
            is_too_early = name != NAMES[-1] and max(spoken) < LEVEL_OF_EMAIL_IDS
            refused = self.nodes[name].request("POST", "/api/cart/items", {"sku": "MUG-1"}, "ada@example.org") if is_too_early else None
            self.assertTrue(not refused or refused.json["code"] == "cluster_upgrading", refused and refused.body)
        shoppers.stop()
        at_rest(self.cluster)
        for node in self.nodes.values():
            shoppers.check(node)
        print(f"{self.id()}: {shoppers.answered()} answers, on the way {shoppers.refusals()}", flush=True)
        self.assertNotIn("link_lost", shoppers.refusals())

    def admin(self, name, *arguments, code=0):
        done = run_bv(self.nodes[name], "admin", *arguments)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout + done.stderr

    def check_no_alarm(self):
        eventually("all nodes are healthy", lambda: run_bv(self.nodes["a"], "admin", "nodes").returncode == 0, interval_s=0.2)
        for node in self.nodes.values():
            self.assertEqual([line for line in node.log.splitlines() if '"level":"error"' in line], [])
            if node.program == binary():
                metrics = metrics_of(node)
                warnings = [name for name in metrics if name.startswith("bv_warning")]
                self.assertEqual([name for name in (*ALARMS, *warnings) if metrics[name]], [])

    @long_only
    def test_an_upgrade_with_a_rollback_raises_no_alarm_and_allows_a_change_of_replicas(self):
        old_level = max(self.cluster.feature_levels().values())
        shoppers = Shoppers(self.cluster, count=3).start()
        self.addCleanup(shoppers.stop)
        for name, program in (("a", binary()), ("a", earlier_binary()), ("a", binary()), ("b", binary()), ("c", binary())):
            self.assertIn("cluster_upgrading", self.admin("a", "replicas", 1, "--fewer-replicas", code=1))
            self.restart(shoppers, name, program)
            eventually(f"{name} leads again", lambda: name in self.cluster.leaders(name), interval_s=0.2)
            answered = shoppers.answered()
            eventually("the load continues", lambda: shoppers.answered() > answered + 200)
            self.check_no_alarm()
        eventually("the level rises", lambda: min(self.cluster.feature_levels().values()) > old_level)
        self.admin("a", "check")
        self.admin("a", "backup", "--to", self.cluster.folder / "backup")
        findings = json.loads(run_bv(self.nodes["a"], "admin", "doctor", "--json").stdout)["findings"]
        self.assertEqual([finding for finding in findings if not finding["code"].startswith("disk_")], [])  # the machine's disk may be full
        for count in (1, 3):
            report = json.loads(self.admin("b", "replicas", count, "--fewer-replicas", "--json"))
            self.assertEqual({len(shard["voters"]) for shard in report["shards"]}, {count})
        shoppers.stop()
        at_rest(self.cluster)
        self.admin("c", "check")
        self.check_no_alarm()
        for node in self.nodes.values():
            shoppers.check(node)
        print(f"{self.id()}: {shoppers.answered()} commands, retried after {shoppers.refusals()}", flush=True)

    def test_a_join_during_an_upgrade_allows_a_rollback_in_place(self):
        a = self.nodes["a"]
        eventually("the founding is recorded", lambda: all(node["feature_level"] > 0 for node in self.cluster.report()["nodes"]), interval_s=0.2)
        self.assertEqual(a.stop(), 0)
        a.program = binary()
        self.cluster.revive("a")
        newcomer = self.nodes["d"] = self.cluster.newcomer("d")
        newcomer.spawn()
        eventually("it has asked to join", lambda: "waiting to be admitted" in newcomer.log)
        eventually("it is admitted", lambda: run_bv(a, "admin", "join", "d").returncode == 0, interval_s=0.2)
        newcomer.wait_until_ready()
        self.assertEqual(a.stop(), 0)
        a.program = earlier_binary()
        self.cluster.revive("a")
        self.assertEqual([node["name"] for node in self.cluster.report()["nodes"]], list("abcd"))

    def test_once_all_understand_more_the_version_before_is_kept_away_and_told_why(self):
        before = max(self.cluster.feature_levels().values())
        for name in NAMES:
            self.assertEqual(self.nodes[name].stop(), 0)
            self.nodes[name].program = binary()
            self.cluster.revive(name)
        eventually("all know that all understand more", lambda: min(self.cluster.feature_levels().values()) > before)
        self.assertTrue(self.nodes["b"].request("POST", "/api/cart/items", {"sku": "MUG-1"}, "ada@example.org").ok)
        self.assertEqual(self.nodes["c"].stop(), 0)
        self.nodes["c"].program = earlier_binary()
        self.nodes["c"].spawn()
        # Also at the end that was started: it need not be the one whose log an operator looks at.
        for name in NAMES:
            eventually(f"{name} says why", lambda: "start a newer version on" in self.nodes[name].log)
        put = self.nodes["a"].request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, "ada", "k1")
        self.assertTrue(put.ok, put.body)


if __name__ == "__main__":
    unittest.main(verbosity=2)
