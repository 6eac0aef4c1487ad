"""Nodes that pause, as on an overloaded machine: the election and link timeouts, and the count of leader changes."""
import json
import os
import signal
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bv_node import FIXTURE, Node, binary, eventually, long_only, needs_apps, pause, suspend, temporary_folder
from cluster import Cluster, Shoppers
from regions import metrics_of, run_bv


def pause_process(pid, seconds):
    try:
        suspend(pid)
        pause(seconds)
    finally:
        os.kill(pid, signal.SIGCONT)


def shards_of(cluster):
    return json.loads(run_bv(cluster.nodes["a"], "admin", "shards", "--json").stdout)["shards"]


def leader_changes(cluster):
    return [metrics_of(node)["bv_leader_changes_total"] for node in cluster.nodes.values()]


def completed_runs(nodes):
    return sum(metrics_of(node)['bv_sagas_total{outcome="completed"}'] for node in nodes)


def grind(node):
    """Sends a slow command, and returns its status and duration."""
    began = time.monotonic()
    return node.request("POST", "/api/actors/grinder/g/grind", {}, "ann").status, time.monotonic() - began


def wait_for_preferred_leaders(cluster):
    preferred = [shard["voters"][0] for shard in shards_of(cluster)]
    eventually("the preferred voters lead", lambda: all(cluster.leaders(name) == preferred for name in cluster.nodes), 60, 0.2)


