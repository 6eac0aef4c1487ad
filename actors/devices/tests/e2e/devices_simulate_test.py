"""`bv devices simulate` against a real node."""
# covers: actors/devices/cli/*.cpp
import json
import signal
import socket
import subprocess
import time
import unittest
from datetime import datetime
from pathlib import Path
from typing import Any

from bv_node import Node, binary, eventually, hosting, temporary_folder

FAILURE, USAGE_ERROR = 1, 2


def simulate(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([binary(), "devices", "simulate", *arguments], capture_output=True, text=True, timeout=60)


class SimulateTest(unittest.TestCase):
    def setUp(self) -> None:
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def start_node(self, sample_data: bool = False) -> None:
        self.node = Node(self.folder, hosting("devices", "shop") | {"BV_NODE_SAMPLE_DATA": str(sample_data).lower()})
        self.addCleanup(self.node.close)
        self.node.start()
        self.node.settings["BV_HTTP_LISTEN"] = f"127.0.0.1:{self.node.port}"
        self.url = f"http://127.0.0.1:{self.node.port}"

    def start_simulator(self, *arguments: str) -> subprocess.Popen[str]:
        with open(self.folder / "simulator.log", "w") as log:
            process = subprocess.Popen([binary(), "devices", "simulate", "--url", self.url, *arguments],
                                       stdout=subprocess.PIPE, stderr=log, text=True)
        self.addCleanup(process.communicate)
        self.addCleanup(process.kill)
        self.wait_for_log("sending readings")
        return process

    def wait_for_log(self, text: str) -> None:
        eventually(text, lambda: text in (self.folder / "simulator.log").read_text())

    def call(self, method: str, path: str, body: Any = None) -> Any:
        answer = self.node.request(method, path, body, user="ann")
        self.assertTrue(answer.ok, answer.body)
        return answer.json

    def points(self, device: str, series: str) -> list[tuple[float, float]]:
        answer = self.node.request("GET", f"/api/bv/telemetry/devices/{device}/points?series={series}", user="ann")
        return [(datetime.fromisoformat(item["at"]).timestamp(), item["value"]) for item in answer.json.get("items", [])]

    def test_history_is_stored_and_a_second_run_keeps_edits(self) -> None:
        self.start_node()
        first = simulate("--url", self.url, "--count", "1", "--history", "2h", "--duration", "1s", "--rate", "5", "--json")
        self.assertEqual(first.returncode, 0, first.stderr)
        stored = len(self.points("sim-freezer-1", "temperature"))
        self.assertIn(stored, (125, 126))  # history starts at a whole minute
        self.assertEqual(json.loads(first.stdout), {"accepted": 2 * stored, "rejected": 0})

        self.call("PUT", "/api/bv/devices/sim-freezer-1", {"name": "Ice cream"})
        self.assertEqual(simulate("--url", self.url, "--count", "4", "--duration", "1s").returncode, 0)
        names = [row["name"] for row in self.call("GET", "/api/bv/devices")["items"]]
        self.assertEqual(names, ["Ice cream", "Power meter 1", "Room thermometer 1", "Shelf scale 1"])

    def test_faults_raise_alerts_and_devices_follow_their_twins(self) -> None:
        self.start_node(sample_data=True)
        simulator = self.start_simulator("--count", "4", "--rate", "5", "--shelf-sku", "MUG-1")
        eventually("an alert", lambda: self.call("GET", "/api/bv/alerts?device=sim-meter-1&open=true")["items"])
        eventually("the shelf sets the stock", lambda: self.call("GET", "/api/inventory/MUG-1")["available"] in range(15, 25))
        self.assertEqual(self.call("GET", "/api/bv/telemetry/devices/sim-room-1/rejections")["items"][0]["code"], "value_not_numeric")

        self.call("POST", "/api/bv/devices/sim-meter-1/desired", {"patch": '{"on": false, "led": "red", "interval": "soon"}'})
        eventually("only the invalid property is pending", lambda: self.call("GET", "/api/bv/devices/sim-meter-1")["delta"] == '{"interval":"soon"}')
        eventually("the alert clears", lambda: not self.call("GET", "/api/bv/alerts?device=sim-meter-1&open=true")["items"])

        simulator.send_signal(signal.SIGINT)
        self.assertRegex(simulator.communicate(timeout=30)[0], r"^\d+ points accepted, \d+ rejected\n$")
        self.assertEqual(simulator.returncode, 0)

    def test_no_reading_is_lost_in_a_restart_and_a_long_outage_fails(self) -> None:
        self.start_node()
        simulator = self.start_simulator("--count", "1", "--rate", "10")
        eventually("points", lambda: self.points("sim-freezer-1", "temperature"))
        self.node.kill()
        self.wait_for_log("retrying")
        self.node.start()
        restarted = time.time()
        eventually("new points", lambda: self.points("sim-freezer-1", "temperature")[-1][0] > restarted)
        times = [round(at * 10) for at, _ in self.points("sim-freezer-1", "temperature")]
        self.assertEqual(times, list(range(times[0], times[-1] + 1)))
        simulator.kill()

        impatient = self.start_simulator("--count", "1", "--retry-for", "1s")
        self.node.kill()
        self.assertEqual(impatient.wait(timeout=30), FAILURE)

    def test_errors_name_their_cause(self) -> None:
        with socket.socket() as closed:
            closed.bind(("127.0.0.1", 0))
            url = f"http://127.0.0.1:{closed.getsockname()[1]}"
            for arguments, code, text in [
                    (["--url", url], FAILURE, "start a node with bv node"), (["--url", url + "/devices"], USAGE_ERROR, "bad_address"),
                    (["--url", url, "--count", "0"], USAGE_ERROR, "--count"), (["--url", url, "--rate", "nan"], USAGE_ERROR, "--rate"),
                    (["--url", url, "--duration", "10"], USAGE_ERROR, "such as 90s"),
                    (["--url", url, "--count", "3", "--shelf-sku", "A"], USAGE_ERROR, "at least 4")]:
                with self.subTest(arguments):
                    done = simulate(*arguments)
                    self.assertEqual(done.returncode, code, done.stderr)
                    self.assertIn(text, done.stderr)
        self.start_node()
        token = subprocess.check_output([binary(), "token", "ann", "cart:read"], text=True).strip()
        denied = simulate("--url", self.url, "--token", token)
        self.assertEqual(denied.returncode, FAILURE)
        self.assertIn("--role admin", denied.stderr)


if __name__ == "__main__":
    unittest.main()
