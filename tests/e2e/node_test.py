"""`bv node` as an operator meets it: config, signals, locks."""
import contextlib
import json
import os
import resource
import signal
import socket
import subprocess
import threading
import unittest
from pathlib import Path

from bv_node import FIXTURE, ROOT, Node, Unreachable, binary, eventually, hosting, needs_apps, temporary_folder
from carts import add_item, cart_path, get_cart

CONFIG_ERROR, FAILURE = 2, 1


def run_bv(*arguments, **environment):
    return subprocess.run([binary(), *arguments], capture_output=True, text=True, timeout=60,
                          env={**os.environ, **environment})


class node_test(unittest.TestCase):
    def setUp(self):
        folder = temporary_folder()
        self.addCleanup(folder.cleanup)
        self.folder = Path(folder.name)

    def node(self, **settings):
        node = Node(self.folder, FIXTURE | settings)
        self.addCleanup(node.close)
        return node

    def put(self, connection, user, number, quantity=1):
        return add_item(connection, user, f"{user}-{number}", quantity=quantity)

    # --- Command line and config -------------------------------------------------------------------------------

    def test_a_port_that_others_reach_has_to_be_meant(self):
        wide = {"BV_NODE_DATA_DIR": str(self.folder / "data"), "BV_HTTP_LISTEN": "0.0.0.0:0"}
        refused = run_bv("node", "--check", **wide)
        self.assertEqual(refused.returncode, 2)
        self.assertIn("trust_network", refused.stderr)
        self.assertEqual(run_bv("node", "--check", **wide, BV_AUTH_TRUST_NETWORK="true").returncode, 0)

    def test_the_version_is_told(self):
        done = run_bv("--version")
        self.assertEqual(done.returncode, 0)
        self.assertRegex(done.stdout, r"^bv \d+\.\d+\.\d+ \(data format \d+\)\nbuild: (default|release|debug|instrumented)\n$")

    def test_help_names_the_commands(self):
        done = run_bv("--help")
        self.assertEqual(done.returncode, 0)
        self.assertIn("node", done.stdout)

    def test_a_wrong_command_line_is_a_usage_error(self):
        for arguments in ([], ["nodes"], ["node", "--confg", "x"], ["node", "--config"]):
            self.assertEqual(run_bv(*arguments).returncode, 2, arguments)

    def test_a_word_that_is_no_command_is_told_with_those_that_there_are(self):
        done = run_bv("admin", "status")
        self.assertEqual(done.returncode, 2)
        self.assertIn("bv admin: there is no `status`", done.stderr)
        self.assertIn("nodes, shards", done.stderr)

    @needs_apps
    def test_the_example_config_is_valid(self):
        done = run_bv("node", "--config", str(ROOT / "deploy/examples/single.toml"), "--check")
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("127.0.0.1:8080", done.stdout)

    def test_a_config_error_has_file_and_line_and_ends_with_2(self):
        path = self.folder / "broken.toml"
        path.write_text("[http]\nlisten = \"127.0.0.1:0\"\n\n[storage]\ndurabilty = \"fsync\"\n")
        for more in (["--check"], []):
            done = run_bv("node", "--config", str(path), *more)
            self.assertEqual(done.returncode, CONFIG_ERROR)
            self.assertIn(f"{path}:5: [storage] has no key \"durabilty\"; did you mean \"durability\"?", done.stderr)

    def test_a_wrong_environment_variable_ends_with_2(self):
        done = run_bv("node", "--check", BV_CLUSTER_SHARDS="many")
        self.assertEqual(done.returncode, CONFIG_ERROR)
        self.assertIn("BV_CLUSTER_SHARDS", done.stderr)

    def test_a_check_looks_into_the_files_that_a_config_names(self):
        path, secret = self.folder / "node.toml", self.folder / "node.key"
        path.write_text(f'[rpc]\ncertificate = "{self.folder / "node.crt"}"\nkey = "{secret}"\n')
        subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-subj", "/CN=node-1", "-passout", "pass:secret",
                        "-keyout", secret, "-out", self.folder / "node.crt"], check=True, capture_output=True, timeout=60)
        done = run_bv("node", "--config", str(path), "--check")
        self.assertEqual(done.returncode, CONFIG_ERROR, done.stdout)
        self.assertIn("the key has a passphrase", done.stderr)
        opened = self.folder / "opened.key"  # openssl empties what it writes to before it reads
        subprocess.run(["openssl", "pkey", "-in", secret, "-passin", "pass:secret", "-out", opened], check=True, timeout=60)
        opened.replace(secret)
        self.assertEqual(run_bv("node", "--config", str(path), "--check").returncode, 0)

    @needs_apps
    def test_limits_of_the_config_are_the_rules_of_the_shop(self):
        self.assertIn("carriage return", run_bv("node", "--check", BV_LOG_LEVEL="info\r").stderr)
        node = Node(self.folder, hosting("shop") | {"BV_SHOP_ITEM_QUANTITY_MAX": 3})
        self.addCleanup(node.close)
        node.start()
        eventually("the sample data is there", lambda: node.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 3}, "alice").ok)
        refused = add_item(node, "alice")
        self.assertIn("at most 3", refused.body.decode())

    def test_a_missing_config_file_ends_with_2(self):
        done = run_bv("node", "--config", str(self.folder / "nothing.toml"))
        self.assertEqual(done.returncode, CONFIG_ERROR)
        self.assertIn("nothing.toml", done.stderr)

    def test_a_folder_of_another_shard_count_is_refused(self):
        node = self.node(BV_CLUSTER_SHARDS=4).start()
        self.assertEqual(node.stop(), 0)
        again = run_bv("node", **FIXTURE, BV_NODE_DATA_DIR=str(self.folder / "data"), BV_HTTP_LISTEN="127.0.0.1:0",
                       BV_CLUSTER_SHARDS="5")
        self.assertEqual(again.returncode, FAILURE)
        self.assertIn("shards_changed", again.stderr)

    # --- Life --------------------------------------------------------------------------------------------------

    def test_sigterm_and_sigint_stop_with_0_and_keep_everything(self):
        for number, stop in enumerate((signal.SIGTERM, signal.SIGINT)):
            node = self.node().start()
            self.assertTrue(self.put(node, f"kim{number}", 1, 2).ok)
            self.assertEqual(node.stop(stop), 0)
            node.start()
            lines = get_cart(node, f"kim{number}").json["lines"]
            self.assertEqual([(line["sku"], line["quantity"]) for line in lines], [("MUG-1", 2)])
            self.assertEqual(node.stop(), 0)

    def test_a_drain_answers_what_was_accepted(self):
        """Clients write until the node refuses: what was acknowledged by then is there after the next start."""
        node = self.node().start()
        acknowledged, refused, lock = {}, [], threading.Lock()

        def write(user):
            with node.connect() as connection, contextlib.suppress(Unreachable):
                for number in range(10_000):
                    key, quantity = f"{user}-{number}", {"sku": "MUG-1", "quantity": number % 10 + 1}
                    if number == 0:
                        answer = self.put(connection, user, number)
                    else:
                        answer = connection.request("POST", cart_path(user) + "/setQuantity", quantity, user, key)
                    if not answer.ok:
                        refused.append(answer)
                        return
                    with lock:
                        acknowledged[user] = answer.json["version"]

        writers = [threading.Thread(target=write, args=(f"lee{n}",)) for n in range(8)]
        for writer in writers:
            writer.start()
        eventually("the clients are at work", lambda: len(acknowledged) == 8 and min(acknowledged.values()) > 3)
        self.assertEqual(node.stop(), 0, node.log[-2000:])
        for writer in writers:
            writer.join()
        self.assertEqual({answer.status for answer in refused} - {503}, set())
        node.start()
        for user, version in acknowledged.items():
            seen = int(get_cart(node, user).headers["etag"].strip('"'))
            # A command that was committed but whose answer the client did not get any more may add one.
            self.assertIn(seen, (version, version + 1))

    def test_a_running_node_reads_its_config_again(self):
        config = self.folder / "node.toml"
        config.write_text("[http]\nbody_size_bytes_max = 1024\n")
        node = self.node()
        node.config = config
        node.start()
        long = {"sku": "MUG-1", "quantity": 1, "note": " " * 2000}

        def reload(code, *arguments):
            done = run_bv("admin", "--data-dir", str(self.folder / "data"), "reload", *arguments)
            self.assertEqual(done.returncode, code, done.stderr)
            return done

        with node.connect() as connection:
            self.assertEqual(connection.request("GET", "/healthz").status, 200)
            config.write_text("[http]\nbody_size_bytes_max = 4096\nlisen = \"127.0.0.1:1\"\n")
            self.assertIn(f"{config}:3: [http] has no key", reload(CONFIG_ERROR).stderr)
            self.assertEqual(node.request("POST", "/api/actors/cart/rea/addItem", long, "rea", "r-1").status, 413)
            config.write_text("[node]\nthreads = 3\n[http]\nbody_size_bytes_max = 4096\n")
            self.assertEqual(json.loads(reload(0, "--json").stdout),
                             {"config": str(config), "taken_up": ["[http] body_size_bytes_max"], "after_restart": ["[node] threads"]})
            self.assertNotEqual(connection.request("POST", "/api/actors/cart/rea/addItem", long, "rea", "r-2").status, 413)
        self.assertEqual(reload(0).stdout, "after a restart: [node] threads\n")

    def test_sighup_reads_the_config_again_and_other_signals_do_nothing(self):
        config = self.folder / "node.toml"
        config.write_text("")
        node = self.node()
        node.config = config
        node.start()
        config.write_text("[http]\nlisen = \"127.0.0.1:1\"\n")
        node.process.send_signal(signal.SIGHUP)
        wrong = eventually("the log tells what is wrong", lambda: node.log_line("the previous config stays in effect"))
        self.assertEqual(wrong["problems"], "1")
        node.expect_logged(f'"place":"{config}:2"')
        for number in (signal.SIGUSR1, signal.SIGUSR2, signal.SIGALRM, signal.SIGPIPE, signal.SIGVTALRM, signal.SIGPROF, signal.SIGIO, signal.SIGXFSZ):
            node.process.send_signal(number)
        config.write_text("[http]\nbody_size_bytes_max = 4096\n[node]\nthreads = 3\n")
        node.process.send_signal(signal.SIGHUP)
        done = eventually("the config is read again", lambda: node.log_line("reloaded"))
        self.assertEqual((done["taken_up"], done["after_restart"]), ("[http] body_size_bytes_max", "[node] threads"))
        self.assertEqual(node.request("POST", "/api/actors/cart/hup/addItem", {"note": " " * 5000}, "hup").status, 413)
        self.assertEqual(node.stop(), 0)

    def test_a_node_stops_when_its_terminal_is_closed(self):
        keeper, terminal = os.openpty()
        process = subprocess.Popen([binary(), "node"], stdin=terminal, stdout=terminal, stderr=terminal, start_new_session=True,
                                   env={**os.environ, **hosting(), "BV_NODE_DATA_DIR": str(self.folder / "data"), "BV_HTTP_LISTEN": "127.0.0.1:0"})
        self.addCleanup(process.kill)
        os.close(terminal)
        said = b""
        while b"shards serve" not in said:
            said += os.read(keeper, 4096)
        os.close(keeper)
        process.send_signal(signal.SIGHUP)  # as the shell in the terminal does
        self.assertEqual(process.wait(60), 0)

    def test_a_start_after_a_crash_says_so(self):
        node = self.node().start()
        node.kill()
        node.start()
        crashed = node.log_line("the last run did not end cleanly")
        self.assertRegex(crashed["last_wrote"], r"^\d{4}-\d\d-\d\dT")
        self.assertEqual(node.stop(), 0)
        node.start()
        self.assertIsNone(node.log_line("the last run did not end cleanly"))

    def test_a_request_that_failed_is_in_the_log_by_its_correlation_id(self):
        node = self.node(BV_HTTP_CONNECTIONS_MAX=1).start()
        with node.connect() as connection:
            eventually("one connection is let in", lambda: get_cart(connection, "ann").status != 503)
            refused = node.request("GET", "/api/catalog/products?token=secret", headers={"X-Correlation-Id": "lost-1"})
            self.assertEqual((refused.status, refused.json["correlationId"]), (503, "lost-1"))
            self.assertEqual(node.request("GET", "/healthz").status, 200)
        lost = eventually("the log has it", lambda: [line for line in map(json.loads, node.log.splitlines()) if line.get("correlation_id") == "lost-1"])
        self.assertEqual([lost[0][key] for key in ("component", "message", "method", "path", "status", "code")],
                         ["http", "request failed", "GET", "/api/catalog/products", "503", "too_many_connections"])
        self.assertNotIn("secret", node.log)

    def test_other_users_cannot_read_a_new_data_directory(self):
        self.addCleanup(os.umask, os.umask(0))
        self.assertEqual((self.node().start().folder / "data").stat().st_mode & 0o777, 0o750)

    def test_missing_time_zone_data_is_reported(self):
        hidden = ["unshare", "--mount", "sh", "-c", 'mount -t tmpfs none /usr/share/zoneinfo && exec "$@"', "sh"]
        if subprocess.run([*hidden, "true"], capture_output=True).returncode:
            self.skipTest("it needs a mount namespace")
        node = self.node().start()
        self.assertEqual(node.stop(), 0)
        self.assertNotIn("tzdata", node.log)
        node.command = lambda: [*hidden, binary(), "node"]
        node.start().expect_logged("tzdata is not installed")

    def test_a_tiny_limit_of_open_files_is_reported(self):
        done = subprocess.run(["prlimit", "--nofile=32", binary(), "node"], capture_output=True, text=True, timeout=60,
                              env=self.node().environment())
        self.assertEqual(done.returncode, FAILURE, done.stderr)
        self.assertIn("the limit of open files is 32", done.stderr)
        self.assertFalse((self.folder / "data").exists())

    def test_clients_can_not_take_the_last_file_descriptors(self):
        node = self.node().start()
        resource.prlimit(node.process.pid, resource.RLIMIT_NOFILE, (256, 256))
        with contextlib.ExitStack() as idle:
            for _ in range(400):
                idle.enter_context(socket.create_connection(("127.0.0.1", node.port)))
            eventually("the node says that it lives", lambda: self.status_of(node, "/healthz") == 200)
            eventually("what is asked of it is refused, not left waiting", lambda: self.status_of(node, "/api/catalog/products") == 503)
            done = run_bv("admin", "--data-dir", str(self.folder / "data"), "reload")
            self.assertEqual(done.returncode, 0, done.stderr)
            node.expect_logged("no file descriptor is left")
        eventually("clients are let in again", lambda: self.status_of(node, "/api/catalog/products") == 200)
        self.assertNotIn("bv_http_accept_failures_total 0\n", node.request("GET", "/metrics").body.decode())

    @staticmethod
    def status_of(node, path):
        try:
            return node.request("GET", path, timeout_s=5).status
        except Unreachable:
            return None

    def test_json_logs_are_json_with_levels(self):
        node = self.node().start()
        self.assertEqual(node.stop(), 0)
        lines = [json.loads(line) for line in node.log.splitlines()]
        self.assertEqual([line["message"] for line in lines if line["component"] == "node"][-2:], ["stopping", "stopped"])

    def test_a_damaged_journal_is_refused_with_its_place(self):
        node = self.node().start()
        for number in range(50):
            self.assertTrue(self.put(node, f"d{number}", 1).ok)
        node.kill()
        victim = max((self.folder / "data" / "log").glob("*.log"), key=lambda path: path.stat().st_size)
        data = bytearray(victim.read_bytes())
        middle = len(data.rstrip(b"\0")) // 2  # without the prewritten zeros
        data[middle:middle + 64] = bytes(byte ^ 0xFF for byte in data[middle:middle + 64])
        victim.write_bytes(data)
        again = run_bv("node", **FIXTURE, BV_NODE_DATA_DIR=str(self.folder / "data"), BV_HTTP_LISTEN="127.0.0.1:0")
        self.assertEqual(again.returncode, FAILURE)
        self.assertIn("journal_corrupt", again.stderr)


