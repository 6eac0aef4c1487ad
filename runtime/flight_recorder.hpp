#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "runtime/clock.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

enum class flight_kind : std::uint8_t {
  // Kept if slow, or while somebody wants details.
  hand_over,   ///< a request waits in its shard's mailbox
  forwarded,   ///< a request waits for a leader, and for its answer
  recovery,    ///< an entity is read back
  decision,    ///< rules run
  commit,      ///< a batch, from its sealing until it is committed
  service,     ///< a saga waits for somebody outside
  read_model,  ///< one turn
  // Always kept.
  fsync,  ///< one write of the journal
  election,
  flush,
  compaction,
  write_stall,
};
inline constexpr std::size_t flight_kind_count = static_cast<std::size_t>(flight_kind::write_stall) + 1;
std::string_view to_string(flight_kind kind);

/// What an entry says besides its times.
struct flight_subject {
  std::optional<storage::shard_id> shard = {};
  std::string about = {};
  std::uint64_t size_bytes = 0;
};

struct flight_entry {
  flight_kind kind;
  timestamp began;
  duration took;
  flight_subject subject;
  std::uint32_t shorter = 0;  ///< others of its kind that ended in the same millisecond, and are not kept
};

/// What a node did in its last seconds, for whoever asks afterwards why it was slow. It is always on. Each kind has a ring
/// of its own, so that what is frequent does not push out what is rare; of the frequent kinds the longest of each
/// millisecond is kept, so that a ring covers 16 s at least. Threads: any.
class flight_recorder {
 public:
  static constexpr duration slow = std::chrono::milliseconds{10};
  static constexpr std::size_t entries_per_kind_max = 16'384;

  /// `time` must outlive it.
  explicit flight_recorder(const clock& time) : time_(time) {}

  [[nodiscard]] timestamp now() const { return time_.now(); }

  /// `describe` gives the flight_subject, and is called only for what is kept.
  template <class Describe>
  void note(flight_kind kind, timestamp began, timestamp ended, const Describe& describe) {
    if (kind >= flight_kind::fsync || ended - began >= slow || detailed())
      add({kind, began, ended - began, describe()});
  }
  /// Of what has just ended.
  void note(flight_kind kind, duration took, flight_subject subject) {
    const auto ended = now();
    note(kind, ended - took, ended, [&] { return std::move(subject); });
  }

  /// Keeps everything for as long as the handle is held, which must not outlive the recorder. Under load a ring then
  /// covers a fraction of a second.
  [[nodiscard]] std::shared_ptr<void> in_detail();

  /// What has ended at `from` or later, in the order in which it began.
  [[nodiscard]] std::vector<flight_entry> since(timestamp from) const;

 private:
  struct ring {
    mutable std::mutex mutex;
    std::deque<flight_entry> entries;
  };

  [[nodiscard]] bool detailed() const { return details_wanted_.load(std::memory_order_relaxed) > 0; }
  void add(flight_entry entry);

  const clock& time_;
  std::atomic<int> details_wanted_{0};
  std::array<ring, flight_kind_count> rings_;
};

}  // namespace bv::runtime
