"""The API's description against what a node really answers: a shop and a wallet are used, then every resource is read, and ajv, which we did not write,
compares each answer with /openapi.json."""
import json
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import ROOT, Node, binary, eventually, temporary_folder

CHECKS = ROOT / "tests" / "base" / "schema" / "openapi"
OF_A_TYPE = 4  # entities of each type that are looked at
USD = "USD"


def validators():
    """The folder with the validators: the one of the test `openapi`."""
    folder = binary().parent / "tests" / "base" / "schema" / "openapi"
    done = subprocess.run([CHECKS / "install.sh", folder], capture_output=True, text=True, timeout=300)
    if done.returncode == 77:
        raise unittest.SkipTest(done.stdout)
    assert done.returncode == 0, done.stdout + done.stderr
    return folder


class description_test(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.validators = validators()
        folder = temporary_folder()
        cls.addClassCleanup(folder.cleanup)
        cls.folder = Path(folder.name)
        cls.node = Node(folder.name, {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        cls.node.start()
        cls.addClassCleanup(cls.node.close)
        cls.answers = []

    def ask(self, method, path, body=None, user="ann", **more):
        answer = self.node.request(method, path, body, user, **more)
        kind = answer.headers.get("content-type", "")
        text = answer.body.decode() if "json" in kind or kind.startswith("text/") else "a file"
        self.answers.append({"method": method, "path": path, "status": answer.status, "headers": answer.headers, "body": text if answer.body else ""})
        return answer

    def use_the_shop(self):
        self.ask("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 2}, key="k-1")
        self.ask("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 2}, key="k-1")  # the first answer again
        self.ask("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 3}, key="k-1")  # another body
        self.ask("PUT", "/api/cart/items/MUG-1", {"quantity": 1}, headers={"Prefer": "return=representation"})
        self.ask("PUT", "/api/cart/items/MUG-1", {"quantity": 1}, headers={"If-Match": '"77"'})
        self.ask("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": "2"})
        self.ask("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 2}, user=None)
        self.ask("POST", "/api/cart/items", b"sku=MUG-1", headers={"Content-Type": "application/x-www-form-urlencoded"})
        for sku in ("MUG-1", "NO-SUCH"):
            self.ask("POST", "/api/actors/cart/ann/addItem/try", {"sku": sku})
        made = self.ask("POST", "/api/catalog/products", {"sku": "LAMP", "name": "Lamp", "category": "Light", "price": {"minor": 4000, "currency": USD}, "initialStock": None})
        self.ask("PATCH", made.headers["location"], {"description": None})
        self.ask("GET", made.headers["location"])
        self.ask("DELETE", made.headers["location"])
        self.ask("GET", made.headers["location"])

    def use_a_wallet(self):
        self.ask("POST", "/api/wallets", {"currency": USD}, user="ann")
        self.ask("POST", "/api/wallets", {"currency": USD}, user="bob")
        merchant = self.ask("POST", "/api/merchants", {"name": "Bakery", "currency": USD}, user="mia").json["id"]
        eventually("the wallet is known", lambda: self.ask("POST", "/api/top-ups", {"amount": {"minor": 9000, "currency": USD}}).ok)
        eventually("the money is there", lambda: self.ask("POST", "/api/transfers", {"to": "bob", "amount": {"minor": 100, "currency": USD}}).ok)
        barcode = eventually("the merchant is known",
                             lambda: (lambda made: made if made.ok else None)(self.ask("POST", "/api/barcodes", {"account": merchant, "once": None}, user="mia")))
        picture = barcode.headers["location"] + "/picture"
        eventually("the barcode is known", lambda: self.ask("GET", picture, user="mia").ok)
        self.ask("GET", picture + "?format=png", user="mia")
        self.ask("GET", "/api/barcodes/2000000000008/picture", user="mia")
        self.ask("GET", "/api/accounts/nobody/statement")
        line = {"entity": "account/ann", "command": "transfer", "body": {"to": "bob", "amount": {"minor": 1, "currency": USD}}}
        lines = json.dumps(line) + "\n\n" + json.dumps({**line, "command": "burn"}) + "\n"
        self.ask("POST", "/api/commands", lines.encode(), headers={"Content-Type": "application/x-ndjson"})

    def entities(self):
        """Some of each type, as type/id."""
        found, cursor = {}, ""
        while True:
            page = self.ask("GET", f"/api/events?limit=1000&after={cursor}").json
            for event in page["items"]:
                kind = event["partitionKey"].split("/")[0]
                some = found.setdefault(kind, set())
                if len(some) < OF_A_TYPE:
                    some.add(event["partitionKey"])
            cursor = page["cursor"]
            if page["atEnd"]:
                return [one for some in found.values() for one in sorted(some)]

    def read_everything(self, described):
        for entity in self.entities():
            kind, _, name = entity.partition("/")
            for path in (f"/api/actors/{entity}", f"/api/actors/{entity}/events"):
                tag = self.ask("GET", path).headers.get("etag")
                if tag:
                    self.ask("GET", path, headers={"If-None-Match": tag})
            for path in (f"/api/actors/{kind}?with=state&limit=2", f"/api/actors/{entity}/versions/1"):
                self.ask("GET", path)
            for newest in self.ask("GET", f"/api/actors/{entity}/events/newest?limit=1").json["items"]:
                self.ask("GET", f"/api/traces/{newest['event']['traceId'] or 'none'}")
                self.ask("GET", f"/api/bv/traces/{newest['event']['traceId'] or 'none'}/spans")
            for path, operations in described["paths"].items():
                if re.fullmatch(r"/api/[^{]*/\{id\}", path) and kind in operations.get("get", {}).get("tags", []):
                    self.ask("GET", path.replace("{id}", name) + "?consistency=stale")
        for path, operations in described["paths"].items():
            if "get" in operations and "{" not in path and not path.endswith("/stream"):
                tag = self.ask("GET", path).headers.get("etag")
                if tag:
                    self.ask("GET", path, headers={"If-None-Match": tag})

    def test_every_answer_is_as_described(self):
        subprocess.run([ROOT / "tools" / "demo", f"http://127.0.0.1:{self.node.port}"], check=True, capture_output=True, timeout=180)
        self.use_the_shop()
        self.use_a_wallet()
        described = self.node.request("GET", "/openapi.json").json
        self.read_everything(described)
        answers = self.folder / "answers.json"
        answers.write_text(json.dumps({"document": described, "answers": self.answers}))
        done = subprocess.run(["node", self.validators / "answers.mjs", answers], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertGreater(len(self.answers), 100)


if __name__ == "__main__":
    unittest.main(verbosity=2)
