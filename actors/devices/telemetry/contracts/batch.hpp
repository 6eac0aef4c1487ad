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

#include "actors/devices/telemetry/contracts/numbers.hpp"

/// A batch holds points as they arrived. It is a sequence of chunks, so batches are merged by concatenation.
///
///     chunk    = prefixed(prefixed(series name)…) varint(base time) prefixed(section…)
///     section  = prefixed(device) prefixed(point…)
///     point    = varint(index of the name) zigzag(time − previous time, or − base time) value
///     value    = varint(zigzag(integer) × 16 + scale), or varint(binary_scale) and the 8 bytes of the double
///
/// Times are milliseconds since 1970.
namespace bv::telemetry {

inline constexpr std::string_view partition_type = "bv_telemetry";
/// Per tenant. Stored data depends on it.
inline constexpr unsigned partition_count = 64;
inline constexpr std::size_t device_size_bytes_max = 100, series_size_bytes_max = 128;

unsigned partition_of(std::string_view device);
entity_key partition_key(std::string_view tenant, unsigned partition);

/// Whether the principal is the device itself.
inline bool is_principal_of(std::string_view principal, std::string_view device) {
  constexpr std::string_view prefix = "bv_device:";
  return principal.starts_with(prefix) && principal.substr(prefix.size()) == device;
}

void put_value(bytes& out, double value);
/// Inline, like section_reader::next(), because it runs several times for each point.
inline double take_value(storage::decoder& in) {
  const auto code = in.varint();
  const auto scale = static_cast<unsigned>(code % 16);
  return scale >= binary_scale ? in.fixed<double>() : from_integer(unzigzag(code / 16), scale);
}

/// Builds one chunk.
class chunk_writer {
 public:
  void add(std::string_view device, std::string_view series, std::int64_t at_ms, double value);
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
};

struct batch_point {
  std::string_view series;
  std::size_t name_index = 0;  ///< the same for the same series within a section
  std::int64_t at_ms = 0;
  double value = 0;
  bytes_view encoded_value;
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
    point.value = take_value(points_);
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
  /// The devices that have reached a limit, each with the series that it may write.
  std::map<std::string, std::set<std::string, std::less<>>, std::less<>> limited;

  [[nodiscard]] bool admits(std::string_view device, std::string_view series) const;
  /// Lines of names separated by tabs, which no name contains.
  [[nodiscard]] std::string text() const;
  static admission parse(std::string_view text);
};

}  // namespace bv::telemetry
