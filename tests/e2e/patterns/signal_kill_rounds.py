"""Events and REST clients send 10,000 signals to one run while its node is killed. The run must read each exactly once."""
import json
import threading
import time
import unittest
from collections import Counter
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

from bv_node import IS_SHORT, REQUEST_TIMEOUT_S, Connection, Node, Unreachable, eventually, hosting, pause, temporary_folder
from mock_service import MockService, Request, Response
from ports import free_ports

SIGNALS, KILLS = (1_000, 3) if IS_SHORT else (10_000, 10)
SENDERS = 8  # of events, and as many of signals
REPORT_LATENCY_S = 0.2  # makes the run slower than its senders, so its queue fills
SOURCES = 19
REPEATED_EVERY = 7  # such a request is sent again after its success, as if the response had been lost
PROGRESS_TIMEOUT_S = 120
DOMAIN = """
aggregate("source", {
  state = {emitted = "integer"}, commands = {emit = {number = "integer"}}, events = {emitted = {number = "integer"}},
  decide = function(_, command) return {"emitted", number = command.number} end,
  evolve = function(state) state.emitted = state.emitted + 1 end})

-- Reports the numbers in the order in which it has read them. A sender that waits gets its position in that order.
saga("tally", {
  input = {count = "integer", sum = "integer"}, owner_signals = {"add"}, repeatable = REPEATS,
  starts = {["source.emitted"] = function(event) return "all", {}, {signal = "add", payload = {number = event.number}} end},
  run = function(run, total)
    local numbers = {}
    repeat
      local signal, item = run:wait({"add", "finish"}, #numbers > 0 and milliseconds(20) or nil)
      if signal == "finish" then return total end
      if signal then
        table.insert(numbers, item.number)
        total.count, total.sum = total.count + 1, total.sum + item.number
        run:respond({position = total.count})
      end
    until not signal or #numbers == 50
    run:call(http("audit", "POST", {"numbers"}, {json = {numbers = numbers}}), {attempts = 70})
    if not REPEATS then return run:continue_with(total) end
  end})
"""
RUN = "/api/bv/runs/tally-all"


def respond_slowly(request: Request) -> Response:
    pause(REPORT_LATENCY_S)
    return Response()


