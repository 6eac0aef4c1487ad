"""The one door: what a contract keeps for sagas and operators is refused to everybody else on every route and wire, by every contract that the node has; and people
have the ids that e-mail and identity providers give them."""
import json
import subprocess
import unittest
from pathlib import Path
from urllib.parse import quote, unquote

from bv_node import FIXTURE, Node, binary, eventually, needs_apps, temporary_folder
from wires import as_lua, elements_of, told_by_rpc

TIMEOUT_S = 120
LINES = {"Content-Type": "application/x-ndjson"}
PEOPLE = ("ada+shop@example.org", "auth0|5f7c8ec7c33c6c004bbafe82", "o'neill#2")


def usd(minor):
    return {"minor": minor, "currency": "USD"}


class DoorCase(unittest.TestCase):
    settings = FIXTURE

    @classmethod
    def setUpClass(cls):
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.node = Node(folder.name, dict(cls.settings))
        cls.node.start()
        cls.addClassCleanup(cls.node.close)
        cls.socket = Path(folder.name) / "data" / "rpc.sock"

    def bv(self, *arguments, text=None):
        return subprocess.run([binary(), *map(str, arguments)], input=text, capture_output=True, text=True, timeout=TIMEOUT_S)

    def guarded(self, user):
        """Every command that is not for everybody, after it was sent by RPC."""
        wishes = [{**one, "id": user} for one in elements_of(self.node) if one.get("guarded")]
        return [{**one, "told": told} for one, told in zip(wishes, told_by_rpc(self.node, wishes, user=user))]

    def assert_refused_on_every_wire(self, commands, user):
        offered = [one for one in commands if not one["internal"]]
        for one in commands:
            expected = (404, "unknown_command") if one["internal"] else (403, "forbidden")
            entity = f"{one['type']}/{user}"
            with self.subTest(entity, command=one["command"]):
                # A body that breaks the contract is told so first; commands of the system have bodies that no example is made of.
                self.assertTrue(one["told"] == expected[1] or one["internal"] and one["told"], one)
                wires = {"the generic route": ("POST", f"/api/actors/{entity}/{one['command']}")}
                for route in one["routes"]:
                    path = route["path"].replace("{id}", user)
                    for name, value in one["body"].items():
                        path = path.replace("{" + name + "}", str(value))
                    wires[route["path"]] = (route["method"], path)
                for name, (method, path) in wires.items():
                    answer = self.node.request(method, path, one["body"], user)
                    self.assertEqual((answer.status, answer.json["code"]), expected, name)
                line = json.dumps({"entity": entity, "command": one["command"], "body": one["body"]}).encode()
                answer = self.node.request("POST", "/api/commands", line, user, headers=LINES)
                self.assertEqual((answer.json["status"], answer.json["code"]), expected, "a batch")

        script = "\n".join(f"print(select(2, pcall(function() return {one['type']}(\"{user}\"):{one['command']}{as_lua(one['body'])} end)))" for one in offered)
        told = self.bv("repl", "--connect", self.socket, "--user", user, "-", text=script)
        self.assertEqual(told.returncode, 0, told.stderr)
        self.assertEqual(len(told.stdout.splitlines()), len(offered), told.stdout)
        for one, said in zip(offered, told.stdout.splitlines()):
            self.assertIn("forbidden", said, one)
            self.assertIn(one["command"], said, "the refusal names the command")
        for one in offered:
            told = self.bv("ask", f"{one['type']}/{user}", one["command"], json.dumps(one["body"]), "--connect", self.socket, "--user", user)
            self.assertEqual(told.returncode, 1, told.stdout + told.stderr)
            self.assertIn("forbidden", told.stderr)


class runtime_commands_test(DoorCase):
    def test_internal_and_operator_commands_are_refused_on_every_wire(self):
        commands = self.guarded("eve")
        self.assertLessEqual({("order", "place"), ("saga", "receive")}, {(one["type"], one["command"]) for one in commands})
        self.assert_refused_on_every_wire(commands, "eve")


