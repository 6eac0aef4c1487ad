"""The client library as others get it: `meson install` into an empty folder, and the example built there with pkg-config, where nothing of
the source tree is in reach. It talks to a real node, also through a proxy that loses answers."""
import json
import os
import queue
import re
import select
import socket
import subprocess
import threading
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, Node, binary, temporary_folder
from checked import Checked

TIMEOUT_S = 120
MUG = '{"sku":"MUG-1"}'


def run(*command: object, **how: Any) -> str:
    done = subprocess.run([str(part) for part in command], capture_output=True, text=True, timeout=TIMEOUT_S, **how)
    assert done.returncode == 0, f"{' '.join(map(str, command))}: exit {done.returncode}\n{done.stdout}\n{done.stderr}"
    return str(done.stdout)


def install(folder: Path) -> tuple[Path, dict[str, str]]:
    """Where the files are and the environment in which pkg-config finds them."""
    place = folder / "installed"
    run("meson", "install", "-C", binary().parent, "--no-rebuild", "--quiet", "--destdir", place)
    described = next(place.rglob("bitvelocity-client.pc"))
    return place, {**os.environ, "PKG_CONFIG_PATH": str(described.parent), "PKG_CONFIG_SYSROOT_DIR": str(place)}


class client_library_test(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def test_the_program_is_installed_with_it(self) -> None:
        place, _ = install(self.folder)
        self.assertTrue(run(next(place.rglob("bin/bv")), "--version").startswith("bv "))
        self.assertTrue(next(place.rglob("include/bitvelocity/caf_gateway.hpp")).is_file())

    def test_the_example_builds_elsewhere_and_fills_a_cart(self) -> None:
        place, environment = install(self.folder)
        source = ROOT / "docs/examples/clients/cart.cpp"
        elsewhere = self.folder / "elsewhere"
        elsewhere.mkdir()
        # Programs of the first release include this header by its place of then.
        (elsewhere / source.name).write_text('#include "protocols/schema/base/result.hpp"\n' + source.read_text())
        [said] = re.findall(r"^//   g\+\+ (.*)$", source.read_text(), re.M)
        run("bash", "-ec", f"g++ {said}", cwd=elsewhere, env=environment)

        node = Node(self.folder / "node")
        self.addCleanup(node.close)
        node.start()
        address = f"unix:{node.folder}/data/rpc.sock"
        libraries = {**environment, "LD_LIBRARY_PATH": str(next(place.rglob("libbitvelocity-client.so")).parent)}
        added, cart, event = map(json.loads, run(elsewhere / "cart", address, "alice", "MUG-1", env=libraries).splitlines())
        self.assertEqual(added["version"], 1)
        self.assertEqual([(line["sku"], line["quantity"]) for line in cart["lines"]], [("MUG-1", 1)])
        self.assertEqual(event["eventType"], "ecommerce.cart.item_added.v1")
        self.assertEqual(event["partitionKey"], "cart/alice")
        self.assertEqual(event["producer"], "node-1")
        wrong = subprocess.run([elsewhere / "cart", address, "alice", "MUG-0"], capture_output=True, text=True, timeout=TIMEOUT_S, env=libraries)
        self.assertEqual(wrong.returncode, 1)
        self.assertIn("product_unknown", wrong.stderr)


class Proxy:
    """Before a node's socket, for one connection at a time. In place of each of the next `to_lose` answers it closes the connection."""

    def __init__(self, node: Path) -> None:
        self.node, self.to_lose = node, 0
        self.lost = threading.Event()
        self.listener = socket.create_server(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.listener.getsockname()[1]}"
        self.thread = threading.Thread(target=self.serve)
        self.thread.start()

    def serve(self) -> None:
        while True:
            try:
                client, _ = self.listener.accept()
            except OSError:
                return
            with client, socket.socket(socket.AF_UNIX) as node:
                try:
                    node.connect(str(self.node))
                    self.carry(client, node)
                except OSError:
                    pass  # the client sees that the node is away

    def carry(self, client: socket.socket, node: socket.socket) -> None:
        asked = False
        while True:
            for side in select.select([client, node], [], [])[0]:
                said = side.recv(65536)
                if not said:
                    return
                if side is node and asked and self.to_lose > 0:
                    self.to_lose -= 1
                    self.lost.set()
                    return
                if side is client and self.to_lose > 0 and b"cart/" in said:
                    asked = True
                (node if side is client else client).sendall(said)

    def close(self) -> None:
        self.listener.shutdown(socket.SHUT_RDWR)
        self.thread.join()
        self.listener.close()


class Driver:
    """client_driver.cpp, running."""

    def __init__(self, *command: object, environment: dict[str, str]) -> None:
        self.process = subprocess.Popen([str(word) for word in command], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, env=environment)
        self.lines: queue.Queue[str] = queue.Queue()
        self.reader = threading.Thread(target=self.read)
        self.reader.start()

    def read(self) -> None:
        assert self.process.stdout
        with self.process.stdout as lines:
            for line in lines:
                self.lines.put(line)

    def tell(self, line: str) -> None:
        print(line, file=self.process.stdin, flush=True)

    def hear(self) -> Any:
        return json.loads(self.lines.get(timeout=TIMEOUT_S))

    def __call__(self, line: str) -> Any:
        self.tell(line)
        return self.hear()

    def close(self) -> None:
        assert self.process.stdin
        self.process.stdin.close()
        try:
            assert self.process.wait(TIMEOUT_S) == 0
        finally:
            self.process.kill()
            self.reader.join()


class client_session_test(unittest.TestCase):
    folder: Path
    environment: dict[str, str]
    node: Node

    @classmethod
    def setUpClass(cls) -> None:
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        place, environment = install(cls.folder)
        cls.environment = {**environment, "LD_LIBRARY_PATH": str(next(place.rglob("libbitvelocity-client.so")).parent)}
        (cls.folder / "driver.cpp").write_text((ROOT / "tests/e2e/client_driver.cpp").read_text())
        run("bash", "-ec", "g++ -std=c++20 -Wall -Wextra -Werror driver.cpp -o driver $(pkg-config --cflags --libs bitvelocity-client)",
            cwd=cls.folder, env=cls.environment)
        cls.node = Node(cls.folder / "node")
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def setUp(self) -> None:
        self.proxy = Proxy(self.node.folder / "data/rpc.sock")
        self.addCleanup(self.proxy.close)

    def client(self, retry_ms: object = TIMEOUT_S * 1000, *more: str, address: str = "") -> Driver:
        made = Driver(self.folder / "driver", address or self.proxy.address, retry_ms, *more, environment=self.environment)
        self.addCleanup(made.close)
        self.assertEqual(made.hear(), {})
        return made

    def direct(self) -> Driver:
        return self.client(address=f"unix:{self.node.folder}/data/rpc.sock")

    def test_the_example_of_the_docs_prints_what_it_says(self) -> None:
        page = (ROOT / "docs/api/clients.md").read_text()
        [source], [command] = re.findall(r"^```cpp\n(.*?)^```", page, re.M | re.S), re.findall(r"^g\+\+ .*", page, re.M)
        (self.folder / "main.cpp").write_text(source.replace("127.0.0.1:9200", self.proxy.address))
        printed = run("bash", "-ec", f"{command}; ./a.out", cwd=self.folder, env=self.environment)
        self.assertEqual(printed.splitlines(), re.findall(r"// prints: (.*)", source))

    def test_a_command_whose_answers_are_lost_acts_once(self) -> None:
        client = self.client()
        self.proxy.to_lose = 2
        self.assertEqual(client(f"send cart/lost addItem {MUG} - 0"), {"version": 1, "repeated": True})
        self.proxy.to_lose = 1
        self.assertEqual(client(f"ask cart/lost addItem {MUG}")["version"], 2)
        self.assertEqual(self.proxy.to_lose, 0)
        self.proxy.to_lose = 1
        self.assertEqual(client("read cart/lost"), 2)
        self.assertEqual(self.proxy.to_lose, 0)

    def test_without_a_session_a_call_is_tried_once_and_the_key_tells_what_became_of_it(self) -> None:
        client = self.client("none")
        self.proxy.to_lose = 1
        told = client(f"send cart/once addItem {MUG}")
        self.assertEqual((told["code"], told["unsure"], told["rejection"]), ("connection_lost", True, False))
        self.assertEqual(self.direct()(f"send cart/once addItem {MUG} {told['key']}"), {"version": 1, "repeated": True})

    def test_rejections_are_told_from_other_refusals(self) -> None:
        client = self.client()
        self.proxy.to_lose = 1
        for line, code, rejection in [("send cart/empty checkout {}", "cart_empty", True), (f"send cart/empty addItem {MUG} - 3", "version_mismatch", False),
                                      ("send cart/empty addItem {}", "missing_field", False)]:
            told = client(line)
            self.assertEqual((told["code"], told["rejection"], told["unsure"]), (code, rejection, False))

    def test_trying_ends_when_its_time_is_over_or_it_is_stopped(self) -> None:
        for retry_ms, stops, codes in [(300, False, ["connection_lost", "node_unreachable"]), (10 * TIMEOUT_S * 1000, True, ["stopped"])]:
            proxy = Proxy(self.node.folder / "data/rpc.sock")
            self.addCleanup(proxy.close)
            client = self.client(retry_ms, address=proxy.address)
            proxy.to_lose = 1_000_000
            client.tell(f"send cart/never addItem {MUG}")
            self.assertTrue(proxy.lost.wait(TIMEOUT_S))
            told = client("stop") if stops else client.hear()
            self.assertIn(told["code"], codes)
            self.assertTrue(told["unsure"])

    def test_each_event_has_the_cursor_behind_it(self) -> None:
        first, second = self.direct(), self.direct()
        before = first("now cart")
        for _ in range(3):
            first(f"send cart/paged addItem {MUG}")
        told = [first(f"follow cart {before}"), first.hear(), first.hear()]
        self.assertEqual([one["event"]["payload"]["line"]["quantity"] for one in told], [1, 2, 3])
        self.assertEqual([second(f"follow cart {told[0]['cursor']}"), second.hear()], told[1:])

    def test_a_follower_who_is_busy_while_the_node_is_killed_hears_each_event_once(self) -> None:
        follower, writer = self.direct(), self.direct()
        follower.tell(f"follow cart {follower('now cart')} hold")
        writer(f"send cart/killed addItem {MUG}")
        told = [follower.hear()]
        self.node.kill()
        writer.tell(f"send cart/killed addItem {MUG}")
        self.node.start()
        self.assertEqual(writer.hear()["version"], 2)
        self.assertEqual(follower("read cart/killed"), 2)  # so it is connected again, and follows
        told.append(follower("release"))
        writer(f"send cart/killed addItem {MUG}")
        told.append(follower.hear())
        self.assertEqual([one["event"]["payload"]["line"]["quantity"] for one in told], [1, 2, 3])

    def test_a_token_says_who_asks_in_its_tenant(self) -> None:
        node = Checked.at(self.folder / "checked", {"BV_NODE_SAMPLE_DATA": "false"})
        self.addCleanup(node.close)
        node.start()
        address, key = f"unix:{node.folder}/data/rpc.sock", node.key("boss", "--role", "admin", "--tenant", "acme")
        create = 'send product/anvil create {"sku":"A-1","name":"Anvil","category":"tools","price":{"minor":900,"currency":"USD"}}'
        self.assertEqual(self.client(0, key, "default", address=address)(create)["code"], "other_tenant")
        client = self.client(TIMEOUT_S * 1000, key, "acme", address=address)
        self.assertEqual(client(create)["version"], 1)
        self.assertEqual([one["id"] for one in client("query SearchProducts {}")["items"]], ["anvil"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
