#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "runtime/replication/consensus.hpp"

struct raft;
struct raft_fsm;
struct raft_io;

namespace bv::replication {

/// What the adapters for libraft 0.15 (callbacks/) and 0.22 (steps/) share: elections, and the checks before the
/// library gets a message. libraft_consensus.cpp lists the library's defects.
class libraft_consensus : public consensus {
 public:
  ~libraft_consensus() override;
  libraft_consensus(const libraft_consensus&) = delete;
  libraft_consensus& operator=(const libraft_consensus&) = delete;

  void receive(server_id from, const body& what, std::span<const entry_label> entries) override;
  void on_link(server_id who, bool up, std::uint32_t place) override;
  void on_woken(std::uint64_t rested_ms) override { leader_rested_ms_ += rested_ms; }
  std::optional<result<void>> take_change() override { return std::exchange(change_outcome_, std::nullopt); }
  [[nodiscard]] configuration members() const override;
  [[nodiscard]] error why_failed() const override;

 protected:
  using number = unsigned long long;  // libraft's terms, ids and indexes

  libraft_consensus(server_id self, const consensus_options& options, consensus_world& world);

  /// Gives a message to the library.
  virtual void hand_over(server_id from, const body& what, std::span<const entry_label> entries) = 0;
  /// An append request of this term or a later one, which begins at snapshot_index() or later.
  virtual void accept_entries(server_id from, const append_request& what, std::span<const entry_label> entries) = 0;
  /// Does what the calls into the library have left to do.
  virtual void settle() = 0;
  /// 0 if the entry is not known.
  [[nodiscard]] virtual storage::term_number term_at(std::uint64_t index) const = 0;
  [[nodiscard]] virtual std::uint64_t last_index() const = 0;
  [[nodiscard]] virtual std::uint64_t snapshot_index() const = 0;

  /// Errors: `consensus_failed`.
  result<void> initialize(const start_point& from, raft_io* io, raft_fsm* fsm);
  void close();
  void deliver(server_id from, const body& what, std::span<const entry_label> entries);
  void send_to(server_id to, body what, std::size_t entries);
  void save(const storage::hard_state& state);
  /// Before the library checks its timers.
  void prepare_election();
  /// For a new leader. False if it has been elected in this term.
  bool begin_term_if_unelected();
  void set_members(const configuration& members);
  [[nodiscard]] bool has_vote() const;
  /// Sets all that depends on the role, except `transferring`.
  void describe_role(consensus_view& now) const;

  const server_id self_;
  const consensus_options options_;
  consensus_world& world_;
  const std::unique_ptr<raft> raft_;

  storage::hard_state hard_;
  std::map<storage::log_index, configuration> configurations_;  ///< the newest committed one, and all after it
  std::optional<result<void>> change_outcome_;
  std::string why_failed_;

  storage::log_index barrier_;  ///< of this server's latest leadership
  std::uint64_t barrier_term_ = 0;
  std::uint64_t verified_term_ = 0;  ///< the latest in which a leader has sent an append request

 private:
  void receive_entries(server_id from, append_request what, std::span<const entry_label> entries);
  void receive_vote_request(server_id from, const body& what);
  void give_up_lost_leader();
  [[nodiscard]] bool doubts_leader() const;
  void back_off();
  void end_backoff_when_stable();
  void set_unsettled_terms(unsigned count);

  bool initialized_ = false;
  std::uint64_t campaign_term_ = 0;  ///< in which this server voted for itself since it was started

  // Of a leader whose link is lost.
  std::map<server_id, std::uint64_t> lost_;  ///< whose links are, and the silence after which each is given up
  std::uint64_t last_leader_ = 0;            ///< libraft forgets it
  unsigned given_up_ = 0;                    ///< how often, since that leader was heard

  // Of the election backoff.
  unsigned unsettled_terms_ = 0;  ///< that have begun since a leader was last stable
  std::uint64_t led_since_ms_ = 0, leader_rested_ms_ = 0;
};

}  // namespace bv::replication
