// covers: protocols/mqtt/domain/rules/filter_shapes.cpp protocols/mqtt/domain/broker/retained_reader.cpp
#include <doctest/doctest.h>

#include <set>

#include "protocols/mqtt/domain/broker/retained_reader.hpp"
#include "protocols/mqtt/domain/rules/filter_shapes.hpp"

namespace bv::mqtt {
namespace {

/// Some names sort before the slash, some after it, and some are prefixes of others.
std::string random_topic(runtime::random_source& random, bool is_filter) {
  constexpr std::string_view names[] = {"a", "b", "a-", "a0", "", "$s", "+", "+", "#"};
  std::string topic;
  for (std::uint64_t level = 0, levels = 1 + random.below(4); level < levels && !topic.ends_with('#'); ++level)
    topic.append(level > 0 ? "/" : "").append(names[random.below(is_filter ? 9 : 6)]);
  return topic.empty() ? "a" : topic;
}

TEST_CASE("filter shapes: the candidates of a topic match it, and include every added filter that does") {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    std::vector<std::string> filters(1 + random.below(12));
    filter_shapes forwards, backwards;
    for (auto& filter : filters) forwards.add(filter = random_topic(random, true));
    for (auto filter = filters.rbegin(); filter != filters.rend(); ++filter) backwards.add(*filter);
    REQUIRE(forwards.encode() == backwards.encode());
    filter_shapes from_patterns;
    for (const auto& pattern : forwards.patterns()) from_patterns.add(pattern);
    REQUIRE(from_patterns.encode() == forwards.encode());
    const filter_shapes stored(forwards.encode());
    for (int round = 0; round < 30; ++round) {
      const auto topic = random_topic(random, false);
      std::set<std::string> candidates;
      stored.for_each_candidate(topic, [&](std::string_view filter) {
        REQUIRE(matches(filter, topic));
        REQUIRE(candidates.emplace(filter).second);
      });
      for (const auto& filter : filters) REQUIRE(candidates.contains(filter) == matches(filter, topic));
    }
  }
}

TEST_CASE("filter shapes: a fleet's filters need one lookup for a command, and none for a reading") {
  filter_shapes shapes;
  for (int device = 0; device < 100; ++device) shapes.add("devices/" + std::to_string(device) + "/commands/#");
  std::vector<std::string> candidates;
  for (const auto* const topic : {"devices/7/readings", "devices/7/commands/run"})
    shapes.for_each_candidate(topic, [&](std::string_view filter) { candidates.emplace_back(filter); });
  CHECK(candidates == std::vector<std::string>{"devices/7/commands/#"});
}

TEST_CASE("filter shapes: beyond their limit, only short and known ones are admitted") {
  const auto deep_filter = [](std::size_t number) {
    std::string filter = "a";
    for (int level = 0; level < 13; ++level) filter += (number >> level & 1U) != 0 ? "/+" : "/a";
    return filter;
  };
  filter_shapes shapes;
  for (std::size_t number = 0; number < filter_shapes::count_max; ++number) shapes.add(deep_filter(number));
  CHECK_FALSE(shapes.admits(deep_filter(filter_shapes::count_max)));
  CHECK(shapes.admits(deep_filter(7)));
  CHECK(shapes.admits("a/+/b/#"));
}

TEST_CASE("retained messages: a seek after a topic that does not match skips none that does") {
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    runtime::random_source random(seed);
    const auto filter = random_topic(random, true);
    std::set<std::string> topics;
    while (topics.size() < 80) topics.insert(random_topic(random, false));
    for (const auto& topic : topics) {
      if (matches(filter, topic)) continue;
      const auto next = next_candidate(filter, topic);
      CAPTURE(filter);
      CAPTURE(topic);
      REQUIRE(next > topic);
      const auto is_match = [&](const std::string& skipped) { return matches(filter, skipped); };
      REQUIRE(std::none_of(topics.find(topic), topics.lower_bound(next), is_match));
    }
  }
  CHECK(next_candidate("+/lamp/#", "hall/door/1") == "hall/lamp");
  CHECK(next_candidate("+/lamp/#", "hall/window/1") == "hall0");
}

}  // namespace
}  // namespace bv::mqtt
