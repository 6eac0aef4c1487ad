#include "tools/server/lua/defined/lua_aggregate.hpp"

#include <doctest/doctest.h>

#include <thread>

#include "base/schema/json/json.hpp"
#include "include/bitvelocity/testing.hpp"
#include "tests/base/probes/heard_probes.hpp"
#include "tests/tools/server/lua/defined/coupon.hpp"
#include "tools/server/lua/defined/declaration.hpp"

namespace repl_defined_tests {

using namespace bv;
using namespace bv::repl;
using namespace bv::test;

namespace {

std::shared_ptr<const schema::aggregate_contract> coupon_contract() {
  static const auto read = read_contract("coupon", *contract_text("coupon", lua_coupon().declaration, nullptr));
  return {std::shared_ptr<void>(), &read->aggregates.at("coupon")};
}

struct coupon_of_rules {
  explicit coupon_of_rules(const std::string& rules = {})
      : type(*make_lua_aggregate(coupon_contract(), lua_coupon(rules).rules)), state(type->create()) {}

  /// Names of the events, or the error's code.
  std::string ask(const std::string& command, const std::string& fields) {
    const auto& contract = type->contract();
    const auto message = schema::to_message(contract.command_root(), "{\"" + command + "\":" + fields + "}");
    REQUIRE(message);
    const auto key = entity_key::trusted("default", "coupon", "A");
    const auto events = type->handle(*state, *message, {start, key, 0, "ann", "c1", 7, no_facts});
    last_error = events ? "" : describe(events.error());
    if (!events) return events.error().code;
    std::string names;
    for (const auto& one : *events) {
      names += contract.find_event(one.ordinal)->name;
      happened.push_back(one);
    }
    return names;
  }
  [[nodiscard]] std::string json() const { return *schema::to_json(type->contract().state(), type->encode(*state)); }

