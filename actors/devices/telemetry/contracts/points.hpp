#pragma once

#include <bitvelocity/toolkit/projection.hpp>
#include <functional>
#include <string_view>

/// For log consumers that act on points as they are committed, such as alert rules.
namespace bv::telemetry {

/// The events that hold batches of points.
runtime::event_interest batch_interest();

using point_visitor = std::function<void(std::string_view device, std::string_view series, timestamp at, double value)>;

/// Visits the points of such an event in order of arrival, including late and repeated ones. All batches of a device
/// belong to one entity, whose tenant is the device's. `wants_device` may be empty; the points of a device for which it
/// returns false are not decoded.
result<void> for_each_point(const runtime::logged_event& event,
                            const std::function<bool(std::string_view)>& wants_device, const point_visitor& visit);

}  // namespace bv::telemetry
