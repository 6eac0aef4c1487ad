"""What a partner gets of a real node, judged by the standard's own library."""
# covers: protocols/webhook/signer.cpp, protocols/webhook/vetting.cpp, protocols/webhook/domain/views/endpoints.cpp, protocols/webhook/domain/domain.cpp
# covers: protocols/webhook/lag.cpp
import json
import os
import subprocess
import threading
import unittest
from pathlib import Path

from bv_node import Node, eventually, temporary_folder
from checked import Browser, Checked, bearer, code_of
from receiver import AT_HOME, TAKEN, Endpoint, Receiver, Request, add_item, answer, new_secret, open_wallet


def verdicts(*pairs: tuple[Request, str]) -> list[str]:
    lines = "".join(json.dumps({"secret": secret, "headers": one.headers, "body": one.body}) + "\n" for one, secret in pairs)
    return subprocess.run(["node", Path(__file__).with_name("verify.mjs"), os.environ["RECEIVER_MODULES"]], input=lines,
                          capture_output=True, text=True, check=True, timeout=60).stdout.split()


class with_receivers(unittest.TestCase):
    def receiver(self) -> Receiver:
        made = Receiver()
        self.addCleanup(made.close)
        return made


class delivery_test(with_receivers):
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), AT_HOME)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def endpoint(self, *events: str) -> tuple[Receiver, Endpoint]:
        far = self.receiver()
        made = Endpoint(self.node, far.url, list(events))
        self.addCleanup(self.node.request, "DELETE", made.path)
        return far, made

    def test_the_standards_library_takes_it_also_while_the_secret_is_rotated(self) -> None:
        add_item(self.node, "before")
        far, endpoint = self.endpoint("cart.item_added")
        first, second, third = endpoint.secret, new_secret(), new_secret()
        add_item(self.node, "ada")
        [plain] = far.wait_for(1)
        [logged] = self.node.request("GET", "/api/events?entity=cart/ada").json["items"]
        self.assertEqual(plain.event, {"type": logged["eventType"], "timestamp": logged["occurredAt"], "id": logged["eventId"], "tenant": "default",
                                       "entity": "cart/ada", "version": 1, "data": logged["payload"]})
        self.assertEqual((plain.path, plain.headers["webhook-id"]), ("/hooks?from=shop", logged["eventId"]))

        def first_with(signatures: int) -> Request:
            """A rotation takes a moment to reach the courier."""
            def look() -> Request | None:
                count = len(far.requests)
                open_wallet(self.node, f"unheard-{count}")
                add_item(self.node, f"buyer-{count}")
                last = far.wait_for(count + 1)[-1]
                return last if len(last.headers["webhook-signature"].split()) == signatures else None
            found: Request = eventually(f"{signatures} signatures", look)
            return found

        endpoint.tell("/secrets", secret=second)
        during = first_with(2)
        endpoint.tell("/secrets", secret=third, overlapSeconds=0)
        after = first_with(1)
        forged = Request(plain.path, plain.headers, plain.body.replace("ada", "eve"), 0)
        self.assertEqual(verdicts((plain, first), (during, first), (during, second), (after, third)), ["taken"] * 4)
        self.assertEqual(verdicts((plain, second), (after, first), (after, second), (forged, first)), ["refused"] * 4)
        self.assertEqual(len({one.client_port for one in far.requests[1:]}), 1)
        shown = [self.node.request("GET", path).body.decode() for path in (endpoint.path, "/api/webhooks", "/api/events?type=bv_webhook", "/metrics")]
        self.assertIn("rotated", shown[2])
        self.assertNotIn("whsec_", "".join(shown) + self.node.log)
        self.assertRegex(shown[3], r'bv_webhook_attempts_total\{outcome="delivered"\} [1-9]')

    def test_a_redirect_fails_410_disables_and_a_resume_goes_on_in_order(self) -> None:
        far, endpoint = self.endpoint("cart")
        elsewhere = self.receiver()
        far.answers = lambda _: answer(307, f"Location: {elsewhere.url}", "Retry-After: 3600", body=b"inner knowledge")
        add_item(self.node, "bob")
        add_item(self.node, "bob")
        [tried] = eventually("it is noted", lambda: endpoint.get("/attempts?onlyFailed=true")["items"])
        self.assertEqual((tried["status"], tried["entity"], tried["problem"]), (307, "cart/bob", ""))
        self.assertGreater(endpoint.get()["live"]["retries"][0]["nextAt"][:16], tried["at"][:13] + ":59")
        far.answers = lambda _: answer(410)
        endpoint.tell("/resume")
        endpoint.wait_until(status="disabled", disabledFor="gone")
        far.answers = lambda _: b"HTTP/1.1 103 Early Hints\r\n\r\n" + answer(200, body=b"x" * 100_000)
        endpoint.tell("/resume")
        endpoint.wait_until(status="active", delivered=2)
        self.assertEqual([one.event["version"] for one in far.requests], [1, 1, 1, 2])
        self.assertEqual(len({(one.headers["webhook-id"], one.body) for one in far.requests}), 2)
        self.assertEqual(endpoint.facts(), ["created", "aimed", "resumed", "disabled", "resumed", "recovered"])
        self.assertEqual([one["status"] for one in endpoint.get("/attempts")["items"]], [200, 200, 410, 307])
        self.assertEqual(elsewhere.requests, [])

    def test_a_receiver_that_hangs_holds_up_no_other_and_a_replay_sends_the_same_again(self) -> None:
        (slow, _), (quick, endpoint) = self.endpoint("account"), self.endpoint("account")
        release = threading.Event()
        self.addCleanup(release.set)
        slow.answers = lambda _: TAKEN if release.wait() else b""
        quick.hangs_up = True
        for number in range(50):
            open_wallet(self.node, f"saver-{number}")
        endpoint.wait_until(delivered=50, failed=0)
        self.assertEqual(len(slow.wait_for(32)), 32)
        endpoint.tell("/replays", since=endpoint.get()["createdAt"])
        came = quick.wait_for(100)
        self.assertEqual({one.body for one in came[:50]}, {one.body for one in came[50:]})
        release.set()
        slow.wait_for(50)

    def test_the_list_shows_the_lag_of_a_paused_and_of_a_failing_endpoint(self) -> None:
        (far, endpoint), (_, idle) = self.endpoint("cart"), self.endpoint("payment")

        def listed(webhook: Endpoint) -> dict[str, object]:
            [row] = self.node.request("GET", f"/api/webhooks?webhook={webhook.id}").json["items"]
            return dict(row)

        eventually("delivery has started", lambda: endpoint.get()["live"]["cursor"] and idle.get()["live"]["cursor"])
        far.answers = lambda _: answer(500, "Retry-After: 3600")
        add_item(self.node, "late")
        [event] = self.node.request("GET", "/api/events?entity=cart/late").json["items"]
        endpoint.wait_until(failed=1)
        row = listed(endpoint)
        self.assertEqual((row["problem"], row["retrying"], row["oldestPendingAt"]), ("failing", 1, event["occurredAt"]))
        self.assertNotEqual(row["lagEvents"], 0)
        self.assertEqual(row.keys() & {"hears", "live", "tenant"}, set())
        self.assertEqual(listed(idle)["lagEvents"], 0)

        far.answers = lambda _: TAKEN
        endpoint.tell("/resume")
        eventually("it has caught up", lambda: (listed(endpoint)["lagEvents"], listed(endpoint)["problem"]) == (0, ""))
        endpoint.tell("/pause")
        eventually("the node has paused it", lambda: b'bv_webhook_endpoints{status="paused"} 1' in self.node.request("GET", "/metrics").body)
        add_item(self.node, "late")
        self.assertNotEqual(listed(endpoint)["lagEvents"], 0)
        self.assertEqual(self.node.request("GET", "/api/webhooks?webhook=other").json["items"], [])

    def test_what_is_wrong_is_said_at_once(self) -> None:
        sound = {"url": "https://partner.invalid/", "events": ["cart"], "secret": new_secret()}
        for field, wrong, code in (("url", "https://ann@partner.invalid/", "bad_url"), ("events", ["crat"], "unknown_event"), ("events", ["bv_apikey"], "unknown_event"),
                                   ("events", ["webhooks.*"], "unknown_event"), ("secret", "x" * 40, "bad_secret")):
            self.assertEqual(code_of(self.node.request("POST", "/api/webhooks", {**sound, field: wrong})), code)
        _, endpoint = self.endpoint("payment")
        self.assertEqual(code_of(self.node.request("POST", endpoint.path + "/replays", {"after": "?"})), "bad_cursor")


