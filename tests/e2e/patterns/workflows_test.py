"""The examples of docs/examples/patterns that consist of one run and its children, on a real node."""
import json
import re
import unittest
import uuid
from urllib.parse import urlsplit

from bv_node import eventually
from example_case import RUNS, WAIT, example_case, reply
from mock_service import Request, Response


class workflows_test(example_case):
    def test_compensation(self) -> None:
        def respond(request: Request) -> Response:
            if request.path == "/rooms" and len(self.provider.requests) == 1:
                return reply(503)
            return reply({"DELETE": 404}.get(request.method, 409 if request.path == "/flights" else 200), id="c7")
        self.hold("/charges/", respond)
        run = self.start("trip", "full", city="Oslo")
        self.requests("/charges/c7/refund", 1)
        self.restart()
        self.release("/charges/c7/refund")
        self.assertEqual(self.summary(run, status="compensated")["failure"], {"code": "http_409"})
        reference = str(uuid.UUID(self.bodies("/flights")[0]["reference"]))
        self.assertEqual(self.paths(), ["/rooms", "/charges", "/flights", "/charges/c7/refund", f"/rooms/{reference}"])
        first, retry = self.provider.requests[:2]
        self.assertEqual((retry.body, json.loads(retry.body)["reference"]), (first.body, reference))
        self.assertGreater(retry.at - first.at, 0.19)  # jitter can halve the delay

        self.provider.respond = lambda request: reply(id="c8")
        self.assertNotEqual(self.output(self.start("trip", "free", city="Rome"))["reference"], reference)

    def test_callback(self) -> None:
        self.provider.respond = lambda request: reply(id="p1", status="paid")
        self.assertEqual(self.output(self.start("payment", "now", amount=1)), {"id": "p1"})
        self.provider.respond = lambda request: reply(id="p2", status="paid" if request.method == "GET" else "pending")
        run = self.start("payment", "later", amount=2)
        self.node.wait_for_field(f"/api/sagas/{run}", "awaitedSignals")
        self.restart()
        self.assertEqual(self.node.request("POST", urlsplit(self.bodies("/payments")[1]["notify"]).path, {}).status, 200)
        self.assertEqual(self.output(run), {"id": "p2"})
        self.assertEqual(self.paths(), ["/payments", "/payments", "/payments/p2"])

    def test_participants(self) -> None:
        self.provider.respond = lambda request: reply(courier="kim")
        self.signal("delivery-regretted", "cancel", user="ada")
        self.summary(self.start("delivery", "regretted", "ada", city="Oslo"), status="completed", published={"stage": "cancelled"})
        run = self.start("delivery", "wanted", "ada", city="Oslo")
        self.summary(run, published={"stage": "assigned"})
        self.assertEqual([self.ask(run, "collected", user) for user in ("ada", "eve")] + [self.ask(run, "cancel", "kim")], ["forbidden"] * 3)
        for stage in ("collected", "delivered"):
            self.signal(run, stage, user="kim")
        self.assertEqual(self.output(run), {"courier": "kim"})
        self.assertEqual(self.bodies("/jobs"), [{"id": run, "city": "Oslo"}])

    def test_status_and_attributes(self) -> None:
        def listed(*attributes: str) -> list[str]:
            query = "&".join(f"attribute={attribute}" for attribute in attributes)
            return [row["id"] for row in self.node.request("GET", f"/api/sagas?{query}", user="boss").json["items"]]
        self.hold("/jobs", lambda request: reply(courier="kim"))
        run, other = self.start("delivery", "1", "ada", city="Oslo"), self.start("delivery", "2", "bob", city="Rome")
        connection = self.enterContext(self.node.connect())
        connection.http.request("GET", f"{RUNS}/{run}/stream", headers={"X-User-Id": "ada"})
        summaries = (json.loads(line[6:]) for line in connection.http.getresponse() if line.startswith(b"data: "))
        stages = (summary.get("published", {}).get("stage") for summary in summaries)
        self.assertIn("ordered", stages)
        self.release("/jobs")
        self.assertIn("assigned", stages)
        self.signal(run, "collected", user="kim")
        self.assertIn("collected", stages)

        eventually("the list has the new stage", lambda: listed("city=Oslo", "stage=collected") == [run])
        eventually("the list has the other run", lambda: listed("stage=assigned") == [other])
        self.assertEqual(listed("city=Rome", "stage=collected"), [])
        self.signal(run, "delivered", user="kim")
        self.assertEqual(list(summaries)[-1]["output"], {"courier": "kim"})

    def test_task(self) -> None:
        def submit(topic: str, seconds: int, delay_seconds: int = 0) -> tuple[int, dict[str, object]]:
            response = self.post(f"{RUNS}?definition=report", {"topic": topic, "delaySeconds": delay_seconds}, "ada", key=topic,
                                 headers={"Prefer": f"wait={seconds}"})
            return response.status, response.json
        self.provider.respond = lambda request: reply(url="/r/1")
        status, summary = submit("fast", 20, delay_seconds=1)
        self.assertEqual((status, summary["output"]), (200, {"url": "/r/1"}))
        self.assertEqual(submit("fast", 20, delay_seconds=1), (200, summary))

        self.hold("/", lambda request: reply(url="/r/2"))
        status, slow = submit("slow", 1)
        self.assertEqual(status, 202)
        self.assertEqual(self.ask(str(slow["id"]), "mail_me", "ada"), {"will_mail": True})
        self.release("/reports")
        self.assertEqual(self.node.request("GET", f"{RUNS}/{slow['id']}", user="ada", headers=WAIT).json["output"], {"url": "/r/2"})
        self.assertEqual(self.bodies("/mails", 1), [{"to": "ada", "text": "/r/2"}])
        self.summary(f"mail-{slow['id']}", status="running")
        self.release("/mails")
        self.output(f"mail-{slow['id']}")
        self.assertEqual(self.bodies("/reports"), [{"topic": "fast"}, {"topic": "slow"}])

    def test_early_return(self) -> None:
        self.hold("/holds/", lambda request: reply(402 if b"999" in request.body else 200, code="a1"))
        run = self.start("transfer", "small", "ada", amount=5)
        self.assertEqual(self.ask(run, "confirm", "ada"), {"authorization": "a1"})
        self.requests(f"/holds/{run}/settle", 1)
        self.summary(run, status="running")
        self.release(f"/holds/{run}/settle")
        self.assertEqual(self.output(run), {"settled": 5})

        declined = self.start("transfer", "large", "ada", amount=999)
        self.assertEqual(self.ask(declined, "confirm", "ada"), "not_authorized")
        self.assertEqual(self.summary(declined, status="compensated")["failure"]["code"], "not_authorized")
        self.assertEqual(self.paths(f"/holds/{declined}"), [])

    def test_children(self) -> None:
        failures = {"cover": 2, "flaky": 2, "broken": 99}

        def respond(request: Request) -> Response:
            image = request.path.rpartition("/")[2]
            return reply(422 if len(self.paths(request.path)) <= failures.get(image, 0) else 200, url=f"/{image}.png")
        self.hold("/conversions/held", respond)
        run = self.start("album", "a", cover="cover", images=["held", "flaky", "broken"])
        self.summary(run, status="parked")
        self.assertEqual(self.paths(), ["/conversions/cover"] * 2)
        self.post(f"/api/sagas/{run}/redrive")
        self.output(f"conversion-{run}.2")
        self.summary(f"progress_notice-{run}", status="running")
        self.release("/conversions/held")
        self.assertEqual(self.output(run), {"cover": "/cover.png", "urls": ["/held.png", "/flaky.png"], "failed": ["broken"]})
        self.assertEqual([len(self.paths(f"/conversions/{image}")) for image in ("cover", "held", "flaky", "broken")], [3, 1, 3, 3])
        self.summary(f"progress_notice-{run}", status="cancelled")

    def test_sliding_window(self) -> None:
        count = 25
        self.hold("/records/", lambda request: reply(400 if request.path == "/records/7" else 200))
        run = self.start("import", "i", count=count)
        for number in range(2, count - 1):  # the first record stays in the window until the end
            self.assertCountEqual(self.paths(at_least=number + 1), [f"/records/{started}" for started in range(1, number + 2)])
            self.release(f"/records/{number}")
            if number == 10:
                self.restart()
        self.release("/records/1", f"/records/{count - 1}", f"/records/{count}")
        self.assertEqual(self.output(run), {"imported": count - 1})
        self.assertEqual(len(self.paths()), count)

    def test_interpreter(self) -> None:
        def action(name: str, into: str, *arguments: str) -> dict[str, object]:
            return {"action": name, "with": arguments, "into": into}

        def respond(request: Request) -> Response:
            return reply(value=f"{request.path.rpartition('/')[2]}({','.join(json.loads(request.body)['arguments'])})")
        self.hold("/actions/slow", respond)
        branches = [action("slow", "y", "x"), {"in_order": [action("b", "z", "x"), action("c", "x", "z")]}]
        program = {"in_order": [action("a", "x", "x"), {"at_once": branches}, action("d", "result", "x", "y")]}
        run = self.start("program", "p", statement=json.dumps(program), variables='{"x": "1"}')
        self.requests("/actions/c", 1)
        self.release("/actions/slow")
        self.assertEqual(self.output(run)["result"], "d(c(b(a(1))),slow(a(1)))")
        unknown = self.start("program", "unknown", statement="{}", variables="{}")
        self.assertEqual(self.summary(unknown, status="compensated")["failure"]["code"], "statement_unknown")

    def test_versions(self) -> None:
        file = self.folder / "versions.lua"
        current = file.read_text()
        file.write_text(re.sub(r".*run:patched.*\n", "", current.partition("-- New runs")[0]))
        self.restart()
        past, before = self.start("signup", "past"), self.start("signup", "before")
        self.signal(past, "applied")
        self.node.wait_for_field(f"/api/sagas/{past}", "awaitedSignals", ["approved"])
        self.node.wait_for_field(f"/api/sagas/{before}", "awaitedSignals", ["applied"])
        file.write_text(current)
        self.restart()
        self.signal(before, "applied")
        self.requests(at_least=1)
        self.restart()
        new = self.start("signup", "new")
        for run in (past, before, new):
            self.signal(run, "approved")
        self.assertEqual([self.output(run)["version"] for run in (past, before, new)], [1, 1, 2])
        self.assertEqual(self.paths(), [f"/screenings/{before}", f"/screenings/{new}"])


if __name__ == "__main__":
    unittest.main(verbosity=2)
