#pragma once

#include <algorithm>
#include <caf/actor.hpp>
#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "runtime/replicas/shard_links.hpp"
#include "sim/world/sim_links.hpp"
#include "sim/world/virtual_time.hpp"

namespace bv::test {

/// The links of several nodes to each other, over a network on virtual time. A node's members are those that it was
/// told of at the beginning: none has a log that says where they have moved.
class linked_nodes {
 public:
  /// The process of the node `id` begins, and listens at `address`.
  void open(std::uint64_t id, const std::string& address, std::vector<runtime::founder> members) {
    nodes_.erase(id);
    nodes_.emplace(id, std::make_unique<node>(*this, id, address, std::move(members)));
  }
  void close(std::uint64_t id) { nodes_.erase(id); }

  /// Each node ticks once a second.
  void pass_seconds(int count) {
    for (; count > 0; --count) {
      for (const auto until = time_.now() + std::chrono::seconds{1}; time_.now() < until;) {
        if (time_.run_one()) continue;
        time_.pass_to(std::min(time_.next().value_or(until), until));
      }
      for (const auto& [id, one] : nodes_) one->links.look_for_others();
    }
  }

  /// Whom it reaches, in the order of their ids.
  [[nodiscard]] std::vector<std::uint64_t> reached_from(std::uint64_t id) const {
    std::vector<std::uint64_t> all;
    const auto hellos = nodes_.at(id)->links.reached();
    for (const auto& one : hellos) all.push_back(one.node.value);
    return all;
  }
  [[nodiscard]] bool all_reach_all() const {
    return std::ranges::all_of(
        nodes_, [this](const auto& one) { return one.second->links.reached().size() + 1 == nodes_.size(); });
  }

 private:
  struct node {
    node(linked_nodes& in, std::uint64_t id, const std::string& address, std::vector<runtime::founder> members)
        : known({.cluster = 7, .shards = 1, .replicas = 3, .founders = std::move(members)}, {}),
          net(address, ++in.lives_, in.time_, in.net_, in.board_),
          links({.node = runtime::node_id{id}, .cluster = 7, .name = "n" + std::to_string(id), .address = address},
                known, net, in.clock_, in.notes_) {
      links.connect({caf::actor{}});
      static_cast<void>(links.start({}));
    }
    ~node() { net.stop(); }

    runtime::membership known;
    sim::sim_links net;
    runtime::shard_links links;
  };

  sim::event_heap time_{timestamp{1'893'456'000'000'000'000}};
  const sim::node_clock clock_{time_};
  sim::trace log_{{}};
  sim::network net_{time_, log_, 1, {.delay = {std::chrono::milliseconds{1}, std::chrono::milliseconds{5}}}};
  sim::switchboard board_;
  std::uint64_t lives_ = 0;
  runtime::note_handler notes_ = [](const runtime::note&) {};
  std::map<std::uint64_t, std::unique_ptr<node>> nodes_;
};

}  // namespace bv::test
