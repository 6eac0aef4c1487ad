"""Plays the shelves and clients of a scenario file at a real node. Nobody waits for a clock there: a `wait` lasts until the read models are level."""
import json
import tomllib
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, Unreachable, eventually

STEP_TIMEOUT_S = 120


def at(state: Any, path: str) -> Any:
    for step in path.split("."):
        state = dict(enumerate(state)).get(int(step)) if isinstance(state, list) else (state or {}).get(step)
    return state


class Player:
    def __init__(self, node: Node, file: Path) -> None:
        self.node, self.scenario = node, tomllib.loads(file.read_text())

    def send(self, user: str, method: str, path: str, body: object = None, key: str | None = None) -> Answer:
        """Again and again while the node is away."""
        def answered() -> Answer | None:
            try:
                answer = self.node.request(method, path, body, user, key)
            except Unreachable:
                return None
            return answer if answer.status < 500 and answer.status != 429 else None

        told: Answer = eventually(f"{method} {path} is answered", answered, STEP_TIMEOUT_S)
        return told

    def wait_for(self, entity: str, path: str, values: list[Any]) -> None:
        eventually(f"{entity} has {path} in {values}", lambda: at(self.send("onlooker", "GET", f"/api/actors/{entity}").json, path) in values, STEP_TIMEOUT_S)

    def act(self, client: dict[str, Any]) -> None:
        for number, step in enumerate(client["steps"]):
            if "ask" in step:
                told = self.send(client["name"], "POST", f"/api/actors/{step['ask']}/{step['command']}", json.loads(step.get("body", "{}")), f"step-{number}")
                assert told.ok != step.get("optional", False), f"{client['name']}: {step}: {told.body!r}"  # here, what may be refused is a mistake
            elif "await" in step:
                self.wait_for(step["await"], step["path"], step["in"])
            else:
                self.send("onlooker", "GET", "/api/orders?limit=1")

    def play(self) -> None:
        for shelf in self.scenario["shelf"]:
            made = {"sku": shelf["sku"], "name": shelf["sku"], "category": "played", "price": {"minor": shelf["price_minor"], "currency": "USD"}, "initialStock": shelf["stock"]}
            assert self.send("merchant", "POST", f"/api/actors/product/p-{shelf['sku']}/create", made, "shelf").ok
        with ThreadPoolExecutor(len(self.scenario["client"])) as all_at_once:
            list(all_at_once.map(self.act, self.scenario["client"]))
        for one in self.scenario["expect"]:
            self.wait_for(one["entity"], one["path"], one["in"])
