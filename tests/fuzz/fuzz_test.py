"""Runs targets of targets.cpp: fuzz_test.py PROGRAM FOLDER SECONDS [TARGET…]. What each has learnt stays in FOLDER, and so does an input that fails."""
import base64
import json
import os
import re
import struct
import subprocess
import sys
import tempfile
import zlib
from hashlib import sha256
from pathlib import Path

sys.dont_write_bytecode = True
sys.path.append(str(Path(__file__).parents[1] / "e2e"))
import basp_bytes as basp


def part(value: object) -> bytes:
    return base64.urlsafe_b64encode(json.dumps(value).encode()).rstrip(b"=")


def frame(first: int, payload: bytes) -> bytes:
    return bytes([first, 0x80 | len(payload)]) + bytes(4) + payload


def message(*words: int) -> bytes:
    return struct.pack(f"<II{len(words)}Q", 0, len(words), *words)


SHEETS = Path(__file__).parents[2] / "actors/shop/tests/e2e/catalogue/sheets"
EXAMPLES = json.loads((Path(__file__).parents[1] / "protocols/access/crypto/rfc_examples.json").read_text())
BASP_NODES = basp.node_id(2) + basp.node_id(1)
SEEDS: dict[str, list[bytes]] = {
    "http": [b"GET /api/cart?a=%20b&c HTTP/1.1\r\nHost: a\r\n\r\nPUT http://a/b HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}",
             b"POST /a HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n2;x=y\r\n{}\r\n0\r\nA: b\r\n\r\n",
             b"HTTP/1.1 200 OK\r\nETag: \"1\"\r\nTransfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n"],
    "frames": [frame(0x01, b"caf\xc3") + frame(0x89, b"?") + frame(0x80, b"\xa9") + frame(0x88, b"\x03\xe8bye"), frame(0xc1, zlib.compress(b"aaaa" * 9, wbits=-15))],
    "basp": [basp.frame(basp.CLIENT_HANDSHAKE, basp.node_id(2)) * 2 + basp.frame(basp.MONITOR, BASP_NODES, destination=7) + basp.request(7, "read", "cart/a")
             + basp.frame(basp.DOWN, BASP_NODES + bytes(11) + basp.text(b"@<>"), source=9) + basp.frame(basp.HEARTBEAT),
             basp.frame(basp.SERVER_HANDSHAKE, basp.node_id(2) + b"\1\1a" + bytes(8) + b"\1\1b", message_id=3)
             + basp.frame(basp.DIRECT, bytes(3) + basp.text(b"@<>+@strvec+@u64+@i32+bool") + b"\2\1a\0" + bytes(13), source=9, destination=7)],
    "json": [b'{"everything": {"small": -7, "huge": 18446744073709551615, "exact": 1e3, "note": "\\u00e9\\ud83d\\ude00", "blob": "AAE=", "at": "2026-11-21T08:00:00.25+01:00",'
             b' "items": [{"sku": "a", "colour": "red", "price": {"minor": 1, "currency": "USD"}}], "flags": [true], "choice": {"left": {"weight": 1}}, "owner": "a"}}',
             b'{"type": "command", "id": 1, "entity": "cart/a", "command": {"clear": null}, "version": 3}', b'{"type": "subscribe", "id": "a", "types": ["cart"], "after": ""}'],
    "wire": [message(0x0002_0001_0000_0000, 0, 0x0001_0001_0000_0004, 0, 1, 0), message(0x0003_0001_0000_0000, 1, 0x12_0000_0009, 0, 0, 0x61)],
    "tokens": [*(one["token"].encode() for one in EXAMPLES["tokens"]), json.dumps({"keys": [one["key"] for one in EXAMPLES["tokens"][1::7]]}).encode(),
               b"dev." + part({"sub": "a", "scope": "b", "exp": 9}), b'{"typ": "at+jwt", "iss": "i", "aud": ["a"], "exp": 1e9, "nbf": 0}',
               sha256(b"").digest() + b"\x45" + bytes(21) + b"\x02id"],
    "policies": [b'@id("a") permit (principal in Role::"staff", action in [Action::"sample.read"], resource is sample) when { resource.everything has item && '
                 b'resource.everything.item.sku like "a*\\u{e9}" || !["x"].contains(principal.id) } unless { if context.hour < -3 then true else resource["gone"] == false };',
                 b'// a\nforbid (principal == User::"a", action == Action::"sample.store", resource == sample::"b") when { context.input.everything.words.contains("a") };'],
    "graphql": [b'query A($i: ID!, $s: Boolean = true) { a: sample(id: $i) { ...F @skip(if: $s) } __type(name: """a""") { name } } fragment F on Sample '
                b'{ everything { choice { ... on SampleLeft { weight } } } }\0{"i": 1}',
                b'mutation ($e: SampleEverythingInput) { sampleStore(id: "\\u{e9}", input: {everything: $e}) { id } b: sampleStore(id: 1, input: {everything: '
                b'{colours: [RED], exact: -1e3, choice: {left: {}}}}) { id } }\0{"e": {"words": "a", "items": [{"sku": "a"}]}}', b"subscription { events { type } }"],
    "protobuf": [bytes.fromhex("0801 20ffffffff0f 550000003f 62026162 7003 7a0408011001 8201030a0161 aa01020203 e201030a0178 fa01040a020801")],
    "soap": [b'<?xml version="1.0" encoding="ISO-8859-1"?><s:Envelope xmlns:s="http://schemas.xmlsoap.org/soap/envelope/"><s:Header>'
             b'<h s:actor="a&amp;" s:mustUnderstand="1"/></s:Header><s:Body><s:Fault>\xe9<![CDATA[<]]><faultcode>s:Client.A</faultcode>'
             b'<detail><B><Code>1</Code></B></detail></s:Fault></s:Body></s:Envelope>', b"<!DOCTYPE a [<!ENTITY b 'c'>]><a>&b;</a>",
             '<Envelope xmlns="http://www.w3.org/2003/05/soap-envelope"><Body><a>&#13;</a></Body></Envelope>'.encode("utf-16")],
    "texts": [b'sep=;\na; "b""c"\n\n', b"a=%41+b&c=&d"],
    "telemetry": [b'[{"device": "a", "time": "2026-03-01 08:00:00+01:00", "b": {"c": [1.5, "ON", null]}}]', b'{"ts": 1772352000.5, "a": "1e3"}\r\n{"a": true}',
                  b'[{"bn": "a:", "bt": 1.7e9, "bv": 0.1, "bu": "kg", "bver": 10}, {"n": "b", "v": 2, "s": 1, "t": -5}, {"vs": "on", "x_": 1}, {"vb": true}]',
                  b'# a\nm\\ x,device=a,k=v\\,w a=1.5,b=-2i,c=3u,d=T,e="a\\"b" 1772352000000\n', b'tele/a/SENSOR\n{"Time": "2026-03-01T08:00:00Z", "a": 1}',
                  b'zigbee2mqtt/a/b c/availability\n{"state": "online"}', b"shellies/a/relay/0\non", b"v/a/b\n1",
                  b'a/events/rpc\n{"method": "NotifyStatus", "params": {"ts": 1772352000.25, "switch:0": {"id": 0, "output": false}}}'],
    "mqtt": [bytes.fromhex("1024 00044d515454 05 ee 003c 05110000003c 000161 051800000005 000177 000178 000175 000170 e000"),
             bytes.fromhex("100d 00044d515454 04 02 003c 000161 3208 0003612f62 0001 78 8208 0001 0003612f23 01 a205 0002 000161 c000"),
             bytes.fromhex("341b 0003612f62 0001 12 0200000009 230001 08000172 260001610000 78 6204 0001 92 00"),
             bytes.fromhex("8214 0001 020b01 000c2473686172652f672f2b2f62 21 e007 04 051100000001")],
    "products": [(SHEETS / "shopify.csv").read_bytes(), (SHEETS / "woocommerce.csv").read_bytes(),
                 b'sku;name;description;price;currency;publishedFrom;number:l;option:size\r\nA;\'=a;"b_x000D_\n";1.234,5;EUR;1.3.2027 9:00;\'1.50;M\r\n'],
    "pictures": [file.read_bytes() for file in sorted((Path(__file__).parent / "pictures").iterdir())],
}


