#include <bitvelocity/simulation/checker.hpp>
#include <map>

#include "actors/devices/contracts/device.hpp"
#include "actors/devices/sim/simulation.hpp"

namespace bv::devices {
namespace {

class twin_checker final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "twin_versions";
  twin_checker() : judge(invariant_name) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    if (record.entity.type() != "bv_device") return;
    auto& twin = twins_[sim::entity_of(record)];
    const auto change = [&](std::uint64_t& version, const auto& evt) {
      twin.replaced[record.version] = version;
      if (evt.version != ++version || evt.patch == "{}")
        report(found, record.committed_at, sim::place_of(record) + ": it is not change " + std::to_string(version));
    };
    sim::for_each_event<device::contract>(record, [&](const device::event& evt) {
      std::visit(
          sim::cases{[&](const device::registered&) {
                       ++twin.reported;
                       ++twin.desired;
                     },
                     [&](const device::reported_changed& fact) { change(twin.reported, fact); },
                     [&](const device::desired_changed& fact) { change(twin.desired, fact); }, [](const auto&) {}},
          evt);
    });
  }

  void at_end(const sim::observations& all, std::vector<sim::violation>& found) override {
    for (const auto& op : all.history) {
      const auto* const accepted = std::get_if<sim::operation::accepted>(&op.outcome);
      device::command cmd;
      if (op.entity.type() != "bv_device" || !accepted || accepted->events.empty() ||
          !device::contract::decode(op.body, cmd))
        continue;
      const auto expected = std::visit(sim::cases{[](const device::report& patch) { return patch.if_version; },
                                                  [](const device::desire& patch) { return patch.if_version; },
                                                  [](const auto&) { return std::uint64_t{0}; }},
                                       cmd);
      const auto replaced = twins_[{op.node, op.entity.text()}].replaced[accepted->version];
      if (expected != 0 && expected != replaced)
        report(found, op.returned,
               op.client + "'s patch for version " + std::to_string(expected) + " of " + op.entity.text() +
                   " has replaced version " + std::to_string(replaced));
    }
  }

 private:
  struct versions {
    std::uint64_t reported = 0, desired = 0;
    std::map<std::uint64_t, std::uint64_t> replaced;  ///< the twin's version before a change, by the entity's after it
  };
  std::map<sim::node_entity, versions> twins_;
};

}  // namespace

sim::invariant twin_versions() {
  return {
      {twin_checker::invariant_name,
       "A twin's version grows by one with each change, and a conditional patch replaces only the version it names."},
      [](const sim::plan&) -> std::unique_ptr<sim::checker> { return std::make_unique<twin_checker>(); }};
}

}  // namespace bv::devices
