#!/usr/bin/env python3
"""How long the requests of the console's entity pages take, on a node of its own with many carts and one that is long."""
import argparse
import json
import statistics
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from bv_node import Answer, Node, temporary_folder

LINES_A_REQUEST, SENDERS, ROUNDS = 1000, 3, 5
ITEM = {"sku": "MUG-1"}


def make_carts(node: Node, count: int) -> None:
    def send(first: int) -> None:
        numbers = range(first, min(count, first + LINES_A_REQUEST))
        lines = "".join(json.dumps({"entity": f"cart/c{number}", "command": "addItem", "body": ITEM}) + "\n" for number in numbers)
        answer = node.request("POST", "/api/commands", lines.encode(), "dev", headers={"Content-Type": "application/x-ndjson"}, timeout_s=300)
        assert answer.body.count(b'"status":200') == len(numbers), answer.body[:500]

    with ThreadPoolExecutor(SENDERS) as senders:
        list(senders.map(send, range(0, count, LINES_A_REQUEST)))


def make_long_cart(node: Node, events: int) -> None:
    """One after the other, so that each event lies in a batch of its own."""
    with node.connect() as line:
        for number in range(events):
            told = line.request("POST", f"/api/actors/cart/long/{'setQuantity' if number else 'addItem'}", ITEM | {"quantity": number % 2 + 1}, "dev")
            assert told.json["version"] == number + 1, told.body


def measure(node: Node, what: str, path: str, body: object = None) -> Answer:
    took = []
    for _ in range(ROUNDS):
        begun = time.perf_counter()
        answer = node.request("POST" if body else "GET", path, body, "dev")
        took.append(1000 * (time.perf_counter() - begun))
        assert answer.ok, (path, answer.body)
    print(f"{what:<42}{took[0]:>9.1f}{statistics.median(took):>9.1f}")
    return answer


def main() -> None:
    options = argparse.ArgumentParser(description=__doc__)
    options.add_argument("--entities", type=int, default=200_000)
    options.add_argument("--events", type=int, default=20_000, help="of the long one")
    wanted = options.parse_args()
    with temporary_folder() as folder:
        node = Node(Path(folder), {"BV_STORAGE_DURABILITY": "os"})
        try:
            node.start()
            make_long_cart(node, wanted.events)
            make_carts(node, wanted.entities)
            assert node.stop() == 0
            node.start()  # so that nothing is in the node's memory
            print(f"{f'{wanted.entities:,} carts, one of {wanted.events:,} events; ms':<42}{'first':>9}{'median':>9}")
            long = "/api/actors/cart/long"
            measure(node, "contracts", "/openapi.json")
            measure(node, "list with states", "/api/actors/cart?limit=25&with=state")
            measure(node, "the same, by a prefix", "/api/actors/cart?limit=25&with=state&prefix=c77")
            measure(node, "state", long)
            measure(node, "newest events", f"{long}/events/newest?limit=30")
            old = measure(node, "events from the middle", f"{long}/events/newest?limit=30&before={wanted.events // 2}").json["items"][0]["event"]
            measure(node, "state at the middle version", f"{long}/versions/{wanted.events // 2}")
            measure(node, "state before the newest snapshot (worst)", f"{long}/versions/{max(1, wanted.events - 300)}")
            measure(node, "try", f"{long}/addItem/try", ITEM)
            assert measure(node, "trace", f"/api/traces/{old['traceId']}?near={old['occurredAt']}").json["items"]
            measure(node, "trace that is nowhere", f"/api/traces/{'7' * 32}")
        finally:
            node.close()


if __name__ == "__main__":
    main()
