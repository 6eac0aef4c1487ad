"""Who may spend a wallet and read an order in auth mode jwt, and what export and erasure cover."""
# covers: protocols/access/operators/data_subject.cpp, actors/shop/commerce/rules/orders/open_items.cpp
# covers: protocols/access/store/joined_guests.cpp, protocols/access/callers/link_tokens.cpp
# covers: protocols/edge/policy/owner_scopes.cpp, protocols/notifications/link_access.cpp
import email
import email.policy
import json
import re
import shutil
import subprocess
import unittest
from pathlib import Path
from typing import Any

from bv_node import Answer, Node, binary, eventually, temporary_folder
from checked import Browser, Checked, bearer, code_of, link_in

SETTINGS = {"BV_PAYMENTS_APPROVE_PERCENT": 100, "BV_ACCESS_ROLES": "guest order:read order:write", "BV_LETTERS_SITE": "https://shop.example"}
PARCEL = {"id": "parcel", "name": "Parcel", "rates": [{"price": {"minor": 500, "currency": "USD"}}]}
BIKE = {"id": "bike", "name": "Bike", "rates": [{"countries": ["DE"], "postalPrefixes": ["10"], "price": {"minor": 100, "currency": "USD"}}]}
TERMS = {"seller": {"name": "Tea", "address": "Marktgasse 1", "country": "DE"}, "shipping": [PARCEL, BIKE]}
MUG = [{"sku": "MUG-1", "quantity": 1}]
WAIT = {"Prefer": "wait=30"}
WALLET = {"payWith": {"provider": "wallet"}}


def usd(minor: int) -> dict[str, Any]:
    return {"minor": minor, "currency": "USD"}


def address(name: str = "Ann Arndt", postal_code: str = "04109") -> dict[str, str]:
    return {"name": name, "line1": "Lindenallee 7", "city": "Leipzig", "postalCode": postal_code, "country": "DE"}


def accepted(response: Answer) -> Any:
    assert response.ok, response.body
    return response.json


