#pragma once

#include <memory>
#include <string>

#include "runtime/region/site.hpp"
#include "sim/region/sim_folder.hpp"
#include "sim/world/virtual_time.hpp"

namespace bv::sim {

class region_pair;

/// A second live copy of a primary's node: a single node with the same name on the region links, at an address that no
/// other node lists. It has no clients and runs no sagas. The checkers do not observe it, so they report whatever a
/// follower reads from it or writes to it. It must live as long as the world's nodes. One thread.
class primary_copy {
 public:
  /// `folder`: for its files in the tier `rocks`.
  primary_copy(runtime::region::site_options options, region_pair& regions, const std::string& folder);
  ~primary_copy();

  /// To be filled before start().
  [[nodiscard]] node_disk& disk() { return disk_; }
  /// `state`: the original's stored role.
  result<void> start(const runtime::region::stored& state, duration lasts);

 private:
  struct process;

  void run_turns();
  void crash();

  const runtime::region::site_options options_;
  region_pair& regions_;
  event_heap& time_;
  const std::uint64_t seed_;
  node_clock clock_;
  node_disk disk_;
  sim_folder folder_;
  timestamp started_at_, ends_at_;
  std::unique_ptr<process> process_;
};

}  // namespace bv::sim
