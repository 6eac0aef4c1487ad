"""`bv repl` as a program: the tutorial is true, scripts end with the exit code that they earn, and nothing is left behind."""
import os
import re
import signal
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, FIXTURE_LUA, ROOT, Node, binary, needs_apps, pause, temporary_folder
from carts import add_item

TIMEOUT_S = 120
EMBEDDED = ("--embedded", "--apps", "none", "--lua", FIXTURE_LUA)
BLOCK = re.compile(r"^```lua\n(.*?)^```\n(?:```text\n(.*?)^```$)?", re.M | re.S)


def repl(*arguments, text=None, folder=None):
    settings = {**os.environ, **({"TMPDIR": str(folder)} if folder else {})}
    return subprocess.run([binary(), "repl", *map(str, arguments)], input=text, capture_output=True, text=True, timeout=TIMEOUT_S, env=settings)


def as_one_script(blocks):
    """Each block is a chunk of its own, as if typed: an expression has a value, which is printed."""
    lines = []
    for number, block in enumerate(blocks):
        lines.append(f"print('--- {number}')\nlocal block = [==[{block}]==]\n"
                     "local values = table.pack(assert(load('return ' .. block) or load(block))())\n"
                     "if values.n > 0 then print(table.unpack(values, 1, values.n)) end")
    return "\n".join(f"do {line} end" for line in lines)