def fuzz(program: str, folder: Path, seconds: int, target: str) -> bool:
    (corpus := folder / target).mkdir(parents=True, exist_ok=True)
    for number, seed in enumerate(SEEDS[target]):
        (corpus / f"seed-{number}").write_bytes(seed)
    with tempfile.TemporaryDirectory() as counters:  # what only chance reaches does not count as covered by tests
        done = subprocess.run([program, corpus, f"-max_total_time={seconds}", "-timeout=20", "-max_len=4096", "-malloc_limit_mb=256", f"-artifact_prefix={folder}/{target}-"],
                              env=os.environ | {"BV_FUZZ": target, "GCOV_PREFIX": counters}, capture_output=True, text=True, errors="replace")
    features = [int(count) for count in re.findall(r"(?:INITED|DONE) .*?ft: (\d+)", done.stderr)]
    if done.returncode != 0 or len(features) != 2 or features[0] < 50:
        print(f"{done.stderr[-4000:]}\n{target} has failed; again: BV_FUZZ={target} {program} FILE")
        return False
    print(f"{target}: {done.stderr.splitlines()[-1]}; features {features[0]} -> {features[1]}", flush=True)
    return True


if __name__ == "__main__":
    sys.exit(0 if all([fuzz(sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), one) for one in sys.argv[4:] or SEEDS]) else 1)
