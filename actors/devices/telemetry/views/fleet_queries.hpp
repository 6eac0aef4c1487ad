#pragma once

#include <map>
#include <string>
#include <vector>

#include "actors/devices/telemetry/views/partition_scope.hpp"

/// Queries across devices. Each is split into parts by partition, and a merger combines their responses. The mergers
/// enforce the limits, within each part and for the whole: error `selection_too_large`.
namespace bv::telemetry {

inline constexpr std::size_t selected_series_max = 100'000, selected_points_max = 1'000'000;
inline constexpr std::size_t aggregated_buckets_max = 100'000;
/// The product of series and steps, to which the cost of an aggregation is proportional.
inline constexpr std::size_t series_steps_max = 20'000'000;

/// The parts by partition. In a part, the members of `group` are in `devices`.
result<std::map<unsigned, series::aggregate_bv_series>> parts_of(const series::aggregate_bv_series& query,
                                                                 const runtime::asking& from, std::string_view tenant);
result<std::map<unsigned, series::select_bv_series>> parts_of(const series::select_bv_series& query,
                                                              const runtime::asking& from, std::string_view tenant);

result<series::bv_series_aggregate> read_partition(const series::aggregate_bv_series& query,
                                                   const partition_scope& scope);
result<series::bv_selected_series_list> read_partition(const series::select_bv_series& query,
                                                       const partition_scope& scope);

class aggregate_merger {
 public:
  /// Errors: those of steps_of().
  static result<aggregate_merger> make(const series::aggregate_bv_series& query, timestamp now);

  [[nodiscard]] const chart_steps& steps() const { return steps_; }
  [[nodiscard]] std::size_t series_max() const;
  result<void> add(const std::string& key, std::uint32_t series_count, const std::vector<bucket>& buckets);
  result<void> add(const series::bv_series_aggregate& part);
  series::bv_series_aggregate finish() &&;

 private:
  struct total {
    std::uint32_t series_count = 0;
    std::vector<bucket> buckets;
  };

  chart_steps steps_;
  std::map<std::string, total> totals_;
  std::size_t series_count_ = 0, bucket_count_ = 0;
};

class selection_merger {
 public:
  static result<selection_merger> make(const series::select_bv_series&, timestamp) { return selection_merger(); }

  result<void> add(series::bv_selected_series_list part);
  series::bv_selected_series_list finish() &&;

 private:
  series::bv_selected_series_list all_ = {};
  std::size_t point_count_ = 0;
};

}  // namespace bv::telemetry
