"""Experiments on a real node: a whole run, purchases and comments as goals, a restart, and who may do what."""
import hashlib
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of

EXPERIMENTS, EXPOSURES = "/api/bv/experiments", "/api/bv/exposures"
ARMS = [{"variant": "control"}, {"variant": "fresh"}]


def variant_of(experiment: str, run: int, user: str) -> str:
    """As the manual describes it, for two equal arms."""
    digest = hashlib.sha256(f"{experiment}/{run}/{user}".encode()).digest()
    return ARMS[int.from_bytes(digest[8:16], "big") % 2]["variant"]


class experiments_test(unittest.TestCase):
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), hosting("feed", "shop"))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def ok(self, user: str, method: str, path: str, body: object = None) -> Any:
        answer = self.node.request(method, path, body, user)
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def start(self, experiment: str, **plan: object) -> None:
        self.ok("mia", "POST", f"{EXPERIMENTS}/{experiment}/start", {"plan": {"arms": ARMS, "size": 100, **plan}})

    def run_of(self, experiment: str) -> Any:
        return next(run for run in self.ok("mia", "GET", EXPERIMENTS)["items"] if run["experiment"] == experiment)

    def conversions_of(self, experiment: str) -> int:
        return sum(arm["conversions"] for arm in self.run_of(experiment)["arms"])

    def test_a_run_gets_its_verdict_at_the_planned_size_and_keeps_it_after_a_crash(self) -> None:
        self.start("banner", goal="reported", windowSeconds=5)
        users = [f"user-{number}" for number in range(110)]
        for user in users:
            variant = self.ok(user, "GET", "/api/bv/assignment?experiment=banner")["variant"]
            self.assertEqual(variant, variant_of("banner", 1, user))
            if user == users[99]:
                self.assertEqual(self.run_of("banner")["verdict"], "collecting")
            self.ok(user, "POST", EXPOSURES, {"experiment": "banner"})
            if variant == "fresh":
                self.ok(user, "POST", f"{EXPOSURES}/banner/goal", {})
        self.ok(users[0], "POST", EXPOSURES, {"experiment": "banner"})
        eventually("the last window has ended", lambda: self.run_of("banner")["verdict"] == "different")
        run = self.run_of("banner")
        fresh = sum(variant_of("banner", 1, user) == "fresh" for user in users[:100])
        self.assertEqual([(arm["participants"], arm["conversions"]) for arm in run["arms"]], [(100 - fresh, 0), (fresh, fresh)])
        self.assertGreater(run["arms"][1]["difference"]["low"], 0.8)

        self.node.kill()
        self.node.start()
        self.assertEqual(self.run_of("banner"), run)
        self.ok("mia", "POST", f"{EXPERIMENTS}/banner/stop", {})
        self.assertEqual(self.ok(users[0], "GET", "/api/bv/assignment?experiment=banner"), {})
        self.assertEqual(code_of(self.node.request("POST", EXPOSURES, {"experiment": "banner"}, "late")), "experiment_not_assigned")

    def test_a_paid_order_is_a_goal(self) -> None:
        self.start("shelf", goal="purchase")
        self.ok("buyer", "POST", EXPOSURES, {"experiment": "shelf"})
        self.ok("buyer", "POST", "/api/cart/items", {"sku": "MUG-1"})
        self.assertEqual(self.conversions_of("shelf"), 0)
        self.ok("buyer", "POST", "/api/orders", {})
        eventually("the purchase is counted", lambda: self.conversions_of("shelf") == 1)

    def test_the_ranked_feed_names_its_experiment_and_a_comment_is_a_goal(self) -> None:
        self.ok("rita", "PUT", "/api/bv/feed/me", {"name": "Rita"})
        self.ok("rita", "POST", "/api/bv/feed/me/posts", {"postId": "p1", "text": "Hello"})
        self.start("feed-ranking", goal="feedComment")
        self.assertNotIn("experiment", self.ok("rita", "GET", "/api/bv/feed/home"))
        self.ok("rita", "POST", EXPOSURES, {"experiment": self.ok("rita", "GET", "/api/bv/feed/home?order=ranked")["experiment"]})
        self.ok("rita", "POST", "/api/bv/feed/users/rita/posts/p1/comments", {"text": "Again"})
        self.assertEqual(self.conversions_of("feed-ranking"), 1)

    def test_staff_run_experiments_and_customers_only_take_part(self) -> None:
        node = Checked.at(Path(self.enterContext(temporary_folder())), hosting("feed", "shop"))
        self.addCleanup(node.close)
        node.start()
        staff, customer = bearer(node.key("mia", "--role", "staff")), bearer(node.key("ada", "--role", "customer"))
        start = {"plan": {"arms": ARMS, "goal": "reported", "size": 100}}
        self.assertEqual(code_of(node.request("POST", f"{EXPERIMENTS}/banner/start", start, headers=customer)), "scope_missing")
        self.assertTrue(node.request("POST", f"{EXPERIMENTS}/banner/start", start, headers=staff).ok)
        self.assertEqual(code_of(node.request("GET", EXPERIMENTS, headers=customer)), "scope_missing")
        self.assertEqual(node.request("POST", EXPOSURES, {"experiment": "banner"}).status, 401)
        self.assertTrue(node.request("POST", EXPOSURES, {"experiment": "banner"}, headers=customer).ok)
        self.assertEqual(node.request("GET", EXPOSURES, headers=customer).json["exposures"][0]["variant"], variant_of("banner", 1, "ada"))
        self.assertIn("banner", str(node.told("privacy", "export", "ada")))


if __name__ == "__main__":
    unittest.main(verbosity=2)
