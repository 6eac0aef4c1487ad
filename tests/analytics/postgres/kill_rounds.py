"""Customers buy and get refunds while nodes and the database are killed. Then the database has one row for each event,
and SQL gives the totals of the shop's report."""
import contextlib
import os
import random
import re
import unittest
from pathlib import Path
from typing import Any

from backup_test import Shop
from bv_node import Node, Unreachable, eventually, pause, temporary_folder
from cluster import Cluster, at_rest
from postgres_server import Postgres
from shop import Client, Command, wait_until_no_saga_runs
from shop_totals import QUERY, logged_event_ids, reported_totals

KILLS = int(os.environ.get("BV_SINK_KILLS", "20"))
ORDERS_PER_STEP = 12
TYPES = ("order", "payment", "cart", "inventory")
PATIENCE_S = 120


class AnyNode:
    """Connects to a node that runs."""

    def __init__(self, nodes: list[Node]) -> None:
        self.nodes = nodes

    def connect(self) -> Any:
        running = [node for node in self.nodes if node.port and node.process.poll() is None]
        if not running:
            raise Unreachable("no node runs")
        return random.choice(running).connect()


class RefundingShop(Shop):
    def buy(self, client: Client, user: str, sku: str, quantity: int) -> None:
        super().buy(client, user, sku, quantity)
        with self.lock:
            order = next(order for order, owner in self.acknowledged.items() if owner == user)
        if quantity == 3:
            client.request(Command("POST", f"/api/orders/{order}/refund", {}, user, f"{user}-refund"))


def delivered_by(node: Node) -> float:
    page = node.request("GET", "/metrics").body.decode()
    return sum(float(value) for value in re.findall(r"^bv_connector_delivered_total\S* (\S+)$", page, re.M))


class kill_rounds(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.server = self.enterContext(contextlib.closing(Postgres()))
        self.server.start()
        self.database = self.server.create_database("shop")
        self.cluster = Cluster(self.folder)
        self.addCleanup(self.cluster.close)
        self.nodes = list(self.cluster.nodes.values())
        for node in self.nodes:
            node.config = self.database.config(self.folder, "events = ['*']")
        self.cluster.start()
        self.nodes[0].stocked = True  # a restart must not wait for the stock to be at rest

    def writing_node(self) -> Node:
        before = [delivered_by(node) for node in self.nodes]
        found: Node = eventually("a node writes rows", lambda: next(
            (node for node, count in zip(self.nodes, before) if delivered_by(node) > count), None), PATIENCE_S)
        return found

    def kill_during(self, shop: Shop) -> None:
        """The victims are the node that writes, the database, or both."""
        chance = random.Random(46)
        for number in range(KILLS):
            node = self.writing_node()
            victims: list[Any] = [[node], [self.server], [self.server, node]][number % 3]
            pause(chance.uniform(0, 0.1))
            for victim in victims:
                victim.kill()
            shop.wait_for(len(shop.settled) + ORDERS_PER_STEP)
            for victim in victims:
                victim.start()

    def test_sql_totals_equal_the_report_after_kills(self) -> None:
        shop, first = RefundingShop(AnyNode(self.nodes)), self.nodes[0]
        shop.stock()
        shop.open()
        try:
            self.kill_during(shop)
        finally:
            shop.close()

        def is_settled() -> bool:
            """A refund starts its saga a moment after its request, so the report may still change."""
            with Client(first, shop.serving) as client:
                wait_until_no_saga_runs(client)
            at_rest(self.cluster)
            return (all(self.database.event_ids(f"{name}__") == logged_event_ids(first, name) for name in TYPES)
                    and self.database.rows(QUERY) == reported_totals(first))
        with contextlib.suppress(AssertionError):  # the assertions below show the difference
            eventually("the database has caught up", is_settled, PATIENCE_S)
        for name in TYPES:
            self.assertEqual(self.database.event_ids(f"{name}__"), logged_event_ids(first, name), name)
        totals = self.database.rows(QUERY)
        self.assertEqual(totals, reported_totals(first))
        self.assertGreater(min(totals[0]["orders"] - KILLS, totals[0]["refunds_minor"], totals[0]["net_minor"]), 0)
        print(f"{KILLS} kills, {len(self.database.event_ids())} rows, totals {totals}")


if __name__ == "__main__":
    unittest.main(verbosity=2)
