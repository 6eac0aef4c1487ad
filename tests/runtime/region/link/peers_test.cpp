#include "runtime/region/link/peers.hpp"

#include <doctest/doctest.h>

namespace bv::runtime::region {
namespace {

standing linked_node(const std::string& region, role as) {
  return {.deployment = "shop",
          .region = region,
          .number = static_cast<std::uint8_t>(region == "west"),
          .node = "a",
          .role = as,
          .shards = 4,
          .feature_level = 6,
          .used_feature_level = 6};
}

/// The links of a.east, with a link to a.west.
struct east_links {
  east_links() { links.on_link_up({.node = west_id, .name = "a.west"}); }
  void hear(const standing& said) { links.on_frame(west_id, seal(channel::standing, encode(said))); }

  const node_id west_id = link_id("a.west");
  standing west = linked_node("west", role::follower);
  duration uptime{};
  int changes = 0;
  std::string log_frames;
  peers links{linked_node("east", role::primary),
              {.uptime = [this] { return uptime; },
               .changed = [this] { ++changes; },
               .log_frame = [this](node_id, const bytes& frame, const frame_credit&) { log_frames += frame; },
               .link_down = [](node_id) {}}};
};

}  // namespace

TEST_CASE_FIXTURE(east_links, "region peers: log frames pass only after a matching standing") {
  links.on_frame(west_id, seal(channel::log, "early"));
  links.on_frame(west_id, {});
  hear(west);
  links.on_frame(west_id, seal(channel::log, "accepted"));
  std::string reason;
  SUBCASE("another deployment") {
    west.deployment = "test";
    reason = "[region] deployment is test on a.west and shop on a.east";
  }
  SUBCASE("another shard count") {
    west.shards = 8;
    reason = "[cluster] shards is 8 on a.west and 4 on a.east";
  }
  SUBCASE("the same number") {
    west.number = 0;
    reason = "[region] number is 0 on a.west and 0 on a.east, but each region needs one number of its own";
  }
  SUBCASE("another name than in its certificate") {
    west.node = "b";
    reason = "a.west calls itself b.west";
  }
  hear(west);
  links.on_frame(west_id, seal(channel::log, "rejected"));
  CHECK(log_frames == "accepted");
  CHECK(links.now().accepted.empty());
  CHECK(links.now().rejected == std::vector<rejected_link>{{"a.west", {"region_mismatch", reason}}});
}

TEST_CASE_FIXTURE(east_links, "region peers: a new lag is no news, and a node without standings is silent") {
  hear(west);
  changes = 0;
  west.lag_ms = 40;
  hear(west);
  CHECK(changes == 0);
  west.ready = true;
  hear(west);
  CHECK(changes == 1);
  CHECK_FALSE(links.now().accepted.at(0).silent);
  uptime += 2 * peers::silence_max;
  CHECK(links.now().accepted.at(0).silent);
  links.on_frame(west_id, seal(channel::log, "ahead of the next standing"));
  CHECK_FALSE(links.now().accepted.at(0).silent);
}

TEST_CASE("region peers: a restarted primary waits for a majority of the other region, for a limited time") {
  const stored own{.region = "east"};
  peer follower{.standing = linked_node("west", role::follower)};
  follower.standing.members = {"a", "b", "c"};
  CHECK_FALSE(may_resume_as_primary(own, {}, {}));
  CHECK(may_resume_as_primary(own, {}, linking_wait_max));
  CHECK_FALSE(may_resume_as_primary(own, {follower}, {}));
  CHECK(may_resume_as_primary(own, {follower, follower}, {}));

  peer sibling{.standing = linked_node("east", role::primary)};
  CHECK_FALSE(may_resume_as_primary(own, {sibling}, {}));
  sibling.standing.ready = true;
  CHECK(may_resume_as_primary(own, {sibling}, {}));

  follower.standing.record_epoch = 1;
  CHECK_FALSE(may_resume_as_primary(own, {sibling, follower}, linking_wait_max));
  follower.silent = true;
  CHECK(may_resume_as_primary(own, {follower}, linking_wait_max));
}

TEST_CASE("region peers: both sides report a follower that is too old, and a second primary") {
  auto east = linked_node("east", role::primary);
  auto west = linked_node("west", role::follower);
  const auto code = [](const standing& own, const standing& other) {
    return find_conflict(own, other).value_or(problem{}).code;
  };
  west.feature_level = east.feature_level = 7;
  CHECK(code(east, west).empty());
  east.used_feature_level = 8;
  CHECK(code(east, west) == "feature_level_too_low");
  CHECK(code(west, east) == "feature_level_too_low");
  west.role = role::primary;
  CHECK(code(east, west) == "region_two_primaries");
  west.record_epoch = 1;
  CHECK(code(east, west).empty());
}

TEST_CASE("region peers: a follower needs every aggregate type of the primary, and may have more") {
  auto east = linked_node("east", role::primary);
  auto west = linked_node("west", role::follower);
  east.types = "cart order ";
  west.types = "order cart concert ";
  CHECK_FALSE(find_conflict(east, west));
  west.types = "cart reorder orders ";
  CHECK(find_conflict(east, west).value_or(problem{}).message.find("type 'order'") != std::string::npos);
  CHECK(find_conflict(west, east) == find_conflict(east, west));
}

}  // namespace bv::runtime::region
