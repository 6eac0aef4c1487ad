#include "protocols/graphql/checks/leaves.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <utility>

namespace bv::graphql {
namespace {

using node = schema::json_node;

std::optional<node> only_if(bool fits, const node& it) { return fits ? std::optional(it) : std::nullopt; }

std::optional<node> enum_leaf(std::string_view name, const named_type& type) {
  const auto found = std::ranges::find(type.values, name, &enum_value::name);
  if (found == type.values.end()) return std::nullopt;
  return node{.of = node::type::text, .text = found->meant};
}

std::optional<node> scalar_leaf(const node& it, scalar takes) {
  const bool whole = it.of == node::type::integer || it.of == node::type::natural;
  switch (takes) {
    case scalar::integer: return only_if(it.of == node::type::integer && std::in_range<std::int32_t>(it.integer), it);
    case scalar::wide_integer: return only_if(whole, it);
    case scalar::real: return only_if(whole || it.of == node::type::real, it);
    case scalar::truth: return only_if(it.of == node::type::boolean, it);
    case scalar::text:
    case scalar::id: return only_if(it.of == node::type::text, it);
    case scalar::anything: break;  // only answers have it
  }
  return std::nullopt;
}

node number_leaf(const value& written) {
  const auto fits = [&](auto& number) {
    return std::from_chars(written.text.data(), written.text.data() + written.text.size(), number).ec == std::errc{};
  };
  const bool whole = written.is == value::kind::integer;
  if (std::int64_t number = 0; whole && fits(number)) return {.of = node::type::integer, .integer = number};
  if (std::uint64_t number = 0; whole && fits(number)) return {.of = node::type::natural, .natural = number};
  double number = 0;
  return {.of = node::type::real, .real = fits(number) ? number : HUGE_VAL};
}

}  // namespace

std::optional<node> leaf_of(const value& written, const named_type& type) {
  if (type.is == sort::enumeration)
    return written.is == value::kind::word ? enum_leaf(written.text, type) : std::nullopt;
  switch (written.is) {
    case value::kind::integer:
      if (type.takes == scalar::id) return node{.of = node::type::text, .text = written.text};
      [[fallthrough]];
    case value::kind::real: return scalar_leaf(number_leaf(written), type.takes);
    case value::kind::text: return scalar_leaf({.of = node::type::text, .text = written.text}, type.takes);
    case value::kind::boolean:
      return scalar_leaf({.of = node::type::boolean, .truth = written.text == "true"}, type.takes);
    default: return std::nullopt;
  }
}

std::optional<node> leaf_of(const node& given, const named_type& type, schema::tape_builder& texts) {
  if (type.is == sort::enumeration) return given.of == node::type::text ? enum_leaf(given.text, type) : std::nullopt;
  if (given.of == node::type::integer && type.takes == scalar::id)
    return node{.of = node::type::text, .text = texts.keep(std::to_string(given.integer))};
  // JSON does not tell 2.0 from 2.
  constexpr double exact_max = 9007199254740992.0;  // 2^53
  if (given.of == node::type::real && std::trunc(given.real) == given.real && std::fabs(given.real) <= exact_max)
    return scalar_leaf({.of = node::type::integer, .integer = static_cast<std::int64_t>(given.real)}, type.takes);
  return scalar_leaf(given, type.takes);
}

}  // namespace bv::graphql
