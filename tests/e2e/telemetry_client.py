"""Writes and reads the series `level` of a device."""
from datetime import datetime

from bv_node import Answer, Node

BASE = "/api/bv/telemetry"
SHORT_BATCHES = {"BV_TELEMETRY_KEEP_BATCHES": "1s", "BV_RETENTION_WAY_BACK": "1s"}
AS_IT_COMES = {"BV_INGESTION_DUPLICATES": "last", "BV_INGESTION_TEXT": "keep", "BV_INGESTION_BUCKETS": "separate",
               "BV_INGESTION_DEVICE_TAGS": "host,device", "BV_INGESTION_DEFAULT_DEVICE": "default"}
EVERYTHING = "series=level&from=2020-01-01T00:00:00Z&until=2200-01-01T00:00:00Z"


def write(node: Node, device: str, points: dict[int, float]) -> Answer:
    """`points` maps times in milliseconds to values."""
    return node.request("POST", f"{BASE}/devices/{device}", [{"time": at, "level": value} for at, value in points.items()], timeout_s=15)


def points_of(node: Node, device: str) -> dict[int, float]:
    answer = node.request("GET", f"{BASE}/devices/{device}/points?{EVERYTHING}&limit=100000")
    assert answer.ok and not answer.json.get("nextFrom"), answer.body[:300]
    return {round(datetime.fromisoformat(one["at"]).timestamp() * 1000): one["value"] for one in answer.json["items"]}


def check_series(node: Node, device: str, expected: dict[int, float]) -> None:
    """The node has exactly these points, and its roll-ups count each once."""
    found = points_of(node, device)
    assert found == expected, f"{device}: {sorted(set(found.items()) ^ set(expected.items()))[:10]} differ"
    for query in (f"{EVERYTHING}&step=9999h", "series=level&step=1m"):
        counted = sum(one["count"] for one in node.request("GET", f"{BASE}/devices/{device}/buckets?{query}").json["items"])
        assert counted == len(expected), f"{device}: {query} counts {counted} of {len(expected)} points"


def batches_dropped(node: Node) -> bool:
    answer = node.request("GET", "/api/events?type=bv_telemetry")
    return answer.status == 404 and answer.json["code"] == "offset_dropped"
