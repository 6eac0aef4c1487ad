"""Terms, a coupon and a flash sale. None of them changes what an order of the sample products costs."""
from datetime import datetime, timedelta, timezone

from .goods import ON_SALE
from .node import Json, Node, usd

VAT_PERCENT = {"DE": ("19", "7"), "AT": ("20", "10"), "FR": ("20", "5.5"), "GB": ("20", "0")}  # standard, and for books
TERMS = {
    "seller": {"name": "Example Goods", "address": "1 Example Street\n00000 Exampleton", "country": "DE", "taxId": "DE000000000"},
    "taxIncluded": True, "rounding": "line", "returnDays": 30,
    "taxRates": [{"country": country, "taxClass": tax_class, "name": "VAT", "percent": percent}
                 for country, percents in VAT_PERCENT.items() for tax_class, percent in zip(("", "reduced"), percents)],
}
SHIPPING = [
    {"id": "standard", "name": "Standard", "rates": [{"goodsMinMinor": 100_00, "price": usd(0)}, {"price": usd(4_90)}]},
    {"id": "express", "name": "Express", "rates": [{"gramsMax": 20_000, "price": usd(12_90)}]},
]
WELCOME = {"name": "Welcome", "kind": "percent", "percent": 10, "usesPerCustomerMax": 1}
SALE = {"sku": ON_SALE.sku, "price": usd(29_00), "quota": 40, "perCustomerMax": 2}
SALE_LASTS = timedelta(hours=24)
SALES_MAX = 1000
MERCHANTS_DOING = ["product_unknown", "quota_above_stock", "sales_overlap", "plan_unsound"]  # he has changed the product, or has a sale of his own


def set_terms(node: Node, with_shipping: bool) -> bool:
    history = node.history("shop/main")
    terms: Json | None = history.payloads[-1].get("terms") if history.version else TERMS
    add_shipping = with_shipping and not any(payload.get("terms", {}).get("shipping") for payload in history.payloads)
    if terms is None or (history.version and not add_shipping):
        return False
    return bool(node.send("PUT", "/api/shops/main", terms | ({"shipping": SHIPPING} if add_shipping else {}), version=history.version))


def offer_coupon(node: Node) -> bool:
    return bool(node.send("PUT", "/api/promotions/WELCOME", WELCOME, version=0, unless=["code_taken"]))


def run_sale(node: Node) -> bool:
    """The sales are flash-1, flash-2 …: each follows one that has run out, and none follows one that was withdrawn."""
    now = datetime.now(timezone.utc)
    for number in range(1, SALES_MAX + 1):
        history = node.history(f"sale/flash-{number}")
        if not history.version:
            plan = SALE | {"until": (now + SALE_LASTS).isoformat(timespec="seconds")}
            return bool(node.send("PUT", f"/api/sales/flash-{number}", plan, version=0, unless=MERCHANTS_DOING))
        if history.has("withdrawn") or datetime.fromisoformat(history.payloads[0]["plan"]["until"]) > now:
            break
    return False
