"""The steps that take the order from the running shop into the simulator."""
import json
import re
from pathlib import Path

from bv_node import binary

from .clients import run_client
from .deployment import Deployment
from .ordering import ORDER_ID, SAGA
from .terminal import check, explain, show

SCENARIO = "order.toml"
SEED_COUNT = 5


def replay(shop: Deployment) -> None:
    explain("bv turns the order's history into a scenario. The simulator runs it on virtual time with the production code, "
            "and checks its invariants and the recorded outcome.")
    run_client(binary(), "sim", "record", "--saga", SAGA, "--connect", f"http://{shop.address}", "--out", SCENARIO, folder=shop.folder)

    def run_seeds(seeds: str) -> dict[int, tuple[str, str]]:
        output = run_client(binary(), "sim", "run", SCENARIO, "--seeds", seeds, "--no-shrink", "--json", folder=shop.folder)
        outcomes = {run["seed"]: (run["verdict"], run["hash"]) for run in map(json.loads, output.splitlines())}
        for seed, (verdict, run_hash) in sorted(outcomes.items()):
            show(f"  seed {seed}: {verdict}, hash {run_hash}")
        return outcomes

    outcomes = run_seeds(f"1..{SEED_COUNT}")
    check("every seed ends as the real order did", [verdict for verdict, _ in outcomes.values()], ["ok"] * SEED_COUNT)
    check("the same seed gives the same run", run_seeds("1"), {1: outcomes[1]})


def repl(shop: Deployment) -> None:
    explain("The REPL controls the same simulation. This script waits for the order, prints its saga and crashes the simulated node.")
    script = Path(__file__).with_name("inspect.lua")
    status = shop.customer.get(f"/api/orders/{ORDER_ID}")["status"]
    show(script.read_text())
    output = run_client(binary(), "repl", "--sim", SCENARIO, script, ORDER_ID, status, folder=shop.folder)
    show(output)
    real_steps = [step["name"] for step in shop.customer.get(f"/api/sagas/{SAGA}")["steps"]]
    check("the simulated saga took the same steps as the real one", re.findall(r"\d+\. done: (.+)", output), real_steps)
    check("the order survives the crash, and all invariants hold", output.splitlines()[-2:], [f"after a crash: {status}", "verdict: ok"])
