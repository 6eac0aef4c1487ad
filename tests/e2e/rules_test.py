"""Policies, rate limits and certificates at a running node; and auth mode jwt in a cluster."""
# covers: protocols/access/config/policy_files.cpp, protocols/access/config/settings.cpp, protocols/access/operators/why.cpp
import http.client
import json
import shutil
import ssl
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import ROOT, binary, eventually, temporary_folder
from checked import Browser, Checked, bearer, code_of
from cluster import Cluster, admin
from web_socket import WebSocket

EXAMPLES = ROOT / "deploy" / "examples"


class rules_test(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))

    def started(self, settings: dict[str, Any], config: Path | None = None) -> Checked:
        node = Checked.at(self.folder / "node", settings)
        node.config = config
        self.addCleanup(node.close)
        node.start()
        return node

    def test_the_example_answers_as_its_table_says_and_the_demo_runs(self) -> None:
        node = self.started({"BV_ACCESS_POLICIES": EXAMPLES / "shop.cedar"}, EXAMPLES / "access.toml")
        table = (EXAMPLES / "shop-access.csv").read_text()
        self.assertRegex(node.bv("access", "test", EXAMPLES / "shop-access.csv").stdout, r"^all \d\d decisions")
        (saved := self.folder / "table.csv").write_bytes(("\ufeff" + table.replace(",allow", ",Deny", 1).replace("\n", "\r\n,,,\r\n")).encode())
        failed = node.bv("access", "test", saved)
        self.assertEqual((failed.returncode, failed.stdout.count("table.csv:3: expected deny, but allowed")), (1, 1), failed.stderr)
        keys = {"SHOPPER_KEY": node.key("ada", "--role", "customer"), "STAFF_KEY": node.key("sam", "--role", "staff")}
        demo = subprocess.run([ROOT / "tools/demo", f"http://127.0.0.1:{node.port}"], env={"PATH": "/usr/bin:/bin", **keys}, capture_output=True, text=True, timeout=200)
        self.assertIn("is DELIVERED", demo.stdout, demo.stderr)

    def test_policies_are_taken_up_while_it_runs_and_explain_themselves(self) -> None:
        (file := self.folder / "shop.cedar").write_text('@id("few") forbid (principal, action == Action::"cart.addItem", resource)\n'
                                                        "when { context.input.quantity > 2 || resource has total && resource.total.minor > 0 };\n")
        node = self.started({"BV_ACCESS_POLICIES": file})
        alice = bearer(node.key("alice", "--role", "customer"))
        add = lambda quantity: code_of(node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": quantity}, headers=alice))
        self.assertEqual([add(3), add(2), add(1)], ["policy_forbids", "", "policy_forbids"])
        why = node.bv("access", "why", "alice", "cart/alice", "addItem", '{"sku": "MUG-1"}')
        self.assertEqual((why.returncode, f"{file}:1 (few)" in why.stdout), (1, True), why.stdout + why.stderr)
        self.assertIn("not_yours", node.bv("access", "why", "alice", "cart/bob", "clear").stdout)

        file.write_text('// shared\npermit (principal == User::"alice", action, resource == cart::"bob")\n  when { resource.chekingOut == "" };')
        refused = eventually("the fault is told", lambda: node.log_line("the previous policies stay in force"))
        self.assertEqual((refused["place"], refused["why"].split("; ")[1], add(1)), (f"{file}:3", "did you mean checkingOut?", "policy_forbids"))
        file.write_text(file.read_text().replace("cheking", "checking"))
        eventually("she may", lambda: node.request("POST", "/api/actors/cart/bob/clear", {}, headers=alice).ok)
        reading = bearer(node.key("alice", "--role", "customer", "--scope", "cart:read"))
        self.assertEqual(code_of(node.request("POST", "/api/actors/cart/bob/clear", {}, headers=reading)), "scope_missing")
        (script := self.folder / "why.lua").write_text('print(why{who = "alice", entity = "cart/bob", action = "clear"}.rule)')
        self.assertEqual(node.bv("repl", script).stdout.strip(), f"{file}:2")

        node.stop()
        file.write_text('forbid (principal, action == Action::"cart.claer", resource);')
        node.spawn()
        self.assertEqual((node.process.wait(60), f"{file}:1" in node.log), (2, True))
        node.process = None

    def test_the_usual_limits_count_all_wires_and_tell_what_is_left(self) -> None:
        node = Checked.at(self.folder / "node", {"BV_NODE_SAMPLE_DATA": "false", "BV_HTTP_TRUSTED_PROXIES": "127.0.0.1"})
        node.settings = {name: value for name, value in node.settings.items() if "RATES" not in name} | {"BV_RATES_READS_PER_PRINCIPAL": 3, "BV_RATES_READS_PER_ADDRESS": 5}
        self.addCleanup(node.close)
        node.start()
        ada = bearer(node.key("ada", "--role", "customer"))
        first = node.request("DELETE", "/api/cart", headers=ada)
        self.assertEqual((first.headers["ratelimit-policy"], first.headers["ratelimit"]), ('"commands";q=100;w=60', '"commands";r=99;t=1'))
        line = WebSocket(node.port, ada)
        self.addCleanup(line.close)
        self.assertEqual([line.ask({"type": "get", "id": i, "entity": "cart/ada"})["problem"]["code"] for i in range(4)], ["not_found"] * 3 + ["rate_limited"])
        refused = node.request("GET", "/api/cart", headers=ada)
        self.assertEqual((refused.status, 10 < int(refused.headers["retry-after"]) <= 20), (429, True))
        self.assertTrue(node.request("GET", "/api/cart", headers=bearer(node.key("ada", "--role", "customer", "--tenant", "acme"))).ok)
        look = lambda chain: node.request("GET", "/api/catalog/products", headers={"X-Forwarded-For": chain}).status
        self.assertEqual([look(f"10.0.0.{i}, 2001:db8::{i}") for i in range(6)] + [look("2001:db8:1::1")], [200] * 5 + [429, 200])
        guess = lambda: code_of(node.request("GET", "/api/cart", headers=bearer("bvk_default_0_0") | {"X-Forwarded-For": "192.0.2.1"}))
        self.assertEqual([guess() for _ in range(6)], ["bad_token"] * 5 + ["rate_limited"])
        node.audited(who="ada", outcome="rate_limited")

    def test_a_certificate_is_a_principal_if_the_config_names_it(self) -> None:
        for authority, names in (("ca", ("node", "billing", "unnamed")), ("other", ("billing",))):
            admin("ca", "init", "--folder", self.folder / authority)
            for name in names:
                admin("ca", "issue", "--ca", self.folder / authority, "--node", name, "--host", "127.0.0.1", "--out", self.folder / authority, "--role", "node" if name == "node" else "client")
        ca = self.folder / "ca"
        node = Checked.at(self.folder / "node", {"BV_TLS_CERTIFICATE": ca / "node.crt", "BV_TLS_KEY": ca / "node.key", "BV_TLS_CLIENT_AUTHORITY": ca / "ca.crt",
                                                 "BV_ACCESS_CERTIFICATES": "billing role=staff", "BV_ACCESS_URL": "https://127.0.0.1"})
        self.addCleanup(node.close)
        node.spawn()
        port = eventually("it serves", lambda: node.log_line("shards serve") and node.find_port())

        def asked(shown: Path | None, method: str = "GET", path: str = "/api/sagas", headers: dict[str, str] | None = None) -> http.client.HTTPResponse:
            context = ssl.create_default_context(cafile=ca / "ca.crt")
            if shown:
                context.load_cert_chain(f"{shown}.crt", f"{shown}.key")
            line = http.client.HTTPSConnection("127.0.0.1", port, context=context, timeout=30)
            self.addCleanup(line.close)
            line.request(method, path, headers=headers or {})
            return line.getresponse()

        eventually("it is ready", lambda: asked(None, path="/readyz").status == 200)
        self.assertEqual([asked(one).status for one in (ca / "billing", ca / "unnamed", None)], [200, 401, 401])
        self.assertEqual(asked(ca / "billing", headers={"Origin": "https://evil.example"}).status, 403)
        with self.assertRaises(OSError):
            asked(self.folder / "other" / "billing")
        by_http2 = subprocess.run(["curl", "-sS", "--http2", "--cacert", ca / "ca.crt", "--cert", ca / "billing.crt", "--key", ca / "billing.key", f"https://127.0.0.1:{port}/api/sagas"], capture_output=True, timeout=30)
        self.assertEqual(json.loads(by_http2.stdout)["items"], [])
        self.assertRegex(asked(None, "POST", "/auth/guest").headers["Set-Cookie"], "^__Host-bv_session=.*; Secure$")

    def test_a_cluster_is_one_provider_with_one_limit(self) -> None:
        subprocess.run([binary(), "access", "init", self.folder / "access.keys"], check=True)
        nodes = []
        for name, member in Cluster(self.folder, shards=4).nodes.items():
            nodes.append(Checked.at(member.folder, member.settings | {"BV_ACCESS_URL": "http://localhost", "BV_NODE_SAMPLE_DATA": "false", "BV_RATES_COMMANDS_PER_PRINCIPAL": 4}))
            shutil.copy(self.folder / "access.keys", member.folder)
            self.addCleanup(nodes[-1].close)
            nodes[-1].spawn()
        for node in nodes:
            node.wait_until_ready()
        a, b, c = nodes
        for node in nodes:
            eventually("all know that all understand it", lambda: node.bv("access", "key", "probe", "--role", "customer").returncode == 0)
        ada, bob = Browser(a).sign_up("ada@example.com"), Browser(b).sign_up("bob@example.com")
        at = lambda node, who: Browser(node, cookies=dict(who.cookies))
        self.assertEqual([at(node, ada).me().json["email"] for node in nodes], ["ada@example.com"] * 3)

        self.assertEqual([ada.request("DELETE", "/api/cart").status for _ in range(5)], [200] * 4 + [429])
        # A command that is malformed costs nothing, and is told what is left.
        eventually("the others have heard", lambda: all(";r=0;" in at(node, ada).request("POST", "/api/cart/items", {}).headers["ratelimit"] for node in (b, c)))
        self.assertEqual([at(b, ada).request("DELETE", "/api/cart").status, at(c, bob).request("DELETE", "/api/cart").status], [429, 200])

        stolen = dict(bob.cookies)
        self.assertTrue(at(c, bob).me().ok)
        bob.go("/auth/logout", {})
        eventually("the logout has reached the others", lambda: Browser(c, cookies=stolen).me().status == 401)

        c.kill()
        eventually("the others erase her", lambda: a.bv("privacy", "erase", "ada@example.com", "--yes").returncode == 0, 60)
        c.spawn()
        c.wait_until_ready()
        eventually("each has destroyed her key", lambda: len({(node.folder / "access.keys").read_bytes() for node in nodes}) == 1)
        self.assertNotEqual((c.folder / "access.keys").read_bytes(), (self.folder / "access.keys").read_bytes())
        self.assertEqual(c.bv("audit", "verify").returncode, 0)

    def test_a_node_that_joins_with_another_key_file_exits(self) -> None:
        nodes = [Checked.at(member.folder, member.settings | {"BV_NODE_SAMPLE_DATA": "false"}) for member in Cluster(self.folder, shards=4).nodes.values()]
        for node in nodes:
            subprocess.run([binary(), "access", "init", node.folder / "access.keys"], check=True)
            self.addCleanup(node.close)
            node.spawn()
        eventually("two have exited", lambda: sum(node.process.poll() == 1 for node in nodes) == 2, 60)
        self.assertEqual({(node.process.poll(), "wrong_key_file" in node.log) for node in nodes}, {(None, False), (1, True)})
        key_file = next(node for node in nodes if node.process.poll() is None).folder / "access.keys"
        for node in nodes:
            if node.process.poll() == 1:
                shutil.copy(key_file, node.folder)
                node.spawn()
        for node in nodes:
            node.wait_until_ready()
            eventually("it accepts commands", lambda: node.bv("access", "key", "probe", "--role", "customer").returncode == 0)

    def test_a_node_without_the_issuers_shard_does_not_start_with_another_key_file(self) -> None:
        cluster = Cluster(self.folder, shards=2, names=("a", "b"), replicas=1, copies="replicas")
        nodes = [Checked.at(member.folder, member.settings | {"BV_NODE_SAMPLE_DATA": "false"}) for member in cluster.nodes.values()]
        for name in ("right.keys", "wrong.keys"):
            subprocess.run([binary(), "access", "init", self.folder / name], check=True)
        for node in nodes:
            shutil.copy(self.folder / "right.keys", node.folder / "access.keys")
            self.addCleanup(node.close)
            node.spawn()
        for node in nodes:
            node.wait_until_ready()
        cluster.wait_until_placed()
        eventually("both have read the issuer", lambda: all((node.folder / "data/key-file-fingerprint").exists() for node in nodes), 60)
        for node in nodes:
            self.assertEqual(node.stop(), 0)
            shutil.copy(self.folder / "wrong.keys", node.folder / "access.keys")
            for options, code in ((["--check"], 2), ([], 1)):
                done = subprocess.run([*node.command(), *options], env=node.environment(), capture_output=True, text=True, timeout=60)
                self.assertEqual((done.returncode, "wrong_key_file" in done.stderr), (code, True), done.stderr)
            shutil.copy(self.folder / "right.keys", node.folder / "access.keys")
            node.spawn()
            node.wait_until_ready()


if __name__ == "__main__":
    unittest.main()
