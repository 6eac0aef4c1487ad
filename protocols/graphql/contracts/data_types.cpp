#include "protocols/graphql/contracts/data_types.hpp"

#include <algorithm>

#include "base/schema/json/json_field.hpp"
#include "base/schema/wire_layout.hpp"

namespace bv::graphql {
namespace {

using schema::kind;

/// How long a list in a state is taken to be.
constexpr std::uint32_t list_length_assumed = 10;

void append_value_name(std::string& out, const named_type& type, std::uint64_t ordinal) {
  if (ordinal >= type.values.size()) throw schema::contract_breach{schema::unknown_member(type.name)};
  append_text(out, type.values[ordinal].name);
}

resolver enum_of(const schema::field& of, const named_type& type) {
  return {[&of, &type](std::string& out, const subject& on) {
    if (is_absent(of, on.stored)) return append_text(out, {});
    if (of.of != kind::list) return append_value_name(out, type, read_bits(on.stored.getDataSection(), of));
    out += '[';
    for (const auto one : pointer_of(on.stored, of).getAs<capnp::List<std::uint16_t>>())
      append_value_name(out += out.back() == '[' ? "" : ",", type, one);
    out += ']';
  }};
}

resolver scalar_of(const schema::field& of) {
  return {[&of](std::string& out, const subject& on) {
    is_absent(of, on.stored) ? append_text(out, {})
                             : append_field_json(out, of, on.stored, schema::instants::milliseconds);
  }};
}

resolver objects_of(const schema::field& of) {
  return {.inner =
              [&of](const step& at, const visit& each) {
                const auto there = pointer_of(at.on.stored, of);
                if (of.of == kind::list)
                  for (const auto one : schema::structs_of(there)) each({one});
                else if (!is_absent(of, at.on.stored))
                  each({there.getAs<capnp::AnyStruct>()});
              },
          .has = [&of](const subject& on) { return !is_absent(of, on.stored); }};
}

std::string_view wraps_of(const schema::field& of, bool required) {
  return std::string_view(of.of == kind::list ? "![!" : "!").substr(required ? 0 : 1);
}

/// JSON has no infinities: a real that is one is null.
std::string_view wraps_in_answers(const schema::field& of) {
  if (of.of == kind::list && is_real(of.element)) return of.optional ? "[" : "![";
  return wraps_of(of, !of.optional && !of.instant && !is_real(of.of));
}

std::string preset_of(const schema::field& of, const named_type& type) {
  if (!is_inline(of.of) || of.required || of.instant || of.presence_slot || (of.default_bits == 0 && !of.enumeration))
    return {};
  if (of.enumeration) return type.values[of.default_bits].name;
  std::string literal;
  append_field_json(literal, of, {}, schema::instants::exact);
  return literal;
}

std::string free_field_name(const named_type& in, std::string name) {
  while (in.find(name)) name = "bv" + schema::pascal_case(name);
  return name;
}

}  // namespace

field_def& add_own(named_type& to, field_def one) {
  one.name = free_field_name(to, std::move(one.name));
  return to.fields.emplace_back(std::move(one));
}

data_types::data_types(type_system& to, const edge::contract_book& contracts) : to_(to), contracts_(contracts) {
  for (const auto* one : contracts.all())
    entities_[one] = &to.add(sort::object, schema::pascal_case(one->name()), one->state().doc());
}

schema::type_home data_types::home_of(const std::string& file, const std::string& name) const {
  return schema::type_home::of(file, name, met_in_, contracts_.all());
}

std::pair<named_type&, bool> data_types::declare(sort is, const std::string& file, const std::string& name,
                                                 const std::string& doc, std::string_view suffix) {
  const auto home = home_of(file, name);
  auto& known = made_[home.identity + " " + std::string(suffix)];
  if (known) return {*known, false};
  const auto stem = schema::pascal_case(home.aggregate ? home.aggregate->name() : schema::file_stem(file));
  const bool speaks = name == stem || stem == "Common" || schema::capital_case(name).find('_') != std::string::npos;
  known = &to_.add(is, (home.aggregate || !speaks ? stem + name : name) + std::string(suffix), doc);
  return {*known, true};
}

const named_type& data_types::leaf(const schema::field& of) {
  switch (of.of == kind::list ? of.element : of.of) {
    case kind::boolean: return *to_.truth;
    case kind::int64: return of.instant ? *to_.instant : *to_.wide_integer;
    case kind::uint32:
    case kind::uint64: return *to_.wide_integer;
    case kind::float32:
    case kind::float64: return *to_.real;
    case kind::text: return *to_.text;
    case kind::data: return *to_.data;
    case kind::enumeration: break;
    default: return *to_.integer;
  }
  const auto [type, is_new] = declare(sort::enumeration, of.enumeration->home, of.enumeration->name, {});
  if (is_new)
    for (const auto& one : of.enumeration->values) type.values.push_back({schema::capital_case(one), one});
  return type;
}

const named_type& data_types::output(const schema::struct_type& of) {
  const auto [type, is_new] = declare(of.is_union() ? sort::one_of : sort::object, of.home(), of.name(), of.doc());
  if (!is_new) return type;
  if (of.is_union()) {
    type.union_of = &of;
    for (const auto& one : of.fields()) type.members.push_back(&member(*one.structure));
    return type;
  }
  add_fields(type, of);
  if (std::ranges::all_of(type.fields, is_meta, &field_def::name))
    type.fields.push_back({std::string(no_field),
                           {to_.truth},
                           "A placeholder for a type without fields. Always null.",
                           {[](std::string& out, const subject&) { append_text(out, {}); }}});
  return type;
}

/// No union is a member of another.
const named_type& data_types::member(const schema::struct_type& of) {
  if (!of.is_union()) return output(of);
  const auto [type, is_new] = declare(sort::object, of.home(), of.name(), of.doc(), "Member");
  if (is_new) type.fields.push_back({"value", {&output(of), "!"}, {}, {.inner = itself}});
  return type;
}

void data_types::add_fields(named_type& to, const schema::struct_type& of,
                            std::initializer_list<std::string_view> left_out) {
  if (of.is_union()) return to.fields.push_back({"value", {&output(of), "!"}, {}, {.inner = itself}});
  for (const auto& one : of.fields()) {
    if (one.internal || std::ranges::count(left_out, one.name) > 0) continue;
    const auto& type = one.structure ? output(*one.structure) : leaf(one);
    auto by = one.structure ? objects_of(one) : one.enumeration ? enum_of(one, type) : scalar_of(one);
    to.fields.push_back({one.name,
                         {&type, wraps_in_answers(one)},
                         one.doc,
                         std::move(by),
                         {},
                         std::clamp(one.bounds.max_length.value_or(list_length_assumed), 1u, list_length_assumed)});
  }
  for (const auto& one : of.fields())
    if (!one.internal) add_link(to, one);
}

/// paymentId leads to `payment`, sku to `inventory`, and from, which names an owner, to `fromAccount`.
void data_types::add_link(named_type& to, const schema::field& from) {
  const auto* const there = contracts_.find(from.refers);
  if (!there) return;
  auto name = from.name.size() > 2 && from.name.ends_with("Id") ? from.name.substr(0, from.name.size() - 2)
              : from.owner_of.empty()                           ? schema::camel_case(there->name())
                                                                : from.name;
  if (to.find(name)) name = from.name + schema::pascal_case(there->name());
  const auto key = [&from, there](const step& at) -> result<std::optional<entity_key>> {
    auto found = entity_key::make(at.by->who.tenant(), there->name(), read_text(at.on.stored, from));
    return found ? std::optional(*std::move(found)) : std::nullopt;
  };
  add_own(
      to,
      {name, {&entity(*there)}, "The current state of the entity that " + from.name + " refers to.", {.entity = key}});
}

const named_type& data_types::input(const schema::struct_type& of) {
  const auto [type, is_new] = declare(sort::input, of.home(), of.name(), of.doc(), "Input");
  if (!is_new) return type;
  type.exactly_one = of.is_union();
  type.inputs = inputs(of);
  if (type.inputs.empty())
    type.inputs.push_back({std::string(no_field), {to_.truth}, "A placeholder for an input without fields. Ignored."});
  return type;
}

std::vector<input_def> data_types::inputs(const schema::struct_type& of) {
  std::vector<input_def> all;
  for (const auto& one : of.fields()) {
    if (one.internal || one.drawn) continue;
    const auto& type = one.structure ? input(*one.structure) : leaf(one);
    const auto doc =
        one.doc +
        (one.if_absent.empty() ? "" : (one.doc.empty() ? "If omitted: " : " If omitted: ") + one.if_absent + ".");
    all.push_back({one.name, {&type, wraps_of(one, one.required && !of.is_union())}, doc, preset_of(one, type)});
  }
  return all;
}

}  // namespace bv::graphql