@needs_apps
class door_test(DoorCase):
    settings = {}

    def fill_wallet(self, user, minor):
        self.assertEqual(self.node.request("POST", "/api/wallets", {"currency": "USD"}, user).status, 201)
        eventually("the wallet is known", lambda: self.node.request("POST", "/api/top-ups", {"amount": usd(minor)}, user, key=f"fill-{minor}").ok)
        eventually("the money is there", lambda: self.account(user)["balance"] >= minor)

    def account(self, user):
        return self.node.request("GET", f"/api/accounts/{quote(user, safe='')}", user=user).json

    def wallet_limits(self):
        return (self.node.request("GET", "/api/limits/wallet").json or {}).get("rules")

    def verify_books(self):
        done = self.bv("ledger", "verify", "--connect", self.socket)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    # --- Who may send a command --------------------------------------------------------------------------------

    def test_nobody_sends_what_is_kept_for_others_on_any_wire(self):
        user = "eve"
        self.fill_wallet(user, 5_00)
        before = self.account(user), self.wallet_limits()
        commands = self.guarded(user)
        offered = [one for one in commands if not one["internal"]]
        self.assertLessEqual({("account", "establish"), ("limits", "set"), ("limits", "reset"), ("saga", "receive")}, {(one["type"], one["command"]) for one in offered})
        self.assertIn(("account", "receive"), {(one["type"], one["command"]) for one in commands})
        self.assert_refused_on_every_wire(commands, user)
        self.assertEqual(before, (self.account(user), self.wallet_limits()))
        self.verify_books()

    def test_operators_do_what_is_theirs_and_nothing_of_the_sagas(self):
        self.assertEqual(self.node.request("PUT", "/api/limits/merchant", {"feeBasisPoints": 100}, "boss").status, 200)
        told = self.bv("ask", "limits/merchant", "set", '{"feeBasisPoints":120}', "--connect", self.socket)
        self.assertEqual(told.returncode, 0, told.stderr)
        self.assertEqual(self.node.request("GET", "/api/limits/merchant", user="eve").json["changedBy"], "dev")
        for one in self.guarded("boss"):
            if not one["internal"]:
                self.assertEqual(one["told"] == "forbidden", not one["operators"], one)

    def test_the_config_names_the_operators(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        node = Node(folder.name, {"BV_AUTH_OPERATORS": "ada@example.org", "BV_NODE_SAMPLE_DATA": "false"})
        node.start()
        self.addCleanup(node.close)
        for user, status in (("ada@example.org", 200), ("boss", 403), (None, 403)):
            self.assertEqual(node.request("PUT", "/api/limits/wallet", {"perDay": 100}, user).status, status, user)

    def told_on_all_wires(self, entity, command, body, route, user):
        """The code that somebody hears who sends a command, by wire."""
        method, path = route
        line = json.dumps({"entity": entity, "command": command, "body": body}).encode()
        kind, _, name = entity.partition("/")
        script = f"print(select(2, pcall(function() return {kind}(\"{name}\"):{command}{as_lua(body)} end)))"
        return {
            "its route": self.node.request(method, path, None if method == "DELETE" else body, user).json["code"],
            "the generic route": self.node.request("POST", f"/api/actors/{entity}/{command}", body, user).json["code"],
            "a batch": self.node.request("POST", "/api/commands", line, user, headers=LINES).json["code"],
            "bv ask": self.bv("ask", entity, command, json.dumps(body), "--connect", self.socket, "--user", user).stderr,
            "bv repl": self.bv("repl", "--connect", self.socket, "--user", user, "-", text=script).stdout,
        }

    def test_what_somebody_has_made_is_his(self):
        reservations = "/api/inventory/MUG-1/reservations"
        for number, maker in enumerate(("ann", "boss")):
            wish = {"reservationId": f"door-{number}", "quantity": 1}
            self.assertEqual(self.node.request("POST", reservations, wish, "ann").status, 201)
            told = self.told_on_all_wires("inventory/MUG-1", "release", {"reservationId": wish["reservationId"]},
                                          ("DELETE", f"{reservations}/{wish['reservationId']}"), "eve")
            for wire, said in told.items():
                self.assertIn("forbidden", said, wire)
            freed = self.node.request("DELETE", f"{reservations}/{wish['reservationId']}", user=maker)
            self.assertEqual(freed.json["events"], ["ecommerce.inventory.released.v1"], freed.body)

    def test_an_id_of_ones_own_acts_once_on_all_wires(self):
        for user in ("own-a", "own-b"):
            self.fill_wallet(user, 10_00)
        wish = {"transferId": "rent-5", "to": "own-b", "amount": usd(1_00)}
        place = "/api/accounts/own-a/statement?transfer=rent-5"
        sent = eventually("the receiver is known", lambda: (lambda told: told if told.ok else None)(self.node.request("POST", "/api/transfers", wish, "own-a")))
        self.assertEqual((sent.headers["location"], sent.json["transferId"]), (place, "rent-5"))
        again = self.node.request("POST", "/api/transfers", wish, "own-a", key="another")
        self.assertEqual((again.body, again.headers["idempotent-replayed"]), (sent.body, "true"))
        line = json.dumps({"entity": "account/own-a", "command": "transfer", "body": wish}).encode()
        told = self.node.request("POST", "/api/commands", line, "own-a", headers=LINES).json
        self.assertEqual((told["location"], told["version"]), (place, sent.json["version"]))
        by_rpc = self.bv("ask", "account/own-a", "transfer", json.dumps(wish), "--json", "--connect", self.socket, "--user", "own-a")
        self.assertEqual(json.loads(by_rpc.stdout), sent.json | {"location": place}, by_rpc.stderr)
        more = {**wish, "amount": usd(2_00)}
        for wire, said in self.told_on_all_wires("account/own-a", "transfer", more, ("POST", "/api/transfers"), "own-a").items():
            self.assertIn("id_taken", said, wire)
        for wire, said in self.told_on_all_wires("account/own-a", "transfer", {**wish, "transferId": "rent-5~fee"}, ("POST", "/api/transfers"), "own-a").items():
            self.assertIn("bad_id", said, wire)
        self.assertEqual(self.account("own-a")["balance"], 9_00)
        self.verify_books()

    def test_the_longest_name_of_a_payment_is_as_good_as_any(self):
        self.fill_wallet("long-one", 5_00)
        payment = "p" * 128
        asked = self.node.request("POST", f"/api/actors/intent/{payment}/topUp", {"amount": usd(2_00)}, "long-one")
        self.assertEqual(asked.status, 200, asked.body)
        eventually("its saga has come to its end", lambda: self.node.request("GET", f"/api/payment-intents/{payment}", user="long-one").json["status"] == "paid")

    # --- People ------------------------------------------------------------------------------------------------

    def test_people_have_the_ids_that_others_gave_them(self):
        for user in PEOPLE:
            with self.subTest(user):
                self.fill_wallet(user, 10_00)
                opened = self.node.request("POST", "/api/wallets", {"currency": "USD"}, user)
                self.assertEqual(unquote(opened.headers["location"]), f"/api/accounts/{user}")
                self.assertEqual(self.node.request("GET", opened.headers["location"], user=user).json["owner"], user)
                self.assertEqual(self.node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, user).status, 200)
                path = quote(user, safe="")
                self.assertEqual(self.node.request("GET", f"/api/actors/cart/{path}").json["lines"][0]["sku"], "MUG-1")
                line = json.dumps({"entity": f"cart/{user}", "command": "addItem", "body": {"sku": "MUG-1"}}).encode()
                self.assertEqual(self.node.request("POST", "/api/commands", line, user, headers=LINES).json["status"], 200)
                events = self.node.request("GET", f"/api/actors/cart/{path}/events").json
                self.assertEqual({event["partitionKey"] for event in events["items"]}, {f"cart/{user}"})
                seen = json.loads(self.bv("get", f"cart/{user}", "--json", "--connect", self.socket).stdout)
                self.assertEqual(seen["lines"][0]["quantity"], 2)
                told = self.bv("repl", "--connect", self.socket, "--user", user, "--json", "-", text=f'cart({json.dumps(user)}):add_item{{sku = "MUG-1"}} return cart({json.dumps(user)}).version')
                self.assertEqual(told.stdout, "3\n", told.stderr)
        ada, bob, _ = PEOPLE
        sent = self.node.request("POST", "/api/transfers", {"to": bob, "amount": usd(2_50)}, ada)
        self.assertEqual(sent.status, 201, sent.body)
        eventually("it has come", lambda: self.account(bob)["balance"] == 12_50)
        eventually("the statement has it", lambda: [one["with"] for one in self.node.request("GET", f"/api/accounts/{quote(ada, safe='')}/statement", user=ada).json["items"]][:1] == [bob])
        order = self.node.request("POST", "/api/orders", None, ada)
        self.assertEqual(order.status, 202, order.body)
        eventually("the order is hers", lambda: ada == (self.node.request("GET", order.headers["location"], user=ada).json or {}).get("customer"))
        eventually("she finds it", lambda: self.node.request("GET", "/api/orders/me", user=ada).json["items"])
        self.verify_books()


if __name__ == "__main__":
    unittest.main()
