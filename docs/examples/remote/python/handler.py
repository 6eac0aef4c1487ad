"""The protocol of remote handlers (docs/develop/remote-handlers.md), for any aggregate. Copy it as it is."""
import json
from collections.abc import Callable
from dataclasses import dataclass
from functools import reduce
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

Json = dict[str, Any]


class Rejected(Exception):
    """`code`: one of the command's $Bv.rejects. `for_now`: time or other people can change it."""

    def __init__(self, code: str, message: str | None = None, kind: str = "conflict", for_now: bool = False) -> None:
        self.json = {"code": code, "message": message, "kind": kind, "forNow": for_now}


@dataclass
class Rules:
    """Pure functions: any of them may be called twice, or in vain."""
    decide: Callable[[Json, Json, Json], list[Json]]  # state, command, context: events; or it raises Rejected
    evolve: Callable[[Json, Json], Json]  # state, event: the next state
    wake_up: Callable[[Json], Json | None]  # state: {"at": …, "command": …}, or None


def answer(types: dict[str, Rules], call: Json) -> Json:
    said: Json = {"id": call["id"]}
    try:
        rules = types[call["type"]]
        if call["op"] == "decide":
            context = call["context"] | {name: call[name] for name in ("tenant", "entity", "version")}
            events = said["events"] = rules.decide(call["state"], call["command"], context)
        else:
            events = call["events"]
        state = reduce(rules.evolve, events, call["state"])
        return said | {"state": state, "wakeUp": rules.wake_up(state)}
    except Rejected as rejected:
        return {"id": call["id"], "rejected": rejected.json}
    except Exception as fault:  # the others of the batch are not to suffer
        return {"id": call["id"], "failed": repr(fault)}


def serve(types: dict[str, Rules], port: int) -> None:
    """Serves the rules, by the names of their aggregates, on a port of this machine."""

    class Exchange(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"
        disable_nagle_algorithm = True  # header and body are two writes

        def do_POST(self) -> None:
            request = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
            if request["protocol"] != 1:
                return self.send_error(400, "this protocol is not known")
            body = json.dumps({"answers": [answer(types, call) for call in request["calls"]]}).encode()
            self.send_response_only(200)
            self.send_header("Content-Type", "application/json")
            self.send_header("Content-Length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

    ThreadingHTTPServer(("127.0.0.1", port), Exchange).serve_forever()
