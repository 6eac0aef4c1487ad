// At the end of a run all sensors are silent and all durations have passed, so the newest points alone say which alerts
// must be open.

#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>

#include "actors/devices/contracts/alert.hpp"
#include "actors/devices/sim/fleet_book.hpp"
#include "actors/devices/sim/simulation.hpp"

namespace bv::devices {
namespace {

class alerts_checker final : public sim::judge {
 public:
  static constexpr std::string_view invariant_name = "alerts_follow_points";
  explicit alerts_checker(const sim::plan& of) : judge(invariant_name), plan_(of) {}

  void on_record(const sim::observed_record& record, std::vector<sim::violation>& found) override {
    auto& system = systems_[record.node];
    system.book.take(record);
    if (record.entity.type() != "bv_alert") return;
    sim::for_each_event<alert::contract>(record, [&](const alert::event& evt) {
      if (const auto* const fact = std::get_if<alert::raised>(&evt)) {
        auto& latest = system.latest[{fact->cause.device, fact->cause.rule}];
        if (!latest.empty() && !system.cleared_by.contains(latest))
          report(found, record.committed_at, sim::place_of(record) + ": it is raised while " + latest + " is open");
        latest = fact->alert;
      } else if (const auto* const end = std::get_if<alert::cleared>(&evt)) {
        system.cleared_by[std::string(record.entity.id())] = end->by;
      }
    });
  }

  void at_end(const sim::observations& all, std::vector<sim::violation>& found) override {
    for (auto& [node, system] : systems_) {
      for (const auto& [device, member] : system.book.devices)
        for (const auto& [rule, definition] : system.book.rules) system.latest.try_emplace({device, rule});
      for (const auto& [subject, alert] : system.latest) {
        const auto cleared = system.cleared_by.find(alert);
        const bool is_open = !alert.empty() && cleared == system.cleared_by.end();
        if (cleared != system.cleared_by.end() && !cleared->second.empty()) continue;  // cleared by a user
        if (must_be_open(system.book, subject.first, subject.second).value_or(is_open) != is_open)
          report(found, all.now,
                 sim::node_name(node) + " device " + subject.first + " ends with" + (is_open ? "" : "out") +
                     " an open alert of the rule " + subject.second + ", against its newest points");
      }
    }
  }

 private:
  struct system_state {
    fleet_book book;
    std::map<std::pair<std::string, std::string>, std::string> latest;  ///< the last alert, by device and rule
    std::map<std::string, std::string> cleared_by;                      ///< by alert
  };

  [[nodiscard]] std::optional<bool> holds(const alert_rule::condition& test, std::optional<double> value,
                                          std::uint32_t delay_seconds) const {
    using kind = alert_rule::condition_kind;
    if (!outlasts(plan_, test.silent_seconds + delay_seconds)) return std::nullopt;
    if (test.kind == kind::silent) return true;
    if (!value || test.kind == kind::anomaly) return std::nullopt;
    if (test.kind == kind::above) return *value > test.value;
    if (test.kind == kind::below) return *value < test.value;
    return (*value == test.value) == (test.kind == kind::equal);
  }

  /// Nothing if the log does not determine it.
  [[nodiscard]] std::optional<bool> must_be_open(const fleet_book& book, const std::string& device,
                                                 const std::string& rule_id) const {
    const auto found = book.rules.find(rule_id);
    const auto& [group, active] = book.devices.at(device).value;
    if (found == book.rules.end() || !active) return false;
    const auto& [rule, since] = found->second;
    if (rule.device != device && (group.empty() || rule.group != group)) return false;
    std::size_t holding = 0;
    for (const auto& test : rule.conditions) {
      const auto outcome = holds(test, book.value_since(device, test.series, since),
                                 std::max(rule.raise_after_seconds, rule.clear_after_seconds));
      if (!outcome) return std::nullopt;
      holding += *outcome ? 1 : 0;
    }
    return rule.match == alert_rule::match::any ? holding > 0 : holding == rule.conditions.size();
  }

  const sim::plan& plan_;
  std::map<std::uint16_t, system_state> systems_;
};

}  // namespace

sim::invariant alerts_follow_points() {
  return {{alerts_checker::invariant_name,
           "A rule has at most one open alert per device, and ends with one exactly if the newest points match it."},
          [](const sim::plan& of) -> std::unique_ptr<sim::checker> { return std::make_unique<alerts_checker>(of); }};
}

}  // namespace bv::devices
