// covers: actors/devices/rules/evaluation.cpp
#include "actors/devices/contracts/monitor.hpp"

#include "actors/devices/rules/evaluation.hpp"
#include "actors/devices/sagas/round.hpp"
#include "actors/devices/tests/known_fleet.hpp"
#include "base/overloaded.hpp"
#include "runtime/random.hpp"

namespace bv::devices::monitor {
namespace {

using namespace std::chrono_literals;
using alert_rule::condition;
using alert_rule::condition_kind;
using test::start;
using effects = std::vector<std::string>;

const condition above_ten{condition_kind::above, "t", 10};

plan plan_with(std::vector<condition> tests, std::uint32_t raise_after = 0, std::uint32_t clear_after = 0,
               alert_rule::match match = alert_rule::match::all) {
  return {1, {{"r", {"Rule", "d", "", std::move(tests), match, raise_after, clear_after}}}, {}};
}

/// A monitor whose commands return their effects as words: "raised", "cleared", "MUG=3".
class watched_device {
 public:
  explicit watched_device(plan first) : plan_(std::move(first)) { send(observe{plan_, {}}); }

  /// The points' times count from `start`.
  effects upload(const std::vector<std::pair<duration, double>>& points, const std::string& series = "t") {
    observe cmd{plan_, {{series, now, {}}, {"", now, {}}}};
    for (const auto& [after, value] : points) cmd.series.find(series)->points.push_back({start + after, value});
    return send(last = cmd);
  }
  effects measure(duration at, double value, const std::string& series = "t") {
    now = start + at;
    return upload({{at, value}}, series);
  }
  effects replan(plan next) { return send(observe{plan_ = std::move(next), {}}); }
  [[nodiscard]] timestamp wakes_at() const { return type_->wake_at(*state_); }
  effects wake_up() {
    REQUIRE(wakes_at() != timestamp{});
    now = wakes_at();
    return send(wake{});
  }

  effects send(const command& cmd) {
    const auto events = type_->handle(*state_, contract::encode(cmd), {now, self_, version, "", "", 0, facts_});
    REQUIRE(events);
    version += events->size();
    effects all;
    for (const auto& encoded : *events) {
      event evt;
      REQUIRE(contract::decode(encoded.payload, evt));
      std::visit(overloaded{[&](const triggered& fact) {
                              all.emplace_back("raised");
                              detail = fact.cause.detail;
                              alert = fact.alert;
                            },
                            [&](const recovered&) { all.emplace_back("cleared"); },
                            [&](const counted& fact) {
                              all.push_back(fact.sku + "=" + (fact.removed ? "gone" : std::to_string(fact.units)));
                            },
                            [](const auto&) {}},
                 evt);
    }
    return all;
  }

  timestamp now = start;
  std::uint64_t version = 0;
  std::string detail, alert;
  observe last;

