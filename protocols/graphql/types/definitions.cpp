#include "protocols/graphql/types/definitions.hpp"

#include <algorithm>
#include <array>

namespace bv::graphql {
namespace {

/// A string of JSON is one of GraphQL.
void describe(std::string& out, std::string_view indent, const std::string& doc) {
  if (!doc.empty()) append_text(out += indent, doc), out += '\n';
  out += indent;
}

void define(std::string& out, std::string_view indent, const input_def& one) {
  describe(out, indent, one.doc);
  out += one.name + ": " + one.type.text() + (one.preset.empty() ? "" : " = " + one.preset) + '\n';
}

void define(std::string& out, const field_def& one) {
  describe(out, "  ", one.doc);
  out += one.name;
  if (!one.arguments.empty()) {
    out += "(\n";
    for (const auto& argument : one.arguments) define(out, "    ", argument);
    out += "  )";
  }
  out += ": " + one.type.text() + '\n';
}

void define(std::string& out, const named_type& type) {
  constexpr std::string_view words[] = {"scalar ", "enum ", "type ", "union ", "input "};
  describe(out, "", type.doc);
  out.append(words[static_cast<std::size_t>(type.is)]).append(type.name).append(type.exactly_one ? " @oneOf" : "");
  for (const auto* one : type.members) out.append(one == type.members.front() ? " =" : "").append("\n  | " + one->name);
  if (type.is == sort::scalar || type.is == sort::one_of) return;
  out += " {\n";
  for (const auto& one : type.values) describe(out, "  ", one.doc), out += one.name + '\n';
  for (const auto& one : type.inputs) define(out, "  ", one);
  for (const auto& one : type.fields)
    if (!is_meta(one.name)) define(out, one);
  out += '}';
}

}  // namespace

std::string definitions_of(const type_system& types) {
  std::string out;
  for (const auto& one : types.all()) {
    const std::array built_in{types.integer, types.real, types.text, types.truth, types.id};
    if (is_meta(one.name) || std::ranges::count(built_in, &one) > 0) continue;
    define(out += out.empty() ? "" : "\n", one);
    out += '\n';
  }
  return out;
}

}  // namespace bv::graphql
