"""Work that is due while its application is off: mails, timers, scheduled runs and a connector's events."""
import unittest
from contextlib import closing
from datetime import datetime, timedelta, timezone
from typing import Any

from app_case import MUG, WAIT, AppCase, accepted, buy, restart, wait_for_sagas
from bv_node import Node, eventually, hosting
from kafka_cluster import KafkaCluster
from regions import metrics_of

SCHEDULE = "/api/bv/schedules/bv-day-end"


def get(node: Node, path: str) -> Any:
    return accepted(node.request("GET", path, user="mia"))


def letter_count(node: Node) -> int:
    """Once the reactions that write letters have reached the end of the log."""
    eventually("the reactions have caught up", lambda: metrics_of(node)['bv_subscription_lag_events{subscription="post"}'] == 0)
    return len(get(node, "/api/outbox")["items"])


class backlog_test(AppCase):
    def shop(self, name: str = "node") -> Node:
        node: Node = self.node(name, BV_CLUSTER_SHARDS=1, BV_AUTH_OPERATORS="mia", **hosting("shop"))
        return node

    def test_an_order_mail_waits_for_the_shop_and_is_written_once(self) -> None:
        source, node = self.shop("source").start(), self.shop()
        accepted(source.request("POST", "/api/cart/items", MUG, user="ada"))
        order = accepted(source.request("POST", "/api/orders", {"email": "ada@example.com"}, user="ada", headers=WAIT))["id"]
        wait_for_sagas(source)
        self.assertEqual(letter_count(source), 1)
        before = get(source, "/api/events?limit=1000")["cursor"]
        accepted(source.request("POST", f"/api/orders/{order}/ship", {}, user="mia"))
        # The restored log ends with the shipment's two events, before the letter about it.
        shipped = get(source, f"/api/events?limit=2&after={before}")["cursor"]
        self.bv("admin", "backup", "--to", self.folder / "backup", "--data-dir", source.folder / "data")
        self.bv("admin", "restore", "--from", "backup", "--through", shipped, "--data-dir", node.folder / "data")
        source.close()

        for apps, count in (("", 1), ("", 1), ("shop", 2), ("shop", 2)):
            self.assertEqual(letter_count(restart(node, apps)), count)
        self.assertEqual(len(get(node, "/api/actors/bv_recipient/ada/events")["items"]), 2)

    def test_an_overdue_timer_and_a_scheduled_run_wait_for_the_shop(self) -> None:
        node = self.shop().start()
        accepted(node.request("PUT", "/api/shops/main", {"seller": {"name": "Mugs", "address": "1 Main Street", "country": "DE"}}, user="mia"))
        accepted(node.request("PUT", "/api/bv/day-end/settings/main", {}, user="mia"))
        node.wait_for_field(SCHEDULE, "upcoming")
        wait_for_sagas(node)
        begins = datetime.now(timezone.utc) + timedelta(seconds=3)
        sale = {"sku": "MUG-1", "price": {"minor": 100, "currency": "USD"}, "from": begins.isoformat(), "until": "2100-01-01T00:00:00Z"}
        accepted(node.request("PUT", "/api/sales/mugs", sale, user="mia"))

        started = get(restart(node, ""), SCHEDULE)["counts"]["started"]
        accepted(node.request("POST", SCHEDULE + "/trigger", {}, user="mia"))
        eventually("the sale is due", lambda: datetime.now(timezone.utc) > begins)
        self.assertEqual(get(node, SCHEDULE)["counts"]["started"], started)
        self.assertNotIn("sale/mugs", node.log)

        restart(node, "shop")
        eventually("the sale has begun", lambda: b"running" in node.request("GET", "/api/sales/mugs/ticker").body)
        eventually("the run has started", lambda: get(node, SCHEDULE)["counts"]["started"] > started)

    def test_a_shipment_releases_its_shelf_claim_when_devices_is_on_again(self) -> None:
        node = self.node(BV_AUTH_OPERATORS="mia", **hosting("shop", "devices")).start()
        accepted(node.request("PUT", "/api/bv/devices/tray", {}, user="mia"))
        shelf = {"device": "tray", "series": "units", "sku": "MUG-1", "settleSeconds": 1}
        eventually("the shelf is set", lambda: node.request("PUT", "/api/bv/shelves/mugs", shelf, user="mia").ok)

        def count(units: int) -> None:
            accepted(node.request("POST", "/api/bv/telemetry/devices/tray", {"units": units}, user="mia"))
            eventually(f"{units} are available", lambda: get(node, "/api/inventory/MUG-1")["available"] == units)

        count(10)
        order = buy(node)["id"]
        wait_for_sagas(node)
        accepted(restart(node, "shop").request("POST", f"/api/orders/{order}/ship", {}, user="mia"))
        restart(node, "shop,devices")
        count(20)

    def test_a_connector_sends_the_remaining_events(self) -> None:
        kafka, node = self.enterContext(closing(KafkaCluster(1))), self.shop()
        topic, connector = kafka.create_topic("orders", 1), "/api/bv/connectors/kafka.orders"
        node.config = self.file(kafka.table() + f'[kafka.out.orders]\nevents = ["order.placed"]\ntopic = "{topic}"\n', "node.toml")
        node.start()
        eventually("the connector is paused", lambda: node.request("POST", connector + "/pause", {}, user="mia").ok)
        buy(restart(node, "shop"))  # a pause takes effect after its response
        wait_for_sagas(node)
        restart(node, "")
        self.assertEqual(kafka.record_count(topic), 0)
        accepted(node.request("POST", connector + "/resume", {}, user="mia"))
        eventually("the event is sent", lambda: kafka.record_count(topic) == 1)


if __name__ == "__main__":
    unittest.main(verbosity=2)
