#include "sim/plan/public_playbook.hpp"

#include <bitvelocity/system_invariant.hpp>
#include <map>
#include <utility>

#include "sim/checkers/invariant.hpp"
#include "sim/checkers/read_events.hpp"

namespace bv {
namespace {

class watchers final : public sim::judge {
 public:
  explicit watchers(const bv::invariant& of) : judge(of.name), of_(of) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    if (record.entity.type() != of_.type) return;
    auto& watch = by_entity_[sim::entity_of(record)];
    if (!watch) watch = of_.begin();
    for (const auto& one : record.events)
      if (const auto wrong = watch(one.payload))
        report(found, record.committed_at, sim::place_of(record) + ": " + *wrong);
  }

 private:
  const bv::invariant& of_;
  std::map<sim::node_entity, std::function<complaint(bytes_view)>> by_entity_;
};

/// Replays the whole log after the run, because only then is the causal order across shards known.
class system_watchers final : public sim::judge {
 public:
  explicit system_watchers(const bv::invariant& invariant) : judge(invariant.name), invariant_(invariant) {}

  void at_end(const sim::observations& seen, std::vector<sim::violation>& found) override {
    for (const auto* record : sim::in_causal_order(seen.records)) replay(*record, found);
    for (const auto& [tenant, watcher] : by_tenant_)
      if (const auto wrong = watcher->at_end()) report(found, seen.now, sim::node_name(tenant.first) + ": " + *wrong);
  }

 private:
  void replay(const sim::observed_record& record, std::vector<sim::violation>& found) {
    auto& watcher = by_tenant_[{record.node, std::string(record.entity.tenant())}];
    if (!watcher) watcher = invariant_.begin_system();
    auto version = record.version - record.events.size();
    for (const auto& event : record.events)
      if (const auto wrong = watcher->on({.entity = record.entity,
                                          .version = ++version,
                                          .ordinal = event.ordinal,
                                          .payload = event.payload,
                                          .at = record.decided_at,
                                          .principal = record.principal}))
        report(found, record.committed_at, sim::place_of(record) + ": " + *wrong);
  }

  const bv::invariant& invariant_;
  std::map<std::pair<std::uint16_t, std::string>, std::shared_ptr<detail::system_watcher>> by_tenant_;
};

/// A playbook only points to names.
struct held_playbook : sim::playbook {
  std::vector<bv::invariant> held;
};

}  // namespace

std::shared_ptr<sim::playbook> sim::playbook_with(std::vector<bv::invariant> invariants) {
  auto made = std::make_shared<held_playbook>();
  made->held = std::move(invariants);
  for (const auto& held : made->held)
    made->invariants.push_back({{held.name, held.says}, [&held](const plan&) -> std::unique_ptr<checker> {
                                  if (held.begin_system) return std::make_unique<system_watchers>(held);
                                  return std::make_unique<watchers>(held);
                                }});
  return made;
}

std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all) { return sim::playbook_with(std::move(all)); }

}  // namespace bv
