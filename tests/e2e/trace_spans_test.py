"""The recent spans of a trace: from all nodes of a cluster, and only for those who may read them."""
import unittest
from pathlib import Path
from typing import Any

from bv_node import eventually, long_only, suspend, temporary_folder
from checked import Checked, bearer, code_of
from cluster import Cluster

TRACE = "4bf92f3577b34da6a3ce929d0e0e4736"
TRACED = {"traceparent": f"00-{TRACE}-00f067aa0ba902b7-01"}
SPANS = f"/api/bv/traces/{TRACE}/spans"


class permissions_test(unittest.TestCase):
    node: Checked
    keys: dict[str, dict[str, str]]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "rules.cedar").write_text('forbid (principal == User::"eve", action == Action::"cart.listen", resource);\n')
        cls.node = Checked.at(folder, {"BV_TRACING_ENABLED": "true", "BV_ACCESS_POLICIES": folder / "rules.cedar"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        grants = {"ann": ["--role", "customer"], "bob": ["--role", "customer"], "sam": ["--role", "staff"], "eve": ["--role", "admin"],
                  "ada": ["--role", "admin"], "far": ["--role", "admin", "--tenant", "acme"]}
        cls.keys = {name: bearer(cls.node.key(name, *options)) for name, options in grants.items()} | {"nobody": {}}
        assert cls.node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, headers=cls.keys["ann"] | TRACED).ok

    def spans(self, user: str, path: str = SPANS) -> list[dict[str, Any]]:
        return list(self.node.request("GET", path, headers=self.keys[user]).json.get("items", []))

    def test_a_span_of_an_entity_is_for_the_readers_of_its_events(self) -> None:
        eventually("an admin sees the request's span", lambda: any(span["kind"] == "server" for span in self.spans("ada")))
        entities = {user: {span.get("entity") for span in self.spans(user)} for user in self.keys}
        self.assertEqual(entities, {"ann": {"cart/ann"}, "sam": {"cart/ann"}, "ada": {"cart/ann", None},
                                    "bob": set(), "eve": set(), "far": set(), "nobody": set()})

    def test_the_sender_to_a_type_without_owners_is_hidden_as_in_its_events(self) -> None:
        path, trace = f"/api/bv/traces/{TRACE[::-1]}/spans", {"traceparent": f"00-{TRACE[::-1]}-00f067aa0ba902b7-01"}
        self.assertTrue(self.node.request("POST", "/api/inventory/MUG-1/receipts", {"quantity": 1}, headers=self.keys["ada"] | trace).ok)
        eventually("an admin sees the sender", lambda: any(span.get("user") and span.get("entity") for span in self.spans("ada", path)))
        self.assertEqual({(span["entity"], span.get("user"), span["attributes"].get("enduser.id")) for span in self.spans("sam", path)},
                         {("inventory/MUG-1", None, None)})

    def test_readers_of_only_some_events_see_no_spans(self) -> None:
        """A room's member reads its events since joining, and a customer those of a product while it is published."""
        product = self.node.request("GET", "/api/catalog/products?limit=1").json["items"][0]["id"]
        for digit, sender, entity, method, path, body in (
                ("2", "ann", "bv_room/tea", "PUT", "/api/bv/chat/rooms/tea", {"name": "Tea"}),
                ("3", "ada", f"product/{product}", "PATCH", f"/api/catalog/products/{product}", {"name": "Cup"})):
            trace_id = digit * 32
            response = self.node.request(method, path, body, headers=self.keys[sender] | {"traceparent": f"00-{trace_id}-00f067aa0ba902b7-01"})
            self.assertTrue(response.ok, response.body)
            spans, events = f"/api/bv/traces/{trace_id}/spans", f"/api/traces/{trace_id}"
            eventually(f"an admin sees {entity}", lambda: entity in {span.get("entity") for span in self.spans("ada", spans)})
            self.assertIn(entity, {item["event"]["partitionKey"] for item in self.spans("ann", events)})
            self.assertNotIn(entity, {span.get("entity") for span in self.spans("ann", spans)})

    def test_malformed_and_unknown_ids(self) -> None:
        self.assertEqual(code_of(self.node.request("GET", "/api/bv/traces/4bf9/spans", headers=self.keys["ada"])), "bad_parameter")
        for digit in "01":
            self.assertEqual(self.node.request("GET", f"/api/bv/traces/{digit * 32}/spans", headers=self.keys["ada"]).json,
                             {"recording": True, "truncated": False, "missingNodes": [], "items": []})


class cluster_test(unittest.TestCase):
    @long_only
    def test_any_node_has_the_spans_of_all_and_names_those_that_are_missing(self) -> None:
        cluster = Cluster(self.enterContext(temporary_folder()))
        for node in cluster.nodes.values():
            node.settings["BV_TRACING_ENABLED"] = "true"
        self.addCleanup(cluster.close)
        cluster.start()
        for name, node in cluster.nodes.items():
            self.assertTrue(node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, f"shopper-{name}", headers=TRACED).ok)

        def gathered(name: str) -> tuple[list[str], list[str]]:
            found = cluster.nodes[name].request("GET", SPANS, user="dev").json
            return sorted(span["node"] for span in found["items"] if span["name"] == "POST /api/cart/items"), sorted(found["missingNodes"])

        for name in cluster.nodes:
            eventually(f"{name} has all requests", lambda: gathered(name) == (["a", "b", "c"], []))
        suspend(cluster.nodes["c"].process.pid)
        try:
            self.assertEqual(gathered("a"), (["a", "b"], ["c"]))
        finally:
            cluster.nodes["c"].kill()
        cluster.nodes["b"].kill()
        self.assertEqual(gathered("a"), (["a"], ["b", "c"]))


if __name__ == "__main__":
    unittest.main(verbosity=2)
