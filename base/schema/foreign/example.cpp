#include "base/schema/foreign/example.hpp"

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

namespace bv::schema {
namespace {

namespace json = boost::json;

std::string text_within(const limits& bounds) {
  for (const std::string text : {"eve", "USD", "0123456789abcdef0123456789abcdef", "1"})
    if (text.size() >= bounds.min_length.value_or(0) && text.size() <= bounds.max_length.value_or(text.size()) &&
        (!bounds.matches || bounds.matches->matches(text)))
      return text;
  return {};
}

json::object object_of(const struct_type& type, bool only_required);

json::value value_of(const field& of, kind as) {
  if (!of.example.empty() && as == of.of) return json::parse(of.example);
  switch (as) {
    case kind::boolean: return true;
    case kind::text: return json::string(text_within(of.bounds));
    case kind::data: return json::string("AAAA");
    case kind::enumeration: return json::string(of.enumeration->values.back());
    case kind::structure: return object_of(*of.structure, false);
    case kind::list: return json::array{value_of(of, of.element)};
    default: break;
  }
  if (of.instant) return json::string("2030-01-01T00:00:00Z");
  return std::min(std::max<std::int64_t>(1, of.bounds.min.value_or(1)), of.bounds.max.value_or(INT64_MAX));
}

json::object object_of(const struct_type& type, bool only_required) {
  json::object made;
  for (const auto& one : type.fields()) {
    if (one.optional || one.generated || one.internal) continue;
    if (only_required && !one.required) continue;
    made[one.name] = value_of(one, one.of);
    if (type.is_union()) break;
  }
  return made;
}

void rename_values(json::value& said, const struct_type* type, const enum_type* values, const example_wish& how) {
  if (auto* const list = said.if_array())
    for (auto& one : *list) rename_values(one, type, values, how);
  if (auto* const members = said.if_object(); members && type)
    for (auto& one : *members)
      if (const auto* const of = type->find(one.key())) rename_values(one.value(), of->structure, of->enumeration, how);
  if (!said.is_string() || !values) return;
  const auto found = std::ranges::find(values->values, std::string_view(said.get_string()));
  if (found != values->values.end())
    said = how.value_name(*values, static_cast<std::size_t>(found - values->values.begin()));
}

}  // namespace

std::string example_json(const struct_type& type, const example_wish& how) {
  json::value made = object_of(type, how.only_required);
  if (how.value_name) rename_values(made, &type, nullptr, how);
  return json::serialize(made);
}

}  // namespace bv::schema
