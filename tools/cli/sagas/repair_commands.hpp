#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "base/schema/sagas/saga.hpp"
#include "protocols/command_line/manner.hpp"
#include "protocols/rpc/node_client.hpp"

namespace bv::tools {

/// Selects parked runs. An empty or zero member matches all.
struct dead_letter_filter {
  std::string definition;
  std::uint32_t version = 0;
  std::string step;  ///< a pattern with *
  std::string code;
  bool all = false;  ///< no other member is needed

  friend bool operator==(const dead_letter_filter&, const dead_letter_filter&) = default;
};

struct repair_options {
  std::string command;                ///< redrive, discard, skip, supply or compensate
  std::vector<std::string> ids = {};  ///< empty: the runs that match `filter`
  dead_letter_filter filter = {};
  std::string reason = {};
  std::string result = {};  ///< of a supply
  std::uint16_t call = 0;   ///< of a skip or a supply, from 1; 0: the calls that failed
  bool dry_run = false;
  /// Asks the operator before a filtered set is repaired. Null: it is confirmed.
  std::function<bv::result<void>(const std::string& question)> confirm = {};
};

/// Sends the command to each run, also after one has rejected it. With IDs, the error is the first rejection. With a
/// filter, it is `repair_incomplete`. A run that no longer matches the filter when its turn comes is left alone.
result<void> run_repair(rpc::node_client& node, const repair_options& options, const client_manner& how);

/// `bv deadletters show`: the run's state, and the repairs that fit it.
result<void> run_dead_letter_show(rpc::node_client& node, const std::string& id, const client_manner& how);

/// The error that has parked a run.
sagas::run::fault parking_fault(const sagas::run::state& state);

}  // namespace bv::tools
