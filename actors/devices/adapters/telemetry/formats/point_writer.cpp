#include "actors/devices/adapters/telemetry/formats/point_writer.hpp"

#include <algorithm>
#include <bitvelocity/toolkit/contract.hpp>
#include <cmath>
#include <string>

#include "actors/devices/adapters/telemetry/formats/limits.hpp"
#include "actors/devices/adapters/telemetry/formats/values.hpp"
#include "actors/devices/telemetry/contracts/exact_value.hpp"

namespace bv::telemetry {
namespace {

bool is_series_name(std::string_view name) {
  if (name.empty() || name.size() > series_name_size_bytes_max) return false;
  unsigned all_bits = 0;
  for (const unsigned char byte : name) {
    if (byte < ' ' || byte == 0x7f) return false;
    all_bits |= byte;
  }
  return all_bits < 0x80 || schema::is_utf8(name);
}

}  // namespace

bool is_device_id_character(char c) {
  return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || (c >= 'A' && c <= 'Z') || c == '-' ||
         std::string_view("._:~@+|'&=#").find(c) != std::string_view::npos;
}

bool is_device_id(std::string_view text) {
  return text.size() <= device_id_size_bytes_max && std::ranges::all_of(text, is_device_id_character);
}

void point_writer::set_device(std::string_view device, std::string_view advice) {
  if (device.empty())
    return invalidate({error_kind::invalid, "device_missing", "no device is named; " + std::string(advice)});
  if (!is_device_id(device))
    return invalidate({error_kind::invalid, "device_invalid",
                       "'" + excerpt(device) + "' is not a device ID: use at most " +
                           std::to_string(device_id_size_bytes_max) + " letters, digits and . _ : -"});
  device_ = device;
}

void point_writer::set_time(const result<timestamp>& time) {
  if (!time) return invalidate(time.error());
  time_ = *time;
  has_time_ = true;
}

void point_writer::set_arrival(timestamp arrival) {
  time_ = arrival;
  has_time_ = false;
}

void point_writer::invalidate(const error& reason) {
  if (!fault_) fault_ = reason;
}

void point_writer::write(std::string_view series, double value, std::string_view exact) {
  if (fault_) return reject(series, *fault_);
  if (series.size() > series_name_size_bytes_max) return reject(series, series_name_too_long());
  if (!is_series_name(series))
    return reject(series, {error_kind::invalid, "series_name_invalid",
                           "a series name must be UTF-8, not empty and without control characters"});
  if (!std::isfinite(value))
    return reject(series, {error_kind::invalid, "value_not_finite", "the value is too large for a 64-bit float"});
  sink_.point(device_, series, {time_, has_time_, value, exact});
}

void point_writer::write_text(std::string_view series, std::string_view text) {
  if (!keeps_text()) return write(series, parse_text_value(text));
  if (text.size() > text_size_bytes_max || !schema::is_utf8(text) || text.find('\0') != text.npos)
    return reject(series,
                  {error_kind::invalid, "text_invalid",
                   "a text must be UTF-8 of at most " + std::to_string(text_size_bytes_max) + " bytes, without NUL"});
  // An identifier such as 12e999 is no number.
  constexpr double magnitude_max = 1e290;
  auto number = parse_number(trim(text));
  if (!number || std::abs(*number) > magnitude_max) number = parse_switch(trim(text));
  write(series, number.value_or(0), (number ? numeric_text_kind : text_kind) + std::string(text));
}

void point_writer::write(std::string_view series, const result<double>& value) {
  value ? write(series, *value) : reject(series, value.error());
}

void point_writer::reject(std::string_view series, const error& reason) {
  const auto place = unit_.empty() ? std::string() : std::string(unit_) + " " + std::to_string(number_) + ": ";
  sink_.reject(device_, is_series_name(series) ? std::string(series) : excerpt(series), reason.code,
               place + reason.message);
}

error series_name_too_long() {
  return {error_kind::invalid, "series_name_invalid",
          "a series name may have at most " + std::to_string(series_name_size_bytes_max) + " bytes"};
}

}  // namespace bv::telemetry
