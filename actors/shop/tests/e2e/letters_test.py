"""What a shop in auth mode jwt tells its customers, as a mail parser and a browser read it. KEEP_LETTERS names a folder for their HTML."""
# covers: protocols/notifications/tenant_links.cpp, protocols/notifications/pusher.cpp, protocols/smtp/mail_message.cpp, actors/shop/letters/order_letter.cpp, protocols/notifications/domain/letters/webhook_letter.cpp, actors/shop/letters/words.cpp
# covers: runtime/common/with_lookup.cpp, actors/shop/letters/reactions.cpp
import json
import os
import re
import time
import unittest
from email.message import EmailMessage
from pathlib import Path
from typing import Any

from bv_node import eventually, hosting, temporary_folder
from checked import Checked, bearer, code_of
from receivers import MailServer, PushService, part_of

TERMS: dict[str, Any] = {"seller": {"name": "Lindwurm Tee & Töpferei", "address": "Marktgasse 1\n04109 Leipzig", "country": "DE", "taxId": "DE999999999", "timeZone": "Europe/Berlin"},
         "taxRates": [{"country": "DE", "name": "MwSt.", "percent": "19"}, {"country": "JP", "name": "消費税", "percent": "10"}, {"country": "US", "name": "Sales tax", "percent": "8.875"}],
         "shipping": [{"id": "parcel", "name": "DHL", "rates": [{"price": {"minor": 490, "currency": "USD"}}]}]}
BERLIN = {"name": "Jürgen <b>Groß</b>", "line1": "Lindenallee 7", "city": "Berlin", "postalCode": "10115", "country": "DE"}
TOKYO = {"name": "山田 花子", "line1": "千代田1-1", "city": "千代田区", "region": "東京都", "postalCode": "100-0001", "country": "JP"}
NEW_YORK = {"name": "Ada Lovelace", "line1": "12 Mulberry St", "line2": "Apt 4", "city": "New York", "region": "NY", "postalCode": "10013", "country": "US"}
MUG = [{"sku": "MUG-1", "quantity": 1}]


