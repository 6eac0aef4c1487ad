"""What the first release stored opens in this program, whole: the folders of tests/released, one stopped cleanly and one killed. Nothing that a client had seen
is gone or changed, what was acknowledged before the kill is there, and the shop and the ledger go on."""
import json
import re
import subprocess
import tarfile
import unittest

from bv_node import ROOT, Node, binary, eventually, temporary_folder
from page_blocks import nothing_is_behind
from stored_data import difference, events_of

RELEASED = sorted((ROOT / "tests" / "released").glob("*/*.tar.xz"))


def waits_for_a_time(state: dict) -> bool:
    """An idle cart, a payment that nobody has approved, the wallet with the money held for it, and the saga that waits for him."""
    return "touchedAt" in state or bool(state.get("holds")) or state.get("status") in ("running", "awaitingApproval")


def saga_payloads_of(node: Node, entity: str) -> list:
    """Over the data directory's socket, because HTTP hides the inputs of the shop's sagas."""
    words = [binary(), "events", "--entity", entity, "--json", "--connect", node.folder / "data" / "rpc.sock"]
    lines = subprocess.run(words, capture_output=True, text=True, timeout=60, check=True).stdout.splitlines()
    return [json.loads(line)["payload"] for line in lines]


class released_test(unittest.TestCase):
    def test_there_are_folders_to_open(self) -> None:
        self.assertEqual([f"{path.parent.name}/{path.name}" for path in RELEASED][:2], ["1/killed.tar.xz", "1/stopped.tar.xz"])

    def test_the_present_format_has_its_folders(self) -> None:
        told = subprocess.run([binary(), "--version"], capture_output=True, text=True, timeout=60).stdout
        self.assertEqual(re.search(r"data format (\d+)", told).group(1), str(max(int(path.parent.name) for path in RELEASED)))

    def test_each_folder_opens_whole_and_goes_on(self) -> None:
        for path in RELEASED:
            with self.subTest(f"{path.parent.name}/{path.name}"), temporary_folder() as folder:
                with tarfile.open(path) as packed:
                    packed.extractall(folder)
                node = Node(folder, {"BV_PAYMENTS_APPROVE_PERCENT": 100}, stocked=True)
                try:
                    node.start()
                    kept = json.loads(path.with_name(path.name.replace(".tar.xz", ".json")).read_text())
                    self.compare(node, kept)
                    (self.finish_sagas if path.parent.name == "1" else self.approve_waiting_saga)(node, kept)
                    self.go_on(node)
                finally:
                    node.close()

    def test_data_of_7629ad82_is_whole_after_a_start_without_the_shop(self) -> None:
        release = ROOT / "tests/released/1/7629ad82"
        node = Node(self.enterContext(temporary_folder()), {"BV_NODE_APPS": "wallet"}, stocked=True)
        self.addCleanup(node.close)
        with tarfile.open(release / "killed.tar.xz") as packed:
            packed.extractall(node.folder)
        words = [binary(), "sagas", "check", "--data-dir", node.folder / "data"]
        checked = subprocess.run(words, capture_output=True, text=True, timeout=60)
        self.assertEqual(checked.stdout, "unfinished runs: 1 replayed, 0 would break\n", checked.stderr)
        node.start().close()
        node.settings.clear()
        kept = json.loads((release / "killed.json").read_text())
        self.compare(node.start(), kept)
        self.approve_waiting_saga(node, kept)
        self.go_on(node)

    def compare(self, node: Node, kept: dict) -> None:
        with node.connect() as connection:
            for name, before in kept["entities"].items():
                # The state is read first, so that a timer that changed it is among the events.
                state = connection.request("GET", f"/api/actors/{name}", user="auditor").json
                now = events_of(connection, name)
                if name.startswith("saga/") and not kept.get("hidesSagaInputs"):
                    now = [event | {"payload": payload} for event, payload in zip(now, saga_payloads_of(node, name))]
                self.assertEqual(difference(before["events"], now, name), "")
                if before["state"] is None or name in kept["acknowledged"]:
                    continue
                if len(now) > len(before["events"]) and waits_for_a_time(before["state"]):
                    continue  # that time has come since
                self.assertEqual(difference(before["state"], state, name), "")
            for name, version in kept["acknowledged"].items():
                tag = connection.request("GET", f"/api/actors/{name}", user="auditor").headers["etag"]
                self.assertGreaterEqual(int(tag.strip('W/"').partition("-")[0]), version, name)

    def finish_sagas(self, node: Node, kept: dict) -> None:
        """The release left a payment waiting for its approval, which has timed out since."""
        [name] = [name for name, before in kept["entities"].items()
                  if name.startswith("saga/") and before["state"]["status"] == "running"]
        eventually(f"{name} has ended", lambda: node.request("GET", f"/api/actors/{name}", user="auditor").json["status"] == "compensated")

    def approve_waiting_saga(self, node: Node, kept: dict) -> None:
        """The signal completes it, unless its deadline has passed."""
        [name] = [name for name, before in kept["entities"].items() if name.startswith("saga/") and before["state"]["status"] == "running"]
        node.request("POST", f"/api/sagas/{name.removeprefix('saga/')}/signals/approved", {}, "boss")
        state = node.wait_for_field(f"/api/actors/{name}", "status", "completed", "compensated", user="auditor")
        self.assertEqual(state["cause"], "none" if state["status"] == "completed" else "deadline")

    def go_on(self, node: Node) -> None:
        """The accounts of then pay and are paid, the shelves of then sell, and the books are still right."""
        asked = node.request("POST", "/api/top-ups", {"amount": {"minor": 500, "currency": "USD"}}, "alice")
        self.assertTrue(asked.ok, asked.body)
        moved = node.request("POST", "/api/transfers", {"to": "bob", "amount": {"minor": 700, "currency": "USD"}}, "alice")
        self.assertTrue(moved.ok, moved.body)
        put = node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 1}, "gil")
        self.assertTrue(put.ok, put.body)
        order = node.request("POST", "/api/orders", {}, "gil").headers["location"]
        eventually("the order is paid", lambda: (node.request("GET", order, user="gil").json or {}).get("status") == "paid")
        eventually("everything has had its effect", lambda: nothing_is_behind(node))
        proof = subprocess.run([binary(), "ledger", "verify", "--connect", node.folder / "data" / "rpc.sock"], capture_output=True, text=True, timeout=60)
        self.assertEqual(proof.returncode, 0, proof.stdout + proof.stderr)


if __name__ == "__main__":
    unittest.main(verbosity=2)