class repl_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def script(self, text):
        path = self.folder / "script.lua"
        path.write_text(text)
        return path

    @needs_apps
    def test_the_tutorial_prints_what_it_says(self):
        blocks = BLOCK.findall((ROOT / "docs/develop/repl.md").read_text())
        self.assertGreater(len(blocks), 10)
        done = repl("--embedded", self.script(as_one_script(code for code, _ in blocks)))
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        printed = re.split(r"^--- \d+\n", done.stdout, flags=re.M)[1:]
        self.assertEqual(len(printed), len(blocks))
        for (code, expected), said in zip(blocks, printed):
            pattern = re.escape(expected).replace("…", ".*")
            self.assertRegex(said, f"^{pattern}$", f"after\n{code}it printed\n{said}")

    def test_a_script_ends_with_the_exit_code_that_it_earns(self):
        fine = repl(*EMBEDDED, self.script("#!/usr/bin/env bv\nprint(arg[1], #arg)"), "one", "two", folder=self.folder)
        self.assertEqual((fine.returncode, fine.stdout, fine.stderr), (0, "one\t2\n", ""))
        self.assertEqual([p.name for p in self.folder.iterdir()], ["script.lua"], "the embedded node's folder has gone")
        failed = repl(*EMBEDDED, self.script("\nexpect(cart('a').version, 1)"))
        self.assertEqual(failed.returncode, 1)
        self.assertIn("script.lua:2: expected 1, got 0", failed.stderr)
        self.assertEqual(repl(*EMBEDDED, self.folder / "none.lua").returncode, 2)
        self.assertEqual(repl("--nonsense").returncode, 2)

    def test_standard_input_is_a_script_too(self):
        done = repl(*EMBEDDED, "--json", "-", text='cart("alice").version, usd "1.50"')
        self.assertEqual((done.returncode, done.stdout), (0, '0\n{"minor":150,"currency":"USD"}\n'), done.stderr)

    def test_a_byte_order_mark_is_no_part_of_a_script(self):
        for text in ('print("hi")', '#!/usr/bin/env bv\r\nprint("hi")\r\n'):
            self.assertEqual(repl(*EMBEDDED, self.script("\ufeff" + text)).stdout, "hi\n")
        self.assertIn("needs --unsafe", repl(*EMBEDDED, self.script("print(os.time())")).stderr)

    @needs_apps
    def test_a_simulated_world_goes_on_while_a_script_waits(self):
        done = repl("--sim", "happy_path", "--seed", "3", "-", text="""
            sim.run_until(function() return order("o-1").exists and order("o-1").state.status == "paid" end, 30)
            sim.fault("crash", {node = "n1", down = "2s"})
            await(order("o-1"), function(o) return o.status == "delivered" end, 30)
            expect(sim.finish().verdict, "ok")""")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("did you mean", repl("--sim", "happy_pth", "-", text="").stderr)

    def test_an_embedded_node_that_is_told_to_end_leaves_nothing_behind(self):
        script = self.script('print("up") sleep(1000)')
        with subprocess.Popen([binary(), "repl", *EMBEDDED, str(script)], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True,
                              env={**os.environ, "TMPDIR": str(self.folder)}) as running:
            self.assertEqual(running.stdout.readline(), "up\n")
            running.send_signal(signal.SIGTERM)
            self.assertIn("interrupted", running.communicate(timeout=TIMEOUT_S)[1])
        self.assertEqual(running.returncode, 1)
        self.assertEqual([p.name for p in self.folder.iterdir()], ["script.lua"])

    def test_a_hostile_script_is_stopped_while_the_node_serves_others(self):
        node = Node(self.folder / "node", dict(FIXTURE))
        self.addCleanup(node.close)
        node.start()
        hostile = {"while true do end": "instructions", "local t, long = {}, ('x'):rep(1000000) while true do t[#t + 1] = long .. #t end": "memory",
                   "io.open('/etc/passwd')": "'io'"}
        for text, told in hostile.items():
            served = 0
            with subprocess.Popen([binary(), "repl", "--connect", f"{node.folder}/data/rpc.sock", "-"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as script:
                script.stdin.write(text)
                script.stdin.close()
                while script.poll() is None:
                    self.assertTrue(node.request("GET", "/api/catalog/products").ok)
                    served += 1
                    pause(0.01)
                self.assertIn(told, script.stderr.read(), text)
            self.assertEqual(script.returncode, 1, text)
            self.assertGreater(served, 0)

    def test_an_aggregate_written_in_lua_survives_a_restart_and_is_exported(self):
        data = self.folder / "data"
        define = next(code for code, _ in BLOCK.findall((ROOT / "docs/develop/repl.md").read_text()) if code.startswith("aggregate("))
        asked = 'local percent = coupon("A"):issue{percent = 10, uses = 3} return coupon("A").state'
        first = repl(*EMBEDDED, "--data-dir", data, "--json", self.script(define + asked))
        self.assertEqual((first.returncode, first.stdout), (0, '{"percent":10,"usesLeft":3}\n'), first.stderr)
        again = repl(*EMBEDDED, "--data-dir", data, "--json", "-", text='coupon("A").state, coupon("A").version')
        self.assertEqual((again.returncode, again.stdout), (0, '{"percent":10,"usesLeft":3}\n1\n'), again.stderr)
        done = subprocess.run([binary(), "repl", "export", "coupon", "--data-dir", data, "--out", self.folder], capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("struct Issue {", (self.folder / "coupon.capnp").read_text())
        self.assertIn("decide(const state& /*current*/, const redeem& /*cmd*/", (self.folder / "coupon.cpp").read_text())

    @needs_apps
    def test_a_name_of_an_application_is_taken(self):
        define = next(code for code, _ in BLOCK.findall((ROOT / "docs/develop/repl.md").read_text()) if code.startswith("aggregate("))
        taken = repl("--embedded", self.script(define.replace('"coupon"', '"cart"')))
        self.assertIn("the program already has an aggregate 'cart'", taken.stderr)

    def test_the_names_that_access_has_brought_are_free_for_a_scripts_own_aggregates(self) -> None:
        define = next(code for code, _ in BLOCK.findall((ROOT / "docs/develop/repl.md").read_text()) if code.startswith("aggregate("))
        names = ("person", "client", "login", "grant", "audit", "issuer", "apikey", "people", "keys")
        done = repl("--embedded", self.script("".join(define.replace("coupon", name) + f'print({name}("A"):issue{{percent = 1, uses = 1}}.version)\n' for name in names)))
        self.assertEqual(done.stdout.split(), ["1"] * len(names), done.stderr)

    def test_a_hostile_script_takes_nothing_from_others(self):
        node = Node(self.folder / "node", dict(FIXTURE))
        node.start()
        self.addCleanup(node.close)
        address = f"{self.folder}/node/data/rpc.sock"
        hostile = subprocess.Popen([binary(), "repl", "--connect", address, "-"], stdin=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
        hostile.stdin.write("cart('x'):clear() while true do pcall(function() while true do end end) end")
        hostile.stdin.close()
        self.addCleanup(hostile.stderr.close)
        served = 0
        while hostile.poll() is None:
            self.assertTrue(add_item(node, "ann").ok)
            served += 1
            pause(0.01)
        self.assertEqual(hostile.returncode, 1)
        self.assertIn("script_limit", hostile.stderr.read())
        self.assertGreater(served, 10)
        as_bob = repl("--connect", address, "-", text='as("bob", function() cart("bob"):add_item{sku = "MUG-1"} end) return cart("bob"):history()[1].principal')
        self.assertEqual((as_bob.returncode, as_bob.stdout), (0, "bob\n"), as_bob.stderr)


if __name__ == "__main__":
    unittest.main()
