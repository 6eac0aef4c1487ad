"""Barcode payments as merchants and their customers meet them: barcodes are read by a program that we did not write, whoever shows a wrong one is told what is
wrong with it, and the merchant sees the money at once."""
# covers: actors/wallet/cli/ledger_command.cpp
import re
import subprocess
import time
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import datetime
from pathlib import Path

from bv_node import ROOT, Node, binary, eventually, hosting, temporary_folder
from event_stream import Stream
from page_blocks import nothing_is_behind

SEEN_WITHIN_S = 0.1  # from the commit to the merchant's screen
PAYMENTS_SEEN = 50
BLOCK = re.compile(r"^```sh\n(.*?)^```\n(?:```text\n(.*?)^```$)?", re.M | re.S)


class payments_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        cls.node = Node(folder.name, hosting("wallet") | {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        cls.node.start()
        cls.addClassCleanup(cls.node.close)
        cls.bakery = cls.open_merchant("USD")
        for user in ("alice", "bob"):
            cls.post("/api/wallets", user, {"currency": "USD"}, 201)
            cls.top_up(user, 100_00)

    # --- What people do ----------------------------------------------------------------------------------------

    @classmethod
    def post(cls, path, user, body, status=202):
        answer = cls.node.request("POST", path, body, user)
        assert answer.status == status, (path, answer.status, answer.body)
        return answer

    @classmethod
    def open_merchant(cls, currency):
        return cls.post("/api/merchants", "mia", {"name": "Corner Bakery", "currency": currency}, 201).json["id"]

    @classmethod
    def top_up(cls, user, minor):
        asked = eventually("the wallet is known", lambda: cls.accepted("/api/top-ups", user, {"amount": {"minor": minor, "currency": "USD"}}))
        cls.wait_until_paid(asked)

    @classmethod
    def accepted(cls, path, user, body):
        answer = cls.node.request("POST", path, body, user)
        return answer if answer.ok else None

    @classmethod
    def ended(cls, asked):
        state = cls.node.request("GET", asked.headers["location"], user="auditor").json
        return state if state["status"] in ("paid", "refused") else None

    @classmethod
    def wait_until_paid(cls, asked):
        state = eventually("the payment has ended", lambda: cls.ended(asked))
        assert state["status"] == "paid", state
        return state

    def make_barcode(self, account=None, **wish):
        """Its state; it is known to those who pay a moment later."""
        made = eventually("the merchant is known", lambda: self.accepted("/api/barcodes", "mia", {"account": account or self.bakery, **wish}))
        state = self.node.request("GET", made.headers["location"], user="mia").json
        eventually("the barcode is known", lambda: self.node.request("GET", f"/api/barcodes/{state['id']}/picture", user="mia").ok)
        return state

    def read(self, barcode, symbology, form):
        """What zbarimg says of its picture."""
        answer = self.node.request("GET", f"/api/barcodes/{barcode['id']}/picture?symbology={symbology}&format={form}", user="mia")
        self.assertEqual(answer.status, 200, answer.body)
        picture = self.folder / f"{barcode['id']}-{symbology}.{form}"
        picture.write_bytes(answer.body)
        if form == "svg":
            drawn = picture.with_suffix(".drawn.png")
            subprocess.run(["rsvg-convert", "--zoom", "3", "--output", drawn, picture], check=True, timeout=60)
            picture = drawn
        return subprocess.run(["zbarimg", "--quiet", "--raw", picture], capture_output=True, text=True, check=True, timeout=60).stdout.strip()

    def refused(self, code, body, user="alice"):
        answer = self.node.request("POST", "/api/barcode-payments", body, user)
        self.assertEqual(answer.json["code"], code, answer.body)

    # --- What is to be seen ------------------------------------------------------------------------------------

    def test_an_independent_reader_reads_every_barcode(self):
        once = self.make_barcode(amount={"minor": 12_50, "currency": "USD"}, once=True, seconds=600)
        counter = self.make_barcode()
        for form in ("png", "svg"):
            with self.subTest(form):
                self.assertEqual(self.read(once, "qr", form), once["code"])
                self.assertEqual(self.read(once, "code128", form), self.digits(once))
                self.assertEqual(self.read(counter, "ean13", form), counter["id"])

    def digits(self, barcode):
        """What a printer that draws barcodes itself is told to draw."""
        answer = self.node.request("GET", f"/api/barcodes/{barcode['id']}/picture?symbology=code128&format=text", user="mia")
        self.assertRegex(answer.body.decode(), "^[0-9]{24}$")
        return answer.body.decode()

    def test_what_a_scanner_adds_to_a_receipts_code_is_not_a_part_of_it(self):
        for scanned in ("{}\r", "]C1{}", "\t{}\r\n"):
            barcode = self.make_barcode(amount={"minor": 1_00, "currency": "USD"}, once=True, seconds=600)
            self.wait_until_paid(self.post("/api/barcode-payments", "alice", {"code": scanned.format(self.read(barcode, "code128", "png"))}))

    def test_a_scanned_code_pays_the_merchant_and_can_be_given_back(self):
        barcode = self.make_barcode(amount={"minor": 12_50, "currency": "USD"}, once=True, seconds=600)
        asked = self.post("/api/barcode-payments", "bob", {"code": self.read(barcode, "qr", "png")})
        self.assertEqual(self.wait_until_paid(asked)["to"], self.bakery)
        self.post(asked.headers["location"] + "/refunds", "mia", {"amount": {"minor": 2_50, "currency": "USD"}})
        eventually("the refund is done", lambda: self.node.request("GET", asked.headers["location"], user="bob").json["refunds"][0]["status"] == "done")
        eventually("the statement has both", lambda: [line["minor"] for line in self.node.request("GET", "/api/accounts/bob/statement", user="bob").json["items"]][:2]
                   == [2_50, -12_50])

    def test_five_hundred_payments_at_once_from_one_wallet_are_all_made(self):
        """And given back at once, too."""
        self.post("/api/wallets", "carl", {"currency": "USD"}, 201)
        self.top_up("carl", 500_00)
        stall = self.open_merchant("USD")
        with ThreadPoolExecutor(50) as crowd:
            asked = list(crowd.map(lambda _: self.post("/api/payment-intents", "carl", {"to": stall, "amount": {"minor": 1_00, "currency": "USD"}}), range(500)))
            for one in asked:
                self.wait_until_paid(one)
            self.assertEqual(self.money_of("carl"), (0, 0))
            eventually("the stall has all of it", lambda: self.money_of(stall) == (500_00, 0))
            list(crowd.map(lambda one: self.post(one.headers["location"] + "/refunds", "mia", {}), asked))
        eventually("carl has all of it again", lambda: self.money_of("carl") == (500_00, 0))
        self.assertEqual(self.money_of(stall), (0, 0))
        self.verify_books()

    def money_of(self, account):
        state = self.node.request("GET", f"/api/accounts/{account}", user="carl").json
        return state["balance"], state["held"]

    def test_a_lost_value_gives_nothing_back(self):
        asked = self.post("/api/payment-intents", "alice", {"to": self.bakery, "amount": {"minor": 1_00, "currency": "USD"}})
        self.wait_until_paid(asked)
        refused = self.node.request("POST", asked.headers["location"] + "/refunds", {"amount": None}, "mia")
        self.assertEqual(refused.status, 400, refused.body)
        self.assertIn("amount", refused.body.decode())

    def test_what_a_receipt_names_can_be_read(self):
        """Transfer, merchant, settlement: each under its Location, by whoever made it."""
        sent = self.post("/api/transfers", "alice", {"to": self.bakery, "amount": {"minor": 3, "currency": "USD"}, "memo": "a sweet"}, 201)
        eventually("the transfer is on the statement", lambda: [line["memo"] for line in self.read_location(sent, "alice")["items"]] == ["a sweet"])
        stall = self.post("/api/merchants", "mia", {"name": "Stall", "currency": "USD"}, 201)
        self.assertRegex(stall.json["id"], "^m-[0-9a-f]{32}$")
        self.assertEqual(self.read_location(stall, "mia")["owner"], "mia")
        eventually("the stall is known", lambda: self.accepted("/api/transfers", "alice", {"to": stall.json["id"], "amount": {"minor": 5, "currency": "USD"}}))
        settled = eventually("the stall has money", lambda: self.accepted(f"/api/accounts/{stall.json['id']}/settlements", "mia", {}))
        eventually("the payout is on the statement", lambda: [line["minor"] for line in self.read_location(settled, "mia")["items"]] == [-5])

    def read_location(self, made, user):
        answer = self.node.request("GET", made.headers["location"], user=user)
        self.assertEqual(answer.status, 200, (made.headers["location"], answer.body))
        return answer.json

    def test_nobody_makes_money_or_gets_that_of_others(self):
        usd = lambda minor: {"minor": minor, "currency": "USD"}
        self.post("/api/wallets", "eve", {"currency": "USD"}, 201)
        for user, path, body in [
            ("eve", "/api/actors/account/evil/establish", {"kind": "outside", "owner": "eve", "currency": "USD"}),
            ("eve", "/api/actors/account/outside-USD/transfer", {"to": "eve", "amount": usd(500)}),
            ("outside-USD", "/api/transfers", {"to": "eve", "amount": usd(500)}),
            ("outside-USD", "/api/payment-intents", {"to": "eve", "amount": usd(500)}),
            ("outside-GBP", "/api/wallets", {"currency": "EUR"}),
            ("fees-USD", "/api/wallets", {"currency": "USD"}),
            ("eve", "/api/actors/account/dora/openMerchant", {"name": "Dora", "currency": "USD"}),
            ("eve", "/api/actors/account/dora/open", {"currency": "GBP"}),
            ("alice", "/api/transfers", {"to": "outside-USD", "amount": usd(1)}),
            ("alice", "/api/payment-intents", {"to": "outside-USD", "amount": usd(1)}),
        ]:
            with self.subTest(user=user, path=path):
                answer = self.node.request("POST", path, body, user)
                self.assertIn(answer.status, (403, 404, 409), answer.body)
        self.post("/api/wallets", "dora", {"currency": "USD"}, 201)
        self.top_up("dora", 5_00)
        self.assertEqual(self.node.request("GET", "/api/accounts/eve", user="eve").json["balance"], 0)
        self.verify_books()

    def verify_books(self):
        done = subprocess.run([binary(), "ledger", "verify", "--connect", self.folder / "data" / "rpc.sock"], capture_output=True, text=True, timeout=60)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)

    def test_the_tutorial_is_true(self):
        """Each block of docs/apps/barcode-payments.md in one shell, when what the one before has caused is there; the lines below it are parts of what it prints."""
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        node = Node(folder.name, hosting("wallet") | {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        node.start()
        self.addCleanup(node.close)
        blocks = BLOCK.findall((ROOT / "docs/apps/barcode-payments.md").read_text())
        self.assertGreater(len(blocks), 10)
        verify = f"bv() {{ {binary()} \"$@\" --connect {folder.name}/data/rpc.sock; }}\n"
        with subprocess.Popen(["bash"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, cwd=folder.name) as shell:
            shell.stdin.write(verify)
            for code, expected in blocks:
                eventually("read models and sagas have followed", lambda: nothing_is_behind(node))
                shell.stdin.write(code.replace("127.0.0.1:8080", f"127.0.0.1:{node.port}") + "\necho '--- end'\n")
                shell.stdin.flush()
                printed = "".join(iter(shell.stdout.readline, "--- end\n"))
                for part in expected.splitlines():
                    self.assertIn(part, printed, code)
            shell.stdin.close()

    def test_each_wrong_barcode_is_refused_with_its_own_code(self):
        barcode = self.make_barcode(amount={"minor": 5_00, "currency": "USD"}, once=True, seconds=600)
        self.refused("barcode_forged", {"code": barcode["code"].replace("500USD", "001USD")})
        self.refused("barcode_forged", {"code": barcode["code"][:-1] + ("0" if barcode["code"][-1] != "0" else "1")})
        self.wait_until_paid(self.post("/api/barcode-payments", "alice", {"code": barcode["code"]}))
        self.node.wait_for_read_models()
        self.refused("barcode_used", {"code": barcode["code"]}, "bob")
        short = self.make_barcode(seconds=1)
        eventually("a second has passed", lambda: self.node.request("POST", "/api/barcode-payments", {"code": short["code"]}, "alice").json["code"] == "barcode_expired")
        self.refused("barcode_expired", {"code": short["code"], "amount": {"minor": 1, "currency": "USD"}})
        foreign = self.make_barcode(self.open_merchant("EUR"), amount={"minor": 5_00, "currency": "EUR"})
        self.refused("currency_mixed", {"code": foreign["code"]})

    def test_the_merchant_sees_each_payment_at_once_and_misses_none_when_it_comes_back(self):
        counter = self.make_barcode()
        live = self.watch()
        delays, seen, last = [], [], None
        for minor in range(1, PAYMENTS_SEEN + 1):
            dark = minor == PAYMENTS_SEEN // 2
            if dark:
                live.close()
            asked = self.post("/api/barcode-payments", "alice", {"code": counter["id"], "amount": {"minor": minor, "currency": "USD"}})
            if dark:
                self.wait_until_paid(asked)
                live = self.watch(last)
            told = live.next_event_of(f"account/{self.bakery}")
            last = told["id"]
            if not dark:
                delays.append(time.time() - datetime.fromisoformat(told["data"]["occurredAt"][:26].rstrip("Z") + "+00:00").timestamp())
            seen += [entry["minor"] for entry in told["data"]["payload"]["entries"]]
        self.assertEqual(seen, list(range(1, PAYMENTS_SEEN + 1)))
        print(f"from commit to screen: median {sorted(delays)[len(delays) // 2] * 1e3:.1f} ms, longest {max(delays) * 1e3:.1f} ms")
        self.assertLess(sorted(delays)[len(delays) // 2], SEEN_WITHIN_S, delays)

    def watch(self, last=None):
        """The merchant's screen: what comes in, from now on or from where it was."""
        live = Stream(f"http://127.0.0.1:{self.node.port}/api/events/stream?entity=account/{self.bakery}&type=payments.account.received.v1",
                      *(["--header", f"Last-Event-ID: {last}"] if last else []))
        self.addCleanup(live.close)
        if not last:
            live.next_message()  # the greeting: from here on the stream is open
        return live


if __name__ == "__main__":
    unittest.main()
