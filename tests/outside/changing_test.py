"""docs/develop/schema-evolution.md: its three programs follow each other in a cluster, while people earn points and give them away."""
import itertools
import random
import threading
import unittest
from collections import Counter
from typing import Any

from author import AuthorTest
from bv_node import Unreachable, eventually, pause
from cluster import NAMES, Cluster

CARDS = [f"c{number}" for number in range(12)]
PEOPLE = 3


class changing_test(AuthorTest):
    def setUp(self) -> None:
        self.follow("develop/schema-evolution.md")
        self.cluster = Cluster(self.folder / "cluster", program=self.folder / "shop/shop-1")
        self.addCleanup(self.cluster.close)
        self.earned: list[tuple[str, int]] = []
        self.gifts: list[tuple[str, str, str, int]] = []
        self.failures: list[BaseException] = []
        self.enough = threading.Event()
        self.addCleanup(self.enough.set)

    def ask(self, method: str, path: str, body: Any = None, key: str | None = None) -> Any:
        """At one node after the other, until one answers."""
        for name in itertools.islice(itertools.cycle(random.sample(NAMES, len(NAMES))), 3000):
            try:
                answer = self.cluster.nodes[name].request(method, path, body, key=key, timeout_s=10)
                if answer.status not in (429, 503, 504):
                    assert answer.ok, f"{path}: {answer.body!r}"
                    return answer.json
            except Unreachable:
                pass
            pause(0.02)
        raise AssertionError(f"{path}: no node answers")

    def be_busy(self, person: int) -> None:
        chance = random.Random(person)
        try:
            for turn in itertools.takewhile(lambda _: not self.enough.is_set(), itertools.count()):
                (giver, taker), points, key = chance.sample(CARDS, 2), chance.randint(1, 20), f"{person}-{turn}"
                self.ask("POST", f"/api/cards/{giver}/points", {"points": points}, f"earn-{key}")
                self.earned.append((giver, points))
                self.ask("POST", f"/api/cards/{giver}/gifts", {"giftId": key, "to": taker, "points": points + 5}, f"give-{key}")
                self.gifts.append((f"{giver}.{key}", giver, taker, points + 5))
                assert giver in [row["id"] for row in self.ask("GET", "/api/cards")["items"]], "a read model that is half rebuilt was shown"
        except BaseException as fault:
            self.failures.append(fault)

    def more_gifts(self) -> None:
        before = len(self.gifts)
        eventually("people are served", lambda: self.failures or len(self.gifts) > before + 20, 120)
        self.assertEqual(self.failures, [])

    def roll_out(self, program: str) -> None:
        for name, node in self.cluster.nodes.items():
            self.more_gifts()
            self.assertEqual(node.stop(), 0)
            self.more_gifts()
            node.program = self.folder / "shop" / program
            self.cluster.revive(name)
        self.more_gifts()

    def ended(self, gift: str) -> Any:
        def look() -> Any:
            run = self.cluster.nodes["a"].request("GET", f"/api/sagas/gift-{gift}").json
            return run if run.get("status") in ("completed", "compensated", "parked") else None
        return eventually(f"the end of {gift}", look, 120)

    def test_contract_saga_and_read_model_change_and_nothing_is_lost(self) -> None:
        for node in self.cluster.nodes.values():
            node.spawn()
        for node in self.cluster.nodes.values():
            node.wait_until_ready()
        people = [threading.Thread(target=self.be_busy, args=(person,), daemon=True) for person in range(PEOPLE)]
        for one in people:
            one.start()
        self.assertIn("card.Event.thanked", self.typed("shop/shop-2 contracts check cluster/a/data"))
        self.roll_out("shop-2")
        self.assertEqual({self.ended(gift[0])["version"] for gift in list(self.gifts)}, {1}, "the new saga is dormant")
        self.roll_out("shop-3")
        self.enough.set()
        for one in people:
            one.join()
        self.assertEqual(self.failures, [])

        ever, given, thanks, ends = Counter[str](), Counter[str](), Counter[str](), Counter[tuple[int, str]]()
        for card, points in self.earned:
            ever[card] += points
        for key, giver, taker, points in self.gifts:
            run = self.ended(key)
            ends[run["version"], run["status"]] += 1
            if run["status"] == "completed":
                ever[taker] += points
                given[giver] += points
                thanks[giver] += run["version"] == 2
        print(f"{len(self.gifts)} gifts: {dict(ends)}", flush=True)
        self.assertEqual({end for end in ends if end[1] != "compensated"}, {(1, "completed"), (2, "completed")})
        cards = sorted(ever)
        self.assertEqual([self.ask("GET", f"/api/cards/{card}") for card in cards],
                         [{"points": ever[card] - given[card], "holds": [], "thanks": thanks[card]} for card in cards])
        for node in self.cluster.nodes.values():
            self.assertEqual(node.request("GET", "/api/cards").json["items"],
                             [{"id": card, "points": ever[card] - given[card], "everEarned": ever[card]} for card in cards])


if __name__ == "__main__":
    unittest.main(verbosity=2)
