"""People at the provider's pages, without scripts: signing up, passwords, codes, guests, keys, staff, and `bv login`."""
# covers: protocols/access/pages/*.cpp, protocols/access/web/*.cpp, protocols/access/callers/cookies.cpp, protocols/access/callers/people.cpp, protocols/access/store/records.cpp, protocols/http/core/kept_request.cpp
import json
import os
import re
import subprocess
import unittest
from pathlib import Path

from bv_node import FIXTURE, binary, eventually, hosting, needs_apps, temporary_folder
from checked import PASSWORD, Browser, Checked, bearer, code_of
from web_socket import WebSocket


def totp(secret: str, when: str = "now") -> str:
    return subprocess.run(["oathtool", "--totp", "--base32", "--now", when, secret], capture_output=True, text=True, check=True).stdout.strip()


class PeopleCase(unittest.TestCase):
    node: Checked
    settings = FIXTURE | {"BV_ACCESS_ROLES": "customer cart:read cart:write,anybody search_products:read"}

    @classmethod
    def setUpClass(cls) -> None:
        cls.node = Checked.at(Path(cls.enterClassContext(temporary_folder())), {"BV_HTTP_TRUSTED_PROXIES": "127.0.0.0/8", **cls.settings})
        cls.addClassCleanup(cls.node.close)
        cls.node.start()

    def invited(self, email: str, *roles: str) -> Browser:
        return Browser(self.node).choose_password(self.node.told("access", "invite", email, *(f"--role={one}" for one in roles))["link"])


