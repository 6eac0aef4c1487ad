"""The steps that show the other applications. None touches the stock of the order's product, which the replay depends on."""
import json
from datetime import date, datetime, timedelta, timezone

from bv_node import binary

from .clients import User, event_name, run_client, subscribed, usd
from .deployment import Deployment
from .ordering import ORDER_ID, TOTAL_MINOR
from .terminal import check, check_soon, dollars, explain, show, wait_for

SUPPORT, FEED, DAY_END = "/api/bv/support", "/api/bv/feed", "/api/bv/day-end"


def sensor(shop: Deployment) -> None:
    sku, units, unit_grams, tare_grams = "CANDLE-1", 12, 200, 100
    explain("A scale under the candles reports their weight with mosquitto_pub. The node converts it to units and corrects the stock.")
    shop.merchant.send("PUT", "/api/bv/devices/scale", {"name": "Candle shelf"})
    shop.merchant.send("PUT", "/api/bv/shelves/candles",
                       {"device": "scale", "series": "grams", "sku": sku, "unitWeight": unit_grams, "tare": tare_grams, "settleSeconds": 1})

    def available() -> object:
        return shop.merchant.get(f"/api/inventory/{sku}")["available"]

    def report_weight(is_shown: bool = False) -> object:
        run_client("mosquitto_pub", "-h", "127.0.0.1", "-p", str(shop.node.mqtt_port), "-q", "1", "-t", "devices/scale/telemetry",
                   "-m", json.dumps({"grams": tare_grams + units * unit_grams}), folder=shop.folder, is_shown=is_shown)
        return available()

    show(f"  the inventory has {available()} available")
    report_weight(is_shown=True)
    # The scale keeps reporting, because a point can arrive before the device's monitor knows the new shelf.
    check_soon(f"the stock is corrected to the {units} candles on the shelf", report_weight, units)


def support(shop: Deployment) -> None:
    question, answer = "Can the mugs go in the dishwasher?", "Yes, on the top rack."
    explain("Ada asks about her order. A saga queues the case, and would escalate it if nobody answered in time.")
    case_id = shop.customer.send("POST", f"{SUPPORT}/cases", {"subject": "Care", "text": question, "orderId": ORDER_ID})["caseId"]
    check_soon("the case is in Mia's queue", lambda: [case["id"] for case in shop.merchant.get(f"{SUPPORT}/cases?list=queue")["items"]], [case_id])
    with subscribed(shop.customer, f"bv_case/{case_id}") as subscription:
        shop.merchant.send("POST", f"{SUPPORT}/cases/{case_id}/answers", {"text": answer})
        check("Ada receives the answer live", subscription.next_event("answered")["payload"]["text"], answer)
    shop.customer.send("POST", f"{SUPPORT}/cases/{case_id}/close", {})
    messages = [event["payload"]["text"] for event in shop.merchant.history(f"bv_case/{case_id}") if event_name(event) in ("written", "answered")]
    check("the case's events hold the conversation", messages, [question, answer])


def sale(shop: Deployment) -> None:
    sale_id, quota = "kettles", 2
    explain("Mia starts a flash sale of two kettles. It appears in Ada's feed, and it cannot be oversold.")
    shop.customer.send("PUT", f"{FEED}/me", {"name": "Ada"})
    until = (datetime.now(timezone.utc) + timedelta(hours=1)).isoformat(timespec="seconds")
    shop.merchant.send("PUT", f"/api/sales/{sale_id}", {"sku": "KETTLE-1", "price": usd(2900), "until": until, "quota": quota, "perCustomerMax": 1})

    def offers() -> list[tuple[str, int]]:
        return [(entry["sale"]["saleId"], entry["sale"]["left"]) for entry in shop.customer.get(f"{FEED}/home")["entries"] if "sale" in entry]

    check_soon(f"Ada's feed promotes the sale, with {quota} left", offers, [(sale_id, quota)])
    responses = [User(name, shop.address).attempt("POST", f"/api/sales/{sale_id}/claims", {})[1] for name in ("ada", "bob", "eve")]
    check("two claims succeed, and the third is rejected", [response.get("code") for response in responses], [None, None, "sold_out"])


def barcode(shop: Deployment) -> None:
    top_up_minor, price_minor = 5000, 450
    customer, merchant = shop.customer, shop.merchant

    def balance(user: User, account: str) -> object:
        return user.get(f"/api/accounts/{account}").get("balance")

    explain("Ada tops up a wallet and buys a coffee at Mia's till. zbarimg scans the QR code that the node draws.")
    till = merchant.send("POST", "/api/merchants", {"name": "Mia's till", "currency": "USD"})["id"]
    customer.send("POST", "/api/wallets", {"currency": "USD"})
    customer.send("POST", "/api/top-ups", {"amount": usd(top_up_minor)})
    check_soon(f"the wallet holds {dollars(top_up_minor)}", lambda: balance(customer, customer.name), top_up_minor)

    barcode_id = merchant.send("POST", "/api/barcodes", {"account": till, "amount": usd(price_minor), "once": True, "seconds": 600})["id"]
    picture = shop.folder / "coffee.png"
    merchant.download(f"/api/barcodes/{barcode_id}/picture?symbology=qr&format=png", picture)
    code = run_client("zbarimg", "--quiet", "--raw", "--nodbus", picture, folder=shop.folder).strip()
    customer.send("POST", "/api/barcode-payments", {"code": code})
    check_soon(f"{dollars(price_minor)} has moved from the wallet to the till", lambda: (balance(customer, customer.name), balance(merchant, till)),
               (top_up_minor - price_minor, price_minor))
    wait_for(lambda: merchant.get(f"/api/barcodes/{barcode_id}")["status"], "used")
    check("the code cannot be paid twice", customer.attempt("POST", "/api/barcode-payments", {"code": code})[1].get("code"), "barcode_used")
    report = run_client(binary(), "ledger", "verify", "--connect", shop.node.settings["BV_RPC_LISTEN"], folder=shop.folder)
    check("the ledger balances", "The books balance" in report, True)


def close(shop: Deployment) -> None:
    merchant = shop.merchant
    explain("The end-of-day job closes a day after midnight. Mia enables it from yesterday on, and runs its check for today, which is still open.")
    merchant.send("PUT", f"{DAY_END}/settings/main", {"pastDays": 1})

    def closed_days() -> list[bool]:
        return [day["agrees"] for day in merchant.get(f"{DAY_END}/days")["items"]]

    check_soon("yesterday is closed, and its books agree", closed_days, [True])
    today = str(date.fromisoformat(merchant.get(f"{DAY_END}/days")["items"][0]["period"]["day"]) + timedelta(days=1))
    check_soon(f"{today} is the open day", lambda: merchant.get(f"{DAY_END}/open-day").get("period", {}).get("day"), today)
    period = merchant.get(f"{DAY_END}/open-day")["period"]
    path = f"{DAY_END}/check?begins={period['begins']}&ends={period['ends']}"
    show(f"{merchant.name}: GET {path}")

    def sales() -> dict[str, tuple[int, int]]:
        return {row["book"]: (row["expectedMinor"], row["foundMinor"]) for row in merchant.get(path)["summary"]["comparisons"]
                if row["flow"] == "sales"}

    check_soon(f"today's sales report, payments and invoices each have {dollars(TOTAL_MINOR)}", sales,
               {book: (TOTAL_MINOR, TOTAL_MINOR) for book in ("payments", "invoices")})
