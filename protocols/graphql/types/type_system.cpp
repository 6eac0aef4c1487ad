#include "protocols/graphql/types/type_system.hpp"

#include <algorithm>
#include <utility>

namespace bv::graphql {

std::string type_ref::text() const {
  if (required()) return nullable().text() + '!';
  return is_list() ? '[' + element().text() + ']' : named->name;
}

const field_def* named_type::find(std::string_view field) const {
  const auto found = std::ranges::find(fields, field, &field_def::name);
  return found == fields.end() ? nullptr : &*found;
}

bool named_type::takes_in(const named_type& object) const {
  return this == &object || std::ranges::find(members, &object) != members.end();
}

type_system::type_system()
    : integer(add_scalar("Int", scalar::integer, "A 32-bit integer.")),
      wide_integer(add_scalar("Long", scalar::wide_integer, "An integer of up to 64 bits, encoded as a JSON number.")),
      real(add_scalar("Float", scalar::real, "A floating-point number.")),
      text(add_scalar("String", scalar::text, "A UTF-8 string.")),
      truth(add_scalar("Boolean", scalar::truth, "true or false.")),
      id(add_scalar("ID", scalar::id, "An entity identifier.")),
      instant(add_scalar("DateTime", scalar::text, "An RFC 3339 timestamp, such as 2026-11-21T08:00:00.250Z.")),
      data(add_scalar("Base64", scalar::text, "Bytes in base64, padded.")),
      anything(add_scalar("JSON", scalar::anything, "A JSON value, as in the REST API.")),
      query(&add(sort::object, "Query", "Entities, their histories, and the lists of the read models.")),
      directives{{"include",
                  "Includes the selection only if `if` is true.",
                  {"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"},
                  {{"if", {truth, "!"}}}},
                 {"skip",
                  "Skips the selection if `if` is true.",
                  {"FIELD", "FRAGMENT_SPREAD", "INLINE_FRAGMENT"},
                  {{"if", {truth, "!"}}}},
                 {"deprecated",
                  "Marks an element that should no longer be used.",
                  {"FIELD_DEFINITION", "ARGUMENT_DEFINITION", "INPUT_FIELD_DEFINITION", "ENUM_VALUE"},
                  {{"reason", {text}, {}, R"("No longer supported")"}}},
                 {"specifiedBy", "The URL of a scalar's specification.", {"SCALAR"}, {{"url", {text, "!"}}}},
                 {"oneOf", "Exactly one field must be given.", {"INPUT_OBJECT"}}} {}

const named_type* type_system::add_scalar(const std::string& name, scalar takes, std::string doc) {
  auto& made = add(sort::scalar, name, std::move(doc));
  made.takes = takes;
  return &made;
}

named_type& type_system::add(sort is, const std::string& wanted, std::string doc) {
  auto& made = all_.emplace_back(named_type{is, names_.claim(wanted), std::move(doc)});
  by_name_.emplace(made.name, &made);
  if (made.is_composite())
    made.fields.push_back(
        {"__typename", {text, "!"}, {}, {[&made](std::string& out, const subject&) { append_text(out, made.name); }}});
  return made;
}

const named_type* type_system::find(std::string_view name) const {
  const auto found = by_name_.find(name);
  return found == by_name_.end() ? nullptr : found->second;
}

}  // namespace bv::graphql
