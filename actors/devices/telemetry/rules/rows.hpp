#pragma once

#include <algorithm>
#include <array>
#include <functional>
#include <optional>
#include <string_view>
#include <vector>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "actors/devices/telemetry/contracts/partition.hpp"
#include "actors/devices/telemetry/rules/blocks.hpp"

/// The rows of the read model. Queries read them, and so does a seal, to recognize repeated points.
///
///     p s m h  PARTITION SERIES WINDOW   the blocks of a series in one window of a tier
///     x        PARTITION TIER WINDOW     the numbers of the series that have such a row, so that expiry needs no scan
///     o        PARTITION PAGE            open batches: those since the last seal
///     u        PARTITION EVENT           an event of a seal that is not complete yet
///     n        PARTITION DEVICE NAME     the number of a series
///     r        PARTITION DEVICE CODE     rejected points
///     z        PARTITION                 partition_row
namespace bv::telemetry {

inline constexpr std::string_view read_model_name = "bv_telemetry";

/// A kind of data with its own retention.
struct tier {
  char letter;
  std::size_t index;
  std::int64_t window_ms;  ///< the time that one row covers
  std::int64_t partition::horizons::*horizon_ms;
  std::int64_t entry_ms = 0;  ///< the time that one roll-up covers; 0 for points
};

inline constexpr tier dense_tier{'p', 0, hour_ms, &partition::horizons::points_ms};
/// Points that are so few per minute that they take less space than their minute roll-ups. They replace those.
inline constexpr tier sparse_tier{'s', 1, 6 * hour_ms, &partition::horizons::minutes_ms};
inline constexpr tier minute_tier{'m', 2, 6 * hour_ms, &partition::horizons::minutes_ms, minute_ms};
inline constexpr tier hour_tier{'h', 3, 4 * day_ms, &partition::horizons::hours_ms, hour_ms};
inline constexpr std::array all_tiers{dense_tier, sparse_tier, minute_tier, hour_tier};
inline constexpr std::array point_tiers{dense_tier, sparse_tier};

struct partition_row {
  /// The windows [first, end) that may have rows.
  struct window_range {
    std::int64_t first = 0, end = 0;
  };

  std::uint64_t seals = 0;
  std::uint32_t open_page = 0;  ///< the last one
  partition::horizons horizons = {};
  std::array<window_range, all_tiers.size()> windows = {};

  [[nodiscard]] bytes encoded() const;
  static partition_row from(const std::optional<bytes>& row);
};

class row_keys {
 public:
  explicit row_keys(const entity_key& partition);

  [[nodiscard]] bytes blocks(const tier& kind, std::uint32_t series, std::int64_t window) const;
  [[nodiscard]] bytes expiry(const tier& kind, std::int64_t window) const;
  [[nodiscard]] bytes open_page(std::uint32_t page) const;
  [[nodiscard]] bytes unfinished(std::uint16_t ordinal) const;
  [[nodiscard]] bytes series(std::string_view device, std::string_view name) const;
  [[nodiscard]] bytes rejection(std::string_view device, std::string_view code) const;
  [[nodiscard]] bytes partition() const;

 private:
  bytes prefix_;
};

/// Visits the entries of each block of a row, which is a sequence of blocks with their sizes. A row can hold millions of
/// points, but a block only those of one seal. Error `series_corrupt`.
template <class Entry>
result<void> for_each_block(bytes_view row, const std::function<void(std::vector<Entry>&)>& visit) {
  std::vector<Entry> entries;
  for (storage::decoder in(row); !in.rest.empty(); entries.clear()) {
    if (!decode_block(in.prefixed(), entries))
      return failure(error_kind::internal, "series_corrupt", "a stored block of a series cannot be decoded");
    visit(entries);
  }
  return {};
}

/// Appends all entries of a row.
template <class Entry>
result<void> decode_row(bytes_view row, std::vector<Entry>& into) {
  return for_each_block<Entry>(row, [&](auto& entries) { std::ranges::move(entries, std::back_inserter(into)); });
}

}  // namespace bv::telemetry
