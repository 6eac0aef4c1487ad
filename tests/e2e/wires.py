"""Every way into a node. Each is given wishes, which are lines of contract_elements.cpp with the `id` of an entity, and tells for each the code that it is
refused with: "" if it is not, None if that can't be asked this way."""
import json
import os
import re
import subprocess
from collections.abc import Callable
from contextlib import closing
from itertools import takewhile
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlencode

from basp_bytes import error_code
from bv_node import Node, binary
from caf_clients import RawClient
from mqtt_client import Client
from mqtt_packets import Packet, Type
from web_socket import WebSocket

TIMEOUT_S = 120
Wish = dict[str, Any]
Way = Callable[[Node, list[Wish], str], list[str | None]]


def socket_of(node: Node) -> str:
    return str(Path(node.folder) / "data" / "rpc.sock")


def rpc_place(node: Node, token: str) -> str:
    """On the socket, who shows nothing is the folder's owner."""
    return socket_of(node) if token else str(node.log_line("listening")["address"])


def shown(token: str) -> dict[str, str]:
    return {"Authorization": f"Bearer {token}"} if token else {}


def refusal_in(said: str) -> str:
    """Of a program that was not let in."""
    found = re.search(r"\b(bad_token|token_expired|login_required)\b", said)
    assert found, said
    return found[1]


def run(*command: object, text: str = "") -> subprocess.CompletedProcess[str]:
    return subprocess.run([str(word) for word in command], input=text, capture_output=True, text=True, timeout=TIMEOUT_S)


