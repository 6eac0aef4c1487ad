#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <cstddef>
#include <string_view>

#include "actors/devices/adapters/telemetry/formats/payload.hpp"

namespace bv::telemetry {

/// Writes the points of one record, which share a device and a time. If either is invalid, each point of the record is
/// rejected for that reason, so that the counts of accepted and rejected points add up to what was sent.
class point_writer {
 public:
  /// `unit` and `number` locate the record in messages: "line 7". An empty unit stands for the whole payload.
  point_writer(point_sink& sink, std::string_view unit, std::size_t number)
      : sink_(sink), unit_(unit), number_(number) {}

  /// `device` must outlive the writer. `advice` says how the format names a device, in case it is empty.
  void set_device(std::string_view device, std::string_view advice = {});
  void set_time(const result<timestamp>& time);
  /// For a record without a time.
  void set_arrival(timestamp arrival);
  /// Rejects all further points. The first reason is kept.
  void invalidate(const error& reason);

  /// `exact`: see exact_value.hpp.
  void write(std::string_view series, double value, std::string_view exact = {});
  /// A string: as text if the sink keeps text, and otherwise as the number or state that it spells.
  void write_text(std::string_view series, std::string_view text);
  [[nodiscard]] bool keeps_text() const { return sink_.keeps_text(); }
  void write(std::string_view series, const result<double>& value);
  void reject(std::string_view series, const error& reason);

 private:
  point_sink& sink_;
  std::string_view unit_;
  std::size_t number_;
  std::string_view device_;
  timestamp time_;
  bool has_time_ = false;
  std::optional<error> fault_;
};

/// Whether an entity ID may contain the character.
bool is_device_id_character(char c);
/// Also true of the empty text.
bool is_device_id(std::string_view text);

/// `series_name_invalid`, for a name above series_name_size_bytes_max.
error series_name_too_long();

}  // namespace bv::telemetry
