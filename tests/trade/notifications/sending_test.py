"""Letters when a node dies: none is lost, and only one that was just being handed over comes again, as the same message."""
# covers: protocols/notifications/sender.cpp, protocols/notifications/courier.cpp, protocols/notifications/protocol.cpp, protocols/notifications/outbox_reader.hpp
import unittest
from pathlib import Path

from bv_node import Node, eventually, temporary_folder
from cluster import Cluster
from receivers import MailServer, PushService

CUSTOMERS = [f"c{number}" for number in range(100)]
AT_ONCE = 8


def sent_by(node: Node) -> int:
    answer = node.request("GET", "/api/outbox?status=sent&limit=200")
    return len(answer.json["items"]) if answer.ok else -1


class sending_test(unittest.TestCase):
    def test_the_others_send_what_a_dead_node_has_left(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        pushes, cluster = PushService(folder), Cluster(folder, shards=6)
        servers = {name: MailServer() for name in cluster.nodes}  # one each: so it shows who has sent a mail
        for close in (*(one.close for one in servers.values()), pushes.close, cluster.close):
            self.addCleanup(close)
        for name, node in cluster.nodes.items():
            node.settings |= {"BV_MAIL_SMTP": servers[name].url, "BV_PAYMENTS_APPROVE_PERCENT": 100, **pushes.settings}
        cluster.start()
        doomed = max(cluster.nodes, key=cluster.leaders("a").count)
        survivor = next(node for name, node in cluster.nodes.items() if name != doomed)

        def buy(who: str) -> None:
            for path, body in (("/api/me/notifications/devices", pushes.subscription("/" + who)), ("/api/cart/items", {"sku": "MUG-1"}),
                               ("/api/orders", {"email": f"{who}@example.com"})):
                response = survivor.request("POST", path, body, who)
                self.assertTrue(response.ok, f"{path}: {response}")

        for who in CUSTOMERS[:AT_ONCE]:
            buy(who)
        eventually("the first letters are sent", lambda: sent_by(survivor) == AT_ONCE, 60)
        # One by one until a mail hangs: the others then have nothing to do, and only their new shards can wake them.
        servers[doomed].answering.clear()
        before = len(servers[doomed].got)
        for count, last in enumerate(CUSTOMERS[AT_ONCE:], AT_ONCE + 1):
            buy(last)
            eventually("it is sent, or hangs", lambda: len(servers[doomed].got) > before or sent_by(survivor) == count, 60)
            if len(servers[doomed].got) > before:
                break
        cluster.nodes[doomed].kill()
        eventually("it is sent again", lambda: sent_by(survivor) == count, 60)

        copies = {who: [raw for one in servers.values() for to, raw in one.got if to == f"{who}@example.com"] for who in CUSTOMERS[:count]}
        self.assertEqual({who: (len(raws), len(pushes.to("/" + who))) for who, raws in copies.items()}, {**dict.fromkeys(copies, (1, 1)), last: (2, 2)})
        self.assertEqual(*copies[last])
        self.assertEqual(*(headers["Topic"] for headers, _ in pushes.to("/" + last)))


if __name__ == "__main__":
    unittest.main()
