// Every entity behaves as if it did one thing after the other, each at a moment while its client waited.
//
// Domains have models for some of their types. Of any other entity only the version is looked at; what
// nobody heard of is then looked up in the log, because the model can't tell what it would have done.

#include <map>

#include "sim/checkers/commit_times.hpp"
#include "sim/checkers/entity_history.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv::sim {
namespace {

history_verdict judge_versions(const entity_history& of) {
  search_input<version_model> made;
  const auto asked = merged(of.asked);
  for (const auto& one : asked) {
    if (const auto* said = std::get_if<operation::accepted>(&one.outcome))
      made.add({said->version - said->events.size(), said->version}, one);
    if (const auto* said = std::get_if<operation::seen>(&one.outcome)) made.add({said->version, said->version}, one);
  }
  for (const auto& record : by_others(of, asked, answered_with))
    made.add({record.what->version - record.what->events.size(), record.what->version}, record);
  return made.search();
}

bool heard_of(const entity_history& of) {
  return std::ranges::any_of(of.asked,
                             [](const auto* one) { return !std::holds_alternative<operation::unknown>(one->outcome); });
}

class linearizable_checker final : public judge {
 public:
  static constexpr std::string_view invariant_name = "linearizable";

  explicit linearizable_checker(const plan& of) : judge(invariant_name) {
    for (const auto* book : playbooks_of(of.hosted))
      for (const auto& one : book->models) models_.emplace(one.type, one.judge);
  }

  void on_record(const observed_record& record, std::vector<violation>&) override { commits_.note(record); }

  void at_end(const observations& all, std::vector<violation>& found) override {
    std::map<node_entity, entity_history> entities;
    for (const auto& asked : all.history)
      if (!asked.stale) entities[{asked.node, asked.entity.text()}].asked.push_back(&asked);
    for (const auto& record : all.records)
      if (const auto seen = entities.find(entity_of(record)); seen != entities.end() && !record.events.empty())
        seen->second.records.push_back({&record, commits_.of(record)});
    std::size_t undecided = 0;
    for (const auto& [_, of] : entities) {
      if (!heard_of(of)) continue;
      const auto& first = *of.asked.front();
      const auto own = models_.find(first.entity.type());
      const auto verdict = own == models_.end() ? judge_versions(of) : own->second(of);
      undecided += verdict.says == linearization::verdict::undecided ? 1 : 0;
      if (verdict.says == linearization::verdict::violated)
        report(found, all.now,
               node_name(first.node) + " " + std::string(first.entity.type_and_id()) + ": no ordering of its " +
                   std::to_string(verdict.operations) + " operations explains this: " + verdict.stuck);
    }
    if (undecided > 0)
      report(found, all.now,
             "the search was cut off for " + std::to_string(undecided) + " entities, each after more than " +
                 std::to_string(search_input<version_model>::configurations_max) +
                 " configurations: they are undecided");
  }

 private:
  std::map<std::string_view, history_verdict (*)(const entity_history&)> models_;  ///< by type
  commit_times commits_;
};

}  // namespace

invariant linearizable() {
  return {
      {linearizable_checker::invariant_name, "The operations that clients observed on each entity are linearizable."},
      [](const plan& of) -> std::unique_ptr<checker> { return std::make_unique<linearizable_checker>(of); }};
}

}  // namespace bv::sim
