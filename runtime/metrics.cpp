#include "runtime/metrics.hpp"

#include <algorithm>
#include <bit>

namespace bv::runtime {
namespace {

std::size_t histogram_bucket_of(std::uint64_t value) {
  const auto bucket = value <= 1 ? 0 : static_cast<std::size_t>(std::bit_width(value - 1));
  return std::min(bucket, histogram::bucket_count - 1);
}

}  // namespace

void histogram::observe(std::uint64_t value) {
  buckets_[histogram_bucket_of(value)].fetch_add(1, std::memory_order_relaxed);
  sum_.fetch_add(value, std::memory_order_relaxed);
}

void histogram::set_exemplar(std::uint64_t value, std::string_view traceparent, timestamp at) {
  constexpr std::size_t version_size = 3;  // "00-"
  exemplar latest{.value = value, .at = at};
  if (traceparent.size() < version_size + latest.trace_id.size()) return;
  traceparent.copy(latest.trace_id.data(), latest.trace_id.size(), version_size);
  if (const std::unique_lock lock(exemplars_mutex_, std::try_to_lock); lock)
    exemplars_[histogram_bucket_of(value)] = latest;
}

histogram::view histogram::read() const {
  view seen;
  for (std::size_t i = 0; i < bucket_count; ++i) {
    seen.buckets[i] = buckets_[i].load(std::memory_order_relaxed);
    seen.count += seen.buckets[i];
  }
  seen.sum = sum_.load(std::memory_order_relaxed);
  const std::lock_guard lock(exemplars_mutex_);
  seen.exemplars = exemplars_;
  return seen;
}

void histogram::view::add(const view& other) {
  for (std::size_t i = 0; i < bucket_count; ++i) {
    buckets[i] += other.buckets[i];
    if (other.exemplars[i].at > exemplars[i].at) exemplars[i] = other.exemplars[i];
  }
  sum += other.sum;
  count += other.count;
}

void event_counters::add_type(const aggregate_type& type, std::size_t event_count) {
  by_type_.try_emplace(&type, event_count);
}

void event_counters::add(const aggregate_type& type, std::uint16_t ordinal) {
  const auto found = by_type_.find(&type);
  if (found != by_type_.end() && ordinal < found->second.size()) found->second[ordinal].add();
}

std::uint64_t event_counters::value(const aggregate_type& type, std::uint16_t ordinal) const {
  return by_type_.at(&type).at(ordinal).value();
}

}  // namespace bv::runtime
