#include "base/schema/type_builder.hpp"

#include <kj/debug.h>

#include <cstring>
#include <memory>
#include <utility>
#include <vector>

#include "base/assert.hpp"
#include "base/schema/bv.capnp.h"
#include "base/schema/vocabulary.hpp"

namespace bv::schema {
namespace {

namespace cs = capnp::schema;

std::vector<retraction> retractions_of(annotations all) {
  std::vector<retraction> found;
  for (auto note : all) {
    if (note.getId() != vocabulary::retracted_by) continue;
    const auto rule = note.getValue().getStruct().getAs<wire::Retraction>();
    const auto event_key = rule.getEventKey().size() > 0 ? rule.getEventKey() : rule.getKey();
    found.push_back(
        {rule.getEvent().cStr(), rule.getKey().cStr(), event_key.cStr(), rule.getOrder().cStr(), rule.getPermanent()});
  }
  return found;
}

kind kind_of(cs::Type::Which which) {
  switch (which) {
    case cs::Type::BOOL: return kind::boolean;
    case cs::Type::INT8: return kind::int8;
    case cs::Type::INT16: return kind::int16;
    case cs::Type::INT32: return kind::int32;
    case cs::Type::INT64: return kind::int64;
    case cs::Type::UINT8: return kind::uint8;
    case cs::Type::UINT16: return kind::uint16;
    case cs::Type::UINT32: return kind::uint32;
    case cs::Type::UINT64: return kind::uint64;
    case cs::Type::FLOAT32: return kind::float32;
    case cs::Type::FLOAT64: return kind::float64;
    case cs::Type::TEXT: return kind::text;
    case cs::Type::DATA: return kind::data;
    case cs::Type::ENUM: return kind::enumeration;
    case cs::Type::STRUCT: return kind::structure;
    case cs::Type::LIST: return kind::list;
    default: break;
  }
  BV_ASSERT(false, "the generator refuses contracts with any other type");
  return kind::boolean;
}

template <class Number>
std::uint64_t bits_of(Number number) {
  std::uint64_t bits = 0;
  static_assert(sizeof(number) <= sizeof(bits));
  std::memcpy(&bits, &number, sizeof(number));
  return bits;
}

std::uint64_t default_bits(cs::Value::Reader value) {
  switch (value.which()) {
    case cs::Value::BOOL: return value.getBool() ? 1 : 0;
    case cs::Value::INT8: return bits_of(value.getInt8());
    case cs::Value::INT16: return bits_of(value.getInt16());
    case cs::Value::INT32: return bits_of(value.getInt32());
    case cs::Value::INT64: return bits_of(value.getInt64());
    case cs::Value::UINT8: return bits_of(value.getUint8());
    case cs::Value::UINT16: return bits_of(value.getUint16());
    case cs::Value::UINT32: return bits_of(value.getUint32());
    case cs::Value::UINT64: return bits_of(value.getUint64());
    case cs::Value::FLOAT32: return bits_of(value.getFloat32());
    case cs::Value::FLOAT64: return bits_of(value.getFloat64());
    case cs::Value::ENUM: return value.getEnum();
    default: return 0;
  }
}

/// The default as a number; only for kinds that are integers.
bool default_breaks_range(const field& of) {
  std::int64_t value = 0;
  const auto bits = of.default_bits;
  switch (of.of) {
    // NOLINTNEXTLINE(bugprone-signed-char-misuse): the sign is to be extended
    case kind::int8: value = static_cast<std::int8_t>(bits); break;
    case kind::int16: value = static_cast<std::int16_t>(bits); break;
    case kind::int32: value = static_cast<std::int32_t>(bits); break;
    default: value = static_cast<std::int64_t>(bits); break;
  }
  return (of.bounds.min && value < *of.bounds.min) || (of.bounds.max && value > *of.bounds.max);
}

/// Whether leaving the field out of a request would give a value that breaks the contract.
bool must_be_given(const field& of) {
  if (of.optional || of.generated || of.internal) return false;
  switch (of.of) {
    case kind::text:
      return of.bounds.min_length.value_or(0) > 0 || (of.bounds.matches && !of.bounds.matches->matches(""));
    case kind::data:
    case kind::list: return of.bounds.min_length.value_or(0) > 0;
    case kind::structure:
      if (of.structure->is_union()) return true;
      for (const auto& inner : of.structure->fields())
        if (inner.required) return true;
      return false;
    default:
      // An instant of 0 is empty, like a text without characters, and released versions let clients omit one with a range.
      return of.instant ? of.bounds.min_length.value_or(0) > 0 : is_integer(of.of) && default_breaks_range(of);
  }
}

}  // namespace

std::optional<cs::Value::Reader> noted(annotations all, std::uint64_t id) {
  for (auto one : all)
    if (one.getId() == id) return one.getValue();
  return std::nullopt;
}

std::string noted_text(annotations all, std::uint64_t id) {
  const auto found = noted(all, id);
  return found ? std::string(found->getText().cStr()) : std::string();
}

const struct_type* type_builder::add(capnp::StructSchema schema) {
  const auto proto = schema.getProto();
  if (const auto known = structs_.find(proto.getId()); known != structs_.end()) return known->second;
  const auto body = proto.getStruct();
  const std::string shown = proto.getDisplayName().cStr();
  const struct_type::layout wire{body.getDataWordCount(), body.getPointerCount(), body.getDiscriminantOffset()};
  auto made = std::make_unique<struct_type>(
      shown.substr(proto.getDisplayNamePrefixLength()), shown.substr(0, shown.rfind(':')),
      noted_text(proto.getAnnotations(), vocabulary::doc), body.getDiscriminantCount() > 0, wire);
  auto* type = made.get();
  pool_.structs.push_back(std::move(made));
  structs_.emplace(proto.getId(), type);
  std::vector<field> fields;
  for (auto member : schema.getFields()) fields.push_back(read(member));
  type->set_fields(std::move(fields));
  return type;
}

const enum_type* type_builder::add(capnp::EnumSchema schema) {
  const auto proto = schema.getProto();
  if (const auto known = enums_.find(proto.getId()); known != enums_.end()) return known->second;
  auto made = std::make_unique<enum_type>();
  const std::string shown = proto.getDisplayName().cStr();
  made->name = shown.substr(proto.getDisplayNamePrefixLength());
  made->home = shown.substr(0, shown.rfind(':'));
  for (auto value : schema.getEnumerants()) {
    made->values.emplace_back(value.getProto().getName().cStr());
    made->owner_scopes.push_back(noted_text(value.getProto().getAnnotations(), vocabulary::owner_scope));
  }
  const auto* type = made.get();
  pool_.enums.push_back(std::move(made));
  enums_.emplace(proto.getId(), type);
  return type;
}

void type_builder::resolve(capnp::Type type, field& into) {
  if (type.isStruct()) into.structure = add(type.asStruct());
  if (type.isEnum()) into.enumeration = add(type.asEnum());
}

field type_builder::read(capnp::StructSchema::Field member) {
  field made;
  made.name = member.getProto().getName().cStr();
  made.ordinal = member.getIndex();
  if (member.getProto().isGroup()) {
    const auto group = member.getType().asStruct();
    KJ_REQUIRE(is_optional_scalar(group.getProto()), "groups are not supported", made.name.c_str());
    made.presence_slot = group.getProto().getStruct().getDiscriminantOffset();
    member = group.getFields()[1];
  }
  const auto proto = member.getProto();
  const auto notes = proto.getAnnotations();
  made.doc = noted_text(notes, vocabulary::doc);
  made.example = noted_text(notes, vocabulary::example);
  made.slot = proto.getSlot().getOffset();
  made.default_bits = default_bits(proto.getSlot().getDefaultValue());
  const auto type = member.getType();
  made.of = kind_of(type.which());
  resolve(type, made);
  if (type.isList()) {
    made.element = kind_of(type.asList().getElementType().which());
    resolve(type.asList().getElementType(), made);
  }
  made.optional = noted(notes, vocabulary::optional).has_value();
  made.if_absent = noted_text(notes, vocabulary::if_absent);
  made.instant = noted(notes, vocabulary::instant).has_value();
  made.generated = noted(notes, vocabulary::generated).has_value();
  made.placed = noted(notes, vocabulary::placed).has_value();
  made.drawn = noted(notes, vocabulary::drawn).has_value();
  made.tombstone = noted(notes, vocabulary::tombstone).has_value();
  made.internal = noted(notes, vocabulary::internal).has_value();
  made.withheld = noted_text(notes, vocabulary::withheld);
  made.personal = noted(notes, vocabulary::personal).has_value();
  made.secret = noted(notes, vocabulary::secret).has_value();
  made.retracted_by = retractions_of(notes);
  made.derived_from = noted_text(notes, vocabulary::derived_from);
  made.sealed_copy_of = noted_text(notes, vocabulary::sealed_copy_of);
  made.owner = noted(notes, vocabulary::owner).has_value();
  made.owner_of = noted_text(notes, vocabulary::owner_of);
  made.refers = made.owner_of.empty() ? noted_text(notes, vocabulary::refers) : made.owner_of;
  made.joins = noted(notes, vocabulary::joins).has_value();
  made.leaves = noted(notes, vocabulary::leaves).has_value();
  made.for_anyone = noted(notes, vocabulary::for_anyone).has_value();
  made.for_members = noted(notes, vocabulary::for_members).has_value();
  made.key = noted_text(notes, vocabulary::key);
  made.fingerprint_of = noted_text(notes, vocabulary::fingerprint_of);
  if (noted(notes, vocabulary::entity_id))
    made.bounds = {
        {}, {}, 1, vocabulary::entity_id_size_max, std::make_shared<const pattern>(vocabulary::entity_id_pattern)};
  if (const auto v = noted(notes, vocabulary::min)) made.bounds.min = v->getInt64();
  if (const auto v = noted(notes, vocabulary::max)) made.bounds.max = v->getInt64();
  if (const auto v = noted(notes, vocabulary::min_length)) made.bounds.min_length = v->getUint32();
  if (const auto v = noted(notes, vocabulary::max_length)) made.bounds.max_length = v->getUint32();
  if (const auto v = noted(notes, vocabulary::pattern))
    made.bounds.matches = std::make_shared<const pattern>(v->getText().cStr());
  made.required = must_be_given(made);
  return made;
}

}  // namespace bv::schema
