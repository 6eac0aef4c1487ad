#!/usr/bin/env python3
"""Stores what a release writes with logins and pictures, for tests/e2e/released_backups_test.py:

    BV_BINARY=/path/of/the/released/bv tests/released/write_release.py tests/released/FORMAT_VERSION/RELEASE

shop.tar.xz holds a data directory, a backup of it, the key file, and what clients saw. Its keys and passwords are made
for this test and protect nothing.
"""
import hashlib
import json
import struct
import sys
import tarfile
import zlib
from contextlib import closing
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[1] / "e2e"))
from bv_node import eventually, temporary_folder  # noqa: E402
from checked import Browser, Checked  # noqa: E402
from released_backups_test import SETTINGS, auditor, buy_gravel, events_by_id  # noqa: E402


def gradient_png(width: int, height: int) -> bytes:
    def chunk(kind: bytes, data: bytes) -> bytes:
        return struct.pack(">I", len(data)) + kind + data + struct.pack(">I", zlib.crc32(kind + data))

    rows = b"".join(b"\0" + b"".join(bytes((x % 256, y, 90)) for x in range(width)) for y in range(height))
    header = struct.pack(">IIBBBBB", width, height, 8, 2, 0, 0, 0)
    return b"\x89PNG\r\n\x1a\n" + chunk(b"IHDR", header) + chunk(b"IDAT", zlib.compress(rows)) + chunk(b"IEND", b"")


def fill_catalogue(node: Checked) -> dict[str, str]:
    """Returns the digest of each picture by its URL."""
    picture, products = node.folder / "front.png", node.folder / "products.csv"
    picture.write_bytes(gradient_png(500, 100))
    products.write_text("sku,name,category,price,initialStock,pictures\nG-1,Gravel,garden,25,100,front\n")
    for words in (("picture", "front", picture, "--text=Gravel"), ("import", products, "--currency=USD")):
        done = node.bv("catalog", *words, "--connect", node.folder / "data" / "rpc.sock")
        assert done.returncode == 0, done.stdout + done.stderr
    [shown] = node.request("GET", "/api/catalog/articles/G-1").json["article"]["pictures"]
    urls = [f"{shown['url']}?width={width}" for width in shown["widths"]]
    return {url: hashlib.sha256(node.request("GET", url).body).hexdigest() for url in urls}


def fill_logins(node: Checked) -> dict[str, dict[str, object]]:
    """Returns what each user saw, by e-mail address and path."""
    invitation = node.told("access", "invite", "staff@example.com", "--role=staff")["link"]
    users = {"staff@example.com": Browser(node).choose_password(invitation),
             "customer@example.com": Browser(node).sign_up("customer@example.com")}
    return {email: {path: user.request("GET", path).json for path in (buy_gravel(user), "/api/me")}
            for email, user in users.items()}


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    target = Path(sys.argv[1])
    target.mkdir(parents=True, exist_ok=True)
    with temporary_folder() as name:
        folder = Path(name)
        with closing(Checked.at(folder, SETTINGS)) as node:
            node.start()
            seen: dict[str, object] = {"pictures": fill_catalogue(node), "users": fill_logins(node)}
            headers = auditor(node)
            eventually("the sagas have ended",
                       lambda: not node.request("GET", "/api/sagas?status=running", headers=headers).json["items"])
            seen["events"], seen["cursor"] = events_by_id(node, headers)
            node.told("admin", "backup", "--to", folder / "backup")
        (folder / "seen.json").write_text(json.dumps(seen))
        with tarfile.open(target / "shop.tar.xz", "w:xz", dereference=True) as archive:
            for entry in ("data", "backup", "access.keys", "seen.json"):
                archive.add(folder / entry, entry)


if __name__ == "__main__":
    main()
