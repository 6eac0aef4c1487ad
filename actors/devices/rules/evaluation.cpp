// A rule's conditions and a shelf's count take effect after they have lasted for a while. Two clocks can confirm that:
// the times of later points, so that an upload of old points is judged as if it had arrived live, and the node's timer,
// so that a device that sends only changes needs no further point.

#include "actors/devices/rules/evaluation.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bitvelocity/mutation.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <cmath>
#include <span>

#include "actors/devices/rules/anomaly_detector.hpp"

namespace bv::devices::monitor {
namespace {

using alert_rule::condition;
using alert_rule::condition_kind;

constexpr double shelf_units_max = 1'000'000;
/// A reading keeps its count until it is this many units away, so that noise around one half changes nothing.
constexpr double shelf_hysteresis_units = 0.75;

/// How long a device may need to reconnect and send after an outage.
duration outage_grace(const condition& test) {
  constexpr std::chrono::seconds grace_max{300};
  return std::min(std::chrono::seconds{test.silent_seconds}, grace_max);
}

struct reading {
  timestamp time;
  std::string_view series;
  double value;
  bool corrects;
};

/// Appends the points of a series in the order of their times. Of those with one time, it takes the one that is stored.
void add_readings(const series_points& news, bool may_correct, std::vector<reading>& all) {
  auto points = news.points;
  std::ranges::stable_sort(points, {}, &point::time);
  for (const auto first = all.size(); const auto& [time, value, replaces] : points) {
    const reading next{time, news.name, value, replaces && may_correct};
    if (all.size() == first || all.back().time != time)
      all.push_back(next);
    else if (replaces)
      all.back() = next;
  }
}

/// The series has no value until its next point, because the monitor does not know the one before.
void delete_newest_point(series_status& series, const deleted_range& range) {
  const bool is_new = range.store_version > std::max(series.store_version, series.deleted_version);
  if (!is_new || series.time < range.from || series.time >= range.until) return;
  series.time = {};
  series.value = series.score = 0;
  series.deleted_version = range.store_version;
}

/// Whether a point with this time proves that the change has lasted.
bool has_lasted(const std::optional<pending>& change, timestamp point_time) {
  return change && change->point_time != timestamp{} && change->point_time <= point_time;
}

std::string describe_condition(const condition& test, const series_status& series) {
  switch (test.kind) {
    case condition_kind::above: return fmt::format("{} is {}, above {}", test.series, series.value, test.value);
    case condition_kind::below: return fmt::format("{} is {}, below {}", test.series, series.value, test.value);
    case condition_kind::equal: return fmt::format("{} is {}", test.series, series.value);
    case condition_kind::not_equal: return fmt::format("{} is {}, not {}", test.series, series.value, test.value);
    case condition_kind::anomaly:
      return fmt::format("{} is {}, with the anomaly score {:.2f}", test.series, series.value, series.score);
    case condition_kind::silent: break;
  }
  return fmt::format("no {} for {} s", test.series.empty() ? "data" : test.series, test.silent_seconds);
}

class evaluation {
 public:
  evaluation(const state& current, const occasion& when) : before_(current), when_(when), series_(current.series) {
    for (const auto& [id, definition] : current.plan.rules) {
      const auto& status = *current.rules.find(id);
      rules_.push_back({definition, status, !status.alert.empty(), {}});
    }
    for (const auto& [id, mapping] : current.plan.shelves) shelves_.push_back({mapping, *current.shelves.find(id)});
  }

  /// Notes removals and arrivals, and returns the points in the order of their times.
  std::vector<reading> admit(const decltype(observe::series)& input) {
    std::vector<reading> all;
    for (const auto& news : input) {
      auto* const series = series_.find(news.name);
      if (!series) continue;
      if (news.removed_at > series->removed_at)
        *series = {news.name, {}, 0, 0, series->arrived_at, series->heard_at, news.removed_at};
      const bool is_repeated = news.arrived_at < series->removed_at || news.store_version < series->deleted_version;
      for (const auto& range : news.deleted) delete_newest_point(*series, range);
      if (is_repeated) continue;
      add_readings(news, news.store_version >= series->store_version && !mutated("monitor-ignores-correction"), all);
      series->store_version = std::max(series->store_version, news.store_version);
      if (news.arrived_at <= series->arrived_at) continue;
      series->arrived_at = news.arrived_at;
      if (!news.is_offline) series->heard_at = when_.now;
    }
    std::ranges::stable_sort(all, {}, &reading::time);
    return all;
  }

  /// The end of a grace period starts no other, so timers that are always late cannot suppress an alert.
  void allow_for_outage() {
    const auto is_late = [this](timestamp timer) {
      return before_.evaluated_at < timer && timer + timer_grace < when_.now;
    };
    for (auto& rule : rules_)
      for (const auto& test : rule.definition.conditions) {
        if (rule.active || test.kind != condition_kind::silent) continue;
        const auto& series = *series_.find(test.series);
        if (is_late(outage_probe(test, series, rule.status)) || is_late(silence_deadline(test, series, rule.status)))
          rule.status.grace_until = std::max(rule.status.grace_until, when_.now + outage_grace(test) + timer_grace);
      }
  }

