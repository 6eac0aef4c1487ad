"""A page of the manual, typed into a shell block by block."""
import re
import subprocess

from bv_node import ROOT, Node, eventually

BLOCK = re.compile(r"^```sh\n(.*?)^```\n(?:```text\n(.*?)^```$)?", re.M | re.S)


def nothing_is_behind(node):
    """Read models and subscriptions have followed the log, and no saga waits for anything but people."""
    metrics = node.request("GET", "/metrics").body.decode()
    lags = re.findall(r"^bv_(?:projection|subscription)_lag_events\{.*\} (\d+)$", metrics, re.M)
    running = node.request("GET", "/api/sagas?status=running&limit=100").json
    return lags and not any(map(int, lags)) and not running["lag"] and all(one["definition"] == "pay-when-approved" for one in running["items"])


def follow_page(node: Node, name: str) -> int:
    """Each line of a `text` block must be in what the `sh` block before it prints. Returns how many blocks there were."""
    blocks = BLOCK.findall((ROOT / "docs" / name).read_text())
    with subprocess.Popen(["bash"], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True) as shell:
        assert shell.stdin and shell.stdout
        for code, expected in blocks:
            eventually("everything has come to rest", lambda: nothing_is_behind(node))
            shell.stdin.write(code.replace("127.0.0.1:8080", f"127.0.0.1:{node.port}") + "\necho; echo '--- end'\n")
            shell.stdin.flush()
            printed = "".join(iter(shell.stdout.readline, "--- end\n"))
            for part in expected.splitlines():
                assert part in printed, f"{code}\nprinted {printed}\nand not {part}"
        shell.stdin.close()
    return len(blocks)