class people_test(PeopleCase):
    def test_an_account_begins_with_a_link_that_is_good_once(self) -> None:
        ada = Browser(self.node)
        link = ada.ask_for_link(" Ada@Example.com ")
        self.assertNotIn("example", link)
        self.assertEqual(ada.log_in("ada@example.com"), 403)
        for weak in ("short", "aaaaaaaaaaaaaaaa", "ada@example.com"):
            ada.go(link)
            self.assertEqual(ada.submit("/auth/link", password=weak).status, 400, weak)
        ada.choose_password(link, "caf\u00e9 au lait, please")
        self.assertEqual(ada.me().json["email"], "ada@example.com")
        self.assertNotIn(b"password", ada.me().body)
        self.assertEqual(Browser(self.node).go(link).status, 403)
        self.assertEqual(Browser(self.node).log_in("ADA@example.com", "cafe\u0301 au lait, please"), 200)
        self.node.audited(who=ada.principal(), action="identity.bv_grant.approved.v1", detail="login: pwd")

    def test_no_page_tells_who_has_an_account_and_what_is_typed_stays_text(self) -> None:
        self.invited("known@example.com")
        stranger = Browser(self.node)
        for path in ("/auth/login", "/auth/mail"):
            pages = [re.sub(r'challenge[^/]*?>|n?known', "", stranger.go(path, {"email": who, "password": "wrong"}).body.decode()) for who in ("known@example.com", "nknown@example.com")]
            self.assertEqual(*pages)
        stranger.go("/auth/login", {"email": '"><script>x</script>', "next": '/"><b>'})
        self.assertNotRegex(stranger.page, "<script>|<b>")
        for elsewhere in ("//evil.example", "/\\evil.example", "https://evil.example", "/\t/evil.example"):
            self.assertEqual(stranger.log_in("known@example.com", next=elsewhere), 200)
            self.assertIn("Your account", stranger.page)

    def test_a_new_password_ends_the_old_one_and_all_sessions(self) -> None:
        before = self.invited("forgetful@example.com")
        self.assertTrue(before.me().ok)
        after = Browser(self.node)
        after.choose_password(after.ask_for_link("forgetful@example.com"), "another good password")
        self.assertEqual((code_of(before.me()), code_of(after.me())), ("login_required", ""))
        self.assertEqual(before.log_in("forgetful@example.com"), 403)
        self.assertEqual(before.request("GET", "/api/catalog/products").status, 200)

    def test_tries_are_limited_and_lock_nobody_else_out(self) -> None:
        at_home = self.invited("victim@example.com")
        at_home.address = "203.0.113.9"
        self.assertEqual([Browser(self.node, "203.0.113.9").log_in("victim@example.com", "guess") for _ in range(6)], [403] * 5 + [429])
        self.assertEqual(Browser(self.node, "203.0.113.9").log_in("victim@example.com"), 429)
        self.assertEqual([at_home.log_in("victim@example.com") for _ in range(12)], [200] * 12)
        self.assertEqual(Browser(self.node, "198.51.100.7").log_in("victim@example.com"), 200)
        self.node.audited(action="login", outcome="bad_password", network="203.0.113.0/24")

    def test_a_second_factor_counts_once_and_also_against_a_link(self) -> None:
        she = self.invited("careful@example.com")
        she.go("/auth/codes")
        secret = re.findall(r'id="secret">(\w+)', she.page)[0]
        self.assertEqual(she.submit("/auth/codes", code="000000").status, 400)
        first = totp(secret)
        she.submit("/auth/codes", code=first)
        recovery = re.findall(r"<code>([\w-]{19})</code>", she.page)
        self.assertEqual(len(set(recovery)), 10)

        def logs_in_with(code: str) -> bool:
            other = Browser(self.node)
            other.log_in("careful@example.com")
            self.assertFalse(other.me().ok)
            other.submit("/auth/login/code", code=code)
            return other.me().ok

        following = totp(secret, "30 seconds")
        self.assertEqual([logs_in_with(one) for one in (first, following, following, recovery[0].lower(), recovery[0])], [False, True, False, True, False])
        thief = Browser(self.node)
        thief.go(thief.ask_for_link("careful@example.com"))
        self.assertEqual(thief.submit("/auth/link", password="the thief's password", code="123456").status, 400)
        self.assertTrue(she.me().ok)
        self.assertEqual([thief.submit("/auth/link", password="the thief's password", code="123456").status for _ in range(2)], [400, 429])

    def test_a_cookie_commands_from_this_origin_only(self) -> None:
        he = self.invited("origin@example.com")
        for origin in ("https://evil.example", "null", ""):
            self.assertEqual(code_of(he.request("POST", "/api/actors/cart/origin/addItem", {"sku": "MUG-1"}, {"Origin": origin})), "origin_not_allowed", origin)
        self.assertEqual(he.go("/auth/account/end-sessions", {}, {"Origin": "https://evil.example"}).status, 403)
        self.assertEqual(he.request("GET", "/api/actors/cart/origin").status, 404)
        cookie = {"Cookie": "bv_session=" + he.cookies["bv_session"]}
        with self.assertRaisesRegex(AssertionError, "403"):
            WebSocket(self.node.port, cookie | {"Origin": "https://evil.example"})
        line = WebSocket(self.node.port, cookie | {"Origin": "http://localhost"})
        self.addCleanup(line.close)
        self.assertEqual(line.welcome["principal"], he.principal())
        self.assertEqual(code_of(self.node.request("GET", "/api/me", headers=bearer(he.cookies["bv_session"]))), "bad_token")
        he.go("/auth/logout", {})
        self.assertEqual(code_of(self.node.request("GET", "/api/me", headers=cookie)), "login_required")
        self.assertEqual(line.next(), {"type": "close", "code": 4401})

    def test_a_key_is_shown_once_and_has_no_more_than_its_maker(self) -> None:
        he = self.invited("tinkerer@example.com")
        self.assertTrue(he.request("POST", "/api/actors/cart/keyed/addItem", {"sku": "MUG-1"}).ok)
        self.assertEqual(code_of(he.request("POST", "/auth/keys", {"name": "mine", "scopes": ["order:read:any"]})), "scope_missing")
        made = he.request("POST", "/auth/keys", {"name": "shell script", "scopes": ["cart:read", "apikey:manage"], "days": 2}).json
        with_key = lambda method, path, body=None: code_of(self.node.request(method, path, body, headers=bearer(made["key"])))
        self.assertEqual([with_key("GET", "/api/actors/cart/keyed"), with_key("POST", "/api/actors/cart/keyed/clear"), with_key("POST", "/auth/keys", {"scopes": ["cart:read"]})], ["", "scope_missing", "forbidden"])
        (listed,) = he.request("GET", "/api/me/keys").json["items"]
        self.assertEqual((listed["name"], "lastUsedAt" in listed), ("shell script", True))
        self.assertNotIn(made["key"].split("_")[3].encode(), self.node.all_that_it_wrote())
        he.go("/auth/account")
        he.submit("/auth/account/revoke-key")
        self.assertEqual(with_key("GET", "/api/actors/cart/keyed"), "bad_token")
        he.submit("/auth/keys", name="by form", scopes="cart:read")
        self.assertIn("bvk_default_", he.page)

    def test_the_command_line_logs_in_on_another_device(self) -> None:
        he = self.invited("operator@example.com", "admin")
        home = {"XDG_CONFIG_HOME": self.enterContext(temporary_folder())}
        rpc = self.node.log_line("listening")["address"]
        with subprocess.Popen([binary(), "login", f"http://127.0.0.1:{self.node.port}", "--connect", rpc], stderr=subprocess.PIPE, text=True, env=os.environ | home) as login:
            self.addCleanup(login.kill)
            assert login.stderr
            code = login.stderr.readline().split()[-1]
            he.go("/auth/device")
            self.assertEqual(he.submit("/auth/device", user_code="BBBB-BBBB").status, 400)
            he.submit("/auth/device", user_code=code.lower().replace("-", " "))
            self.assertIn("Stops push notifications to this device.", he.page)
            he.submit("/auth/device", answer="yes")
            self.assertEqual(login.wait(60), 0)
        self.assertEqual(Path(home["XDG_CONFIG_HOME"], "bv/login.json").stat().st_mode & 0o777, 0o600)
        asked = self.node.bv("get", "bv_person/" + he.principal(), "--connect", rpc, "--json", environment=home)
        self.assertIn("operator@example.com", asked.stdout, asked.stderr)
        token = self.node.bv("login", "--print-token", environment=home).stdout.strip()
        self.assertTrue(self.node.request("GET", "/metrics", headers=bearer(token)).ok)
        self.assertEqual(self.node.bv("logout", environment=home).returncode, 0)
        self.assertEqual(self.node.request("GET", "/metrics", headers=bearer(token)).status, 401)
        self.assertEqual(json.loads(self.node.bv("get", "cart/x", "--connect", rpc, "--json", environment=home).stderr)["error"]["code"], "login_required")
        self.assertNotIn(PASSWORD.encode(), self.node.all_that_it_wrote())


