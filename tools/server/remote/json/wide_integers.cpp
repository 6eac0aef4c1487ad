#include "tools/server/remote/json/wide_integers.hpp"

#include <algorithm>
#include <cmath>

namespace bv::remote {
namespace {

/// Of all numbers in `value`, whatever their fields.
integer_width width_of(const schema::json_node& value) {
  using node_type = schema::json_node::type;
  if (value.of == node_type::natural) return integer_width::wide;
  if (value.of == node_type::integer && (value.integer >= wide_integer_min || value.integer <= -wide_integer_min))
    return integer_width::wide;
  if (value.of == node_type::real && std::fabs(value.real) >= static_cast<double>(wide_integer_min))
    return integer_width::rounded;
  auto widest = integer_width::narrow;
  for (const auto& element : schema::children_of(value)) widest = std::max(widest, width_of(element));
  return widest;
}

bool has_long_number(std::string_view json) {
  constexpr int digits_min = 16;
  const auto is_digit = [](char c, char) { return c >= '0' && c <= '9'; };
  return std::search_n(json.begin(), json.end(), digits_min, '0', is_digit) != json.end();
}

}  // namespace

integer_width widest_integer(const schema::struct_type& type, const schema::json_node& value) {
  auto widest = integer_width::narrow;
  if (width_of(value) == widest) return widest;  // the common case needs no field lookup
  for (const auto& child : schema::children_of(value)) {
    if (value.of == schema::json_node::type::array) {
      widest = std::max(widest, widest_integer(type, child));
    } else if (const auto* const field = type.find(child.key)) {
      if (field->structure)
        widest = std::max(widest, widest_integer(*field->structure, child));
      else if (schema::is_integer(field->of == schema::kind::list ? field->element : field->of))
        widest = std::max(widest, width_of(child));
    }
  }
  return widest;
}

bool has_wide_integer(const schema::struct_type& type, std::string_view json) {
  if (!has_long_number(json)) return false;
  const auto tape = schema::json_tape::parse(json);
  return !tape || widest_integer(type, tape->root()) != integer_width::narrow;
}

bool has_wide_integer(const schema::json_node& value) {
  return std::any_of(&value, schema::next_sibling(value), [](const schema::json_node& node) {
    return node.span == 1 && width_of(node) == integer_width::wide;
  });
}

bool has_wide_integer(std::string_view json) {
  if (!has_long_number(json)) return false;
  const auto tape = schema::json_tape::parse(json);
  return !tape || has_wide_integer(tape->root());
}

}  // namespace bv::remote
