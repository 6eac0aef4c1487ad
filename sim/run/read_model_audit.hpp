#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "runtime/log/projection.hpp"
#include "sim/observe/observation.hpp"

namespace bv::sim {

/// Computes a read model from the committed records without the runtime's help, in (stamp, shard) order.
class read_model_audit {
 public:
  /// Uses the records of that system, which must be in log order within each shard. `rules` must outlive it.
  read_model_audit(const runtime::projection& rules, const std::vector<observed_record>& records, std::uint16_t system,
                   std::uint16_t shard_count = 1);

  /// Tests a claim of event_order::per_entity with shuffles that keep only each entity's order. Returns what refutes
  /// it, or an empty string.
  [[nodiscard]] std::string check_order_claim(std::uint64_t seed) const;
  /// How a node's rows differ from the reference; empty if they do not. `shards`: as sim_node::shards_of().
  [[nodiscard]] std::string compare(const read_model_rows& rows, const std::vector<bool>& shards = {}) const;
  /// Tests the claim of a per-shard read model that no event uses a row of another shard. Returns what refutes it, or
  /// an empty string.
  [[nodiscard]] std::string check_shard_claim() const;

 private:
  class table;
  using event_sequence = std::vector<const runtime::logged_event*>;
  /// Collects the entities whose events read or write `watched`, if that is not null.
  result<read_model_rows> build(const event_sequence& events, const bytes* watched = nullptr,
                                std::set<std::string>* users = nullptr) const;
  [[nodiscard]] result<read_model_rows> build_tagged(runtime::per_shard_rows layout, std::uint16_t shard_count) const;
  [[nodiscard]] event_sequence in_stamp_order() const;
  [[nodiscard]] std::vector<event_sequence> shuffles(std::uint64_t seed) const;

  const runtime::projection& rules_;
  std::vector<runtime::logged_event> events_;
  result<read_model_rows> reference_;
  result<read_model_rows> tagged_reference_;  ///< of a per-shard read model
};

}  // namespace bv::sim
