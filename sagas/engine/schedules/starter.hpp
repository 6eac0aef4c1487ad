#pragma once

#include <cstdint>
#include <memory>
#include <optional>

#include "runtime/entities/companion.hpp"
#include "sagas/engine/schedules/decide.hpp"

namespace bv::sagas::schedule {

/// The state of a schedule as the runtime holds it.
struct schedule_entity final : runtime::entity_state {
  state value;
};

/// Acts on a schedule's committed state: starts the admitted run, or watches the previous run while times are queued.
/// It reports what it finds by command. Every request may be repeated, so its successor needs only the state.
class run_starter final : public runtime::companion {
 public:
  run_starter(entity_key self, runtime::companion_services& services, std::shared_ptr<environment> shared);

  void committed(const runtime::entity_state& stored, std::uint64_t version) override;

 private:
  void step();
  void end_step();
  void start_run(const start& admitted_run);
  void on_start_failed(const start& admitted_run, const error& cause);
  void watch_previous_run();
  void on_previous_run(bool ended);
  void send(const entity_key& target, bytes cmd, std::optional<std::uint64_t> expected_version = {});
  void count_and_log(const state& next) const;

  const entity_key self_;
  runtime::companion_services& services_;
  const std::shared_ptr<environment> shared_;
  state state_;
  std::uint64_t version_ = 0;
  std::uint64_t step_version_ = 0;  ///< that the last step is based on
  std::uint64_t steps_ = 0;         ///< a timer of an earlier step is ignored
  bool in_step_ = false;
  duration pause_{};
};

}  // namespace bv::sagas::schedule
