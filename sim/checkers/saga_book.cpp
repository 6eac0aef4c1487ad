#include "sim/checkers/saga_book.hpp"

#include "sim/checkers/read_events.hpp"

namespace bv::sim {

bool saga_book::take(const observed_record& record) {
  if (record.entity.type() != "saga") return true;
  auto& facts = systems_[system_of(record.node, record.entity)][std::string(record.entity.id())];
  return for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& happened) {
    if (auto wrong = fold(facts.now, happened); !wrong.empty()) facts.wrong.push_back(std::move(wrong));
  });
}

const saga_records& saga_book::of(const system_name& system) const {
  static const saga_records none;
  const auto found = systems_.find(system);
  return found == systems_.end() ? none : found->second;
}

const saga_record* saga_book::find(std::uint16_t node, const entity_key& entity) const {
  if (entity.type() != "saga") return nullptr;
  const auto& all = of(system_of(node, entity));
  const auto found = all.find(entity.id());
  return found == all.end() ? nullptr : &found->second;
}

timestamp saga_book::due(std::uint16_t node, const entity_key& entity) const {
  const auto* saga = find(node, entity);
  return saga == nullptr ? timestamp{} : saga->now.due();
}

void saga_book::each_due(const look_at_due& look) const {
  for (const auto& [system, sagas] : systems_)
    for (const auto& [id, saga] : sagas) look(system.first, "saga/" + id, saga.now.due());
}

std::vector<firing> saga_book::fired(const observed_record& record) const {
  std::vector<firing> all;
  const auto* saga = find(record.node, record.entity);
  if (saga == nullptr) return all;
  bool is_first = true;
  for_each_event<sagas::run::contract>(record, [&](const sagas::run::event& event) {
    const auto* began = std::get_if<sagas::run::compensation_began>(&event);
    if (began != nullptr && began->cause == sagas::run::cause::deadline)
      all.push_back({saga->now.deadline_at, began->at});
    // Only the first event of a record is about the step that `saga` is at.
    const auto* ended = std::exchange(is_first, false) ? std::get_if<sagas::run::step_ended>(&event) : nullptr;
    if (ended == nullptr || saga->now.waits_until == timestamp{}) return;
    const bool decided_by_calls = saga->now.step_races_calls && !ended->outcomes.empty() &&
                                  (ended->outcomes.back().version > 0 || ended->outcomes.back().fault);
    if (!decided_by_calls) all.push_back({saga->now.due(), ended->at});
  });
  return all;
}

}  // namespace bv::sim
