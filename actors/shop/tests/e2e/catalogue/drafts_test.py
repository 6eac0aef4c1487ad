"""What is not published is for who has `catalogue:read`, on every wire."""
# covers: protocols/edge/rights/withheld.cpp protocols/edge/rights/open_views.cpp
import json
import unittest
from pathlib import Path
from typing import Any

from bv_node import Node, binary, hosting, temporary_folder
from web_socket import WebSocket
from caf_clients import gateway_settings
from wires import WAYS, elements_of, grpc_body, run, shown, socket_of

HIDDEN = {"draft": {"draft": True}, "dated": {"from": "2100-01-01T00:00:00Z"}}


def token(*scopes: str) -> str:
    return run(binary(), "token", "boss", *scopes).stdout.strip()


def names_in(events: list[Any]) -> list[str]:
    return sorted(one["payload"].get("name", "removed " + one["payload"]["sku"]) for one in events)


class drafts_test(unittest.TestCase):
    def setUp(self) -> None:
        self.node = Node(Path(self.enterContext(temporary_folder())), hosting("shop") | {
            "BV_NODE_SAMPLE_DATA": "false", "BV_OUTBOUND_ALLOWED_NETWORKS": "127.0.0.1/32",
            "BV_MQTT_ENABLED": "true", **gateway_settings()})
        self.addCleanup(self.node.close)
        self.node.start()
        self.shopper, self.staff = token("product:read", "mqtt:connect"), token("product:read", "catalogue:read", "mqtt:connect")
        for name, publication in {**HIDDEN, "open": {"from": "2020-01-01T00:00:00Z"}}.items():
            self.tell(name, "create", sku=name, name=name, category="Mugs", price={"minor": 900, "currency": "USD"}, details={"publication": publication})

    def tell(self, product: str, command: str, **body: object) -> None:
        answer = self.node.request("POST", f"/api/actors/product/{product}/{command}", body, "mia")
        self.assertTrue(answer.ok, answer.body)

    def publish(self, product: str) -> None:
        self.tell(product, "update", name="published", details={"publication": {"draft": False}})

    def events(self, path: str, with_token: str) -> list[str]:
        return names_in(self.node.request("GET", path, headers=shown(with_token)).json["items"])

    def test_there_is_no_such_product_until_it_is_published(self) -> None:
        state = next(one for one in elements_of(self.node) if one["kind"] == "state" and one["type"] == "product")
        wishes = [{**state, "id": name} for name in ("draft", "dated", "open")]
        for name, way in (one for ways in WAYS.values() for one in ways.items() if one[0] not in ("batch", "SSE")):
            self.assertEqual(way(self.node, wishes, self.shopper), ["not_found", "not_found", ""], name)
            self.assertEqual(way(self.node, wishes, self.staff), ["", "", ""], name)
        self.publish("draft")
        self.assertEqual(self.node.request("GET", "/api/catalog/products/draft", headers=shown(self.shopper)).json["name"], "published")

    def test_its_history_begins_when_it_is_published(self) -> None:
        for number in range(3):
            self.tell("draft", "update", name=f"secret {number}")
        self.publish("draft")
        self.assertEqual(self.events("/api/actors/product/draft/events?limit=2", self.shopper), ["published"])
        self.assertEqual(self.events("/api/actors/product/draft/events?limit=2", self.staff), ["draft", "secret 0"])
        history = next(one for one in elements_of(self.node) if one["kind"] == "history" and one["type"] == "product")
        for who, secrets in ((self.shopper, 0), (self.staff, 3)):
            by_grpc = self.node.request("POST", "/" + history["grpc"], grpc_body({**history, "id": "draft"}), headers={"Content-Type": "application/grpc-web", **shown(who)})
            self.assertEqual((by_grpc.body.count(b"secret"), by_grpc.body.count(b"published")), (secrets, 1))

    def test_the_log_is_read_without_it(self) -> None:
        self.tell("dated", "remove")
        for who, names in ((self.shopper, ["open"]), (self.staff, ["dated", "draft", "open", "removed dated"])):
            for path in ("/api/events", "/api/events?type=product"):
                self.assertEqual(self.events(path, who), names, path)
            self.assertEqual(self.events("/api/events?entity=product/draft", who), [one for one in names if one == "draft"])
            by_rpc = run(binary(), "events", "--json", "--connect", socket_of(self.node), "--token", who, "--type", "product")
            self.assertEqual(names_in([json.loads(line) for line in by_rpc.stdout.splitlines()]), names, by_rpc.stderr)

    def test_who_listens_hears_of_it_when_it_is_published(self) -> None:
        lines = [WebSocket(self.node.port, shown(who)) for who in (self.shopper, self.shopper, self.staff)]
        for line, wish in zip(lines, ({"types": ["product"]}, {"entity": "product/draft", "after": ""}, {"types": ["product"]})):
            self.addCleanup(line.close)
            self.assertNotIn("problem", line.ask({"type": "subscribe", "id": 1, **wish}))
        self.tell("draft", "update", name="secret")
        self.publish("draft")
        self.assertEqual([line.next()["event"]["payload"]["name"] for line in lines], ["published", "published", "secret"])

    def test_the_consoles_requests_are_no_way_round(self) -> None:
        scopes = ("product:read:any", "product:write")
        stranger, staff, draft = token(*scopes), token(*scopes, "catalogue:read"), "/api/actors/product/draft"
        for path, body in (("/api/actors/product", None), (f"{draft}/events/newest", None), (f"{draft}/versions/1", None), (f"{draft}/update/try", {"name": "x"})):
            told = [self.node.request("POST" if body else "GET", path, body, headers=shown(who)) for who in (stranger, staff)]
            self.assertEqual([one.status for one in told], [403, 200], path)
            self.assertIn("catalogue:read", told[0].json["detail"])
        trace = self.node.request("GET", f"{draft}/events", headers=shown(staff)).json["items"][0]["traceId"]
        found = [self.node.request("GET", f"/api/traces/{trace}", headers=shown(who)).json["items"] for who in (stranger, staff)]
        self.assertEqual([bool(events) for events in found], [False, True])

    def test_a_webhook_is_no_way_round(self) -> None:
        wish = {"url": f"http://127.0.0.1:{self.node.port}/healthz", "events": ["product"], "secret": "whsec_" + "A" * 32}
        refused = self.node.request("POST", "/api/webhooks", wish, headers=shown(token("webhook:manage:any", "product:read"))).json
        self.assertEqual(refused["code"], "scope_missing")
        self.assertIn("catalogue:read", refused["detail"])


if __name__ == "__main__":
    unittest.main()
