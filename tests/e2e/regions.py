"""Two regions of real `bv node` processes, linked over TLS. East starts as the primary."""
import json
import re
import subprocess
from pathlib import Path

from bv_node import Node, Unreachable, binary, eventually
from cluster import admin
from ports import free_ports

OPERATION_TIMEOUT_S = 120


def metrics_of(node):
    """By name with labels. Empty while the node restarts."""
    try:
        page = node.request("GET", "/metrics")
    except Unreachable:
        return {}
    lines = page.body.decode().splitlines() if page.ok else []
    return {name: float(value) for name, value in (line.rsplit(" ", 1) for line in lines if not line.startswith("#"))}


def readiness_of(node):
    """`ready`, the code of the reason why not, or None while the node does not listen."""
    node.port = node.port or node.find_port()
    assert node.process.poll() is None, f"the node ended with {node.process.returncode}:\n{node.log[-3000:]}"
    try:
        answer = node.request("GET", "/readyz") if node.port else None
    except Unreachable:
        return None
    return answer and ("ready" if answer.ok else answer.json["code"])


def started_role_of(node):
    """A node reports `fenced` before it has restarted in that role, so only its log tells."""
    roles = re.findall(r'"message":"starting in a region".*"role":"(\w+)"', node.log)
    return roles[-1] if roles else None


def run_bv(node, *arguments):
    return subprocess.run([binary(), *map(str, arguments), "--data-dir", node.folder / "data"], capture_output=True, text=True,
                          timeout=OPERATION_TIMEOUT_S)


def has_started(node):
    """A fenced node's /readyz is the same before and after its shards have started."""
    printed = run_bv(node, "region", "status", "--json").stdout
    return printed and json.loads(printed)["self"]["ready"]


class Region:
    def __init__(self, name, nodes):
        self.name, self.nodes = name, nodes

    @property
    def first(self):
        return self.nodes[0]

    def spawn(self):
        for node in self.nodes:
            node.spawn()

    def wait_for_role(self, role):
        readiness = "region_fenced" if role == "fenced" else "ready"
        for node in self.nodes:
            eventually(f"{node.folder.name} is {role}", lambda: started_role_of(node) == role and readiness_of(node) == readiness
                       and metrics_of(node).get(f'bv_region_role{{role="{role}"}}') == 1 and (role != "fenced" or has_started(node)),
                       OPERATION_TIMEOUT_S)

    def operate(self, *arguments):
        """Runs `bv region ...` on the first node, and returns its JSON."""
        done = run_bv(self.first, "region", *arguments, "--json")
        assert done.returncode == 0, f"bv region {arguments}: {done.stdout}{done.stderr}\n{self.first.log[-3000:]}"
        return json.loads(done.stdout)

    def operate_when_possible(self, operation):
        """Repeats an operation that has not begun because a node is silent, lags or is still starting."""
        def attempt():
            done = run_bv(self.first, "region", operation, "--json")
            return None if re.search(r": (no_majority|region_node_down|region_not_following|stopping): ", done.stderr) else done

        done = eventually(f"bv region {operation} begins", attempt, OPERATION_TIMEOUT_S)
        assert done.returncode == 0, f"bv region {operation}: {done.stdout}{done.stderr}\n{self.first.log[-3000:]}"

    def kill(self):
        for node in self.nodes:
            node.kill()

    def close(self):
        for node in self.nodes:
            node.close()


class Regions:
    def __init__(self, folder, size=1, shards=4, make_node=Node, **settings):
        self.folder = Path(folder)
        admin("ca", "init", "--folder", self.folder / "ca")
        names = "abcde"[:size]
        addresses = {(region, name): self.free_address() for region in ("east", "west") for name in names}
        shared = {"BV_REGION_DEPLOYMENT": "shop", "BV_REGION_NODES": ",".join(addresses.values()), "BV_CLUSTER_SHARDS": shards}
        regions = []
        for number, region in enumerate(("east", "west")):
            seeds = {name: self.free_address() for name in names}
            nodes = [make_node(self.folder / f"{region}-{name}", {
                **shared, "BV_NODE_ID": name, "BV_NODE_SAMPLE_DATA": "true" if name == "a" else "false",
                "BV_REGION_NAME": region, "BV_REGION_NUMBER": number, "BV_REGION_STARTS_AS": ("primary", "follower")[number],
                "BV_REGION_LISTEN": addresses[region, name], "BV_REGION_URL": f"https://{region}.example",
                **self.certificate("BV_REGION", f"{name}.{region}", "certs", "--node", name, "--region", region),
                **(self.cluster_settings(region, name, seeds) if size > 1 else {}), **settings}) for name in names]
            # A change of role closes the listeners and opens them on the same ports, which another test must not get meanwhile.
            for node in nodes:
                node.settings = {"BV_HTTP_LISTEN": self.free_address(), "BV_RPC_LISTEN": self.free_address()} | node.settings
            regions.append(Region(region, nodes))
        self.east, self.west = regions

    @staticmethod
    def free_address():
        return f"127.0.0.1:{free_ports(1)[0]}"

    def certificate(self, table, file, out, *options):
        admin("ca", "issue", "--ca", self.folder / "ca", "--out", self.folder / out, *options)
        return {f"{table}_CERTIFICATE": self.folder / out / f"{file}.crt", f"{table}_KEY": self.folder / out / f"{file}.key",
                f"{table}_AUTHORITY": self.folder / "ca" / "ca.crt"}

    def cluster_settings(self, region, name, seeds):
        return {"BV_CLUSTER_LISTEN": seeds[name], "BV_CLUSTER_SEEDS": ",".join(seeds.values()), "BV_CLUSTER_REPLICAS": len(seeds),
                **self.certificate("BV_CLUSTER", name, f"certs-{region}", "--node", name)}

    def start_east(self):
        self.east.spawn()
        for node in self.east.nodes:
            node.wait_until_ready()
        if self.east.first.hosts("shop"):
            self.east.first.wait_for_sample_data()

    def start(self):
        self.start_east()
        self.west.spawn()
        self.west.wait_for_role("follower")
        return self

    def close(self):
        try:
            self.west.close()
        finally:
            self.east.close()
