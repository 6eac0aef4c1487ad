"""Random transfers in batches while the node is killed (-9) again and again; then the ledger's own proof and what the clients have counted must agree to the
cent, account by account.

    PYTHONPATH=tests/e2e actors/wallet/tests/e2e/transfer_rounds.py --transfers 100000 --kills 20 --seed 7
"""
import argparse
import json
import os
import random
import subprocess
import sys
import threading
import time

from bv_node import Node, binary, eventually, hosting, temporary_folder
from shop import UNDECIDED, Client, Command

OWNER = "market"  # all accounts are one user's, so one request can move money on any of them
OUTSIDE = "outside-USD"  # where the money comes from
ACCOUNTS = 500
FUNDS = 100_00
WORKERS = 4
BATCH = 200
AMOUNT_MAX = 30_00  # so that now and then somebody has too little


def send_batch(client, name, lines):
    """Sends commands, each (account, command, body), until each has an answer that stands. The answers, in the same order."""
    texts = [json.dumps({"entity": f"account/{account}", "command": command, "id": f"{name}-{number}", "body": body})
             for number, (account, command, body) in enumerate(lines)]
    answers = [None] * len(lines)
    while None in answers:
        told = client.request(Command("POST", "/api/commands", "\n".join(texts).encode(), OWNER, None, headers={"Content-Type": "application/x-ndjson"}))
        assert told.ok, (told.status, told.body[:300])
        for number, line in enumerate(told.body.splitlines()):
            answer = json.loads(line)
            if answer["status"] not in UNDECIDED:  # else it goes again, under the same id
                answers[number] = answer
    return answers


class Rounds:
    def __init__(self, node, transfers, seed):
        self.node, self.transfers, self.seed = node, transfers, seed
        self.serving, self.lock = threading.Event(), threading.Lock()
        self.balances = {OUTSIDE: 0, OWNER: 0}
        self.asked = self.accepted = self.refused = 0
        self.failures = []

    def open_market(self):
        """Merchants' accounts, since one user has one wallet but as many of them as he likes. What is in them he has topped up."""
        accounts = [f"m-{number:032x}" for number in range(ACCOUNTS)]
        with Client(self.node, self.serving) as client:
            opened = send_batch(client, "open", [(OWNER, "open", {"currency": "USD"})] +
                                [(one, "openMerchant", {"name": f"Stall {one[-3:]}", "currency": "USD"}) for one in accounts])
            assert all(answer["status"] == 200 for answer in opened), opened
            self.top_up(client, FUNDS * ACCOUNTS)
            # An account is known to the others a moment after it was opened. Who was refused for that gets another command, not the same again.
            unfunded, deadline = accounts, time.monotonic() + 30
            while unfunded:
                assert time.monotonic() < deadline, f"not known after 30 s: {unfunded}"
                answers = send_batch(client, f"fund{len(unfunded)}-{time.monotonic()}", [(OWNER, "transfer", {"to": one, "amount": {"minor": FUNDS, "currency": "USD"}}) for one in unfunded])
                unfunded = [one for one, answer in zip(unfunded, answers) if answer["status"] != 200]
        self.balances |= {one: FUNDS for one in accounts}
        self.balances[OUTSIDE] = -FUNDS * ACCOUNTS
        self.accepted = ACCOUNTS + 1

    def top_up(self, client, minor):
        eventually("the top-up is accepted", lambda: self.node.request("POST", "/api/top-ups", {"amount": {"minor": minor, "currency": "USD"}}, OWNER).ok)
        eventually("the money is there", lambda: client.get(f"/api/accounts/{OWNER}", OWNER).json["balance"] == minor)

    def work(self, worker):
        chance = random.Random(self.seed * 1000 + worker)
        accounts = [one for one in self.balances if one not in (OUTSIDE, OWNER)]
        try:
            with Client(self.node, self.serving) as client:
                number = 0
                while self.take_some():
                    number += 1
                    some = [(*chance.sample(accounts, 2), chance.randint(1, AMOUNT_MAX)) for _ in range(BATCH)]
                    lines = [(giver, "transfer", {"to": taker, "amount": {"minor": minor, "currency": "USD"}}) for giver, taker, minor in some]
                    self.count(some, send_batch(client, f"t{worker}-{number}", lines))
        except Exception as fault:  # told by the main thread
            self.failures.append(f"worker {worker}: {fault!r}")

    def take_some(self):
        with self.lock:
            self.asked += BATCH
            return self.asked <= self.transfers and not self.failures

    def count(self, some, answers):
        with self.lock:
            for (giver, taker, minor), answer in zip(some, answers):
                if answer["status"] == 200:
                    self.accepted += 1
                    self.balances[giver] -= minor
                    self.balances[taker] += minor
                elif answer["code"] == "insufficient_funds":
                    self.refused += 1
                else:
                    self.failures.append(f"{giver} to {taker}: {answer}")

    def run(self, kills):
        self.node.start()
        self.serving.set()
        self.open_market()
        began = time.monotonic()
        threads = [threading.Thread(target=self.work, args=(n,), daemon=True) for n in range(WORKERS)]
        for thread in threads:
            thread.start()
        for number in range(1, kills + 1):
            # Spread over the whole load, each in the middle of something.
            eventually(f"kill {number} is due", lambda: self.failures or self.asked >= self.transfers * number // (kills + 1), 300)
            self.serving.clear()
            self.node.kill()
            self.node.start()
            self.serving.set()
        for thread in threads:
            thread.join(300)
            if thread.is_alive():
                self.failures.append("a worker did not come to an end")
        print(f"{self.accepted} transfers accepted, {self.refused} refused for want of money, {kills} kills, in {time.monotonic() - began:.0f} s", flush=True)

    def verify(self):
        """What `bv ledger verify` says: it has an exit code, too."""
        done = subprocess.run([binary(), "ledger", "verify", "--json", "--connect", self.node.folder / "data" / "rpc.sock"], capture_output=True, text=True, timeout=300)
        said = json.loads(done.stdout) if done.stdout else {"problems": [done.stderr]}
        if done.returncode:
            self.failures.append(f"bv ledger verify ended with {done.returncode}: {said['problems'][:10]}")
        return said

    def check(self):
        def all_has_arrived():
            said = self.verify()
            return said if self.failures or not said["transfersOnTheirWay"] else None

        said = eventually("all money has arrived", all_has_arrived, 60)
        if self.failures:
            return
        books = said["currencies"][0]
        if books["transfers"] != self.accepted or books["difference"] != "0":
            self.failures.append(f"{self.accepted} transfers were accepted, the books have {books}")
        with Client(self.node, self.serving) as client:
            for account, expected in self.balances.items():
                state = client.get(f"/api/accounts/{account}", OWNER).json
                if state["balance"] != expected:
                    self.failures.append(f"{account} has {state['balance']}, the clients have counted {expected}")


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--transfers", type=int, default=int(os.environ.get("BV_E2E_TRANSFERS", "100000")))
    parser.add_argument("--kills", type=int, default=int(os.environ.get("BV_E2E_KILLS", "20")))
    parser.add_argument("--seed", type=int, default=1)
    options = parser.parse_args()
    with temporary_folder() as folder:
        node = Node(folder, hosting("wallet") | {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        rounds = Rounds(node, options.transfers, options.seed)
        try:
            rounds.run(options.kills)
            rounds.check()
        finally:
            node.close()
    for failure in rounds.failures[:20]:
        print(f"FAILED: {failure}")
    if rounds.failures:
        return 1
    print(f"{len(rounds.balances)} balances are what the clients have counted, to the cent, and the books balance")
    return 0


if __name__ == "__main__":
    sys.exit(main())
