#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/time.hpp"

namespace bv::sim {

/// A span that a node has finished, as if a collector had received it at once.
struct observed_span {
  std::string trace_id;
  std::uint64_t id = 0, parent_id = 0;  ///< the parent is 0 for a client's request
  std::string name;
  timestamp started;           ///< by the world's clock; may be too early if the node's clock was wrong
  std::string saga = {};       ///< the ID of the saga that it is about, if any
  std::int64_t iteration = 0;  ///< of that saga
  bool is_step = false;        ///< a step or its compensation
};

/// What the nodes have traced until the run came to rest.
struct observed_traces {
  std::vector<observed_span> spans;
  /// When a node last ended or a shard last changed its leader, either of which loses open spans. 0: never.
  timestamp last_interruption;
  timestamp collected_at;
};

}  // namespace bv::sim
