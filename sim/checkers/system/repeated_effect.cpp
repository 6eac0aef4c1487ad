// A call whose outcome is unknown may have taken effect. If its saga sends the same request again under another
// idempotency key, the service cannot tell it from a new one, and a customer is charged twice.
//
// Any other request of the run to that service in between counts as a lookup or a compensation, which makes the
// repetition safe. So does a method that HTTP defines as idempotent.
#include <algorithm>
#include <map>
#include <utility>

#include "base/schema/sagas/saga.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

/// A step that its run has given up on.
struct abandoned_step {
  std::string run;
  std::uint16_t step = 0;
  timestamp at;
};

/// A call's ID is RUN#STEP.CALLa, with ITERATION: before the step in a later iteration.
std::string_view run_of(const service_effect& effect) {
  return std::string_view(effect.call_id).substr(0, effect.call_id.rfind('#'));
}

bool is_call_of(const service_effect& effect, const abandoned_step& abandoned) {
  const auto step = std::string_view(effect.call_id).substr(effect.call_id.find_last_of("#:") + 1);
  const bool is_compensation = step.find('u') != std::string_view::npos;  // it is repeated under its own key
  return !is_compensation && run_of(effect) == abandoned.run && step.starts_with(std::to_string(abandoned.step) + ".");
}

bool is_same_request(const service_effect& first, const service_effect& second) {
  return first.method == second.method && first.path == second.path && first.body == second.body;
}

std::string describe_repetition(const std::string& service, const service_effect& first, const service_effect& second) {
  const auto request = second.method.empty() ? "a request" : second.method + " " + second.path;
  return "saga/" + std::string(run_of(second)) + " repeated " + request + " to " + service +
         " under a new key after an unknown outcome, and both took effect (" + first.call_id + ", " + second.call_id +
         "); retry within one step, or set the Idempotency-Key";
}

class repeated_effect_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "repeated_effect";

  explicit repeated_effect_checker(const plan& checked) : judge(invariant_name), strict_(checked.strict) {}

  void on_record(const observed_record& record, std::vector<violation>&) override {
    if (record.entity.type() != "saga") return;
    const auto is_unknown = [](const sagas::run::outcome& outcome) { return outcome.fault && !outcome.rejected; };
    for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& event) {
      const auto* const ended = std::get_if<sagas::run::step_ended>(&event);
      if (ended != nullptr && std::ranges::any_of(ended->outcomes, is_unknown))
        abandoned_.push_back({std::string(record.entity.id()), ended->step, record.committed_at});
      const auto* const began = std::get_if<sagas::run::compensation_began>(&event);
      if (began != nullptr && began->refused.empty())
        abandoned_.push_back({std::string(record.entity.id()), began->from, record.committed_at});
    });
  }

  void at_end(const observations& all, std::vector<violation>& found) override {
    if (all.has_lost_records) return;
    for (const auto& [service, effects] : all.effects) {
      std::map<std::string_view, const service_effect*> last_of_run;
      for (const auto& effect : effects) {
        const auto* const earlier = std::exchange(last_of_run[run_of(effect)], &effect);
        if (earlier == nullptr || !repeats(*earlier, effect)) continue;
        const auto message = describe_repetition(service, *earlier, effect);
        if (strict_) report(found, effect.at, message);
        if (!strict_ && warning_.empty()) warning_ = message;
      }
    }
  }

  [[nodiscard]] std::string warning() const override { return warning_; }

 private:
  [[nodiscard]] bool repeats(const service_effect& first, const service_effect& second) const {
    const bool is_idempotent = first.method == "GET" || first.method == "PUT" || first.method == "DELETE";
    if (is_idempotent || first.call_id == second.call_id || !is_same_request(first, second)) return false;
    return std::ranges::any_of(abandoned_, [&](const abandoned_step& abandoned) {
      return first.at <= abandoned.at && abandoned.at <= second.at && is_call_of(first, abandoned);
    });
  }

  const bool strict_;
  std::vector<abandoned_step> abandoned_;
  std::string warning_;
};

}  // namespace

invariant repeated_effect() {
  return {{repeated_effect_checker::invariant_name,
           "No saga repeats a request to a service under a new key after an unknown outcome."},
          [](const plan& checked) -> std::unique_ptr<checker> {
            return std::make_unique<repeated_effect_checker>(checked);
          }};
}

}  // namespace bv::sim
