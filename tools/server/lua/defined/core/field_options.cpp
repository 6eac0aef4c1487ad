#include "tools/server/lua/defined/core/field_options.hpp"

#include <re2/re2.h>

#include <algorithm>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <utility>

#include "base/entity_key.hpp"
#include "base/schema/contract_builder.hpp"
#include "base/schema/json/json.hpp"
#include "tools/server/lua/defined/core/declared_values.hpp"
#include "tools/server/lua/interpreter/values/names.hpp"

namespace bv::repl {
namespace {

namespace json = boost::json;

constexpr std::string_view text_options[] = {"personal",  "owner",  "owner_of", "refers",
                                             "generated", "placed", "pattern"};

result<void> check_option_names(const json::object& options, const std::string& where) {
  auto named = options;
  named.erase("1");
  named.erase("list");
  const auto known =
      only_known(named,
                 {"min", "max", "doc", "nullable", "optional", "since", "example", "pattern", "refers", "generated",
                  "placed", "owner", "owner_of", "personal", "secret", "retracted_by", "derived_from"},
                 "a field");
  return known ? known : bad_declaration(where, known.error().message);
}

/// Whether `where` is a field of that part of the declaration, `depth` names below it.
bool is_field_of(const std::string& where, std::string_view part, std::ptrdiff_t depth) {
  return where.starts_with(part) && where[part.size()] == '.' && std::ranges::count(where, '.') == depth;
}

bool may_be_personal(const std::string& where) {
  const auto part = where.substr(0, where.find('.'));
  return part == "state" || part == "commands" || part == "events" || part == "row" || part == "queries";
}

result<std::string> reference_notes(const json::object& options, const std::string& where) {
  std::string notes;
  for (const auto& [option, annotation] : {std::pair{"refers", "refers"}, {"owner_of", "ownerOf"}}) {
    if (!options.contains(option)) continue;
    const auto type = text_in(options, option);
    if (!is_name(type)) return bad_declaration(where, "`" + std::string(option) + "` must be the name of an aggregate");
    notes.append(" $Bv.").append(annotation).append("(").append(capnp_text(type)).append(")");
  }
  return notes;
}

result<std::string> pattern_note(const json::object& options, const std::string& where) {
  const auto* const pattern = options.if_contains("pattern");
  if (!pattern) return std::string();
  if (!pattern->is_string()) return bad_declaration(where, "`pattern` must be a regular expression in a string");
  const re2::RE2 compiled(pattern->get_string().c_str(), re2::RE2::Quiet);
  if (!compiled.ok())
    return bad_declaration(where, "`pattern` is not a regular expression in RE2 syntax: " + compiled.error());
  return " $Bv.pattern(" + capnp_text(compiled.pattern()) + ")";
}

bool accepts_placed_ids(const json::object& options) {
  const auto example = with_placement_key("0123456789abcdef0123456789abcdef", "0123");
  const auto* const size_max = options.if_contains("max");
  if (size_max && size_max->is_number() && size_max->to_number<double>() < static_cast<double>(example.size()))
    return false;
  if (!options.contains("pattern")) return true;
  const re2::RE2 pattern(std::string(text_in(options, "pattern")), re2::RE2::Quiet);
  return !pattern.ok() || re2::RE2::FullMatch(example, pattern);
}

result<std::string> text_option_notes(const json::object& options, const std::string& where) {
  BV_ASSIGN(const bool personal, flag_in(options, "personal", where + "."));
  BV_ASSIGN(const bool owner, flag_in(options, "owner", where + "."));
  BV_ASSIGN(const bool generated, flag_in(options, "generated", where + "."));
  BV_ASSIGN(const bool placed, flag_in(options, "placed", where + "."));
  if (placed && !generated) return bad_declaration(where, "`placed` requires `generated`");
  if (placed && !accepts_placed_ids(options))
    return bad_declaration(where, "`placed` requires a field that accepts 40 characters of the form NAME!at=KEY");
  const bool names_owner = owner || options.contains("owner_of");
  if (names_owner && !is_field_of(where, "state", 1))
    return bad_declaration(where, "`owner` and `owner_of` apply only to the top-level fields of an aggregate's state");
  if (owner && options.contains("owner_of"))
    return bad_declaration(where, "a field holds either a user (`owner`) or an entity's ID (`owner_of`), not both");
  if (personal && (names_owner || generated || options.contains("refers")))
    return bad_declaration(where, "a field that holds an ID cannot be `personal`, because it would be encrypted");
  if (personal && !may_be_personal(where))
    return bad_declaration(where, "`personal` applies only to the fields of aggregates and read models");
  if (generated && !is_field_of(where, "commands", 2))
    return bad_declaration(where, "`generated` applies only to the top-level fields of a command");
  BV_ASSIGN(const auto references, reference_notes(options, where));
  BV_ASSIGN(const auto pattern, pattern_note(options, where));
  return references + pattern + (personal ? " $Bv.personal" : "") + (owner ? " $Bv.owner" : "") +
         (generated ? " $Bv.generated" : "") + (placed ? " $Bv.placed" : "");
}

/// With the names of fields as JSON has them.
json::value with_json_names(const json::value& value) {
  if (const auto* const list = value.if_array()) {
    json::array elements;
    for (const auto& element : *list) elements.push_back(with_json_names(element));
    return elements;
  }
  if (!value.is_object()) return value;
  json::object members;
  for (const auto& [name, member] : value.get_object()) members[camel_case(name)] = with_json_names(member);
  return members;
}

result<std::string> example_note(const contract_writer::kind_text& field, const json::value& example,
                                 const std::string& where) {
  if (example.is_null())
    return bad_declaration(where,
                           R"(write `example` as in JSON: {minor = 250, currency = "EUR"} or "2027-01-04T08:00:00Z")");
  const bool is_enum = field.is_scalar && field.type != "Int64" && example.is_string();
  const auto value = is_enum ? json::value(camel_case(example.get_string())) : with_json_names(example);
  return " $Bv.example(" + capnp_text(json::serialize(value)) + ")";
}

result<void> check_examples_in(const schema::struct_type& type) {
  for (const auto& field : type.fields()) {
    if (field.structure) BV_TRY(check_examples_in(*field.structure));
    if (field.example.empty()) continue;
    schema::struct_type alone(type.name(), type.home(), {}, false, type.wire());
    auto first = field;
    first.ordinal = 0;
    alone.set_fields({std::move(first)});
    if (const auto fits = schema::to_message(alone, "{\"" + field.name + "\":" + field.example + "}"); !fits)
      return bad_declaration(schema::snake_case(type.name()) + "." + schema::snake_case(field.name),
                             "its `example` is invalid: " + fits.error().context + " " + fits.error().message);
  }
  return {};
}

}  // namespace

result<contract_writer::kind_text> with_field_options(contract_writer::kind_text field, const json::object& options,
                                                      const std::string& where) {
  BV_TRY(check_option_names(options, where));
  BV_ASSIGN(const bool nullable, flag_in(options, "nullable", where + "."));
  if (nullable && field.notes.find(" $Bv.optional") == field.notes.npos) field.notes += " $Bv.optional";
  field.has_presence = field.has_presence || (nullable && field.is_scalar);
  // An omitted instant is nil unless it must not be empty.
  if (!nullable && options.contains("nullable") && field.notes.starts_with(" $Bv.instant"))
    field.notes += " $Bv.minLength(1)";
  const bool sized = field.type == "Text" || field.type.starts_with("List");
  for (const auto& [name, note] : {std::pair{"min", sized ? "minLength" : "min"}, {"max", sized ? "maxLength" : "max"}})
    if (const auto* limit = options.if_contains(name)) {
      if (!limit->is_int64()) return bad_declaration(where, std::string(name) + " must be an integer");
      field.notes.append(" $Bv.").append(note).append("(").append(std::to_string(limit->get_int64())).append(")");
    }
  if (const auto* doc = options.if_contains("doc"); doc && doc->is_string())
    field.notes.append(" $Bv.doc(").append(capnp_text(doc->get_string())).append(")");
  if (const auto* optional = options.if_contains("optional");
      optional && *optional == json::value(true) && field.notes.find("optional") == field.notes.npos)
    field.notes += " $Bv.optional";
  for (const auto option : text_options)
    if (field.type != "Text" && options.contains(option))
      return bad_declaration(where, "`" + std::string(option) + "` applies only to a text field");
  BV_ASSIGN(const auto text_notes, text_option_notes(options, where));
  field.notes += text_notes;
  if (const auto* const example = options.if_contains("example")) {
    BV_ASSIGN(const auto note, example_note(field, *example, where));
    field.notes += note;
  }
  return field;
}

result<void> check_element_options(const json::object& options, const std::string& where) {
  std::vector<std::string_view> names{"secret", "retracted_by", "derived_from", "nullable", "example"};
  names.insert(names.end(), std::begin(text_options), std::end(text_options));
  for (const auto name : names)
    if (options.contains(name))
      return bad_declaration(where, "`" + std::string(name) + "` applies to a field, not to the elements of a list");
  return {};
}

result<void> check_examples(const schema::contract_set& contracts) {
  for (const auto& [name, aggregate] : contracts.aggregates)
    for (const auto* root : {&aggregate.state(), &aggregate.command_root(), &aggregate.event_root()})
      BV_TRY(check_examples_in(*root));
  for (const auto& [name, query] : contracts.queries) BV_TRY(check_examples_in(query.parameters()));
  for (const auto& [name, plain] : contracts.structs) BV_TRY(check_examples_in(*plain.type));
  return {};
}

}  // namespace bv::repl
