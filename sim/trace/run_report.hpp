#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "sim/trace/trace.hpp"

namespace bv::sim {

/// From a line on, a node takes itself for the leader of these shards.
struct lead_change {
  std::size_t line = 0;
  std::string node;
  std::vector<std::uint16_t> shards;
};

/// What the record of a line has made of an entity.
struct entity_change {
  std::size_t line = 0;
  std::string entity;  ///< "cart/ada"
  std::uint64_t version = 0;
  std::string events;  ///< JSON: [{"name": …, "payload": …}]
  std::string state;   ///< JSON; empty if it is not known
};

/// What people see of one run. A view for the time of rendering: `lines` lives elsewhere, usually in the run's trace.
struct run_report {
  std::string scenario;
  std::uint64_t seed = 0;
  bool failed = false;
  std::string verdict;  ///< "ok", "failed", or a sentence
  std::string hash;
  std::string replay;                           ///< the one command that runs it again
  timestamp beginning;                          ///< of the world; times are shown as from here
  std::vector<std::string> violations;          ///< each a sentence
  std::span<const trace_line> lines;            ///< in the order of time
  std::uint64_t dropped_lines = 0;              ///< that were not kept
  std::string shrunk;                           ///< the smaller scenario that fails as well, as its file; or empty
  std::span<const lead_change> leads = {};      ///< in the order of the lines
  std::span<const entity_change> changes = {};  ///< likewise
  std::uint64_t dropped_changes = 0;            ///< the last ones, for which there was no room
};

}  // namespace bv::sim
