#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstdint>
#include <span>
#include <vector>

#include "actors/devices/telemetry/contracts/batch.hpp"

/// Compressed blocks of one series. Decoding returns the same bits that were encoded.
namespace bv::telemetry {

struct sample {
  std::int64_t at_ms = 0;
  double value = 0;
  // As in point_details.
  std::uint32_t extra_ns = 0;
  bytes exact = {};
  bool replaces = false;  ///< not kept in blocks

  [[nodiscard]] std::int64_t at_ns() const { return at_ms * ns_per_ms + extra_ns; }
  [[nodiscard]] bool has_value_of(const sample& other) const { return value == other.value && exact == other.exact; }
  friend bool operator==(const sample&, const sample&) = default;
};

inline sample sample_of(std::int64_t at_ms, double value, const point_details& details) {
  return {at_ms, value, details.extra_ns, bytes(details.exact), details.replaces};
}

/// The roll-up of the points in a minute or an hour. A bucket may be stored in parts, which normalize() adds up.
struct bucket {
  std::int64_t at_ms = 0;  ///< its start
  std::uint64_t count = 0;
  double min = 0, max = 0, sum = 0;
  friend bool operator==(const bucket&, const bucket&) = default;
};

/// The entries must not be empty, and their times must ascend.
bytes encode_block(std::span<const sample> samples);
bytes encode_block(std::span<const bucket> buckets);
/// Appends to `into`. False if the block is malformed.
[[nodiscard]] bool decode_block(bytes_view block, std::vector<sample>& into);
[[nodiscard]] bool decode_block(bytes_view block, std::vector<bucket>& into);

/// Sorts by time. Of the samples with the same time, it keeps the last one that `replaces`, or else the first.
void normalize(std::vector<sample>& samples);
/// Sorts by time, and adds up the buckets with the same time. The sum of decimal values is rounded to their decimal
/// places, so 0.1 + 0.2 is 0.3, however the points were grouped.
void normalize(std::vector<bucket>& buckets);

inline bucket bucket_of(const sample& point) { return {point.at_ms, 1, point.value, point.value, point.value}; }
/// A bucket for each sample that has a number.
std::vector<bucket> buckets_of(std::span<const sample> samples);
/// Merges the buckets into ones that start at multiples of `unit_ms`.
std::vector<bucket> roll_up(std::vector<bucket> buckets, std::int64_t unit_ms);

}  // namespace bv::telemetry
