#include "actors/devices/telemetry/views/fleet_queries.hpp"

#include <bitvelocity/toolkit/projection.hpp>
#include <set>

#include "actors/devices/telemetry/contracts/points.hpp"
#include "actors/devices/telemetry/views/labels.hpp"

namespace bv::telemetry {
namespace {

/// Sorted by name.
using series_by_device = std::map<std::string, std::vector<series_name>, std::less<>>;

tl::unexpected<error> selects_more_than(std::size_t limit, std::string_view what) {
  return common::malformed("selection_too_large", "the query selects more than " + std::to_string(limit) + " " +
                                                      std::string(what) + "; select fewer series or a shorter range");
}

/// Searches the names of the series of `devices`, or of the whole partition if that is empty.
result<series_by_device> find_all_series(const partition_scope& scope, const std::vector<std::string>& devices,
                                         std::size_t count_max, const series_filter& wanted) {
  const row_keys keys(partition_key(scope.tenant, scope.partition));
  auto all = keys.series({}, {});
  all.pop_back();
  series_by_device found;
  std::size_t count = 0;
  const auto visit = [&](bytes_view key, bytes_view number) {
    key.remove_prefix(all.size());
    const auto device = key.substr(0, key.find('/')), name = key.substr(device.size() + 1);
    if (!wanted(device, name)) return true;
    found[std::string(device)].push_back(
        {std::string(name), static_cast<std::uint32_t>(storage::decoder(number).varint())});
    return ++count <= count_max;
  };
  if (devices.empty()) BV_TRY(scope.view.scan(all, all + '\xff', false, visit));
  for (const auto& device : devices)
    if (count <= count_max) BV_TRY(scope.view.scan(keys.series(device, {}), keys.series(device, "\xff"), false, visit));
  if (count > count_max) return selects_more_than(count_max, "series");
  return found;
}

/// Adds each device's series to a copy of `empty`.
template <class Merger>
result<Merger> read_series(
    const partition_scope& scope, const series_by_device& selected, const Merger& empty,
    const std::function<result<void>(Merger&, const device_reader&, const std::vector<series_name>&)>& add) {
  if (selected.empty()) return empty;
  std::vector<std::string> devices;
  for (const auto& entry : selected) devices.push_back(entry.first);
  const auto wanted = [&](std::string_view device, std::string_view name) {
    return std::ranges::binary_search(selected.find(device)->second, name, std::less<>(), &series_name::name);
  };
  return read_devices<Merger>(scope.view, scope.tenant, devices, wanted, [&](auto readers) -> result<Merger> {
    auto merger = empty;
    for (const auto& reader : readers) BV_TRY(add(merger, reader, selected.at(reader.device())));
    return merger;
  });
}

result<tag_list> parse_tags(const std::vector<std::string>& written) {
  tag_list tags;
  for (const auto& tag : written) {
    const auto equals = tag.find('=');
    if (equals == 0 || equals == tag.npos)
      return common::malformed("selector_invalid", "a tag must be KEY=VALUE, such as room=hall", "tags");
    tags.push_back({tag.substr(0, equals), tag.substr(equals + 1)});
  }
  return tags;
}

result<std::set<std::string>> group_members(const runtime::asking& from, std::string_view tenant,
                                            std::string_view group) {
  std::set<std::string> members;
  const auto* const registry = from.find_view ? from.find_view(device_registry_name) : nullptr;
  const error unknown{error_kind::not_found, "device_group_unknown",
                      "there is no device group '" + std::string(group) + "'", "group"};
  if (!registry) return failure(unknown);
  BV_TRY(runtime::check_running(registry->status()));
  BV_ASSIGN(const auto row, registry->get(common::row_key(groups_table, {tenant, group})));
  if (!row) return failure(unknown);
  const auto prefix = common::row_key(group_members_table, {tenant, group, ""});
  BV_TRY(registry->scan(prefix, prefix + '\xff', false, [&](bytes_view key, bytes_view) {
    members.emplace_hint(members.end(), key.substr(prefix.size()));
    return true;
  }));
  return members;
}

struct label_selector {
  std::vector<label_matcher> matchers;
  std::vector<std::string> devices;  ///< the only one that can match, or none
};

result<label_selector> parse_selector(const series::select_bv_series& query) {
  label_selector selector;
  for (const auto& text : query.match) {
    BV_ASSIGN(auto matcher, label_matcher::parse(text));
    if (const auto device = matcher.required_value("device")) selector.devices = {*device};
    selector.matchers.push_back(std::move(matcher));
  }
  return selector;
}

/// Names such as `a.b` and `a_b` have the same labels, which Prometheus rejects. Those series also get their name.
std::vector<tag_list> distinct_labels(std::string_view device, const std::vector<series_name>& names) {
  std::vector<tag_list> all;
  std::map<bytes, int> uses;
  const auto key_of = [](const tag_list& labels) {
    bytes key;
    for (const auto& label : labels) key.append(label.key).append(1, '\0').append(label.value).append(1, '\0');
    return key;
  };
  for (const auto& one : names) ++uses[key_of(all.emplace_back(labels_of(device, one.name)))];
  for (std::size_t i = 0; i < all.size(); ++i)
    if (uses[key_of(all[i])] > 1) add_label(all[i], "series", names[i].name);
  return all;
}

result<series::bv_selected_series> read_numbers(const device_reader& reader, const series_name& name,
                                                exact_range range) {
  constexpr std::size_t page_size = 100'000;
  series::bv_selected_series numbers;
  for (std::size_t count = 0;;) {
    BV_ASSIGN(const auto page, reader.points(name, range, page_size));
    count += page.points.size();
    if (count > selected_points_max) return selects_more_than(selected_points_max, "points");
    for (const auto& point : page.points) {
      if (!has_number(point.exact)) continue;
      if (numbers.times_ms.empty() || numbers.times_ms.back() != point.at_ms) numbers.times_ms.push_back(point.at_ms);
      numbers.values.resize(numbers.times_ms.size());
      numbers.values.back() = point.value;
    }
    if (!page.next) return numbers;
    range.from_ns = page.next->ns;
  }
}

}  // namespace

result<std::map<unsigned, series::aggregate_bv_series>> parts_of(const series::aggregate_bv_series& query,
                                                                 const runtime::asking& from, std::string_view tenant) {
  BV_TRY(parse_tags(query.tags));
  std::set<std::string> devices(query.devices.begin(), query.devices.end());
  if (query.group) {
    BV_ASSIGN(auto members, group_members(from, tenant, *query.group));
    if (!devices.empty()) std::erase_if(members, [&](const auto& device) { return !devices.contains(device); });
    devices = std::move(members);
  }
  auto part = query;
  part.devices.clear();
  std::map<unsigned, series::aggregate_bv_series> parts;
  for (const auto& device : devices)
    if (device.find('/') == device.npos)
      parts.try_emplace(partition_of(device), part).first->second.devices.push_back(device);
  if (!query.group && query.devices.empty())
    for (unsigned partition = 0; partition < partition_count; ++partition) parts.emplace(partition, part);
  return parts;
}

result<std::map<unsigned, series::select_bv_series>> parts_of(const series::select_bv_series& query,
                                                              const runtime::asking&, std::string_view) {
  BV_ASSIGN(const auto selector, parse_selector(query));
  std::map<unsigned, series::select_bv_series> parts;
  for (unsigned partition = 0; partition < partition_count; ++partition)
    if (selector.devices.empty() || partition == partition_of(selector.devices.front()))
      parts.emplace(partition, query);
  return parts;
}

result<series::bv_series_aggregate> read_partition(const series::aggregate_bv_series& query,
                                                   const partition_scope& scope) {
  BV_ASSIGN(const auto tags, parse_tags(query.tags));
  BV_ASSIGN(const auto empty, aggregate_merger::make(query, scope.now));
  const auto plain_start = query.metric.substr(0, query.metric.find_first_of(",=\\"));
  const auto wanted = [&](std::string_view, std::string_view name) {
    if (!name.starts_with(plain_start)) return false;
    const auto split = split_series_name(name);
    return split.metric == query.metric &&
           std::ranges::all_of(tags, [&](const auto& tag) { return tag_value(split.tags, tag.key) == tag.value; });
  };
  BV_ASSIGN(const auto selected, find_all_series(scope, query.devices, empty.series_max(), wanted));
  const auto add = [&](aggregate_merger& merger, const device_reader& reader, const auto& names) -> result<void> {
    for (const auto& one : names) {
      BV_ASSIGN(const auto buckets, read_buckets(reader, one, empty.steps().range, empty.steps().boundaries));
      std::string key;
      if (query.by)
        key = *query.by == "device" ? reader.device() : tag_value(split_series_name(one.name).tags, *query.by);
      BV_TRY(merger.add(key, 1, buckets));
    }
    return {};
  };
  BV_ASSIGN(auto merger, read_series<aggregate_merger>(scope, selected, empty, add));
  return std::move(merger).finish();
}

result<series::bv_selected_series_list> read_partition(const series::select_bv_series& query,
                                                       const partition_scope& scope) {
  BV_ASSIGN(const auto selector, parse_selector(query));
  BV_ASSIGN(const auto range, range_of(query.from, query.until, scope.now));
  const auto wanted = [&](std::string_view device, std::string_view name) {
    const auto labels = labels_of(device, name);
    return std::ranges::all_of(selector.matchers, [&](const auto& matcher) { return matcher.matches(labels); });
  };
  BV_ASSIGN(const auto selected, find_all_series(scope, selector.devices, selected_series_max, wanted));
  const auto add = [&](selection_merger& merger, const device_reader& reader, const auto& names) -> result<void> {
    auto labels = distinct_labels(reader.device(), names);
    for (std::size_t i = 0; i < names.size(); ++i) {
      BV_ASSIGN(auto numbers, read_numbers(reader, names[i], range));
      numbers.labels = std::move(labels[i]);
      series::bv_selected_series_list one{.selected = 1};
      if (!numbers.values.empty()) one.items.push_back(std::move(numbers));
      BV_TRY(merger.add(std::move(one)));
    }
    return {};
  };
  BV_ASSIGN(auto merger, read_series<selection_merger>(scope, selected, {}, add));
  return std::move(merger).finish();
}

result<aggregate_merger> aggregate_merger::make(const series::aggregate_bv_series& query, timestamp now) {
  aggregate_merger merger;
  BV_ASSIGN(merger.steps_, steps_of(query, now));
  return merger;
}

std::size_t aggregate_merger::series_max() const {
  return std::min(selected_series_max, series_steps_max / steps_.boundaries.size());
}

result<void> aggregate_merger::add(const std::string& key, std::uint32_t series_count,
                                   const std::vector<bucket>& buckets) {
  series_count_ += series_count;
  if (series_count_ > series_max()) return selects_more_than(series_max(), "series");
  auto& sum = totals_[key];
  sum.series_count += series_count;
  if (buckets.empty()) return {};
  bucket_count_ -= sum.buckets.size();
  std::vector<bucket> merged;
  merged.reserve(sum.buckets.size() + buckets.size());
  std::ranges::merge(sum.buckets, buckets, std::back_inserter(merged), {}, &bucket::at_ms, &bucket::at_ms);
  normalize(merged);
  sum.buckets = std::move(merged);
  bucket_count_ += sum.buckets.size();
  if (bucket_count_ > aggregated_buckets_max) return selects_more_than(aggregated_buckets_max, "buckets");
  return {};
}

result<void> aggregate_merger::add(const series::bv_series_aggregate& part) {
  for (const auto& item : part.items) {
    std::vector<bucket> buckets;
    buckets.reserve(item.buckets.size());
    for (const auto& one : item.buckets) buckets.push_back({to_ms(one.at), one.count, one.min, one.max, one.sum});
    BV_TRY(add(item.key, item.series, buckets));
  }
  return {};
}

series::bv_series_aggregate aggregate_merger::finish() && {
  series::bv_series_aggregate all{.step = steps_.step};
  for (const auto& [key, sum] : totals_) all.items.push_back({key, sum.series_count, with_means(sum.buckets)});
  return all;
}

result<void> selection_merger::add(series::bv_selected_series_list part) {
  all_.selected += part.selected;
  if (all_.selected > selected_series_max) return selects_more_than(selected_series_max, "series");
  for (auto& one : part.items) point_count_ += all_.items.emplace_back(std::move(one)).values.size();
  if (point_count_ > selected_points_max) return selects_more_than(selected_points_max, "points");
  return {};
}

series::bv_selected_series_list selection_merger::finish() && {
  const auto as_pair = [](const series::bv_series_tag& label) { return std::tie(label.key, label.value); };
  std::ranges::sort(all_.items, [&](const auto& a, const auto& b) {
    return std::ranges::lexicographical_compare(a.labels, b.labels, {}, as_pair, as_pair);
  });
  return std::move(all_);
}

}  // namespace bv::telemetry
