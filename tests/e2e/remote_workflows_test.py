"""Workflows in TypeScript: code steps, stable values, races, supervision and responses."""
# covers: sagas/engine/supervisor/supervisor_code.cpp
# mypy: allow-untyped-calls, allow-untyped-decorators
import json
import shutil
import subprocess
import tempfile
import unittest
import urllib.request
import uuid
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, hosting, long_only, temporary_folder
from remote_handlers import Handler, Json, compile_project

PROJECT = Path(__file__).parent / "remote_workflows"
BUILD = tempfile.TemporaryDirectory(prefix="bv-e2e-")
WAIT = {"Prefer": "wait=30"}


def setUpModule() -> None:
    unittest.addModuleCleanup(BUILD.cleanup)
    compile_project(PROJECT, Path(BUILD.name))


def line_of(comment: str) -> str:
    lines = (PROJECT / "handler.ts").read_text().splitlines()
    return f"handler.ts:{[line.endswith('// ' + comment) for line in lines].index(True) + 1}:"


class with_handler(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(self.enterContext(temporary_folder()))
        self.handler = Handler(self.command())
        self.addCleanup(self.handler.kill)

    def command(self, *variables: str) -> list[str]:
        return ["env", f"FOLDER={self.folder}", *variables, "node", f"{BUILD.name}/handler.js"]

    def restart_handler(self, *variables: str) -> None:
        self.handler.kill()
        self.handler.command = self.command(*variables)
        self.handler.start()

    def effects(self, name: str, at_least: int = 0) -> list[Any]:
        file = self.folder / f"trial-{name}.effects"
        file.touch()
        eventually(f"{name} has {at_least} effects", lambda: file.read_text().count("\n") >= at_least)
        return [json.loads(line) for line in file.read_text().splitlines()]

    def release(self, name: str) -> None:
        (self.folder / f"trial-{name}.released").touch()


class with_node(with_handler):
    def setUp(self) -> None:
        super().setUp()
        shutil.copytree(PROJECT, self.folder, dirs_exist_ok=True)
        config = self.folder / "node.toml"
        config.write_text(config.read_text().replace("http://127.0.0.1:7100", self.handler.address))
        subprocess.run([*self.command(), "--write-manifest", self.folder / "manifest.json"], check=True, timeout=60)
        self.node = Node(self.folder, {**hosting(), "BV_REMOTE_TIMEOUT_MS": 60_000}, config=config)
        self.addCleanup(self.node.close)
        self.node.start()

    def post(self, path: str, body: object = None, user: str = "boss") -> Answer:
        answer: Answer = self.node.request("POST", path, {} if body is None else body, user)
        self.assertTrue(answer.ok, answer.body)
        return answer

    def start(self, *names: str, text: str = "") -> None:
        """A name is a function in `trials`, optionally with a suffix after a dot."""
        for name in names:
            self.post(f"/api/bv/runs?definition=trial&id={name}", {"name": name.partition(".")[0], "text": text})

    def state(self, name: str, saga: str = "trial", **wanted: object) -> Json:
        seen: Json = {}

        def matches() -> bool:
            seen.clear()
            seen.update(self.node.request("GET", f"/api/sagas/{saga}-{name}", user="boss").json)
            return all(seen.get(key) == value for key, value in wanted.items())
        try:
            eventually(f"{name} has {wanted}", matches)
        except AssertionError as error:
            self.fail(f"{error}: {str(seen)[:3000]}\n{self.node.log[-2000:]}")
        return seen

    def output(self, name: str) -> Any:
        return json.loads(self.state(name, status="completed").get("output") or "null")

    def fault(self, name: str, status: str = "parked") -> Json:
        fault: Json = self.state(name, status=status)["fault"]
        return fault

    def request(self, run: str, signal: str, payload: object, user: str = "boss") -> Answer:
        answer: Answer = self.node.request("POST", f"/api/bv/runs/{run}/signals/{signal}", payload, user, headers=WAIT)
        return answer


class features_test(with_node):
    def test_a_code_step_is_recorded_retried_or_rejected(self) -> None:
        self.start("records", "retries", "fails", "unrecordable", "repaired")
        self.assertEqual(self.output("records"), [{"at": "1970-01-01T00:00:00.000Z", "wide": 2**63, "none": None}, None, "undefined"])
        self.assertEqual(self.effects("records"), ["read"])

        self.assertEqual(self.output("retries"), 3)
        attempts = self.effects("retries")
        self.assertEqual([(seen["attempt"], seen["done"]) for seen in attempts], [(1, 0), (2, 1), (3, 2)])
        self.assertEqual({seen["key"] for seen in attempts}, {str(uuid.UUID(attempts[0]["key"]))})
        self.assertGreaterEqual(attempts[1]["at"] - attempts[0]["at"], 290)  # jitter can halve a pause

        thrown, rejected, locked, floating, nested = self.output("fails")
        self.assertEqual(thrown, {"kind": "unavailable", "code": "code_failed", "message": f"{line_of('throws')} Error: planted 2"})
        self.assertEqual(rejected, {"kind": "forbidden", "code": "declined", "message": "no"})
        self.assertEqual(locked["code"], "locked")
        self.assertIn("floating", floating["message"])
        self.assertIn("only the saga's function can use", nested["message"])
        self.assertEqual(self.effects("fails"), ["throw", "throw", "reject", "busy", "busy"])

        self.assertIn("a Map cannot be sent as JSON", self.fault("unrecordable")["message"])
        self.post("/api/bv/sagas/trial-unrecordable/supply", {"reason": "checked", "result": '{"a": 1}'})
        self.assertEqual((self.output("unrecordable"), self.effects("unrecordable")), ({"a": 1}, ["map"]))

        self.assertEqual(self.fault("repaired")["code"], "code_failed")
        self.post("/api/sagas/trial-repaired/redrive")
        self.assertEqual(self.output("repaired"), "connected")

    def test_a_long_step_delays_no_other_run_and_can_be_stopped(self) -> None:
        held = [f"holds.{number}" for number in range(20)]
        self.start(*held, "timesOut", "fallsSilent")
        for name in held:
            self.effects(name, 1)
        self.start("triesAll")
        self.assertEqual(self.output("triesAll"), [[1, None], [None, {"kind": "conflict", "code": "declined", "message": "the card was declined"}]])

        self.post(f"/api/sagas/trial-{held[0]}/cancel")
        self.state(held[0], status="cancelled")
        self.assertEqual(self.effects(held[0]), ["attempt 1", "aborted: the run is being compensated", "undo"])
        self.assertEqual(self.output("fallsSilent"), "heartbeat_timeout")
        self.assertCountEqual(self.effects("timesOut", 3)[:3], ["attempt 1", "aborted: a newer attempt has started", "attempt 2"])
        for name in held[1:]:
            self.release(name)
        for name in held[1:]:
            self.assertEqual((self.output(name), self.effects(name)), ("released", ["attempt 1"]))

    def test_a_compensation_uses_the_result_of_its_step(self) -> None:
        self.start("refunds", "refundsAfterCancel", "corrected")
        self.assertEqual(self.fault("refunds", "compensated")["code"], "sold_out")
        self.assertEqual(self.effects("refunds"), ["book", "refund c2", "void ticket 1", "refund c1"])

        self.effects("refundsAfterCancel", 1)
        self.post("/api/sagas/trial-refundsAfterCancel/cancel")
        self.state("refundsAfterCancel", status="compensating")
        self.release("refundsAfterCancel")
        self.state("refundsAfterCancel", status="cancelled")
        self.assertEqual(self.effects("refundsAfterCancel"), ["attempt 1", "refund released"])

        self.assertEqual(self.state("corrected", status="parked")["steps"][0]["fault"]["code"], "declined")
        self.restart_handler("EDITED=1")
        self.post("/api/sagas/trial-corrected/redrive")
        self.state("corrected", status="compensated")
        self.assertEqual(self.effects("corrected"), ["refund c1"])

    def test_races_and_children(self) -> None:
        self.start("races", "restarts", "continues", "escalates", "cancelsChild", "detaches")
        self.assertEqual(self.request("trial-races", "stop", {"now": True}).json, "stopped")
        self.assertEqual(self.output("races"), [{"call": 2, "result": "fast"}, {"timedOut": True}, "declined",
                                                {"signal": "stop", "payload": '{"now": true}', "json": {"now": True}}])
        self.assertEqual(self.output("restarts"), "started")
        self.assertEqual(self.output("continues"), [None])
        self.assertEqual(self.fault("escalates")["code"], "broken")
        self.state("cancelsChild", status="completed")
        self.state("of-trial-cancelsChild", status="cancelled")
        self.state("detaches", status="compensated")
        self.post("/api/sagas/trial-of-trial-detaches/signals/go", {"payload": "alone"})
        self.assertEqual(self.output("of-trial-detaches"), "alone")

    def test_time_and_random_values_are_stable_or_fail(self) -> None:
        unstable = ["randomBytes", "randomInt", "getRandomValues"]
        self.start("draws", "draws.other", *unstable)
        drawn, other = self.output("draws"), self.output("draws.other")
        first, later = drawn["first"], drawn["later"]
        self.assertEqual(drawn["seenByStep"], first)
        uuids = [*first["uuids"], *later["uuids"], *other["first"]["uuids"], drawn["real"]["uuid"]]
        self.assertEqual(len({text for text in uuids if uuid.UUID(text).version == 4}), 16)
        numbers = [*first["numbers"], *later["numbers"], *other["first"]["numbers"]]
        self.assertEqual(len({number for number in numbers if 0 <= number < 1}), 9)
        self.assertEqual((len(set(first["times"])), len(set(later["times"]))), (1, 1))
        self.assertLessEqual(first["times"][0], drawn["real"]["now"])
        self.assertLess(drawn["real"]["now"], later["times"][0])
        self.assertEqual(later["clocks"][0], later["times"][0] - first["times"][0])
        self.assertTrue(drawn["isDate"])
        for name in unstable:
            self.assertRegex(self.fault(name)["message"], rf"{line_of(name)} Error: crypto\.{name}\(\) .* call it in run\.step\(\)")

    def test_users_start_a_run_read_its_status_and_get_responses(self) -> None:
        self.post("/api/bv/runs?definition=tab&id=t", user="ada")
        self.assertEqual(self.request("tab-t", "tip", 5, "ada").json, {"total": 5})
        self.assertEqual(self.request("tab-t", "tip", -1, "ada").json["code"], "tip_negative")
        self.assertEqual(self.request("tab-t", "tip", 2, "bob").json, {"total": 7})
        self.assertFalse(self.request("tab-t", "close", {}, "bob").ok)
        self.assertEqual(self.node.request("GET", "/api/bv/runs/tab-t", user="ada").json["published"], {"total": 7})
        self.state("t", "tab", attributes=[{"name": "open", "value": "true"}, {"name": "table", "value": "7"}])
        self.post("/api/bv/runs/tab-t/signals/close", user="ada")
        self.state("t", "tab", output="7", attributes=[{"name": "table", "value": "7"}])

        for word in ("first", "second"):
            self.post("/api/bv/sagas/echo-e/start", {"definition": "echo", "signal": {"name": "say", "payload": word}})
            self.state("e", "echo", status="completed", output=json.dumps(word))

    def test_a_patch_applies_only_to_runs_that_have_not_passed_it(self) -> None:
        self.start("patches.old")
        self.state("patches.old", awaitedSignals=["go"])
        self.restart_handler("EDITED=1")
        self.start("patches.new")
        for name in ("patches.old", "patches.new"):
            self.post(f"/api/sagas/trial-{name}/signals/go")
        self.assertEqual((self.output("patches.old"), self.effects("patches.old")), ([False, False, True], []))
        self.assertEqual((self.output("patches.new"), self.effects("patches.new")), ([True, True, True], ["fee"]))

    def test_a_check_replays_the_runs_on_a_new_handler_and_runs_no_code_step(self) -> None:
        self.start("patches", "renamed")
        self.state("patches", awaitedSignals=["go"])
        self.effects("renamed", 1)
        edited = Handler(self.command("EDITED=1"))
        self.addCleanup(edited.kill)
        (self.folder / "new.toml").write_text((self.folder / "node.toml").read_text().replace(self.handler.address, edited.address))

        def check() -> subprocess.CompletedProcess[str]:
            return subprocess.run([binary(), "sagas", "check", "--config", "new.toml", "--json"], cwd=self.folder,
                                  env=self.node.environment(), capture_output=True, text=True, timeout=120)
        found, totals = map(json.loads, check().stdout.splitlines())
        self.assertEqual((found["id"], found["code"], totals["checked"]), ("trial-renamed", "saga_diverged", 2))
        self.assertRegex(found["message"], "old name' at handler.ts:.*new name' at handler.ts:")
        self.assertEqual(self.effects("renamed"), ["began"])
        edited.kill()
        unchecked = check()
        self.assertEqual((unchecked.returncode, unchecked.stdout), (1, ""))
        self.assertIn("the handler with the new code must run", unchecked.stderr)
        self.release("renamed")


class restarts_test(with_node):
    def test_a_restarted_node_attaches_to_the_code_that_is_running(self) -> None:
        self.start("holds")
        self.effects("holds", 1)
        self.node.kill()
        self.release("holds")
        self.node.start()
        self.assertEqual((self.output("holds"), self.effects("holds")), ("released", ["attempt 1"]))

    def test_a_restarted_handler_resumes_from_the_last_heartbeat(self) -> None:
        def is_recorded() -> bool:
            return b"heartbeat_recorded" in self.node.request("GET", "/api/actors/saga/trial-resumes/events", user="boss").body
        self.start("resumes", "holds", "renamed")
        eventually("the heartbeat is recorded", is_recorded)
        self.effects("holds", 1)
        self.effects("renamed", 1)
        self.handler.kill()
        for name in ("resumes", "holds", "renamed"):
            eventually("the step waits", lambda: self.state(name)["steps"][0].get("fault", {}).get("code") == "handler_unavailable")
            self.release(name)
        self.restart_handler("EDITED=1")
        self.state("resumes", status="completed")
        self.assertEqual(self.effects("resumes"), ["start", "halfway"])
        self.assertEqual((self.output("holds"), self.effects("holds")), ("released", ["attempt 1", "attempt 1"]))
        fault = self.fault("renamed")
        self.assertEqual((fault["code"], self.effects("renamed")), ("saga_diverged", ["began"]))
        self.assertIn("does not have the code 'old name'", fault["message"])

    def test_steps_beyond_the_handlers_limit_wait_without_using_attempts(self) -> None:
        self.restart_handler("STEPS_MAX=1")
        self.start("holds.first")
        self.effects("holds.first", 1)
        self.start("holds.second")
        eventually("the step waits", lambda: any(step.get("fault", {}).get("code") == "handler_busy" for step in self.state("holds.second")["steps"]))
        self.assertEqual(self.effects("holds.second"), [])
        for name in ("holds.second", "holds.first"):
            self.release(name)
        self.assertEqual(self.output("holds.second"), "released")

    def test_large_payloads_pass_once_the_limit_is_raised(self) -> None:
        self.start("large.parked", text="x" * 40_000)
        self.assertEqual(self.fault("large.parked")["code"], "saga_payload_too_large")
        self.node.stop()
        self.node.settings["BV_SAGAS_PAYLOAD_SIZE_BYTES_MAX"] = 4 << 20
        self.node.start()
        self.post("/api/sagas/trial-large.parked/redrive")
        self.assertEqual(self.output("large.parked"), "x" * 80_000)
        text = 'x"' * (((2 << 20) - 100) // 3)
        self.start("large", text=text)
        self.assertTrue(self.output("large") == text * 2)


class protocol_test(with_handler):
    """The test takes the place of the node."""

    def send(self, *calls: Json) -> list[Json]:
        body = json.dumps({"protocol": 1, "calls": [{"id": number, **call} for number, call in enumerate(calls)]}).encode()
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(self.handler.address, body, timeout=60) as response:
            answers: list[Json] = json.load(response)["answers"]
        return answers

    def call(self, op: str, trial: str, step: str = "hold", text: str = "", **members: object) -> Json:
        return {"op": op, "tenant": "default", "saga": "trial", "version": 1, "run": f"trial-{trial}", "iteration": 0, "history": [],
                "startedAt": "2026-01-01T00:00:00Z", "input": {"name": trial.partition(".")[0], "text": text}, "key": "k", "attempt": 1,
                "name": step, "call": 0, "compensation": False, **members}

    def test_a_repeated_request_attaches_and_a_poll_starts_nothing(self) -> None:
        execute, poll = self.call("execute", "holds"), self.call("poll", "holds")
        self.assertTrue(self.send(poll)[0]["unknown"])
        self.assertTrue(all("running" in answer for answer in self.send(execute, execute) + self.send(execute, poll)))
        self.assertTrue(self.send(poll | {"attempt": 2})[0]["unknown"])
        self.release("holds")
        eventually("the code ends", lambda: "ended" in self.send(poll)[0])
        for repeated in (execute, execute | {"attempt": 2}):
            self.assertEqual(self.send(repeated)[0]["ended"], {"result": '"released"'})
        self.assertEqual(self.effects("holds"), ["attempt 1"])
        self.send(execute | {"startedAt": "2026-01-02T00:00:00Z"})
        self.assertEqual(self.effects("holds"), ["attempt 1", "attempt 1"])

    @long_only
    def test_code_is_aborted_when_the_polls_stop(self) -> None:
        self.send(self.call("execute", "holds"))
        self.assertEqual(self.effects("holds", 2), ["attempt 1", "aborted: the node no longer asks for the result"])
        self.assertTrue(self.send(self.call("poll", "holds"))[0]["unknown"])

    def test_results_that_do_not_fit_into_a_response_are_postponed(self) -> None:
        calls = [self.call("execute", f"large.{number}", "double", "x" * (2 << 20)) for number in range(5)]
        self.assertEqual(["postponed" in answer for answer in self.send(*calls)], [False] * 4 + [True])
        self.assertIn("ended", self.send(calls[4])[0])

    def test_a_module_that_is_imported_before_the_sdk_gets_stable_values(self) -> None:
        script = f"""
            import {{ randomUUID }} from "node:crypto";
            import bv from "{BUILD.name}/bv.js";
            let later;
            const timer = new Promise((resolve) => (later = resolve));
            const run = async () => (setTimeout(() => later(Date.now())), [randomUUID(), Date.now()]);
            const handle = bv.createHandler([bv.saga("trial", {{ run }})]);
            const decide = async () => JSON.parse(await handle(process.argv[1])).answers[0].returned.output;
            console.log(JSON.stringify([await decide(), await decide(), await timer, Date.now(), randomUUID() === randomUUID()]));"""
        request = json.dumps({"protocol": 1, "calls": [{"id": 1, **self.call("resume", "any", startedAt="1970-01-01T00:00:01Z")}]})
        printed = subprocess.run(["node", "--input-type=module", "-e", script, request], check=True, capture_output=True, timeout=60).stdout
        first, second, in_timer, outside, repeats_outside = json.loads(printed)
        self.assertEqual((first, first[1]), (second, 1000))
        self.assertGreater(min(in_timer, outside), 1000)
        self.assertFalse(repeats_outside)


if __name__ == "__main__":
    unittest.main()