class pauses_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def start_cluster(self, shards, **settings):
        cluster = Cluster(self.folder, shards=shards, settings=FIXTURE | settings)
        self.addCleanup(cluster.close)
        wait_for_preferred_leaders(cluster.start())
        return cluster

    def check_no_elections(self, cluster, pause_s, idle_rounds):
        def pause_each_node():
            for node in cluster.nodes.values():
                pause(2.2)  # idle shards stop their heartbeats in this time
                pause_process(node.process.pid, pause_s)

        terms, changes = [shard["term"] for shard in shards_of(cluster)], leader_changes(cluster)
        for _ in range(idle_rounds):
            pause_each_node()
        shoppers = Shoppers(cluster, count=2).start()
        self.addCleanup(shoppers.stop)
        pause_each_node()
        shoppers.stop()
        self.assertEqual([shard["term"] for shard in shards_of(cluster)], terms)
        self.assertEqual(leader_changes(cluster), changes)
        self.assertEqual(shoppers.refusals(), {})

    def test_timeouts_are_validated(self):
        settings = FIXTURE | {"BV_CLUSTER_SEEDS": "127.0.0.1:9100", "BV_CLUSTER_INSECURE": "true", "BV_CLUSTER_LINK_TIMEOUT_MS": 3000}
        for election_timeout_ms, problem in ((2000, "at least twice election_timeout_ms"), (100, "300 to 5000")):
            node = Node(self.folder, settings | {"BV_CLUSTER_ELECTION_TIMEOUT_MS": election_timeout_ms})
            done = subprocess.run([*node.command(), "--check"], env=node.environment(), capture_output=True, text=True, timeout=60)
            self.assertEqual(done.returncode, 2)
            self.assertIn(problem, done.stderr)

    def test_a_burst_of_slow_commands_causes_no_election(self):
        cluster = self.start_cluster(1, BV_LUA_FILES=Path(__file__).with_name("slow.lua"), BV_CLUSTER_ELECTION_TIMEOUT_MS=1000)
        nodes = list(cluster.nodes.values())
        count = min(200, int(3 / min(grind(node)[1] for node in nodes)))  # about three seconds of work
        term = shards_of(cluster)[0]["term"]
        with ThreadPoolExecutor(count) as clients:
            statuses = [status for status, _ in clients.map(grind, (nodes[number % 3] for number in range(count)))]
        self.assertEqual(statuses, [200] * count)
        self.assertEqual(shards_of(cluster)[0]["term"], term)

    def test_forwarded_commands_that_expire_in_the_queue_do_not_run(self):
        cluster = self.start_cluster(1, BV_LUA_FILES=Path(__file__).with_name("slow.lua"), BV_CLUSTER_ELECTION_TIMEOUT_MS=1000,
                                     BV_RUNTIME_DEFAULT_DEADLINE_MS=1000)
        [name] = cluster.leaders("a")
        leader, follower = cluster.nodes[name], cluster.nodes["b" if name == "a" else "a"]
        count = 300  # many seconds of work
        with ThreadPoolExecutor(count) as clients:
            statuses = list(clients.map(lambda _: follower.request("POST", "/api/actors/grinder/g/grind", {}, "ann").status, range(count)))
        self.assertEqual(set(statuses), {200, 504})
        eventually("the shard responds again", lambda: leader.request("GET", "/api/actors/grinder/g", user="ann").ok, 60)
        runs = leader.request("GET", "/api/actors/grinder/g", user="ann").json["runs"]
        self.assertLess(runs - statuses.count(200), statuses.count(504) / 2)
        leader.expect_logged("shard 0: a command for the aggregate 'grinder' expired before it could run")

    def test_a_burst_of_slow_saga_functions_causes_no_election(self):
        cluster = self.start_cluster(1, BV_LUA_FILES=Path(__file__).with_name("slow.lua"), BV_CLUSTER_ELECTION_TIMEOUT_MS=1000)
        node, term = cluster.nodes["a"], shards_of(cluster)[0]["term"]
        # A leader that ran all these functions in one turn would be replaced after ten seconds.
        count = min(1000, int(15 / min(grind(node)[1] for _ in range(20))))
        self.assertEqual(node.request("POST", "/api/actors/mill/m/start", {"count": count}, "ann").status, 200)
        eventually("all runs have completed", lambda: completed_runs(cluster.nodes.values()) >= count, 120, 0.5)
        self.assertEqual(shards_of(cluster)[0]["term"], term)
        self.assertEqual(completed_runs(cluster.nodes.values()), count)

    @long_only
    def test_a_pause_beyond_the_default_timeout_is_counted(self):
        cluster = self.start_cluster(16)
        before = leader_changes(cluster)
        pause_process(cluster.nodes["b"].process.pid, 0.8)
        eventually("every node counts a change", lambda: all(now > old for now, old in zip(leader_changes(cluster), before)))

    @long_only
    def test_short_pauses_cause_no_election_with_a_longer_timeout(self):
        self.check_no_elections(self.start_cluster(16, BV_CLUSTER_ELECTION_TIMEOUT_MS=2000), 0.8, idle_rounds=3)

    @long_only
    def test_the_link_timeout_follows_the_election_timeout_and_a_crash_is_still_noticed_early(self):
        cluster = self.start_cluster(3, BV_CLUSTER_ELECTION_TIMEOUT_MS=5000)
        self.check_no_elections(cluster, 2.5, idle_rounds=1)
        cluster.nodes["b"].kill()
        eventually("the others lead before the election timeout", lambda: set(cluster.leaders("a")) <= {"a", "c"}, 4)

    @long_only
    def test_a_link_outlasts_a_pause_below_its_timeout(self):
        cluster = self.start_cluster(1, BV_CLUSTER_LINK_TIMEOUT_MS=6000)
        paused, began = cluster.nodes["b"].process, time.monotonic()
        self.addCleanup(paused.send_signal, signal.SIGCONT)
        suspend(paused.pid)
        eventually("the link closes", lambda: metrics_of(cluster.nodes["a"])['bv_member_reached{member="b"}'] == 0, interval_s=0.2)
        self.assertGreater(time.monotonic() - began, 5)

    @long_only
    @needs_apps
    def test_the_transfer_benchmark_survives_an_election_while_it_fills_the_log(self):
        command = [binary(), "bench", "cluster-transfer", "--seconds", "0.2", "--scale", "2000", "--folder", self.folder]
        with subprocess.Popen(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as bench:
            eventually("products are written", lambda: any(b"FILL-" in file.read_bytes() for file in self.folder.glob("**/log/*.log")), 120)
            first_node = Path(f"/proc/{bench.pid}/task/{bench.pid}/children").read_text().split()[0]
            pause_process(int(first_node), 1.2)
            output = bench.communicate(timeout=240)[0]
        self.assertEqual(bench.returncode, 0, output)


if __name__ == "__main__":
    unittest.main(verbosity=2)
