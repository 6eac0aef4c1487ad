#include "tools/cli/sdk/typescript_types.hpp"

#include <algorithm>
#include <array>
#include <cctype>

#include "base/schema/foreign/published_path.hpp"
#include "base/schema/json/json.hpp"
#include "base/schema/json/json_values.hpp"

namespace bv::tools::sdk {
namespace {

using schema::kind;

bool is_letter(char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; }
bool is_letter_or_digit(char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; }

/// free_seats as FreeSeats. No word of the language begins with a capital.
std::string capitalized(std::string_view text) {
  std::string name;
  bool begins = true;
  for (const char c : text) {
    if (is_letter_or_digit(c)) name += begins ? static_cast<char>(std::toupper(static_cast<unsigned char>(c))) : c;
    begins = !is_letter_or_digit(c);
  }
  return !name.empty() && is_letter(name.front()) ? name : "The" + name;
}

/// Every object has these, so to the compiler a field of such a name is never left out.
bool is_inherited(std::string_view name) {
  constexpr std::array<std::string_view, 7> inherited{
      "constructor",    "hasOwnProperty", "isPrototypeOf", "propertyIsEnumerable",
      "toLocaleString", "toString",       "valueOf"};
  return std::ranges::find(inherited, name) != inherited.end();
}

std::string missing(std::string_view name) {
  return is_inherited(name) ? "undefined | {}[" + literal(name) + "]" : "undefined";
}

template <class Number>
std::string range_text(std::string_view what, const std::optional<Number>& min, const std::optional<Number>& max) {
  if (!min && !max) return {};
  const std::string start = std::string(what) + ": ";
  if (min && max) return start + std::to_string(*min) + " to " + std::to_string(*max) + ".";
  return start + (min ? "at least " + std::to_string(*min) : "at most " + std::to_string(*max)) + ".";
}

std::vector<std::string> notes_for_writers(const schema::field& of) {
  return {of.doc, range_text("Range", of.bounds.min, of.bounds.max),
          range_text("Length", of.bounds.min_length, of.bounds.max_length),
          of.if_absent.empty() ? "" : "Omit it for " + of.if_absent + ".", of.generated ? "Generated if omitted." : ""};
}

}  // namespace

std::string doc_comment(const std::vector<std::string>& lines, std::string_view indent) {
  const std::string next_line = "\n" + std::string(indent) + " * ";
  std::string text;
  for (const auto& line : lines) {
    if (line.empty()) continue;
    if (!text.empty()) text += next_line;
    for (const char c : line) {
      // The one would end the comment, the other speaks to compilers.
      if ((c == '/' && text.ends_with('*')) || c == '@') text += '\\';
      if (c == '\n')
        text += next_line;
      else
        text += static_cast<unsigned char>(c) < ' ' ? ' ' : c;
    }
  }
  if (text.empty()) return text;
  if (text.find('\n') == text.npos) return std::string(indent) + "/** " + text + " */\n";
  return std::string(indent) + "/**" + next_line + text + "\n" + std::string(indent) + " */\n";
}

std::string literal(std::string_view text) {
  std::string out;
  schema::append_json_string(out, text);
  return out;
}

std::string one_of(const std::vector<std::string>& texts) {
  std::string out;
  for (const auto& text : texts) out += (out.empty() ? "" : " | ") + literal(text);
  return out.empty() ? "never" : out;
}

std::string property(std::string_view name) {
  const bool plain = !name.empty() && is_letter(name.front()) &&
                     std::ranges::all_of(name, [](char c) { return is_letter_or_digit(c) || c == '_'; });
  return plain ? std::string(name) : literal(name);
}

std::string typescript_types::namespace_of(const std::string& home) {
  if (const auto known = namespaces_.find(home); known != namespaces_.end()) return known->second;
  const auto published = schema::published_path(home);
  const auto path = published.substr(0, published.rfind(".capnp"));
  auto name = capitalized(path.substr(path.rfind('/') + 1));
  if (declared_.contains(name)) name = capitalized(path);
  while (declared_.contains(name)) name += '_';
  declared_[name];
  return namespaces_[home] = name;
}

std::string typescript_types::type_of(const schema::field& of, kind kind_of_value, written how) {
  const bool told = how == written::by_node;
  switch (kind_of_value) {
    case kind::boolean: return "boolean";
    case kind::text: return "string";
    case kind::data: return "base64";
    case kind::enumeration: return one_of(of.enumeration->values);
    case kind::structure: return name_of(*of.structure, told ? how : written::by_client);
    case kind::float32:
    case kind::float64: return told ? "real" : "number";
    case kind::int64:
    case kind::uint64:
      if (of.instant) return told ? "instant" : "instant_or_date";
      return told ? "int64" : "number | bigint";
    case kind::list: {
      auto element = type_of(of, of.element, how);
      if (element.find(' ') != element.npos) element = "(" + element + ")";
      return (told ? "" : "readonly ") + element + "[]";
    }
    default: return "number";
  }
}

std::string typescript_types::member(const schema::field& of, written how) {
  const bool told = how == written::by_node;
  if (of.internal || (of.drawn && !told)) return {};
  auto type = type_of(of, of.of, how);
  auto notes = told ? std::vector{of.doc} : notes_for_writers(of);
  // Elsewhere null is the same as leaving it out, and more often a value that got lost.
  if (how == written::as_patch && of.optional && of.if_absent.empty() && schema::emptied(of)) {
    type += " | null";
    notes.emplace_back("null removes the value.");
  }
  const bool always = told ? !of.optional && !of.instant : of.required;
  if (!always && !told) type += " | " + missing(of.name);
  return doc_comment(notes, "    ") + "    " + property(of.name) + (always ? ": " : "?: ") + type + ";\n";
}

/// Each names the others as missing: so asking for one tells which it is, and two at once are refused.
std::string typescript_types::union_members(const schema::struct_type& type, written how) {
  std::string out;
  for (const auto& one : type.fields()) {
    out += "\n" + doc_comment({one.doc}, "    ") + "    | { " + property(one.name) + ": " + type_of(one, one.of, how);
    for (const auto& other : type.fields())
      if (&other != &one) out += "; " + property(other.name) + "?: " + missing(other.name);
    out += " }";
  }
  return out;
}

std::string typescript_types::name_of(const schema::struct_type& type, written how) {
  const auto space = namespace_of(type.home());
  auto& names = names_[{type.home(), type.name()}];
  if (const auto known = names.find(how); known != names.end()) return space + "." + known->second;
  const std::string name = capitalized(type.name()) + (names.empty()              ? ""
                                                       : how == written::as_patch ? "_Patch"
                                                                                  : "_Input");
  names[how] = name;  // before its fields, which may lead back to it

  auto text = doc_comment({type.doc()}, "  ");
  if (type.is_union()) {
    text += "  export type " + name + " =" + union_members(type, how) + ";\n";
  } else {
    std::string members;
    for (const auto& one : type.fields()) members += member(one, how);
    // An interface without members would take any.
    text +=
        "  export interface " + name + (members.empty() ? " { [field: string]: never }\n" : " {\n" + members + "  }\n");
  }
  declared_[space][name] = std::move(text);
  return space + "." + name;
}

std::string typescript_types::declarations() const {
  std::string out;
  for (const auto& [space, types] : declared_) {
    out += "export declare namespace " + space + " {\n";
    for (const auto& [name, text] : types) out += text;
    out += "}\n\n";
  }
  return out;
}

}  // namespace bv::tools::sdk
