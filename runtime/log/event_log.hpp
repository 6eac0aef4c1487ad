#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/bytes.hpp"
#include "base/entity_key.hpp"
#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/log/event_kinds.hpp"
#include "storage/types.hpp"

namespace bv::runtime {

/// One committed event with everything that its envelope needs.
struct logged_event {
  storage::shard_id shard;
  storage::event_offset offset;
  entity_key entity;
  std::uint64_t version = 0;  ///< of the entity with this event
  std::uint16_t ordinal = 0;  ///< member of the contract's Event union
  bytes payload;
  timestamp at;
  std::string principal, trace, correlation;
  timestamp stamp = {};     ///< of its batch: greater than the stamp of each of its causes
  std::uint64_t epoch = 0;  ///< restore epoch in which it was written: storage/backup/epoch.hpp
  /// Set by upcasting_log if the conversion failed. `ordinal` is then that of the new event, but `payload` is the old.
  std::shared_ptr<const error> upcast_fault = {};
};

/// A logged_event whose texts and payload belong to another object.
struct borrowed_event {
  storage::shard_id shard;
  storage::event_offset offset;
  std::string_view entity;        ///< "default/order/o-17"
  std::string_view tenant, type;  ///< parts of `entity`
  std::uint64_t version = 0;
  std::uint16_t ordinal = 0;
  bytes_view payload;
  timestamp at;
  std::string_view principal, trace, correlation;
  timestamp stamp = {};
  std::uint64_t epoch = 0;
  const error* upcast_fault = nullptr;

  [[nodiscard]] std::string_view type_and_id() const { return entity.substr(tenant.size() + 1); }
};
borrowed_event borrowed_from(const logged_event& event);
/// Reuses the memory of `copy`. Error: `bad_address`.
result<void> copy_event(const borrowed_event& event, logged_event& copy);

/// A position in the logs of all shards: for each the offset of the last event dealt with. Its text form is
/// opaque to clients and fits a header.
struct log_cursor {
  std::vector<storage::event_offset> offsets;  ///< by shard number
  std::uint64_t epoch = 0;                     ///< restore epoch in which the offsets were read
  friend bool operator==(const log_cursor&, const log_cursor&) = default;
};
std::string to_text(const log_cursor& cursor);
/// The error names what is wrong with the text. The cursor of a node with another shard count is refused.
result<log_cursor> parse_cursor(std::string_view text, std::size_t shard_count);
/// For those who don't know how many shards the node has.
result<log_cursor> parse_cursor(std::string_view text);
/// All offsets together: how many events it has passed.
std::uint64_t total_of(const log_cursor& cursor);

/// A stretch of one shard's log.
struct event_page {
  std::vector<logged_event> events;
  storage::event_offset through;  ///< the cursor after the page, past filtered events too
  bool at_end = false;            ///< nothing more is committed now
};

/// An event_page whose events were not copied out of their batches.
struct borrowed_page {
  std::vector<borrowed_event> events;
  storage::event_offset through;
  bool at_end = false;
  std::vector<std::shared_ptr<const void>> owners = {};  ///< of the memory that the events refer to
};
borrowed_page borrowed_from(event_page page);

/// Whether a read has to be repeated because its events are on their way from another node.
inline bool is_pending(const error& why) { return why.code == "log_pending"; }

/// Committed events in order, for everything that follows the log. Threads: any; read() may touch the disk.
///
/// A read of a shard that the node does not hold may need another node (ADR 0064). It then waits, and can fail with
/// `shard_unavailable`. On a thread that must not wait it fails with `log_pending` instead, and the handlers of follow()
/// are called when the same read is worth repeating. Both errors are of kind `unavailable`.
class event_log {
 public:
  virtual ~event_log() = default;
  virtual std::uint16_t shard_count() const = 0;
  /// Events of a shard after `after`: those that are wanted, or all if nothing is
  /// named. Reads about `size_bytes_max` of the log at most, at least one batch.
  /// Error `offset_dropped` if retention has taken something of it that is wanted.
  virtual result<event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                  std::span<const event_interest> wanted) = 0;
  result<event_page> read(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max) {
    return read(shard, after, size_bytes_max, {});
  }
  /// As read(), and passes over what retention has taken: for those whose cursor it waits for.
  virtual result<event_page> read_kept(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                       std::span<const event_interest> wanted) {
    return read(shard, after, size_bytes_max, wanted);
  }
  /// As read(), for a reader that does not keep the events.
  virtual result<borrowed_page> borrow(storage::shard_id shard, storage::event_offset after, std::size_t size_bytes_max,
                                       std::span<const event_interest> wanted);
  /// As read_kept(), for such a reader.
  virtual result<borrowed_page> borrow_kept(storage::shard_id shard, storage::event_offset after,
                                            std::size_t size_bytes_max, std::span<const event_interest> wanted);
  /// Offset of the last committed event.
  virtual storage::event_offset end(storage::shard_id shard) const = 0;
  /// The current restore epoch; 0 if the log was never restored.
  virtual std::uint64_t epoch() const { return 0; }
  /// Offset of the last event of that restore epoch or an earlier one.
  virtual result<storage::event_offset> end_of_epoch(storage::shard_id shard, std::uint64_t) { return end(shard); }
  /// Whether this node leads the shard: of those who act on its events, the ones here are to do it. Elsewhere they only
  /// keep up.
  virtual bool led_here(storage::shard_id) const { return true; }
  /// Whether the shard's log and entity index are on this node. When it changes, the handlers of follow() are called
  /// with all kinds. The files of a shard are removed only after it has become false.
  virtual bool holds(storage::shard_id) const { return true; }
  /// All events of one entity after a version, oldest first, at most `count_max`.
  virtual result<std::vector<logged_event>> history(const entity_key& entity, std::uint64_t after_version,
                                                    std::size_t count_max) = 0;
  /// Calls `grown` whenever a shard's end has moved, with what may be in the growth, or its
  /// leadership, until the returned handle is destroyed. On any thread; must not block.
  using growth_handler = std::function<void(storage::shard_id, const event_kinds&)>;
  virtual std::shared_ptr<void> follow(growth_handler grown) = 0;