class signal_kill_rounds(unittest.TestCase):
    def deploy(self, repeats: bool) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        self.audit = MockService()
        self.audit.respond = respond_slowly
        self.addCleanup(self.audit.close)
        (folder / "tally.lua").write_text(DOMAIN.replace("REPEATS", json.dumps(repeats)))
        (folder / "node.toml").write_text(f'[lua]\nfiles = ["tally.lua"]\n[services.audit]\nurl = "{self.audit.url}"\n')
        self.port = free_ports(1)[0]
        self.node = Node(folder, {**hosting(), "BV_CLUSTER_SHARDS": 4, "BV_HTTP_LISTEN": f"127.0.0.1:{self.port}"}, config=folder / "node.toml")
        self.addCleanup(self.node.close)
        self.node.start()
        self.emitters, self.signallers = (self.enterContext(ThreadPoolExecutor(SENDERS)) for _ in range(2))
        self.has_ended = threading.Event()
        self.addCleanup(self.has_ended.set)
        self.retries: list[str] = []
        self.rejections: list[bytes] = []

    def send(self, number: int, path: str, body: object, user: str, headers: dict[str, str] | None = None) -> Any:
        """Retries with one idempotency key until the request succeeds."""
        responses: list[Any] = []
        while len(responses) < (2 if number % REPEATED_EVERY == 0 else 1) and not self.has_ended.is_set():
            try:
                with Connection(self.port, REQUEST_TIMEOUT_S) as connection:
                    response = connection.request("POST", path, body, user, f"number-{number}", headers)
                if response.ok:
                    responses.append(response.json)
                    continue
                if response.status not in (429, 503, 504):
                    self.rejections.append(response.body)
                    break
                self.retries.append(response.json["code"])
            except Unreachable:
                self.retries.append("unreachable")
            pause(0.1)
        return responses

    def emit(self, number: int) -> Any:
        return self.send(number, f"/api/actors/source/s{number % SOURCES}/emit", {"number": number}, "ada")

    def numbers_read(self) -> list[int]:
        reports: dict[str, bytes] = {}
        for request in self.audit.requests[:]:
            self.assertEqual(reports.setdefault(request.headers["Idempotency-Key"], request.body), request.body)
        return [number for report in reports.values() for number in json.loads(report)["numbers"]]

    def send_under_kills(self, count: int, signal: Callable[[int], Any]) -> tuple[list[int], list[Any]]:
        """Sends the numbers below `count`, the even ones as events. Returns them as the run has read them, and the responses to each."""
        def has_read(at_least: int) -> bool:
            self.assertEqual(self.rejections, [])
            return len(self.numbers_read()) >= at_least
        started = time.monotonic()
        senders = [self.signallers.submit(signal, number) if number % 2 else self.emitters.submit(self.emit, number) for number in range(count)]
        for kill in range(1, KILLS + 1):
            due = count * kill // (KILLS + 1)
            eventually(f"the run has read {due} signals", lambda: has_read(due), PROGRESS_TIMEOUT_S, interval_s=0.2)
            self.node.kill()
            self.node.start()
        eventually("the run has read all signals", lambda: has_read(count), PROGRESS_TIMEOUT_S, interval_s=0.2)
        responses = [sender.result(PROGRESS_TIMEOUT_S) for sender in senders]
        print(f"{count} signals, {KILLS} kills, {time.monotonic() - started:.0f} s, retries: {dict(Counter(self.retries))}")
        self.assertEqual(self.rejections, [])
        self.assertLessEqual({"unreachable", "saga_too_many_signals"}, set(self.retries))

        # After a kill, reactions repeat their latest events. One more event of each source shows that they have caught up.
        self.node.kill()
        self.node.start()
        last = range(count, count + SOURCES)
        list(self.emitters.map(self.emit, last))
        eventually("the run has read the last events", lambda: set(last) <= set(self.numbers_read()), PROGRESS_TIMEOUT_S)
        numbers = self.numbers_read()
        self.assertEqual([number for number, times in Counter(numbers).items() if times > 1], [], "read twice")
        self.assertEqual(set(range(last.stop)) - set(numbers), set(), "lost")
        self.assertEqual(self.node.request("GET", "/api/deadletters", user="boss").json["items"], [])
        return numbers, responses

    def test_a_looping_run_reads_each_signal_once(self) -> None:
        def signal(number: int) -> Any:
            """Half come from the owner, and half from an operator who waits for the response."""
            user, headers = ("ada", {}) if number % 4 == 1 else ("boss", {"Prefer": "wait=20"})
            return self.send(number, RUN + "/signals/add", {"number": number}, user, headers)
        self.deploy(repeats=False)
        self.assertTrue(self.node.request("POST", "/api/bv/sagas/tally-all/start", {"definition": "tally", "owner": "ada"}, "boss").ok)
        numbers, responses = self.send_under_kills(SIGNALS, signal)
        for number in range(3, SIGNALS, 4):
            for response in responses[number]:
                self.assertEqual(numbers[response["position"] - 1], number)
        self.assertTrue(self.node.request("POST", RUN + "/signals/finish", {}, "boss").ok)
        summary = self.node.request("GET", RUN, user="boss", headers={"Prefer": "wait=20"}).json
        self.assertEqual((summary["output"], summary["unreadSignals"]), ({"count": SIGNALS + SOURCES, "sum": sum(range(SIGNALS + SOURCES))}, []))

    def test_a_run_that_keeps_ending_and_starting_again_reads_each_signal_once(self) -> None:
        def signal(number: int) -> Any:
            start = {"definition": "tally", "signal": {"name": "add", "payload": json.dumps({"number": number})}}
            return self.send(number, "/api/bv/sagas/tally-all/start", start, "boss")
        self.deploy(repeats=True)
        numbers, _ = self.send_under_kills(SIGNALS // 2, signal)
        state = self.node.wait_for_field("/api/sagas/tally-all", "status", "completed", user="boss")
        self.assertEqual((state["signals"], self.numbers_read()), ([], numbers))
        self.assertGreaterEqual(state["restarts"], SIGNALS // 2 // 50)


if __name__ == "__main__":
    unittest.main(verbosity=2)
