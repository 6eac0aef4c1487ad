// What rules mean is held against Cedar's engine: tests/protocols/access/clients/cedar_test.mjs.
// covers: protocols/edge/policy/compile.cpp protocols/edge/policy/decide.cpp protocols/edge/policy/names.cpp
// covers: protocols/edge/policy/syntax.cpp protocols/edge/policy/tokens.cpp protocols/edge/door/weigh.cpp
#include "protocols/edge/policy/policies.hpp"

#include <doctest/doctest.h>

#include "actors/shop/commerce/contracts/cart.hpp"
#include "actors/shop/commerce/contracts/order.hpp"
#include "protocols/edge/door/guard.hpp"

namespace bv::edge::policy {
namespace {

namespace cart = commerce::cart;

vocabulary shop() { return {{&cart::contract::reflection(), &commerce::order::contract::reflection()}, {}, {"staff"}}; }
auto compiled(const std::string& text) {
  return parse(text, "f").and_then([](auto rules) { return policies::compile(std::move(rules), shop()); });
}
std::string when(const std::string& condition) {
  return "// one\nforbid (principal, action, resource)\nwhen { " + condition + " };";
}

TEST_CASE("policies: a fault is told with its line, and with what was meant") {
  const std::pair<std::string, const char*> faults[] = {
      {"resource is order && resource.custmer == \"a\"", "did you mean customer?"},
      {"resource has custmer", "custmer"},
      {"resource is order && resource.status == \"payd\"", "did you mean paid?"},
      {"resource is cart && resource.total.minor > 5", "resource.total may be absent"},
      {"resource is cart && (resource has total || true) && resource.total.minor > 5", "may be absent"},
      {"resource is order && resource.lines.contains(\"a\")", "cannot read"},
      {"resource is crat", "there is no type crat"},
      {"principal in Role::\"staf\"", "did you mean staff?"},
      {"action == Action::\"cart.expire\"", "there is no action"},
      {"action == Action::\"cart\"", "write in, not =="},
      {"principal.id == 3", "a string is expected here, not a number"},
      {"principal.factors", "true or false is expected here"},
      {"principal.factors + 1 > 2", "do not support arithmetic"},
      {"context.hour < 99999999999999999999", "64 bits"},
      {"principal.id == “ada”", "a value is expected here, not “"},
      {"principal.id == \"ada", "not closed"},
      {std::string(100'000, '(') + "true", "nested too deeply"},
      {std::string(100'000, '!') + "true", "nested too deeply"},
  };
  for (const auto& one : faults) {
    const auto refused = compiled(when(one.first));
    INFO(one.first.substr(0, 80), ": ", refused ? "accepted" : refused.error().message);
    REQUIRE_FALSE(refused);
    CHECK(refused.error().context == "f:3");
    CHECK(refused.error().message.find(one.second) != std::string::npos);
  }
  CHECK(compiled("permit (principal, action in Action::\"cart\", resource is order);").error().message ==
        "this rule can never apply");
}

/// A cart that others change between each look at it and the command, so often.
struct restless_cart final : runtime::gateway {
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    if (changes-- > 0) ++version, state.checking_out = becomes;
    answer(request.expected_version.value_or(version) == version
               ? result<runtime::receipt>()
               : failure(error_kind::precondition_failed, "version_mismatch", ""));
  }
  void view(runtime::view_request, runtime::view_handler answer) override {
    ++looks, answer(runtime::entity_view{version, cart::contract::encode(state)});
  }

  std::string told(const std::string& text, bearer is, const char* id = "ada", const char* tenant = "default") {
    const auto in_force = std::make_shared<replaceable<policies>>();
    in_force->set(compiled(text).value());
    const guard door(*this, shop().aggregates, {.with = {.policies = in_force}});
    std::string code = "silent";
    door.ask(door.callers().imagine(std::move(is)),
             {.entity = entity_key::trusted(tenant, "cart", id), .command = cart::contract::encode(cart::clear{})},
             [&](const auto& answer) { code = answer ? "" : answer.error().code; });
    return code;
  }

  int changes = 0;
  std::string becomes = {};
  int looks = 0;
  std::uint64_t version = 1;
  cart::state state;
};
restless_cart changing(int changes, std::string becomes) {
  restless_cart it;
  it.changes = changes;
  it.becomes = std::move(becomes);
  return it;
}

const bearer ada{.shown = proof::token, .principal = "ada", .scopes = {"cart:manage"}};

TEST_CASE("policies: a command meets the state that was judged, which is read only if it matters") {
  const auto while_locked = when("resource is cart && resource.checkingOut != \"\" && principal.id == \"ada\"");
  CHECK(changing(1, "order").told(while_locked, ada) == "policy_forbids");
  CHECK(changing(3, "").told(while_locked, ada) == "");
  CHECK(changing(100, "").told(while_locked, ada) == "overloaded");
  restless_cart bobs;
  CHECK(bobs.told(while_locked, {.shown = proof::token, .principal = "bob", .scopes = {"cart:manage"}}, "bob") == "");
  CHECK(bobs.looks == 0);
}

TEST_CASE("policies: a permit opens neither another tenant nor what a token leaves out, and a forbid wins") {
  const std::string all = "permit (principal, action, resource);";
  auto reading = ada;
  reading.limit = {"cart:read"};
  restless_cart it;
  CHECK(it.told("", ada, "bob") == "not_yours");
  CHECK(it.told(all, ada, "bob") == "");
  CHECK(it.told(all, reading, "bob") == "not_yours");
  CHECK(it.told(all, ada, "ada", "acme") == "other_tenant");
  CHECK(it.told(all + when("true"), ada) == "policy_forbids");
}

}  // namespace
}  // namespace bv::edge::policy
