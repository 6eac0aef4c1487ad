#include "tools/cli/sim/watched_run.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "base/schema/json/json.hpp"
#include "runtime/entities/aggregate.hpp"
#include "sagas/engine/domain.hpp"
#include "sagas/engine/engine.hpp"
#include "sagas/engine/schedules/schedules.hpp"
#include "sim/plan/playbook.hpp"
#include "sim/run/runner.hpp"

namespace bv::tools {
namespace {

/// Notes whenever a node leads other shards than it did.
class lead_watch {
 public:
  explicit lead_watch(sim::runner& run) : run_(run), led_(run.where().nodes().size()) {}

  /// Once for each line at most: a run has a thousand times as many steps.
  void look() {
    const auto lines = run_.what_happened().lines().size();
    if (std::exchange(lines_seen_, lines) == lines) return;
    for (const auto& node : run_.where().nodes()) {
      auto now = shards_led_by(*node);
      if (now == led_[node->number()]) continue;
      led_[node->number()] = now;
      changes_.push_back({lines - 1, node->name(), std::move(now)});
    }
  }
  std::vector<sim::lead_change> take() { return std::move(changes_); }

 private:
  static std::vector<std::uint16_t> shards_led_by(sim::sim_node& node) {
    std::vector<std::uint16_t> led;
    if (!node.up()) return led;
    const auto shards = node.actors().cluster().shards;
    for (std::uint16_t shard = 0; shard < shards.size(); ++shard)
      if (shards[shard].serving) led.push_back(shard);
    return led;
  }

  sim::runner& run_;
  std::vector<std::vector<std::uint16_t>> led_;  ///< by node
  std::size_t lines_seen_ = 0;
  std::vector<sim::lead_change> changes_;
};

/// Makes states of records by the rules of their types. After the run, so that no rule is called beside its own calls.
class state_fold {
 public:
  explicit state_fold(const sim::plan& what) : where_(what.where), contracts_(sim::hosted_contracts(what.hosted)) {
    types_.emplace(sagas::saga_type_name, sagas::make_saga(sagas::make_engine({})));
    types_.emplace(sagas::schedule::type_name, sagas::schedule::make_type(nullptr));  // only replays
    if (!what.hosted) return;
    for (const auto& domain : *what.hosted)
      for (const auto& type : domain.aggregates) types_.emplace(type->contract().name(), type);
  }

  sim::entity_change change_by(std::size_t line, const sim::observed_record& record) {
    std::string name(record.entity.type_and_id());
    // Nodes that are no cluster have an entity of that name each.
    if (!where_.clustered() && where_.nodes > 1) name += " at n" + std::to_string(record.node + 1);
    return {line, name, record.version, events_of(record), state_after(name, record)};
  }

 private:
  std::string events_of(const sim::observed_record& record) const {
    const auto contract = std::ranges::find(contracts_, record.entity.type(), &schema::aggregate_contract::name);
    std::string json = "[";
    for (const auto& event : record.events) {
      schema::append_json_string(json += json.size() > 1 ? R"(,{"name":)" : R"({"name":)", event.name);
      std::string payload;
      if (contract != contracts_.end() &&
          schema::append_member_json(payload, (*contract)->event_root(), event.ordinal, event.payload, shown))
        json.append(R"(,"payload":)").append(payload);
      json += '}';
    }
    return json + "]";
  }

  /// Empty for the cluster's own entity, whose rules no domain has.
  std::string state_after(const std::string& name, const sim::observed_record& record) {
    const auto found = types_.find(record.entity.type());
    if (found == types_.end()) return {};
    const auto& type = *found->second;
    auto& [state, payloads] = states_[{std::string(record.entity.tenant()), name}];
    auto applied = payloads.size();
    // After a restore, an entity continues from an earlier version.
    payloads.resize(record.version - record.events.size());
    if (!state || payloads.size() < applied) {
      state = type.create();
      applied = 0;
    }
    for (const auto& event : record.events) payloads.push_back(event.payload);
    while (applied < payloads.size())
      if (!type.replay(*state, payloads[applied++])) return {};
    return schema::to_json(type.contract().state(), type.encode(*state), shown).value_or("");
  }

  static constexpr auto shown = schema::instants::milliseconds;
  const sim::topology where_;
  const std::vector<const schema::aggregate_contract*> contracts_;
  std::map<std::string, std::shared_ptr<const runtime::aggregate_type>, std::less<>> types_;
  struct folded {
    std::unique_ptr<runtime::entity_state> state;
    std::vector<bytes> payloads;
  };
  std::map<std::pair<std::string, std::string>, folded> states_;  ///< by tenant and name
};

}  // namespace

result<watched_run> watch_run(const sim::plan& what, const std::string& folder, std::size_t state_bytes_max) {
  sim::runner run(what, {.tracing = {.keep = true}, .folder = folder});
  lead_watch leaders(run);
  std::vector<std::pair<std::size_t, sim::observed_record>> records;  // with their lines, and so no more than those
  run.on_record = [&](const sim::observed_record& record) {
    const auto& told = run.what_happened();
    if (told.dropped_lines() == 0 && !record.events.empty()) records.emplace_back(told.lines().size() - 1, record);
    leaders.look();
  };
  BV_ASSIGN(const bool begun, run.begin());
  if (begun) run.advance_until(run.chaos_ends(), [&] { return leaders.look(), false; });
  watched_run seen{.outcome = run.end(), .leads = leaders.take(), .changes = {}};

  state_fold fold(what);
  for (std::size_t size_bytes = 0; const auto& [line, record] : records) {
    if (size_bytes >= state_bytes_max) break;
    const auto& added = seen.changes.emplace_back(fold.change_by(line, record));
    size_bytes += added.events.size() + added.state.size();
  }
  seen.dropped_changes = records.size() - seen.changes.size();
  return seen;
}

}  // namespace bv::tools
