"""Checkouts against a payment provider in another process than the nodes, while nodes are killed with SIGKILL.

The provider's accounts survive every kill, so they show an outside call whose cause a node has lost or repeated. Every kill happens
while checkouts are in flight, and every second one at the moment when the provider receives a request. In the end:

- every acknowledged checkout is in its cart's history once, and has ended
- no saga is parked, and every order agrees with its payment and with the stock, on every node
- the provider has taken the total of each paid order once, and holds or keeps nothing for any other

    PYTHONPATH=tests/e2e actors/shared/tests/e2e/stripe/checkout_kill_rounds.py --nodes 3 --kills 100 --seed 7

With `--other PROGRAM`, such as a build for another Debian release, the second node starts with that program. Every killed node then
restarts on its data with the program that it did not run before.
"""
import argparse
import itertools
import random
import sys
import threading
from collections import Counter
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

import stripe_double as double

from bv_node import Answer, Node, Unreachable, eventually, hosting, pause, temporary_folder
from cluster import Cluster, at_rest
from ports import free_ports
from shop import SAGA_TIMEOUT_S, UNDECIDED, Client, Command, audit, events_of, send, wait_until_no_saga_runs

SHOPPERS = 8
PRICE = 1250
PLENTY, SCARCE = ("TEA", "JAM", "OIL"), "RARE"
STOCK = {**dict.fromkeys(PLENTY, 1_000_000), SCARCE: 25}  # shoppers compete for the last units of the scarce one
ORDERS_BETWEEN_KILLS_MAX = 16


