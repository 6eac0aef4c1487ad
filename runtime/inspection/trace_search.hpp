#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

struct trace_question {
  std::string id;                                      ///< the 32 digits of a W3C trace id
  timestamp near;                                      ///< the search spreads from this moment, to both sides
  std::function<bool(const logged_event&)> shown;      ///< the others are neither given nor counted
  std::size_t events_max = 1000;                       ///< it ends with the step that has brought so many
  std::size_t read_bytes_max = std::size_t{32} << 20;  ///< of the log, over all shards
  std::vector<storage::shard_id> shards = {};          ///< those to search; empty: all
};

struct trace_found {
  std::vector<logged_event> events;  ///< in the order of time
  /// What was written between the two has been looked at in every shard. Nothing: up to that end of the log.
  std::optional<timestamp> from, until;
};

/// The committed events that bear a trace id. Touches the disk.
result<trace_found> search_trace(storage::journal& journal, event_log& log, const trace_question& asked);

}  // namespace bv::runtime
