// bv::holding() of the public headers: invariants in C++ and in Lua as checkers of the simulator.
#include <map>
#include <utility>

#include <bitvelocity/invariant.hpp>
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

/// A playbook only points to names.
struct held_playbook : sim::playbook {
  std::vector<bv::invariant> held;
};

}  // namespace

std::shared_ptr<const sim::playbook> holding(std::vector<invariant> all) {
  const auto made = std::make_shared<held_playbook>();
  made->held = std::move(all);
  for (const auto& one : made->held)
    made->invariants.push_back(
        {{one.name, one.says}, [&one](const sim::plan&) { return std::make_unique<watchers>(one); }});
  return made;
}

}  // namespace bv
