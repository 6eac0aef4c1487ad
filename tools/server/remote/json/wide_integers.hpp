#pragma once

#include <cstdint>
#include <string_view>

#include "base/schema/contract.hpp"
#include "base/schema/json/json_tape.hpp"

namespace bv::remote {

/// From this magnitude on, a handler that reads JSON numbers as doubles rounds integers.
inline constexpr std::int64_t wide_integer_min = std::int64_t{1} << 53;

/// What the integer fields of a JSON value hold, in ascending order of risk.
enum class integer_width {
  narrow,
  wide,
  rounded,  ///< wide, and written with a fraction or an exponent
};

/// The widest integer field in `value`: an object of `type`, or an array of such objects. Ignores what does not fit
/// the type.
integer_width widest_integer(const schema::struct_type& type, const schema::json_node& value);

/// The same test for JSON that the node wrote. Parses it only if it has enough digits in a row.
bool has_wide_integer(const schema::struct_type& type, std::string_view json);

/// Whether any number in JSON of no known type is a wide integer.
bool has_wide_integer(const schema::json_node& value);
bool has_wide_integer(std::string_view json);

}  // namespace bv::remote
