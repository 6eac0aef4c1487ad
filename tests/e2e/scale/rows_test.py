"""Per-shard read models on five real nodes. Their queries return what whole tables did, on every node."""
# covers: actors/shop/commerce/views/order_guests.cpp runtime/shard_rows/scripted_keys.hpp
import base64
import time
import unittest
from pathlib import Path
from typing import Any
from urllib.parse import quote

from bv_node import Answer, Node, eventually, temporary_folder
from cluster import Cluster, admin
from telemetry_client import BASE, EVERYTHING, write

PNG = "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAIAAACQd1PeAAAADElEQVR4nGP4z8AAAAMBAQDJ/pLvAAAAAElFTkSuQmCC"
CHAT = "/api/bv/chat"
BUYERS = ("ada", "bob", "cy")
ORDERS = [f"order-{number}" for number in range(18)]
IDS = [f"id{number}" for number in range(6)]

VIEWS = """
local function added(key)
  return {["cart.item_added"] = function(event, rows, meta) rows:put(key(meta), {cart = meta.id, version = meta.version}) end}
end
local row = {cart = "text", version = "integer"}
view("by_cart", {row = row, per_shard = "cart", on = added(function(meta) return {meta.id, meta.version} end), queries = {
  items_of = {route = "/api/items/{cart}", parameters = {cart = "text"}, ask = function(query, rows) return rows:page({query.cart}) end}}})
view("by_time", {row = row, per_shard = true, on = added(function(meta) return {meta.at, meta.id} end), queries = {
  newest_items = {route = "/api/items", ask = function(query, rows) return rows:page({}, {descending = true}) end}}})
"""
FAILING = """
view("failing", {row = {cart = "text"}, per_shard = true,
  on = {["cart.item_added"] = function(event, rows, meta) assert(meta.id ~= "poison") end},
  queries = {list_failing = {route = "/api/failing", ask = function(query, rows) return rows:page({}) end}}})
"""
ONE_ROW_FOR_ALL = """
view("last_cart", {row = {cart = "text"}, per_shard = true,
  on = {["cart.item_added"] = function(event, rows, meta) rows:put("last", {cart = meta.id}) end},
  queries = {last_carts = {route = "/api/last", ask = function(query, rows) return rows:page({}) end}}})
"""


def must(node: Node, method: str, path: str, body: object = None, user: str = "boss", **options: Any) -> Answer:
    """Repeats a request while it gets 503."""
    def attempt() -> list[Answer]:
        answer = node.request(method, path, body, user=user, timeout_s=30, **options)
        return [] if answer.status == 503 else [answer]
    [answer] = eventually(f"{method} {path} is served", attempt, 60, 0.1)
    assert answer.ok, (method, path, answer.body)
    return answer


