#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <vector>

#include "runtime/log/event_log.hpp"
#include "runtime/partial/shard_calls.hpp"

namespace bv::runtime {

/// Registers the services that remote_reads calls. `log` must outlive them.
void serve_log_reads(shard_calls& calls, event_log& log);

/// Reads one shard's events from a replica. A thread that may wait gets the response. Any other gets `log_pending`, and
/// the response is kept until the same read is repeated. Only a few such pages are requested or kept at a time, which
/// bounds the memory here and the replica's send queue. Threads: any.
class remote_reads : public std::enable_shared_from_this<remote_reads> {
 public:
  /// Tells the readers of these kinds to repeat their reads. Called on any thread.
  using waker = std::function<void(const event_kinds&)>;

  struct page_request {
    storage::event_offset after, end;
    std::size_t size_bytes_max = 0;
    std::span<const event_interest> wanted;
    bool passes_dropped = false;
  };

  remote_reads(storage::shard_id shard, std::size_t shard_count, shard_calls& calls, waker wake);

  /// The page ends at `end` at the latest. `at_end` is not set.
  result<borrowed_page> page(const page_request& request);
  /// `end`: of the shard, as known here.
  result<std::vector<logged_event>> history(const entity_key& entity, std::uint64_t after_version,
                                            std::size_t count_max, storage::event_offset end);
  result<storage::event_offset> end_of_epoch(std::uint64_t epoch);

  /// Has failed reads repeated, and forgets old responses. Call it at least once a second.
  void expire(std::uint64_t now_ms);

 private:
  static constexpr std::size_t reads_max = 256;
  static constexpr std::uint64_t retry_after_ms = 200, kept_ms_max = 2'000;

  /// A read of a thread that may not wait. `key` and `position` identify it.
  struct pending_read {
    std::uint64_t number = 0;
    bytes key;
    std::uint64_t position = 0;
    storage::event_offset end;  ///< when it began
    event_kinds kinds;
    std::optional<result<shared_bytes>> response = {};
    std::optional<std::uint64_t> responded_ms = {};  ///< set by the next expire()
    bool was_delivered = false;
    bool is_page = false;  ///< its reader needs no earlier response again
  };

  /// `read.end` is set to that of the call that has the response.
  result<shared_bytes> fetch(std::string_view service, bytes request, pending_read& read);
  /// Discards responses that are not needed any more. False if the read has to wait. Requires the lock.
  bool make_room(const pending_read& read);
  void on_response(std::uint64_t number, result<bytes> response);
  void forget(const bytes& key, std::uint64_t position);

  const storage::shard_id shard_;
  const std::ptrdiff_t pages_max_;
  shard_calls& calls_;
  const waker wake_;
  mutable std::mutex mutex_;
  std::vector<pending_read> reads_;
  std::optional<event_kinds> rejected_kinds_;  ///< of the reads for which there was no room
  std::uint64_t next_number_ = 0;
};

}  // namespace bv::runtime
