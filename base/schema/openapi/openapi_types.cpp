#include "base/schema/openapi/openapi_types.hpp"

#include <algorithm>
#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <cstring>
#include <limits>
#include <vector>

#include "base/assert.hpp"
#include "base/schema/foreign/published_path.hpp"
#include "base/schema/json/json_values.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::schema {
namespace {

namespace json = boost::json;

/// As edge::guard takes it.
constexpr std::string_view own_id_pattern = "^[A-Za-z0-9._:@+|'&=#-]+(!at=[A-Za-z0-9._:@+|'&=#-]+)*$";

struct integer_range {
  const char* format;
  json::value minimum, maximum;
};

template <class Number>
integer_range integers_as(const char* format) {
  return {format, std::numeric_limits<Number>::min(), std::numeric_limits<Number>::max()};
}

integer_range integers_of(kind of) {
  switch (of) {
    case kind::int8: return integers_as<std::int8_t>("int32");
    case kind::int16: return integers_as<std::int16_t>("int32");
    case kind::int32: return integers_as<std::int32_t>("int32");
    case kind::uint8: return integers_as<std::uint8_t>("int32");
    case kind::uint16: return integers_as<std::uint16_t>("int32");
    case kind::uint32: return integers_as<std::uint32_t>("int64");
    case kind::uint64: return integers_as<std::uint64_t>("int64");
    default: return integers_as<std::int64_t>("int64");
  }
}

void add_text_limits(const limits& bounds, json::object& schema) {
  if (bounds.min_length) schema["minLength"] = *bounds.min_length;
  if (bounds.max_length) schema["maxLength"] = *bounds.max_length;
  if (bounds.matches) schema["pattern"] = "^(?:" + bounds.matches->expression() + ")$";
}

json::object integer_schema(const field& of, kind as) {
  const auto range = integers_of(as);
  json::object schema{{"type", "integer"}, {"format", range.format}};
  // The ends of 64 bits are no limits that anybody has in mind, and pages for trying things out would send them.
  const bool wide = as == kind::int64 || as == kind::uint64;
  if (of.bounds.min || !wide || is_unsigned(as))
    schema["minimum"] = of.bounds.min ? json::value(*of.bounds.min) : range.minimum;
  if (of.bounds.max || !wide) schema["maximum"] = of.bounds.max ? json::value(*of.bounds.max) : range.maximum;
  return schema;
}

json::value default_of(const field& of) {
  if (of.of == kind::boolean) return of.default_bits != 0;
  if (of.of == kind::enumeration) return json::value(json::string(of.enumeration->values[of.default_bits]));
  if (is_unsigned(of.of)) return of.default_bits;
  if (is_integer(of.of)) return as_signed(of.of, of.default_bits);
  if (of.of == kind::float32) {
    float number = 0;
    std::memcpy(&number, &of.default_bits, sizeof(number));
    return number;
  }
  double number = 0;
  std::memcpy(&number, &of.default_bits, sizeof(number));
  return number;
}

bool contains(std::span<const std::string> names, const std::string& name) {
  return std::find(names.begin(), names.end(), name) != names.end();
}

/// As json_write.cpp writes it.
bool is_always_told(const field& of) { return !of.optional && !of.instant; }

/// As json_read.cpp takes it; see json.hpp for the rule.
bool takes_null(const field& of, bool patches) {
  if (of.required || !of.if_absent.empty()) return false;
  return !patches || !of.optional || emptied(of);
}

json::object or_null(json::object schema) {
  if (schema.contains("$ref")) return {{"anyOf", json::array{std::move(schema), json::object{{"type", "null"}}}}};
  schema["type"] = json::array{schema["type"], "null"};
  if (auto* values = schema.if_contains("enum")) values->as_array().push_back(nullptr);
  return schema;
}

/// Whether clients write the type as the server does: if all of it must be given.
bool written_alike(const struct_type& type, std::set<const struct_type*>& seen) {
  if (!seen.insert(&type).second) return true;
  return std::ranges::all_of(type.fields(), [&](const field& of) {
    return of.internal || ((type.is_union() || of.required) && (!of.structure || written_alike(*of.structure, seen)));
  });
}

}  // namespace

std::string component_name(const struct_type& type) {
  constexpr std::string_view extension = ".capnp";
  auto name = published_path(type.home());
  for (const std::string_view folder : {"protocols/schema/", "actors/"})
    if (name.starts_with(folder)) name.erase(0, folder.size());
  if (name.ends_with(extension)) name.resize(name.size() - extension.size());
  std::replace(name.begin(), name.end(), '/', '.');
  return name + "." + type.name();
}

json::value example_of(const field& of) {
  json::error_code wrong;
  auto value = json::parse(of.example, wrong);
  BV_ASSERT(!wrong, "an $example in a contract is no JSON value");
  return value;
}

void component_schemas::expect_in_answers(const struct_type& type) {
  if (!answered_.insert(component_name(type)).second) return;
  for (const auto& member : type.fields())
    if (member.structure && !member.internal) expect_in_answers(*member.structure);
}

std::string component_schemas::name_of(const struct_type& type, role as) const {
  auto name = component_name(type);
  std::set<const struct_type*> seen;
  const bool differs =
      as.by == writer::client && answered_.contains(name) && (as.is_body || !written_alike(type, seen));
  return differs ? name + "Input" : name;
}

