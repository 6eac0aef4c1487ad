#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>

#include "runtime/cluster/membership.hpp"
#include "runtime/gateway.hpp"
#include "runtime/log/log_waker.hpp"
#include "runtime/mailed_actor.hpp"
#include "runtime/node/committed_log.hpp"
#include "runtime/note.hpp"
#include "runtime/replicas/shard_links.hpp"

namespace bv::runtime {

/// Continues with the membership that was stored while copies were partial, if there is one.
void load_membership(storage::table_store& tables, membership& kept);
result<void> forget_membership(storage::table_store& tables);

/// Keeps a node's membership up to date with the log, and, where the shard of the cluster's membership is led,
/// keeps that up to date with the world: says how the cluster was founded, which nodes have been silent
/// for too long, and which are heard again. Runs on CAF's scheduler; takes run_action, membership_tick,
/// peer_link and peer_frame.
class membership_keeper final : public mailed_actor {
 public:
  struct environment {
    storage::store& store;
    event_log& log;
    gateway& entities;
    membership& kept;
    shard_links& links;
    const limits& bounds;
    const note_handler& notes;
    node_id self;
    duration lost_after;  ///< a silent node counts as lost; 0: never
    bool founds_partial = false;
  };
  membership_keeper(caf::actor_config& config, environment around);
  caf::behavior make_behavior() override;
  /// The waker holds a reference to this actor: let go of it.
  void on_exit() override { waker_.reset(); }

 private:
  static constexpr duration between_ticks = std::chrono::seconds{1};
  /// Longer than a restart: a copy of a node's data folder that is started meanwhile elsewhere must not take
  /// the node's place.
  static constexpr duration moved_after = std::chrono::seconds{5};
  /// A partial cluster needs the feature level of every founder. After this long it begins with whole copies.
  static constexpr duration founders_awaited_for = std::chrono::seconds{30};

  void read_log();
  void tick();
  void found();
  void look_around();
  /// Where the members are to look for a node that says it is at `said`.
  [[nodiscard]] std::string address_of(const members::node& one, const std::string& said);
  void ask(const members::command& what);

  // feeds/membership_keeper_spread.cpp
  void accept(std::uint64_t version, const bytes& encoded, members::state state);
  void send_members(node_id to, bool with_state);
  void on_members(node_id from, const frames::known_members& sent);
  void compare_members();

  const environment around_;
  const entity_key key_;
  const storage::shard_id shard_;
  const std::unique_ptr<aggregate_type> type_;
  std::map<std::uint64_t, std::uint32_t> silent_for_;     ///< ticks, by node
  std::map<std::uint64_t, std::uint32_t> elsewhere_for_;  ///< ticks, by node
  std::size_t comparisons_ = 0;
  std::uint32_t founding_ticks_ = 0;
  bool asking_ = false;
  bool compacts_ = false;  ///< the journal has been allowed to
  std::optional<log_waker> waker_;
  bool read_failed_ = false;
};

struct membership_tick {};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::membership_tick)
