#include "protocols/grpc/proto/data_messages.hpp"

#include <algorithm>

#include "base/schema/contract_builder.hpp"
#include "base/schema/foreign/type_home.hpp"
#include "base/schema/json/json_field.hpp"
#include "protocols/grpc/proto/standard_files.hpp"
#include "protocols/grpc/protobuf/codec.hpp"

namespace bv::grpc {
namespace {

std::string free_name(const proto_message& in, std::string name) {
  while (name == in.oneof || std::ranges::count(in.fields, name, &proto_field::name) > 0) name = "bv_" + name;
  return name;
}

std::string doc_of(const schema::field& of) {
  auto without = of.if_absent;
  if (without.empty() && has_presence(of) && is_inline(of.of) && !of.presence_slot)
    append_field_json(without, of, {}, schema::instants::exact);
  return of.doc + (without.empty() ? "" : (of.doc.empty() ? "If omitted: " : " If omitted: ") + without + '.');
}

}  // namespace

void add_own(proto_message& to, proto_field one) {
  one.name = free_name(to, std::move(one.name));
  to.fields.push_back(std::move(one));
}

std::string value_name(const schema::enum_type& of, std::size_t ordinal) {
  return schema::capital_case(of.name) + '_' + schema::capital_case(of.values[ordinal]);
}

data_messages::package& data_messages::package_of(const std::string& home) {
  const auto* const owner = schema::type_home::of(home, {}, met_in_, aggregates_).aggregate;
  const auto stem = schema::file_stem(owner ? owner->name() : home);
  const auto domain = owner ? schema::file_stem(owner->domain()) : "bitvelocity";
  const auto name = domain + '.' + stem + ".v1";
  if (const auto known = packages_.find(name); known != packages_.end()) return known->second;
  return packages_
      .emplace(name, package{to_.emplace_back(proto_file{domain + '/' + stem + "/v1/" + stem + ".proto", name})})
      .first->second;
}

std::string data_messages::enumeration(const schema::enum_type& of) {
  auto& known = made_[schema::type_home::of(of.home, of.name, met_in_, aggregates_).identity];
  if (!known.empty()) return known;
  auto& in = package_of(of.home);
  auto& made = in.file.enums.emplace_back(proto_enum{in.names.claim(of.name)});
  made.values.push_back(in.names.claim(schema::capital_case(of.name) + "_UNSPECIFIED"));
  for (std::size_t i = 0; i < of.values.size(); ++i) made.values.push_back(in.names.claim(value_name(of, i)));
  return known = in.file.full(made.name);
}

std::string data_messages::message(const schema::struct_type& of) {
  auto& known = made_[schema::type_home::of(of.home(), of.name(), met_in_, aggregates_).identity];
  if (!known.empty()) return known;
  auto& in = package_of(of.home());
  auto& made = in.add(of.name(), of.doc());
  known = in.file.full(made.name);
  add_fields(made, of, in);
  return known;
}

std::string data_messages::type_of(const schema::field& of) {
  using schema::kind;
  if (of.structure) return message(*of.structure);
  if (of.enumeration) return enumeration(*of.enumeration);
  switch (const auto as = of.of == kind::list ? of.element : of.of) {
    case kind::boolean: return "bool";
    case kind::int64: return of.instant ? timestamp_type : "int64";
    case kind::uint64: return "uint64";
    case kind::float32: return "float";
    case kind::float64: return "double";
    case kind::text: return "string";
    case kind::data: return "bytes";
    default: return is_unsigned(as) ? "uint32" : "int32";
  }
}

void data_messages::add_fields(proto_message& to, const schema::struct_type& of, package& in) {
  using label = proto_field::label;
  for (const auto& one : of.fields()) {
    if (one.internal) continue;
    proto_field made{schema::snake_case(one.name), number_of(one), type_of(one), label::plain, doc_of(one)};
    if (is_wrapped(one))
      made.type = in.file.full(
          in.add(to.name + schema::pascal_case(one.name), {}, {{"items", 1, made.type, label::repeated}}).name);
    else
      made.is = of.is_union()                  ? label::of_oneof
                : one.of == schema::kind::list ? label::repeated
                : has_presence(one)            ? label::optional
                                               : label::plain;
    to.fields.push_back(std::move(made));
  }
  if (of.is_union()) to.oneof = free_name(to, "kind");
}

}  // namespace bv::grpc
