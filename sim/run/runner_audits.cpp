// Checks that need the live nodes, because the final restart would re-arm a lost timer and repair a read model; and
// what the checkers must forget when a backup is restored.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "base/threads/remote_rows.hpp"
#include "sagas/engine/domain.hpp"
#include "sim/checkers/invariant.hpp"
#include "sim/checkers/saga_book.hpp"
#include "sim/observe/breach.hpp"
#include "sim/observe/retained_types.hpp"
#include "sim/region/region_pair.hpp"
#include "sim/run/read_model_audit.hpp"
#include "sim/run/runner.hpp"
#include "sim/run/timer_audit.hpp"

namespace bv::sim {
namespace {

/// The samples of one node around one time. Each round of retention changes the sizes, so their means are compared.
struct size_samples {
  std::map<std::string, std::uint64_t> sums;  ///< by key space
  std::uint64_t count = 0;
};
using samples_by_node = std::map<std::string, size_samples>;

/// Compares each node with the largest early size of any node, because a node may have joined in between.
std::vector<std::string> excessive_growth(const growth_limit& limit, const samples_by_node& early,
                                          const samples_by_node& late) {
  if (early.empty() || late.empty()) return {"no node was up when the sizes were to be measured"};
  std::map<std::string, std::uint64_t> before;
  for (const auto& [node, samples] : early)
    for (const auto& [space, sum] : samples.sums) before[space] = std::max(before[space], sum / samples.count);
  std::vector<std::string> found;
  for (const auto& [node, samples] : late)
    for (const auto& [space, sum] : samples.sums) {
      const auto size = sum / samples.count, size_max = before[space] * (100 + limit.percent_max) / 100;
      if (size > size_max + limit.slack_bytes && std::ranges::count(limit.may_grow, space) == 0)
        found.push_back(
            fmt::format("{}: the key space {} has grown from {} to {} bytes", node, space, before[space], size));
    }
  return found;
}

}  // namespace

void runner::watch_growth() {
  constexpr int sample_count = 24;
  const auto& limit = what_.growth;
  if (limit.until == duration::zero()) return;
  const auto early = std::make_shared<samples_by_node>(), late = std::make_shared<samples_by_node>();
  const auto measure = [this](samples_by_node& into) {
    for (const auto& node : world_.nodes()) {
      if (!node->up() || !world_.belongs(*node)) continue;
      const auto sizes = node->key_space_sizes();
      if (!sizes) continue;  // a corrupt log is another invariant's matter
      auto& samples = into[node->name()];
      for (const auto& [space, size] : *sizes) samples.sums[space] += size;
      ++samples.count;
    }
  };
  for (int i = sample_count; i > 0; --i) {
    const auto lead = limit.from / 3 * i / sample_count;
    world_.time().after(limit.from - lead, [measure, early] { measure(*early); });
    world_.time().after(limit.until - lead, [measure, late] { measure(*late); });
  }
  world_.time().after(limit.until, [this, early, late] {
    for (const auto& growth : excessive_growth(what_.growth, *early, *late)) breached(breach::bounded_disk, growth);
  });
}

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

namespace {

std::string check_held_shards(sim_node& node, const std::vector<bool>& shards) {
  for (storage::shard_id shard{0}; shard.value < shards.size(); shard = shard.next())
    if (shards[shard.value] != node.actors().events().holds(shard))
      return fmt::format("its table and the node's log disagree on whether shard {} is here", shard.value);
  return {};
}

/// Reads all rows as a query does. `wait` lets time pass until its argument returns true.
result<read_model_rows> scan_everywhere(const runtime::projection_view& view, bool reverse,
                                        const std::function<bool(const std::function<bool()>&)>& wait) {
  constexpr std::size_t first_rows = 3;  // so that most scans have to ask for more
  std::shared_ptr<remote_rows> fetched;
  while (true) {
    {
      read_model_rows rows;
      bool is_ordered = true;
      const remote_row_scope reads(fetched, false);
      auto scanned = view.scan_first(bytes(1, '\1'), {}, reverse, first_rows, [&](bytes_view key, bytes_view value) {
        is_ordered = is_ordered && (rows.empty() || (reverse ? key < rows.begin()->first : key > rows.rbegin()->first));
        return rows.emplace(key, value).second;
      });
      if (!is_ordered) return failure(error_kind::internal, "internal", "a scan returned rows out of order");
      if (!reads.is_pending()) return scanned.map([&] { return std::move(rows); });
    }
    const auto outcome = std::make_shared<std::optional<result<void>>>();
    fetched->fetch([outcome](result<void> done) { *outcome = std::move(done); });
    wait([&] { return outcome->has_value(); });
    BV_TRY(outcome->value_or(failure(error_kind::timeout, "internal", "no replica responded to a scan")));
  }
}

}  // namespace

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
  if (read_model == "saga_list") return expires_runs(what_);
  if (!what_.hosted) return false;
  const auto types = retained_types(what_.ends);
  return std::ranges::any_of(*what_.hosted, [&](const auto& domain) {
    return std::ranges::any_of(domain.views, [&](const auto& view) {
      return view.rules->loses_dropped_events() && view.rules->name() == read_model &&
             std::ranges::any_of(types,
                                 [&](const auto& type) { return runtime::wanted(view.rules->interests(), type); });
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
      const auto [audit, is_new] =
          audits.try_emplace({system, model->name()}, *model, records_, system, what_.where.shards);
      auto problem = is_new ? audit->second.check_order_claim(what_.seed) : std::string();
      if (problem.empty() && is_new) problem = audit->second.check_shard_claim();
      const auto shards = node->shards_of(model->name());
      if (problem.empty()) problem = check_held_shards(*node, shards);
      if (problem.empty() && !loses_dropped_events(model->name()))
        problem = audit->second.compare(live->at(model->name()), shards);
      if (!problem.empty()) breached(breach::read_models_follow, node->name() + " " + model->name() + ": " + problem);
    }
  }
  // Last, because time passes. Queries must see the same rows, wherever those are.
  const auto record_count = records_.size();
  for (const auto& node : world_.nodes())
    for (const auto& model : models) {
      const auto audit = audits.find({what_.where.system_of(node->number()), model->name()});
      if (audit == audits.end() || !node->serving() || !world_.belongs(*node) || loses_dropped_events(model->name()))
        continue;
      const auto view = node->actors().projection_of(model->name());
      if (!view->is_partial()) continue;
      const auto rows = scan_everywhere(*view, node->number() % 2 == 1, [this](const std::function<bool()>& done) {
        return advance_until(now() + std::chrono::minutes{1}, done);
      });
      if (records_.size() != record_count) return;
      const auto problem =
          rows ? audit->second.compare(*rows, std::vector(what_.where.shards, true)) : describe(rows.error());
      if (!problem.empty())
        breached(breach::read_models_follow,
                 node->name() + " " + model->name() + ", with other nodes' rows: " + problem);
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
