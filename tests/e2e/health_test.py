"""What a node says of its own health is true: `/readyz` of each node is watched all the time while nodes wait, are removed, cut off and come back."""
import itertools
import signal
import subprocess
import threading
import time
import unittest

from bv_node import FIXTURE, Node, Unreachable, binary, eventually, pause, suspend, temporary_folder
from carts import add_item, get_cart
from cluster import Cluster
from ports import free_ports

REMOVED = 3


def health(node, path="/readyz"):
    """"200", or the code of the problem; "unreachable"."""
    try:
        answer = node.request("GET", path, timeout_s=2)
        return "200" if answer.status == 200 else answer.json["code"]
    except Unreachable:
        return "unreachable"


class Watch:
    """Asks each node every 100 ms."""

    def __init__(self, nodes):
        self.seen, self.over = {name: [] for name in nodes}, threading.Event()
        self.threads = [threading.Thread(target=self.ask, args=one, daemon=True) for one in nodes.items()]
        for thread in self.threads:
            thread.start()

    def ask(self, name, node):
        while not self.over.wait(0.1):
            asked = time.monotonic()
            self.seen[name].append((asked, health(node)))

    def stop(self):
        self.over.set()
        for thread in self.threads:
            thread.join()

    def after(self, name, moment):
        return {said for asked, said in self.seen[name] if asked >= moment}

    def longest_unready_s(self, name):
        longest, since = 0, None
        for asked, said in self.seen[name]:
            since = None if said == "200" else since or asked
            longest = max(longest, asked - since if since else 0)
        return longest


class health_test(unittest.TestCase):
    SHARDS = 4

    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = folder.name

    def cluster(self):
        """Four nodes of which three vote on a shard: each follows some shards without a vote."""
        made = Cluster(self.folder, shards=self.SHARDS, names=("a", "b", "c", "d"), replicas=3, settings=FIXTURE)
        self.addCleanup(made.close)
        for node in made.nodes.values():
            node.settings["EARLY_TSAN_SYMBOLS"] = "1"  # tools/sanitizers/early_symbols.cpp
        return made.start()

    def watch(self, nodes):
        made = Watch(nodes)
        self.addCleanup(made.stop)
        return made

    def check_refused_at_once(self, node):
        """Whatever is asked, of every shard. The first have to wait for elections that come to nothing, or asked a leader that then was none."""
        for number in range(3 * self.SHARDS):
            eventually("nobody waits any more", lambda: self.is_refused_at_once(node, f"s{number}"), 5)
        for number in range(3 * self.SHARDS):
            self.assertTrue(self.is_refused_at_once(node, f"s{number}"))
        self.assertEqual(node.request("GET", "/api/catalog/products").json["code"], "no_leader")
        seen = get_cart(node, "ann", "?consistency=stale")
        self.assertIn("leader=?0", seen.headers["bv-consistency"])

    def is_refused_at_once(self, node, user):
        began = time.monotonic()
        answer = add_item(node, user, user)
        self.assertIn("retry-after", answer.headers)
        return (answer.status, answer.json["code"]) == (503, "no_leader") and time.monotonic() - began < 0.5

    def test_a_node_that_hears_too_few_others_says_so_until_they_are_back(self):
        nodes = self.cluster().nodes
        eventually("d has a cart", lambda: add_item(nodes["d"], "ann", "first").ok and get_cart(nodes["d"], "ann", "?consistency=stale").ok)
        watch = self.watch(nodes)
        d, others = nodes["d"], [nodes[name] for name in "abc"]
        for stop, go_on in ((signal.SIGSTOP, signal.SIGCONT), (signal.SIGKILL, None)):
            with self.subTest(stop):
                for node in others:
                    suspend(node.process.pid) if go_on else node.process.send_signal(stop)
                cut_off = time.monotonic()
                eventually("d tells", lambda: health(d) != "200", 1)
                self.check_refused_at_once(d)
                said = d.request("GET", "/readyz").json
                self.assertEqual(said["code"], "no_majority")
                self.assertTrue(said["detail"].endswith("missing: a, b, c"), said)
                metrics = d.request("GET", "/metrics").body.decode()
                self.assertIn("bv_ready 0", metrics)
                self.assertIn('bv_not_ready{reason="no_majority"} 1', metrics)
                self.assertEqual(watch.after("d", cut_off + 1), {"no_majority"})
                for node in others:
                    node.process.send_signal(go_on) if go_on else (node.process.wait(), node.spawn())
                for node in nodes.values():
                    node.wait_until_ready()

    def test_a_removed_node_says_so_and_ends(self):
        nodes = self.cluster().nodes
        watch = self.watch(nodes)
        subprocess.run([binary(), "admin", "--data-dir", nodes["a"].folder / "data", "remove", "b"], check=True, capture_output=True, timeout=120)
        removed = time.monotonic()
        b = nodes.pop("b")
        eventually("b tells", lambda: health(b) == "not_a_member", 2)
        self.assertEqual(b.process.wait(30), REMOVED)
        self.assertTrue(watch.after("b", removed + 1) <= {"not_a_member", "stopping", "unreachable"}, watch.after("b", removed + 1))
        b.expect_logged("this node was permanently removed from the cluster")
        for name in nodes:
            self.assertLess(watch.longest_unready_s(name), 1)
        b.spawn()
        self.assertEqual(b.process.wait(60), REMOVED)

    def test_a_node_that_waits_for_its_cluster_lives_and_tells_for_whom(self):
        made = Cluster(self.folder, shards=self.SHARDS, settings=FIXTURE)
        self.addCleanup(made.close)
        a = made.nodes["a"]
        port = free_ports(1)[0]
        a.settings["BV_HTTP_LISTEN"] = f"127.0.0.1:{port}"
        a.spawn()
        a.port = port
        eventually("a waits", lambda: health(a) == "waits_for_seeds")
        self.assertEqual(health(a, "/healthz"), "200")
        detail = a.request("GET", "/readyz").json["detail"]
        for name in "bc":
            self.assertIn(made.nodes[name].settings["BV_CLUSTER_LISTEN"], detail)
        asked = subprocess.run([binary(), "admin", "--data-dir", a.folder / "data", "nodes"], capture_output=True, text=True, timeout=60)
        self.assertEqual(asked.returncode, 1, asked.stderr)
        self.assertIn(detail, asked.stderr)
        self.assertEqual(a.stop(), 0)
        made.start()

        d = made.newcomer("d")
        d.settings["BV_HTTP_LISTEN"] = f"127.0.0.1:{(port := free_ports(1)[0])}"
        d.spawn()
        d.port = port
        eventually("d waits", lambda: health(d) == "waits_to_be_let_in")
        self.assertEqual(d.stop(), 0)

    def test_a_load_balancer_has_time_to_see_a_stop(self):
        node = Node(f"{self.folder}/alone", FIXTURE | {"BV_NODE_STOP_DELAY_MS": "2000"}).start()
        self.addCleanup(node.close)
        node.process.send_signal(signal.SIGTERM)
        told = time.monotonic()
        eventually("it tells", lambda: health(node) == "stopping", 1)
        for number in itertools.count():
            if time.monotonic() > told + 1.5:
                break
            self.assertTrue(add_item(node, f"late-{number}").ok)
            self.assertEqual(health(node), "stopping")
            pause(0.1)
        self.assertEqual(node.process.wait(30), 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
