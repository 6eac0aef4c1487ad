#include "sim/checkers/checker.hpp"

#include <algorithm>
#include <iterator>

#include "base/schema/nearest.hpp"
#include "sagas/engine/apps/app_choice.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/plan/playbook.hpp"

namespace bv::sim {
namespace {

/// An application's checker, which does not see a user's entities under the type names of another application.
class narrowed_checker final : public checker {
 public:
  narrowed_checker(std::unique_ptr<checker> inner, const domain& owner) : inner_(std::move(inner)), owner_(owner) {}

  std::string_view name() const override { return inner_->name(); }
  void on_record(const observed_record& record, std::vector<violation>& found) override {
    if (!is_hidden_from(owner_, record.entity.type())) inner_->on_record(record, found);
  }
  void on_load(const node_load& load, timestamp now, std::vector<violation>& found) override {
    inner_->on_load(load, now, found);
  }
  void on_breach(std::string_view name, const std::string& what, timestamp now,
                 std::vector<violation>& found) override {
    inner_->on_breach(name, what, now, found);
  }
  void at_end(const observations& all, std::vector<violation>& found) override {
    const auto is_hidden = [&](const auto& observed) { return is_hidden_from(owner_, observed.entity.type()); };
    if (std::ranges::none_of(all.records, is_hidden)) return inner_->at_end(all, found);
    auto visible = all;
    std::erase_if(visible.records, is_hidden);
    std::erase_if(visible.states, is_hidden);
    inner_->at_end(visible, found);
  }

 private:
  const std::unique_ptr<checker> inner_;
  const domain& owner_;
};

/// Those of every run, then the domains' own.
std::vector<invariant> invariants(const domain_list& hosted) {
  std::vector<invariant> all{
      money_conserved(),     acknowledged_once(),     log_sound(),           sagas_end(),         timers_fire(),
      linearizable(),        last_state_is_the_log(), read_models_follow(),  bounded_memory(),    replicas_agree(),
      commits_are_safe(),    promises_kept(),         one_leader_a_term(),   served_when_level(), stale_is_committed(),
      one_state_a_version(), rejections_declared(),   schedules_fire_once(), traces_connected(),  repeated_effect(),
      bounded_disk()};
  std::ranges::copy(region_invariants(), std::back_inserter(all));
  if (!hosted) return all;
  for (const auto& owner : *hosted) {
    if (!owner.playbook) continue;
    for (const auto& own : owner.playbook->invariants) {
      all.push_back(own);
      if (!owner.apps.empty())
        all.back().make = [&](const plan& of) { return std::make_unique<narrowed_checker>(own.make(of), owner); };
    }
  }
  return all;
}

result<void> check_names(const plan& of) {
  std::vector<std::string_view> known;
  for (const auto& one : invariants(of.hosted)) known.push_back(one.about.name);
  for (const auto& wanted : of.invariants) {
    if (std::ranges::find(known, wanted) != known.end()) continue;
    const auto near = schema::nearest_name(wanted, known);
    return failure(
        error_kind::invalid, "invariant_unknown",
        "there is no invariant '" + wanted + "'" +
            (near.empty() ? "; `bv sim list` shows all invariants" : "; did you mean '" + std::string(near) + "'?"),
        "invariants");
  }
  return {};
}

}  // namespace

result<std::vector<std::unique_ptr<checker>>> make_checkers(const plan& of) {
  BV_TRY(check_names(of));
  std::vector<std::unique_ptr<checker>> made;
  for (const auto& one : invariants(of.hosted))
    if (of.invariants.empty() || std::ranges::find(of.invariants, one.about.name) != of.invariants.end())
      made.push_back(one.make(of));
  return made;
}

std::vector<invariant_description> all_invariants(const domain_list& hosted) {
  std::vector<invariant_description> all;
  for (const auto& one : invariants(hosted))
    if (std::ranges::find(all, one.about.name, &invariant_description::name) == all.end()) all.push_back(one.about);
  return all;
}

}  // namespace bv::sim
