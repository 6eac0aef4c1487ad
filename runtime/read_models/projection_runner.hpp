#pragma once

#include <deque>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/flight_recorder.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/log_waker.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/note.hpp"
#include "runtime/order/stamp_tracker.hpp"
#include "runtime/read_models/projection_track.hpp"
#include "runtime/read_models/resumptions.hpp"
#include "runtime/shard_rows/served_shards.hpp"
#include "runtime/turns/background_actor.hpp"

namespace bv::runtime {

/// Ends the note about a batch that arrived after its time was closed. The simulator fails a run that logs it.
inline constexpr const char* misordered_note = " was not computed in causal order";

/// Keeps one projection up to date, and rebuilds it beside the served table when its revision has changed
/// or its table is not in causal order. The rebuilt table is served from the moment that it has caught up; until then the
/// old one is kept up to date too, unless the rules that filled it are gone with their revision.
///
/// Tables are called `NAME.GENERATION`; the table `projections` says which generation is served, and by which revision
/// it was made. A per-shard read model is also rebuilt when its table has to be tagged (shard_rows/tagged_rows.hpp).
/// Runs on CAF's scheduler; takes run_action, rebuild_projection, flush_projection,
/// forget_runs and tell_when_level.
///
/// A remote read model takes no part in the node's rounds (facts_rounds.hpp). Its queries wait here instead.
class projection_runner final : public background_actor {
 public:
  struct environment {
    const limits& bounds;
    storage::table_store& tables;
    event_log& log;
    stamp_tracker& stamps;
    /// Asks for a time to be closed; `urgent` if a request is waiting.
    std::function<void(timestamp, bool urgent)> close;
    const note_handler& notes;
    flight_recorder& flight;
    pending_events* pending = nullptr;  ///< null unless the node is in a follower region
    shard_calls* calls = nullptr;       ///< null if the node is alone
    membership* members = nullptr;      ///< likewise
  };
  projection_runner(caf::actor_config& config, std::shared_ptr<const projection> rules,
                    std::shared_ptr<served_projection> served, environment around);
  caf::behavior make_behavior() override;
  /// Writes the unwritten rows, and releases the waker, which holds a reference to this actor.
  void on_exit() override;

 private:
  static constexpr duration after_stumbling = std::chrono::seconds{1};
  static constexpr std::size_t queries_max = 2048;
  static constexpr duration query_wait_max = std::chrono::seconds{5};
  static constexpr duration between_query_checks = std::chrono::milliseconds{100};

  struct waiting_query {
    log_cursor target;
    caf::actor_clock::time_point until;
    std::function<void(result<void>)> done;
  };

  struct waiting_round {
    log_cursor target;
    storage::event_offset pending_target;
    std::function<void()> done;
  };

  result<void> open_tables();
  result<void> rebuild();
  result<void> switch_over();
  result<void> save_catalogue();
  result<void> flush();
  result<bool> forget(std::span<const expired_run> runs);
  void flush_later(duration delay);
  void report_flush(const result<void>& flushed);
  void step();
  result<projection_track::outcome> advance();
  result<std::unique_ptr<projection_track>> open_track(std::uint64_t generation, bool is_tagged);
  result<void> apply(const logged_event& event, projection_rows& rows) const;
  bool skips(const logged_event& event);
  bool resumed();
  void wait_until_closed(timestamp time);
  void wake_when_causal() { upgrade_ = stamps_.when_causal(waker_->callback()); }
  void fail(const error& why);
  void stumble(const error& why);
  void publish();
  void publish_positions();
  [[nodiscard]] bool needs_tags() const;
  /// The rules that computed the served table are gone, so it is not kept up to date.
  [[nodiscard]] bool is_outdated() const;
  void tell_level();
  [[nodiscard]] bool is_level(const log_cursor& target, storage::event_offset pending_target = {}) const;
  void add_query(const std::function<void(result<void>)>& done);
  void release_queries();
  [[nodiscard]] std::string table_name(std::uint64_t generation) const;

  std::shared_ptr<const projection> rules_;
  const limits& bounds_;
  storage::table_store& tables_;
  event_log& log_;
  stamp_tracker& stamps_;
  const std::function<void(timestamp, bool)> close_;
  resumptions::reader resumptions_;
  std::shared_ptr<served_projection> served_;
  const note_handler& notes_;
  flight_recorder& flight_;
  pending_events* const pending_;  ///< null unless the read model applies them
  served_shards shards_;
  bool is_served_tagged_ = false;
  std::shared_ptr<storage::table> catalogue_;
  std::uint64_t generation_ = 0;
  std::uint32_t served_revision_ = 0;
  std::unique_ptr<projection_track> serving_, building_;
  log_cursor build_target_;         ///< the end of the log when the rebuild began
  bool misorder_expected_ = false;  ///< a version without stamps wrote the table, or was connected
  std::string failed_;
  std::optional<failed_event> stopped_at_;
  std::string stumbled_;  ///< why the last page could not be read
  bool retries_ = false;
  bool awaits_resumptions_ = false;  ///< an operator's requests are being fetched from another node
  bool flush_scheduled_ = false, flush_failed_ = false;
  /// Oldest first: the end of the log when a tell_when_level came, and its callback.
  std::deque<waiting_round> waiting_;
  std::deque<waiting_query> queries_;  ///< of a remote read model or from other nodes, oldest first
  bool checks_queries_ = false;
  stamp_tracker::wait_handle closing_;
  stamp_tracker::wait_handle upgrade_;  ///< for the moment from which a misordered table can be rebuilt
  std::optional<log_waker> waker_;
};

struct rebuild_projection {};
/// Writes the rows that are only in memory, and calls back on the runner's thread.
struct flush_projection {
  std::function<void(result<void>)> done;
};
/// Sends flush_projection to all runners. Calls `done` on any thread, unless a runner has ended.
void flush_projections(const std::vector<caf::actor>& runners, std::function<void(result<void>)> done);
/// Removes and writes the rows of expired runs. Calls back on the runner's thread, with whether there were any.
struct forget_runs {
  std::vector<expired_run> runs;
  std::function<void(result<bool>)> done;
};
/// Calls back once the served table has all that was committed here when this came, or the projection has stopped.
struct tell_when_level {
  std::function<void()> level;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::rebuild_projection)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::flush_projection)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::forget_runs)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::tell_when_level)
