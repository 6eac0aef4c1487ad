#include <chrono>

#include "base/schema/json/json_field.hpp"
#include "base/schema/wire_layout.hpp"
#include "protocols/grpc/protobuf/codec.hpp"

namespace bv::grpc {
namespace {

using schema::kind;

/// As protobuf has a value: negative ones fill 64 bits, and an enum's 0 is kept for "not said".
std::uint64_t told_bits(kind of, std::uint64_t bits) {
  if (of == kind::enumeration) return bits + 1;
  return is_integer(of) && !is_unsigned(of) ? static_cast<std::uint64_t>(as_signed(of, bits)) : bits;
}

template <class Blob>
std::string_view bytes_in(Blob blob) {
  return {reinterpret_cast<const char*>(blob.begin()), blob.size()};
}

void put_fields(std::string& out, const schema::struct_type& type, capnp::AnyStruct::Reader from);

template <class Bits>
void put_packed(std::string& out, std::uint32_t number, kind of, capnp::AnyPointer::Reader from) {
  const auto list = from.getAs<capnp::List<Bits>>();
  if (list.size() == 0) return;
  put_message(out, number, [&] {
    for (const auto one : list) put_bits(out, wire_type_of(of), told_bits(of, one));
  });
}

void put_list(std::string& out, std::uint32_t number, const schema::field& of, capnp::AnyPointer::Reader from) {
  if (of.structure) {
    for (const auto one : schema::structs_of(from))
      put_message(out, number, [&] { put_fields(out, *of.structure, one); });
  } else if (of.element == kind::text) {
    for (const auto one : from.getAs<capnp::List<capnp::Text>>()) put_sized(out, number, bytes_in(one));
  } else if (of.element == kind::data) {
    for (const auto one : from.getAs<capnp::List<capnp::Data>>()) put_sized(out, number, bytes_in(one));
  } else {
    const auto size = inline_size(of.element);
    const auto put = of.element == kind::boolean ? put_packed<bool>
                     : size == 1                 ? put_packed<std::uint8_t>
                     : size == 2                 ? put_packed<std::uint16_t>
                     : size == 4                 ? put_packed<std::uint32_t>
                                                 : put_packed<std::uint64_t>;
    put(out, number, of.element, from);
  }
}

void put_field(std::string& out, const schema::field& of, capnp::AnyStruct::Reader from) {
  if (of.internal || is_absent(of, from)) return;
  const auto number = number_of(of);
  if (is_inline(of.of)) {
    const auto bits = told_bits(of.of, read_bits(from.getDataSection(), of));
    if (of.instant) return put_instant(out, number, {static_cast<std::int64_t>(bits)});
    if (bits == 0 && !has_presence(of)) return;
    put_tag(out, number, wire_type_of(of.of));
    return put_bits(out, wire_type_of(of.of), bits);
  }
  const auto there = pointer_of(from, of);
  if (is_wrapped(of)) return put_message(out, number, [&] { put_list(out, 1, of, there); });
  if (of.of == kind::list) return put_list(out, number, of, there);
  if (of.structure)
    return put_message(out, number, [&] { put_fields(out, *of.structure, there.getAs<capnp::AnyStruct>()); });
  const auto blob = of.of == kind::text ? bytes_in(there.getAs<capnp::Text>()) : bytes_in(there.getAs<capnp::Data>());
  if (!blob.empty() || has_presence(of)) put_sized(out, number, blob);
}

void put_fields(std::string& out, const schema::struct_type& type, capnp::AnyStruct::Reader from) {
  if (type.is_union()) return put_field(out, member_of(type, from), from);
  for (const auto& one : type.fields()) put_field(out, one, from);
}

}  // namespace

result<void> put_struct(std::string& out, const schema::struct_type& type, bytes_view message) {
  return schema::read_message(
      message, [&](capnp::MessageReader& reader) { put_fields(out, type, reader.getRoot<capnp::AnyStruct>()); });
}

result<void> put_member(std::string& out, const schema::struct_type& type, bytes_view message) {
  return schema::read_message(message, [&](capnp::MessageReader& reader) {
    const auto root = reader.getRoot<capnp::AnyStruct>();
    const auto& member = member_of(type, root);
    put_fields(out, *member.structure, pointer_of(root, member).getAs<capnp::AnyStruct>());
  });
}

void put_instant(std::string& out, std::uint32_t number, timestamp moment) {
  const duration since{moment.ns};
  const auto seconds = std::chrono::floor<std::chrono::seconds>(since);
  constexpr std::int64_t second_ns = 1'000'000'000;
  put_message(out, number, [&] {
    put_number(out, 1, static_cast<std::uint64_t>(seconds.count()));
    put_number(out, 2, static_cast<std::uint64_t>((moment.ns % second_ns + second_ns) % second_ns));
  });
}

}  // namespace bv::grpc