json::object component_schemas::reference(const struct_type& type, role as) {
  const auto name = name_of(type, as);
  if (!all_.contains(name)) {
    all_[name] = nullptr;  // holds the place, should the type come up again meanwhile
    auto schema = struct_schema(type, as, {});
    all_[name] = std::move(schema);
  }
  return {{"$ref", "#/components/schemas/" + name}};
}

json::object component_schemas::value_schema(const field& of, kind kind_of_value, role as) {
  switch (kind_of_value) {
    case kind::boolean: return {{"type", "boolean"}};
    case kind::float32: return {{"type", "number"}, {"format", "float"}};
    case kind::float64: return {{"type", "number"}, {"format", "double"}};
    case kind::data: return {{"type", "string"}, {"contentEncoding", "base64"}};
    case kind::structure: return reference(*of.structure, {as.by});
    case kind::enumeration:
      return {{"type", "string"}, {"enum", json::array(of.enumeration->values.begin(), of.enumeration->values.end())}};
    case kind::list: {
      json::object schema{{"type", "array"}, {"items", value_schema(of, of.element, as)}};
      if (of.bounds.min_length) schema["minItems"] = *of.bounds.min_length;
      if (of.bounds.max_length) schema["maxItems"] = *of.bounds.max_length;
      return schema;
    }
    case kind::text: {
      json::object schema{{"type", "string"}};
      if (of.of == kind::text) add_text_limits(of.bounds, schema);
      return schema;
    }
    default: break;
  }
  if (of.instant) return {{"type", "string"}, {"format", "date-time"}};
  return integer_schema(of, kind_of_value);
}

json::object component_schemas::member_schema(const field& of, role as) {
  auto schema = value_schema(of, of.of, as);
  std::vector<std::string> notes;
  if (!of.doc.empty()) notes.push_back(of.doc);
  if (!of.key.empty()) notes.push_back("Elements must have a unique " + of.key + ".");
  if (as.by == writer::client) {
    if (!of.if_absent.empty()) notes.push_back("Omit it for " + of.if_absent + "; null is rejected.");
    if (as.patches && of.optional && emptied(of)) notes.push_back("null removes the value.");
    // Not as `default`: generators of typed clients then take the field for one that is always there.
    if (is_inline(of.of) && of.default_bits != 0 && !of.required)
      notes.push_back("If omitted: " + json::serialize(default_of(of)) + ".");
    if (of.generated)
      notes.push_back(
          "Generated if omitted or null. A client-supplied value can be used once and must not contain `~`.");
    if (of.generated && !of.bounds.matches) schema["pattern"] = std::string(own_id_pattern);
    if (takes_null(of, as.patches)) schema = or_null(std::move(schema));
  }
  std::string description;
  for (const auto& note : notes) description += (description.empty() ? "" : " ") + note;
  if (!description.empty()) schema["description"] = description;
  if (!of.refers.empty() || !of.owner_of.empty()) schema["x-refers"] = of.refers.empty() ? of.owner_of : of.refers;
  if (of.generated && as.by == writer::client)
    schema["examples"] = json::array{nullptr};  // pages for trying things out would bring the same id again and again
  else if (!of.example.empty())
    schema["examples"] = json::array{example_of(of)};
  else if (of.of == kind::text && of.bounds.matches && of.bounds.matches->matches(of.name) &&
           check_length(of, of.name.size()))
    schema["examples"] = json::array{json::string(of.name)};  // else pages for trying things out draw letters
  else if (as.by == writer::client && is_inline(of.of) && of.default_bits != 0 && !of.required)
    schema["examples"] = json::array{default_of(of)};
  return schema;
}

json::object component_schemas::parameter_schema(const field& of) {
  auto schema = value_schema(of, of.of, {writer::client});
  if (!of.example.empty()) schema["examples"] = json::array{example_of(of)};
  if (is_inline(of.of) && !of.instant && !of.required && !of.presence_slot) schema["default"] = default_of(of);
  return schema;
}

json::object component_schemas::union_schema(const struct_type& type, role as) {
  json::array members;
  for (const auto& member : type.fields())
    members.push_back(json::object{{"type", "object"},
                                   {"properties", json::object{{member.name, value_schema(member, member.of, as)}}},
                                   {"required", json::array{json::string(member.name)}},
                                   {"additionalProperties", false}});
  return {{"oneOf", std::move(members)}};
}

json::object component_schemas::struct_schema(const struct_type& type, role as, std::span<const std::string> left_out) {
  json::object schema;
  if (type.is_union()) schema = union_schema(type, as);
  if (!type.doc().empty()) schema["description"] = type.doc();
  if (type.is_union()) return schema;
  schema["type"] = "object";
  json::object properties;
  json::array required;
  for (const auto& member : type.fields()) {
    if (member.internal || contains(left_out, member.name)) continue;
    if (member.drawn && as.by == writer::client) continue;  // nobody can send it
    properties[member.name] = member_schema(member, as);
    if (as.by == writer::client ? member.required : is_always_told(member))
      required.push_back(json::string(member.name));
  }
  schema["properties"] = std::move(properties);
  if (!required.empty()) schema["required"] = std::move(required);
  if (as.is_body) schema["additionalProperties"] = false;
  return schema;
}

json::object component_schemas::body_schema(const struct_type& type, std::span<const std::string> given_by_path,
                                            bool keeps_what_is_left_out) {
  const role as{writer::client, true, keeps_what_is_left_out};
  const bool any_given = std::any_of(type.fields().begin(), type.fields().end(),
                                     [&](const field& of) { return contains(given_by_path, of.name); });
  return any_given ? struct_schema(type, as, given_by_path) : reference(type, as);
}

}  // namespace bv::schema