  /// Readings with one time, which a rule with several conditions must see together.
  void take(std::span<const reading> readings) {
    const auto time = readings.front().time;
    const auto is_new = [&](const reading& point) {
      const auto* const series = series_.find(point.series);
      if (!series) return false;
      const bool is_corrected = point.corrects && series->time == time && series->value != point.value;
      return series->time < time || is_corrected || mutated("monitor-takes-late-points");
    };
    const auto concerns = [&](const condition& test) {
      return std::ranges::any_of(readings,
                                 [&](const auto& point) { return point.series == test.series && is_new(point); });
    };
    concerned_.clear();
    for (auto& rule : rules_) {
      if (std::ranges::none_of(rule.definition.conditions, concerns)) continue;
      if (has_lasted(rule.status.pending, time - duration{1})) toggle(rule);
      concerned_.push_back(&rule);
    }
    for (const auto& point : readings)
      if (is_new(point)) record(point);
    for (auto* const rule : concerned_) judge(*rule, time);
  }

  std::vector<event> finish() && {
    for (auto& rule : rules_) {
      judge(rule, {});
      if (is_due(rule.status.pending)) toggle(rule);
      announce(rule);
    }
    for (auto& shelf : shelves_) {
      if (is_due(shelf.status.pending)) settle(shelf);
      announce(shelf);
    }
    if (auto changed = changes(); changed != evaluated{{}, {}, {}, {}, when_.now})
      events_.emplace_back(std::move(changed));
    return std::move(events_);
  }

 private:
  struct rule_run {
    const alert_rule::definition& definition;
    rule_status status;
    bool active;
    std::string first_cause;  ///< of the first activation in this command
  };
  struct shelf_run {
    const shelf::mapping& mapping;
    shelf_status status;
  };
  struct detector_run {
    anomaly_detector detector;
    std::vector<double> values;
  };

  [[nodiscard]] bool is_due(const std::optional<pending>& change) const {
    return change && change->due_at <= when_.now;
  }

  [[nodiscard]] pending pending_for(std::uint32_t seconds, timestamp point_time) const {
    const std::chrono::seconds delay{seconds};
    return {point_time == timestamp{} ? point_time : point_time + delay, when_.now + delay + timer_grace};
  }

  void record(const reading& point) {
    auto& series = *series_.find(point.series);
    series.time = point.time;
    series.value = point.value;
    if (const auto* const stored = before_.detectors.find(point.series)) {
      auto found = detectors_.find(stored->series);
      if (found == detectors_.end())
        found = detectors_.emplace(stored->series, detector_run{anomaly_detector::load(stored->model), {}}).first;
      series.score = found->second.detector.observe(point.value);
      found->second.values.push_back(point.value);
    }
    for (auto& shelf : shelves_)
      if (shelf.mapping.series == point.series) weigh(shelf, point);
  }

  [[nodiscard]] bool holds(const rule_run& rule, const condition& test) const {
    const auto& series = *series_.find(test.series);
    const bool has_value = series.time != timestamp{};
    switch (test.kind) {
      case condition_kind::above: return has_value && series.value > test.value;
      case condition_kind::below: return has_value && series.value < test.value;
      case condition_kind::equal: return has_value && series.value == test.value;
      case condition_kind::not_equal: return has_value && series.value != test.value;
      case condition_kind::anomaly: return series.score >= (test.value > 0 ? test.value : default_anomaly_threshold);
      case condition_kind::silent: break;
    }
    return silence_deadline(test, series, rule.status) <= when_.now &&
           (rule.active || rule.status.grace_until <= when_.now);
  }

  /// `point_time` is 0 if no point is the cause.
  void judge(rule_run& rule, timestamp point_time) {
    const auto& tests = rule.definition.conditions;
    const auto holding = std::ranges::count_if(tests, [&](const condition& test) { return holds(rule, test); });
    const bool matches = rule.definition.match == alert_rule::match::any ? holding > 0 : holding == std::ssize(tests);
    if (matches && !rule.status.alert.empty() && (!rule.active || rule.status.pending))
      rule.status.resumed_at = when_.now;
    if (matches == rule.active) return rule.status.pending.reset();
    if (rule.status.dismissed) {  // there is no open alert to delay the clearing of
      rule.status.alert.clear();
      rule.status.dismissed = false;
      return toggle(rule);
    }
    const auto seconds = matches ? rule.definition.raise_after_seconds : rule.definition.clear_after_seconds;
    if (seconds == 0 || has_lasted(rule.status.pending, point_time)) return toggle(rule);
    if (!rule.status.pending) rule.status.pending = pending_for(seconds, point_time);
  }

