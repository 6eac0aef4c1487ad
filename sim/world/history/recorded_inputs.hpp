// How a simulated node takes in the [[history]] and [[query]] tables of its plan.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "runtime/node/node.hpp"
#include "sim/plan/plan.hpp"

namespace bv::sim {

/// Makes the aggregate types with a history accept history_command(), and removes subscribers and schedules if the plan has
/// no reactions. `what` must outlive the node.
void apply_history_tables(const plan& what, runtime::node_options& node);

/// Appends the next events of plan::history[index] without a decision. Events whose versions the entity already has are
/// skipped, so the command can be repeated.
bytes history_command(std::size_t index);

/// The results of a plan's [[query]] tables. One thread.
class scripted_queries {
 public:
  /// `what` must outlive it.
  explicit scripted_queries(const plan& what) : what_(what) {}

  /// Nothing if the plan has no table for the query. Its last table repeats.
  std::optional<result<bytes>> next_result(std::string_view query);

 private:
  const plan& what_;
  std::map<std::string, std::size_t> used_;
};

}  // namespace bv::sim
