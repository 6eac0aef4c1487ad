#include "actors/wallet/views/audit.hpp"

#include <doctest/doctest.h>

#include "actors/wallet/contracts/intent.hpp"
#include "include/bitvelocity/testing.hpp"

namespace bv::payments {
namespace {

using storage::event_offset;

/// Two shards: the outside world's on the first, Bob's on the second.
struct two_shards {
  runtime::logged_event log(std::uint16_t shard, const char* id, const account::event& happened,
                            const char* tenant = "default") {
    return {.shard = storage::shard_id{shard},
            .offset = event_offset{++offsets[shard]},
            .entity = entity_key::trusted(tenant, "account", id),
            .version = ++versions[shard],
            .ordinal = static_cast<std::uint16_t>(happened.index()),
            .payload = account::contract::encode(happened),
            .at = test::start,
            .principal = {},
            .trace = {},
            .correlation = {}};
  }
  runtime::logged_event log_intent(std::uint16_t shard, const char* id, const intent::event& happened) {
    return {.shard = storage::shard_id{shard},
            .offset = event_offset{++offsets[shard]},
            .entity = entity_key::trusted("default", "intent", id),
            .version = 1,
            .ordinal = static_cast<std::uint16_t>(happened.index()),
            .payload = intent::contract::encode(happened),
            .at = test::start,
            .principal = {},
            .trace = {},
            .correlation = {}};
  }
  std::uint64_t offsets[2] = {}, versions[2] = {};
};

/// Bob's top-up, which explains what comes to him under its id.
intent::event top_up(const char* id, std::int64_t minor) {
  return intent::asked{id,         intent::purpose::top_up, "outside-USD", "bob", {minor, "USD"}, "top-up", "", false,
                       test::start};
}

account::opened fresh(const char* id, account::kind what) { return {id, id, what, "USD", test::start, {}}; }
account::sent to_bob(const char* id, std::int64_t minor, std::int64_t left) {
  return {id, "bob", {minor, "USD"}, "", "", left, test::start};
}

}  // namespace

TEST_CASE("audit: what arrived before the end, and left after it, belongs to the proof") {
  two_shards in;
  const auto world = in.log(0, "outside-USD", fresh("outside-USD", account::kind::outside));
  const auto bob = in.log(1, "bob", fresh("bob", account::kind::wallet));
  const auto first = in.log(0, "outside-USD", to_bob("t-1", 5, -5)),
             second = in.log(0, "outside-USD", to_bob("t-2", 7, -12));
  const auto arrived =
      in.log(1, "bob", account::received{0, {{2, "t-1", "outside-USD", 5, "USD", "", false}}, 5, test::start});
  const auto asked = in.log_intent(1, "t-1", top_up("t-1", 5));
  // The end was read when the first shard had one event, and Bob's all of them.
  audit of({{event_offset{1}, event_offset{2}}}, "default");
  SUBCASE("the sending comes after what makes it needed") {
    for (const auto& one : {world, bob, arrived}) REQUIRE(of.add(one));
    CHECK(of.end().offsets[0] == event_offset{2});
    for (const auto& one : {first, second}) REQUIRE(of.add(one));
  }
  SUBCASE("and before") {
    for (const auto& one : {world, first, second, bob, arrived}) REQUIRE(of.add(one));
  }
  // Who asked for it is on a shard that was read less far.
  CHECK(of.wants_top_ups());
  REQUIRE(of.add(asked));
  CHECK_FALSE(of.wants_top_ups());
  of.close();
  CHECK(of.proven().problems().empty());
  CHECK(of.proven().sums().at("USD").transfers == 1);  // the second is after the end
}

TEST_CASE("audit: what arrived and never left is found, and other tenants are not looked at") {
  two_shards in;
  audit of({{event_offset{0}, event_offset{2}}}, "default");
  REQUIRE(of.add(in.log(1, "bob", fresh("bob", account::kind::wallet))));
  REQUIRE(of.add(in.log(1, "bob", account::received{9, {{2, "t-1", "alice", 5, "USD", "", false}}, 5, test::start})));
  REQUIRE(of.add(in.log(0, "eve", to_bob("t-1", 5, -5), "other")));
  of.close();
  CHECK(of.proven().problems() == std::vector<std::string>{"transfer alice/t-1 was received by bob, and never sent"});
}

}  // namespace bv::payments
