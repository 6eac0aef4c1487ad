#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/hash.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "sim/observe/service_effect.hpp"
#include "sim/observe/spans.hpp"
#include "storage/types.hpp"

/// What can be seen of a run from outside of the code under test: what clients sent and
/// heard, and what is on the disks. Checkers judge by this alone, and by code of their own.
namespace bv::sim {

struct observed_event {
  std::uint16_t ordinal = 0;
  std::string_view name;  ///< member of the contract's Event union; lives as long as the contract
  bytes payload;          ///< Cap'n Proto message, root: that Event struct
  /// If the event has been converted by an upcaster: its ordinal in the log and in receipts.
  std::optional<std::uint16_t> stored_ordinal = {};
};

/// A record that is committed: on the node's disk, in a whole batch.
struct observed_record {
  std::uint16_t node = 0;
  storage::shard_id shard;
  storage::log_index index;
  storage::event_offset first_offset;  ///< of its first event
  entity_key entity;
  std::uint64_t version = 0;  ///< after it
  timestamp decided_at;       ///< by the node's clock
  timestamp committed_at;     ///< by the world's; for what a crash let through, when the node came back
  timestamp wake_before, wake_after;
  hash128_value command_id;  ///< zero: none
  std::string principal;
  bool refused_for_now = false;
  std::vector<observed_event> events;
  timestamp stamp = {};     ///< of its batch, by the hybrid logical clock
  std::uint64_t epoch = 0;  ///< the restore epoch
  std::string trace = {}, correlation = {};
};

/// One thing that a client asked, over all its attempts.
struct operation {
  std::string client, user;
  std::uint16_t node = 0;
  entity_key entity;
  std::string command;  ///< empty: a view
  bool stale = false;   ///< a view for which what the node has will do
  bytes body;           ///< the encoded command
  std::string command_id;
  timestamp invoked;   ///< by the world's clock
  timestamp returned;  ///< 0: nothing was heard, it may have happened
  timestamp reached;   ///< a node, by its last copy
  std::uint32_t attempts = 0;

  struct accepted {
    std::uint64_t version = 0;
    std::vector<std::uint16_t> events;
  };
  struct seen {
    std::uint64_t version = 0;
    bytes state;
    std::uint16_t by = 0;    ///< number of the node that showed it
    std::uint64_t life = 0;  ///< counts that node's processes
  };
  struct refused {
    error why;  ///< a rejection that will stand: nothing happened
  };
  struct unknown {};  ///< gave up, or the run ended: may have happened
  std::variant<unknown, accepted, seen, refused> outcome;
  bool rolled_back = false;  ///< a restore may have undone it, so it is not checked
  std::uint64_t epoch = 0;   ///< with regions: of the history of the node that responded
};

/// What a node says of itself while it runs.
struct node_load {
  std::uint16_t node = 0;
  std::int64_t entities_live = 0, entities_live_max = 0;  ///< the second is what the run's limits allow
  std::int64_t in_flight = 0, in_flight_max = 0;
  bool serving = false;
  std::int64_t entity_bytes = 0, entity_bytes_max = 0;  ///< of all entities in memory, and the budget
  std::int64_t entity_bytes_peak = 0;                   ///< of the largest one so far
  std::int64_t records_uncommitted = 0;                 ///< includes those for which no request waits
};

/// The primary service's own books, in minor units.
struct processor_books {
  std::int64_t held = 0, taken = 0, given_back = 0;
};

/// The rows of a read model by their keys.
using read_model_rows = std::map<bytes, bytes>;

/// All of a run when it is over.
struct observations {
  timestamp now;                         ///< world's clock when the disks were read
  std::vector<operation> history;        ///< in the order of `invoked`
  std::vector<observed_record> records;  ///< in the order of `committed_at`; within a shard in that of the log
  std::vector<node_load> loads;          ///< now and then while it ran, in that order
  processor_books processor;
  /// Sagas that lost records in a restore, by system and id, with the amount that each may have moved. The primary
  /// service is not restored, so its books may differ by that much.
  std::map<std::pair<std::uint16_t, std::string>, std::int64_t> rolled_back_sagas;
  /// The state of every entity that has one, as the node says at the very end, by node and key.
  struct last_state {
    std::uint16_t node = 0;
    entity_key entity;
    std::uint64_t version = 0;
    bytes state;
    timestamp asked_at;  ///< by the world's clock: what was committed before is in it
  };
  std::vector<last_state> states;
  /// A read model as it was kept up to date, and as it is after a rebuild from the first event.
  struct read_model {
    std::uint16_t node = 0;
    std::string name;
    read_model_rows kept, rebuilt;
    std::vector<bool> shards = {};  ///< by shard: whether the node has its rows; empty: all
  };
  std::vector<read_model> read_models;
  observed_traces traces = {};
  /// Those that a primary committed after the cut of a promotion, and those of sagas that a restore discarded.
  std::vector<observed_record> lost_records = {};
  bool has_lost_records = false;  ///< of any entity, by a restore, a forced promotion or an operator's mistake
  std::map<std::string, std::vector<service_effect>, std::less<>> effects = {};  ///< by scripted service
};

/// What a node has sent to the other nodes, without the transport's own messages and headers.
struct sent_frames {
  std::uint64_t frames = 0, size_bytes = 0;
};

}  // namespace bv::sim
