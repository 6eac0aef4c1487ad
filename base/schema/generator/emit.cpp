#include "base/schema/generator/emit.hpp"

#include <fmt/format.h>

#include <stdexcept>

#include "base/schema/generator/emit_heap_size.hpp"

namespace bv::generator {
namespace {

constexpr std::string_view banner = "// Generated from {}; do not edit.\n";

std::string value_type(const field& member) {
  return member.optional ? "std::optional<" + member.of.cpp + ">" : member.of.cpp;
}

/// With its braces. The compiler notices that a member was left out only if it has none: so an event's have none,
/// unless the contract says what they are without a word.
std::string initial_value(const structure& one, const field& member) {
  if (one.is_event && !member.optional && member.initial.empty()) return "";
  return "{" + member.initial + "}";
}

std::string string_literal(std::string_view text) {
  std::string made = "\"";
  for (const char c : text) {
    if (c == '"' || c == '\\') made.push_back('\\');
    made.push_back(c);
  }
  return made + "\"";
}

void declare_struct(std::string& out, const std::string& space, const structure& one) {
  if (one.is_union) {
    out += fmt::format("using {} = std::variant<", one.cpp);
    for (std::size_t i = 0; i < one.fields.size(); ++i) out += (i ? ", " : "") + one.fields[i].of.cpp;
    out += ">;\n";
    return;
  }
  out += fmt::format("struct {} {{\n", one.cpp);
  for (const auto& member : one.fields)
    out += fmt::format("  {} {}{};\n", value_type(member), member.cpp, initial_value(one, member));
  // Qualified, because a member may have the struct's own name.
  out +=
      fmt::format("  friend bool operator==(const ::{0}::{1}&, const ::{0}::{1}&) = default;\n}};\n", space, one.cpp);
}

// --- Writing ---------------------------------------------------------------------------------------------

std::string wire_value(const type& of, const std::string& value) {
  switch (of.of) {
    case kind::text: return fmt::format("::capnp::Text::Reader({0}.c_str(), {0}.size())", value);
    case kind::data:
      return fmt::format("::capnp::Data::Reader(reinterpret_cast<const ::kj::byte*>({0}.data()), {0}.size())", value);
    case kind::enumeration: return fmt::format("static_cast<{}>({})", of.wire, value);
    default: return of.instant ? value + ".ns" : value;
  }
}

std::string write_present(const field& member, const std::string& value) {
  switch (member.of.of) {
    case kind::structure: return fmt::format("write({}, to.init{}());", value, member.accessor);
    case kind::list: {
      const auto& element = member.of.element[0];
      const auto one = element.of == kind::structure ? "write(element, list[i++]);"
                                                     : "list.set(i++, " + wire_value(element, "element") + ");";
      return fmt::format(
          "{{ auto list = to.init{}(static_cast<unsigned>({}.size())); unsigned i = 0; for (const auto& element : {}) "
          "{} }}",
          member.accessor, value, value, one);
    }
    default: return fmt::format("to.{}({});", member.setter(), wire_value(member.of, value));
  }
}

void define_write(std::string& out, const structure& one) {
  out += fmt::format("void write([[maybe_unused]] const {}& from, [[maybe_unused]] {}::Builder to) {{\n", one.cpp,
                     one.wire);
  if (one.is_union) {
    out += "  switch (from.index()) {\n";
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      out += fmt::format("    case {0}: return write(std::get<{0}>(from), to.init{1}());\n", i, one.fields[i].accessor);
    out += "  }\n}\n";
    return;
  }
  for (const auto& member : one.fields) {
    const auto place = "from." + member.cpp;
    // What is empty is left out: readers see the same, and the message is smaller.
    const bool skips_empty = member.of.of == kind::text || member.of.of == kind::data || member.of.of == kind::list;
    if (member.optional)
      out += fmt::format("  if ({}) {}\n", place, write_present(member, "(*" + place + ")"));
    else if (skips_empty)
      out += fmt::format("  if (!{}.empty()) {}\n", place, write_present(member, place));
    else
      out += "  " + write_present(member, place) + "\n";
  }
  out += "}\n";
}

// --- Reading ---------------------------------------------------------------------------------------------

std::string read_scalar(const type& of, const std::string& from, const std::string& to) {
  switch (of.of) {
    case kind::text:
    case kind::data: return fmt::format("::bv::schema::read_string({}, {});", from, to);
    case kind::enumeration:
    case kind::structure: return fmt::format("read({}, {});", from, to);
    default: return of.instant ? fmt::format("{}.ns = {};", to, from) : fmt::format("{} = {};", to, from);
  }
}

std::string read_field(const field& member, const std::string& place) {
  const auto getter = "from." + member.getter();
  if (member.of.of != kind::list) return read_scalar(member.of, getter, place);
  const auto& element = member.of.element[0];
  std::string add;
  if (!member.of.key.empty())
    add = fmt::format(
        "{} one; {} if (!{}.insert(std::move(one))) throw ::bv::schema::contract_breach{{duplicate_key({})}};",
        element.cpp, read_scalar(element, "element", "one"), place, string_literal(member.name));
  else if (element.of == kind::structure || element.of == kind::text)
    add = read_scalar(element, "element", place + ".emplace_back()");
  else
    add = fmt::format("{} one{{}}; {} {}.push_back(std::move(one));", element.cpp,
                      read_scalar(element, "element", "one"), place);
  const auto reserve = member.of.key.empty() ? place + ".reserve(list.size()); " : std::string();
  return fmt::format("{{ const auto list = {}; {}for (const auto element : list) {{ {} }} }}", getter, reserve, add);
}

void define_read(std::string& out, const structure& one) {
  out += fmt::format("void read([[maybe_unused]] {}::Reader from, [[maybe_unused]] {}& to) {{\n", one.wire, one.cpp);
  if (one.is_union) {
    out += "  switch (from.which()) {\n";
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      out += fmt::format("    case {}::{}: return read(from.get{}(), to.emplace<{}>());\n", one.wire,
                         one.fields[i].union_case, one.fields[i].accessor, i);
    out += fmt::format("  }}\n  throw ::bv::schema::contract_breach{{unknown_member({})}};\n}}\n",
                       string_literal(one.name));
    return;
  }
  for (const auto& member : one.fields) {
    if (member.optional)
      out += fmt::format("  if (from.{}) {{ auto& present = to.{}.emplace(); {} }} else to.{}.reset();\n",
                         member.presence_test(), member.cpp, read_field(member, "present"), member.cpp);
    else {
      if (member.of.of == kind::list) out += fmt::format("  to.{}.clear();\n", member.cpp);
      out += "  " + read_field(member, "to." + member.cpp) + "\n";
    }
  }
  out += "}\n";
}

// --- Validating --------------------------------------------------------------------------------------------

std::string length_checks(const field& member, const std::string& value, std::string_view unit) {
  std::string out;
  const auto name = string_literal(member.name);
  const auto max = member.bounds.max_length, min = member.bounds.min_length;
  if (max)
    out += fmt::format("\n  if ({0}.size() > {1}u) return ::bv::schema::too_long({2}, {1}u, {0}.size(), \"{3}\");",
                       value, *max, name, unit);
  if (min && *min > 0)
    out += fmt::format("\n  if ({0}.size() < {1}u) return ::bv::schema::too_short({2}, {1}u, {0}.size(), \"{3}\");",
                       value, *min, name, unit);
  return out;
}

std::string validate_value(const field& member, const std::string& value) {
  const auto name = string_literal(member.name);
  constexpr auto enum_check = " if (static_cast<unsigned>({}) >= {}u) return ::bv::schema::unknown_enumerant({});";
  std::string out;
  switch (member.of.of) {
    case kind::text:
      out = fmt::format(
          "\n  if (!::bv::schema::is_valid_text({0}, {1}u, {2}u)) return ::bv::schema::text_error({3}, {0}, {1}u, "
          "{2}u);",
          value, member.bounds.min_length.value_or(0), member.bounds.max_length.value_or(UINT32_MAX), name);
      if (member.bounds.pattern)
        out += fmt::format(
            "\n  {{ static const ::bv::schema::pattern expected({0}); if (!expected.matches({2})) return "
            "expected.check({1}, {2}); }}",
            string_literal(*member.bounds.pattern), name, value);
      break;
    case kind::data: out = length_checks(member, value, "bytes"); break;
    case kind::enumeration: out = fmt::format(enum_check, value, member.of.enumerant_count, name); break;
    case kind::integer:
      if (const auto min = member.bounds.min; min && !(member.of.is_unsigned && *min <= 0))
        out += fmt::format(
            "\n  if ({0} < static_cast<{1}>({2})) return ::bv::schema::below_min({3}, {2}, std::to_string({0}));",
            value, member.of.cpp, *min, name);
      if (const auto max = member.bounds.max)
        out += fmt::format(
            "\n  if ({0} > static_cast<{1}>({2})) return ::bv::schema::above_max({3}, {2}, std::to_string({0}));",
            value, member.of.cpp, *max, name);
      break;
    case kind::structure:
      out =
          fmt::format("\n  if (auto checked = validate({}); !checked) return ::bv::schema::nested_error(checked, {});",
                      value, name);
      break;
    case kind::list: {
      out = length_checks(member, value, "elements");
      const auto& element = member.of.element[0];
      if (element.of == kind::structure)
        out += fmt::format(
            "\n  {{ std::size_t i = 0; for (const auto& element : {}) {{ if (auto checked = validate(element); "
            "!checked) return ::bv::schema::nested_error(checked, {}, i); ++i; }} }}",
            value, name);
      if (element.of == kind::enumeration)
        out += "\n  for (const auto e : " + value + ")" + fmt::format(enum_check, "e", element.enumerant_count, name);
      if (element.of == kind::text)
        out += fmt::format(
            "\n  {{ std::size_t i = 0; for (const auto& element : {}) {{ if (!::bv::schema::is_utf8(element)) return "
            "::bv::schema::not_utf8(::bv::schema::element({}, i)); ++i; }} }}",
            value, name);
      break;
    }
    default: break;
  }
  return out;
}

void define_validate(std::string& out, const structure& one) {
  out += fmt::format("::bv::result<void> validate([[maybe_unused]] const {}& value) {{\n", one.cpp);
  if (one.is_union) {
    out += "  switch (value.index()) {\n";
    for (std::size_t i = 0; i < one.fields.size(); ++i)
      out += fmt::format(
          "    case {0}: if (auto checked = validate(std::get<{0}>(value)); !checked) return "
          "::bv::schema::nested_error(checked, {1}); break;\n",
          i, string_literal(one.fields[i].name));
    out += "  }\n";
  } else {
    for (const auto& member : one.fields) {
      const auto place = "value." + member.cpp;
      const auto checks = validate_value(member, member.optional ? "(*" + place + ")" : place);
      if (checks.empty()) continue;
      out += member.optional ? fmt::format("  if ({}) {{{} }}\n", place, checks) : " " + checks + "\n";
    }
  }
  out += "  return {};\n}\n";
}

// --- Enums ---------------------------------------------------------------------------------------------

void declare_enum(std::string& out, const enumeration& one) {
  out += fmt::format("enum class {} : std::uint16_t {{", one.cpp);
  for (const auto& [name, cpp] : one.values) out += " " + cpp + ",";
  out += fmt::format(" }};\n/// The value's name in the schema.\nstd::string_view to_string({} value);\n", one.cpp);
}

void define_enum(std::string& out, const enumeration& one) {
  out += fmt::format("std::string_view to_string({} value) {{\n  switch (value) {{\n", one.cpp);
  for (const auto& [name, cpp] : one.values)
    out += fmt::format("    case {}::{}: return {};\n", one.cpp, cpp, string_literal(name));
  out += "  }\n  return \"unknown\";\n}\n";
  out += fmt::format(
      "void read({1} from, {0}& to) {{\n  const auto number = static_cast<std::uint16_t>(from);\n  if (number >= {2}) "
      "throw "
      "::bv::schema::contract_breach{{unknown_member({3})}};\n  to = static_cast<{0}>(number);\n}}\n",
      one.cpp, one.wire, one.values.size(), string_literal(one.name));
}

std::string reflection_signature(const structure& one) {
  return fmt::format("const ::bv::schema::struct_type* reflection_of(const {}*, ::bv::schema::type_pool& pool)",
                     one.cpp);
}

bool declares(const file& from, std::string_view name) {
  for (const auto& one : from.structs)
    if (one.cpp == name) return true;
  return false;
}

}  // namespace

std::string emit_header(const file& from) {
  auto out = fmt::format(fmt::runtime(banner), from.path);
  out +=
      "#pragma once\n\n#include <cstdint>\n#include <optional>\n#include <string>\n#include <string_view>\n#include "
      "<variant>\n"
      "#include <vector>\n\n#include \"base/bytes.hpp\"\n#include \"base/keyed_list.hpp\"\n"
      "#include \"base/result.hpp\"\n#include \"base/time.hpp\"\n";
  if (!from.rejection_codes.empty()) out += "#include \"base/schema/rejector.hpp\"\n";
  for (const auto& import : from.imports) out += fmt::format("#include \"{}.hpp\"\n", base_name(import));
  out +=
      "\nnamespace bv::schema {\nclass aggregate_contract;\nclass query_contract;\nclass struct_type;\nstruct "
      "type_pool;\n}\n";
  out += fmt::format("\nnamespace {} {{\n\n", from.cpp_space);
  for (const auto& one : from.enums) declare_enum(out, one);
  for (const auto& one : from.structs) declare_struct(out, from.cpp_space, one);
  out += "\n";
  for (const auto& one : from.structs) {
    out += fmt::format("::bv::bytes encode(const {}& value);\n", one.cpp);
    out += fmt::format("::bv::result<void> decode(::bv::bytes_view data, {}& value);\n", one.cpp);
    out += fmt::format("::bv::result<void> validate(const {}& value);\n", one.cpp);
    out += fmt::format("{};\n", reflection_signature(one));
    if (!one.is_union) out += fmt::format("std::size_t members_heap_size(const {}& value);\n", one.cpp);
    if (one.is_query)
      out += fmt::format("const ::bv::schema::query_contract& contract_of(const {0}&);\n{1} response_of(const {0}&);\n",
                         one.cpp, one.answer_cpp);
  }
  if (!from.rejection_codes.empty())
    out += fmt::format(
        "\n"
        "inline constexpr std::string_view rejection_codes[] = {{\"{}\"}};\n"
        "/// In order: conflicts with the state; not found; invalid in any state; not permitted.\n"
        "inline constexpr ::bv::schema::rejector<rejection_codes> rejected{{::bv::error_kind::conflict}}, "
        "unknown{{::bv::error_kind::not_found}}, malformed{{::bv::error_kind::invalid}}, "
        "forbidden{{::bv::error_kind::forbidden}};\n",
        fmt::join(from.rejection_codes, "\", \""));
  if (from.is_aggregate) {
    for (const auto* needed : {"state", "command", "event"})
      if (!declares(from, needed))
        throw std::runtime_error(from.path + ": an aggregate must declare State, Command and Event");
    for (const auto& [old, successor] : from.replacements)
      out += fmt::format("{} upcast(const {}&);\n", successor, old);
    out +=
        "\n/// The types above as one aggregate, for runtime::typed_aggregate.\nstruct contract {\n"
        "  using state_type = state;\n  using command_type = command;\n  using event_type = event;\n"
        "  static const ::bv::schema::aggregate_contract& reflection();\n";
    if (from.has_timer) out += "  static constexpr bool has_timer = true;\n";
    if (!from.replacements.empty()) out += "  static constexpr bool has_replaced_events = true;\n";
    for (const auto& [old, successor] : from.replacements)
      out += fmt::format("  static {} successor_of(const {}& old) {{ return upcast(old); }}\n", successor, old);
    for (const auto* one : {"state", "command", "event"})
      out += fmt::format(
          "  static ::bv::bytes encode(const {0}& value) {{ return {1}::encode(value); }}\n"
          "  static ::bv::result<void> decode(::bv::bytes_view data, {0}& value) {{ return {1}::decode(data, value); "
          "}}\n"
          "  static ::bv::result<void> validate(const {0}& value) {{ return {1}::validate(value); }}\n",
          one, "::" + from.cpp_space);
    out += "};\n";
  }
  return out + fmt::format("\n}}  // namespace {}\n", from.cpp_space);
}

std::string emit_wire_header(const file& from) {
  auto out = fmt::format(fmt::runtime(banner), from.path);
  out += fmt::format("#pragma once\n\n#include \"{0}.capnp.h\"\n#include \"{0}.hpp\"\n\nnamespace {1} {{\n\n",
                     base_name(from.path), from.cpp_space);
  for (const auto& one : from.enums) out += fmt::format("void read({1} from, {0}& to);\n", one.cpp, one.wire);
  for (const auto& one : from.structs) {
    out += fmt::format("void write(const {}& from, {}::Builder to);\n", one.cpp, one.wire);
    out += fmt::format("void read({}::Reader from, {}& to);\n", one.wire, one.cpp);
  }
  return out + fmt::format("\n}}  // namespace {}\n", from.cpp_space);
}

std::string emit_source(const file& from) {
  auto out = fmt::format(fmt::runtime(banner), from.path);
  out += fmt::format("#include \"{0}.wire.hpp\"\n\n", base_name(from.path));
  for (const auto& import : from.imports) out += fmt::format("#include \"{}.wire.hpp\"\n", base_name(import));
  out +=
      "#include \"base/schema/contract_builder.hpp\"\n#include \"base/schema/message.hpp\"\n"
      "#include \"base/schema/validation.hpp\"\n#include \"base/heap_size.hpp\"\n";
  out += fmt::format(
      "\nnamespace {} {{\nnamespace {{\n\nusing ::bv::schema::duplicate_key;\nusing "
      "::bv::schema::unknown_member;\n\n}}  // namespace\n\n",
      from.cpp_space);
  for (const auto& one : from.enums) define_enum(out, one);
  for (const auto& one : from.structs) {
    define_write(out, one);
    define_read(out, one);
    define_validate(out, one);
    if (!one.is_union) define_heap_size(out, one);
    out +=
        fmt::format("::bv::bytes encode(const {0}& value) {{\n  return ::bv::schema::encode_message<{1}>(value);\n}}\n",
                    one.cpp, one.wire);
    out += fmt::format(
        "::bv::result<void> decode(::bv::bytes_view data, {0}& value) {{\n  return "
        "::bv::schema::decode_message<{1}>(data, value);\n}}\n",
        one.cpp, one.wire);
    out += fmt::format("{} {{\n  return ::bv::schema::build_struct_type(pool, ::capnp::Schema::from<{}>());\n}}\n",
                       reflection_signature(one), one.wire);
    if (one.is_query)
      out += fmt::format(
          "const ::bv::schema::query_contract& contract_of(const {0}&) {{\n  static const auto made = "
          "::bv::schema::build_query_contract(::capnp::Schema::from<{1}>(), ::capnp::Schema::from<{2}>());\n  return "
          "made;\n}}\n",
          one.cpp, one.wire, one.answer);
  }
  if (from.is_aggregate) {
    const auto wire = "::" + from.cpp_space + "::wire::";
    out += fmt::format(
        "const ::bv::schema::aggregate_contract& contract::reflection() {{\n  static const auto made = "
        "::bv::schema::build_aggregate_contract({{.name = {0}, .domain = {1}, .snapshot_every = {2}, .retain_days = "
        "{3}}}, "
        "::capnp::Schema::from<{4}State>(), ::capnp::Schema::from<{4}Command>(), ::capnp::Schema::from<{4}Event>());\n"
        "  return made;\n}}\n",
        string_literal(from.name), string_literal(from.domain), from.snapshot_every, from.retain_days, wire);
  }
  return out + fmt::format("\n}}  // namespace {}\n", from.cpp_space);
}

}  // namespace bv::generator
