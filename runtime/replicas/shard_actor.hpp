#pragma once

#include <caf/send.hpp>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "runtime/replicas/heartbeat_timer.hpp"
#include "runtime/replicas/shard_member.hpp"
#include "runtime/run_action.hpp"
#include "runtime/shards/shard.hpp"
#include "runtime/turns/delayed_actions.hpp"
#include "runtime/turns/executors.hpp"
#include "runtime/turns/inline_actor.hpp"
#include "runtime/turns/request_slices.hpp"

namespace bv::runtime {

// The mail of the two actors below. All of it is local: what crosses nodes is Cap'n Proto.

struct start_shard {
  std::function<void(result<void>)> started;
};
struct seal_batch {
  std::function<void()> action;
};
struct batch_durable {
  storage::log_index index;
};
struct journal_failed {
  error why;
};
/// A node that is alone can do nothing about it: whoever read was told.
struct log_corrupted {
  storage::log_index index;
  error why;
};
struct recover_request {
  caf::actor shard;
  storage::shard_id id;
  entity_key who;
  std::uint64_t tenure = 0;
  std::shared_ptr<const aggregate_type> type;
  timestamp asked;
};
struct recovery_done {
  entity_key who;
  std::uint64_t tenure = 0;
  std::shared_ptr<result<recovered_entity>> found;
  timestamp asked;
};
/// What retention asks of a shard. It runs on the shard's actor.
struct shard_task {
  std::function<void(shard&)> run;
};
struct members_changed {
  membership::view_ptr now;
};
/// Blocks on the disk: not for a shard's actor.
struct background_work {
  caf::actor of;  ///< lives until the work is done
  std::function<void()> work;
};
/// Only in a cluster.
struct level_shard {
  std::uint64_t at_most_ms;
  level_handler done;
};
struct fence_shard {
  error why;
};
struct stop_shard {
  std::function<void()> stopped;
};

/// Runs one shard, on CAF's scheduler or on the thread of a sender.
/// Takes: start_shard, admitted_command, admitted_view, companion_response, seal_batch, batch_durable,
/// journal_failed, log_corrupted, shard_task, recovery_done, run_action, fence_shard, stop_shard; in a cluster also
/// facts_level, group_tick, level_shard, peer_frame, peer_link, peer_silent, members_changed. Answers go through the
/// handlers in the mail, never as CAF responses. Lives until the node is destroyed, so that no handler is lost in a
/// dead mailbox.
class shard_actor final : public inline_actor, private shard_host, private replication::group_host {
 public:
  struct environment {
    storage::store& store;
    const runtime::clock& time;  // qualified: CAF actors have a clock() of their own
    const aggregate_types& types;
    gateway& entities;
    const facts& known;
    commit_listener& committed;
    shard_metrics& measured;
    const limits& bounds;
    const note_handler& notes;
    flight_recorder& flight;
    std::vector<caf::actor> recoverers;
    tracer* tracing = nullptr;  ///< null: nothing is traced
    std::uint16_t shards = 1;   ///< of the node
    /// Nothing: the node is alone.
    std::optional<cluster_place> cluster = {};
    shard_standing* standing = nullptr;             ///< in a cluster
    std::optional<group_beginning> beginning = {};  ///< if this node is one of its founders
    commit_order* order = nullptr;                  ///< if the node is alone
    own_shard_gateway* own = nullptr;
    shard_log* mirrored = nullptr;  ///< on a mirror, whose shards are never started
  };

  shard_actor(caf::actor_config& config, storage::shard_id id, std::uint64_t seed, environment around);

  caf::behavior make_behavior() override;
  /// Entities and companions go now: delayed mail may keep this object itself alive for a while.
  void on_exit() override {
    later_ = {};
    requests_.reset();
    shard_.reset();
    member_.reset();
  }

 private:
  /// The frame is a command or a read from another node. The action runs a saga's function.
  using member_request = std::variant<admitted_command, admitted_view, peer_frame, run_action>;

  caf::behavior lone_behavior();
  caf::behavior member_behavior();
  void on_frame(peer_frame& mail);
  void serve(member_request& waiting);
  void on_recovered(recovery_done& mail);
  bool is_brief(const caf::type_erased_tuple& mail) override;
  void before_blocking_turn() override {
    if (shard_) shard_->decide_postponed();
  }
  void post(std::function<void()> action) override;
  void post_seal(std::function<void()> action, bool is_awaited) override;
  void run_in_slice(std::function<void(bool was_postponed)> work) override;
  std::shared_ptr<const shard_door> door() override;
  void post_after(duration delay, std::function<void()> action) override;
  void post_alarm(duration delay, std::function<void()> action, std::weak_ptr<const bool> wanted) override;
  void recover(const entity_key& who, std::uint64_t tenure) override;
  void in_background(std::function<void()> work) override;
  // group_host; post() and in_background() are those of both hosts
  std::uint64_t now_ms() override;
  std::uint64_t random_below(std::uint64_t bound) override { return lots_.below(bound); }
  const caf::actor& next_recoverer() { return recoverers_[next_recoverer_++ % recoverers_.size()]; }
  static constexpr duration between_rings = std::chrono::milliseconds{5};
  timestamp delay_time();
  void arm(timestamp due);
  void ring();

  const storage::shard_id id_;
  executors* const executors_ = executors::of(home_system());
  const runtime::clock& time_;
  const aggregate_types& types_;
  storage::journal& journal_;
  flight_recorder& flight_;
  std::vector<caf::actor> recoverers_;
  std::size_t next_recoverer_ = 0;
  duration clock_offset_ = duration::min();     ///< the node's clock minus the monotonic one, when last read
  duration clock_set_back_ = duration::zero();  ///< the sum of its backward steps
  delayed_actions later_;                       ///< by delay_time()
  std::optional<timestamp> armed_;              ///< when the mail that lets later_ run comes
  std::shared_ptr<const shard_door> door_;
  random_source lots_;
  const std::optional<group_beginning> beginning_;
  std::optional<unreplicated_log> alone_;  ///< one of these two
  std::optional<shard_member> member_;
  std::optional<shard> shard_;
  std::optional<request_slices<member_request>> requests_;  ///< with member_
};

/// Reads from the disk, so that a shard never waits for it. Takes: recover_request, background_work.
class recovery_actor final : public mailed_actor {
 public:
  recovery_actor(caf::actor_config& config, storage::store& store, const storage::batch_memory& memory,
                 const limits& bounds);
  caf::behavior make_behavior() override;

 private:
  storage::store& store_;
  const storage::batch_memory& memory_;
  const limits& bounds_;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::start_shard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::seal_batch)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::batch_durable)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::journal_failed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::log_corrupted)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::shard_task)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::recover_request)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::recovery_done)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::level_shard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::fence_shard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::stop_shard)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::members_changed)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::background_work)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::admitted_command)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::admitted_view)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::companion_response)
