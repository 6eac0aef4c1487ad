#pragma once

#include <bitvelocity/aggregate.hpp>
#include <bitvelocity/toolkit/projection.hpp>
#include <string>
#include <string_view>
#include <vector>

#include "actors/devices/contracts/monitor.hpp"
#include "actors/devices/telemetry/contracts/points.hpp"

namespace bv::devices {

inline constexpr std::string_view registry_name = telemetry::device_registry_name;

/// Devices, groups, alert rules and shelves.
std::unique_ptr<runtime::projection> make_registry();

/// The first letter of a row's key, which continues with the tenant.
namespace registry_table {
inline constexpr char devices = 'd';                             ///< <device>: its row
inline constexpr char members = telemetry::group_members_table;  ///< <group>/<device>: empty
inline constexpr char groups = telemetry::groups_table;          ///< <group>: its row
inline constexpr char rules = 'r';                               ///< <rule>: its definition
inline constexpr char shelves = 's';                             ///< <shelf>: its mapping
inline constexpr char attached = 'a';  ///< <device>/<group>, one of them empty: a plan with its rules and shelves
inline constexpr char counters = 'c';  ///< devices, attached, generation, group/<group>, sku/<sku>, sensed[/<sku>]
}  // namespace registry_table

// For decisions.
bool has_device(const runtime::context& ctx, std::string_view device);
bool has_group(const runtime::context& ctx, std::string_view group);
std::int64_t group_size(const runtime::context& ctx, std::string_view group);
std::int64_t shelves_with(const runtime::context& ctx, std::string_view sku);
monitor::plan attached_to(const runtime::context& ctx, const alert_rule::target& target);

// For queries and for the monitors' feed.
result<std::int64_t> read_counter(const runtime::projection_view& view, std::string_view tenant, std::string_view name);
/// The rules of a device and of its group, and its shelves.
result<monitor::plan> attached_to(const runtime::projection_view& view, std::string_view tenant,
                                  std::string_view device, std::string_view group);
/// What the device's monitor must evaluate: nothing if the device is disabled or not registered. The plan includes
/// every change up to its generation, which is the same on all nodes.
result<monitor::plan> plan_for(const runtime::projection_view& view, std::string_view tenant, std::string_view device);
result<std::vector<std::string>> members_of(const runtime::projection_view& view, std::string_view tenant,
                                            std::string_view group);

}  // namespace bv::devices
