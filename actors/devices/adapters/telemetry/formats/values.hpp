#pragma once

#include <bitvelocity/toolkit/basics.hpp>
#include <bitvelocity/toolkit/contract.hpp>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

/// Values and times as all payload formats write them.
namespace bv::telemetry {

/// The start of `text` as printable UTF-8, for messages and the names of rejected series.
std::string excerpt(std::string_view text);

/// `text` without leading and trailing white space. NUL counts too, because C clients often send a string's terminator.
std::string_view trim(std::string_view text);

/// Removes the first line from `text` and returns it. LF, CRLF and CR each end a line.
std::string_view take_line(std::string_view& text);

/// A decimal number such as `-1.5e3`. One that is too large for a double is infinite.
std::optional<double> parse_number(std::string_view text);

/// 1 or 0 for words such as `ON`, `false` and `offline`, in any case.
std::optional<double> parse_switch(std::string_view text);

/// A string as a number or a switch state. Error: `value_not_numeric`.
result<double> parse_text_value(std::string_view text);

/// Nothing unless the node is a number.
std::optional<double> number_of(const schema::json_node& node);

/// A time since 1970 in `unit`. Without a unit, the magnitude selects s, ms, µs or ns. Error: `time_invalid`.
result<timestamp> time_of_count(std::int64_t count, std::optional<duration> unit);

/// Seconds since 1970, rounded to microseconds: a double holds no more. Error: `time_invalid`.
result<timestamp> time_of_seconds(double seconds);

/// RFC 3339 with a zone, or a time since 1970 as a number or string. Error: `time_invalid`.
result<timestamp> time_of(const schema::json_node& node, std::optional<duration> unit);

}  // namespace bv::telemetry
