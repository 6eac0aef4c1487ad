#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/checkers/checker.hpp"

/// What the invariants have in common; each is in a file of its own.
namespace bv::sim {

/// A checker with a name, which complains a bounded number of times: a run that goes wrong early would otherwise say
/// the same of every record after.
class judge : public checker {
 public:
  static constexpr std::size_t reports_max = 20;

  [[nodiscard]] std::string_view name() const final { return name_; }
  void on_breach(std::string_view invariant, const std::string& what, timestamp at,
                 std::vector<violation>& found) override {
    if (invariant == name_) report(found, at, what);
  }

 protected:
  explicit judge(std::string_view name) : name_(name) {}
  void report(std::vector<violation>& to, timestamp at, std::string what) {
    if (reports_ == reports_max) return;
    ++reports_;
    to.push_back({std::string(name_), std::move(what), at});
  }

 private:
  const std::string_view name_;
  std::size_t reports_ = 0;
};

invariant money_conserved();
invariant acknowledged_once();
invariant log_sound();
invariant sagas_end();
invariant timers_fire();
invariant schedules_fire_once();
invariant linearizable();
invariant stale_is_committed();
invariant one_state_a_version();
invariant rejections_declared();
invariant last_state_is_the_log();
invariant read_models_follow();
invariant bounded_memory();
invariant bounded_disk();
invariant replicas_agree();
invariant commits_are_safe();
invariant promises_kept();
invariant one_leader_a_term();
invariant served_when_level();
invariant traces_connected();
invariant repeated_effect();
std::vector<invariant> region_invariants();

}  // namespace bv::sim