  void toggle(rule_run& rule) const {
    rule.active = !rule.active;
    rule.status.pending.reset();
    if (!rule.active || !rule.first_cause.empty()) return;
    for (const auto& test : rule.definition.conditions)
      if (holds(rule, test))
        rule.first_cause +=
            (rule.first_cause.empty() ? "" : "; ") + describe_condition(test, *series_.find(test.series));
    if (rule.first_cause.empty()) rule.first_cause = "the conditions held until the last point";
  }

  /// Occurrences within one command share an alert, so that a noisy series cannot raise one per point.
  void announce(rule_run& rule) {
    const auto& id = rule.status.id;
    auto& alert = rule.status.alert;
    if (alert.empty() && !rule.first_cause.empty()) {
      alert = to_hex(hash128(fmt::format("{}/{}/{}", when_.device, id, next_version())));
      const auto& defined = rule.definition;
      events_.emplace_back(triggered{alert,
                                     {std::string(when_.device), id, defined.name, defined.severity, rule.first_cause},
                                     defined.notify,
                                     when_.now});
    }
    if (!alert.empty() && !rule.active) events_.emplace_back(recovered{std::exchange(alert, {}), when_.now});
  }

  void weigh(shelf_run& shelf, const reading& point) {
    auto& status = shelf.status;
    if (has_lasted(status.pending, point.time - duration{1})) settle(shelf);
    const auto unit = shelf.mapping.unit_weight > 0 ? shelf.mapping.unit_weight : 1;
    const auto exact = std::clamp((point.value - shelf.mapping.tare) / unit, 0.0, shelf_units_max);
    const auto is_near = [&](std::int64_t units) {
      return std::fabs(exact - static_cast<double>(units)) < shelf_hysteresis_units;
    };
    if (is_near(status.units)) return status.pending.reset();
    if (!status.pending || !is_near(status.pending_units)) {
      status.pending_units = std::llround(exact);
      status.pending = pending_for(shelf.mapping.settle_seconds, point.time);
    }
    if (has_lasted(status.pending, point.time)) settle(shelf);
  }

  static void settle(shelf_run& shelf) {
    shelf.status.units = shelf.status.pending_units;
    shelf.status.pending.reset();
  }

  /// Only the last count of a command reaches the inventory, so that a backlog does not replay outdated stock levels.
  void announce(const shelf_run& shelf) {
    if (shelf.status.units == before_.shelves.find(shelf.status.id)->units) return;
    events_.emplace_back(counted{shelf.mapping.sku, sensor_name(shelf.status.id, when_.device), next_version(),
                                 static_cast<std::uint32_t>(shelf.status.units), false});
  }

  [[nodiscard]] std::uint64_t next_version() const { return when_.version + events_.size() + 1; }

  evaluated changes() {
    evaluated changed{{}, {}, {}, {}, when_.now};
    for (const auto& series : series_)
      if (series != *before_.series.find(series.name)) changed.series.push_back(series);
    for (const auto& rule : rules_)
      if (rule.status != *before_.rules.find(rule.status.id)) changed.rules.push_back(rule.status);
    for (const auto& shelf : shelves_)
      if (shelf.status != *before_.shelves.find(shelf.status.id)) changed.shelves.push_back(shelf.status);
    for (auto& [series, run] : detectors_) changed.training.push_back({series, std::move(run.values)});
    return changed;
  }

  const state& before_;
  const occasion& when_;
  decltype(state::series) series_;
  std::vector<rule_run> rules_;
  std::vector<rule_run*> concerned_;
  std::vector<shelf_run> shelves_;
  std::map<std::string, detector_run> detectors_;
  std::vector<event> events_;
};

}  // namespace

std::map<std::string, bool, std::less<>> watched_series(const plan& current) {
  std::map<std::string, bool, std::less<>> watched;
  for (const auto& rule : current.rules)
    for (const auto& test : rule.definition.conditions) watched[test.series] |= test.kind == condition_kind::anomaly;
  for (const auto& shelf : current.shelves) watched.try_emplace(shelf.mapping.series, false);
  return watched;
}

timestamp silence_deadline(const condition& test, const series_status& series, const rule_status& rule) {
  return std::max(series.heard_at, rule.since) + std::chrono::seconds{test.silent_seconds} + timer_grace;
}

timestamp outage_probe(const condition& test, const series_status& series, const rule_status& rule) {
  return silence_deadline(test, series, rule) - outage_grace(test) / 2;
}

std::vector<event> evaluate(const state& current, const decltype(observe::series)& input, const occasion& when) {
  evaluation run(current, when);
  const auto readings = run.admit(input);
  run.allow_for_outage();
  for (auto first = readings.begin(); first != readings.end();) {
    const auto last =
        std::find_if(first, readings.end(), [&](const reading& next) { return next.time != first->time; });
    run.take({first, last});
    first = last;
  }
  return std::move(run).finish();
}

}  // namespace bv::devices::monitor
