"""Clients that write expiring carts and permanent products, and check later that nothing acknowledged is lost."""
import json
import secrets
import subprocess
import threading

from bv_node import FIXTURE, Unreachable, binary, eventually, pause
from carts import add_item, get_cart

EXPIRING = {**FIXTURE, "BV_RETENTION_KEEP": "cart 1s", "BV_RETENTION_WAY_BACK": "1s", "BV_CLUSTER_SHARDS": 2}
BLOCK_MAGIC = b"BVZ1"


def has_blocks(node):
    """Whether the log's files have a compressed block. A file may be deleted meanwhile."""
    def content(path):
        try:
            return path.read_bytes()
        except FileNotFoundError:
            return b""

    return any(BLOCK_MAGIC in content(path) for path in (node.folder / "data" / "log").iterdir())


def run_admin(node, *arguments):
    words = [binary(), "admin", "--data-dir", node.folder / "data", *arguments, "--json"]
    return subprocess.run(words, capture_output=True, text=True, timeout=300)


def admin_json(node, *arguments):
    done = run_admin(node, *arguments)
    assert done.returncode == 0, done.stdout + done.stderr
    return json.loads(done.stdout)


def has_expired(node, cart, version):
    return node.request("GET", f"/api/actors/cart/{cart}/events?after={version - 1}", user=cart).status == 404


class Writers:
    def __init__(self):
        self.carts, self.products = {}, {}

    def add(self, client, cart):
        """Each request has a key, so one without a response is repeated by the next call."""
        version = self.carts.get(cart, 0) + 1
        answer = add_item(client, cart, f"{cart}-{version}")
        if answer.ok:
            self.carts[cart] = version
        return answer.ok

    def create_product(self, client):
        name, text = secrets.token_hex(8), " ".join(secrets.token_hex(4) for _ in range(400))
        path = f"/api/actors/product/{name}/create"
        body = {"sku": name, "name": name, "description": text, "price": {"minor": 100, "currency": "USD"}}
        answer = eventually("the product is decided", lambda: (sent := client.request("POST", path, body, "staff", name)).status < 500 and sent)
        assert answer.ok, answer.body
        self.products[name] = text

    def write(self, node, products, items, cart="ann"):
        with node.connect() as connection:
            for _ in range(products):
                self.create_product(connection)
            for _ in range(items):
                eventually("the item is added", lambda: self.add(connection, cart))

    def write_until_killed(self, node, seconds):
        def work(cart):
            try:
                with node.connect() as connection:
                    while True:
                        self.add(connection, cart)
                        pause(0.002)
            except Unreachable:
                return

        threads = [threading.Thread(target=work, args=(cart,)) for cart in ("ann", "ben", "cem")]
        for thread in threads:
            thread.start()
        pause(seconds)
        node.kill()
        for thread in threads:
            thread.join()

    def check(self, case, node, products=None):
        with node.connect() as connection:
            for cart, version in self.carts.items():
                case.assertIn(get_cart(connection, cart).json["lines"][0]["quantity"], (version, version + 1), cart)
            for name in self.products if products is None else products:
                events = connection.request("GET", f"/api/actors/product/{name}/events", user="staff").json["items"]
                case.assertEqual([event["payload"]["description"] for event in events], [self.products[name]])
