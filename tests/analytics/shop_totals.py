"""The shop's totals, by the query of the manual and by the shop's own report."""
import re
from typing import Any

from bv_node import ROOT, Node, eventually

# It also runs in DuckDB.
QUERY = re.findall(r"```sql\n(SELECT placed.*?);\n```", (ROOT / "docs/api/event-tables.md").read_text(), re.S)[0]


def reported_totals(node: Node) -> list[dict[str, Any]]:
    """As QUERY returns them."""
    report = eventually("the report is current",
                        lambda: (page := node.request("GET", "/api/reports/sales", user="staff").json).get("lag") == 0 and page)
    return [{"currency": row["currency"], "orders": row["orders"], "refunds_minor": row["refundsMinor"], "net_minor": row["netMinor"]}
            for row in report["totals"]]


def logged_event_ids(node: Node, types: str) -> list[str]:
    """Sorted. `types` is a filter of /api/events."""
    ids, cursor = [], ""
    while True:
        page = node.request("GET", f"/api/events?type={types}&limit=1000&after={cursor}").json
        ids += [event["eventId"] for event in page["items"]]
        if page["atEnd"]:
            return sorted(ids)
        cursor = page["cursor"]
