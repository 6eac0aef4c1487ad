"""The manual's command converts the OpenAPI document to a Postman collection, whose requests work in Postman's runner."""
import json
import os
import re
import subprocess
import unittest
from contextlib import closing
from pathlib import Path

from bv_node import ROOT, Node, temporary_folder

PROGRAMS = Path(os.environ["NODE_MODULES"], ".bin")


def requests_in(items):
    for item in items:
        yield from requests_in(item["item"]) if "item" in item else [item]


class collection_test(unittest.TestCase):
    def test_every_operation_has_a_request_and_a_cart_can_be_filled_and_read(self):
        folder = Path(self.enterContext(temporary_folder()))
        node = self.enterContext(closing(Node(folder, {"BV_NODE_SAMPLE_DATA": "true"}))).start()
        node.wait_for_sample_data()
        document = node.request("GET", "/openapi.json").json
        (folder / "openapi.json").write_text(json.dumps(document))
        arguments = re.search(r"npx openapi-to-postmanv2@6 (.*)", (ROOT / "docs/api/rest.md").read_text())[1].split()
        subprocess.run([PROGRAMS / "openapi2postmanv2", *arguments], cwd=folder, check=True, timeout=240)
        collection = json.loads((folder / "bitvelocity.postman.json").read_text())
        items = {(item["request"]["method"], "/" + "/".join(item["request"]["url"]["path"])): item for item in requests_in(collection["item"])}
        self.assertCountEqual(items, [(method.upper(), re.sub(r"\{(\w+)\}", r":\1", path))
                                      for path, operations in document["paths"].items() for method in operations if method != "parameters"])

        self.assertEqual([name for name, item in items.items() if re.search("<(long|integer|string)>", json.dumps(item["request"].get("body")))], [])

        collection["item"] = [items["POST", "/api/cart/items"], items["GET", "/api/cart"]]
        collection["item"][0]["request"]["body"]["raw"] = json.dumps({"sku": "MUG-1", "quantity": 2})
        (folder / "cart.json").write_text(json.dumps(collection))
        subprocess.run([PROGRAMS / "newman", "run", "cart.json", "--env-var", f"baseUrl=http://127.0.0.1:{node.port}", "--env-var", "apiKey=ada",
                        "--reporters", "json", "--reporter-json-export", "report.json"], cwd=folder, check=True, timeout=60)
        responses = [execution["response"] for execution in json.loads((folder / "report.json").read_text())["run"]["executions"]]
        self.assertEqual([response["code"] for response in responses], [200, 200])
        self.assertIn(b'"quantity":2', bytes(responses[1]["stream"]["data"]))
        self.assertIn(b'"quantity":2', node.request("GET", "/api/v1/cart", user="ada").body)


if __name__ == "__main__":
    unittest.main(verbosity=2)