@needs_apps
class shoppers_test(PeopleCase):
    settings = hosting("shop")

    def test_a_guests_cart_joins_that_of_his_account(self) -> None:
        at_home = self.invited("shopper@example.com")
        self.assertTrue(at_home.request("POST", "/api/cart/items", {"sku": "MUG-1"}).ok)
        guest = Browser(self.node)
        self.assertEqual(guest.request("POST", "/api/cart/items", {"sku": "MUG-1"}).status, 401)
        self.assertEqual(guest.principal(), guest.principal())
        for sku in ("MUG-1", "MUG-2"):
            self.assertTrue(guest.request("POST", "/api/cart/items", {"sku": sku, "quantity": 2}).ok)
        self.assertEqual(code_of(guest.request("POST", "/api/orders", {})), "scope_missing")
        guest.log_in("shopper@example.com")
        eventually("both are one", lambda: {one["sku"]: one["quantity"] for one in guest.request("GET", "/api/cart").json["lines"]} == {"MUG-1": 3, "MUG-2": 2})

    def test_staff_acts_for_a_customer_and_the_event_says_who(self) -> None:
        admin, sam, bob = self.invited("boss@example.com", "admin"), self.invited("sam@example.com"), self.invited("bob@example.com")
        as_bob = {"X-User-Id": bob.principal()}
        self.assertEqual(code_of(sam.request("GET", "/api/cart", headers=as_bob)), "forbidden")
        self.assertEqual(code_of(sam.request("PUT", f"/api/people/{sam.principal()}/roles", {"roles": ["admin"]})), "forbidden")
        self.assertTrue(admin.request("PUT", f"/api/people/{sam.principal()}/roles", {"roles": ["staff"]}).ok)
        self.assertTrue(sam.request("POST", "/api/cart/items", {"sku": "MUG-1"}, as_bob).ok)
        self.assertEqual(code_of(sam.request("POST", "/api/top-ups", {"amount": {"minor": 500, "currency": "USD"}}, as_bob)), "scope_missing")
        (event,) = bob.request("GET", f"/api/actors/cart/{bob.principal()}/events").json["items"]
        self.assertEqual((event["actor"], event["onBehalfOf"]), (sam.principal(), bob.principal()))
        self.node.audited(who=f"{bob.principal()} by {sam.principal()}", action="cart.addItem", outcome="ok")
        self.node.audited(who=admin.principal(), action="identity.bv_person.roles_set.v1", detail="staff")
        self.assertIn("sam@example.com", [one["email"] for one in sam.request("GET", "/api/people?limit=200").json["items"]])
        self.assertTrue(admin.request("POST", f"/api/people/{sam.principal()}/suspension", {}).ok)
        self.assertEqual((sam.me().status, sam.log_in("sam@example.com")), (401, 403))

    def test_an_address_is_another_person_in_another_tenant(self) -> None:
        self.invited("both@example.com", "admin")
        self.assertEqual(Browser(self.node).log_in("both@example.com", tenant="acme"), 403)
        there = Browser(self.node).sign_up("both@example.com", "acme")
        self.assertEqual((there.me().json["roles"], there.request("GET", "/api/catalog/products").json["items"]), ([], []))
        self.assertEqual(self.node.request("GET", "/api/catalog/products", headers={"Host": "shop.acme.example:8080"}).json["items"], [])


if __name__ == "__main__":
    unittest.main()
