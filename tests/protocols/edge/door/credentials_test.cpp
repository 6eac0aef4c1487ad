// covers: protocols/edge/rights/caller.cpp
// covers: base/text/base64.cpp
// covers: base/text/split.hpp
#include "protocols/edge/door/credentials.hpp"

#include <doctest/doctest.h>

#include <random>
#include <type_traits>

#include "base/base64url.hpp"

namespace bv::edge::test {
namespace {

static_assert(!std::is_default_constructible_v<caller>, "nobody comes from nothing");

constexpr timestamp noon{1'000'000'000'000};
const credentials at_noon({"boss"}, [] { return noon; });

result<caller> showing(const std::string& token, std::string_view user = {}) {
  return at_noon.identify({"http", user, token});
}
caller granted(const std::vector<std::string>& scopes) { return showing(dev_token("ann", scopes)).value(); }

}  // namespace

TEST_CASE("credentials: who says a name, or none, is believed and has all scopes") {
  const auto nobody = at_noon.identify({"http"}).value();
  CHECK(nobody.principal() == "anonymous");
  CHECK(nobody.source() == runtime::origin::credential);
  CHECK(nobody.reach_of("cart:read") == reach::any);
  CHECK_FALSE(nobody.is_operator());
  CHECK(at_noon.speak_for(nobody, "boss")->is_operator());
  CHECK(at_noon.identify({.wire = "rpc", .by_operators_socket = true})->source() == runtime::origin::operators_socket);
}

TEST_CASE("credentials: a token grants what it says, for his own unless it says any") {
  const auto ann = granted({"cart:read", "order:read:any"});
  CHECK(ann.reach_of("cart:read") == reach::own);
  CHECK(ann.reach_of("order:read") == reach::any);
  for (const auto* other : {"cart:manage", "cart", "cart:read:any", "*", ""}) CHECK(ann.reach_of(other) == reach::none);
  CHECK(granted({"*"}).reach_of("cart:read") == reach::own);
  CHECK(granted({"*"}).covers(granted({"cart:read"})));
  CHECK_FALSE(granted({"*"}).covers(ann));
  CHECK_FALSE(ann.covers(granted({"*"})));
}

TEST_CASE("credentials: a token that is not sound, not his or too old lets nobody in") {
  for (const auto* claims :
       {"", "[]", "{}", R"({"sub":7})", R"({"sub":"a b"})", R"({"sub":"ann","scopes":"*"})",
        R"({"sub":"ann","scope":["*"]})", R"({"sub":"ann","exp":0})", R"({"sub":"ann","exp":"never"})"}) {
    CAPTURE(claims);
    CHECK(showing("dev." + to_base64url(claims)).error().code == "bad_token");
  }
  CHECK(showing("eyJhbGciOiJub25lIn0").error().code == "bad_token");
  CHECK(showing(dev_token("ann", {std::string(4000, 's')})).error().code == "bad_token");
  CHECK(showing(dev_token("ann", {}), "boss").error().code == "bad_token");
  CHECK(showing(dev_token("ann", {}, noon)).error().code == "token_expired");
  CHECK(showing(dev_token("ann", {}, noon + std::chrono::seconds{1})).has_value());
  CHECK(showing("dev." + to_base64url(R"({"sub":"ann","exp":9000000000000000000})")).has_value());
}

TEST_CASE("credentials: however a token is damaged, it never stands for all scopes") {
  std::mt19937 lots(18);
  for (int i = 0; i < 20'000; ++i) {
    auto token = dev_token("ann", {"cart:read"});
    token[lots() % token.size()] = static_cast<char>(lots());
    token.resize(token.size() - lots() % 3);
    const auto who = showing(token);
    REQUIRE((!who || who->reach_of("wallet:pay") == reach::none));
  }
}

TEST_CASE("credentials: a declared principal has its own rights, whatever its name") {
  const auto boss = at_noon.declared("kafka", {.principal = "boss", .tenant = "acme", .scopes = {"cart:read"}}, false);
  CHECK(boss.signature() == "boss");
  CHECK(boss.tenant() == "acme");
  CHECK(boss.reach_of("cart:manage") == reach::none);
  CHECK_FALSE(boss.is().all_tenants);
  CHECK_FALSE(boss.is_operator());
  CHECK(at_noon.declared("kafka", {.principal = "ann"}, true).is_operator());
}

}  // namespace bv::edge::test
