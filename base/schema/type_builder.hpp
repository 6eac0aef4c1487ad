// Builds the reflection data of types.hpp from Cap'n Proto's schemas.
#pragma once

#include <capnp/schema.h>

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include "base/schema/types.hpp"
#include "base/schema/vocabulary.hpp"

namespace bv::schema {

using annotations = capnp::List<capnp::schema::Annotation>::Reader;

/// The value of the first annotation with this ID.
std::optional<capnp::schema::Value::Reader> noted(annotations all, std::uint64_t id);
/// Empty without such an annotation.
std::string noted_text(annotations all, std::uint64_t id);

// A number, Bool or enum has no null pointer to mark its absence, so an optional one is declared as a named union:
//
//   price :union { absent @1 :Void; value @2 :Int64 $Bv.optional $Bv.min(1); }
//
// `absent` comes first, so a message that was written before the field existed reads as absent. Reflection and the
// generator treat the union as one field with the union's name and the type and annotations of `value`.

inline bool is_optional_scalar_member(capnp::schema::Field::Reader member) {
  if (!member.isSlot()) return false;
  const auto type = member.getSlot().getType();
  if (!type.isEnum() && (type.which() < capnp::schema::Type::BOOL || type.which() > capnp::schema::Type::FLOAT64))
    return false;
  for (const auto note : member.getAnnotations())
    if (note.getId() == vocabulary::optional) return true;
  return false;
}

/// Whether the node of a group has the form above.
inline bool is_optional_scalar(capnp::schema::Node::Reader group) {
  if (!group.isStruct() || group.getStruct().getDiscriminantCount() != 2) return false;
  const auto members = group.getStruct().getFields();
  if (members.size() != 2) return false;
  const auto absent = members[0], value = members[1];
  return absent.getName() == "absent" && absent.isSlot() && absent.getSlot().getType().isVoid() &&
         value.getName() == "value" && value.getDiscriminantValue() == 1 && is_optional_scalar_member(value) &&
         !value.getSlot().getHadExplicitDefault();
}

/// Adds each struct and enum to the pool once.
class type_builder {
 public:
  explicit type_builder(type_pool& pool) : pool_(pool) {}

  const struct_type* add(capnp::StructSchema schema);

 private:
  const enum_type* add(capnp::EnumSchema schema);
  void resolve(capnp::Type type, field& into);
  field read(capnp::StructSchema::Field member);

  type_pool& pool_;
  std::map<std::uint64_t, const struct_type*> structs_;
  std::map<std::uint64_t, const enum_type*> enums_;
};

}  // namespace bv::schema
