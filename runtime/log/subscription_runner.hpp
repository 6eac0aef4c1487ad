#pragma once

#include <atomic>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "runtime/gateway.hpp"
#include "runtime/limits.hpp"
#include "runtime/log/deployments.hpp"
#include "runtime/log/event_window.hpp"
#include "runtime/log/log_waker.hpp"
#include "runtime/log/subscription.hpp"
#include "runtime/log/yielding_actor.hpp"
#include "runtime/metrics.hpp"
#include "runtime/note.hpp"
#include "storage/backup/cursors.hpp"
#include "storage/journal.hpp"

namespace bv::runtime {

/// What a subscription tells. Threads: any.
struct subscription_metrics {
  explicit subscription_metrics(std::size_t shards) : progress(std::make_shared<reader_progress>(shards)) {}
  const std::shared_ptr<reader_progress> progress;  ///< valid for the shards that are led here
  counter retries;
};

/// Brings the log's events to one handler. Each shard that this node leads is followed on its own: its events
/// are handed over in order, a few at a time; the cursor moves past an event when it and all before it are done.
///
///     read a page → hand over what its rules let → done (any order) → cursor moves → cursor_writer, the other nodes
///
/// A handler that begins at append also gets events beyond the committed end, which the stored cursor never passes.
/// Whoever leads next goes on at the cursor that it heard last: what was done after that is done once more.
/// Runs on CAF's scheduler; takes run_action.
class subscription_runner final : public yielding_actor {
 public:
  subscription_runner(caf::actor_config& config, std::shared_ptr<event_handler> handler, const limits& bounds,
                      deployments deployed, gateway& entities, subscription_metrics& measured,
                      storage::cursor_writer& cursors, handler_host host);
  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  static constexpr duration first_pause = std::chrono::milliseconds{100};
  static constexpr duration longest_pause = std::chrono::seconds{30};
  /// What the others hear of a cursor is about this old.
  static constexpr duration between_tellings = std::chrono::milliseconds{200};

  struct followed_shard {
    storage::shard_id id;
    event_window events;
    bool led = false;
    storage::event_offset told = {};    ///< the other nodes
    storage::event_offset stored = {};  ///< in the journal
    skipped_history history = {};
    storage::event_offset taken_over = {};  ///< the cursor when this node became the leader
    storage::event_offset optional = {};    ///< the value of optional_cursor()
  };

  void follow_appends();
  void step();
  bool step(followed_shard& of);
  result<void> read_and_hand_over(followed_shard& of);
  result<void> read_new_events(followed_shard& of);
  void add_page(followed_shard& of, event_page page);
  void hand_over(event_window::entry& what, const event_window::place& at);
  void on_done(const event_window::place& at, const result<void>& outcome);
  void fetch_rows(remote_rows& rows, const event_window::place& at);
  void try_later(event_window::entry& what, const event_window::place& at, const error& why);
  void store_cursor(followed_shard& of);
  void store_cursor(followed_shard& shard, storage::event_offset cursor);
  result<void> take_over(followed_shard& of);
  result<void> take_over_optional_types(followed_shard& shard);
  [[nodiscard]] bool moves_optional_cursor(const followed_shard& shard) const;
  void tell_later();
  void tell_cursors();

  std::shared_ptr<event_handler> handler_;
  const std::vector<event_interest> wanted_;
  const bool begins_at_append_ = handler_->rules().begins_at_append;
  const std::optional<std::vector<std::string>> optional_types_ = handler_->optional_types();
  const limits& bounds_;
  const deployments deployed_;
  storage::journal& log_store_;
  storage::cursor_writer& cursors_;
  event_log& log_;
  gateway& entities_;
  subscription_metrics& measured_;
  const note_handler& notes_;
  const cursor_teller tell_;
  handler_host host_;
  bool telling_ = false;
  std::vector<followed_shard> shards_;
  std::optional<log_waker> waker_;
  std::atomic<bool> append_mailed_{false};
  std::shared_ptr<void> following_appends_;
};

}  // namespace bv::runtime