 private:
  plan plan_;
  std::unique_ptr<runtime::aggregate_type> type_ = make_monitor();
  std::unique_ptr<runtime::entity_state> state_ = type_->create();
  entity_key self_ = entity_key::trusted("default", "bv_monitor", "d");
  test::known_facts facts_;
};

const effects nothing, raised{"raised"}, cleared{"cleared"};

}  // namespace

TEST_CASE("monitor: a threshold raises one alert and clears it, and repeated or late points change nothing") {
  watched_device device(plan_with({above_ten}));
  CHECK(device.measure(1s, 10) == nothing);
  CHECK(device.measure(2s, 10.5) == raised);
  CHECK(device.detail == "t is 10.5, above 10");
  CHECK(device.measure(4s, 12) == nothing);
  const auto version = device.version;
  CHECK(device.send(device.last) == nothing);
  CHECK(device.upload({{3s, 0}, {4s, 0}}) == nothing);
  CHECK(device.version == version);
  CHECK(device.measure(5s, 9) == cleared);
}

TEST_CASE("monitor: after a user clears the alert, any break in the conditions allows the next one") {
  watched_device device(plan_with({above_ten}, 0, 60));
  CHECK(device.measure(1s, 11) == raised);
  const dismiss first{"r", device.alert, start + 2s};
  CHECK(device.send(first) == nothing);
  CHECK(device.measure(3s, 12) == nothing);
  device.now = start + 5s;
  CHECK(device.upload({{4s, 9}, {5s, 11}}) == raised);
  CHECK(device.send(first) == nothing);
  CHECK(device.measure(6s, 9) == nothing);
  CHECK(device.measure(7s, 11) == nothing);  // the new alert has its delay again

  CHECK(device.measure(8s, 9) == nothing);
  CHECK(device.send(dismiss{"r", device.alert, start + 9s}) == nothing);  // during a break
  CHECK(device.measure(10s, 11) == raised);

  CHECK(device.measure(12s, 9) == nothing);
  CHECK(device.measure(13s, 11) == nothing);
  CHECK(device.send(dismiss{"r", device.alert, start + 11s}) == raised);  // it arrives after the break
}

TEST_CASE("monitor: the timer judges a duration without another point (thingsboard#16118)") {
  watched_device device(plan_with({above_ten}, 300));
  CHECK(device.measure(1s, 11) == nothing);
  CHECK(device.measure(200s, 5) == nothing);
  CHECK(device.wakes_at() == timestamp{});
  CHECK(device.measure(400s, 11) == nothing);
  CHECK(device.measure(500s, 12) == nothing);
  CHECK(device.send(wake{}) == nothing);
  CHECK(device.wakes_at() == start + 700s + timer_grace);
  CHECK(device.wake_up() == raised);
}

TEST_CASE("monitor: an alert clears only after its delay, and conditions combine with any or all (thingsboard#11803)") {
  const std::vector<condition> tests{above_ten, {condition_kind::equal, "door", 1}};
  watched_device any(plan_with(tests, 0, 60, alert_rule::match::any)), all(plan_with(tests));
  CHECK(any.measure(1s, 1, "door") == raised);
  CHECK(any.measure(2s, 0, "door") == nothing);
  CHECK(any.measure(50s, 11) == nothing);
  CHECK(any.measure(100s, 9) == nothing);
  CHECK(any.wakes_at() == start + 160s + timer_grace);
  CHECK(any.wake_up() == cleared);
  CHECK(all.measure(1s, 11) == nothing);
  all.now = start + 2s;
  CHECK(all.send(observe{{}, {{"door", all.now, {{all.now, 1}}}, {"t", all.now, {{all.now, 9}}}}}) == nothing);
  CHECK(all.measure(3s, 11) == raised);
  CHECK(all.detail == "t is 11, above 10; door is 1");
}

TEST_CASE("monitor: an upload of old points is judged by their times, and its occurrences share one alert") {
  watched_device device(plan_with({above_ten}, 60));
  device.now = start + 1h;
  CHECK(device.upload({{1s, 11}, {30s, 11}, {61s, 5}}) == nothing);
  CHECK(device.upload({{300s, 11}, {400s, 5}, {100s, 12}, {160s, 13}, {200s, 5}}) == effects{"raised", "cleared"});
  CHECK(device.detail == "t is 13, above 10");
}

TEST_CASE("monitor: silence is a timer that starts with the rule and with each arrival (thingsboard#12755)") {
  watched_device device(plan_with({{condition_kind::silent, "", 0, 2700}}));
  CHECK(device.wakes_at() == start + 45min - 150s + timer_grace);  // the probe for an outage
  CHECK(device.measure(10min, 1, "other") == nothing);
  CHECK(device.wake_up() == nothing);
  CHECK(device.wakes_at() == start + 55min + timer_grace);
  CHECK(device.wake_up() == raised);
  CHECK(device.detail == "no data for 2700 s");
  CHECK(device.wakes_at() == timestamp{});
  CHECK(device.send(device.last) == nothing);  // delivered again after a crash
  device.now = start;                          // the clock steps back
  CHECK(device.send(device.last) == nothing);
  CHECK(device.measure(2h, 1, "other") == cleared);
}

TEST_CASE("monitor: silence from before a rule or its conditions does not count, although the series was watched") {
  const condition silent{condition_kind::silent, "t", 0, 600};
  auto added = plan_with({above_ten});
  added.rules.put({"s", {"Silence", "d", "", {silent}}});
  for (auto next : {added, plan_with({silent})}) {
    watched_device device(plan_with({above_ten}));
    CHECK(device.measure(1s, 5) == nothing);
    device.now = start + 1h;
    next.generation = 2;
    CHECK(device.replan(next) == nothing);
    CHECK(device.wake_up() == nothing);
    next.generation = 3;
    for (const auto* const id : {"r", "s"})
      if (auto* const rule = next.rules.find(id)) rule->definition.name = "Renamed";
    CHECK(device.replan(next) == nothing);
    CHECK(device.wakes_at() == start + 70min + timer_grace);
    CHECK(device.wake_up() == raised);
    next.generation = 4;
    next.rules.find(next.rules.size() == 2 ? "s" : "r")->definition.conditions.front().silent_seconds = 300;
    CHECK(device.replan(next) == nothing);  // the alert stays open
  }
}

TEST_CASE("monitor: when a point and the silence timer cross, no alert stays open (thingsboard#7909)") {
  const auto silence = plan_with({{condition_kind::silent, "t", 0, 60}});
  watched_device timer_first(silence), point_first(silence);
  for (auto* const device : {&timer_first, &point_first}) CHECK(device->wake_up() == nothing);
  CHECK(timer_first.wake_up() == raised);
  CHECK(timer_first.measure(60s + timer_grace, 1) == cleared);
  CHECK(point_first.measure(60s + timer_grace, 1) == nothing);
  CHECK(point_first.send(wake{}) == nothing);
}

TEST_CASE("monitor: after an outage, a device has time to send before it counts as silent (thingsboard#13715)") {
  const auto silence = plan_with({{condition_kind::silent, "", 0, 15}});
  for (const auto outage : {15s, 16s, 17s, 32s, 86'400s}) {
    watched_device healthy(silence), dead(silence);
    for (auto* const device : {&healthy, &dead}) {
      device->now = start + outage;
      CHECK(device->send(wake{}) == nothing);
      if (device->wakes_at() < start + outage + 2s) CHECK(device->wake_up() == nothing);
      CHECK(device->wakes_at() == start + outage + 15s + timer_grace);
    }
    CHECK(healthy.measure(outage + 10s, 1) == nothing);
    CHECK(healthy.wake_up() == nothing);
    dead.now = dead.wakes_at() + 1min;  // late again
    CHECK(dead.send(wake{}) == raised);
  }
}

TEST_CASE("monitor: a removed series has no value, and neither the removal nor its old points act twice") {
  watched_device device(plan_with({above_ten}));
  CHECK(device.measure(5s, 11) == raised);
  const auto old_points = device.last;
  const observe removal{{}, {{"t", {}, {}, start + 6s}}};
  CHECK(device.send(removal) == cleared);
  CHECK(device.send(old_points) == nothing);
  device.now = start + 7s;
  CHECK(device.upload({{1s, 12}}) == raised);
  CHECK(device.send(removal) == nothing);
}

TEST_CASE("monitor: a newer plan keeps the alerts of its rules and clears the others, and an older plan is ignored") {
  watched_device device(plan_with({above_ten}));
  CHECK(device.measure(1s, 20) == raised);
  auto changed = plan_with({{condition_kind::above, "t", 15}});
  changed.generation = 2;
  CHECK(device.replan(changed) == nothing);
  CHECK(device.replan({3, {}, {}}) == cleared);
  CHECK(device.replan({5, {}, {}}) == nothing);
  changed.generation = 4;
  CHECK(device.replan(changed) == nothing);
  CHECK(device.measure(2s, 20) == nothing);
}

TEST_CASE("monitor: the anomaly detector learns across commands") {
  watched_device device(plan_with({{condition_kind::anomaly, "t"}}));
  for (int i = 1; i < 400; ++i) REQUIRE(device.measure(i * 1s, i % 4) == nothing);
  CHECK(device.measure(400s, 30) == raised);
  CHECK(device.measure(401s, 1) == cleared);
}

TEST_CASE("monitor: a shelf's count is passed on once it has settled, and noise or a hand on the shelf is not") {
  plan mugs{1, {}, {{"front", {"d", "t", "MUG", 300, 1000, 2}}}};
  watched_device device(mugs);
  CHECK(device.measure(1s, 4010) == nothing);
  CHECK(device.wake_up() == effects{"MUG=10"});
  CHECK(device.upload({{10s, 4170}, {15s, 3830}, {20s, 9000}, {21s, 4000}, {30s, 4000}}) == nothing);
  CHECK(device.upload({{40s, 3400}, {41s, 3410}, {42s, 3390}, {50s, 0}, {60s, 0}}) == effects{"MUG=0"});
  CHECK(device.send(device.last) == nothing);
  mugs.generation = 2;
  mugs.shelves.find("front")->mapping.sku = "CUP";
  CHECK(device.replan(mugs) == effects{"MUG=gone"});
  CHECK(device.upload({{70s, 1000}, {72s, 1000}}) == effects{"CUP=0"});
}

TEST_CASE("monitor: a backlog passes on only each shelf's last count, and none if it ends where it began") {
  watched_device device({1, {}, {{"a", {"d", "t", "MUG", 1, 0, 1}}, {"b", {"d", "t", "CUP", 2, 0, 1}}}});
  std::vector<std::pair<duration, double>> backlog;
  for (int i = 1; i <= 100; ++i) backlog.emplace_back(i * 2s, i <= 98 ? i % 2 * 20 : 8);
  device.now = start + 1h;
  CHECK(device.upload(backlog) == effects{"MUG=8", "CUP=4"});
  CHECK(device.upload({{300s, 0}, {310s, 8}, {320s, 8}}) == nothing);
}

TEST_CASE("monitor: a backlog is split into commands that have each point once, oldest first") {
  constexpr auto count = 2 * points_per_command_max + 1;
  monitor_input input;
  input.watch(plan_with({above_ten}));
  for (auto i = count; i > 0; --i) input.add("t", {start + duration(i), static_cast<double>(i)}, start + 1h);
  std::vector<std::size_t> sizes;
  std::vector<double> values;
  while (input.has_points()) {
    const auto points = input.take_command({}).series.find("t")->points;
    sizes.push_back(points.size());
    for (const auto& entry : points) values.push_back(entry.value);
  }
  CHECK(sizes == std::vector<std::size_t>{points_per_command_max, points_per_command_max, 1});
  CHECK(std::ranges::adjacent_find(values, std::greater_equal{}) == values.end());
}

TEST_CASE("monitor: a series without a bucket gets the points of all buckets, and one with a bucket only its own") {
  monitor_input input;
  const std::vector<std::string> watched{"t", "t,room=a", "t,_bucket=b"};
  for (const auto& series : watched) input.watch(plan_with({{condition_kind::above, series, 10}}));
  for (const auto* const series : {"t", "t,_bucket=b", "t,_bucket=c\\,room=a", "t,_bucket=b,room=a", "t,room=b"})
    input.add(series, {start, 1}, start);
  const auto command = input.take_command({});
  std::vector<std::size_t> counts;
  counts.reserve(watched.size());
  for (const auto& series : watched) counts.push_back(command.series.find(series)->points.size());
  CHECK(counts == std::vector<std::size_t>{3, 1, 1});
}

TEST_CASE("monitor: however points are batched and repeated, the alert is open exactly when a plain scan says so") {
  runtime::random_source chance(39);
  for (int run = 0; run < 100; ++run) {
    const auto raise_after = static_cast<std::uint32_t>(chance.below(4)),
               clear_after = static_cast<std::uint32_t>(chance.below(4));
    watched_device device(plan_with({above_ten}, raise_after, clear_after));
    std::vector<std::pair<duration, double>> batch;
    bool high = false, expected = false, open = false;
    std::uint32_t lasted = 0;
    for (int second = 1; second <= 60; ++second) {
      const bool flips = chance.below(3) == 0;
      high = high != flips;
      lasted = flips ? 0 : lasted + 1;
      if (lasted >= (high ? raise_after : clear_after)) expected = high;
      batch.emplace_back(second * 1s, high ? 11 : 9);
      if (chance.below(3) != 0) continue;
      for (const auto& effect : device.upload(batch))
        REQUIRE(std::exchange(open, effect == "raised") != (effect == "raised"));
      REQUIRE(open == expected);
      if (chance.below(2) == 0) batch.clear();
    }
  }
}

TEST_CASE("monitor: a correction or a deletion that is delivered again changes nothing") {
  const auto rules = plan_with({above_ten});
  watched_device device(rules);
  const auto stored = [&](std::vector<point> points, std::uint64_t version, std::vector<deleted_range> deleted = {}) {
    return observe{rules, {{"t", start, std::move(points), {}, version, false, std::move(deleted)}}};
  };
  const point wrong{start, 20, true}, right{start, 5, true}, next{start + 1s, 30, true};
  CHECK(device.send(stored({wrong}, 1)) == raised);
  CHECK(device.send(stored({right}, 2)) == cleared);
  CHECK(device.send(stored({wrong}, 1)) == nothing);
  CHECK(device.send(stored({wrong, right}, 2)) == nothing);
  CHECK(device.send(stored({next}, 3)) == raised);
  const auto deletion = stored({}, 0, {{start, start + 2s, 4}});
  CHECK(device.send(deletion) == cleared);
  CHECK(device.send(stored({next}, 3)) == nothing);
  CHECK(device.send(stored({next}, 5)) == raised);
  CHECK(device.send(deletion) == nothing);
}

}  // namespace bv::devices::monitor
