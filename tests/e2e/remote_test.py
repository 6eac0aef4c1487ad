"""Aggregates whose rules are in another process (docs/develop/remote-handlers.md): the examples, and handlers that die, hang or lie."""
# mypy: allow-untyped-calls
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import unittest
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bv_node import FIXTURE, ROOT, Answer, Node, Unreachable, binary, eventually, hosting, needs_apps, suspend
from cluster import Cluster, at_rest
from ports import free_ports
from remote_handlers import Handler, Json, Puppet, compile_project, each, selling

EXAMPLES = ROOT / "docs" / "examples" / "remote"
CONTRACT = EXAMPLES / "show.capnp"
IN_PYTHON = [sys.executable, str(EXAMPLES / "python" / "show.py")]
COMPILED = tempfile.TemporaryDirectory(prefix="bv-e2e-")
IN_TYPESCRIPT = ["node", f"{COMPILED.name}/main.js"]


def setUpModule() -> None:
    unittest.addModuleCleanup(COMPILED.cleanup)
    compile_project(EXAMPLES / "typescript", Path(COMPILED.name))


def ask(node: Node, method: str, path: str, body: Json | None = None, key: str | None = None, user: str = "ada") -> Answer:
    answer: Answer = node.request(method, path, body, user, key, timeout_s=90)
    return answer


def sell(node: Node, show: str, order: str) -> Answer:
    return ask(node, "POST", f"/api/shows/{show}/sales", {"order": order}, order)


def orders_of(node: Node, show: str) -> list[str]:
    events = ask(node, "GET", f"/api/actors/show/{show}/events?limit=1000").json["items"]
    return [event["payload"]["order"] for event in events if event["eventType"] == "tickets.show.sold.v1"]


class Buyers:
    """Threads that buy one ticket after the other, two at each show, and ask again under the same key until they are answered."""
    COUNT, SALES_PER_SHOW = 8, 200

    def __init__(self, nodes: list[Node]) -> None:
        self.nodes, self.stopping = nodes, False
        self.told: list[tuple[str, str]] = []
        self.refusals: list[str] = []
        self.threads = ThreadPoolExecutor(self.COUNT)
        self.work = [self.threads.submit(self.buy, number) for number in range(self.COUNT)]

    def insist(self, turn: int, request: Callable[[Node], Answer]) -> Answer:
        def attempt() -> Answer | None:
            nonlocal turn
            turn += 1
            try:
                answer = request(self.nodes[turn % len(self.nodes)])
            except Unreachable:
                return None
            if answer.status not in (429, 503, 504):
                return answer
            assert "retry-after" in answer.headers, answer.headers
            self.refusals.append(answer.json["code"])
            return None
        answer: Answer = eventually("a buyer is answered", attempt, 60)
        assert answer.ok, answer.body
        return answer

    def buy(self, buyer: int) -> None:
        number = 0
        while not self.stopping:
            show, order = f"s{buyer // 2}-{number // self.SALES_PER_SHOW}", f"o{buyer}-{number}"
            if number % self.SALES_PER_SHOW == 0:
                self.insist(number, lambda node: ask(node, "PUT", f"/api/shows/{show}", {"tickets": 1000}, show))
            self.insist(number, lambda node: sell(node, show, order))
            self.told.append((show, order))
            number += 1

    def wait_for(self, what: str, seen: list[Any], more: int) -> None:
        wanted = len(seen) + more
        eventually(what, lambda: any(one.done() and one.result() for one in self.work) or len(seen) >= wanted, 90)

    def stop(self) -> None:
        self.stopping = True
        self.threads.shutdown()
        for one in self.work:
            one.result()


