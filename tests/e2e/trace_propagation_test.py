"""A traceparent enters and leaves a real node by every protocol. Kafka and AMQP need brokers: see tests/brokers."""
# covers: protocols/http_client/client_span.cpp
import base64
import json
import subprocess
import unittest
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from basp_bytes import error_code
from bv_node import ROOT, Node, eventually, temporary_folder
from caf_clients import RawClient, gateway_settings
from mock_service import MockService, Request, Response
from mqtt_client import Client
from remote_handlers import each, selling
from span_collector import Span, SpanCollector, Trace, new_trace
from web_socket import WebSocket
from wires import TIMEOUT_S, told_by_rpc

MUG = {"sku": "MUG-1"}
MUTATION = 'mutation { cartAddItem(input: {sku: "MUG-1"}) { errors { reason } } }'
ADD_ITEM_METHOD = "ecommerce.cart.v1.CartService/AddItem"
ADD_ITEM_FRAME = b"\0\0\0\0\x07\x0a\x05MUG-1"
EMAIL = "grace.hopper@example.com"
WORKFLOW = """
saga("subscribe", {
  input = {email = "text"},
  run = function(run, input)
    run:call(http("partner", "POST", {"subscribers", input.email}, {json = {url = run:callback("done")}}))
    run:wait({"done"}, hours(1))
  end})
"""
CONFIG = """
[auth]
operators = ["boss"]
[outbound]
allowed_networks = ["127.0.0.0/8"]
[lua]
files = ["workflow.lua"]
[remote]
aggregates = ["{contract} {url}/handler"]
[services.partner]
url = "{url}/partner"
"""


# Each of these adds an item to the user's cart, and returns the response's traceparent if the protocol has one.

def by_rest(node: Node, user: str, traceparent: str) -> str | None:
    return str(node.request("POST", "/api/cart/items", MUG, user, headers={"traceparent": traceparent}).headers["traceparent"])


def by_graphql(node: Node, user: str, traceparent: str) -> str | None:
    return str(node.request("POST", "/api/graphql", {"query": MUTATION}, user, headers={"traceparent": traceparent}).headers["traceparent"])


def by_graphql_socket(node: Node, user: str, traceparent: str) -> str | None:
    with closing(WebSocket(node.port, {"X-User-Id": user}, path="/api/graphql")) as connection:
        connection.send({"type": "connection_init"})
        assert connection.next() == {"type": "connection_ack"}
        connection.ask({"type": "subscribe", "id": "1", "payload": {"query": MUTATION, "extensions": {"traceparent": traceparent}}})
    return None


def by_grpc(node: Node, user: str, traceparent: str) -> str | None:
    printed = subprocess.run(["curl", "-sSi", "--http2-prior-knowledge", "-H", "Content-Type: application/grpc", "-H", f"X-User-Id: {user}",
                              "-H", f"traceparent: {traceparent}", "--data-binary", "@-", f"http://127.0.0.1:{node.port}/{ADD_ITEM_METHOD}"],
                             input=ADD_ITEM_FRAME, capture_output=True, check=True, timeout=TIMEOUT_S).stdout
    return printed.partition(b"traceparent: ")[2].split()[0].decode()


def by_grpc_web(node: Node, user: str, traceparent: str) -> str | None:
    headers = {"Content-Type": "application/grpc-web", "traceparent": traceparent}
    return str(node.request("POST", "/" + ADD_ITEM_METHOD, ADD_ITEM_FRAME, user, headers=headers).headers["traceparent"])


def add_item_message(user: str) -> dict[str, Any]:
    return {"type": "command", "id": 1, "entity": f"cart/{user}", "command": {"addItem": MUG}}


def by_websocket(node: Node, user: str, traceparent: str) -> str | None:
    with closing(WebSocket(node.port, {"X-User-Id": user})) as connection:
        return connection.ask(add_item_message(user) | {"traceparent": traceparent}).get("traceparent")


def by_rpc(node: Node, user: str, traceparent: str) -> str | None:
    command = {"kind": "command", "type": "cart", "id": user, "command": "addItem", "body": MUG, "traceparent": traceparent}
    assert told_by_rpc(node, [command], user=user) == [""]
    return None


