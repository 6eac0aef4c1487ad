"""A traceparent enters and leaves a real node by every protocol. Kafka and AMQP need brokers: see tests/brokers."""
# covers: protocols/http_client/client_span.cpp
import base64
import hmac
import itertools
import json
import subprocess
import threading
import time
import unittest
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from bv_node import FIXTURE, FIXTURE_LUA, ROOT, Node, eventually, hosting, needs_apps, temporary_folder
from caf_clients import RawClient, gateway_settings
from mock_service import MockService, Request, Response
from mqtt_client import Client
from remote_handlers import each, selling
from span_collector import Span, SpanCollector, Trace, new_trace
from traced_requests import ENTRIES, MUG, add_item_message, add_item_mutation, by_rest, by_rpc
from web_socket import WebSocket

EMAIL = "grace.hopper@example.com"
PROVIDER_SECRET = "sk_test_provider_secret"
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
[remote]
aggregates = ["{contract} {url}/handler"]
manifests = ["manifest.json {url}/workflows"]
contracts = ["{types}"]
[services.partner]
url = "{url}/partner"
"""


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
        (folder / "manifest.json").write_text('{"sagas": [{"name": "purchase", "input": "Trial"}]}')
        (folder / "node.toml").write_text(cls.collector.table + config)
        cls.node = Node(folder, settings, config=folder / "node.toml")
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def post(self, path: str, body: Any, user: str, trace: Trace) -> Any:
        response = self.node.request("POST", path, body, user, headers=trace.context)
        self.assertTrue(response.ok, response.body)
        return response

    def outgoing_request(self, path: str, trace: Trace) -> Request:
        def matches(request: Request) -> bool:
            return request.path.startswith(path) and trace.id in request.headers.get("traceparent", "")
        found: Request = eventually(f"a request to {path} in the trace", lambda: next(filter(matches, self.mock.requests), None))
        self.assertEqual(found.headers.get("tracestate"), trace.state)
        return found

    def client_span(self, request: Request, trace: Trace) -> Span:
        """The span that the request's header names. It must descend from the trace's first request."""
        span = self.collector.span_of(request.headers["traceparent"])
        self.assertEqual((span["kind"], span["name"], span["tags"]["server.port"]), ("CLIENT", request.method, str(self.mock.server_port)))
        self.assertEqual(span["tags"]["url.full"], self.mock.url + "/REDACTED")
        self.collector.wait_for_path(span, self.collector.entry_span(trace))
        return span

    def stored_events(self, user: str) -> Any:
        return self.node.request("GET", f"/api/actors/cart/{user}/events", user=user).json["items"]

    def stored_trace_ids(self, user: str) -> list[str]:
        return [event["traceId"] for event in self.stored_events(user)]

    def event_properties(self, user: str, send: Callable[[], object]) -> dict[str, str]:
        """The user properties with which an MQTT subscriber gets the event that `send` causes."""
        with Client(self.node.mqtt_port) as subscriber:
            subscriber.connect(user=user)
            subscriber.subscribe(f"$bv/events/cart/{user}/#")
            send()
            return dict(subscriber.receive().properties["user_properties"])

    def assert_not_recorded(self, text: str) -> None:
        self.assertNotIn(text, json.dumps(self.collector.spans()))


class PropagationTest(TracedCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.start_mocks()
        handler = each(selling(1))
        cls.mock.respond = lambda request: Response(*handler(json.loads(request.body)["calls"])) if request.path == "/handler" else Response()
        cls.start_node(CONFIG.format(url=cls.mock.url, contract=ROOT / "docs/examples/remote/show.capnp",
                                     types=ROOT / "tests/e2e/remote_project/types.capnp"),
                       BV_MQTT_ENABLED="true", BV_REMOTE_TIMEOUT_MS="60000", **gateway_settings(),
                       **hosting(), BV_LUA_FILES=f"{FIXTURE_LUA},workflow.lua")

    def handler_call(self, trace: Trace) -> Any:
        def calls() -> list[Any]:
            batches = [request.body for request in list(self.mock.requests) if request.path in ("/handler", "/workflows")]
            return [call for batch in batches for call in json.loads(batch)["calls"] if trace.id in json.dumps(call)]
        return eventually("the handler is called in the trace", calls)[0]

    def test_every_protocol_continues_the_callers_trace(self) -> None:
        for name, entry in ENTRIES.items():
            with self.subTest(name):
                user, trace = f"sampled-{name}", new_trace()
                returned = entry.send(self.node, user, trace.context)
                span = self.collector.entry_span(trace)
                self.assertEqual((span["kind"], span["name"]), (entry.kind, entry.span_name))
                expected = entry.tags | {"bv.tenant": "default"}
                self.assertEqual({key: span["tags"].get(key) for key in expected}, expected)
                self.assertEqual(returned, f"00-{trace.id}-{span['id']}-01" if entry.responds_with_traceparent else None)
                self.assertEqual(self.stored_trace_ids(user), [trace.id])
                command = self.collector.wait_for("the command", trace.id, lambda candidate: "bv.command" in candidate["tags"])
                self.assertEqual((command["tags"]["enduser.id"], command["tags"]["bv.entity.id"]), (user, user))
                self.collector.wait_for_path(command, span)

    def test_every_protocol_passes_on_an_unsampled_trace_and_records_nothing(self) -> None:
        traces = {name: new_trace(sampled=False) for name in ENTRIES}
        for name, trace in traces.items():
            with self.subTest(name):
                ENTRIES[name].send(self.node, f"unsampled-{name}", trace.context)
                self.assertEqual(self.stored_trace_ids(f"unsampled-{name}"), [trace.id])
        later = new_trace()  # spans are exported in order
        by_rest(self.node, "later", later.context)
        self.collector.entry_span(later)
        self.assertEqual([name for name, trace in traces.items() if self.collector.spans(trace.id)], [])

    def test_every_protocol_starts_a_trace_for_a_malformed_traceparent(self) -> None:
        traces = (Trace("0" * 32, "00f067aa0ba902b7", "01"), Trace(new_trace().id, "0" * 16, "01"))
        for (name, entry), trace in itertools.product(ENTRIES.items(), traces):
            with self.subTest(name, header=trace.header):
                user = f"malformed-{name}-{trace.span_id}"
                entry.send(self.node, user, trace.context)
                [trace_id] = self.stored_trace_ids(user)
                self.assertNotEqual(trace_id, trace.id)
                self.assertEqual(self.collector.wait_for("the root", trace_id, lambda span: "parentId" not in span)["name"], entry.span_name)

    def test_every_protocol_but_caf_passes_on_the_tracestate(self) -> None:
        for name, sampled in itertools.product(ENTRIES, (True, False)):
            with self.subTest(name, sampled=sampled):
                user, trace = f"state-{name}-{sampled}", new_trace(sampled)
                properties = self.event_properties(user, lambda: ENTRIES[name].send(self.node, user, trace.context))
                self.assertRegex(properties["traceparent"], f"^00-{trace.id}-[0-9a-f]{{16}}-{trace.flags}$")
                self.assertEqual(properties.get("tracestate"), None if name == "caf" else trace.state)

    def test_a_repeated_traceparent_property_starts_a_trace(self) -> None:
        trace = new_trace()
        with Client(self.node.mqtt_port) as client:
            client.connect(user="twice")
            client.subscribe("$bv/responses/#")
            client.publish("$bv/commands/cart/twice/addItem", json.dumps(MUG), user_properties=[("traceparent", trace.header)] * 2)
            client.receive()
        [trace_id] = self.stored_trace_ids("twice")
        self.assertNotEqual(trace_id, trace.id)

    def test_websocket_messages_inherit_the_tracestate_of_the_handshake(self) -> None:
        trace = new_trace()
        with closing(WebSocket(self.node.port, {"X-User-Id": "heir", **trace.context})) as connection:
            self.assertEqual(self.event_properties("heir", lambda: connection.ask(add_item_message("heir")))["tracestate"], trace.state)

    def test_caf_reads_and_queries_continue_the_callers_trace(self) -> None:
        with closing(RawClient(self.node)) as client:
            client.request("login", "", "reader", "")
            for request in (("read", "cart/reader"), ("query", "SearchProducts", "{}")):
                trace = new_trace()
                client.request(*request, trace.header)
                span = self.collector.entry_span(trace)
                self.assertEqual((span["name"], span["tags"]["enduser.id"]), (f"gateway_actor/{request[0]}", "reader"))

    def test_a_request_whose_client_has_gone_is_a_failed_span(self) -> None:
        respond, released, trace = self.mock.respond, threading.Event(), new_trace()
        self.addCleanup(setattr, self.mock, "respond", respond)
        self.addCleanup(released.set)
        self.mock.respond = lambda request: respond(request) if released.wait() else None
        # The node notices a closed connection at once only with HTTP/2.
        with subprocess.Popen(["curl", "-s", "--http2-prior-knowledge", "--json", '{"order": "o-1"}', "-H", "X-User-Id: ada",
                               "-H", f"traceparent: {trace.header}", f"http://127.0.0.1:{self.node.port}/api/shows/s2/sales"]) as client:
            self.handler_call(trace)
            client.kill()
        eventually("only this request has a connection", lambda: b"\nbv_http_connections_open 1\n" in self.node.request("GET", "/metrics").body)
        released.set()
        self.assertEqual(self.collector.entry_span(trace)["tags"]["error"], "response_not_sent")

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
        traceparent = self.event_properties("watched", lambda: by_rest(self.node, "watched", trace.context))["traceparent"]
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
        span = self.collector.span_of(self.handler_call(trace)["context"]["traceparent"])
        self.assertEqual((span["kind"], span["name"]), ("CLIENT", "show/decide"))
        self.assertEqual(self.handler_call(trace)["context"]["tracestate"], trace.state)
        self.collector.wait_for_path(span, self.collector.entry_span(trace))

    def test_a_remote_workflow_gets_the_trace_of_its_start(self) -> None:
        trace = new_trace()
        self.post("/api/bv/sagas/purchase-1/start", {"definition": "purchase", "input": "{}"}, "boss", trace)
        self.collector.wait_for_path(self.collector.span_of(self.handler_call(trace)["traceparent"]), self.collector.entry_span(trace))
        self.assertEqual(self.handler_call(trace)["tracestate"], trace.state)


class StopTest(TracedCase):
    def test_a_node_stops_while_a_traced_decision_waits_for_its_handler(self) -> None:
        self.start_mocks()
        released = threading.Event()
        self.addCleanup(released.set)
        self.mock.respond = lambda _: None if released.wait() else None
        contract = ROOT / "docs/examples/remote/show.capnp"
        self.start_node(f'[remote]\naggregates = ["{contract} {self.mock.url}/handler"]\n', **hosting(),
                        BV_REMOTE_TIMEOUT_MS="3000", BV_HTTP_DRAIN_TIMEOUT_MS="100")
        with self.node.connect() as connection:
            connection.http.request("POST", "/api/shows/s1/sales", '{"order": "o-1"}', {"Content-Type": "application/json", "X-User-Id": "ada"})
            eventually("the handler is called", lambda: any(b"decide" in request.body for request in list(self.mock.requests)))
            self.assertEqual(self.node.stop(), 0, self.node.log[-2000:])


class WithoutTracingTest(TracedCase):
    """What clients of a node without `[tracing]` rely on."""

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Node(Path(cls.enterClassContext(temporary_folder())), FIXTURE | {"BV_MQTT_ENABLED": "true"})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def test_the_commands_of_a_websocket_are_in_the_trace_that_its_correlation_id_names(self) -> None:
        with closing(WebSocket(self.node.port, {"X-User-Id": "plain"})) as connection:
            for _ in range(2):
                connection.ask(add_item_message("plain"))
        with closing(WebSocket(self.node.port, {"X-User-Id": "graphql"}, path="/api/graphql")) as connection:
            connection.send({"type": "connection_init"})
            connection.next()
            for number in "12":
                connection.ask({"type": "subscribe", "id": number, "payload": add_item_mutation("graphql")})
        for user in ("plain", "graphql"):
            correlation_id = self.stored_events(user)[0]["correlationId"]
            self.assertEqual(self.stored_trace_ids(user), [correlation_id] * 2)

    def test_a_trace_is_not_continued_if_the_span_id_is_invalid(self) -> None:
        for number, span_id in enumerate(("0" * 16, "00F067AA0BA902B7")):
            for send in (by_rest, by_rpc):
                user, trace = f"{send.__name__}-{number}", Trace(new_trace().id, span_id, "01")
                send(self.node, user, trace.context)
                [trace_id] = self.stored_trace_ids(user)
                self.assertNotEqual(trace_id, trace.id)

    def test_an_rpc_command_is_stored_with_its_own_traceparent_and_no_correlation_id(self) -> None:
        trace = new_trace()
        with Client(self.node.mqtt_port) as subscriber:
            subscriber.connect(user="exact")
            subscriber.subscribe("$bv/events/cart/exact/#")
            by_rpc(self.node, "exact", trace.context)
            event = subscriber.receive()
        self.assertEqual(json.loads(event.text)["correlationId"], "")
        self.assertEqual(dict(event.properties["user_properties"])["traceparent"], trace.header)
        self.assertEqual(dict(event.properties["user_properties"])["tracestate"], trace.state)


@needs_apps
class DevicesTest(TracedCase):
    def test_twin_patches_and_telemetry_continue_the_callers_trace(self) -> None:
        self.start_mocks()
        self.start_node("", BV_MQTT_ENABLED="true", **hosting("devices"))
        self.assertTrue(self.node.request("PUT", "/api/bv/devices/pump", {}, "boss").ok)
        with Client(self.node.mqtt_port) as device:
            device.connect(user="boss")
            for topic, pattern in (("devices/pump/telemetry", "telemetry"), ("devices/pump/twin/reported", "devices/+/twin/+")):
                trace = new_trace()
                self.assertLess(device.publish(topic, '{"flow": 5}', user_properties=[("traceparent", trace.header)]).code, 0x80)
                span = self.collector.entry_span(trace)
                self.assertEqual((span["kind"], span["name"]), ("CONSUMER", f"process {pattern}"))
        self.collector.wait_for_path(self.collector.wait_for("the command", trace.id, lambda found: "bv.command" in found["tags"]), span)


@needs_apps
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
                self.start_node(table.format(url=self.mock.url), SECRET=PROVIDER_SECRET, **hosting("shop"))
                trace, cart_trace = new_trace(), new_trace()
                self.post("/api/cart/items", MUG, "ada", cart_trace)
                tags = self.collector.entry_span(cart_trace)["tags"]
                self.assertEqual((tags["http.route"], tags["url.path"]), ("/api/cart/items", "/api/cart/items"))
                self.post("/api/orders", {"orderId": "o-1", "email": EMAIL, "payWith": {"token": "pm_card_visa"}}, "ada", trace)
                span = self.collector.span_of(self.outgoing_request("/", trace).headers["traceparent"])
                self.assertEqual((span["kind"], span["tags"]["http.response.status_code"], span["tags"]["error"]), ("CLIENT", "503", "503"))
                # The saga is still retrying, so the spans above the call have not ended.
                self.assertEqual(self.collector.span_of(f"00-{trace.id}-{span['parentId']}-01")["tags"]["service.peer.name"], "payment-processor")
                for text in ("hopper", "pm_card_visa", "provider_secret"):
                    self.assert_not_recorded(text)
                if name == "stripe":
                    self.check_stripe_webhook()

    def check_stripe_webhook(self) -> None:
        metadata = {"bv_payment": "", "bv_shop": "shop", "bv_tenant": "default", "bv_purpose": "order", "bv_id": "o-1"}
        body = json.dumps({"type": "checkout.session.completed", "data": {"object": {"id": "cs_1", "metadata": metadata}}}).encode()
        trace, now = new_trace(), int(time.time())
        signature = hmac.new(PROVIDER_SECRET.encode(), f"{now}.".encode() + body, "sha256").hexdigest()
        self.node.request("POST", "/webhooks/stripe", body, headers={"Stripe-Signature": f"t={now},v1={signature}", "traceparent": trace.header})
        command = self.collector.wait_for("the signal", trace.id, lambda span: span["name"] == "saga receive")
        self.collector.wait_for_path(command, self.collector.entry_span(trace))


if __name__ == "__main__":
    unittest.main()
