#include "protocols/amqp/topology.hpp"

#include <doctest/doctest.h>

#include <algorithm>

namespace bv::amqp {
namespace {

/// The queues that a message passes if the partner rejects it every time. `bindings` are those that the broker has.
std::vector<std::string> path_of_rejections(const topology& declared, const std::vector<binding>& bindings) {
  std::vector<std::string> path;
  for (std::string key; path.size() < 20;) {
    std::vector<std::string> targets;
    for (const auto& bound : bindings)
      if (bound.exchange == (key.empty() ? "q.rejected.first" : "q.rejected") && bound.key == key)
        targets.push_back(bound.queue);
    REQUIRE(targets.size() == 1);
    path.push_back(targets.front());
    const auto queue = std::ranges::find(declared.queues, targets.front(), &queue_declaration::name);
    REQUIRE(queue != declared.queues.end());
    if (queue->message_ttl_ms == 0) break;
    key = queue->dead_letter_key;
  }
  return path;
}

}  // namespace

TEST_CASE("amqp topology: rejections pass each retry queue once, also after the number of delays has changed") {
  std::vector<binding> bindings;
  for (const std::size_t count : {2U, 3U, 0U, 1U, 3U, 2U}) {
    const auto declared = topology_of(sink_settings{
        .exchange = "x", .queue = "q", .retry_delays = std::vector<duration>(count, std::chrono::seconds{1})});
    for (const auto& bound : declared.bindings)
      if (std::ranges::find(bindings, bound) == bindings.end()) bindings.push_back(bound);
    for (const auto& stale : declared.stale_bindings) std::erase(bindings, stale);
    std::vector<std::string> expected{"q.retry.1", "q.retry.2", "q.retry.3"};
    expected.resize(count);
    expected.emplace_back("q.dead");
    CHECK(path_of_rejections(declared, bindings) == expected);
  }
}

TEST_CASE("amqp topology: a routing key's placeholders are replaced, and unknown ones are rejected") {
  std::string key = "previous";
  routing_key_template::parse("v1.{tenant}.{entity_type}{entity_id}.{type}!")
      .value()
      .render({.tenant = "acme", .key = "cart/c-1", .entity_type = "cart", .type = "a.b"}, key);
  CHECK(key == "v1.acme.cartc-1.a.b!");
  for (const char* const pattern : {"{kind}", "{type", "type}", "{}"})
    CHECK_FALSE(routing_key_template::parse(pattern));
}

}  // namespace bv::amqp