def fill_cart(node: Node, buyer: str, key: str) -> None:
    must(node, "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, buyer, key=f"add-{key}")


def buy(node: Node, buyer: str, order: str) -> None:
    fill_cart(node, buyer, order)
    must(node, "POST", "/api/orders", {"orderId": order}, buyer, key=order, headers={"Prefer": "wait=20"})
    eventually("the cart is free", lambda: not must(node, "GET", "/api/cart", user=buyer).json["lines"], 30)


def states_of_read_models(node: Node) -> set[str]:
    return {model["state"] for model in must(node, "GET", "/api/cluster/read-models").json["items"]}


def pages(node: Node, path: str, user: str) -> list[Any]:
    """All pages of a list, or one response. The lag differs between nodes."""
    found: list[Any] = []
    cursor = ""
    while True:
        answer = must(node, "GET", path + cursor, user=user)
        if "json" not in answer.headers["content-type"]:
            return [answer.body]
        found.append({name: value for name, value in answer.json.items() if name != "lag"})
        if not answer.json.get("nextCursor"):
            return found
        cursor = "&cursor=" + quote(answer.json["nextCursor"])


class rows_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def script(self, text: str) -> dict[str, str]:
        (self.folder / "views.lua").write_text(text)
        return {"BV_LUA_FILES": str(self.folder / "views.lua")}

    def fill(self, nodes: list[Node]) -> list[tuple[str, str]]:
        """Returns the path and the user of each query."""
        first, now_ms = nodes[0], int(time.time()) * 1000
        must(first, "PUT", "/api/shops/main", {"seller": {"name": "Mugs", "address": "1 Main Street", "country": "DE"}})
        for node in nodes:
            must(node, "GET", "/api/catalog/products")  # a checkout reads the seller from a read model
        for number, order in enumerate(ORDERS):
            buy(nodes[number % 5], BUYERS[number % 3], order)
        for user in IDS:
            must(first, "POST", "/api/wallets", {"currency": "USD"}, user)
            for _ in range(3):
                must(first, "POST", "/api/top-ups", {"amount": {"minor": 500, "currency": "USD"}}, user, headers={"Prefer": "wait=20"})
            must(first, "PUT", f"/api/catalog/pictures/{user}", {"content": PNG, "text": user})
            must(first, "PUT", f"{CHAT}/rooms/{user}", {"name": user, "isPublic": True})
            must(first, "POST", f"{CHAT}/rooms/{user}/messages", {"messageId": "m", "text": "Look", "picture": {"content": PNG}})
            self.assertTrue(write(first, user, {now_ms - 1000 * age: age for age in range(5)}).ok)
        eventually("each order has its invoice", lambda: len(must(first, "GET", "/api/invoices").json["items"]) == len(ORDERS), 60)
        eventually("the sagas have ended", lambda: not must(first, "GET", "/api/sagas?status=running").json["items"], 60)
        invoice = must(first, "GET", "/api/invoices").json["items"][0]["number"]
        staff = ["orders?limit=4", "orders?limit=5&status=paid&withTotals=true", "orders?text=order-7", "picking-list",
                 "invoices?limit=7", f"invoices/{invoice}", "reports/sales", "reports/sales?by=product", "reports/tax",
                 "reports/orders.csv", "reports/invoices.csv", "reports/payments.csv", "sagas?limit=7", "deadletters",
                 "sagas?limit=5&status=completed&definition=checkout", "payments/transfers/to-repay", "items?limit=4",
                 "bv/day-end/check?begins=2020-01-01T00:00:00Z&ends=2200-01-01T00:00:00Z&limit=10"]
        queries = [(f"/api/{path}", "boss") for path in staff]
        queries += [(f"{BASE}/devices?limit=2", "boss"), (f"{BASE}/last-seen?" + "&".join(f"devices={id}" for id in IDS), "boss")]
        for buyer, order in zip(BUYERS, ORDERS):
            own = ("orders/me?limit=4", "payments?limit=4", f"orders/{order}/invoice", f"items/{buyer}?limit=4")
            queries += [(f"/api/{path}", buyer) for path in own]
        for user in IDS:
            queries += [(f"/api/accounts/{user}/{path}", user) for path in ("statement?limit=2", "days")]
            of_device = ("series", f"points?{EVERYTHING}", f"buckets?{EVERYTHING}&step=9999h", "rejections")
            queries += [(f"{BASE}/devices/{user}/{path}", "boss") for path in of_device]
            queries += [(f"/api/catalog/pictures/{user}/file", "boss"), (f"{CHAT}/rooms/{user}/messages/m/picture", "boss")]
        return queries

    def test_every_node_returns_what_whole_tables_did_or_503(self) -> None:
        cluster = Cluster(self.folder, names=tuple("abcde"), replicas=3, settings=self.script(VIEWS))
        self.addCleanup(cluster.close)
        nodes = list(cluster.start().nodes.values())
        queries = self.fill(nodes)
        expected = {query: pages(nodes[0], *query) for query in queries}
        self.assertEqual([row["id"] for page in expected["/api/orders?limit=4", "boss"] for row in page["items"]], ORDERS[::-1])
        self.assertEqual(expected[f"{CHAT}/rooms/id0/messages/m/picture", "boss"], [base64.b64decode(PNG)])

        admin("copies", "replicas", "--yes", "--data-dir", nodes[0].folder / "data")
        report = cluster.wait_until_placed()
        for node in nodes:
            eventually("the table is tagged", lambda: "orders_by_customer has been rebuilt" in node.log, 60)
            eventually("no read model is rebuilding", lambda: states_of_read_models(node) == {"running"}, 60)
        for name, node in cluster.nodes.items():
            for query in queries:
                self.assertEqual(pages(node, *query), expected[query], (name, query))

        # The cart's shard often lacks the row of the order.
        for number, order in enumerate(ORDERS):
            fill_cart(nodes[0], f"late{number}", order)
            refused = nodes[0].request("POST", "/api/orders", {"orderId": order}, user=f"late{number}")
            self.assertEqual(refused.json.get("code"), "order_exists", refused.body)

        # So does the shard of a report lack the picture.
        for room, node in zip(IDS, nodes):
            must(node, "POST", f"{CHAT}/reports", {"room": room, "messageId": "m", "reason": "spam"}, "ada")
            must(node, "DELETE", f"{CHAT}/rooms/{room}/messages/m")
        reports = must(nodes[0], "GET", f"{CHAT}/moderation/reports").json["items"]
        for item, node in zip(reports, nodes, strict=True):
            self.assertEqual(must(node, "GET", f"{CHAT}/moderation/reports/{item['id']}/picture").body, base64.b64decode(PNG))

        for number, node in enumerate(nodes):
            fill_cart(nodes[number - 1], f"own{number}", "own")
            self.assertEqual(must(node, "GET", "/api/items?limit=1").json["items"][0]["cart"], f"own{number}")
            self.assertEqual(len(must(node, "GET", f"/api/items/own{number}").json["items"]), 1)

        lost = report["shards"][0]["voters"]
        survivor = next(node for name, node in cluster.nodes.items() if name not in lost)
        stale = "/api/orders?limit=4&consistency=stale"
        cluster.nodes[lost[0]].kill()
        self.assertEqual(pages(survivor, stale, "boss"), expected["/api/orders?limit=4", "boss"])
        for name in lost[1:]:
            cluster.nodes[name].kill()
        for path in (stale, "/api/sagas?consistency=stale", "/api/items?consistency=stale"):
            answer = survivor.request("GET", path, user="boss", timeout_s=30)
            self.assertEqual((answer.status, answer.json.get("code")), (503, "shard_unavailable"), path)
        self.assertTrue(survivor.request("GET", "/api/catalog/products?consistency=stale").ok)

    def test_all_nodes_answer_while_a_rolling_upgrade_changes_the_read_model(self) -> None:
        cluster = Cluster(self.folder, shards=3, replicas=1, copies="replicas", settings=self.script(VIEWS))
        self.addCleanup(cluster.close)
        nodes = list(cluster.start().nodes.values())
        for buyer in IDS:
            fill_cart(nodes[0], buyer, "before")
        self.assertEqual(nodes[0].stop(), 0)
        self.script(VIEWS.replace('version = "integer"', 'version = "integer", note = "text"') + FAILING.replace("failing", "added"))
        cluster.revive("a")  # it becomes ready although no other node has the new read model
        eventually("the table is rebuilt", lambda: "by_time has been rebuilt" in nodes[0].log, 60)
        for number, node in enumerate(nodes):
            fill_cart(node, f"late{number}", "during")
            carts = [row["cart"] for row in must(node, "GET", "/api/items").json["items"]]
            self.assertCountEqual(carts, IDS + [f"late{earlier}" for earlier in range(number + 1)])

    def test_the_errors_of_a_stopped_read_model_say_which_nodes_show_it(self) -> None:
        cluster = Cluster(self.folder, shards=2, names=("a", "b"), replicas=1, copies="replicas", settings=self.script(FAILING))
        self.addCleanup(cluster.close)
        nodes = list(cluster.start().nodes.values())
        fill_cart(nodes[0], "poison", "first")
        for node in nodes:
            eventually("it has stopped", lambda: "holds that shard" in node.request("GET", "/api/failing", user="boss").json.get("detail", ""))
        [other] = [node for node in nodes if "stopped" not in states_of_read_models(node)]
        refused = other.request("POST", "/api/cluster/read-models/failing/retry", user="boss")
        self.assertIn("use a node that holds the event's shard", refused.json["detail"])

    def test_a_row_that_two_shards_write_stops_the_read_model_on_a_single_node(self) -> None:
        node = Node(self.folder / "node", self.script(ONE_ROW_FOR_ALL))
        self.addCleanup(node.close)
        node.start().wait_for_sample_data()
        for buyer in IDS:
            fill_cart(node, buyer, "first")
        answer = node.request("GET", "/api/last", user="boss")
        self.assertEqual((answer.status, answer.json["code"]), (503, "view_stopped"))
        self.assertIn("put the ID of the event's entity into the key", answer.json["detail"])


if __name__ == "__main__":
    unittest.main()