  known_facts no_facts;
  std::unique_ptr<runtime::aggregate_type> type;
  std::unique_ptr<runtime::entity_state> state;
  std::vector<runtime::encoded_event> happened;
  std::string last_error;
};

/// A decide of that body.
std::string deciding(const std::string& body) {
  return "return {decide = function(state, command, context) " + body + " end, evolve = function() end}";
}

}  // namespace

TEST_CASE("lua aggregate: it decides, evolves, refuses, and its events give the same state again") {
  coupon_of_rules coupon;
  CHECK(coupon.ask("issue", R"({"percent": 10, "uses": 1})") == "issued");
  CHECK(coupon.ask("redeem", R"({"by": "ann"})") == "redeemed");
  CHECK(coupon.ask("redeem", R"({"by": "bob"})") == "coupon_used_up");
  const auto state = coupon.json();
  CHECK(state.find(R"("used":[{"at":"2026-11-21T08:00:00Z","by":"ann"}])") != std::string::npos);
  CHECK(state.find(R"("worth":{"minor":1000,"currency":"USD"})") != std::string::npos);
  const auto again = coupon.type->create();
  for (const auto& one : coupon.happened) REQUIRE(coupon.type->replay(*again, one.payload));
  CHECK(coupon.type->encode(*again) == coupon.type->encode(*coupon.state));
  const auto restored = coupon.type->decode(coupon.type->encode(*coupon.state));
  CHECK(coupon.type->encode(**restored) == coupon.type->encode(*coupon.state));
}

TEST_CASE("lua aggregate: a decision may cause nothing, or several events") {
  CHECK(coupon_of_rules(deciding("")).ask("redeem", R"({"by": "a"})") == "");
  CHECK(coupon_of_rules(deciding("return {{'issued', percent = 1}, {'redeemed', by = context.principal}}"))
            .ask("redeem", R"({"by": "a"})") == "issuedredeemed");
  CHECK(coupon_of_rules(deciding("return {'isued'}")).ask("redeem", R"({"by": "a"})") == "unknown_event");
  CHECK(coupon_of_rules(deciding("return {'issued', percent = 'ten'}")).ask("redeem", R"({"by": "a"})") ==
        "wrong_type");
  CHECK(coupon_of_rules(deciding("return 7")).ask("redeem", R"({"by": "a"})") == "unknown_event");
}

TEST_CASE("lua aggregate: invalid text in an event is rejected with the name of its field") {
  coupon_of_rules coupon(deciding(R"(return {'redeemed', by = '\xff'})"));
  CHECK(coupon.ask("redeem", R"({"by": "a"})") == "not_utf8");
  CHECK_MESSAGE(coupon.last_error.find("by") != std::string::npos, coupon.last_error);
}

TEST_CASE("lua aggregate: a refused command leaves the state as it was") {
  coupon_of_rules coupon(
      "return {decide = function(state, command) state.percent = 50 return {'issued', percent = 5} end, evolve = "
      "function(state) state.percent = 7 error('no') end}");
  const auto before = coupon.json();
  CHECK(coupon.ask("redeem", R"({"by": "a"})") == "script_failed");
  CHECK(coupon.json() == before);
}

TEST_CASE("lua aggregate: hostile rules are ended, and the next command is served") {
  coupon_of_rules coupon(
      deciding("if command.by == 'loop' then while true do end end if command.by == 'bomb' then local s = 'x' while "
               "true do s = s .. s end end"));
  CHECK(coupon.ask("redeem", R"({"by": "loop"})") == "script_limit");
  CHECK(coupon.ask("redeem", R"({"by": "bomb"})") == "script_limit");
  CHECK(coupon.ask("redeem", R"({"by": "ann"})") == "");
}

TEST_CASE("lua aggregate: rules find nothing that changes from run to run") {
  for (const char* const name : {"now", "math.random", "next", "pcall", "load", "coroutine", "print", "io", "os"}) {
    CAPTURE(name);
    CHECK(coupon_of_rules(deciding("if " + std::string(name) + " then return {'issued'} end"))
              .ask("redeem", R"({"by": "a"})") == "");
  }
  const auto walk = deciding(
      "local all = '' for name in pairs{b = 1, a = 2, [2] = 3, [1] = 4, c = {}} do all = all .. name end return "
      "{'redeemed', by = all .. tostring({})}");
  coupon_of_rules coupon(walk);
  REQUIRE(coupon.ask("redeem", R"({"by": "a"})") == "redeemed");
  CHECK(schema::to_json(coupon.type->contract().event_root(), coupon.happened[0].payload)->find("12abctable") !=
        std::string::npos);
}

TEST_CASE("lua aggregate: many shards decide at a time") {
  const coupon_of_rules shared;
  std::vector<std::thread> shards;
  std::atomic<int> right = 0;
  const auto message =
      schema::to_message(shared.type->contract().command_root(), R"({"issue": {"percent": 10, "uses": 3}})");
  for (int i = 0; i < 4; ++i)
    shards.emplace_back([&] {
      const auto key = entity_key::trusted("default", "coupon", "A");
      for (int n = 0; n < 100; ++n) {
        const auto state = shared.type->create();
        const auto events = shared.type->handle(*state, *message, {start, key, 0, "", "", 0, shared.no_facts});
        if (events && events->size() == 1) ++right;
      }
    });
  for (auto& one : shards) one.join();
  CHECK(right == 400);
}

TEST_CASE("lua aggregate: rules that can't be loaded are refused") {
  CHECK(make_lua_aggregate(coupon_contract(), {"return {"}).error().code == "script_failed");
  CHECK(make_lua_aggregate(coupon_contract(), {"return {decide = 1}"}).error().code == "bad_declaration");
  CHECK(make_lua_aggregate(coupon_contract(), {"while true do end"}).error().code == "script_limit");
}

TEST_CASE("lua aggregate: its probes are declared when it is loaded, and reported when their condition holds") {
  coupon_of_rules coupon(deciding(R"(
    sometimes("lua: always")
    sometimes('lua: ten', command.percent == 10)
    sometimes("lua: nil", nil)
    -- sometimes("lua: comment")
    if false then sometimes "lua: unreachable" end
    sometimes("lua: " .. "computed"))"));
  std::string declared;
  for (const auto& name : declared_probes())
    if (name.starts_with("lua: ")) declared += name + ";";
  CHECK(declared == "lua: always;lua: nil;lua: ten;lua: unreachable;");

  CHECK(coupon.ask("issue", R"({"percent": 10, "uses": 1})").empty());
  heard_probes heard;
  CHECK(coupon.ask("issue", R"({"percent": 10, "uses": 1})").empty());
  CHECK(heard.names == "lua: always;lua: ten;lua: computed;");
  CHECK_FALSE(coupon_of_rules(deciding("sometimes(true)")).ask("issue", R"({"percent": 10, "uses": 1})").empty());
}

}  // namespace repl_defined_tests
