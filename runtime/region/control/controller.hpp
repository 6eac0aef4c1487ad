// How a node changes its role. No node coordinates: an operation is stored and spread in the standings, and each node
// does its part of it, so any node may crash at any point.
//
//                 handover opens, or a promotion is heard of
//        primary ───────────────────────────────────────────▶ fenced
//          ▲     ◀───────────────────────────────────────────   │  switch: at once
//          │                  handover aborted                  │  forced promotion: `bv region rejoin`
//          └─────────────────────── follower ◀──────────────────┘
//             promotion committed
//
// A handover is a switch or a forced promotion. In a switch, all members of the primary restart as fenced, and then
// publish their final cut. A follower node detaches from the primary once it has that cut, or at once in a forced
// promotion. A node whose cut is the greatest that a majority has proposes it to `bv_region`, which takes the first
// proposal. After a timeout, the followers abort the handover there instead.
//
// The state is stored before any standing shows it. Other nodes can therefore rely on a standing after its sender's crash.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/schema/cluster/region_decision.hpp"
#include "runtime/note.hpp"
#include "runtime/region/control/record.hpp"
#include "runtime/region/control/site_options.hpp"
#include "runtime/region/control/situation.hpp"
#include "runtime/region/control/status.hpp"

namespace bv::runtime {
class clock;
class node;
}  // namespace bv::runtime

namespace bv::runtime::region {

class log_exchange;

/// The fields of a node's standing that its config determines.
standing identity_of(const site_options& options);

/// Belongs to one actor.
class controller {
 public:
  /// All of it must outlive the controller.
  struct environment {
    const site_options& options;
    std::string types;  ///< as in a standing
    const clock& time;
    durable_cell& cell;
    durable_cell& addresses;  ///< see process_gate::encode_addresses()
    storage::journal& journal;
    node& main;
    node& cluster;  ///< see site::cluster_node()
    interconnect& links;
    const region::peers& peers;
    log_exchange& exchange;
    note_handler notes;
    std::function<duration()> uptime;
    /// Runs an action on the actor and then step(), unless the actor has ended. Threads: any.
    std::function<void(std::function<void()>)> post;
    std::function<void(const std::string& reason)> restart;
  };

  controller(environment env, stored state);

  /// Takes in what the peers say, does what is due, and tells them.
  void step();
  /// When step() is due at the latest.
  [[nodiscard]] duration pause() const;

  /// See site::operate(). Call step() afterwards.
  result<operation_plan> operate(const operation_request& request,
                                 std::span<const std::string_view> promotion_notices = {});
  [[nodiscard]] region::status status() const;
  [[nodiscard]] const stored& state() const { return state_; }

 private:
  static constexpr duration standing_interval = std::chrono::milliseconds{250};
  /// While an operation runs or the node starts, its readiness and cut are polled.
  static constexpr duration busy_interval = std::chrono::milliseconds{25};
  /// Until then after a start, a node that is not linked may only be slow to connect.
  static constexpr duration linking_time = std::chrono::seconds{3};
  /// How long a node waits for siblings that it does not need.
  static constexpr duration patience = std::chrono::seconds{1};
  static constexpr duration decision_timeout = std::chrono::seconds{2};

  /// What a node knows of the current handover, and forgets at a restart.
  struct attempt {
    std::uint64_t id = 0;
    duration since{};
    std::optional<duration> detached_since = {};
    bytes own_final_cut = {};                  ///< of a fenced node
    std::optional<mirror_cut> final_cut = {};  ///< of a follower
    bool settled = false;                      ///< `bv_region` has aborted it
  };

  [[nodiscard]] situation now() const { return {state_, self_, seen_.accepted}; }
  [[nodiscard]] bool restarting() const { return restart_since_.has_value(); }
  [[nodiscard]] frames::charter members() const;

  // controller.cpp
  void listen();
  void settle_role();
  void describe_self();
  void describe_follower();
  void finish_operations();
  void plan_restart(std::string reason);
  bool save();
  void send_standing();
  void report_rejections();
  void restart_when_heard();

  // controller_roles.cpp
  [[nodiscard]] bool has_unused_log() const;
  [[nodiscard]] bool missed_own_promotion() const;
  void act_as_fenced();
  void catch_up();
  void begin_rejoin(frames::charter seat);
  void act_as_follower();
  void take_up_promotion();
  void drive_handover();
  void detach(bool detached);
  [[nodiscard]] promotion propose() const;
  void submit(const decision::command& cmd);
  void on_decision(const decision::state& decided);

  const environment env_;
  const role started_as_;
  const bool started_unused_ = has_unused_log();  ///< found out before the main node starts
  stored state_;
  bool unsaved_ = false, save_failed_ = false;
  standing self_, sent_;
  peers::snapshot seen_;
  bytes stored_addresses_;
  std::vector<rejected_link> rejected_;
  std::vector<node_id> greeted_;
  duration sent_at_{};
  bool exchanging_ = false, detached_ = false;
  attempt attempt_;
  bool request_in_flight_ = false;  ///< for a final cut or a decision
  duration next_request_at_{};
  std::optional<duration> rejoin_since_, restart_since_;
  std::string restart_reason_;  ///< empty again once the host has been asked
};

}  // namespace bv::runtime::region