class privacy_test(unittest.TestCase):
    node: Checked
    staff: dict[str, str]
    admin: dict[str, str]

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), SETTINGS)
        cls.addClassCleanup(cls.node.close)
        cls.node.start()
        cls.staff, cls.admin = bearer(cls.node.key("clerk", "--role", "staff")), bearer(cls.node.key("boss", "--role", "admin"))
        accepted(cls.node.request("PUT", "/api/shops/main", TERMS, headers=cls.staff))

    def as_staff(self, method: str, path: str, body: object = None) -> Any:
        return accepted(self.node.request(method, path, body, headers=self.staff))

    def guest(self) -> Browser:
        browser = Browser(self.node)
        browser.principal()
        return browser

    def sign_up(self, mailbox: str, browser: Browser | None = None) -> Browser:
        browser = browser or Browser(self.node)
        browser.go("/auth/mail", {"email": mailbox})
        mail = eventually("the link is sent", lambda: [one for one in self.node.mails() if mailbox in one and "/auth/link?" in one])[0]
        return browser.choose_password(link_in(mail))

    def fill_cart(self, browser: Browser, quantity: int = 1) -> None:
        self.node.wait_for_read_models()
        eventually("the cart is unlocked", lambda: not accepted(browser.request("GET", "/api/cart"))["checkingOut"])
        accepted(browser.request("POST", "/api/cart/items", {"sku": "MUG-1", "quantity": quantity}))

    def buy(self, browser: Browser, **checkout: object) -> str:
        self.fill_cart(browser)
        order = accepted(browser.request("POST", "/api/orders", {"shipTo": address(), **checkout}, WAIT))
        self.assertEqual(order["status"], "paid")
        return f"/api/orders/{order['id']}"

    def with_wallet(self, mailbox: str, minor: int = 0) -> Browser:
        browser = self.sign_up(mailbox)
        accepted(browser.request("POST", "/api/wallets", {"currency": "USD"}))
        if minor:
            accepted(browser.request("POST", "/api/top-ups", {"amount": usd(minor)}, WAIT))
            eventually("the money has arrived", lambda: self.balance(browser.principal()) == minor)
        return browser

    def balance(self, account: str) -> int:
        return int(self.as_staff("GET", f"/api/accounts/{account}")["balance"])

    def link_token(self, order: str, mailbox: str) -> str:
        raw = eventually("the mail is sent", lambda: [one for one in self.node.mails() if mailbox in one])[0]
        parts = [part.get_content() for part in email.message_from_string(raw, policy=email.policy.default).walk() if not part.is_multipart()]
        (token,) = {re.findall(order.removeprefix("/api") + r"#access=([\w-]+)", part)[0] for part in parts}
        return str(token)

    def test_only_the_owner_with_wallet_pay_pays_from_a_wallet(self) -> None:
        owner = self.with_wallet("owner@example.com", 20_000)
        principal, checkout = owner.principal(), {"shipTo": address(), **WALLET}
        self.fill_cart(owner)
        direct, for_owner = f"/api/actors/cart/{principal}/checkout", {"X-User-Id": principal}
        limited = bearer(self.node.key(principal, "--scope=order:write"))
        for path, headers, code in (("/api/orders", self.staff | for_owner, "scope_missing"), (direct, self.staff, "scope_missing"),
                                    ("/api/orders", self.admin | for_owner, "not_yours"), (direct, self.admin, "not_yours"),
                                    (direct + "/try", self.admin, "not_yours"), ("/api/orders", limited, "scope_missing")):
            self.assertEqual(code_of(self.node.request("POST", path, checkout, headers=headers)), code, (path, headers))
        mutation = "mutation { cartCheckout(input: {payWith: {provider: WALLET}}) { errors { code } } }"
        self.assertIn(b"not_yours", self.node.request("POST", "/api/graphql", {"query": mutation}, headers=self.admin | for_owner).body)
        over_rpc = self.node.bv("ask", f"cart/{principal}", "checkout", json.dumps(checkout), "--json")
        self.assertIn("not_yours", over_rpc.stdout + over_rpc.stderr)
        for path in ("/api/transfers", "/api/payment-intents"):
            self.assertEqual(code_of(self.node.request("POST", path, {"to": "boss", "amount": usd(1)}, headers=self.admin | for_owner)), "not_yours")
        self.assertEqual(self.balance(principal), 20_000)

        by_card = accepted(self.node.request("POST", "/api/orders", {"shipTo": address()}, headers=self.staff | for_owner | WAIT))
        self.assertEqual(by_card["status"], "paid")
        total = self.as_staff("GET", self.buy(owner, **WALLET))["total"]["minor"]
        eventually("the owner has paid", lambda: self.balance(principal) == 20_000 - total)

    def test_guest_orders_follow_a_sign_up_and_a_login(self) -> None:
        first, second = self.guest(), self.guest()
        cancelled = self.buy(first)
        self.sign_up("joiner@example.com", first)
        own, returned = self.buy(first), self.buy(second)
        second.log_in("joiner@example.com")

        history, cursor = [], ""
        for _ in range(3):
            page = accepted(first.request("GET", f"/api/orders/me?limit=1{cursor}"))
            history += [f"/api/orders/{row['id']}" for row in page["items"]]
            cursor = "&cursor=" + page["nextCursor"] if "nextCursor" in page else ""
        self.assertEqual((history, cursor), ([returned, own, cancelled], ""))
        eventually("the invoice is issued", lambda: first.request("GET", returned + "/invoice").ok)
        self.as_staff("POST", returned + "/ship", {})
        accepted(first.request("POST", returned + "/return-requests", {"lines": MUG}))
        accepted(second.request("POST", cancelled + "/cancel", {}))
        eventually("it is cancelled", lambda: accepted(second.request("GET", cancelled))["status"] == "cancelled")

        stranger = self.sign_up("stranger@example.com", self.guest())
        self.assertEqual([code_of(stranger.request("GET", returned + rest)) for rest in ("", "/invoice")], ["not_yours", "invoice_unknown"])
        self.assertEqual(accepted(stranger.request("GET", "/api/orders/me"))["items"], [])

    def test_staff_do_not_refund_what_they_ordered_as_a_guest(self) -> None:
        browser = self.guest()
        order = self.buy(browser)
        principal = self.sign_up("insider@example.com", browser).principal()
        accepted(self.node.request("PUT", f"/api/people/{principal}/roles", {"roles": ["staff"]}, headers=self.admin))
        accepted(browser.request("GET", "/api/orders/me"))
        entity = order.split("/")[-1]
        paths = (f"/api/actors/order/{entity}/acceptRefund", f"/api/payments/{entity}/refunds")
        self.assertEqual([code_of(browser.request("POST", path, {"amount": usd(100)})) for path in paths], ["order_yours", "payment_yours"])

    def test_a_merged_cart_is_capped_and_says_so(self) -> None:
        customer, guest = self.sign_up("merger@example.com"), self.guest()
        self.fill_cart(customer, 3)
        self.fill_cart(guest, 8)
        guest.log_in("merger@example.com")
        left_out = eventually("the carts are merged", lambda: accepted(guest.request("GET", "/api/cart")).get("leftOut"))
        self.assertEqual([lines[0]["quantity"] for lines in (accepted(guest.request("GET", "/api/cart"))["lines"], left_out)], [10, 1])

    def test_the_link_in_a_mail_reads_its_order_and_nothing_else(self) -> None:
        customer = self.sign_up("linked@example.com")
        order, other = self.buy(customer, email="link@example.com"), self.buy(customer)
        token = self.link_token(order, "link@example.com")

        def with_link(method: str, path: str, body: object = None) -> Answer:
            return self.node.request(method, path, body, headers=bearer(token))

        self.assertEqual(accepted(with_link("GET", order))["particulars"]["parties"]["shipTo"]["name"], "Ann Arndt")
        eventually("the invoice opens", lambda: b"04109 Leipzig" in with_link("GET", order + "/invoice").body)
        payment, other_payment = (one.replace("/orders/", "/payments/") for one in (order, other))
        self.assertEqual(accepted(with_link("GET", payment))["orderId"], order.split("/")[-1])
        self.assertEqual(with_link("POST", payment + "/refunds", {}).status, 403)
        for path in (other_payment, other, other + "/invoice", "/api/orders/me", "/api/me", "/api/cart", "/api/events", order + "/notes"):
            self.assertEqual(with_link("GET", path).status, 403, path)
        self.assertEqual(with_link("POST", order + "/cancel", {}).status, 403)
        for damaged in (token[:-3], token[:20] + ("A" if token[20] != "A" else "B") + token[21:], "bvl_"):
            self.assertEqual(code_of(self.node.request("GET", order, headers=bearer(damaged))), "bad_token")
        self.assertNotIn(token.encode(), self.node.all_that_it_wrote())
        accepted(self.node.request("POST", f"/api/people/{customer.principal()}/suspension", {}, headers=self.admin))
        self.assertEqual(with_link("GET", order).status, 401)

    def test_a_login_ends_the_guest_cookie_and_ties_the_link_to_the_account(self) -> None:
        browser = self.guest()
        guest, order = browser.principal(), self.buy(browser, email="before-login@example.com")
        link, copy = bearer(self.link_token(order, "before-login@example.com")), Browser(self.node, cookies=dict(browser.cookies))
        self.assertEqual([copy.request("GET", order).status, self.node.request("GET", order, headers=link).status], [200, 200])
        suspension = f"/api/people/{self.sign_up('adopter@example.com', browser).principal()}/suspension"
        self.assertEqual([copy.request("GET", order).status, copy.request("POST", order + "/cancel", {}).status], [401, 401])
        self.assertNotEqual(Browser(self.node, cookies=dict(copy.cookies)).principal(), guest)
        self.assertEqual(code_of(self.sign_up("latecomer@example.com", copy).request("GET", order)), "not_yours")
        self.assertEqual([browser.request("GET", order).status, self.node.request("GET", order, headers=link).status], [200, 200])
        accepted(self.node.request("POST", suspension, {}, headers=self.admin))
        self.assertEqual(self.node.request("GET", order, headers=link).status, 401)

    def test_a_shared_browser_causes_a_warning_and_an_unwritten_export_fails(self) -> None:
        browser = self.guest()
        first, _ = (self.buy(browser, email=f"shared{number}@example.com") for number in (1, 2))
        with open("/dev/full", "w") as full:
            unwritten = subprocess.run([binary(), "privacy", "export", "shared1@example.com", "--data-dir", self.node.folder / "data"],
                                       stdout=full, stderr=subprocess.PIPE, text=True, timeout=120)
        self.assertEqual((unwritten.returncode, "No space left" in unwritten.stderr), (1, True), unwritten.stderr)
        for action in (["export"], ["erase", "--yes", "--force", "--json"]):
            done = self.node.bv("privacy", *action, "shared1@example.com")
            self.assertEqual(json.loads(done.stdout)["otherEmails"], ["shared2@example.com"])
            self.assertRegex(done.stderr, "warning: .* shared2@example.com")
        self.assertRegex(done.stderr, f"warning: left open.*{first.split('/')[-1]} is paid")

    def test_a_saga_takes_no_ciphertext_as_a_reason(self) -> None:
        cancel = f"/api/sagas/checkout-{self.buy(self.guest()).split('/')[-1]}/cancel"
        codes = [code_of(self.node.request("POST", cancel, {"reason": reason}, headers=self.admin)) for reason in ("sealed:AAAA", "sealed")]
        self.assertEqual([code == "ciphertext_not_allowed" for code in codes], [True, False], codes)

    def test_erasure_fails_while_the_key_file_is_replaced(self) -> None:
        folder = Path(self.enterContext(temporary_folder()))
        node, keys, copy = Checked.at(folder, {"BV_NODE_SAMPLE_DATA": "false"}), folder / "access.keys", folder / "copy.keys"
        self.addCleanup(node.close)
        node.start()
        Browser(node).sign_up("keyed@example.com")
        shutil.copy2(keys, copy)
        for change in (keys.unlink, lambda: copy.rename(keys)):
            change()
            done = node.bv("privacy", "erase", "keyed@example.com", "--yes", "--json")
            self.assertEqual((done.returncode, "key_file_replaced" in done.stdout + done.stderr), (1, True))
        before = keys.read_bytes()
        node.stop()
        node.start()
        node.told("privacy", "erase", "keyed@example.com", "--yes")
        self.assertNotEqual(keys.read_bytes(), before)
        Browser(node).sign_up("later@example.com")
        keys.write_bytes(before)  # an older copy, in the same inode
        self.assertIn("replaced or removed", node.bv("privacy", "erase", "later@example.com", "--yes").stderr)

    def test_export_and_erasure_cover_guests_and_free_text(self) -> None:
        friend = self.with_wallet("friend@example.com")
        browser, elsewhere = self.guest(), self.guest()
        guests = sorted([browser.principal(), elsewhere.principal()])
        returned = self.buy(browser, shipTo=address("Zora Secretname", "99817"), billTo=address("Zora Secretname", "99817"))
        unjoined = self.buy(elsewhere, email="Zora@Example.com")
        gift = self.buy(friend, email="zora@example.com")
        zora = self.sign_up("zora@example.com", browser)
        principal, longest_reason = zora.principal(), "Secretreason " + "\U0001F4E6" * 187
        accepted(zora.request("POST", "/api/wallets", {"currency": "USD"}))
        accepted(zora.request("POST", "/api/top-ups", {"amount": usd(700)}, WAIT))
        eventually("the money has arrived", lambda: self.balance(principal) == 700)
        accepted(zora.request("POST", "/api/transfers", {"to": friend.principal(), "amount": usd(100), "memo": "Secretmemo 1"}))
        accepted(zora.request("POST", "/api/payment-intents", {"to": friend.principal(), "amount": usd(100), "memo": "Secretmemo 2"}, WAIT))
        cancelled, refunded = self.buy(zora), self.buy(zora)
        for order, request, status in ((cancelled, "/cancel", "cancelled"), (refunded, "/refund", "refunded")):
            accepted(zora.request("POST", order + request, {"reason": longest_reason}))
            eventually(f"it is {status}", lambda: self.as_staff("GET", order)["status"] == status)
            self.assertEqual(self.as_staff("GET", order)["reason"], longest_reason)
        self.as_staff("POST", returned + "/ship", {})
        accepted(zora.request("POST", returned + "/return-requests", {"returnId": "r", "lines": MUG, "reason": "Secretreturn"}))
        self.as_staff("POST", returned + "/notes", {"text": "Secretnote"})
        statement = f"/api/accounts/{friend.principal()}/statement"
        eventually("the memos have arrived",
                   lambda: [line["memo"] for line in self.as_staff("GET", statement)["items"]] == ["Secretmemo 2", "Secretmemo 1"])

        secrets = ["Secretname", "Secretreason", "Secretmemo 1", "Secretmemo 2", "Secretreturn", "Secretnote", '"99817"']
        exported = self.node.told("privacy", "export", "zora@example.com")
        self.assertEqual((exported["principal"], sorted(exported["guests"])), (principal, guests))
        self.assertEqual([word for word in secrets if word not in json.dumps(exported)], [])
        self.assertNotIn("sealed:", json.dumps(exported))
        self.assertIn("Secretmemo", json.dumps(self.node.told("privacy", "export", "friend@example.com")))
        orders = {"/api/orders/" + one["state"]["id"] for one in exported["entities"] if one["entity"].startswith("order/")}
        self.assertEqual(orders, {returned, unjoined, cancelled, refunded})
        self.assertNotRegex(self.node.all_that_it_wrote(), b"Secret(name|reason|memo|return|note)|(?<![0-9a-f])99817\0")

        rejected = self.node.bv("privacy", "erase", "zora@example.com", "--yes")
        self.assertEqual(rejected.returncode, 1)
        for item in ("a balance of 5.00 USD", unjoined.split("/")[-1] + " is paid and has not shipped",
                     returned.split("/")[-1] + " has an open return"):
            self.assertIn(item, rejected.stderr)
        self.assertIn("Secretname", json.dumps(self.as_staff("GET", returned)))
        report = self.node.told("privacy", "erase", "zora@example.com", "--yes", "--force")
        self.assertEqual("; ".join(report.pop("leftOpen")), re.findall("because (.*)\\. Settle", rejected.stderr)[0])
        retained = {"/api/orders/" + re.findall("^the recipient of the invoice in order/(\\w+) until ", item)[0] for item in report.pop("retained")}
        self.assertEqual(retained, {order for order in orders if self.node.request("GET", order + "/invoice", headers=self.admin).ok})
        self.assertEqual(report | {"guests": sorted(report["guests"])}, {"erased": principal, "guests": guests, "others": [friend.principal()]})

        paths = [statement, returned + "/notes", "/api/orders?limit=100", "/api/events?limit=1000", "/api/picking-list", *orders]
        shown = json.dumps([accepted(self.node.request("GET", path, headers=self.admin)) for path in paths])
        self.assertEqual([word for word in [*secrets, "Zora@"] if word in shown], [])
        self.assertEqual(self.as_staff("GET", gift)["particulars"]["parties"]["email"], "zora@example.com")
        self.assertEqual(code_of(friend.request("POST", "/api/transfers", {"to": principal, "amount": usd(1)})), "recipient_unknown")
        self.assertNotIn(elsewhere.principal(), guests)
        self.as_staff("POST", returned + "/return-requests/r/decline", {"reason": "No sender"})

    def test_a_guest_is_found_by_address_and_an_unknown_name_is_an_error(self) -> None:
        guest = self.guest()
        principal, order = guest.principal(), self.buy(guest, email="only-guest@example.com")
        self.as_staff("POST", order + "/ship", {})
        for action in (["export"], ["erase", "--yes"]):
            for who in (["person-typo"], ["nobody@example.com"], ["only-guest@example.com", "--principal"]):
                done = self.node.bv("privacy", *action, *who, "--json")
                self.assertEqual((done.returncode, "person_unknown" in done.stdout + done.stderr), (1, True), (action, who))
        eventually("the invoice is issued", lambda: guest.request("GET", order + "/invoice").ok)
        self.assertRegex(self.node.bv("privacy", "erase", "only-guest@example.com", "--yes").stdout,
                         f"^{principal} is erased\nretained.*: the recipient of the invoice in order/{order.split('/')[-1]} until 20..-01-01\n$")
        parties = self.as_staff("GET", order)["particulars"]["parties"]
        self.assertEqual([parties["email"], parties["shipTo"]["name"], parties["shipTo"]["postalCode"]], ["", "", ""])

    def test_a_refund_still_reaches_a_closed_wallet(self) -> None:
        customer = self.with_wallet("closed@example.com", 5_000)
        principal, order = customer.principal(), self.buy(customer, **WALLET)
        self.node.told("privacy", "erase", principal, "--yes", "--force")
        self.as_staff("POST", order + "/cancel-lines", {"lines": MUG})
        eventually("the money is back", lambda: self.as_staff("GET", order)["status"] == "refunded" and self.balance(principal) == 5_000)

    def test_an_encrypted_postal_code_still_sets_the_price_and_keeps_a_quote(self) -> None:
        guest = self.guest()
        self.fill_cart(guest)
        accepted(guest.request("POST", "/api/cart/quotes", {"to": {"country": "DE", "postalCode": "10117"}}))
        quote = accepted(guest.request("GET", "/api/cart"))["quotes"][0]
        self.assertEqual((quote["to"]["postalCode"], quote["bill"]["shipping"]["method"]), ("10117", "bike"))
        self.assertEqual(code_of(guest.request("POST", "/api/orders", {"shipTo": address(postal_code="1")})), "address_invalid")
        self.addCleanup(self.as_staff, "PUT", "/api/shops/main", TERMS)
        self.as_staff("PUT", "/api/shops/main", TERMS | {"shipping": [PARCEL]})
        self.as_staff("GET", "/api/orders?limit=1")
        order = accepted(guest.request("POST", "/api/orders", {"shipTo": address(postal_code="10117")}, WAIT))
        self.assertEqual(order["total"], quote["bill"]["total"])
        self.assertEqual([row["id"] for row in self.as_staff("GET", "/api/orders?text=10117+arndt")["items"]], [order["id"]])
        self.assertNotRegex(self.node.all_that_it_wrote(), b"(?<![0-9a-f])10117\0")

    def test_the_order_list_names_customers(self) -> None:
        order = self.buy(self.sign_up("named@example.com"), billTo=address("Nora Payer")).split("/")[-1]
        (row,) = self.as_staff("GET", f"/api/orders?text={order}")["items"]
        self.assertEqual((row["customerName"], row["email"]), ("Nora Payer", "named@example.com"))
        picker = bearer(self.node.key("picker", "--role", "staff", "--scope=order:fulfil:any"))
        self.assertNotIn("email", accepted(self.node.request("GET", f"/api/orders?text={order}", headers=picker))["items"][0])

    def test_queries_respect_the_callers_scopes(self) -> None:
        for sku, publication in (("A-DRAFT", {"draft": True}), ("A-LATER", {"from": "2200-01-01T00:00:00Z"})):
            product = {"sku": sku, "name": sku, "category": "new", "price": usd(100), "details": {"publication": publication}}
            self.as_staff("POST", "/api/catalog/products", product)
        counter = bearer(self.node.key("counter", "--role", "staff", "--scope=inventory:read"))
        pages = [accepted(self.node.request("GET", "/api/inventory?limit=200", headers=headers)) for headers in (self.staff, counter)]
        all_skus, published = ({row["sku"] for row in page["items"]} for page in pages)
        self.assertEqual((all_skus - published, "MUG-1" in published), ({"A-DRAFT", "A-LATER"}, True))

        customer, stranger = self.with_wallet("audited@example.com"), self.sign_up("curious@example.com")
        invoice = self.buy(customer) + "/invoice"
        eventually("the invoice is issued", lambda: customer.request("GET", invoice).ok)
        account = f"/api/accounts/{customer.principal()}"
        for path, code in ((account + "/statement", "not_owner"), (account + "/days", "not_owner"), (invoice, "invoice_unknown")):
            self.assertEqual([code_of(self.node.request("GET", path, headers=self.staff)), code_of(stranger.request("GET", path))], ["", code], path)

    def test_an_unencrypted_reason_of_the_maximum_length_cancels_the_order(self) -> None:
        node = Node(Path(self.enterContext(temporary_folder())), {"BV_PAYMENTS_APPROVE_PERCENT": 100})
        self.addCleanup(node.close)
        node.start()
        accepted(node.request("POST", "/api/cart/items", {"sku": "MUG-1"}, user="ann"))
        order = "/api/orders/" + accepted(node.request("POST", "/api/orders", {}, user="ann", headers=WAIT))["id"]
        reason = "a" + "\u00fc" * 199  # its 200th byte is within a character
        accepted(node.request("POST", order + "/cancel", {"reason": reason}, user="ann"))
        eventually("it is cancelled", lambda: accepted(node.request("GET", order, user="ann"))["reason"] == reason)

    def test_text_that_was_stored_unencrypted_opens_and_is_reported(self) -> None:
        folder, settings = Path(self.enterContext(temporary_folder())), {"BV_NODE_SAMPLE_DATA": "false", "BV_PAYMENTS_APPROVE_PERCENT": 100}
        node = Node(folder, settings)
        self.addCleanup(node.close)
        node.start()
        for user in ("old", "payee"):
            accepted(node.request("POST", "/api/wallets", {"currency": "USD"}, user=user))
        accepted(node.request("POST", "/api/top-ups", {"amount": usd(100)}, user="old", headers=WAIT))
        transfer = {"to": "payee", "amount": usd(100), "memo": "From Olga"}
        eventually("the transfer is accepted", lambda: node.request("POST", "/api/transfers", transfer, user="old").ok)
        node.stop()
        with_logins = Checked.at(folder, settings)
        self.addCleanup(with_logins.close)
        with_logins.start()
        self.assertIn("From Olga", json.dumps(with_logins.told("privacy", "export", "old")))
        self.assertEqual(with_logins.told("privacy", "erase", "old", "--yes"), {"erased": "old", "unencrypted": ["account/old"]})


if __name__ == "__main__":
    unittest.main()
