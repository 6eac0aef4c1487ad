#pragma once

#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/result.hpp"
#include "runtime/log/event_log.hpp"
#include "storage/table.hpp"

namespace bv::runtime {

/// A row that is kept as an object between events, and encoded only when it is read or written. It must not change
/// once its page has been committed. Threads: any.
class decoded_row {
 public:
  virtual ~decoded_row() = default;
  [[nodiscard]] virtual bytes to_bytes() const = 0;
  /// Of the object itself, without the memory that it owns.
  [[nodiscard]] virtual std::size_t size_bytes() const = 0;

  /// As to_bytes(), but encodes once for all readers.
  [[nodiscard]] bytes cached_bytes() const {
    const std::lock_guard lock(mutex_);
    if (encoded_.empty()) encoded_ = to_bytes();
    return encoded_;
  }

 private:
  mutable std::mutex mutex_;
  mutable bytes encoded_;
};

/// Reads a table through the changes of a page that are not written yet.
class projection_rows {
 public:
  virtual ~projection_rows() = default;
  virtual result<std::optional<bytes>> get(bytes_view key) const = 0;
  virtual void put(bytes key, bytes value) = 0;
  virtual void remove(bytes key) = 0;
  /// As storage::table::scan. `visit` must not change rows.
  virtual result<void> scan(bytes_view /*from*/, bytes_view /*until*/, bool /*reverse*/,
                            const std::function<bool(bytes_view key, bytes_view value)>& /*visit*/) const {
    return failure(error_kind::internal, "not_allowed", "these rows can only be read by key");
  }

  /// As put(), for a key that must be absent. If the row is removed soon, neither change is written.
  virtual void insert(bytes_view key, bytes_view value) { put(bytes(key), bytes(value)); }
  /// As put(). The row must not grow by much more than the size of the event, which stands for it in memory limits.
  virtual void put_decoded(bytes_view key, const std::shared_ptr<decoded_row>& row) {
    put(bytes(key), row->to_bytes());
  }

  struct kept_row {
    std::shared_ptr<decoded_row> row;  ///< null if the caller has to use get()
    /// This page has stored it, so no reader has it. The caller may change it, and must then pass it to put_decoded().
    bool is_uncommitted = false;
  };
  /// The row as put_decoded() stored it.
  [[nodiscard]] virtual kept_row find_decoded(bytes_view /*key*/) const { return {}; }

  /// For a sum in a per-shard read model. With this at the end of the key, each shard has its own row, and a query adds
  /// them up. It is empty, or `shard_suffix_mark` and two bytes.
  [[nodiscard]] virtual bytes_view shard_suffix() const { return {}; }
};
inline constexpr char shard_suffix_mark = '\xff';

/// The order in which a read model needs its events.
enum class event_order : std::uint8_t {
  /// Causes before effects, and the same on every node and in every rebuild. Pauses while a shard has no leader.
  causal,
  /// Only each entity's own order. The rows must not depend on any other, which the simulator checks.
  per_entity,
};

/// A page of events whose changes another process computes. Threads: the read model's actor.
class remote_page {
 public:
  virtual ~remote_page() = default;
  /// Continues the computation without blocking; `rows` are those before the page. False: the page's `wake` will be
  /// called. After an error with a code `handler_*`, the next call tries again.
  virtual result<bool> advance(const projection_rows& rows) = 0;
  /// As projection::apply(), once advance() has returned true. Not for the events after one that fails.
  virtual result<void> apply(const logged_event& event, projection_rows& rows) const = 0;
};

class projection_view;

/// The entity whose events write a row.
struct row_owner {
  std::string entity;  ///< TYPE/ID
  /// All keys that start with so many bytes of this key have the same owner. 0: no other key is known to.
  std::size_t prefix_size = 0;
};

/// For keys whose parts are separated by slashes: the entity whose ID is the part at `index`, counted from 0.
std::optional<row_owner> owner_in_key(bytes_view key, std::size_t index, std::string_view type);

/// projection_view::get() of this, followed by a key, returns per_shard_rows::compute() of that key.
inline constexpr bytes_view computed_key_prefix("\0=", 2);

/// Declares that a row is read and written only by the events of one shard. Only the replicas of that shard then store it.
/// Events are applied in the order of each shard's log. Each function may be null, and is called on any thread.
struct per_shard_rows {
  /// Also gets the start of a range. Without an owner, all shards are asked.
  std::function<std::optional<row_owner>(bytes_view key)> owner_of = {};
  /// For an index entry: the key of the row that queries read next, or empty. See projection_view::expect().
  std::function<bytes(bytes_view key, bytes_view value)> linked_key = {};
  /// Runs many reads on one replica. They must concern only the owner of `key`. See `computed_key_prefix`.
  std::function<result<bytes>(bytes_view key, const projection_view& view)> compute = {};
  /// Every node checks that no event uses a row of another shard. Without it only the simulator does, and a node that
  /// stores all shards keeps the table that it has.
  bool is_checked = true;
};

/// Events that retention and erasure must keep, for a reader whose position is stored in an entity.
struct retention_hold {
  event_selection events;
  std::string after;  ///< a cursor; empty for the beginning of the log
};

/// A read model: a table computed from the log, event by event. Rows are written
/// atomically with the cursor, so each event counts exactly once. A pure function of the rows
/// and the event; keys that start with a zero byte belong to the runtime.
class projection {
 public:
  virtual ~projection() = default;
  /// [a-z0-9_]; names the table.
  virtual std::string name() const = 0;
  /// Raised when apply() changes its mind: the table is then rebuilt from the first event, while the old one serves.
  virtual std::uint32_t revision() const = 0;
  virtual std::vector<event_interest> interests() const = 0;
  virtual event_order order() const { return event_order::causal; }
  /// Nothing for a global read model, which is complete on every node.
  virtual std::optional<per_shard_rows> per_shard() const { return std::nullopt; }
  /// True if the rows are right although retention has dropped any of the events that its rules allow it to drop. The
  /// read model is then given the remaining events, and its types may have retention rules.
  virtual bool tolerates_retention() const { return false; }
  /// With tolerates_retention(): true if a rebuild lacks what the dropped events had added, and that is acceptable.
  /// Where a scenario drops such events, the simulator does not compare this read model with a rebuild.
  virtual bool loses_dropped_events() const { return false; }
  /// True if the read model removes an entity's rows on its `$Bv.deletes` event, whichever of the entity's earlier events
  /// it has received. Only then are those events erased from the log.
  virtual bool handles_deletion() const { return false; }
  /// False for large rows that are rarely read twice: get() then reads written rows from the table.
  virtual bool caches_rows() const { return true; }
  /// True if readers compare the rows with the cursor rows. Otherwise those are updated only when rows are written.
  virtual bool serves_cursors() const { return false; }
  /// True if a follower region also applies the `$Bv.mergeable` events that the primary does not have yet. The same
  /// events arrive again through the log, so apply() must be idempotent for them, and independent of their order.
  virtual bool applies_pending() const { return false; }
  /// An error or an exception stops the read model at this event; the rest of the node continues.
  virtual result<void> apply(const logged_event& event, projection_rows& rows) const = 0;

