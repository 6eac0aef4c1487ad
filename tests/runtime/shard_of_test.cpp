#include "runtime/shard_of.hpp"

#include <doctest/doctest.h>

#include <set>
#include <string>

#include "base/schema/validation.hpp"
#include "base/schema/vocabulary.hpp"
#include "runtime/cluster/features.hpp"
#include "runtime/random.hpp"

namespace bv::runtime {
namespace {

std::uint16_t shard_number(std::string_view type, const std::string& id) {
  return shard_of(entity_key::trusted("default", type, id), 16).value;
}

}  // namespace

TEST_CASE("placement keys: entities with the same key share a shard, and keys spread over all shards") {
  std::set<std::uint16_t> used;
  for (int i = 0; i < 200; ++i) {
    const auto id = with_placement_key("o-1", "user-" + std::to_string(i));
    CHECK(shard_number("payment", id) == shard_number("order", id));
    CHECK(shard_number("saga", "checkout-" + id) == shard_number("order", id));
    CHECK(shard_number("note", "other!at=ignored:" + id) == shard_number("order", id));
    used.insert(shard_number("order", id));
  }
  CHECK(used.size() == 16);
}

TEST_CASE("placement keys: an ID without a key is placed by its type and ID") {
  for (const std::string id : {"o-1", "at=k", "o@at=k", "o~at=k"})
    CHECK(shard_number("order", id) == hash64("order/" + id) % 16);
}

TEST_CASE("placement keys: a malformed key is rejected") {
  for (const auto* id : {"!at=k", "o!at=", "o!k", "o!at=k!", "o!at=!at=k", "o!at=a/b", "o!AT=k"})
    CHECK_MESSAGE(!entity_key::make("default", "order", id), id);
  CHECK_FALSE(entity_key::make("default", "order", std::string(124, 'o') + "!at=k"));
  CHECK(entity_key::make("default", "order", std::string(123, 'o') + "!at=k"));
}

TEST_CASE("placement keys: $entityId accepts exactly the IDs of entities") {
  const schema::pattern pattern(schema::vocabulary::entity_id_pattern);
  const std::string pieces[] = {"!at=", "!at=", "!", "at=", "o", "-1", "~", "/"};
  random_source random(1);
  for (int i = 0; i < 5000; ++i) {
    std::string id;
    for (auto count = random.below(7); count > 0; --count) id += pieces[random.below(std::size(pieces))];
    REQUIRE_MESSAGE(pattern.matches(id) == entity_key::is_id(id), id);
  }
}

TEST_CASE("placement keys: a cluster accepts them once all its members understand them") {
  feature_gate features;
  REQUIRE(features.raise(level_of(feature::placement_keys) - 1));
  CHECK(features.check_id("o-1"));
  CHECK(features.check_id("o-1!at=k").error().code == "cluster_upgrading");
  REQUIRE(features.raise(level_of(feature::placement_keys)));
  CHECK(features.check_id("o-1!at=k"));
}

}  // namespace bv::runtime
