"""Deliveries go on after a stop, a kill, and the loss of the node that sent them; what retention takes is told."""
# covers: protocols/webhook/desk.cpp, protocols/webhook/office.cpp, protocols/webhook/roster.cpp, protocols/webhook/protocol.cpp
import threading
import unittest
from pathlib import Path

from bv_node import FIXTURE, Node, eventually, temporary_folder
from cluster import Cluster
from receiver import AT_HOME, TAKEN, Endpoint, Receiver, add_item

USERS = ("ada", "bob", "cy")


class survival_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.far = Receiver()
        self.addCleanup(self.far.close)

    def node(self, **settings: str) -> Node:
        made = Node(self.folder, FIXTURE | AT_HOME | settings)
        self.addCleanup(made.close)
        made.start()
        return made

    def shop(self, node: Node) -> None:
        for user in USERS * 3:
            add_item(node, user)

    def stall(self, node: Node) -> threading.Event:
        """Three more events of each cart, of which the first is under way until the event is set."""
        release, count = threading.Event(), len(self.far.requests)
        self.addCleanup(release.set)
        self.far.answers = lambda _: TAKEN if release.wait() else b""
        self.shop(node)
        self.far.wait_for(count + len(USERS))
        return release

    def all_arrive(self, count: int) -> None:
        eventually("all have arrived", lambda: sum(map(len, self.far.versions().values())) == count * len(USERS), 90)
        self.assertEqual(self.far.versions(), {f"cart/{user}": list(range(1, count + 1)) for user in USERS})
        self.assertEqual(len({(one.headers["webhook-id"], one.body) for one in self.far.requests}), count * len(USERS))

    def test_a_stop_sends_nothing_twice_and_a_kill_loses_nothing(self) -> None:
        node = self.node()
        Endpoint(node, self.far.url, ["cart"])
        self.shop(node)
        self.all_arrive(3)
        self.assertEqual(node.stop(), 0)
        node.start()
        release = self.stall(node)
        self.assertEqual(sorted(one.event["version"] for one in self.far.requests[9:]), [4, 4, 4])
        node.kill()
        release.set()
        node.start()
        self.all_arrive(6)

    def test_what_retention_takes_during_a_pause_is_told(self) -> None:
        node = self.node(BV_RETENTION_KEEP="cart 1s", BV_RETENTION_WAY_BACK="1s")
        endpoint = Endpoint(node, self.far.url, ["cart"])
        endpoint.tell("/pause")
        eventually("the courier knows", lambda: b'bv_webhook_endpoints{status="paused"} 1' in node.request("GET", "/metrics").body)
        self.shop(node)
        eventually("events of carts are dropped", lambda: node.request("GET", "/api/events?type=cart").status == 404, 90)
        endpoint.tell("/resume")
        add_item(node, "late")
        eventually("it is told",
                   lambda: "events_lost" in endpoint.facts() and node.log_line("retention dropped events before their delivery to an endpoint"))
        self.assertIn("retains events of 'cart' from offset", endpoint.get()["lastLoss"])
        eventually("what is kept arrives", lambda: "cart/late" in self.far.versions())

    def test_another_node_goes_on_when_the_one_that_sends_is_killed(self) -> None:
        cluster = Cluster(self.folder, shards=4, settings=FIXTURE)
        self.addCleanup(cluster.close)
        for node in cluster.nodes.values():
            node.settings |= AT_HOME
        cluster.start()
        Endpoint(cluster.nodes["a"], self.far.url, ["cart"])
        release = self.stall(cluster.nodes["b"])

        def sender() -> Node | None:
            found = [node for node in cluster.nodes.values() if b'bv_webhook_endpoints{status="active"} 1' in node.request("GET", "/metrics").body]
            return found[0] if len(found) == 1 else None

        eventually("one node sends", sender).kill()
        release.set()
        self.all_arrive(3)


if __name__ == "__main__":
    unittest.main()