  // Events that a crash may still lose, for readers that keep the rules of order/commit_order.hpp. Only a single node
  // offers them.
  /// Offset of the last event that is appended to the journal; at least end().
  virtual storage::event_offset appended_end(storage::shard_id shard) const { return end(shard); }
  /// As read(), beyond end(). The page does not advance if the event after `after` has been committed meanwhile.
  virtual result<event_page> read_appended(storage::shard_id, storage::event_offset after, std::size_t,
                                           std::span<const event_interest>) {
    return event_page{.events = {}, .through = after, .at_end = true};
  }
  /// As follow(), for appended_end().
  virtual std::shared_ptr<void> follow_appended(const growth_handler&) { return nullptr; }
};

/// Behind the last committed event of each shard.
log_cursor ends_of(const event_log& log);

/// Where a client with this cursor continues; empty text means the beginning. A cursor from before a restore moves back
/// to the restore point, because the offsets after it belong to other events now. Errors: `bad_cursor`, those of reads.
result<log_cursor> resume_cursor(event_log& log, std::string_view text);

/// The next page of each shard that has more, as event_log::read() gives it: `at` moves past it, then `take` has it. True
/// if some shard has more still. After an error `at` may have moved; who must not miss anything reads on from a copy.
/// With `skips_dropped`, it reads as event_log::read_kept() does.
result<bool> read_on(event_log& log, log_cursor& at, std::size_t size_bytes_max, std::span<const event_interest> wanted,
                     const std::function<result<void>(event_page&)>& take, bool skips_dropped = false);

/// Some kinds of events, of one tenant or of all.
struct event_selection {
  std::vector<event_interest> interests = {};  ///< not empty
  std::string tenant = {};                     ///< empty: all
};

struct selection_start {
  storage::event_offset after;  ///< no selected event precedes this position
  std::optional<timestamp> at;  ///< of the event that follows it; nothing if none was found
};

/// Looks for the first retained event of the selection after `after`, in about `size_bytes_max` of a shard's log.
result<selection_start> find_selected(event_log& log, storage::shard_id shard, storage::event_offset after,
                                      const event_selection& selection, std::size_t size_bytes_max);

}  // namespace bv::runtime