  /// Removes the rows of an expired saga run, which has no event for that. Rows of a run that began after `until` stay:
  /// it has reused the ID. Called more than once for a run, and only in a per-shard read model.
  virtual result<void> remove_expired_run(const entity_key& /*run*/, timestamp /*until*/,
                                          projection_rows& /*rows*/) const {
    return {};
  }

  /// True if retention asks holds() before each round.
  virtual bool holds_events() const { return false; }
  /// Computed from the read model's own table. Threads: any.
  virtual result<std::vector<retention_hold>> holds(const projection_view& /*view*/, timestamp /*now*/) const {
    return std::vector<retention_hold>{};
  }

  /// True if open_page() replaces apply(). Only the read model's own queries then wait for it.
  virtual bool is_remote() const { return false; }
  /// The events outlive the page. `wake` may be called on any thread, also after the page is gone.
  virtual std::unique_ptr<remote_page> open_page(std::span<const logged_event* const> /*events*/,
                                                 const std::function<void()>& /*wake*/) const {
    return nullptr;
  }
};

struct event_position {
  storage::shard_id shard;
  storage::event_offset offset;
  friend auto operator<=>(const event_position&, const event_position&) = default;
};

/// For messages: "shard 3, offset 17".
std::string to_text(const event_position& position);

/// An event that a read model could not apply.
struct failed_event {
  event_position position;
  std::string entity;  ///< with its tenant
  std::uint64_t version = 0;
};

/// How far a projection is behind.
struct projection_status {
  std::string name;
  std::uint64_t events_behind = 0;
  bool rebuilding = false;
  std::uint64_t events_rebuilt = 0;  ///< by the rebuild that is running
  std::string failed;                ///< why it stopped; empty while it runs
  std::optional<failed_event> stopped_at = {};
  event_order order = event_order::causal;
  bool remote = false;
  bool per_shard = false;
};

/// Error `view_stopped` if an event has stopped the read model. It omits the cause, which may be another tenant's data.
result<void> check_running(const projection_status& status);

/// The served table of a projection; follows a rebuild's switch-over. Threads: any.
///
/// A per-shard read model reads some rows from other nodes (base/threads/remote_rows.hpp). If it cannot, the read fails
/// with an error of kind `unavailable`; it never leaves rows out.
class projection_view {
 public:
  virtual ~projection_view() = default;
  virtual result<std::optional<bytes>> get(bytes_view key) const = 0;
  /// As storage::table::scan.
  virtual result<void> scan(bytes_view from, bytes_view until, bool reverse,
                            const std::function<bool(bytes_view key, bytes_view value)>& visit) const = 0;
  /// As scan(), for a visitor that will stop after about `count` rows.
  virtual result<void> scan_first(bytes_view from, bytes_view until, bool reverse, std::size_t /*count*/,
                                  const std::function<bool(bytes_view key, bytes_view value)>& visit) const {
    return scan(from, until, reverse, visit);
  }
  /// Whether some rows are on other nodes.
  [[nodiscard]] virtual bool is_partial() const { return false; }
  /// Announces a get(). The remote rows whose keys have the same first byte are then fetched together.
  virtual void expect(bytes_view /*key*/) const {}
  virtual projection_status status() const = 0;
  /// Calls `done` once the table has all events that are on this node now. Only a remote read model waits here:
  /// gateway::when_current() covers the others. Errors: `read_models_behind`, `overloaded`, `projection_not_ready`.
  virtual void when_caught_up(const std::function<void(result<void>)>& done) const { done({}); }
};

}  // namespace bv::runtime
