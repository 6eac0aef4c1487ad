// A reader copies the committed batches of some shards from a source on another node:
//
//     reader                                   source
//       Open(positions, credit)          →     closes a cut, and compares the positions with its log
//       stages the pages                 ←     Update(pages) …  while there is credit
//       Credit, once they are durable    →
//       commits the cut                  ←     Update(pages, cut), then continues with its latest cut
//
// The source keeps only a position per shard, so a slow reader costs it nothing. Nothing is retransmitted: after a lost
// frame or link, the reader opens a new stream from what it has staged.
//
// Lag needs no common clock. The reader's frames carry its monotonic time, from which the source derives a lower bound
// for that clock at the moment when it asked for a cut. The lag is the time since then, plus at most one transit time.
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <string_view>

#include "base/schema/cluster/remote_log.hpp"
#include "base/time.hpp"
#include "runtime/cluster/interconnect.hpp"

namespace bv::runtime::remote_log {

/// Batches that are sent and not yet durable at the reader. It leaves room for other frames in the link's window.
inline constexpr std::size_t window_bytes = std::size_t{3} << 20;
/// An update is sent once its batches reach this size.
inline constexpr std::size_t update_bytes = std::size_t{256} << 10;
/// Each side sends a frame at least this often, and gives the stream up after `silence_max` without one.
inline constexpr duration keepalive_interval = std::chrono::milliseconds{500};
inline constexpr duration silence_max = std::chrono::seconds{4};

/// The code of the error for a reader whose log is not a prefix of the source's.
inline constexpr std::string_view history_differs = "region_history_differs";

/// The actor on which a source or reader runs. It runs no action after it has destroyed them.
struct host {
  /// False if the frame was dropped.
  std::function<bool(node_id to, const frames::content& frame)> send;
  /// Runs `action` in a later turn. A copy may be called on any thread, also after the actor has ended.
  std::function<void(duration delay, std::function<void()> action)> post;
  /// Monotonic.
  std::function<timestamp()> now;
};

}  // namespace bv::runtime::remote_log
