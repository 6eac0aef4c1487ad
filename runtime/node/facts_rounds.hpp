#pragma once

#include <caf/actor.hpp>
#include <caf/allowed_unsafe_message_type.hpp>
#include <functional>
#include <vector>

#include "base/result.hpp"
#include "base/time.hpp"
#include "runtime/log/served_projection.hpp"
#include "runtime/mailed_actor.hpp"

namespace bv::runtime {

struct read_model_runner {
  caf::actor actor;
  const served_projection* served = nullptr;  ///< null: the actor is always asked
};
/// To facts_rounds: these keep the node's read models.
struct follow_runners {
  std::vector<read_model_runner> all;
};
/// To facts_rounds: calls `done`, on some thread, once the read
/// models have all that was committed anywhere when this came.
struct ask_current {
  duration at_most;
  std::function<void(result<void>)> done;
  read_model_list models = {};  ///< null: all
};

/// Brings the read models of a node level with its cluster for a request that must not miss an acknowledged write: a
/// decision that would refuse, a query. First the node gets all that was committed anywhere. One such round is under way
/// at a time, and serves all requests that came before it began. Each request then waits for its own read models, which
/// read the log at once instead of after their rest. A read model that is current already is not woken.
///
///     ask → round: logs level → its read models level → done          asked meanwhile: the next round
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
    read_model_list models;
    std::uint64_t round = 0;  ///< that has brought the logs level for it
  };
  struct followed_model {
    read_model_runner runner;
    std::uint64_t level_round = 0;   ///< it has the events of this round
    std::uint64_t wanted_round = 0;  ///< the last one with a request that uses it
    bool is_asked = false;
  };

  static bool uses(const waiting& request, const followed_model& model);
  void begin();
  void wait_for_projections();
  void catch_up(followed_model& model);
  void release_current();
  void end(const result<void>& outcome);
  void keep_time();
  void give_up_late();
  /// Mails this actor what it is to do in the round of now, unless that
  /// has ended; may be called on any thread, and when the actor is gone.
  [[nodiscard]] std::function<void(result<void>)> mailed(std::function<void(const result<void>&)> action);

  const level_function level_;
  std::vector<followed_model> models_;
  std::vector<waiting> asked_;    ///< of the round that is under way
  std::vector<waiting> waiting_;  ///< for the next one
  std::vector<waiting> reading_;  ///< for read models
  std::uint64_t round_ = 0;
  bool begun_ = false, looks_ = false;
};

}  // namespace bv::runtime

CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::follow_runners)
CAF_ALLOW_UNSAFE_MESSAGE_TYPE(bv::runtime::ask_current)
