"""Letters when a node dies: none is lost, and only one that was just being handed over comes again, as the same message."""
# covers: protocols/post/sender.cpp, protocols/post/courier.cpp, protocols/post/protocol.cpp, protocols/post/outbox_reader.hpp
import unittest
from pathlib import Path

from bv_node import Node, eventually, temporary_folder
from cluster import Cluster
from receivers import MailServer, PushService

CUSTOMERS = [f"c{number}" for number in range(24)]


def buy(node: Node, who: str) -> None:
    for path, body in (("/api/cart/items", {"sku": "MUG-1"}), ("/api/orders", {"email": f"{who}@example.com"})):
        answer = node.request("POST", path, body, who)
        assert answer.ok, answer.body


def count(node: Node, status: str) -> int:
    answer = node.request("GET", f"/api/outbox?status={status}")
    return len(answer.json["items"]) if answer.ok else -1


class sending_test(unittest.TestCase):
    def test_the_others_send_what_a_dead_node_has_left(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        mails, pushes, cluster = MailServer(), PushService(folder), Cluster(folder, shards=6)
        for close in (mails.close, pushes.close, cluster.close):
            self.addCleanup(close)
        for node in cluster.nodes.values():
            node.settings |= {"BV_MAIL_SMTP": mails.url, "BV_PAYMENTS_APPROVE_PERCENT": 100, **pushes.settings}
        cluster.start()
        early, late = CUSTOMERS[:6], CUSTOMERS[6:]
        anywhere = cluster.nodes["a"]
        for who in early:
            self.assertTrue(anywhere.request("POST", "/api/me/notifications/devices", pushes.subscription("/" + who), who).ok)
            buy(anywhere, who)
        eventually("the first letters are sent", lambda: count(anywhere, "sent") == len(early), 60)

        mails.answering.clear()
        for who in late:
            buy(anywhere, who)
        eventually("the others are due, and some are with the server", lambda: count(anywhere, "due") == len(late) and len(mails.got) > len(early), 60)
        leaders = cluster.leaders("a")
        busiest = max(cluster.nodes, key=leaders.count)
        cluster.nodes[busiest].kill()
        mails.answering.set()
        survivor = next(node for name, node in cluster.nodes.items() if name != busiest)
        eventually("all are sent", lambda: count(survivor, "sent") == len(CUSTOMERS), 120)

        copies = {who: [raw for to, raw in mails.got if to == f"{who}@example.com"] for who in CUSTOMERS}
        self.assertEqual({who: len(set(raws)) for who, raws in copies.items()}, dict.fromkeys(CUSTOMERS, 1))
        self.assertEqual({(len(copies[who]), len(pushes.to("/" + who))) for who in early}, {(1, 1)})
        self.assertLessEqual(len(mails.got), len(CUSTOMERS) + 4, "a node hands over four at a time")


if __name__ == "__main__":
    unittest.main()
