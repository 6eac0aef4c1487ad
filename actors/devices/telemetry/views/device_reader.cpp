#include "actors/devices/telemetry/views/device_reader.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/rules.hpp>

namespace bv::telemetry {

device_reader::device_reader(const runtime::projection_view& view, std::string_view tenant, std::string_view device)
    : view_(&view), device_(device), keys_(partition_key(tenant, partition_of(device))) {}

result<std::vector<device_reader>> device_reader::open(const runtime::projection_view& view, std::string_view tenant,
                                                       std::span<const std::string> devices,
                                                       std::string_view only_series) {
  std::vector<device_reader> readers;
  for (const auto& device : devices) readers.push_back(device_reader(view, tenant, device));
  const auto& keys = readers.front().keys_;
  BV_ASSIGN(const auto row, view.get(keys.partition()));
  const auto partition = partition_row::from(row);
  const auto collect = [&](bytes_view, bytes_view page) {
    for (batch_reader in(page); in.next_section();) {
      const auto reader = std::ranges::find(readers, in.device(), &device_reader::device_);
      for (batch_point point; reader != readers.end() && in.next(point);) {
        if (!only_series.empty() && point.series != only_series) continue;
        auto series = reader->open_.find(point.series);
        if (series == reader->open_.end()) series = reader->open_.try_emplace(std::string(point.series)).first;
        series->second.push_back({point.at_ms, point.value});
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

result<std::vector<sample>> device_reader::open_points(const series_name& series, time_range range) const {
  std::vector<sample> points;
  if (const auto found = open_.find(series.name); found != open_.end())
    std::ranges::copy_if(found->second, std::back_inserter(points),
                         [&](const sample& point) { return range.contains(point.at_ms); });
  BV_TRY(
      remove_sealed(points, keys_, series.number, time_ms_max + 1, [this](bytes_view key) { return view_->get(key); }));
  return points;
}

result<std::vector<sample>> device_reader::points(const series_name& series, time_range range,
                                                  std::size_t count_max) const {
  range.from_ms = std::max(range.from_ms, partition_.horizons.points_ms);
  std::vector<sample> found;
  for (const auto& kind : point_tiers) {
    const auto before = found.size();
    BV_TRY(scan(kind, series, range, false, [&](bytes_view row) -> result<bool> {
      const auto start = static_cast<std::ptrdiff_t>(found.size());
      BV_TRY(decode_row(row, found));
      found.erase(std::remove_if(found.begin() + start, found.end(),
                                 [&](const sample& point) { return !range.contains(point.at_ms); }),
                  found.end());
      return found.size() - before < count_max;
    }));
  }
  BV_ASSIGN(const auto open, open_points(series, range));
  found.insert(found.end(), open.begin(), open.end());
  normalize(found);
  found.resize(std::min(found.size(), count_max));
  return found;
}

result<std::optional<sample>> device_reader::latest(const series_name& series) const {
  const time_range kept{partition_.horizons.points_ms, time_ms_max + 1};
  std::vector<sample> candidates;
  for (const auto& kind : point_tiers)
    BV_TRY(scan(kind, series, kept, true,
                [&](bytes_view row) { return decode_row(row, candidates).map([] { return false; }); }));
  if (const auto open = open_.find(series.name); open != open_.end()) candidates.push_back(open->second.back());
  // The first of equal times, so a sealed point wins over its repetition.
  const auto newest = std::ranges::max_element(candidates, {}, &sample::at_ms);
  if (newest == candidates.end() || !kept.contains(newest->at_ms)) return std::nullopt;
  return *newest;
}

}  // namespace bv::telemetry
