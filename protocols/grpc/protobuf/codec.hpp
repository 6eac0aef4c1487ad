#pragma once

#include <string>

#include "base/bytes.hpp"
#include "base/schema/foreign/tape_builder.hpp"
#include "base/schema/types.hpp"
#include "base/time.hpp"
#include "protocols/grpc/protobuf/wire.hpp"

namespace bv::grpc {

// Structs of contracts as messages of protobuf, by their reflection data.

/// Ordinals are never given twice or taken back: so numbers stay as contracts grow.
inline std::uint32_t number_of(const schema::field& of) { return of.ordinal + 1; }
/// From here on numbers are the platform's.
inline constexpr std::uint32_t own_numbers = 1001;

/// Whether it is `optional`: being left out is not the same as being 0 or empty.
inline bool has_presence(const schema::field& of) {
  return of.of != schema::kind::list && !of.structure && !of.instant && !of.enumeration &&
         (of.optional || of.default_bits != 0);
}
/// A repeated field can't be absent: such a list is the field 1 of a message of its own.
inline bool is_wrapped(const schema::field& of) { return of.of == schema::kind::list && of.optional; }

inline wire_type wire_type_of(schema::kind of) {
  if (!is_inline(of)) return wire_type::sized;
  return of == schema::kind::float32   ? wire_type::fixed32
         : of == schema::kind::float64 ? wire_type::fixed64
                                       : wire_type::varint;
}

/// Appends the fields of a message of Cap'n Proto. Errors: `malformed_message`, `unknown_member`.
result<void> put_struct(std::string& out, const schema::struct_type& type, bytes_view message);
/// The same of the member that a union has.
result<void> put_member(std::string& out, const schema::struct_type& type, bytes_view message);
/// As google.protobuf.Timestamp.
void put_instant(std::string& out, std::uint32_t number, timestamp moment);

/// What a client has said, for message_draft. Fields that the struct does not have are passed over, as protobuf wants it.
/// Errors: as entries::of(); `wrong_type`, `unknown_value`, `not_utf8`, `bad_timestamp`, `too_deep`.
result<schema::tape_builder> read_struct(const schema::struct_type& type, entries said);

}  // namespace bv::grpc
