#include "sim/checkers/system/replayed_system.hpp"

#include "sagas/engine/domain.hpp"

namespace bv::sim {

result<bytes> replayed_entity::state() {
  for (; applied_ < events_.size(); ++applied_) BV_TRY(type_.replay(*state_, events_[applied_]));
  return type_.encode(*state_);
}

replayed_system::replayed_system(const domain_list& hosted) {
  if (!hosted) return;
  for (const auto& owner : *hosted)
    for (const auto& type : owner.aggregates) types_.emplace(type->contract().name(), type.get());
}

const runtime::aggregate_type* replayed_system::find_type(std::string_view name) const {
  const auto found = types_.find(name);
  return found == types_.end() ? nullptr : found->second;
}

void replayed_system::add(const entity_key& entity, const observed_event& event) {
  if (const auto* const type = find_type(entity.type()))
    return entities(*type).try_emplace(std::string(entity.id()), *type).first->second.add(event);
  sagas::run::event decoded;
  if (entity.type() != "saga" || !sagas::run::contract::decode(event.payload, decoded)) return;
  auto& run = runs_[std::string(entity.id())];
  if (std::holds_alternative<sagas::run::restarted>(decoded)) run = {run.facts};
  fold(run.facts, decoded);  // sagas_end reports what is wrong with the event
  if (const auto* started = std::get_if<sagas::run::started>(&decoded))
    run.parent = started->follower ? started->follower->saga : started->parent.value_or("");
  if (const auto* planned = std::get_if<sagas::run::step_planned>(&decoded)) run.source = planned->plan.source;
  if (const auto* returned = std::get_if<sagas::run::returned>(&decoded)) run.output = returned->output;
  if (const auto* began = std::get_if<sagas::run::compensation_began>(&decoded)) run.fault = began->fault;
  if (const auto* parked = std::get_if<sagas::run::parked>(&decoded)) run.fault = parked->fault;
}

bool replayed_system::may_compensate(std::string_view id) const {
  auto run = runs_.find(id);
  if (run == runs_.end() || run->second.facts.status != sagas::run::status::running) return false;
  for (std::size_t depth = 0; run != runs_.end() && depth < runs_.size();
       run = runs_.find(run->second.parent), ++depth) {
    const auto& facts = run->second.facts;
    if (facts.point_of_no_return_passed || facts.status == sagas::run::status::compensating) return false;
  }
  return true;
}

}  // namespace bv::sim