class Rounds:
    def __init__(self, nodes: list[Node], stripe: double.Stripe, seed: int, other_program: Path | None) -> None:
        self.nodes, self.stripe, self.seed, self.other_program = nodes, stripe, seed, other_program
        self.orders: list[str] = []  # acknowledged; the cart has the same name
        self.declined: set[str] = set()
        self.stopping, self.serving = threading.Event(), threading.Event()
        self.serving.set()

    def send_until_decided(self, command: Command, chance: random.Random) -> Answer:
        """Repeats the request with its idempotency key, at any node."""
        def attempt() -> Answer | None:
            node = chance.choice(self.nodes)
            if not node.port:  # it is starting
                return None
            try:
                with node.connect() as connection:
                    response = send(connection, command)
            except Unreachable:
                return None
            return None if response.status in UNDECIDED else response
        return eventually(f"{command.path} of {command.user} gets a response", attempt, 2 * SAGA_TIMEOUT_S)

    def stock(self) -> None:
        for sku, units in STOCK.items():
            product = {"sku": sku, "name": sku, "category": "food", "price": {"minor": PRICE, "currency": "USD"}, "initialStock": units}
            response = self.send_until_decided(Command("POST", "/api/catalog/products", product, "keeper", sku), random.Random(self.seed))
            assert response.ok, response.body

        def is_stocked(node: Node) -> bool:
            rows = node.request("GET", "/api/inventory").json.get("items", [])
            return {row["sku"]: row["available"] for row in rows if row["onSale"]} == STOCK
        eventually("every node has the products in stock", lambda: all(map(is_stocked, self.nodes)), SAGA_TIMEOUT_S)

    def shop(self, shopper: int) -> None:
        chance = random.Random(self.seed * 1000 + shopper)
        for number in itertools.count():
            if self.stopping.is_set():
                return
            order = f"o{shopper}x{number}"
            skus = (chance.choice(PLENTY), chance.choice([*PLENTY, SCARCE]))
            for sku in skus:
                response = self.send_until_decided(
                    Command("POST", "/api/cart/items", {"sku": sku, "quantity": 1}, order, f"{order}-{chance.random()}"), chance)
                assert response.ok or (sku == SCARCE and response.status < 500), response.body
            is_declined = chance.random() < 0.1
            body = {"orderId": order, "payWith": {"token": "pm_card_chargeDeclined" if is_declined else "pm_card_visa"}}
            # Waiting limits the number of running sagas. The wait is short, so that one stalled saga does not stop the load.
            response = self.send_until_decided(Command("POST", "/api/orders", body, order, order, headers={"Prefer": "wait=1"}), chance)
            if SCARCE in skus and 400 <= response.status < 500:
                continue  # sold out; the provider's accounts show it if the checkout ran nevertheless
            assert response.ok, response.body
            if is_declined:
                self.declined.add(order)
            self.orders.append(order)

    def kill(self, node: Node, at_provider_request: bool) -> None:
        if not at_provider_request:
            return node.kill()
        requested, killed = threading.Event(), threading.Event()

        def hold_response(_request: str) -> float:
            requested.set()
            killed.wait(SAGA_TIMEOUT_S)
            return 0
        self.stripe.latency_of = hold_response
        try:
            assert requested.wait(SAGA_TIMEOUT_S), "the provider gets no requests"
            node.kill()
        finally:
            self.stripe.latency_of = lambda _request: 0
            killed.set()

    def kill_repeatedly(self, kills: int, shoppers: list[Future[None]]) -> None:
        chance = random.Random(self.seed)

        def has_orders(count: int) -> bool:
            for shopper in shoppers:
                if shopper.done():
                    shopper.result()  # raises its failure
            return len(self.orders) >= count
        for number in range(1, kills + 1):
            count = len(self.orders) + chance.randint(1, ORDERS_BETWEEN_KILLS_MAX)
            eventually("checkouts continue", lambda: has_orders(count), 2 * SAGA_TIMEOUT_S)
            pause(chance.uniform(0, 0.01))
            node = chance.choice(self.nodes)
            self.kill(node, at_provider_request=number % 2 == 0)
            node.program = None if node.program else self.other_program
            node.start()
            print(f"kill {number}: {len(self.orders)} orders so far", flush=True)

    def problems_at(self, node: Node) -> list[str]:
        with Client(node, self.serving) as client:
            wait_until_no_saga_runs(client)
            problems = audit(client, self.orders, STOCK).problems
            problems += [f"a saga is parked: {saga}" for saga in client.get("/api/sagas?status=parked").json["items"]]
            due = {}
            for order in self.orders:
                history = Counter(kind for kind, _ in events_of(client, "cart", order))
                if (history["checkout_started"], history["checkout_completed"] + history["checkout_reopened"]) != (1, 1):
                    problems.append(f"the cart of {order} has {dict(history)}")
                response = client.get(f"/api/orders/{order}", "auditor")
                if response.ok and response.json["status"] == "paid":
                    due[order] = response.json["total"]["minor"]
        problems += [f"{order} is paid with a declined card" for order in self.declined & due.keys()]
        if len(due) < len(self.orders) / 2:
            problems.append(f"only {len(due)} of {len(self.orders)} orders are paid")
        return problems + self.problems_at_provider(due)

    def problems_at_provider(self, due: dict[str, int]) -> list[str]:
        held, kept = Counter(), Counter()
        with self.stripe.lock:
            for intent in self.stripe.account.all("payment_intent"):
                order, charge = intent["metadata"].get("bv_id"), self.stripe.account.objects.get(intent["latest_charge"], {})
                held[order] += intent["amount_capturable"]
                kept[order] += intent["amount_received"] - charge.get("amount_refunded", 0)
        return [f"the provider holds {held[order]} and keeps {kept[order]} for {order}, which owes {due.get(order, 0)}"
                for order in kept.keys() | due.keys() if (held[order], kept[order]) != (0, due.get(order, 0))]

    def run(self, kills: int) -> None:
        self.stock()
        with ThreadPoolExecutor(SHOPPERS) as pool:
            shoppers = [pool.submit(self.shop, shopper) for shopper in range(SHOPPERS)]
            try:
                self.kill_repeatedly(kills, shoppers)
            finally:
                self.stopping.set()
        for shopper in shoppers:
            shopper.result()


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--nodes", type=int, choices=(1, 3), default=1)
    parser.add_argument("--kills", type=int, default=100)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--other", type=Path, metavar="PROGRAM")
    options = parser.parse_args()
    with temporary_folder() as folder, ExitStack() as stack:
        stripe = stack.enter_context(closing(double.Stripe()))
        stripe.handle_error = lambda *_: None  # killed nodes break their connections
        key_file = Path(folder) / "stripe.key"
        key_file.write_text(double.KEY)
        cluster = Cluster(folder, settings=hosting("shop")) if options.nodes == 3 else None
        nodes = list(cluster.nodes.values()) if cluster else [Node(Path(folder) / "node", hosting("shop"))]
        if cluster:
            nodes[1].program = options.other
        for node, port in zip(nodes, free_ports(len(nodes))):
            node.settings.update({"BV_NODE_SAMPLE_DATA": "false", "BV_STRIPE_ENABLED": "true", "BV_STRIPE_URL": stripe.url,
                                  "BV_STRIPE_KEY": f"file:{key_file}", "BV_STRIPE_WEBHOOK_SECRET": "env:SIGNED_WITH",
                                  "SIGNED_WITH": double.WEBHOOK_SECRET, "BV_HTTP_LISTEN": f"127.0.0.1:{port}"})
            stack.enter_context(closing(node)).spawn()
        for node in nodes:
            node.wait_until_ready()
        rounds = Rounds(nodes, stripe, options.seed, options.other)
        rounds.run(options.kills)
        problems = rounds.problems_at(nodes[0])
        if cluster:
            at_rest(cluster)
            problems += [problem for node in nodes[1:] for problem in rounds.problems_at(node)]
    for problem in problems[:20]:
        print(f"FAILED: {problem}")
    print(f"{options.kills} kills on {options.nodes} nodes with seed {options.seed}: {len(rounds.orders)} orders, {len(problems)} problems")
    return int(bool(problems))


if __name__ == "__main__":
    sys.exit(main())
