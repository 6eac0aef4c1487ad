"""The examples of docs/examples/patterns in which many senders share one run, on a real node."""
import unittest

from bv_node import eventually
from example_case import RUNS, WAIT, example_case, reply


class coordination_test(example_case):
    def test_actor(self) -> None:
        run = self.start("machine", "m")
        on, off = f"/machines/{run}/on", f"/machines/{run}/off"
        self.hold(on)
        first = self.pool.submit(self.ask, run, "on")
        self.requests(on, 1)
        for signal in ("off", "on", "off"):
            self.signal(run, signal)
        self.summary(run, published={"powered": False, "switches": 0}, unreadSignals=["off", "on", "off"])
        self.assertEqual(self.paths(), [on])
        self.release(on)
        self.assertEqual(first.result(), {"powered": True, "switches": 1})
        self.assertEqual(self.ask(run, "off"), "no_change")
        self.assertEqual(self.paths(), [on, off, on, off])

        self.restart()
        self.provider.respond = lambda request: reply(409)
        self.assertEqual(self.ask(run, "on"), "switch_failed")
        self.signal(run, "retire")
        self.assertEqual(self.output(run), {"powered": False, "switches": 4})

    def test_semaphore(self) -> None:
        self.hold("/prints/")
        jobs = {"a": 0, "b": 0, "low": 1, "high": 9, "cancelled": 10, "also_high": 9}
        for count, (job, priority) in enumerate(jobs.items(), 1):
            self.start("print_job", job, room="r", printers=2, priority=priority)
            self.summary("semaphore-r", published={"holders": min(count, 2), "waiting": max(count - 2, 0)})
        self.post("/api/sagas/print_job-cancelled/cancel")
        self.summary("semaphore-r", published={"holders": 2, "waiting": 3})
        self.restart()
        order = [f"/prints/print_job-{job}" for job in ("a", "b", "high", "also_high", "low")]
        for done, path in enumerate(order):
            self.assertCountEqual(self.paths(at_least=min(done + 2, len(order))), order[:done + 2])
            self.release(path)
        self.summary("semaphore-r", status="completed", published={"holders": 0, "waiting": 0})

    def test_mutex(self) -> None:
        self.hold("/prints/", lambda request: reply(400 if request.path.endswith("-0") else 200))
        for wave in range(2):  # the second starts the ended semaphore again
            runs = list(self.pool.map(lambda job: self.start("print_job", str(job), room="r", printers=1), range(8 * wave, 8 * wave + 8)))
            for done in range(len(runs)):
                self.summary("semaphore-r", published={"holders": 1, "waiting": len(runs) - done - 1})
                paths = self.paths(at_least=8 * wave + done + 1)
                self.assertEqual(len(paths), 8 * wave + done + 1)
                self.release(paths[-1])
            self.summary("semaphore-r", status="completed")
            for run in runs:
                self.summary(run, status="compensated" if run == "print_job-0" else "completed")

    def test_batching(self) -> None:
        def measure(*values: int) -> None:
            for value in values:
                self.post("/api/actors/sensor/s/measure", {"value": value})
        self.hold("/readings/")
        measure(1)
        self.assertEqual(self.bodies("/readings/s", 1), [{"values": [1]}])
        measure(*range(2, 14))
        self.summary("batch-s", unreadSignals=["add"] * 12)
        self.restart()
        self.release("/readings/s")
        batches = [body["values"] for body in self.bodies("/readings/s", 4)]
        self.assertEqual([len(batch) for batch in batches], [1, 5, 5, 2])
        self.assertCountEqual(sum(batches, []), range(1, 14))
        self.summary("batch-s", status="completed")
        measure(14)
        self.assertEqual(self.bodies("/readings/s", 5)[4:], [{"values": [14]}])

    def test_coalescing(self) -> None:
        self.hold("/rates/", lambda request: reply(fetch=len(self.paths())))
        run = self.start("rate", "usd", currency="USD")
        senders = [self.pool.submit(self.ask, run, "get") for _ in range(12)]
        self.summary(run, unreadSignals=["get"] * 11)
        self.release("/rates/USD")
        self.assertEqual([sender.result() for sender in senders], [{"fetch": 1}] * 12)
        self.assertEqual(self.ask(run, "get"), {"fetch": 2})
        self.provider.respond = lambda request: reply(404)
        self.assertEqual(self.ask(run, "get"), "rate_unavailable")

    def test_promise(self) -> None:
        readers = [self.start("reader", "first", promise="p")]
        self.summary("promise-p", status="running")
        readers += [self.start("reader", name, promise="p") for name in ("second", "third")]
        events = "/api/actors/saga/promise-p/events"
        eventually("two readers have joined the first", lambda: self.node.request("GET", events, user="boss").body.count(b"saga.joined") == 2)
        self.post(f"/api/sagas/{readers[0]}/cancel")
        self.summary(readers[0], status="cancelled")
        self.restart()
        client = self.pool.submit(self.node.request, "GET", f"{RUNS}/promise-p", user="boss", headers=WAIT)
        self.signal("promise-p", "resolve", {"answer": 42})
        self.assertEqual(client.result().json["output"], {"answer": 42})
        self.assertEqual(self.ask("promise-p", "reject"), "saga_over")
        late = self.start("reader", "late", promise="p")
        self.assertEqual([self.output(reader) for reader in (*readers[1:], late)], [{"answer": 42}] * 3)

        self.signal("promise-early", "reject")
        self.summary(self.start("reader", "rejected", promise="early"), status="compensated", failure={"code": "promise_rejected"})


if __name__ == "__main__":
    unittest.main(verbosity=2)
