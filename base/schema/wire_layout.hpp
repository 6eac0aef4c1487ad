#pragma once

#include <capnp/any.h>

#include <cstddef>
#include <cstdint>
#include <cstring>
#include <string_view>

#include "base/schema/message.hpp"
#include "base/schema/types.hpp"

namespace bv::schema {

// Access to a struct's data section by reflection data. Cap'n Proto's dynamic API does the same by looking schemas up
// at every step; here the layout was resolved once. Reading follows the rules of evolution: what lies beyond the end
// of an older, shorter section is the default.

inline std::size_t inline_size(kind of) {
  switch (of) {
    case kind::int8:
    case kind::uint8: return 1;
    case kind::int16:
    case kind::uint16:
    case kind::enumeration: return 2;
    case kind::int32:
    case kind::uint32:
    case kind::float32: return 4;
    default: return 8;
  }
}

inline std::uint64_t read_bits(kj::ArrayPtr<const kj::byte> data, const field& of) {
  std::uint64_t bits = 0;
  if (of.of == kind::boolean) {
    if (of.slot / 8 < data.size()) bits = (data[of.slot / 8] >> (of.slot % 8)) & 1;
  } else {
    const auto size = inline_size(of.of), at = size * of.slot;
    if (at + size <= data.size()) std::memcpy(&bits, data.begin() + at, size);
  }
  return bits ^ of.default_bits;
}

/// Whether the field is an optional scalar without a value.
inline bool is_absent_scalar(kj::ArrayPtr<const kj::byte> data, const field& of) {
  if (!of.presence_slot) return false;
  std::uint16_t which = 0;
  const auto at = sizeof(which) * *of.presence_slot;
  if (at + sizeof(which) <= data.size()) std::memcpy(&which, data.begin() + at, sizeof(which));
  return which != 1;
}

inline void write_presence(kj::ArrayPtr<kj::byte> data, const field& of, bool present) {
  const std::uint16_t which = present ? 1 : 0;
  if (of.presence_slot) std::memcpy(data.begin() + sizeof(which) * *of.presence_slot, &which, sizeof(which));
}

/// `data` must be a section of the struct's own size. An optional scalar becomes present.
inline void write_bits(kj::ArrayPtr<kj::byte> data, const field& of, std::uint64_t bits) {
  write_presence(data, of, true);
  bits ^= of.default_bits;
  if (of.of == kind::boolean) {
    const auto mask = static_cast<kj::byte>(1u << (of.slot % 8));
    auto& byte = data[of.slot / 8];
    byte = static_cast<kj::byte>((bits & 1) != 0 ? byte | mask : byte & ~mask);
  } else {
    const auto size = inline_size(of.of);
    std::memcpy(data.begin() + size * of.slot, &bits, size);
  }
}

/// Makes an inline field absent, or else gives it its default.
inline void clear_bits(kj::ArrayPtr<kj::byte> data, const field& of) {
  write_bits(data, of, of.default_bits);
  write_presence(data, of, false);
}

inline std::uint16_t read_discriminant(kj::ArrayPtr<const kj::byte> data, const struct_type& of) {
  std::uint16_t which = 0;
  const auto at = sizeof(which) * of.wire().discriminant;
  if (at + sizeof(which) <= data.size()) std::memcpy(&which, data.begin() + at, sizeof(which));
  return which;
}

inline void write_discriminant(kj::ArrayPtr<kj::byte> data, const struct_type& of, std::uint16_t which) {
  std::memcpy(data.begin() + sizeof(which) * of.wire().discriminant, &which, sizeof(which));
}

/// The member that a union has. Throws contract_breach if this version does not know it.
inline const field& member_of(const struct_type& of, capnp::AnyStruct::Reader in) {
  const auto which = read_discriminant(in.getDataSection(), of);
  if (which >= of.fields().size()) throw contract_breach{unknown_member(of.name())};
  return of.fields()[which];
}

inline capnp::AnyPointer::Reader pointer_of(capnp::AnyStruct::Reader in, const field& of) {
  const auto pointers = in.getPointerSection();
  return of.slot < pointers.size() ? pointers[of.slot] : capnp::AnyPointer::Reader();
}

inline capnp::List<capnp::AnyStruct>::Reader structs_of(capnp::AnyPointer::Reader from) {
  const auto list = from.getAs<capnp::AnyList>();
  KJ_REQUIRE(list.size() == 0 || list.getElementSize() == capnp::ElementSize::INLINE_COMPOSITE,
             "not a list of structs");
  return list.as<capnp::List<capnp::AnyStruct>>();
}

/// What a struct says in one of its Text fields; empty if it is not there, or no Text. The view is the message's.
inline std::string_view read_text(capnp::AnyStruct::Reader in, const field& text) {
  const auto fields = in.getPointerSection();
  if (text.of != kind::text || text.slot >= fields.size()) return {};
  const auto found = fields[text.slot].getAs<capnp::Text>();
  return {found.begin(), found.size()};
}

/// What the member `ordinal` of a union says in one of its Text fields;
/// empty if it is not there, or no Text. The view is the message's.
inline std::string_view read_member_text(capnp::AnyStruct::Reader root, const struct_type& of, std::uint16_t ordinal,
                                         const field& text) {
  const auto members = root.getPointerSection();
  const auto slot = of.fields()[ordinal].slot;
  return slot < members.size() ? read_text(members[slot].getAs<capnp::AnyStruct>(), text) : std::string_view();
}

/// Sign-extends what read_bits() gave for a signed integer.
inline std::int64_t as_signed(kind of, std::uint64_t bits) {
  switch (of) {
    case kind::int8: return static_cast<std::int8_t>(bits);
    case kind::int16: return static_cast<std::int16_t>(bits);
    case kind::int32: return static_cast<std::int32_t>(bits);
    default: return static_cast<std::int64_t>(bits);
  }
}

}  // namespace bv::schema
