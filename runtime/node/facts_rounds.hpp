#pragma once

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <functional>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/mailed_actor.hpp"

namespace bv::runtime {

/// To facts_rounds: these keep the node's read models.
struct follow_runners {
  std::vector<caf::actor> all;
};
/// To facts_rounds: calls `done`, on some thread, once the read
/// models have all that was committed anywhere when this came.
struct ask_current {
  duration at_most;
  std::function<void(result<void>)> done;
};

/// Brings the read models of a node level with its cluster for whoever must not miss what somebody was told: a
/// decision that would refuse, a query. First the node gets all that was committed anywhere, then its projections read
/// it, at once instead of after their rest. One round is under way at a time, and serves all who came before it began:
///
///     ask → round: logs level → projections level → done          asked meanwhile: the next round
///
/// Errors: those of node::level(), `read_models_behind`, `overloaded`; `stopping` when the actor ends.
/// Runs on CAF's scheduler; takes ask_current, follow_runners, run_action.
class facts_rounds final : public mailed_actor {
 public:
  static constexpr std::size_t waiting_max = 16'384;
  /// As node::level().
  using level_function = std::function<void(duration at_most, std::function<void(result<void>)> done)>;

  facts_rounds(caf::actor_config& config, level_function level) : mailed_actor(config), level_(std::move(level)) {}
  caf::behavior make_behavior() override;
  void on_exit() override;

 private:
  /// How exact the time is after which nobody waits any more.
  static constexpr duration between_looks = std::chrono::milliseconds{100};
  using instant = caf::actor_clock::time_point;

  struct waiting {
    instant until;
    std::function<void(result<void>)> done;
  };

  void begin();
  void wait_for_projections();
  void end(const result<void>& outcome);
  void keep_time();
  void give_up_late();
  /// Mails this actor what it is to do in the round of now, unless that
  /// has ended; may be called on any thread, and when the actor is gone.
  [[nodiscard]] std::function<void(result<void>)> mailed(std::function<void(const result<void>&)> action);

  const level_function level_;
  std::vector<caf::actor> runners_;
  std::vector<waiting> asked_;    ///< of the round that is under way
  std::vector<waiting> waiting_;  ///< for the next one
  std::uint64_t round_ = 0;
  std::size_t behind_ = 0;  ///< projections that are
  bool begun_ = false, looks_ = false;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::follow_runners)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::ask_current)
