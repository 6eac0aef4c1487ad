#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <vector>

#include "base/hash.hpp"
#include "runtime/clock.hpp"
#include "runtime/read_models/pending_events.hpp"
#include "runtime/region/merge/importer.hpp"
#include "runtime/region/merge/outbox_types.hpp"

namespace bv::runtime::region {

/// One node's copy of the outbox, in memory. It follows the local cluster's log, and also the mirror, in which it
/// recognizes imported events by their content. Threads: one at a time.
class outbox_log {
 public:
  /// Beyond this, mergeable commands are rejected.
  static constexpr std::size_t size_bytes_max = std::size_t{256} << 20;
  /// How long an event waits for the mirror to reach the cut that its decision saw. The only node that had that cut may
  /// have failed.
  static constexpr duration cause_wait_max = std::chrono::seconds{1};

  struct environment {
    event_log& local;
    event_log& mirror;
    std::function<timestamp()> mirror_time;  ///< of the applied cut
    const clock& time;
    pending_events& pending;
    /// Called for each new event that the mirror lacks.
    std::function<void(const logged_event&)> on_pending;
  };

  /// Reads the outbox after `confirmed`, an offset up to which the primary has everything.
  outbox_log(environment env, const type_list& mergeable, std::uint64_t confirmed);

  /// Reads what is new in both logs.
  result<void> catch_up();
  /// False if the last catch_up() left an event waiting for its causes.
  [[nodiscard]] bool is_current() const { return !blocked_since_; }
  /// The offset of the last event that the local cluster has committed on this node.
  [[nodiscard]] storage::event_offset end() const { return env_.local.end(outbox_shard); }
  /// Whether the last catch_up() has read up to an earlier end().
  [[nodiscard]] bool has_read(storage::event_offset offset) const { return is_current() || local_cursor_ >= offset; }
  /// Whether catch_up() has more to do once the mirror's time advances.
  [[nodiscard]] bool waits_for_mirror() const { return !is_current() || !confirmations_.empty(); }

  /// Between these calls, the log remembers the entity's versions even if it has no pending events.
  void pin(const entity_key& entity) { ++entities_[entity].pins; }
  void unpin(const entity_key& entity);
  /// A pinned entity's version in the outbox; 0 if no event of it has been read since it was last forgotten.
  [[nodiscard]] std::uint64_t outbox_version(const entity_key& entity) const { return entities_.at(entity).version; }
  /// `base` evolved by the events that it lacks. `base` was requested from the mirror while the entity was pinned.
  /// Nothing if it is too old: an event has been imported since.
  result<std::optional<entity_view>> with_pending(const aggregate_type& type, const entity_key& entity,
                                                  entity_view base);

  /// For the importer. A position is the offset of a record's last event.
  [[nodiscard]] std::optional<importer::numbered_record> record_after(std::uint64_t position) const;
  [[nodiscard]] std::uint64_t confirmed() const { return confirmed_; }
  /// The mirror's time in the latest confirmation.
  [[nodiscard]] timestamp confirmed_time() const { return confirmed_time_; }
  /// The confirmed offset that this node's mirror has reached.
  [[nodiscard]] std::uint64_t released() const { return released_; }
  [[nodiscard]] std::size_t record_count() const { return records_.size(); }
  [[nodiscard]] bool is_full() const { return size_bytes_ >= size_bytes_max; }

 private:
  /// The mirror can show an import before this node's replica of the outbox has the event.
  static constexpr std::size_t mirrored_events_max = 4096;
  static constexpr std::size_t page_size_bytes_max = std::size_t{256} << 10;

  using event_list = std::vector<pending_events::event_ptr>;

  struct evolved_state {
    std::uint64_t base_version = 0;
    std::uint64_t through = 0;  ///< the offset of the last event that `view` includes
    entity_view view;
  };

  struct entity_entry {
    std::map<std::uint64_t, pending_events::event_ptr> events;  ///< that the mirror lacks, by offset
    std::uint64_t version = 0;                                  ///< in the outbox
    std::uint64_t mirror_version_min = 0;                       ///< includes every event that has left `events`
    std::optional<evolved_state> cached;
    std::size_t pins = 0;
  };

  result<void> read_mirror();
  void on_mirrored(const logged_event& event);
  result<void> read_local();
  result<void> add_progress(const logged_event& event);
  bool has_causes(timestamp mirror_time);
  void add(logged_event event);
  void drop_through(std::uint64_t offset);
  void remove(const pending_events::event_ptr& event);

  const environment env_;
  std::vector<event_interest> interests_;
  log_cursor mirror_cursor_;
  storage::event_offset local_cursor_;
  std::uint64_t confirmed_, released_ = 0;
  timestamp confirmed_time_;
  std::deque<outbox::confirmed> confirmations_;  ///< that this node's mirror has not reached
  std::optional<timestamp> blocked_since_;
  timestamp causes_waived_;

  std::deque<event_list> records_;
  std::size_t size_bytes_ = 0;
  std::map<entity_key, entity_entry> entities_;
  std::multimap<hash128_value, pending_events::event_ptr> by_content_;  ///< the events of `entities_`
  std::map<hash128_value, std::uint64_t> mirrored_versions_;            ///< of the mirror's latest events, by content
  std::deque<hash128_value> mirrored_order_;
};

}  // namespace bv::runtime::region
