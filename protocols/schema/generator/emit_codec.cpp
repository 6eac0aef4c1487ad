#include "protocols/schema/generator/emit_codec.hpp"

#include <fmt/format.h>

namespace bv::generator {
namespace {

std::string size_literal(const wire_size& size) { return fmt::format("{{{}, {}}}", size.data_words, size.pointers); }

/// What follows `set` or `get` in the name of the codec's function, for anything but a struct or a list of structs.
std::string accessor_suffix(const type& of) {
  switch (of.of) {
    case kind::text: return "_text";
    case kind::data: return "_data";
    case kind::list: return accessor_suffix(of.element[0]) + "_list";
    default: return "";
  }
}

std::string default_argument(const field& member) {
  return member.initial.empty() ? "" : fmt::format(", {}{{{}}}", member.of.cpp, member.initial);
}

bool is_struct_list(const type& of) { return of.of == kind::list && of.element[0].of == kind::structure; }

std::string write_statement(const field& member, const std::string& value) {
  if (member.of.of == kind::structure)
    return fmt::format("write({}, to.add_struct({}, {}));", value, member.slot, size_literal(member.of.size));
  if (!is_struct_list(member.of))
    return fmt::format("to.set{}({}, {}{});", accessor_suffix(member.of), member.slot, value, default_argument(member));
  return fmt::format(
      "{{ auto place = to.add_struct_list({0}, {1}, {2}.size()); for (const auto& element : {2}) {{ write(element, "
      "place); place.next_element({1}); }} }}",
      member.slot, size_literal(member.of.element[0].size), value);
}

std::string write_body(const structure& one) {
  std::string out;
  if (one.is_union) {
    out += fmt::format("  to.set({}, static_cast<std::uint16_t>(from.index()));\n  switch (from.index()) {{\n",
                       one.discriminant_slot);
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      out += fmt::format("    case {}: return {}\n", i,
                         write_statement(one.fields[i], fmt::format("*std::get_if<{}>(&from)", i)));
    return out + "  }\n";
  }
  for (const auto& member : one.fields) {
    const auto place = "from." + member.cpp;
    // What is empty is left out: readers see the same, and the message is smaller.
    const bool skips_empty = member.of.of == kind::text || member.of.of == kind::data || member.of.of == kind::list;
    if (member.optional)
      out += fmt::format("  if ({}) {}\n", place, write_statement(member, fmt::format("(*{})", place)));
    else if (skips_empty)
      out += fmt::format("  if (!{}.empty()) {}\n", place, write_statement(member, place));
    else
      out += fmt::format("  {}\n", write_statement(member, place));
  }
  return out;
}

std::string enum_check(const type& of, const std::string& value) {
  return fmt::format(" if (static_cast<unsigned>({}) >= {}u) ::bv::schema::codec::throw_unknown_member(\"{}\");", value,
                     of.enumerant_count, of.wire.substr(of.wire.rfind(':') + 1));
}

std::string read_struct_list(const field& member, const std::string& place) {
  const bool is_keyed = !member.of.key.empty();
  const auto add = is_keyed ? fmt::format(
                                  "{} one; read(list.element, one); if (!{}.insert(std::move(one))) "
                                  "::bv::schema::codec::throw_duplicate_key(\"{}\");",
                                  member.of.element[0].cpp, place, member.name)
                            : fmt::format("read(list.element, {}.emplace_back());", place);
  return fmt::format(
      "{{ auto list = from.get_elements({}); {}.clear(); {}for (; list.count > 0; --list.count) {{ {} "
      "list.element.next_element(); }} }}",
      member.slot, place, is_keyed ? "" : place + ".reserve(list.count); ", add);
}

std::string read_statement(const field& member, const std::string& place) {
  if (member.of.of == kind::structure) return fmt::format("read(from.get_struct({}), {});", member.slot, place);
  if (is_struct_list(member.of)) return read_struct_list(member, place);
  auto out =
      fmt::format("from.get{}({}, {}{});", accessor_suffix(member.of), member.slot, place, default_argument(member));
  if (member.of.of == kind::enumeration) out += enum_check(member.of, place);
  if (member.of.of == kind::list && member.of.element[0].of == kind::enumeration)
    out += fmt::format(" for (const auto element : {}) {{{} }}", place, enum_check(member.of.element[0], "element"));
  return out;
}

std::string read_body(const structure& one) {
  std::string out;
  if (one.is_union) {
    out +=
        fmt::format("  std::uint16_t which = 0;\n  from.get({}, which);\n  switch (which) {{\n", one.discriminant_slot);
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      out +=
          fmt::format("    case {}: return {}\n", i, read_statement(one.fields[i], fmt::format("to.emplace<{}>()", i)));
    return out + fmt::format("  }}\n  ::bv::schema::codec::throw_unknown_member(\"{}\");\n", one.name);
  }
  for (const auto& member : one.fields) {
    if (member.optional)
      out += fmt::format("  if (from.has({0})) {{ auto& present = to.{1}.emplace(); {2} }} else to.{1}.reset();\n",
                         member.slot, member.cpp, read_statement(member, "present"));
    else
      out += fmt::format("  {}\n", read_statement(member, "to." + member.cpp));
  }
  return out;
}

std::string write_signature(const structure& one) {
  return fmt::format(
      "void write([[maybe_unused]] const {}& from, [[maybe_unused]] const ::bv::schema::codec::struct_writer& to)",
      one.cpp);
}

std::string read_signature(const structure& one) {
  return fmt::format(
      "void read([[maybe_unused]] const ::bv::schema::codec::struct_reader& from, [[maybe_unused]] {}& to)", one.cpp);
}

}  // namespace

void declare_codec(std::string& out, const structure& one) {
  out += fmt::format("{};\n{};\n", write_signature(one), read_signature(one));
}

void define_codec(std::string& out, const structure& one) {
  out += fmt::format("{} {{\n{}}}\n{} {{\n{}}}\n", write_signature(one), write_body(one), read_signature(one),
                     read_body(one));
  out += fmt::format(
      "::bv::bytes encode(const {}& value) {{\n  return ::bv::schema::codec::encode_value(value, {});\n}}\n", one.cpp,
      size_literal(one.size));
  out += fmt::format(
      "::bv::result<void> decode(::bv::bytes_view data, {}& value) {{\n  return "
      "::bv::schema::codec::decode_value(data, value);\n}}\n",
      one.cpp);
}

}  // namespace bv::generator
