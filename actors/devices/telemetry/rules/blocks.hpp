#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstdint>
#include <span>
#include <vector>

/// Compressed blocks of one series. Decoding returns the same bits that were encoded.
namespace bv::telemetry {

struct sample {
  std::int64_t at_ms = 0;
  double value = 0;
  friend bool operator==(const sample&, const sample&) = default;
};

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

/// Sorts by time, and keeps only the first of the samples with the same time.
void normalize(std::vector<sample>& samples);
/// Sorts by time, and adds up the buckets with the same time. The sum of decimal values is rounded to their decimal
/// places, so 0.1 + 0.2 is 0.3, however the points were grouped.
void normalize(std::vector<bucket>& buckets);

inline bucket bucket_of(const sample& point) { return {point.at_ms, 1, point.value, point.value, point.value}; }
/// Merges the buckets into ones that start at multiples of `unit_ms`.
std::vector<bucket> roll_up(std::vector<bucket> buckets, std::int64_t unit_ms);

}  // namespace bv::telemetry
