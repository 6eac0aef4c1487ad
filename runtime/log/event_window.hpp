#pragma once

#include <cstdint>
#include <deque>
#include <functional>

#include "base/threads/remote_rows.hpp"
#include "runtime/log/subscription.hpp"

namespace bv::runtime {

/// The events of one shard that a follower was given, or gets next, and how far it is done with all of them:
///
///     … done │ cursor │ under way, failed, done before its turn, to come │ read_until │ not read yet …
///
/// Plain state: who has it reads the log, hands over and keeps the time.
class event_window {
 public:
  struct entry {
    logged_event event;
    bool given = false, done = false;
    duration pause{};                           ///< after its last failure
    std::shared_ptr<remote_rows> fetched = {};  ///< set while its handler lacks rows of another node
  };
  /// One event that was given, and in which lead of the shard.
  struct place {
    storage::shard_id shard;
    storage::event_offset offset;
    std::uint64_t lead = 0;
  };

  explicit event_window(follow_rules rules) : rules_(rules) {}

  /// Another lead: what follows `cursor` comes again, whatever was given before.
  void begin(storage::event_offset cursor);
  /// Another node leads.
  void end() { entries_.clear(); }

  /// What follows read_until() may be added.
  [[nodiscard]] bool has_room() const { return entries_.size() < rules_.under_way_max; }
  void add(event_page page);
  /// Calls `give` for each event whose turn it is, until it is marked as given.
  void hand_over(const std::function<void(entry&)>& give);
  [[nodiscard]] place place_of(const entry& one) const { return {one.event.shard, one.event.offset, lead_}; }
  /// Null if it is done with, or what comes of it no longer counts.
  entry* find(const place& at);
  /// Moves the cursor behind what is done; false if it stays.
  bool advance();

  [[nodiscard]] bool empty() const { return entries_.empty(); }
  [[nodiscard]] storage::event_offset cursor() const { return cursor_; }
  [[nodiscard]] storage::event_offset read_until() const { return read_until_; }

 private:
  follow_rules rules_;
  std::uint64_t lead_ = 0;
  storage::event_offset cursor_, read_until_;
  std::deque<entry> entries_;
};

}  // namespace bv::runtime