def as_lua(value: Any) -> str:
    """A JSON value as a Lua script says it."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"[{json.dumps(name)}] = {as_lua(one)}" for name, one in value.items()) + "}"
    if isinstance(value, list):
        return "{" + ", ".join(map(as_lua, value)) + "}"
    return json.dumps(value, ensure_ascii=False)  # Lua has no \uXXXX escapes


def elements_of(node: Node) -> list[Wish]:
    done = run(os.environ["BV_CONTRACT_ELEMENTS"], "unix:" + socket_of(node))
    assert done.returncode == 0, done.stderr
    return [json.loads(line) for line in done.stdout.splitlines()]


def told_by_rpc(node: Node, wishes: list[Wish], token: str = "", user: str = "") -> list[str]:
    done = run(os.environ["BV_CONTRACT_ELEMENTS"], "unix:" + socket_of(node), user, token, text="".join(json.dumps(one) + "\n" for one in wishes))
    assert done.returncode == 0, done.stderr
    return done.stdout.splitlines()


def names_its_entity(route: dict[str, str]) -> bool:
    return "{" in route["path"]


def one_by_one(way: Callable[[Node, Wish, str], str | None]) -> Way:
    return lambda node, wishes, token: [way(node, one, token) for one in wishes]


def entity_of(wish: Wish) -> str:
    return f"{wish['type']}/{wish['id']}"


def by_http(node: Node, token: str, method: str, path: str, body: object = None, headers: dict[str, str] | None = None) -> str:
    answer = node.request(method, path, body, headers=shown(token) | (headers or {}))
    return str(answer.json.get("code", "")) if not answer.ok or path == "/api/commands" else ""


def generic_request(wish: Wish) -> tuple[str, str] | None:
    if wish["kind"] == "query":
        return None
    actor = f"/api/actors/{wish['type']}/{quote(wish['id'], safe='')}"
    if wish["kind"] == "events":
        return "GET", "/api/events?" + urlencode({"type": wish["event"], "entity": entity_of(wish)})
    return ("POST", f"{actor}/{wish['command']}") if wish["kind"] == "command" else ("GET", actor + "/events" * (wish["kind"] == "history"))


def generic_route(node: Node, wish: Wish, token: str) -> str | None:
    request = generic_request(wish)
    return by_http(node, token, *request, wish.get("body")) if request else None


def own_route(node: Node, wish: Wish, token: str) -> str | None:
    if not wish.get("routes"):
        return None
    route, body = wish["routes"][0], dict(wish.get("body", {}))
    path = re.sub(r"\{(\w+)\}", lambda name: quote(str(body.pop(name[1], wish.get("id"))), safe=""), route["path"])
    if route["method"] == "GET":
        return by_http(node, token, "GET", path + "?" + urlencode(body))
    return by_http(node, token, route["method"], path, body)


def batch(node: Node, wish: Wish, token: str) -> str | None:
    if wish["kind"] != "command":
        return None
    line = json.dumps({"entity": entity_of(wish), "command": wish["command"], "body": wish["body"]}).encode()
    return by_http(node, token, "POST", "/api/commands", line, {"Content-Type": "application/x-ndjson"})


def event_stream(node: Node, wish: Wish, token: str) -> str | None:
    if wish["kind"] != "events":
        return None
    with node.connect() as line:
        line.http.request("GET", "/api/events/stream?" + urlencode({"type": wish["event"], "entity": entity_of(wish)}), headers=shown(token))
        answer = line.http.getresponse()
        return "" if answer.status == 200 else str(json.load(answer)["code"])


def http2(node: Node, wish: Wish, token: str) -> str | None:
    if not (request := generic_request(wish)):
        return None
    body = ["--json", json.dumps(wish["body"])] if "body" in wish else []
    done = run("curl", "-sS", "--http2-prior-knowledge", *(["--oauth2-bearer", token] if token else []), *body, f"http://127.0.0.1:{node.port}{request[1]}")
    said = json.loads(done.stdout)
    return str(said["code"]) if "detail" in said else ""


def web_socket(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    line = WebSocket(node.port, {})
    if refused := line.ask({"type": "hello", "id": "hello", **({"token": token} if token else {})}).get("problem"):
        line.close()
        return [refused["code"]] * len(wishes)
    told: list[str | None] = []
    for number, wish in enumerate(wishes):
        if wish["kind"] == "query":
            message = {"type": "query", "name": wish["name"], "parameters": wish["body"]}
        elif wish["kind"] == "command":
            message = {"type": "command", "entity": entity_of(wish), "command": {wish["command"]: wish["body"]}}
        elif wish["kind"] == "state":
            message = {"type": "get", "entity": entity_of(wish)}
        else:
            message = {"type": "subscribe", "entity": entity_of(wish), "types": [wish.get("event", wish["type"])]}
        told.append(line.ask({**message, "id": number}).get("problem", {}).get("code", ""))
    line.close()
    return told


def graphql_request(wish: Wish) -> dict[str, Any]:
    if wish["kind"] == "query":
        arguments = ", ".join(f"{name}: {json.dumps(value)}" for name, value in wish["body"].items())
        return {"query": f"{{ it: {wish['name'][0].lower()}{wish['name'][1:]}{arguments and f'({arguments})'} {{ __typename }} }}"}
    kind, named = re.sub(r"_(\w)", lambda letter: letter[1].upper(), wish["type"]), f"id: {json.dumps(wish['id'])}"
    if wish["kind"] == "events":
        return {"query": f"subscription {{ it: {kind}Events({named}, types: {json.dumps(wish['event'])}) {{ type }} }}"}
    if wish["kind"] != "command":
        return {"query": f"{{ it: {kind}{'History' * (wish['kind'] == 'history')}({named}) {{ __typename }} }}"}
    field = kind + wish["command"][0].upper() + wish["command"][1:]
    head, given = (f"($input: {field[0].upper()}{field[1:]}Input!)", ", input: $input") if wish["graphql"] else ("", "")
    return {"query": f"mutation {head} {{ it: {field}({named}{given}) {{ errors {{ reason }} }} }}", "variables": {"input": wish["graphql"]}}


def graphql_code(answer: dict[str, Any]) -> str:
    if "detail" in answer:  # a stream that may be retried is rejected with a problem
        return str(answer["code"])
    if "errors" in answer:
        return str(answer["errors"][0]["extensions"]["code"])
    it = answer["data"]["it"]
    return "not_found" if it is None else str(it["errors"][0]["reason"]) if isinstance(it, dict) and it.get("errors") else ""


def graphql(node: Node, wish: Wish, token: str) -> str | None:
    with node.connect() as line:
        accepted = "text/event-stream" if wish["kind"] == "events" else "application/json"
        line.http.request("POST", "/api/graphql", json.dumps(graphql_request(wish)), {"Content-Type": "application/json", "Accept": accepted, **shown(token)})
        answer = line.http.getresponse()
        first = answer.readline()
        return "" if first == b":\n" else graphql_code(json.loads(answer.readline().removeprefix(b"data:") if first.startswith(b"event:") else first))


def graphql_socket(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    """A subscription that is let in says nothing, and a token that is not closes the socket: tests/protocols/graphql has both."""
    if by_http(node, token, "GET", "/api"):
        return [None] * len(wishes)
    line = WebSocket(node.port, {}, path="/api/graphql")
    line.send({"type": "connection_init", "payload": shown(token)})
    assert line.next() == {"type": "connection_ack"}

    def ask(wish: Wish) -> str:
        said = line.ask({"type": "subscribe", "id": "it", "payload": graphql_request(wish)})
        assert said["type"] == "next" and line.next()["type"] == "complete", said
        return graphql_code(said["payload"])

    told = [None if one["kind"] == "events" else ask(one) for one in wishes]
    line.close()
    return told


def grpc_body(wish: Wish) -> bytes:
    def varint(number: int) -> bytes:
        return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)

    def field(number: int, value: str | int) -> bytes:
        if isinstance(value, int):
            return varint(number << 3) + varint(value)
        return varint(number << 3 | 2) + varint(len(value.encode())) + value.encode()

    if wish["kind"] == "query":
        message = b"".join(field(wish["numbers"][name], value) for name, value in wish["body"].items())
    elif wish["kind"] == "command":
        message = bytes.fromhex(wish["protobuf"]) + field(1001, wish["id"])
    else:
        message = field(1, wish["id"]) + (field(2, wish["event"]) if wish["kind"] == "events" else b"")
    return len(message).to_bytes(5) + message


def grpc(node: Node, wish: Wish, token: str) -> str | None:
    """What is refused has its status among the first fields."""
    command = ["curl", "-sSiN", "--http2-prior-knowledge", *(["--oauth2-bearer", token] if token else []), "-H", "Content-Type: application/grpc",
               "--max-time", str(TIMEOUT_S), "--data-binary", "@-", f"http://127.0.0.1:{node.port}/{wish['grpc']}"]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as curl:
        assert curl.stdin and curl.stdout
        curl.stdin.write(grpc_body(wish))
        curl.stdin.close()
        assert curl.stdout.readline().startswith(b"HTTP/2 200")
        fields = dict(line.decode().strip().split(": ", 1) for line in takewhile(bytes.strip, curl.stdout))
        curl.kill()
    return fields.get("bv-code", "")


def grpc_web(node: Node, wish: Wish, token: str) -> str | None:
    with node.connect() as line:
        line.http.request("POST", "/" + wish["grpc"], grpc_body(wish), {"Content-Type": "application/grpc-web", **shown(token)})
        answer = line.http.getresponse()
        return "" if answer.read(5)[0] == 0 else answer.read().decode().split("bv-code: ")[1].strip()


def rpc(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    place = rpc_place(node, token)
    done = run(os.environ["BV_CONTRACT_ELEMENTS"], "unix:" * ("/" in place) + place, "", token, text="".join(json.dumps(one) + "\n" for one in wishes))
    return list(done.stdout.splitlines()) if done.returncode == 0 else [refusal_in(done.stdout + done.stderr)] * len(wishes)


def command_line(node: Node, wish: Wish, token: str) -> str | None:
    if wish["kind"] not in ("command", "state"):
        return None
    words = ["ask", entity_of(wish), wish["command"], json.dumps(wish["body"])] if wish["kind"] == "command" else ["get", entity_of(wish)]
    done = run(binary(), *words, "--json", "--connect", rpc_place(node, token), "--token", token, "--tenant", "default")
    return "" if done.returncode == 0 else str(json.loads(done.stdout or done.stderr)["error"]["code"])


def repl(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    def expression(wish: Wish) -> str | None:
        if wish["kind"] == "query":
            return re.sub(r"(?<!^)([A-Z])", r"_\1", wish["name"]).lower() + as_lua(wish["body"])
        actor = f"{wish['type']}({json.dumps(wish['id'])})"
        if wish["kind"] == "command":
            return f"{actor}:{wish['command']}{as_lua(wish['body'])}"
        return {"state": actor + ".state", "history": actor + ":history()"}.get(wish["kind"])

    lines = [f'do local ok, why = pcall(function() return {one} end) print(ok and "" or why.code) end' for one in map(expression, wishes) if one]
    done = run(binary(), "repl", "--connect", rpc_place(node, token), "--token", token, "-", text="\n".join(lines))
    told = iter(done.stdout.splitlines() if done.returncode == 0 else [refusal_in(done.stderr)] * len(lines))
    return [next(told) if expression(one) else None for one in wishes]


def caf_gateway(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    def request(wish: Wish) -> tuple[str, ...]:
        if wish["kind"] == "query":
            return "query", wish["name"], json.dumps(wish["body"])
        if wish["kind"] == "command":
            return "command", entity_of(wish), wish["command"], json.dumps(wish["body"]), ""
        if wish["kind"] == "state":
            return "read", entity_of(wish)
        return "subscribe", wish.get("event", wish["type"]), entity_of(wish), ""

    def ask(wish: Wish) -> str:
        with closing(RawClient(node)) as client:
            return error_code(client.request("login", token)) or error_code(client.request(*request(wish)))

    return list(map(ask, wishes))


def mqtt(node: Node, wishes: list[Wish], token: str) -> list[str | None]:
    """A reason string starts with the error code."""
    def code_of(response: Packet) -> str:
        return str(response.properties["reason_string"].partition(":")[0]) if response.code >= 0x80 else ""

    def ask(wish: Wish) -> str:
        if wish["kind"] == "query":
            return code_of(client.publish(f"$bv/queries/{wish['name']}", json.dumps(wish["body"])))
        if wish["kind"] == "command":
            return code_of(client.publish(f"$bv/commands/{entity_of(wish)}/{wish['command']}", json.dumps(wish["body"])))
        if wish["kind"] == "state":
            return code_of(client.publish(f"$bv/state/{entity_of(wish)}"))
        event = re.sub(r"_(\w)", lambda letter: letter[1].upper(), wish["event"].split(".")[2]) if "event" in wish else "#"
        client.send_subscribe(f"$bv/events/{entity_of(wish)}/{event}", options=0)
        return code_of(client.expect(Type.SUBACK))

    with Client(node.mqtt_port) as client:
        rejection = code_of(client.connect(password=token or None))
        return [rejection or ask(wish) for wish in wishes]


# By the protocols of protocols/meson.build. Those without a way offer nothing of the contracts.
WAYS: dict[str, dict[str, Way]] = {
    "tls": {},
    "cluster": {},
    "telemetry": {},  # its routes are in no contract; telemetry_test.py checks their authorization
    "devices": {},  # its routes are in no contract; devices_test.py checks their authorization
    "http_client": {},
    "services": {},  # a callback needs only the secret in its URL; services_test.py checks it
    "http": {"HTTP/2": one_by_one(http2)},
    "rest": {"own route": one_by_one(own_route), "generic route": one_by_one(generic_route), "batch": one_by_one(batch), "SSE": one_by_one(event_stream)},
    "websocket": {"WebSocket": web_socket},
    "graphql": {"GraphQL": one_by_one(graphql), "graphql-ws": graphql_socket},
    "grpc": {"gRPC": one_by_one(grpc), "gRPC-Web": one_by_one(grpc_web)},
    "rpc": {"RPC": rpc, "bv": one_by_one(command_line), "REPL": repl},
    "caf_gateway": {"CAF": caf_gateway},
    "mqtt": {"MQTT": mqtt},
    "admin": {},
    "access": {},
    "kafka": {},  # its principal comes from the config; tests/brokers/kafka checks its authorization
    "amqp": {},  # likewise, tests/brokers/amqp
    "postgres": {},  # only sends events
    "connector": {},
    "web": {},  # serves only pages
    "webhook": {},
    "smtp": {},
    "notifications": {},
    "xml": {},
    "stripe": {},
    "tracing": {},
    "soap": {},  # the simulated gateway reaches no entity
    "s3": {},  # it serves no client
}
