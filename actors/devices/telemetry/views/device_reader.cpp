#include "actors/devices/telemetry/views/device_reader.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

namespace bv::telemetry {
namespace {

/// Keeps the earliest points of a range that fit a page. When it has more, it moves the end of the range.
class page_collector {
 public:
  page_collector(exact_range range, std::size_t count_max, std::size_t exact_bytes_max)
      : range_(range), count_max_(count_max), exact_bytes_max_(exact_bytes_max) {}

  /// `points` is sorted and not empty. Returns whether they begin before the end of the range.
  bool add(const std::vector<sample>& points) {
    for (const auto& point : points)
      if (range_.contains(point.at_ns())) exact_bytes_ += page_.points.emplace_back(point).exact.size();
    if (page_.points.size() > count_max_ || exact_bytes_ > exact_bytes_max_) trim();
    return points.front().at_ns() < range_.until_ns;
  }

  points_page finish() && {
    trim();
    return std::move(page_);
  }

 private:
  void trim() {
    auto& points = page_.points;
    normalize(points);
    std::size_t count = 0;
    for (exact_bytes_ = 0; count < std::min(points.size(), count_max_) && exact_bytes_ < exact_bytes_max_; ++count)
      exact_bytes_ += points[count].exact.size();
    if (count == points.size()) return;
    range_.until_ns = points[count].at_ns();
    page_.next = timestamp{range_.until_ns};
    points.resize(count);
  }

  exact_range range_;
  const std::size_t count_max_, exact_bytes_max_;
  std::size_t exact_bytes_ = 0;
  points_page page_;
};

}  // namespace

device_reader::device_reader(const runtime::projection_view& view, std::string_view tenant, std::string_view device)
    : view_(&view), device_(device), keys_(partition_key(tenant, partition_of(device))) {}

result<std::vector<device_reader>> device_reader::open(const runtime::projection_view& view, std::string_view tenant,
                                                       std::span<const std::string> devices,
                                                       const series_filter& wanted) {
  std::vector<device_reader> readers;
  for (const auto& device : devices) readers.push_back(device_reader(view, tenant, device));
  const auto& keys = readers.front().keys_;
  BV_ASSIGN(const auto row, view.get(keys.partition()));
  const auto partition = partition_row::from(row);
  const auto collect = [&](bytes_view, bytes_view page) {
    for (batch_reader in(page); in.next_section();) {
      const auto reader = std::ranges::lower_bound(readers, in.device(), std::less<>(), &device_reader::device_);
      if (reader == readers.end() || reader->device_ != in.device()) continue;
      for (batch_point point; in.next(point);) {
        if (wanted && !wanted(in.device(), point.series)) continue;
        auto series = reader->open_.find(point.series);
        if (series == reader->open_.end()) series = reader->open_.try_emplace(std::string(point.series)).first;
        series->second.push_back(sample_of(point.at_ms, point.value, point.details));
      }
    }
    return true;
  };
  BV_TRY(view.scan(keys.open_page(1), keys.open_page(partition.open_page + 1), false, collect));
  for (auto& reader : readers) {
    reader.partition_ = partition;
    for (auto& [name, points] : reader.open_) normalize(points);
  }
  return readers;
}

result<bool> device_reader::is_current() const {
  BV_ASSIGN(const auto row, view_->get(keys_.partition()));
  return partition_row::from(row).seals == partition_.seals;
}

result<std::vector<series_name>> device_reader::all_series() const {
  std::vector<series_name> all;
  const auto prefix = keys_.series(device_, {});
  BV_TRY(view_->scan(prefix, prefix + '\xff', false, [&](bytes_view key, bytes_view number) {
    all.push_back(
        {std::string(key.substr(prefix.size())), static_cast<std::uint32_t>(storage::decoder(number).varint())});
    return true;
  }));
  return all;
}

result<series_name> device_reader::find_series(std::string_view name) const {
  BV_ASSIGN(const auto number, view_->get(keys_.series(device_, name)));
  if (!number) return common::unknown("series_unknown", "the device " + device_ + " has no such series", "series");
  return series_name{std::string(name), static_cast<std::uint32_t>(storage::decoder(*number).varint())};
}

result<void> device_reader::scan(const tier& kind, const series_name& series, time_range range, bool newest_first,
                                 const std::function<result<bool>(bytes_view)>& visit) const {
  const auto& windows = partition_.windows[kind.index];
  const auto first = std::max(range.from_ms / kind.window_ms, windows.first);
  const auto end = std::min(ceil_to(range.until_ms, kind.window_ms) / kind.window_ms, windows.end);
  if (first >= end) return {};
  result<bool> more = true;
  BV_TRY(view_->scan(keys_.blocks(kind, series.number, first), keys_.blocks(kind, series.number, end), newest_first,
                     [&](bytes_view, bytes_view row) { return (more = visit(row)).value_or(false); }));
  return more.map([](bool) {});
}

result<series_changes> device_reader::open_changes(const series_name& series, time_range range) const {
  std::vector<sample> points;
  if (const auto found = open_.find(series.name); found != open_.end())
    std::ranges::copy_if(found->second, std::back_inserter(points),
                         [&](const sample& point) { return range.contains(point.at_ms); });
  return plan_changes(std::move(points), std::nullopt,
                      {keys_, series.number, time_ms_max + 1, [this](bytes_view key) { return view_->get(key); }});
}

result<points_page> device_reader::points(const series_name& series, exact_range range, std::size_t count_max) const {
  constexpr std::size_t exact_bytes_max = std::size_t{8} << 20;
  range.from_ns = std::max(range.from_ns, from_ms(partition_.horizons.points_ms).ns);
  page_collector collector(range, count_max, exact_bytes_max);
  for (const auto& kind : point_tiers)
    BV_TRY(scan(kind, series, {range.from_ns / ns_per_ms, range.until_ns / ns_per_ms + 1}, false, [&](bytes_view row) {
      bool goes_on = false;
      return for_each_block<sample>(row, [&](auto& block) { goes_on = collector.add(block) || goes_on; }).map([&] {
        return goes_on;
      });
    }));
  if (const auto open = open_.find(series.name); open != open_.end()) collector.add(open->second);
  return std::move(collector).finish();
}

result<std::optional<sample>> device_reader::latest(const series_name& series) const {
  const time_range kept{partition_.horizons.points_ms, time_ms_max + 1};
  std::vector<sample> candidates;
  for (const auto& kind : point_tiers)
    BV_TRY(scan(kind, series, kept, true, [&](bytes_view row) {
      return for_each_block<sample>(row, [&](auto& block) { candidates.push_back(block.back()); }).map([] {
        return false;
      });
    }));
  if (const auto open = open_.find(series.name); open != open_.end()) candidates.push_back(open->second.back());
  normalize(candidates);
  if (candidates.empty() || !kept.contains(candidates.back().at_ms)) return std::nullopt;
  return candidates.back();
}

}  // namespace bv::telemetry
