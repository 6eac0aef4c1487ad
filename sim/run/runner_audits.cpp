// Checks that need the live nodes, because the final restart would re-arm a lost timer and repair a read model; and
// what the checkers must forget when a backup is restored.
#include <algorithm>
#include <chrono>
#include <iterator>
#include <set>
#include <utility>

#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/observe/breach.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/run/read_model_audit.hpp"
#include "sim/run/runner.hpp"
#include "sim/run/timer_audit.hpp"

namespace bv::sim {

void runner::breached(std::string_view invariant, const std::string& what) {
  // This one has no checker, so that a scenario's `invariants` list cannot hide a bug in application code.
  if (invariant == breach::handlers_succeed && handler_failures_.size() < sim::judge::reports_max &&
      handler_failures_.insert(what).second)
    return broken(std::string(invariant), what);
  for (const auto& checker : checkers_) checker->on_breach(invariant, what, now(), outcome_.violations);
  tell_violations();
}

void runner::audit_timers(timestamp healthy_since) {
  duration clock_lag{};
  for (const auto& node : world_.nodes()) clock_lag = std::max(clock_lag, now() - node->clock().now());
  for (const auto& clock : what_.clocks) clock_lag = std::max(clock_lag, -clock.ahead_by);
  timer_audit audit(what_.hosted, healthy_since, clock_lag);
  const auto due_by = now();
  for (std::size_t added = 0; !runaway_; advance_to(now() + std::chrono::seconds{1})) {
    while (added < records_.size()) audit.add(records_[added++]);
    const auto late = audit.late(now());
    for (const auto& message : late) breached(breach::timers_fire, message);
    if (!late.empty() || !audit.pending(due_by)) return;
  }
}

/// A follower applies its own mergeable events before the log has them, so rows that number events differ from a
/// rebuild's. The domain's invariants and tests compare what queries return.
bool runner::depends_on_arrival(std::string_view read_model) const {
  if (!what_.where.has_regions() || !what_.hosted) return false;
  return std::ranges::any_of(*what_.hosted, [&](const auto& domain) {
    return std::ranges::any_of(domain.views, [&](const auto& view) {
      return view.rules->applies_pending() && view.rules->name() == read_model;
    });
  });
}

bool runner::loses_dropped_events(std::string_view read_model) const {
  if (what_.ends.type.empty() || !what_.hosted) return false;
  return std::ranges::any_of(*what_.hosted, [&](const auto& domain) {
    return std::ranges::any_of(domain.views, [&](const auto& view) {
      return view.rules->loses_dropped_events() && view.rules->name() == read_model &&
             runtime::wanted(view.rules->interests(), what_.ends.type);
    });
  });
}

void runner::audit_read_models() {
  come_to_rest("before the read models are checked");
  if (restless_) return;
  std::vector<std::shared_ptr<const runtime::projection>> models;
  for (const auto& view : built_in_views()) models.push_back(view.rules);
  if (what_.hosted)
    for (const auto& domain : *what_.hosted)
      for (const auto& view : domain.views) models.push_back(view.rules);
  std::map<std::pair<std::uint16_t, std::string>, read_model_audit> audits;
  for (const auto& node : world_.nodes()) {
    if (!world_.belongs(*node)) continue;
    const auto live = node->read_models();
    if (!live) continue;  // rebuild_read_models() reports it
    const auto system = what_.where.system_of(node->number());
    for (const auto& model : models) {
      if (depends_on_arrival(model->name()) && regions_->may_have_followed(node->number())) continue;
      const auto [audit, is_new] = audits.try_emplace({system, model->name()}, *model, records_, system);
      auto problem = is_new ? audit->second.check_order_claim(what_.seed) : std::string();
      if (problem.empty() && !loses_dropped_events(model->name()))
        problem = audit->second.compare(live->at(model->name()));
      if (!problem.empty()) breached(breach::read_models_follow, node->name() + " " + model->name() + ": " + problem);
    }
  }
}

void runner::roll_back(std::uint16_t system, const backup_image& backup, timestamp begun) {
  const auto lost = [&](const observed_record& record) {
    return record.node == system && record.index > backup.last(record.shard);
  };
  allow_for_lost_sagas(records_, lost);
  std::ranges::copy_if(records_, std::back_inserter(seen_.lost_records),
                       [&](const observed_record& record) { return lost(record) && record.entity.type() == "saga"; });
  // Whatever was acknowledged before the backup began must be in it.
  for (auto& request : seen_.history)
    if (request.node == system && (request.returned == timestamp{} || request.returned >= begun))
      request.rolled_back = true;
  discard_records(lost);
}

void runner::allow_for_lost_sagas(const std::vector<observed_record>& records,
                                  const std::function<bool(const observed_record&)>& lost) {
  books before(what_);
  std::set<std::pair<std::uint16_t, entity_key>> lost_sagas;
  for (const auto& record : records) {
    before.take(record);
    if (lost(record) && record.entity.type() == "saga") lost_sagas.emplace(record.node, record.entity);
  }
  for (const auto& [system, key] : lost_sagas) {
    const auto& sagas = before.sagas().of(system_of(system, key));
    if (const auto saga = sagas.find(key.id()); saga != sagas.end())
      for (const auto& book : before.all())
        seen_.rolled_back_sagas[{system, saga->first}] += book->money_of(saga->second.now).minor;
  }
}

void runner::discard_records(const std::function<bool(const observed_record&)>& lost) {
  if (std::erase_if(records_, lost) > 0) seen_.has_lost_records = true;
  board_ = {};
  checkers_ = make_checkers(what_).value();
  for (const auto& record : records_) {
    board_.add(record);
    for (const auto& checker : checkers_) checker->on_record(record, outcome_.violations);
  }
  tell_violations();
}

}  // namespace bv::sim
