// When all is at rest, no saga is on its way any more, and the world is as its end says: what completed has done all of it,
// what was undone has done nothing at all. What a saga's end means for other entities, the domains' books know.
//
// A saga that needs people is reported, but for two cases: the plan expects it (an expectation of the saga's status), or
// the plan's faults have held it up for longer than its domain can wait for anything. Then no order of steps could have
// done better: what was held for it may be gone. A plan with an outage gets no such allowance: it exists to show what
// a long wait does.

#include <algorithm>

#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {
namespace {

bool expects_parked(const plan& of, std::string_view id) {
  return std::ranges::any_of(of.expectations, [&](const expectation& one) {
    return one.entity == "saga/" + std::string(id) && one.path == "status" &&
           std::ranges::find(one.values, "parked") != one.values.end();
  });
}

/// Whether something of the plan can hold sagas up at all.
bool may_delay(const plan& of) {
  const auto& temper = of.processor;
  return !of.faults.empty() || of.network.loss_percent > 0 || temper.fail_percent > 0 || temper.hang_percent > 0 ||
         temper.slow_percent > 0 || temper.cents_decide;
}

/// How long a saga may wait before it needs people, as the domain says that it is of.
std::optional<duration> wait_max(const plan& of, std::string_view definition) {
  const auto is_outage = [](const fault& planned) { return std::holds_alternative<outage_fault>(planned.what); };
  if (!of.hosted || std::ranges::any_of(of.faults, is_outage)) return std::nullopt;
  for (const auto& one : *of.hosted)
    if (one.playbook && one.playbook->sagas_wait_max > duration{} &&
        std::ranges::find(one.definitions, definition, &sagas::definition::name) != one.definitions.end())
      return one.playbook->sagas_wait_max;
  return std::nullopt;
}

class sagas_end_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "sagas_end";

  explicit sagas_end_checker(const plan& of) : judge(invariant_name), plan_(of) {}

  void at_end(const observations& all, std::vector<violation>& found) override {
    books told(plan_);
    for (const auto& record : all.records)
      if (!told.take(record)) report(found, record.committed_at, place_of(record) + ": an event can't be read");
    const auto say = [&](std::uint16_t node, const std::string& wrong) {
      report(found, all.now, node_name(node) + " " + wrong);
    };
    for (const auto& [system, sagas] : told.sagas().systems())
      for (const auto& [id, saga] : sagas)
        check_saga(id, saga, [&, node = system.first](const std::string& wrong) { say(node, wrong); });
    for (const auto& book : told.all())
      for (const auto& wrong : book->contradictions(told.sagas())) say(wrong.node, wrong.what);
  }

 private:
  template <class Say>
  void check_saga(const std::string& id, const saga_record& saga, const Say& say) {
    for (const auto& wrong : saga.wrong) say("saga/" + id + " " + wrong);
    if (saga.now.over() || saga.now.status == sagas::run::status::unstarted) return;
    if (saga.now.status == sagas::run::status::parked) {
      const auto longest = wait_max(plan_, saga.now.definition);
      const bool held_up = longest && may_delay(plan_) && saga.now.parked_at - saga.now.started_at >= *longest;
      if (!held_up && !expects_parked(plan_, id))
        say("saga/" + id + " is parked: " + saga.now.fault.code + " at '" + saga.now.fault.step + "' (" +
            saga.now.fault.message + ")");
      return;
    }
    say("saga/" + id + " is " + std::string(to_string(saga.now.status)) + " at step " +
        (saga.now.current < saga.now.steps.size() ? "'" + saga.now.steps[saga.now.current] + "'" : "none") +
        ", but should have ended");
  }

  const plan& plan_;
};

}  // namespace

invariant sagas_end() {
  return {{sagas_end_checker::invariant_name,
           "Every expected saga started and ended, ran no step twice, and left state that matches its outcome."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<sagas_end_checker>(of); }};
}

}  // namespace bv::sim
