#include "protocols/edge/spans/span_exchange.hpp"

#include <doctest/doctest.h>

#include <chrono>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/random.hpp"
#include "runtime/tracing/tracer.hpp"

namespace bv::edge {
namespace {

constexpr std::string_view gathered_trace = "4bf92f3577b34da6a3ce929d0e0e4736";

/// The nodes of a test share one channel, which delivers during publish().
struct traced_node {
  traced_node(const std::string& name, runtime::ephemeral_channel& channel, bool enabled = true)
      : tracer(time, {.enabled = enabled}), exchange(std::make_shared<span_exchange>(name, tracer, channel)) {
    exchange->connect();
  }

  runtime::open_span start(std::uint64_t id, std::int64_t start_ns, std::int64_t end_ns,
                           std::string_view trace_id = gathered_trace) const {
    auto span = tracer.start_as({parse_trace_id(trace_id).value(), id, sampled_flag}, 0, "work");
    span->start = {start_ns};
    span->end = {end_ns};
    return span;
  }
  gathered_spans gather(const std::vector<std::string>& peers = {}) const {
    return exchange->gather(gathered_trace, peers, std::chrono::steady_clock::now());
  }

  runtime::system_clock time;
  runtime::tracer tracer;
  std::shared_ptr<span_exchange> exchange;
};

std::vector<std::string> nodes_and_ids(const gathered_spans& found) {
  std::vector<std::string> lines;
  lines.reserve(found.spans.size());
  for (const auto& span : found.spans) lines.push_back(span.node + span.id.back());
  return lines;
}

}  // namespace

TEST_CASE("span exchange: gathers one trace from all nodes, by start, and keeps the later of two equal IDs") {
  runtime::ephemeral_channel channel;
  traced_node first("a", channel), second("b", channel);
  first.tracer.finish(first.start(1, 30, 40));
  first.tracer.finish(first.start(2, 10, 20));
  first.tracer.finish(first.start(4, 5, 6, "11111111111111111111111111111111"));
  second.tracer.finish(second.start(2, 10, 50));
  second.tracer.finish(second.start(3, 20, 25));

  const auto found = first.gather({"b"});
  CHECK(nodes_and_ids(found) == std::vector<std::string>{"b2", "b3", "a1"});
  CHECK(found.missing_nodes.empty());
  CHECK(found.recording);
  CHECK_FALSE(found.truncated);
}

TEST_CASE("span exchange: reports a node that does not respond, and that tracing is off") {
  runtime::ephemeral_channel channel;
  const traced_node node("a", channel, false);
  const auto found = node.gather({"b"});
  CHECK(found.missing_nodes == std::vector<std::string>{"b"});
  CHECK_FALSE(found.recording);
}

TEST_CASE("span exchange: keeps the user out of the JSON") {
  runtime::ephemeral_channel channel;
  traced_node node("a", channel);
  const auto span = node.start(1, 10, 20);
  span->parent_id = 15;
  span->set_text(runtime::span_key::entity_id, "3:\"x");
  span->set_text(runtime::span_key::user_id, "ann");
  span->set_number("bv.n", -1);
  span->set_flag("bv.f", true);
  node.tracer.finish(span);

  const auto found = node.gather().spans.at(0);
  CHECK(found.user == "ann");
  CHECK(found.entity_id == "3:\"x");
  const std::string expected = R"("name":"work","kind":"internal","failed":false,"parentId":"000000000000000f",)"
                               R"("attributes":{"bv.entity.id":"3:\"x","bv.n":-1,"bv.f":true})";
  CHECK(found.json == expected);
}

TEST_CASE("span exchange: a span that names another server does not count as its entity's") {
  runtime::ephemeral_channel channel;
  traced_node node("a", channel);
  const auto span = node.start(1, 10, 20);
  span->set_text(runtime::span_key::tenant, "acme");
  span->set_text(runtime::span_key::entity_id, "ann");
  span->set_text("server.address", "partner.example");
  node.tracer.finish(span);

  const auto found = node.gather().spans.at(0);
  CHECK(found.tenant == "acme");
  CHECK(found.entity_id.empty());
}

TEST_CASE("span exchange: a large trace comes in several parts, and is truncated to its earliest spans") {
  runtime::ephemeral_channel channel;
  traced_node node("a", channel);
  const auto add = [&](std::int64_t first, std::int64_t last) {
    for (auto i = last; i >= first; --i) node.tracer.finish(node.start(static_cast<std::uint64_t>(i), i, i));
  };
  add(1, 1000);
  CHECK(node.gather().spans.size() == 1000);
  CHECK_FALSE(node.gather().truncated);

  add(1001, 5000);
  const auto found = node.gather();
  CHECK(found.truncated);
  CHECK(found.missing_nodes.empty());
  REQUIRE(found.spans.size() > 1000);
  CHECK(found.spans.back().start.ns == static_cast<std::int64_t>(found.spans.size()));
}

TEST_CASE("span exchange: a response that is cut or changed never adds a span that was not sent") {
  runtime::ephemeral_channel channel, peer_channel;
  traced_node node("a", channel), peer("b", peer_channel);
  peer.tracer.finish(peer.start(1, 10, 20));
  runtime::random_source random(1);
  bool cut = true;
  const auto to_peer = channel.subscribe("spans/1/request", [&](std::string_view topic, bytes_view payload) {
    CHECK(peer_channel.publish(topic, payload));
  });
  const auto from_peer = peer_channel.subscribe("spans/1/response/a", [&](std::string_view topic, bytes_view payload) {
    bytes damaged(payload);
    const auto position = random.next() % damaged.size();
    if (cut)
      damaged.resize(position);
    else
      damaged[position] = static_cast<char>(random.next());
    CHECK(channel.publish(topic, damaged));
  });
  for (int round = 0; round < 1000; ++round) {
    cut = round % 2 == 0;
    CHECK(node.gather({"b"}).spans.size() <= (cut ? 0U : 1U));
  }
}

}  // namespace bv::edge
