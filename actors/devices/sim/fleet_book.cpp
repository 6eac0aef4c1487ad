#include "actors/devices/sim/fleet_book.hpp"

#include <algorithm>
#include <bitvelocity/simulation/checker.hpp>

#include "actors/devices/contracts/device.hpp"
#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"

namespace bv::devices {
namespace {

void take_points(fleet_book& book, const sim::observed_record& record) {
  sim::for_each_event<telemetry::partition::contract>(record, [&](const telemetry::partition::event& evt) {
    const auto* const appended = std::get_if<telemetry::partition::appended>(&evt);
    if (!appended) return;
    for (telemetry::batch_reader in(appended->batch); in.next_section();)
      for (telemetry::batch_point point; in.next(point);) {
        auto& known = book.newest[{std::string(in.device()), std::string(point.series)}];
        if (const timestamp time{point.at_ns()};
            time > known.value.time || (time == known.value.time && point.details.replaces))
          known = {{time, point.value}, record.committed_at};
      }
  });
}

void take_device(fleet_book& book, const sim::observed_record& record) {
  auto& known = book.devices[std::string(record.entity.id())];
  const auto set = [&](const std::string& group, bool active) { known = {{group, active}, record.committed_at}; };
  sim::for_each_event<device::contract>(record, [&](const device::event& evt) {
    std::visit(sim::cases{[&](const device::registered& fact) { set(fact.group, true); },
                          [&](const device::moved& fact) { set(fact.group, known.value.active); },
                          [&](const device::disabled&) { set(known.value.group, false); },
                          [&](const device::enabled&) { set(known.value.group, true); },
                          [&](const device::removed&) { set("", false); }, [](const auto&) {}},
               evt);
  });
}

}  // namespace

void fleet_book::take(const sim::observed_record& record) {
  const auto type = record.entity.type();
  if (type == "bv_device") take_device(*this, record);
  if (type == telemetry::partition_type && !devices.empty()) take_points(*this, record);
  if (type == "bv_alert_rule")
    sim::for_each_event<alert_rule::contract>(record, [&](const alert_rule::event& evt) {
      const std::string id(record.entity.id());
      rules.erase(id);
      if (const auto* const fact = std::get_if<alert_rule::defined>(&evt))
        rules[id] = {fact->definition, record.committed_at};
    });
  if (type == "bv_shelf")
    sim::for_each_event<shelf::contract>(record, [&](const shelf::event& evt) {
      const std::string id(record.entity.id());
      shelves.erase(id);
      if (const auto* const fact = std::get_if<shelf::mapped>(&evt)) shelves[id] = {fact->mapping, record.committed_at};
    });
}

std::optional<double> fleet_book::value_since(const std::string& device, const std::string& series,
                                              timestamp since) const {
  const auto found = newest.find({device, series});
  if (found == newest.end() || found->second.committed_at <= std::max(since, devices.at(device).committed_at))
    return std::nullopt;
  return found->second.value.value;
}

bool outlasts(const sim::plan& of, std::uint32_t seconds) {
  constexpr std::chrono::seconds slack{10};
  const auto sets_clock = [](const auto& fault) { return std::holds_alternative<sim::clock_fault>(fault.what); };
  return of.time.linger >= std::chrono::seconds{seconds} + slack && std::ranges::none_of(of.faults, sets_clock);
}

}  // namespace bv::devices