def by_caf(node: Node, user: str, traceparent: str) -> str | None:
    with closing(RawClient(node)) as client:
        assert error_code(client.request("login", "", user, "")) == ""
        assert error_code(client.request("command", f"cart/{user}", "addItem", json.dumps(MUG), "", traceparent)) == ""
    return None


def by_mqtt(node: Node, user: str, traceparent: str) -> str | None:
    with Client(node.mqtt_port) as client:
        client.connect(user=user)
        client.subscribe("$bv/responses/#")
        client.publish(f"$bv/commands/cart/{user}/addItem", json.dumps(MUG), user_properties=[("traceparent", traceparent)])
        return str(dict(client.receive().properties["user_properties"])["traceparent"])


@dataclass
class Entry:
    send: Callable[[Node, str, str], str | None]
    kind: str
    span_name: str
    tags: dict[str, str]
    responds_with_traceparent: bool = True


GRPC_TAGS = {"rpc.system": "grpc", "rpc.service": "ecommerce.cart.v1.CartService", "rpc.method": "AddItem", "rpc.grpc.status_code": "0"}
ENTRIES = {
    "rest": Entry(by_rest, "SERVER", "POST /api/cart/items",
                  {"http.request.method": "POST", "http.route": "/api/cart/items", "http.response.status_code": "200"}),
    "graphql": Entry(by_graphql, "SERVER", "POST /api/graphql", {"graphql.operation.type": "mutation"}),
    "graphql-ws": Entry(by_graphql_socket, "SERVER", "mutation", {"graphql.operation.type": "mutation"}, False),
    "grpc": Entry(by_grpc, "SERVER", ADD_ITEM_METHOD, GRPC_TAGS),
    "grpc-web": Entry(by_grpc_web, "SERVER", ADD_ITEM_METHOD, GRPC_TAGS),
    "websocket": Entry(by_websocket, "SERVER", "bv.v1/command", {"rpc.system": "websocket"}),
    "rpc": Entry(by_rpc, "SERVER", "Node/ask", {"rpc.system": "capnp"}, False),
    "caf": Entry(by_caf, "SERVER", "gateway_actor/command", {"rpc.system": "caf"}, False),
    "mqtt": Entry(by_mqtt, "CONSUMER", "process $bv/commands/#", {"messaging.system": "mqtt", "messaging.operation.type": "process"}),
}


class TracedCase(unittest.TestCase):
    collector: SpanCollector
    mock: MockService
    node: Node

    @classmethod
    def start_mocks(cls) -> None:
        cls.collector = cls.enterClassContext(closing(SpanCollector()))
        cls.mock = cls.enterClassContext(closing(MockService()))

    @classmethod
    def start_node(cls, config: str, **settings: str) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        (folder / "workflow.lua").write_text(WORKFLOW)
        (folder / "node.toml").write_text(cls.collector.table + config)
        cls.node = Node(folder, settings, config=folder / "node.toml")
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def post(self, path: str, body: Any, user: str, trace: Trace) -> Any:
        response = self.node.request("POST", path, body, user, headers={"traceparent": trace.header})
        self.assertTrue(response.ok, response.body)
        return response

    def outgoing_request(self, path: str, trace: Trace) -> Request:
        def matches(request: Request) -> bool:
            return request.path.startswith(path) and trace.id in request.headers.get("traceparent", "")
        found: Request = eventually(f"a request to {path} in the trace", lambda: next(filter(matches, self.mock.requests), None))
        return found

    def client_span(self, request: Request, trace: Trace) -> Span:
        """The span that the request's header names. It must descend from the trace's first request."""
        span = self.collector.span_of(request.headers["traceparent"])
        self.assertEqual((span["kind"], span["name"], span["tags"]["server.port"]), ("CLIENT", request.method, str(self.mock.server_port)))
        self.collector.wait_for_path(span, self.collector.entry_span(trace))
        return span

    def assert_not_recorded(self, text: str) -> None:
        self.assertNotIn(text, json.dumps(self.collector.spans()))