class letters_test(unittest.TestCase):
    node: Checked
    mails: MailServer
    pushes: PushService
    keys: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        folder = Path(cls.enterClassContext(temporary_folder()))
        cls.mails, cls.pushes = MailServer(), PushService(folder)
        cls.node = Checked.at(folder, hosting("shop") | {
            "BV_MAIL_SMTP": cls.mails.url, "BV_MAIL_FROM": "shop@shop.example", "BV_LETTERS_SITE": "https://shop.example",
            "BV_PAYMENTS_APPROVE_PERCENT": 100, **cls.pushes.settings})
        for close in (cls.mails.close, cls.pushes.close, cls.node.close):
            cls.addClassCleanup(close)
        cls.node.start()
        cls.keys = {"clerk": cls.node.key("clerk", "--role", "staff"), "boss": cls.node.key("boss", "--role", "admin")}
        cls.ask("clerk", "PUT", "/api/shops/main", TERMS)

    @classmethod
    def shown(cls, who: str) -> dict[str, str]:
        if who not in cls.keys:
            cls.keys[who] = cls.node.key(who, "--role", "customer")
        return bearer(cls.keys[who])

    @classmethod
    def ask(cls, who: str, method: str, path: str, body: object = None) -> Any:
        answer = cls.node.request(method, path, body, headers={**cls.shown(who), "Prefer": "wait=30"})
        assert answer.ok, (path, answer.body)
        return answer.json if "json" in answer.headers["content-type"] else answer.body.decode()

    def buy(self, who: str, language: str = "en", address: dict[str, str] = NEW_YORK, **more: object) -> str:
        self.node.wait_for_read_models()
        for sku, quantity in (("MUG-1", 2), ("CANDLE-1", 1)):
            self.ask(who, "POST", "/api/cart/items", {"sku": sku, "quantity": quantity})
        return str(self.ask(who, "POST", "/api/orders", dict(more, email=f"{who}@example.com", language=language, shipTo=address))["id"])

    def letter(self, order: str, status: str) -> dict[str, Any]:
        """The newest about the order, once it has that status."""
        newest = lambda: self.ask("clerk", "GET", f"/api/outbox?about=order/{order}&limit=1")["items"]
        return dict(eventually(f"the letter is {status}", lambda: [row for row in newest() if row["status"] == status])[0])

    def keep(self, name: str, mail: EmailMessage) -> None:
        if folder := os.environ.get("KEEP_LETTERS"):
            Path(folder, name + ".html").write_text(part_of(mail, "html"))
            Path(folder, name + ".txt").write_text(part_of(mail, "plain"))

    def test_a_confirmation_is_in_the_language_of_the_checkout_and_adds_up(self) -> None:
        for who, asked, language, address, subject, place in (
                ("juergen", "de-AT", "de", BERLIN, "Ihre Bestellung {} ist bestätigt", "10115 Berlin"),
                ("hanako", "ja", "ja", TOKYO, "ご注文を承りました（注文番号 {}）", "千代田区"),
                ("ada", "fi", "en", NEW_YORK, "Your order {} is confirmed", "12 Mulberry St\nApt 4\nNew York")):
            order = self.ask(who, "GET", "/api/orders/" + self.buy(who, asked, address))
            mail = self.mails.await_mail(f"{who}@example.com", 1)
            self.keep("paid-" + language, mail)
            text, page = part_of(mail, "plain"), part_of(mail, "html")
            self.assertEqual((mail["Subject"], mail["Content-Language"]), (subject.format(order["number"]), language))
            self.assertEqual([(one.display_name, one.addr_spec) for one in mail["From"].addresses], [("Lindwurm Tee & Töpferei", "shop@shop.example")])
            for wanted in (address["name"], place, f"https://shop.example/shop/orders/{order['id']}"):
                self.assertIn(wanted, text)
            self.assertNotIn("<b>", page)
            self.assertIsNone(mail["List-Unsubscribe"])
            mugs, candle, goods, shipping, tax, total = (int(re.sub(r"\D", "", amount)) for amount in re.findall(r": (\S*\d[.,]\d\d\W*)$", text, re.M))
            self.assertEqual((mugs + candle, goods + shipping + tax, total), (goods, total, order["total"]["minor"]))
            self.assertEqual(self.ask("clerk", "GET", "/api/outbox/preview?letter=" + self.letter(order["id"], "sent")["id"]), re.sub(r"#access=bvl_[\w-]+", "", page))
        for _, raw in self.mails.got:
            self.assertTrue(raw.isascii() and max(map(len, raw.split(b"\r\n"))) <= 78, raw)

    def test_with_a_coupon_and_included_taxes_it_adds_up_too(self) -> None:
        self.ask("clerk", "PUT", "/api/promotions/TEN", {"name": "Ten off", "kind": "percent", "percent": 10})
        self.ask("clerk", "PUT", "/api/shops/main", {**TERMS, "taxIncluded": True})
        self.addCleanup(self.ask, "clerk", "PUT", "/api/shops/main", TERMS)
        self.buy("kim", "en", BERLIN, coupons=["TEN"])
        self.assertIn("Subtotal: $39.00\nShipping · DHL: $4.90\nTen off: -$3.90\nTotal: $40.00\nIncludes MwSt. 19%: $6.38\n",
                      part_of(self.mails.await_mail("kim@example.com", 1), "plain"))

    def test_each_step_of_an_order_is_told_once(self) -> None:
        order = "/api/orders/" + self.buy("bea", "de", BERLIN)
        steps: list[tuple[str, str, object, list[str]]] = [
            ("clerk", "/parcels", {"lines": MUG, "carrier": "DHL", "trackingCode": "00340434161094042557"}, ["DHL 00340434161094042557"]),
            ("clerk", "/parcels", {}, ["In diesem Paket"]),
            ("clerk", "/deliver", {}, ["ist angekommen"]),
            ("bea", "/return-requests", {"returnId": "r1", "lines": MUG}, ["Marktgasse 1\n04109 Leipzig"]),
            ("clerk", "/return-requests/r1/decline", {"reason": "Der Becher wurde benutzt."}, ["Der Becher wurde benutzt."]),
            ("bea", "/return-requests", {"returnId": "r2", "lines": MUG}, ["Wir erwarten"]),
            ("clerk", "/return-requests/r2/receive", {}, ["Rücksendung ist eingegangen", "Erstattet: "])]
        told = 1
        self.mails.await_mail("bea@example.com", told)
        for who, path, body, phrases in steps:
            self.ask(who, "POST", order + path, body)
            self.mails.await_mail("bea@example.com", told + len(phrases))
            for phrase in phrases:
                self.assertIn(phrase, "".join(part_of(mail, "plain") for mail in self.mails.to("bea@example.com")[told:]))
            told += len(phrases)
        self.ask("bea", "POST", f"/api/orders/{self.buy('bea')}/cancel", {})
        eventually("the cancellation is told", lambda: any("is cancelled" in mail["Subject"] for mail in self.mails.to("bea@example.com")))
        self.assertEqual(len(self.ask("clerk", "GET", "/api/outbox?about=order/" + order.split("/")[-1])["items"]), told)
        got = self.mails.to("bea@example.com")
        self.assertEqual(len({mail["Message-ID"] for mail in got}), len(got))
        for number, mail in enumerate(got):
            self.keep(f"step-{number}", mail)

    def test_a_push_opens_in_his_browser_and_follows_his_choices(self) -> None:
        self.pushes.statuses = {"/old": 410, "/busy": 503}
        for path in ("/phone", "/old", "/busy"):
            self.ask("cy", "POST", "/api/me/notifications/devices", self.pushes.subscription(path))
        self.ask("cy", "PUT", "/api/me/notifications/topics/orders", {"mail": False})
        self.ask("cy", "PUT", "/api/me/notifications/topics/parcels", {"mail": False, "push": False})
        order = self.buy("cy", "ja", TOKYO)
        waiting = self.letter(order, "waiting")
        self.pushes.statuses = {}
        self.ask("clerk", "POST", f"/api/letters/{waiting['id']}/send", {})
        self.letter(order, "sent")
        [(headers, body)] = self.pushes.to("/phone")
        opened = self.pushes.opened(headers, body)
        self.assertEqual((opened["notification"]["title"], opened["notification"]["data"]["url"]), (waiting["subject"], f"https://shop.example/shop/orders/{order}"))
        self.assertEqual((opened["key"], opened["claims"]["sub"]), (self.node.request("GET", "/push/key").body.decode(), "mailto:ops@shop.example"))
        self.assertLess(opened["claims"]["exp"], time.time() + 24 * 3600)
        self.assertEqual((headers["Content-Encoding"], headers["TTL"], len(headers["Topic"])), ("aes128gcm", "259200", 32))
        devices = lambda: [one["endpoint"].rpartition("/")[2] for one in self.ask("cy", "GET", "/api/me/notifications")["devices"]]
        eventually("the device that is gone is dropped", lambda: devices() == ["phone", "busy"])
        self.ask("clerk", "POST", f"/api/orders/{order}/parcels", {})
        self.letter(order, "withheld")
        self.assertEqual((self.mails.to("cy@example.com"), len(self.pushes.to("/phone")), len(self.pushes.to("/old"))), ([], 1, 1))

    def test_staff_sees_why_a_mail_has_not_left_and_sends_it_again(self) -> None:
        self.mails.replies = {"dee@example.com": "451 try later", "eli@example.com": "550 no such user"}
        deferred, refused = self.buy("dee"), self.buy("eli")
        self.assertRegex(self.letter(deferred, "waiting")["why"], "responded with 451")
        failed = self.letter(refused, "failed")
        self.assertEqual(self.ask("clerk", "GET", "/api/outbox?status=failed")["items"], [{**failed, "email": "eli@example.com"}])
        self.mails.replies = {}
        for number in (1, 2):
            self.ask("clerk", "POST", f"/api/letters/{failed['id']}/send", {})
            self.mails.await_mail("eli@example.com", number)
            self.letter(refused, "sent")
        self.assertEqual(len({mail["Message-ID"] for mail in self.mails.to("eli@example.com")}), 2)
        self.letter(deferred, "sent")  # by its timer
        self.assertEqual(len(self.mails.to("dee@example.com")), 1)

    def test_who_is_erased_gets_nothing_and_is_in_no_letter(self) -> None:
        self.ask("fay", "POST", "/api/me/notifications/devices", self.pushes.subscription("/of-fay"))
        order = self.buy("fay", "en", {**NEW_YORK, "name": "Fay Forgotten"})
        letter = self.letter(order, "sent")["id"]
        written = self.node.all_that_it_wrote()
        self.assertEqual([secret for secret in (b"Forgotten", b"fay@example.com", b"/of-fay") if secret in written], [])
        self.node.told("privacy", "erase", "fay", "--yes", "--force")
        self.ask("clerk", "POST", f"/api/letters/{letter}/send", {})
        self.letter(order, "withheld")
        self.assertEqual((len(self.mails.to("fay@example.com")), len(self.pushes.to("/of-fay"))), (1, 1))
        self.assertNotRegex(self.ask("clerk", "GET", f"/api/outbox/preview?letter={letter}&format=text"), "Forgotten|Mulberry")

    def test_an_order_is_told_live_to_its_owner_only(self) -> None:
        order, other = self.buy("gus"), self.buy("hal")
        letter = self.letter(order, "sent")["id"]
        self.letter(other, "sent")
        eventually("he was told", lambda: self.node.request("GET", "/api/events?type=bv_recipient", headers=self.shown("gus")).json["items"])
        for path in (f"/api/events/stream?entity=order/{order}", "/api/events/stream?entity=bv_recipient/gus", f"/api/letters/{letter}", "/api/outbox",
                     f"/api/outbox/preview?letter={letter}"):
            self.assertEqual(code_of(self.node.request("GET", path, headers=self.shown("hal"))), "not_yours", path)
        streams = []
        for which in (f"entity=order/{order}", "type=bv_recipient"):
            line = self.enterContext(self.node.connect())
            line.http.request("GET", "/api/events/stream?" + which, headers=self.shown("gus"))
            streams.append(json.loads(text[5:]) for text in line.http.getresponse() if text.startswith(b"data:"))
        self.ask("clerk", "POST", f"/api/orders/{other}/parcels", {})
        self.mails.await_mail("hal@example.com", 2)
        self.ask("clerk", "POST", f"/api/orders/{order}/parcels", {})
        self.assertEqual(next(one for one in streams[0] if ".parcel_sent." in one["eventType"])["partitionKey"], f"order/{order}")
        self.assertEqual(next(one["payload"] for one in streams[1] if one["payload"]["topic"] == "parcels")["about"], f"order/{order}")

    def test_the_merchant_is_notified_of_each_paid_order_once(self) -> None:
        self.ask("clerk", "PUT", "/api/bv/storefronts/main/order-mail", {"email": "orders@shop.example"})
        self.addCleanup(self.ask, "clerk", "PUT", "/api/bv/storefronts/main/order-mail", {"email": ""})
        self.addCleanup(self.ask, "clerk", "PUT", "/api/shops/main", TERMS)
        order = self.ask("jo", "GET", "/api/orders/" + self.buy("jo", "de", BERLIN))
        mail = self.mails.await_mail("orders@shop.example", 1)
        self.keep("merchant", mail)
        self.assertEqual(mail["Subject"], f"New order {order['number']}")
        for wanted in (f"https://shop.example/desk/orders/{order['id']}\n", BERLIN["name"], "jo@example.com", "Total: $52.24"):
            self.assertIn(wanted, part_of(mail, "plain"))
        self.assertNotIn("<b>", part_of(mail, "html"))
        self.mails.await_mail("jo@example.com", 1)
        rows = self.ask("clerk", "GET", f"/api/outbox?about=order/{order['id']}")["items"]
        self.assertEqual(sorted(row["email"] for row in rows), ["jo@example.com", "orders@shop.example"])
        path = "/api/letters/" + next(row["id"] for row in rows if row["email"] == "orders@shop.example")
        self.assertEqual(self.ask("clerk", "GET", path)["email"], "orders@shop.example")
        self.assertEqual(code_of(self.node.request("GET", path, headers=self.shown("jo"))), "not_yours")
        self.assertNotIn(b"orders@", self.node.request("GET", "/api/bv/storefront").body)
        self.assertEqual(code_of(self.node.request("GET", "/api/bv/storefronts/main", headers=self.shown("jo"))), "scope_missing")

        self.ask("jo", "POST", "/api/cart/items", {"sku": "MUG-1"})
        self.ask("jo", "POST", "/api/orders", {"shipTo": BERLIN})  # it has an invoice, but no confirmation
        self.mails.await_mail("orders@shop.example", 2)
        self.ask("clerk", "DELETE", "/api/shops/main")
        self.buy("joe")  # the reverse
        self.assertIn("joe@example.com", part_of(self.mails.await_mail("orders@shop.example", 3), "plain"))

    def test_an_order_paid_by_bank_transfer_gets_the_bank_details(self) -> None:
        account = {"holder": "Lindwurm <b>GmbH</b>", "number": "DE02 1203 0000 0000 2020 51", "bankCode": "BYLADEM1001"}
        self.ask("clerk", "PUT", "/api/shops/main", {**TERMS, "bankTransfer": {"account": account, "days": 7}})
        self.addCleanup(self.ask, "clerk", "PUT", "/api/shops/main", TERMS)
        self.ask("clerk", "GET", "/api/outbox?limit=1")
        self.ask("max", "POST", "/api/cart/items", {"sku": "MUG-1"})
        wish = {"orderId": "by-transfer", "email": "max@example.com", "language": "de", "shipTo": BERLIN, "payWith": {"provider": "bankTransfer"}}
        self.assertEqual(self.node.request("POST", "/api/orders", wish, headers=self.shown("max")).status, 202)
        mail = self.mails.await_mail("max@example.com", 1)
        self.keep("transfer", mail)
        order = self.ask("max", "GET", "/api/orders/by-transfer")
        self.assertEqual((mail["Subject"], order["status"]), (f"Bitte bezahlen Sie Ihre Bestellung {order['number']}", "pending"))
        for wanted in (*account.values(), f"Verwendungszweck: {order['number']}", "Gesamt: 20,71", "https://shop.example/shop/orders/by-transfer"):
            self.assertIn(wanted, part_of(mail, "plain"))
        self.assertNotIn("<b>", part_of(mail, "html"))
        self.assertNotIn(b"max@example.com", self.node.all_that_it_wrote())
        self.ask("clerk", "POST", "/api/payments/by-transfer/transfer-receipt", {"amount": order["total"]})
        self.assertIn("ist bestätigt", self.mails.await_mail("max@example.com", 2)["Subject"])

    def order_by_transfer(self, who: str) -> tuple[str, str]:
        """The paths of the order and of its payment, which waits for the transfer."""
        self.ask("clerk", "PUT", "/api/shops/main", {**TERMS, "bankTransfer": {"account": {"holder": "Lindwurm", "number": "DE02"}, "days": 7}})
        self.addCleanup(self.ask, "clerk", "PUT", "/api/shops/main", TERMS)
        self.ask("clerk", "GET", "/api/outbox?limit=1")
        self.ask(who, "POST", "/api/cart/items", {"sku": "MUG-1", "quantity": 2})
        body = {"orderId": who, "email": f"{who}@example.com", "shipTo": BERLIN, "payWith": {"provider": "bankTransfer"}}
        self.assertEqual(self.node.request("POST", "/api/orders", body, headers=self.shown(who)).status, 202)
        self.mails.await_mail(f"{who}@example.com", 1)
        return f"/api/orders/{who}", f"/api/payments/{who}"

    def await_order(self, path: str, status: str, refunds: int = 0) -> dict[str, Any]:
        return dict(eventually(f"the order is {status} with {refunds} refunds",
                               lambda: (order := self.ask("clerk", "GET", path))["status"] == status and len(order["refunds"]) == refunds and order))

    def refund_notices(self, order_id: str) -> int:
        """An order decides on the mail together with the event that causes it, so none can follow later."""
        events = self.ask("boss", "GET", f"/api/events?entity=order/{order_id}&limit=100")["items"]
        return sum(event["eventType"].endswith("customer_due.v1") and event["payload"]["topic"] == "refunded" for event in events)

    def await_refund_mail(self, who: str, minor: int) -> None:
        wanted = f"Refunded: ${minor / 100:.2f}"
        eventually(wanted, lambda: any(wanted in part_of(mail, "plain") for mail in self.mails.to(f"{who}@example.com")))

    def test_refunds_of_a_bank_transfer_are_announced_when_staff_have_repaid_them(self) -> None:
        order, payment = self.order_by_transfer("ned")
        total = self.ask("ned", "GET", order)["total"]
        self.ask("clerk", "POST", payment + "/transfer-receipt", {"amount": total})
        self.await_order(order, "paid")
        self.assertEqual(code_of(self.node.request("POST", order + "/cancel", {}, headers=self.shown("clerk"))), "order_not_yours")
        self.ask("clerk", "POST", payment + "/refunds", {"amount": {**total, "minor": 500}})
        self.await_order(order, "paid", 1)
        self.ask("ned", "POST", order + "/cancel", {})
        self.await_order(order, "cancelled", 2)
        self.assertEqual(self.refund_notices("ned"), 0)

        def repay(minor: int) -> list[int]:
            self.ask("clerk", "POST", payment + "/transfer-repayments", {"amount": {**total, "minor": minor}})
            return sorted(refund["amount"]["minor"] for refund in self.ask("clerk", "GET", payment)["refunds"] if refund["status"] == "paid")
        self.assertEqual(repay(499), [])
        self.assertEqual(repay(2), [500])
        self.await_refund_mail("ned", 500)
        self.assertEqual(repay(total["minor"] - 501), [500, total["minor"] - 500])
        self.await_refund_mail("ned", total["minor"] - 500)
        self.assertEqual(self.refund_notices("ned"), 2)

    def test_staff_cancel_an_unpaid_transfer_and_repay_it_if_it_still_arrives(self) -> None:
        def available() -> int:
            return int(self.ask("clerk", "GET", "/api/inventory/MUG-1")["available"])
        order, payment = self.order_by_transfer("oz")
        before = available()
        self.assertEqual(code_of(self.node.request("POST", order + "/cancel", {}, headers=self.shown("pat"))), "not_yours")
        self.ask("clerk", "POST", order + "/cancel", {})
        cancelled = self.await_order(order, "cancelled")
        self.assertEqual(cancelled["reason"], "cancelled_by_staff")
        eventually("the mugs are free", lambda: available() == before + 2)
        eventually("the payment is voided", lambda: self.ask("clerk", "GET", payment)["status"] == "voided")
        self.ask("clerk", "POST", payment + "/transfer-receipt", {"amount": cancelled["total"]})
        for minor in (100, cancelled["total"]["minor"] - 100):
            self.ask("clerk", "POST", payment + "/transfer-repayments", {"amount": {**cancelled["total"], "minor": minor}})
        self.await_refund_mail("oz", cancelled["total"]["minor"])
        self.assertEqual(self.refund_notices("oz"), 1)

    def test_a_tenant_has_its_own_links_and_its_own_merchant(self) -> None:
        self.keys |= {"acme-clerk": self.node.key("acme-clerk", "--role", "staff", "--tenant", "acme"), "lu": self.node.key("lu", "--role", "customer", "--tenant", "acme")}
        self.ask("acme-clerk", "PUT", "/api/bv/storefronts/main/order-mail", {"email": "orders@acme.example"})
        self.ask("acme-clerk", "POST", "/api/catalog/products",
                 {"sku": "ANVIL", "name": "Anvil", "category": "Tools", "price": {"minor": 4000, "currency": "USD"}, "initialStock": 5})
        eventually("it is in stock", lambda: self.node.request("POST", "/api/cart/items", {"sku": "ANVIL"}, headers=self.shown("lu")).ok)
        order = self.ask("lu", "POST", "/api/orders", {"email": "lu@example.com"})["id"]
        for address, application in (("lu@example.com", "shop"), ("orders@acme.example", "desk")):
            for subtype in ("plain", "html"):
                self.assertIn(f"http://shop.acme.example:{self.node.port}/{application}/orders/{order}", part_of(self.mails.await_mail(address, 1), subtype))
            self.assertEqual(self.node.request("GET", f"/{application}/orders/{order}", headers={"Host": "shop.acme.example", "Accept": "text/html"}).status, 200)

    def test_the_owner_of_a_webhook_hears_that_it_is_disabled(self) -> None:
        self.pushes.statuses = {"/hook?token=hush": 410}
        self.ask("boss", "POST", "/api/webhooks", {"url": self.pushes.origin + "/hook?token=hush", "events": ["cart"], "tell": "boss@example.com",
                                                   "secret": "whsec_ZHJhdyB5b3VyIG93biBvZiAzMiBieXRlcw=="})
        self.ask("ivy", "POST", "/api/cart/items", {"sku": "MUG-1"})
        mail = self.mails.await_mail("boss@example.com", 1)
        self.keep("webhook", mail)
        self.assertRegex(mail["Subject"], r"^Your webhook to 127\.0\.0\.1:\d+ is disabled$")
        self.assertNotIn("hush", part_of(mail, "plain"))


if __name__ == "__main__":
    unittest.main()
