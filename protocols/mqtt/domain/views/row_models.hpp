// The read models that hold what the partitions keep on disk. Retention drops the events that they are built from once
// a sweep has written all live rows again (ADR 0068). So a read model that finds a gap in a partition's events removes
// what it has of that partition: the events after the gap restore it.
#pragma once

#include <memory>

#include "protocols/mqtt/domain/rules/filter_shapes.hpp"
#include "runtime/log/projection.hpp"

namespace bv::mqtt {

/// Per shard; see rules/stored_rows.hpp.
std::unique_ptr<runtime::projection> make_rows_model();

inline constexpr std::string_view routes_model = "mqtt_routes";
/// On every node: for each filter of a persistent session or a group, the partitions that have it.
std::unique_ptr<runtime::projection> make_routes_model();

/// Reads the routes of one tenant. It caches them, so it is for one batch of messages.
class route_finder {
 public:
  /// `routes` must outlive it.
  static result<route_finder> open(const runtime::projection_view& routes, std::string_view tenant);

  /// One bit for each partition with a matching filter.
  result<std::uint64_t> partitions_for(std::string_view topic);

 private:
  route_finder(const runtime::projection_view& routes, std::string_view tenant, filter_shapes shapes)
      : routes_(&routes), tenant_(tenant), shapes_(std::move(shapes)) {}

  const runtime::projection_view* routes_;
  std::string tenant_;
  filter_shapes shapes_;
  std::map<std::string, std::uint64_t, std::less<>> cached_;
};

}  // namespace bv::mqtt