class PropagationTest(TracedCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_mocks()
        handler = each(selling(1))
        cls.mock.respond = lambda request: Response(*handler(json.loads(request.body)["calls"])) if request.path == "/handler" else Response()
        cls.start_node(CONFIG.format(url=cls.mock.url, contract=ROOT / "docs/examples/remote/show.capnp"),
                       BV_MQTT_ENABLED="true", **gateway_settings())

    def stored_trace_ids(self, user: str) -> list[str]:
        return [event["traceId"] for event in self.node.request("GET", f"/api/actors/cart/{user}/events", user=user).json["items"]]

    def test_every_protocol_continues_the_callers_trace(self) -> None:
        for name, entry in ENTRIES.items():
            with self.subTest(name):
                user, trace = f"sampled-{name}", new_trace()
                returned = entry.send(self.node, user, trace.header)
                span = self.collector.entry_span(trace)
                self.assertEqual((span["kind"], span["name"]), (entry.kind, entry.span_name))
                expected = entry.tags | {"bv.tenant": "default"}
                self.assertEqual({key: span["tags"].get(key) for key in expected}, expected)
                self.assertEqual(returned, f"00-{trace.id}-{span['id']}-01" if entry.responds_with_traceparent else None)
                self.assertEqual(self.stored_trace_ids(user), [trace.id])
                command = self.collector.wait_for("the command", trace.id, lambda candidate: "bv.command" in candidate["tags"])
                self.collector.wait_for_path(command, span)

    def test_every_protocol_passes_on_an_unsampled_trace_and_records_nothing(self) -> None:
        traces = {name: new_trace(sampled=False) for name in ENTRIES}
        for name, trace in traces.items():
            with self.subTest(name):
                ENTRIES[name].send(self.node, f"unsampled-{name}", trace.header)
                self.assertEqual(self.stored_trace_ids(f"unsampled-{name}"), [trace.id])
        later = new_trace()  # spans are exported in order
        by_rest(self.node, "later", later.header)
        self.collector.entry_span(later)
        self.assertEqual([name for name, trace in traces.items() if self.collector.spans(trace.id)], [])

    def test_every_protocol_starts_a_trace_for_a_malformed_traceparent(self) -> None:
        for name, entry in ENTRIES.items():
            with self.subTest(name):
                entry.send(self.node, f"malformed-{name}", f"00-{'0' * 32}-00f067aa0ba902b7-01")
                [trace_id] = self.stored_trace_ids(f"malformed-{name}")
                self.assertEqual(self.collector.wait_for("the root", trace_id, lambda span: "parentId" not in span)["name"], entry.span_name)

    def test_websocket_messages_share_a_trace_only_if_the_handshake_has_one(self) -> None:
        trace = new_trace()
        for user, headers in {"shared": {"traceparent": trace.header}, "separate": {}}.items():
            with closing(WebSocket(self.node.port, {"X-User-Id": user, **headers})) as connection:
                for _ in range(2):
                    self.assertNotIn("traceparent", connection.ask(add_item_message(user)))
        self.assertEqual(self.stored_trace_ids("shared"), [trace.id] * 2)
        self.assertEqual(len(set(self.stored_trace_ids("separate"))), 2)

    def test_a_rejected_request_has_its_code_but_not_its_url(self) -> None:
        for path, name, code in ((f"/api/actors/cart/nobody?email={EMAIL}", "GET /api/actors/", None), (f"/{EMAIL}/x", "GET", "no_such_route")):
            with self.subTest(path):
                trace = new_trace()
                response = self.node.request("GET", path, user="boss", headers={"traceparent": trace.header})
                span = self.collector.entry_span(trace)
                self.assertTrue(span["name"].startswith(name), span)
                self.assertNotIn("nobody", span["name"])
                self.assertEqual((span["tags"]["bv.rejection"], span["tags"].get("error")), (code or response.json["code"], None))
        self.assert_not_recorded("hopper")

    def test_an_event_carries_its_trace_to_webhooks_and_mqtt_subscribers(self) -> None:
        secret = "whsec_" + base64.b64encode(bytes(range(32))).decode()
        endpoint = {"url": f"{self.mock.url}/hooks?key=hook-secret", "events": ["cart.item_added"], "secret": secret}
        location = self.post("/api/webhooks", endpoint, "boss", new_trace()).headers["location"]
        self.addCleanup(self.node.request, "DELETE", location, user="boss")
        trace = new_trace()
        with Client(self.node.mqtt_port) as subscriber:
            subscriber.connect(user="watched")
            subscriber.subscribe("$bv/events/cart/watched/#")
            by_rest(self.node, "watched", trace.header)
            traceparent = dict(subscriber.receive().properties["user_properties"])["traceparent"]
        self.collector.wait_for_path(self.collector.span_of(traceparent), self.collector.entry_span(trace))
        request = self.outgoing_request("/hooks", trace)
        self.assertEqual(self.client_span(request, trace)["tags"]["messaging.message.id"], request.headers["webhook-id"])
        self.assert_not_recorded("hook-secret")

    def test_a_service_gets_the_trace_and_no_span_has_its_path_or_callback_secret(self) -> None:
        trace, callback_trace = new_trace(), new_trace()
        self.post("/api/bv/sagas/subscribe-1/start", {"definition": "subscribe", "input": json.dumps({"email": EMAIL})}, "boss", trace)
        request = self.outgoing_request("/partner", trace)
        callback = urlsplit(json.loads(request.body)["url"]).path
        self.post(callback, {}, "boss", callback_trace)
        self.assertEqual(self.client_span(request, trace)["tags"]["http.response.status_code"], "200")
        self.assertTrue(self.collector.entry_span(callback_trace)["name"].endswith("/{tenant}/{saga}/{secret}"))
        self.assert_not_recorded(callback.rpartition("/")[2])
        self.assert_not_recorded("hopper")

    def test_a_remote_handler_gets_the_trace_in_its_call(self) -> None:
        trace = new_trace()
        self.post("/api/shows/s1/sales", {"order": "o-1"}, "ada", trace)
        calls = [call for request in self.mock.requests if request.path == "/handler" for call in json.loads(request.body)["calls"]]
        [decision] = [call for call in calls if call["op"] == "decide"]
        span = self.collector.span_of(decision["context"]["traceparent"])
        self.assertEqual((span["kind"], span["name"]), ("CLIENT", "show/decide"))
        self.collector.wait_for_path(span, self.collector.entry_span(trace))


class PaymentProviderTest(TracedCase):
    PROVIDERS = {
        "stripe": '[stripe]\nenabled = true\nurl = "{url}"\nkey = "env:SECRET"\nwebhook_secret = "env:SECRET"\nreturn_url = "https://shop.example"\n',
        "soap": '[soap]\nenabled = true\nurl = "{url}/soap"\nusername = "shop"\npassword = "env:SECRET"\n',
    }

    def test_a_failed_request_to_a_provider_is_a_span_of_the_checkout(self) -> None:
        for name, table in self.PROVIDERS.items():
            with self.subTest(name):
                self.start_mocks()
                self.mock.respond = lambda request: Response(503)
                self.start_node(table.format(url=self.mock.url), SECRET="sk_test_provider_secret")
                trace = new_trace()
                self.post("/api/cart/items", MUG, "ada", new_trace())
                self.post("/api/orders", {"orderId": "o-1", "email": EMAIL, "payWith": {"token": "pm_card_visa"}}, "ada", trace)
                span = self.collector.span_of(self.outgoing_request("/", trace).headers["traceparent"])
                self.assertEqual((span["kind"], span["tags"]["http.response.status_code"], span["tags"]["error"]), ("CLIENT", "503", "503"))
                # The saga is still retrying, so the spans above the call have not ended.
                self.assertEqual(self.collector.span_of(f"00-{trace.id}-{span['parentId']}-01")["tags"]["peer.service"], "payment-processor")
                for text in ("hopper", "pm_card_visa", "provider_secret"):
                    self.assert_not_recorded(text)


if __name__ == "__main__":
    unittest.main()
