#pragma once

#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <mutex>
#include <span>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/time.hpp"

namespace bv::runtime {

/// A number that only grows. Threads: any; exact, unordered.
class counter {
 public:
  void add(std::uint64_t n = 1) { value_.fetch_add(n, std::memory_order_relaxed); }
  [[nodiscard]] std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> value_{0};
};

/// A number that goes up and down.
class gauge {
 public:
  void set(std::int64_t n) { value_.store(n, std::memory_order_relaxed); }
  /// Returns the new value.
  std::int64_t add(std::int64_t n) { return value_.fetch_add(n, std::memory_order_relaxed) + n; }
  [[nodiscard]] std::int64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::int64_t> value_{0};
};

/// One observation of a histogram, with the trace in which it was made.
struct exemplar {
  std::array<char, 32> trace_id{};  ///< hexadecimal digits
  std::uint64_t value = 0;
  timestamp at;  ///< 0 if there is no exemplar
};

/// Counts observations in buckets that double from 1 up to 2^25: microseconds reach 33 s, sizes 33 million.
/// A reader may see an observation in the sum and not yet in its bucket.
class histogram {
 public:
  static constexpr std::size_t bucket_count = 27;  ///< the last one has no upper bound

  void observe(std::uint64_t value);
  /// Makes an observed value the exemplar of its bucket. `traceparent` must belong to a trace that is being recorded. It
  /// never waits: if another thread is using the exemplars, the bucket keeps its previous one.
  void set_exemplar(std::uint64_t value, std::string_view traceparent, timestamp at);
  /// Inclusive upper bound of a bucket but the last.
  static std::uint64_t upper_bound(std::size_t bucket) { return std::uint64_t{1} << bucket; }

  struct view {
    std::array<std::uint64_t, bucket_count> buckets{};  ///< not cumulative
    std::uint64_t sum = 0;
    std::uint64_t count = 0;
    std::array<exemplar, bucket_count> exemplars{};  ///< the latest of each bucket
    void add(const view& other);
  };
  [[nodiscard]] view read() const;

 private:
  std::array<std::atomic<std::uint64_t>, bucket_count> buckets_{};
  std::atomic<std::uint64_t> sum_{0};
  mutable std::mutex exemplars_mutex_;
  std::array<exemplar, bucket_count> exemplars_{};
};

class aggregate_type;

/// A counter for each event of each aggregate type. Threads: any, after the last add_type().
class event_counters {
 public:
  void add_type(const aggregate_type& type, std::size_t event_count);
  /// Ignores unknown types and ordinals.
  void add(const aggregate_type& type, std::uint16_t ordinal);
  /// The type and the ordinal must be known.
  [[nodiscard]] std::uint64_t value(const aggregate_type& type, std::uint16_t ordinal) const;

 private:
  std::unordered_map<const aggregate_type*, std::vector<counter>> by_type_;
};

/// What one shard tells about itself. Written by the shard's actor and its router, read by the exporter.
struct shard_metrics {
  counter commands_accepted, commands_rejected, commands_repeated;
  counter commands_overloaded;  ///< refused at admission
  counter commands_timed_out;
  counter commands_unavailable;  ///< no leader responded, or the write failed
  counter views;
  counter events;
  event_counters events_by_type;
  counter entities_loaded, entities_passivated, snapshots_taken, wake_ups;
  gauge entities_live;
  gauge entities_live_bytes;  ///< estimated
  gauge entity_bytes_peak;    ///< the largest estimate of one entity since the start
  gauge in_flight;            ///< admitted and not answered
  gauge records_uncommitted;  ///< each keeps its entity in memory
  histogram command_us;       ///< from admission to answer
  histogram batch_records;
  histogram batch_bytes;
};

/// A reading of a node's ephemeral_channel.
struct ephemeral_counts {
  std::uint64_t published = 0;  ///< on this node
  std::uint64_t sent = 0;       ///< copies that a link to another node accepted
  std::uint64_t delivered = 0;  ///< calls of local subscribers
  std::uint64_t dropped = 0;    ///< copies that a link rejected, and invalid messages from other nodes
  std::uint64_t subscriptions = 0;
};

}  // namespace bv::runtime
