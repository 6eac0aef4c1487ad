"""A command with a trace context on every protocol that needs no broker, and the span that it must have."""
import json
import subprocess
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass
from typing import Any

from basp_bytes import error_code
from bv_node import Node
from caf_clients import RawClient
from carts import add_item
from mqtt_client import Client
from web_socket import WebSocket
from wires import TIMEOUT_S, told_by_rpc

Context = dict[str, str]  # traceparent, and optionally tracestate
MUG = {"sku": "MUG-1"}
ADD_ITEM_ROUTE = "/api/actors/{type}/{id}/{command}"
ADD_ITEM_METHOD = "ecommerce.cart.v1.CartService/AddItem"


def add_item_mutation(user: str) -> dict[str, Any]:
    return {"query": 'mutation { cartAddItem(id: "%s", input: {sku: "MUG-1"}) { errors { reason } } }' % user}


def add_item_frame(user: str) -> bytes:
    message = b"\x0a\x05MUG-1\xca\x3e" + bytes([len(user)]) + user.encode()  # the fields 1 (sku) and 1001 (id)
    return len(message).to_bytes(5, "big") + message


# Each of these adds an item to the user's cart, and returns the response's traceparent if the protocol has one.

def by_rest(node: Node, user: str, context: Context) -> str | None:
    return str(add_item(node, user, headers=context).headers["traceparent"])


def by_graphql(node: Node, user: str, context: Context) -> str | None:
    return str(node.request("POST", "/api/graphql", add_item_mutation(user), user, headers=context).headers["traceparent"])


def by_graphql_socket(node: Node, user: str, context: Context) -> str | None:
    with closing(WebSocket(node.port, {"X-User-Id": user}, path="/api/graphql")) as connection:
        connection.send({"type": "connection_init"})
        assert connection.next() == {"type": "connection_ack"}
        connection.ask({"type": "subscribe", "id": "1", "payload": add_item_mutation(user) | {"extensions": context}})
    return None


def by_grpc(node: Node, user: str, context: Context) -> str | None:
    metadata = [argument for name, value in context.items() for argument in ("-H", f"{name}: {value}")]
    printed = subprocess.run(["curl", "-sSi", "--http2-prior-knowledge", "-H", "Content-Type: application/grpc", "-H", f"X-User-Id: {user}",
                              *metadata, "--data-binary", "@-", f"http://127.0.0.1:{node.port}/{ADD_ITEM_METHOD}"],
                             input=add_item_frame(user), capture_output=True, check=True, timeout=TIMEOUT_S).stdout
    return printed.partition(b"traceparent: ")[2].split()[0].decode()


def by_grpc_web(node: Node, user: str, context: Context) -> str | None:
    headers = {"Content-Type": "application/grpc-web", **context}
    return str(node.request("POST", "/" + ADD_ITEM_METHOD, add_item_frame(user), user, headers=headers).headers["traceparent"])


def add_item_message(user: str) -> dict[str, Any]:
    return {"type": "command", "id": 1, "entity": f"cart/{user}", "command": {"addItem": MUG}}


def by_websocket(node: Node, user: str, context: Context) -> str | None:
    with closing(WebSocket(node.port, {"X-User-Id": user})) as connection:
        return connection.ask(add_item_message(user) | context).get("traceparent")


def by_rpc(node: Node, user: str, context: Context) -> str | None:
    command = {"kind": "command", "type": "cart", "id": user, "command": "addItem", "body": MUG, **context}
    assert told_by_rpc(node, [command], user=user) == [""]
    return None


def by_caf(node: Node, user: str, context: Context) -> str | None:
    with closing(RawClient(node)) as client:
        assert error_code(client.request("login", "", user, "")) == ""
        assert error_code(client.request("command", f"cart/{user}", "addItem", json.dumps(MUG), "", context["traceparent"])) == ""
    return None


def by_mqtt(node: Node, user: str, context: Context) -> str | None:
    with Client(node.mqtt_port) as client:
        client.connect(user=user)
        client.subscribe("$bv/responses/#")
        client.publish(f"$bv/commands/cart/{user}/addItem", json.dumps(MUG), user_properties=list(context.items()))
        return str(dict(client.receive().properties["user_properties"])["traceparent"])


@dataclass
class Entry:
    send: Callable[[Node, str, Context], str | None]
    kind: str
    span_name: str
    tags: dict[str, str]
    responds_with_traceparent: bool = True


GRPC_TAGS = {"rpc.system.name": "grpc", "rpc.method": ADD_ITEM_METHOD, "rpc.status_code": "OK"}
ENTRIES = {
    "rest": Entry(by_rest, "SERVER", f"POST {ADD_ITEM_ROUTE}",
                  {"http.request.method": "POST", "http.route": ADD_ITEM_ROUTE, "url.path": ADD_ITEM_ROUTE, "url.scheme": "http",
                   "http.response.status_code": "200"}),
    "graphql": Entry(by_graphql, "SERVER", "POST /api/graphql", {"graphql.operation.type": "mutation"}),
    "graphql-ws": Entry(by_graphql_socket, "SERVER", "mutation", {"graphql.operation.type": "mutation"}, False),
    "grpc": Entry(by_grpc, "SERVER", ADD_ITEM_METHOD, GRPC_TAGS),
    "grpc-web": Entry(by_grpc_web, "SERVER", ADD_ITEM_METHOD, GRPC_TAGS),
    "websocket": Entry(by_websocket, "SERVER", "bv.v1/command", {"rpc.system.name": "websocket"}),
    "rpc": Entry(by_rpc, "SERVER", "Node/ask", {"rpc.system.name": "capnp"}, False),
    "caf": Entry(by_caf, "SERVER", "gateway_actor/command", {"rpc.system.name": "caf"}, False),
    "mqtt": Entry(by_mqtt, "CONSUMER", "process $bv/commands/#",
                  {"messaging.system": "mqtt", "messaging.operation.type": "process", "messaging.destination.template": "$bv/commands/#"}),
}