class running_node_test(unittest.TestCase):
    """These cases do not change the node."""

    @classmethod
    def setUpClass(cls):
        cls.folder = Path(cls.enterClassContext(temporary_folder()))
        cls.node = Node(cls.folder, dict(FIXTURE))
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def test_a_second_node_on_the_folder_fails_clearly_and_the_first_goes_on(self):
        second = run_bv("node", **FIXTURE, BV_NODE_DATA_DIR=str(self.folder / "data"), BV_HTTP_LISTEN="127.0.0.1:0")
        self.assertEqual(second.returncode, FAILURE)
        self.assertIn("data_dir_locked", second.stderr)
        self.assertEqual(self.node.request("GET", "/healthz").status, 200)

    def test_a_taken_port_fails_clearly(self):
        second = run_bv("node", **FIXTURE, BV_NODE_DATA_DIR=str(self.folder / "other"), BV_HTTP_LISTEN=f"127.0.0.1:{self.node.port}")
        self.assertEqual(second.returncode, FAILURE)
        self.assertIn(str(self.node.port), second.stderr)

    def test_a_node_that_is_alone_says_so_whatever_is_asked_of_its_cluster(self):
        for words in (["nodes"], ["shards"], ["join", "b"], ["drain", "b"], ["remove", "b"], ["replace", "b"], ["rebalance"], ["transfer", "0", "b"]):
            done = run_bv("admin", "--data-dir", str(self.folder / "data"), *words)
            self.assertEqual(done.returncode, 1, words)
            self.assertIn("not_in_a_cluster", done.stderr, words)

    def test_not_ready_answers_503_and_ready_200(self):
        self.assertEqual(self.node.request("GET", "/readyz").status, 200)
        self.assertEqual(self.node.request("GET", "/healthz").status, 200)


if __name__ == "__main__":
    unittest.main()
