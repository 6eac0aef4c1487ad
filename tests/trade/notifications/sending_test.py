"""Letters when a node dies: none is lost, and only one that was just being handed over comes again, as the same message."""
# covers: protocols/notifications/sender.cpp, protocols/notifications/courier.cpp, protocols/notifications/protocol.cpp, protocols/notifications/outbox_reader.hpp
import unittest
from pathlib import Path

from bv_node import FIXTURE, Answer, Node, eventually, temporary_folder
from carts import cart_path
from cluster import Cluster
from receivers import MailServer, PushService

CUSTOMERS = [f"c{number}" for number in range(100)]
AT_ONCE = 8


def sent_by(node: Node) -> int:
    answer = node.request("GET", "/api/outbox?status=sent&limit=200")
    return len(answer.json["items"]) if answer.ok else -1


def terms_at(node: Node) -> list[int]:
    return [shard["term"] for shard in node.request("GET", "/api/cluster").json["shards"]]


def elections_since(terms: list[int], node: Node) -> int:
    """Of the shard that has had the most."""
    return max(now - before for now, before in zip(terms_at(node), terms))


def post_with_retries(node: Node, path: str, body: object, user: str) -> Answer:
    def final_response() -> Answer | None:
        response = node.request("POST", path, body, user, key=path)
        return None if response.status in (503, 504) else response
    return eventually(f"POST {path} gets a final response", final_response, 60)


class sending_test(unittest.TestCase):
    def test_the_others_send_what_a_dead_node_has_left(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        pushes, cluster = PushService(folder), Cluster(folder, shards=6, settings=FIXTURE)
        servers = {name: MailServer() for name in cluster.nodes}  # one each: so it shows who has sent a mail
        for close in (*(one.close for one in servers.values()), pushes.close, cluster.close):
            self.addCleanup(close)
        for name, node in cluster.nodes.items():
            node.settings |= {"BV_MAIL_SMTP": servers[name].url, **pushes.settings}
        cluster.start()
        eventually("each node leads two shards", lambda: sorted(cluster.leaders("b")) == sorted(2 * list(cluster.nodes)), 60)
        doomed, survivor = "a", cluster.nodes["b"]

        def buy(who: str) -> None:
            for path, body in (("/api/me/notifications/devices", pushes.subscription("/" + who)),
                               (cart_path(who) + "/addItem", {"sku": "MUG-1"}),
                               (cart_path(who) + "/checkout", {"orderId": who, "email": f"{who}@example.com"})):
                response = post_with_retries(survivor, path, body, who)
                self.assertTrue(response.ok, f"{path}: {response}")

        # A busy machine causes elections of its own. Each one can repeat a notification that is being sent, as the kill does.
        elections: dict[str, int] = {}
        terms = terms_at(survivor)
        for who in CUSTOMERS[:AT_ONCE]:
            buy(who)
        eventually("the first letters are sent", lambda: sent_by(survivor) == AT_ONCE, 60)
        elections |= dict.fromkeys(CUSTOMERS[:AT_ONCE], elections_since(terms, survivor))
        # One by one until a mail hangs: the others then have nothing to do, and only their new shards can wake them.
        servers[doomed].answering.clear()
        for count, last in enumerate(CUSTOMERS[AT_ONCE:], AT_ONCE + 1):
            terms, address = terms_at(survivor), f"{last}@example.com"
            buy(last)
            eventually("it is sent, or hangs", lambda: servers[doomed].to(address) or sent_by(survivor) == count, 60)
            if servers[doomed].to(address):
                break
            elections[last] = elections_since(terms, survivor)
        else:
            self.fail(f"node {doomed} sent no mail")
        cluster.nodes[doomed].kill()
        eventually("it is sent again", lambda: sent_by(survivor) == count, 60)
        elections[last] = elections_since(terms, survivor)

        for who, repeats_max in elections.items():
            mails = [raw for one in servers.values() for to, raw in one.got if to == f"{who}@example.com"]
            topics = [headers["Topic"] for headers, _ in pushes.to("/" + who)]
            for copies in (mails, topics):
                self.assertIn(len(copies), range(2 if who == last else 1, 2 + repeats_max), f"{who}; elections: {elections}")
                self.assertEqual(len(set(copies)), 1, f"the copies for {who} differ")


if __name__ == "__main__":
    unittest.main()
