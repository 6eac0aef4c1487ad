#!/usr/bin/env python3
"""Keeps what a release stores, for the releases after it: a node of that release is filled with a shop and a ledger, once stopped and once killed, and its data
folder is packed beside what its clients saw. Run it once a format version, with the released program:

    BV_BINARY=/path/of/the/released/bv tests/released/write_folder.py FORMAT_VERSION

makes tests/released/FORMAT_VERSION/{stopped,killed}.tar.xz and {stopped,killed}.json. tests/e2e/released_test.py reads them.
"""
import json
import sys
import tarfile
import threading
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "e2e"))
from bv_node import Node, eventually, temporary_folder  # noqa: E402
from page_blocks import nothing_is_behind  # noqa: E402
from stored_data import events_of  # noqa: E402

HERE = Path(__file__).resolve().parent
SETTINGS = {"BV_PAYMENTS_APPROVE_PERCENT": 100}


class Filling:
    """A day of a shop and of a bank, one of each kind of thing."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.last_key = 0

    def send(self, user: str, method: str, path: str, body: object = None) -> dict:
        """Sends it until it is accepted: what another command made may not be known yet."""
        self.last_key += 1

        def accepted() -> dict | None:
            answer = self.node.request(method, path, body, user, f"fill-{self.last_key}-{accepted.tries}")
            accepted.tries += 1
            return {"body": answer.json or {}, "location": answer.headers.get("location", "")} if answer.ok else None

        accepted.tries = 0
        return eventually(f"{method} {path} by {user}", accepted)

    def order(self, user: str, *items: tuple[str, int]) -> str:
        for sku, quantity in items:
            self.send(user, "POST", "/api/cart/items", {"sku": sku, "quantity": quantity})
        order = self.send(user, "POST", "/api/orders", {})["location"].rpartition("/")[2]
        self.node.wait_for_field(f"/api/orders/{order}", "status", "paid", user=user)
        return order

    def shop(self) -> None:
        delivered = self.order("ada", ("MUG-1", 2))
        self.send("staff", "POST", f"/api/orders/{delivered}/ship", {"trackingCode": "1Z999AA10123456784"})
        self.send("staff", "POST", f"/api/orders/{delivered}/deliver", {})
        cancelled = self.order("ben", ("MUG-1", 3))
        self.send("ben", "POST", f"/api/orders/{cancelled}/cancel", {"reason": "changed my mind"})
        self.node.wait_for_field(f"/api/orders/{cancelled}", "status", "cancelled", user="ben")
        refunded = self.order("cem", ("MUG-1", 4))
        self.send("staff", "POST", f"/api/orders/{refunded}/ship", {})
        self.send("cem", "POST", f"/api/orders/{refunded}/refund", {"reason": "arrived broken"})
        self.send("staff", "POST", f"/api/orders/{refunded}/refund/accept", {"everything": True})
        self.node.wait_for_field(f"/api/orders/{refunded}", "status", "refunded", user="cem")
        partly = self.order("dora", ("MUG-1", 5))
        payment = self.node.request("GET", f"/api/orders/{partly}", user="dora").json["paymentId"]
        self.send("staff", "POST", f"/api/payments/{payment}/refunds", {"amount": {"minor": 500, "currency": "USD"}, "reason": "a scratch"})
        self.send("eve", "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1})
        made = self.send("staff", "POST", "/api/catalog/products", {"sku": "TEA-9", "name": "Thé à la menthe", "category": "Küche",
                                                                     "price": {"minor": 990, "currency": "USD"}, "initialStock": 20})
        product = made["location"]
        self.send("staff", "PATCH", product, {"description": "Fresh mint, 100 g"})
        gone = self.send("staff", "POST", "/api/catalog/products", {"sku": "OLD-1", "name": "Gone", "category": "kitchen",
                                                                    "price": {"minor": 100, "currency": "USD"}, "initialStock": 1})
        self.send("staff", "DELETE", gone["location"])

    def bank(self) -> None:
        for user, currency in (("alice", "USD"), ("bob", "USD"), ("yuki", "JPY"), ("carla", "EUR")):
            self.send(user, "POST", "/api/wallets", {"currency": currency})
            paid = self.send(user, "POST", "/api/top-ups", {"amount": {"minor": 50_000, "currency": currency}})
            self.node.wait_for_field(paid["location"], "status", "paid", user=user)
        bakery = self.send("mia", "POST", "/api/merchants", {"name": "Corner Bakery", "currency": "USD"})["location"].rpartition("/")[2]
        for once in (False, True):
            code = self.send("mia", "POST", "/api/barcodes", {"account": bakery, "amount": {"minor": 1250, "currency": "USD"}, "once": once, "memo": "bread"})
            text = self.node.request("GET", code["location"], user="mia").json["code"]
            paid = self.send("alice", "POST", "/api/barcode-payments", {"code": text})
            self.node.wait_for_field(paid["location"], "status", "paid", user="alice")
        self.send("mia", "POST", paid["location"] + "/refunds", {"amount": {"minor": 250, "currency": "USD"}, "reason": "one roll too few"})
        self.send("alice", "POST", "/api/transfers", {"to": "bob", "amount": {"minor": 700, "currency": "USD"}, "memo": "lunch"})
        self.send("mia", "POST", f"/api/accounts/{bakery}/settlements", {})
        self.send("boss", "PUT", "/api/limits/wallet", {"perDay": 1_000_000, "approvalAbove": 20_000})
        eventually("the limit applies", lambda: nothing_is_behind(self.node))
        self.send("alice", "POST", "/api/payment-intents", {"to": "bob", "amount": {"minor": 25_000, "currency": "USD"}})  # waits for an approval


def entities_in_log(node: Node, query: str, after: str = "") -> tuple[set, str]:
    """Also returns the cursor at the end."""
    names: set = set()
    while True:
        page = node.request("GET", f"/api/events?limit=1000{query}&after={after}", user="auditor").json
        names |= {event["partitionKey"] for event in page["items"]}
        after = page["cursor"]
        if page["atEnd"]:
            return names, after


def expire_carts(node: Node) -> tuple[set, str]:
    """Leaves range records and compressed blocks in the log. Returns the products, and a cursor after the expired events."""
    node.settings = {**SETTINGS, "BV_RETENTION_KEEP": "cart 1s", "BV_RETENTION_WAY_BACK": "1s"}
    filling = Filling(node.start())
    for number in range(16):
        for _ in range(5):
            filling.send(f"early-{number}", "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1})
    eventually("the carts expire", lambda: all(
        node.request("GET", f"/api/actors/cart/early-{number}/events?after=4", user="auditor").status == 404 for number in range(16)))
    found = entities_in_log(node, "&type=product")
    assert node.stop() == 0
    node.settings = dict(SETTINGS)
    return found


def seen_by_clients(node: Node, earlier: frozenset = frozenset(), after: str = "") -> dict:
    """Each entity with its events and its state."""
    names = earlier | entities_in_log(node, "", after)[0]
    with node.connect() as connection:
        seen = {}
        for name in sorted(names):
            state = connection.request("GET", f"/api/actors/{name}", user="auditor")
            seen[name] = {"events": events_of(connection, name), "state": state.json if state.ok else None}
        return seen


def keep(into: Path, name: str, node: Node, seen: dict, acknowledged: dict) -> None:
    with tarfile.open(into / f"{name}.tar.xz", "w:xz") as packed:
        packed.add(node.folder / "data", "data")  # sockets are passed over
    kept = {"entities": seen, "acknowledged": acknowledged, "hidesSagaInputs": True}  # since the release after 7629ad82
    (into / f"{name}.json").write_text(json.dumps(kept, ensure_ascii=False, separators=(",", ":")) + "\n")
    print(f"{name}: {len(seen)} entities, {sum(len(one['events']) for one in seen.values())} events, "
          f"{(into / f'{name}.tar.xz').stat().st_size // 1024} KiB", flush=True)


def fill(node: Node, earlier: frozenset = frozenset(), after: str = "") -> dict:
    filling = Filling(node)
    filling.shop()
    filling.bank()
    eventually("everything has had its effect", lambda: nothing_is_behind(node))
    return seen_by_clients(node, earlier, after)


def shop_until_killed(node: Node, versions: dict, shopper: str) -> None:
    with node.connect() as connection:
        try:
            while True:
                answer = connection.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, shopper)
                if answer.ok:
                    versions[f"cart/{shopper}"] = answer.json["version"]
                connection.request("DELETE", "/api/cart", user=shopper)
        except Exception:  # noqa: BLE001 - the node is gone, as is wanted
            return


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    into = HERE / sys.argv[1]
    into.mkdir(exist_ok=True)
    for name in ("stopped", "killed"):
        with temporary_folder() as folder:
            node = Node(folder)
            products, cursor = expire_carts(node)
            seen, acknowledged = fill(node.start(), frozenset(products), cursor), {}
            if name == "stopped":
                assert node.stop() == 0
            else:
                shoppers = [threading.Thread(target=shop_until_killed, args=(node, acknowledged, f"late-{i}")) for i in range(8)]
                for one in shoppers:
                    one.start()
                eventually("some shop", lambda: sum(acknowledged.values()) > 500)
                node.kill()
                for one in shoppers:
                    one.join()
            keep(into, name, node, seen, acknowledged)


if __name__ == "__main__":
    main()
