"""A restored copy runs with the production config as a drill, and connects to none of the servers in it."""
# covers: protocols/local/isolation.cpp
import base64
import shutil
import socketserver
import subprocess
import threading
import unittest
from pathlib import Path

from bv_node import FIXTURE_LUA, START_TIMEOUT_S, Node, eventually, hosting, long_only, needs_apps, temporary_folder
from carts import add_item, cart_path, get_cart
from checked import Browser, Checked
from cluster import admin
from ports import free_ports

WORKFLOW = """
saga("report", {
  input = {},
  starts = {["cart.checkout_started"] = function(event) return "report-" .. event.order_id, {} end},
  run = function(run)
    run:try(http("erp", "POST", {"orders"}), {attempts = 1})
    run:try(http("allowed", "POST", {"orders"}), {attempts = 1})
  end})
"""
CONFIG = """
[lua]
files = ["{fixture}", "{folder}/workflow.lua"]
[cluster]
shards = 2
[region]
name = "east"
number = 0
deployment = "shop"
starts_as = "primary"
insecure = true
listen = "{own}"
nodes = ["{own}", "{region}"]
url = "https://east.example"
[services.erp]
url = "http://{service}"
[services.allowed]
url = "http://{allowed}"
[outbound]
allowed_networks = ["127.0.0.1/32"]
[mail]
smtp = "smtp://{mail}"
from = "shop@example.com"
[tracing]
otlp_endpoint = "http://{collector}"
interval_ms = 50
[backup]
url = "s3://backups/shop"
endpoint = "http://{bucket}"
access_key_id = "env:SECRET"
secret_access_key = "env:SECRET"
[kafka]
brokers = ["{kafka}"]
[kafka.out.carts]
events = ["cart"]
topic = "carts"
[amqp]
brokers = ["{amqp}"]
username = "shop"
password = "env:SECRET"
[amqp.out.carts]
events = ["cart"]
exchange = "carts"
[postgres]
server = "{postgres}"
database = "shop"
username = "shop"
password = "env:SECRET"
[postgres.out.carts]
events = ["cart"]
"""
SERVERS = ("region", "service", "allowed", "mail", "collector", "bucket", "kafka", "amqp", "postgres", "webhook")