class remote_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="bv-e2e-")
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def handler(self, command: list[str]) -> Handler:
        made = Handler(command)
        self.addCleanup(made.kill)
        return made

    def puppet(self, say: Callable[[list[Json]], tuple[int, bytes]]) -> Puppet:
        made = Puppet(self.folder / "puppet", say)
        self.addCleanup(made.close)
        return made

    def node(self, handler: str, **settings: object) -> Node:
        made = Node(self.folder / "node", {"BV_REMOTE_AGGREGATES": f"{CONTRACT} {handler}", "BV_REMOTE_TIMEOUT_MS": 20_000,
                                           **hosting(), **settings})
        self.addCleanup(made.close)
        made.start()
        return made

    def buyers(self, nodes: list[Node]) -> Buyers:
        made = Buyers(nodes)
        self.addCleanup(made.stop)
        return made

    def assert_refused(self, answer: Answer, status: int, code: str) -> None:
        self.assertEqual((answer.status, answer.json.get("code")), (status, code), answer.body)

    def assert_nothing_lost(self, buyers: Buyers, node: Node, how: str = "") -> None:
        """Each sale that was told is in the log once, no other is, and the states agree."""
        counts = Counter(show for show, _ in buyers.told)
        self.assertEqual(sorted((show, order) for show in counts for order in orders_of(node, show)), sorted(buyers.told))
        self.assertEqual({show: ask(node, "GET", f"/api/shows/{show}{how}").json["sold"] for show in counts}, counts)

    def walk_through(self, command: list[str]) -> None:
        handler = self.handler(command)
        rpc = f"127.0.0.1:{free_ports(1)[0]}"
        node = self.node(handler.address, BV_RPC_LISTEN=rpc)
        self.assertIn("/api/shows/{id}/sales", node.request("GET", "/openapi.json").json["paths"])
        self.assert_refused(sell(node, "s1", "early"), 404, "show_unknown")
        self.assertEqual(ask(node, "PUT", "/api/shows/s1", {"tickets": 4}).status, 201)
        self.assert_refused(ask(node, "PUT", "/api/shows/s1", {"tickets": 4}), 409, "show_exists")
        self.assertEqual(sell(node, "s1", "o1").status, 201)
        self.assertEqual(sell(node, "s1", "o1").headers["idempotent-replayed"], "true")
        script = 'show("s1"):hold{holdId = "h1"}; show("s1"):confirm{holdId = "h1"}; print(show("s1").state.sold)'
        typed = subprocess.run([binary(), "repl", "--connect", rpc, "-"], input=script, capture_output=True, text=True, timeout=60)
        self.assertEqual(typed.stdout.split(), ["2"], typed.stderr)

        self.assertEqual(ask(node, "POST", "/api/shows/s1/holds", {"holdId": "h2"}).status, 201)
        self.assertEqual(ask(node, "POST", "/api/shows/s1/holds", {"holdId": "h3", "seconds": 1}).status, 201)

        def lapsed() -> bool:
            return b"tickets.show.lapsed.v1" in ask(node, "GET", "/api/actors/show/s1/events").body

        # The state is evolved from the log alone, and the timer finds no handler at first.
        handler.kill()
        node.kill()
        shutil.rmtree(node.folder / "data" / "derived")
        node.start()
        eventually("the timer has missed the handler", lambda: "is unavailable" in node.log or lapsed())
        self.assert_refused(ask(node, "GET", "/api/shows/s1"), 503, "handler_unavailable")
        handler.start()
        eventually("the hold lapses", lapsed)
        state = ask(node, "GET", "/api/shows/s1").json
        self.assertEqual((state["sold"], [hold["holdId"] for hold in state["holds"]], "lapsed" in state), (2, ["h2"], False))
        self.assertEqual(sell(node, "s1", "o2").status, 201)
        self.assert_refused(sell(node, "s1", "o3"), 409, "sold_out")
        self.assertEqual(orders_of(node, "s1"), ["o1", "o2"])

    def test_the_example_in_typescript(self) -> None:
        self.walk_through(IN_TYPESCRIPT)

    def test_the_saga_and_the_read_model_of_the_example(self) -> None:
        manifest = self.folder / "manifest.json"
        subprocess.run([*IN_TYPESCRIPT, "--write-manifest", manifest], check=True, timeout=60)
        address = self.handler(IN_TYPESCRIPT).address
        node = self.node(address, BV_REMOTE_MANIFESTS=f"{manifest} {address}", BV_REMOTE_CONTRACTS=EXAMPLES / "typescript" / "sales.capnp")
        self.assertTrue(ask(node, "PUT", "/api/shows/s1", {"tickets": 4}).ok and sell(node, "s1", "o1").ok)
        self.assertTrue(ask(node, "POST", "/api/shows/s1/holds", {"holdId": "h1", "count": 2}).ok)
        eventually("the owner signals the run", lambda: ask(node, "POST", "/api/sagas/purchase-s1.h1/signals/paid", {}).ok)
        output = eventually("the run completes", lambda: ask(node, "GET", "/api/sagas/purchase-s1.h1", user="boss").json.get("output"))
        self.assertEqual((output, ask(node, "GET", "/api/ticket-sales").json["items"]), ('{"tickets":2}', [{"show": "s1", "sold": 3}]))

    def test_the_example_in_python(self) -> None:
        self.walk_through(IN_PYTHON)

    def test_a_handler_is_killed_under_load_and_nothing_is_lost(self) -> None:
        handler = self.handler(IN_TYPESCRIPT)
        node = self.node(handler.address)
        buyers = self.buyers([node])
        for _ in range(3):
            buyers.wait_for("tickets are sold", buyers.told, 300)
            handler.kill()
            buyers.wait_for("buyers miss the handler", buyers.refusals, 20)
            handler.start()
        buyers.wait_for("tickets are sold again", buyers.told, 300)
        buyers.stop()
        self.assertEqual(set(buyers.refusals), {"handler_unavailable"})
        self.assert_nothing_lost(buyers, node)
        node.kill()
        node.start()
        self.assert_nothing_lost(buyers, node)

    def test_a_handler_that_hangs_costs_only_its_own(self) -> None:
        handler = self.handler(IN_TYPESCRIPT)
        node = self.node(handler.address, BV_CLUSTER_SHARDS=1, BV_RUNTIME_IN_FLIGHT_PER_SHARD_MAX=32, BV_REMOTE_TIMEOUT_MS=60_000,
                         BV_RUNTIME_DEFAULT_DEADLINE_MS=60_000, **FIXTURE)
        self.assertTrue(ask(node, "PUT", "/api/shows/s1", {"tickets": 100}).ok)
        suspend(handler.process.pid)
        with ThreadPoolExecutor(40) as threads:
            sales = [threads.submit(sell, node, "s1", f"o{number}") for number in range(40)]
            eventually("all but the handler's share are turned away", lambda: sum(one.done() for one in sales) == 36)
            # The one shard does a hundred other things while the sales wait.
            for number in range(100):
                made = ask(node, "POST", f"/api/actors/cart/user-{number}/addItem", {"sku": "MUG-1", "quantity": 1}, user=f"user-{number}")
                self.assertTrue(made.ok, made.body)
            self.assertEqual(ask(node, "GET", "/api/shows/s1").json["sold"], 0)
            self.assertEqual(sum(one.done() for one in sales), 36)
            handler.process.send_signal(signal.SIGCONT)
        self.assertEqual(Counter(one.result().status for one in sales), {429: 36, 201: 4})

    def test_an_idle_node_reports_that_its_handler_is_down(self) -> None:
        handler = self.handler(IN_TYPESCRIPT)
        handler.kill()
        node = self.node(handler.address)
        eventually("the node warns", lambda: node.request("GET", "/readyz").json == {"status": "ready", "warnings": ["handler_unavailable"]})
        self.assertIn(b'bv_warning{code="handler_unavailable"} 1', node.request("GET", "/metrics").body)
        eventually("the log names the handler", lambda: f"{handler.address} fails its health check" in node.log)
        handler.start()
        eventually("the warning ends", lambda: node.request("GET", "/readyz").json == {"status": "ready"})

    def test_what_comes_after_the_timeout_does_nothing(self) -> None:
        handler = self.handler(IN_TYPESCRIPT)
        node = self.node(handler.address, BV_REMOTE_TIMEOUT_MS=500)
        eventually("the show opens", lambda: ask(node, "PUT", "/api/shows/s1", {"tickets": 100}, "open").ok)
        suspend(handler.process.pid)
        for order in ("given-up", "o1"):
            self.assert_refused(sell(node, "s1", order), 503, "handler_unavailable")
        node.expect_logged("did not respond within 500 ms")
        self.assertEqual(node.request("GET", "/readyz").status, 200)
        handler.process.send_signal(signal.SIGCONT)
        eventually("the same key is decided anew", lambda: sell(node, "s1", "o1").ok)
        self.assertEqual(orders_of(node, "s1"), ["o1"])

    def test_a_node_ends_well_while_a_timer_waits_for_the_handler(self) -> None:
        woken, over = threading.Event(), threading.Event()
        self.addCleanup(over.set)

        def answer(call: Json) -> Json:
            if "expire" in call["command"]:
                woken.set()
                over.wait(120)
            return selling(1)(call) | {"wakeUp": {"at": call["context"]["now"], "command": {"expire": {}}}}

        node = self.node(self.puppet(each(answer)).address, BV_REMOTE_TIMEOUT_MS=2000)
        eventually("a ticket is sold", lambda: sell(node, "s1", "o1").ok)
        self.assertTrue(woken.wait(60))
        self.assertEqual(node.stop(), 0)

    def test_nothing_of_a_liar_is_stored(self) -> None:
        liar = self.puppet(each(selling(1)))
        node = self.node(liar.address)
        self.assertTrue(sell(node, "s1", "first").ok)
        lies: list[tuple[Callable[[list[Json]], tuple[int, bytes]], int, str]] = [
            (each(lambda _: {"events": [{"stolen": {}}], "state": {}}), 500, "handler_answer_invalid"),
            (each(lambda call: selling(1)(call) | {"state": {"sold": "all"}}), 500, "handler_answer_invalid"),
            (each(lambda call: selling(1)(call) | {"id": call["id"] - 1}), 500, "handler_answer_invalid"),
            (each(lambda _: {"rejected": {"code": "made_up"}}), 500, "handler_answer_invalid"),
            (each(lambda _: {"failed": "a secret"}), 500, "handler_failed"),
            (lambda _: (200, b"\xff<html>"), 500, "handler_answer_invalid"),
            (lambda calls: (200, each(selling(1))(calls)[1] + b" " * (65 << 20)), 503, "handler_unavailable"),
            (lambda calls: (500, each(selling(1))(calls)[1]), 503, "handler_unavailable"),
        ]
        for liar.say, status, code in lies:
            answer = sell(node, "s1", "second")
            self.assert_refused(answer, status, code)
            self.assertNotIn(b"secret", answer.body)
        node.expect_logged("events[0].stolen")
        liar.say = each(selling(1))
        self.assertEqual(sell(node, "s1", "second").json["version"], 2)
        self.assertEqual(len(orders_of(node, "s1")), 2)

    def test_calls_travel_in_batches_and_a_long_history_in_pages(self) -> None:
        batches: list[list[Json]] = []
        may_answer = threading.Event()

        def say(calls: list[Json]) -> tuple[int, bytes]:
            if calls:  # not a health check
                batches.append(calls)
                may_answer.wait(60)
            return each(selling(900))(calls)

        node = self.node(self.puppet(say).address, BV_REMOTE_CONNECTIONS=1, BV_CLUSTER_SHARDS=1, BV_RUNTIME_IN_FLIGHT_PER_SHARD_MAX=64)
        with ThreadPoolExecutor(9) as threads:
            sales = [threads.submit(sell, node, f"s{number}", "o1") for number in range(9)]
            eventually("eight wait, for the ninth is turned away", lambda: any(one.done() for one in sales))
            may_answer.set()
        self.assertEqual(sum(map(len, batches)), 8)
        self.assertLessEqual(len(batches), 3)  # the eighth may have been on its way to the queue

        for order in ("o1", "o2", "o3"):
            self.assertTrue(sell(node, "long", order).ok)
        node.stop()
        shutil.rmtree(node.folder / "data" / "derived")
        node.start()
        batches.clear()
        self.assertEqual(ask(node, "GET", "/api/shows/long").json["sold"], 2700)
        self.assertEqual([(call["version"], len(call["events"])) for calls in batches for call in calls], [(0, 1000), (1000, 1000), (2000, 700)])

    def test_a_state_outlives_its_events(self) -> None:
        node = self.node(self.handler(IN_PYTHON).address, BV_RETENTION_KEEP="show 1s", BV_RETENTION_WAY_BACK="1s")
        self.assertTrue(ask(node, "PUT", "/api/shows/s1", {"tickets": 4}).ok and sell(node, "s1", "o1").ok)
        eventually("the events are dropped", lambda: ask(node, "GET", "/api/actors/show/s1/events").status == 404, 90)
        node.kill()
        shutil.rmtree(node.folder / "data" / "derived")
        node.start()
        self.assertEqual(ask(node, "GET", "/api/shows/s1").json, {"tickets": 4, "sold": 1, "holds": []})

    def test_three_nodes_lose_their_handler_and_then_one_of_themselves(self) -> None:
        handler = self.handler(IN_TYPESCRIPT)
        cluster = Cluster(self.folder)
        self.addCleanup(cluster.close)
        nodes = list(cluster.nodes.values())

        def members() -> subprocess.CompletedProcess[str]:
            return subprocess.run([binary(), "admin", "--data-dir", nodes[0].folder / "data", "nodes"], capture_output=True, text=True, timeout=60)
        for node in nodes:
            node.settings |= {"BV_REMOTE_AGGREGATES": f"{CONTRACT} {handler.address}", "BV_REMOTE_TIMEOUT_MS": 20_000, **hosting()}
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        buyers = self.buyers(nodes)
        buyers.wait_for("tickets are sold", buyers.told, 100)
        handler.kill()
        for node in nodes:  # those who do not lead the show too
            eventually("the node says that the handler is away", lambda: sell(node, "s0-0", "never").json["code"] == "handler_unavailable")
        eventually("the report names the handler", lambda: members().stdout.count(f"but the handler {handler.address} does not respond") == 3)
        self.assertEqual((members().returncode, members().stdout.count(" handler_unavailable ")), (1, 3))
        handler.start()
        eventually("the cluster is healthy", lambda: members().returncode == 0)
        buyers.wait_for("tickets are sold again", buyers.told, 100)
        nodes[0].kill()
        buyers.wait_for("tickets are sold by two nodes", buyers.told, 200)
        buyers.stop()
        cluster.revive("a")
        at_rest(cluster)
        for node in nodes:
            self.assert_nothing_lost(buyers, node, "?consistency=stale")

    @needs_apps
    def test_what_is_wrong_with_the_config_is_said_before_the_node_starts(self) -> None:
        (self.folder / "broken.capnp").write_text(CONTRACT.read_text().replace("holdId @0 :Text;", "holdId @0 :Txt;", 1))
        (self.folder / "cart.capnp").write_text(CONTRACT.read_text().replace('name = "show"', 'name = "cart"'))
        for line, words in {
            "show.capnp": "node.toml:2: [remote] aggregates: \"show.capnp\" must name a contract and its handler",
            "show.capnp 7100": "is not a handler address",
            "absent.capnp unix:handler": "absent.capnp",
            "broken.capnp unix:handler": "broken.capnp:9",
            "cart.capnp unix:handler": "two contracts have an aggregate 'cart': actors/shop/commerce/contracts/cart.capnp and cart.capnp",
        }.items():
            (self.folder / "node.toml").write_text(f'[remote]\naggregates = ["{line}"]\n[http]\nlisten = "127.0.0.1:0"\n')
            done = subprocess.run([binary(), "node", "--config", "node.toml"], cwd=self.folder, capture_output=True, text=True, timeout=60)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(words, done.stdout + done.stderr)
        checked = subprocess.run([binary(), "node", "--config", "node.toml", "--check"], cwd=EXAMPLES, capture_output=True, text=True, timeout=60)
        self.assertEqual(checked.returncode, 0, checked.stderr)


if __name__ == "__main__":
    unittest.main()
