#pragma once

#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "protocols/connector/delivery/inbox.hpp"
#include "protocols/connector/delivery/lane.hpp"
#include "protocols/connector/entity/connector_task.hpp"

namespace bv::connector {

/// All events of `bv_connector` except progress, counters and stored positions.
runtime::event_interest control_events();

entity_key entity_of(std::string_view connector_id);

/// A node's link to the entity of a connector that its config file declares. It creates the entity, keeps a copy of its
/// state and publishes this node's problem. It has one request in flight at a time, so no state that it reads is older
/// than a command that it has sent.
class entity_link {
 public:
  entity_link(const connector_host& host, std::string id, model::declare declaration, std::function<void()> wake);
  ~entity_link() { responses_->close(); }
  entity_link(const entity_link&) = delete;
  entity_link& operator=(const entity_link&) = delete;

  /// Starts a turn: handles responses, and notices changes of leadership.
  void receive(timestamp now);
  /// Notices whether the local log has a control event that the copy lacks. receive() does that too.
  void follow_log();
  /// Ends a turn: sends the next request of its own. Returns when it needs a turn without being woken.
  std::optional<timestamp> advance();

  [[nodiscard]] const std::string& id() const { return id_; }
  [[nodiscard]] bool leads() const { return leads_; }
  /// Whether the entity exists, and no control event is known to be missing from state(). On the leader, the entity also
  /// has this node's declaration.
  [[nodiscard]] bool is_current() const { return !stale_ && !viewing_ && !needs_declaring_; }
  /// As last read. Later reports are not in it.
  [[nodiscard]] const model::state& state() const { return state_; }
  /// True once after each read that made it current.
  bool take_new_state() { return is_current() && std::exchange(state_is_new_, false); }
  /// Reads the state again, after `delay`.
  void refresh(duration delay = {});

  [[nodiscard]] bool can_send() const { return is_current() && !busy_; }
  /// Only if can_send(). `then` runs in a later receive().
  void send(const model::command& command, std::function<void(const result<runtime::receipt>&)> then);

  /// This node's problem, or nothing if the connector is known to work. A problem that changes often is published with
  /// growing delays.
  void set_problem(std::optional<error> problem);
  /// This node has stopped working for the connector, or has not found out yet whether it works.
  void forget_problem();
  [[nodiscard]] bool is_failing() const { return published_.has_value(); }

 private:
  void view();
  void on_view(const result<runtime::entity_view>& viewed);
  void on_failure(const error& why);
  [[nodiscard]] std::optional<timestamp> publish_problem();
  void store_problem();

  const connector_host& host_;
  const std::string id_;
  const entity_key entity_;
  const model::declare declaration_;
  const storage::shard_id shard_;
  const runtime::event_interest control_events_ = control_events();
  const std::shared_ptr<inbox> responses_;

  timestamp now_, retry_at_;
  storage::event_offset followed_;
  model::state state_;
  bool leads_ = false, stale_ = true, busy_ = false, viewing_ = false, needs_declaring_ = false, state_is_new_ = false;

  std::optional<error> problem_, request_problem_, published_;
  bool health_known_ = false;
  timestamp requests_fail_since_, problem_since_, published_at_, recovered_at_;
  duration publish_delay_{};
};

}  // namespace bv::connector