class CountingServer(socketserver.TCPServer):
    """Closes each connection at once."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        self.connections = 0
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()

    def verify_request(self, *_):
        self.connections += 1
        return False

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


def files_of(node):
    return {path: path.stat().st_mtime_ns for path in (node.folder / "data").rglob("*")}


class drill_test(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(temporary_folder()))

    def start(self, node):
        self.addCleanup(node.close)
        return node.start()

    def restore_as_drill(self, production, drill, *options):
        admin("backup", "--data-dir", production.folder / "data", "--to", self.folder / "backup")
        admin("restore", "--drill", "--data-dir", drill.folder / "data", "--from", self.folder / "backup")
        drill.command = lambda: [*Node.command(drill), "--drill", *options]
        return drill

    def check_rejected(self, node, code, *options):
        before = files_of(node)
        done = subprocess.run([*Node.command(node), *options], env=node.environment(), capture_output=True, text=True, timeout=START_TIMEOUT_S)
        self.assertEqual(done.returncode, 2 if "--check" in options else 1, done.stderr)
        self.assertIn(code, done.stderr)
        self.assertEqual(files_of(node), before)

    def check_out(self, node, user):
        self.assertTrue(add_item(node, user).ok)
        self.assertTrue(node.request("POST", cart_path(user) + "/checkout", {"orderId": user, "email": f"{user}@example.com"}, user).ok)

    def test_a_drill_connects_only_to_what_is_allowed(self):
        servers = {name: self.enterContext(CountingServer()) for name in SERVERS}
        own, seed = (f"127.0.0.1:{port}" for port in free_ports(2))
        config = self.folder / "node.toml"
        config.write_text(CONFIG.format(fixture=FIXTURE_LUA, folder=self.folder, own=own,
                                        **{name: server.address for name, server in servers.items()}))
        (self.folder / "workflow.lua").write_text(WORKFLOW)
        settings = {**hosting(), "SECRET": "secret"}
        production = self.start(Node(self.folder / "production", settings, config=config))
        endpoint = {"url": f"http://{servers['webhook'].address}/", "events": ["cart"], "secret": "whsec_" + base64.b64encode(bytes(32)).decode()}
        self.assertTrue(production.request("POST", "/api/webhooks", endpoint, "ann").ok)
        self.assertTrue(add_item(production, "kept").ok)
        self.check_out(production, "ann")
        for name, server in servers.items():
            eventually(f"production connects to {name}", lambda: server.connections)

        peer = servers["peer"] = self.enterContext(CountingServer())
        cluster = {"BV_CLUSTER_LISTEN": seed, "BV_CLUSTER_SEEDS": f"{seed},{peer.address}", "BV_CLUSTER_INSECURE": "true"}
        drill = Node(self.folder / "drill", settings | cluster, config=config)
        self.restore_as_drill(production, drill, "--drill-allow", servers["allowed"].address)
        production.kill()
        self.check_rejected(production, "not_a_drill", "--drill")
        self.check_rejected(drill, "drill_required")
        for server in servers.values():
            server.connections = 0

        self.start(drill)
        self.assertIn("drill", drill.request("GET", "/readyz").json["warnings"])
        self.assertEqual(get_cart(drill, "kept").json["lines"][0]["sku"], "MUG-1")
        self.check_out(drill, "bob")
        eventually("the allowed service is called", lambda: servers["allowed"].connections)
        for name in ("mail", "collector", "kafka", "amqp", "postgres"):
            eventually(f"the drill has tried {name}", lambda: any(
                servers[name].address.rpartition(":")[2] in line and '"level":"info"' not in line for line in drill.log.splitlines()))
        self.assertEqual(drill.stop(), 0)
        self.assertEqual([name for name, server in servers.items() if server.connections], ["allowed"])

    @long_only
    def test_an_erasure_stays_in_the_drill_and_its_backup_is_a_drill(self):
        production = self.start(Checked.at(self.folder / "production", hosting()))
        ada = Browser(production).sign_up("ada@example.com")
        key_file = production.folder / "access.keys"
        keys = key_file.read_bytes()
        drill = self.start(self.restore_as_drill(production, Checked.at(self.folder / "drill", {**hosting(), "BV_ACCESS_KEY_FILE": key_file})))
        drill.told("privacy", "erase", "ada@example.com", "--yes")
        drill.kill()
        drill.start()
        self.assertEqual(key_file.read_bytes(), keys)
        self.assertEqual(ada.me().json["email"], "ada@example.com")
        subprocess.run([*drill.command(), "--check"], env=drill.environment(), capture_output=True, timeout=START_TIMEOUT_S, check=True)

        admin("backup", "--data-dir", drill.folder / "data", "--to", self.folder / "second")
        drill.stop()
        shutil.rmtree(drill.folder / "data")
        admin("restore", "--data-dir", drill.folder / "data", "--from", self.folder / "second")
        self.check_rejected(drill, "drill_required", "--check")

    @long_only
    @needs_apps
    def test_a_drill_does_not_continue_a_payment(self):
        stripe = self.enterContext(CountingServer())
        settings = {**hosting("wallet"), "BV_STRIPE_ENABLED": "true", "BV_STRIPE_URL": f"http://{stripe.address}", "BV_STRIPE_KEY": "env:KEY",
                    "BV_STRIPE_WEBHOOK_SECRET": "env:KEY", "BV_STRIPE_RETURN_URL": "https://shop.example", "KEY": "sk_test_drill"}
        production = self.start(Node(self.folder / "production", settings))
        self.assertTrue(production.request("POST", "/api/actors/account/ann/open", {"currency": "USD"}, "ann").ok)
        top_up = {"amount": {"minor": 500, "currency": "USD"}, "hosted": True}
        eventually("a top-up starts", lambda: production.request("POST", "/api/top-ups", top_up, "ann").ok)
        eventually("production calls the provider", lambda: stripe.connections)
        drill = self.restore_as_drill(production, Node(self.folder / "drill", settings))
        production.kill()
        self.check_rejected(drill, "drill_required")
        stripe.connections = 0
        self.start(drill)
        (run,) = drill.request("GET", "/api/sagas").json["items"]

        def attempts():
            return drill.request("GET", "/api/sagas/" + run["id"]).json["steps"][0]["failedAttempts"]

        before = attempts()
        eventually("the drill has tried the provider", lambda: attempts() > before)
        self.assertEqual(stripe.connections, 0)


if __name__ == "__main__":
    unittest.main(verbosity=2)