class rights_test(with_receivers):
    def node(self, settings: dict[str, str]) -> Checked:
        made = Checked.at(Path(self.enterContext(temporary_folder())), {"BV_NODE_SAMPLE_DATA": "false", **settings})
        self.addCleanup(made.close)
        made.start()
        return made

    def test_an_endpoint_is_no_way_around_scopes_or_tenants(self) -> None:
        node, far, theirs = self.node(AT_HOME), self.receiver(), self.receiver()
        admin = bearer(node.key("boss", "--role", "admin"))
        endpoint = Endpoint(node, far.url, ["*"], admin, tell="ops@partner.invalid")
        Endpoint(node, theirs.url, ["*"], bearer(node.key("boss", "--role", "admin", "--tenant", "acme")))
        aim = {"url": far.url, "events": ["cart"]}
        for scopes, code in ((["cart:read:any"], "scope_missing"), (["webhook:manage"], "scope_missing"), (["webhook:manage", "cart:read"], "not_yours")):
            limited = bearer(node.key("boss", "--role", "admin", *(f"--scope={one}" for one in scopes)))
            self.assertEqual(code_of(node.request("POST", "/api/webhooks", aim | {"secret": new_secret()}, headers=limited)), code)
            self.assertEqual(code_of(node.request("PUT", endpoint.path, aim, headers=limited)), code)
        for user, tenant in (("ann", "acme"), ("bob", "default"), ("cy", "acme"), ("di", "default")):
            open_wallet(node, user, bearer(node.key(user, "--role", "customer", "--tenant", tenant)))
        endpoint.wait_until(delivered=2, tell="ops@partner.invalid")
        self.assertEqual({one.event["entity"] for one in far.requests}, {"account/bob", "account/di"})
        self.assertEqual({one.event["entity"] for one in theirs.wait_for(2)}, {"account/ann", "account/cy"})
        self.assertEqual(verdicts((far.requests[0], endpoint.secret)), ["taken"])

        staff = bearer(node.key("clerk", "--role", "staff"))
        self.assertEqual([row["id"] for row in node.request("GET", "/api/webhooks", headers=staff).json["items"]], [endpoint.id])
        self.assertEqual(code_of(node.request("GET", endpoint.path, headers=staff)), "scope_missing")
        self.assertNotIn(endpoint.secret.encode(), node.all_that_it_wrote())

    def test_the_secret_goes_with_who_gave_it_and_a_new_one_goes_on(self) -> None:
        node, far = self.node(AT_HOME), self.receiver()
        ada = Browser(node).sign_up("ada@example.com").principal()
        admin = bearer(node.key("boss", "--role", "admin"))
        self.assertTrue(node.request("PUT", f"/api/people/{ada}/roles", {"roles": ["admin"]}, headers=admin).ok)
        endpoint = Endpoint(node, far.url, ["account"], bearer(node.key(ada, "--scope=*:any")))
        endpoint.tell("/pause")
        node.told("privacy", "erase", "ada@example.com", "--yes")
        endpoint.headers = admin
        endpoint.tell("/resume")
        endpoint.wait_until(status="disabled", disabledFor="secret_erased")
        open_wallet(node, "boss", endpoint.headers)
        endpoint.tell("/secrets", secret=(secret := new_secret()))
        endpoint.tell("/resume")
        self.assertEqual(verdicts((far.wait_for(1)[0], secret)), ["taken"])

    def test_the_tests_own_receiver_is_refused_unless_its_network_is_allowed(self) -> None:
        node, far = self.node({}), self.receiver()
        admin = bearer(node.key("boss", "--role", "admin"))
        self.assertEqual(code_of(node.request("POST", "/api/webhooks", {"url": far.url, "events": ["cart"], "secret": new_secret()}, headers=admin)), "address_refused")
        by_name = Endpoint(node, far.url.replace("127.0.0.1", "localhost"), ["account"], admin)
        open_wallet(node, "boss", admin)
        self.assertRegex(eventually("it is noted", lambda: by_name.get("/attempts")["items"])[0]["problem"], "^address_refused")
        self.assertEqual(far.requests, [])


if __name__ == "__main__":
    unittest.main()
