"""What a node, the simulator, the REPL and the generators have for a choice of applications."""
# covers: actors/*/app.cpp, actors/app_catalog.cpp, sagas/engine/apps/app_choice.cpp
import json
import unittest

from app_case import COUNTER, ORDERS, SAGA, VIEW, AppCase, accepted, choose, run_node
from bv_node import eventually
from checked import Checked, bearer

ROUTES = {"shop": "/api/cart", "wallet": "/api/wallets", "chat": "/api/bv/chat/", "feed": "/api/bv/feed/", "devices": "/api/bv/devices"}
READERS = {"shop": "commerce", "wallet": "payments", "chat": "bv_chat", "feed": "bv_feed", "devices": "bv_devices"}
SCENARIO = ORDERS.with_name("crashes.toml")


class choice_test(AppCase):
    def test_each_application_starts_with_only_those_that_it_requires(self):
        for app, expected in {"": set(), **{name: {name} for name in ROUTES}, "shop": {"shop", "wallet"}, None: set(ROUTES)}.items():
            with self.subTest(app):
                node = choose(self.node(f"node-{app}"), app).start()
                paths = " ".join(accepted(node.request("GET", "/openapi.json"))["paths"])
                metrics = node.request("GET", "/metrics").body.decode()
                self.assertEqual({name for name, route in ROUTES.items() if route in paths}, expected)
                self.assertEqual({name for name, reader in READERS.items() if f'"{reader}"' in metrics}, expected)
                self.assertEqual({name for name in ROUTES if node.request("GET", "/" + name).ok}, expected)
                self.assertEqual("telemetry" in metrics, "devices" in expected)
                self.assertEqual("payment" in metrics, "wallet" in expected)
                self.assertNotIn("will not receive", node.log)
                node.close()

    def test_a_service_has_the_names_of_the_shop_on_a_node(self):
        for apps in ("", "chat,feed,devices"):
            with self.subTest(apps):
                node = choose(self.node(f"node-{len(apps)}"), apps, ORDERS).start()
                self.pay_own_order(node)
                self.assertEqual(accepted(node.request("GET", "/api/deadletters"))["items"], [])
                self.assertNotIn('"level":"error"', node.log)

    def test_the_same_service_runs_in_the_simulator(self):
        self.assertIn("3 runs, 0 unexpected", self.bv("sim", "run", SCENARIO, "--lua", ORDERS))
        beside_others = self.file(SCENARIO.read_text().replace("apps = []", 'apps = ["chat", "feed", "devices"]'), "others.toml")
        self.assertIn("3 runs, 0 unexpected", self.bv("sim", "run", beside_others, "--lua", ORDERS))
        self.assertIn("omit --apps", self.bv("sim", "run", SCENARIO, "--apps", "chat", exit_code=2))

    def test_other_applications_and_their_invariants_ignore_own_types_with_names_of_the_shop(self):
        # The shop's contracts cannot decode these events.
        unreadable = COUNTER.replace("added = {}", 'added = {numbers = {list = "integer"}}').replace('{"added"}', '{"added", numbers = {1}}')
        types = ["cart", "order", "payment", "product", "inventory"]
        steps = ", ".join(f'{{ ask = "{name}/a", command = "add" }}' for name in types)
        scenario = self.file(f'name = "own"\napps = ["wallet", "feed", "devices"]\n[[client]]\nname = "ada"\nsteps = [{steps}]\n', "own.toml")
        lua = self.file("".join(unreadable % name for name in types))
        self.assertEqual(json.loads(self.bv("sim", "run", scenario, "--lua", lua, "--json", "--no-shrink"))["commands_accepted"], len(types))

    def test_a_finding_of_the_explorer_replays_with_its_applications(self):
        lua = self.file((COUNTER % "order").replace('return {"added"}', 'error("a bug")'))
        self.bv("sim", "explore", "--apps", "none", "--lua", lua, "--runs", 20, "--seed", 1, "--stop-at-first", "--no-shrink",
                "--out", "found", exit_code=1)
        finding = next((self.folder / "found").glob("*.toml"))
        self.assertIn("apps = []", finding.read_text())
        self.assertIn("violated it as expected", self.bv("sim", "run", finding, "--lua", lua, "--no-shrink"))

    def test_the_same_service_runs_in_the_repl(self):
        script = """account("bob"):deposit{amount = 9}; order("o2"):place{account = "bob", amount = 2}
            print(await(order("o2"), function(state) return state.status == "paid" end, 30).status)"""
        config = self.file("[node]\napps = []\n", "node.toml")
        for options in (["--embedded", "--apps", "none"], ["--embedded", "--config", config], ["--sim", SCENARIO]):
            self.assertEqual(self.bv("repl", *options, "--lua", ORDERS, "-", script=script), "paid\n")

    def test_the_repl_of_a_bare_node_does_not_mention_the_shop(self):
        self.assertNotIn("cart", self.bv("repl", "--embedded", "--apps", "none", "-", script="help()"))
        self.assertIn("--embedded or --sim", self.bv("repl", "--connect", "none.sock", "--apps", "shop", "-", exit_code=2))

    def test_a_node_and_the_repl_name_a_remedy_for_the_data_directory_of_the_other(self):
        node = self.node()
        self.bv("repl", "--embedded", "--apps", "none", "--data-dir", node.folder / "data", "-")
        self.assert_rejected(choose(node, ""), "[cluster] shards = 4")
        node = choose(self.node("other"), "")
        node.settings["BV_NODE_SAMPLE_DATA"] = "true"
        node.spawn()
        eventually("it reports the missing sample data", lambda: "no application has any" in node.log)
        self.assertNotIn("sample data is there", node.log)
        node.close()
        self.assertIn("bv repl --connect", self.bv("repl", "--embedded", "--data-dir", node.folder / "data", "-", exit_code=1))

    def test_generated_clients_have_the_chosen_applications(self):
        client = self.bv("client", "ts", "--apps", "chat")
        self.assertEqual({name for name, route in ROUTES.items() if route in client}, {"chat"})
        self.assertIn("cart", self.bv("proto", "all"))
        self.assertNotIn("cart", self.bv("proto", "bare", "--apps", "none"))
        self.assertIn("this program has chat, devices", self.bv("client", "ts", "--apps", "chats", exit_code=2))

    def test_a_collision_says_how_to_free_the_name(self):
        for lua in (COUNTER % "order", SAGA % "checkout", VIEW % ("orders_by_customer", "/api/own"), VIEW % ("own", "/api/orders")):
            with self.subTest(lua):
                node = choose(self.node(), None, self.file(lua))
                self.assert_rejected(node, "switch off the application shop", "apps = []")
                self.assertEqual(run_node(choose(node, "wallet", self.file(lua)), "--check").returncode, 0)

    def test_the_check_finds_what_only_the_contracts_reveal(self):
        self.assert_rejected(choose(self.node(), "", self.file(VIEW % ("own", "/api/events"))), "route_taken")
        self.assert_rejected(choose(self.node(BV_ACCESS_ROLES="guest order:read"), "chat"), "order:read")
        self.assert_rejected(choose(self.node(BV_RETENTION_KEEP="cart 30d"), "chat"), "unknown_type")
        self.assert_rejected(choose(self.node(), "shops"), "BV_NODE_APPS", "there is no application")

    def test_a_public_chat_server_needs_no_payment_provider_and_reports_unused_settings(self):
        node = choose(Checked.at(self.folder, {"BV_ACCESS_URL": "https://chat.example"}), "shop")
        node.config = self.file('[shop]\norder_lines_max = 5\n', "node.toml")
        self.addCleanup(node.close)
        self.assertIn("mock_payments", run_node(node, "--check").stderr)
        self.assertIn("node.toml:1: [shop] has no effect", run_node(choose(node, "chat"), "--check").stderr)
        for table, warns in (('duplicates = "last"', False), ('profiles = ["tasmota"]', True)):
            node.config = self.file(f"[ingestion]\n{table}\n", "node.toml")
            self.assertEqual("[ingestion] has no effect" in run_node(node, "--check").stderr, warns)
        node.start()
        self.assertNotIn("mock_payments", json.dumps(node.request("GET", "/readyz").json))
        self.assertEqual(node.request("GET", "/api/sagas", headers=bearer("bvd_ZGVmYXVsdC9h.secret")).status, 401)
        self.assertIn("device", node.bv("access", "key", "sensor", "--role", "device").stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
