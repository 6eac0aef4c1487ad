#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/encoding.hpp>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "actors/devices/telemetry/contracts/exact_value.hpp"
#include "actors/devices/telemetry/contracts/numbers.hpp"

/// A batch holds points as they arrived. It is a sequence of chunks, so batches are merged by concatenation.
///
///     chunk    = prefixed(prefixed(series name)…) varint(base time) prefixed(section…)
///     section  = prefixed(device) prefixed(point…)
///     point    = varint(index of the name) zigzag(time − previous time, or − base time) [details] value
///     details  = varint((nanoseconds × 8 + flags) × 16 + details_code) [prefixed(exact value)]
///     value    = varint(zigzag(integer) × 16 + scale), or varint(binary_scale) and the 8 bytes of the double
///
/// Times are milliseconds since 1970. Details need feature level 7.
namespace bv::telemetry {

inline constexpr std::string_view partition_type = "bv_telemetry";
/// Per tenant. Stored data depends on it.
inline constexpr unsigned partition_count = 64;
inline constexpr std::size_t device_size_bytes_max = 100, series_size_bytes_max = 1024;

unsigned partition_of(std::string_view device);
entity_key partition_key(std::string_view tenant, unsigned partition);

/// Whether the principal is the device itself.
inline bool is_principal_of(std::string_view principal, std::string_view device) {
  constexpr std::string_view prefix = "bv_device:";
  return principal.starts_with(prefix) && principal.substr(prefix.size()) == device;
}

/// What a point may have besides a millisecond and a double.
struct point_details {
  std::uint32_t extra_ns = 0;   ///< after its millisecond
  std::string_view exact = {};  ///< see exact_value.hpp
  bool replaces = false;        ///< it replaces a point with the same time, instead of being ignored
  bool is_offline = false;      ///< it reports that the device is gone, so it is no sign of life

  [[nodiscard]] bool any() const { return extra_ns > 0 || !exact.empty() || replaces || is_offline; }
};

inline constexpr unsigned details_code = binary_scale + 1;
inline constexpr unsigned replaces_flag = 1, offline_flag = 2, exact_flag = 4;

void put_value(bytes& out, double value, const point_details& details);
/// Inline, like batch_reader::next(), because it runs several times for each point.
inline double take_value(storage::decoder& in, point_details& details) {
  auto code = in.varint();
  details = {};
  if (code % 16 == details_code) {
    const auto flags = code / 16 % 8, extra_ns = code / 16 / 8;
    details = {static_cast<std::uint32_t>(extra_ns), (flags & exact_flag) != 0 ? in.prefixed() : bytes_view(),
               (flags & replaces_flag) != 0, (flags & offline_flag) != 0};
    in.ok = in.ok && extra_ns < ns_per_ms;
    code = in.varint();
  }
  const auto scale = static_cast<unsigned>(code % 16);
  return scale >= binary_scale ? in.fixed<double>() : from_integer(unzigzag(code / 16), scale);
}

/// Builds one chunk.
class chunk_writer {
 public:
  void add(std::string_view device, std::string_view series, std::int64_t at_ms, double value,
           const point_details& details = {});
  [[nodiscard]] bool has_details() const { return has_details_; }
  [[nodiscard]] std::size_t size_bytes() const { return names_size_bytes_ + sections_.size() + section_.size(); }
  /// Returns the chunk, which is empty if there is no point, and starts a new one.
  bytes finish();

 private:
  std::size_t index_of(std::string_view series);
  void end_section();

  std::vector<std::string> names_;
  std::unordered_map<std::string, std::size_t> indexes_;  ///< of `names_`, once they are too many to search
  std::size_t names_size_bytes_ = 0, next_index_ = 0;
  std::string device_;
  bytes sections_, section_;
  std::int64_t base_ms_ = 0, previous_ms_ = 0;
  bool has_details_ = false;
};

struct batch_point {
  std::string_view series;
  std::size_t name_index = 0;  ///< the same for the same series within a section
  std::int64_t at_ms = 0;
  double value = 0;
  point_details details;
  bytes_view encoded_value;  ///< with its details

  [[nodiscard]] std::int64_t at_ns() const { return at_ms * ns_per_ms + details.extra_ns; }
};

/// Reads a batch, whose bytes must outlive it. A section that is not read costs almost nothing.
///
///     for (batch_reader in(batch); in.next_section();)
///       for (batch_point point; in.next(point);) …
class batch_reader {
 public:
  explicit batch_reader(bytes_view batch) : chunks_(batch) {}

  bool next_section();
  [[nodiscard]] std::string_view device() const { return device_; }
  /// The number of series names in the section's chunk.
  std::size_t name_count();

  /// False at the end of the section.
  bool next(batch_point& point) {
    if (points_.rest.empty() || !ok_) return false;
    if (!unread_names_.empty()) read_names();
    point.name_index = points_.varint();
    point.at_ms = previous_ms_ = wrapping_add(previous_ms_, unzigzag(points_.varint()));
    const auto before = points_.rest;
    point.value = take_value(points_, point.details);
    point.encoded_value = before.substr(0, before.size() - points_.rest.size());
    ok_ = ok_ && points_.ok && point.name_index < names_.size() && point.at_ms >= 0 && point.at_ms <= time_ms_max;
    if (ok_) point.series = names_[point.name_index];
    return ok_;
  }

  /// False if reading has ended at malformed bytes.
  [[nodiscard]] bool ok() const { return ok_; }

 private:
  void read_names();

  storage::decoder chunks_, sections_{{}}, points_{{}};
  bytes_view unread_names_;
  std::vector<std::string_view> names_;
  std::string_view device_;
  std::int64_t base_ms_ = 0, previous_ms_ = 0;
  bool ok_ = true;
};

/// Which points of a rejected batch the partition would accept. It is the context of the error `points_not_admitted`.
struct admission {
  std::int64_t oldest_ms = 0;
  /// The devices that have reached a limit, each with those series of the batch that it may write.
  std::map<std::string, std::set<std::string, std::less<>>, std::less<>> limited;
  /// The ascending positions in the batch of the points that would be ignored in favour of another value.
  std::vector<std::size_t> conflicts;

  [[nodiscard]] bool admits(std::string_view device, std::string_view series) const;
  /// A line of numbers, and lines of names separated by tabs, which no name contains.
  [[nodiscard]] std::string text() const;
  static admission parse(std::string_view text);
};

}  // namespace bv::telemetry
