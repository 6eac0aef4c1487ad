// What callers with tokens hear of the log.
// covers: protocols/edge/door/door.cpp
#include "tests/protocols/rest/coupon_fixture.hpp"

namespace rest_tests {

using namespace bv;
using namespace bv::rest::test;

namespace {

std::string bearer(const std::vector<std::string>& scopes, timestamp until = {}) {
  return "Authorization: Bearer " + edge::dev_token("ann", scopes, until) + "\r\n";
}

void keep_coupon(const coupon_server& s, const std::string& user) {
  REQUIRE(s.ask("POST", "/api/coupon-book/coupons", "X-User-Id: " + user + "\r\n", R"({"coupon":"c"})").status == 200);
}

}  // namespace

TEST_CASE("scopes: who names no events is given those that he may hear, and what he names he must be allowed") {
  coupon_server s;
  s.issue();
  for (const auto* user : {"ann", "bob"}) keep_coupon(s, user);
  const auto heard = [&](const std::string& query, const std::vector<std::string>& scopes) {
    const auto answer = s.ask("GET", "/api/events" + query, bearer(scopes));
    std::string seen = answer.status == 200 ? "" : std::to_string(answer.status);
    for (const auto* entity : {"coupon/", "coupon_book/ann", "coupon_book/bob"})
      if (holds(answer, std::string(R"("partitionKey":")") + entity)) seen += std::string(entity) + " ";
    return seen;
  };
  CHECK(heard("", {}) == "403");
  CHECK(heard("", {"coupon:read"}) == "coupon/ ");
  CHECK(heard("", {"book:read"}) == "coupon_book/ann ");
  CHECK(heard("", {"*"}) == "coupon/ coupon_book/ann ");
  CHECK(heard("", {"book:read:any"}) == "coupon_book/ann coupon_book/bob ");
  CHECK(heard("?type=kept", {"*"}) == "coupon_book/ann ");
  CHECK(heard("?type=kept,issued", {"book:read"}) == "403");
  CHECK(heard("?entity=coupon_book/bob", {"*"}) == "403");
}

TEST_CASE("scopes: a live stream shows his own, once, and nothing after his token has expired") {
  coupon_server s({}, {}, {.heartbeat = std::chrono::milliseconds(20)});
  auto client = s.connect();
  client.send(
      coupon_server::text("GET", "/api/events/stream", bearer({"*"}, edge::machine_time() + std::chrono::seconds{4})));
  REQUIRE(client.answer(true).status == 200);
  for (const auto* user : {"bob", "ann"}) keep_coupon(s, user);
  std::string all;
  for (auto piece = client.chunk(); piece && !piece->empty(); piece = client.chunk()) all += *piece;
  CHECK(all.find("coupon_book/bob") == all.npos);
  CHECK(all.find("coupon_book/ann") != all.npos);
  CHECK(all.find("coupon_book/ann") == all.rfind("coupon_book/ann"));
}

TEST_CASE("scopes: a token that is not sound is told so as RFC 6750 says, and a gateway's own is passed over") {
  coupon_server s;
  const auto refused = s.ask("GET", "/api/events", "Authorization: bearer dev.nonsense\r\n");
  CHECK(refused.status == 401);
  CHECK(refused.field("WWW-Authenticate").starts_with("Bearer "));
  CHECK(s.ask("GET", "/api/coupon-book", "Authorization: Bearer eyJ.of.another\r\nX-User-Id: ann\r\n").status == 200);
}

TEST_CASE("scopes: a command whose contract has forgotten its scope is not open for that") {
  coupon_server s;
  const auto coupon = "/api/coupons/" + s.issue();
  CHECK(coupon_contract::reflection().without_scope() == std::vector<std::string>{"retire"});
  CHECK(s.ask("DELETE", coupon, bearer({"coupon:read", "coupon:spend"})).status == 403);
  CHECK(s.ask("DELETE", coupon, bearer({"coupon:write"})).status == 200);
}

TEST_CASE("scopes: events of a type that the node does not know are for who has all scopes") {
  coupon_server s;
  const std::vector<runtime::event_interest> former{{"voucher"}};
  const auto granted = [&](const std::vector<std::string>& scopes) {
    return s.door.callers().identify({.wire = "rpc", .token = edge::dev_token("ann", scopes)}).value();
  };
  CHECK(s.door.clear(granted({"*:any"}), former).has_value());
  const auto all_that_is_known = granted({"coupon:read", "book:read:any"});
  CHECK_FALSE(s.door.clear(all_that_is_known, former).has_value());
  CHECK(s.door.clear(all_that_is_known, {})->filter().interests().size() == 2);
}

}  // namespace rest_tests
