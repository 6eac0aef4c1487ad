#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <span>
#include <string_view>
#include <utility>

#include "runtime/replication/libraft/libraft_consensus.hpp"

struct raft_event;
struct raft_message;

namespace bv::replication {

/// The adapter for libraft 0.22, whose `raft_step` takes an event and returns what to store and send.
class step_consensus final : public libraft_consensus {
 public:
  step_consensus(server_id self, const consensus_options& options, consensus_world& world)
      : libraft_consensus(self, options, world) {}

  result<void> start(const start_point& from) override;
  void tick() override;
  void durable(std::uint64_t ticket) override;
  result<void> append() override { return submit({}, "a batch"); }
  result<void> add(server_id who) override;
  result<void> assign(server_id who, server_role role) override;
  result<void> remove(server_id who) override;
  result<void> transfer(server_id to) override;
  void retain(std::uint32_t entries) override { retained_ = entries; }
  [[nodiscard]] consensus_view view() const override;
  [[nodiscard]] std::optional<follower_view> follower(server_id who) const override;

 private:
  struct pending_write {
    std::uint64_t ticket, last;
  };
  /// libraft publishes only a follower's match index. The rest is derived from the messages.
  struct follower_progress {
    pace is = pace::probing;
    std::uint64_t next = 0;
    std::uint64_t heard_ms = 0;
    std::uint64_t snapshot_index = 0;  ///< which it must reach, if it is left behind
  };

  void hand_over(server_id from, const body& what, std::span<const entry_label> entries) override;
  void accept_entries(server_id from, const append_request& what, std::span<const entry_label> entries) override;
  void settle() override;
  [[nodiscard]] storage::term_number term_at(std::uint64_t index) const override;
  [[nodiscard]] std::uint64_t last_index() const override { return last_; }
  [[nodiscard]] std::uint64_t snapshot_index() const override { return snapshot_index_; }

  /// Returns libraft's error code. `entries` are those of the event.
  int step(raft_event event, std::span<const entry_label> entries = {});
  /// For events that cannot be rejected: an error stops the instance.
  void step_or_fail(const raft_event& event, std::span<const entry_label> entries = {});
  void step_message(server_id from, const body& what, std::span<const entry_label> entries);
  void write(std::uint64_t first, std::span<const entry_label> entries);
  void record_term(std::uint64_t index, storage::term_number term);
  void send(const raft_message& what);
  void trim();

  // As a leader: step_leading.cpp
  [[nodiscard]] bool leads() const;
  result<void> submit(entry_label label, std::string_view what);
  void receive_response(server_id from, append_answer what);
  void check_followers();
  void track_followers();
  [[nodiscard]] std::uint64_t match_of(server_id who) const;
  [[nodiscard]] bool is_silent(const follower_progress& follower) const;
  [[nodiscard]] std::uint64_t listened_until_ms() const;
  [[nodiscard]] result<void> check_change(std::string_view what) const;
  result<void> submit_change(configuration changed, std::string_view what);
  result<void> submit_role(server_id who, server_role role);
  void continue_change();

  std::map<std::uint64_t, storage::term_number> terms_;  ///< by their first index that is still known
  std::uint64_t last_ = 0, committed_ = 0, snapshot_index_ = 0, first_kept_ = 1;
  std::uint32_t retained_ = 0;
  std::deque<pending_write> writes_;
  std::uint64_t next_ticket_ = 1;
  std::optional<std::pair<server_id, take_over>> take_over_;  ///< until the writes are complete

  std::uint64_t leads_since_ms_ = 0, ticked_ms_ = 0;
  struct {
    std::uint64_t began_ms = 0, excused_until_ms = 0;
  } stall_;  ///< the leader's last long gap between two ticks
  std::map<server_id, follower_progress> followers_;
  std::optional<server_id> promoted_;          ///< while it catches up
  std::optional<std::uint64_t> change_index_;  ///< until that entry is committed
};

}  // namespace bv::replication
