#pragma once

#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "runtime/replication/libraft/libraft_consensus.hpp"

struct raft_barrier;
struct raft_change;
struct raft_entry;
struct raft_io_append;
struct raft_io_send;
struct raft_message;
struct raft_snapshot;
struct raft_transfer;

namespace bv::replication {

/// The adapter for libraft 0.15, which calls back through `raft_io` and `raft_fsm`.
class callback_consensus final : public libraft_consensus {
 public:
  callback_consensus(server_id self, const consensus_options& options, consensus_world& world);
  ~callback_consensus() override;

  result<void> start(const start_point& from) override;
  void tick() override;
  void receive(server_id from, const body& what, std::span<const entry_label> entries) override;
  void durable(std::uint64_t ticket) override;
  result<void> append() override;
  result<void> add(server_id who) override;
  result<void> assign(server_id who, server_role role) override;
  result<void> remove(server_id who) override;
  result<void> transfer(server_id to) override;
  void retain(std::uint32_t entries) override;
  [[nodiscard]] consensus_view view() const override;
  [[nodiscard]] std::optional<follower_view> follower(server_id who) const override;

  /// For libraft's callback only.
  void on_changed(result<void> outcome) { change_outcome_ = std::move(outcome); }

 private:
  /// A write that libraft waits for.
  struct pending_append {
    raft_io_append* request;
    void (*done)(raft_io_append*, int);
    std::uint64_t ticket;
    storage::log_index last;
    bool by_leader, has_configuration;
    bool durable = false;
  };

  void hand_over(server_id from, const body& what, std::span<const entry_label> entries) override;
  void accept_entries(server_id from, const append_request& what, std::span<const entry_label> entries) override;
  void settle() override;
  [[nodiscard]] storage::term_number term_at(std::uint64_t index) const override;
  [[nodiscard]] std::uint64_t last_index() const override;
  [[nodiscard]] std::uint64_t snapshot_index() const override;

  void bind_io();
  void bind_fsm();
  int load(number* term, number* vote, raft_snapshot** snapshot, number* first, raft_entry** entries,
           std::size_t* count);
  int send(raft_io_send* request, const raft_message& what, void (*done)(raft_io_send*, int));
  int append(raft_io_append* request, const raft_entry* entries, unsigned count, void (*done)(raft_io_append*, int));
  int truncate(number from);

  void lead();
  [[nodiscard]] bool complete_appends();
  [[nodiscard]] storage::log_index quorum_match() const;
  [[nodiscard]] bool barrier_stored() const;
  result<void> change(std::string_view what, const std::function<int(raft_change*)>& ask);
  void roll_back_configuration(const append_request& what, std::span<const entry_label> entries);
  [[nodiscard]] bool configuration_unwritten() const;

  const std::unique_ptr<raft_io> io_;
  const std::unique_ptr<raft_fsm> fsm_;
  void (*tick_)(raft_io*) = nullptr;
  void (*receive_)(raft_io*, raft_message*) = nullptr;
  const start_point* start_ = nullptr;  ///< while it starts

  std::deque<std::function<void()>> deferred_;
  std::deque<pending_append> appends_;
  std::uint64_t next_ticket_ = 1;
  storage::log_index appended_;
  std::map<server_id, std::string> addresses_;

  // As a leader.
  const std::unique_ptr<struct raft_barrier> barrier_request_;
  std::map<server_id, append_answer> early_answers_;  ///< successes that came before the barrier was stored
  const std::unique_ptr<raft_change> change_;
  const std::unique_ptr<struct raft_transfer> transfer_;

  // As a follower.
  std::uint64_t verified_ = 0;  ///< up to here the log is that of verified_term_'s leader
  std::uint64_t offered_ = 0;   ///< where the append request ends that is being dealt with; 0 none
};

}  // namespace bv::replication
