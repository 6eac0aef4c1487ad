#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>

#include "base/time.hpp"

namespace bv::runtime {

/// Every bound of the runtime, with its default. What a config file may change is named there.
struct limits {
  /// Commands and views that a shard has admitted and not answered; beyond it: `overloaded`.
  std::uint32_t in_flight_per_shard_max = 4096;
  /// Batches of a shard that are being written; what comes meanwhile waits in the open one.
  std::uint32_t batches_in_flight_max = 2;
  /// While a single node has fewer uncommitted batches, a batch that a saga waits for is exempt from that limit. A lone
  /// saga then never waits for the disk between two steps, and batches still grow under load.
  std::uint32_t early_batches_max = 16;
  /// An open batch this large is handed to the journal without waiting for the mailbox to run dry.
  std::size_t batch_size_bytes_max = std::size_t{1} << 20;
  /// Entities that a shard keeps in memory; the longest unused goes first.
  std::uint32_t live_entities_per_shard_max = 65'536;
  /// The estimated memory of a node's entities. Each shard has an equal share.
  std::size_t live_entities_bytes_max = std::size_t{1} << 30;
  /// An entity that nobody asked for this long leaves the memory.
  duration idle_before_passivation = std::chrono::minutes{10};
  /// How long a command id is remembered, and how many of one entity at most.
  duration remember_for = std::chrono::hours{24};
  std::uint32_t remembered_per_entity_max = 10'000;
  /// Deadline of a request that names none.
  duration default_deadline = std::chrono::seconds{10};
  /// A read model that has taken in what was new waits this long for more: under load one step brings many events.
  duration projection_rest = std::chrono::milliseconds{5};
  /// A read model writes its changed rows after this delay, or as soon as it has this many. The number bounds how long
  /// one write occupies the read model.
  duration projection_write_delay = std::chrono::seconds{5};
  std::uint32_t projection_unwritten_rows_max = 16'384;
  /// What a read model or a subscription takes in of a shard's log at once:
  /// large enough to make a write worth it, small enough to let others run.
  std::size_t log_page_size_bytes_max = std::size_t{256} << 10;
  /// What a client is told to wait after `overloaded`.
  int overloaded_retry_after_ms = 100;
  std::size_t command_size_bytes_max = std::size_t{1} << 20;
  std::size_t command_id_size_bytes_max = 256;
  /// An entity that leaves the memory, or a saga that waits, with so many events since its last snapshot gets another.
  std::uint32_t events_before_passivation_snapshot = 16;
  /// An entity whose records since its last snapshot lie in so many batches gets the next one early.
  std::uint32_t batches_before_early_snapshot = 512;
  /// A cluster member's shard handles its other mail, such as heartbeats, after it has spent this long on requests.
  duration request_slice = std::chrono::milliseconds{20};
};

}  // namespace bv::runtime
