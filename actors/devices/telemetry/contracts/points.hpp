#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <functional>
#include <string_view>

#include "actors/devices/telemetry/contracts/batch.hpp"

/// For log consumers that act on points as they are committed, such as alert rules.
namespace bv::telemetry {

/// The events that hold batches of points.
runtime::event_interest batch_interest();

using point_visitor = std::function<void(std::string_view device, const batch_point& point)>;

/// Visits the points of such an event in order of arrival, including late and repeated ones. All batches of a device
/// belong to one entity, whose tenant is the device's. `wants_device` may be empty; the points of a device for which it
/// returns false are not decoded.
result<void> for_each_point(const runtime::logged_event& event,
                            const std::function<bool(std::string_view)>& wants_device, const point_visitor& visit);

/// The read model of the device registry. Queries across devices read the members of a group there.
inline constexpr std::string_view device_registry_name = "bv_devices";
/// The first letter of its rows TENANT/GROUP/DEVICE.
inline constexpr char group_members_table = 'm';
/// The first letter of its rows TENANT/GROUP.
inline constexpr char groups_table = 'g';

}  // namespace bv::telemetry
