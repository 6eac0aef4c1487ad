#include "actors/devices/sagas/round.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/projection.hpp>

#include "actors/devices/contracts/device.hpp"
#include "actors/devices/rules/evaluation.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/contracts/points.hpp"
#include "actors/devices/views/registry.hpp"

namespace bv::devices {
namespace {

using targets = std::vector<alert_rule::target>;

/// The time by which rules order a point. One from the future would hide the points that follow it, so it is placed in
/// the millisecond before its arrival, where the points of a batch keep their order.
timestamp evaluation_time(timestamp time, timestamp arrived_at) {
  constexpr std::chrono::seconds clock_skew_max{2};
  constexpr std::chrono::milliseconds resolution{1};
  constexpr std::int64_t compression = 4'000'000;  // a point is at most an hour ahead
  if (time <= arrived_at + clock_skew_max) return time;
  const auto millisecond = arrived_at - duration{arrived_at.ns} % resolution;
  return std::min(millisecond, millisecond - resolution + (time - arrived_at) / compression);
}

/// Empty if the name has no bucket.
std::string without_bucket(std::string_view series) {
  static const auto start = "," + std::string(telemetry::bucket_tag) + "=";
  const auto found = series.find(start);
  if (found == series.npos) return {};
  auto end = found + start.size();
  while (end < series.size() && series[end] != ',') end += series[end] == '\\' ? 2U : 1U;
  return std::string(series.substr(0, found)).append(series.substr(std::min(end, series.size())));
}

/// The devices and groups whose plans an event of a rule or shelf changes. Some may be empty.
result<targets> targets_of(const runtime::logged_event& event) {
  if (event.entity.type() == alert_rule::contract::reflection().name()) {
    alert_rule::event change;
    BV_TRY(alert_rule::contract::decode(event.payload, change));
    if (const auto* const evt = std::get_if<alert_rule::defined>(&change))
      return targets{evt->previous, {evt->definition.device, evt->definition.group}};
    return targets{std::get<alert_rule::removed>(change).previous};
  }
  shelf::event change;
  BV_TRY(shelf::contract::decode(event.payload, change));
  if (const auto* const evt = std::get_if<shelf::mapped>(&change))
    return targets{{evt->previous_device, ""}, {evt->mapping.device, ""}};
  return targets{{std::get<shelf::removed>(change).previous_device, ""}};
}

}  // namespace

std::vector<runtime::event_interest> round_interests() {
  using runtime::interest_in;
  namespace partition = telemetry::partition;
  return {interest_in<partition::contract, partition::appended, partition::series_removed, partition::range_deleted>(),
          interest_in<alert_rule::contract>(), interest_in<shelf::contract>(),
          interest_in<device::contract, device::registered, device::moved, device::disabled, device::enabled,
                      device::removed>()};
}

void monitor_input::watch(const monitor::plan& plan) {
  for (const auto& [series, scored] : monitor::watched_series(plan)) series_.try_emplace(series);
}

template <class Visit>
void monitor_input::for_each_watched(std::string_view series, const Visit& visit) {
  const auto look_up = [&](std::string_view name) {
    if (const auto found = series_.find(name); found != series_.end()) visit(found->first, found->second);
  };
  look_up(series);
  if (const auto plain = without_bucket(series); !plain.empty()) look_up(plain);
}

void monitor_input::add(std::string_view series, monitor::point point, timestamp arrived_at, point_origin origin) {
  const auto note_arrival = [&](series_news& news) {
    news.arrived_at = std::max(news.arrived_at, arrived_at);
    news.store_version = std::max(news.store_version, origin.store_version);
    news.is_alive = news.is_alive || !origin.is_offline;
  };
  if (auto& [name, all] = *series_.begin(); name.empty()) note_arrival(all);
  point.time = evaluation_time(point.time, arrived_at);
  for_each_watched(series, [&](const std::string& name, series_news& news) {
    note_arrival(news);
    if (origin.has_number) points_.push_back({&name, point});
  });
}

void monitor_input::delete_range(std::string_view series, const monitor::deleted_range& range) {
  for_each_watched(series, [&](const std::string& name, series_news& news) {
    news.deleted.push_back(range);
    std::erase_if(points_, [&](const series_point& entry) {
      return entry.series == &name && entry.point.time >= range.from && entry.point.time < range.until;
    });
  });
}

void monitor_input::remove(std::string_view series, timestamp at) {
  for_each_watched(series, [&](const std::string& name, series_news& news) {
    news.removed_at = at;
    std::erase_if(points_, [&](const series_point& entry) { return entry.series == &name; });
  });
}

bool monitor_input::has_news() const {
  return std::ranges::any_of(series_, [](const auto& series) { return series.second.any(); });
}

monitor::observe monitor_input::take_command(monitor::plan plan) {
  monitor::observe command{std::move(plan), {}};
  for (const auto& [name, news] : series_)
    if (news.any())
      command.series.put(
          {name, news.arrived_at, {}, news.removed_at, news.store_version, !news.is_alive, news.deleted});
  if (taken_ == 0 && points_.size() > points_per_command_max)
    std::ranges::stable_sort(points_, {}, [](const series_point& entry) { return entry.point.time; });
  for (const auto end = std::min(points_.size(), taken_ + points_per_command_max); taken_ < end; ++taken_)
    command.series.find(*points_[taken_].series)->points.push_back(points_[taken_].point);
  return command;
}

result<void> round::add(const runtime::logged_event& event) {
  const auto tenant = event.entity.tenant();
  auto& inputs = tenants_[std::string(tenant)];
  if (event.entity.type() == telemetry::batch_interest().type) return add_telemetry(event, inputs);
  if (event.entity.type() == device::contract::reflection().name()) return add_device_change(event, inputs);
  BV_ASSIGN(const auto changed, targets_of(event));
  for (const auto& target : changed) BV_TRY(replan(tenant, target, inputs));
  return {};
}

result<void> round::add_telemetry(const runtime::logged_event& event, tenant_inputs& inputs) const {
  const auto tenant = event.entity.tenant();
  BV_ASSIGN(const auto attached, read_counter(registry_, tenant, "attached"));
  if (attached == 0) return {};
  result<void> lookups;
  const auto wanted = [&](std::string_view device) {
    auto found = inputs.devices.find(device);
    if (found != inputs.devices.end()) return found->second.watches();
    const auto plan = plan_for(registry_, tenant, device);
    if (!plan) lookups = failure(plan.error());
    auto& input = inputs.devices[std::string(device)];
    if (plan) input.watch(*plan);
    return input.watches();
  };
  namespace partition = telemetry::partition;
  if (event.ordinal != schema::ordinal_of<partition::event, partition::appended>()) {
    partition::event loss;
    BV_TRY(partition::contract::decode(event.payload, loss));
    if (const auto* const removal = std::get_if<partition::series_removed>(&loss))
      for (const auto& series : removal->series)
        if (wanted(series.device)) inputs.devices.at(series.device).remove(series.name, event.at);
    if (const auto* const range = std::get_if<partition::range_deleted>(&loss); range && wanted(range->device))
      inputs.devices.at(range->device).delete_range(range->series, {range->from, range->until, event.version});
    return lookups;
  }
  BV_TRY(telemetry::for_each_point(event, wanted, [&](std::string_view device, const telemetry::batch_point& point) {
    inputs.devices.find(device)->second.add(
        point.series, {{point.at_ns()}, point.value, point.details.replaces}, event.at,
        {event.version, telemetry::has_number(point.details.exact), point.details.is_offline});
  }));
  return lookups;
}

result<void> round::add_device_change(const runtime::logged_event& event, tenant_inputs& inputs) const {
  if (event.ordinal == schema::ordinal_of<device::event, device::registered>()) {
    BV_ASSIGN(const auto plan, plan_for(registry_, event.entity.tenant(), event.entity.id()));
    if (plan.rules.empty() && plan.shelves.empty()) return {};  // such a device needs no monitor
  }
  inputs.replanned.emplace(event.entity.id());
  return {};
}

result<void> round::replan(std::string_view tenant, const alert_rule::target& target, tenant_inputs& inputs) const {
  if (!target.device.empty()) inputs.replanned.insert(target.device);
  if (target.group.empty() || !inputs.replanned_groups.insert(target.group).second) return {};
  BV_ASSIGN(const auto members, members_of(registry_, tenant, target.group));
  inputs.replanned.insert(members.begin(), members.end());
  return {};
}

std::map<entity_key, monitor_input> round::finish() && {
  std::map<entity_key, monitor_input> all;
  for (auto& [tenant, inputs] : tenants_) {
    const auto key_of = [&name = tenant](std::string_view device) {
      return entity_key::trusted(name, monitor::contract::reflection().name(), device);
    };
    for (auto& [device, input] : inputs.devices)
      if (input.has_news()) all.emplace(key_of(device), std::move(input));
    for (const auto& device : inputs.replanned) all.try_emplace(key_of(device));
  }
  return all;
}

}  // namespace bv::devices
