// When all is at rest, no saga is on its way any more, and the world is as its end says: what completed has done all of it,
// what was undone has done nothing at all. What a saga's end means for other entities, the domains' books know.
//
// A parked saga is reported, however long faults have delayed it, unless the plan expects that status or a promotion
// or restore has lost its compensation. A workflow that sleeps or waits is at rest; timers_fire checks that it is not
// overdue.

#include <algorithm>

#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"
#include "sim/checkers/saga_book.hpp"

namespace bv::sim {
namespace {

bool expects_parked(const plan& of, std::string_view id) {
  return std::ranges::any_of(of.expectations, [&](const expectation& one) {
    return one.entity == "saga/" + std::string(id) && one.path == "status" &&
           std::ranges::find(one.values, "parked") != one.values.end();
  });
}

/// The lost compensation may have undone a step at an external service, which then rejects the saga's next step.
bool has_lost_compensation(const observations& all, std::string_view id) {
  bool found = false;
  for (const auto& record : all.lost_records)
    if (record.entity.type() == "saga" && record.entity.id() == id)
      for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& event) {
        found = found || std::holds_alternative<sagas::run::compensation_began>(event);
      });
  return found;
}

/// In a user's domain. Version 0.2.0 logged this and made no dead letter, so scenarios of that time pass with it.
bool is_repeated_start(const plan& of, const saga_facts& parked) {
  return parked.fault.code == "saga_exists" && of.hosted && std::ranges::any_of(*of.hosted, [&](const domain& source) {
           return !source.choice && parked.definition.starts_with("reaction." + source.name + ".");
         });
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
        check_saga(all, id, saga, [&, node = system.first](const std::string& wrong) { say(node, wrong); });
    for (const auto& book : told.all())
      for (const auto& wrong : book->contradictions(told.sagas())) say(wrong.node, wrong.what);
  }

  std::string warning() const override { return warning_; }

 private:
  template <class Say>
  void check_saga(const observations& all, const std::string& id, const saga_record& saga, const Say& say) {
    for (const auto& wrong : saga.wrong) say("saga/" + id + " " + wrong);
    if (saga.now.over() || saga.now.waits() || saga.now.status == sagas::run::status::unstarted) return;
    if (saga.now.status == sagas::run::status::parked) {
      auto why = saga.now.fault.message;
      // Its advice is about a node's config, which the simulator does not read.
      if (saga.now.fault.code == "service_unknown")
        why = why.substr(0, why.find(';')) + "; declare it as [[service]] in the scenario or in a --workload file";
      if (expects_parked(plan_, id) || has_lost_compensation(all, id)) return;
      const auto finding =
          "saga/" + id + " is parked: " + saga.now.fault.code + " at '" + saga.now.fault.step + "' (" + why + ")";
      if (plan_.strict || !is_repeated_start(plan_, saga.now)) return say(finding);
      if (warning_.empty()) warning_ = "a reaction started a saga again with a different input, so " + finding;
      return;
    }
    say("saga/" + id + " is " + std::string(to_string(saga.now.status)) + " at step " +
        (saga.now.current < saga.now.steps.size() ? "'" + saga.now.steps[saga.now.current] + "'" : "none") +
        ", but should have ended");
  }

  const plan& plan_;
  std::string warning_;
};

}  // namespace

invariant sagas_end() {
  return {{sagas_end_checker::invariant_name,
           "Every expected saga started and ended, ran no step twice, and left state that matches its outcome."},
          [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<sagas_end_checker>(of); }};
}

}  // namespace bv::sim
